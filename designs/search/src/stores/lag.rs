//! Slows the links inside a store's cluster.

use core::time::Duration;

use kvorum::replication::GroupRole;
use kvorum::sim::{Delay, LinkConfig};
use kvorum_design::ReplicaLevel;

use super::node_id;
use crate::executor::{Millis, millis};
use crate::network::BoxServer;
use crate::run::SystemRun;

/// The time that each node gets to take over, in election timeouts. It exceeds the wait for one better replica.
const ELECTIONS_PER_NODE: Millis = 6;
/// How often per election timeout a run looks at a replica's role.
const LOOKS_PER_ELECTION: Millis = 10;

impl SystemRun {
    /// Gives the links between some nodes and the rest of their cluster a one-way delay, or restores them.
    pub(crate) fn set_replica_lag(&self, servers: &[BoxServer], delay: Option<Millis>) {
        let option = delay.map_or(String::new(), |it| format!(" delay={it}ms"));
        let link = || LinkConfig {
            delay: delay.map(|it| Delay::Fixed(Duration::from_millis(it))),
            ..LinkConfig::default()
        };
        for &server in servers {
            let Some(mut cluster) = self.cluster(server) else {
                continue;
            };
            let peers = self.subject.peers(server);
            for other in peers.filter(|it| !servers.contains(it)) {
                let (a, b) = (node_id(server), node_id(other));
                let line = || format!("link {a} {b}{option}");
                self.check_engine(
                    cluster.engine.record_as_line(line, |it| {
                        it.link(a, b, link()).and(it.link(b, a, link()))
                    }),
                );
            }
        }
    }

    /// Returns the replicas that a write through `at` can do without. Those that it waits for start with its coordinator,
    /// and are all in reach, so delaying the others never makes the write turn to a fallback node.
    pub(super) fn replicas_beyond_quorum(
        &self,
        at: BoxServer,
        key: &[u8],
        level: &str,
    ) -> Vec<BoxServer> {
        let (store, cluster) = (self.store_options(at), self.store_at(at));
        let quorum = match store.parse_level(level, false) {
            Ok(ReplicaLevel::Count(count)) => count,
            _ => store.replication / 2 + 1,
        };
        let (faults, owners) = (self.faults.borrow(), cluster.engine.owners(key));
        let owners = owners.iter().map(|it| cluster.servers[it.0 as usize - 1]);
        let mut replicas =
            Vec::from_iter(owners.filter(|&it| faults.is_up(it) && faults.are_connected(at, it)));
        let coordinator = cluster.find_leader().map_or(node_id(at), |it| it.0);
        let first = replicas.iter().position(|&it| node_id(it) == coordinator);
        replicas.rotate_left(first.unwrap_or(0));
        replicas.split_off(quorum.min(replicas.len()))
    }

    /// Makes every round trip in a cluster take longer than an election lasts, and restores the links of `server` first,
    /// once it asks for votes. A replica that is behind does so only after the better ones have failed to take over.
    pub(crate) async fn hold_up_election(&self, server: BoxServer) {
        let election = millis(self.store_options(server).election);
        let nodes = Vec::from_iter(self.subject.peers(server));
        let set_all = |delay| {
            nodes
                .iter()
                .for_each(|&it| self.set_replica_lag(&[it], delay))
        };
        set_all(Some(election * 11 / 20));
        let timeouts = ELECTIONS_PER_NODE * nodes.len() as Millis;
        self.wait_for_role(server, GroupRole::Candidate, timeouts)
            .await;
        self.set_replica_lag(&[server], None);
        self.wait_for_role(server, GroupRole::Leader, ELECTIONS_PER_NODE)
            .await;
        set_all(None);
    }

    /// Waits until a replica has a role, for at most this many election timeouts.
    async fn wait_for_role(&self, server: BoxServer, role: GroupRole, timeouts: Millis) {
        let step = millis(self.store_options(server).election) / LOOKS_PER_ELECTION;
        let has_role = || {
            let cluster = self.store_at(server);
            let node = cluster.engine.world().node(node_id(server));
            let replica = node.and_then(|it| it.partition_replicas().next());
            replica.is_some_and(|it| it.replicator.status().role == role)
        };
        for _ in (0..timeouts * LOOKS_PER_ELECTION).take_while(|_| !has_role()) {
            self.disturb(server, &|_, _| Ok(()));
            self.executor.sleep(step).await;
        }
    }
}
