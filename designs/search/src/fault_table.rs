//! The fault model: every kind of fault, and the claims that have to survive it. The sweep, the random runs, waivers and
//! the manual all use this table.

use kvorum_design::ClaimScope::{self, Always, Healthy, Outages};
use kvorum_design::SystemGuarantee;

/// The name for slow replication and slow links together.
const LAG: &str = "lag";

macro_rules! fault_table {
    ($($kind:ident, $id:literal, $scope:ident, $group:literal, $description:literal;)*) => {
        /// A kind of fault. A run is named after the last of its kinds in this order.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum FaultClass {
            $(#[doc = $description] $kind),*
        }

        pub const FAULT_TABLE: &[FaultRow] =
            &[$(FaultRow { kind: FaultClass::$kind, id: $id, scope: $scope, group: $group, description: $description }),*];
    };
}

pub struct FaultRow {
    pub kind: FaultClass,
    /// The name by which a scenario or a challenge waives the fault.
    pub id: &'static str,
    /// The narrowest scope that includes the fault.
    pub scope: ClaimScope,
    /// The fault's name in a summary of what was tried.
    pub group: &'static str,
    pub description: &'static str,
}

fault_table! {
    Quiet, "quiet", Healthy, "concurrent requests", "Nothing fails, but requests overlap and caches evict the key.";
    Delay, "delay", Healthy, "delays", "Messages between boxes are delayed, by at most 700 ms in all.";
    SlowReplication, "slow-replication", Healthy, "delays", "The replicas that a write doesn't wait for get it after 60 ms, or only after a failover if the primary crashes.";
    SlowLinks, "slow-links", Healthy, "delays", "Messages between some of a store's nodes take 60 ms, or long enough to hold up a failover.";
    Loss, "loss", Always, "lost messages", "A request or its reply is lost.";
    Late, "duplicate", Always, "late messages", "A write arrives up to 3 seconds after its sender has given up or retried.";
    Pause, "pause", Always, "pauses", "A worker or a lock's holder pauses until it has been replaced, for at most an hour.";
    Crash, "crash", Outages, "crashes", "A server crashes in the middle of a request, and restarts.";
    NodeReturns, "node-returns", Outages, "crashes", "A node returns before the failover, or serves reads before it has caught up.";
    Node, "node", Outages, "crashes", "One server is down.";
    Zone, "zone", Outages, "zone outages", "One zone is down.";
    Arrow, "arrow", Always, "network partitions", "The link between two boxes fails.";
    Divide, "divide", Always, "network partitions", "A network partition divides a store's nodes, while callers reach both sides.";
    Cut, "cut", Always, "network partitions", "A network partition isolates one zone and its users.";
    LongOutage, "two-weeks", Always, "crashes", "A store node is unreachable past the hint window, and until its hints have expired, unless fallback nodes keep them. For durability, a script runs this if a setting such as `purge` could matter.";
    Clock, "clock", Always, "clock skew", "The clock of one store node is 30 seconds ahead.";
    Power, "power", Always, "a power failure", "Every machine loses power, and restarts.";
    DiskLoss, "disk-loss", Always, "lost disks", "One server loses its disk.";
    ZoneDestroyed, "zone-destroyed", Always, "lost disks", "One zone is destroyed, with its disks.";
    IsolatedZoneDestroyed, "isolated-zone-destroyed", Always, "lost disks", "One zone is destroyed along with a network partition or another outage.";
    RegionCut, "region-cut", Always, "region failures", "A network partition isolates one region and its users.";
    RegionLoss, "region-loss", Always, "region failures", "One of several regions goes down. For a claim that covers lost disks, it is destroyed.";
}

impl FaultClass {
    #[must_use]
    pub fn row(self) -> &'static FaultRow {
        &FAULT_TABLE[self as usize]
    }

    /// Finds a fault by its ID, or by the name of a shared fault script that injects it.
    #[must_use]
    pub fn named(id: &str) -> Option<Self> {
        match id {
            "leader-crash" => Some(Self::Node),
            "leader-cut" | "leader-lag" | "split-brain" => Some(Self::Divide),
            "clock-cut" => Some(Self::Clock),
            LAG => Some(Self::SlowLinks),
            _ => FAULT_TABLE.iter().find(|it| it.id == id).map(|it| it.kind),
        }
    }

    /// Returns every fault that a name in a list of waivers stands for.
    pub fn all_named(id: &str) -> impl Iterator<Item = Self> + use<> {
        let second = (id == LAG).then_some(Self::SlowReplication);
        second.into_iter().chain(Self::named(id))
    }

    /// Returns whether a guarantee has to survive this fault, unless the claim has a narrower scope.
    #[must_use]
    pub fn threatens(self, guarantee: SystemGuarantee) -> bool {
        use FaultClass::*;
        use SystemGuarantee::*;
        match (guarantee, self) {
            (_, Quiet) => true,
            (_, LongOutage) => matches!(guarantee, Durable | StaysDeleted),
            (Available(_), _) => matches!(self, Node | Zone | Cut | RegionCut | RegionLoss),
            (MinorityRejects, _) => matches!(self, Cut | RegionCut),
            (Limited(_), _) => matches!(
                self,
                Node | Zone | Arrow | Divide | Cut | Power | RegionCut | RegionLoss
            ),
            // A write that a fault holds up starts its TTL later, so only a healthy system can promise a deadline.
            (Expires(_), _) => false,
            // These are measured in a script or in the load run.
            (Retained(_) | Latency(_) | EvenLoad(_) | FewVersions(_) | Store(_), _) => false,
            (Durable | AtLeastOnce | ExactlyOnce | StaysDeleted | OneWinner | Service(_), _) => {
                true
            }
            _ => !matches!(self, DiskLoss | ZoneDestroyed | IsolatedZoneDestroyed),
        }
    }
}
