//! Directed tests for the configuration exercise. They try all 36 combinations of requirements.

use super::{
    FAILURES_MAX, RIVALS, Requirements, check_no_excess_replicas, check_on_cluster, parse_last_call,
};
use crate::check::{DirectedRule, directed_rule};
use crate::{Done, Step, Wrong};

fn requirement_combinations(fresh: bool, always_writable: bool) -> Vec<Vec<Step>> {
    let mut cases = Vec::new();
    for failures in 0..=FAILURES_MAX {
        for (rivals, _) in RIVALS {
            let needs = Requirements {
                failures,
                fresh,
                always_writable,
                rivals,
            };
            cases.push(vec![needs.to_step()]);
        }
    }
    cases
}

/// Accepts only the cheapest configuration. The slow cluster tests run only to explain why another one is wrong.
fn check_cheapest_config(done: &[Done]) -> Result<(), Wrong> {
    match parse_last_call(done)? {
        Some((needs, config)) if needs.cheapest_config() != Some(config) => {
            check_no_excess_replicas(done)?;
            check_on_cluster(done)?;
            Err(Wrong::answer(
                needs.cheapest_config(),
                "Only the expected configuration meets the requirements at the lowest cost.",
            ))
        }
        _ => Ok(()),
    }
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "The failures set N and W, and the rivals set the conflict handling",
            check_cheapest_config,
            requirement_combinations(false, false),
        ),
        directed_rule(
            "Fresh reads need overlapping quorums",
            check_cheapest_config,
            requirement_combinations(true, false),
        ),
        directed_rule(
            "An always writable store is sloppy, and can't let the first write win",
            check_cheapest_config,
            requirement_combinations(false, true),
        ),
        directed_rule(
            "An always writable store can't have fresh reads",
            check_cheapest_config,
            requirement_combinations(true, true),
        ),
    ]
}
