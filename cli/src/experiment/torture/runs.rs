//! Runs seeds on several threads. Results are delivered in seed order, so the first failure doesn't depend on the
//! number of threads.

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::catch_unwind;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use kvorum::script::torture::{Failure, Plan};

use super::modes::ScenarioFamily;
use super::summary::SeedReport;
use crate::console::interrupt::Interrupt;
use crate::exit::Stop;

/// A seed that is a multiple of this number runs twice, to check that both runs produce the same trace.
const TWICE_EVERY: u64 = 10;
/// How many seeds the workers may run ahead of the oldest undelivered result. This limits the number of buffered
/// results.
const AHEAD_MAX: u64 = 256;
/// The interval between checks for Ctrl-C while waiting for a result.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// The overall result of running a range of seeds.
#[derive(Debug)]
pub enum RunsEnded {
    /// Every seed passed.
    Held,
    /// A run violated a guarantee.
    Broken(Failure),
    /// A seed was nondeterministic. Contains the seed and its two trace hashes.
    Differs(u64, String, String),
    /// A run panicked. Contains the seed and the panic message.
    Panicked(u64, String),
    /// The user pressed Ctrl-C.
    Interrupted,
}

/// The result of running one seed.
#[derive(Debug)]
enum SeedOutcome {
    /// The run completed. Contains its report, and the trace hash of the second run if the seed ran twice.
    Whole(Box<SeedReport>, Option<String>),
    Panicked(String),
    Refused(kvorum::Error),
}

/// Runs a range of seeds on worker threads and delivers the results in seed order.
#[derive(Debug)]
pub struct Runs {
    shared: Arc<Shared>,
    threads: usize,
}

/// The state shared between the threads. A "place" is a zero-based index into the seed range, so its seed is `first +
/// place`.
#[derive(Debug)]
struct Shared {
    plan: Plan,
    family: ScenarioFamily,
    first: u64,
    count: u64,
    /// The index of the next seed that no worker has claimed.
    next: AtomicU64,
    /// Set when no more results are needed, which tells the workers to exit.
    over: AtomicBool,
    /// The index of the next seed whose result is to be delivered.
    turn: Mutex<u64>,
    turned: Condvar,
}

impl Runs {
    /// Prepares to run `count` consecutive seeds, starting at `first`.
    pub(super) fn new(
        first: u64,
        count: u64,
        plan: Plan,
        family: ScenarioFamily,
        threads: usize,
    ) -> Self {
        Self {
            shared: Arc::new(Shared {
                plan,
                family,
                first,
                count,
                next: AtomicU64::new(0),
                over: AtomicBool::new(false),
                turn: Mutex::new(0),
                turned: Condvar::new(),
            }),
            threads,
        }
    }

    /// Runs the seeds up to the first failure, and passes each run's report to `take`. Runs that are still in
    /// progress at that point finish in the background without delaying the return.
    ///
    /// # Errors
    /// Returns any error from `take`, an error if the plan is invalid, or [`Stop::Environment`] if a thread can't be
    /// started.
    pub fn run_each_seed(
        self,
        interrupt: &Interrupt,
        take: impl FnMut(&SeedReport) -> Result<(), Stop>,
    ) -> Result<RunsEnded, Stop> {
        let (sender, receiver) = channel();
        let threads = u64::try_from(self.threads)
            .unwrap_or(u64::MAX)
            .min(self.shared.count);
        let started = (0..threads).try_for_each(|_| {
            let (shared, sender) = (Arc::clone(&self.shared), sender.clone());
            let thread = std::thread::Builder::new().name("torture".to_owned());
            thread.spawn(move || shared.run_worker(&sender)).map(drop)
        });
        drop(sender);
        let ended = match started {
            Ok(()) => self.shared.deliver_in_order(&receiver, interrupt, take),
            Err(error) => Err(Stop::Environment(format!(
                "cannot start a thread: {error}; try a lower --threads value"
            ))),
        };
        self.shared.stop();
        ended
    }
}

impl Shared {
    /// A worker thread's main loop. Claims and runs seeds until none are left or no more results are needed.
    fn run_worker(&self, sender: &Sender<(u64, SeedOutcome)>) {
        loop {
            let place = self.next.fetch_add(1, Ordering::Relaxed);
            if place >= self.count || !self.wait_for_capacity(place) {
                return;
            }
            let seed = self.first + place;
            let ran = catch_unwind(|| run_seed(&self.family, seed, &self.plan))
                .unwrap_or_else(|panic| SeedOutcome::Panicked(panic_message(&*panic)));
            if sender.send((place, ran)).is_err() {
                return;
            }
        }
    }

    /// Blocks until `place` is less than `AHEAD_MAX` ahead of the next result to deliver. Returns `false` if no more
    /// results are needed.
    fn wait_for_capacity(&self, place: u64) -> bool {
        let far = |turn: &mut u64| place - *turn >= AHEAD_MAX && !self.over.load(Ordering::Relaxed);
        drop(self.turned.wait_while(self.lock_next_index(), far));
        !self.over.load(Ordering::Relaxed)
    }

    fn lock_next_index(&self) -> MutexGuard<'_, u64> {
        // No code panics while holding this lock, so poisoning can be ignored.
        self.turn.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn stop(&self) {
        let turn = self.lock_next_index();
        self.over.store(true, Ordering::Relaxed);
        drop(turn);
        self.turned.notify_all();
    }

    /// Receives results as the workers finish, and passes them to `take` in seed order.
    fn deliver_in_order(
        &self,
        receiver: &Receiver<(u64, SeedOutcome)>,
        interrupt: &Interrupt,
        mut take: impl FnMut(&SeedReport) -> Result<(), Stop>,
    ) -> Result<RunsEnded, Stop> {
        let mut waiting: BTreeMap<u64, SeedOutcome> = BTreeMap::new();
        let mut turn = 0;
        while turn < self.count {
            if interrupt.is_triggered() {
                return Ok(RunsEnded::Interrupted);
            }
            match receiver.recv_timeout(LOOK_EVERY) {
                Ok((place, ran)) => drop(waiting.insert(place, ran)),
                Err(RecvTimeoutError::Timeout) => continue,
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(Stop::Environment(
                        "a worker thread exited unexpectedly".to_owned(),
                    ));
                }
            }
            while let Some(ran) = waiting.remove(&turn) {
                let ended = handle_seed_result(self.first + turn, ran, &mut take)?;
                if !matches!(ended, RunsEnded::Held) {
                    return Ok(ended);
                }
                turn += 1;
                *self.lock_next_index() = turn;
                self.turned.notify_all();
            }
        }
        Ok(RunsEnded::Held)
    }
}

/// Runs one seed. If the run passes and the seed is a multiple of `TWICE_EVERY`, runs it again to check determinism.
fn run_seed(family: &ScenarioFamily, seed: u64, plan: &Plan) -> SeedOutcome {
    let report = match family.run_seed(seed, plan) {
        Ok(report) => Box::new(report),
        Err(error) => return SeedOutcome::Refused(error),
    };
    if !seed.is_multiple_of(TWICE_EVERY) || report.outcomes.failure.is_some() {
        return SeedOutcome::Whole(report, None);
    }
    match family.run_seed(seed, plan) {
        Ok(second) => SeedOutcome::Whole(report, Some(second.outcomes.trace_hash)),
        Err(error) => SeedOutcome::Refused(error),
    }
}

/// Extracts the message from a panic payload.
fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
    text.unwrap_or("no message").to_owned()
}

fn handle_seed_result(
    seed: u64,
    ran: SeedOutcome,
    take: &mut impl FnMut(&SeedReport) -> Result<(), Stop>,
) -> Result<RunsEnded, Stop> {
    let (mut report, second) = match ran {
        SeedOutcome::Whole(report, second) => (report, second),
        SeedOutcome::Panicked(message) => return Ok(RunsEnded::Panicked(seed, message)),
        SeedOutcome::Refused(error) => return Err(error.into()),
    };
    take(&report)?;
    if let Some(failure) = report.outcomes.failure.take() {
        return Ok(RunsEnded::Broken(failure));
    }
    Ok(match second {
        Some(second) if second != report.outcomes.trace_hash => {
            RunsEnded::Differs(seed, report.outcomes.trace_hash, second)
        }
        _ => RunsEnded::Held,
    })
}

#[cfg(test)]
mod tests {
    use super::{AHEAD_MAX, Runs, RunsEnded, ScenarioFamily};
    use crate::console::interrupt::Interrupt;
    use crate::exit::Stop;
    use kvorum::script::torture::Plan;

    const SHORT: Plan = Plan {
        nodes: 3,
        steps: 3,
        mutant: None,
    };

    fn hashes(first: u64, count: u64, threads: usize) -> Vec<String> {
        let mut hashes = Vec::new();
        let ended = Runs::new(first, count, SHORT, ScenarioFamily::Store(None), threads)
            .run_each_seed(&Interrupt::default(), |report| {
                hashes.push(report.outcomes.trace_hash.clone());
                Ok(())
            });
        assert!(matches!(ended, Ok(RunsEnded::Held)), "{ended:?}");
        hashes
    }

    #[test]
    fn results_arrive_in_seed_order_regardless_of_thread_count() {
        let by_one = hashes(1, 40, 1);
        assert_eq!(by_one.len(), 40);
        assert_eq!(hashes(1, 40, 5), by_one);
    }

    #[test]
    fn all_seeds_run_when_their_count_exceeds_the_lookahead_limit() {
        let count = AHEAD_MAX + 20;
        assert_eq!(hashes(1, count, 3).len() as u64, count);
    }

    #[test]
    fn the_maximum_seed_runs() {
        assert_eq!(hashes(u64::MAX, 1, 2).len(), 1);
    }

    #[test]
    fn a_consumer_error_stops_the_runs() {
        let mut taken = 0;
        let ended = Runs::new(1, u64::MAX / 2, SHORT, ScenarioFamily::Store(None), 2)
            .run_each_seed(&Interrupt::default(), |_| {
                taken += 1;
                Err(Stop::ReaderGone)
            });
        assert!(matches!(ended, Err(Stop::ReaderGone)), "{ended:?}");
        assert_eq!(taken, 1);
    }
}
