//! Scenarios for a cluster that imitates a real store. A seed chooses the faults, the requests and the network, and the
//! store's own settings stay, so the closing checks test what that store promises.

use super::settings::{FaultMix, random_network_settings};
use super::{
    Outcomes, Plan, check_plan, draw, format_as_script, leaders, run_and_minimize,
    run_with_epilogue,
};
use crate::Result;
use crate::base::rng::Rng;
use crate::blocking::RealStore;
use crate::check::History;

/// The fraction of Cassandra's scenarios in which a node crashes only after its periodic fsync. An earlier crash
/// excuses the loss of that node's data, which leaves less to check.
const CRASHES_AFTER_FSYNC: f64 = 0.5;

fn generate_scenario(store: RealStore, seed: u64, plan: &Plan) -> Result<Vec<String>> {
    check_plan(store.mode(), plan)?;
    let mut lines = match store.mode().has_leaders() {
        true => leaders::generate_store_scenario(store, seed, plan),
        false => generate_leaderless_scenario(store, seed, plan),
    };
    if store == RealStore::Cassandra {
        // Cassandra's manual says that its correctness depends on synchronized clocks.
        lines.retain(|line| !line.starts_with("clock "));
    }
    if let Some(mutant) = plan.mutant {
        lines[0] += &format!(" mutant={}", mutant.name());
    }
    Ok(lines)
}

fn generate_leaderless_scenario(store: RealStore, seed: u64, plan: &Plan) -> Vec<String> {
    let rng = &mut Rng::from_seed(seed);
    let mix = FaultMix::for_store(rng, store, plan);
    let cluster = format!(
        "cluster like={store} nodes={} zones={} {} seed={seed}",
        plan.nodes,
        1 + rng.below(3),
        random_network_settings(rng, &mix, None),
    );
    let interval = store.config().switches.fsync_every;
    let awaits_fsync = !interval.is_zero() && rng.chance(CRASHES_AFTER_FSYNC);
    let mut lines = Vec::new();
    for line in draw::generate_lines(rng, plan, cluster, &mix, None) {
        if awaits_fsync && line.starts_with("kill ") {
            // Requests that are still running may write during the first interval.
            lines.push(format!("run {}s", 2 * interval.as_secs()));
        }
        lines.push(line);
    }
    lines
}

/// Like [`run_seed`](super::run_seed), for a cluster that imitates `store`.
///
/// # Errors
/// Returns the same errors as [`run_seed_in`](super::run_seed_in).
pub fn run_seed(store: RealStore, seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_and_minimize(store.mode(), seed, generate_scenario(store, seed, plan)?)
}

/// Like [`script`](super::script()), for a cluster that imitates `store`.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn script(store: RealStore, seed: u64, plan: &Plan) -> Result<String> {
    let ran = run_with_epilogue(store.mode(), &generate_scenario(store, seed, plan)?)?;
    Ok(format_as_script(&ran))
}

/// Like [`history`](super::history), for a cluster that imitates `store`.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn history(store: RealStore, seed: u64, plan: &Plan) -> Result<History> {
    let ran = run_with_epilogue(store.mode(), &generate_scenario(store, seed, plan)?)?;
    Ok(ran.cluster.history().clone())
}
