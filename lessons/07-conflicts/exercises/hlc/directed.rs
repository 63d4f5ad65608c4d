//! Directed tests for the hybrid logical clock exercise.

use super::{same, update};
use crate::check::{DirectedRule, rule, steps};
use crate::{Step, call};

/// Brings the clock to [1000, 2], runs `step`, and then reads the clock's state with a slow wall clock.
fn from_1000(step: Step) -> Vec<Step> {
    let before = steps![new(), now(1_000), now(1_000), now(1_000)];
    [before, vec![step, call!("now", 1)]].concat()
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let near = [999, 1_000, 1_001, 1_002];
    let updates = |ms| near.map(|wall_ms| [1, 2, 3].map(|count| update(ms, count, wall_ms)));
    vec![
        rule(
            "The first timestamp has the counter 0, even at the earliest time",
            same,
            [
                steps![new(), now(1), now(1)],
                vec![call!("new"), update(1, 0, 1)],
            ],
        ),
        rule(
            "The counter restarts only when the wall clock passes the highest time",
            same,
            near.map(|wall_ms| from_1000(call!("now", wall_ms))),
        ),
        rule(
            "An update continues from the highest of the three clocks",
            same,
            near.into_iter().flat_map(updates).flatten().map(from_1000),
        ),
        rule(
            "A timestamp is rejected only if it is too far ahead of the wall clock",
            same,
            [
                from_1000(update(62_001, 5, 2_000)),
                from_1000(update(60_501, 5, 500)),
                from_1000(update(150_000, 5, 100_000)),
                from_1000(update(1, 5, 1_000_000_000)),
            ],
        ),
        rule(
            "A large counter never carries into the time",
            same,
            [65_535, 1_000_000].map(|count| from_1000(update(1_000, count, 1_000))),
        ),
    ]
}
