//! How Redis keys are stored in an ordered key-value store.
//!
//! | Stored key | Value |
//! |---|---|
//! | `h` | the header: each database's id and number of keys |
//! | `r` slot | the replies to one batch of writes, for retries |
//! | `n` | the setting for keyspace notifications |
//! | `s` digest | a Lua script |
//! | `d` database `k` hash key | a [`KeyRecord`]: a string, or a collection's type, id and length |
//! | `d` database `x` deadline key | nothing; this index finds expired keys without a scan |
//! | `d` database `e` id element | one element of a collection |
//!
//! Each element of a collection has its own key, so a write costs the same in a large collection as in a small one.
//! Apache Kvrocks uses the same idea. Keys are ordered by a hash, which lets a `SCAN` cursor be a plain number that stays
//! valid on every node.

mod changes;
mod channel;
pub(crate) mod damage;
mod elements;
mod events;
mod header;
mod key_writes;
mod keys;
pub(crate) mod loader;
mod misses;
mod overlay;
mod record;
mod region;
mod reshard;
mod row_cache;
mod timer;

use core::cell::Cell;
use core::ops::Range;
use std::collections::VecDeque;

use bytes::Bytes;
use kvorum_base::hash::hash64;
use kvorum_base::rng::Rng;
use kvorum_base::{Error, NodeId};

pub(crate) use self::changes::{BatchPart, Change, decode_changes, for_each_change};
pub(crate) use self::channel::ChannelKind;
pub use self::damage::describe_store_damage;
pub use self::events::EventClass;
pub(crate) use self::events::{EVENTS_SETTING, EventFlags, EventSetting};
use self::header::DatabaseHeader;
pub use self::header::KeyCounts;
pub(crate) use self::header::{HEADER_KEY, ShardHeader};
pub use self::keys::{CURSOR_BYTES, cursor_of};
pub use self::loader::{BackgroundRead, ReadJob, StoreLoader};
pub(crate) use self::misses::CommandLoads;
use self::misses::{CacheMiss, CommandReads, MissedAttempt};
pub use self::overlay::ScanOrder;
use self::overlay::{ChangeOverlay, OverlaySavepoint};
pub use self::record::{KeyRecord, ValueType};
pub(crate) use self::region::{DataKey, StoreRegion, prefix_end};
pub use self::reshard::{ReshardPlan, Resharder};
use self::row_cache::RowCache;
use self::timer::{StepTimer, timeout_error};
use crate::commands::ScriptClock;
use crate::limits::WRITE_BYTES_MAX;
use crate::resp::{Protocol, Resp};

/// The result of an operation on the data. The error is the reply for the client.
pub type Fallible<T> = Result<T, Resp>;

/// A leader's view of the data: everything that differs from its store. It lasts for one term.
#[derive(Debug)]
pub(crate) struct LeaderData {
    pub(crate) overlay: ChangeOverlay,
    cache: RowCache,
    pub(crate) row_cache_hits: u64,
    header: ShardHeader,
    header_changed: bool,
    /// The databases that the current command has changed, each with its previous state.
    header_undo: Vec<(usize, DatabaseHeader)>,
    /// The deadline and the index entry at which the last sweep for expired keys stopped. Many keys can share a
    /// deadline, so resuming from the deadline alone would scan the tombstones that earlier sweeps left.
    swept_to: Option<(u64, DataKey)>,
    pub(crate) rng: Rng,
    /// Whether to fill `touched`. It is set only while a client watches a key or waits for one.
    pub(crate) tracks_keys: bool,
    /// The keys that were written, each with its database.
    pub(crate) touched: Vec<(usize, Bytes)>,
    /// The databases that were flushed or swapped.
    pub(crate) replaced: Vec<usize>,
}

impl LeaderData {
    pub(crate) fn new(header: ShardHeader, seed: u64, cache_bytes: usize) -> Self {
        Self {
            overlay: ChangeOverlay::default(),
            cache: RowCache::new(cache_bytes),
            row_cache_hits: 0,
            header,
            header_changed: false,
            header_undo: Vec::new(),
            swept_to: None,
            rng: Rng::from_seed(seed),
            tracks_keys: false,
            touched: Vec::new(),
            replaced: Vec::new(),
        }
    }

    /// Drops the batches up to the log index `written`, which the store now has.
    pub(crate) fn drop_written_batches(&mut self, written: u64) {
        while let Some(writes) = self.overlay.take_written_batch(written) {
            let hashes = Vec::from_iter(writes.sorted().keys().map(|key| hash64(key)));
            self.cache.prefetch(&hashes);
            for ((key, value), hash) in writes.sorted().iter().zip(hashes) {
                self.cache.update_if_cached(key, hash, value.as_deref());
            }
        }
    }

    /// Encodes the open batch as log entries. The header is added here, so that a batch contains it only once.
    pub(crate) fn encode_open_batch(&mut self, size_percent: usize, entries: &mut VecDeque<Bytes>) {
        if core::mem::take(&mut self.header_changed) {
            self.overlay
                .write(DataKey::from_slice(HEADER_KEY), Some(self.header.encode()));
        }
        self.overlay.open_batch().encode(size_percent, entries);
    }
}

/// What commands need from the node that runs them.
#[derive(Clone, Copy)]
pub struct CommandContext<'a> {
    /// The leader's corrected clock, in milliseconds of Unix time. It doesn't advance during a command.
    pub now_ms: u64,
    /// The hash slots of this shard, or `None` if the keyspace has only one shard.
    pub slots: Option<&'a Range<usize>>,
    /// Returns the number of subscriptions in the whole cluster that match a channel.
    pub subscribers: &'a dyn Fn(&[u8]) -> usize,
    /// The node's script interpreter.
    pub scripts: &'a dyn RunsScripts,
    /// Whether `now_ms` can be used. It can't until a node that has just started has compared clocks with its peers.
    pub(crate) is_time_known: bool,
    pub(crate) node: NodeId,
    pub(crate) loader: Option<&'a dyn StoreLoader>,
    /// A real clock, if a command that takes too long must be stopped.
    pub(crate) clock: Option<ScriptClock>,
    /// The number of operations that the node's clients have used since it was last polled.
    pub(crate) turn_operations: &'a Cell<u64>,
}

impl core::fmt::Debug for CommandContext<'_> {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("CommandContext")
            .field("now_ms", &self.now_ms)
            .finish_non_exhaustive()
    }
}

/// A script that a client has asked to run.
#[derive(Clone, Copy, Debug)]
pub struct ScriptCall<'a> {
    /// The SHA-1 digest of the source, in lowercase hexadecimal.
    pub digest: &'a [u8],
    /// The script's source code.
    pub source: &'a [u8],
    /// The script's `KEYS`.
    pub keys: &'a [Bytes],
    /// The script's `ARGV`.
    pub arguments: &'a [Bytes],
    /// Whether the script must not write.
    pub read_only: bool,
}

/// A script interpreter.
pub trait RunsScripts {
    /// Checks that a script compiles.
    fn compile(&self, digest: &[u8], source: &[u8]) -> Fallible<()>;

    /// Runs a script. As with a command, `Err` undoes its changes and `Ok` keeps them.
    fn run(&self, keyspace: &mut Keyspace<'_>, call: ScriptCall<'_>) -> Fallible<Resp>;
}

/// A command's request to wait until one of some keys is written.
#[derive(Debug)]
pub(crate) struct KeyWait {
    pub(crate) keys: Vec<Bytes>,
    pub(crate) timeout_ms: Option<u64>,
    /// The command name and arguments to run again, if they differ from the original ones.
    pub(crate) resumed_as: Option<Vec<Bytes>>,
    /// The consumer group that the command reads for.
    pub(crate) group: Option<Bytes>,
}

/// A state of the data that [`Keyspace::roll_back`] can return to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Savepoint {
    overlay: OverlaySavepoint,
    header_undo: usize,
    touched: usize,
    replaced: usize,
    events: EventFlags,
}

/// One shard's data as a command sees it on the leader, including the changes that aren't committed yet.
#[derive(Debug)]
pub struct Keyspace<'a> {
    /// The time and the services of the node.
    pub context: CommandContext<'a>,
    /// The client's protocol version. The shape of a few replies depends on it.
    pub protocol: Protocol,
    /// The selected database, which is less than [`DATABASES`](crate::limits::DATABASES).
    pub db: usize,
    pub(crate) data: &'a mut LeaderData,
    region: StoreRegion<'a>,
    /// The last key that was read from the store. Most commands read a key and then write it, which reads it again.
    last_read: Option<(DataKey, Option<Bytes>)>,
    /// The size of the open batch at which the current command has written too much, in bytes.
    write_limit: usize,
    is_over_limit: bool,
    timer: StepTimer,
    /// The keys that the current command has found expired, each with its database.
    expired: Vec<(usize, Bytes)>,
    operations: u64,
    /// Whether a command has read something that may not be committed yet.
    pub(crate) read_uncommitted: bool,
    pub(crate) wait: Option<KeyWait>,
    /// The error for the client, if a read has hit a damaged part of the store.
    pub(crate) damage: Option<Resp>,
    reads: CommandReads<'a>,
}

impl<'a> Keyspace<'a> {
    pub(crate) fn new(
        data: &'a mut LeaderData,
        region: StoreRegion<'a>,
        context: CommandContext<'a>,
    ) -> Self {
        Self {
            context,
            protocol: Protocol::Resp2,
            db: 0,
            data,
            region,
            last_read: None,
            write_limit: usize::MAX,
            is_over_limit: false,
            timer: StepTimer::default(),
            expired: Vec::new(),
            operations: 0,
            read_uncommitted: false,
            wait: None,
            damage: None,
            reads: CommandReads::default(),
        }
    }

    /// Makes a cache miss fail and undo its command, instead of waiting for the disk. All reads must then be made in
    /// [`run_atomically`](Self::run_atomically).
    pub(crate) fn parkable(mut self, loads: &'a CommandLoads) -> Self {
        self.reads = CommandReads::parkable(self.context.loader, loads);
        self
    }

    pub(crate) fn has_missed(&self) -> bool {
        !self.reads.misses.is_empty()
    }

    pub(crate) fn into_missed_attempt(self) -> Option<MissedAttempt> {
        self.has_missed().then_some(MissedAttempt {
            misses: self.reads.misses,
            operations: self.operations,
        })
    }

    /// Returns the leader's random number generator.
    pub fn rng(&mut self) -> &mut Rng {
        // Drawing again after a cache miss would favor the elements that are cached.
        self.reads.stop_parking();
        &mut self.data.rng
    }

    /// Returns the number of stored keys that were read or written so far. A script's budget is charged by this count.
    #[must_use]
    pub fn operations(&self) -> u64 {
        self.operations
    }

    /// Counts other work that takes about as long as reading `operations` stored keys.
    pub fn charge(&mut self, operations: usize) {
        self.operations += operations as u64;
    }

    /// Fails if the command or transaction has run for too long. Reads and writes already make this check. A long
    /// computation that does neither must call [`charge`](Self::charge) and then this method.
    pub fn check_time(&mut self) -> Fallible<()> {
        match self
            .timer
            .has_time_left(self.operations, self.context.clock)
        {
            true => Ok(()),
            false => Err(timeout_error()),
        }
    }

    /// Asks the leader to run the current command again when one of `keys` is written. The client receives the command's
    /// present reply only after the timeout. As in Redis, this has no effect in a transaction or a script.
    pub fn block(&mut self, keys: &[Bytes], timeout_ms: Option<u64>) {
        self.wait = Some(KeyWait {
            keys: keys.to_vec(),
            timeout_ms,
            resumed_as: None,
            group: None,
        });
    }

    /// After [`block`](Self::block), replaces the words with which the command runs again, on this leader or a later one.
    pub fn resume_as(&mut self, words: Vec<Bytes>) {
        if let Some(wait) = &mut self.wait {
            wait.resumed_as = Some(words);
        }
    }

    /// Adds a message to the log, so that every node delivers it once the command is committed. Returns the number of
    /// subscribers.
    pub fn publish(&mut self, channel: &Bytes, message: &Bytes) -> Fallible<usize> {
        self.publish_to_channel(ChannelKind::Ordinary, channel, message)
    }

    pub(crate) fn publish_to_channel(
        &mut self,
        kind: ChannelKind,
        name: &[u8],
        message: &Bytes,
    ) -> Fallible<usize> {
        let channel = kind.encode(name);
        self.data.overlay.publish(channel.clone(), message.clone());
        self.check_write_limit()?;
        Ok((self.context.subscribers)(&channel))
    }

    /// Returns the source of a stored script. Scripts are replicated, so `EVALSHA` keeps working after a failover.
    pub fn script(&mut self, digest: &[u8]) -> Fallible<Option<Bytes>> {
        self.read_raw(&script_key(digest))
    }

    /// Stores a script, unless it is stored already.
    pub fn save_script(&mut self, digest: &[u8], source: &Bytes) -> Fallible<()> {
        match self.script(digest)? {
            Some(_) => Ok(()),
            None => self.write_raw(script_key(digest), Some(source.clone())),
        }
    }

    /// Deletes all stored scripts.
    pub fn flush_scripts(&mut self) -> Fallible<()> {
        self.try_delete_prefix_individually(&script_key(b""), usize::MAX)
            .map(drop)
    }

    /// Runs a client's command or transaction, and undoes all of it if it fails, writes too much or takes too long.
    pub(crate) fn run_atomically(&mut self, run: impl FnOnce(&mut Self) -> Fallible<Resp>) -> Resp {
        self.data.overlay.clear_undo_log();
        self.data.header_undo.clear();
        self.write_limit = self.data.overlay.open_batch_bytes() + WRITE_BYTES_MAX;
        let (start, db, next_id) = (self.savepoint(), self.db, self.data.header.next_id);
        let undo = |keyspace: &mut Self, error| {
            keyspace.roll_back(start);
            (keyspace.db, keyspace.wait) = (db, None);
            error
        };
        let mut reply = run(self).unwrap_or_else(|error| undo(self, error));
        // A rollback restores expired keys, but the client may have learned that they are gone. They are deleted again,
        // so that a leader with a slower clock can't show them.
        let db = self.db;
        for (expired_db, key) in core::mem::take(&mut self.expired) {
            if self.is_over_limit || self.timer.has_run_out {
                break;
            }
            self.db = expired_db;
            // `get` deletes the expired key. A read error is unlikely, because the key was just read, and can be
            // ignored, because the background sweep will delete the key.
            let _ = self.get(&key);
        }
        self.db = db;
        self.expired.clear();
        self.write_limit = usize::MAX;
        // Deleting the expired keys counts toward the limits, because the batch is kept in memory. Undoing the
        // deletions here is safe, because a limit error doesn't tell the client that any key has expired.
        if core::mem::take(&mut self.is_over_limit) {
            reply = undo(self, write_limit_error());
        } else if self.timer.has_run_out {
            reply = undo(self, timeout_error());
        }
        // A transaction, or a script that uses `pcall`, continues after an error. It must not commit half of its work
        // because of a fault that the other replicas don't have.
        match self.damage.clone() {
            Some(error) => undo(self, error),
            None if self.has_missed() => {
                // With another id, a new collection would miss the cache again under other keys.
                self.data.header.next_id = next_id;
                undo(self, cache_miss_error())
            }
            None => reply,
        }
    }

    #[cold]
    fn on_read_error(&mut self, error: Error) -> Resp {
        let damage = matches!(error, Error::Corruption { .. })
            .then(|| describe_store_damage(self.context.node, self.region.store));
        let Some(damage) = damage.flatten() else {
            return error.into();
        };
        let reply = Resp::err(format_args!(
            "{damage}, and no healthy replica can take over; the command had no effect"
        ));
        self.damage.insert(reply).clone()
    }

    pub(crate) fn savepoint(&self) -> Savepoint {
        Savepoint {
            overlay: self.data.overlay.savepoint(),
            header_undo: self.data.header_undo.len(),
            touched: self.data.touched.len(),
            replaced: self.data.replaced.len(),
            events: self.data.header.events,
        }
    }

    pub(crate) fn roll_back(&mut self, to: Savepoint) {
        let data = &mut *self.data;
        data.overlay.roll_back(to.overlay);
        for (db, previous) in data.header_undo.drain(to.header_undo..).rev() {
            data.header.databases[db] = previous;
        }
        data.touched.truncate(to.touched);
        data.replaced.truncate(to.replaced);
        data.header.events = to.events;
    }

    fn selected_database_header(&self) -> &DatabaseHeader {
        &self.data.header.databases[self.db]
    }

    fn database_header_mut(&mut self, db: usize) -> &mut DatabaseHeader {
        self.data.header_changed = true;
        self.data
            .header_undo
            .push((db, self.data.header.databases[db]));
        &mut self.data.header.databases[db]
    }

    fn allocate_id(&mut self) -> u64 {
        self.data.header_changed = true;
        self.data.header.allocate_id()
    }

    fn read_raw(&mut self, key: &DataKey) -> Fallible<Option<Bytes>> {
        self.read_raw_with(key, |value, shared| {
            shared.map_or_else(|| Bytes::copy_from_slice(value), Bytes::clone)
        })
    }

    /// Passes a key's value to `read`. The second argument is the same value, if it can be kept without a copy.
    fn read_raw_with<T>(
        &mut self,
        key: &DataKey,
        read: impl FnOnce(&[u8], Option<&Bytes>) -> T,
    ) -> Fallible<Option<T>> {
        self.operations += 1;
        self.check_time()?;
        let hash = hash64(key);
        let uncommitted = self.data.overlay.latest_change(key, hash);
        if let Some(changed) = uncommitted.or_else(|| self.data.overlay.unwritten_change(key, hash))
        {
            self.read_uncommitted |= uncommitted.is_some();
            self.operations += extra_operations_for_size(changed.as_deref());
            return Ok(changed.as_ref().map(|it| read(it, Some(it))));
        }
        if let Some(value) = self.data.cache.get(key, hash) {
            self.data.row_cache_hits += 1;
            return Ok(Some(read(value, None)));
        }
        if let Some((last, value)) = &self.last_read
            && last == key
        {
            self.operations += extra_operations_for_size(value.as_deref());
            return Ok(value.as_ref().map(|it| read(it, Some(it))));
        }
        let value = self
            .reads
            .get(self.region, key)
            .map_err(|error| self.on_read_error(error))?;
        self.operations += extra_operations_for_size(value.as_deref());
        if let Some(value) = &value {
            self.data.cache.insert(key, hash, value);
        }
        let (_, value) = self.last_read.insert((DataKey::from_slice(key), value));
        Ok(value.as_ref().map(|it| read(it, Some(it))))
    }

    fn write_raw(&mut self, key: DataKey, value: Option<Bytes>) -> Fallible<()> {
        self.operations += 1 + extra_operations_for_size(value.as_deref());
        self.data.overlay.write(key, value);
        self.check_write_limit()
    }

    fn check_write_limit(&mut self) -> Fallible<()> {
        self.is_over_limit |= self.data.overlay.open_batch_bytes() > self.write_limit;
        match self.is_over_limit {
            true => Err(write_limit_error()),
            false => self.check_time(),
        }
    }

    fn scan_raw(
        &mut self,
        range: (&[u8], &[u8]),
        order: ScanOrder,
        visit: &mut dyn FnMut(&[u8], &[u8]) -> bool,
    ) -> Fallible<()> {
        self.read_uncommitted |= !self.data.overlay.is_empty();
        self.operations += 1;
        let mut counted = |key: &[u8], value: &[u8]| {
            self.operations +=
                1 + extra_operations_for_size(Some(key)) + extra_operations_for_size(Some(value));
            self.timer
                .has_time_left(self.operations, self.context.clock)
                && visit(key, value)
        };
        self.data
            .overlay
            .scan(self.reads.scan(self.region, range, order), &mut counted)
            .map_err(|error| self.on_read_error(error))?;
        self.check_time()
    }

    /// Deletes the keys with a prefix one by one, unless there are more than `most`. Returns whether it did.
    fn try_delete_prefix_individually(&mut self, prefix: &[u8], most: usize) -> Fallible<bool> {
        let mut keys = Vec::new();
        self.scan_raw(
            (prefix, &prefix_end(prefix)),
            ScanOrder::Ascending,
            &mut |key, _| {
                keys.push(DataKey::from_slice(key));
                keys.len() <= most
            },
        )?;
        if keys.len() > most {
            return Ok(false);
        }
        keys.into_iter()
            .try_for_each(|key| self.write_raw(key, None))?;
        Ok(true)
    }
}

/// Returns the number of extra operations that a large value counts as.
fn extra_operations_for_size(value: Option<&[u8]>) -> u64 {
    value.map_or(0, |value| value.len() as u64 >> 10)
}

fn script_key(digest: &[u8]) -> DataKey {
    b"s".iter().chain(digest).copied().collect()
}

/// Ends a command that will be parked. No client sees this error.
fn cache_miss_error() -> Resp {
    Resp::err("the key isn't in memory")
}

fn write_limit_error() -> Resp {
    Resp::err(format_args!(
        "a command, transaction or script can write at most {WRITE_BYTES_MAX} bytes, so nothing was changed; \
         split it into smaller ones"
    ))
}
