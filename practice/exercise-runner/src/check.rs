//! Runs an exercise's checks on the learner's file, one test layer at a time, and stops at the first failure.
#![expect(clippy::disallowed_methods, reason = "this reads the learner's file")]

mod directed;
mod isolation;
mod named_test;
mod passed;
mod portability;
mod replay;
mod report;
mod shrunk;

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;
use kvorum::base::shrink::shrink_list;

pub(crate) use self::directed::{DirectedRule, directed_rule, steps};
pub(crate) use self::portability::PortabilityTest;
pub(crate) use self::replay::FailingCase;
pub use self::replay::run_attached;
use super::budget::TimeBudget;
use super::catalogue::Exercise;
use super::error::ExerciseError;
use super::failure::Failure;
use super::form::{Adapters, Checks, Done, Example, Layer, Property, Step, Wrong};
use super::growth::check_growth;
use super::harness::{Harness, Raised, Reply};
use super::language::Language;
use super::races::{check_deadlock_without_race, check_races, report_missing_threads};
use super::value::Value;

/// The total time budget for random test cases in an interactive check. A slow solution gets fewer cases.
const DRAWING: Duration = Duration::from_secs(7);
/// The total time budget for random scenarios when the learner implements a whole node.
const WHOLE_DRAWING: Duration = Duration::from_secs(18);
/// The time budget for each test's random cases in a non-interactive run, such as the linter.
const PATIENT_DRAWING: Duration = Duration::from_secs(120);
/// The minimum number of random cases per property, however slow the solution is.
const CASES_MIN: u32 = 10;
/// The time limit for shrinking a failing case.
pub(super) const SHRINKING: Duration = Duration::from_secs(3);
/// The maximum number of attempts when shrinking a failing case.
pub(super) const SHRINK_TRIES_MAX: usize = 2_000;
/// The largest number that shrinking counts down from. A larger one would use up the time and end at an arbitrary value.
const DECREMENTED_MAX: i128 = 10_000;
/// The limit on the output captured from all steps of a test case, in characters.
pub(super) const PRINTED_CHARS_MAX: usize = 4_000;

/// The result of checking a learner's file.
#[derive(Clone, Debug, PartialEq)]
pub struct Checked {
    /// The tests that ran, in order. If there is a failure, it belongs to the last test.
    pub tests: Vec<Tested>,
    /// The first failure, shrunk to a minimal case.
    pub failure: Option<Failure>,
}

/// A test that was run during a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tested {
    /// The test's name, which states the expected behavior.
    pub name: String,
    /// The test layer that the test belongs to.
    pub layer: Layer,
    /// The number of test cases that were run.
    pub cases: u32,
    /// The level that the test belongs to, which is 1 if the exercise has no levels.
    pub level: usize,
}

/// The audience of a check, which determines its time budget and whether failures are shrunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CheckAudience {
    /// A learner who has just saved the file and is waiting for the result.
    Learner,
    /// An exercise author. The time budget is generous, so that the results don't depend on machine load.
    Author,
    /// An automated caller that doesn't display failures, so they aren't shrunk.
    Nobody,
    /// Like `Nobody`, but only the tests that don't depend on the seed run.
    Directed,
}

/// Checks a learner's file. `seed` determines the random test cases, and `on_progress` is called with each test's name before
/// it runs.
///
/// # Errors
/// Returns [`ExerciseError`] for problems that the learner's code didn't cause, including [`ExerciseError::Stopped`] if
/// the harness's [`stopper`](Harness::stopper) was set.
pub fn check(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    file: &Path,
    seed: u64,
    on_progress: &mut dyn FnMut(&str),
) -> Result<Checked, ExerciseError> {
    let runner = CheckRunner::new(exercise, harness, file, CheckAudience::Learner, on_progress)?;
    runner.check_and_remember(file, seed)
}

/// Checks a solution that is not on disk, with a harness from [`Harness::embedded`]. Otherwise the same as [`check`].
///
/// # Errors
/// Returns [`ExerciseError::NoLanguage`] if the interpreter crashed.
pub fn check_text(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    text: &str,
    seed: u64,
    on_progress: &mut dyn FnMut(&str),
) -> Result<Checked, ExerciseError> {
    let runner =
        CheckRunner::from_text(exercise, harness, text, CheckAudience::Learner, on_progress);
    let file = runner.learner_file_name();
    runner.check_and_remember(Path::new(&file), seed)
}

pub(super) fn lock_harness(harness: &Mutex<Harness>) -> MutexGuard<'_, Harness> {
    // Ignore lock poisoning. At worst a panic leaves the harness without a process, and it then starts a new one.
    harness.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) struct CheckRunner<'a> {
    pub(super) exercise: &'a Exercise,
    pub(super) harness: &'a Arc<Mutex<Harness>>,
    pub(super) language: Language,
    is_embedded: bool,
    pub(super) source: String,
    reader: CheckAudience,
    pub(super) on_progress: &'a mut dyn FnMut(&str),
    tests: Vec<Tested>,
    /// The level whose tests are running.
    level: usize,
}

/// A failed test case.
#[derive(Debug)]
pub(super) struct FailedCase {
    /// The steps up to and including the one that failed.
    pub(super) steps: Vec<Step>,
    pub(super) what: FailureCause,
    pub(super) printed: String,
    pub(super) more: u64,
}

#[derive(Debug)]
pub(super) enum FailureCause {
    Raised(Raised),
    Wrong(Wrong, Value),
}

type Judge<'a> = &'a dyn Fn(&[Done]) -> Result<(), Wrong>;

impl<'a> CheckRunner<'a> {
    pub(super) fn new(
        exercise: &'a Exercise,
        harness: &'a Arc<Mutex<Harness>>,
        file: &Path,
        reader: CheckAudience,
        on_progress: &'a mut dyn FnMut(&str),
    ) -> Result<Self, ExerciseError> {
        let source = std::fs::read(file).map_err(ExerciseError::map_io_error(file))?;
        let text = String::from_utf8_lossy(&source);
        Ok(Self::from_text(
            exercise,
            harness,
            &text,
            reader,
            on_progress,
        ))
    }

    pub(super) fn from_text(
        exercise: &'a Exercise,
        harness: &'a Arc<Mutex<Harness>>,
        text: &str,
        reader: CheckAudience,
        on_progress: &'a mut dyn FnMut(&str),
    ) -> Self {
        let (language, is_embedded) = {
            let harness = lock_harness(harness);
            (harness.language(), harness.is_embedded())
        };
        Self {
            exercise,
            harness,
            language,
            is_embedded,
            source: text.to_owned(),
            reader,
            on_progress,
            tests: Vec::new(),
            level: 1,
        }
    }

    /// Loads the learner's file and runs the tests, skipping the layers before `first`.
    pub(super) fn check_from_layer(
        mut self,
        first: Layer,
        file: &Path,
        seed: u64,
    ) -> Result<Checked, ExerciseError> {
        let mut failure = self.load_learner_file(file)?;
        if failure.is_none() {
            failure = self.run_tests_except_growth(first, seed)?;
        }
        if failure.is_none() {
            failure = check_growth(&mut self, file)?;
        }
        Ok(self.into_result(failure))
    }

    fn run_tests_except_growth(
        &mut self,
        first: Layer,
        seed: u64,
    ) -> Result<Option<Failure>, ExerciseError> {
        let mut failure = self.run_layers(first, seed)?;
        if failure.is_none() {
            failure = check_races(self, seed)?;
        }
        // State that objects share also differs in a new process, but the other tests explain that mistake better.
        if failure.is_none() && first <= Layer::Properties {
            failure = self.run_portability_test()?;
        }
        Ok(failure)
    }

    /// Finishes the check and returns its result.
    pub(super) fn into_result(self, failure: Option<Failure>) -> Checked {
        Checked {
            tests: self.tests,
            failure,
        }
    }

    /// Loads the learner's file and the exercise's adapter into the harness. Returns a failure if the file doesn't
    /// load.
    pub(super) fn load_learner_file(&self, file: &Path) -> Result<Option<Failure>, ExerciseError> {
        self.load_with_adapters(file, self.exercise.test_adapters())
    }

    /// Loads the learner's file with the given adapter.
    pub(super) fn load_with_adapters(
        &self,
        file: &Path,
        adapters: Option<Adapters>,
    ) -> Result<Option<Failure>, ExerciseError> {
        let mut harness = lock_harness(self.harness);
        harness.failing_case = None;
        let adapter = adapters.map(|adapters| match self.language {
            Language::Python => adapters.python,
            Language::Java => adapters.java,
        });
        let class = self.exercise.card.class.as_deref();
        let loaded = match self.is_embedded {
            true => harness.load_text(&self.learner_file_name(), &self.source, class, adapter)?,
            false => harness.load(file, class, adapter)?,
        };
        Ok(loaded
            .answer
            .is_err()
            .then(|| self.build_load_failure(loaded)))
    }

    fn run_layers(&mut self, first: Layer, seed: u64) -> Result<Option<Failure>, ExerciseError> {
        let is_directed = self.skips_random_cases();
        for (level, checks) in (1..).zip(self.exercise.checks_for_all_levels()) {
            self.level = level;
            if level > self.exercise.later_levels.len() && self.exercise.races.is_some() {
                let failure = match self.is_embedded {
                    true => Some(report_missing_threads(self)),
                    false => check_deadlock_without_race(self)?,
                };
                if failure.is_some() {
                    return Ok(failure);
                }
            }
            let examples = (checks.examples)();
            for example in examples.iter().filter(|_| first == Layer::Examples) {
                if let Some(failure) = self.run_example(example)? {
                    return Ok(Some(failure));
                }
            }
            let properties = checks.properties.iter();
            let properties = properties.filter(|property| !is_directed || property.cases == 1);
            for property in properties.filter(|property| property.layer >= first) {
                if let Some(failure) = self.run_property(property, seed)? {
                    return Ok(Some(failure));
                }
            }
            if let Some(failure) = self.run_directed_rules(first, seed)? {
                return Ok(Some(failure));
            }
        }
        if let Some(profile) = &self.exercise.ordeal {
            return self.run_fault_profile(profile, seed);
        }
        match self.exercise.cluster_test().filter(|_| !is_directed) {
            Some(play) => self.run_cluster_test(play, seed),
            None => Ok(None),
        }
    }

    pub(super) fn skips_random_cases(&self) -> bool {
        self.reader == CheckAudience::Directed
    }

    /// Returns the deadline after which a test that starts now stops generating random cases.
    pub(super) fn generation_deadline(&self) -> TimeBudget {
        let exercise = self.exercise;
        let span = match (self.reader, &exercise.ordeal) {
            (CheckAudience::Author | CheckAudience::Nobody | CheckAudience::Directed, _) => {
                PATIENT_DRAWING
            }
            // These cases are cheap, so a busy machine can run all of them and reach the same verdict.
            (CheckAudience::Learner, _) if !exercise.is_in_lesson() => PATIENT_DRAWING,
            (CheckAudience::Learner, Some(profile)) => {
                WHOLE_DRAWING / profile.stages.len().max(1) as u32
            }
            (CheckAudience::Learner, None) => {
                let clusters = usize::from(exercise.cluster_test().is_some());
                let properties = exercise
                    .checks_for_all_levels()
                    .flat_map(|checks| checks.properties);
                let tests = properties.count() + clusters;
                DRAWING / tests.max(1) as u32
            }
        };
        TimeBudget::new(span * lock_harness(self.harness).slowdown_factor())
    }

    /// Returns the deadline for shrinking, which is `span` from now, or `None` if failures shouldn't be shrunk.
    pub(super) fn shrinking_deadline(&self, span: Duration) -> Option<TimeBudget> {
        matches!(self.reader, CheckAudience::Learner | CheckAudience::Author)
            .then(|| TimeBudget::new(span))
    }

    fn run_example(&mut self, example: &Example) -> Result<Option<Failure>, ExerciseError> {
        let judge = |done: &[Done]| check_example_result(example, done);
        (self.on_progress)(example.name);
        self.record_test(example.name, Layer::Examples, 1);
        let miss = self.run_case(&example.steps, &judge)?;
        let report = |miss| {
            isolation::rerun_failure_in_isolation(self, Layer::Examples, example.name, miss, &judge)
        };
        miss.map(report).transpose()
    }

    fn run_property(
        &mut self,
        property: &Property,
        seed: u64,
    ) -> Result<Option<Failure>, ExerciseError> {
        (self.on_progress)(property.name);
        let mut rng = Rng::from_seed(hash64_with(seed, property.name.as_bytes()));
        let end = self.generation_deadline();
        let mut cases = 0;
        let mut miss = None;
        let goes_on = |cases| cases < CASES_MIN || !end.is_exhausted();
        while miss.is_none() && cases < property.cases && goes_on(cases) {
            cases += 1;
            miss = self.run_case(&(property.draw)(&mut rng), &property.judge)?;
        }
        self.record_test(property.name, property.layer, cases);
        if miss.is_none() && self.reader == CheckAudience::Author {
            let miss = self.run_shrunk_cases(property, &mut rng)?;
            return Ok(miss.map(|miss| {
                self.save_case_and_build_failure(property.layer, property.name, miss)
            }));
        }
        let Some(miss) = miss else { return Ok(None) };
        let smallest = self.shrink_case(miss, &property.judge)?;
        isolation::rerun_failure_in_isolation(
            self,
            property.layer,
            property.name,
            smallest,
            &property.judge,
        )
        .map(Some)
    }

    pub(super) fn record_test(&mut self, name: &str, layer: Layer, cases: u32) {
        self.tests.push(Tested {
            name: name.to_owned(),
            layer,
            cases,
            level: self.level,
        });
    }

    fn level_checks(&self) -> &Checks {
        let checks = self.exercise.checks_for_all_levels().nth(self.level - 1);
        checks.unwrap_or(&self.exercise.checks)
    }

    /// Runs the steps and validates each result in order. Returns the first failure, if any.
    fn run_case(
        &self,
        steps: &[Step],
        judge: Judge<'_>,
    ) -> Result<Option<FailedCase>, ExerciseError> {
        let replies = lock_harness(self.harness).calls(steps)?;
        Ok(find_first_failing_reply(steps, replies, judge))
    }

    /// Shrinks a failing case by removing steps and simplifying arguments for as long as it still fails.
    fn shrink_case(&self, miss: FailedCase, judge: Judge<'_>) -> Result<FailedCase, ExerciseError> {
        let Some(end) = self.shrinking_deadline(SHRINKING) else {
            return Ok(miss);
        };
        let mut steps = miss.steps.clone();
        let mut smallest = miss;
        let mut fails = |steps: &[Step]| -> Result<bool, ExerciseError> {
            if end.is_exhausted() || !(self.level_checks().fits)(steps) {
                return Ok(false);
            }
            let Some(found) = self.run_case(steps, judge)? else {
                return Ok(false);
            };
            smallest = found;
            Ok(true)
        };
        let made = usize::from(steps.first().is_some_and(|step| step.method == "new"));
        loop {
            steps = shrink_list(steps, made, SHRINK_TRIES_MAX, &mut fails)?;
            match find_simpler_failing_case(&steps, &mut fails)? {
                Some(next) => steps = next,
                None => break,
            }
        }
        Ok(smallest)
    }
}

fn check_example_result(example: &Example, done: &[Done]) -> Result<(), Wrong> {
    match done.last() {
        Some(last)
            if done.len() == example.steps.len() && !example.expected.is_met_by(&last.answer) =>
        {
            Err(Wrong::answer(
                example.expected.clone(),
                "This is one of the task's basic cases.",
            ))
        }
        _ => Ok(()),
    }
}

/// Validates each reply in order, and returns the first failure.
fn find_first_failing_reply(
    steps: &[Step],
    replies: Vec<Reply>,
    judge: Judge<'_>,
) -> Option<FailedCase> {
    let (mut done, mut printed, mut more) = (Vec::new(), String::new(), 0);
    for (at, (step, reply)) in steps.iter().zip(replies).enumerate() {
        if printed.len() < PRINTED_CHARS_MAX {
            printed.push_str(&reply.printed);
        }
        more += reply.more;
        let what = match reply.answer {
            Err(raised) => FailureCause::Raised(raised),
            Ok(answer) => {
                done.push(Done {
                    step: step.clone(),
                    answer: answer.clone(),
                });
                match judge(&done) {
                    Ok(()) => continue,
                    Err(wrong) => FailureCause::Wrong(wrong, answer),
                }
            }
        };
        return Some(FailedCase {
            steps: steps[..=at].to_vec(),
            what,
            printed,
            more,
        });
    }
    None
}

/// Finds a variant of `steps` that still fails after one argument is simplified or a call's last argument is dropped.
fn find_simpler_failing_case(
    steps: &[Step],
    fails: &mut dyn FnMut(&[Step]) -> Result<bool, ExerciseError>,
) -> Result<Option<Vec<Step>>, ExerciseError> {
    for (at, step) in steps.iter().enumerate() {
        let mut changes = Vec::new();
        for (argument, value) in step.with.iter().enumerate() {
            for other in value.shrink_candidates() {
                if let (Value::Int(from), Value::Int(to)) = (value, &other)
                    && from.abs() > DECREMENTED_MAX
                    && from.abs_diff(*to) == 1
                {
                    continue;
                }
                let mut with = step.with.clone();
                with[argument] = other;
                changes.push(with);
            }
        }
        if let Some((_, fewer)) = step.with.split_last() {
            changes.insert(0, fewer.to_vec());
        }
        for with in changes {
            let mut changed = steps.to_vec();
            changed[at].with = with;
            if fails(&changed)? {
                return Ok(Some(changed));
            }
        }
    }
    Ok(None)
}

/// Returns the first lines that the learner's code has printed since the last call of this function.
pub fn take_printed_lines(harness: &Mutex<Harness>) -> Vec<String> {
    lock_harness(harness).take_printed_lines()
}
