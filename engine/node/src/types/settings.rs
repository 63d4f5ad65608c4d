//! Node settings, which are identical on all nodes of a cluster.

use core::time::Duration;
use std::sync::Arc;

use super::level::Level;
use super::switches::StoreSwitches;
use super::table::Tables;
use crate::base::mutant::Mutant;

/// Whether write quorums are strict or sloppy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Quorum {
    /// Only the key's replicas count toward a quorum.
    #[default]
    Strict,
    /// If replicas are unreachable, the next nodes in the preference list store hints for them and count toward the
    /// quorum (Dynamo 2007, section 4.6). Writes succeed more often, but reads may miss them.
    Sloppy,
}

/// The read repair mode, which determines how a read handles stale replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReadRepair {
    /// Reads don't repair stale replicas.
    Off,
    /// The coordinator responds to the client and repairs stale replicas in the background.
    #[default]
    Async,
    /// The coordinator responds only once the repair is durable on the stale replicas. If R > N / 2, reads are then
    /// monotonic: no later read misses a value that an earlier read returned.
    Blocking,
}

/// Whether a read requests digests or full cells from the replicas after the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Reads {
    /// Request a digest, and fetch the full cell only on a mismatch.
    #[default]
    Digests,
    /// Request the full cell from every replica.
    Whole,
}

/// When a read that is waiting for a slow replica sends a hedged request to another replica (Dean and Barroso 2013,
/// "The Tail at Scale").
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Hedge {
    /// Reads never send hedged requests.
    Off,
    /// Hedge after the 99th percentile of recent reply latencies.
    #[default]
    Percentile99,
    /// Hedge after a fixed delay.
    After(Duration),
}

/// Whether hinted handoff is enabled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Hints {
    /// No hints are stored for replicas that miss a write.
    Off,
    /// Writes that a replica misses are stored as hints until the replica is reachable again.
    #[default]
    On,
}

/// The policy for purging tombstones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purge {
    /// Tombstones are never purged.
    Off,
    /// A tombstone is purged once it is older than the grace period and every node has confirmed that no older version
    /// remains (see [`purge`](crate::node::purge)).
    #[default]
    Safe,
    /// Each node purges a tombstone once it is older than the grace period by the local clock, without asking other
    /// nodes. A replica that was down for longer resurrects the deleted value, which is the risk of Cassandra's
    /// `gc_grace_seconds`.
    Grace,
}

/// The configuration of a node, which is identical on all nodes of a cluster.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The tables at startup. More can be added later with [`AdminCommand::Tables`](crate::node::AdminCommand::Tables).
    pub tables: Arc<Tables>,
    /// Whether write quorums are strict or sloppy.
    pub quorum: Quorum,
    /// Whether fallback nodes also count toward a sloppy quorum's reads, as in Dynamo and Riak.
    pub sloppy_reads: bool,
    /// Whether a request is rejected at once if the failure detector says that too few of its replicas are up.
    pub fails_fast: bool,
    /// The read repair mode: off, asynchronous or blocking.
    pub read_repair: ReadRepair,
    /// Whether a read requests digests or full cells from the replicas after the first.
    pub reads: Reads,
    /// When a slow read sends a hedged request to another replica.
    pub hedge: Hedge,
    /// Whether hinted handoff is enabled.
    pub hints: Hints,
    /// How long a replica can be down and still get new hints.
    pub hint_window: Duration,
    /// Whether the hint window starts with a replica's outage, as in Cassandra, and not with each hint.
    pub hints_from_outage: bool,
    /// The maximum rate at which a node replays hints, in bytes per second. 0 means unlimited.
    pub hint_rate: u64,
    /// The interval between anti-entropy exchanges. Zero disables periodic repair.
    pub repair_every: Duration,
    /// The maximum rate at which a node sends cells for repair, in bytes per second. 0 means unlimited.
    pub repair_rate: u64,
    /// The policy for purging tombstones.
    pub purge: Purge,
    /// The interval between scans for purgeable tombstones.
    pub purge_every: Duration,
    /// The grace period: the minimum age of a tombstone before it can be purged.
    pub grace: Duration,
    /// The maximum number of requests per second that a node admits. 0 means unlimited.
    pub admit_rate: u64,
    /// The number of requests that a node admits in a burst before `admit_rate` applies.
    pub admit_burst: u64,
    /// The parts that a simulated store has.
    pub switches: StoreSwitches,
    /// The injected bug to enable, for tests only.
    pub mutant: Option<Mutant>,
}

impl Settings {
    /// Returns whether fallback nodes accept writes for unreachable replicas. This requires both sloppy quorums and
    /// hinted handoff.
    #[must_use]
    pub fn uses_fallback_nodes(&self) -> bool {
        self.quorum == Quorum::Sloppy && self.hints == Hints::On
    }

    /// Returns whether a fallback node keeps its hints until it has delivered them (Dynamo 2007, section 4.6). They count
    /// toward W, so they may be a write's only copies. If tombstones are purged by age, they must expire nevertheless,
    /// or a late delivery could bring back a deleted key.
    #[must_use]
    pub fn keeps_fallback_copies(&self) -> bool {
        self.uses_fallback_nodes() && self.hints_from_outage && self.purge != Purge::Grace
    }

    /// Returns the age at which a stored hint expires, unless [a fallback node keeps it](Self::keeps_fallback_copies).
    ///
    /// If the hint window starts with the outage, a hint outlives it, and expires with the tombstone grace period. An
    /// older hint could bring back a key whose tombstone was purged by age. The safe purge waits for all hints, so a
    /// short grace period is then no reason to drop a hint within the window.
    #[must_use]
    pub fn hint_lifetime(&self) -> Duration {
        match (self.hints_from_outage, self.purge) {
            (false, _) => self.hint_window,
            (true, Purge::Grace) => self.grace,
            (true, Purge::Safe | Purge::Off) => self.grace.max(self.hint_window),
        }
    }

    /// Returns whether hints alone can satisfy a write at consistency level `level`.
    #[must_use]
    pub fn hints_satisfy_level(&self, level: Level) -> bool {
        self.uses_fallback_nodes() || self.hints == Hints::On && level == Level::Any
    }

    /// Returns whether the injected bug `mutant` is enabled.
    #[must_use]
    pub fn has(&self, mutant: Mutant) -> bool {
        self.mutant == Some(mutant)
    }
}

/// How long a node waits for a replica to agree to coordinate a write before it asks the next replica. A sloppy quorum
/// also waits this long for a replica or a fallback node before it uses the next fallback node.
pub const FORWARD_TIMEOUT: Duration = Duration::from_millis(40);
