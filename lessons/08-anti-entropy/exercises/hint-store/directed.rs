//! Directed tests for the hinted handoff exercise.

use super::check_against_model;
use crate::call;
use crate::check::{DirectedRule, directed_rule, steps};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let many = (0..300).map(|now| call!("add", "n1", "milk", now));
    vec![
        directed_rule(
            "All replicas share one sequence, and only stored hints use it",
            check_against_model,
            [steps![
                new(50),
                add("n1", "milk", 0),
                add("n2", "milk", 40),
                add("n1", "tea", 51),
                add("n2", "milk", 52),
                replay("n2", 53),
                delivered("n2", 3),
                add("n2", "rice", 54),
                replay("n2", 55),
            ]],
        ),
        directed_rule(
            "A confirmation removes only its own hint, however often it arrives",
            check_against_model,
            [steps![
                new(50),
                add("n1", "milk", 0),
                add("n1", "milk", 1),
                add("n1", "tea", 2),
                replay("n1", 3),
                delivered("n1", 2),
                replay("n1", 4),
                delivered("n1", 2),
                replay("n1", 5),
                replay("n1", 60),
                delivered("n1", 1),
                replay("n1", 61),
            ]],
        ),
        directed_rule(
            "The oldest stored hint decides whether a new hint is accepted",
            check_against_model,
            [
                steps![
                    new(50),
                    add("n1", "milk", 0),
                    add("n1", "tea", 50),
                    add("n1", "rice", 51),
                    add("n1", "rice", 52),
                    add("n2", "eggs", 53),
                ],
                steps![
                    new(50),
                    add("n1", "milk", 0),
                    add("n1", "tea", 30),
                    replay("n1", 31),
                    delivered("n1", 1),
                    add("n1", "rice", 80),
                    add("n1", "eggs", 81),
                ],
                steps![
                    new(50),
                    add("n1", "milk", 0),
                    replay("n1", 1),
                    delivered("n1", 1),
                    add("n1", "tea", 900)
                ],
            ],
        ),
        directed_rule(
            "A replay drops only its replica's expired hints, and renews none",
            check_against_model,
            [steps![
                new(50),
                add("n1", "milk", 0),
                add("n1", "tea", 1),
                add("n2", "rice", 2),
                add("n1", "eggs", 30),
                replay("n1", 40),
                replay("n1", 60),
                add("n2", "milk", 61),
                replay("n1", 81),
            ]],
        ),
        directed_rule(
            "The store keeps hundreds of hints",
            check_against_model,
            [steps![new(1_000)]
                .into_iter()
                .chain(many)
                .chain(steps![replay("n1", 300)])
                .collect()],
        ),
    ]
}
