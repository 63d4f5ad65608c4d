//! Runs the loops of a growth test on the learner's objects, and measures the time per round.

use super::{GrowthTest, LARGE_ROUNDS, LoopCall, SMALL_ROUNDS};
use crate::call;
use crate::check::{CheckRunner, lock_harness};
use crate::error::ExerciseError;
use crate::form::Step;
use crate::harness::Raised;
use crate::value::Value;

/// The duration of a sample. Some browsers round their clock to 1 ms.
const SAMPLE_NS: u64 = 3_000_000;
/// The duration of a sample after `SLOW_SAMPLES_MAX` slow ones. A browser can't measure CPU time, so on a busy machine,
/// only a sample that fits in one time slice is accurate.
const SHORT_SAMPLE_NS: u64 = 1_000_000;
const SLOW_SAMPLES_MAX: usize = 4;
/// The maximum number of rounds in a batch, which bounds the memory for its arguments.
const BATCH_ROUNDS_MAX: u64 = 4_096;
/// The number of small objects in a sample, if the clock is precise enough to time each one.
const SMALL_OBJECTS_MIN: usize = 6;
/// The maximum number of small objects in a sample, with a coarse clock.
const SMALL_OBJECTS_MAX: usize = 120;
/// The number of rounds in which the adapter counts work, or watches for a shifting array.
pub(super) const WATCHED_ROUNDS: u64 = 16;
/// The number of rounds in which each call is timed separately, after a failure.
const PROFILED_ROUNDS: usize = 5;

/// The ways in which timing can end early.
pub(super) enum TimingError {
    Learner(Raised),
    Harness(ExerciseError),
    /// The call at this index of the test's `expected` returned this value.
    WrongResult(usize, Value),
}

/// The progress of one growth test. In the harness, each object's number is its size.
pub(super) struct GrowthSampler<'a, 't> {
    runner: &'a CheckRunner<'t>,
    test: &'a GrowthTest,
    /// The calls that a failure is attributed to.
    pub(super) latest_calls: &'a [LoopCall],
    /// The number of rounds that the large object has run.
    pub(super) next_round: u64,
    batch_rounds: u64,
}

impl<'a, 't> GrowthSampler<'a, 't> {
    pub(super) fn new(runner: &'a CheckRunner<'t>, test: &'a GrowthTest) -> Self {
        Self {
            runner,
            test,
            latest_calls: &test.timed,
            next_round: 0,
            batch_rounds: 1,
        }
    }

    /// Returns the nanoseconds per round of the filling loop and of the timed loop, on small objects. Each object is
    /// used only once, because the timed calls may make it grow.
    pub(super) fn sample_small_object_ns(&self) -> Result<[f64; 2], TimingError> {
        let size = SMALL_ROUNDS;
        let [new, first] = self.creation_steps(size);
        let fill = self.loop_step("run", &self.test.fill, 0, size, size);
        let timed = self.loop_step("run", &self.test.timed, size, size, size);
        let steps = vec![[new, first, fill, timed]; SMALL_OBJECTS_MIN].concat();
        let mut loops_ns = [Vec::new(), Vec::new()];
        loop {
            for results in self.run_measurement_steps(&steps)?.chunks_exact(4) {
                loops_ns[0].push(results[2]);
                loops_ns[1].push(results[3]);
            }
            if let [Some(fill_ns), Some(timed_ns)] = loops_ns
                .each_ref()
                .map(|all| estimate_loop_duration_ns(all))
            {
                return Ok([fill_ns, timed_ns].map(|ns| ns / size as f64));
            }
        }
    }

    pub(super) fn create_large_object(&self) -> Result<(), TimingError> {
        self.run_measurement_steps(&self.creation_steps(LARGE_ROUNDS))
            .map(drop)
    }

    pub(super) fn check_results(&self) -> Result<(), TimingError> {
        for (at, (step, expected)) in self.test.expected.iter().enumerate() {
            let reply = lock_harness(self.runner.harness).call(step, LARGE_ROUNDS);
            let answer = reply.map_err(TimingError::Harness)?.answer;
            let answer = answer.map_err(TimingError::Learner)?;
            if !expected.is_met_by(&answer) {
                return Err(TimingError::WrongResult(at, answer));
            }
        }
        Ok(())
    }

    /// Narrows `latest_calls` to one call, if it takes more than three quarters of the time.
    pub(super) fn narrow_to_slowest_call(&mut self) -> Result<(), TimingError> {
        let calls = self.latest_calls;
        let mut fastest_ns = vec![u64::MAX; calls.len()];
        for round in (self.next_round..).take(PROFILED_ROUNDS) {
            let steps = calls
                .chunks(1)
                .map(|call| self.loop_step("run", call, round, 1, LARGE_ROUNDS));
            for (fastest, ns) in fastest_ns
                .iter_mut()
                .zip(self.run_measurement_steps(&Vec::from_iter(steps))?)
            {
                *fastest = ns.min(*fastest);
            }
        }
        let total_ns: u64 = fastest_ns.iter().sum();
        if let Some(at) = fastest_ns.iter().position(|ns| 4 * ns > 3 * total_ns) {
            self.latest_calls = &calls[at..=at];
        }
        Ok(())
    }

    /// Runs `calls` on the large object for one sample, or up to the round `end`. Returns the nanoseconds per round.
    pub(super) fn sample_large_object_ns(
        &mut self,
        calls: &'a [LoopCall],
        end: u64,
        slow_samples: usize,
    ) -> Result<f64, TimingError> {
        let mut sample_ns = SAMPLE_NS;
        if slow_samples >= SLOW_SAMPLES_MAX {
            (sample_ns, self.batch_rounds) = (SHORT_SAMPLE_NS, 1);
        }
        let (start, mut spent_ns) = (self.next_round, 0);
        let end = end.min(start + BATCH_ROUNDS_MAX);
        while spent_ns < sample_ns && self.next_round < end {
            let batch_ns =
                self.time_large_object_rounds(calls, self.batch_rounds.min(end - self.next_round))?;
            spent_ns += batch_ns;
            if batch_ns < SAMPLE_NS {
                self.batch_rounds = BATCH_ROUNDS_MAX.min(2 * self.batch_rounds);
            } else if batch_ns > 2 * SAMPLE_NS {
                self.batch_rounds = self.batch_rounds.div_ceil(2);
            }
        }
        Ok(spent_ns as f64 / (self.next_round - start) as f64)
    }

    /// Runs `calls` on the large object, and returns whether the adapter counts linear work in most rounds. If so, it
    /// narrows `latest_calls` to the call that does the work. An amortized rebuild does as much, but only in one round.
    pub(super) fn probe_for_linear_work(
        &mut self,
        calls: &'a [LoopCall],
    ) -> Result<bool, TimingError> {
        let mut linear_rounds = 0;
        for _ in 0..WATCHED_ROUNDS {
            let position = self.call_adapter_on_large_object("count_work", calls, 1)? as usize;
            linear_rounds += u64::from(position > 0);
            if 2 * linear_rounds > WATCHED_ROUNDS {
                self.latest_calls = calls.get(position - 1..position).unwrap_or(calls);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Runs the timed loop on the large object, and returns whether most of its rounds shift a long array.
    pub(super) fn probe_for_array_shifts(&mut self) -> Result<bool, TimingError> {
        // The timed calls may be far slower than those that filled the object.
        self.batch_rounds = 1;
        let shifts =
            self.call_adapter_on_large_object("count_shifts", &self.test.timed, WATCHED_ROUNDS)?;
        Ok(2 * shifts > WATCHED_ROUNDS)
    }

    /// Runs the next rounds on the large object, and returns how many more references it then holds, at any depth.
    pub(super) fn count_new_references(
        &mut self,
        calls: &'a [LoopCall],
        rounds: u64,
    ) -> Result<u64, TimingError> {
        self.call_adapter_on_large_object("count_new_references", calls, rounds)
    }

    /// Runs the next rounds on the large object, and returns their duration in nanoseconds.
    pub(super) fn time_large_object_rounds(
        &mut self,
        calls: &'a [LoopCall],
        rounds: u64,
    ) -> Result<u64, TimingError> {
        self.call_adapter_on_large_object("run", calls, rounds)
    }

    fn call_adapter_on_large_object(
        &mut self,
        function: &'static str,
        calls: &'a [LoopCall],
        rounds: u64,
    ) -> Result<u64, TimingError> {
        let step = self.loop_step(function, calls, self.next_round, rounds, LARGE_ROUNDS);
        self.latest_calls = calls;
        self.next_round += rounds;
        Ok(self.run_measurement_steps(&[step])?.pop().unwrap_or(0))
    }

    fn creation_steps(&self, size: u64) -> [Step; 2] {
        let class = self.runner.exercise.card.class.as_deref();
        let arguments = self.test.new.iter().map(|argument| argument.encode(size));
        [
            call!("new", class, Vec::from_iter(arguments)).on(size),
            self.loop_step("run", &self.test.first, 0, 1, size),
        ]
    }

    fn loop_step(
        &self,
        function: &'static str,
        calls: &[LoopCall],
        start: u64,
        rounds: u64,
        size: u64,
    ) -> Step {
        let calls = calls
            .iter()
            .map(|call| call.encode(size, self.runner.language));
        let with = vec![
            Value::List(calls.collect()),
            start.into(),
            rounds.into(),
            size.into(),
        ];
        Step::new(function, with).on(size)
    }

    fn run_measurement_steps(&self, steps: &[Step]) -> Result<Vec<u64>, TimingError> {
        let replies = lock_harness(self.runner.harness).calls(steps);
        let replies = replies.map_err(TimingError::Harness)?.into_iter();
        let numbers = replies.map(|reply| Ok(reply.answer?.int().unwrap_or(0) as u64));
        numbers
            .collect::<Result<_, _>>()
            .map_err(TimingError::Learner)
    }
}

/// Estimates a loop's duration from repeated readings, or returns `None` if it needs more of them.
fn estimate_loop_duration_ns(readings_ns: &[u64]) -> Option<f64> {
    let mut sorted = readings_ns.to_vec();
    sorted.sort_unstable();
    if *sorted.first()? > 0 {
        return Some(sorted[sorted.len() / 2] as f64);
    }
    // A coarse clock reads either zero or a whole tick, so only the mean is meaningful.
    let total_ns: u64 = sorted.iter().sum();
    (total_ns >= 2 * SAMPLE_NS || sorted.len() >= SMALL_OBJECTS_MAX)
        .then(|| total_ns as f64 / sorted.len() as f64)
}
