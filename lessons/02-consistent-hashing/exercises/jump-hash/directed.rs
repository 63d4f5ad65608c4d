//! Directed tests for the jump hash exercise.

use super::{BUCKETS_MAX, check_against_engine};
use crate::check::{DirectedRule, directed_rule, steps};

/// The first random number of this key is exactly 2^-19, so its first jump is to bucket 2^19.
const SMALL_R: u64 = 9_973_889_115_095_241_643;
/// The first random number of this key is exactly 1.
const LARGEST_R: u64 = 17_068_571_456_203_592_619;
/// The first random number of this key is exactly 1/2.
const HALF_R: u64 = 7_845_199_419_348_816_811;

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "Keys and states use all 64 bits, without a sign",
            check_against_engine,
            [1, 1 << 32, (1 << 63) - 1, 1 << 63, u64::MAX]
                .map(|key: u64| steps![jump_hash(key, 1_000), jump_hash(key, BUCKETS_MAX)]),
        ),
        directed_rule(
            "A key jumps to the largest j for which r <= (b + 1)/j",
            check_against_engine,
            [
                steps![jump_hash(SMALL_R, (1 << 19) + 1)],
                steps![jump_hash(LARGEST_R, 2)],
                steps![jump_hash(HALF_R, 3)],
            ],
        ),
        directed_rule(
            "A key doesn't jump to a bucket that doesn't exist",
            check_against_engine,
            [
                steps![jump_hash(SMALL_R, 1 << 19)],
                steps![jump_hash(LARGEST_R, 1)],
                steps![jump_hash(HALF_R, 2)],
            ],
        ),
    ]
}
