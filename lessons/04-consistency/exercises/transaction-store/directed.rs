//! Directed tests for the nested transactions exercise, for the rules that need more calls than an example.

use super::matches_model;
use crate::Step;
use crate::check::{DirectedRule, rule, steps};

/// Opens four transactions that each write, and closes them. Each bit of `commits` chooses a commit or a rollback.
fn nested(commits: u32) -> Vec<Step> {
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
        rule(
            "Commits and rollbacks close the innermost of four transactions",
            matches_model,
            (0..16).map(nested),
        ),
        rule(
            "The count of a shared value falls by one key at a time",
            matches_model,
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
    ]
}
