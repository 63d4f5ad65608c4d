//! Checks for the LRU cache exercise. The model is a list of entries in order of use.

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{NewKey, OldKey, Size, Text};
use crate::growth::{EVICTION_ROUNDS, GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Any sequence of calls evicts keys in LRU order": 150 of generate_mixed_calls => check_against_model;
    },
    adapters: None,
};

pub(super) fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new", 2), call!("put", "a", "milk"), call!("put", "b", "tea")];
        "A hit counts as a use": get("a"), put("c", "rice") => "b";
        "A read returns the value": get("a") => "milk";
        "The least recently used key is evicted": put("c", "rice") => "a";
        "An evicted key is gone": put("c", "rice"), get("a") => Value::Nothing;
        "The size never exceeds the capacity": put("c", "rice"), size() => 2;
        "A miss changes nothing": get("c"), put("d", "rice") => "a";
        "An update evicts nothing": put("b", "rice") => Value::Nothing;
        "An update replaces the value": put("a", "rice"), get("a") => "rice";
        "An update counts as a use": put("a", "rice"), put("c", "eggs") => "b";
        "An empty value is a hit": put("a", ""), get("a") => "";
        "Reading an empty value counts as a use": put("a", ""), get("b"), get("a"), put("c", "rice") => "b";
        "Deleting a cached key returns true": put("a", ""), delete("a") => true;
        "Deleting a missing key returns false": delete("a"), delete("a") => false;
        "A deleted key is gone": delete("a"), get("a") => Value::Nothing;
        "Deleting a key reduces the size": delete("a"), size() => 1;
        "Deleting a key frees its room": delete("b"), put("c", "rice") => Value::Nothing;
        "A deleted key is never evicted": delete("b"), put("c", "rice"), put("d", "eggs"), put("e", "jam") => "c";
    };
    all.extend(examples! {
        "A cache can have room for only one key": new(1), put("a", "milk"), get("a"), put("b", "tea") => "a";
    });
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two caches": a.new(2), a.put("a", "milk"), b.new(1), a.put("b", "tea"), a.size() => 2;
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let put = |key| loop_call("put", &[key, Text("milk")]);
    let test = |name, timed, advice| GrowthTest {
        name,
        new: vec![Size],
        fill: vec![put(NewKey)],
        timed,
        advice,
        ..GrowthTest::default()
    };
    vec![
        test(
            "A hit takes O(1) time, and so does a miss",
            vec![loop_call("get", &[OldKey]), loop_call("get", &[NewKey])],
            "Finding or removing a key in a list takes O(n) time.",
        )
        .with_expected_result(call!("size"), 100_000),
        GrowthTest {
            aging_rounds: EVICTION_ROUNDS,
            ..test(
                "An eviction takes O(1) time",
                vec![put(NewKey)],
                "Look for a scan of all entries, or a removal that shifts a whole array.{{ On a plain `dict`, \
                 `next(iter(...))` also takes O(n) time, because it skips the slots of all the deleted keys. An \
                 `OrderedDict` doesn't.|}}",
            )
        },
        test(
            "Updates, deletes and the size take O(1) time",
            vec![
                put(OldKey),
                loop_call("delete", &[OldKey]),
                loop_call("delete", &[NewKey]),
                loop_call("size", &[]),
                put(OldKey),
            ],
            "Finding or removing a key in a list takes O(n) time.",
        ),
    ]
}

pub(super) fn is_valid_case(steps: &[Step]) -> bool {
    are_calls_valid(steps, |method, with| {
        matches!(
            (method, with),
            ("new", [Value::Int(1..)])
                | ("get" | "delete", [Value::Text(_)])
                | ("put", [Value::Text(_), Value::Text(_)])
                | ("size", [])
        )
    })
}

pub(super) fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    let capacity = 1 + rng.index(5);
    let mut steps = vec![call!("new", capacity)];
    for _ in 0..40 {
        let key = ["a", "b", "c", "d", "e", "f", "g"][rng.index(capacity + 2)];
        steps.push(match rng.below(10) {
            0..=2 => call!("get", key),
            3 => call!("delete", key),
            4 => call!("size"),
            _ => call!("put", key, ["milk", "tea", "rice", ""][rng.index(4)]),
        });
    }
    steps
}

#[derive(Default)]
struct LruModel {
    capacity: usize,
    /// The keys and values, least recently used first.
    entries: Vec<(String, String)>,
}

pub(super) fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, |model: &mut LruModel, step| {
        let entries = &mut model.entries;
        let keys = Vec::from_iter(entries.iter().map(|(key, _)| key.as_str()));
        let why = format!(
            "Before this call, the keys were [{}], from least to most recently used. The capacity is {}.",
            keys.join(", "),
            model.capacity
        );
        let key = step.text_argument(0);
        let found = entries.iter().position(|(known, _)| *known == key);
        let removed = found.map(|at| entries.remove(at));
        let expected = match step.method {
            "new" => {
                model.capacity = step.int_argument(0) as usize;
                return None;
            }
            "get" => {
                entries.extend(removed.clone());
                removed.map(|(_, value)| value).into()
            }
            "put" => {
                entries.push((key, step.text_argument(1)));
                let is_over = entries.len() > model.capacity;
                is_over.then(|| entries.remove(0).0).into()
            }
            "delete" => removed.is_some().into(),
            _ => entries.len().into(),
        };
        Some((expected, why))
    })
}
