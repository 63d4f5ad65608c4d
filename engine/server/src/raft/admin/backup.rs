//! The `BACKUP` command, through which `kvorum backup` reads a consistent copy of the data. The node writes no file.
//!
//! - `BACKUP START` takes a snapshot of every shard at the same moment, and returns the numbers of shards and keys.
//! - `BACKUP NEXT` returns a shard's number and its next chunk, or nil after the last chunk of the last shard.

use std::collections::{BTreeMap, VecDeque};
use std::time::Instant;

use bytes::Bytes;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::shard::{ShardExport, ShardReplica};

use super::{count_keys, subcommand, unknown_subcommand_error};
use crate::limits::{BACKUP_IDLE_MAX, BACKUPS_MAX};

#[derive(Debug)]
struct OpenBackup {
    /// The shards that have chunks left.
    exports: VecDeque<(usize, ShardExport)>,
    used_at: Instant,
}

/// The backups in progress, by client.
#[derive(Debug, Default)]
pub(super) struct OpenBackups(BTreeMap<u64, OpenBackup>);

impl OpenBackups {
    pub(super) fn run_subcommand(
        &mut self,
        host: &ShardHost,
        client: u64,
        words: &[Bytes],
    ) -> Result<Resp, Resp> {
        match (&*subcommand(words), words.len()) {
            ("start", 2) => self.start(host, client),
            ("next", 2) => self.next_chunk(client),
            _ => Err(unknown_subcommand_error(
                words,
                "START and NEXT, which `kvorum backup` sends for you",
            )),
        }
    }

    fn start(&mut self, host: &ShardHost, client: u64) -> Result<Resp, Resp> {
        self.close(client);
        if self.0.len() >= BACKUPS_MAX {
            return Err(Resp::err(format_args!(
                "{BACKUPS_MAX} backups are in progress; wait for one to finish"
            )));
        }
        let exports = host.replicas().iter().map(ShardReplica::export);
        let exports = exports.collect::<Result<Vec<_>, _>>()?;
        let reply = Resp::array([exports.len(), count_keys(host)? as usize]);
        let exports = exports.into_iter().enumerate().collect();
        self.0.insert(
            client,
            OpenBackup {
                exports,
                used_at: Instant::now(),
            },
        );
        Ok(reply)
    }

    fn next_chunk(&mut self, client: u64) -> Result<Resp, Resp> {
        // Remove the backup from the map, and reinsert it only after a successful read. A failed read thus ends the
        // backup, so a client can't skip the failed chunk.
        let Some(mut backup) = self.0.remove(&client) else {
            return Err(Resp::err(
                "this connection has no backup in progress; send BACKUP START",
            ));
        };
        let Some((shard, mut export)) = backup.exports.pop_front() else {
            return Ok(Resp::Nil);
        };
        let mut chunk = Vec::new();
        if export.read_chunk(&mut chunk)? {
            backup.exports.push_front((shard, export));
        }
        backup.used_at = Instant::now();
        self.0.insert(client, backup);
        Ok(Resp::array([shard.into(), Resp::Bulk(chunk.into())]))
    }

    pub(super) fn close(&mut self, client: u64) {
        self.0.remove(&client);
    }

    pub(super) fn close_idle(&mut self) {
        self.0
            .retain(|_, backup| backup.used_at.elapsed() < BACKUP_IDLE_MAX);
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }
}
