//! Directed tests for the nested transactions exercise, for the rules that need more calls than an example.

use super::check_against_model;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{MANY, MARKER_VALUES, SIMILAR_KEYS, check_after_many_steps};
use crate::{Step, call};

/// Opens four transactions that each write, and closes them. Each bit of `commits` chooses a commit or a rollback.
fn nested_transactions(commits: u32) -> Vec<Step> {
    let mut steps = steps![new(), put("a", "milk")];
    for (key, value) in [("b", "tea"), ("c", "rice"), ("d", "tea"), ("e", "jam")] {
        steps.extend(steps![begin(), put("a", value), put(key, value)]);
    }
    for depth in 0..4 {
        steps.extend(match commits >> depth & 1 {
            1 => steps![commit()],
            _ => steps![rollback()],
        });
        steps.extend(steps![get("a"), get("c"), get("e"), count("tea")]);
    }
    steps
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "Commits and rollbacks close the innermost of four transactions",
            check_against_model,
            (0..16).map(nested_transactions),
        ),
        directed_rule(
            "The count of a shared value falls by one key at a time",
            check_against_model,
            [steps![
                new(),
                put("a", "tea"),
                put("b", "tea"),
                put("c", "tea"),
                delete("a"),
                count("tea"),
                put("b", "jam"),
                count("tea"),
                delete("c"),
                count("tea"),
            ]],
        ),
        directed_rule(
            "Similar keys are different keys",
            check_against_model,
            [similar_keys()],
        ),
        directed_rule(
            "No string is reserved as a marker",
            check_against_model,
            MARKER_VALUES.map(|value| {
                steps![
                    new(),
                    put("a", value),
                    begin(),
                    delete("a"),
                    count(value),
                    rollback(),
                    get("a"),
                    count(value)
                ]
            }),
        ),
        directed_rule(
            "Hundreds of keys can have one value",
            |done| check_after_many_steps(done, check_against_model),
            [many_keys()],
        ),
        directed_rule(
            "Hundreds of transactions can be open",
            |done| check_after_many_steps(done, check_against_model),
            [many_transactions()],
        ),
    ]
}

/// Each key is also a value, and is written at two depths.
fn similar_keys() -> Vec<Step> {
    let mut steps = steps![new(), begin()];
    steps.extend(SIMILAR_KEYS.map(|key| call!("put", key, key)));
    steps.extend(vec![call!("begin"); 10]);
    steps.extend(SIMILAR_KEYS.map(|key| call!("delete", key)));
    steps.push(call!("rollback"));
    steps.extend(
        SIMILAR_KEYS
            .map(|key| steps![get(key), count(key)])
            .concat(),
    );
    steps
}

fn many_keys() -> Vec<Step> {
    let mut steps = steps![new(), begin()];
    steps.extend((0..MANY).map(|at| call!("put", format!("k{at}"), "milk")));
    steps.extend(steps![
        begin(),
        delete("k0"),
        rollback(),
        count("milk"),
        rollback(),
        count("milk")
    ]);
    steps
}

fn many_transactions() -> Vec<Step> {
    let mut steps = steps![new(), put("a", "milk")];
    steps.extend(vec![call!("begin"); MANY]);
    steps.extend(steps![
        put("a", "tea"),
        begin(),
        put("a", "rice"),
        put("a", "jam"),
        rollback(),
        get("a"),
        commit(),
        rollback(),
        get("a")
    ]);
    steps
}
