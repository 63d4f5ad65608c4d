//! Directed tests for the TinyLFU admission exercise. The task determines every result, so a model computes them all.

use super::{Sketch, check_minimum_counter, int_arguments};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Done, Step, Value, Wrong, call};

struct TinyLfuModel {
    sketch: Sketch,
    /// The cached keys, least recently used first.
    keys: Vec<u64>,
}

impl TinyLfuModel {
    fn estimate(&self, key: u64) -> u64 {
        self.sketch.counters(key).into_iter().min().unwrap_or(0)
    }

    /// Applies a call, and returns its expected result with an explanation.
    fn apply(&mut self, step: &Step) -> Option<(Value, String)> {
        match (step.method, int_arguments(step)?.as_slice()) {
            ("record", &[key]) => {
                self.sketch.record_access(key);
                None
            }
            ("estimate", &[key]) => {
                let why = format!(
                    "The counters of key {key} should be {:?} {}. Each `access` records one use, whether it hits or \
                     misses.",
                    self.sketch.counters(key),
                    self.sketch.describe_halvings()
                );
                Some((self.estimate(key).into(), why))
            }
            ("admit", &[candidate, victim]) => {
                let (candidate, victim) = (self.estimate(candidate), self.estimate(victim));
                let why = format!(
                    "The candidate's estimate is {candidate}, and the victim's is {victim}."
                );
                Some(((candidate > victim).into(), why))
            }
            ("access", &[key]) => {
                let why = format!(
                    "Before this call, the cache should hold the keys {:?}, least recently used first.",
                    self.keys
                );
                Some((self.access(key).into(), why))
            }
            _ => None,
        }
    }

    fn access(&mut self, key: u64) -> bool {
        self.sketch.record_access(key);
        let is_hit = self.keys.contains(&key);
        self.keys.retain(|other| *other != key);
        if self.keys.len() as u64 == self.sketch.capacity {
            if self.estimate(key) <= self.estimate(self.keys[0]) {
                return false;
            }
            self.keys.remove(0);
        }
        self.keys.push(key);
        is_hit
    }
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    let (Some(sketch), Some(last)) = (done.get(..1).and_then(Sketch::from_calls), done.last())
    else {
        return Ok(());
    };
    let mut model = TinyLfuModel {
        sketch,
        keys: Vec::new(),
    };
    match done.iter().fold(None, |_, done| model.apply(&done.step)) {
        Some((expected, why)) if expected != last.answer => Err(Wrong::answer(expected, why)),
        _ => Ok(()),
    }
}

/// Records each key, and asks for the estimates of `watched` after every use.
fn record_and_estimate_case(
    capacity: u32,
    keys: impl Iterator<Item = u32>,
    watched: &[u32],
) -> Vec<Step> {
    let mut steps = steps![new(capacity)];
    for key in keys {
        steps.push(call!("record", key));
        steps.extend(watched.iter().map(|key| call!("estimate", *key)));
    }
    steps
}

fn access_case(capacity: u32, keys: &[u32]) -> Vec<Step> {
    let mut steps = steps![new(capacity)];
    steps.extend(keys.iter().map(|key| call!("access", *key)));
    steps.extend((1..=4).map(|key| call!("estimate", key)));
    steps
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "Only the smallest of a key's four counters are incremented",
            check_minimum_counter,
            [1, 2].map(|capacity| {
                record_and_estimate_case(
                    capacity,
                    0..10 * capacity - 1,
                    &[0, 1, 2, 3, 4, 5, 2_000_000],
                )
            }),
        ),
        directed_rule(
            "Counters stop at 15, and are halved after every 10 * capacity uses",
            check_minimum_counter,
            [1, 2].map(|capacity| record_and_estimate_case(capacity, [1; 41].into_iter(), &[1])),
        ),
        directed_rule(
            "Asking for an estimate or an admission is not a use",
            check_against_model,
            [steps![
                new(5),
                record(1),
                admit(2, 1),
                admit(1, 2),
                admit(1, 1),
                estimate(1),
                estimate(2),
                access(1)
            ]],
        ),
        directed_rule(
            "An access is recorded before the admission is decided",
            check_against_model,
            [
                access_case(1, &[1, 2, 2, 2, 1]),
                access_case(2, &[1, 2, 3, 3, 3, 2, 1]),
            ],
        ),
        directed_rule(
            "The victim is the least recently used key, and a rejection doesn't change it",
            check_against_model,
            [
                access_case(2, &[1, 2, 1, 3, 3, 3, 1, 2]),
                access_case(2, &[1, 1, 1, 2, 3, 3, 3, 2, 1]),
                access_case(3, &[1, 2, 3, 4, 4, 4, 2, 3, 1]),
            ],
        ),
    ]
}
