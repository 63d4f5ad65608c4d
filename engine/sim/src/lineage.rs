//! Records where each primary's log branched off its predecessor's, which shows exactly what a failover discarded.

use std::collections::BTreeMap;

use crate::NodeId;
use crate::node::{Node, PartitionId};
use crate::replication::{GroupRole, LogPosition};

/// The number of failovers that are remembered for each partition.
const FAILOVERS_MAX: usize = 1 << 12;

/// A position in one primary's history. An epoch alone doesn't identify that history, because two primaries can win the
/// same epoch after a voter has lost its disk.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BranchPoint {
    pub(crate) position: LogPosition,
    pub(crate) primary: NodeId,
}

#[derive(Debug, Default)]
pub(crate) struct Lineage {
    /// For each partition, epoch and primary, the last entry that the primary inherited from earlier epochs.
    inherited: BTreeMap<PartitionId, BTreeMap<(u64, NodeId), BranchPoint>>,
    /// The end of each replica's log after its node's previous input.
    ends: BTreeMap<(PartitionId, NodeId), BranchPoint>,
}

impl Lineage {
    /// Records the epochs in which `node` is a primary.
    pub(crate) fn record_primary_epochs(&mut self, node: &Node) {
        for replica in node.partition_replicas() {
            let (status, log) = (replica.replicator.status(), replica.replicator.log());
            let here = replica.id.node;
            let followed = status.hard.vote.map_or(here, |primary| primary.node);
            let fresh = BranchPoint {
                position: log.last(),
                primary: followed,
            };
            let end = self.ends.entry((replica.range.id, here)).or_insert(fresh);
            let previous = *end;
            if log.last() != previous.position && log.last().term == status.hard.term {
                end.primary = followed;
            }
            end.position = log.last();
            if status.role != GroupRole::Leader {
                continue;
            }
            let epochs = self.inherited.entry(replica.range.id).or_default();
            epochs.entry((status.hard.term, here)).or_insert_with(|| {
                let mut positions = log.after(0).rev().map(|entry| entry.position);
                let inherited = positions.find(|position| position.term < status.hard.term);
                // The input that promoted the replica may also have compacted its log past the inherited entries.
                let base = Some(log.base()).filter(|base| base.term < status.hard.term);
                BranchPoint {
                    position: inherited.or(base).unwrap_or(previous.position),
                    ..previous
                }
            });
            if epochs.len() > FAILOVERS_MAX {
                epochs.pop_first();
            }
        }
    }

    /// Returns whether the log on `node`, which ends at `last`, is known not to descend from `entry`.
    pub(crate) fn is_entry_discarded_by_log(
        &self,
        (partition, node): (PartitionId, NodeId),
        last: LogPosition,
        entry: BranchPoint,
    ) -> bool {
        let primaries = |epoch: u64| {
            let epochs = self.inherited.get(&partition).into_iter();
            epochs.flat_map(move |epochs| {
                epochs.range((epoch, NodeId(0))..=(epoch, NodeId(u32::MAX)))
            })
        };
        let mut at = BranchPoint {
            position: last,
            primary: self
                .ends
                .get(&(partition, node))
                .map_or(node, |end| end.primary),
        };
        while at.position.term > entry.position.term {
            let epoch = at.position.term;
            let found = primaries(epoch).max_by_key(|((_, primary), _)| *primary == at.primary);
            match found.filter(|(_, inherited)| inherited.position.term < epoch) {
                Some((_, inherited)) => at = *inherited,
                None => return false,
            }
        }
        let is_rival = at.primary != entry.primary
            && [at.primary, entry.primary].iter().all(|node| {
                primaries(entry.position.term).any(|((_, primary), _)| primary == node)
            });
        at.position < entry.position || is_rival
    }
}
