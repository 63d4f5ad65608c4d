//! Counts messages and fsyncs per request, for the learner's store and for Kvorum's engine in Raft mode.
//!
//! Both get the same cluster size and network delays, and one client that sends requests to the leader, one at a time.

use core::time::Duration;
use std::sync::Arc;

use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
use kvorum::node::{LeaderSettings, ReplicationMode};
use kvorum::vfs::{MemoryDisk, Vfs};
use serde::Serialize;

use crate::error::ProjectError;
use crate::protocol::Layout;
use crate::rules::RuleResult;
use crate::rules::history::StoreRequest;
use crate::rules::raft::node_id;
use crate::sim::actions::ScenarioAction::{Call, Elect, Heal, Run};
use crate::sim::{DELAY_MS_MAX, ProjectSim};

const REQUESTS: usize = 50;
const KEY: &str = "a";
/// The time for the slower follower to finish the last request.
const DRAIN_MS: u64 = 2 * DELAY_MS_MAX;

/// The mean cost of a request, summed over all nodes.
#[derive(Clone, Copy, Debug, Serialize)]
#[non_exhaustive]
pub struct CostPerRequest {
    /// Messages between nodes, including heartbeats.
    pub messages: f64,
    /// Calls to fsync.
    pub fsyncs: f64,
}

/// The costs of one store.
#[derive(Clone, Copy, Debug, Serialize)]
#[non_exhaustive]
pub struct StoreCosts {
    /// The cost of a put.
    pub put: CostPerRequest,
    /// The cost of a get.
    pub get: CostPerRequest,
}

/// The learner's costs next to the engine's.
#[derive(Clone, Copy, Debug, Serialize)]
#[non_exhaustive]
pub struct CostComparison {
    /// The number of nodes in each cluster.
    pub nodes: usize,
    /// The learner's store.
    pub yours: StoreCosts,
    /// Kvorum's engine.
    pub kvorum: StoreCosts,
}

pub(crate) fn layout_for_stage(stage: u8) -> Layout {
    match stage {
        ..=3 => Layout::new(1, 1),
        4..=6 => Layout::new(1, 3),
        _ => Layout::new(2, 3),
    }
}

pub(crate) fn compare_program_with_engine(
    sim: ProjectSim<'_>,
    layout: &Layout,
) -> Result<CostComparison, ProjectError> {
    let failed = |why: String| {
        ProjectError::Environment(format!("cannot measure the cost of a request: {why}"))
    };
    Ok(CostComparison {
        nodes: layout.node_count(),
        yours: measure_program(sim, layout).map_err(|broken| failed(broken.message))?,
        kvorum: measure_engine(layout).map_err(|error| failed(error.to_string()))?,
    })
}

/// `send(is_put, count)` sends requests, and returns the total messages and fsyncs so far.
fn measure_request_costs<E>(
    mut send: impl FnMut(bool, usize) -> Result<[usize; 2], E>,
) -> Result<StoreCosts, E> {
    let (warm, after_puts, after_gets) = (
        send(true, 1)?,
        send(true, REQUESTS)?,
        send(false, REQUESTS)?,
    );
    let mean = |before: [usize; 2], after: [usize; 2]| {
        let [messages, fsyncs] = [0, 1].map(|at| (after[at] - before[at]) as f64 / REQUESTS as f64);
        CostPerRequest { messages, fsyncs }
    };
    Ok(StoreCosts {
        put: mean(warm, after_puts),
        get: mean(after_puts, after_gets),
    })
}

fn measure_program(mut sim: ProjectSim<'_>, layout: &Layout) -> RuleResult<StoreCosts> {
    let leader = layout
        .group_members(layout.shards[layout.shard_for_key(KEY)])
        .start;
    [Heal, Elect(0), Elect(leader)]
        .iter()
        .try_for_each(|action| sim.perform_action(action))?;
    measure_request_costs(|is_put, count| {
        for number in 0..count {
            let request = match is_put {
                true => StoreRequest::Put(KEY.to_owned(), number.to_string()),
                false => StoreRequest::Get(KEY.to_owned()),
            };
            sim.perform_action(&Call(leader, request))?;
        }
        sim.perform_action(&Run(DRAIN_MS))?;
        Ok([sim.messages, sim.fsyncs])
    })
}

fn measure_engine(layout: &Layout) -> kvorum::Result<StoreCosts> {
    let mut leaders = LeaderSettings::of(ReplicationMode::Raft);
    leaders.partitions = layout.groups as u32;
    let config = ClusterConfig {
        nodes: layout.node_count() as u32,
        replication: layout.group_size,
        delay_min: Duration::from_millis(1),
        delay_max: Duration::from_millis(DELAY_MS_MAX),
        leaders,
        ..ClusterConfig::default()
    };
    let disks = Vec::from_iter((0..layout.node_count()).map(|_| Arc::new(MemoryDisk::new())));
    let mounted = disks
        .iter()
        .enumerate()
        .map(|(node, disk)| (node_id(node), disk.clone() as Arc<dyn Vfs>));
    let mut cluster = Cluster::on_disks(config, mounted.collect())?;
    measure_request_costs(|is_put, count| {
        let via = cluster.owners(KEY.as_bytes()).first().copied();
        for number in 0..count {
            if is_put {
                cluster.put(
                    KEY.as_bytes(),
                    number.to_string().as_bytes(),
                    &PutOptions {
                        via,
                        ..PutOptions::default()
                    },
                )?;
            } else {
                cluster.get(
                    KEY.as_bytes(),
                    &GetOptions {
                        via,
                        ..GetOptions::default()
                    },
                )?;
            }
        }
        cluster.run_for(Duration::from_millis(DRAIN_MS))?;
        let fsyncs: u64 = disks.iter().map(|disk| disk.syncs()).sum();
        Ok([cluster.world().messages() as usize, fsyncs as usize])
    })
}
