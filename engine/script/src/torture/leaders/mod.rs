//! Random scenarios for the leader-based modes.
//!
//! The generator can't know which node will lead a partition, so it aims faults through labels (`x3: leader k1`, then
//! `kill x3`). The runner knows the cluster's state. It skips the faults that the protocol doesn't promise to survive,
//! and it writes the closing checks to fit what has happened.

mod closing;
mod faults;
mod requests;
mod runner;
mod services;
mod settings;
mod targeted;

use super::Plan;
use super::leases::LeaseClients;
use super::surroundings::{SurroundingFaults, Surroundings};
use crate::base::rng::Rng;
use crate::blocking::RealStore;
use crate::node::ReplicationMode;
use faults::LeaderFaults;
use requests::LeaderRequests;
use services::ServiceClients;
use settings::LeaderFaultMix;

pub(super) use runner::run_leader_scenario;

/// The fraction of steps that are a targeted fragment, with and without an injected bug.
const TARGETED_FAULT_CHANCE_WITH_BUG: f64 = 0.1;
const TARGETED_FAULT_CHANCE: f64 = 0.015;
/// The fraction of steps that also use the data services, in a scenario that has them.
const SERVICE_STEP_CHANCE: f64 = 0.6;

/// Generates the lines for `seed`, without the closing checks.
pub(super) fn generate_scenario(
    mode: ReplicationMode,
    seed: u64,
    plan: &Plan,
    has_services: bool,
) -> Vec<String> {
    let rng = &mut Rng::from_seed(seed);
    let mix = LeaderFaultMix::random(rng, mode, plan);
    generate_lines(rng, seed, plan, mix, has_services)
}

/// Generates the lines for `seed` on a cluster that imitates `store`, without the closing checks.
pub(super) fn generate_store_scenario(store: RealStore, seed: u64, plan: &Plan) -> Vec<String> {
    let rng = &mut Rng::from_seed(seed);
    let mix = LeaderFaultMix::for_store(rng, store, plan);
    generate_lines(rng, seed, plan, mix, false)
}

fn generate_lines(
    rng: &mut Rng,
    seed: u64,
    plan: &Plan,
    mix: LeaderFaultMix,
    has_services: bool,
) -> Vec<String> {
    let mode = mix.mode;
    let (mut services, setup) = (has_services && mode == ReplicationMode::Raft)
        .then(|| ServiceClients::new(rng, &mix))
        .unzip();
    let mut lines = vec![mix.random_cluster_line(rng, seed)];
    lines.extend(setup.into_iter().flatten());
    let enabled = SurroundingFaults {
        nodes: mix.nodes,
        regions_max: match mode {
            // A primary needs a replica in each region.
            ReplicationMode::Primary => mix.replication as u32,
            _ => mix.nodes,
        },
        outage_ms_max: mix.election_ms,
        kill: mix.kill,
        cut: mix.cut,
        clock: mix.clock,
        disk: mix.disk,
    };
    let mut surroundings = (has_services && plan.mutant.is_none())
        .then(|| Surroundings::new(seed, enabled, &mut lines));
    let (mut faults, mut requests) = (LeaderFaults::new(&mix), LeaderRequests::default());
    let hunted = plan.mutant.filter(|bug| targeted::TARGETS.contains(bug));
    let mut leases = LeaseClients::new(seed, plan, None).filter(|_| !has_services);
    for step in 0..plan.steps {
        lines.extend(
            surroundings
                .iter_mut()
                .flat_map(Surroundings::generate_step),
        );
        if let Some(leases) = &mut leases {
            lines.extend(leases.generate_requests(&faults.available_gateways()));
        }
        if let Some(services) = services
            .as_mut()
            .filter(|_| rng.chance(SERVICE_STEP_CHANCE))
        {
            lines.extend(services.generate_commands(rng, &mix));
        }
        let targeted_bug = match hunted {
            Some(_) => hunted.filter(|_| rng.chance(TARGETED_FAULT_CHANCE_WITH_BUG)),
            None if mix.kill && mix.cut && rng.chance(TARGETED_FAULT_CHANCE) => {
                Some(targeted::TARGETS[rng.index(targeted::TARGETS.len())])
            }
            None => None,
        };
        if let Some(bug) = targeted_bug {
            lines.extend(faults.undo_all());
            lines.extend(targeted::generate_targeted_fault(bug, &mix, step));
            continue;
        }
        match rng.below(20) {
            0..=4 => lines.extend(faults.generate_fault(rng, &mix, step)),
            5..=6 => lines.extend(faults.undo_random_fault(rng)),
            7 => lines.extend(faults.random_admin_operation(rng, &mix, step)),
            8 => lines.push(format!("run {}ms", rng.between(1, mix.heartbeat_ms))),
            9 => lines.push(format!("run {}ms", rng.between(1, 3 * mix.election_ms))),
            10..=12 if mix.churn => lines.extend(faults.random_admin_operation(rng, &mix, step)),
            _ => lines.extend(requests.generate_burst(rng, &mix, &faults.available_gateways())),
        }
    }
    lines
}
