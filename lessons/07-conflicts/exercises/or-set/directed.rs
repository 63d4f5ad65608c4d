//! Directed tests for the observed-remove set exercise.

use super::{check_against_engine, replica_creation_steps};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, Value, call};

/// Runs `steps` on three replicas, and lists the elements of each replica after every step.
fn read_after_each_step(steps: Vec<Step>) -> Vec<Step> {
    let mut all = replica_creation_steps(3);
    for step in steps {
        all.push(step);
        all.extend((1..=3).map(|on| call!("elements").on(on)));
    }
    all
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let (a, b, c) = (1, 2, 3);
    let from = Value::Object;
    vec![
        directed_rule(
            "Adding an element that is already in the set is a new addition",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("milk"),
                b.merge(from(a)),
                b.remove("milk"),
                a.add("milk"),
                a.merge(from(b)),
                b.merge(from(a))
            ])],
        ),
        directed_rule(
            "A removal covers every addition that it has seen, and only that element",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("milk"),
                a.add("tea"),
                a.add("milk"),
                b.add("milk"),
                a.merge(from(b)),
                a.remove("milk"),
                a.merge(from(b)),
                b.merge(from(a)),
            ])],
        ),
        directed_rule(
            "A second removal doesn't undo the first",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("milk"),
                a.add("tea"),
                b.merge(from(a)),
                a.remove("milk"),
                a.remove("tea"),
                a.add("milk"),
                a.remove("milk"),
                a.merge(from(b)),
            ])],
        ),
        directed_rule(
            "Additions and removals travel through a third replica",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("milk"),
                b.merge(from(a)),
                c.merge(from(b)),
                a.remove("milk"),
                b.merge(from(a)),
                b.merge(from(c)),
                c.merge(from(b)),
            ])],
        ),
        directed_rule(
            "Replicas share no state after a merge",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("tea"),
                a.add("pen"),
                a.remove("pen"),
                b.merge(from(a)),
                b.add("pen"),
                b.remove("tea"),
                a.add("tea"),
                a.add("eggs"),
                a.remove("pen"),
                c.add("milk"),
                b.merge(from(c)),
                b.merge(from(a)),
            ])],
        ),
        directed_rule(
            "The elements are sorted, without duplicates",
            check_against_engine,
            [read_after_each_step(steps![
                a.add("tea"),
                a.add("pen"),
                a.add("milk"),
                a.add("tea"),
                a.add("eggs"),
                a.add("jam")
            ])],
        ),
    ]
}
