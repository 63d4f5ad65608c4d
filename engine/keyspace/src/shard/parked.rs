//! The work that waits on the leader while its data is read from the disk.
//!
//! Its first step has been undone, and runs again from the start. To the rest of the system, parked work is therefore
//! just a request that the network has delayed.

use core::time::Duration;
use std::collections::BTreeMap;

use super::{ClientWork, WorkOrigin, WorkResult, WorkResults};
use crate::data::CommandLoads;

#[derive(Debug)]
pub(super) struct ParkedWork {
    pub(super) work: ClientWork,
    pub(super) waited: Duration,
    pub(super) loads: CommandLoads,
}

impl ParkedWork {
    fn is_ready(&self) -> bool {
        !self.loads.is_loading()
    }
}

/// Each client has at most one request, which bounds the table.
#[derive(Debug, Default)]
pub(super) struct ParkedTable(BTreeMap<WorkOrigin, ParkedWork>);

impl ParkedTable {
    pub(super) fn insert(&mut self, origin: WorkOrigin, work: ParkedWork) {
        self.0.insert(origin, work);
    }

    pub(super) fn contains(&self, origin: WorkOrigin) -> bool {
        self.0.contains_key(&origin)
    }

    pub(super) fn has_ready_work(&self) -> bool {
        self.0.values().any(ParkedWork::is_ready)
    }

    pub(super) fn take_ready_work(&mut self) -> Option<(WorkOrigin, ParkedWork)> {
        self.0.extract_if(.., |_, work| work.is_ready()).next()
    }

    /// Drops work that no client waits for anymore.
    pub(super) fn discard_if(&mut self, is_over: impl Fn(WorkOrigin) -> bool) {
        self.0.retain(|origin, _| !is_over(*origin));
    }

    /// Hands work back to its client's node, which can send it again.
    pub(super) fn requeue_if(
        &mut self,
        is_due: impl Fn(WorkOrigin) -> bool,
        results: &mut WorkResults,
    ) {
        let due = self.0.extract_if(.., |origin, _| is_due(*origin));
        results.extend(due.map(|(origin, _)| (origin, WorkResult::Retry)));
    }
}
