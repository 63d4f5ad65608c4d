//! Directed tests for the sampled LRU exercise.

use super::{
    check_against_engine, check_victim_age, evictions_with_cached_keys, key_name, new_cache_step,
    parse_capacity_and_sample_size,
};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Done, Step, Wrong, call};

/// The number of consecutive evictions in which every possible victim must occur. In a cache of up to three entries,
/// a correct solution misses one with a probability below 1e-8.
const EVICTIONS: usize = 50;

fn put_step(number: u64) -> Step {
    call!("put", key_name(number), "milk")
}

fn distinct_puts_case(capacity: u64, samples: u64, evictions: u64) -> Vec<Step> {
    let puts = (1..=capacity + evictions).map(put_step);
    [new_cache_step(capacity, samples, 7)]
        .into_iter()
        .chain(puts)
        .collect()
}

/// Fills an exact LRU cache with k1 to k3, runs `steps`, and then evicts all three entries.
fn exact_lru_case(samples: u64, steps: Vec<Step>) -> Vec<Step> {
    let full = vec![
        new_cache_step(3, samples, 7),
        put_step(1),
        put_step(2),
        put_step(3),
    ];
    [full, steps, vec![put_step(4), put_step(5), put_step(6)]].concat()
}

fn check_every_age_is_evicted(done: &[Done]) -> Result<(), Wrong> {
    let steps: Vec<&Step> = done.iter().map(|done| &done.step).collect();
    let victims = evictions_with_cached_keys(done)?;
    let (Some((capacity @ ..=3, samples)), Some(recent)) = (
        parse_capacity_and_sample_size(&steps),
        victims.last_chunk::<EVICTIONS>(),
    ) else {
        return Ok(());
    };
    let occurs = |age: &usize| recent.iter().any(|(gone, there)| there[*age] == *gone);
    match (0..=capacity.saturating_sub(samples)).find(|age| !occurs(age)) {
        None => Ok(()),
        Some(age) => Err(Wrong::rule(format!(
            "With a sample of {samples} from {capacity} entries, the {} entry must sometimes be evicted. None of the \
             last {EVICTIONS} evictions picked it. Check the size of the sample, and that it can contain any entry.",
            ["oldest", "second oldest", "newest"][age]
        ))),
    }
}

/// Compares the last result of the second cache with that of the first, if both have had the same calls.
fn check_same_seed_same_result(done: &[Done]) -> Result<(), Wrong> {
    let [first, second] =
        [1, 2].map(|on| Vec::from_iter(done.iter().filter(|done| done.step.on == on)));
    let Some(first) = first.get(..second.len()) else {
        return Ok(());
    };
    let is_same = first
        .iter()
        .zip(&second)
        .all(|(a, b)| a.step.with == b.step.with);
    match (first.last(), second.last()) {
        (Some(a), Some(b)) if is_same && a.answer != b.answer => Err(Wrong::rule(format!(
            "The first cache evicted {}. Both caches had the same seed and the same calls, so they must evict the \
             same keys. Make every random choice with `rng`.",
            a.answer.text().unwrap_or("nothing")
        ))),
        _ => Ok(()),
    }
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let twin = |on| {
        distinct_puts_case(6, 1, 20)
            .into_iter()
            .map(move |step| step.on(on))
    };
    vec![
        directed_rule(
            "A hit and an update each count as a use, and a miss doesn't",
            check_against_engine,
            [
                exact_lru_case(3, steps![get("k1")]),
                exact_lru_case(3, steps![get("k2"), get("k1"), put("k3", "tea"), get("k2")]),
                exact_lru_case(3, steps![put("k2", "tea"), get("k1"), get("k4")]),
                exact_lru_case(12, steps![get("k3"), get("k3"), get("k2"), get("k1")]),
            ],
        ),
        directed_rule(
            "The new key takes the place of the evicted one",
            check_against_engine,
            [exact_lru_case(
                3,
                steps![put("k7", "tea"), get("k7"), get("k1"), put("k7", "jam")],
            )],
        ),
        directed_rule(
            "An empty string is a value like any other",
            check_against_engine,
            [exact_lru_case(
                3,
                steps![put("k1", ""), put("k2", ""), get("k1"), put("k2", "tea")],
            )],
        ),
        directed_rule(
            "The sampled entries are distinct, and don't include the new key",
            check_victim_age,
            [
                distinct_puts_case(3, 2, 60),
                distinct_puts_case(6, 5, 60),
                distinct_puts_case(1, 1, 3),
            ],
        ),
        directed_rule(
            "The sample has the given size, and can contain any entry",
            check_every_age_is_evicted,
            [1, 2].map(|samples| distinct_puts_case(3, samples, 60)),
        ),
        directed_rule(
            "All random choices come from the given generator",
            check_same_seed_same_result,
            [twin(1).chain(twin(2)).collect()],
        ),
    ]
}
