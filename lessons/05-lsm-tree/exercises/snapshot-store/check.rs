//! Checks for the store with cheap snapshots. The model copies the whole store for each snapshot.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use crate::growth::LoopArgument::{Int, NewKey, OldKey, OldRound, Text};
use crate::growth::{GrowthTest, loop_call};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(crate) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "No later call changes a snapshot": 150 of generate_mixed_calls => check_against_model;
    },
    adapters: None,
};

pub(crate) fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new"), call!("put", "a", "milk")];
        "A snapshot does not see a later put": snapshot(), put("a", "tea"), get_at(0, "a") => "milk";
        "A read returns the current value": snapshot(), put("a", "tea"), get("a") => "tea";
        "The first snapshot has the id 0": snapshot() => 0;
        "Every snapshot gets a new id": snapshot(), snapshot(), snapshot() => 2;
        "A snapshot sees the last write before it": put("a", "tea"), snapshot(), get_at(0, "a") => "tea";
        "A snapshot sees a key that has not changed": snapshot(), snapshot(), snapshot(), get_at(1, "a") => "milk";
        "A snapshot does not see a later key": snapshot(), put("b", "tea"), get_at(0, "b") => Value::Nothing;
        "An unknown key is missing from a snapshot": snapshot(), get_at(0, "b") => Value::Nothing;
        "A snapshot does not see a later delete": snapshot(), delete("a"), get_at(0, "a") => "milk";
        "A deleted key is missing": snapshot(), delete("a"), get("a") => Value::Nothing;
        "A snapshot remembers that a key was deleted":
            snapshot(), delete("a"), snapshot(), put("a", "tea"), get_at(1, "a") => Value::Nothing;
        "A deleted key can be written again": delete("a"), put("a", "tea"), snapshot(), get_at(0, "a") => "tea";
        "Deleting an existing key returns true": put("a", ""), snapshot(), delete("a") => true;
        "Deleting a missing key returns false": snapshot(), delete("a"), delete("a") => false;
        "An empty value is not a delete": put("a", ""), snapshot(), get_at(0, "a") => "";
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two stores":
            a.new(), a.put("a", "milk"), a.snapshot(), b.new(), a.put("a", "tea"), a.get_at(0, "a") => "milk";
    });
    all
}

pub(super) fn growth_tests() -> Vec<GrowthTest> {
    let put = |key| loop_call("put", &[key, Text("milk")]);
    let snapshot = || loop_call("snapshot", &[]);
    let get_at = |key| loop_call("get_at", &[OldRound, Text(key)]);
    let test = |name, fill, timed, advice| GrowthTest {
        name,
        first: vec![put(Text("a"))],
        fill,
        timed,
        advice,
        ..GrowthTest::default()
    };
    vec![
        test(
            "Snapshots and writes stay cheap in a large store",
            vec![put(NewKey)],
            vec![snapshot(), loop_call("delete", &[OldKey]), put(OldKey), loop_call("get", &[NewKey]), put(NewKey), loop_call("get_at", &[Int(0), OldKey])],
            "Neither a snapshot nor the first write after it may copy the store or visit every key.",
        ),
        test(
            "A read takes O(log n) time after many snapshots",
            vec![loop_call("put", &[Text("b"), NewKey]), snapshot()],
            vec![get_at("a"), get_at("b"), loop_call("get", &[Text("a")]), loop_call("get", &[Text("b")])],
            "A read should not step through the snapshots or through a key's versions one at a time.",
        ).with_expected_result(call!("get_at", 0, "b"), "k0").with_expected_result(call!("get_at", 70_000, "b"), "k70000"),
        test("Snapshots and writes stay cheap after many snapshots",
            vec![loop_call("put", &[Text("b"), NewKey]), snapshot()],
            vec![loop_call("delete", &[Text("b")]), loop_call("delete", &[NewKey]), put(Text("b")), put(NewKey), snapshot(), get_at("b")],
            "A write should add one version, without visiting the snapshots or the key's older versions."),
    ]
}

pub(crate) fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    let mut snapshots = 0;
    let reads_known_snapshots = steps.iter().all(|step| {
        snapshots += i64::from(step.method == "snapshot");
        step.method != "get_at" || step.int_argument(0) < snapshots
    });
    reads_known_snapshots
        && are_calls_valid(steps, |method, with| {
            matches!(
                (method, with),
                ("new" | "snapshot", [])
                    | ("get" | "delete", [Text(_)])
                    | ("put", [Text(_), Text(_)])
                    | ("get_at", [Int(0..), Text(_)])
            )
        })
}

pub(crate) fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    let mut snapshots = 0;
    for _ in 0..50 {
        let key = ["a", "a", "b", "c"][rng.index(4)];
        steps.push(match rng.below(10) {
            0..=2 => call!("put", key, ["milk", "tea", "rice", ""][rng.index(4)]),
            3 => call!("delete", key),
            4 => call!("get", key),
            5..=7 if snapshots > 0 => call!("get_at", rng.below(snapshots), key),
            _ => {
                snapshots += 1;
                call!("snapshot")
            }
        });
    }
    steps
}

#[derive(Default)]
pub(crate) struct SnapshotModel {
    pub(crate) values: BTreeMap<String, String>,
    snapshots: Vec<BTreeMap<String, String>>,
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, SnapshotModel::apply_and_explain)
}

impl SnapshotModel {
    pub(crate) fn apply_and_explain(&mut self, step: &Step) -> Option<(Value, String)> {
        let Self { values, snapshots } = self;
        let why = format!("Before this call, the store held {values:?}.");
        let key = step.text_argument(0);
        match step.method {
            "put" => {
                values.insert(key, step.text_argument(1));
                None
            }
            "get" => Some((values.get(&key).cloned().into(), why)),
            "delete" => Some((values.remove(&key).is_some().into(), why)),
            "snapshot" => {
                let id = snapshots.len();
                snapshots.push(values.clone());
                let why = "A snapshot's id is the number of earlier snapshots.";
                Some((id.into(), why.to_owned()))
            }
            "get_at" => {
                let id = step.int_argument(0) as usize;
                let then = snapshots.get(id)?;
                let why = format!("When snapshot {id} was taken, the store held {then:?}.");
                Some((then.get(&step.text_argument(1)).cloned().into(), why))
            }
            _ => None,
        }
    }
}
