//! Directed tests for the versioned map exercise.

use super::check_against_engine;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, call};

/// Tries `change` with every condition on a key that was never written, has a value, or was deleted.
fn cases_for_each_condition(change: &Step) -> Vec<Vec<Step>> {
    let histories = [
        steps![new()],
        steps![new(), put(b"a", b"milk"), put(b"a", b"tea")],
        steps![new(), put(b"a", b"milk"), put(b"a", b"tea"), delete(b"a")],
    ];
    let mut cases = Vec::new();
    for history in histories {
        for version in 0..=3 {
            let mut change = change.clone();
            change.with.push(version.into());
            let after = steps![get(b"a"), put(b"a", b"rice")];
            cases.push([history.clone(), vec![change], after].concat());
        }
    }
    cases
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "Each key has its own versions, which every put increments",
            check_against_engine,
            [steps![
                new(),
                get(b"a"),
                put(b"a", b"milk"),
                put(b"a", b"milk"),
                put(b"b", b"tea"),
                get(b"a"),
                get(b"b"),
            ]],
        ),
        directed_rule(
            "Versions continue after a delete",
            check_against_engine,
            [steps![
                new(),
                delete(b"a"),
                put(b"a", b"milk"),
                delete(b"a"),
                put(b"a", b"tea"),
                get(b"a"),
            ]],
        ),
        directed_rule(
            "A conditional put changes the key only if the version matches",
            check_against_engine,
            cases_for_each_condition(&call!("put", b"a", b"eggs")),
        ),
        directed_rule(
            "A conditional delete changes the key only if the version matches",
            check_against_engine,
            cases_for_each_condition(&call!("delete", b"a")),
        ),
    ]
}
