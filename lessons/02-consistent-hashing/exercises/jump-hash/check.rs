//! Checks for the jump hash exercise. The engine's implementation provides the expected buckets.

use kvorum::base::rng::Rng;
use kvorum::ring::jump_hash;

use crate::{Checks, Done, Example, Step, Value, Wrong, call, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "When buckets are added, a key can move only to a new bucket": 150 of generate_growing_buckets => check_minimal_movement;
        engine "Every result matches the jump hash in Kvorum's engine": 300 of generate_lookup => check_against_engine;
    },
    adapters: None,
};

const BUCKETS_MAX: u32 = 1_000_000;

fn examples() -> Vec<Example> {
    [
        (
            "A key belongs to the last bucket that it jumped to",
            42_u64,
            57,
        ),
        ("With only one bucket, every key is in bucket 0", 7, 1),
        (
            "A key stays in place if its next jump is past the last bucket",
            0,
            12,
        ),
        (
            "Each jump is computed from the current bucket",
            0xDEAD_10CC,
            666,
        ),
        (
            "A million buckets need only about a dozen jumps",
            7,
            BUCKETS_MAX,
        ),
    ]
    .map(|(name, key, buckets)| Example {
        name,
        steps: vec![call!("jump_hash", key, buckets)],
        expected: jump_hash(key, buckets).into(),
    })
    .into()
}

fn parse_key_and_bucket_count(step: &Step) -> Option<(u64, u32)> {
    let [key, buckets] = step.with.as_slice() else {
        return None;
    };
    let (key, buckets) = (key.int()?, buckets.int()?);
    Some((key.try_into().ok()?, buckets.try_into().ok()?))
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        parse_key_and_bucket_count(step)
            .is_some_and(|(_, buckets)| (1..=BUCKETS_MAX).contains(&buckets))
    })
}

/// Generates lookups of one key with a growing number of buckets.
fn generate_growing_buckets(rng: &mut Rng) -> Vec<Step> {
    let key = rng.next_u64();
    let mut buckets = 1 + rng.below(12) as u32;
    let mut steps = Vec::new();
    for _ in 0..8 {
        steps.push(call!("jump_hash", key, buckets));
        buckets += 1 + rng.below(2) as u32;
    }
    steps
}

fn generate_lookup(rng: &mut Rng) -> Vec<Step> {
    let most = [10, 1_000, u64::from(BUCKETS_MAX)][rng.index(3)];
    vec![call!("jump_hash", rng.next_u64(), rng.between(1, most))]
}

/// Returns the key, bucket count and result of the last call, or an error if the result is out of range.
fn last_key_count_and_bucket(done: &[Done]) -> Result<Option<(u64, u32, u32)>, Wrong> {
    let Some((last, (key, buckets))) = done
        .last()
        .and_then(|last| Some((last, parse_key_and_bucket_count(&last.step)?)))
    else {
        return Ok(None);
    };
    let bucket = last
        .answer
        .int()
        .and_then(|bucket| u32::try_from(bucket).ok());
    match bucket.filter(|bucket| *bucket < buckets) {
        Some(bucket) => Ok(Some((key, buckets, bucket))),
        None => Err(Wrong::rule(format!(
            "The number of buckets is {buckets}, so the result must be between 0 and {}.",
            buckets - 1
        ))),
    }
}

fn check_minimal_movement(done: &[Done]) -> Result<(), Wrong> {
    let Some((key, buckets, bucket)) = last_key_count_and_bucket(done)? else {
        return Ok(());
    };
    for earlier in &done[..done.len() - 1] {
        let (Some((other, fewer)), Some(before)) = (
            parse_key_and_bucket_count(&earlier.step),
            earlier.answer.int(),
        ) else {
            continue;
        };
        let is_new = bucket >= fewer;
        if other == key && fewer <= buckets && !is_new && i128::from(bucket) != before {
            return Err(Wrong::rule(format!(
                "When the number of buckets grew from {fewer} to {buckets}, this key moved from bucket \
                 {before} to bucket {bucket}, which already existed. A key may move only to a new bucket."
            )));
        }
    }
    Ok(())
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((key, buckets, bucket)) = last_key_count_and_bucket(done)? else {
        return Ok(());
    };
    let expected = jump_hash(key, buckets);
    if bucket == expected {
        return Ok(());
    }
    // Reconstruct the jumps backward: with only `at` buckets, the key is in the bucket from which it jumped to `at`.
    let (mut moves, mut at) = (vec![expected], expected);
    while at > 0 {
        at = jump_hash(key, at);
        moves.push(at);
    }
    let moves: Vec<String> = moves.iter().rev().map(ToString::to_string).collect();
    Err(Wrong::answer(
        Value::from(expected),
        format!(
            "This key starts in bucket {}. Its next jump would go past the last bucket.",
            moves.join(", then jumps to ")
        ),
    ))
}
