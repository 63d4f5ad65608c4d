//! The background scrub, which finds damage in the files that no request reads.

use core::time::Duration;
use std::sync::Arc;

use crate::event_queue::EventSlot;
use crate::storage::wal::log_file_name;
use crate::storage::{ScrubCursor, Store, inspect};
use crate::vfs::Vfs;
use crate::{Error, Result};

/// The pause before each pass. Real stores wait for days, which would be too long for a script.
pub(crate) const PASS_INTERVAL: Duration = Duration::from_secs(5);
/// The rate at which the scrub reads.
const BYTES_PER_SECOND: u32 = 1 << 20;
/// How much of an SSTable one step reads.
const STEP_BYTES: u64 = 64 << 10;

/// What a running node knows about the condition of its store.
#[derive(Debug, Default)]
pub(crate) struct StoreHealth {
    /// The first damage that was found, with the name of the file.
    pub(crate) damage: Option<String>,
    /// Whether an attempt to replace the damaged store had to be postponed.
    pub(crate) awaits_peers: bool,
    /// The explanation, if the store can never be replaced because a partition has lost its majority.
    pub(crate) lost_majority: Option<String>,
    pub(crate) next_check: Option<EventSlot>,
    /// The sequence number of the last write that the node has fsynced.
    pub(crate) synced_sequence: u64,
    cursor: ScrubCursor,
}

impl StoreHealth {
    /// Verifies the next part of the store, and returns how long to wait before the following one. A pass reads the
    /// SSTables, and then the manifest and the WAL.
    pub(crate) fn run_scrub_step(
        &mut self,
        store: &Store,
        disk: &Arc<dyn Vfs>,
    ) -> Result<Duration> {
        let time_for = |bytes| Duration::from_secs(bytes) / BYTES_PER_SECOND;
        if let Some(bytes) = store.scrub_step(&mut self.cursor, STEP_BYTES)? {
            return Ok(time_for(bytes));
        }
        let log = inspect(disk)?.log;
        // Recovery would mistake damage at the end of the WAL for a torn write. A running node knows better.
        if log.last_sequence < self.synced_sequence && !store.is_poisoned() {
            let torn = log.torn.map(|torn| torn.segment);
            let segment = torn.or(log.segments.last().copied());
            return Err(Error::corruption(format!(
                "{}: a record that was fsynced can no longer be read",
                log_file_name(segment.unwrap_or_default())
            )));
        }
        Ok(PASS_INTERVAL + time_for(log.whole_bytes))
    }
}
