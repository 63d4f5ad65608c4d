//! Directed tests for the quorum write exercise.

use super::{judge, put};
use crate::Step;
use crate::check::{DirectedRule, rule};

/// Writes to replicas in these states. They respond after 60, 20 and 40 ms, so not in list order.
fn write(states: [&str; 3], w: usize, timeout_ms: i128) -> Vec<Step> {
    let [first, second, third] = states;
    let replicas = [("n1", 30, first), ("n2", 10, second), ("n3", 20, third)];
    vec![put(&replicas, w, timeout_ms)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        rule(
            "The write returns at the W-th acknowledgment, and the other puts continue",
            judge,
            [1, 2, 3].map(|w| write(["well"; 3], w, 199)),
        ),
        rule(
            "A rejection is not an acknowledgment, and doesn't end the wait",
            judge,
            [
                write(["well", "full", "full"], 1, 199),
                write(["well", "full", "well"], 2, 199),
                write(["well", "full", "full"], 2, 199),
                write(["dead", "full", "full"], 2, 199),
            ],
        ),
        rule(
            "The write returns once every replica has responded",
            judge,
            [
                write(["full", "well", "full"], 2, 199),
                write(["well", "well", "full"], 3, 199),
            ],
        ),
        rule(
            "The outcome is unavailable only if every replica has rejected the write",
            judge,
            [
                write(["full"; 3], 2, 199),
                write(["full"; 3], 1, 59),
                write(["dying", "full", "full"], 1, 99),
                write(["dead"; 3], 1, 99),
            ],
        ),
        rule(
            "The timeout counts from the start, and doesn't cancel any put",
            judge,
            [1, 21, 59, 61].map(|timeout_ms| write(["well"; 3], 3, timeout_ms)),
        ),
    ]
}
