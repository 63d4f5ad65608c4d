//! Salvages the stores that a node has set aside, if its peers turn out to have lost data too.
//!
//! A repaired or outdated store can hold keys that were deleted later, and whose tombstones have been purged. Merging
//! it would resurrect them. The node therefore refills an empty store, and merges the old one only if that may hold
//! the last copy of an acknowledged write.

use std::path::Path;
use std::sync::Arc;

use kvorum::base::limits::{REPAIR_BYTES_MAX, REPAIR_LOOKS_MAX};
use kvorum::node::{
    Content, Keyspace, Replica, StoreOp, StoreResult, StreamWhy, TreeOp, TreeResult,
};
use kvorum::storage::{Options, Store};
use kvorum::vfs::OsDisk;
use kvorum::{Error, NodeId, Result};

use super::log;
use crate::cluster::RecoveryFiles;

/// A refill that is in progress.
#[derive(Debug)]
pub(super) struct PendingRefill {
    pub(super) id: NodeId,
    pub(super) files: RecoveryFiles,
    pub(super) keys: Keyspace,
    pub(super) options: Options,
    pub(super) has_salvaged: bool,
}

impl PendingRefill {
    /// Whether `op` completes the refill.
    pub(super) fn is_completed_by(op: &StoreOp) -> bool {
        matches!(op, StoreOp::SetContent(Content::Whole))
    }

    /// Salvages, if necessary, before this node streams its data to a peer or starts to vote.
    pub(super) fn salvage_if_needed_before(
        &mut self,
        op: &StoreOp,
        replica: &mut Replica,
    ) -> Result<()> {
        let needs_all =
            Self::is_completed_by(op) || matches!(op, StoreOp::Tree(TreeOp::Stream { .. }));
        if !needs_all || self.has_salvaged || !self.files.must_salvage() {
            return Ok(());
        }
        for path in self.files.quarantined_stores()? {
            let name = path.display();
            self.import_old_store(&path, replica).map_err(|why| {
                Error::io(format!(
                    "cannot merge {name}: {why}; to continue without its data, move it out of the cluster's folder"
                ))
            })?;
            log(format_args!("merged {name}: other nodes lost data too"));
        }
        self.has_salvaged = true;
        Ok(())
    }

    fn import_old_store(&self, path: &Path, replica: &mut Replica) -> Result<()> {
        let store = Store::open(Arc::new(OsDisk::open(path)?), self.options.clone())?;
        let (mut old, _) = Replica::open(store, self.id, self.keys.clone())?;
        let mut after = None;
        loop {
            let read = StoreOp::Tree(TreeOp::Stream {
                peer: self.id,
                why: StreamWhy::Lost,
                after,
                looks_max: REPAIR_LOOKS_MAX,
                bytes_max: REPAIR_BYTES_MAX,
            });
            let StoreResult::Tree(TreeResult::Stream { page, next, .. }) =
                execute_store_op(&mut old, read)?
            else {
                unreachable!("a stream operation must return a page");
            };
            execute_store_op(replica, StoreOp::Import(page, None))?;
            replica.sync()?;
            if next.is_none() {
                return old.store().close();
            }
            after = next;
        }
    }
}

/// Executes one operation, and turns its failure into an error.
pub(super) fn execute_store_op(replica: &mut Replica, op: StoreOp) -> Result<StoreResult> {
    match replica.execute(op).0 {
        StoreResult::Failed(why) | StoreResult::Undurable(why) => Err(why),
        result => Ok(result),
    }
}
