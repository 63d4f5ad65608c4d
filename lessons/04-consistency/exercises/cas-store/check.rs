//! Checks for the thread-safe store. Calls from one thread are compared with a model, and concurrent histories go to the
//! engine's linearizability checker.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::check::{Asked, History, Operation, Outcome, Promise, linearizable};
use kvorum::node::{Answer, Condition, Edit, Level};
use kvorum::{Code, NodeId};

use crate::check::steps;
use crate::edge_cases::{MANY, SIMILAR_KEYS, check_after_many_steps};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::races::{RaceChecks, RaceProgram, RaceTest, TimedCall};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "Calls from one thread give the right results": 60 of generate_mixed_calls => check_against_model;
        rule "Similar keys are different keys": 1 of similar_keys_case => check_against_model;
        rule "Versions and sums can be large": 1 of many_writes_case => check_long_case_against_model;
    },
    adapters: None,
};

pub(super) const RACES: RaceChecks = RaceChecks {
    every_path: steps_covering_every_path,
    tests: race_tests,
    random: generate_three_thread_race,
    random_cases: 60,
    judge: check_linearizable,
};

const KEYS: [&str; 2] = ["a", "b"];

fn versioned_record(value: i64, version: i64) -> Value {
    record!("Versioned", value, version)
}

fn examples() -> Vec<Example> {
    let mut all = examples! {
        after vec![call!("new"), call!("put", "a", 10)];
        "Only the first of two writes to the same version succeeds":
            compare_and_set("a", 1, 20), compare_and_set("a", 1, 30), get("a") => versioned_record(20, 2);
        "A missing key has no value": get("b") => Value::Nothing;
        "A put returns the new version": put("a", 20) => 2;
        "Each key has its own version": put("b", 20) => 1;
        "Writing the same value is a new version": put("a", 10) => 2;
        "Zero is a value": put("a", 0), get("a") => versioned_record(0, 2);
        "The current version matches": compare_and_set("a", 1, 20) => true;
        "An old version does not match": put("a", 10), compare_and_set("a", 1, 20) => false;
        "A future version does not match": compare_and_set("a", 2, 20) => false;
        "Version 0 creates a missing key": compare_and_set("b", 0, 20), get("b") => versioned_record(20, 1);
        "Version 0 does not match an existing key": compare_and_set("a", 0, 20) => false;
        "A failed compare-and-set does not create the key": compare_and_set("b", 1, 20), get("b") => Value::Nothing;
        "An increment returns the new value and version": increment("a", -3) => versioned_record(7, 2);
        "An increment of a missing key starts at 0": increment("b", 5) => versioned_record(5, 1);
        "An increment by 0 is a write": increment("a", 0), get("a") => versioned_record(10, 2);
    };
    let (a, b) = (1, 2);
    all.extend(examples! {
        "No state is shared between two stores": a.new(), a.put("a", 10), b.new(), a.put("a", 20) => 2;
    });
    all
}

fn is_valid_case(steps: &[Step]) -> bool {
    are_calls_valid(steps, |method, with| {
        matches!(
            (method, with),
            ("new", [])
                | ("get", [Value::Text(_)])
                | ("put" | "increment", [Value::Text(_), Value::Int(_)])
                | (
                    "compare_and_set",
                    [Value::Text(_), Value::Int(0..), Value::Int(_)]
                )
        )
    })
}

fn random_call(rng: &mut Rng, key: &str, version: i64) -> Step {
    let number = rng.index(19) as i64 - 9;
    match rng.below(4) {
        0 => call!("get", key),
        1 => call!("put", key, number),
        2 => call!("increment", key, number),
        _ => call!("compare_and_set", key, version, number),
    }
}

fn generate_mixed_calls(rng: &mut Rng) -> Vec<Step> {
    let (mut steps, mut model) = (vec![call!("new")], CasModel::default());
    for _ in 0..20 {
        let key = KEYS[rng.index(2)];
        let (_, version) = model.entries.get(key).copied().unwrap_or_default();
        let version = (version + [-1, 0, 0, 1][rng.index(4)]).max(0);
        let step = random_call(rng, key, version);
        model.apply_and_explain(&step);
        steps.push(step);
    }
    steps
}

fn similar_keys_case(_: &mut Rng) -> Vec<Step> {
    let mut steps = steps![new()];
    steps.extend(SIMILAR_KEYS.map(|key| call!("put", key, -1000)));
    steps.extend(SIMILAR_KEYS.map(|key| call!("increment", key, 999)));
    steps.extend(SIMILAR_KEYS.map(|key| call!("get", key)));
    steps
}

fn many_writes_case(_: &mut Rng) -> Vec<Step> {
    let mut steps = steps![new()];
    steps.extend(vec![call!("increment", "a", 1000); MANY]);
    let same_low_bits = (1_i64 << 32) + MANY as i64;
    steps.extend(steps![
        compare_and_set("a", same_low_bits, 1),
        compare_and_set("a", MANY, 2),
        get("a")
    ]);
    steps
}

fn check_long_case_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_after_many_steps(done, check_against_model)
}

#[derive(Default)]
struct CasModel {
    /// The value and version of each key.
    entries: BTreeMap<String, (i64, i64)>,
}

impl CasModel {
    fn apply_and_explain(&mut self, step: &Step) -> Option<(Value, String)> {
        let key = step.text_argument(0);
        let entry = self.entries.get(&key).copied();
        let (value, version) = entry.unwrap_or_default();
        let why = match entry {
            Some(_) => {
                format!("Before this call, {key:?} had the value {value} at version {version}.")
            }
            None => format!("Before this call, {key:?} was missing."),
        };
        let number = step.int_argument(1);
        let (written, expected) = match step.method {
            "get" => (None, entry.map(|_| versioned_record(value, version)).into()),
            "put" => (Some(number), (version + 1).into()),
            "increment" => (
                Some(value + number),
                versioned_record(value + number, version + 1),
            ),
            "compare_and_set" if number == version => (Some(step.int_argument(2)), true.into()),
            "compare_and_set" => (None, false.into()),
            _ => return None,
        };
        self.entries
            .extend(written.map(|value| (key, (value, version + 1))));
        Some((expected, why))
    }
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, CasModel::apply_and_explain)
}

fn steps_covering_every_path() -> Vec<Step> {
    vec![
        call!("get", "a"),
        call!("compare_and_set", "a", 1, 10),
        call!("put", "a", 10),
        call!("get", "a"),
        call!("put", "a", 20),
        call!("compare_and_set", "a", 1, 30),
        call!("compare_and_set", "a", 2, 30),
        call!("increment", "a", 1),
        call!("increment", "b", 1),
        call!("compare_and_set", "c", 0, 10),
    ]
}

/// Returns one write of each kind that succeeds on a key with this version.
fn successful_writes(key: &str, version: i64, number: i64) -> [Step; 3] {
    [
        call!("compare_and_set", key, version, number),
        call!("increment", key, number),
        call!("put", key, number),
    ]
}

/// Returns a program that runs two calls at once. The key `a` exists beforehand unless `version` is 0.
fn two_call_race_program(version: i64, first: &Step, second: &Step) -> RaceProgram {
    let keys = BTreeSet::from([first.text_argument(0), second.text_argument(0)]);
    RaceProgram {
        before: Vec::from_iter((version > 0).then(|| call!("put", "a", 10))),
        threads: vec![vec![first.clone()], vec![second.clone()]],
        after: keys.into_iter().map(|key| call!("get", key)).collect(),
    }
}

fn race_tests() -> Vec<RaceTest> {
    let all_pairs = |version, key| {
        let with = |first: Step| {
            successful_writes(key, version, 30)
                .map(|second| two_call_race_program(version, &first, &second))
        };
        successful_writes("a", version, 20).map(with).concat()
    };
    let same_kind = |version, key| {
        let both = successful_writes("a", version, 20)
            .into_iter()
            .zip(successful_writes(key, version, 30));
        Vec::from_iter(both.map(|(first, second)| two_call_race_program(version, &first, &second)))
    };
    let reads = |version| {
        let get = call!("get", "a");
        let orders = |write: Step| {
            [
                two_call_race_program(version, &get, &write),
                two_call_race_program(version, &write, &get),
            ]
        };
        successful_writes("a", version, 20).map(orders).concat()
    };
    let test = |name, programs, pauses_both| RaceTest {
        name,
        programs,
        pauses_both,
    };
    vec![
        test(
            "Two writes to a key take effect one after the other",
            all_pairs(1, "a"),
            false,
        ),
        test(
            "A read sees all of a write or none of it",
            [reads(1), reads(0)].concat(),
            false,
        ),
        test(
            "Two threads can create the same key",
            all_pairs(0, "a"),
            false,
        ),
        test(
            "Writes to different keys don't disturb each other",
            same_kind(0, "b"),
            false,
        ),
        test(
            "A read is safe while another key is created",
            Vec::from_iter(
                successful_writes("b", 0, 30)
                    .map(|write| two_call_race_program(1, &call!("get", "a"), &write)),
            ),
            false,
        ),
        // A read can change a collection too, as `get` does in a `LinkedHashMap` that is in access order.
        test(
            "Two reads don't disturb each other",
            vec![RaceProgram {
                before: KEYS.map(|key| call!("put", key, 10)).to_vec(),
                threads: KEYS.map(|key| vec![call!("get", key)]).to_vec(),
                after: Vec::new(),
            }],
            false,
        ),
        // If both threads create a lock for the new key, the damage shows only when the second one is paused too.
        test(
            "A new key is safe when both threads are paused",
            same_kind(0, "a"),
            true,
        ),
    ]
}

fn generate_three_thread_race(rng: &mut Rng) -> RaceProgram {
    let mut call = || {
        let (key, version) = (KEYS[rng.index(4) / 3], rng.index(4) as i64);
        random_call(rng, key, version)
    };
    RaceProgram {
        before: vec![call()],
        threads: (0..3).map(|_| vec![call(), call()]).collect(),
        after: KEYS.map(|key| call!("get", key)).to_vec(),
    }
}

/// Converts a call to a request on one of the engine's compare-and-set registers. Returns `None` if the result has the
/// wrong type.
fn to_register_request(call: &TimedCall) -> Option<(Asked, Outcome)> {
    let TimedCall { step, answer, .. } = call;
    let done = |value: Option<i128>, version: i128| {
        Some(Outcome::Done(Answer {
            values: value.iter().map(|value| value.to_string().into()).collect(),
            version: version.try_into().ok()?,
            ..Answer::default()
        }))
    };
    let write = |conditions, edit| Asked::Cas { conditions, edit };
    let put = |at| Edit::Put(step.int_argument(at).to_string().into());
    let number = step.int_argument(1);
    let compare = || write(vec![Condition::Version(number.unsigned_abs())], put(2));
    Some(match (step.method, answer, answer.items()) {
        ("get", Value::Nothing, _) => (Asked::Get, done(None, 0)?),
        ("get", _, Some([value, version])) => {
            (Asked::Get, done(Some(value.int()?), version.int()?)?)
        }
        ("put", Value::Int(version), _) => (write(Vec::new(), put(1)), done(None, *version)?),
        ("increment", _, Some([sum, version])) => (
            write(Vec::new(), Edit::Add(number)),
            done(Some(sum.int()?), version.int()?)?,
        ),
        ("compare_and_set", Value::Bool(true), _) => (compare(), done(None, (number + 1).into())?),
        ("compare_and_set", Value::Bool(false), _) => (compare(), Outcome::Failed(Code::Conflict)),
        _ => return None,
    })
}

fn check_linearizable(calls: &[TimedCall]) -> Result<(), String> {
    let mut history = History::default();
    // The versions that the writes to each key created.
    let mut created: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for (client, call) in (1..).zip(calls) {
        let (method, key) = (call.step.method, call.step.text_argument(0));
        let (asked, outcome) = to_register_request(call)
            .ok_or_else(|| format!("`{method}` returned a result that the task doesn't allow."))?;
        if let (Asked::Cas { .. }, Outcome::Done(answer)) = (&asked, &outcome) {
            created.entry(key.clone()).or_default().push(answer.version);
        }
        let operation = Operation {
            client,
            session: None,
            via: NodeId(1),
            // The engine's keys start with a table id.
            key: format!("\0{key}").into(),
            asked,
            token: None,
            level: Level::Serial,
            quorum: 1,
            expires: false,
            promise: Promise::Strict,
            called: Mono(call.called),
            ended: Some(Mono(call.ended)),
            outcome,
        };
        history.open(operation).map_err(|error| error.to_string())?;
    }
    created
        .values_mut()
        .for_each(|versions| versions.sort_unstable());
    // The engine lets a new register start at any version, but the task starts it at 1.
    let starts_at_1 = created.values().all(|versions| versions[0] == 1);
    if linearizable(&history).is_ok() && starts_at_1 {
        return Ok(());
    }
    let twice = created.iter().find_map(|(key, versions)| {
        let version = versions.windows(2).find(|two| two[0] == two[1])?[0];
        Some(format!(
            " Two writes both claim version {version} of {key:?}."
        ))
    });
    Err(format!(
        "If these calls took effect one at a time, no order would give these results.{} Another thread ran in the \
         middle of a call. Make each call's reads and writes one atomic step.",
        twice.unwrap_or_default()
    ))
}
