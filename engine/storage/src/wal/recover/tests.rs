//! Tests how recovery classifies WALs that have been truncated, corrupted, mixed up or interrupted by a crash.

mod segments;

mod crashes;

use super::*;
use crate::vfs::MemoryDisk;
use crate::wal::frame::{FrameHeader, frame_marker_byte};
use crate::wal::{
    AppendMode, LOG_READ_BYTES, LOG_ZERO_AHEAD_BYTES, Preallocation, SegmentOptions, SegmentWriter,
    WriteBatch, resume, retire,
};

/// A list of batches, each as its first sequence number and its encoded payload.
type Batches = Vec<(Sequence, Vec<u8>)>;

fn options(id: FileId, first_sequence: Sequence) -> SegmentOptions {
    SegmentOptions {
        id,
        first_sequence,
        durable_sequence: 0,
        ahead: Preallocation::Nothing,
        recycled: None,
    }
}

/// Returns a deterministic test batch for `sequence`, with one to three puts of varying size.
fn batch(sequence: Sequence) -> WriteBatch {
    let mut batch = WriteBatch::new();
    for operation in 0..1 + sequence % 3 {
        let key = format!("key {sequence} {operation}");
        batch.put(key, vec![sequence as u8; (sequence * 7 % 23) as usize]);
    }
    batch
}

/// A test WAL that is built one batch at a time, with a record of the batches written.
struct Log {
    disk: MemoryDisk,
    writer: SegmentWriter,
    batches: Batches,
    /// The end offset of each batch's frame within its segment.
    ends: Vec<u64>,
}

impl Log {
    fn new(options: &SegmentOptions) -> Self {
        let disk = MemoryDisk::new();
        Self {
            writer: SegmentWriter::create(&disk, options).unwrap(),
            disk,
            batches: Batches::new(),
            ends: Vec::new(),
        }
    }

    fn next(&self) -> Sequence {
        self.writer.last_sequence() + 1
    }

    /// Appends the next batch, with a durable watermark that trails its sequence number by `lag`.
    fn append(&mut self, lag: Sequence) {
        let sequence = self.next();
        let batch = batch(sequence);
        let durable = sequence.saturating_sub(lag);
        let mode = AppendMode::WriteThrough;
        self.writer
            .append(sequence, batch.len(), batch.payload(), durable, mode)
            .unwrap();
        self.batches.push((sequence, batch.payload().to_vec()));
        self.ends.push(self.writer.bytes());
    }

    fn rotate(&mut self, durable_sequence: Sequence) {
        let next = SegmentOptions {
            durable_sequence,
            ..options(self.writer.id() + 1, self.next())
        };
        self.writer = SegmentWriter::create(&self.disk, &next).unwrap();
    }

    fn bytes(&self, id: FileId) -> Vec<u8> {
        let file = self.disk.open(&log_file_name(id)).unwrap();
        file.read_all().unwrap()
    }

    fn put(&self, id: FileId, bytes: &[u8]) {
        put(&self.disk, id, bytes);
    }
}

fn put(disk: &MemoryDisk, id: FileId, bytes: &[u8]) {
    let mut file = disk.open(&log_file_name(id)).unwrap();
    file.truncate(0).unwrap();
    file.append(bytes).unwrap();
    file.sync().unwrap();
}

fn read_with(disk: &MemoryDisk, recovery: Recovery) -> (Batches, Result<RecoveredLog>) {
    let mut batches = Batches::new();
    let recovered = recover(disk, recovery, |sequence, view| {
        batches.push((sequence, view.payload().to_vec()));
        Ok(())
    });
    (batches, recovered)
}

fn read(disk: &MemoryDisk) -> (Batches, Result<RecoveredLog>) {
    read_with(disk, Recovery::default())
}

fn files(disk: &MemoryDisk) -> Vec<(String, Vec<u8>)> {
    let names = disk.list().unwrap().into_iter();
    let read = |name: String| {
        let bytes = disk.open(&name).unwrap().read_all().unwrap();
        (name, bytes)
    };
    names.map(read).collect()
}

#[track_caller]
fn check_damage(disk: &MemoryDisk, file: FileId) {
    let before = files(disk);
    match read(disk).1 {
        Err(Error::Corruption { detail }) => {
            assert!(detail.contains(&log_file_name(file)), "{detail}");
        }
        other => panic!("damage in {file} read as {other:?}"),
    }
    assert!(files(disk) == before, "a refusal changes nothing");
}

/// Asserts that recovery returns exactly `batches`, and that after `resume` the WAL has no torn tail and accepts new
/// writes.
#[track_caller]
fn check_torn(disk: &MemoryDisk, batches: &[(Sequence, Vec<u8>)], context: &str) {
    let (found, recovered) = read(disk);
    let recovered = recovered.unwrap();
    assert!(found == batches, "{context}: {} batches", found.len());
    let before = files(disk);
    let id = recovered.segments.last().map_or(1, |id| id + 1);
    let mut writer = resume(disk, &recovered, id).unwrap();
    let after = files(disk);
    let unchanged = before.iter().all(|file| after.contains(file));
    assert!(unchanged, "{context}: an old file changed");
    for void in recovered.superseded_segments() {
        disk.remove(&log_file_name(void)).unwrap();
    }
    let (resumed, whole) = read(disk);
    let whole = whole.unwrap();
    assert!(resumed == batches, "{context}: resumed");
    assert_eq!((whole.torn, whole.torn_bytes), (None, 0), "{context}");
    assert_eq!(whole.last_sequence, recovered.last_sequence, "{context}");

    let next = recovered.last_sequence + 1;
    let more = batch(next);
    let mode = AppendMode::WriteThrough;
    writer
        .append(next, more.len(), more.payload(), next - 1, mode)
        .unwrap();
    let (with_more, recovered) = read(disk);
    assert_eq!(with_more.len(), batches.len() + 1, "{context}: with more");
    let proven = recovered.unwrap().proven_sequence;
    assert_eq!(
        proven,
        next - 1,
        "{context}: the write vouches for the copies"
    );
}

fn flipped(bytes: &[u8], at: usize) -> Vec<u8> {
    let mut flipped = bytes.to_vec();
    flipped[at] ^= 1 << (at % 8);
    flipped
}

#[test]
fn a_bit_flip_in_a_closed_wal_is_reported_as_corruption_or_is_harmless() {
    // These lags are chosen so that the last durable watermark falls on a batch boundary.
    for lag in [1, 4, 1_000] {
        let mut log = Log::new(&options(3, 1));
        (0..8).for_each(|_| log.append(lag));
        let data_end = log.writer.bytes() as usize;
        log.writer.close().unwrap();
        let bytes = log.bytes(3);
        for at in 0..bytes.len() {
            log.put(3, &flipped(&bytes, at));
            if at < data_end {
                check_damage(&log.disk, 3);
            } else {
                check_torn(&log.disk, &log.batches, &format!("byte {at}"));
                let mut disk = log.disk.list().unwrap();
                disk.retain(|name| *name != log_file_name(3));
                disk.iter().for_each(|name| log.disk.remove(name).unwrap());
            }
        }
    }
}

#[test]
fn a_bit_flip_in_a_fully_synced_wal_is_corruption_except_in_the_last_frame() {
    let mut log = Log::new(&options(3, 1));
    (0..8).for_each(|_| log.append(1));
    let bytes = log.bytes(3);
    let last_frame = log.ends[6] as usize;
    for at in 0..bytes.len() {
        log.put(3, &flipped(&bytes, at));
        if at < last_frame {
            check_damage(&log.disk, 3);
        } else {
            let (found, recovered) = read(&log.disk);
            assert!(found == log.batches[..7], "byte {at}");
            assert!(recovered.unwrap().torn.is_some(), "byte {at}");
        }
    }
}

#[test]
fn the_tail_check_finds_a_flipped_bit_unless_a_torn_write_could_have_caused_it() {
    let mut log = Log::new(&options(3, 1));
    (0..16).for_each(|_| log.append(1_000));
    let bytes = log.bytes(3);
    assert!(bytes.len() > 512);
    for at in SEGMENT_HEADER_BYTES..bytes.len() {
        log.put(3, &flipped(&bytes, at));
        let checked = read(&log.disk)
            .1
            .unwrap()
            .check_tail_for_flipped_bit(&log.disk);
        let rest_of_sector = (at + 1).next_multiple_of(512).min(bytes.len()) - (at + 1);
        match checked {
            Ok(()) => assert!(rest_of_sector < 4, "byte {at}"),
            Err(error) => {
                assert!(rest_of_sector >= 2, "byte {at}");
                assert!(
                    error.to_string().contains(&format!("byte {at}:")),
                    "{error}"
                );
            }
        }
    }
}

#[test]
fn a_bit_flip_in_an_unsynced_wal_keeps_the_frames_before_it() {
    let mut log = Log::new(&options(3, 1));
    (0..8).for_each(|_| log.append(1_000));
    let bytes = log.bytes(3);
    for at in SEGMENT_HEADER_BYTES..bytes.len() {
        log.put(3, &flipped(&bytes, at));
        let whole = log.ends.iter().filter(|end| **end <= at as u64).count();
        let (found, recovered) = read(&log.disk);
        assert!(found == log.batches[..whole], "byte {at}");
        let torn = recovered.unwrap().torn;
        let offset = whole
            .checked_sub(1)
            .map_or(SEGMENT_HEADER_BYTES as u64, |last| log.ends[last]);
        assert_eq!(torn, Some(TornAt { segment: 3, offset }), "byte {at}");
    }
}

#[test]
fn a_truncated_wal_recovers_its_complete_frames() {
    let mut log = Log::new(&options(3, 1));
    (0..8).for_each(|_| log.append(1));
    let bytes = log.bytes(3);
    for length in 0..bytes.len() {
        let disk = MemoryDisk::new();
        put(&disk, 3, &bytes[..length]);
        if length < SEGMENT_HEADER_BYTES {
            check_damage(&disk, 3);
            continue;
        }
        let whole = log.ends.iter().filter(|end| **end <= length as u64).count();
        check_torn(&disk, &log.batches[..whole], &format!("length {length}"));
    }
}

#[test]
fn a_torn_last_frame_is_dropped_regardless_of_trailing_bytes() {
    let mut log = Log::new(&options(3, 1));
    (0..4).for_each(|_| log.append(1));
    let bytes = log.bytes(3);
    let start = log.ends[2] as usize;
    for kept in start..bytes.len() {
        for filler in [0, frame_marker_byte(3), frame_marker_byte(3) | 1, 0xff] {
            let mut torn = bytes[..kept].to_vec();
            torn.resize(bytes.len() + 600, filler);
            if torn[..bytes.len()] == bytes {
                continue;
            }
            let disk = MemoryDisk::new();
            put(&disk, 3, &torn);
            check_torn(
                &disk,
                &log.batches[..3],
                &format!("kept {kept}, then {filler}"),
            );
        }
    }
}

#[test]
fn frames_from_an_earlier_generation_of_a_recycled_file_are_rejected() {
    for length in 0..120 {
        let mut log = Log::new(&options(1, 1));
        (0..6).for_each(|_| log.append(1));
        let sequence = log.next();
        retire(&log.disk, 1).unwrap();
        let recycled = SegmentOptions {
            recycled: Some("000001.kvr".to_owned()),
            ..options(2, sequence)
        };
        let mut writer = SegmentWriter::create(&log.disk, &recycled).unwrap();
        let mut first = WriteBatch::new();
        first.put("aligned", vec![0; length]);
        let mode = AppendMode::WriteThrough;
        let durable = sequence - 1;
        writer
            .append(sequence, 1, first.payload(), durable, mode)
            .unwrap();
        let recovery = Recovery {
            from: 2,
            flushed_sequence: durable,
            ..Recovery::default()
        };
        let (found, recovered) = read_with(&log.disk, recovery);
        let recovered = recovered.unwrap();
        assert_eq!(found, [(sequence, first.payload().to_vec())]);
        assert_eq!((recovered.torn, recovered.torn_bytes), (None, 0));

        // Corrupt the last byte of the recycled file, and check that recovery still doesn't replay any stale frame.
        let bytes = log.bytes(2);
        let at = bytes.len() - 1;
        log.put(2, &flipped(&bytes, at));
        let (found, _) = read_with(&log.disk, recovery);
        assert!(found.len() <= 1);
    }
}

#[test]
fn a_sequence_gap_in_a_segment_is_corruption_only_if_a_missing_write_was_durable() {
    for (durable, damage) in [(0, false), (2, false), (3, true), (4, true)] {
        let mut log = Log::new(&options(1, 1));
        let mut put = WriteBatch::new();
        put.put("key", "value");
        let mut bytes = log.bytes(1);
        for (sequence, durable) in [(1, 0), (2, 1), (5, durable)] {
            let header = FrameHeader::batch(sequence, 1, durable, put.payload());
            header.encode(1, bytes.len() as u64, &mut bytes);
            bytes.extend_from_slice(put.payload());
            log.batches.push((sequence, put.payload().to_vec()));
        }
        log.put(1, &bytes);
        if damage {
            check_damage(&log.disk, 1);
        } else {
            check_torn(&log.disk, &log.batches[..2], &format!("durable {durable}"));
        }
    }
}

#[test]
fn repair_keeps_the_valid_prefix_and_reports_the_corruption() {
    let mut log = Log::new(&options(1, 1));
    (0..6).for_each(|_| log.append(1));
    let bytes = log.bytes(1);
    let repair = Recovery {
        on_damage: OnDamage::DropRest,
        ..Recovery::default()
    };
    for at in 0..log.ends[4] as usize {
        log.put(1, &flipped(&bytes, at));
        let whole = log.ends.iter().filter(|end| **end <= at as u64).count();
        let (found, recovered) = read_with(&log.disk, repair);
        let recovered = recovered.unwrap();
        assert!(found == log.batches[..whole], "byte {at}");
        assert!(recovered.damage.is_some(), "byte {at}");
        resume(&log.disk, &recovered, 2).unwrap();
        let repaired = Recovery {
            from: 2,
            ..Recovery::default()
        };
        let (found, recovered) = read_with(&log.disk, repaired);
        assert!(found == log.batches[..whole], "byte {at}");
        assert_eq!(recovered.unwrap().torn, None, "byte {at}");
        log.disk.remove(&log_file_name(2)).unwrap();
    }
}

#[test]
fn a_complete_frame_with_an_invalid_batch_is_corruption() {
    for payload in [&b"nonsense"[..], &[], batch(3).payload()] {
        let mut log = Log::new(&options(1, 1));
        log.append(1);
        let mode = AppendMode::WriteThrough;
        log.writer.append(log.next(), 40, payload, 0, mode).unwrap();
        check_damage(&log.disk, 1);
    }
}

#[test]
fn frames_that_span_read_buffer_boundaries_are_recovered() {
    let disk = MemoryDisk::new();
    let mut writer = SegmentWriter::create(&disk, &options(1, 1)).unwrap();
    let lengths = [
        LOG_READ_BYTES - 100,
        200,
        3 * LOG_READ_BYTES,
        1,
        LOG_READ_BYTES,
        LOG_ZERO_AHEAD_BYTES as usize,
        70,
    ];
    let mut expected = Batches::new();
    for (index, length) in lengths.into_iter().enumerate() {
        let mut batch = WriteBatch::new();
        batch.put("key", vec![index as u8; length]);
        let sequence = index as u64 + 1;
        let mode = AppendMode::WriteThrough;
        writer
            .append(sequence, 1, batch.payload(), index as u64, mode)
            .unwrap();
        expected.push((sequence, batch.payload().to_vec()));
    }
    let (found, recovered) = read(&disk);
    assert!(found == expected);
    assert_eq!(recovered.unwrap().torn, None);
    // Corrupt the first frame. The frame whose watermark proves it was durable is far ahead of it in the file.
    let mut bytes = disk.open(&log_file_name(1)).unwrap().read_all().unwrap();
    bytes[SEGMENT_HEADER_BYTES + 2] ^= 1;
    put(&disk, 1, &bytes);
    check_damage(&disk, 1);
}

#[test]
fn recovery_propagates_an_error_from_the_batch_callback() {
    let mut log = Log::new(&options(1, 1));
    log.append(1);
    let outcome = recover(&log.disk, Recovery::default(), |_, _| Err(Error::Closed));
    assert_eq!(outcome, Err(Error::Closed));
}
