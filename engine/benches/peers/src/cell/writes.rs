//! The write workloads: fills, overwrites, deletes, and mixed reads and writes.

use std::fs;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::Cell;
use super::reads::repeat;
use super::stopwatch::{self, Spent, report_slowest};
use super::timing::{Pace, Timing, share, timed};
use crate::engine::{Batch, Durability, Engine, Result};
use crate::keys::{Random, Shuffle, Zipf, key};
use crate::values::{self, Checker};
use crate::workload::{Step, Workload};

/// The number of entries in a write batch.
const BATCH_ENTRIES: u64 = 100;
/// The `fillsync` workload writes only one in this many entries.
const SYNC_FRACTION: u64 = 20;
/// One in this many puts is timed individually, because reading the clock costs about a tenth of a put. The interval is
/// prime so that it doesn't align with periodic work in the engine.
const TIMED_EVERY: u64 = 7;
/// The pause between the gets that run concurrently with the overwrite workload.
const GET_PAUSE: Duration = Duration::from_micros(200);

/// The seeds for the key orders. Every engine gets the same order, and each pass over the keys gets a different one.
const SEED_FILL: u64 = 1;
const SEED_OVERWRITE: u64 = 2;
const SEED_DELETE: u64 = 3;
const SEED_MIXED: u64 = 4;
const SEED_BESIDE: u64 = 9;

/// The version numbers used to generate values, so that each workload writes different bytes.
const VERSION_FILL: u64 = 0;
const VERSION_OVERWRITE: u64 = 1;
const VERSION_MIXED: u64 = 2;

impl<E: Engine> Cell<E> {
    /// Runs one of the fill workloads: sequential, random, fsynced or batched.
    pub(super) fn fill(&mut self, step: Step) -> Result<Timing> {
        let (entries, threads) = (self.order.entries, step.threads);
        let shuffle = Shuffle::new(entries, SEED_FILL);
        let shuffled = |index| shuffle.at(index);
        let pass = Pass {
            threads,
            ..self.pass(VERSION_FILL)
        };
        let engine = self.engine()?;
        let timing = match step.workload {
            Workload::FillSeq => pass.put_each(engine, |index| index, Put::call),
            Workload::FillSync => Pass {
                count: entries.div_ceil(SYNC_FRACTION),
                durability: Durability::Fsync,
                speed_min: f64::INFINITY,
                ..pass
            }
            .put_each(engine, shuffled, Put::call),
            Workload::FillBatch => pass.put_batches(engine, shuffled),
            _ => pass.put_each(engine, shuffled, Put::call),
        }?;
        self.is_loaded = timing.ops == entries;
        Ok(timing)
    }

    /// Fills the store for a later workload, using batches in random key order. If the engine is too slow at that,
    /// starts over in sequential key order, which also gives the engine its best possible layout.
    pub fn load(&mut self) -> Result<()> {
        let (entries, pass) = (self.order.entries, self.pass(VERSION_FILL));
        let shuffle = Shuffle::new(entries, SEED_FILL);
        let timing = pass.put_batches(self.emptied()?, |index| shuffle.at(index))?;
        if timing.ops < entries {
            let whole = Pass {
                speed_min: 0.0,
                ..pass
            };
            whole.put_batches(self.emptied()?, |index| index)?;
        }
        self.is_loaded = true;
        Ok(())
    }

    fn emptied(&mut self) -> Result<&E> {
        self.close();
        fs::remove_dir_all(&self.order.dir)?;
        fs::create_dir(&self.order.dir)?;
        self.engine()
    }

    /// Returns the default write pass, in which one thread writes each entry once without fsync.
    fn pass(&self, version: u64) -> Pass {
        Pass {
            threads: 1,
            count: self.order.entries,
            value_bytes: self.order.value_bytes,
            version,
            durability: Durability::Os,
            speed_min: self.order.speed_min as f64,
            time_min: self.order.row_time(),
        }
    }

    /// Makes all earlier writes durable by rewriting one existing entry with fsync.
    pub fn sync_by_write(&mut self) -> Result<()> {
        let mut value = vec![0; self.order.value_bytes];
        values::fill(0, VERSION_FILL, &mut value);
        self.engine()?.put(&key(0), &value, Durability::Fsync)
    }

    /// Overwrites every key in random order. Also reports the tail latency of puts and of concurrent gets while flushes
    /// and compactions run.
    pub(super) fn overwrite(&mut self, threads: u64) -> Result<Timing> {
        let (entries, in_parts) = (self.order.entries, self.order.waits);
        let shuffle = Shuffle::new(entries, SEED_OVERWRITE);
        let pass = Pass {
            threads,
            ..self.pass(VERSION_OVERWRITE)
        };
        let engine = self.engine()?;
        let (puts, is_over) = (Mutex::new(Vec::new()), AtomicBool::new(false));
        let time_some = |ops: u64, put: Put<'_, E>| {
            if !ops.is_multiple_of(TIMED_EVERY) {
                return Put::call(ops, put);
            }
            let ((), time) = stopwatch::time(in_parts, || Put::call(ops, put))?;
            puts.lock().map_err(|_| "a thread panicked")?.push(time);
            Ok(())
        };
        let (timing, gets) = std::thread::scope(|scope| {
            let gets = scope.spawn(|| pass.get_now_and_then(engine, &is_over, in_parts));
            let timing = pass.put_each(engine, |index| shuffle.at(index), time_some);
            is_over.store(true, Ordering::Relaxed);
            (timing, gets.join())
        });
        let gets = gets.map_err(|_| "the reader panicked")??;
        report_slowest("puts", puts.into_inner()?, in_parts);
        report_slowest("gets", gets, in_parts);
        timing
    }

    pub(super) fn delete(&mut self, threads: u64) -> Result<Timing> {
        let pass = Pass {
            threads,
            ..self.pass(VERSION_FILL)
        };
        let shuffle = Shuffle::new(pass.count, SEED_DELETE);
        self.is_loaded = false;
        let engine = self.engine()?;
        timed(threads, |thread| {
            pass.each(thread, |_, index| engine.delete(&key(shuffle.at(index))))
        })
    }

    /// Runs 50% reads and 50% overwrites on keys drawn from a Zipf distribution. The hot keys are scattered across the
    /// key space.
    pub(super) fn mixed(&mut self, threads: u64) -> Result<Timing> {
        let (entries, value_bytes) = (self.order.entries, self.order.value_bytes);
        let spread = Shuffle::new(entries, SEED_MIXED);
        let time = self.order.row_time();
        let zipf = Zipf::new(entries);
        let engine = self.engine()?;
        timed(threads, |thread| {
            let mut random = Random::new(SEED_MIXED * 100 + thread);
            let mut checker = Checker::new(value_bytes);
            let mut value = vec![0; value_bytes];
            let mut missing = 0;
            let ops = repeat(share(entries, threads, thread).count(), time, || {
                let number = spread.at(zipf.rank(&mut random));
                if random.next() & 1 == 0 {
                    let found = engine.get(&key(number), |value| checker.check(number, value))?;
                    missing += u64::from(!found);
                } else {
                    values::fill(number, VERSION_MIXED, &mut value);
                    engine.put(&key(number), &value, Durability::Os)?;
                }
                Ok(())
            })?;
            checker.accept(missing)?;
            Ok(ops)
        })
    }
}

/// The parameters of one write pass over the keys.
#[derive(Clone, Copy)]
struct Pass {
    threads: u64,
    count: u64,
    value_bytes: usize,
    version: u64,
    durability: Durability,
    /// The combined throughput of all threads, in entries per second, below which the pass is stopped early.
    speed_min: f64,
    time_min: Duration,
}

/// The arguments of a put that has been prepared but not yet executed.
struct Put<'a, E> {
    engine: &'a E,
    key: &'a [u8],
    value: &'a [u8],
    durability: Durability,
}

impl<E: Engine> Put<'_, E> {
    fn call(_ops: u64, put: Put<'_, E>) -> Result<()> {
        put.engine.put(put.key, put.value, put.durability)
    }
}

impl Pass {
    fn pace(&self) -> Pace {
        Pace::at_least(self.speed_min / self.threads as f64, self.time_min)
    }

    /// Calls `write` for each index assigned to `thread`, passing the number of writes done so far and the index. Stops
    /// early if the pass is too slow, and returns the number of writes.
    fn each(&self, thread: u64, mut write: impl FnMut(u64, u64) -> Result<()>) -> Result<u64> {
        let (pace, mut ops) = (self.pace(), 0);
        for index in share(self.count, self.threads, thread) {
            if !pace.goes_on(ops) {
                break;
            }
            write(ops, index)?;
            ops += 1;
        }
        Ok(ops)
    }

    fn put_each<E: Engine>(
        &self,
        engine: &E,
        number_at: impl Fn(u64) -> u64 + Sync,
        make: impl Fn(u64, Put<'_, E>) -> Result<()> + Sync,
    ) -> Result<Timing> {
        timed(self.threads, |thread| {
            let mut value = vec![0; self.value_bytes];
            self.each(thread, |ops, index| {
                let number = number_at(index);
                values::fill(number, self.version, &mut value);
                let put = Put {
                    engine,
                    key: &key(number),
                    value: &value,
                    durability: self.durability,
                };
                make(ops, put)
            })
        })
    }

    fn put_batches(
        &self,
        engine: &impl Engine,
        number_at: impl Fn(u64) -> u64 + Sync,
    ) -> Result<Timing> {
        timed(self.threads, |thread| {
            let (range, pace) = (share(self.count, self.threads, thread), self.pace());
            let mut batch = Batch::new(self.value_bytes);
            let mut next = range.start;
            while next < range.end && pace.is_kept(next - range.start) {
                let end = range.end.min(next + BATCH_ENTRIES);
                batch.clear();
                for number in (next..end).map(&number_at) {
                    values::fill(number, self.version, batch.add(key(number)));
                }
                engine.write(&batch)?;
                next = end;
            }
            Ok(next - range.start)
        })
    }

    /// Issues random gets, pausing after each, until `is_over` is set. Returns their latencies.
    fn get_now_and_then(
        &self,
        engine: &impl Engine,
        is_over: &AtomicBool,
        in_parts: bool,
    ) -> Result<Vec<Spent>> {
        let mut random = Random::new(SEED_BESIDE);
        let mut checker = Checker::new(self.value_bytes);
        let (mut times, mut missing) = (Vec::new(), 0);
        while !is_over.load(Ordering::Relaxed) {
            let number = random.below(self.count);
            let get = || engine.get(&key(number), |value| checker.check(number, value));
            let (found, time) = stopwatch::time(in_parts, get)?;
            times.push(time);
            missing += u64::from(!found);
            std::thread::sleep(GET_PAUSE);
        }
        checker.accept(missing)?;
        Ok(times)
    }
}
