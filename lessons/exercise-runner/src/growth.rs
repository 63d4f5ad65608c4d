//! Checks a task's time complexity by timing the same calls on a small object and on a large one.
//!
//! The verdict depends on the ratio of the two times, so the machine's speed cancels out. The timer runs next to the
//! learner's code, and counts CPU time where the platform has it. The two objects take turns, and only the fastest
//! samples count, which discards garbage collection, JIT warm-up and interference from other programs.

mod workload;

use std::path::Path;

pub(crate) use self::workload::{GrowthTest, LoopArgument, LoopCall, loop_call};
use super::call;
use super::check::{Trial, locked};
use super::error::ExerciseError;
use super::failure::{Failure, Happened};
use super::form::{Adapters, Layer, Step};
use super::harness::Raised;
use super::value::Value;

/// The number of rounds that fill the small object.
const SMALL_ROUNDS: u64 = 100;
/// The number of rounds that fill the large object.
const LARGE_ROUNDS: u64 = 100_000;
/// How many times slower the calls may be on the large object. Logarithmic work and cache misses cost a factor of 2 to
/// 5, and linear work costs a factor of up to 1,000.
const RATIO_MAX: f64 = 20.0;
/// The allowed ratio when the large object could only be filled partway, which hides some of the growth.
const PARTIAL_RATIO_MAX: f64 = 10.0;
/// The floor for the measured time of a call on the small object. Without it, a few cache misses would dominate the
/// ratio for very fast calls.
const CALL_NS_MIN: f64 = 100.0;
/// The time limit for filling an object. A solution that is too slow to finish is timed at the size that it reached.
const FILL_NS_MAX: u64 = 1_500_000_000;
/// While an object is being filled, the batch size doubles until one batch takes this long.
const FILL_BATCH_NS: u64 = 30_000_000;
/// Timed batches double in size until one takes this long. Some browsers round their clock to 1 ms.
const SAMPLE_NS: u64 = 3_000_000;
/// The minimum duration at which a batch shorter than `SAMPLE_NS` still counts toward a sample. Early batches matter
/// because the timed calls may make the small object grow.
const SAMPLE_NS_MIN: u64 = 200_000;
/// The maximum number of rounds in a batch, which bounds the memory for its arguments.
const BATCH_ROUNDS_MAX: u64 = 16_384;
/// The number of samples of each object before a solution can pass.
const SAMPLES_MIN: u32 = 3;
/// The number of samples of the large object that must be within the limit. A virtual machine's CPU clock can report too
/// little time, so one sample isn't enough.
const FAST_SAMPLES_MIN: usize = 2;
/// The number of times that a solution must pass if the large object could only be filled partway. A single machine
/// stall can leave the object too small to reveal linear work.
const PARTIAL_PASSES_MIN: u32 = 2;
/// The number of samples of each object before a solution fails.
const SAMPLES_MAX: u32 = 12;

pub(crate) const TIMERS: Adapters = Adapters {
    python: include_str!("growth/timer.py"),
    java: include_str!("growth/Adapter.java"),
};

/// The ways in which timing can end early.
enum TimingError {
    Learner(Raised),
    Harness(ExerciseError),
}

/// One of the learner's objects, with its samples so far.
struct TimedObject<'a, 't> {
    trial: &'a Trial<'t>,
    test: &'a GrowthTest,
    /// The value of `n` in the workload. It is also the object's number in the harness.
    target: u64,
    /// The number of rounds that filled the object.
    size: u64,
    next_round: u64,
    batch_rounds: u64,
    /// The time per round in each sample, in ascending order.
    round_ns: Vec<f64>,
}

impl<'a, 't> TimedObject<'a, 't> {
    fn filled(
        trial: &'a Trial<'t>,
        test: &'a GrowthTest,
        target: u64,
    ) -> Result<Self, TimingError> {
        let mut object = Self {
            trial,
            test,
            target,
            size: target,
            next_round: 0,
            batch_rounds: 1,
            round_ns: Vec::new(),
        };
        let class = trial.exercise.card.class.as_deref();
        let new = test.new.iter().map(|argument| argument.encoded(target));
        object.call(call!("new", class, Vec::from_iter(new)))?;
        object.run(&test.first, 1)?;
        object.next_round = 0;
        let limit_ns = FILL_NS_MAX * u64::from(locked(trial.harness).slowdown());
        let (mut rounds, mut spent_ns) = (1, 0);
        while object.next_round < target && spent_ns < limit_ns {
            let batch_ns = object.run(&test.fill, rounds.min(target - object.next_round))?;
            spent_ns += batch_ns;
            if batch_ns < FILL_BATCH_NS {
                rounds = BATCH_ROUNDS_MAX.min(2 * rounds);
            }
        }
        object.size = object.next_round;
        Ok(object)
    }

    /// Times one batch that is long enough to measure.
    fn sample(&mut self) -> Result<(), TimingError> {
        let mut round_ns = f64::INFINITY;
        loop {
            let batch_ns = self.run(&self.test.timed, self.batch_rounds)?;
            let is_last = batch_ns >= SAMPLE_NS || self.batch_rounds == BATCH_ROUNDS_MAX;
            if is_last || batch_ns >= SAMPLE_NS_MIN {
                round_ns = round_ns.min(batch_ns as f64 / self.batch_rounds as f64);
            }
            if is_last {
                self.round_ns.push(round_ns);
                self.round_ns.sort_by(f64::total_cmp);
                return Ok(());
            }
            self.batch_rounds *= 2;
        }
    }

    /// Runs the next `rounds` rounds of `calls`, and returns their duration in nanoseconds.
    fn run(&mut self, calls: &[LoopCall], rounds: u64) -> Result<u64, TimingError> {
        let language = self.trial.language;
        let calls = calls.iter().map(|call| call.encoded(self.target, language));
        let calls = Vec::from_iter(calls);
        let spent = self.call(call!("run", calls, self.next_round, rounds, self.size))?;
        self.next_round += rounds;
        Ok(spent.int().unwrap_or(0) as u64)
    }

    fn call(&self, step: Step) -> Result<Value, TimingError> {
        let reply = locked(self.trial.harness).call(&step, self.target);
        let reply = reply.map_err(TimingError::Harness)?;
        reply.answer.map_err(TimingError::Learner)
    }
}

/// Runs the exercise's growth tests, and returns the first failure. This replaces the adapter in the harness, so it
/// must be the last layer.
pub(crate) fn check_growth(
    trial: &mut Trial<'_>,
    file: &Path,
) -> Result<Option<Failure>, ExerciseError> {
    let tests = (trial.exercise.growth)();
    if !tests.is_empty()
        && let Some(failure) = trial.load_with(file, Some(TIMERS))?
    {
        return Ok(Some(failure));
    }
    for test in &tests {
        (trial.tell)(test.name);
        trial.tried(test.name, Layer::Growth, 1);
        let (happened, line) = match compare(trial, test) {
            Ok(None) => continue,
            Ok(Some(why)) => (Happened::TooSlow(trial.language.told(&why)), None),
            Err(TimingError::Learner(raised)) => trial.told(raised),
            Err(TimingError::Harness(error)) => return Err(error),
        };
        return Ok(Some(Failure {
            layer: Layer::Growth,
            test: test.name.to_owned(),
            file: trial.file(),
            line,
            method: test.methods(trial.language),
            happened,
            program: test.program(&trial.exercise.card, trial.language),
            run: None,
            printed: String::new(),
            more: 0,
        }));
    }
    Ok(None)
}

/// Returns an explanation if the timed calls are too slow on the large object.
fn compare(trial: &Trial<'_>, test: &GrowthTest) -> Result<Option<String>, TimingError> {
    for _ in 0..PARTIAL_PASSES_MIN {
        let mut small = TimedObject::filled(trial, test, SMALL_ROUNDS)?;
        let mut large = TimedObject::filled(trial, test, LARGE_ROUNDS)?;
        let why = compare_filled(&mut small, &mut large)?;
        if why.is_some() || large.size == LARGE_ROUNDS {
            return Ok(why);
        }
    }
    Ok(None)
}

fn compare_filled(
    small: &mut TimedObject<'_, '_>,
    large: &mut TimedObject<'_, '_>,
) -> Result<Option<String>, TimingError> {
    let test = large.test;
    let round_ns_min = CALL_NS_MIN * test.timed.len() as f64;
    let ratio_max = match large.size {
        LARGE_ROUNDS => RATIO_MAX,
        _ => PARTIAL_RATIO_MAX,
    };
    for samples in 1..=SAMPLES_MAX {
        small.sample()?;
        large.sample()?;
        let limit_ns = ratio_max * small.round_ns[0].max(round_ns_min);
        if samples >= SAMPLES_MIN && large.round_ns[FAST_SAMPLES_MIN - 1] <= limit_ns {
            return Ok(None);
        }
    }
    Ok(Some(format!(
        "Your results are correct, but the check \"{}\" failed. One round of the timed loop took {:.2} microseconds \
         at size {}, and {:.2} microseconds at size {}. The limit is a factor of {ratio_max}. {}",
        test.name,
        small.round_ns[0] / 1e3,
        small.size,
        large.round_ns[FAST_SAMPLES_MIN - 1] / 1e3,
        large.size,
        test.advice
    )))
}
