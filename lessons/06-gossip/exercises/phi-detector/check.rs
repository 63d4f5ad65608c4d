//! Checks for the phi accrual failure detector exercise. The engine's detector provides the expected results.

use core::f64::consts::LN_10;
use core::time::Duration;

use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::membership::{PhiDetector, PhiSettings};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;
pub(super) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Phi is 0 at a heartbeat and grows during a silence":
            60 of generate_long_silence => check_phi_increases;
        rule "The peer is convicted when phi reaches 8":
            60 of generate_long_silence => check_conviction_time;
        engine "The results match the engine's detector": 150 of random_steps => check_against_engine;
    },
    adapters: None,
};

const WINDOW_MAX: u64 = 10;
const THRESHOLD: f64 = 8.0;
const MEAN_MIN_MS: f64 = 1_000.0;
/// The tolerance for comparing phi values, because correct implementations can round differently.
const TOLERANCE: f64 = 1e-9;

fn examples() -> Vec<Example> {
    let phi = |silence_ms: f64, mean_ms: f64| silence_ms / (mean_ms * LN_10);
    examples! {
        "With a mean of 1 second, phi is 4.3 after 10 seconds of silence":
            new(0, 10), heartbeat(1_000), heartbeat(2_000), phi(12_000)
            => phi(10_000.0, MEAN_MIN_MS);
        "With a mean of 1 second, the peer is convicted after 18.4 seconds":
            new(0, 10), convict_at() => 18_421;
        "The mean is at least 1000 ms, even after a burst of heartbeats":
            new(0, 10), heartbeat(1), heartbeat(2), phi(1_002) => phi(1_000.0, MEAN_MIN_MS);
        "The mean includes only the most recent intervals":
            new(0, 2), heartbeat(6_000), heartbeat(8_000), heartbeat(10_000), phi(20_000)
            => phi(10_000.0, 2_000.0);
    }
}

fn to_u64(value: Option<&Value>) -> Option<u64> {
    value?.int()?.try_into().ok()
}

/// Returns a call's time argument in milliseconds, or `None` for `convict_at`.
fn time_argument_ms(step: &Step) -> Option<u64> {
    to_u64(step.with.first())
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_window = |window| to_u64(window).is_some_and(|it| (1..=WINDOW_MAX).contains(&it));
    let times: Vec<u64> = steps.iter().filter_map(time_argument_ms).collect();
    times.is_sorted()
        && steps.iter().enumerate().all(|(at, step)| {
            let arguments = match step.method {
                "new" => 2,
                "convict_at" => 0,
                _ => 1,
            };
            (step.method == "new") == (at == 0)
                && step.with.len() == arguments
                && (arguments == 0 || time_argument_ms(step).is_some())
                && (at > 0 || is_window(step.with.get(1)))
        })
}

// Generators for random test cases.

/// Generates heartbeats at a random typical interval, with occasional bursts and long outages.
fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let usual_ms = [300, 1_000, 2_500, 6_000][rng.index(4)];
    let mut now_ms = rng.below(5_000);
    let mut steps = vec![call!("new", now_ms, rng.between(1, WINDOW_MAX))];
    for _ in 0..20 {
        now_ms += match rng.below(8) {
            0 => 0,
            1 => 30 * usual_ms + rng.below(60_000),
            _ => rng.below(2 * usual_ms),
        };
        steps.push(match rng.below(6) {
            0 => call!("convict_at"),
            1 => call!("phi", now_ms),
            _ => call!("heartbeat", now_ms),
        });
    }
    steps.push(call!("convict_at"));
    steps.push(call!("phi", now_ms + rng.below(20_000)));
    steps
}

/// Generates some heartbeats, followed by repeated `phi` calls during a long silence.
fn generate_long_silence(rng: &mut Rng) -> Vec<Step> {
    let usual_ms = rng.between(500, 5_000);
    let mut now_ms = 0;
    let mut steps = vec![call!("new", now_ms, rng.between(1, WINDOW_MAX))];
    for _ in 0..2 {
        for _ in 0..rng.between(1, 5) {
            now_ms += rng.below(2 * usual_ms);
            steps.push(call!("heartbeat", now_ms));
        }
        steps.push(call!("phi", now_ms));
        steps.push(call!("convict_at"));
        for _ in 0..6 {
            now_ms += rng.below(6 * usual_ms);
            steps.push(call!("phi", now_ms));
        }
    }
    steps
}

// Property checks, which validate the results of the learner's code.

/// Returns the calls from the most recent `heartbeat` or `new` onward.
fn calls_since_heartbeat(done: &[Done]) -> &[Done] {
    let heard = |done: &Done| matches!(done.step.method, "new" | "heartbeat");
    let from = done.iter().rposition(heard).unwrap_or(0);
    &done[from..]
}

fn parse_phi(done: &Done) -> Result<f64, Wrong> {
    match done.answer {
        Value::Float(phi) => Ok(phi),
        Value::Int(phi) => Ok(phi as f64),
        _ => Err(Wrong::rule("`phi` must return a number.")),
    }
}

fn check_phi_increases(done: &[Done]) -> Result<(), Wrong> {
    let [heard, asked @ ..] = calls_since_heartbeat(done) else {
        return Ok(());
    };
    let Some((last, before)) = asked
        .split_last()
        .filter(|(last, _)| last.step.method == "phi")
    else {
        return Ok(());
    };
    let since = time_argument_ms(&heard.step);
    if time_argument_ms(&last.step) == since && parse_phi(last)?.abs() > TOLERANCE {
        return Err(Wrong::answer(
            0.0,
            "A heartbeat arrived in this same millisecond, so there is no silence yet.",
        ));
    }
    let Some(earlier) = before.iter().rfind(|done| done.step.method == "phi") else {
        return Ok(());
    };
    let (then_ms, at_ms) = (
        time_argument_ms(&earlier.step),
        time_argument_ms(&last.step),
    );
    if at_ms > then_ms && parse_phi(last)? <= parse_phi(earlier)? {
        return Err(Wrong::rule(format!(
            "No heartbeat has arrived since {} ms, so phi at {} ms must be higher than phi at {} ms. A silence that \
             hasn't ended doesn't count as an interval.",
            since.unwrap_or(0),
            at_ms.unwrap_or(0),
            then_ms.unwrap_or(0),
        )));
    }
    Ok(())
}

fn check_conviction_time(done: &[Done]) -> Result<(), Wrong> {
    let asked = calls_since_heartbeat(done);
    let Some(last) = asked.last().filter(|last| last.step.method == "phi") else {
        return Ok(());
    };
    let convicted = asked.iter().find(|done| done.step.method == "convict_at");
    let Some(convicted) = convicted else {
        return Ok(());
    };
    let at_ms = to_u64(Some(&convicted.answer))
        .ok_or_else(|| Wrong::rule("`convict_at` must return a time in whole milliseconds."))?;
    let (phi, now_ms) = (parse_phi(last)?, time_argument_ms(&last.step).unwrap_or(0));
    if (phi >= THRESHOLD) == (now_ms >= at_ms) {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "`convict_at` returned {at_ms}, so phi should be {} at {now_ms} ms. One of the two methods is wrong. Check \
         that both use the same mean.",
        if now_ms >= at_ms {
            "8 or more"
        } else {
            "below 8"
        }
    )))
}

/// The engine's detector after replaying a case, with the intervals in its window and the outages that it ignored.
struct ReplayedDetector {
    detector: PhiDetector,
    intervals_ms: Vec<u64>,
    outages_ms: Vec<u64>,
}

fn replay_on_engine(steps: &[&Step]) -> Option<ReplayedDetector> {
    let (first, rest) = steps.split_first()?;
    let window = to_u64(first.with.get(1))? as usize;
    let settings = PhiSettings {
        window,
        ..PhiSettings::default()
    };
    let mut last_ms = time_argument_ms(first)?;
    let mut replay = ReplayedDetector {
        detector: PhiDetector::new(&settings, mono_from_ms(last_ms)),
        intervals_ms: Vec::new(),
        outages_ms: Vec::new(),
    };
    for step in rest.iter().filter(|step| step.method == "heartbeat") {
        let at_ms = time_argument_ms(step)?;
        let silences = match replay.detector.convict_at() <= mono_from_ms(at_ms) {
            true => &mut replay.outages_ms,
            false => &mut replay.intervals_ms,
        };
        silences.push(at_ms - last_ms);
        replay.detector.heartbeat(mono_from_ms(at_ms));
        last_ms = at_ms;
    }
    let old = replay.intervals_ms.len().saturating_sub(window);
    replay.intervals_ms.drain(..old);
    Some(replay)
}

fn mono_from_ms(ms: u64) -> Mono {
    Mono(0).after(Duration::from_millis(ms))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last() else {
        return Ok(());
    };
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    let Some(replay) = replay_on_engine(&steps) else {
        return Ok(());
    };
    let engine = &replay.detector;
    let expected = match last.step.method {
        "phi" => {
            let expected = engine.phi(mono_from_ms(time_argument_ms(&last.step).unwrap_or(0)));
            if (parse_phi(last)? - expected).abs() <= TOLERANCE * expected.max(1.0) {
                return Ok(());
            }
            Value::from(expected)
        }
        // Add 1 ns before rounding up to milliseconds, because the engine truncates times to whole nanoseconds.
        "convict_at" => (engine.convict_at().0 + 1).div_ceil(1_000_000).into(),
        _ => return Ok(()),
    };
    if last.answer == expected {
        return Ok(());
    }
    let intervals: Vec<String> = replay.intervals_ms.iter().map(u64::to_string).collect();
    let intervals = match intervals.is_empty() {
        true => "There are no intervals yet".to_owned(),
        false => format!(
            "The most recent intervals (in ms) are {}",
            intervals.join(", ")
        ),
    };
    let outage = replay
        .outages_ms
        .iter()
        .max()
        .map_or(String::new(), |outage_ms| {
            format!(
                " The silence of {outage_ms} ms was an outage, so it doesn't count as an interval."
            )
        });
    let mean_ms = engine.mean_ns() / 1e6;
    Err(Wrong::answer(
        expected,
        format!("{intervals}, so the mean to use is {mean_ms:.1} ms.{outage}"),
    ))
}
