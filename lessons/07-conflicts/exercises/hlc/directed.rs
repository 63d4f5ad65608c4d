//! Directed tests for the hybrid logical clock exercise.

use super::{check_against_engine, update_step};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, call};

/// Brings the clock to [1000, 2], runs `step`, and then reads the clock's state with a slow wall clock.
fn case_from_1000_ms(step: Step) -> Vec<Step> {
    let before = steps![new(), now(1_000), now(1_000), now(1_000)];
    [before, vec![step, call!("now", 1)]].concat()
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let near = [999, 1_000, 1_001, 1_002];
    let updates = |ms| near.map(|wall_ms| [1, 2, 3].map(|count| update_step(ms, count, wall_ms)));
    vec![
        directed_rule(
            "The first timestamp has the counter 0, even at the earliest time",
            check_against_engine,
            [
                steps![new(), now(1), now(1)],
                vec![call!("new"), update_step(1, 0, 1)],
            ],
        ),
        directed_rule(
            "The counter restarts only when the wall clock passes the highest time",
            check_against_engine,
            near.map(|wall_ms| case_from_1000_ms(call!("now", wall_ms))),
        ),
        directed_rule(
            "An update continues from the highest of the three clocks",
            check_against_engine,
            near.into_iter()
                .flat_map(updates)
                .flatten()
                .map(case_from_1000_ms),
        ),
        directed_rule(
            "A timestamp is rejected only if it is too far ahead of the wall clock",
            check_against_engine,
            [
                case_from_1000_ms(update_step(62_001, 5, 2_000)),
                case_from_1000_ms(update_step(60_501, 5, 500)),
                case_from_1000_ms(update_step(150_000, 5, 100_000)),
                case_from_1000_ms(update_step(1, 5, 1_000_000_000)),
            ],
        ),
        directed_rule(
            "A large counter never carries into the time",
            check_against_engine,
            [65_535, 1_000_000].map(|count| case_from_1000_ms(update_step(1_000, count, 1_000))),
        ),
    ]
}
