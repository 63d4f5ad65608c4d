//! Randomized crash tests. They mix WAL appends, fsyncs, segment rotation and recycling with crashes, and check what
//! recovery returns after each crash.

use proptest::prelude::*;

use super::segments::log_with_a_hole;
use super::*;
use crate::base::rng::Rng;
use crate::seeded::cases;
use crate::vfs::{Call, CallFault, Calls, Crash, FaultAt, FaultDisk, Names, Unsynced};
use crate::wal::{SyncHandle, spares};

/// A WAL under test, together with a model of which writes were appended, fsynced and flushed.
struct WalHarness {
    disk: MemoryDisk,
    rng: Rng,
    ahead: Preallocation,
    writer: SegmentWriter,
    /// Handles for the segments that may have unsynced data. The active segment is last.
    unsynced: Vec<SyncHandle>,
    /// Every batch appended so far, with its first sequence number.
    batches: Batches,
    durable: Sequence,
    /// The last sequence number that counts as flushed to SSTables. Segments with IDs below `from` are obsolete.
    flushed: Sequence,
    from: FileId,
    next_id: FileId,
}

impl WalHarness {
    fn new(seed: u64, ahead: Preallocation) -> Self {
        let disk = MemoryDisk::new();
        let first = SegmentOptions {
            ahead,
            ..options(1, 1)
        };
        let writer = SegmentWriter::create(&disk, &first).unwrap();
        Self {
            disk,
            rng: Rng::from_seed(seed),
            ahead,
            unsynced: vec![writer.sync_handle()],
            writer,
            batches: Batches::new(),
            durable: 0,
            flushed: 0,
            from: 1,
            next_id: 2,
        }
    }

    fn append(&mut self) {
        let sequence = self.writer.last_sequence() + 1;
        let mut batch = batch(sequence);
        if self.rng.chance(0.1) {
            batch.put("long", vec![1; self.rng.index(3_000)]);
        }
        let mode = if self.rng.chance(0.5) {
            AppendMode::Buffer
        } else {
            AppendMode::WriteThrough
        };
        let durable = self.durable;
        self.writer
            .append(sequence, batch.len(), batch.payload(), durable, mode)
            .unwrap();
        self.batches.push((sequence, batch.payload().to_vec()));
    }

    fn sync(&mut self) {
        if self.rng.chance(0.8) {
            self.writer.flush_buffer().unwrap();
        }
        let written = self.writer.written_sequence();
        let last = self.unsynced.len() - 1;
        for handle in self.unsynced.drain(..last).collect::<Vec<_>>() {
            handle.sync().unwrap();
        }
        self.unsynced[0].sync().unwrap();
        self.durable = self.durable.max(written);
    }

    fn rotate(&mut self) {
        self.writer.flush_buffer().unwrap();
        let first_sequence = self.writer.last_sequence() + 1;
        let spares = spares(&self.disk).unwrap();
        let next = SegmentOptions {
            id: self.next_id,
            first_sequence,
            durable_sequence: self.durable,
            ahead: self.ahead,
            recycled: spares.first().filter(|_| self.rng.chance(0.7)).cloned(),
        };
        self.next_id += 1;
        self.writer = SegmentWriter::create(&self.disk, &next).unwrap();
        self.unsynced.push(self.writer.sync_handle());
    }

    /// Simulates a flush: starts a new segment, treats all earlier writes as durable in SSTables, and retires the old
    /// segments.
    fn flush(&mut self) {
        self.rotate();
        self.sync();
        self.flushed = self.writer.last_sequence();
        self.durable = self.flushed;
        let obsolete = segments(&self.disk).unwrap();
        self.from = self.writer.id();
        for id in obsolete.into_iter().filter(|id| *id < self.from) {
            retire(&self.disk, id).unwrap();
        }
    }

    /// Simulates a power failure, then recovers the WAL, checks it, and resumes writing.
    fn crash(&mut self) {
        let unsynced = match self.rng.below(5) {
            0 | 1 => Unsynced::Random,
            part => Unsynced::Percent(((part - 2) * 50) as u8),
        };
        let names = Names::Reordered;
        self.disk
            .crash_with(Crash { unsynced, names }, &mut self.rng);
        self.recover(true);
    }

    /// Simulates a failed fsync followed by a process restart, without a power failure.
    fn fail_and_recover(&mut self) {
        let _ = self.writer.flush_buffer();
        self.disk.fail_next_sync();
        assert!(self.writer.sync_handle().sync().is_err());
        self.recover(false);
    }

    /// Recovers, checks and resumes the WAL. `on_disk` is true if everything readable is also durable, as it is after a
    /// power failure.
    fn recover(&mut self, mut on_disk: bool) {
        let mut recovered = self.check();
        while self.rng.chance(0.3) {
            // Inject another failure during or just after `resume`, and recover again.
            let faulty = FaultDisk::over_memory(&self.disk);
            let fault = [CallFault::Io, CallFault::PowerLoss][self.rng.index(2)];
            faulty.fail(fault, Calls::Changing, FaultAt::Nth(self.rng.between(1, 9)));
            let _ = resume(&faulty, &recovered, self.next_id);
            self.next_id += 1;
            if fault == CallFault::PowerLoss {
                let (unsynced, names) = (Unsynced::Random, Names::Reordered);
                self.disk
                    .crash_with(Crash { unsynced, names }, &mut self.rng);
            }
            let again = self.check();
            let (before, after) = (recovered.last_sequence, again.last_sequence);
            assert!(after == before || !on_disk && after < before);
            on_disk |= fault == CallFault::PowerLoss;
            recovered = again;
        }
        self.writer = resume(&self.disk, &recovered, self.next_id).unwrap();
        self.writer.set_preallocation(self.ahead);
        self.next_id += 1;
        let void = recovered.superseded_segments().map(log_file_name);
        for name in void.chain(spares(&self.disk).unwrap()) {
            self.disk.remove(&name).unwrap();
        }
        self.durable = recovered.last_sequence;
        self.batches
            .retain(|(sequence, _)| *sequence <= recovered.last_sequence);
        self.unsynced = vec![self.writer.sync_handle()];
    }

    /// Runs recovery and asserts that it returns a prefix of the appended batches that includes every durable one.
    fn check(&self) -> RecoveredLog {
        let recovery = Recovery {
            from: self.from,
            flushed_sequence: self.flushed,
            ..Recovery::default()
        };
        let (found, recovered) = read_with(&self.disk, recovery);
        let recovered = recovered.unwrap();
        assert_eq!(recovered.check_tail_for_flipped_bit(&self.disk), Ok(()));
        let expected = self
            .batches
            .iter()
            .filter(|(sequence, _)| *sequence > self.flushed);
        let found = found
            .iter()
            .filter(|(sequence, _)| *sequence > self.flushed);
        let found: Vec<_> = found.collect();
        let expected: Vec<_> = expected.take(found.len()).collect();
        assert!(found == expected, "what is there is a prefix");
        assert!(
            recovered.last_sequence >= self.durable,
            "write {} was durable, the log ends at {}",
            self.durable,
            recovered.last_sequence
        );
        recovered
    }

    fn close_and_open(&mut self) {
        self.writer.close().unwrap();
        self.sync();
        assert!(self.check().closed);
        self.rotate();
    }
}

proptest! {
    #![proptest_config(cases(400))]

    #[test]
    fn every_crash_leaves_a_prefix_that_includes_all_synced_writes(
        seed in any::<u64>(),
        zeros in any::<bool>(),
        steps in prop::collection::vec(0_u8..40, 1..60),
    ) {
        let ahead = if zeros { Preallocation::Zeros } else { Preallocation::Nothing };
        let mut harness = WalHarness::new(seed, ahead);
        for step in steps {
            match step {
                0..=3 => harness.sync(),
                4..=6 => harness.rotate(),
                7..=8 => harness.flush(),
                9..=13 => harness.crash(),
                14 => harness.close_and_open(),
                15..=17 => harness.fail_and_recover(),
                _ => harness.append(),
            }
        }
        harness.crash();
    }
}

#[test]
fn frames_persisted_out_of_order_are_dropped_after_the_first_gap() {
    let mut partial = 0;
    for seed in 0..60 {
        let mut harness = WalHarness::new(seed, Preallocation::Zeros);
        (0..3).for_each(|_| harness.append());
        harness.writer.flush_buffer().unwrap();
        harness.sync();
        for _ in 0..60 {
            harness.append();
        }
        harness.writer.flush_buffer().unwrap();
        let batches = harness.batches.len();
        let before = harness.writer.id();
        harness.disk.crash_with(
            Crash {
                unsynced: Unsynced::Percent(50),
                names: Names::Kept,
            },
            &mut harness.rng,
        );
        let recovered = harness.check();
        if recovered.frames < batches as u64 && recovered.torn_bytes > 1_000 {
            partial += 1;
        }
        let torn = recovered.torn.expect("half of the sectors are lost");
        assert_eq!(torn.segment, before);
    }
    assert!(partial > 30, "{partial}: some later frames stood whole");
}

/// The progress that the workload has had acknowledged, which recovery must preserve.
#[derive(Default)]
struct Known {
    durable: Sequence,
    /// The state that a manifest would record: the first live WAL segment and the last flushed sequence number.
    recovery: Recovery,
}

/// Writes three WAL segments with a mix of appends and fsyncs, recording its progress in `known`.
fn workload(disk: &dyn Vfs, known: &mut Known) -> Result<()> {
    let mut next = 1;
    for id in 1..=3 {
        let segment = SegmentOptions {
            durable_sequence: known.durable,
            ahead: Preallocation::Zeros,
            recycled: spares(disk)?.into_iter().next(),
            ..options(id, next)
        };
        let mut writer = SegmentWriter::create(disk, &segment)?;
        if id == 2 {
            // Pretend that all earlier writes were flushed to SSTables.
            known.recovery.from = 2;
            known.recovery.flushed_sequence = next - 1;
            retire(disk, 1)?;
        }
        for _ in 0..4 {
            let batch = batch(next);
            let mode = AppendMode::WriteThrough;
            writer.append(next, batch.len(), batch.payload(), known.durable, mode)?;
            next = writer.last_sequence() + 1;
            writer.sync_handle().sync()?;
            known.durable = next - 1;
        }
        if id == 2 {
            for _ in 0..30 {
                let batch = batch(next);
                let mode = AppendMode::Buffer;
                writer.append(next, batch.len(), batch.payload(), known.durable, mode)?;
                next = writer.last_sequence() + 1;
            }
            writer.close()?;
            known.durable = next - 1;
        }
    }
    Ok(())
}

#[test]
fn durable_writes_survive_power_loss_at_any_io_call() {
    let parts = [0, 25, 50, 100].map(Unsynced::Percent);
    let mut points = 0;
    for unsynced in parts.into_iter().chain([Unsynced::Random]) {
        for point in 1.. {
            let memory = MemoryDisk::new();
            let disk = FaultDisk::over_memory(&memory);
            disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
            let mut known = Known::default();
            let outcome = workload(&disk, &mut known);
            let names = Names::Reordered;
            let mut rng = Rng::from_seed(point);
            memory.crash_with(Crash { unsynced, names }, &mut rng);
            let (_, recovered) = read_with(&memory, known.recovery);
            let recovered = recovered.unwrap();
            assert!(recovered.last_sequence >= known.durable, "point {point}");
            resume(&memory, &recovered, 9).unwrap();
            points += 1;
            if outcome.is_ok() {
                break;
            }
        }
    }
    assert!(points > 200, "{points}");
}

#[test]
fn the_wal_stays_usable_after_any_failed_write_call() {
    for fault in [CallFault::Io, CallFault::Full] {
        for point in 1.. {
            let memory = MemoryDisk::new();
            let disk = FaultDisk::over_memory(&memory);
            let with = SegmentOptions {
                ahead: Preallocation::Zeros,
                ..options(1, 1)
            };
            let mut writer = SegmentWriter::create(&disk, &with).unwrap();
            disk.fail(fault, Calls::Of(Call::WriteAt), FaultAt::Nth(point));
            let mut refused = 0;
            while writer.last_sequence() < 40 {
                let next = writer.last_sequence() + 1;
                let batch = batch(next);
                let mode = if next.is_multiple_of(4) {
                    AppendMode::WriteThrough
                } else {
                    AppendMode::Buffer
                };
                let appended = writer.append(next, batch.len(), batch.payload(), 0, mode);
                refused += u64::from(appended.is_err());
            }
            while writer.close().is_err() {
                refused += 1;
            }
            let (found, recovered) = read(&memory);
            let recovered = recovered.unwrap();
            assert_eq!(recovered.last_sequence, writer.last_sequence());
            assert!(
                recovered.closed && found.iter().all(|(n, bytes)| bytes == batch(*n).payload())
            );
            if disk.injected_fault_count() == 0 {
                assert!(point > 5);
                break;
            }
            assert_eq!(refused, disk.injected_fault_count(), "point {point}");
        }
    }
}

#[test]
fn the_wal_recovers_from_power_loss_during_close() {
    for seed in 0..100 {
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        let with = SegmentOptions {
            ahead: Preallocation::Zeros,
            ..options(1, 1)
        };
        let mut writer = SegmentWriter::create(&disk, &with).unwrap();
        while writer.bytes() < 1_500 {
            let next = writer.last_sequence() + 1;
            let batch = batch(next);
            let mode = AppendMode::Buffer;
            writer
                .append(next, batch.len(), batch.payload(), 0, mode)
                .unwrap();
        }
        disk.fail(
            CallFault::PowerLoss,
            Calls::Of(Call::Sync),
            FaultAt::Nth(1 + seed % 2),
        );
        assert!(writer.close().is_err());
        let crash = Crash {
            unsynced: Unsynced::Percent(50),
            names: Names::Kept,
        };
        memory.crash_with(crash, &mut Rng::from_seed(seed));
        let (_, recovered) = read(&memory);
        assert!(recovered.is_ok(), "seed {seed}: {recovered:?}");
    }
}

#[test]
fn writes_recovered_after_a_process_crash_survive_power_loss_once_the_wal_resumes() {
    let lost = Crash {
        unsynced: Unsynced::Percent(0),
        names: Names::Lost,
    };
    let mut log = Log::new(&options(1, 1));
    (0..3).for_each(|_| log.append(1_000));
    log.rotate(0);
    (0..3).for_each(|_| log.append(1_000));
    let (found, recovered) = read(&log.disk);
    assert!(found == log.batches);
    resume(&log.disk, &recovered.unwrap(), 3).unwrap();
    log.disk.crash_with(lost, &mut Rng::from_seed(1));
    assert!(read(&log.disk).0 == log.batches);

    let log = log_with_a_hole(1_000, 0);
    let (found, recovered) = read(&log.disk);
    resume(&log.disk, &recovered.unwrap(), 4).unwrap();
    log.disk.crash_with(lost, &mut Rng::from_seed(1));
    assert!(read(&log.disk).0 == found);
}

#[test]
fn an_ignored_fsync_is_detected_when_a_later_segment_is_durable() {
    let mut log = Log::new(&options(1, 1));
    (0..3).for_each(|_| log.append(1));
    log.rotate(3);
    log.append(1);
    log.writer.sync_handle().sync().unwrap();
    // The first segment was never fsynced, although the second segment's watermark claims that it was.
    let crash = Crash {
        unsynced: Unsynced::Percent(0),
        names: Names::Kept,
    };
    log.disk.crash_with(crash, &mut Rng::from_seed(1));
    check_damage(&log.disk, 1);
}
