//! Directed tests for the session client exercise.

use super::{check_first_eligible_replica, check_session_history};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Done, Step, Wrong, call};

/// Runs `steps` in a new session, in which puts and gets may raise `Unavailable`.
fn session_case(mut steps: Vec<Step>) -> Vec<Step> {
    for step in &mut steps {
        step.may_raise = matches!(step.method, "put" | "get");
    }
    steps.insert(0, call!("new"));
    steps
}

fn check_replica_and_guarantees(done: &[Done]) -> Result<(), Wrong> {
    check_first_eligible_replica(done)?;
    check_session_history(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    // Replica 2 is ahead of the others by several versions, and the session reads from it.
    let ahead = || {
        steps![
            write(2, "cart", "tea"),
            write(2, "cart", "jam"),
            stop(1),
            get("cart"),
            start(1),
        ]
    };
    let after_read = |more: Vec<Step>| session_case([ahead(), more].concat());
    vec![
        directed_rule(
            "A put goes only to the first replica that is up",
            check_replica_and_guarantees,
            [session_case(steps![
                put("cart", "tea"),
                stop(1),
                put("cart", "jam"),
                stop(2),
                put("cart", "ink"),
                start(1),
                put("cart", "oil"),
            ])],
        ),
        directed_rule(
            "A get returns the first acceptable response, not the newest",
            check_replica_and_guarantees,
            [
                after_read(steps![copy(2, 1), write(2, "cart", "ink"), get("cart")]),
                after_read(steps![copy(2, 3), stop(2), get("cart")]),
            ],
        ),
        directed_rule(
            "A put gets a higher version than the session has read or written",
            check_replica_and_guarantees,
            [
                after_read(steps![put("cart", "ink"), get("cart")]),
                session_case(steps![
                    stop(1),
                    put("cart", "tea"),
                    put("cart", "jam"),
                    start(1),
                    put("cart", "ink")
                ]),
            ],
        ),
        directed_rule(
            "Every newer response raises the version that a get accepts",
            check_replica_and_guarantees,
            [after_read(steps![
                copy(2, 1),
                write(2, "cart", "ink"),
                stop(1),
                get("cart"),
                start(1),
                get("cart"),
            ])],
        ),
        directed_rule(
            "Each key has its own versions",
            check_replica_and_guarantees,
            [after_read(steps![
                get("name"),
                put("name", "ann"),
                get("name"),
                get("cart")
            ])],
        ),
        directed_rule(
            "A call with no acceptable response raises an error and changes nothing",
            check_replica_and_guarantees,
            [
                after_read(steps![
                    stop(2),
                    get("cart"),
                    get("cart"),
                    start(2),
                    get("cart")
                ]),
                session_case(steps![
                    stop(1),
                    stop(2),
                    stop(3),
                    put("cart", "tea"),
                    get("cart"),
                    start(3),
                    get("cart")
                ]),
            ],
        ),
    ]
}
