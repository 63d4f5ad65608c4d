//! The settings of the leader-based modes, and the hash ranges that they divide the keys into.

use core::fmt;
use core::time::Duration;

use super::region::{RegionId, RegionSettings};
use super::service_call::PARTITION_CALLS;
use super::table::client_key;
use crate::base::hash::hash64;
use crate::base::limits::SPLIT_DEPTH_MAX;

/// How a cluster replicates its keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum ReplicationMode {
    /// Any replica coordinates a request and waits for a quorum, as in Dynamo and Cassandra.
    #[default]
    Leaderless,
    /// Each partition is a Raft group, as in TiKV. DynamoDB has the same design with Multi-Paxos.
    Raft,
    /// Each partition has a primary that replicates asynchronously, as in Redis Cluster.
    Primary,
}

impl ReplicationMode {
    /// The modes, as they are spelled in scripts.
    pub const NAMED: &'static [(&'static str, Self)] = &[
        ("leaderless", Self::Leaderless),
        ("raft", Self::Raft),
        ("primary", Self::Primary),
    ];

    /// Returns whether each partition has a leader.
    #[must_use]
    pub fn has_leaders(self) -> bool {
        self != Self::Leaderless
    }
}

impl fmt::Display for ReplicationMode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let named = Self::NAMED.iter().find(|(_, mode)| mode == self);
        f.pad(named.map_or("", |(name, _)| name))
    }
}

/// The replication mode, the regions and the settings of each mode that [`Settings`](super::Settings) lacks. Start from
/// [`LeaderSettings::of`] and set the fields that you need.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeaderSettings {
    /// The replication mode.
    pub mode: ReplicationMode,
    /// The regions that the cluster is spread over. The fields below have no effect in leaderless mode.
    pub regions: RegionSettings,
    /// The number of partitions that the cluster starts with.
    pub partitions: u32,
    /// The interval between heartbeats.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a replica starts an election.
    pub election: Duration,
    /// Whether a Raft candidate first checks that it could win, before it raises its term.
    pub pre_vote: bool,
    /// Whether a Raft leader steps down when it loses contact with a majority.
    pub check_quorum: bool,
    /// Whether a Raft leader that holds a lease serves reads without a round trip. This is safe only while every clock's
    /// rate is within [`CLOCK_DRIFT_PERCENT_MAX`](kvorum_replication::raft::CLOCK_DRIFT_PERCENT_MAX) percent of real time.
    pub lease_reads: bool,
    /// The number of replicas that a primary waits for before it acknowledges a write, as with Redis's `WAIT`.
    pub wait: usize,
    /// The number of connected replicas below which a primary rejects writes, as with Redis's `min-replicas-to-write`.
    pub min_replicas: usize,
    /// The number of applied entries that a replica keeps when it compacts its log. A follower that is further behind
    /// needs a snapshot.
    pub backlog: u64,
    /// The size in bytes above which a Raft partition splits. 0 means never.
    pub split_bytes: u64,
    /// The number of requests per second above which a Raft partition splits. 0 means never.
    pub split_rate: u64,
}

impl LeaderSettings {
    /// Returns the default settings for `mode`.
    #[must_use]
    pub const fn of(mode: ReplicationMode) -> Self {
        Self {
            mode,
            regions: RegionSettings::SINGLE,
            partitions: 4,
            heartbeat: Duration::from_millis(100),
            election: Duration::from_millis(500),
            pre_vote: true,
            check_quorum: true,
            lease_reads: false,
            wait: 0,
            min_replicas: 0,
            backlog: 1_000,
            split_bytes: 64 << 20,
            split_rate: 0,
        }
    }
}

impl Default for LeaderSettings {
    fn default() -> Self {
        Self::of(ReplicationMode::default())
    }
}

/// A point in the hash space. A partition is identified by the first point of its range, which never changes, so a
/// split needs no coordination to name the new partition.
///
/// The initial partitions are displayed as `p1`, `p2` and so on. The partitions that split off `p2` are `p2.1`, `p2.2`
/// and so on, and the first one that splits off `p2.1` is `p2.1.1`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartitionId {
    /// The initial partition that contains the point, counted from 0.
    pub root: u16,
    /// The point's position within that initial partition.
    pub offset: u16,
}

impl PartitionId {
    /// Returns the point of a table-prefixed key in a cluster that started with `partitions` partitions.
    #[must_use]
    pub fn of_key(key: &[u8], partitions: u32) -> Self {
        if let [PARTITION_CALLS, a, b, c, d, ..] = *key {
            let (root, offset) = (u16::from_be_bytes([a, b]), u16::from_be_bytes([c, d]));
            return Self { root, offset };
        }
        let hash = hash64(client_key(key));
        Self {
            root: (((hash >> 32) * u64::from(partitions)) >> 32) as u16,
            offset: hash as u16,
        }
    }

    /// Returns the ids of the initial partitions.
    pub fn initial(partitions: u32) -> impl Iterator<Item = Self> {
        (0..partitions).map(|root| Self {
            root: root as u16,
            offset: 0,
        })
    }

    pub(crate) fn to_bytes(self) -> [u8; 4] {
        (u32::from(self.root) << 16 | u32::from(self.offset)).to_be_bytes()
    }
}

impl fmt::Display for PartitionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{}", u32::from(self.root) + 1)?;
        let mut offset = u32::from(self.offset) << 16;
        while offset != 0 {
            let splits = offset.leading_zeros() + 1;
            write!(f, ".{splits}")?;
            offset <<= splits;
        }
        Ok(())
    }
}

/// The hash range that a partition currently covers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PartitionRange {
    /// The partition, which is also the first point of the range.
    pub id: PartitionId,
    /// The number of times that an initial partition was halved to produce this range.
    pub depth: u8,
}

impl PartitionRange {
    /// Returns the first offset after the range. That is 65,536 at the end of an initial partition.
    fn end_offset(self) -> u32 {
        u32::from(self.id.offset) + (1 << 16 >> self.depth.min(16))
    }

    /// Returns whether the range contains `point`.
    #[must_use]
    pub fn covers(self, point: PartitionId) -> bool {
        point.root == self.id.root
            && (u32::from(self.id.offset)..self.end_offset()).contains(&u32::from(point.offset))
    }

    /// Returns the next partition within the same initial partition, if there is one.
    #[must_use]
    pub fn next(self) -> Option<PartitionId> {
        let offset = u16::try_from(self.end_offset()).ok()?;
        Some(PartitionId { offset, ..self.id })
    }

    /// Returns the lower half, which keeps the partition's id, and the upper half. Returns `None` if the range has been
    /// halved [`SPLIT_DEPTH_MAX`] times.
    #[must_use]
    pub fn halves(self) -> Option<(Self, Self)> {
        let depth = self.depth.checked_add(1)?;
        let lower = Self { depth, ..self };
        let id = lower.next().filter(|_| depth <= SPLIT_DEPTH_MAX)?;
        Some((lower, Self { id, depth }))
    }
}

/// An operator's command about partitions. Only a partition's leader acts on a split or a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PartitionCommand {
    /// Splits this range in half, unless it has already been split.
    Split(PartitionRange),
    /// Hands leadership of the partition to the replica on this node.
    Transfer(PartitionId, crate::NodeId),
    /// Allows primaries only in this region, in epochs above the given one. The number must be at least the highest epoch
    /// so far, so that a new primary outranks every primary of the previous region. A node forgets this when it restarts.
    Activate(RegionId, u64),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn halves_cover_their_parent_and_have_distinct_names() {
        let whole = PartitionRange {
            id: PartitionId { root: 1, offset: 0 },
            depth: 0,
        };
        let (lower, upper) = whole.halves().unwrap();
        let (second, nested) = (lower.halves().unwrap().1, upper.halves().unwrap().1);
        let names = [lower, upper, second, nested].map(|range| range.id.to_string());
        assert_eq!(names, ["p2", "p2.1", "p2.2", "p2.1.1"]);
        for offset in [0, 0x7fff, 0x8000, 0xffff] {
            let point = PartitionId { root: 1, offset };
            assert!(whole.covers(point));
            assert_ne!(lower.covers(point), upper.covers(point));
        }
        assert_eq!((lower.next(), upper.next()), (Some(upper.id), None));
        let splits = core::iter::successors(Some(whole), |range| Some(range.halves()?.1));
        assert_eq!(splits.count(), usize::from(SPLIT_DEPTH_MAX) + 1);
    }
}
