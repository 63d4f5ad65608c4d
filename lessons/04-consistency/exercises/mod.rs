//! The exercises of lesson 4.

use super::EmbeddedExercise;

#[path = "cas-store/check.rs"]
mod cas_store;
#[path = "is-linearizable/check.rs"]
mod is_linearizable;
#[path = "session-client/check.rs"]
mod session_client;
#[path = "stale-probability/check.rs"]
mod stale_probability;
#[path = "time-store/check.rs"]
mod time_store;
#[path = "transaction-round/check.rs"]
mod transaction_round;
#[path = "transaction-store/check.rs"]
mod transaction_store;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!(
        "04-consistency/exercises/stale-probability",
        stale_probability
    )
    .with_directed_rules(stale_probability::directed::rules),
    folder!("04-consistency/exercises/session-client", session_client)
        .with_directed_rules(session_client::directed::rules),
    folder!("04-consistency/exercises/is-linearizable", is_linearizable)
        .with_directed_rules(is_linearizable::directed::rules),
    folder!("04-consistency/exercises/time-store", time_store, growth)
        .with_directed_rules(time_store::directed::rules),
    folder!(
        "04-consistency/exercises/transaction-store",
        transaction_store,
        growth
    )
    .with_directed_rules(transaction_store::directed::rules),
    folder!("04-consistency/exercises/cas-store", cas_store, races),
    folder!(
        "04-consistency/exercises/transaction-round",
        transaction_round,
        levels
    )
    .with_directed_rules(transaction_round::rules),
];
