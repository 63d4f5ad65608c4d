//! Times a workload across threads, from the first thread's start to the last thread's end, and decides when a workload
//! should stop.

use std::ops::Range;
use std::sync::Barrier;
use std::time::{Duration, Instant};

use crate::engine::Result;

/// The number of operations that a workload completed, and the elapsed time.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    pub ops: u64,
    pub seconds: f64,
}

/// Runs `work` concurrently on `threads` threads and times them together. `work` takes the thread index and returns the
/// number of operations it completed.
pub fn timed(threads: u64, work: impl Fn(u64) -> Result<u64> + Sync) -> Result<Timing> {
    let barrier = Barrier::new(threads as usize);
    let run = |thread| {
        barrier.wait();
        let start = Instant::now();
        let ops = work(thread)?;
        Ok((ops, start, Instant::now()))
    };
    let run = &run;
    let done = std::thread::scope(|scope| {
        let handles: Vec<_> = (0..threads)
            .map(|thread| scope.spawn(move || run(thread)))
            .collect();
        handles
            .into_iter()
            .map(|handle| {
                handle
                    .join()
                    .unwrap_or_else(|_| Err("a thread of the benchmark panicked".into()))
            })
            .collect::<Result<Vec<(u64, Instant, Instant)>>>()
    })?;
    let start = done.iter().map(|&(_, start, _)| start).min();
    let end = done.iter().map(|&(_, _, end)| end).max();
    Ok(Timing {
        ops: done.iter().map(|&(ops, _, _)| ops).sum(),
        seconds: start
            .zip(end)
            .map_or(0.0, |(start, end)| (end - start).as_secs_f64()),
    })
}

/// Splits `0..total` evenly among `threads` threads and returns the range for thread number `thread`.
pub const fn share(total: u64, threads: u64, thread: u64) -> Range<u64> {
    total * thread / threads..total * (thread + 1) / threads
}

/// Decides when to stop a workload, based on the elapsed time and the throughput so far.
#[derive(Clone, Copy)]
pub struct Pace {
    start: Instant,
    /// The minimum run time. The workload is never stopped before this has elapsed.
    time: Duration,
    /// The throughput, in operations per second, that the workload must sustain to continue after `time`.
    speed_min: f64,
}

impl Pace {
    /// The number of operations between clock reads.
    const LOOK_EVERY: u64 = 64;

    /// Creates a limit that stops the workload after `time`.
    pub fn until(time: Duration) -> Self {
        Self::at_least(f64::INFINITY, time)
    }

    /// Creates a limit that stops the workload when its throughput falls below `speed_min` operations per second, but
    /// not before `time` has elapsed.
    pub fn at_least(speed_min: f64, time: Duration) -> Self {
        Self {
            start: Instant::now(),
            time,
            speed_min,
        }
    }

    /// Returns whether the workload should continue after `ops` operations. Reads the clock only once per `LOOK_EVERY`
    /// operations.
    pub fn goes_on(&self, ops: u64) -> bool {
        ops == 0 || !ops.is_multiple_of(Self::LOOK_EVERY) || self.is_kept(ops)
    }

    /// Reads the clock and returns whether the workload should continue after `ops` operations.
    pub fn is_kept(&self, ops: u64) -> bool {
        let elapsed = self.start.elapsed();
        elapsed < self.time || ops as f64 >= self.speed_min * elapsed.as_secs_f64()
    }
}
