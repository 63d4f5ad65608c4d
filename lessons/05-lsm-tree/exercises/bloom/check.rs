//! Checks for the Bloom filter exercise. The filter must have no false negatives, and a false positive rate close to
//! that of the engine's filter.

use kvorum::base::rng::Rng;
use kvorum::storage::table::filter::expected_false_positive_rate;

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;
pub(crate) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The filter has no false negatives": 100 of generate_adds_and_lookups => check_no_false_negatives;
        rule "The false positive rate is low": 4 of generate_full_filter => check_false_positive_rate;
        rule "The filter uses no more bits than it was given": 4 of generate_overfull_filter => check_bit_budget;
        engine "The false positive rate is close to that of the engine's filter": 8 of generate_full_filter_of_any_size => check_rate_against_engine;
    },
    adapters: None,
};

const KEYS_MAX: u64 = 1_000;
/// The minimum number of keys for measuring a false positive rate with little random variation.
const RATED_KEYS_MIN: u64 = 500;
const BITS: core::ops::RangeInclusive<u64> = 4..=12;
const KEY_BYTES_MAX: usize = 8;
/// The number of absent keys that `rate` looks up.
const ASKED: f64 = 5_000.0;

fn examples() -> Vec<Example> {
    examples! {
        "The filter returns true for a key that was added":
            new(100, 10), add(b"milk"), may_contain(b"milk") => true;
        "An empty filter returns false for every key": new(100, 10), may_contain(b"milk") => false;
        "The filter usually returns false for a key that was not added":
            new(100, 10), add(b"milk"), may_contain(b"tea") => false;
    }
}

/// Extracts the filter's capacity and bits per key from a `new` call.
fn parse_capacity_and_bits_per_key(step: &Step) -> Option<(u64, u64)> {
    let [keys, bits] = step.with.as_slice() else {
        return None;
    };
    Some((keys.int()?.try_into().ok()?, bits.int()?.try_into().ok()?))
}

fn is_valid_case(steps: &[Step]) -> bool {
    let Some((new, calls)) = steps.split_first() else {
        return false;
    };
    let Some((keys, bits)) = parse_capacity_and_bits_per_key(new).filter(|_| new.method == "new")
    else {
        return false;
    };
    (1..=KEYS_MAX).contains(&keys)
        && BITS.contains(&bits)
        && calls
            .iter()
            .all(|step| match (step.method, step.with.as_slice()) {
                ("add" | "may_contain", [Value::Bytes(key)]) => {
                    (1..=KEY_BYTES_MAX).contains(&key.len())
                }
                ("rate", [Value::Int(added)]) => {
                    let full = i128::from(keys);
                    keys >= RATED_KEYS_MIN && calls.len() == 1 && [full, 2 * full].contains(added)
                }
                _ => false,
            })
}

// Generators for random test cases.

fn generate_adds_and_lookups(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(1, 12);
    let mut steps = vec![call!("new", count, rng.between(*BITS.start(), *BITS.end()))];
    let keys: Vec<String> = (0..count)
        .map(|_| format!("k{}", rng.below(1_000)))
        .collect();
    steps.extend(keys.iter().map(|key| call!("add", key.as_bytes())));
    steps.extend(keys.iter().map(|key| call!("may_contain", key.as_bytes())));
    steps
}

fn generate_rate_measurement(rng: &mut Rng, bits: u64, fill: u64) -> Vec<Step> {
    let keys = rng.between(RATED_KEYS_MIN, KEYS_MAX);
    vec![call!("new", keys, bits), call!("rate", fill * keys)]
}

/// Generates a filter filled to capacity, with 4, 8 or 10 bits per key as in the task.
fn generate_full_filter(rng: &mut Rng) -> Vec<Step> {
    let bits = [4, 8, 10][rng.index(3)];
    generate_rate_measurement(rng, bits, 1)
}

fn generate_overfull_filter(rng: &mut Rng) -> Vec<Step> {
    let bits = rng.between(6, 10);
    generate_rate_measurement(rng, bits, 2)
}

fn generate_full_filter_of_any_size(rng: &mut Rng) -> Vec<Step> {
    let bits = rng.between(*BITS.start(), *BITS.end());
    generate_rate_measurement(rng, bits, 1)
}

// Property checks, which validate the results of the learner's code.

fn check_no_false_negatives(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let was_added = |done: &Done| done.step.method == "add" && done.step.with == last.step.with;
    let is_denied = last.step.method == "may_contain" && last.answer != Value::Bool(true);
    match is_denied && before.iter().any(was_added) {
        true => Err(Wrong::answer(
            true,
            "This key was added, so this is a false negative. A store would skip the run and report that the key \
             doesn't exist.",
        )),
        false => Ok(()),
    }
}

/// Returns the false positive rate that `rate` measured, the number of keys added and the configured bits per key.
/// Returns `None` unless the filter holds `fill` times its capacity, because shrinking can change either number.
fn measured_false_positive_rate(
    done: &[Done],
    fill: u64,
) -> Result<Option<(f64, u64, u64)>, Wrong> {
    let [new, Done { step, answer }] = done else {
        return Ok(None);
    };
    let added = step
        .with
        .first()
        .and_then(Value::int)
        .filter(|_| step.method == "rate");
    match (parse_capacity_and_bits_per_key(&new.step), added, answer) {
        (Some((keys, bits)), Some(added), Value::Float(rate)) => {
            Ok((added as u64 == fill * keys).then_some((*rate, added as u64, bits)))
        }
        (_, Some(_), _) => Err(Wrong::rule(
            "`rate` must return a fraction from 0 to 1. Don't change that method.",
        )),
        _ => Ok(None),
    }
}

/// Returns the allowed sampling error in a measured false positive rate, which is three standard deviations.
fn allowed_sampling_error(rate: f64) -> f64 {
    3.0 * (rate / ASKED).sqrt()
}

fn format_percent(rate: f64) -> String {
    format!("{:.1}%", rate * 100.0)
}

/// Returns the false positive rate of a standard Bloom filter with the optimal number of hash functions.
fn optimal_false_positive_rate(bits_per_key: f64) -> f64 {
    (-bits_per_key * core::f64::consts::LN_2.powi(2)).exp()
}

fn check_false_positive_rate(done: &[Done]) -> Result<(), Wrong> {
    let Some((rate, _, bits)) = measured_false_positive_rate(done, 1)? else {
        return Ok(());
    };
    let best = optimal_false_positive_rate(bits as f64);
    if rate <= (2.5 * best + allowed_sampling_error(best)).min(0.25) {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The false positive rate is {} for 5,000 absent keys. With {bits} bits per key, it should be about {}. \
         Check that you return true only when all of a key's bits are set, and that the bits are spread over the \
         whole filter.",
        format_percent(rate),
        format_percent(best)
    )))
}

fn check_bit_budget(done: &[Done]) -> Result<(), Wrong> {
    let Some((rate, added, bits)) = measured_false_positive_rate(done, 2)? else {
        return Ok(());
    };
    // The filter holds twice its capacity, so each key effectively has half as many bits.
    let best = optimal_false_positive_rate(bits as f64 / 2.0);
    if rate >= 0.75 * best - allowed_sampling_error(best) {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "The checks added {added} keys to a filter of {} bits, which is twice its capacity. The best possible false \
         positive rate is then {}, but yours is {}. Your filter must be using more bits than it was given.",
        added / 2 * bits,
        format_percent(best),
        format_percent(rate)
    )))
}

fn check_rate_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((rate, _, bits)) = measured_false_positive_rate(done, 1)? else {
        return Ok(());
    };
    let engine = expected_false_positive_rate(bits as f64);
    let limit = 1.25 * engine;
    if rate <= limit + allowed_sampling_error(limit) {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "Your false positive rate is {}. The engine's filter, with the same {bits} bits per key, achieves {}. How \
         many bits should each key set when there are {bits} bits per key?",
        format_percent(rate),
        format_percent(engine)
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_is_judged_only_at_the_fill_that_the_message_states() {
        let rated = |added: u64, rate: f64| {
            let steps = [call!("new", 500, 8), call!("rate", added)];
            let done = steps.into_iter().zip([Value::Nothing, rate.into()]);
            Vec::from_iter(done.map(|(step, answer)| Done { step, answer }))
        };
        // These are the rates of a correct filter, when it is full and when it holds twice its capacity.
        assert_eq!(check_bit_budget(&rated(500, 0.022)), Ok(()));
        assert_eq!(check_false_positive_rate(&rated(1_000, 0.22)), Ok(()));
        assert_eq!(check_rate_against_engine(&rated(1_000, 0.22)), Ok(()));
        assert!(check_bit_budget(&rated(1_000, 0.022)).is_err());
        assert!(check_false_positive_rate(&rated(500, 0.22)).is_err());
        assert!(check_rate_against_engine(&rated(500, 0.22)).is_err());
    }
}
