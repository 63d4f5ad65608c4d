//! Places the replicas on nodes, and merges the machines that have the same load into pools.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_design::{
    BehaviorKind, BoxIndex, DesignGraph, StoreArchitecture, StoreLayout, StoreOptions,
};

use crate::event::{EventTarget, LoadEvent};
use crate::machine::has_machines;
use crate::pool::{Location, MachinePool};

/// The number of arcs that are drawn to find how uneven a ring is.
const RING_ARCS_SAMPLED: usize = 20_000;
/// With at least this many partitions per node, the partitions count as evenly spread.
const EVEN_PARTITIONS_PER_NODE: usize = 4;

/// The number of replicas that are placed at random when events name several nodes.
const SHUFFLED_REPLICAS_MAX: usize = 20_000;

/// A part of the requests for the most popular key, or of those for all other keys. The whole runs from 0 to 1.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KeyRange {
    pub(crate) is_hot: bool,
    pub(crate) start: f64,
    pub(crate) end: f64,
}

impl KeyRange {
    pub(crate) fn all(is_hot: bool) -> Self {
        Self {
            is_hot,
            start: 0.0,
            end: 1.0,
        }
    }

    pub(crate) fn position(&self, fraction: f64) -> f64 {
        self.start + fraction * (self.end - self.start)
    }
}

/// The keys whose replicas are in the same pools.
#[derive(Clone, Debug)]
pub(crate) struct KeyGroup {
    keys: KeyRange,
    /// The pool of each replica, starting with the leader.
    pub(crate) replicas: Vec<usize>,
}

/// The groups of a store's ordinary keys and of its hottest key, in the order of their ranges.
#[derive(Clone, Debug, Default)]
pub(crate) struct KeyGroups([Vec<KeyGroup>; 2]);

impl KeyGroups {
    pub(crate) fn ranges(&self, is_hot: bool) -> Vec<KeyRange> {
        self.0[usize::from(is_hot)]
            .iter()
            .map(|it| it.keys)
            .collect()
    }

    pub(crate) fn find(&self, is_hot: bool, position: f64) -> &KeyGroup {
        let groups = &self.0[usize::from(is_hot)];
        &groups[groups
            .partition_point(|it| it.keys.end <= position)
            .min(groups.len() - 1)]
    }

    /// Returns the pools that take a request for `group`. If all of its replicas are down, a sloppy request goes to
    /// the replicas of the next group that has a live one.
    pub(crate) fn serving_pools<'a>(
        &'a self,
        group: &'a KeyGroup,
        pools: &[MachinePool],
        allows_fallback: bool,
    ) -> &'a [usize] {
        let is_live = |it: &&KeyGroup| it.replicas.iter().any(|pool| pools[*pool].is_up());
        if !allows_fallback || is_live(&group) {
            return &group.replicas;
        }
        let all = &self.0[0];
        let (earlier, later) =
            all.split_at(all.partition_point(|it| it.keys.end <= group.keys.start));
        &later
            .iter()
            .chain(earlier)
            .find(is_live)
            .unwrap_or(group)
            .replicas
    }

    /// Returns the groups that have some of `keys`, each with its fraction of them.
    pub(crate) fn overlapping(&self, keys: KeyRange) -> impl Iterator<Item = (&KeyGroup, f64)> {
        let groups = &self.0[usize::from(keys.is_hot)];
        let groups = groups[groups.partition_point(|it| it.keys.end <= keys.start)..]
            .iter()
            .take_while(move |it| it.keys.start < keys.end);
        groups.map(move |it| {
            (
                it,
                (it.keys.end.min(keys.end) - it.keys.start.max(keys.start))
                    / (keys.end - keys.start),
            )
        })
    }
}

/// Adds the pools of one box.
pub(crate) struct MachinePlacer<'a> {
    pub(crate) graph: &'a DesignGraph,
    pub(crate) owner: BoxIndex,
    pub(crate) events: &'a [LoadEvent],
    /// The number of a store's partitions that take the place of its hottest key, each with an equal part of its range.
    pub(crate) busy_partitions: usize,
    pub(crate) pools: &'a mut Vec<MachinePool>,
    /// The largest fraction of the keys that one node stores. It exceeds the average if there are few partitions or virtual
    /// nodes, or if the zones differ in size.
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
    /// The machine's number, if it has a table's busy partition.
    busy_node: Option<usize>,
}

impl MachinePlacer<'_> {
    /// Adds the pools, and returns the key groups that each region's requests go to.
    pub(crate) fn place_box(&mut self) -> Vec<KeyGroups> {
        let (each, regions) = (
            &self.graph.boxes[self.owner],
            self.graph.regions_of(self.owner),
        );
        let mut groups = vec![KeyGroups::default(); self.graph.regions.count];
        for region in regions
            .clone()
            .filter(|_| each.kind() != BehaviorKind::Client)
        {
            match each.as_store().filter(|_| has_machines(each)) {
                Some(store) if store.layout != StoreLayout::Consensus => {
                    groups[region] = self.add_cluster(store, region, 1)
                }
                Some(store) if region == regions.start => {
                    groups.fill(self.add_cluster(store, region, regions.len()))
                }
                Some(_) => {}
                None => {
                    let mut machines = self.locate_machines(region, 1);
                    machines
                        .iter_mut()
                        .take(each.as_cache().map_or(0, |it| it.hot_copies))
                        .for_each(|it| it.1.hot_parts[0] = 1);
                    self.add_machines(machines);
                }
            }
        }
        groups
    }

    /// Lists the machines of a cluster that spans `regions` regions. They go to the regions in turn, and then to the zones.
    fn locate_machines(
        &self,
        first_region: usize,
        regions: usize,
    ) -> Vec<(Location, MachineDuties)> {
        let each = &self.graph.boxes[self.owner];
        let (zones, count) = (
            each.zones(),
            if has_machines(each) {
                each.machines.nodes
            } else {
                1
            },
        );
        let locate = |node: usize| Location {
            region: first_region + node % regions,
            zone: zones.start + node / regions % zones.len(),
        };
        let mut machines: Vec<_> = (0..count * regions)
            .map(|node| (locate(node), MachineDuties::default()))
            .collect();
        let named = Vec::from_iter(self.events.iter().filter_map(|it| match &it.target {
            EventTarget::Node(owner, nodes) if *owner == self.owner => Some(nodes),
            _ => None,
        }));
        // Neighbors that the same events name share a pool, which is named after the first of them.
        let bounds = named.iter().flat_map(|it| [it.start, it.end]);
        for node in named.iter().flat_map(|it| it.start..it.end) {
            machines[node * regions].1.named = bounds.clone().filter(|it| *it <= node).max();
        }
        machines
    }

    /// Adds machines, and returns the pool of each.
    fn add_machines(&mut self, machines: Vec<(Location, MachineDuties)>) -> Vec<usize> {
        let mut indexes = BTreeMap::new();
        let add = |(location, duties): (Location, MachineDuties)| {
            let index = *indexes
                .entry((location, duties))
                .or_insert(self.pools.len());
            if index == self.pools.len() {
                let mut pool = MachinePool::new(self.owner, location);
                (pool.has_hot_key, pool.named) = (duties.hot_parts != [0, 0], duties.named);
                pool.events = (0..self.events.len())
                    .filter(|&it| self.events[it].affects(self.graph, &pool))
                    .collect();
                self.pools.push(pool);
            }
            self.pools[index].machines += 1.0;
            index
        };
        machines.into_iter().map(add).collect()
    }

    fn add_cluster(
        &mut self,
        store: &StoreOptions,
        first_region: usize,
        regions: usize,
    ) -> KeyGroups {
        let each = &self.graph.boxes[self.owner];
        let mut machines = self.locate_machines(first_region, regions);
        let zones = each.zones().len().min(each.machines.nodes);
        let ignores_zones = !store.is_zone_aware && zones > 1;
        if ignores_zones {
            shuffle_within_regions(&mut machines, regions);
        }
        let grid = NodeGrid {
            nodes: machines.len(),
            zones: if ignores_zones {
                regions
            } else {
                zones * regions
            },
            replication: store.replication,
        };
        let partitions = if store.architecture == StoreArchitecture::Leaderless
            && !(store.has_fixed_partitions() && each.settings.contains_key("partitions"))
        {
            usize::MAX
        } else {
            store.partitions
        };
        let is_even = partitions >= EVEN_PARTITIONS_PER_NODE * grid.nodes;
        let named = machines
            .iter()
            .filter(|(_, duties)| duties.named.is_some())
            .count();
        let mut ordinary = match is_even {
            true if named > 1 || ignores_zones => grid.spread_keys_randomly(),
            // The offsets separate the hot key's nodes. A failed node's load then spreads over a whole pool, as it does with
            // virtual nodes.
            true => grid.spread_keys_evenly(&|zone, row| row + zone),
            false => grid.place_partitions(partitions),
        };
        if let Some(virtual_nodes) = store.virtual_nodes {
            // The hot key's nodes have pools of their own, so they also stand for the nodes with the longest arcs.
            let extra = grid.ring_excess(virtual_nodes);
            ordinary.iter_mut().for_each(|it| it.0 *= 1.0 - extra);
            ordinary.extend(grid.place_partitions(1).into_iter().map(|it| (extra, it.1)));
            ordinary.retain(|it| it.0 > 0.0);
        }
        let mut stored = vec![0.0; grid.nodes];
        for (fraction, nodes) in &ordinary {
            nodes.iter().for_each(|node| stored[*node] += fraction);
        }
        self.fullest_node_fraction = stored.into_iter().fold(0.0, f64::max);
        let hot = match self.busy_partitions {
            0 => grid.place_partitions(store.hot_split.min(partitions)),
            busy => {
                let places = grid.place_partitions(busy.min(partitions));
                for &node in places.iter().flat_map(|it| &it.1) {
                    machines[node].1.busy_node = Some(node);
                }
                places
                    .into_iter()
                    .cycle()
                    .take(busy)
                    .map(|it| (1.0 / busy as f64, it.1))
                    .collect()
            }
        };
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
        let pools = self.add_machines(machines);
        let mut groups: BTreeMap<(bool, Option<usize>, Vec<usize>), f64> = BTreeMap::new();
        for (position, (is_hot, (fraction, nodes))) in placements().enumerate() {
            let busy = (is_hot && self.busy_partitions > 0).then_some(position);
            *groups
                .entry((
                    is_hot,
                    busy,
                    nodes.iter().map(|node| pools[*node]).collect(),
                ))
                .or_default() += fraction;
        }
        let mut ordered = KeyGroups::default();
        for ((is_hot, _, replicas), fraction) in groups {
            let groups = &mut ordered.0[usize::from(is_hot)];
            let start = groups.last().map_or(0.0, |it| it.keys.end);
            groups.push(KeyGroup {
                keys: KeyRange {
                    is_hot,
                    start,
                    end: start + fraction,
                },
                replicas,
            });
        }
        ordered
    }
}

/// Reorders each region's machines after its first, so that neighbors are in different zones only by chance.
fn shuffle_within_regions(machines: &mut [(Location, MachineDuties)], regions: usize) {
    let mut rng = Rng::from_seed(0);
    for node in regions..machines.len() {
        machines.swap(node, node - regions * rng.index(node / regions));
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

    /// Returns the fraction of the keys that, added to one set of replicas, makes them as full as a random ring's fullest node.
    fn ring_excess(&self, virtual_nodes: usize) -> f64 {
        let (nodes, per_zone) = (
            self.node_count_in_zone(0),
            self.replication.div_ceil(self.zones),
        );
        if nodes <= per_zone {
            return 0.0;
        }
        let (arcs, mut rng) = (virtual_nodes * per_zone, Rng::from_seed(0));
        let mut fullest_in_zone = || {
            let owned: Vec<f64> = (0..nodes)
                .map(|_| (0..arcs).map(|_| -libm::log(1.0 - rng.unit())).sum())
                .collect();
            owned.iter().copied().fold(0.0, f64::max) * nodes as f64 / owned.iter().sum::<f64>()
        };
        let rings = RING_ARCS_SAMPLED.div_ceil(self.nodes * arcs);
        let factor = (0..rings)
            .map(|_| {
                (0..self.zones)
                    .map(|_| fullest_in_zone())
                    .fold(0.0, f64::max)
            })
            .sum::<f64>()
            / rings as f64;
        let mean = self.replication as f64 / self.nodes as f64;
        ((factor - 1.0) * mean / (1.0 - mean)).min(1.0)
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
