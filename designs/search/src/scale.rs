//! Scales a store down to a small cluster that fails in the same ways. The search and every script use this one rule.
//!
//! Whether a store survives the loss of a zone depends on how many of a key's replicas are in it. The small cluster keeps
//! that number, and it keeps enough nodes in each zone for the fallbacks and elections that the full one allows.

use kvorum_design::{StoreArchitecture, StoreOptions};

/// The fewest nodes that can be divided into a majority and a minority.
const NODES_MIN: usize = 3;

/// A store at its full size, in one region.
#[derive(Clone, Copy, Debug)]
pub struct StoreSize<'a> {
    pub options: &'a StoreOptions,
    pub nodes: usize,
    pub zones: usize,
    /// The number of replicas that a write waits for.
    pub write_quorum: usize,
    /// The most replicas that any read or write waits for.
    pub largest_quorum: usize,
}

impl StoreSize<'_> {
    fn nodes_in_zone(&self, zone: usize) -> usize {
        (self.nodes + self.zones - 1 - zone) / self.zones
    }

    /// Returns the most replicas of one key that share a zone. A store that knows its zones spreads them evenly, or
    /// else gives each zone at least one. In any other store, some key has as many in one zone as fit there.
    #[must_use]
    pub fn replicas_in_fullest_zone(&self) -> usize {
        let replicas = self.options.replication;
        if !self.options.is_zone_aware {
            replicas.min(self.nodes_in_zone(0))
        } else if self.can_be_uneven() {
            (replicas + 1 - self.zones).min(self.nodes_in_zone(0))
        } else {
            replicas.div_ceil(self.zones)
        }
    }

    /// Returns whether the replicas beyond one per zone can crowd into one zone, as they can in Cassandra.
    pub(crate) fn can_be_uneven(&self) -> bool {
        let store = self.options;
        store.architecture == StoreArchitecture::Leaderless
            && store.is_zone_aware
            && !store.has_even_zones
            && store.replication >= self.zones + 2
    }

    /// Returns the zone of each node in the small cluster. It has at least `wanted` nodes, unless the store has fewer.
    #[must_use]
    pub fn scale_down(&self, wanted: usize) -> Vec<usize> {
        let (store, quorum) = (self.options, self.write_quorum);
        let mut count = wanted.max(NODES_MIN).max(self.zones).max(store.replication);
        if store.sloppy {
            // An isolated zone, or a side without replicas, needs enough fallback nodes.
            count = count
                .max(store.replication + self.largest_quorum)
                .max(self.zones * self.largest_quorum);
        } else if store.architecture == StoreArchitecture::Primary && quorum < store.replication {
            // The nodes outside an isolated write quorum must be able to elect a new primary.
            count = count.max(2 * quorum + 1);
        }
        // All nodes vote for a new primary, so each zone needs its share of them.
        let crowded = self.replicas_in_fullest_zone();
        if store.architecture == StoreArchitecture::Primary && crowded < store.replication {
            count = count.max(crowded * self.zones);
        }
        if self.can_be_uneven() {
            count = count.max(crowded * self.zones);
        }
        if count > store.replication.max(wanted) {
            count = count.next_multiple_of(self.zones);
        }
        let in_turn = (0..self.nodes).map(|it| it % self.zones);
        if store.is_zone_aware {
            return in_turn.take(count).collect();
        }
        // The first zone gets the crowded replicas, and the other nodes then even out the zones.
        if store.sloppy {
            count = count.max(crowded + (self.zones - 1) * self.largest_quorum);
        }
        let others = in_turn.enumerate();
        let others = others.filter(|&(node, zone)| zone > 0 || node / self.zones >= crowded);
        let zones = core::iter::repeat_n(0, crowded).chain(others.map(|(_, zone)| zone));
        zones.take(count).collect()
    }
}
