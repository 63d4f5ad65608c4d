//! Background threads that run a store's flushes and compactions, with an optional rate limit.
//!
//! By default, one thread flushes and another compacts, so that a memtable flush never waits for a compaction.

use core::sync::atomic::{AtomicBool, Ordering};
use core::time::Duration;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::Instant;

use crate::storage::{JobKinds, Step, Store};
use crate::{Error, Result};

/// The number of input bytes that a thread processes per step. This is small enough that closing a store is quick, and
/// large enough that the overhead of resuming a job is negligible.
const STEP_BYTES: u64 = 4 << 20;
/// How often an idle thread polls for work that doesn't trigger a notification, such as expired values.
const LOOK_AGAIN: Duration = Duration::from_millis(250);
/// How long a thread waits after a failed step before retrying, for example until a full disk has space again.
const AFTER_FAILURE: Duration = Duration::from_millis(500);
/// The maximum number of threads in a pool.
pub const POOL_THREADS_MAX: usize = 64;

/// Options for the background thread pool.
#[derive(Clone, Copy, Debug)]
pub struct PoolOptions {
    /// The number of background threads. With 0, writers run flushes and compactions themselves. With two or more, one
    /// thread is dedicated to flushes.
    pub threads: usize,
    /// The compaction rate limit for all threads combined, in bytes per second. Flushes count toward the limit, but a
    /// dedicated flush thread is never throttled.
    pub bytes_per_second_max: Option<u64>,
}

impl Default for PoolOptions {
    fn default() -> Self {
        Self {
            threads: 2,
            bytes_per_second_max: None,
        }
    }
}

/// A pool of flush and compaction threads. Dropping it stops each thread after its current step.
#[derive(Debug)]
pub struct Pool {
    shared: Arc<PoolState>,
    threads: Vec<JoinHandle<()>>,
}

#[derive(Debug)]
struct PoolState {
    store: Arc<Store>,
    signal: Arc<Signal>,
    rate: Option<Mutex<ByteBudget>>,
}

/// Wakes sleeping threads. The store also holds a reference, and signals when there may be new work.
#[derive(Debug, Default)]
struct Signal {
    ended: AtomicBool,
    /// The number of times that new work has been signaled.
    announced: Mutex<u64>,
    wake: Condvar,
}

impl Signal {
    fn lock_generation(&self) -> MutexGuard<'_, u64> {
        self.announced
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn notify(&self) {
        *self.lock_generation() += 1;
        self.wake.notify_all();
    }

    fn is_shut_down(&self) -> bool {
        self.ended.load(Ordering::Acquire)
    }

    /// Sleeps for up to `span`. Wakes early if the pool shuts down or, if `seen` is given, when the signal count
    /// differs from `seen`.
    fn wait(&self, span: Duration, seen: Option<u64>) {
        let announced = self.lock_generation();
        if span.is_zero() || self.is_shut_down() || seen.is_some_and(|seen| seen != *announced) {
            return;
        }
        let still = |announced: &mut u64| {
            !self.is_shut_down() && seen.is_none_or(|seen| seen == *announced)
        };
        drop(
            self.wake
                .wait_timeout_while(announced, span, still)
                .unwrap_or_else(PoisonError::into_inner),
        );
    }
}

/// A token bucket for the rate limit. One step may overdraw it, and the next step waits until the debt is repaid.
#[derive(Debug)]
struct ByteBudget {
    per_second: u64,
    /// The time at which the bucket is no longer overdrawn.
    ready_at: Instant,
}

impl ByteBudget {
    /// Charges `bytes` against the rate limit.
    fn spend(&mut self, bytes: u64, now: Instant) {
        let takes = Duration::from_secs_f64(bytes as f64 / self.per_second as f64);
        self.ready_at = self.ready_at.max(now) + takes;
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "the driver supplies real time to the engine"
)]
fn now() -> Instant {
    Instant::now()
}

impl Pool {
    /// Starts the threads that run flushes and compactions for `store`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] for more than [`POOL_THREADS_MAX`] threads, for a rate limit of zero, or if
    /// the operating system can't start a thread.
    pub fn start(store: &Arc<Store>, options: PoolOptions) -> Result<Self> {
        if options.threads > POOL_THREADS_MAX || options.bytes_per_second_max == Some(0) {
            return Err(Error::invalid(format!(
                "a pool can have up to {POOL_THREADS_MAX} threads and needs a rate of at least 1 byte per second"
            )));
        }
        let shared = Arc::new(PoolState {
            store: Arc::clone(store),
            signal: Arc::new(Signal::default()),
            rate: options.bytes_per_second_max.map(|per_second| {
                Mutex::new(ByteBudget {
                    per_second,
                    ready_at: now(),
                })
            }),
        });
        let signal = Arc::clone(&shared.signal);
        store.set_work_listener(Box::new(move || signal.notify()))?;
        let mut pool = Self {
            shared,
            threads: Vec::new(),
        };
        for number in 0..options.threads {
            let shared = Arc::clone(&pool.shared);
            let duty = match (options.threads, number) {
                (1, _) => JobKinds::All,
                (_, 0) => JobKinds::Flushes,
                _ => JobKinds::Merges,
            };
            let thread = std::thread::Builder::new()
                .name(format!("kvorum-{number}"))
                .spawn(move || shared.run_worker(duty))
                .map_err(|why| {
                    Error::invalid(format!("cannot start a thread for the pool: {why}"))
                })?;
            pool.threads.push(thread);
        }
        Ok(pool)
    }
}

impl PoolState {
    fn run_worker(&self, duty: JobKinds) {
        while !self.signal.is_shut_down() {
            let seen = *self.signal.lock_generation();
            match self.store.run_maintenance_step(duty, STEP_BYTES) {
                Ok(Step::Worked { bytes }) => self.throttle(bytes, duty),
                Ok(Step::Idle | Step::Busy) => self.signal.wait(LOOK_AGAIN, Some(seen)),
                Err(_) => self.signal.wait(AFTER_FAILURE, None),
            }
        }
    }

    fn throttle(&self, bytes: u64, duty: JobKinds) {
        let Some(rate) = &self.rate else { return };
        let wait = {
            let mut tokens = rate.lock().unwrap_or_else(PoisonError::into_inner);
            let now = now();
            tokens.spend(bytes, now);
            tokens.ready_at.saturating_duration_since(now)
        };
        if duty != JobKinds::Flushes {
            self.signal.wait(wait, None);
        }
    }
}

impl Drop for Pool {
    fn drop(&mut self) {
        self.shared.signal.ended.store(true, Ordering::Release);
        self.shared.signal.notify();
        for thread in self.threads.drain(..) {
            // Ignore the result: if the thread panicked, the panic has already been reported.
            let _ = thread.join();
        }
    }
}
