//! Looks up a key's current and pending replicas, and this node's role for that key.

use super::NodeContext;
use crate::base::id::Nodes;
use crate::types::{Acceptors, Level, Need, Policy, Request, client_key, is_log_key, log_epoch};
use crate::{Error, NodeId, Result, Zone};

use super::injected_bugs;

impl NodeContext {
    /// Returns this node's topology epoch, which every outgoing message carries.
    pub(crate) fn epoch(&self) -> u64 {
        self.view.epoch()
    }

    /// Returns the N replicas of a table-prefixed key, primary replica first.
    pub(crate) fn replicas_for_key(&self, key: &[u8]) -> Nodes {
        let copies = self
            .view
            .copies(key, self.tables.table_for_key(key).replication);
        self.preference_list(key, copies)
    }

    /// Returns the first `count` nodes of a table-prefixed key's preference list: its replicas, followed by fallback
    /// nodes.
    pub(crate) fn preference_list(&self, key: &[u8], count: usize) -> Nodes {
        let mut nodes = self.view.owners.preference(client_key(key), count);
        injected_bugs::alter_preference_list(self, &mut nodes);
        nodes
    }

    pub(crate) fn is_replica_for_key(&self, key: &[u8]) -> bool {
        self.replicas_for_key(key).contains(&self.id)
    }

    /// Returns the replicas that a table-prefixed key will have once the current topology change completes. The list is
    /// empty if no change is in progress.
    pub(crate) fn pending_replicas_for_key(&self, key: &[u8]) -> Nodes {
        self.view
            .pending_owners_of(key, self.tables.table_for_key(key).replication)
    }

    /// Returns the current replicas of a table-prefixed key, followed by its pending replicas.
    pub(crate) fn current_and_pending_owners(&self, key: &[u8]) -> Nodes {
        let mut all = self.replicas_for_key(key);
        for node in self.pending_replicas_for_key(key) {
            if !all.contains(&node) {
                all.push(node);
            }
        }
        all
    }

    /// Returns whether this node is a current or pending replica of a table-prefixed key.
    pub(crate) fn is_current_or_pending_replica(&self, key: &[u8]) -> bool {
        self.is_replica_for_key(key) || self.pending_replicas_for_key(key).contains(&self.id)
    }

    /// Returns whether this node accepts data for a table-prefixed key. A pending replica accepts data only after it
    /// has cleaned up the keys that it no longer replicates.
    pub(crate) fn accepts_key(&self, key: &[u8]) -> bool {
        self.is_replica_for_key(key)
            || !self.cleanup_pending && self.pending_replicas_for_key(key).contains(&self.id)
    }

    pub(crate) fn zone_of(&self, node: NodeId) -> Zone {
        self.zones.get(node.0 as usize).copied().unwrap_or(Zone(0))
    }

    /// Returns all other members, including members that are joining.
    pub(crate) fn other_members(&self) -> impl Iterator<Item = NodeId> + '_ {
        let members = self.view.topology.current_and_joining_members();
        members
            .map(|member| member.node)
            .filter(|node| *node != self.id)
    }

    /// Returns whether this node is a current or joining member of the cluster.
    pub(crate) fn is_member(&self) -> bool {
        self.view.topology.is_current_or_pending_member(self.id)
    }

    /// Rejects a client request unless this node is a full member of the cluster.
    pub(crate) fn require_full_membership(&self) -> Result<()> {
        if self.view.topology.has(self.id) {
            return Ok(());
        }
        Err(Error::Unavailable {
            detail: format!(
                "{} is no member of the cluster in epoch {}: ask one that is",
                self.id,
                self.epoch()
            ),
        })
    }

    /// Returns whether this node is a member that missed a topology change while it was down and still has data to hand
    /// off to the new replicas.
    pub(crate) fn is_handing_off(&self) -> bool {
        let topology = &self.view.topology;
        topology.has(self.id) && topology.draining.contains(&self.id)
    }

    /// Returns whether this node is neither a member nor draining. Its hints are then obsolete: they date from before
    /// its removal, and the cluster didn't wait for them. A joining node stores no hints until it is a member.
    pub(crate) fn is_outside_cluster(&self) -> bool {
        let topology = &self.view.topology;
        !topology.has(self.id) && !topology.draining.contains(&self.id)
    }

    /// Returns the replicas that a request may contact: its pinned replicas if it has any, and otherwise all replicas
    /// of its key. Fails if a pinned node is not a replica.
    pub(crate) fn eligible_replicas(&self, request: &Request) -> Result<Nodes> {
        let mut owners = self.replicas_for_key(&request.key);
        if self.tables.leaders().regions.is_multi_region() {
            // The replicas are tried in order, and those in other regions are slow to reach.
            owners.sort_by_key(|node| self.zone_of(*node) != self.zone_of(self.id));
        }
        if request.pinned.is_empty() {
            return Ok(owners);
        }
        if let Some(outsider) = request.pinned.iter().find(|node| !owners.contains(node)) {
            let owners: Vec<String> = owners.iter().map(ToString::to_string).collect();
            return Err(Error::invalid(format!(
                "{outsider} is not a replica of this key: its replicas are {}",
                owners.join(", ")
            )));
        }
        Ok(request.pinned.clone())
    }

    /// Returns the responses that `level` requires from the replicas `owners`, for a request received in zone `local`.
    pub(crate) fn required_responses(
        &self,
        local: Zone,
        level: Level,
        owners: &[NodeId],
    ) -> Result<Need> {
        Need::of(level, owners, |node| self.zone_of(node), local)
    }

    /// Returns the Paxos acceptors of the register with this key.
    pub(crate) fn paxos_acceptors(&self, key: &[u8]) -> Acceptors {
        if is_log_key(key) {
            return self.topology_acceptors(key);
        }
        let (mut owners, mut pending) = (
            self.replicas_for_key(key),
            self.pending_replicas_for_key(key),
        );
        if pending.iter().all(|node| owners.contains(node)) && pending.len() == owners.len() {
            pending.clear();
        }
        injected_bugs::alter_owner_sets(self, &mut owners, &mut pending);
        Acceptors {
            owners,
            coming: pending,
            one_lost: false,
        }
    }

    /// Returns the incarnation number to put in this node's Paxos ballots.
    pub(crate) fn ballot_incarnation(&self) -> u32 {
        injected_bugs::ballot_incarnation_with_bug(self, self.actor.incarnation)
    }

    /// Returns the Paxos acceptors that decide the next topology epoch, which are the members of the current epoch.
    /// Excludes this node if it lost its disk and has not been readmitted.
    fn topology_acceptors(&self, key: &[u8]) -> Acceptors {
        if log_epoch(key) != Some(self.epoch() + 1) {
            return Acceptors::default();
        }
        let members = self.view.topology.members.iter().map(|member| member.node);
        let one_lost = self.awaiting_readmission;
        Acceptors {
            owners: members
                .filter(|node| !one_lost || *node != self.id)
                .collect(),
            one_lost,
            ..Acceptors::default()
        }
    }

    /// Returns whether this node may serve reads from its local data, which it must not do while rebuilding after a
    /// disk loss.
    pub(crate) fn serves_reads(&self) -> bool {
        injected_bugs::serves_reads_with_bug(self, !self.rebuilding)
    }

    /// Returns whether this node may vote as a Paxos acceptor for a register. It must not vote while it is missing
    /// promises that it made before a disk loss. As a pending replica, it must also have cleaned up the keys that it no
    /// longer replicates.
    pub(crate) fn can_vote_on_register(&self, key: &[u8]) -> bool {
        let (of_log, intact) = (
            is_log_key(key),
            !self.rebuilding && !self.awaiting_readmission,
        );
        let is_register = of_log || matches!(self.tables.table_for_key(key).policy, Policy::Cas);
        let takes = || of_log || self.accepts_key(key);
        is_register && intact && self.paxos_acceptors(key).contains(self.id) && takes()
    }
}
