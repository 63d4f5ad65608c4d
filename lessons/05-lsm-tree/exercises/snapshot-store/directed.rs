//! Directed tests for the snapshot store exercise, for the rules that need more calls than an example.

use super::matches_model;
use crate::call;
use crate::check::{DirectedRule, rule, steps};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let mut many = steps![new()];
    many.extend((0..20).flat_map(|id| steps![put("a", format!("v{id}")), snapshot()]));
    many.extend((0..20).map(|id| call!("get_at", id, "a")));
    vec![
        rule(
            "A key that was never written is missing",
            matches_model,
            [steps![
                new(),
                get("a"),
                delete("a"),
                snapshot(),
                get_at(0, "a")
            ]],
        ),
        rule(
            "Every one of many snapshots stays readable",
            matches_model,
            [many],
        ),
    ]
}
