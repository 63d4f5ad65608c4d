//! Tests fsync calls that fail, that report a failure after succeeding, and that report success without syncing.

use super::*;

#[test]
fn a_failed_wal_fsync_poisons_the_store_with_a_clear_error() {
    let mut fixture = FaultyStore::healthy();
    let put = |n: u64| [Change::Put(key(n), b"v".to_vec())];
    fixture
        .tracker
        .write(&fixture.store, &put(1), Durability::Fsync)
        .unwrap();
    fixture
        .disk
        .fail(CallFault::Io, Calls::Of(Call::Sync), FaultAt::Nth(1));
    let refused = fixture
        .tracker
        .write(&fixture.store, &put(2), Durability::Fsync)
        .unwrap_err();
    assert!(refused.to_string().contains("open it again"), "{refused}");
    assert_eq!(
        fixture.store.get(&key(2)),
        Ok(None),
        "a failed write must not be visible"
    );
    for durability in [Durability::Memory, Durability::Os, Durability::Fsync] {
        let refused = fixture
            .tracker
            .write(&fixture.store, &put(3), durability)
            .unwrap_err();
        assert!(refused.to_string().contains("open it again"), "{refused}");
    }
    assert!(fixture.store.stats().poisoned);
    fixture.after_the_fault().unwrap();
    fixture
        .reopened(Some(worst()), &mut Rng::from_seed(1))
        .unwrap();
}

/// A manifest edit may reach the disk even though its fsync reported a failure, so the SSTables that it references must
/// not be deleted.
#[test]
fn a_failed_sync_that_reached_the_disk_loses_nothing() {
    let seed = seed(10);
    let actions = workload(seed, ACTIONS);
    for nth in 1..=calls(&actions, Calls::Of(Call::Sync)) {
        let kind = Calls::Of(Call::Sync);
        if let Err(why) = run_with_fault(
            &actions,
            CallFault::Io,
            kind,
            FaultAt::Nth(nth),
            false,
            None,
        ) {
            panic!("SEED={seed}, sync {nth} fails and was done: {why}");
        }
    }
}

#[test]
fn a_failed_directory_fsync_loses_no_acknowledged_write() {
    let seed = seed(8);
    let actions = workload(seed, ACTIONS);
    let syncs = calls(&actions, Calls::Of(Call::SyncDir));
    for nth in 1..=syncs {
        for crash in [Some(worst()), None] {
            let kind = Calls::Of(Call::SyncDir);
            if let Err(why) = run_with_fault(
                &actions,
                CallFault::Io,
                kind,
                FaultAt::Nth(nth),
                true,
                crash,
            ) {
                panic!("SEED={seed}, sync {nth} of the folder fails, then {crash:?}: {why}");
            }
        }
    }
}

#[test]
fn fake_fsyncs_leave_a_prefix_of_writes_or_detected_corruption() {
    let watch = Watch::start();
    let seed = seed(9);
    let actions = workload(seed, ACTIONS);
    let syncs = calls(&actions, Calls::Of(Call::Sync));
    let (mut whole, mut refused, mut partly) = (0_u32, 0_u32, 0_u32);
    for (number, from) in (1..=syncs).step_by(count(23, 1) as usize).enumerate() {
        // The disk starts faking fsyncs at call `from`, and the power fails partway through the workload or at its end.
        for (share, crash) in ways()
            .enumerate()
            .filter(|(way, _)| full() || way % 4 == number % 4)
        {
            let end = actions.len() * (share % 4 + 1) / 4;
            let mut fixture = FaultyStore::healthy();
            fixture
                .disk
                .fail(CallFault::Lie, Calls::All, FaultAt::From(from));
            let errors = fixture.run(&actions[..end]);
            assert_eq!(
                errors,
                [],
                "a fake fsync must not cause errors before the crash"
            );
            let FaultyStore {
                memory,
                tracker,
                store,
                ..
            } = fixture;
            memory.crash_with(crash, &mut Rng::from_seed(from));
            drop(store);
            let clock = Arc::new(ManualClock::default());
            clock.set(Wall(tracker.now_ms));
            match Store::open(Arc::new(memory.clone()), tiny(&clock)) {
                Err(Error::Corruption { .. }) => refused += 1,
                Err(why) => panic!("SEED={seed}, lies from {from}: {why}"),
                Ok(store) => match tracker.prefix_or_refused(&store) {
                    Ok((_, None)) => whole += 1,
                    Ok((_, Some(Error::Corruption { .. }))) => partly += 1,
                    other => {
                        panic!("SEED={seed}, lies from sync {from}, then {crash:?}: {other:?}")
                    }
                },
            }
        }
    }
    println!(
        "lies: {whole} prefixes, {refused} stores and {partly} tables refused as damaged, in {:.1} s",
        watch.seconds()
    );
}

/// When a directory fsync for a new WAL segment fails, the directory entry of a new SSTable that was not yet synced can
/// be lost too.
#[test]
fn a_failed_directory_fsync_for_the_wal_also_fails_a_flush_in_progress() {
    let mut fixture = FaultyStore::healthy();
    let mut number = 0;
    let mut write = |fixture: &mut FaultyStore| {
        number += 1;
        let put = [Change::Put(key(number % 40), vec![b'v'; 100])];
        fixture
            .tracker
            .write(&fixture.store, &put, Durability::Fsync)
    };
    while fixture.store.stats().memtables_sealed == 0 {
        write(&mut fixture).unwrap();
    }
    // Run one background step, so that a flush creates its SSTable file and then pauses.
    fixture.store.step(1).unwrap();
    let names = fixture.disk.list().unwrap();
    assert!(names.iter().any(|name| name.ends_with(".kvt")), "{names:?}");
    fixture
        .disk
        .fail(CallFault::Io, Calls::Of(Call::SyncDir), FaultAt::Nth(1));
    let refused = loop {
        if let Err(why) = write(&mut fixture) {
            break why;
        }
    };
    assert_eq!(refused.code(), Code::Io);
    // The flush must not finish. Otherwise the manifest would reference an SSTable with no directory entry, and the WAL
    // holding its data would be deleted.
    assert!(fixture.store.settle().is_err());
    fixture
        .reopened(Some(worst()), &mut Rng::from_seed(1))
        .unwrap();
}

/// After a failed fsync, the OS marks the unwritten pages as clean. Reopening the store and calling fsync again
/// therefore does not make them durable.
#[test]
fn writes_are_durable_in_a_store_reopened_after_a_failed_fsync() {
    for (kind, crash) in [Call::Sync, Call::SyncDir]
        .into_iter()
        .flat_map(|kind| ways().map(move |crash| (kind, crash)))
    {
        let mut fixture = FaultyStore::healthy();
        let put = |n: u64| [Change::Put(key(n), format!("put {n}").into_bytes())];
        let tracker = &mut fixture.tracker;
        tracker
            .write(&fixture.store, &put(1), Durability::Fsync)
            .unwrap();
        fixture
            .disk
            .fail(CallFault::Io, Calls::Of(kind), FaultAt::Nth(1));
        let failed = tracker
            .write(&fixture.store, &put(2), Durability::Fsync)
            .and_then(|()| fixture.store.flush());
        assert_eq!(failed.unwrap_err().code(), Code::Io);
        let FaultyStore {
            memory,
            mut tracker,
            store,
            ..
        } = fixture;
        // Simulate a process exit without a reboot, so the page cache survives.
        drop(store);
        let (store, _) = open_tiny(Arc::new(memory.clone()), 0).unwrap();
        let found = tracker.prefix(&store).unwrap();
        tracker.writes.truncate(found);
        tracker.write(&store, &put(3), Durability::Fsync).unwrap();
        memory.crash_with(crash, &mut Rng::from_seed(3));
        drop(store);
        let (store, _) = open_tiny(Arc::new(memory), 0)
            .unwrap_or_else(|why| panic!("a {kind:?} fails, then {crash:?}: {why}"));
        assert_eq!(
            tracker.prefix(&store),
            Ok(tracker.writes.len()),
            "{crash:?}"
        );
        for number in [1, 3] {
            let value = store.get(&key(number)).unwrap().unwrap();
            assert_eq!(value, format!("put {number}"), "{kind:?}, {crash:?}");
        }
    }
}

/// Fails each fsync of the workload in turn, and sometimes fails another while the store is being reopened.
#[test]
fn a_reopened_store_keeps_its_durability_guarantees_whichever_fsync_failed() {
    let watch = Watch::start();
    let seed = seed(11);
    let actions = workload(seed, ACTIONS);
    let mut points = 0;
    for kind in [Call::Sync, Call::SyncDir].map(Calls::Of) {
        for nth in (1..=calls(&actions, kind)).step_by(count(3, 1) as usize) {
            if let Err(why) = live_on(&actions, kind, nth) {
                panic!("SEED={seed}, call {nth} of {kind:?} fails: {why}");
            }
            points += 1;
        }
    }
    println!(
        "{points} stores opened after a failed sync, in {:.1} s",
        watch.seconds()
    );
}

fn live_on(actions: &[Action], kind: Calls, nth: u64) -> Result<(), String> {
    let mut rng = Rng::from_seed(nth);
    let memory = MemoryDisk::new();
    let disk = FaultDisk::over_memory(&memory);
    disk.fail(CallFault::Io, kind, FaultAt::Nth(nth));
    let mut tracker = WriteTracker::default();
    let clock = Arc::new(ManualClock::default());
    if let Ok(store) = Store::open(Arc::new(disk.clone()), tiny(&clock)) {
        tracker.run(actions, &store, &clock, OnError::GoOn);
    }
    for incarnation in 0..4 {
        disk.heal();
        if rng.chance(0.5) {
            // Half of the time, fail another fsync during or soon after reopening.
            disk.fail(CallFault::Io, kind, FaultAt::Nth(rng.between(1, 3)));
        }
        let clock = Arc::new(ManualClock::default());
        clock.set(Wall(tracker.now_ms));
        let store = match Store::open(Arc::new(disk.clone()), tiny(&clock)) {
            Ok(store) => store,
            Err(Error::Io { .. }) if disk.injected_fault_count() > 0 => continue,
            Err(why) => return Err(format!("life {incarnation}: {why}")),
        };
        let found = tracker.prefix(&store)?;
        tracker.writes.truncate(found);
        // The recovered writes are now visible to readers, so they must survive any later crash.
        tracker.promised = found;
        tracker.handed_over = found;
        let mut more = workload(nth + incarnation, 12);
        // Drop the clock changes, because a new workload would move the clock backward.
        more.retain(|action| !matches!(action, Action::ClockTo(_)));
        tracker.run(&more, &store, &clock, OnError::GoOn);
        drop(store);
        if rng.chance(0.4) {
            memory.crash_with(some_way(rng.next_u64() % WAYS as u64), &mut rng);
        }
    }
    memory.crash_with(worst(), &mut rng);
    let (store, _) = open_tiny(Arc::new(memory), tracker.now_ms).map_err(|why| why.to_string())?;
    tracker.prefix(&store).map(|_| ())
}
