//! Directed tests for the configuration exercise. They try all 36 combinations of requirements.

use super::{FAILURES_MAX, RIVALS, Requirements, chosen, runs, spare};
use crate::check::{DirectedRule, rule};
use crate::{Done, Step, Wrong};

fn combinations(fresh: bool, always_writable: bool) -> Vec<Vec<Step>> {
    let mut cases = Vec::new();
    for failures in 0..=FAILURES_MAX {
        for (rivals, _) in RIVALS {
            let needs = Requirements {
                failures,
                fresh,
                always_writable,
                rivals,
            };
            cases.push(vec![needs.step()]);
        }
    }
    cases
}

/// Accepts only the cheapest configuration. The slow cluster tests run only to explain why another one is wrong.
fn cheapest(done: &[Done]) -> Result<(), Wrong> {
    match chosen(done)? {
        Some((needs, config)) if needs.config() != Some(config) => {
            spare(done)?;
            runs(done)?;
            Err(Wrong::answer(
                needs.config(),
                "Only the expected configuration meets the requirements at the lowest cost.",
            ))
        }
        _ => Ok(()),
    }
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        rule(
            "The failures set N and W, and the rivals set the conflict handling",
            cheapest,
            combinations(false, false),
        ),
        rule(
            "Fresh reads need overlapping quorums",
            cheapest,
            combinations(true, false),
        ),
        rule(
            "An always writable store is sloppy, and can't let the first write win",
            cheapest,
            combinations(false, true),
        ),
        rule(
            "An always writable store can't have fresh reads",
            cheapest,
            combinations(true, true),
        ),
    ]
}
