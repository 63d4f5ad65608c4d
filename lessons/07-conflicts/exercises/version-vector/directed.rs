//! Directed tests for the version vector exercise.

use super::{SERVERS, check_against_engine, vector_value};
use crate::check::{DirectedRule, directed_rule};
use crate::{Step, Value, call};

/// Takes one count for each server, from n1 up. A server whose count is 0 is missing from the vector.
fn vector_from_counts(counts: &[u64]) -> Value {
    let pairs = SERVERS.into_iter().zip(counts.iter().copied());
    vector_value(&Vec::from_iter(pairs.filter(|(_, count)| *count > 0)))
}

const SMALL_VECTORS: &[&[u64]] = &[&[], &[1], &[0, 1], &[1, 1], &[2, 1], &[1, 2], &[2, 0, 0, 3]];
/// Java caches boxed integers up to 127, so `==` fails only above that.
const LARGE_VECTORS: &[&[u64]] = &[&[1_000, 3], &[1_000, 4], &[999, 4]];

/// Calls `method` on every pair of `vectors`.
fn cases_for_every_pair(method: &'static str, vectors: &[&[u64]]) -> Vec<Vec<Step>> {
    let call = |a, b| Step::new(method, vec![vector_from_counts(a), vector_from_counts(b)]);
    let cases = vectors
        .iter()
        .map(|a| vectors.iter().map(|b| call(a, b)).collect());
    cases.collect()
}

fn siblings_case(versions: &[&[u64]]) -> Vec<Step> {
    let versions = versions.iter().map(|version| vector_from_counts(version));
    vec![call!("siblings", Vec::from_iter(versions))]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "A comparison looks at the servers of both vectors",
            check_against_engine,
            cases_for_every_pair("compare", SMALL_VECTORS),
        ),
        directed_rule(
            "Large counts are compared by their values",
            check_against_engine,
            cases_for_every_pair("compare", LARGE_VECTORS),
        ),
        directed_rule(
            "A merge has the higher count for every server of either vector",
            check_against_engine,
            cases_for_every_pair("join", &[SMALL_VECTORS, LARGE_VECTORS].concat()),
        ),
        directed_rule(
            "A vector is replaced from anywhere in the list, but only by a single vector",
            check_against_engine,
            [
                siblings_case(&[&[2, 2], &[0, 0, 1], &[1], &[0, 1]]),
                siblings_case(&[&[1], &[0, 1], &[0, 0, 1], &[2, 2]]),
                siblings_case(&[&[2], &[0, 2], &[1, 1]]),
                siblings_case(&[&[], &[1]]),
            ],
        ),
        directed_rule(
            "Siblings keep their order, and the first copy of each",
            check_against_engine,
            [
                siblings_case(&[&[0, 500], &[0, 0, 9], &[1], &[0, 500]]),
                siblings_case(&[&[], &[]]),
                siblings_case(&[]),
            ],
        ),
    ]
}
