//! Directed tests for the linearizability checker exercise.

use super::{Op, explained, get, put, same};
use crate::check::{DirectedRule, rule};
use crate::{Step, Value, call};

/// Checks a history whose initial value is tea, listed forward and backward.
fn history(ops: &[Op<'_>]) -> Vec<Step> {
    let forward: Vec<Value> = ops.iter().map(Op::value).collect();
    let backward: Vec<Value> = forward.iter().rev().cloned().collect();
    vec![
        call!("is_linearizable", forward, "tea"),
        call!("is_linearizable", backward, "tea"),
    ]
}

fn failed(outcome: &'static str, value: &'static str, called: u64, ended: u64) -> Op<'static> {
    Op {
        outcome,
        ..put(value, called, ended)
    }
}

/// Returns 11 concurrent writes, followed by a read of `value`. Only the first write is of jam.
fn crowd(outcome: &'static str, value: &'static str) -> Vec<Step> {
    let written = |at: u64| match at {
        1 => "jam",
        _ => ["milk", "eggs"][at as usize % 2],
    };
    let mut ops: Vec<Value> = (1..=11)
        .map(|at| failed(outcome, written(at), at, 11 + at).value())
        .collect();
    ops.push(get(value, 23, 24).value());
    vec![call!("is_linearizable", ops, "tea")]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let (eggs, milk) = (put("eggs", 1, 4), put("milk", 2, 3));
    let ambiguous = |value, called, ended| failed("ambiguous", value, called, ended);
    vec![
        rule(
            "A read before any write returns the initial value",
            explained,
            [
                history(&[]),
                history(&[get("tea", 1, 2)]),
                history(&[get("milk", 1, 2)]),
                history(&[get("eggs", 1, 2), put("eggs", 3, 4)]),
            ],
        ),
        rule(
            "Concurrent writes take effect in either order, but in only one",
            explained,
            [
                history(&[eggs, milk, get("eggs", 5, 6)]),
                history(&[eggs, milk, get("milk", 5, 6)]),
                history(&[eggs, milk, get("eggs", 5, 6), get("milk", 7, 8)]),
                history(&[put("eggs", 1, 2), put("milk", 3, 4), get("eggs", 5, 6)]),
                history(&[get("eggs", 1, 4), put("eggs", 3, 5)]),
            ],
        ),
        rule(
            "A read may get its value from any write of that value",
            explained,
            [
                history(&[
                    put("eggs", 1, 2),
                    put("milk", 3, 4),
                    put("eggs", 5, 6),
                    get("eggs", 7, 8),
                ]),
                history(&[put("eggs", 1, 2), put("tea", 3, 4), get("tea", 5, 6)]),
            ],
        ),
        rule(
            "An unavailable write never takes effect",
            explained,
            ["tea", "eggs"]
                .map(|read| history(&[failed("unavailable", "eggs", 1, 2), get(read, 3, 4)])),
        ),
        rule(
            "An ambiguous write takes effect at most once, and not before it starts",
            explained,
            [
                history(&[get("eggs", 1, 2), ambiguous("eggs", 3, 4)]),
                history(&[
                    ambiguous("eggs", 1, 2),
                    put("milk", 3, 4),
                    get("eggs", 5, 6),
                ]),
                history(&[
                    ambiguous("eggs", 1, 2),
                    get("eggs", 3, 4),
                    put("milk", 5, 6),
                    get("eggs", 7, 8),
                ]),
            ],
        ),
        rule(
            "Eleven concurrent writes are checked without trying every order",
            same,
            [crowd("ok", "tea"), crowd("ok", "jam")],
        ),
    ]
}
