//! Decides how long a check searches, and lets a caller stop it. Kvorum aborts on panic, so a canceled search has to
//! return by itself.

use core::cell::RefCell;
use core::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, LazyLock};

use crate::verdict::RefutingRun;

/// The usual and the highest number of random runs for one claim.
pub const RANDOM_RUNS: u32 = 750;
const RANDOM_RUNS_MAX: u32 = 1_000_000;
const VARIABLE: &str = "KVORUM_RANDOM_RUNS";

static BUDGET: LazyLock<AtomicU32> =
    LazyLock::new(|| read_variable().unwrap_or(RANDOM_RUNS).into());

thread_local! {
    static FLAG: RefCell<Option<Arc<AtomicBool>>> = const { RefCell::new(None) };
}

#[derive(Clone, Debug, PartialEq)]
pub enum CheckEffort {
    /// Repeats only the run that refuted a similar design, to see quickly whether a change helps.
    Replay(RefutingRun),
    /// Runs only the short sweep of a claim, or the story of a store's requirement, and looks for no fix. A failure is final,
    /// but a pass isn't.
    WithoutRandomRuns,
    Full {
        runs: u32,
        seed: u64,
    },
}

impl CheckEffort {
    /// Returns whether a check with this effort makes its load runs.
    #[must_use]
    pub fn includes_load(&self) -> bool {
        !matches!(self, Self::Replay(run) if *run != RefutingRun::Load)
    }
}

/// The default is the full search, with the number of random runs that is set for the process.
impl Default for CheckEffort {
    fn default() -> Self {
        Self::Full {
            runs: BUDGET.load(Ordering::Relaxed),
            seed: 0,
        }
    }
}

fn read_variable() -> Result<u32, String> {
    let Some(text) = std::env::var_os(VARIABLE).filter(|it| !it.is_empty()) else {
        return Ok(RANDOM_RUNS);
    };
    let runs = text.to_str().and_then(|it| it.trim().parse().ok());
    let valid = runs.filter(|it| (1..=RANDOM_RUNS_MAX).contains(it));
    let advice = format!("set it to a whole number from 1 to {RANDOM_RUNS_MAX}, or unset it");
    valid.ok_or_else(|| format!("{VARIABLE} is {text:?}; {advice}"))
}

pub fn check_random_runs_variable() -> Result<(), String> {
    read_variable().map(drop)
}

/// Sets the number of random runs for the whole process, which a page can't do with the variable.
pub fn set_random_runs(count: u32) {
    BUDGET.store(count.clamp(1, RANDOM_RUNS_MAX), Ordering::Relaxed);
}

/// Runs `work`, whose searches end early once `flag` is set. It then returns `None`, because a search that was cut
/// short has no verdict.
pub fn run_cancelable<T>(flag: &Arc<AtomicBool>, work: impl FnOnce() -> T) -> Option<T> {
    let outer = FLAG.replace(Some(Arc::clone(flag)));
    let result = work();
    FLAG.set(outer);
    (!flag.load(Ordering::Relaxed)).then_some(result)
}

/// Returns whether the result of this thread's work will be discarded.
#[must_use]
pub fn is_canceled() -> bool {
    FLAG.with_borrow(|flag| flag.as_ref().is_some_and(|it| it.load(Ordering::Relaxed)))
}
