//! Places the replicas on nodes, and merges the machines that have the same load into pools.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_estimator::{Catalog, Hardware, HardwareRole};

use crate::design::DesignError;
use crate::event::{EventTarget, LoadEvent};
use crate::pool::{Location, MachinePool, ServiceTimes};
use crate::result::MachineTier;
use crate::settings::{Parameters, RegionLayout, Replication};

/// How long a lookup waits for a busy cache node before it counts as a miss, in seconds.
const CACHE_QUEUE_SECONDS: f64 = 0.02;
/// With at least this many partitions per node, the partitions count as evenly spread.
const EVEN_PARTITIONS_PER_NODE: usize = 4;

/// The number of replicas that are placed at random when events name several nodes.
const SHUFFLED_REPLICAS_MAX: usize = 20_000;

/// The keys whose replicas are in the same pools.
#[derive(Clone, Debug)]
pub(crate) struct KeyGroup {
    /// Whether this is the most popular key, or a part of it.
    pub(crate) is_hot: bool,
    /// This group's fraction of the requests for the most popular key, or of those for all other keys.
    pub(crate) fraction: f64,
    /// The pool of each replica, starting with the leader.
    pub(crate) replicas: Vec<usize>,
}

#[derive(Debug)]
pub(crate) struct Fleet<'a> {
    pub(crate) pools: Vec<MachinePool>,
    /// The key groups that each region's requests go to. An index means the same keys in every region.
    pub(crate) groups: Vec<Vec<KeyGroup>>,
    /// The hardware of each [`MachineTier`].
    pub(crate) hardware: [&'a Hardware; 3],
    /// The largest fraction of the keys that one node stores. It exceeds the average if there are few partitions, or if the
    /// zones differ in size.
    pub(crate) fullest_node_fraction: f64,
}

/// Everything that can make one machine's load differ from that of another in the same zone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct MachineDuties {
    named: Option<usize>,
    /// The number of partitions that the machine leads and follows, if they aren't evenly spread.
    partitions: [usize; 2],
    /// The number of parts of the most popular key that the machine leads and follows.
    hot_parts: [usize; 2],
}

impl<'a> Fleet<'a> {
    pub(crate) fn new(
        p: &Parameters,
        events: &[LoadEvent],
        catalog: &'a Catalog,
    ) -> Result<Self, DesignError> {
        let find = |setting, name: &str, role| match name {
            "default" => Ok(catalog.default_hardware(role)),
            _ => catalog
                .find_hardware(name)
                .map_err(|message| DesignError::new(setting, message)),
        };
        let hardware = [
            find(
                "coordinator.hardware",
                &p.coordinator_hardware,
                HardwareRole::App,
            )?,
            find("cache.hardware", &p.cache_hardware, HardwareRole::Cache)?,
            find("store.hardware", &p.store_hardware, HardwareRole::Store)?,
        ];
        let mut fleet = Self {
            pools: Vec::new(),
            groups: Vec::new(),
            hardware,
            fullest_node_fraction: 0.0,
        };
        for region in 0..p.regions {
            let locate = |index| Location {
                region,
                zone: index % p.zones,
            };
            let coordinators = (0..p.coordinators).map(|index| {
                (
                    locate(index),
                    MachineDuties {
                        named: (index == 0).then_some(0),
                        ..MachineDuties::default()
                    },
                )
            });
            fleet.add_machines(p, MachineTier::Coordinator, coordinators.collect());
            let caches = (0..p.cache_nodes).map(|index| {
                let hot_parts = [usize::from(index < p.hot_copies), 0];
                (
                    locate(index),
                    MachineDuties {
                        hot_parts,
                        ..MachineDuties::default()
                    },
                )
            });
            fleet.add_machines(p, MachineTier::Cache, caches.collect());
            let groups = match (p.layout, region) {
                (RegionLayout::Consensus, 0) => fleet.add_cluster(p, events, 0, p.regions),
                (RegionLayout::Consensus, _) => fleet.groups[0].clone(),
                _ => fleet.add_cluster(p, events, region, 1),
            };
            fleet.groups.push(groups);
        }
        Ok(fleet)
    }

    /// Returns the indexes of one tier's pools in a region.
    pub(crate) fn find_pools(&self, tier: MachineTier, region: usize) -> Vec<usize> {
        let matches = |pool: &MachinePool| pool.tier == tier && pool.location.region == region;
        (0..self.pools.len())
            .filter(|index| matches(&self.pools[*index]))
            .collect()
    }

    /// Adds machines, and returns the pool of each.
    fn add_machines(
        &mut self,
        p: &Parameters,
        tier: MachineTier,
        machines: Vec<(Location, MachineDuties)>,
    ) -> Vec<usize> {
        let queue_limit = [p.coordinator_queue, CACHE_QUEUE_SECONDS, p.store_queue][tier as usize];
        let times = ServiceTimes::new(
            self.hardware[tier as usize],
            tier,
            p.value_bytes,
            queue_limit,
        );
        let mut indexes = BTreeMap::new();
        let add = |(location, duties): (Location, MachineDuties)| {
            let index = *indexes
                .entry((location, duties))
                .or_insert(self.pools.len());
            if index == self.pools.len() {
                let mut pool = MachinePool::new(tier, location, &times);
                pool.has_hot_key = duties.hot_parts != [0, 0];
                pool.named = duties.named.map(|node| match tier {
                    MachineTier::Store => EventTarget::Node(node),
                    _ => EventTarget::Coordinator,
                });
                self.pools.push(pool);
            }
            self.pools[index].machines += 1.0;
            index
        };
        machines.into_iter().map(add).collect()
    }

    /// Adds a cluster that spans `regions` regions. Nodes go to the regions in turn, and then to the zones.
    fn add_cluster(
        &mut self,
        p: &Parameters,
        events: &[LoadEvent],
        first_region: usize,
        regions: usize,
    ) -> Vec<KeyGroup> {
        let grid = NodeGrid {
            nodes: p.nodes * regions,
            zones: p.zones.min(p.nodes) * regions,
            replication: p.replication,
        };
        let locate = |node: usize| Location {
            region: first_region + node % regions,
            zone: node / regions % p.zones,
        };
        let mut machines: Vec<_> = (0..grid.nodes)
            .map(|node| (locate(node), MachineDuties::default()))
            .collect();
        for event in events {
            if let EventTarget::Node(node) = event.target {
                machines[node * regions].1.named = Some(node);
            }
        }
        let partitions = if p.architecture == Replication::Leaderless {
            usize::MAX
        } else {
            p.partitions
        };
        let is_even = partitions >= EVEN_PARTITIONS_PER_NODE * grid.nodes;
        let named = machines
            .iter()
            .filter(|(_, duties)| duties.named.is_some())
            .count();
        let ordinary = match is_even {
            true if named > 1 => grid.spread_keys_randomly(),
            // The offsets separate the hot key's nodes. A failed node's load then spreads over a whole pool, as it does with
            // virtual nodes.
            true => grid.spread_keys_evenly(&|zone, row| row + zone),
            false => grid.place_partitions(partitions),
        };
        let mut stored = vec![0.0; grid.nodes];
        for (fraction, nodes) in &ordinary {
            nodes.iter().for_each(|node| stored[*node] += fraction);
        }
        self.fullest_node_fraction = stored.into_iter().fold(0.0, f64::max);
        let hot = grid.place_partitions(p.hot_split.min(partitions));
        let placements = || {
            ordinary
                .iter()
                .map(|it| (false, it))
                .chain(hot.iter().map(|it| (true, it)))
        };
        for (is_hot, (_, nodes)) in placements().filter(|(is_hot, _)| *is_hot || !is_even) {
            for (position, node) in nodes.iter().enumerate() {
                let duties = &mut machines[*node].1;
                let counts = if is_hot {
                    &mut duties.hot_parts
                } else {
                    &mut duties.partitions
                };
                counts[position.min(1)] += 1;
            }
        }
        let pools = self.add_machines(p, MachineTier::Store, machines);
        let mut groups: BTreeMap<(bool, Vec<usize>), f64> = BTreeMap::new();
        for (is_hot, (fraction, nodes)) in placements() {
            *groups
                .entry((is_hot, nodes.iter().map(|node| pools[*node]).collect()))
                .or_default() += fraction;
        }
        groups
            .into_iter()
            .map(|((is_hot, replicas), fraction)| KeyGroup {
                is_hot,
                fraction,
                replicas,
            })
            .collect()
    }
}

/// A cluster's nodes, with one column per zone. Node `i` is in column `i % zones` and row `i / zones`.
struct NodeGrid {
    nodes: usize,
    zones: usize,
    replication: usize,
}

/// Fractions of the keys, each with the nodes that store it.
type KeyPlacements = Vec<(f64, Vec<usize>)>;

impl NodeGrid {
    fn node_count_in_zone(&self, zone: usize) -> usize {
        (self.nodes - zone).div_ceil(self.zones)
    }

    /// Chooses a node in each zone in turn. `row` gets the zone, and the number of replicas that it already has.
    fn choose_replicas(
        &self,
        first_zone: usize,
        mut row: impl FnMut(usize, usize) -> usize,
    ) -> Vec<usize> {
        let visits = (0..).map(|visit| ((first_zone + visit) % self.zones, visit / self.zones));
        let visits = visits
            .filter(|(zone, earlier)| *earlier < self.node_count_in_zone(*zone))
            .take(self.replication);
        visits
            .map(|(zone, earlier)| {
                row(zone, earlier) % self.node_count_in_zone(zone) * self.zones + zone
            })
            .collect()
    }

    /// Gives each partition the next unused nodes, and makes the one that leads the fewest partitions its leader.
    fn place_partitions(&self, count: usize) -> KeyPlacements {
        let (mut used, mut led) = (vec![0; self.zones], vec![0_usize; self.nodes]);
        let place = |partition: usize| {
            let mut nodes = self.choose_replicas(partition * self.replication, |zone, _| {
                used[zone] += 1;
                used[zone] - 1
            });
            nodes.rotate_left(partition % self.replication);
            let leader = (0..nodes.len()).min_by_key(|position| led[nodes[*position]]);
            nodes.swap(0, leader.unwrap_or(0));
            led[nodes[0]] += 1;
            (1.0 / count as f64, nodes)
        };
        (0..count).map(place).collect()
    }

    /// Combines many even layouts, so that any two nodes share some keys. That matters only if both can fail.
    fn spread_keys_randomly(&self) -> KeyPlacements {
        let layouts = SHUFFLED_REPLICAS_MAX.div_ceil(self.nodes * self.replication);
        let (mut placements, mut rng) = (Vec::new(), Rng::from_seed(0));
        let mut orders: Vec<Vec<usize>> = (0..self.zones)
            .map(|zone| (0..self.node_count_in_zone(zone)).collect())
            .collect();
        for _ in 0..layouts {
            for order in &mut orders {
                (1..order.len()).for_each(|row| order.swap(row, rng.index(row + 1)));
            }
            let layout = self
                .spread_keys_evenly(&|zone, row| orders[zone][row % self.node_count_in_zone(zone)]);
            placements.extend(
                layout
                    .into_iter()
                    .map(|(fraction, nodes)| (fraction / layouts as f64, nodes)),
            );
        }
        placements
    }

    /// Divides the keys evenly among the nodes of each zone. `permute` reorders a zone's rows.
    fn spread_keys_evenly(&self, permute: &dyn Fn(usize, usize) -> usize) -> KeyPlacements {
        // Zones have one of two sizes, so every node's range is a whole number of these slices.
        let (most, fewest) = (
            self.node_count_in_zone(0),
            self.node_count_in_zone(self.zones - 1),
        );
        let slices = most * fewest;
        let per_zone = self.replication.div_ceil(self.zones);
        let (mut placements, mut start) = (Vec::new(), 0_usize);
        while start < slices {
            let end = (start + 1)
                .next_multiple_of(most)
                .min((start + 1).next_multiple_of(fewest));
            for first_zone in 0..self.zones {
                let nodes = self.choose_replicas(first_zone, |zone, earlier| {
                    permute(
                        zone,
                        start / (slices / self.node_count_in_zone(zone))
                            + earlier * (fewest / per_zone).max(1),
                    )
                });
                let leads = self.node_count_in_zone(first_zone) as f64 / self.nodes as f64;
                placements.push((leads * (end - start) as f64 / slices as f64, nodes));
            }
            start = end;
        }
        placements
    }
}
