//! Directed tests for the version vector exercise.

use super::{SERVERS, same, vector};
use crate::check::{DirectedRule, rule};
use crate::{Step, Value, call};

/// Takes one count for each server, from n1 up. A server whose count is 0 is missing from the vector.
fn counts(counts: &[u64]) -> Value {
    let pairs = SERVERS.into_iter().zip(counts.iter().copied());
    vector(&Vec::from_iter(pairs.filter(|(_, count)| *count > 0)))
}

/// Calls `method` on every pair of vectors. Java caches boxed integers up to 127, so `==` fails only above that.
fn every_pair(method: &'static str) -> [Vec<Step>; 8] {
    let all: [&[u64]; 8] = [
        &[],
        &[1],
        &[0, 1],
        &[1, 1],
        &[2, 1],
        &[1, 2],
        &[1_000],
        &[1_000, 0, 0, 3],
    ];
    all.map(|a| {
        all.map(|b| Step::new(method, vec![counts(a), counts(b)]))
            .into()
    })
}

fn siblings(versions: &[&[u64]]) -> Vec<Step> {
    let versions = versions.iter().map(|version| counts(version));
    vec![call!("siblings", Vec::from_iter(versions))]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        rule(
            "A comparison looks at the servers of both vectors",
            same,
            every_pair("compare"),
        ),
        rule(
            "A merge has the higher count for every server of either vector",
            same,
            every_pair("join"),
        ),
        rule(
            "A vector is replaced from anywhere in the list, but only by a single vector",
            same,
            [
                siblings(&[&[2, 2], &[0, 0, 1], &[1], &[0, 1]]),
                siblings(&[&[1], &[0, 1], &[0, 0, 1], &[2, 2]]),
                siblings(&[&[2], &[0, 2], &[1, 1]]),
                siblings(&[&[], &[1]]),
            ],
        ),
        rule(
            "Siblings keep their order, and the first copy of each",
            same,
            [
                siblings(&[&[0, 500], &[0, 0, 9], &[1], &[0, 500]]),
                siblings(&[&[], &[]]),
                siblings(&[]),
            ],
        ),
    ]
}
