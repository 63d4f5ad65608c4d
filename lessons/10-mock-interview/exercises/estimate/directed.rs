//! Directed tests for the capacity estimation exercise.

use super::{check_against_estimator, check_bottleneck, check_smallest_node_count};
use crate::check::{DirectedRule, directed_rule};
use crate::{Done, Step, Value, Wrong, call, record};

/// Estimates a workload of (users, daily requests, write fraction, item bytes).
fn estimate_case(workload: (u32, u32, f64, u32), design: Value) -> Vec<Step> {
    let (users, requests, writes, item_bytes) = workload;
    let workload = record!("Workload", users, requests, writes, item_bytes);
    vec![call!("estimate", workload, design)]
}

fn design_record(copies: u32, write_amplification: u32) -> Value {
    record!("Design", copies, 1, write_amplification, 1.14, 3)
}

fn check_entire_plan(done: &[Done]) -> Result<(), Wrong> {
    check_smallest_node_count(done)?;
    check_bottleneck(done)?;
    check_against_estimator(done)
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    // With thousands of nodes, a small error in a formula changes the rounded result.
    let large = |writes, item_bytes, zones: u32| {
        let workload = (997_000_000, 97, writes, item_bytes);
        estimate_case(workload, record!("Design", 5, 3, 7, 1.9, zones))
    };
    let archive =
        |users| estimate_case((users, 1, 0.01, 99_000), record!("Design", 5, 1, 1, 2.9, 4));
    vec![
        directed_rule(
            "Writes and reads each add their own disk and network load",
            check_entire_plan,
            [
                large(0.9, 99_000, 3),
                large(0.01, 99_000, 3),
                large(0.01, 100, 3),
            ],
        ),
        directed_rule(
            "The space and the rebuild time include replicas and space amplification",
            check_entire_plan,
            [archive(997_000_000), archive(1_030_000), archive(1)],
        ),
        directed_rule(
            "The zones are equal, and the cluster survives the loss of one",
            check_entire_plan,
            [2, 3, 4].map(|zones| large(0.2, 7_000, zones)),
        ),
        directed_rule(
            "Each of the four requirements can be decisive",
            check_entire_plan,
            [
                estimate_case((10_000_000, 7, 0.5, 70_000), design_record(1, 7)),
                estimate_case((10_000_000, 1, 0.01, 70_000), design_record(1, 1)),
                estimate_case((10_000_000, 40, 0.01, 70_000), design_record(1, 1)),
                estimate_case((10_000_000, 1, 0.01, 700), design_record(2, 1)),
            ],
        ),
        directed_rule(
            "A tie is decided in the order disk, space, network, copies",
            check_entire_plan,
            [
                estimate_case((10_000_000, 1, 0.01, 700), design_record(1, 1)),
                estimate_case((70_000_000, 27, 0.01, 7_000), design_record(3, 1)),
                estimate_case((30_000_000, 40, 0.1, 7_000), design_record(2, 1)),
            ],
        ),
    ]
}
