//! Builds the key placement, the nodes' settings and the simulator's settings from a [`ClusterConfig`].

use std::sync::Arc;

use kvorum_node::internal::{EvenZones, ZoneBlindPlacement};

use super::policy::Conflict;
use super::settings::ClusterConfig;
use crate::base::stop::Stop;
use crate::node::level::Need;
use crate::node::{Level, Settings, Tables};
use crate::ring::{
    Jump, Member, Modulo, PARTITIONS_USUAL, Partitions, Placement, RegionalPlacement, Rendezvous,
    Ring, Slots,
};
use crate::sim::{NetworkConfig, WorldConfig};
use crate::{NodeId, Result, Zone};

/// Which algorithm places keys on nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlacementKind {
    /// A hash ring with random tokens.
    #[default]
    Ring,
    /// A hash ring whose tokens are chosen to give every node an equal part of the keys.
    Allocated,
    /// A fixed set of 1,024 equally sized partitions.
    Partitions,
    /// 16,384 hash slots, with hash tags.
    Slots,
    /// The hash of the key, modulo the number of nodes.
    Modulo,
    /// Rendezvous hashing, also called highest random weight (HRW) hashing.
    Rendezvous,
    /// Jump consistent hash.
    Jump,
}

impl PlacementKind {
    /// Every placement algorithm, paired with its name in scripts.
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

impl ClusterConfig {
    /// Lowers the replication factor to the number of nodes. Call it only if the user didn't choose that factor.
    pub fn fit_default_replication(&mut self) {
        self.replication = self.replication.min(self.nodes as usize);
    }

    /// Returns the cluster's initial members, with zones assigned round-robin. Every region has at least one zone.
    #[must_use]
    pub fn members(&self) -> Vec<Member> {
        self.members_after(0)
    }

    fn members_after(&self, node_offset: u32) -> Vec<Member> {
        let zones = self.zones.max(self.leaders.regions.count).max(1);
        let member = |node: u32| Member {
            node: NodeId(node),
            zone: Zone((node - 1) % zones + 1),
            weight: 1,
        };
        (node_offset + 1..=node_offset + self.nodes)
            .map(member)
            .collect()
    }

    /// Builds a key placement for `members` with the algorithm `kind`, as if the members had joined in ID order.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if the members or the token count are invalid.
    pub fn place(&self, kind: PlacementKind, members: Vec<Member>) -> Result<Arc<dyn Placement>> {
        let place = |members| self.place_across_zones(kind, members);
        match self.switches.is_zone_aware {
            true => place(members),
            false => Ok(Arc::new(ZoneBlindPlacement::new(members, place)?)),
        }
    }

    fn place_across_zones(
        &self,
        kind: PlacementKind,
        members: Vec<Member>,
    ) -> Result<Arc<dyn Placement>> {
        fn share(placement: impl EvenZones + 'static, is_even: bool) -> Arc<dyn Placement> {
            Arc::new(placement.with_even_zones(is_even))
        }
        let (copies, is_even) = (self.replication, self.even_zones);
        Ok(match kind {
            PlacementKind::Ring => share(Ring::new(members, self.tokens, self.seed)?, is_even),
            PlacementKind::Allocated => share(
                Ring::allocated(members, self.tokens, copies, self.seed)?,
                is_even,
            ),
            PlacementKind::Partitions => {
                share(Partitions::new(members, PARTITIONS_USUAL, copies)?, is_even)
            }
            PlacementKind::Slots => share(Slots::new(members, copies)?, is_even),
            PlacementKind::Modulo => share(Modulo::new(members)?, is_even),
            PlacementKind::Rendezvous => share(Rendezvous::new(members)?, is_even),
            PlacementKind::Jump => share(Jump::new(members)?, is_even),
        })
    }

    /// Returns how the default table resolves conflicts. A leader orders all writes, so every key is then a register.
    pub(super) fn default_conflict_policy(&self) -> Conflict {
        match self.leaders.mode.has_leaders() {
            true => Conflict::Cas,
            false => self.conflict,
        }
    }

    /// Returns the subset of this configuration that is passed to each node.
    #[must_use]
    pub fn settings(&self) -> Settings {
        let table = self
            .default_conflict_policy()
            .to_table("", self.replication, self.ttl);
        let tables = Tables::new(table).with_default_levels(self.read, self.write);
        self.node_settings(Arc::new(
            tables.with_leader_settings(self.leaders, self.seed),
        ))
    }

    pub(super) fn initial_placement(&self, node_offset: u32) -> Result<Arc<dyn Placement>> {
        let regions = self.leaders.regions;
        if !regions.is_multi_region() {
            return self.place(self.placement, self.members_after(node_offset));
        }
        let in_region = |region| {
            let mut members = self.members_after(node_offset);
            members.retain(|member| regions.region_of(member.node) == region);
            let replication = regions
                .replica_count_in_region(region, self.replication)
                .max(1);
            Self {
                replication,
                ..self.clone()
            }
            .place(self.placement, members)
        };
        let placements = regions
            .all_regions()
            .map(in_region)
            .collect::<Result<_>>()?;
        Ok(Arc::new(RegionalPlacement::new(placements)?))
    }

    pub(super) fn to_world_config(&self) -> Result<WorldConfig> {
        self.check()?;
        Ok(WorldConfig {
            placement: self.initial_placement(0)?,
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

/// Returns the minimum number of replicas that a consistency level waits for, assuming that all `replication` replicas
/// are in one zone.
#[must_use]
pub fn owners_needed(level: Level, replication: usize) -> usize {
    let owners: Vec<NodeId> = (1..=replication as u32).map(NodeId).collect();
    Need::of(level, &owners, |_| Zone(1), Zone(1)).map_or(0, |need| need.count())
}
