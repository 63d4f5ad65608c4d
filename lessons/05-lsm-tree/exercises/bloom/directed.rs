//! Directed tests for the Bloom filter exercise.

use super::{
    check_bit_budget, check_false_positive_rate, check_no_false_negatives,
    check_rate_against_engine,
};
use crate::check::{DirectedRule, PortabilityTest, directed_rule, steps};
use crate::{Done, Step, Wrong, call};

/// Adds 24 keys of every length, some with bytes that aren't valid text, and then looks up each one.
fn add_and_look_up_case(keys: u32, bits_per_key: u32) -> Vec<Step> {
    let all = (0..24_u8).map(|number| vec![number * 11; usize::from(number % 8 + 1)]);
    let mut steps = steps![new(keys, bits_per_key)];
    steps.extend(all.clone().map(|key| call!("add", key.as_slice())));
    steps.extend(all.map(|key| call!("may_contain", key.as_slice())));
    steps
}

fn check_near_optimal_rate(done: &[Done]) -> Result<(), Wrong> {
    check_false_positive_rate(done)?;
    check_rate_against_engine(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "A filter of any size finds every key, even when it is overfull",
            check_no_false_negatives,
            [
                add_and_look_up_case(1, 4),
                add_and_look_up_case(3, 5),
                add_and_look_up_case(8, 8),
                add_and_look_up_case(1_000, 12),
            ],
        ),
        directed_rule(
            "The number of bits that a key sets suits the bits per key",
            check_near_optimal_rate,
            [4, 12].map(|bits| steps![new(1_000, bits), rate(1_000)]),
        ),
        directed_rule(
            "An overfull filter doesn't grow",
            check_bit_budget,
            [steps![new(520, 8), rate(1_040)]],
        ),
    ]
}

/// About one lookup in seven is a false positive, and which ones are depends on the hash.
pub(crate) fn portability_test() -> PortabilityTest {
    let key = |prefix: &str, number: u32| format!("{prefix}{number}").into_bytes();
    let adds = (0..8).map(|number| call!("add", key("in", number).as_slice()));
    let lookups = (0..200).map(|number| call!("may_contain", key("out", number).as_slice()));
    PortabilityTest {
        name: "A key sets the same bits in every process",
        setup: [steps![new(8, 4)], adds.collect()].concat(),
        queries: lookups.collect(),
        consequence: "After a restart, a saved filter would test other bits and report false negatives.",
    }
}
