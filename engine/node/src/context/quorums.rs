//! The quorums that a request needs. During a topology change, a request needs a quorum of the key's current replicas
//! and a quorum of its pending replicas. A write that succeeds before the change completes then also has a quorum in
//! whichever set later reads use.
//!
//! A sloppy quorum also counts fallback nodes (Dynamo 2007, section 4.6). Reads and writes choose them in the same way, so
//! that a read finds the nodes that an earlier write used.

use core::time::Duration;

use super::NodeContext;
use crate::base::id::{Nodes, RequestId};
use crate::facts::{FactEvent, Refusal};
use crate::types::{FORWARD_TIMEOUT, Level, Need, Request, StampedWrite};
use crate::{Error, NodeId, Result, Zone};

use super::injected_bugs;

/// The responses that a request requires from a key's current replicas and, during a topology change, from its pending
/// replicas.
#[derive(Clone, Debug)]
pub(crate) struct Quorums {
    owners: Nodes,
    need: Need,
    pending: Nodes,
    pending_need: Option<Need>,
}

impl Quorums {
    /// Returns all nodes that take part in the request: the current replicas, followed by the pending replicas.
    pub(crate) fn participants(&self) -> Nodes {
        let mut all = self.owners.clone();
        all.extend(
            self.pending
                .iter()
                .copied()
                .filter(|node| !self.owners.contains(node)),
        );
        all
    }

    /// Returns whether the nodes in `came` form a quorum of both the current and the pending replicas. The nodes in
    /// `others` are not replicas but count toward both sets, as fallback nodes do in a sloppy quorum.
    pub(crate) fn is_met(
        &self,
        came: impl Iterator<Item = NodeId> + Clone,
        others: &[NodeId],
        zone_of: impl Fn(NodeId) -> Zone + Copy,
    ) -> bool {
        let met = |need: &Need, set: &Nodes| {
            let of_set = came.clone().filter(|node| set.contains(node));
            need.met(of_set.chain(others.iter().copied()), zone_of)
        };
        met(&self.need, &self.owners)
            && self
                .pending_need
                .as_ref()
                .is_none_or(|need| met(need, &self.pending))
    }

    /// Returns the minimum number of current replicas that must respond.
    pub(crate) fn required_count(&self) -> usize {
        self.need.count()
    }

    pub(crate) fn is_hint_sufficient(&self) -> bool {
        self.need.hint_suffices
    }

    /// Returns whether contacting `node`, in addition to the nodes in `asked`, would help reach a quorum of the current
    /// or pending replicas.
    pub(crate) fn would_help_reach_quorum(
        &self,
        node: NodeId,
        asked: &[NodeId],
        zone_of: impl Fn(NodeId) -> Zone + Copy,
    ) -> bool {
        let wants = |need: &Need, set: &Nodes| {
            let of_set: Nodes = asked
                .iter()
                .copied()
                .filter(|node| set.contains(node))
                .collect();
            set.contains(&node) && need.wants(node, &of_set, zone_of)
        };
        wants(&self.need, &self.owners)
            || self
                .pending_need
                .as_ref()
                .is_some_and(|need| wants(need, &self.pending))
    }

    /// Returns quorums that are met only when both `self` and `other` are met. Both must be over the same replicas.
    pub(crate) fn combined_with(self, other: &Self) -> Self {
        let pending = self.pending_need.as_ref().zip(other.pending_need.as_ref());
        Self {
            need: self.need.combined_with(&other.need),
            pending_need: pending.map(|(one, other)| one.combined_with(other)),
            ..self
        }
    }

    /// Lowers the quorum of current replicas by one, for the injected bug `short-quorum`.
    pub(crate) fn lower_by_one(&mut self) {
        self.need.lower_by_one();
    }
}

/// Selects the replicas that take part in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Participants<'a> {
    /// The key's current replicas and, during a topology change, its pending replicas.
    Both,
    /// Only the listed replicas. An empty list is equivalent to `Both`.
    Pinned(&'a Nodes),
}

impl NodeContext {
    /// Returns the quorums that a write needs when a replica coordinates it.
    pub(crate) fn write_quorums(&self, write: &StampedWrite) -> Result<Quorums> {
        let terms = (write.level, write.zone);
        let mut quorums =
            self.quorums_for_key(&write.key, terms, Participants::Pinned(&write.pinned))?;
        injected_bugs::alter_write_quorums(self, &mut quorums);
        Ok(quorums)
    }

    /// Returns the quorums that a read needs. During a topology change, these include a quorum of the pending replicas.
    /// The change may have completed without this node knowing, and a later write may have reached only the new
    /// replicas.
    pub(crate) fn read_quorums(&self, request: &Request) -> Result<Quorums> {
        let terms = (request.level, self.zone_of(self.id));
        let mut quorums =
            self.quorums_for_key(&request.key, terms, Participants::Pinned(&request.pinned))?;
        if self.needs_pre_read(request) {
            quorums = self.pre_read_quorums(request, quorums);
            injected_bugs::alter_pre_read_quorums(self, request, &mut quorums);
        }
        Ok(quorums)
    }

    /// Returns the quorums for a request on `key` at consistency level `level`, received in zone `local`.
    pub(crate) fn quorums_for_key(
        &self,
        key: &[u8],
        (level, local): (Level, Zone),
        whom: Participants<'_>,
    ) -> Result<Quorums> {
        let (mut owners, mut pending) = match whom {
            Participants::Pinned(pinned) if !pinned.is_empty() => (pinned.clone(), Nodes::new()),
            Participants::Both | Participants::Pinned(_) => (
                self.replicas_for_key(key),
                self.pending_replicas_for_key(key),
            ),
        };
        injected_bugs::alter_owner_sets(self, &mut owners, &mut pending);
        let need = self.required_responses(local, level, &owners)?;
        if pending == owners {
            pending.clear();
        }
        let pending_need = match pending.is_empty() {
            true => None,
            false => Some(self.required_responses(local, level, &pending)?),
        };
        Ok(Quorums {
            need,
            owners,
            pending,
            pending_need,
        })
    }

    /// Returns the next live node in the preference list of `key` that isn't excluded, to take the place of the replica
    /// `target`. Nodes that have failed to reply come last.
    ///
    /// A node in the target's zone keeps the copies spread out, so it comes first. If a fallback node has already been
    /// silent (`is_replacement`), the network may be partitioned, and this node's own zone is likelier to be reachable.
    pub(crate) fn next_fallback_node(
        &self,
        key: &[u8],
        (target, is_replacement): (NodeId, bool),
        is_excluded: impl Fn(NodeId) -> bool,
    ) -> Option<NodeId> {
        let zone = self.zone_of(if is_replacement { self.id } else { target });
        self.preference_list(key, self.view.owners.members().len())
            .into_iter()
            .filter(|&node| !is_excluded(node) && !self.is_peer_dead(node))
            .min_by_key(|&node| (self.peers.is_unresponsive(node), self.zone_of(node) != zone))
    }

    /// Rejects a request whose consistency level needs more replicas than the failure detector considers up, as
    /// Cassandra's coordinator does. Nothing has been sent yet, so a rejected write can't take effect.
    pub(crate) fn require_live_replicas(&mut self, id: RequestId, request: &Request) -> Result<()> {
        let replicas = self.eligible_replicas(request)?;
        let need = self.required_responses(self.zone_of(self.id), request.level, &replicas)?;
        let (down, up): (Nodes, Nodes) = replicas
            .iter()
            .copied()
            .partition(|it| self.is_peer_dead(*it));
        if self.settings.hints_satisfy_level(request.level)
            || need.met(up.iter().copied(), |node| self.zone_of(node))
        {
            return Ok(());
        }
        self.report_fact(&request.key, Some(id), |_| {
            FactEvent::Refused(Refusal::TooFewUp)
        });
        let down = Vec::from_iter(down.iter().map(ToString::to_string));
        Err(Error::Unavailable {
            detail: format!(
                "the request needs {} of {} replicas, and {} has marked {} as down; it wasn't sent, so you can retry it",
                need.count(),
                replicas.len(),
                self.id,
                down.join(" and ")
            ),
        })
    }

    /// Returns whether enough nodes appear to be up for `write` to succeed without any of its replicas.
    pub(crate) fn can_write_without_replicas(&self, write: &StampedWrite) -> bool {
        if !self.settings.uses_fallback_nodes() || !write.pinned.is_empty() {
            return false;
        }
        let terms = (write.level, write.zone);
        let Ok(quorums) = self.quorums_for_key(&write.key, terms, Participants::Both) else {
            return false;
        };
        let replicas = quorums.participants();
        let members = self.view.owners.members().iter().map(|member| member.node);
        let fallbacks: Nodes = members
            .filter(|node| !replicas.contains(node) && !self.is_peer_dead(*node))
            .collect();
        quorums.is_met(core::iter::empty(), &fallbacks, |node| self.zone_of(node))
    }

    /// Returns how long a request waits for `node` before it asks a fallback node in its place.
    pub(crate) fn silence_timeout(&self, node: NodeId) -> Duration {
        let regions = self.tables.leaders().regions;
        match regions.is_multi_region() && self.zone_of(node) != self.zone_of(self.id) {
            true => FORWARD_TIMEOUT + 2 * regions.delay,
            false => FORWARD_TIMEOUT,
        }
    }
}
