//! Time: of threads that begin together, from the first's start to the last's end, and when a row has had enough.

use std::ops::Range;
use std::sync::Barrier;
use std::time::{Duration, Instant};

use crate::engine::Result;

/// How much was done in how long.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    pub ops: u64,
    pub seconds: f64,
}

/// Runs `work` on every thread; it returns how many operations it did.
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

/// The part of `0..total` that falls to one of the threads.
pub const fn share(total: u64, threads: u64, thread: u64) -> Range<u64> {
    total * thread / threads..total * (thread + 1) / threads
}

/// Says when a row has gone on long enough.
#[derive(Clone, Copy)]
pub struct Pace {
    start: Instant,
    /// Until then it goes on in any case.
    time: Duration,
    /// From then on, as long as it keeps up this many operations a second.
    speed_min: f64,
}

impl Pace {
    /// The clock is read once in so many operations.
    const LOOK_EVERY: u64 = 64;

    /// Ends after `time`.
    pub fn until(time: Duration) -> Self {
        Self::at_least(f64::INFINITY, time)
    }

    /// Ends once fewer than `speed_min` operations a second were done, but not before `time`.
    pub fn at_least(speed_min: f64, time: Duration) -> Self {
        Self {
            start: Instant::now(),
            time,
            speed_min,
        }
    }

    /// Whether to go on, with so many operations done.
    pub fn goes_on(&self, ops: u64) -> bool {
        ops == 0 || !ops.is_multiple_of(Self::LOOK_EVERY) || self.is_kept(ops)
    }

    /// The same, with a look at the clock in any case.
    pub fn is_kept(&self, ops: u64) -> bool {
        let elapsed = self.start.elapsed();
        elapsed < self.time || ops as f64 >= self.speed_min * elapsed.as_secs_f64()
    }
}
