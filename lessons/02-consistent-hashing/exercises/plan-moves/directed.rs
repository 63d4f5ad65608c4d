//! Directed tests for the rebalancing exercise.

use super::{even, fewest};
use crate::check::{DirectedRule, rule};
use crate::{Done, Step, Wrong, call};

/// Each digit is a node's number: `plan("112", "21")` has the owners n1, n1 and n2, and the nodes n2 and n1.
fn plan(owners: &str, nodes: &str) -> Vec<Step> {
    let names = |digits: &str| Vec::from_iter(digits.chars().map(|digit| format!("n{digit}")));
    vec![call!("plan_moves", names(owners), names(nodes))]
}

fn even_and_fewest(done: &[Done]) -> Result<(), Wrong> {
    even(done)?;
    fewest(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        rule(
            "No partition stays on a node that has left",
            even_and_fewest,
            [plan("1234", "567"), plan("91929", "12"), plan("9", "321")],
        ),
        rule(
            "No node ends below or above its fair share",
            even_and_fewest,
            [
                plan("111222333", "1234"),
                plan("1111111111", "1234"),
                plan("1111223", "123"),
                plan("111", "1234"),
            ],
        ),
        rule(
            "The extra partitions stay on nodes that already have them",
            even_and_fewest,
            [
                plan("12233", "123"),
                plan("1122233", "123"),
                plan("1122233", "321"),
                plan("2222334", "1234"),
                plan("99993", "123"),
                plan("3", "1234"),
            ],
        ),
        rule(
            "The moves are sorted by partition number",
            even_and_fewest,
            [plan("898989898989", "321"), plan("212121212121", "4321")],
        ),
    ]
}
