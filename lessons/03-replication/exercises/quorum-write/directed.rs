//! Directed tests for the quorum write exercise.

use super::{check_write_result, quorum_write_step};
use crate::Step;
use crate::check::{DirectedRule, directed_rule};

/// Writes to replicas in these states. They respond after 60, 20 and 40 ms, so not in list order.
fn write_case(states: [&str; 3], w: usize, timeout_ms: i128) -> Vec<Step> {
    let [first, second, third] = states;
    let replicas = [("n1", 30, first), ("n2", 10, second), ("n3", 20, third)];
    vec![quorum_write_step(&replicas, w, timeout_ms)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "The write returns at the W-th acknowledgment, and the other puts continue",
            check_write_result,
            [1, 2, 3].map(|w| write_case(["well"; 3], w, 199)),
        ),
        directed_rule(
            "A rejection is not an acknowledgment, and doesn't end the wait",
            check_write_result,
            [
                write_case(["well", "full", "full"], 1, 199),
                write_case(["well", "full", "well"], 2, 199),
                write_case(["well", "full", "full"], 2, 199),
                write_case(["dead", "full", "full"], 2, 199),
            ],
        ),
        directed_rule(
            "The write returns once every replica has responded",
            check_write_result,
            [
                write_case(["full", "well", "full"], 2, 199),
                write_case(["well", "well", "full"], 3, 199),
            ],
        ),
        directed_rule(
            "The outcome is unavailable only if every replica has rejected the write",
            check_write_result,
            [
                write_case(["full"; 3], 2, 199),
                write_case(["full"; 3], 1, 59),
                write_case(["dying", "full", "full"], 1, 99),
                write_case(["dead"; 3], 1, 99),
            ],
        ),
        directed_rule(
            "The timeout counts from the start, and doesn't cancel any put",
            check_write_result,
            [1, 21, 59, 61].map(|timeout_ms| write_case(["well"; 3], 3, timeout_ms)),
        ),
    ]
}
