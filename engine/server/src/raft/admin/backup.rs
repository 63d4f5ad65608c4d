//! The `BACKUP` command, through which `kvorum backup` reads a consistent copy of the data. The node writes no file.
//!
//! - `BACKUP START` takes a snapshot of every shard at the same moment, and returns the numbers of shards and keys.
//! - `BACKUP NEXT` returns a shard's number and its next chunk, or nil after the last chunk of the last shard.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use kvorum::storage::Store;
use kvorum_keyspace::data::BackgroundRead;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::shard::{ShardExport, ShardReplica};

use super::{count_keys, subcommand, unknown_subcommand_error};
use crate::disk::LoaderPool;
use crate::limits::{BACKUP_IDLE_MAX, BACKUPS_MAX};

/// The shards that have chunks left.
type ShardExports = VecDeque<(usize, ShardExport)>;

#[derive(Debug)]
struct OpenBackup {
    /// The reply to the next `BACKUP NEXT`, and what is left after it.
    next: BackgroundRead<Result<(Resp, ShardExports), Resp>>,
    used_at: Instant,
}

#[derive(Debug)]
pub(super) struct OpenBackups {
    store: Arc<Store>,
    loader: Arc<LoaderPool>,
    by_client: BTreeMap<u64, OpenBackup>,
}

fn read_next_chunk(mut exports: ShardExports) -> Result<(Resp, ShardExports), Resp> {
    let Some((shard, mut export)) = exports.pop_front() else {
        return Ok((Resp::Nil, exports));
    };
    let mut chunk = Vec::new();
    if export.read_chunk(&mut chunk)? {
        exports.push_front((shard, export));
    }
    Ok((
        Resp::array([shard.into(), Resp::Bulk(chunk.into())]),
        exports,
    ))
}

impl OpenBackups {
    pub(super) fn new(store: &Arc<Store>, loader: &Arc<LoaderPool>) -> Self {
        Self {
            store: Arc::clone(store),
            loader: Arc::clone(loader),
            by_client: BTreeMap::new(),
        }
    }

    pub(super) fn run_subcommand(
        &mut self,
        host: &mut ShardHost,
        client: u64,
        words: &[Bytes],
    ) -> Result<Resp, Resp> {
        match (&*subcommand(words), words.len()) {
            ("start", 2) => self.start(host, client),
            ("next", 2) => self.next_chunk(host, client),
            _ => Err(unknown_subcommand_error(
                words,
                "START and NEXT, which `kvorum backup` sends for you",
            )),
        }
    }

    fn start(&mut self, host: &ShardHost, client: u64) -> Result<Resp, Resp> {
        self.close(client);
        if self.by_client.len() >= BACKUPS_MAX {
            return Err(Resp::err(format_args!(
                "{BACKUPS_MAX} backups are in progress; wait for one to finish"
            )));
        }
        let exports = host.replicas().iter().map(ShardReplica::export);
        let exports = exports.collect::<Result<Vec<_>, _>>()?;
        let reply = Resp::array([exports.len(), count_keys(host)? as usize]);
        self.read_ahead(client, exports.into_iter().enumerate().collect());
        Ok(reply)
    }

    fn read_ahead(&mut self, client: u64, exports: ShardExports) {
        let next = BackgroundRead::start(Some(&*self.loader), &self.store, |_| {
            read_next_chunk(exports)
        });
        let used_at = Instant::now();
        self.by_client.insert(client, OpenBackup { next, used_at });
    }

    fn next_chunk(&mut self, host: &mut ShardHost, client: u64) -> Result<Resp, Resp> {
        let Some(backup) = self.by_client.get(&client) else {
            return Err(Resp::err(
                "this connection has no backup in progress; send BACKUP START",
            ));
        };
        let Some(read) = backup.next.take_result() else {
            host.postpone_backup_command();
            return Err(Resp::err("the next chunk is still being read"));
        };
        // A failed read ends the backup, so that a client can't skip the failed chunk.
        self.close(client);
        let (reply, exports) = read?;
        if reply != Resp::Nil {
            self.read_ahead(client, exports);
        }
        Ok(reply)
    }

    pub(super) fn close(&mut self, client: u64) {
        self.by_client.remove(&client);
    }

    pub(super) fn close_idle(&mut self) {
        self.by_client
            .retain(|_, backup| backup.used_at.elapsed() < BACKUP_IDLE_MAX);
    }

    pub(super) fn len(&self) -> usize {
        self.by_client.len()
    }
}
