//! Checks that the learner's object is thread-safe, by calling it from real threads under a controlled schedule.
//!
//! A scheduler next to the learner's code can pause a thread before each access to shared state. The checks try every
//! such point in turn, so they find a race whatever the seed and the machine's load. Most races need only one or two
//! pauses (Musuvathi and Qadeer 2007, "Iterative Context Bounding for Systematic Testing of Multithreaded Programs").
//!
//! The verdict depends only on the history of calls and results that really occurred. If the scheduler mistakes a slow
//! thread for a blocked one, it explores another interleaving, but it can't make a correct solution fail.
//!
//! In Python the scheduler is a trace function, and in Java it inserts calls into the compiled classes. For each pair
//! of calls, it pauses the first at every point and runs the second in the gap. A test with `pauses_both` also tries
//! every point of the second call. Random schedules for three threads follow. Threads that all wait for 2 seconds are
//! reported as a deadlock. Java's scheduler also reports two threads that are about to call one collection that isn't
//! thread-safe, if either call changes it.

mod history;
mod orders;

use kvorum::base::rng::Rng;

pub(crate) use self::history::TimedCall;
use self::history::{RaceHistory, RaceProblem};
pub(crate) use self::orders::find_legal_order;
use super::call;
use super::check::{CheckRunner, FailedCase, FailingCase, FailureCause, lock_harness};
use super::error::ExerciseError;
use super::failure::{Failure, Happened};
use super::form::{Adapters, Layer, Step};
use super::value::Value;

/// The schedulers. They add a `race` step, and leave all other steps to the learner's object.
const SCHEDULERS: Adapters = Adapters {
    python: include_str!("races/scheduler.py"),
    java: include_str!("races/Adapter.java"),
};

/// The number of pause points in a turn that is meant to run a thread's calls to the end.
const WHOLE_TURN_POINTS: usize = 1_000;
/// The maximum number of schedules to try for one program.
const SCHEDULES_MAX: u32 = 1_500;
/// The number of turns in a random schedule.
const RANDOM_TURNS: usize = 12;
/// A random turn passes fewer pause points than this.
const RANDOM_TURN_POINTS: usize = 16;

const LOCKS_TEST: &str = "A call releases its locks, and never waits for itself";
const THREADS_TEST: &str = "Real threads can call the code";
const RANDOM_TEST: &str = "Random calls from three threads are linearizable";

/// The thread-safety tests of an exercise.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RaceChecks {
    /// Returns calls that take every path through the methods, to find a deadlock that occurs even without a race. They
    /// start with `new` if the constructor has arguments.
    pub every_path: fn() -> Vec<Step>,
    /// Returns the tests that don't depend on the seed.
    pub tests: fn() -> Vec<RaceTest>,
    /// Generates a program with three threads.
    pub random: fn(&mut Rng) -> RaceProgram,
    /// The number of those programs.
    pub random_cases: u32,
    /// Checks a complete history, and explains why it isn't linearizable.
    pub judge: fn(&[TimedCall]) -> Result<(), String>,
}

/// Programs with two threads, each of which runs under every schedule with up to one or two pauses.
#[derive(Clone, Debug)]
pub(crate) struct RaceTest {
    /// The expected behavior, as a sentence without a final period.
    pub name: &'static str,
    pub programs: Vec<RaceProgram>,
    /// Whether the second thread is also paused at each of its points, to let the first one finish.
    pub pauses_both: bool,
}

/// The calls to make on one new object. If the first is `new`, it gives the constructor's arguments. The call `restart`
/// replaces the object with one that has the same arguments.
#[derive(Clone, Debug, Default)]
pub(crate) struct RaceProgram {
    /// The calls to make before the threads start.
    pub before: Vec<Step>,
    /// The calls of each thread.
    pub threads: Vec<Vec<Step>>,
    /// The calls to make after the threads have finished.
    pub after: Vec<Step>,
}

/// A thread's index, and the number of pause points that it may pass.
type RaceTurn = (usize, usize);

/// The ways in which a test ends early.
enum RaceStop {
    Found(Box<Failure>),
    Harness(ExerciseError),
}

/// Runs the programs of one test.
struct RaceRunner<'a, 't> {
    runner: &'a CheckRunner<'t>,
    checks: RaceChecks,
    name: &'static str,
    layer: Layer,
    cases: u32,
    /// The adapter call that made the latest run.
    latest: Option<Step>,
}

/// Returns the schedulers, with the functions of the exercise's `own` adapter added. That adapter's object must offer the
/// learner's: as `learner_object` in Python, and as a `Supplier` in Java.
pub(super) fn with_schedulers(own: Option<Adapters>) -> Adapters {
    let Some(own) = own else { return SCHEDULERS };
    // The harness compiles one class, so the members of one go before the closing brace of the other.
    let imports = own.java.lines().filter(|line| line.starts_with("import "));
    let imports = String::from_iter(imports.map(|line| format!("{line}\n")));
    let (_, members) = own.java.split_once("class Adapter {").unwrap_or_default();
    let (class, _) = SCHEDULERS.java.rsplit_once('}').unwrap_or_default();
    // An exercise lives as long as the process.
    Adapters {
        python: format!("{}\n\n{}", SCHEDULERS.python, own.python).leak(),
        java: format!("{imports}{class}{members}").leak(),
    }
}

/// Ends a check in the browser, whose Python has no threads, at the level that needs them.
pub(super) fn report_missing_threads(runner: &mut CheckRunner<'_>) -> Failure {
    runner.record_test(THREADS_TEST, Layer::Engine, 0);
    let why =
        "This level can't be checked here, because it uses real threads. It needs `kvorum learn`.";
    runner.build_violation_failure(THREADS_TEST, why)
}

/// Looks for a deadlock that occurs even without a race. This check runs before the examples, which would report the
/// deadlock only as a timeout.
pub(super) fn check_deadlock_without_race(
    runner: &mut CheckRunner<'_>,
) -> Result<Option<Failure>, ExerciseError> {
    run_race_test(runner, LOCKS_TEST, Layer::Properties, |race_runner| {
        let calls = (race_runner.checks.every_path)();
        let first = usize::from(calls[0].method == "new");
        for last in first..calls.len() {
            let program = RaceProgram {
                before: calls[..last].to_vec(),
                threads: vec![vec![calls[last].clone()], vec![calls[first].clone()]],
                after: Vec::new(),
            };
            let history = race_runner.run_schedule(&program, &[])?;
            match history.find_problem(|_| Ok(())) {
                Some(problem) if problem.is_hang => {
                    return Err(race_runner.save_case_and_build_stop(&history, problem));
                }
                // Leave exceptions to the example tests, which report them more clearly.
                Some(_) => break,
                None => {}
            }
        }
        Ok(())
    })
}

/// Runs the exercise's thread-safety tests, if it has any.
pub(super) fn check_races(
    runner: &mut CheckRunner<'_>,
    seed: u64,
) -> Result<Option<Failure>, ExerciseError> {
    let tests = runner.exercise.races.map(|checks| (checks.tests)());
    for test in tests.unwrap_or_default() {
        let failure = run_race_test(runner, test.name, Layer::Engine, |race_runner| {
            let mut programs = test.programs.iter();
            programs
                .try_for_each(|program| race_runner.explore_schedules(program, test.pauses_both))
        })?;
        if failure.is_some() {
            return Ok(failure);
        }
    }
    run_race_test(runner, RANDOM_TEST, Layer::Engine, |race_runner| {
        let mut rng = Rng::from_seed(seed);
        (0..race_runner.checks.random_cases).try_for_each(|_| {
            let program = (race_runner.checks.random)(&mut rng);
            let threads = program.threads.len();
            let turn = |_| (rng.index(threads), rng.index(RANDOM_TURN_POINTS));
            let schedule = Vec::from_iter((0..RANDOM_TURNS).map(turn));
            match race_runner.run_and_check_history(&program, &schedule) {
                Err(found @ RaceStop::Found(_)) => {
                    Err(race_runner.shrink_program(program, &schedule, found))
                }
                other => other.map(drop),
            }
        })
    })
}

/// Runs the program and the schedule that the adapter call `race` describes.
pub(super) fn replay_race(
    runner: &mut CheckRunner<'_>,
    race: &Step,
) -> Result<Option<Failure>, ExerciseError> {
    let known = runner.exercise.races.map(|checks| (checks.every_path)());
    let (known, language) = (known.unwrap_or_default(), runner.language);
    let call = |call: &Value| {
        let (name, with) = call.items()?.split_first()?;
        let is_same = |step: &&Step| {
            name.text() == Some(&language.convert_identifier(step.method))
                && step.with.len() == with.len()
        };
        Some(Step::new(known.iter().find(is_same)?.method, with.to_vec()))
    };
    let calls = |list: &Value| list.items()?.iter().map(call).collect::<Option<Vec<_>>>();
    let turn = |turn: &Value| match turn.items()? {
        [thread, points] => Some((
            thread.int()?.try_into().ok()?,
            points.int()?.try_into().ok()?,
        )),
        _ => None,
    };
    let read = || {
        let [before, threads, after, schedule] = race.with.as_slice() else {
            return None;
        };
        let program = RaceProgram {
            before: calls(before)?,
            threads: threads.items()?.iter().map(calls).collect::<Option<_>>()?,
            after: calls(after)?,
        };
        let schedule: Vec<RaceTurn> = schedule.items()?.iter().map(turn).collect::<Option<_>>()?;
        Some((program, schedule))
    };
    let Some((program, schedule)) = read() else {
        let what = "the race has a call that isn't in the task; write each call as a method's name and its arguments";
        return Err(ExerciseError::Request(what.to_owned()));
    };
    run_race_test(
        runner,
        "The calls are linearizable",
        Layer::Engine,
        |race_runner| {
            race_runner
                .run_and_check_history(&program, &schedule)
                .map(drop)
        },
    )
}

fn run_race_test(
    runner: &mut CheckRunner<'_>,
    name: &'static str,
    layer: Layer,
    test: impl FnOnce(&mut RaceRunner<'_, '_>) -> Result<(), RaceStop>,
) -> Result<Option<Failure>, ExerciseError> {
    let Some(checks) = runner.exercise.races else {
        return Ok(None);
    };
    (runner.on_progress)(name);
    let mut race_runner = RaceRunner {
        runner,
        checks,
        name,
        layer,
        cases: 0,
        latest: None,
    };
    let ended = test(&mut race_runner);
    let cases = race_runner.cases;
    runner.record_test(name, layer, cases);
    match ended {
        Ok(()) => Ok(None),
        Err(RaceStop::Found(failure)) => Ok(Some(*failure)),
        Err(RaceStop::Harness(error)) => Err(error),
    }
}

impl RaceRunner<'_, '_> {
    /// Pauses the first thread at each of its points in turn, and runs the second thread in that gap.
    fn explore_schedules(
        &mut self,
        program: &RaceProgram,
        pauses_both: bool,
    ) -> Result<(), RaceStop> {
        // The schedules with `first == 0` count the second thread's pause points. That count limits later schedules, in
        // which a thread that spins on a lock would keep reaching more points.
        let mut second_max = if pauses_both { WHOLE_TURN_POINTS } else { 0 };
        let (mut first, mut second, mut unpaused) = (0, 0, 0);
        for _ in 0..SCHEDULES_MAX {
            let points = if pauses_both {
                second
            } else {
                WHOLE_TURN_POINTS
            };
            let history = self.run_and_check_history(program, &[(0, first), (1, points)])?;
            if history.was_paused(0) && history.was_paused(1) && second < second_max {
                second += 1;
                continue;
            }
            // Stop after two consecutive runs in which the first thread wasn't paused. One run doesn't prove that every
            // pause point was tried, because the runtime can block a thread.
            unpaused = if history.was_paused(0) {
                0
            } else {
                unpaused + 1
            };
            if unpaused == 2 {
                break;
            }
            if first == 0 && history.was_paused(0) && !history.was_blocked(1) {
                second_max = second;
            }
            (first, second) = (first + 1, 0);
        }
        Ok(())
    }

    /// Removes each call that the failure doesn't need.
    fn shrink_program(
        &mut self,
        mut program: RaceProgram,
        schedule: &[RaceTurn],
        mut found: RaceStop,
    ) -> RaceStop {
        let Some(end) = self.runner.shrinking_deadline(super::check::SHRINKING) else {
            return found;
        };
        for thread in 0..program.threads.len() {
            for at in (0..program.threads[thread].len()).rev() {
                if end.is_exhausted() {
                    return found;
                }
                let mut smaller = program.clone();
                smaller.threads[thread].remove(at);
                if let Err(stop) = self.run_and_check_history(&smaller, schedule) {
                    (program, found) = (smaller, stop);
                }
            }
        }
        found
    }

    fn run_and_check_history(
        &mut self,
        program: &RaceProgram,
        schedule: &[RaceTurn],
    ) -> Result<RaceHistory, RaceStop> {
        let history = self.run_schedule(program, schedule)?;
        match history.find_problem(self.checks.judge) {
            Some(problem) => Err(self.save_case_and_build_stop(&history, problem)),
            None => Ok(history),
        }
    }

    fn run_schedule(
        &mut self,
        program: &RaceProgram,
        schedule: &[RaceTurn],
    ) -> Result<RaceHistory, RaceStop> {
        self.cases += 1;
        let language = self.runner.language;
        let calls = |steps: &Vec<Step>| {
            let call = |step: &Step| {
                let name = Value::from(language.convert_identifier(step.method));
                Value::List([vec![name], step.with.clone()].concat())
            };
            Value::List(steps.iter().map(call).collect())
        };
        let turn = |(thread, points): &RaceTurn| Value::from(vec![*thread, *points]);
        let race = call!(
            "race",
            calls(&program.before),
            Value::List(program.threads.iter().map(calls).collect()),
            calls(&program.after),
            Value::List(schedule.iter().map(turn).collect()),
        );
        self.latest = Some(race.clone());
        let new = program.before.first().filter(|step| step.method == "new");
        let (made, new) = (
            usize::from(new.is_some()),
            new.cloned().unwrap_or_else(|| call!("new")),
        );
        let replies = lock_harness(self.runner.harness).calls(&[new.clone(), race]);
        let Some(reply) = replies.map_err(RaceStop::Harness)?.pop() else {
            return Err(RaceStop::Harness(ExerciseError::Stopped));
        };
        match reply.answer {
            Ok(events) => Ok(RaceHistory::from_log(program, &events, reply.printed)),
            // The constructor failed, or a call was stuck where the scheduler couldn't pause it.
            Err(raised) => {
                let threads = program.threads.concat();
                let miss = FailedCase {
                    steps: [vec![new], program.before[made..].to_vec(), threads].concat(),
                    what: FailureCause::Raised(raised),
                    printed: reply.printed,
                    more: reply.more,
                };
                let mut failure = self
                    .runner
                    .save_case_and_build_failure(self.layer, self.name, miss);
                "a call".clone_into(&mut failure.method);
                self.save_failing_case();
                Err(RaceStop::Found(Box::new(failure)))
            }
        }
    }

    fn save_failing_case(&self) {
        if let Some(race) = &self.latest {
            self.runner
                .save_failing_case(FailingCase::Race(race.clone()));
        }
    }

    fn save_case_and_build_stop(&self, history: &RaceHistory, problem: RaceProblem) -> RaceStop {
        self.save_failing_case();
        let language = self.runner.language;
        RaceStop::Found(Box::new(Failure {
            layer: self.layer,
            test: self.name.to_owned(),
            file: self.runner.learner_file_name(),
            line: problem.line,
            method: String::new(),
            happened: Happened::Race {
                summary: problem.summary,
                why: language.convert_inline_code(&problem.why),
            },
            program: history.format_events(language, &self.runner.source),
            run: None,
            printed: history.printed.clone(),
            more: 0,
        }))
    }
}
