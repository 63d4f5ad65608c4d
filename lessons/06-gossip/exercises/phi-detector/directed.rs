//! Directed tests for the phi accrual failure detector exercise.

use super::check_against_engine;
use crate::Step;
use crate::check::{DirectedRule, directed_rule, steps};

/// Sends heartbeats at these intervals, and asks for phi and the conviction time after each one.
fn heartbeat_case(window: u32, intervals_ms: &[u64]) -> Vec<Step> {
    let mut now_ms = 5_000;
    let mut steps = steps![new(now_ms, window), phi(now_ms), convict_at()];
    for interval_ms in intervals_ms {
        now_ms += interval_ms;
        steps.extend(steps![phi(now_ms), heartbeat(now_ms), convict_at()]);
    }
    steps.extend(steps![phi(now_ms + 7_000)]);
    steps
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "The mean is the exact average of the intervals in the window",
            check_against_engine,
            [1, 3, 10].map(|window| heartbeat_case(window, &[2_000, 3_001, 9_000, 1_501, 4_000])),
        ),
        directed_rule(
            "The minimum applies to the mean, not to each interval",
            check_against_engine,
            [heartbeat_case(3, &[100, 200, 9_000, 300, 400, 500])],
        ),
        directed_rule(
            "Two heartbeats in the same millisecond make an interval of 0",
            check_against_engine,
            [heartbeat_case(3, &[6_000, 0, 0, 0])],
        ),
        // With a mean of 1000 ms, phi reaches 8 after 18,420.7 ms. With 3000 ms, it does so after 55,262.04 ms.
        directed_rule(
            "A silence is an outage from the millisecond at which phi reaches 8",
            check_against_engine,
            [
                heartbeat_case(3, &[18_420]),
                heartbeat_case(3, &[18_421]),
                heartbeat_case(3, &[3_000, 55_262]),
                heartbeat_case(3, &[3_000, 55_263]),
            ],
        ),
        directed_rule(
            "An outage keeps the earlier intervals, and the next one starts after it",
            check_against_engine,
            [heartbeat_case(3, &[2_000, 4_000, 900_000, 5_000])],
        ),
    ]
}
