//! The sweep's plans in which a write hasn't reached every replica when a read or a failover needs it.

use kvorum_design::{BehaviorKind, BoxIndex, StoreArchitecture};

use super::PlanAction::FailOver;
use super::{RunPlan, RunPlanner};
use crate::executor::millis;
use crate::fault_table::FaultClass;
use crate::faults::FaultDomain::Servers;
use crate::faults::LastingFault::{Crash, Isolate, SlowElection};
use crate::faults::REPLICA_LAG;
use crate::network::BoxServer;

/// A delay that outlasts a failover, in election timeouts.
const FAILOVER_ELECTIONS: u64 = 6;
/// The number of seeds for an election between two survivors. They share one link, so chance decides which one wins.
const ELECTION_SEEDS: u64 = 4;

impl RunPlanner<'_> {
    pub(super) fn lag_plans(self) -> Vec<RunPlan> {
        let (subject, mut plans) = (self.subject, Vec::new());
        for index in subject.graph.boxes_of_kind(BehaviorKind::Store) {
            let size = subject.store_size(index);
            let Some(size) = size
                .filter(|it| subject.is_written[index] && it.write_quorum < it.options.replication)
            else {
                continue;
            };
            // Slow links show the same stale reads, and more.
            if self.guarantee().needs_reads()
                && subject.rules.waived.contains(&FaultClass::SlowLinks)
            {
                plans.extend(self.early_read_plans(index));
            }
            if size.options.architecture != StoreArchitecture::Primary {
                continue;
            }
            let nodes = Vec::from_iter(subject.peers(subject.servers[index][0]));
            // Any node may turn out to be the primary.
            for &primary in &nodes {
                if size.write_quorum == 1 {
                    let delay = FAILOVER_ELECTIONS * millis(size.options.election);
                    plans.push(self.unreplicated_write_plan(primary, delay));
                } else if nodes.len() <= 2 * size.write_quorum
                    && !subject.graph.boxes[index].preset.promotes_newest
                {
                    // In a larger cluster, a network partition is enough to elect a replica that is behind.
                    let others = nodes.iter().filter(|it| **it != primary);
                    plans.extend(others.flat_map(|&it| self.slow_election_plans(primary, it)));
                }
            }
        }
        plans
    }

    /// Returns the plans that read through every server while only a write's quorum has it.
    fn early_read_plans(self, store: BoxIndex) -> impl Iterator<Item = RunPlan> {
        self.writers().into_iter().map(move |writer| {
            let written = self.plan().write_to_quorum(writer, store, REPLICA_LAG);
            written.evict().read_everywhere().wait_out_bound().finish()
        })
    }

    /// Returns the plan in which a primary crashes while an acknowledged write is still on its way to the replicas.
    fn unreplicated_write_plan(self, primary: BoxServer, delay: u64) -> RunPlan {
        let node = Servers(vec![primary]);
        let [inside, outside] = self.sides(&node);
        let written = self.plan().write_to_quorum(inside, primary.index, delay);
        let crashed = written.inject(&Crash(node));
        crashed.compete(outside).then(FailOver).observe()
    }

    /// Returns the plans in which a replica misses a write, and then takes over from the one that has it.
    fn slow_election_plans(
        self,
        primary: BoxServer,
        behind: BoxServer,
    ) -> impl Iterator<Item = RunPlan> {
        let [node, replica] = [primary, behind].map(|it| Servers(vec![it]));
        let ([writer, _], [rival, _]) = (self.sides(&node), self.sides(&replica));
        let written = self.plan().inject(&Isolate(replica)).write(writer).heal();
        let failed = written.inject(&Crash(node)).inject(&SlowElection(behind));
        let plan = failed.compete(rival).then(FailOver).observe();
        let is_race = self.subject.peers(primary).count() <= 3;
        (0..if is_race { ELECTION_SEEDS } else { 1 }).map(move |seed| RunPlan {
            seed,
            ..plan.clone()
        })
    }
}
