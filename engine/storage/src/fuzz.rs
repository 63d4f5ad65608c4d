//! Entry points for the fuzz targets in `engine/fuzz`. For arbitrary input, the decoders must not panic or allocate
//! excessive memory, and any data they accept must be unchanged by a write and read round trip.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::base::hash::hash64;
use crate::cache::{BlockCache, CachePolicy};
use crate::cursor::EntryCursor as _;
use crate::entry::{Entry, EntryKind, NEVER_MS, SEQUENCE_MAX, Sequence};
use crate::manifest::{Manifest, VersionEdit, manifest_file_name, manifests};
use crate::table::{
    BLOCK_BYTES_RANGE, Compression, FillCache, FilterChoice, PinBudget, TableBuilder, TableContext,
    TableCursor, TableOptions, TableReader, table_file_name,
};
use crate::vfs::{MemoryDisk, Vfs};
use crate::wal::frame::{FrameHeader, SEGMENT_HEADER_BYTES, SegmentHeader};
use crate::wal::{
    AppendMode, BatchOperation, BatchView, OnDamage, Preallocation, RecoveredLog, Recovery,
    SegmentOptions, SegmentWriter, WriteBatch, log_file_name, recover, resume,
};
use crate::{Error, Result};

/// The batches replayed from a WAL, each as its first sequence number and its encoded payload.
type ReplayedBatches = Vec<(Sequence, Vec<u8>)>;

/// Fuzzes WAL recovery. The first input byte selects how the rest is used: as a segment file, as a batch payload, or as
/// a list of length-prefixed payloads to wrap in frames with valid checksums.
///
/// If the first byte is 128 or more, the first 2^32 writes count as already flushed, so the segment may start at any of
/// those sequence numbers.
pub fn log(input: &[u8]) {
    let Some((mode, rest)) = input.split_first() else {
        return;
    };
    let flushed_sequence = if *mode < 128 { 0 } else { 1 << 32 };
    match mode % 3 {
        0 => check_wal_segment_recovery(rest, flushed_sequence),
        1 => check_batch_round_trip(rest),
        _ => check_wal_segment_recovery(&build_wal_segment(rest), flushed_sequence),
    }
}

/// Stores `bytes`, which may be corrupt, as WAL segment 1, and checks that recovery handles it consistently.
fn check_wal_segment_recovery(bytes: &[u8], flushed_sequence: Sequence) {
    let disk = MemoryDisk::new();
    write_and_sync_file(&disk, &log_file_name(1), bytes);
    let before = disk
        .open(&log_file_name(1))
        .and_then(|file| file.read_all());
    let (refusing, refused) = replay_wal(&disk, flushed_sequence, OnDamage::Refuse);
    let after = disk
        .open(&log_file_name(1))
        .and_then(|file| file.read_all());
    assert_eq!(before, after, "WAL replay must not modify the segment");
    if let Err(error) = &refused {
        assert_expected_error_kind(error);
    }
    let (batches, recovered) = replay_wal(&disk, flushed_sequence, OnDamage::DropRest);
    let Ok(recovered) = recovered else { return };
    assert!(
        batches.starts_with(&refusing),
        "strict replay must return a prefix of what lenient replay returns"
    );
    assert_eq!(recovered.frames, batches.len() as u64);

    // Resuming must copy every recovered, unflushed write to the new segment, so the old segment can be deleted.
    resume(&disk, &recovered, 2).expect("in-memory I/O must not fail");
    disk.remove(&log_file_name(1))
        .expect("the old WAL segment must exist");
    let (resumed_batches, resumed) = replay_wal(&disk, flushed_sequence, OnDamage::Refuse);
    let resumed = resumed.expect("the rewritten WAL must replay without errors");
    assert!(
        batches.ends_with(&resumed_batches),
        "the rewritten WAL must contain a suffix of the recovered batches"
    );
    assert_eq!(resumed.last_sequence, recovered.last_sequence);
    assert_eq!(resumed.torn, None);
    check_wal_round_trip(&batches);
}

fn replay_wal(
    disk: &MemoryDisk,
    flushed_sequence: Sequence,
    on_damage: OnDamage,
) -> (ReplayedBatches, Result<RecoveredLog>) {
    let mut batches = Vec::new();
    let recovery = Recovery {
        flushed_sequence,
        on_damage,
        ..Recovery::default()
    };
    let recovered = recover(disk, recovery, |sequence, batch| {
        batches.push((sequence, batch.payload().to_vec()));
        Ok(())
    });
    (batches, recovered)
}

/// Writes `batches` to a new WAL, and asserts that replaying it returns the same batches.
fn check_wal_round_trip(batches: &ReplayedBatches) {
    let Some((first_sequence, _)) = batches.first() else {
        return;
    };
    let disk = MemoryDisk::new();
    let options = SegmentOptions {
        id: 2,
        first_sequence: *first_sequence,
        durable_sequence: 0,
        ahead: Preallocation::Nothing,
        recycled: None,
    };
    let mut writer = SegmentWriter::create(&disk, &options).expect("in-memory I/O must not fail");
    for (sequence, bytes) in batches {
        let batch = BatchView::validate(bytes).expect("a replayed batch must be valid");
        let appended = writer.append(*sequence, batch.len(), bytes, 0, AppendMode::Buffer);
        appended.expect("in-memory I/O must not fail");
    }
    writer.close().expect("in-memory I/O must not fail");
    let (again, recovered) = replay_wal(&disk, *first_sequence - 1, OnDamage::Refuse);
    assert!(recovered.is_ok_and(|recovered| recovered.closed));
    assert_eq!(&again, batches);
}

/// Builds WAL segment 1 from the length-prefixed payloads in `input`. The frames have valid checksums even if their
/// payloads are malformed.
fn build_wal_segment(input: &[u8]) -> Vec<u8> {
    let header = SegmentHeader {
        id: 1,
        first_sequence: 1,
        durable_sequence: 0,
        former_bytes: 0,
    };
    let mut file = header.encode().to_vec();
    let mut rest = input;
    let mut sequence = 1;
    while let Some((length, tail)) = rest.split_first() {
        let (bytes, tail) = tail.split_at(usize::from(*length).min(tail.len()));
        rest = tail;
        let operations = BatchView::validate(bytes).map_or(1, |batch| batch.len().max(1));
        let frame = FrameHeader::batch(sequence, operations as u64, sequence - 1, bytes);
        frame.encode(1, file.len() as u64, &mut file);
        file.extend_from_slice(bytes);
        sequence += operations as u64;
    }
    assert!(file.len() >= SEGMENT_HEADER_BYTES);
    file
}

/// If `bytes` is a valid batch, rebuilds it one operation at a time and asserts that the result has the same
/// operations.
fn check_batch_round_trip(bytes: &[u8]) {
    let Ok(view) = BatchView::validate(bytes) else {
        return;
    };
    let mut batch = WriteBatch::new();
    for operation in view.operations() {
        match operation {
            BatchOperation::Put {
                key,
                value,
                deadline_ms,
            } => batch.put_until(key, value, deadline_ms),
            BatchOperation::Delete { key } => batch.delete(key),
            BatchOperation::DeleteRange { from, to } => batch.delete_range(from, to),
        };
    }
    assert_eq!(batch.len(), view.len());
    batch
        .check()
        .expect("a decoded batch must be within the size limits");
    assert!(batch.operations().eq(view.operations()));
}

/// Fuzzes the manifest. The first input byte selects whether the rest is used as a manifest file or as one encoded
/// edit.
pub fn manifest(input: &[u8]) {
    let Some((mode, rest)) = input.split_first() else {
        return;
    };
    let disk = MemoryDisk::new();
    if mode % 2 == 0 {
        write_and_sync_file(&disk, &manifest_file_name(1), rest);
        let inspected = Manifest::inspect(&disk);
        match (inspected, Manifest::open(Arc::new(disk.clone()))) {
            (Err(error), Err(_)) => assert_expected_error_kind(&error),
            (Ok(state), Ok((_, opened))) => {
                assert_eq!(state, opened);
                check_manifest_consistency(&disk);
            }
            (inspected, opened) => {
                panic!("manifest inspect and open disagree: {inspected:?} versus {opened:?}")
            }
        }
    } else if let Ok(edit) = VersionEdit::decode(rest) {
        let mut bytes = Vec::new();
        edit.encode(&mut bytes);
        assert_eq!(VersionEdit::decode(&bytes).as_ref(), Ok(&edit));
        let created = Manifest::create(Arc::new(disk.clone()));
        let (mut manifest, state) =
            created.expect("creating a manifest on an empty disk must succeed");
        let fits = state.with_edit_applied(&edit);
        assert_eq!(manifest.commit(&edit).is_ok(), fits.is_ok());
        assert_eq!(manifest.state(), &fits.unwrap_or(state));
        drop(manifest);
        check_manifest_consistency(&disk);
    }
}

/// Asserts that the manifest on `disk` yields the same state when opened and when inspected, and that it accepts a new
/// edit.
fn check_manifest_consistency(disk: &MemoryDisk) {
    let opened = Manifest::open(Arc::new(disk.clone()));
    let (mut manifest, state) = opened.expect("a valid manifest must reopen");
    assert_eq!(Manifest::inspect(disk).as_ref(), Ok(&state));
    if state.next_file < u64::MAX {
        let edit = VersionEdit {
            next_file: Some(state.next_file + 1),
            ..VersionEdit::default()
        };
        manifest
            .commit(&edit)
            .expect("the manifest must accept a higher next file number");
        assert_eq!(Manifest::inspect(disk).as_ref(), Ok(manifest.state()));
    }
    assert_eq!(manifests(disk).map(|ids| ids.len()), Ok(1));
}

/// Fuzzes SSTables. The first input byte selects whether the rest is read as an SSTable file, or split into keys from
/// which an SSTable is built and read back.
pub fn table(input: &[u8]) {
    let Some((mode, rest)) = input.split_first() else {
        return;
    };
    let disk = MemoryDisk::new();
    let name = table_file_name(1);
    if mode % 2 == 0 {
        write_and_sync_file(&disk, &name, rest);
        match open_table(&disk, &name) {
            Ok(reader) => exercise_table_reads(&reader),
            Err(error) => assert_expected_error_kind(&error),
        }
        return;
    }
    let keys: BTreeSet<_> = rest.chunks(usize::from(mode / 8) + 1).collect();
    if keys.is_empty() {
        return;
    }
    let file = disk.open(&name).expect("in-memory I/O must not fail");
    let options = TableOptions {
        block_bytes: *BLOCK_BYTES_RANGE.start(),
        compression: if mode % 4 == 1 {
            Compression::Lz4
        } else {
            Compression::None
        },
        ..TableOptions::default()
    };
    let mut builder = TableBuilder::new(file, options);
    for key in &keys {
        let entry = Entry {
            key,
            sequence: 1,
            kind: EntryKind::Put,
            deadline_ms: NEVER_MS,
            value: rest,
        };
        builder
            .add(entry)
            .expect("the SSTable builder must accept sorted entries");
    }
    builder.finish(1).expect("in-memory I/O must not fail");
    let reader = open_table(&disk, &name).expect("a newly written SSTable must open");
    reader
        .verify(&mut |_| {})
        .expect("a newly written SSTable must pass verification");
    for key in keys {
        let found = reader
            .get(key, hash64(key), 1)
            .expect("a lookup in a newly written SSTable must succeed");
        assert_eq!(found.expect("a written key must be found").value, rest);
    }
}

fn open_table(disk: &MemoryDisk, name: &str) -> Result<Arc<TableReader>> {
    let context = TableContext {
        cache: Arc::new(BlockCache::new(1 << 16, CachePolicy::default())),
        pins: PinBudget::new(1 << 16),
        counters: Arc::default(),
        filter: FilterChoice::default(),
    };
    TableReader::open(disk.open(name)?, None, &context)
}

/// Exercises verification, scans in both directions and point lookups on an open SSTable, whose blocks may be corrupt.
fn exercise_table_reads(reader: &Arc<TableReader>) {
    let verified = reader.verify(&mut |_| {});
    let mut cursor = TableCursor::new(Arc::clone(reader), FillCache::Yes);
    let mut keys = Vec::new();
    let mut moved = cursor.seek_first();
    while let (Ok(()), Some(entry)) = (&moved, cursor.entry()) {
        keys.push(entry.key.to_vec());
        moved = cursor.next();
    }
    if verified.is_ok() {
        assert_eq!(moved, Ok(()), "scanning a verified SSTable must succeed");
        assert_eq!(keys.len() as u64, reader.meta().entries);
        assert!(keys.is_sorted());
    }
    for key in &keys {
        let found = reader.get(key, hash64(key), SEQUENCE_MAX);
        assert!(
            verified.is_err() || matches!(found, Ok(Some(_))),
            "a lookup must find every key that the scan returned"
        );
    }
    let mut moved = cursor.seek_last();
    while let (Ok(()), Some(_)) = (&moved, cursor.entry()) {
        moved = cursor.prev();
    }
    let _ = cursor.seek_before(b"m");
}

fn assert_expected_error_kind(error: &Error) {
    assert!(
        matches!(
            error,
            Error::Corruption { .. } | Error::InvalidArgument { .. }
        ),
        "malformed input caused an unexpected kind of error: {error:?}"
    );
}

fn write_and_sync_file(disk: &MemoryDisk, name: &str, bytes: &[u8]) {
    let put = disk.open(name).and_then(|mut file| {
        file.append(bytes)?;
        file.sync()
    });
    put.and_then(|()| disk.sync_dir())
        .expect("in-memory I/O must not fail");
}
