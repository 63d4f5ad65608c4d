//! Tests a store on a faulty disk: I/O errors, short reads, flipped bits, a full disk, and fsyncs that fail or falsely
//! report success. The store must not lose an acknowledged write, return a wrong value or panic, and it must report the
//! fault.
//!
//! `FULL=1` injects a fault at every disk call; by default only a sample is tested. `SEED=` selects a different
//! workload.

mod repair;
mod syncs;

use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::base::time::Wall;
use kvorum::storage::{Durability, ManualClock, Store};
use kvorum::vfs::{Call, CallFault, Calls, FaultAt, FaultDisk, MemoryDisk, Vfs};
use kvorum::{Code, Error};

use crate::store_support::*;

const ACTIONS: usize = 400;

/// A store on a fault-injecting disk, with the record of the writes made to it.
struct FaultyStore {
    memory: MemoryDisk,
    disk: FaultDisk,
    clock: Arc<ManualClock>,
    tracker: WriteTracker,
    store: Store,
}

impl FaultyStore {
    /// Opens a store on `disk`. Faults already scheduled on the disk can make this fail.
    fn open(memory: &MemoryDisk, disk: &FaultDisk) -> Result<Self, Error> {
        let clock = Arc::new(ManualClock::default());
        Ok(Self {
            store: Store::open(Arc::new(disk.clone()), tiny(&clock))?,
            memory: memory.clone(),
            disk: disk.clone(),
            clock,
            tracker: WriteTracker::default(),
        })
    }

    /// Opens a store on a new disk that has no faults scheduled.
    fn healthy() -> Self {
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        Self::open(&memory, &disk).unwrap()
    }

    fn run(&mut self, actions: &[Action]) -> Vec<Error> {
        self.tracker
            .run(actions, &self.store, &self.clock, OnError::GoOn)
    }

    /// Clears the disk's faults and checks the store. Reads must be correct, and writes must either succeed or report
    /// that the store is poisoned.
    fn after_the_fault(&mut self) -> Result<(), String> {
        self.disk.heal();
        self.reads()?;
        let changes = [Change::Put(key(3), b"after the fault".to_vec())];
        let poisoned = self.store.stats().poisoned;
        match self.tracker.write(&self.store, &changes, Durability::Fsync) {
            Ok(()) if poisoned => Err("a poisoned store takes a write".into()),
            Ok(()) => {
                self.store
                    .flush()
                    .map_err(|why| format!("flush on a good disk: {why}"))?;
                self.store
                    .settle()
                    .map_err(|why| format!("settle on a good disk: {why}"))?;
                self.reads()
            }
            Err(Error::Io { detail }) if poisoned && detail.contains("open it again") => {
                self.refuses_everything_that_writes()
            }
            Err(why) => Err(format!("poisoned: {poisoned}, and a write gives: {why}")),
        }
    }

    fn refuses_everything_that_writes(&self) -> Result<(), String> {
        let refusals = [
            ("sync", self.store.sync()),
            ("flush", self.store.flush()),
            ("step", self.store.step(1).map(|_| ())),
            ("compact", self.store.compact(b"", None)),
            ("checkpoint", self.store.checkpoint("copy")),
            ("close", self.store.close()),
        ];
        for (what, outcome) in refusals {
            if !matches!(outcome, Err(Error::Io { .. })) {
                return Err(format!("a poisoned store answers {what} with {outcome:?}"));
            }
        }
        Ok(())
    }

    fn reads(&self) -> Result<(), String> {
        let (count, refused) = self.tracker.prefix_or_refused(&self.store)?;
        if let Some(why) = refused {
            return Err(format!("a read on a good disk: {why}"));
        }
        if count < self.tracker.promised {
            return Err(format!(
                "{count} of {} promised writes are visible",
                self.tracker.promised
            ));
        }
        Ok(())
    }

    /// Reopens the store and verifies its contents. Simulates a power failure with the data loss in `crash` first, or
    /// only a process exit if `crash` is `None`.
    fn reopened(self, crash: Option<kvorum::vfs::Crash>, rng: &mut Rng) -> Result<(), String> {
        let Self {
            memory,
            disk,
            mut tracker,
            store,
            ..
        } = self;
        disk.heal();
        match crash {
            None => tracker.promised = tracker.promised.max(tracker.handed_over),
            Some(crash) => memory.crash_with(crash, rng),
        }
        drop(store);
        let (store, _) =
            open_tiny(Arc::new(memory), tracker.now_ms).map_err(|why| format!("open: {why}"))?;
        tracker.prefix(&store)?;
        let damage = store
            .verify(|_, _| true)
            .map_err(|why| why.to_string())?
            .damage;
        if damage.is_empty() {
            Ok(())
        } else {
            Err(format!("{damage:?}"))
        }
    }
}

/// Returns the number of disk calls of the given kind that the workload makes when there are no faults.
fn calls(actions: &[Action], calls: Calls) -> u64 {
    let mut fixture = FaultyStore::healthy();
    assert_eq!(fixture.run(actions), []);
    fixture.disk.calls(calls)
}

/// Returns whether `error` has a message and a code that a disk fault can legitimately cause.
fn is_clear(error: &Error) -> bool {
    matches!(error.code(), Code::Io | Code::DiskFull | Code::Corruption)
        && !error.to_string().is_empty()
}

/// Runs the workload with `fault` injected, then checks the store before and after reopening it. If `dropped` is set, a
/// failed fsync discards the data that it should have written.
fn run_with_fault(
    actions: &[Action],
    fault: CallFault,
    kinds: Calls,
    when: FaultAt,
    dropped: bool,
    crash: Option<kvorum::vfs::Crash>,
) -> Result<(), String> {
    let memory = MemoryDisk::new();
    let disk = if dropped {
        FaultDisk::over_memory(&memory)
    } else {
        FaultDisk::new(Arc::new(memory.clone()))
    };
    disk.fail(fault, kinds, when);
    let mut rng = Rng::from_seed(7);
    let mut fixture = match FaultyStore::open(&memory, &disk) {
        Ok(fixture) => fixture,
        Err(why) if is_clear(&why) => {
            disk.heal();
            let (store, _) =
                open_tiny(Arc::new(disk), 0).map_err(|why| format!("open again: {why}"))?;
            return WriteTracker::default().prefix(&store).map(|_| ());
        }
        Err(why) => return Err(format!("open: {why}")),
    };
    let errors = fixture.run(actions);
    if let Some(unclear) = errors.iter().find(|error| !is_clear(error)) {
        return Err(format!("an error that says nothing of the disk: {unclear}"));
    }
    fixture.after_the_fault()?;
    fixture.reopened(crash, &mut rng)
}

#[test]
fn a_failed_disk_call_loses_no_acknowledged_write() {
    let watch = Watch::start();
    let seed = seed(2);
    let actions = workload(seed, ACTIONS);
    let all = calls(&actions, Calls::All);
    let stride = count(11, 1) as usize;
    let mut points = 0;
    for nth in (1..=all + 20).step_by(stride) {
        for (number, crash) in [None, Some(worst()), Some(some_way(nth))]
            .into_iter()
            .enumerate()
        {
            if !full() && number != nth as usize % 3 {
                continue;
            }
            for dropped in [true, false] {
                let struck = run_with_fault(
                    &actions,
                    CallFault::Io,
                    Calls::All,
                    FaultAt::Nth(nth),
                    dropped,
                    crash,
                );
                if let Err(why) = struck {
                    panic!(
                        "SEED={seed}, call {nth} fails (a failed sync drops: {dropped}), then {crash:?}: {why}"
                    );
                }
                points += 1;
            }
        }
    }
    println!(
        "{points} failed calls, of {all}, in {:.1} s",
        watch.seconds()
    );
}

#[test]
fn a_persistent_disk_failure_loses_no_acknowledged_write() {
    let seed = seed(3);
    let actions = workload(seed, ACTIONS);
    for kind in Call::ALL {
        let all = calls(&actions, Calls::Of(kind));
        for nth in (1..=all).step_by((all as usize / count(6, 60) as usize).max(1)) {
            let struck = run_with_fault(
                &actions,
                CallFault::Io,
                Calls::Of(kind),
                FaultAt::From(nth),
                true,
                Some(worst()),
            );
            if let Err(why) = struck {
                panic!("SEED={seed}, every {kind:?} from {nth} on fails: {why}");
            }
        }
    }
}

#[test]
fn short_reads_change_nothing() {
    let seed = seed(4);
    let actions = workload(seed, ACTIONS);
    for when in [
        FaultAt::From(1),
        FaultAt::Nth(10),
        FaultAt::Nth(77),
        FaultAt::From(100),
    ] {
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        disk.fail(CallFault::ShortRead, Calls::All, when);
        let mut fixture = FaultyStore::open(&memory, &disk).unwrap();
        assert_eq!(fixture.run(&actions), [], "SEED={seed}");
        assert_eq!(fixture.reads(), Ok(()), "SEED={seed}");
        drop(fixture.store);
        let (store, _) = open_tiny(Arc::new(disk), fixture.tracker.now_ms).unwrap();
        fixture.tracker.prefix(&store).unwrap();
    }
}

#[test]
fn a_bit_flip_during_a_read_never_yields_a_wrong_value() {
    let watch = Watch::start();
    let seed = seed(5);
    let actions = workload(seed, ACTIONS);
    let reads = calls(&actions, Calls::Of(Call::ReadAt));
    let mut points = 0;
    for nth in (1..=reads + 300).step_by(count(17, 1) as usize) {
        let fault = CallFault::FlipBit(nth.wrapping_mul(0x9E37_79B9) >> 3);
        let mut fixture = FaultyStore::healthy();
        fixture.disk.fail(fault, Calls::All, FaultAt::Nth(nth));
        let errors = fixture.run(&actions);
        let unclear = errors.iter().find(|error| !is_clear(error));
        assert_eq!(unclear, None, "SEED={seed}, read {nth}");
        // If the workload did not reach the faulty read, the bit flip hits one of the reads in this check.
        if let Err(why) = fixture.tracker.prefix_or_refused(&fixture.store) {
            panic!("SEED={seed}, bit flipped in read {nth}: {why}");
        }
        fixture.disk.heal();
        if let Err(why) = fixture.reopened(None, &mut Rng::from_seed(nth)) {
            panic!("SEED={seed}, bit flipped in read {nth}, reopened: {why}");
        }
        points += 1;
    }
    println!(
        "{points} flipped bits in {reads} reads, in {:.1} s",
        watch.seconds()
    );
}

/// Runs the workload on a disk that `plan` causes to fill up. Checks that reads keep working, writes fail with
/// `DiskFull`, and the store recovers once space is freed. Returns whether the disk became full.
fn starve(actions: &[Action], plan: impl Fn(&FaultDisk)) -> Result<bool, String> {
    let mut fixture = FaultyStore::healthy();
    plan(&fixture.disk);
    let mut was_full = false;
    let mut snapshot = None;
    for action in actions {
        let one = core::slice::from_ref(action);
        for error in fixture
            .tracker
            .run(one, &fixture.store, &fixture.clock, OnError::GoOn)
        {
            if error.code() != Code::DiskFull {
                return Err(format!("{action:?} on a full disk gives: {error}"));
            }
            if !was_full {
                fixture
                    .reads()
                    .map_err(|why| format!("once it is full: {why}"))?;
                snapshot = fixture.store.snapshot().ok();
            }
            was_full = true;
        }
    }
    if fixture.store.stats().poisoned {
        return Err("a full disk poisons the store".into());
    }
    fixture
        .reads()
        .map_err(|why| format!("on the full disk: {why}"))?;
    fixture.disk.clear_disk_full_faults();
    drop(snapshot);
    let changes = [Change::Put(key(5), b"there is room again".to_vec())];
    let outcome = fixture
        .tracker
        .write(&fixture.store, &changes, Durability::Fsync);
    outcome.map_err(|why| format!("a write once there is room: {why}"))?;
    fixture
        .store
        .flush()
        .map_err(|why| format!("a flush once there is room: {why}"))?;
    fixture
        .store
        .compact(b"", None)
        .map_err(|why| format!("a merge once there is room: {why}"))?;
    fixture
        .reads()
        .map_err(|why| format!("once there is room: {why}"))?;
    fixture.reopened(Some(worst()), &mut Rng::from_seed(1))?;
    Ok(was_full)
}

#[test]
fn a_full_disk_rejects_writes_and_the_store_recovers_without_reopening() {
    let watch = Watch::start();
    let seed = seed(6);
    let actions = workload(seed, ACTIONS);
    let mut fixture = FaultyStore::healthy();
    let before = fixture.disk.bytes_written();
    assert_eq!(fixture.run(&actions), []);
    let bytes = fixture.disk.bytes_written() - before;
    let (mut points, mut starved) = (0, 0);
    let step = (bytes / count(100, 2_000)).max(1);
    for room in (0..bytes).step_by(step as usize) {
        match starve(&actions, |disk| disk.limit_free_space(room)) {
            Ok(was_full) => starved += u64::from(was_full),
            Err(why) => panic!("SEED={seed}, room for {room} bytes: {why}"),
        }
        points += 1;
    }
    assert!(starved > points / 2);
    println!(
        "{points} disks of up to {bytes} bytes, in {:.1} s",
        watch.seconds()
    );
}

#[test]
fn the_store_recovers_from_a_disk_full_error_at_any_call() {
    let watch = Watch::start();
    let seed = seed(7);
    let actions = workload(seed, ACTIONS);
    let sites = [Call::Create, Call::Append, Call::WriteAt, Call::Link];
    let all: u64 = sites
        .iter()
        .map(|site| calls(&actions, Calls::Of(*site)))
        .sum();
    let mut points = 0;
    for nth in (1..=all).step_by(count(13, 1) as usize) {
        for once in [true, false] {
            let when = if once {
                FaultAt::Nth(nth)
            } else {
                FaultAt::From(nth)
            };
            if let Err(why) = starve(&actions, |disk| {
                disk.fail(CallFault::Full, Calls::All, when)
            }) {
                panic!("SEED={seed}, no room at {when:?}: {why}");
            }
            points += 1;
        }
    }
    println!(
        "{points} sites without room, of {all}, in {:.1} s",
        watch.seconds()
    );
}
