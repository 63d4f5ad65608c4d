//! Checks a task's time complexity by running the same calls on small objects and on a large one.
//!
//! This separates O(1) and O(log n) from O(n), but it can't tell O(1) from O(log n). These rules keep the machine's
//! speed and load out of the verdict:
//!
//! - The sizes are fixed. A slow machine takes longer, but it never tests a smaller object.
//! - The adapters count work without a clock where they can: the memory that a call allocates, the lines of Python that
//!   it runs, and the items that it shifts in an array. Copies and shifts are linear, but too fast to time reliably.
//! - Other scans, such as a loop in Java or in one of Python's built-in functions, can only be timed. The limit is a
//!   ratio of two times, and the timer counts CPU time where the platform has it.
//! - Interference only adds time, so the fastest samples count. That also forgives a rare slow call, such as a resize.

mod sampler;
mod workload;

use std::path::Path;

use self::sampler::{GrowthSampler, TimingError, WATCHED_ROUNDS};
pub(crate) use self::workload::{
    GrowthLimit, GrowthTest, LoopArgument, LoopCall, STAIR_CALLS, loop_call,
};
use super::check::CheckRunner;
use super::error::ExerciseError;
use super::failure::{Failure, Happened};
use super::form::{Adapters, Layer};

/// The number of rounds that fill a small object.
const SMALL_ROUNDS: u64 = 100;
/// The number of rounds that fill the large object.
const LARGE_ROUNDS: u64 = 100_000;
/// How many times slower the calls may be on the large object. Logarithmic work and cache misses cost a factor of 2 to
/// 7, and a scan costs a factor of about 200 or more.
const RATIO_MAX: f64 = 30.0;
/// The same limit for an object with few keys, which has no cache misses. Logarithmic work costs a factor of at most 2
/// there, and a search of a thousand counts costs a factor of about 10.
const FEW_KEYS_RATIO_MAX: f64 = 4.5;
/// Filling is abandoned at this multiple of the limit, because a linear solution could take minutes to finish. It is
/// above 1 because a growing object also pays for new memory.
const FILL_ALLOWANCE: f64 = 2.0;
/// The number of rounds of a memory test. An object fails it if it keeps a new reference for most of them.
const MEMORY_ROUNDS: u64 = 10_000;
/// The floor for the time of a call on a small object. Without it, a few cache misses would dominate the ratio for very
/// fast calls.
const CALL_NS_MIN: f64 = 150.0;
/// The time limit for a call whatever the ratio, which bounds the duration of a test.
const CALL_NS_MAX: f64 = 500_000.0;
/// The number of evictions that age a full cache. Python's `dict` keeps the slots of deleted keys until it is resized,
/// and after this many evictions, skipping them costs several times the limit.
pub(crate) const EVICTION_ROUNDS: u64 = 300_000;
/// The number of samples of each size before a solution can pass.
const SAMPLES_MIN: usize = 3;
/// The number of samples of the large object that must be within the limit. A virtual machine's CPU clock can report too
/// little time, so one sample isn't enough.
const FAST_SAMPLES_MIN: usize = 2;
/// The number of samples before a solution fails.
const SAMPLES_MAX: usize = 20;

/// Describes a round that exceeds the adapters' limits on work.
const LINEAR_WORK: &str =
    "{{runs more than 10,000 lines or |}}allocates more than 100 KB, which takes O(n) time.";

pub(crate) const TIMERS: Adapters = Adapters {
    python: include_str!("growth/timer.py"),
    java: include_str!("growth/Adapter.java"),
};

/// Runs the exercise's growth tests, and returns the first failure. This replaces the adapter in the harness, so it
/// must be the last layer.
pub(crate) fn check_growth(
    runner: &mut CheckRunner<'_>,
    file: &Path,
) -> Result<Option<Failure>, ExerciseError> {
    let tests = (runner.exercise.growth)();
    if !tests.is_empty()
        && let Some(failure) = runner.load_with_adapters(file, Some(TIMERS))?
    {
        return Ok(Some(failure));
    }
    for test in &tests {
        (runner.on_progress)(test.name);
        runner.record_test(test.name, Layer::Growth, 1);
        let mut sampler = GrowthSampler::new(runner, test);
        let (language, mut wrong_call) = (runner.language, None);
        let found = match test.limit {
            GrowthLimit::Time => find_linear_work(&mut sampler, test, RATIO_MAX),
            GrowthLimit::TimeWithFewKeys => {
                find_linear_work(&mut sampler, test, FEW_KEYS_RATIO_MAX)
            }
            GrowthLimit::Memory => find_leak(&mut sampler, test),
        };
        let (happened, line) = match found {
            Ok(None) => continue,
            Ok(Some(why)) if test.limit == GrowthLimit::Memory => {
                let (got, expected) = (String::new(), None);
                (Happened::Wrong { got, expected, why }, None)
            }
            Ok(Some(evidence)) => {
                let name = test.name;
                let why = format!(
                    "Your results are correct, but the check \"{name}\" failed. {evidence}"
                );
                (Happened::TooSlow(runner.language.adapt_text(&why)), None)
            }
            Err(TimingError::WrongResult(at, got)) => {
                let (step, expected) = &test.expected[at];
                wrong_call = Some(step);
                let why = "Your code passes the small tests. Look for a fixed size limit or a number that overflows.";
                let (got, expected) = (
                    got.format_for_report(language),
                    Some(expected.format_for_report(language)),
                );
                let why = why.to_owned();
                (Happened::Wrong { got, expected, why }, None)
            }
            Err(TimingError::Learner(raised)) => runner.describe_error_with_line(raised),
            Err(TimingError::Harness(error)) => return Err(error),
        };
        return Ok(Some(Failure {
            layer: Layer::Growth,
            test: test.name.to_owned(),
            file: runner.learner_file_name(),
            line,
            method: match wrong_call {
                Some(step) => language.convert_identifier(step.method),
                None => workload::format_method_names(sampler.latest_calls, language),
            },
            happened,
            program: test.format_program(&runner.exercise.card, language, wrong_call),
            run: None,
            printed: String::new(),
            more: 0,
        }));
    }
    Ok(None)
}

/// Runs one test of memory. If the solution fails it, returns the evidence and advice.
fn find_leak<'a>(
    sampler: &mut GrowthSampler<'a, '_>,
    test: &'a GrowthTest,
) -> Result<Option<String>, TimingError> {
    sampler.create_large_object()?;
    let kept = sampler.count_new_references(&test.fill, MEMORY_ROUNDS)?;
    let advice = test.advice;
    Ok((2 * kept > MEMORY_ROUNDS).then(|| {
        format!("Your results are correct, but after {MEMORY_ROUNDS} rounds, your object holds {kept} more references. {advice}")
    }))
}

/// Runs one test of time, in which a round may get `ratio` times slower. If the solution fails it, returns the evidence and
/// advice.
fn find_linear_work<'a>(
    sampler: &mut GrowthSampler<'a, '_>,
    test: &'a GrowthTest,
    ratio: f64,
) -> Result<Option<String>, TimingError> {
    // These samples also make the JVM compile the timed methods, long before their times count.
    let (mut fill_ns, mut timed_ns) = (f64::INFINITY, f64::INFINITY);
    for _ in 0..SAMPLES_MIN {
        let [fill, timed] = sampler.sample_small_object_ns()?;
        (fill_ns, timed_ns) = (fill_ns.min(fill), timed_ns.min(timed));
    }
    sampler.create_large_object()?;
    let timed_rounds = LARGE_ROUNDS - WATCHED_ROUNDS;
    let mut evidence = run_large_object_until_slow(
        sampler,
        &test.fill,
        timed_rounds,
        fill_ns,
        FILL_ALLOWANCE * ratio,
    )?;
    if evidence.is_none() && sampler.probe_for_linear_work(&test.fill)? {
        evidence = Some(LINEAR_WORK.to_owned());
    }
    if let Some(evidence) = evidence {
        return Ok(Some(format!(
            "One round of the first loop {evidence} Look for a call that scans, sorts, shifts or copies a whole collection."
        )));
    }
    sampler.check_results()?;
    if sampler.probe_for_linear_work(&test.timed)? {
        let advice = test.advice;
        return Ok(Some(format!(
            "One round of the timed loop {LINEAR_WORK} {advice}"
        )));
    }
    if sampler.probe_for_array_shifts()? {
        return Ok(Some(format!(
            "The timed loop keeps moving thousands of items in a list. Inserting or removing an item shifts all the \
             items after it, which takes O(n) time. {}",
            test.advice
        )));
    }
    let mut times = run_large_object_until_slow(
        sampler,
        &test.timed,
        LARGE_ROUNDS + test.aging_rounds,
        timed_ns,
        ratio,
    )?;
    if times.is_none() {
        times = compare_small_and_large_timings(sampler, test, timed_ns, ratio)?;
    }
    if times.is_none() {
        sampler.time_large_object_rounds(&test.last, 1)?;
    } else {
        sampler.narrow_to_slowest_call()?;
    }
    Ok(times.map(|times| format!("One round of the timed loop {times} {}", test.advice)))
}

/// Runs `calls` on the large object up to the round `end`. If they stay too slow, stops and describes their times.
fn run_large_object_until_slow<'a>(
    sampler: &mut GrowthSampler<'a, '_>,
    calls: &'a [LoopCall],
    end: u64,
    small_ns: f64,
    ratio: f64,
) -> Result<Option<String>, TimingError> {
    let limit_ns = round_limit_ns(calls, small_ns, ratio);
    let mut slow_samples = 0;
    while sampler.next_round < end {
        let large_ns = sampler.sample_large_object_ns(calls, end, slow_samples)?;
        slow_samples = if large_ns > limit_ns {
            slow_samples + 1
        } else {
            0
        };
        if slow_samples == SAMPLES_MAX {
            let size = sampler.next_round.min(LARGE_ROUNDS);
            return Ok(Some(describe_times(small_ns, large_ns, size, limit_ns)));
        }
    }
    Ok(None)
}

/// Samples the timed loop at both sizes in turn. Describes the times if it is too slow on the large object.
fn compare_small_and_large_timings<'a>(
    sampler: &mut GrowthSampler<'a, '_>,
    test: &'a GrowthTest,
    mut small_ns: f64,
    ratio: f64,
) -> Result<Option<String>, TimingError> {
    let mut samples_ns = Vec::new();
    loop {
        // A retry must not tighten the limit.
        if samples_ns.len() < SAMPLES_MIN {
            let [_, timed_ns] = sampler.sample_small_object_ns()?;
            small_ns = small_ns.min(timed_ns);
        }
        samples_ns.push(sampler.sample_large_object_ns(&test.timed, u64::MAX, samples_ns.len())?);
        if samples_ns.len() < SAMPLES_MIN {
            continue;
        }
        samples_ns.sort_by(f64::total_cmp);
        let large_ns = samples_ns[FAST_SAMPLES_MIN - 1];
        let limit_ns = round_limit_ns(&test.timed, small_ns, ratio);
        if large_ns <= limit_ns {
            return Ok(None);
        }
        if samples_ns.len() == SAMPLES_MAX {
            return Ok(Some(describe_times(
                small_ns,
                large_ns,
                LARGE_ROUNDS,
                limit_ns,
            )));
        }
    }
}

fn round_limit_ns(calls: &[LoopCall], small_ns: f64, ratio: f64) -> f64 {
    let count = calls.len() as f64;
    (ratio * small_ns.max(count * CALL_NS_MIN)).min(count * CALL_NS_MAX)
}

fn describe_times(small_ns: f64, large_ns: f64, size: u64, limit_ns: f64) -> String {
    let [small, large, limit] = [small_ns, large_ns, limit_ns].map(|ns| ns / 1e3);
    format!(
        "took {small:.2} microseconds at size {SMALL_ROUNDS}, and {large:.2} microseconds at size {size}. The limit \
         was {limit:.2} microseconds."
    )
}
