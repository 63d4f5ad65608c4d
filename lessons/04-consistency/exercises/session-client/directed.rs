//! Directed tests for the session client exercise.

use super::{first, guaranteed};
use crate::check::{DirectedRule, rule, steps};
use crate::{Done, Step, Wrong, call};

/// Runs `steps` in a new session, in which puts and gets may raise `Unavailable`.
fn session(mut steps: Vec<Step>) -> Vec<Step> {
    for step in &mut steps {
        step.may_raise = matches!(step.method, "put" | "get");
    }
    steps.insert(0, call!("new"));
    steps
}

fn first_and_guaranteed(done: &[Done]) -> Result<(), Wrong> {
    first(done)?;
    guaranteed(done)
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
    let after_read = |more: Vec<Step>| session([ahead(), more].concat());
    vec![
        rule(
            "A put goes only to the first replica that is up",
            first_and_guaranteed,
            [session(steps![
                put("cart", "tea"),
                stop(1),
                put("cart", "jam"),
                stop(2),
                put("cart", "ink"),
                start(1),
                put("cart", "oil"),
            ])],
        ),
        rule(
            "A get returns the first acceptable response, not the newest",
            first_and_guaranteed,
            [
                after_read(steps![copy(2, 1), write(2, "cart", "ink"), get("cart")]),
                after_read(steps![copy(2, 3), stop(2), get("cart")]),
            ],
        ),
        rule(
            "A put gets a higher version than the session has read or written",
            first_and_guaranteed,
            [
                after_read(steps![put("cart", "ink"), get("cart")]),
                session(steps![
                    stop(1),
                    put("cart", "tea"),
                    put("cart", "jam"),
                    start(1),
                    put("cart", "ink")
                ]),
            ],
        ),
        rule(
            "Every newer response raises the version that a get accepts",
            first_and_guaranteed,
            [after_read(steps![
                copy(2, 1),
                write(2, "cart", "ink"),
                stop(1),
                get("cart"),
                start(1),
                get("cart"),
            ])],
        ),
        rule(
            "Each key has its own versions",
            first_and_guaranteed,
            [after_read(steps![
                get("name"),
                put("name", "ann"),
                get("name"),
                get("cart")
            ])],
        ),
        rule(
            "A call with no acceptable response raises an error and changes nothing",
            first_and_guaranteed,
            [
                after_read(steps![
                    stop(2),
                    get("cart"),
                    get("cart"),
                    start(2),
                    get("cart")
                ]),
                session(steps![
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
