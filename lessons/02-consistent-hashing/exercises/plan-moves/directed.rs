//! Directed tests for the rebalancing exercise.

use super::{check_balanced, check_fewest_moves};
use crate::check::{DirectedRule, directed_rule};
use crate::{Done, Step, Wrong, call};

/// Each digit is a node's number: `plan("112", "21")` has the owners n1, n1 and n2, and the nodes n2 and n1.
fn plan_case(owners: &str, nodes: &str) -> Vec<Step> {
    let names = |digits: &str| Vec::from_iter(digits.chars().map(|digit| format!("n{digit}")));
    vec![call!("plan_moves", names(owners), names(nodes))]
}

fn check_balanced_and_minimal(done: &[Done]) -> Result<(), Wrong> {
    check_balanced(done)?;
    check_fewest_moves(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "No partition stays on a node that has left",
            check_balanced_and_minimal,
            [
                plan_case("1234", "567"),
                plan_case("91929", "12"),
                plan_case("9", "321"),
            ],
        ),
        directed_rule(
            "No node ends below or above its fair share",
            check_balanced_and_minimal,
            [
                plan_case("111222333", "1234"),
                plan_case("1111111111", "1234"),
                plan_case("1111223", "123"),
                plan_case("111", "1234"),
            ],
        ),
        directed_rule(
            "The extra partitions stay on nodes that already have them",
            check_balanced_and_minimal,
            [
                plan_case("12233", "123"),
                plan_case("1122233", "123"),
                plan_case("1122233", "321"),
                plan_case("2222334", "1234"),
                plan_case("99993", "123"),
                plan_case("3", "1234"),
            ],
        ),
        directed_rule(
            "The moves are sorted by partition number",
            check_balanced_and_minimal,
            [
                plan_case("898989898989", "321"),
                plan_case("212121212121", "4321"),
            ],
        ),
    ]
}
