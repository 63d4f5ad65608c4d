//! The quorums that a request needs. During a topology change, a request needs a quorum of the key's current replicas
//! and a quorum of its pending replicas. A write that succeeds before the change completes then also has a quorum in
//! whichever set later reads use.

use super::context::NodeContext;
use super::io::Request;
use super::level::{Level, Need};
use super::planted;
use super::write::StampedWrite;
use crate::base::id::Nodes;
use crate::{NodeId, Result, Zone};

/// The responses that a request requires from a key's current replicas and, during a topology change, from its pending
/// replicas.
#[derive(Clone, Debug)]
pub(super) struct Quorums {
    owners: Nodes,
    need: Need,
    coming: Nodes,
    need_of_coming: Option<Need>,
}

impl Quorums {
    /// Returns all nodes that take part in the request: the current replicas, followed by the pending replicas.
    pub(super) fn all(&self) -> Nodes {
        let mut all = self.owners.clone();
        all.extend(
            self.coming
                .iter()
                .copied()
                .filter(|node| !self.owners.contains(node)),
        );
        all
    }

    /// Returns whether the nodes in `came` form a quorum of both the current and the pending replicas. The nodes in
    /// `others` are not replicas but count toward both sets, as fallback nodes do in a sloppy quorum.
    pub(super) fn met(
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
                .need_of_coming
                .as_ref()
                .is_none_or(|need| met(need, &self.coming))
    }

    /// Returns the minimum number of current replicas that must respond.
    pub(super) fn count(&self) -> usize {
        self.need.count()
    }

    pub(super) fn hint_suffices(&self) -> bool {
        self.need.hint_suffices
    }

    /// Returns whether contacting `node`, in addition to the nodes in `asked`, would help reach a quorum of the current
    /// or pending replicas.
    pub(super) fn wants(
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
                .need_of_coming
                .as_ref()
                .is_some_and(|need| wants(need, &self.coming))
    }

    /// Returns quorums that are met only when both `self` and `other` are met. Both must be over the same replicas.
    pub(super) fn and(self, other: &Self) -> Self {
        let coming = self
            .need_of_coming
            .as_ref()
            .zip(other.need_of_coming.as_ref());
        Self {
            need: self.need.and(&other.need),
            need_of_coming: coming.map(|(one, other)| one.and(other)),
            ..self
        }
    }

    /// Lowers the quorum of current replicas by one, for the injected bug `short-quorum`.
    pub(super) fn shorten(&mut self) {
        self.need.shorten();
    }
}

/// Selects the replicas that take part in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Whom<'a> {
    /// The key's current replicas and, during a topology change, its pending replicas.
    Both,
    /// Only the listed replicas. An empty list is equivalent to `Both`.
    Pinned(&'a Nodes),
}

impl NodeContext {
    /// Returns the quorums that a write needs when a replica coordinates it.
    pub(super) fn quorums_to_write(&self, write: &StampedWrite) -> Result<Quorums> {
        let terms = (write.level, write.zone);
        let mut quorums = self.quorums(&write.key, terms, Whom::Pinned(&write.pinned))?;
        planted::given::quorums_to_write(self, &mut quorums);
        Ok(quorums)
    }

    /// Returns the quorums that a read needs. During a topology change, these include a quorum of the pending replicas.
    /// The change may have completed without this node knowing, and a later write may have reached only the new
    /// replicas.
    pub(super) fn quorums_to_read(&self, request: &Request) -> Result<Quorums> {
        let terms = (request.level, self.zone_of(self.id));
        let mut quorums = self.quorums(&request.key, terms, Whom::Pinned(&request.pinned))?;
        if self.learns(request) {
            quorums = self.to_learn(request, quorums);
            planted::given::quorums_to_learn(self, request, &mut quorums);
        }
        Ok(quorums)
    }

    /// Returns the quorums for a request on `key` at consistency level `level`, received in zone `local`.
    pub(super) fn quorums(
        &self,
        key: &[u8],
        (level, local): (Level, Zone),
        whom: Whom<'_>,
    ) -> Result<Quorums> {
        let (mut owners, mut coming) = match whom {
            Whom::Pinned(pinned) if !pinned.is_empty() => (pinned.clone(), Nodes::new()),
            Whom::Both | Whom::Pinned(_) => (self.owners(key), self.coming(key)),
        };
        planted::given::owner_sets(self, &mut owners, &mut coming);
        let need = self.need(local, level, &owners)?;
        if coming == owners {
            coming.clear();
        }
        let need_of_coming = match coming.is_empty() {
            true => None,
            false => Some(self.need(local, level, &coming)?),
        };
        Ok(Quorums {
            need,
            owners,
            coming,
            need_of_coming,
        })
    }
}
