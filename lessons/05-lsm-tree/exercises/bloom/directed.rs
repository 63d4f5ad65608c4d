//! Directed tests for the Bloom filter exercise.

use super::{as_few, few_pass, no_more_bits, none_denied};
use crate::check::{DirectedRule, rule, steps};
use crate::{Done, Step, Wrong, call};

/// Adds 24 keys of every length, some with bytes that aren't valid text, and then looks up each one.
fn added(keys: u32, bits_per_key: u32) -> Vec<Step> {
    let all = (0..24_u8).map(|number| vec![number * 11; usize::from(number % 8 + 1)]);
    let mut steps = steps![new(keys, bits_per_key)];
    steps.extend(all.clone().map(|key| call!("add", key.as_slice())));
    steps.extend(all.map(|key| call!("may_contain", key.as_slice())));
    steps
}

fn near_optimal(done: &[Done]) -> Result<(), Wrong> {
    few_pass(done)?;
    as_few(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        rule(
            "A filter of any size finds every key, even when it is overfull",
            none_denied,
            [added(1, 4), added(3, 5), added(8, 8), added(1_000, 12)],
        ),
        rule(
            "The number of bits that a key sets suits the bits per key",
            near_optimal,
            [4, 12].map(|bits| steps![new(1_000, bits), rate(1_000)]),
        ),
        rule(
            "An overfull filter doesn't grow",
            no_more_bits,
            [steps![new(520, 8), rate(1_040)]],
        ),
    ]
}
