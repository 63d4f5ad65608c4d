//! Checks for the LRU cache with TTLs. The model is a list of live entries in order of use.

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{Int, NewKey, OldKey, Round, Size, Text};
use crate::growth::{EVICTION_ROUNDS, GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model, time_never_decreases};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Expiration and eviction work together in any sequence of calls": 150 of generate_mixed_calls => check_against_model;
    },
    adapters: None,
};

/// A Unix time, which doesn't fit in 32 bits.
const TODAY_MS: i64 = 1_800_000_000_000;

pub(super) fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new", 2), call!("put", 0, "a", "milk", 500), call!("put", 0, "b", "tea", 100)];
        "An expired key makes room before a live key is evicted":
            put(100, "c", "rice", 500), get(100, "a") => "milk";
        "An expired key is not reported as evicted": put(100, "c", "rice", 500) => Value::Nothing;
        "A key is live until just before it expires": get(99, "b") => "tea";
        "A key is gone at its expiration time": get(100, "b") => Value::Nothing;
        "The least recently used key is evicted, whatever its TTL": put(1, "c", "rice", 500) => "a";
        "An evicted key is gone": put(1, "c", "rice", 500), get(1, "a") => Value::Nothing;
        "A hit counts as a use": get(0, "a"), put(0, "c", "rice", 500) => "b";
        "A hit does not extend the TTL": get(99, "b"), get(100, "b") => Value::Nothing;
        "An update evicts nothing": put(1, "b", "rice", 500) => Value::Nothing;
        "An update counts as a use": put(1, "a", "rice", 500), put(1, "c", "eggs", 500) => "b";
        "An update can extend the TTL": put(50, "b", "rice", 100), get(149, "b") => "rice";
        "An update can shorten the TTL": put(50, "a", "rice", 10), get(60, "a") => Value::Nothing;
        "A key that returns after an eviction has only its new TTL":
            get(1, "a"), put(1, "c", "rice", 500), put(2, "b", "jam", 500), get(100, "b") => "jam";
        "The size counts only live keys": size(100) => 1;
        "Several keys can expire at the same time": put(50, "a", "rice", 50), size(100) => 0;
        "An empty value is a hit": put(1, "a", "", 500), get(1, "a") => "";
        "Times can be Unix timestamps": put(TODAY_MS, "c", "rice", 100), get(TODAY_MS + 99, "c") => "rice";
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two caches":
            a.new(2), a.put(0, "a", "milk", 5), b.new(1), a.put(0, "b", "tea", 9), a.get(0, "a") => "milk";
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let put = |key, ttl| loop_call("put", &[Round, key, Text("milk"), ttl]);
    let day = Int(86_400_000);
    // This TTL puts a key in the middle of the order of expiration.
    let shorter = Int(86_350_000);
    let test = |name, ttl, timed, advice| GrowthTest {
        name,
        new: vec![Size],
        fill: vec![put(NewKey, ttl)],
        timed,
        advice,
        ..GrowthTest::default()
    };
    vec![
        test(
            "A read or an update takes O(log n) time",
            day,
            vec![
                loop_call("get", &[Round, OldKey]),
                loop_call("get", &[Round, NewKey]),
                put(OldKey, shorter),
            ],
            "Keep the expiration times in a heap or a tree, and never search the heap for an item.",
        )
        .with_expected_result(call!("size", 100_000), 100_000),
        GrowthTest {
            aging_rounds: EVICTION_ROUNDS,
            ..test(
                "An eviction takes O(log n) time",
                day,
                vec![put(NewKey, day)],
                "A full cache must find an expired entry without looking at all of them.{{ On a plain `dict`, \
                 `next(iter(...))` also takes O(n) time, because it skips the slots of all the deleted keys. An \
                 `OrderedDict` doesn't.|}}",
            )
        },
        test(
            "Expiring a key takes O(log n) time",
            Size,
            vec![put(NewKey, Size), loop_call("size", &[Round])],
            "Only one key expires in each round, so the other entries should not be visited.",
        ),
    ]
}

fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    time_never_decreases(steps)
        && are_calls_valid(steps, |method, with| {
            matches!(
                (method, with),
                ("new", [Int(1..)])
                    | ("put", [Int(0..), Text(_), Text(_), Int(1..)])
                    | ("get", [Int(0..), Text(_)])
                    | ("size", [Int(0..)])
            )
        })
}

pub(super) fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls_with_time_scale(rng, 0, 1)
}

fn random_calls_with_time_scale(rng: &mut Rng, start_ms: i64, unit_ms: i64) -> Vec<Step> {
    let capacity = 1 + rng.index(5);
    let mut steps = vec![call!("new", capacity)];
    let mut now_ms = start_ms;
    for _ in 0..40 {
        now_ms += unit_ms * [0, 0, 1, 1, 2, 6][rng.index(6)];
        let key = ["a", "b", "c", "d", "e", "f", "g"][rng.index(capacity + 2)];
        let value = ["milk", "tea", "rice", ""][rng.index(4)];
        let ttl_ms = unit_ms * [1, 3, 5, 10, 20, 50][rng.index(6)];
        steps.push(match rng.below(10) {
            0..=2 => call!("get", now_ms, key),
            3 => call!("size", now_ms),
            _ => call!("put", now_ms, key, value, ttl_ms),
        });
    }
    steps
}

/// The TTL of a key that never expires.
pub(super) const FOREVER_MS: i64 = i64::MAX;

#[derive(Default)]
pub(super) struct LruTtlModel {
    capacity: usize,
    /// The keys, values and expiration times, least recently used first.
    entries: Vec<(String, String, i64)>,
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, LruTtlModel::apply_and_explain)
}

impl LruTtlModel {
    /// Also knows `delete` and `contains`, which the cache round needs.
    pub(super) fn apply_and_explain(&mut self, step: &Step) -> Option<(Value, String)> {
        if step.method == "new" {
            self.capacity = step.int_argument(0) as usize;
            return None;
        }
        let (now_ms, key) = (step.int_argument(0), step.text_argument(1));
        let entries = &mut self.entries;
        entries.retain(|(_, _, expires_ms)| now_ms < *expires_ms);
        let live = entries
            .iter()
            .map(|(key, _, expires_ms)| match *expires_ms {
                FOREVER_MS => key.clone(),
                _ => format!("{key} (expires at {expires_ms})"),
            });
        let why = format!(
            "At time {now_ms}, the live keys were [{}], from least to most recently used. The capacity is {}.",
            Vec::from_iter(live).join(", "),
            self.capacity
        );
        let found = entries.iter().position(|(known, ..)| *known == key);
        if step.method == "contains" {
            return Some((found.is_some().into(), why));
        }
        let removed = found.map(|at| entries.remove(at));
        let expected = match step.method {
            "get" => {
                entries.extend(removed.clone());
                removed.map(|(_, value, _)| value).into()
            }
            "put" => {
                let expires_ms = now_ms.saturating_add(step.int_argument(3));
                entries.push((key, step.text_argument(2), expires_ms));
                let is_over = entries.len() > self.capacity;
                is_over.then(|| entries.remove(0).0).into()
            }
            "delete" => removed.is_some().into(),
            _ => entries.len().into(),
        };
        Some((expected, why))
    }
}
