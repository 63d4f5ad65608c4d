//! Tests for opening manifests that have been truncated, corrupted or torn.

use super::*;

#[test]
fn a_bit_flip_in_any_byte_is_reported_as_corruption_or_is_harmless() {
    let (disk, _, states) = grown(4);
    let bytes = file(&disk, 1);
    let last_mark = bytes.len() - record::RECORD_HEADER_BYTES;
    for at in 0..bytes.len() {
        let mut flipped = bytes.clone();
        flipped[at] ^= 1 << (at % 8);
        let disk = disk_with(1, &flipped);
        match Manifest::open(vfs(&disk)) {
            Ok((_, state)) => assert!(at >= last_mark && state == states[4], "byte {at}"),
            Err(Error::Corruption { detail }) => {
                assert!(
                    at < last_mark && detail.contains("000001.kvm"),
                    "byte {at}: {detail}"
                );
                assert_eq!(file(&disk, 1), flipped, "a refusal changes nothing");
            }
            Err(other) => panic!("byte {at}: {other:?}"),
        }
    }
}

#[test]
fn a_truncated_manifest_recovers_its_complete_edits() {
    let (disk, _, states) = grown(4);
    let bytes = file(&disk, 1);
    let snapshot = read::replay_manifest(1, &bytes)
        .unwrap()
        .header
        .snapshot_bytes as usize;
    let mut held = 0;
    for length in 0..bytes.len() {
        let disk = disk_with(1, &bytes[..length]);
        let opened = Manifest::open(vfs(&disk));
        if length < snapshot {
            assert!(
                matches!(opened, Err(Error::Corruption { .. })),
                "length {length}"
            );
            continue;
        }
        let (mut manifest, state) = opened.unwrap();
        let edits = states.iter().position(|known| *known == state).unwrap();
        assert!(edits >= held, "length {length}");
        held = edits;
        let next = add(2, 50, table(50, "a", "b"));
        manifest.commit(&next).unwrap();
        let expected = state.with_edit_applied(&next).unwrap();
        assert_eq!(Manifest::open(vfs(&disk)).unwrap().1, expected);
    }
    assert_eq!(held, 4);
}

#[test]
fn a_torn_last_edit_is_discarded_regardless_of_trailing_bytes() {
    let (disk, mut manifest, states) = grown(2);
    let before = file(&disk, 1).len();
    manifest.commit(&flush(3)).unwrap();
    let bytes = file(&disk, 1);
    let end = bytes.len() - record::RECORD_HEADER_BYTES;
    for kept in before..end {
        for filler in [0, 1, 0xff] {
            let mut torn = bytes[..kept].to_vec();
            torn.resize(end + 40, filler);
            if torn[..end] == bytes[..end] {
                continue;
            }
            let disk = disk_with(1, &torn);
            let (_, state) = Manifest::open(vfs(&disk)).unwrap();
            assert_eq!(state, states[2], "kept {kept}, then {filler}");
            assert_eq!(Manifest::inspect(&disk).unwrap(), states[2]);
        }
    }
}

#[test]
fn a_lost_sync_marker_before_an_unsynced_edit_is_not_corruption() {
    let (disk, mut manifest, states) = grown(2);
    let mark = file(&disk, 1).len() - record::RECORD_HEADER_BYTES;
    manifest.commit(&flush(3)).unwrap();
    let mut bytes = file(&disk, 1);
    let end = bytes.len() - record::RECORD_HEADER_BYTES;
    bytes.truncate(end);
    bytes[mark..mark + record::RECORD_HEADER_BYTES].fill(0);
    let disk = disk_with(1, &bytes);
    for _ in 0..2 {
        // Open twice. The first open writes a new sync marker, and that must not bring the discarded edit back.
        let (_, state) = Manifest::open(vfs(&disk)).unwrap();
        assert_eq!(state, states[2]);
    }
}

#[test]
fn a_record_at_the_wrong_offset_or_in_the_wrong_file_is_not_applied() {
    let (disk, _, states) = grown(2);
    let mut bytes = file(&disk, 1);
    let copy = bytes[bytes.len() - 200..].to_vec();
    bytes.extend_from_slice(&copy);
    let (_, state) = Manifest::open(vfs(&disk_with(1, &bytes))).unwrap();
    assert_eq!(state, states[2]);
    assert!(Manifest::open(vfs(&disk_with(2, &file(&disk, 1)))).is_err());
}

#[test]
fn open_never_falls_back_from_a_corrupt_manifest_to_an_older_one() {
    let (disk, mut manifest, _) = grown(2);
    let old = file(&disk, 1);
    manifest.rewrite_as_snapshot();
    let mut damaged = file(&disk, 2);
    damaged[40] ^= 1;
    let disk = disk_with(2, &damaged);
    disk.open(&manifest_file_name(1))
        .unwrap()
        .append(&old)
        .unwrap();
    assert!(matches!(
        Manifest::open(vfs(&disk)),
        Err(Error::Corruption { .. })
    ));
    assert_eq!(manifests(&disk).unwrap(), [1, 2]);
}
