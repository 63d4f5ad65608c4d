//! Checks for the cache round. The models, the random calls and most examples are those of exercises 9.4 and 9.5.

use kvorum::base::rng::Rng;

use super::lru_cache::{self, check_against_model as check_lru_order, generate_mixed_calls};
use super::lru_ttl::{self, FOREVER_MS, LruTtlModel};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{MANY, check_after_many_steps};
use crate::levels::reuse::{calls_any, without_repeats};
use crate::model::{are_calls_valid, check_last_call_against_model};
use crate::races::{RaceChecks, RaceProgram, RaceTest, TimedCall, find_legal_order};
use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) const CHECKS: Checks = Checks {
    properties: properties! {
        rule "Any sequence of calls evicts keys in LRU order": 30 of generate_mixed_calls => check_lru_order;
    },
    ..lru_cache::CHECKS
};

pub(super) const LATER_LEVELS: &[Checks] = &[
    Checks {
        examples: ttl_examples,
        fits: is_valid_ttl_case,
        properties: properties! {
            rule "Expiration and eviction work together in any sequence of calls": 30 of generate_ttl_calls => check_against_model;
        },
        adapters: None,
    },
    Checks {
        examples: put_if_absent_examples,
        fits: is_valid_case,
        properties: properties! {
            rule "Calls from one thread give the right results": 10 of generate_all_calls => check_against_model;
        },
        adapters: None,
    },
];

pub(super) const RACES: RaceChecks = RaceChecks {
    every_path: steps_covering_every_path,
    tests: race_tests,
    random: generate_three_thread_race,
    random_cases: 20,
    judge: check_linearizable,
};

/// Converts the calls of exercise 9.5, each of which takes the time as its first argument.
fn with_set_time(steps: Vec<Step>) -> Vec<Step> {
    let (mut converted, mut now_ms) = (Vec::new(), 0);
    for mut step in steps {
        if step.method != "new" {
            if step.int_argument(0) > now_ms {
                now_ms = step.int_argument(0);
                converted.push(call!("set_time", now_ms).on(step.on));
            }
            step.with.remove(0);
        }
        if step.method == "put" {
            step.method = "put_with_ttl";
        }
        converted.push(step);
    }
    converted
}

fn ttl_examples() -> Vec<Example> {
    let mut all = without_repeats(lru_ttl::examples(), &lru_cache::examples());
    for example in &mut all {
        example.steps = with_set_time(std::mem::take(&mut example.steps));
    }
    all.extend(examples! {
        after steps![new(1), put_with_ttl("a", "milk", 5)];
        "A plain put removes the TTL": put("a", "tea"), set_time(5), get("a") => "tea";
        "A plain put uses the room of an expired key": set_time(5), put("b", "tea") => Value::Nothing;
        "An expired key can't be deleted": set_time(5), delete("a") => false;
        "A key that returns after a delete has lost its TTL": delete("a"), put("a", "tea"), set_time(5), size() => 1;
    });
    all
}

fn put_if_absent_examples() -> Vec<Example> {
    examples! {
        after steps![new(2), put("a", "milk")];
        "A key that is present is not put again": put_if_absent("a", "tea") => false;
        "A key that is present keeps its value": put("a", ""), put_if_absent("a", "tea"), get("a") => "";
        "An absent key is put": put_if_absent("b", "tea") => true;
        "An absent key gets the value": put_if_absent("b", "tea"), get("b") => "tea";
        "Putting an absent key can evict another": put("b", "tea"), put_if_absent("c", "rice"), get("a") => Value::Nothing;
        "Finding a key present is not a use": put("b", "tea"), put_if_absent("a", "jam"), put("c", "rice") => "a";
        "An expired key is absent": put_with_ttl("a", "tea", 5), set_time(5), put_if_absent("a", "jam") => true;
    }
}

pub(super) fn rules() -> Vec<DirectedRule> {
    let mut rules = lru_cache::directed::rules();
    for rule in lru_ttl::directed::rules() {
        if rules.iter().any(|other| other.name == rule.name) {
            continue;
        }
        let is_long = rule.cases.iter().all(|steps| steps.len() > MANY);
        let cases = rule.cases.into_iter().map(with_set_time);
        rules.push(match is_long {
            true => directed_rule(
                rule.name,
                |done| check_after_many_steps(done, check_against_model),
                cases,
            ),
            false => directed_rule(rule.name, check_against_model, cases),
        });
    }
    rules
}

fn is_valid_ttl_case(steps: &[Step]) -> bool {
    !calls_any(steps, &["put_if_absent"]) && is_valid_case(steps)
}

fn is_valid_case(steps: &[Step]) -> bool {
    use Value::{Int, Text};
    let times = steps.iter().filter(|step| step.method == "set_time");
    times.map(|step| step.int_argument(0)).is_sorted()
        && are_calls_valid(steps, |method, with| {
            matches!(
                (method, with),
                ("new", [Int(1..)])
                    | ("set_time", [Int(0..)])
                    | ("get" | "delete", [Text(_)])
                    | ("put" | "put_if_absent", [Text(_), Text(_)])
                    | ("put_with_ttl", [Text(_), Text(_), Int(1..)])
                    | ("size", [])
            )
        })
}

/// Exercise 9.5 has no plain puts and no deletes, so some of its calls become those.
fn generate_ttl_calls(rng: &mut Rng) -> Vec<Step> {
    let mut steps = with_set_time(lru_ttl::generate_mixed_calls(rng));
    for step in &mut steps {
        match step.method {
            "put_with_ttl" if rng.chance(0.3) => *step = Step::new("put", step.with[..2].to_vec()),
            "get" if rng.chance(0.25) => step.method = "delete",
            _ => {}
        }
    }
    steps
}

fn generate_all_calls(rng: &mut Rng) -> Vec<Step> {
    let mut steps = generate_ttl_calls(rng);
    for step in steps.iter_mut().filter(|step| step.method == "put") {
        if rng.chance(0.7) {
            step.method = "put_if_absent";
        }
    }
    steps
}

/// The model of exercise 9.5, with a clock.
#[derive(Default)]
struct ClockedCacheModel {
    cache: LruTtlModel,
    now_ms: i64,
}

impl ClockedCacheModel {
    fn apply_and_explain(&mut self, step: &Step) -> Option<(Value, String)> {
        let now = [Value::from(self.now_ms)];
        let timed =
            |method, more: &[Value]| Step::new(method, [&now, &step.with[..], more].concat());
        let put = || timed("put", &[FOREVER_MS.into()]);
        match step.method {
            "new" => self.cache.apply_and_explain(step),
            "set_time" => {
                self.now_ms = step.int_argument(0);
                None
            }
            "put" => self.cache.apply_and_explain(&put()),
            "put_with_ttl" => self.cache.apply_and_explain(&timed("put", &[])),
            "put_if_absent" => {
                let (is_present, why) = self.cache.apply_and_explain(&timed("contains", &[]))?;
                let is_absent = is_present == Value::Bool(false);
                if is_absent {
                    self.cache.apply_and_explain(&put());
                }
                Some((is_absent.into(), why))
            }
            method => self.cache.apply_and_explain(&timed(method, &[])),
        }
    }
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_last_call_against_model(done, ClockedCacheModel::apply_and_explain)
}

fn steps_covering_every_path() -> Vec<Step> {
    steps![
        new(1),
        get("a"),
        put("a", "milk"),
        get("a"),
        put_if_absent("a", "tea"),
        put_if_absent("b", "tea"),
        put_with_ttl("a", "rice", 5),
        set_time(5),
        size(),
        delete("a"),
        put("a", "milk"),
        delete("a"),
    ]
}

/// Returns a program that runs the threads on a full cache, whose oldest key, `a`, expires at time 5. Its last calls
/// reveal the order of use.
fn race_on_full_cache(threads: Vec<Vec<Step>>) -> RaceProgram {
    RaceProgram {
        before: steps![new(2), put_with_ttl("a", "milk", 5), put("b", "tea")],
        threads,
        after: steps![
            size(),
            put("y", "jam"),
            get("a"),
            get("c"),
            put("z", "jam"),
            size()
        ],
    }
}

fn race_tests() -> Vec<RaceTest> {
    // Each pair runs in both orders, because only the first thread is paused.
    let test = |name, pairs: &[Vec<Step>]| {
        let mut programs = Vec::new();
        for pair in pairs {
            let threads = Vec::from_iter(pair.iter().map(|step| vec![step.clone()]));
            programs.push(race_on_full_cache(threads.clone()));
            if pair[0].method != pair[1].method {
                programs.push(race_on_full_cache(threads.into_iter().rev().collect()));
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
            "Only one of two threads finds a key absent",
            &[
                steps![put_if_absent("c", "rice"), put_if_absent("c", "eggs")],
                steps![put_if_absent("c", "rice"), put("c", "eggs")],
            ],
        ),
        test(
            "Two writes take effect one after the other",
            &[
                steps![put("c", "rice"), put("d", "eggs")],
                steps![put("c", "rice"), put_with_ttl("c", "eggs", 5)],
                steps![put("c", "rice"), delete("a")],
                steps![delete("a"), delete("a")],
            ],
        ),
        test(
            "A read sees all of a write or none of it",
            &[
                steps![get("a"), put("c", "rice")],
                steps![get("a"), put("a", "rice")],
                steps![get("a"), delete("a")],
                steps![size(), put("c", "rice")],
                steps![size(), put("a", "rice")],
            ],
        ),
        test(
            "Two hits both count as uses",
            &[steps![get("a"), get("a")], steps![get("a"), get("b")]],
        ),
        test(
            "The clock moves between calls, and never during one",
            &[
                steps![set_time(5), get("a")],
                steps![set_time(5), put_with_ttl("c", "rice", 5)],
            ],
        ),
    ]
}

fn generate_three_thread_race(rng: &mut Rng) -> RaceProgram {
    let mut call = || {
        let (key, value) = (
            ["a", "b", "c"][rng.index(3)],
            ["rice", "eggs"][rng.index(2)],
        );
        match rng.below(8) {
            0 | 1 => call!("get", key),
            2 => call!("put", key, value),
            3 => call!("put_with_ttl", key, value, 5),
            4 => call!("put_if_absent", key, value),
            5 => call!("delete", key),
            // With a single time, the clock never goes back in any order.
            6 => call!("set_time", 5),
            _ => call!("size"),
        }
    };
    race_on_full_cache((0..3).map(|_| vec![call(), call()]).collect())
}

fn check_linearizable(calls: &[TimedCall]) -> Result<(), String> {
    let why = "If these calls took effect one at a time, no order would give these results. Another thread ran in the \
               middle of a call. Make each call's reads and writes one atomic step.";
    let is_legal = find_legal_order(calls, check_against_model);
    is_legal.then_some(()).ok_or_else(|| why.to_owned())
}
