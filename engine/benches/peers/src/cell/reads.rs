//! The read workloads. Each one fails if the engine returns anything other than the data that was written.

use std::time::Duration;

use super::timing::{Pace, Timing, share, timed};
use super::{Cell, report};
use crate::engine::{Engine, Reader, Result};
use crate::keys::{Random, Shuffle, key, missing_key, number};
use crate::process;
use crate::values::Checker;
use crate::workload::Step;

/// The number of entries that a short scan reads.
const SEEK_ENTRIES: u64 = 10;
/// The maximum number of passes that the full scan workload makes over the store.
const SCAN_PASSES: u64 = 10;
/// The time limit for warming the cache, as a multiple of a read workload's time limit.
const WARM_ROWS: u32 = 3;

const SEED_WARM: u64 = 5;
const SEED_MISSING: u64 = 7;

impl<E: Engine> Cell<E> {
    /// Warms the cache by reading every entry once, up to a time limit. Does nothing if the cache was already warmed
    /// since the store was opened.
    pub fn warm(&mut self) -> Result<()> {
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        if self.is_warm {
            return Ok(());
        }
        let time = self.order.row_time();
        let mut reader = self.engine()?.reader()?;
        let mut checker = Checker::new(value_bytes);
        let shuffle = Shuffle::new(entries, SEED_WARM);
        let pace = Pace::until(time * WARM_ROWS);
        let mut missing = 0;
        for index in (0..entries).take_while(|&index| pace.goes_on(index)) {
            let number = shuffle.at(index);
            let found = reader.get(&key(number), |value| checker.check(number, value))?;
            missing += u64::from(!found);
        }
        drop(reader);
        self.is_warm = true;
        checker.accept(missing)
    }

    /// Opens the store and reads its first entry.
    pub fn read_first(&mut self) -> Result<()> {
        let mut checker = Checker::new(self.order.value_bytes);
        let found = self
            .engine()?
            .get(&key(0), |value| checker.check(0, value))?;
        checker.accept(u64::from(!found))
    }

    /// Scans the whole store, untimed, and fails if any entry is missing or wrong.
    pub fn read_all(&mut self) -> Result<()> {
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        scan_from(&mut self.engine()?.reader()?, 0, entries, value_bytes)
    }

    /// Returns a seed that no earlier workload used. Reusing a seed would read the same keys and find them all in the
    /// cache.
    fn new_seed(&mut self) -> u64 {
        self.seed += 100;
        self.seed
    }

    /// Times `reads` gets of random keys. When single-threaded under a memory limit, it also reports how often a get
    /// blocked on the disk, a figure that does not depend on the disk's speed.
    pub(super) fn read_random(&mut self, step: Step, reads: u64) -> Result<Timing> {
        let threads = step.threads;
        let counts_waits = threads == 1 && self.order.cap.is_some();
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        let seed = self.new_seed();
        let time = self.order.row_time();
        let engine = self.engine()?;
        timed(threads, |thread| {
            let mut reader = engine.reader()?;
            let mut random = Random::new(seed + thread);
            let mut checker = Checker::new(value_bytes);
            let (mut missing, waits_before) = (0, process::waits()?);
            let ops = repeat(share(reads, threads, thread).count(), time, || {
                let number = random.below(entries);
                let found = reader.get(&key(number), |value| checker.check(number, value))?;
                missing += u64::from(!found);
                Ok(())
            })?;
            checker.accept(missing)?;
            if counts_waits {
                let share = (process::waits()? - waits_before) as f64 / ops as f64;
                let name = step.workload.as_str();
                report(&format!("{name}: waits for the disk"), "%", share * 100.0);
            }
            Ok(ops)
        })
    }

    pub(super) fn read_missing(&mut self, threads: u64) -> Result<Timing> {
        let entries = self.order.entries;
        let seed = self.new_seed() + SEED_MISSING;
        let time = self.order.row_time();
        let engine = self.engine()?;
        timed(threads, |thread| {
            let mut reader = engine.reader()?;
            let mut random = Random::new(seed + thread);
            repeat(entries as usize, time, || {
                match reader.get(&missing_key(random.below(entries)), |_| ())? {
                    true => Err("a key was found that was never written".into()),
                    false => Ok(()),
                }
            })
        })
    }

    pub(super) fn scan(&mut self) -> Result<Timing> {
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        let time = self.order.row_time();
        let engine = self.engine()?;
        timed(1, |_| {
            let mut reader = engine.reader()?;
            let pace = Pace::until(time / 2);
            let mut passes = 0;
            while passes == 0 || (passes < SCAN_PASSES && pace.is_kept(passes)) {
                scan_from(&mut reader, 0, entries, value_bytes)?;
                passes += 1;
            }
            Ok(entries * passes)
        })
    }

    /// Times `seeks` short scans, each starting at a random key.
    pub(super) fn seek(&mut self, threads: u64, seeks: u64) -> Result<Timing> {
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        let seed = self.new_seed();
        let time = self.order.row_time();
        let engine = self.engine()?;
        timed(threads, |thread| {
            let mut reader = engine.reader()?;
            let mut random = Random::new(seed + thread);
            repeat(share(seeks, threads, thread).count(), time, || {
                let from = random.below(entries);
                let count = SEEK_ENTRIES.min(entries - from);
                scan_from(&mut reader, from, count, value_bytes)
            })
        })
    }

    /// Fails unless the store is empty. This is called after the workload that deletes every key.
    pub(super) fn expect_empty(&mut self) -> Result<()> {
        match self.engine()?.reader()?.scan(&[], 1, |_, _| ())? {
            0 => Ok(()),
            _ => Err("an entry outlived its delete".into()),
        }
    }
}

/// Calls `read` up to `count` times, stopping early when `time` runs out. Returns the number of calls.
pub(super) fn repeat(
    count: usize,
    time: Duration,
    mut read: impl FnMut() -> Result<()>,
) -> Result<u64> {
    let pace = Pace::until(time);
    let mut ops = 0;
    while ops < count as u64 && pace.goes_on(ops) {
        read()?;
        ops += 1;
    }
    Ok(ops)
}

/// Scans `count` entries starting at key number `from`, and fails unless they are the expected consecutive entries.
fn scan_from(reader: &mut impl Reader, from: u64, count: u64, value_bytes: usize) -> Result<()> {
    let mut checker = Checker::scanning(value_bytes);
    let mut expected = from;
    let mut misplaced = 0;
    let visited = reader.scan(&key(from), count as usize, |key, value| {
        misplaced += u64::from(number(key) != Some(expected));
        checker.check_scanned(expected, value);
        expected += 1;
    })? as u64;
    checker.accept(misplaced + count.abs_diff(visited))
}
