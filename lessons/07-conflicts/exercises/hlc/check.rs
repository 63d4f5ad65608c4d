//! Checks for the hybrid logical clock exercise. The engine's clock receives the same wall clock times and messages,
//! and provides the expected timestamps.

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::time::Wall;
use kvorum::causal::{HLC_AHEAD_MS_MAX, Hlc, Stamp, StampClock as _};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;
pub(super) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Each timestamp is higher than all earlier and received timestamps":
            100 of random_steps => check_timestamps_increase;
        rule "No timestamp is ahead of the latest time that the clock has seen": 100 of random_steps => check_drift_is_bounded;
        engine "The timestamps match the engine's clock": 100 of random_steps => check_against_engine;
    },
    adapters: None,
};

const MS_MAX: i128 = 1_000_000_000;
const COUNT_MAX: i128 = 1_000_000;

pub(super) fn update_step(ms: u64, count: u64, wall_ms: u64) -> Step {
    call!("update", record!("Stamp", ms, count), wall_ms)
}

fn examples() -> Vec<Example> {
    let stamp = |ms: u64, count: u64| record!("Stamp", ms, count);
    examples! {
        after vec![call!("new")];
        "Timestamps stay above a received one when the wall clock is slow":
            update(stamp(1_030, 2), 1_000), now(1_001) => stamp(1_030, 4);
        "The wall clock time is used when it is the latest time":
            now(1_000), update(stamp(400, 7), 1_002) => stamp(1_002, 0);
        "The counter increases within the same millisecond": now(5), now(5) => stamp(5, 1);
        "Timestamps keep increasing when the wall clock is set back":
            now(1_000), now(990) => stamp(1_000, 1);
        "A timestamp that is 60000 ms ahead is accepted": update(stamp(61_000, 0), 1_000) => stamp(61_000, 1);
        "A timestamp that is 60001 ms ahead is rejected": update(stamp(61_001, 0), 1_000) => Value::Nothing;
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_time = |ms: &Value| ms.int().is_some_and(|ms| (1..=MS_MAX).contains(&ms));
    let is_count = |count: &Value| {
        let count = count.int();
        count.is_some_and(|count| (0..=COUNT_MAX).contains(&count))
    };
    let is_sent = |step: &Step| match (step.method, step.with.as_slice()) {
        ("now", [wall_ms]) => is_time(wall_ms),
        ("update", [Value::Record(_, remote), wall_ms]) => {
            let [ms, count] = remote.as_slice() else {
                return false;
            };
            is_time(ms) && is_count(count) && is_time(wall_ms)
        }
        _ => false,
    };
    steps.first() == Some(&call!("new")) && steps[1..].iter().all(is_sent)
}

/// Generates calls with small clock skew, so that equal times are common, and with an occasional remote clock that is
/// far ahead.
fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    let mut wall_ms = rng.between(10, 2_000);
    for _ in 0..rng.between(2, 12) {
        wall_ms = match rng.below(8) {
            0..=3 => wall_ms,
            4..=5 => wall_ms + 1,
            6 => wall_ms + rng.between(2, 6),
            _ => wall_ms - rng.between(1, 5),
        };
        let remote_ms = match rng.below(8) {
            0 => wall_ms + HLC_AHEAD_MS_MAX + rng.below(3),
            _ => wall_ms + rng.below(6) - 2,
        };
        steps.push(match rng.below(2) {
            0 => call!("now", wall_ms),
            _ => update_step(remote_ms, rng.below(5), wall_ms),
        });
    }
    steps
}

// Property checks, which validate the results of the learner's code.

/// A hybrid timestamp as physical time in milliseconds and a logical counter.
type HybridTimestamp = (i128, i128);

pub(super) fn parse_timestamp(value: &Value) -> Option<HybridTimestamp> {
    match value {
        Value::List(fields) | Value::Record(_, fields) => match fields.as_slice() {
            [ms, count] => Some((ms.int()?, count.int()?)),
            _ => None,
        },
        _ => None,
    }
}

fn wall_time_argument_ms(step: &Step) -> i128 {
    step.with.last().and_then(Value::int).unwrap_or(0)
}

/// Returns the remote timestamp of an `update` call, unless it is so far ahead that it must be rejected.
fn accepted_remote_timestamp(step: &Step) -> Option<HybridTimestamp> {
    let remote = step.with.first().and_then(parse_timestamp)?;
    let is_taken = remote.0 - wall_time_argument_ms(step) <= i128::from(HLC_AHEAD_MS_MAX);
    is_taken.then_some(remote)
}

/// Returns the timestamp that a call returned, or `None` for `new` and for an update that must be rejected.
fn returned_timestamp(last: &Done) -> Result<Option<HybridTimestamp>, Wrong> {
    let is_refused =
        last.step.method == "update" && accepted_remote_timestamp(&last.step).is_none();
    if last.step.method == "new" || is_refused {
        return Ok(None);
    }
    let stamp = parse_timestamp(&last.answer);
    stamp.map(Some).ok_or_else(|| {
        Wrong::rule(format!(
            "`{}` must return a `Stamp` here.",
            last.step.method
        ))
    })
}

fn check_timestamps_increase(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let Some(stamp) = returned_timestamp(last)? else {
        return Ok(());
    };
    if let Some(remote) = accepted_remote_timestamp(&last.step).filter(|remote| stamp <= *remote) {
        return Err(Wrong::rule(format!(
            "The message had the timestamp {}. Anything that happens after the message arrives needs a higher \
             timestamp, or it will lose to that message.",
            format_timestamp(remote)
        )));
    }
    let highest = before
        .iter()
        .filter_map(|done| parse_timestamp(&done.answer))
        .max();
    match highest.filter(|highest| stamp <= *highest) {
        Some(highest) => Err(Wrong::rule(format!(
            "This clock has already returned {}. A later write needs a higher timestamp, or it will be lost.",
            format_timestamp(highest)
        ))),
        None => Ok(()),
    }
}

fn check_drift_is_bounded(done: &[Done]) -> Result<(), Wrong> {
    let Some(last) = done.last() else {
        return Ok(());
    };
    let Some((ms, _)) = returned_timestamp(last)? else {
        return Ok(());
    };
    let steps = done.iter().map(|done| &done.step);
    let shown = steps.clone().map(wall_time_argument_ms);
    let latest = shown.chain(
        steps
            .filter_map(accepted_remote_timestamp)
            .map(|remote| remote.0),
    );
    let latest = latest.max().unwrap_or(0);
    if ms <= latest {
        return Ok(());
    }
    let mut steps = done.iter().map(|done| &done.step);
    let refused =
        steps.any(|step| step.method == "update" && accepted_remote_timestamp(step).is_none());
    let why = match refused {
        true => " A rejected timestamp must not change the clock's state.",
        false => "",
    };
    Err(Wrong::rule(format!(
        "The result is too far ahead. The latest wall clock time or accepted remote time was {latest} ms.{why}"
    )))
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let mut clock = Hlc::default();
    let node = NodeId(1);
    let mut highest = (0, 0);
    let mut expected = Value::Nothing;
    let mut why = String::new();
    for Done { step, .. } in done.iter().filter(|done| done.step.method != "new") {
        let wall = Wall(wall_time_argument_ms(step) as u64);
        if let Some((ms, count)) = step.with.first().and_then(parse_timestamp) {
            let remote = Stamp {
                wall_ms: ms as u64,
                logical: count as u32,
                node,
            };
            if clock.observe(remote, wall).is_err() {
                expected = Value::Nothing;
                why = format!(
                    "The remote time {ms} is more than 60000 ms ahead of {}, so it must be rejected.",
                    wall.0
                );
                continue;
            }
            highest = highest.max((ms, count));
        }
        let stamp = clock.stamp(wall, node);
        why = match highest {
            (0, 0) => "Counters start at 0.".to_owned(),
            highest => format!(
                "The highest timestamp returned or accepted so far is {}, and the wall clock time is {}.",
                format_timestamp(highest),
                wall.0
            ),
        };
        highest = (i128::from(stamp.wall_ms), i128::from(stamp.logical));
        expected = record!("Stamp", stamp.wall_ms, stamp.logical);
    }
    match done.last() {
        Some(last) if last.answer != expected.with_records_as_lists() => {
            Err(Wrong::answer(expected, why))
        }
        _ => Ok(()),
    }
}

pub(super) fn format_timestamp((ms, count): HybridTimestamp) -> String {
    format!("[{ms}, {count}]")
}
