//! Records what a store's nodes had at each request and each crash. A counterexample's cause comes from these facts.

use kvorum_design::{ArrowIndex, BoxIndex};

use super::node_id;
use crate::executor::Millis;
use crate::interpreter::{CallResult, FlowCall, KeyValue, KeyWrite};
use crate::network::BoxServer;
use crate::run::SystemRun;

/// One node of a cluster, at one moment.
#[derive(Clone, Copy)]
pub(crate) struct NodeState {
    pub(crate) time: Millis,
    pub(crate) server: BoxServer,
    pub(crate) is_replica: bool,
    /// Whether it won the latest election, even if it has failed since.
    pub(crate) is_leader: bool,
    /// Whether it is up, and on the same side of any network partition as the node that got the request.
    pub(crate) is_reachable: bool,
    /// The value that it would return, or `None` if it is down.
    pub(crate) value: Option<KeyValue>,
    /// The same, but with the entries in its log that it has yet to apply.
    logged: Option<KeyValue>,
}

/// A request to a store, and the nodes of its cluster when it started and ended.
pub(crate) struct StoreVisit {
    pub(crate) arrow: ArrowIndex,
    pub(crate) at: BoxServer,
    pub(crate) call: FlowCall,
    pub(crate) result: CallResult,
    /// Whether the store was hiding its latest writes until a refresh.
    pub(crate) is_unrefreshed: bool,
    pub(crate) before: Vec<NodeState>,
    pub(crate) after: Vec<NodeState>,
}

/// These facts exist only for a recorded run.
#[derive(Default)]
pub(crate) struct ReplicaHistory {
    pub(crate) visits: Vec<StoreVisit>,
    states: Vec<NodeState>,
    destroyed: Vec<BoxServer>,
    crashed: Vec<BoxServer>,
    /// The stores that can't be read after the faults.
    pub(crate) unreadable: Vec<BoxIndex>,
}

impl ReplicaHistory {
    pub(crate) fn was_destroyed(&self, server: BoxServer) -> bool {
        self.destroyed.contains(&server)
    }

    pub(crate) fn has_crashed(&self, server: BoxServer) -> bool {
        self.crashed.contains(&server)
    }

    /// Returns the replicas of a store that had a write at some time until `end`.
    pub(crate) fn holders(&self, index: BoxIndex, write: KeyWrite, end: Millis) -> Vec<BoxServer> {
        let mut visits = self.visits.iter();
        let sent = visits.find(|it| it.at.index == index && it.call.write == Some(write));
        // A replica that has no value yet would pass for one that has a later delete.
        let times = sent.map_or(Millis::MAX, |it| it.before[0].time)..=end;
        let mut holders = Vec::from_iter(self.states.iter().filter_map(|it| {
            let has_write = it.is_replica && write.count_in(it.logged?) > 0;
            (it.server.index == index && times.contains(&it.time) && has_write).then_some(it.server)
        }));
        holders.sort_by_key(|it| (it.region, it.slot));
        holders.dedup();
        holders
    }

    pub(crate) fn is_stranded(&self, index: BoxIndex, write: KeyWrite) -> bool {
        !self.stranded_holders(index, write).is_empty()
    }

    /// Returns the replicas that still have a write, although their store can no longer be read.
    pub(crate) fn stranded_holders(&self, index: BoxIndex, write: KeyWrite) -> Vec<BoxServer> {
        let mut holders = self.holders(index, write, Millis::MAX);
        let has_lost_disks = self.destroyed.iter().any(|it| it.index == index);
        holders.retain(|&it| {
            has_lost_disks && self.unreadable.contains(&index) && !self.was_destroyed(it)
        });
        holders
    }
}

impl SystemRun {
    /// Records and returns the nodes of a server's cluster. There are none unless this is a store in a recorded run.
    pub(super) fn observe_cluster(&self, at: BoxServer) -> Vec<NodeState> {
        let Some(cluster) = self.cluster(at).filter(|_| self.is_recorded) else {
            return Vec::new();
        };
        let faults = self.faults.borrow();
        let logged = |server: BoxServer| {
            let (leader, index) = cluster.find_leader()?;
            let node = cluster.engine.world().node(node_id(server))?;
            let log = node.partition_replicas().next()?.replicator.log();
            // The log of a node that is cut off can be as long as the leader's, but with other entries.
            let follows = faults.are_connected(server, cluster.servers[leader.0 as usize - 1]);
            cluster
                .peek(leader)
                .filter(|_| follows && log.last().index >= index)
        };
        let nodes = Vec::from_iter(cluster.servers.iter().map(|&server| {
            let value = cluster.peek(node_id(server));
            NodeState {
                time: self.executor.now.get(),
                server,
                is_replica: cluster.script.replicas.contains(&server.slot),
                is_leader: cluster.leader == Some(node_id(server)),
                is_reachable: faults.is_up(server) && faults.are_connected(at, server),
                value,
                logged: logged(server).or(value),
            }
        }));
        self.history.borrow_mut().replicas.states.extend(&nodes);
        nodes
    }

    /// Records a server that is about to crash.
    pub(crate) fn record_crash(&self, server: BoxServer, erases: bool) {
        if !self.observe_cluster(server).is_empty() {
            let replicas = &mut self.history.borrow_mut().replicas;
            replicas.crashed.push(server);
            replicas.destroyed.extend(erases.then_some(server));
        }
    }

    pub(super) fn record_visit(
        &self,
        (arrow, at, call): (ArrowIndex, BoxServer, FlowCall),
        before: Vec<NodeState>,
        result: CallResult,
    ) {
        if self.is_recorded {
            let (now, refresh) = (self.executor.now.get(), self.store_at(at).unrefreshed);
            let visit = StoreVisit {
                arrow,
                at,
                call,
                result,
                is_unrefreshed: refresh.is_some_and(|it| now < it.0),
                before,
                after: self.observe_cluster(at),
            };
            self.history.borrow_mut().replicas.visits.push(visit);
        }
    }
}
