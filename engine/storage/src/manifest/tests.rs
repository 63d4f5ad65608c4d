mod damage;
mod faults;

use bytes::Bytes;

use super::*;
use crate::base::rng::Rng;
use crate::describe::{RunId, TableMeta};
use crate::entry::NEVER_MS;
use crate::levels::RunPlace;
use crate::vfs::MemoryDisk;

fn vfs(disk: &MemoryDisk) -> Arc<dyn Vfs> {
    Arc::new(disk.clone())
}

/// Returns test metadata for SSTable `id`, covering the key range `from..to`.
fn table(id: FileId, from: &str, to: &str) -> TableMeta {
    TableMeta {
        id,
        bytes: 1_000 + id,
        raw_bytes: 2_000 + id,
        entries: 10,
        deletes: 3,
        range_deletes: 1,
        smallest: Bytes::copy_from_slice(from.as_bytes()),
        end: Bytes::copy_from_slice(to.as_bytes()),
        sequence_min: id * 10,
        sequence_max: id * 10 + 9,
        deadline_max_ms: NEVER_MS,
        created_ms: 1_700_000_000_000,
        checksum: 0xdead_beef,
    }
}

fn add(level: u8, run: RunId, meta: TableMeta) -> VersionEdit {
    VersionEdit {
        added: vec![(RunPlace { level, run }, Arc::new(meta))],
        ..VersionEdit::default()
    }
}

fn remove(level: u8, run: RunId, file: FileId) -> VersionEdit {
    VersionEdit {
        removed: vec![(RunPlace { level, run }, file)],
        ..VersionEdit::default()
    }
}

/// Creates a manifest and commits `edits` flushes to it. Returns the disk, the manifest, and the state before the first
/// flush and after each one.
fn grown(edits: u64) -> (MemoryDisk, Manifest, Vec<ManifestState>) {
    let disk = MemoryDisk::new();
    let (mut manifest, state) = Manifest::create(vfs(&disk)).unwrap();
    let mut states = vec![state];
    for id in 1..=edits {
        manifest.commit(&flush(id)).unwrap();
        states.push(manifest.state().clone());
    }
    (disk, manifest, states)
}

fn flush(id: u64) -> VersionEdit {
    VersionEdit {
        log_min: Some(id),
        last_sequence: Some(id * 10 + 9),
        ..add(0, id, table(id, &format!("a{id}"), "z"))
    }
}

fn file(disk: &MemoryDisk, id: FileId) -> Vec<u8> {
    let file = disk.open(&manifest_file_name(id)).unwrap();
    file.read_all().unwrap()
}

fn disk_with(id: FileId, bytes: &[u8]) -> MemoryDisk {
    let disk = MemoryDisk::new();
    let mut file = disk.open(&manifest_file_name(id)).unwrap();
    file.append(bytes).unwrap();
    file.sync().unwrap();
    disk.sync_dir().unwrap();
    disk
}

#[test]
fn replace_supersedes_the_existing_manifest_and_load_is_read_only() {
    let (disk, manifest, _) = grown(3);
    drop(manifest);
    let replaced = Manifest::replace(vfs(&disk), &flush(7)).unwrap();
    let wanted = ManifestState::default()
        .with_edit_applied(&flush(7))
        .unwrap();
    assert_eq!(replaced.state(), &wanted);
    drop(replaced);
    let (first, second) = (file(&disk, 1), file(&disk, 2));
    let loaded = Manifest::load(vfs(&disk)).unwrap();
    assert_eq!(loaded.state(), &wanted);
    assert_eq!((file(&disk, 1), file(&disk, 2)), (first, second));
    let manifest = loaded.open().unwrap();
    assert_eq!(manifest.state(), &wanted);
    assert_eq!(manifests(&disk).unwrap(), [2]);
}

#[test]
fn a_new_manifest_is_empty_and_cannot_be_created_twice() {
    let disk = MemoryDisk::new();
    assert!(matches!(
        Manifest::open(vfs(&disk)),
        Err(Error::InvalidArgument { .. })
    ));
    let (_, state) = Manifest::create(vfs(&disk)).unwrap();
    assert_eq!(state, ManifestState::default());
    assert!(matches!(
        Manifest::create(vfs(&disk)),
        Err(Error::InvalidArgument { .. })
    ));
    disk.crash(&mut Rng::from_seed(1));
    assert_eq!(
        Manifest::open(vfs(&disk)).unwrap().1,
        ManifestState::default()
    );
}

#[test]
fn edits_accumulate_and_survive_a_reopen() {
    let (disk, mut manifest, _) = grown(3);
    let edit = VersionEdit {
        removed: [remove(0, 2, 2), remove(0, 1, 1)]
            .map(|edit| edit.removed[0])
            .into(),
        added: vec![
            (RunPlace { level: 1, run: 9 }, Arc::new(table(8, "m", "z"))),
            (RunPlace { level: 1, run: 9 }, Arc::new(table(7, "a", "m"))),
        ],
        next_file: Some(20),
        ..VersionEdit::default()
    };
    manifest.commit(&edit).unwrap();
    drop(manifest);
    let (_, state) = Manifest::open(vfs(&disk)).unwrap();
    let places: Vec<_> = state
        .levels
        .tables()
        .map(|(place, table)| (place.level, place.run, table.id))
        .collect();
    assert_eq!(places, [(0, 3, 3), (1, 9, 7), (1, 9, 8)]);
    assert_eq!(**state.levels.find(3).unwrap().1, table(3, "a3", "z"));
    assert_eq!(
        (state.log_min, state.next_file, state.last_sequence),
        (3, 20, 39)
    );
}

#[test]
fn runs_of_a_level_come_newest_first() {
    let (_, manifest, _) = grown(3);
    let runs: Vec<_> = manifest
        .state()
        .levels
        .tables()
        .map(|(place, _)| place.run)
        .collect();
    assert_eq!(runs, [3, 2, 1]);
}

#[test]
fn an_sstable_moves_to_another_level_in_one_edit() {
    let (_, mut manifest, _) = grown(2);
    let edit = VersionEdit {
        removed: remove(0, 1, 1).removed,
        ..add(1, 1, table(1, "a1", "z"))
    };
    manifest.commit(&edit).unwrap();
    let tables = manifest.state().levels.tables();
    let levels: Vec<_> = tables.map(|(place, meta)| (meta.id, place.level)).collect();
    assert_eq!(levels, [(2, 0), (1, 1)]);
}

#[test]
fn invalid_edits_are_rejected_and_change_nothing() {
    let (disk, mut manifest, states) = grown(2);
    let before = file(&disk, 1);
    let mut impossible = table(9, "a", "b");
    impossible.sequence_min = impossible.sequence_max + 1;
    let empty = table(9, "b", "b");
    let long = table(9, "a", &"z".repeat(5_000));
    let backwards = VersionEdit {
        last_sequence: Some(1),
        ..VersionEdit::default()
    };
    let log_backwards = VersionEdit {
        log_min: Some(1),
        ..VersionEdit::default()
    };
    for edit in [
        add(0, 2, table(2, "a2", "z")),
        add(3, 9, table(2, "a2", "z")),
        add(0, 2, table(9, "b", "c")),
        add(0, 2, table(9, "a", "a20")),
        add(0, 2, table(9, "a2", "b")),
        add(1, 9, impossible),
        add(1, 9, empty),
        add(1, 9, long),
        remove(0, 1, 2),
        remove(1, 2, 2),
        remove(0, 2, 9),
        VersionEdit {
            removed: vec![remove(0, 2, 2).removed[0]; 2],
            ..VersionEdit::default()
        },
        backwards,
        log_backwards,
    ] {
        let refused = manifest.commit(&edit);
        assert!(
            matches!(refused, Err(Error::Corruption { .. })),
            "{edit:?} gave {refused:?}"
        );
        assert_eq!(manifest.state(), &states[2]);
    }
    assert_eq!(file(&disk, 1), before);
    assert!(!manifest.is_poisoned());
    // Adjacent SSTables in a run may share a boundary, because the end key is exclusive.
    manifest.commit(&add(0, 2, table(9, "a", "a2"))).unwrap();
}

#[test]
fn the_next_file_number_is_above_all_used_numbers() {
    let (_, manifest, _) = grown(5);
    assert_eq!(manifest.state().next_file, 6);
}

#[test]
fn a_long_manifest_is_rewritten() {
    let disk = MemoryDisk::new();
    let (mut manifest, _) = Manifest::create(vfs(&disk)).unwrap();
    let mut longest = 0;
    for id in 1..=3_000 {
        let meta = table(id, "a", "b");
        manifest.commit(&add(0, id, meta)).unwrap();
        if id > 3 {
            manifest.commit(&remove(0, id - 3, id - 3)).unwrap();
        }
        longest = longest.max(manifest.bytes());
    }
    assert!(manifest.id > 3, "the manifest was never rewritten");
    assert!(longest < MANIFEST_BYTES_MIN + 1_000, "{longest}");
    assert_eq!(disk.list().unwrap(), [manifest_file_name(manifest.id)]);
    let state = manifest.state().clone();
    disk.crash(&mut Rng::from_seed(3));
    assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, state);
}

#[test]
fn a_large_state_is_written_as_several_edits() {
    let disk = MemoryDisk::new();
    let (mut manifest, _) = Manifest::create(vfs(&disk)).unwrap();
    let key = |n: u64| format!("{n:01000}");
    for chunk in 0..20 {
        let mut edit = VersionEdit::default();
        for id in chunk * 100..(chunk + 1) * 100 {
            let place = RunPlace { level: 3, run: 1 };
            edit.added
                .push((place, Arc::new(table(id, &key(id), &key(id + 1)))));
        }
        manifest.commit(&edit).unwrap();
    }
    let state = manifest.state().clone();
    assert!(state.to_snapshot_edits(SNAPSHOT_EDIT_BYTES).len() > 3);
    manifest.rewrite_as_snapshot();
    assert!(!manifest.is_poisoned());
    assert_eq!(Manifest::inspect(&disk).unwrap(), state);
}

#[test]
fn open_removes_a_leftover_temporary_manifest() {
    let (disk, _, states) = grown(2);
    let bytes = file(&disk, 1);
    disk.open("000002.kvm.new")
        .unwrap()
        .append(b"half")
        .unwrap();
    assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, states[2]);
    assert_eq!(disk.list().unwrap(), [manifest_file_name(1)]);
    assert_eq!(file(&disk, 1)[..bytes.len()], bytes);
}

#[test]
fn a_newer_format_is_rejected_with_its_version_number() {
    let (disk, _, _) = grown(0);
    let mut bytes = file(&disk, 1);
    bytes[8] = 9;
    let checksum = crc32fast::hash(&bytes[..28]);
    bytes[28..32].copy_from_slice(&checksum.to_le_bytes());
    let error = Manifest::open(vfs(&disk_with(1, &bytes))).unwrap_err();
    assert!(matches!(error, Error::InvalidArgument { .. }), "{error}");
    assert!(error.to_string().contains("format 9"), "{error}");
}
