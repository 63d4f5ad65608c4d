//! Checks for the log-structured store exercise. The store must behave like a plain map across merges, restarts and
//! power failures.

use kvorum::base::rng::Rng;

use crate::durable::{CUT, DurabilityModel};
use crate::{
    Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties, record,
};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A deleted key stays deleted after a restart": 1 of delete_and_restart => check_store_results;
        rule "Merges and restarts don't change any values": 100 of generate_without_crashes => check_store_results;
        rule "A power failure never loses an acknowledged write": 150 of generate_power_cuts => check_store_results;
        rule "A merge survives a power failure at any step": 250 of generate_interrupted_merge => check_store_results;
    },
    adapters: adapters!(),
};

const CALLS_MAX: usize = 30;
const VALUE_BYTES_MAX: usize = 3;
/// The maximum number of bytes of a torn write that survive a power failure. No frame is longer than this.
const KEPT_MAX: i128 = 16;

fn open_store_step() -> Step {
    call!("new", record!("Disk"))
}

pub(super) fn examples() -> Vec<Example> {
    examples! {
        after vec![open_store_step()];
        "A get returns the latest value": put(b"a", b"1"), put(b"a", b"2"), get(b"a") => b"2";
        "A key that was never written has no value": get(b"a") => Value::Nothing;
        "A deleted key has no value": put(b"a", b"1"), delete(b"a"), get(b"a") => Value::Nothing;
        "A merge keeps the current values": put(b"a", b"1"), put(b"b", b"2"), merge(), get(b"a") => b"1";
    }
}

pub(super) fn is_valid_case(steps: &[Step]) -> bool {
    let is_key = |key: &Vec<u8>| matches!(key.as_slice(), [b'a'..=b'z']);
    steps.len() <= CALLS_MAX
        && steps.first() == Some(&open_store_step())
        && steps[1..]
            .iter()
            .all(|step| match (step.method, step.with.as_slice()) {
                ("put", [Value::Bytes(key), Value::Bytes(value)]) => {
                    is_key(key) && (1..=VALUE_BYTES_MAX).contains(&value.len())
                }
                ("get" | "delete", [Value::Bytes(key)]) => is_key(key),
                ("merge" | "restart", []) => true,
                ("power_cut", [Value::Int(changes), Value::Int(kept)]) => {
                    *changes >= 1 && (0..=KEPT_MAX).contains(kept)
                }
                _ => false,
            })
}

// Generators for random test cases.

const KEYS: [&[u8]; 3] = [b"a", b"b", b"c"];

fn random_write(rng: &mut Rng, number: usize) -> Step {
    let key = KEYS[rng.index(KEYS.len())];
    match rng.below(3) {
        0 => call!("delete", key),
        _ => call!("put", key, number.to_string().as_bytes()),
    }
}

fn random_power_cut(rng: &mut Rng, changes_max: u64) -> Step {
    call!(
        "power_cut",
        rng.between(1, changes_max),
        rng.below(KEPT_MAX as u64 + 1)
    )
}

fn with_final_reads(mut steps: Vec<Step>) -> Vec<Step> {
    steps.extend(KEYS.map(|key| call!("get", key)));
    steps
}

/// This case runs first, because a longer one may find the returning key only by the space that it takes.
fn delete_and_restart(_: &mut Rng) -> Vec<Step> {
    vec![
        open_store_step(),
        call!("put", b"a", b"1"),
        call!("delete", b"a"),
        call!("restart"),
        call!("get", b"a"),
    ]
}

pub(super) fn generate_without_crashes(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(4, 16) as usize {
        steps.push(match rng.below(6) {
            0 => call!("merge"),
            1 => call!("restart"),
            _ => random_write(rng, number),
        });
    }
    with_final_reads(steps)
}

pub(super) fn generate_power_cuts(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(6, 20) as usize {
        steps.push(match rng.below(8) {
            0 => call!("merge"),
            1 => call!("restart"),
            2..4 => random_power_cut(rng, 3),
            _ => random_write(rng, number),
        });
    }
    with_final_reads(steps)
}

/// Generates writes to a few keys across several log files, followed by a merge that a power failure interrupts.
pub(super) fn generate_interrupted_merge(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(3, 7) {
        if rng.chance(0.7) {
            steps.push(call!("restart"));
        }
        let key = KEYS[rng.index(2)];
        steps.push(match rng.chance(0.5) {
            true => call!("delete", key),
            false => call!("put", key, number.to_string().as_bytes()),
        });
    }
    steps.extend([random_power_cut(rng, 5), call!("merge")]);
    with_final_reads(steps)
}

// Property checks, which validate the results of the learner's code.

pub(super) fn check_store_results(done: &[Done]) -> Result<(), Wrong> {
    let store = DurabilityModel::from_calls(done)?;
    match done.last() {
        // After a merge, the files must contain exactly one frame for each live key.
        Some(Done { step, answer }) if step.method == "merge" && answer.text() != Some(CUT) => {
            let (frames, living) = (
                answer.int().unwrap_or(0) as usize,
                store.live_key_count_range(),
            );
            // After a power failure, an interrupted write may or may not have taken effect.
            let due = match living.clone().into_inner() {
                (low, high) if low == high => low.to_string(),
                (low, high) => format!("between {low} and {high}"),
            };
            match living.contains(&frames) {
                true => Ok(()),
                false => Err(Wrong::rule(format!(
                    "After a merge, the files must contain one frame for each key that has a value. The \
                     number of frames is {frames}, but it should be {due}."
                ))),
            }
        }
        _ => Ok(()),
    }
}
