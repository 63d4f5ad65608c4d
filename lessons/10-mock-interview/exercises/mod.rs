//! The exercises of lesson 10.

use super::EmbeddedExercise;

#[path = "choose-config/check.rs"]
mod choose_config;
#[path = "estimate/check.rs"]
mod estimate;
#[path = "rate-limiter/check.rs"]
mod rate_limiter;
#[path = "tiny-dynamo/check.rs"]
mod tiny_dynamo;
#[path = "two-phase-commit/check.rs"]
mod two_phase_commit;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("10-mock-interview/exercises/estimate", estimate)
        .with_directed_rules(estimate::directed::rules),
    folder!("10-mock-interview/exercises/choose-config", choose_config)
        .with_directed_rules(choose_config::directed::rules),
    EmbeddedExercise {
        directed: Some(tiny_dynamo::directed::TESTS),
        ..folder!("10-mock-interview/exercises/tiny-dynamo", tiny_dynamo, node)
    },
    folder!(
        "10-mock-interview/exercises/rate-limiter",
        rate_limiter,
        growth
    )
    .with_directed_rules(rate_limiter::directed::rules),
    folder!(
        "10-mock-interview/exercises/two-phase-commit",
        two_phase_commit
    )
    .with_directed_rules(two_phase_commit::directed::rules),
];
