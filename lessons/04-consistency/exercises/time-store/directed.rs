//! Directed tests for the time-based store exercise, for the rules that need more calls than an example.

use super::matches_model;
use crate::call;
use crate::check::{DirectedRule, rule, steps};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let mut steps = steps![new()];
    // These are the even timestamps below 40, out of order.
    let times = (0..20).map(|number| number * 7 % 20 * 2);
    steps.extend(times.map(|time| call!("put", "price", format!("v{time}"), time)));
    steps.extend((0..40).map(|time| call!("get", "price", time)));
    vec![rule(
        "Every version of a long history stays readable",
        matches_model,
        [steps],
    )]
}
