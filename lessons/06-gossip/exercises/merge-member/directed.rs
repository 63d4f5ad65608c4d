//! Directed tests for the membership merge exercise. They try every status at a lower, equal and higher incarnation.

use super::{INCARNATION_MAX, STATUSES, belief_record, check_against_engine};
use crate::check::{DirectedRule, directed_rule};
use crate::{Value, call};

const INCARNATIONS: [u64; 4] = [0, 9, 10, INCARNATION_MAX];

fn all_beliefs() -> impl Iterator<Item = Value> {
    let at = |incarnation| STATUSES.map(|status| belief_record(incarnation, status));
    INCARNATIONS.into_iter().flat_map(at)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "A merge compares the incarnations first, and then the statuses",
            check_against_engine,
            all_beliefs().map(|a| {
                all_beliefs()
                    .map(|b| call!("merge_member", a.clone(), b))
                    .collect()
            }),
        ),
        directed_rule(
            "A node raises its incarnation exactly as far as each update requires",
            check_against_engine,
            INCARNATIONS.map(|own| {
                all_beliefs()
                    .map(|heard| call!("refute", own, heard))
                    .collect()
            }),
        ),
    ]
}
