//! Consistency levels: how many replicas must respond to a request, and in which zones.
//!
//! ```text
//!   QUORUM, N=3     any 2 replicas
//!   LOCAL_QUORUM    a majority of the replicas in the coordinator's zone
//!   EACH_QUORUM     a majority of the replicas in every zone that has any
//!   ANY             one replica, or one hint for a replica
//! ```
//!
//! The names and meanings follow Cassandra (documentation, "Dynamo", tunable consistency). A zone corresponds to a
//! Cassandra data center. A plain number is the R or W of Dynamo 2007, section 4.5.

use smallvec::SmallVec;

use crate::{Error, NodeId, Result, Zone};

/// The consistency level of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// A fixed number of replicas: Dynamo's R or W.
    Count(usize),
    /// A majority of the key's replicas.
    Quorum,
    /// All of the key's replicas.
    All,
    /// One replica in the coordinator's zone.
    LocalOne,
    /// A majority of the replicas in the coordinator's zone.
    LocalQuorum,
    /// A majority of the replicas in each zone that has any.
    EachQuorum,
    /// For writes: one replica or, if no replica is reachable, one hint on any node.
    Any,
    /// For registers: consensus among a majority of the replicas (see [`paxos`](crate::node::paxos)).
    Serial,
    /// For register reads: a majority of the replicas in the coordinator's zone. The read returns a state that Paxos
    /// has chosen, and successive reads in one zone never go backward, but other zones may have a newer state.
    LocalSerial,
}

impl Level {
    /// Returns whether this level uses consensus. Registers require such a level, and other tables reject it.
    #[must_use]
    pub fn is_serial(self) -> bool {
        matches!(self, Self::Serial | Self::LocalSerial)
    }

    /// The named consistency levels, as they are spelled in scripts.
    pub const NAMED: &'static [(&'static str, Self)] = &[
        ("one", Self::Count(1)),
        ("two", Self::Count(2)),
        ("quorum", Self::Quorum),
        ("all", Self::All),
        ("local_one", Self::LocalOne),
        ("local_quorum", Self::LocalQuorum),
        ("each_quorum", Self::EachQuorum),
        ("any", Self::Any),
        ("serial", Self::Serial),
        ("local_serial", Self::LocalSerial),
        ("eventual", Self::Count(1)),
        ("strong", Self::Serial),
    ];
}

/// Returns the size of the smallest majority of `count` nodes.
fn majority_size(count: usize) -> usize {
    count / 2 + 1
}

/// The responses that a consistency level requires: a minimum number of replicas in total and per zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    total: usize,
    zones: SmallVec<[(Zone, usize); 2]>,
    /// Whether one stored hint satisfies the consistency level, which is true only for `ANY`.
    pub(crate) hint_suffices: bool,
}

impl Need {
    /// Returns the responses that `level` requires from the replicas `owners`, for a coordinator in zone `local`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the level requires no replicas or more than exist, or if it is a local
    /// level and zone `local` has no replica.
    pub fn of(
        level: Level,
        owners: &[NodeId],
        zone_of: impl Fn(NodeId) -> Zone,
        local: Zone,
    ) -> Result<Self> {
        let in_zone = |zone| owners.iter().filter(|node| zone_of(**node) == zone).count();
        let here = || match in_zone(local) {
            0 => Err(Error::invalid(format!(
                "no replica of this key is in {local}, the coordinator's zone: use another consistency level, or a \
                 coordinator in another zone"
            ))),
            count => Ok(count),
        };
        let mut need = Self {
            total: 0,
            zones: SmallVec::new(),
            hint_suffices: level == Level::Any,
        };
        match level {
            Level::Count(count) => need.total = count,
            Level::Quorum | Level::Serial => need.total = majority_size(owners.len()),
            Level::All => need.total = owners.len(),
            Level::Any => need.total = 1,
            Level::LocalOne => {
                here()?;
                need.zones.push((local, 1));
            }
            Level::LocalQuorum | Level::LocalSerial => {
                need.zones.push((local, majority_size(here()?)))
            }
            Level::EachQuorum => {
                for &owner in owners {
                    let zone = zone_of(owner);
                    if need.zones.iter().all(|(known, _)| *known != zone) {
                        need.zones.push((zone, majority_size(in_zone(zone))));
                    }
                }
            }
        }
        let count = need.count();
        if count == 0 || count > owners.len() {
            return Err(Error::invalid(format!(
                "the quorum, {count}, must be between 1 and the number of replicas that the request can use, {}",
                owners.len()
            )));
        }
        Ok(need)
    }

    /// Returns a requirement that is met only when both `self` and `other` are met.
    pub(crate) fn combined_with(&self, other: &Self) -> Self {
        let mut both = self.clone();
        both.total = both.total.max(other.total);
        for &(zone, count) in &other.zones {
            match both.zones.iter_mut().find(|(known, _)| *known == zone) {
                Some((_, known)) => *known = count.max(*known),
                None => both.zones.push((zone, count)),
            }
        }
        both
    }

    /// Returns the minimum number of replicas that must respond.
    #[must_use]
    pub fn count(&self) -> usize {
        let zones: usize = self.zones.iter().map(|(_, count)| count).sum();
        self.total.max(zones)
    }

    /// Returns whether the responses from the nodes in `came` meet the requirement. Each node counts once toward the
    /// total and once toward its own zone.
    pub fn met(
        &self,
        came: impl Iterator<Item = NodeId> + Clone,
        zone_of: impl Fn(NodeId) -> Zone,
    ) -> bool {
        came.clone().count() >= self.total
            && self.zones.iter().all(|(zone, count)| {
                came.clone().filter(|node| zone_of(*node) == *zone).count() >= *count
            })
    }

    /// Returns whether contacting `node`, in addition to the nodes in `asked`, would help meet the requirement.
    pub fn wants(&self, node: NodeId, asked: &[NodeId], zone_of: impl Fn(NodeId) -> Zone) -> bool {
        let zone = zone_of(node);
        let of_zone = asked
            .iter()
            .filter(|other| zone_of(**other) == zone)
            .count();
        asked.len() < self.total
            || self
                .zones
                .iter()
                .any(|(wanted, count)| *wanted == zone && of_zone < *count)
    }

    /// Lowers the required total by one replica, for the injected bug `short-quorum`.
    pub(crate) fn lower_by_one(&mut self) {
        self.total -= usize::from(self.total > 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nodes 1 to 4 are in zone 1, 5 to 6 in zone 2.
    fn zone_of(node: NodeId) -> Zone {
        Zone(if node.0 <= 4 { 1 } else { 2 })
    }

    fn owners() -> Vec<NodeId> {
        [1, 2, 3, 5, 6].map(NodeId).to_vec()
    }

    fn met(level: Level, local: u32, came: &[u32]) -> bool {
        let need = Need::of(level, &owners(), zone_of, Zone(local)).unwrap();
        need.met(came.iter().map(|id| NodeId(*id)), zone_of)
    }

    #[test]
    fn each_level_requires_the_right_replicas() {
        assert!(met(Level::Quorum, 1, &[1, 2, 5]) && !met(Level::Quorum, 1, &[1, 2]));
        assert!(met(Level::All, 1, &[1, 2, 3, 5, 6]) && !met(Level::All, 1, &[1, 2, 3, 5]));
        assert!(met(Level::LocalQuorum, 1, &[1, 3]) && !met(Level::LocalQuorum, 1, &[1, 5, 6]));
        assert!(met(Level::LocalQuorum, 2, &[5, 6]) && !met(Level::LocalQuorum, 2, &[1, 2, 3, 5]));
        assert!(met(Level::LocalOne, 2, &[6]) && !met(Level::LocalOne, 2, &[1, 2, 3]));
        assert!(met(Level::EachQuorum, 1, &[1, 2, 5, 6]));
        assert!(
            !met(Level::EachQuorum, 1, &[1, 2, 3, 5]),
            "zone 2 has a majority of two"
        );
    }

    #[test]
    fn unsatisfiable_level_is_rejected() {
        let of = |level, local| Need::of(level, &owners(), zone_of, Zone(local));
        assert!(of(Level::Count(0), 1).is_err() && of(Level::Count(6), 1).is_err());
        assert!(of(Level::LocalOne, 3).is_err() && of(Level::LocalQuorum, 3).is_err());
        assert!(of(Level::EachQuorum, 3).is_ok());
        assert!(of(Level::Any, 3).unwrap().hint_suffices);
    }

    #[test]
    fn combined_need_requires_both() {
        let of = |level, local| Need::of(level, &owners(), zone_of, Zone(local)).unwrap();
        let both = of(Level::LocalQuorum, 2).combined_with(&of(Level::Quorum, 1));
        let met = |came: &[u32]| both.met(came.iter().map(|id| NodeId(*id)), zone_of);
        assert!(met(&[1, 5, 6]) && !met(&[5, 6]) && !met(&[1, 2, 5]));
        assert_eq!(
            of(Level::All, 1)
                .combined_with(&of(Level::Count(2), 1))
                .count(),
            5
        );
    }

    #[test]
    fn each_quorum_selects_only_nodes_in_zones_that_still_lack_a_quorum() {
        let need = Need::of(Level::EachQuorum, &owners(), zone_of, Zone(1)).unwrap();
        let asked = [NodeId(1), NodeId(2)];
        assert!(!need.wants(NodeId(3), &asked, zone_of) && need.wants(NodeId(5), &asked, zone_of));
    }
}
