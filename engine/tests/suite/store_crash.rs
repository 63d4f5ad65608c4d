//! Simulates a power failure at every disk call of a store. After recovery, the store must hold a prefix of the
//! sequence of writes that includes every write acknowledged at the `fsync` durability level.
//!
//! `FULL=1` tests every call with every kind of data loss; by default only a sample is tested. `SEED=` selects a
//! different workload and different crashes, and `POINT=` replays the power failure at one call.

use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::base::time::Wall;
use kvorum::storage::wal::Preallocation;
use kvorum::storage::{Durability, ManualClock, Options, Store};
use kvorum::vfs::{CallFault, Calls, Crash, FaultAt, FaultDisk, MemoryDisk, Names, Unsynced, Vfs};

use crate::store_support::*;

const ACTIONS: usize = 620;

/// One simulated power failure: the disk call at which it happens (`point`), and the unsynced data that it loses
/// (`crash`).
#[derive(Clone, Copy, Debug)]
struct Cut {
    seed: u64,
    point: u64,
    crash: Crash,
    ahead: Preallocation,
}

impl Cut {
    fn options(&self, clock: &Arc<ManualClock>) -> Options {
        Options {
            log_ahead: self.ahead,
            ..tiny(clock)
        }
    }

    fn rng(&self) -> Rng {
        Rng::from_seed(self.seed ^ self.point.wrapping_mul(0x9E37_79B9_7F4A_7C15))
    }

    /// Runs the workload until the power fails. Returns the crashed disk, the record of writes, and whether the power
    /// failed before the workload finished.
    fn run(&self, actions: &[Action]) -> (MemoryDisk, WriteTracker, bool) {
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        disk.fail(
            CallFault::PowerLoss,
            Calls::Changing,
            FaultAt::Nth(self.point),
        );
        let clock = Arc::new(ManualClock::default());
        let mut tracker = WriteTracker::default();
        let opened = Store::open(Arc::new(disk.clone()), self.options(&clock));
        if let Ok(store) = &opened {
            let errors = tracker.run(actions, store, &clock, OnError::Stop);
            // The power can fail without any error being reported, for example while the store deletes obsolete files.
            assert!(errors.is_empty() || disk.is_down(), "{errors:?}");
        }
        memory.crash_with(self.crash, &mut self.rng());
        drop(opened);
        (memory, tracker, disk.is_down())
    }

    fn open(&self, vfs: Arc<dyn Vfs>, now_ms: u64) -> Result<Store, kvorum::Error> {
        let clock = Arc::new(ManualClock::default());
        clock.set(Wall(now_ms));
        Store::open(vfs, self.options(&clock))
    }

    /// Checks recovery from the crashed disk. The store must recover the same valid prefix of writes twice in a row,
    /// and then accept a new write that survives another crash.
    fn check(&self, memory: &MemoryDisk, tracker: &WriteTracker) -> Result<(), String> {
        let open = || {
            let store = self.open(Arc::new(memory.clone()), tracker.now_ms);
            store.map_err(|why| format!("open: {why}"))
        };
        let store = open()?;
        let first = tracker.prefix(&store)?;
        if self.crash.unsynced == Unsynced::Percent(100) && self.crash.names == Names::Kept {
            // The disk lost nothing, so this is equivalent to a process kill. Every write handed to the OS must
            // survive.
            if first < tracker.handed_over {
                let handed_over = tracker.handed_over;
                return Err(format!(
                    "{first} writes are there, the system was given {handed_over}"
                ));
            }
        }
        // Crash again right after recovery, to check that recovery's own changes are crash-safe.
        memory.crash_with(worst(), &mut self.rng());
        drop(store);
        let store = open()?;
        let second = tracker.prefix(&store)?;
        if first != second {
            return Err(format!(
                "{first} writes at the first open, {second} at the second"
            ));
        }
        let damage = store
            .verify(|_, _| true)
            .map_err(|why| format!("verify: {why}"))?
            .damage;
        if !damage.is_empty() {
            return Err(format!("verify: {damage:?}"));
        }
        let mut more = WriteTracker {
            writes: tracker.writes[..second].to_vec(),
            now_ms: tracker.now_ms,
            ..WriteTracker::default()
        };
        let changes = vec![
            Change::Put(key(1), b"after".to_vec()),
            Change::Delete(key(2)),
        ];
        store
            .write(&batch(&changes), Durability::Fsync)
            .map_err(|why| format!("a write after the crash: {why}"))?;
        more.writes.push(changes);
        more.promised = more.writes.len();
        if self.point.is_multiple_of(7) {
            store
                .compact(b"", None)
                .map_err(|why| format!("compaction after the crash: {why}"))?;
        }
        memory.crash_with(worst(), &mut self.rng());
        drop(store);
        more.prefix(&open()?).map(|_| ())
    }
}

/// Runs the workload without faults, and checks that it exercises flushes, compactions, manifest rewrites and WAL
/// recycling. Returns the number of calls that modify the disk.
fn survey(seed: u64, actions: &[Action]) -> u64 {
    let memory = MemoryDisk::new();
    let disk = FaultDisk::over_memory(&memory);
    let clock = Arc::new(ManualClock::default());
    let store = Store::open(Arc::new(disk.clone()), tiny(&clock)).unwrap();
    let mut tracker = WriteTracker::default();
    let errors = tracker.run(actions, &store, &clock, OnError::Stop);
    assert!(errors.is_empty(), "{errors:?}");
    assert_eq!(tracker.prefix(&store), Ok(tracker.writes.len()));
    let stats = store.stats();
    let names = disk.list().unwrap();
    println!(
        "SEED={seed}: {} writes, {} flushes, {} merges, {} moves, {} log syncs, {} calls that change the disk; {names:?}",
        tracker.writes.len(),
        stats.flushes,
        stats.compactions,
        stats.tables_moved,
        stats.log_syncs,
        disk.calls(Calls::Changing),
    );
    assert!(stats.flushes > 20 && stats.compactions > 10, "{stats:?}");
    let manifest = names
        .iter()
        .filter(|name| name.ends_with(".kvm"))
        .max()
        .unwrap();
    assert!(
        manifest.as_str() > "000001.kvm",
        "the manifest was never rewritten"
    );
    assert!(
        names.iter().any(|name| name.ends_with(".kvr")),
        "no log segment waits to be recycled"
    );
    disk.calls(Calls::Changing)
}

#[test]
fn power_loss_at_any_call_leaves_a_prefix_with_every_durable_write() {
    let watch = Watch::start();
    let seed = seed(1);
    let actions = workload(seed, ACTIONS);
    let calls = survey(seed, &actions);
    let only = number("POINT");
    // The stride is not a multiple of the number of data loss modes, so the sample rotates through all of them.
    let stride = count(23, 1) as usize;
    let cuts = (1..=calls + 1).flat_map(|point| ways().map(move |crash| (point, crash)));
    let cuts = cuts.enumerate().filter(|(number, (point, _))| {
        only.map_or(number.is_multiple_of(stride), |only| *point == only)
    });
    let mut points = 0;
    for (_, (point, crash)) in cuts {
        let cut = Cut {
            seed,
            point,
            crash,
            ahead: Preallocation::Nothing,
        };
        let (memory, tracker, was_cut) = cut.run(&actions);
        assert_eq!(was_cut, point <= calls, "a run is the same every time");
        if let Err(why) = cut.check(&memory, &tracker) {
            panic!("SEED={seed} POINT={point}: {why}\n{cut:?}\n{memory:?}");
        }
        points += 1;
    }
    println!(
        "{points} crashes of {} in {:.1} s",
        (calls + 1) * WAYS as u64,
        watch.seconds()
    );
    assert!(!full() || only.is_some() || points >= 10_000);
}

#[test]
fn a_preallocated_wal_loses_no_durable_write_on_power_loss() {
    let watch = Watch::start();
    let seed = seed(2);
    // Preallocation writes half a megabyte of zeros for each WAL segment, so use a shorter workload.
    let actions = workload(seed, 120);
    let mut points = 0;
    'points: for point in (1..).step_by(count(7, 1) as usize) {
        for crash in ways().filter(|crash| full() || (point + way(*crash)).is_multiple_of(8)) {
            let cut = Cut {
                seed,
                point,
                crash,
                ahead: Preallocation::Zeros,
            };
            let (memory, tracker, was_cut) = cut.run(&actions);
            if let Err(why) = cut.check(&memory, &tracker) {
                panic!("SEED={seed}, point {point}: {why}\n{cut:?}\n{memory:?}");
            }
            points += 1;
            if !was_cut {
                break 'points;
            }
        }
    }
    println!(
        "{points} crashes of a log written ahead in {:.1} s",
        watch.seconds()
    );
}

/// Returns the index of a data loss mode in `ways()`.
fn way(crash: Crash) -> u64 {
    ways().position(|other| other == crash).unwrap() as u64
}

/// Cuts the power a second time while the store is recovering from the first power failure.
#[test]
fn power_loss_during_recovery_loses_no_additional_data() {
    let watch = Watch::start();
    let seed = seed(3);
    let actions = workload(seed, ACTIONS);
    let calls = survey(seed, &actions);
    let mut points = 0;
    for point in (1..=calls).step_by(count(101, 5) as usize) {
        let cut = Cut {
            seed,
            point,
            crash: some_way(point),
            ahead: Preallocation::Nothing,
        };
        let (memory, mut tracker, _) = cut.run(&actions);
        let files = image(&memory);
        let whole = cut.open(Arc::new(disk_of(&files)), tracker.now_ms).unwrap();
        let wanted = tracker.prefix(&whole).unwrap();
        tracker.promised = wanted;
        tracker.handed_over = wanted;
        for second in 1.. {
            let memory = disk_of(&files);
            let disk = FaultDisk::over_memory(&memory);
            disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(second));
            let opened = cut.open(Arc::new(disk.clone()), tracker.now_ms);
            let crash = some_way((point + second) * 7);
            memory.crash_with(crash, &mut Rng::from_seed(second));
            drop(opened);
            let again = Cut { crash, ..cut };
            if let Err(why) = again.check(&memory, &tracker) {
                panic!(
                    "SEED={seed}: cut at call {point}, then at call {second} of opening: {why}\n{again:?}"
                );
            }
            let store = cut.open(Arc::new(memory), tracker.now_ms).unwrap();
            // `check` wrote one more batch, of two operations.
            let sequence = tracker.state(wanted).sequence + 2;
            assert_eq!(
                store.visible_sequence(),
                sequence,
                "the second cut takes what the first one left"
            );
            points += 1;
            if !disk.is_down() {
                break;
            }
        }
    }
    println!(
        "{points} crashes while opening, in {:.1} s",
        watch.seconds()
    );
}

/// A file's contents before and after one write, from which torn (partially written) versions are built.
struct Torn<'a> {
    name: &'a str,
    before: &'a [u8],
    after: &'a [u8],
}

impl Torn<'_> {
    /// Returns the file as if the write had stopped at offset `bytes`. If `zeros` is set, the file is padded with zeros
    /// to its new length.
    fn at(&self, bytes: usize, zeros: bool) -> Vec<u8> {
        let mut torn = self.after[..bytes].to_vec();
        if zeros {
            // Simulate a crash in which the new file length reached the disk but the data did not.
            torn.resize(self.after.len(), 0);
        }
        if torn.len() < self.before.len() {
            torn.extend_from_slice(&self.before[torn.len()..]);
        }
        torn
    }

    /// Returns the byte range from the first to the last byte that the write changed.
    fn changed(&self) -> core::ops::Range<usize> {
        let same = self
            .before
            .iter()
            .zip(self.after)
            .take_while(|(a, b)| a == b);
        let start = same.count();
        let differs = |at: &usize| self.before.get(*at) != self.after.get(*at);
        let end = (start..self.after.len())
            .rev()
            .find(differs)
            .map_or(start, |last| last + 1);
        start..end
    }
}

/// Returns up to `count` numbers from `range`, half from its start and half from its end.
fn ends(range: core::ops::Range<usize>, count: usize) -> impl Iterator<Item = usize> {
    let first = (range.start + count / 2).min(range.end);
    let last = range.end.saturating_sub(count / 2).max(first);
    (range.start..first).chain(last..range.end)
}

/// Tears writes to each type of file at every byte offset. Long writes are torn only near their two ends.
#[test]
fn a_write_torn_at_any_byte_is_recovered_completely_or_not_at_all() {
    let watch = Watch::start();
    let seed = seed(4);
    let actions = workload(seed, ACTIONS);
    let calls = survey(seed, &actions);
    let kinds = [".kvl", ".kvm", ".kvt", ".kvr", ".kvm.new"];
    let mut writes = [0; 5];
    let mut points = [0_u64; 5];
    let writes_max = count(6, 60);
    let offline = |point| {
        let cut = Cut {
            seed,
            point,
            crash: worst(),
            ahead: Preallocation::Nothing,
        };
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
        let clock = Arc::new(ManualClock::default());
        let mut tracker = WriteTracker::default();
        if let Ok(store) = Store::open(Arc::new(disk), cut.options(&clock)) {
            tracker.run(&actions, &store, &clock, OnError::Stop);
        }
        (cut, image(&memory), tracker)
    };
    // A short run skips the first third of the calls, because it is the later writes that overwrite recycled WAL
    // segments.
    let from = count(calls / 3, 1);
    let stride = count(3, 1) as usize;
    for point in (from..calls).step_by(stride) {
        let (cut, before, tracker) = offline(point);
        let (_, after, _) = offline(point + 1);
        let changed = after.iter().find(|(name, bytes)| {
            let old = before.get(*name);
            old.is_some_and(|old| old != *bytes && bytes.len() >= old.len())
        });
        let Some((name, bytes)) = changed else {
            continue;
        };
        let Some(kind) = kinds.iter().position(|kind| name.ends_with(kind)) else {
            panic!("what is '{name}'?");
        };
        if writes[kind] == writes_max {
            continue;
        }
        writes[kind] += 1;
        let torn = Torn {
            name,
            before: &before[name],
            after: bytes,
        };
        for at in ends(torn.changed(), count(40, 300) as usize) {
            for zeros in [false, true] {
                if zeros && torn.after.len() <= torn.before.len() {
                    continue;
                }
                let mut files = before.clone();
                files.insert(name.clone(), torn.at(at, zeros));
                if let Err(why) = cut.check(&disk_of(&files), &tracker) {
                    let Torn { name, after, .. } = torn;
                    panic!(
                        "SEED={seed}, call {point}: '{name}' torn at byte {at} of {} (zeros behind: {zeros}): {why}",
                        after.len()
                    );
                }
                points[kind] += 1;
            }
        }
    }
    println!(
        "torn writes {writes:?} of {kinds:?} at {points:?} bytes, in {:.1} s",
        watch.seconds()
    );
    assert!(writes[..3].iter().all(|writes| *writes > 2));
}
