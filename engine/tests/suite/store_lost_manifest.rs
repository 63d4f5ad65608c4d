//! Tests repairing a store whose manifest was deleted or truncated. The other files are intact, so no write may be lost.

use std::sync::Arc;

use kvorum::Code;
use kvorum::base::rng::Rng;
use kvorum::storage::{Durability, repair};
use kvorum::vfs::{CallFault, Calls, FaultAt, FaultDisk, MemoryDisk, Vfs};

use crate::store_support::*;

/// Runs `actions` on a new store and closes it.
fn store_after(actions: &[Action]) -> (Image, WriteTracker) {
    let disk = MemoryDisk::new();
    let (store, clock) = open_tiny(Arc::new(disk.clone()), 0).unwrap();
    let mut tracker = WriteTracker::default();
    assert_eq!(tracker.run(actions, &store, &clock, OnError::Stop), []);
    store.close().unwrap();
    drop(store);
    (image(&disk), tracker)
}

fn without_manifest(mut files: Image) -> Image {
    files.retain(|name, _| !name.ends_with(".kvm"));
    files
}

fn put(number: u64, value: &str) -> Action {
    Action::Write(
        vec![Change::Put(key(number), value.into())],
        Durability::Fsync,
    )
}

/// Repairs the store, and checks that gets and scans see every write, both before and after a compaction.
fn repair_and_check(disk: &MemoryDisk, tracker: &WriteTracker) -> Result<(), String> {
    let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
    let report = repair(&vfs).map_err(|why| why.to_string())?;
    let (store, _) = open_tiny(vfs, tracker.now_ms).map_err(|why| why.to_string())?;
    let before = tracker.prefix(&store)?;
    store.compact(b"", None).map_err(|why| why.to_string())?;
    let after = tracker.prefix(&store)?;
    let all = tracker.writes.len();
    if (before, after, report.log_bytes_lost) != (all, all, 0) {
        return Err(format!(
            "found {before} and then {after} of {all} writes: {report:?}"
        ));
    }
    Ok(())
}

#[test]
fn writes_in_the_wal_survive_after_compaction_has_reset_the_sequence_numbers() {
    let (files, tracker) = store_after(&[put(1, "flushed"), Action::Compact, put(2, "in the WAL")]);
    repair_and_check(&disk_of(&without_manifest(files)), &tracker).unwrap();
}

#[test]
fn a_random_store_survives_the_loss_of_its_manifest() {
    let check = |actions: &[Action]| {
        let (files, tracker) = store_after(actions);
        repair_and_check(&disk_of(&without_manifest(files)), &tracker)
    };
    for seed in (seed(1)..).take(count(200, 5_000) as usize) {
        let actions = workload(seed, 400);
        if check(&actions).is_err() {
            // Report the shortest prefix of the workload that fails.
            for end in 0..=actions.len() {
                check(&actions[..end])
                    .unwrap_or_else(|why| panic!("SEED={seed}, {end} actions: {why}"));
            }
        }
    }
}

#[test]
fn the_newest_version_wins_when_an_older_sstable_has_the_highest_sequence_number() {
    for seed in (seed(24)..).take(count(20, 500) as usize) {
        // The snapshot keeps compaction from resetting sequence numbers, and the values fill several levels.
        let mut rng = Rng::from_seed(seed);
        let mut actions = vec![Action::Snapshot];
        for _ in 0..600 {
            let value: String = (0..30).map(|_| rng.next_u64().to_string()).collect();
            actions.extend([put(rng.next_u64() % 48, &value), Action::Step(64 << 10)]);
        }
        let (files, tracker) = store_after(&actions);
        repair_and_check(&disk_of(&without_manifest(files)), &tracker)
            .unwrap_or_else(|why| panic!("SEED={seed}: {why}"));
    }
}

fn overlapping_tables() -> (Image, WriteTracker) {
    store_after(&[
        put(1, "old"),
        put(2, "old"),
        Action::Flush,
        put(1, "new"),
        Action::Compact,
        put(2, "new"),
        Action::Flush,
        put(3, "in the WAL"),
    ])
}

#[test]
fn neither_opening_nor_repairing_deletes_the_sstables_that_a_truncated_manifest_omits() {
    let compacted = store_after(&[put(1, "old"), Action::Flush, put(1, "new"), Action::Compact]);
    for (files, tracker) in [compacted, overlapping_tables()] {
        let (name, manifest) = files
            .iter()
            .find(|(name, _)| name.ends_with(".kvm"))
            .unwrap();
        for length in 0..manifest.len() {
            let mut files = files.clone();
            files.insert(name.clone(), manifest[..length].to_vec());
            let disk = disk_of(&files);
            if let Err(why) = open_tiny(Arc::new(disk.clone()), 0) {
                assert_eq!(why.code(), Code::Corruption, "{length} bytes: {why}");
            }
            repair_and_check(&disk, &tracker).unwrap_or_else(|why| panic!("{length} bytes: {why}"));
        }
    }
}

#[test]
fn a_repair_that_is_interrupted_at_any_point_can_be_run_again() {
    let (files, tracker) = overlapping_tables();
    let files = without_manifest(files);
    for fault in [CallFault::PowerLoss, CallFault::Io] {
        let healthy = FaultDisk::over_memory(&disk_of(&files));
        repair(&(Arc::new(healthy.clone()) as Arc<dyn Vfs>)).unwrap();
        for nth in 1..=healthy.calls(Calls::All) {
            let memory = disk_of(&files);
            let disk = FaultDisk::over_memory(&memory);
            disk.fail(fault, Calls::All, FaultAt::Nth(nth));
            let outcome = repair(&(Arc::new(disk) as Arc<dyn Vfs>));
            memory.crash_with(some_way(nth), &mut Rng::from_seed(nth));
            repair_and_check(&memory, &tracker)
                .unwrap_or_else(|why| panic!("{fault:?} at call {nth}, {outcome:?}: {why}"));
        }
    }
}
