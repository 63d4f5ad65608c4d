//! Checks for the store with nested transactions. The model copies the whole store at each `begin`.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{NewKey, OldKey, Text};
use crate::growth::{GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Commits and rollbacks work at any depth": 150 of generate_mixed_calls => check_against_model;
    },
    adapters: None,
};

pub(super) fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new"), call!("put", "a", "milk")];
        "A rollback undoes only the innermost transaction":
            begin(), put("a", "tea"), begin(), put("a", "rice"), rollback(), get("a") => "tea";
        "A transaction sees earlier writes": begin(), begin(), get("a") => "milk";
        "A transaction sees its own delete": begin(), delete("a"), get("a") => Value::Nothing;
        "A rollback undoes several writes to one key":
            begin(), put("a", "tea"), put("a", "rice"), rollback(), get("a") => "milk";
        "A rollback removes a new key": begin(), put("b", "tea"), rollback(), get("b") => Value::Nothing;
        "A rollback restores a deleted key": begin(), delete("a"), rollback(), get("a") => "milk";
        "A rollback restores an empty value": put("a", ""), begin(), put("a", "tea"), rollback(), get("a") => "";
        "The outermost commit is permanent":
            begin(), put("a", "tea"), commit(), begin(), rollback(), get("a") => "tea";
        "A commit closes only the innermost transaction": begin(), begin(), commit(), commit() => true;
        "An inner commit keeps a delete": begin(), begin(), delete("a"), commit(), get("a") => Value::Nothing;
        "An outer rollback undoes an inner commit":
            begin(), put("a", "tea"), begin(), put("a", "rice"), commit(), rollback(), get("a") => "milk";
        "Rolling back an open transaction returns true": begin(), rollback() => true;
        "A commit without a transaction returns false": begin(), rollback(), commit() => false;
        "A rollback without a transaction returns false": begin(), commit(), rollback() => false;
        "A write outside a transaction is permanent": rollback(), get("a") => "milk";
        "Deleting an existing key returns true": put("a", ""), begin(), delete("a") => true;
        "Deleting a missing key returns false": begin(), delete("a"), delete("a") => false;
        "The count includes uncommitted writes": begin(), put("b", "milk"), count("milk") => 2;
        "Writing the same value again counts once": put("a", "milk"), count("milk") => 1;
        "An overwritten value is not counted": begin(), put("a", "tea"), count("milk") => 0;
        "A deleted value is not counted": begin(), delete("a"), count("milk") => 0;
        "A rollback restores the counts": begin(), put("a", "tea"), rollback(), count("milk") => 1;
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two stores":
            a.new(), a.put("a", "milk"), a.begin(), a.delete("a"), b.new(), b.begin(), a.rollback(), a.count("milk") => 1;
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let put = |key, value| loop_call("put", &[key, Text(value)]);
    let bare = |method| loop_call(method, &[]);
    let count = || loop_call("count", &[Text("milk")]);
    let test = |name, fill, timed, advice| GrowthTest {
        name,
        first: vec![put(Text("a"), "milk")],
        fill,
        timed,
        advice,
        ..GrowthTest::default()
    };
    let get = |key| loop_call("get", &[key]);
    let delete = |key| loop_call("delete", &[key]);
    // Distinct values make the table of counts as large as the store.
    let put_distinct = || loop_call("put", &[NewKey, NewKey]);
    let transactions = |key| {
        vec![
            bare("begin"),
            put(key, "tea"),
            bare("commit"),
            bare("begin"),
            delete(key),
            bare("rollback"),
        ]
    };
    let reads = || vec![get(Text("a")), get(Text("missing")), count()];
    vec![
        test(
            "A short transaction takes O(1) time in a large store",
            vec![put_distinct()],
            [transactions(OldKey), reads()].concat(),
            "Record only what a transaction changes, and never scan or copy the store or the counts.",
        ),
        test(
            "Writing and counting take O(1) time when many keys have one value",
            vec![put(NewKey, "milk")],
            [
                transactions(OldKey),
                vec![delete(OldKey), put(OldKey, "milk"), count()],
            ]
            .concat(),
            "Keep a count for each value, and update it on each write.",
        )
        .with_expected_result(call!("count", "milk"), 100_001),
        GrowthTest {
            first: vec![put(Text("a"), "milk"), bare("begin"), bare("begin")],
            last: vec![bare("commit"), bare("rollback")],
            ..test(
                "A short transaction takes O(1) time inside a large one",
                vec![put_distinct()],
                [transactions(OldKey), vec![put_distinct()], reads()].concat(),
                "Don't scan or copy the enclosing transaction's writes. A commit can add to them in place.",
            )
        },
        test(
            "A transaction opens and closes in O(1) time at any depth",
            vec![bare("begin"), put(Text("b"), "tea")],
            // Each round first closes a transaction, which keeps the depth within the task's limit.
            ["rollback", "begin", "commit", "begin"].map(bare).to_vec(),
            "These calls should not search, shift or copy the stack of open transactions.",
        ),
    ]
}

pub(super) fn is_valid_case(steps: &[Step]) -> bool {
    are_calls_valid(steps, |method, with| {
        matches!(
            (method, with),
            ("new" | "begin" | "commit" | "rollback", [])
                | ("get" | "delete" | "count", [Value::Text(_)])
                | ("put", [Value::Text(_), Value::Text(_)])
        )
    })
}

pub(super) fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for _ in 0..50 {
        let key = ["a", "b", "c"][rng.index(3)];
        let value = ["milk", "tea", ""][rng.index(3)];
        steps.push(match rng.below(20) {
            0..=3 => call!("begin"),
            4..=5 => call!("commit"),
            6..=7 => call!("rollback"),
            8..=12 => call!("put", key, value),
            13..=14 => call!("delete", key),
            15..=16 => call!("count", value),
            _ => call!("get", key),
        });
    }
    steps
}

#[derive(Default)]
pub(super) struct TransactionModel {
    pub(super) values: BTreeMap<String, String>,
    /// The values when each open transaction began.
    saved: Vec<BTreeMap<String, String>>,
}

pub(super) fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, TransactionModel::apply_and_explain)
}

impl TransactionModel {
    pub(super) fn apply_and_explain(&mut self, step: &Step) -> Option<(Value, String)> {
        let Self { values, saved } = self;
        let why = format!(
            "Before this call, the store held {values:?}, and the number of open transactions was {}.",
            saved.len()
        );
        let text = step.text_argument(0);
        let expected = match step.method {
            "get" => values.get(&text).cloned().into(),
            "delete" => values.remove(&text).is_some().into(),
            "count" => values
                .values()
                .filter(|value| **value == text)
                .count()
                .into(),
            "commit" => saved.pop().is_some().into(),
            "rollback" => saved.pop().map(|before| *values = before).is_some().into(),
            "put" => {
                values.insert(text, step.text_argument(1));
                return None;
            }
            "begin" => {
                saved.push(values.clone());
                return None;
            }
            _ => return None,
        };
        Some((expected, why))
    }
}
