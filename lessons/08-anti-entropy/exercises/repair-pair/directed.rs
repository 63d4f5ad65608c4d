//! Directed tests for the anti-entropy repair exercise.

use super::{
    check_get_result, check_leaf_read_count, check_transfer_count, replica_creation_steps,
};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Done, Step, Value, Wrong, call};

/// Runs `steps` on three replicas with a grace period of 10 seconds, and then reads every key on each. The keys ann and
/// nan are in the same leaf.
fn case_with_final_reads(steps: Vec<Step>) -> Vec<Step> {
    let reads = |on| ["ann", "nan", "bob"].map(|key| call!("get", key).on(on));
    [
        replica_creation_steps(3, 10),
        steps,
        (1..=3).flat_map(reads).collect(),
    ]
    .concat()
}

fn check_against_model(done: &[Done]) -> Result<(), Wrong> {
    check_get_result(done)?;
    check_transfer_count(done)?;
    check_leaf_read_count(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let (a, b, c) = (1, 2, 3);
    let with = Value::Object;
    // Every replica has three values, and then only `a` deletes them, at time 5.
    let after_deletes = |more: Vec<Step>| {
        let deletes = steps![
            a.put("ann", "milk", 0),
            a.put("nan", "tea", 0),
            a.put("bob", "pen", 0),
            a.repair(with(b), 1),
            a.repair(with(c), 1),
            a.delete("ann", 5),
            a.delete("nan", 5),
            a.delete("bob", 5),
        ];
        case_with_final_reads([deletes, more].concat())
    };
    vec![
        directed_rule(
            "A purge removes exactly the tombstones that have reached the grace period",
            check_against_model,
            [14, 15].map(|now| after_deletes(steps![a.purge(now), a.repair(with(b), now)])),
        ),
        directed_rule(
            "A purge keeps every value, even next to an old tombstone",
            check_against_model,
            [after_deletes(steps![
                b.put("ann", "jam", 6),
                a.repair(with(b), 7),
                a.purge(900),
                a.get("ann"),
                a.repair(with(c), 900),
            ])],
        ),
        directed_rule(
            "A repair merges old tombstones before it purges them",
            check_against_model,
            [
                after_deletes(steps![a.repair(with(b), 50)]),
                after_deletes(steps![b.repair(with(a), 50)]),
            ],
        ),
        directed_rule(
            "A repair keeps young tombstones, which a third replica may still need",
            check_against_model,
            [a, b]
                .map(|next| after_deletes(steps![a.repair(with(b), 14), next.repair(with(c), 14)])),
        ),
        directed_rule(
            "A repair purges both replicas, even if they already agree",
            check_against_model,
            [a, b].into_iter().flat_map(|next| {
                [
                    after_deletes(steps![a.repair(with(b), 50), next.repair(with(c), 50)]),
                    after_deletes(steps![
                        a.repair(with(b), 6),
                        a.repair(with(b), 50),
                        next.repair(with(c), 50)
                    ]),
                ]
            }),
        ),
        directed_rule(
            "A version is sent only if the merge keeps it and a replica lacks it",
            check_against_model,
            [case_with_final_reads(steps![
                a.put("ann", "milk", 0),
                b.put("ann", "tea", 0),
                b.put("nan", "pen", 0),
                a.repair(with(b), 1),
                c.put("ann", "jam", 2),
                a.repair(with(c), 3),
                b.put("ann", "ink", 4),
                b.repair(with(c), 5),
                a.repair(with(b), 6),
            ])],
        ),
        directed_rule(
            "A leaf with several differing keys is read once",
            check_against_model,
            [case_with_final_reads(steps![
                a.put("bob", "pen", 0),
                a.repair(with(b), 0),
                a.put("ann", "milk", 1),
                b.put("nan", "tea", 1),
                a.repair(with(b), 2),
                a.repair(with(b), 3),
                b.told(),
            ])],
        ),
    ]
}
