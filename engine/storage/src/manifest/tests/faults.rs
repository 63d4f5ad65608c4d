//! Tests the manifest under full disks, I/O errors and power failures.

use proptest::prelude::*;

use super::*;
use crate::base::rng::Rng;
use crate::seeded::cases;
use crate::vfs::{CallFault, Calls, Crash, FaultAt, FaultDisk, Names, Unsynced};

#[test]
fn a_full_disk_rejects_edits_until_space_is_freed() {
    let edit_bytes = {
        let (disk, mut manifest, _) = grown(2);
        let before = disk.bytes();
        manifest.commit(&flush(3)).unwrap();
        disk.bytes() - before
    };
    for room in 0..edit_bytes {
        let (disk, mut manifest, states) = grown(2);
        disk.set_capacity_bytes(disk.bytes() + room);
        let outcome = manifest.commit(&flush(3));
        assert!(!manifest.is_poisoned(), "room {room}");
        let known = usize::from(outcome.is_ok());
        assert_eq!(manifest.state().levels.tables().count(), 2 + known);
        assert_eq!(Manifest::inspect(&disk).as_ref(), Ok(manifest.state()));
        if let Err(error) = outcome {
            assert!(matches!(error, Error::DiskFull { .. }), "{error}");
            assert_eq!(manifest.state(), &states[2]);
            disk.set_capacity_bytes(u64::MAX);
            manifest.commit(&flush(3)).unwrap();
        }
        disk.set_capacity_bytes(u64::MAX);
        manifest.commit(&flush(4)).unwrap();
        let state = manifest.state().clone();
        disk.crash(&mut Rng::from_seed(room));
        assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, state);
    }
}

#[test]
fn a_rewrite_on_a_full_disk_leaves_the_manifest_usable() {
    let (disk, mut manifest, states) = grown(3);
    disk.set_capacity_bytes(disk.bytes() + 100);
    manifest.rewrite_as_snapshot();
    assert!(!manifest.is_poisoned());
    assert_eq!(disk.list().unwrap(), [manifest_file_name(1)]);
    assert_eq!(manifest.state(), &states[3]);
    disk.set_capacity_bytes(u64::MAX);
    manifest.commit(&flush(4)).unwrap();
    assert_eq!(Manifest::inspect(&disk).as_ref(), Ok(manifest.state()));
}

#[test]
fn a_failed_fsync_poisons_the_manifest_and_the_edit_stays_atomic() {
    for seed in 0..20 {
        let (disk, mut manifest, states) = grown(2);
        disk.fail_next_sync();
        assert!(matches!(manifest.commit(&flush(3)), Err(Error::Io { .. })));
        assert!(manifest.is_poisoned());
        assert_eq!(manifest.state(), &states[2]);
        assert!(matches!(manifest.commit(&flush(3)), Err(Error::Io { .. })));
        disk.crash(&mut Rng::from_seed(seed));
        let (_, state) = Manifest::open(vfs(&disk)).unwrap();
        assert!(state == states[2] || state == states[2].with_edit_applied(&flush(3)).unwrap());
    }
}

/// After a failed fsync, the OS treats the unwritten pages as clean, and a reopened store can't detect that. It must
/// therefore rewrite a manifest that doesn't end with a sync marker.
#[test]
fn a_manifest_without_a_final_sync_marker_is_rewritten_on_open() {
    let lost = Crash {
        unsynced: Unsynced::Percent(0),
        names: Names::Lost,
    };
    let (disk, manifest, states) = grown(2);
    drop(manifest);
    assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, states[2]);
    assert_eq!(manifests(&disk).unwrap(), [1], "it is known to be synced");

    let (disk, mut manifest, _) = grown(2);
    disk.fail_next_sync();
    assert!(manifest.commit(&flush(3)).is_err());
    drop(manifest);
    let (manifest, seen) = Manifest::open(vfs(&disk)).unwrap();
    assert_eq!(manifests(&disk).unwrap(), [2]);
    drop(manifest);
    disk.crash_with(lost, &mut Rng::from_seed(1));
    assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, seen);
}

#[test]
fn a_manifest_with_an_unsynced_directory_entry_is_rewritten_on_open() {
    let (disk, manifest, states) = grown(2);
    let draft = ManifestDraft::write(&disk, 2, manifest.state()).unwrap();
    disk.fail_next_sync();
    assert!(draft.rename_into_place(&disk).is_err());
    drop((draft, manifest));
    let (mut manifest, state) = Manifest::open(vfs(&disk)).unwrap();
    assert_eq!((manifests(&disk).unwrap(), &state), (vec![3], &states[2]));
    manifest.commit(&flush(3)).unwrap();
    let wanted = manifest.state().clone();
    let (unsynced, names) = (Unsynced::Percent(0), Names::Reordered);
    disk.crash_with(Crash { unsynced, names }, &mut Rng::from_seed(1));
    assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, wanted);
}

#[test]
fn a_failed_directory_fsync_while_publishing_a_manifest_loses_no_edits() {
    for seed in 0..20 {
        let (disk, mut manifest, states) = grown(2);
        let draft = ManifestDraft::write(&disk, 2, manifest.state()).unwrap();
        disk.fail_next_sync();
        assert!(draft.rename_into_place(&disk).is_err());
        drop(draft);
        // Poison the manifest, as `rewrite_as_snapshot` does when publishing the new file fails.
        manifest.poison = Some("a test".to_owned());
        assert!(manifest.commit(&flush(3)).is_err());
        disk.crash(&mut Rng::from_seed(seed));
        assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, states[2]);
    }
}

/// Commits six edits and rewrites the manifest after every second one. `known` tracks the last acknowledged state.
fn workload(disk: Arc<dyn Vfs>, known: &mut ManifestState) -> Result<()> {
    let (mut manifest, state) = Manifest::create(disk)?;
    *known = state;
    for id in 1..=6 {
        manifest.commit(&flush(id))?;
        *known = manifest.state().clone();
        if id % 2 == 0 {
            manifest.rewrite_as_snapshot();
        }
    }
    Ok(())
}

#[test]
fn committed_edits_survive_power_loss_at_any_io_call() {
    let parts = [0, 25, 50, 100].map(Unsynced::Percent);
    for unsynced in parts.into_iter().chain([Unsynced::Random]) {
        for point in 1.. {
            let memory = MemoryDisk::new();
            let disk = FaultDisk::over_memory(&memory);
            disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
            let mut known = ManifestState::default();
            let outcome = workload(Arc::new(disk.clone()), &mut known);
            let names = Names::Reordered;
            memory.crash_with(Crash { unsynced, names }, &mut Rng::from_seed(point));
            if manifests(&memory).unwrap().is_empty() {
                assert_eq!(known, ManifestState::default(), "point {point}");
                Manifest::create(vfs(&memory)).unwrap();
                continue;
            }
            let (_, state) = Manifest::open(vfs(&memory)).unwrap();
            let next = known
                .with_edit_applied(&flush(known.levels.tables().count() as u64 + 1))
                .unwrap();
            assert!(state == known || state == next, "point {point}");
            if disk.injected_fault_count() == 0 {
                assert!(outcome.is_ok() && point > 40 && state == known);
                break;
            }
        }
    }
}

#[test]
fn recovery_agrees_with_the_commit_result_after_a_failure_at_any_io_call() {
    for fault in [CallFault::Io, CallFault::Full] {
        for point in 1.. {
            let (memory, manifest, states) = grown(2);
            drop(manifest);
            let disk = FaultDisk::over_memory(&memory);
            let (mut manifest, _) = Manifest::open(Arc::new(disk.clone())).unwrap();
            disk.fail(fault, Calls::Changing, FaultAt::Nth(point));
            let outcome = manifest.commit(&flush(3));
            let committed = outcome.is_ok();
            if committed {
                manifest.rewrite_as_snapshot();
            }
            let poisoned = manifest.is_poisoned();
            assert_eq!(
                manifest.state().levels.tables().count(),
                2 + usize::from(committed)
            );
            memory.crash(&mut Rng::from_seed(point));
            let (_, state) = Manifest::open(vfs(&memory)).unwrap();
            let with = states[2].with_edit_applied(&flush(3)).unwrap();
            if committed {
                assert_eq!(state, with, "point {point}");
            } else {
                assert!(
                    state == states[2] || (poisoned && state == with),
                    "point {point}"
                );
            }
            if disk.injected_fault_count() == 0 {
                assert!(point > 4);
                break;
            }
        }
    }
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn every_crash_leaves_the_committed_edits_and_at_most_one_more(
        seed in any::<u64>(),
        steps in prop::collection::vec(0_u8..10, 1..60),
    ) {
        let disk = MemoryDisk::new();
        let mut rng = Rng::from_seed(seed);
        let (mut manifest, mut known) = Manifest::create(vfs(&disk)).unwrap();
        let mut next = 1;
        for step in steps {
            match step {
                0 => manifest.rewrite_as_snapshot(),
                1 | 2 => {
                    // Use a failed fsync to simulate a crash between writing an edit and fsyncing it.
                    let edit = flush(next);
                    let maybe = known.with_edit_applied(&edit).unwrap();
                    if step == 2 {
                        disk.fail_next_sync();
                        prop_assert!(manifest.commit(&edit).is_err());
                    }
                    let unsynced = if rng.chance(0.5) { Unsynced::Random } else { Unsynced::Percent(50) };
                    disk.crash_with(Crash { unsynced, names: Names::Reordered }, &mut rng);
                    let (opened, state) = Manifest::open(vfs(&disk)).unwrap();
                    prop_assert!(state == known || state == maybe);
                    next += 1;
                    known = state;
                    manifest = opened;
                }
                3 if !known.levels.is_empty() => {
                    let tables: Vec<_> = known.levels.tables().collect();
                    let (RunPlace { level, run }, meta) = tables[rng.index(tables.len())];
                    let mut edit = remove(level, run, meta.id);
                    edit.added = add(level + 1, next, TableMeta::clone(meta)).added;
                    next += 1;
                    if level < 6 {
                        manifest.commit(&edit).unwrap();
                    }
                    known = manifest.state().clone();
                }
                _ => {
                    manifest.commit(&flush(next)).unwrap();
                    next += 1;
                    known = manifest.state().clone();
                }
            }
            prop_assert_eq!(manifest.state(), &known);
        }
    }
}
