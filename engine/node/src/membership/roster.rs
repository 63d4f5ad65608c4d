//! The sorted member list. A member's index in this list (its "place") is also its index in the detectors' per-member
//! vectors.

use crate::NodeId;
use crate::base::limits::NODES_MAX;
use crate::base::rng::Rng;

#[derive(Clone, Debug)]
pub(super) struct Roster {
    ids: Vec<NodeId>,
    me: usize,
    /// The indices of all members except this node. Every random selection partially reshuffles them.
    others: Vec<usize>,
}

impl Roster {
    /// Creates a roster of `members`, adding `me` if it is missing.
    pub(super) fn new(me: NodeId, members: &[NodeId]) -> Self {
        let mut ids = members.to_vec();
        ids.push(me);
        ids.sort_unstable();
        ids.dedup();
        assert!(
            ids.len() <= NODES_MAX as usize,
            "a cluster has at most {NODES_MAX} nodes"
        );
        let me = ids
            .binary_search(&me)
            .expect("the member list must include the local node");
        let others = (0..ids.len()).filter(|place| *place != me).collect();
        Self { ids, me, others }
    }

    pub(super) fn len(&self) -> usize {
        self.ids.len()
    }

    /// Returns this node's index in the roster.
    pub(super) fn own_index(&self) -> usize {
        self.me
    }

    pub(super) fn id_at(&self, place: usize) -> NodeId {
        self.ids[place]
    }

    pub(super) fn ids(&self) -> &[NodeId] {
        &self.ids
    }

    pub(super) fn index_of(&self, node: NodeId) -> Option<usize> {
        self.ids.binary_search(&node).ok()
    }

    /// Returns the indices of all members except this node.
    pub(super) fn peer_indexes(&self) -> &[usize] {
        &self.others
    }

    /// Fills `drawn` with up to `count` distinct peers that satisfy `fit`, chosen uniformly at random. The shuffle
    /// stops as soon as enough peers are found.
    pub(super) fn sample_peers(
        &mut self,
        rng: &mut Rng,
        count: usize,
        fit: impl Fn(usize) -> bool,
        drawn: &mut Vec<usize>,
    ) {
        drawn.clear();
        for at in 0..self.others.len() {
            if drawn.len() >= count {
                return;
            }
            let with = at + rng.index(self.others.len() - at);
            self.others.swap(at, with);
            if fit(self.others[at]) {
                drawn.push(self.others[at]);
            }
        }
    }

    /// Returns the index of a random peer that satisfies `fits`, or `None` if no peer does.
    pub(super) fn random_peer_where(
        &mut self,
        rng: &mut Rng,
        fits: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        for at in 0..self.others.len() {
            let with = at + rng.index(self.others.len() - at);
            self.others.swap(at, with);
            if fits(self.others[at]) {
                return Some(self.others[at]);
            }
        }
        None
    }
}
