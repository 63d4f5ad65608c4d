//! Raft scenarios that also run transactions, stream consumers, indexes, large values and migrations, and crash them.

use super::{Outcomes, Plan, check_plan, format_as_script, leaders, run_and_minimize};
use crate::Result;
use crate::check::History;
use crate::node::ReplicationMode::Raft;

fn generate_scenario(seed: u64, plan: &Plan) -> Result<Vec<String>> {
    check_plan(Raft, plan)?;
    Ok(leaders::generate_scenario(Raft, seed, plan, true))
}

/// Like [`run_seed`](super::run_seed), with the data services.
///
/// # Errors
/// Returns the same errors as [`run_seed_in`](super::run_seed_in).
pub fn run_seed(seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_and_minimize(Raft, seed, generate_scenario(seed, plan)?)
}

/// Like [`script`](super::script()), with the data services.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn script(seed: u64, plan: &Plan) -> Result<String> {
    Ok(format_as_script(&leaders::run_leader_scenario(
        &generate_scenario(seed, plan)?,
    )?))
}

/// Like [`history`](super::history), with the data services. Each item of a transaction appears as its own request.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn history(seed: u64, plan: &Plan) -> Result<History> {
    Ok(
        leaders::run_leader_scenario(&generate_scenario(seed, plan)?)?
            .cluster
            .history()
            .clone(),
    )
}
