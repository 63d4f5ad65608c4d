//! A cluster's settings, and what they must satisfy.

use core::time::Duration;
use std::sync::Arc;

use super::policy::Conflict;
use crate::base::mutant::Mutant;
use crate::base::stop::Stop;
use crate::membership::Health;
use crate::node::level::Need;
use crate::node::{Hedge, Hints, Level, Purge, Quorum, ReadRepair, Reads, Settings, Tables};
use crate::ring::{
    Jump, Member, Modulo, PARTITIONS_USUAL, Partitions, Placement, Rendezvous, Ring, Slots,
};
use crate::sim::{DetectorKind, MEMTABLE_BYTES_USUAL, NetworkConfig, WorldConfig};
use crate::{NodeId, Result, Zone};

/// Which algorithm places keys on nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlacementKind {
    /// A hash ring with random tokens.
    #[default]
    Ring,
    /// A hash ring whose tokens are allocated, so that shares are even.
    Allocated,
    /// 1,024 fixed equal partitions.
    Partitions,
    /// 16,384 hash slots, with hash tags.
    Slots,
    /// Hash modulo the number of nodes.
    Modulo,
    /// Highest random weight.
    Rendezvous,
    /// Jump consistent hash.
    Jump,
}

impl PlacementKind {
    /// Every kind, by the name that scripts use.
    pub const NAMED: &'static [(&'static str, Self)] = &[
        ("ring", Self::Ring),
        ("allocated", Self::Allocated),
        ("partitions", Self::Partitions),
        ("slots", Self::Slots),
        ("modulo", Self::Modulo),
        ("rendezvous", Self::Rendezvous),
        ("jump", Self::Jump),
    ];
}

/// A cluster's settings. What each is called in scripts, and how it is written there, [`SETTINGS`](super::SETTINGS) tells.
#[derive(Clone, Debug, PartialEq)]
pub struct ClusterConfig {
    /// Nodes, `n1` to `nN`.
    pub nodes: u32,
    /// Zones, dealt to the nodes in turn.
    pub zones: u32,
    /// Tokens of a node on the ring.
    pub tokens: u32,
    /// N: copies of each key.
    pub replication: usize,
    /// R: replicas that must answer a read.
    pub read: Level,
    /// W: replicas that must acknowledge a write.
    pub write: Level,
    /// How concurrent writes are kept.
    pub conflict: Conflict,
    /// How long a value lives when its write does not say; none is for ever.
    pub ttl: Option<Duration>,
    /// How keys are placed.
    pub placement: PlacementKind,
    /// Whether stand-ins count towards a write's quorum.
    pub quorum: Quorum,
    /// What a read that finds a stale replica does about it.
    pub readrepair: ReadRepair,
    /// What the second and later replicas of a read are asked for.
    pub reads: Reads,
    /// When a read asks one replica more.
    pub hedge: Hedge,
    /// Whether writes that an owner missed are kept for it.
    pub hints: Hints,
    /// How long a node may be away and still get hints.
    pub hint_window: Duration,
    /// Bytes of hints that one node replays a second; 0 is no bound.
    pub hint_rate: u64,
    /// Pause between two repair exchanges of one node; zero switches repair off.
    pub repair: Duration,
    /// Bytes of cells that one node sends for repair a second; 0 is no bound.
    pub repair_rate: u64,
    /// When tombstones go.
    pub purge: Purge,
    /// Pause between two looks for tombstones that may go.
    pub purge_every: Duration,
    /// How old a tombstone is before it may go.
    pub grace: Duration,
    /// Who says who is alive.
    pub detector: DetectorKind,
    /// The detector's period.
    pub gossip: Duration,
    /// Whether the detector doubts itself before others (Lifeguard).
    pub health: Health,
    /// Bytes that a node's disk keeps in memory before it writes a table, and as many of its tables.
    pub memtable: u64,
    /// Requests that one node admits a second; 0 is no bound.
    pub rate: u64,
    /// Requests that it admits at once before that bound counts.
    pub burst: u64,
    /// A request's time limit.
    pub timeout: Duration,
    /// Message delay, shortest.
    pub delay_min: Duration,
    /// Message delay, longest.
    pub delay_max: Duration,
    /// Share of messages lost, 0.0 to 1.0.
    pub loss: f64,
    /// Share of messages that arrive twice, 0.0 to 1.0.
    pub duplicate: f64,
    /// Share of messages that are held up, so that later ones overtake them, 0.0 to 1.0.
    pub reorder: f64,
    /// Seed of everything left to chance.
    pub seed: u64,
    /// A planted bug, for tests only.
    pub mutant: Option<Mutant>,
}

impl Default for ClusterConfig {
    fn default() -> Self {
        Self {
            nodes: 5,
            zones: 1,
            tokens: 16,
            replication: 3,
            read: Level::Count(2),
            write: Level::Count(2),
            conflict: Conflict::default(),
            ttl: None,
            placement: PlacementKind::default(),
            quorum: Quorum::default(),
            readrepair: ReadRepair::default(),
            reads: Reads::default(),
            hedge: Hedge::default(),
            hints: Hints::default(),
            hint_window: Duration::from_secs(3 * 3_600),
            hint_rate: 1 << 20,
            repair: Duration::from_secs(1),
            repair_rate: 0,
            purge: Purge::default(),
            purge_every: Duration::from_secs(60),
            grace: Duration::from_secs(60),
            detector: DetectorKind::default(),
            gossip: Duration::from_secs(1),
            health: Health::On,
            memtable: MEMTABLE_BYTES_USUAL as u64,
            rate: 0,
            burst: 100,
            timeout: Duration::from_millis(500),
            delay_min: Duration::from_millis(1),
            delay_max: Duration::from_millis(5),
            loss: 0.0,
            duplicate: 0.0,
            reorder: 0.0,
            seed: 0,
            mutant: None,
        }
    }
}

impl ClusterConfig {
    /// The members that these settings describe.
    #[must_use]
    pub fn members(&self) -> Vec<Member> {
        let zones = self.zones.max(1);
        let member = |node: u32| Member {
            node: NodeId(node),
            zone: Zone((node - 1) % zones + 1),
            weight: 1,
        };
        (1..=self.nodes).map(member).collect()
    }

    /// The placement of `members` under these settings, as if they had joined in the order of their ids.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`](crate::Error::InvalidArgument) for members or tokens that make no ring.
    pub fn place(&self, kind: PlacementKind, members: Vec<Member>) -> Result<Arc<dyn Placement>> {
        Ok(match kind {
            PlacementKind::Ring => Arc::new(Ring::new(members, self.tokens, self.seed)?),
            PlacementKind::Allocated => Arc::new(Ring::allocated(
                members,
                self.tokens,
                self.replication,
                self.seed,
            )?),
            PlacementKind::Partitions => Arc::new(Partitions::new(
                members,
                PARTITIONS_USUAL,
                self.replication,
            )?),
            PlacementKind::Slots => Arc::new(Slots::new(members, self.replication)?),
            PlacementKind::Modulo => Arc::new(Modulo::new(members)?),
            PlacementKind::Rendezvous => Arc::new(Rendezvous::new(members)?),
            PlacementKind::Jump => Arc::new(Jump::new(members)?),
        })
    }

    /// What of it each node is told.
    #[must_use]
    pub fn settings(&self) -> Settings {
        Settings {
            tables: Arc::new(
                Tables::new(self.conflict.table("", self.replication, self.ttl))
                    .asked_at(self.read, self.write),
            ),
            quorum: self.quorum,
            read_repair: self.readrepair,
            reads: self.reads,
            hedge: self.hedge,
            hints: self.hints,
            hint_window: self.hint_window,
            hint_rate: self.hint_rate,
            repair_every: self.repair,
            repair_rate: self.repair_rate,
            purge: self.purge,
            purge_every: self.purge_every,
            grace: self.grace,
            admit_rate: self.rate,
            admit_burst: self.burst,
            mutant: self.mutant,
        }
    }

    pub(super) fn world(&self) -> Result<WorldConfig> {
        self.check()?;
        Ok(WorldConfig {
            placement: self.place(self.placement, self.members())?,
            settings: self.settings(),
            detector: self.detector,
            gossip: self.gossip,
            health: self.health,
            network: NetworkConfig {
                duplicate: self.duplicate,
                reorder: self.reorder,
                ..NetworkConfig::uniform(self.delay_min, self.delay_max, self.loss)
            },
            memtable_bytes: self.memtable as usize,
            seed: self.seed,
            stop: Stop::default(),
            parts: None,
        })
    }
}

/// How many owners a level waits for at least, of so many in one zone.
#[must_use]
pub fn owners_needed(level: Level, replication: usize) -> usize {
    let owners: Vec<NodeId> = (1..=replication as u32).map(NodeId).collect();
    Need::of(level, &owners, |_| Zone(1), Zone(1)).map_or(0, |need| need.count())
}
