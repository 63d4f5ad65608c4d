//! How a driver takes the store's file operations off the thread that runs commands.

use std::sync::Arc;

use super::ShardHost;
use crate::data::loader::StoreLoader;
use crate::shard::writes::WriteQueue;

impl ShardHost {
    /// Makes the node queue its writes, and leave the reads that miss the cache to `loader`. Call this before the first poll.
    ///
    /// The driver must then make the queued writes before each fsync, after [`WriteQueue::take_request`], and otherwise about
    /// once per heartbeat interval. The node never sets [`HostOutput::wants_room`](super::HostOutput::wants_room).
    pub fn use_background_io(&mut self, writes: &Arc<WriteQueue>, loader: Arc<dyn StoreLoader>) {
        self.services.loader = Some(loader);
        for replica in &mut self.replicas {
            replica.set_write_queue(writes);
        }
    }

    /// Discards the reply of the `BACKUP` command that is running. The session runs the command again after the next poll.
    pub fn postpone_backup_command(&mut self) {
        self.is_backup_postponed = true;
    }
}
