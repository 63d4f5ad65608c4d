//! Shared helpers for the storage engine tests: iteration counts and seeds, a reference model, a workload generator,
//! and a record of the writes that must survive a crash.

mod disks;

use core::ops::Bound;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::base::time::Wall;
use kvorum::storage::compact::LeveledOptions;
use kvorum::storage::entry::NEVER_MS;
use kvorum::storage::wal::Preallocation;
use kvorum::storage::{Clock, Compaction, Durability, ManualClock, Options, Store, WriteBatch};
use kvorum::vfs::Vfs;

#[allow(unused_imports, reason = "each test file uses its share")]
pub use disks::*;

/// The live keys and values of a store, as a reader sees them.
pub type Pairs = BTreeMap<Vec<u8>, Vec<u8>>;

/// Returns whether `FULL=1` is set, which selects the exhaustive version of each test.
pub fn full() -> bool {
    std::env::var_os("FULL").is_some()
}

/// Returns `all` if `FULL=1` is set, and `reduced` otherwise.
pub fn count(reduced: u64, all: u64) -> u64 {
    if full() { all } else { reduced }
}

/// Returns the step of a sweep over seeds. CI takes every third one, and `tests/run all` takes them all.
pub fn sweep_step() -> usize {
    let is_whole = full() || std::env::var_os("EXHAUSTIVE").is_some();
    if is_whole { 1 } else { 3 }
}

/// Returns the seed from the `SEED` environment variable, or `usual` if it is not set.
pub fn seed(usual: u64) -> u64 {
    number("SEED").unwrap_or(usual)
}

/// Reads the environment variable `name` as an integer. Returns `None` if it is not set, and panics if it is not a
/// number.
pub fn number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{name} is a whole number")),
    )
}

/// A stopwatch for printing how long a test took.
pub struct Watch(Instant);

impl Watch {
    pub fn start() -> Self {
        #[expect(clippy::disallowed_methods, reason = "a test prints how long it took")]
        Self(Instant::now())
    }

    pub fn seconds(&self) -> f64 {
        self.0.elapsed().as_secs_f64()
    }
}

/// One operation in a write batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    Put(Vec<u8>, Vec<u8>),
    PutUntil(Vec<u8>, Vec<u8>, u64),
    Delete(Vec<u8>),
    DeleteRange(Vec<u8>, Vec<u8>),
}

/// Builds a `WriteBatch` from a list of changes.
pub fn batch(changes: &[Change]) -> WriteBatch {
    let mut batch = WriteBatch::new();
    for change in changes {
        match change {
            Change::Put(key, value) => batch.put(key, value),
            Change::PutUntil(key, value, deadline_ms) => batch.put_until(key, value, *deadline_ms),
            Change::Delete(key) => batch.delete(key),
            Change::DeleteRange(from, to) => batch.delete_range(from, to),
        };
    }
    batch
}

/// The reference model of a store: a sorted map from each key to its value and expiry time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Model {
    values: BTreeMap<Vec<u8>, (Vec<u8>, u64)>,
    /// The number of operations applied, which is also the sequence number of the last one.
    pub sequence: u64,
}

impl Model {
    pub fn apply(&mut self, changes: &[Change]) {
        for change in changes {
            match change {
                Change::Put(key, value) => {
                    self.values.insert(key.clone(), (value.clone(), NEVER_MS));
                }
                Change::PutUntil(key, value, deadline_ms) => {
                    self.values
                        .insert(key.clone(), (value.clone(), *deadline_ms));
                }
                Change::Delete(key) => {
                    self.values.remove(key);
                }
                Change::DeleteRange(from, to) if from < to => {
                    self.values.retain(|key, _| key < from || key >= to);
                }
                // Deleting an empty range does nothing and does not use a sequence number.
                Change::DeleteRange(..) => continue,
            }
            self.sequence += 1;
        }
    }

    pub fn get(&self, key: &[u8], now_ms: u64) -> Option<&[u8]> {
        let (value, deadline_ms) = self.values.get(key)?;
        (now_ms < *deadline_ms).then_some(value)
    }

    pub fn live(&self, now_ms: u64) -> Pairs {
        let live = self
            .values
            .iter()
            .filter(|(_, (_, deadline_ms))| now_ms < *deadline_ms);
        live.map(|(key, (value, _))| (key.clone(), value.clone()))
            .collect()
    }
}

/// Returns the store's full contents, using a forward scan.
pub fn content(store: &Store) -> Result<Pairs> {
    let mut range = store.range(Bound::Unbounded, Bound::Unbounded)?;
    let mut pairs = Pairs::new();
    while let Some((key, value)) = range.next()? {
        let before = pairs.insert(key.to_vec(), value.to_vec());
        assert_eq!(
            before,
            None,
            "a scan gives the key {} twice",
            key.escape_ascii()
        );
    }
    Ok(pairs)
}

/// Returns the store's full contents, using a backward scan.
pub fn content_backward(store: &Store) -> Result<Pairs> {
    let mut range = store.range(Bound::Unbounded, Bound::Unbounded)?;
    let mut pairs = Pairs::new();
    while let Some((key, value)) = range.prev()? {
        pairs.insert(key.to_vec(), value.to_vec());
    }
    Ok(pairs)
}

/// Describes up to five differences between two maps, for use in a failure message.
pub fn difference(found: &Pairs, wanted: &Pairs) -> String {
    let show = |value: Option<&Vec<u8>>| {
        value.map_or("nothing".to_owned(), |value| {
            let shown = &value[..value.len().min(24)];
            format!("'{}' ({} bytes)", shown.escape_ascii(), value.len())
        })
    };
    let keys = found.keys().chain(wanted.keys());
    let mut lines: Vec<String> = keys
        .filter(|key| found.get(*key) != wanted.get(*key))
        .map(|key| {
            let shown = &key[..key.len().min(24)];
            format!(
                "{}: {} instead of {}",
                shown.escape_ascii(),
                show(found.get(key)),
                show(wanted.get(key))
            )
        })
        .collect();
    lines.dedup();
    lines.truncate(5);
    lines.join("\n")
}

/// One step of a test workload.
#[derive(Clone, Debug)]
pub enum Action {
    Write(Vec<Change>, Durability),
    Sync,
    Step(u64),
    /// Scans the first entry of the store, which can trigger a compaction in later background steps.
    Scan,
    Flush,
    Compact,
    ClockTo(u64),
    /// Drops the current snapshot, if there is one, and takes a new one.
    Snapshot,
    DropSnapshot,
}

/// The number of ordinary keys that the workload writes, in addition to the two long keys.
const KEYS: u64 = 48;
/// The length of the workload's smallest and largest keys, in bytes. Long keys make the manifest edits large, so the
/// manifest is rewritten after a few dozen edits.
const LONG_KEY_BYTES: usize = 900;

pub fn key(number: u64) -> Vec<u8> {
    format!("key{number:02}").into_bytes()
}

/// Returns every key that a workload can write.
pub fn keys() -> impl Iterator<Item = Vec<u8>> {
    (0..KEYS)
        .map(key)
        .chain([vec![b'a'; LONG_KEY_BYTES], vec![b'z'; LONG_KEY_BYTES]])
}

/// Generates a random workload that exercises every kind of disk activity. `survey` in `store_crash.rs` asserts this
/// coverage.
pub fn workload(seed: u64, actions: usize) -> Vec<Action> {
    let mut rng = Rng::from_seed(seed);
    let mut now_ms = 1;
    (0..actions)
        .map(|number| match rng.below(100) {
            0..70 => write(&mut rng, number, now_ms),
            70..72 => Action::Scan,
            72..91 => Action::Step(1 << rng.between(4, 13)),
            91..93 => Action::Sync,
            93..94 => Action::Flush,
            94..95 => Action::Compact,
            95..97 => {
                now_ms += rng.between(1, 40);
                Action::ClockTo(now_ms)
            }
            97..99 => Action::Snapshot,
            _ => Action::DropSnapshot,
        })
        .collect()
}

fn write(rng: &mut Rng, number: usize, now_ms: u64) -> Action {
    let changes = if rng.chance(0.2) {
        rng.between(2, 6)
    } else {
        1
    };
    let changes = (0..changes)
        .map(|place| change(rng, number, place, now_ms))
        .collect();
    let durability = match rng.below(10) {
        0..5 => Durability::Fsync,
        5..8 => Durability::Os,
        _ => Durability::Memory,
    };
    Action::Write(changes, durability)
}

fn change(rng: &mut Rng, number: usize, place: u64, now_ms: u64) -> Change {
    let name = match rng.below(20) {
        0 => vec![b'a'; LONG_KEY_BYTES],
        1 => vec![b'z'; LONG_KEY_BYTES],
        _ => key(rng.below(KEYS)),
    };
    // Give every write a unique value, so that a stale value can be detected.
    let mut value = format!("value {number}.{place} ").into_bytes();
    let length = match rng.below(20) {
        0 => 900,
        1..4 => 200,
        _ => rng.between(12, 60),
    };
    value.resize(value.len().max(length as usize), b'.');
    match rng.below(20) {
        0..3 => Change::Delete(name),
        3 => {
            let from = rng.below(KEYS);
            Change::DeleteRange(key(from), key(from + rng.between(1, 8)))
        }
        4 => Change::PutUntil(name, value, now_ms + rng.between(1, 60)),
        _ => Change::Put(name, value),
    }
}

/// Returns store options so small that a few dozen writes fill a memtable.
pub fn tiny(clock: &Arc<ManualClock>) -> Options {
    Options {
        memtable_bytes: 3 << 10,
        memtables_sealed_max: 2,
        cache_bytes: 8 << 10,
        tables_open_max: 4,
        index_pin_bytes_max: 512,
        block_bytes: 256,
        compress_from_level: 1,
        compaction: Compaction::Leveled(LeveledOptions {
            level0_runs: 2,
            level_base_bytes: 8 << 10,
            table_bytes: 3 << 10,
            ..LeveledOptions::default()
        }),
        seek_merge_bytes: 256,
        runs_slow: 4,
        runs_stop: 8,
        log_ahead: Preallocation::Nothing,
        clock: Arc::clone(clock) as Arc<dyn Clock>,
        ..Options::small()
    }
}

/// A record of the writes sent to a store, and of how many of them the store has guaranteed to be durable.
#[derive(Debug, Default)]
pub struct WriteTracker {
    /// The writes that may have been applied, in order, whether or not they were acknowledged.
    pub writes: Vec<Vec<Change>>,
    /// The number of leading `writes` that must survive a power failure.
    pub promised: usize,
    /// The number of leading `writes` that were handed to the OS, and so must survive a process crash.
    pub handed_over: usize,
    pub now_ms: u64,
}

/// Whether a workload stops or continues after an action fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnError {
    Stop,
    GoOn,
}

impl WriteTracker {
    /// Runs `actions` against the store, records the writes, and returns the errors that occurred.
    pub fn run(
        &mut self,
        actions: &[Action],
        store: &Store,
        clock: &ManualClock,
        on_error: OnError,
    ) -> Vec<kvorum::Error> {
        let mut errors = Vec::new();
        let mut snapshot = None;
        for action in actions {
            let outcome = match action {
                Action::Write(changes, durability) => self.write(store, changes, *durability),
                Action::Sync => store.sync().map(|()| self.promise()),
                Action::Flush => store.flush().map(|()| self.promise()),
                Action::Step(budget) => store.step(*budget).map(|_| ()),
                Action::Scan => store.prefix(b"").and_then(|mut all| all.next().map(drop)),
                Action::Compact => store.compact(b"", None),
                Action::ClockTo(now_ms) => {
                    clock.set(Wall(*now_ms));
                    self.now_ms = *now_ms;
                    Ok(())
                }
                Action::Snapshot => {
                    drop(snapshot.take());
                    store.snapshot().map(|taken| snapshot = Some(taken))
                }
                Action::DropSnapshot => {
                    drop(snapshot.take());
                    Ok(())
                }
            };
            if let Err(error) = outcome {
                errors.push(error);
                if on_error == OnError::Stop {
                    break;
                }
            }
        }
        errors
    }

    /// Records that all writes so far have been fsynced.
    fn promise(&mut self) {
        self.promised = self.writes.len();
        self.handed_over = self.promised;
    }

    pub fn write(
        &mut self,
        store: &Store,
        changes: &[Change],
        durability: Durability,
    ) -> Result<()> {
        let was_poisoned = store.stats().poisoned;
        let outcome = store.write(&batch(changes), durability);
        match &outcome {
            Ok(_) => {
                self.writes.push(changes.to_vec());
                if durability >= Durability::Os {
                    self.handed_over = self.writes.len();
                }
                if durability == Durability::Fsync {
                    self.promised = self.writes.len();
                }
            }
            // A failed write may still survive a crash, but only if its own failure poisoned the store.
            Err(_) if store.stats().poisoned && !was_poisoned => self.writes.push(changes.to_vec()),
            Err(_) => {}
        }
        outcome.map(|_| ())
    }

    /// Returns the expected contents of the store after the first `count` writes.
    pub fn state(&self, count: usize) -> Model {
        let mut model = Model::default();
        for changes in &self.writes[..count] {
            model.apply(changes);
        }
        model
    }

    /// Checks that `store` holds exactly a prefix of the recorded writes, including every write guaranteed to be
    /// durable. Returns the length of that prefix.
    ///
    /// # Errors
    /// Returns a description of the mismatch, or of the read that failed.
    pub fn prefix(&self, store: &Store) -> core::result::Result<usize, String> {
        let (count, refused) = self.prefix_or_refused(store)?;
        if let Some(error) = refused {
            return Err(format!("a read: {error}"));
        }
        if count < self.promised {
            return Err(format!(
                "{count} writes are there, and {} were promised to survive",
                self.promised
            ));
        }
        Ok(count)
    }

    /// Like [`prefix`](Self::prefix), but tolerates failed reads and lost durable writes. The reads that succeed must
    /// still match some prefix of the writes. Returns the prefix length and the last read error, if any.
    pub fn prefix_or_refused(
        &self,
        store: &Store,
    ) -> core::result::Result<(usize, Option<kvorum::Error>), String> {
        let sequence = store.visible_sequence();
        let mut model = Model::default();
        let mut count = 0;
        while model.sequence < sequence && count < self.writes.len() {
            model.apply(&self.writes[count]);
            count += 1;
        }
        if model.sequence != sequence {
            return Err(format!(
                "write {sequence} is the last one, which is not the end of a batch"
            ));
        }
        let wanted = model.live(self.now_ms);
        let mut refused = None;
        for (found, way) in [
            (content(store), "forward"),
            (content_backward(store), "backward"),
        ] {
            match found {
                Ok(found) if found != wanted => {
                    return Err(format!(
                        "{way}, not the state after {count} of {} writes:\n{}",
                        self.writes.len(),
                        difference(&found, &wanted)
                    ));
                }
                Ok(_) => {}
                Err(error) => refused = Some(error),
            }
        }
        for key in keys() {
            match store.get(&key) {
                Ok(value) if value.as_deref() != wanted.get(&key).map(Vec::as_slice) => {
                    return Err(format!("a get of {} gives {value:?}", key.escape_ascii()));
                }
                Ok(_) => {}
                Err(error) => refused = Some(error),
            }
        }
        Ok((count, refused))
    }
}

/// Opens a store on `vfs` with the [`tiny`] options and a manual clock set to `now_ms`.
pub fn open_tiny(vfs: Arc<dyn Vfs>, now_ms: u64) -> Result<(Store, Arc<ManualClock>)> {
    let clock = Arc::new(ManualClock::default());
    clock.set(Wall(now_ms));
    let store = Store::open(vfs, tiny(&clock))?;
    Ok((store, clock))
}
