//! Directed tests for the TTL map exercise.

use super::{check_against_engine, check_expiry};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Done, Step, Wrong};

/// Writes three entries that expire at 40, 20 and 30 ms, runs `steps`, and asks for the size.
fn three_entry_case(steps: Vec<Step>) -> Vec<Step> {
    let entries = steps![
        new(),
        put(0, "a", "milk", 40),
        put(5, "b", "tea", 15),
        put(18, "c", "rice", 12)
    ];
    [entries, steps, steps![size()]].concat()
}

fn check_expiry_and_engine(done: &[Done]) -> Result<(), Wrong> {
    check_expiry(done)?;
    check_against_engine(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "A read doesn't extend the TTL, and removes only its own expired entry",
            check_expiry_and_engine,
            [three_entry_case(steps![
                get(19, "b"),
                get(20, "b"),
                size(),
                get(50, "d"),
                get(50, "c")
            ])],
        ),
        directed_rule(
            "A put replaces the expiration time with a later one, an earlier one or none",
            check_expiry_and_engine,
            [
                three_entry_case(steps![
                    put(19, "b", "eggs", 81),
                    sweep(50, 5),
                    get(99, "b"),
                    sweep(100, 5)
                ]),
                three_entry_case(steps![put(19, "a", "eggs", 2), sweep(21, 5), get(21, "a")]),
                three_entry_case(steps![put(19, "b", "eggs"), sweep(50, 5), get(9_000, "b")]),
                three_entry_case(steps![
                    put(19, "d", "eggs"),
                    put(19, "d", "tea", 2),
                    sweep(21, 5)
                ]),
            ],
        ),
        directed_rule(
            "A sweep removes an entry at its exact expiration time, and not before",
            check_expiry_and_engine,
            [three_entry_case(steps![
                sweep(19, 5),
                sweep(20, 5),
                size(),
                sweep(40, 5),
                sweep(41, 5)
            ])],
        ),
        // A read of an entry that the sweep should have removed must not change the size.
        directed_rule(
            "A sweep removes the entries that expired first",
            check_expiry_and_engine,
            [
                three_entry_case(steps![sweep(50, 1), get(50, "b")]),
                three_entry_case(steps![sweep(50, 2), get(50, "b"), get(50, "c")]),
            ],
        ),
        directed_rule(
            "An entry that was overwritten or already removed uses none of the budget",
            check_expiry_and_engine,
            [
                three_entry_case(steps![put(19, "b", "eggs"), sweep(50, 2)]),
                three_entry_case(steps![get(50, "b"), sweep(50, 2)]),
                three_entry_case(steps![
                    get(50, "b"),
                    put(50, "b", "eggs", 9),
                    sweep(50, 5),
                    get(50, "b")
                ]),
            ],
        ),
    ]
}
