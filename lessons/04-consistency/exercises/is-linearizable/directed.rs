//! Directed tests for the linearizability checker exercise.

use super::{Op, check_against_brute_force, check_against_engine, get_op, put_op};
use crate::check::{DirectedRule, directed_rule};
use crate::{Step, Value, call};

/// Checks a history whose initial value is tea, listed forward and backward.
fn case_in_both_orders(ops: &[Op<'_>]) -> Vec<Step> {
    let forward: Vec<Value> = ops.iter().copied().map(Op::to_value).collect();
    let backward: Vec<Value> = forward.iter().rev().cloned().collect();
    vec![
        call!("is_linearizable", forward, "tea"),
        call!("is_linearizable", backward, "tea"),
    ]
}

fn failed_put(outcome: &'static str, value: &'static str, called: u64, ended: u64) -> Op<'static> {
    Op {
        outcome,
        ..put_op(value, called, ended)
    }
}

/// Returns 11 concurrent writes, followed by a read of `value`. Only the first write is of jam.
fn concurrent_writes_case(outcome: &'static str, value: &'static str) -> Vec<Step> {
    let written = |at: u64| match at {
        1 => "jam",
        _ => ["milk", "eggs"][at as usize % 2],
    };
    let mut ops: Vec<Value> = (1..=11)
        .map(|at| failed_put(outcome, written(at), at, 11 + at).to_value())
        .collect();
    ops.push(get_op(value, 23, 24).to_value());
    vec![call!("is_linearizable", ops, "tea")]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let (eggs, milk) = (put_op("eggs", 1, 4), put_op("milk", 2, 3));
    let ambiguous = |value, called, ended| failed_put("ambiguous", value, called, ended);
    vec![
        directed_rule(
            "A read before any write returns the initial value",
            check_against_brute_force,
            [
                case_in_both_orders(&[]),
                case_in_both_orders(&[get_op("tea", 1, 2)]),
                case_in_both_orders(&[get_op("milk", 1, 2)]),
                case_in_both_orders(&[get_op("eggs", 1, 2), put_op("eggs", 3, 4)]),
            ],
        ),
        directed_rule(
            "Concurrent writes take effect in either order, but in only one",
            check_against_brute_force,
            [
                case_in_both_orders(&[eggs, milk, get_op("eggs", 5, 6)]),
                case_in_both_orders(&[eggs, milk, get_op("milk", 5, 6)]),
                case_in_both_orders(&[eggs, milk, get_op("eggs", 5, 6), get_op("milk", 7, 8)]),
                case_in_both_orders(&[
                    put_op("eggs", 1, 2),
                    put_op("milk", 3, 4),
                    get_op("eggs", 5, 6),
                ]),
                case_in_both_orders(&[get_op("eggs", 1, 4), put_op("eggs", 3, 5)]),
            ],
        ),
        directed_rule(
            "A read may get its value from any write of that value",
            check_against_brute_force,
            [
                case_in_both_orders(&[
                    put_op("eggs", 1, 2),
                    put_op("milk", 3, 4),
                    put_op("eggs", 5, 6),
                    get_op("eggs", 7, 8),
                ]),
                case_in_both_orders(&[
                    put_op("eggs", 1, 2),
                    put_op("tea", 3, 4),
                    get_op("tea", 5, 6),
                ]),
            ],
        ),
        directed_rule(
            "An unavailable write never takes effect",
            check_against_brute_force,
            ["tea", "eggs"].map(|read| {
                case_in_both_orders(&[failed_put("unavailable", "eggs", 1, 2), get_op(read, 3, 4)])
            }),
        ),
        directed_rule(
            "An ambiguous write takes effect at most once, and not before it starts",
            check_against_brute_force,
            [
                case_in_both_orders(&[get_op("eggs", 1, 2), ambiguous("eggs", 3, 4)]),
                case_in_both_orders(&[
                    ambiguous("eggs", 1, 2),
                    put_op("milk", 3, 4),
                    get_op("eggs", 5, 6),
                ]),
                case_in_both_orders(&[
                    ambiguous("eggs", 1, 2),
                    get_op("eggs", 3, 4),
                    put_op("milk", 5, 6),
                    get_op("eggs", 7, 8),
                ]),
            ],
        ),
        directed_rule(
            "Eleven concurrent writes are checked without trying every order",
            check_against_engine,
            [
                concurrent_writes_case("ok", "tea"),
                concurrent_writes_case("ok", "jam"),
            ],
        ),
    ]
}
