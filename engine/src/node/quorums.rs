//! What a request must hear before it is answered, of which nodes: of the key's owners and, while the key moves, of
//! its owners to come as well. Then a quorum met before the move's end is met in every set that may be asked after it.

use super::context::NodeContext;
use super::io::Request;
use super::level::{Level, Need};
use super::planted;
use super::write::StampedWrite;
use crate::base::id::Nodes;
use crate::{NodeId, Result, Zone};

/// See the module.
#[derive(Clone, Debug)]
pub(super) struct Quorums {
    owners: Nodes,
    need: Need,
    coming: Nodes,
    need_of_coming: Option<Need>,
}

impl Quorums {
    /// All nodes that take part, the owners first.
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

    /// Whether the nodes that came in are enough of each set. `others` are no owners and count all the same, as those
    /// do that stand in for one in a sloppy quorum.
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

    /// How many owners at least.
    pub(super) fn count(&self) -> usize {
        self.need.count()
    }

    pub(super) fn hint_suffices(&self) -> bool {
        self.need.hint_suffices
    }

    /// Whether `node` would bring a request nearer to its end when `asked` were asked already.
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

    /// What meets both, of the same nodes.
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

    /// One owner fewer: what the planted bug `short-quorum` waits for.
    pub(super) fn shorten(&mut self) {
        self.need.shorten();
    }
}

/// Who takes part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Whom<'a> {
    /// The owners and, while the key moves, those to come.
    Both,
    /// These alone, or where there are none, both.
    Pinned(&'a Nodes),
}

impl NodeContext {
    /// What a write needs that an owner begins.
    pub(super) fn quorums_to_write(&self, write: &StampedWrite) -> Result<Quorums> {
        let terms = (write.level, write.zone);
        let mut quorums = self.quorums(&write.key, terms, Whom::Pinned(&write.pinned))?;
        planted::given::quorums_to_write(self, &mut quorums);
        Ok(quorums)
    }

    /// What a read needs: while its key moves, a quorum of the owners to come as well. A write that was acknowledged
    /// after the move's end, of which this node does not know yet, may have met its quorum among those alone.
    pub(super) fn quorums_to_read(&self, request: &Request) -> Result<Quorums> {
        let terms = (request.level, self.zone_of(self.id));
        let mut quorums = self.quorums(&request.key, terms, Whom::Pinned(&request.pinned))?;
        if self.learns(request) {
            quorums = self.to_learn(request, quorums);
            planted::given::quorums_to_learn(self, request, &mut quorums);
        }
        Ok(quorums)
    }

    /// What a request of a key at a level needs, taken in zone `local`.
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
