//! Checks for the durable store round. The model, the random calls and the directed tests are those of exercise 1.3. That
//! exercise's keys and values are bytes, and this one's are strings.

use kvorum::base::rng::Rng;

use super::log_kv;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::durable::{CUT, DurabilityModel};
use crate::levels::reuse::{calls_any, examples_new_to_level, keep_allowed_calls};
use crate::races::{RaceChecks, RaceProgram, RaceTest, TimedCall, find_legal_order};
use crate::{
    Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties, record,
};

pub(super) const CHECKS: Checks = Checks {
    examples: restart_examples,
    fits: has_no_power_cut,
    properties: properties! {
        rule "Restarts don't change any values": 20 of generate_restarts => check_results;
    },
    adapters: adapters!(),
};

pub(super) const LATER_LEVELS: &[Checks] = &[
    Checks {
        examples: torn_write_examples,
        fits: has_no_merge,
        properties: properties! {
            rule "A power failure never loses an acknowledged write": 40 of generate_torn_writes => check_results;
        },
        ..CHECKS
    },
    Checks {
        examples: merge_examples,
        fits: is_valid_case,
        properties: properties! {
            rule "Merges and restarts don't change any values": 20 of generate_merges => check_results;
            rule "Merges work after power failures": 30 of generate_power_cuts => check_results;
            rule "A merge survives a power failure at any step": 60 of generate_interrupted_merge => check_results;
        },
        ..CHECKS
    },
    Checks {
        examples: thread_examples,
        fits: is_valid_case,
        properties: &[],
        ..CHECKS
    },
];

pub(super) const RACES: RaceChecks = RaceChecks {
    every_path: steps_covering_every_path,
    tests: race_tests,
    random: generate_three_thread_race,
    random_cases: 20,
    judge: check_linearizable,
};

fn open_store_step() -> Step {
    call!("new", record!("Disk"))
}

fn to_text(value: Value) -> Value {
    match value {
        Value::Bytes(bytes) => Value::from(String::from_utf8_lossy(&bytes).into_owned()),
        other => other,
    }
}

fn to_bytes(value: Value) -> Value {
    match value.text() {
        Some(text) if text != CUT => Value::Bytes(text.into()),
        _ => value,
    }
}

fn convert_step(step: &Step, convert: fn(Value) -> Value) -> Step {
    Step {
        with: step.with.iter().cloned().map(convert).collect(),
        ..*step
    }
}

fn convert_steps(steps: &[Step], convert: fn(Value) -> Value) -> Vec<Step> {
    steps
        .iter()
        .map(|step| convert_step(step, convert))
        .collect()
}

fn shared_examples() -> Vec<Example> {
    let convert = |example: Example| Example {
        name: example.name,
        steps: convert_steps(&example.steps, to_text),
        expected: to_text(example.expected),
    };
    log_kv::examples().into_iter().map(convert).collect()
}

fn restart_examples() -> Vec<Example> {
    let mut all = shared_examples();
    all.retain(|it| has_no_power_cut(&it.steps));
    all.extend(examples! {
        after vec![open_store_step(), call!("put", "a", "1")];
        "A put survives a restart": restart(), get("a") => "1";
        "A delete survives a restart": delete("a"), restart(), get("a") => Value::Nothing;
        "The latest put survives two restarts": restart(), put("a", "2"), restart(), get("a") => "2";
    });
    all
}

fn torn_write_examples() -> Vec<Example> {
    examples! {
        after vec![open_store_step(), call!("put", "a", "1"), call!("power_cut", 1, 5), call!("put", "a", "2")];
        "A write after a torn one survives a restart": put("b", "3"), restart(), get("b") => "3";
        "A torn write leaves the earlier value": get("a") => "1";
    }
}

fn merge_examples() -> Vec<Example> {
    examples_new_to_level(shared_examples(), has_no_merge, is_valid_case)
}

fn thread_examples() -> Vec<Example> {
    examples! {
        after vec![open_store_step()];
        "One thread can still write after a merge": put("a", "1"), merge(), put("a", "2"), restart(), get("a") => "2";
    }
}

pub(super) fn rules() -> Vec<DirectedRule> {
    let convert = |rule: DirectedRule| {
        let cases = rule.cases.iter().map(|steps| convert_steps(steps, to_text));
        directed_rule(rule.name, check_results, cases)
    };
    log_kv::directed::rules().into_iter().map(convert).collect()
}

fn is_valid_case(steps: &[Step]) -> bool {
    log_kv::is_valid_case(&convert_steps(steps, to_bytes))
}

fn has_no_merge(steps: &[Step]) -> bool {
    !calls_any(steps, &["merge"]) && is_valid_case(steps)
}

fn has_no_power_cut(steps: &[Step]) -> bool {
    !calls_any(steps, &["power_cut"]) && has_no_merge(steps)
}

fn generate_restarts(rng: &mut Rng) -> Vec<Step> {
    keep_allowed_calls(generate_merges(rng), has_no_power_cut)
}

fn generate_torn_writes(rng: &mut Rng) -> Vec<Step> {
    keep_allowed_calls(generate_power_cuts(rng), has_no_merge)
}

fn generate_merges(rng: &mut Rng) -> Vec<Step> {
    convert_steps(&log_kv::generate_without_crashes(rng), to_text)
}

fn generate_power_cuts(rng: &mut Rng) -> Vec<Step> {
    convert_steps(&log_kv::generate_power_cuts(rng), to_text)
}

fn generate_interrupted_merge(rng: &mut Rng) -> Vec<Step> {
    convert_steps(&log_kv::generate_interrupted_merge(rng), to_text)
}

fn with_bytes(done: &[Done]) -> Vec<Done> {
    let convert = |Done { step, answer }: &Done| Done {
        step: convert_step(step, to_bytes),
        answer: to_bytes(answer.clone()),
    };
    done.iter().map(convert).collect()
}

fn check_results(done: &[Done]) -> Result<(), Wrong> {
    log_kv::check_store_results(&with_bytes(done)).map_err(|wrong| Wrong {
        expected: wrong.expected.map(to_text),
        ..wrong
    })
}

fn steps_covering_every_path() -> Vec<Step> {
    let calls = steps![
        get("a"),
        put("a", "1"),
        get("a"),
        merge(),
        delete("a"),
        delete("a"),
        restart()
    ];
    [vec![open_store_step()], calls].concat()
}

/// Returns a program that runs the threads on a store that has only `a`. It reads both keys before and after a restart.
fn race_and_restart(threads: Vec<Vec<Step>>) -> RaceProgram {
    let reads = steps![get("a"), get("b")];
    RaceProgram {
        before: vec![open_store_step(), call!("put", "a", "1")],
        threads,
        after: [reads.clone(), steps![restart()], reads].concat(),
    }
}

fn race_tests() -> Vec<RaceTest> {
    // Only the first thread is paused, so each pair of different methods runs in both orders.
    let test = |name, first: Step, others: Vec<Step>| {
        let mut programs = Vec::new();
        for other in others {
            programs.push(race_and_restart(vec![
                vec![first.clone()],
                vec![other.clone()],
            ]));
            if other.method != first.method {
                programs.push(race_and_restart(vec![vec![other], vec![first.clone()]]));
            }
        }
        RaceTest {
            name,
            programs,
            pauses_both: false,
        }
    };
    vec![
        test(
            "The log and the memory agree on the order of two writes",
            call!("put", "a", "3"),
            steps![put("a", "4"), delete("a"), put("b", "4")],
        ),
        test(
            "Two threads can delete one key",
            call!("delete", "a"),
            steps![delete("a")],
        ),
        test(
            "A merge neither loses nor undoes a write that overlaps it",
            call!("merge"),
            steps![put("a", "3"), delete("a"), put("b", "3")],
        ),
        test(
            "A read is safe during a merge or a delete",
            call!("get", "a"),
            steps![merge(), delete("a")],
        ),
    ]
}

fn generate_three_thread_race(rng: &mut Rng) -> RaceProgram {
    let mut call = |number: usize| {
        let key = ["a", "b"][rng.index(2)];
        match rng.below(4) {
            0 => call!("get", key),
            1 => call!("delete", key),
            _ => call!("put", key, number.to_string()),
        }
    };
    let merging = vec![call!("merge"), call(3)];
    race_and_restart(vec![
        merging,
        vec![call(4), call(5)],
        vec![call(6), call(7)],
    ])
}

fn check_linearizable(calls: &[TimedCall]) -> Result<(), String> {
    let why = "If these calls took effect one at a time, no order would give these results. If a value changed at the \
               restart, the files disagree with the memory: a write was logged out of order, or a merge lost it or hid \
               it behind an older value.";
    // Writes may overlap a merge, so its frames aren't counted.
    let is_legal = find_legal_order(calls, |done| {
        DurabilityModel::from_calls(&with_bytes(done)).map(drop)
    });
    is_legal.then_some(()).ok_or_else(|| why.to_owned())
}
