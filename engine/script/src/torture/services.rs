//! Scenarios that also run the services, and crash them. Every mode has a cache, routing, retries and regions. Raft adds
//! transactions, stream consumers, indexes, large values and migrations.

use super::{
    Outcomes, Plan, check_plan, draw, format_as_script, leaders, run_and_minimize,
    run_with_epilogue,
};
use crate::Result;
use crate::check::History;
use crate::node::ReplicationMode::{self, Raft};

fn generate_scenario(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<Vec<String>> {
    check_plan(mode, plan)?;
    Ok(match mode.has_leaders() {
        true => leaders::generate_scenario(mode, seed, plan, true),
        false => draw::generate_scenario(seed, plan, true),
    })
}

/// Like [`run_seed`](super::run_seed), with the data services.
///
/// # Errors
/// Returns the same errors as [`run_seed_in`](super::run_seed_in).
pub fn run_seed(seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_seed_in(Raft, seed, plan)
}

/// Like [`script`](super::script()), with the data services.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn script(seed: u64, plan: &Plan) -> Result<String> {
    script_in(Raft, seed, plan)
}

/// Like [`history`](super::history), with the data services. Each item of a transaction appears as its own request.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn history(seed: u64, plan: &Plan) -> Result<History> {
    history_in(Raft, seed, plan)
}

#[doc(hidden)]
pub fn run_seed_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_and_minimize(mode, seed, generate_scenario(mode, seed, plan)?)
}

#[doc(hidden)]
pub fn script_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<String> {
    let ran = run_with_epilogue(mode, &generate_scenario(mode, seed, plan)?)?;
    Ok(format_as_script(&ran))
}

#[doc(hidden)]
pub fn history_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<History> {
    let ran = run_with_epilogue(mode, &generate_scenario(mode, seed, plan)?)?;
    Ok(ran.cluster.history().clone())
}
