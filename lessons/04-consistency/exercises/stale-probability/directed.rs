//! Directed tests for the stale read probability exercise. They try every cluster size and every pair of quorums.

use super::{LIMITS, REPLICAS_MAX, int_arguments};
use crate::check::{DirectedRule, directed_rule};
use crate::{Done, Step, Value, Wrong, call};

/// Returns one case for each n, with the calls for every w.
fn for_every_size(calls: fn(usize, usize) -> Vec<Step>) -> impl Iterator<Item = Vec<Step>> {
    (1..=REPLICAS_MAX).map(move |n| (1..=n).flat_map(|w| calls(n, w)).collect())
}

/// Returns the fraction of the sets of r replicas that contain none of the first w replicas.
fn miss_fraction(n: usize, r: usize, w: usize) -> f64 {
    let reads = || (0..1_u32 << n).filter(|set| set.count_ones() as usize == r);
    let misses = reads().filter(|set| set.trailing_zeros() as usize >= w);
    misses.count() as f64 / reads().count() as f64
}

fn matches_enumeration(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let (expected, why) = match (step.method, int_arguments(step).as_slice()) {
        ("replicas_to_ask", &[n, w]) => {
            let limit = step.with.get(2).and_then(Value::number).unwrap_or(0.0);
            let r = (1..=n)
                .find(|r| miss_fraction(n, *r, w) <= limit)
                .unwrap_or(n);
            let why = format!(
                "With r = {r}, a read misses the write with probability {:.3}. No smaller r meets the limit.",
                miss_fraction(n, r, w)
            );
            (Value::from(r), why)
        }
        (_, &[n, r, w, ref k @ ..]) => {
            let (once, k) = (miss_fraction(n, r, w), k.first().copied().unwrap_or(1));
            let why = format!(
                "A read misses one write with probability {once:.6}. The writes are independent, and k is {k}."
            );
            (once.powi(k as i32).into(), why)
        }
        _ => return Ok(()),
    };
    match expected.is_met_by(answer) {
        true => Ok(()),
        false => Err(Wrong::answer(expected, why)),
    }
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "The probability is exact for every n, r and w",
            matches_enumeration,
            for_every_size(|n, w| {
                (1..=n)
                    .map(|r| call!("stale_probability", n, r, w))
                    .collect()
            }),
        ),
        directed_rule(
            "Each of the k writes picks its replicas independently",
            matches_enumeration,
            for_every_size(|n, w| {
                (1..=3)
                    .map(|k| call!("stale_probability", n, n.min(2), w, k))
                    .collect()
            }),
        ),
        directed_rule(
            "The smallest r is exact for every n and w",
            matches_enumeration,
            for_every_size(|n, w| {
                LIMITS
                    .map(|limit| call!("replicas_to_ask", n, w, limit))
                    .into()
            }),
        ),
    ]
}
