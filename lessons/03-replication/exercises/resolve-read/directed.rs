//! Directed tests for the read repair exercise.

use super::{check_against_engine, reply_record};
use crate::check::{DirectedRule, directed_rule};
use crate::{Step, Value, call};

/// A timestamp, a writer and a value.
type Write<'a> = (i32, &'a str, Option<&'a str>);

/// Delivers three writes in every order, and reads with every r up to one more than the number of replies.
fn cases_in_every_order(writes: [Write<'_>; 3]) -> Vec<Vec<Step>> {
    let orders = [
        [0, 1, 2],
        [0, 2, 1],
        [1, 0, 2],
        [1, 2, 0],
        [2, 0, 1],
        [2, 1, 0],
    ];
    let reply = |at: usize| {
        let (time, writer, value) = writes[at];
        reply_record(&format!("n{}", at + 1), time, writer, value)
    };
    let read = |order: [usize; 3]| {
        let replies: Vec<Value> = order.map(reply).into();
        (1..=4).map(move |r| vec![call!("resolve_read", replies.clone(), r)])
    };
    orders.into_iter().flat_map(read).collect()
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let (milk, eggs, tea) = (Some("milk"), Some("eggs"), Some("tea"));
    let unseen = (0, "", None);
    vec![
        directed_rule(
            "The higher timestamp wins, whoever the writer is",
            check_against_engine,
            cases_in_every_order([(9, "n5", tea), (10, "n3", milk), (11, "n1", eggs)]),
        ),
        directed_rule(
            "If the timestamps are equal, the greater writer name wins",
            check_against_engine,
            cases_in_every_order([(5, "n2", tea), (5, "n3", eggs), (5, "n1", milk)]),
        ),
        directed_rule(
            "A replica with the same value from an older write is repaired",
            check_against_engine,
            cases_in_every_order([(4, "n2", milk), (5, "n1", milk), (5, "n2", milk)]),
        ),
        directed_rule(
            "A delete and an empty value are writes like any other",
            check_against_engine,
            [
                cases_in_every_order([unseen, (4, "n1", milk), (5, "n1", None)]),
                cases_in_every_order([(3, "n1", milk), (4, "n1", None), (5, "n1", Some(""))]),
            ]
            .concat(),
        ),
        directed_rule(
            "A key that no replica has seen needs no repair",
            check_against_engine,
            [
                vec![call!(
                    "resolve_read",
                    vec![
                        reply_record("n1", 0, "", None),
                        reply_record("n2", 0, "", None)
                    ],
                    2
                )],
                vec![call!("resolve_read", Value::List(vec![]), 1)],
            ],
        ),
    ]
}
