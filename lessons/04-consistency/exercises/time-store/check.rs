//! Checks for the time-based store. The model is a list of all writes in call order.

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{Int, NewKey, OldKey, OldRound, Round, Text};
use crate::growth::{GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A read finds the right version, in whatever order the writes arrive": 150 of generate_mixed_calls => check_against_model;
    },
    adapters: None,
};

/// A Unix time in milliseconds, which doesn't fit in 32 bits.
const TODAY_MS: i64 = 1_800_000_000_000;

fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new"), call!("put", "price", "10", 5), call!("put", "price", "12", 9)];
        "A read between two versions returns the earlier one": get("price", 8) => "10";
        "A version is visible at its own timestamp": get("price", 9) => "12";
        "The newest version stays visible": get("price", 100) => "12";
        "A key is missing before its first version": get("price", 4) => Value::Nothing;
        "An unknown key is missing": get("stock", 9) => Value::Nothing;
        "Each key has its own history": put("stock", "3", 7), get("price", 8) => "10";
        "A late write takes its place in the history": put("price", "11", 7), get("price", 8) => "11";
        "A late write does not hide a newer version": put("price", "11", 7), get("price", 9) => "12";
        "At the same timestamp, the later call wins": put("price", "11", 9), get("price", 9) => "11";
        "A delete hides the value": delete("price", 12), get("price", 12) => Value::Nothing;
        "A delete keeps the earlier history": delete("price", 12), get("price", 11) => "12";
        "A delete lasts only until the next version": delete("price", 7), get("price", 9) => "12";
        "A delete can replace a put with the same timestamp": delete("price", 9), get("price", 9) => Value::Nothing;
        "A put can replace a delete with the same timestamp":
            delete("price", 12), put("price", "15", 12), get("price", 12) => "15";
        "A delete can arrive before the first put":
            delete("stock", 7), put("stock", "3", 2), get("stock", 8) => Value::Nothing;
        "A put of an unchanged value is still a version":
            put("price", "12", 20), put("price", "15", 14), get("price", 20) => "12";
        "An empty value is not a delete": put("price", "", 12), get("price", 12) => "";
        "A timestamp can be zero": put("stock", "3", 0), get("stock", 0) => "3";
        "Timestamps can be Unix times": put("price", "15", TODAY_MS), get("price", TODAY_MS - 1) => "12";
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two stores":
            a.new(), a.put("price", "10", 5), b.new(), b.put("price", "12", 5), a.get("price", 5) => "10";
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let price = Text("price");
    let put = |key| loop_call("put", &[key, Text("10"), Round]);
    let delete = |key| loop_call("delete", &[key, Round]);
    let test = |name, key, timed, advice| GrowthTest {
        name,
        fill: vec![put(key)],
        timed,
        advice,
        ..GrowthTest::default()
    };
    vec![
        test(
            "A read takes O(log n) time",
            price,
            [OldRound, Int(0), Round]
                .map(|time| loop_call("get", &[price, time]))
                .to_vec(),
            "Use a binary search, and don't copy or sort the history before it.",
        )
        .with_expected_result(call!("get", "price", 0), "10"),
        test(
            "A write in timestamp order takes O(log n) time",
            price,
            vec![
                put(price),
                delete(price),
                loop_call("get", &[price, OldRound]),
            ],
            "The history is already sorted, so a write doesn't need to scan, sort or copy it.",
        ),
        GrowthTest {
            fill: vec![delete(price)],
            ..test(
                "A delete in timestamp order takes O(log n) time",
                price,
                vec![delete(price), loop_call("get", &[price, OldRound])],
                "A delete is a version like any other, so it needs no scan of the history.",
            )
        },
        test(
            "Other keys do not slow down a call",
            NewKey,
            vec![
                loop_call("get", &[NewKey, Round]),
                put(NewKey),
                loop_call("get", &[OldKey, Round]),
                delete(OldKey),
            ],
            "Keep a separate history for each key.",
        )
        .with_expected_result(call!("get", "k0", 0), "10"),
    ]
}

fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    are_calls_valid(steps, |method, with| {
        matches!(
            (method, with),
            ("new", [])
                | ("put", [Text(_), Text(_), Int(0..)])
                | ("get" | "delete", [Text(_), Int(0..)])
        )
    })
}

fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    random_calls_with_time_scale(rng, 0, 1)
}

fn random_calls_with_time_scale(rng: &mut Rng, start: i64, unit: i64) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for _ in 0..40 {
        let key = ["a", "a", "b"][rng.index(3)];
        let timestamp = start + unit * rng.below(16) as i64;
        let value = ["milk", "tea", "rice", ""][rng.index(4)];
        steps.push(match rng.below(10) {
            0..=3 => call!("put", key, value, timestamp),
            4 => call!("delete", key, timestamp),
            _ => call!("get", key, timestamp),
        });
    }
    steps
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(
        done,
        |writes: &mut Vec<(String, i64, Option<String>)>, step| {
            let key = step.text_argument(0);
            match step.method {
                "put" => writes.push((key, step.int_argument(2), Some(step.text_argument(1)))),
                "delete" => writes.push((key, step.int_argument(1), None)),
                "get" => return Some(expected_value_at(writes, &key, step.int_argument(1))),
                _ => {}
            }
            None
        },
    )
}

fn expected_value_at(
    writes: &[(String, i64, Option<String>)],
    key: &str,
    timestamp: i64,
) -> (Value, String) {
    let visible = writes
        .iter()
        .filter(|(known, at, _)| known == key && *at <= timestamp);
    // Of equal timestamps, `max_by_key` returns the last, which is the later call.
    let Some((_, at, value)) = visible.max_by_key(|(_, at, _)| *at) else {
        let why = format!("The key {key} has no version at or before time {timestamp}.");
        return (Value::Nothing, why);
    };
    let kind = if value.is_some() { "put" } else { "delete" };
    let why = format!(
        "The newest version of {key} at or before time {timestamp} has timestamp {at}. The last write with that \
         timestamp was a {kind}."
    );
    (value.clone().into(), why)
}
