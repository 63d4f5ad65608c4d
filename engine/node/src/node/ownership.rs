//! Looks up a key's current and pending replicas, and this node's role for that key.

use super::context::NodeContext;
use super::io::Request;
use super::level::{Level, Need};
use super::paxos::Acceptors;
use super::planted;
use super::table::{Policy, client_key};
use super::topology::{is_log_key, log_epoch};
use crate::base::id::Nodes;
use crate::{Error, NodeId, Result, Zone};

impl NodeContext {
    /// Returns this node's topology epoch, which every outgoing message carries.
    pub(super) fn epoch(&self) -> u64 {
        self.shape.epoch()
    }

    /// Returns the N replicas of a full key, primary replica first.
    pub(super) fn owners(&self, key: &[u8]) -> Nodes {
        let copies = self.shape.copies(key, self.tables.of(key).replication);
        self.preferred(key, copies)
    }

    /// Returns the first `count` nodes of a full key's preference list: its replicas, followed by fallback nodes.
    pub(super) fn preferred(&self, key: &[u8], count: usize) -> Nodes {
        let mut nodes = self.shape.owners.preference(client_key(key), count);
        planted::given::preference(self, &mut nodes);
        nodes
    }

    pub(super) fn owns(&self, key: &[u8]) -> bool {
        self.owners(key).contains(&self.id)
    }

    /// Returns the replicas that a full key will have once the current topology change completes. The list is empty if
    /// no change is in progress.
    pub(super) fn coming(&self, key: &[u8]) -> Nodes {
        self.shape.coming_of(key, self.tables.of(key).replication)
    }

    /// Returns the current replicas of a full key, followed by its pending replicas.
    pub(super) fn holders(&self, key: &[u8]) -> Nodes {
        let mut all = self.owners(key);
        for node in self.coming(key) {
            if !all.contains(&node) {
                all.push(node);
            }
        }
        all
    }

    /// Returns whether this node is a current or pending replica of a full key.
    pub(super) fn holds_key(&self, key: &[u8]) -> bool {
        self.owns(key) || self.coming(key).contains(&self.id)
    }

    /// Returns whether this node accepts data for a full key. A pending replica accepts data only after it has cleaned
    /// up the keys that it no longer replicates.
    pub(super) fn takes_key(&self, key: &[u8]) -> bool {
        self.owns(key) || !self.undropped && self.coming(key).contains(&self.id)
    }

    pub(super) fn zone_of(&self, node: NodeId) -> Zone {
        self.zones.get(node.0 as usize).copied().unwrap_or(Zone(0))
    }

    /// Returns all other members, including members that are joining.
    pub(super) fn others(&self) -> impl Iterator<Item = NodeId> + '_ {
        let members = self.shape.topology.everybody();
        members
            .map(|member| member.node)
            .filter(|node| *node != self.id)
    }

    /// Returns whether this node is a current or joining member of the cluster.
    pub(super) fn is_member(&self) -> bool {
        self.shape.topology.knows(self.id)
    }

    /// Rejects a client request unless this node is a full member of the cluster.
    pub(super) fn check_member(&self) -> Result<()> {
        if self.shape.topology.has(self.id) {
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
    pub(super) fn hands_over(&self) -> bool {
        let topology = &self.shape.topology;
        topology.has(self.id) && topology.draining.contains(&self.id)
    }

    /// Returns whether this node is neither a member nor draining. Its hints are then obsolete: they date from before
    /// its removal, and the cluster didn't wait for them. A joining node stores no hints until it is a member.
    pub(super) fn is_stranger(&self) -> bool {
        let topology = &self.shape.topology;
        !topology.has(self.id) && !topology.draining.contains(&self.id)
    }

    /// Returns the replicas that a request may contact: its pinned replicas if it has any, and otherwise all replicas
    /// of its key. Fails if a pinned node is not a replica.
    pub(super) fn asked_owners(&self, request: &Request) -> Result<Nodes> {
        let owners = self.owners(&request.key);
        if request.pinned.is_empty() {
            return Ok(owners);
        }
        if let Some(stranger) = request.pinned.iter().find(|node| !owners.contains(node)) {
            let owners: Vec<String> = owners.iter().map(ToString::to_string).collect();
            return Err(Error::invalid(format!(
                "{stranger} is not a replica of this key: its replicas are {}",
                owners.join(", ")
            )));
        }
        Ok(request.pinned.clone())
    }

    /// Returns the responses that `level` requires from the replicas `owners`, for a request received in zone `local`.
    pub(super) fn need(&self, local: Zone, level: Level, owners: &[NodeId]) -> Result<Need> {
        Need::of(level, owners, |node| self.zone_of(node), local)
    }

    /// Returns the Paxos acceptors of the register with this key.
    pub(super) fn acceptors(&self, key: &[u8]) -> Acceptors {
        if is_log_key(key) {
            return self.voters(key);
        }
        let (mut owners, mut coming) = (self.owners(key), self.coming(key));
        if coming.iter().all(|node| owners.contains(node)) && coming.len() == owners.len() {
            coming.clear();
        }
        planted::given::owner_sets(self, &mut owners, &mut coming);
        Acceptors {
            owners,
            coming,
            one_lost: false,
        }
    }

    /// Returns the incarnation number to put in this node's Paxos ballots.
    pub(super) fn ballot_life(&self) -> u32 {
        planted::given::ballot_life(self, self.actor.incarnation)
    }

    /// Returns the Paxos acceptors that decide the next topology epoch, which are the members of the current epoch.
    /// Excludes this node if it lost its disk and has not been readmitted.
    fn voters(&self, key: &[u8]) -> Acceptors {
        if log_epoch(key) != Some(self.epoch() + 1) {
            return Acceptors::default();
        }
        let members = self.shape.topology.members.iter().map(|member| member.node);
        let one_lost = self.outside;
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
    pub(super) fn answers_reads(&self) -> bool {
        planted::given::answers_reads(self, !self.rebuilding)
    }

    /// Returns whether this node may vote as a Paxos acceptor for a register. It must not vote while it is missing
    /// promises that it made before a disk loss. As a pending replica, it must also have cleaned up the keys that it no
    /// longer replicates.
    pub(super) fn votes_on(&self, key: &[u8]) -> bool {
        let (of_log, whole) = (is_log_key(key), !self.rebuilding && !self.outside);
        let is_register = of_log || matches!(self.tables.of(key).policy, Policy::Cas);
        let takes = || of_log || self.takes_key(key);
        is_register && whole && self.acceptors(key).contains(self.id) && takes()
    }
}
