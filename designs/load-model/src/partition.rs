//! How requests are divided among keys and partitions, and the limit on each of them.
//!
//! One gate stands for all the partitions of a table. Its utilization is that of the hottest partition, and every other
//! partition has a known fraction of that load. For example, if 20 equal partitions each get twice their limit, half of
//! all the requests are throttled. On a store with machines, a table's busy partitions are also placed on single nodes.

use std::collections::BTreeMap;

use kvorum_design::{ArrowIndex, BehaviorKind, BoxIndex, DesignGraph, KeyClass, ManagedStore};
use kvorum_estimator::{KeyBucket, zipf_buckets};

use crate::batch::{batch_size, merge_partitions};
use crate::cache_site::ReadMix;
use crate::demand::{BoxData, RequestDemand};
use crate::gate::{GateLimit, RateGate};
use crate::managed::{DYNAMODB_GROWTH_MAX, dynamodb_units};
use crate::pool::Access;
use crate::protocol::FirstReplica;
use crate::steady::SteadyHops;
use crate::system::LoadSystem;
use crate::topology::KeyRange;
use crate::traffic::RequestBatch;

/// A partition is busy if it gets this fraction of the requests that an average node does.
const BUSY_FRACTION_MIN: f64 = 0.25;
/// The most partitions of a store that are placed one by one. The others are spread evenly.
const PLACED_PARTITIONS_MAX: usize = 64;

/// Returns the fraction of the requests that the key at `rank` gets, counted from 0.
fn fraction_at(classes: &[KeyClass], mut rank: f64) -> f64 {
    let class = classes.iter().find(|it| {
        rank -= it.keys;
        rank < 0.0
    });
    class.map_or(0.0, KeyClass::fraction_per_key)
}

/// Divides the ranks so that no class ends inside a span. Returns the middle rank and the length of each span.
fn common_spans<'a>(lists: impl Iterator<Item = &'a [KeyClass]>) -> Vec<(f64, f64)> {
    let mut ends = vec![0.0];
    for classes in lists {
        ends.extend(classes.iter().scan(0.0, |end, it| {
            *end += it.keys;
            Some(*end)
        }));
    }
    ends.sort_by(f64::total_cmp);
    ends.dedup();
    ends.windows(2)
        .map(|it| (it[0].midpoint(it[1]), it[1] - it[0]))
        .collect()
}

/// Combines the fractions of the keys with equal ranks, and scales the result so that it adds up to 1.
fn zip_classes(
    left: &[KeyClass],
    right: &[KeyClass],
    combine: impl Fn(f64, f64) -> f64,
) -> Vec<KeyClass> {
    let spans = common_spans([left, right].into_iter()).into_iter();
    normalize(
        spans
            .map(|(rank, keys)| KeyClass {
                keys,
                fraction: keys * combine(fraction_at(left, rank), fraction_at(right, rank)),
            })
            .collect(),
    )
}

fn normalize(mut classes: Vec<KeyClass>) -> Vec<KeyClass> {
    let total: f64 = classes.iter().map(|it| it.fraction).sum();
    classes
        .iter_mut()
        .for_each(|it| it.fraction /= total.max(f64::MIN_POSITIVE));
    classes
}

/// Sends a further fraction of the requests to the shards of the most popular key.
pub(crate) fn add_hot_key(classes: &[KeyClass], fraction: f64, shards: f64) -> Vec<KeyClass> {
    zip_classes(
        classes,
        &[KeyClass {
            keys: shards,
            fraction,
        }],
        |usual, hot| usual * (1.0 - fraction) + hot,
    )
}

/// Returns the popularity of the keys as caches and queues see it. With tables, it is that of the busiest cached read's
/// attributes, or else of the busiest write's partition key.
pub(crate) fn request_buckets(graph: &DesignGraph, boxes: &[BoxData]) -> Vec<KeyBucket> {
    let workload = &graph.workload;
    let keyed = graph
        .operations
        .iter()
        .enumerate()
        .filter_map(|(index, it)| {
            let partition = &graph.tables[it.accesses.first()?.table].partition;
            let is_cached = it.is_read()
                && graph
                    .reached_boxes(index)
                    .iter()
                    .any(|&at| graph.boxes[at].kind() == BehaviorKind::Cache);
            let key = if is_cached && !it.pattern.by.is_empty() {
                &it.pattern.by
            } else {
                partition
            };
            Some(((is_cached, !it.is_read(), it.fraction.to_bits()), key))
        });
    if let Some((_, key)) = keyed.max_by_key(|it| it.0) {
        let parts = key.iter().map(|&it| &graph.attributes[it].options);
        let values: f64 = parts.clone().map(|it| it.values).product();
        let skew = parts
            .clone()
            .map(|it| it.skew)
            .reduce(f64::min)
            .unwrap_or(0.0);
        let hot_key = parts
            .map(|it| it.hot_key)
            .reduce(|a, b| a * b)
            .unwrap_or(0.0);
        return zipf_buckets(
            values.clamp(2.0, 1e14),
            skew,
            1.0 - (1.0 - hot_key) * (1.0 - workload.hot_key),
        );
    }
    let stores = graph
        .boxes
        .iter()
        .zip(boxes)
        .filter(|it| it.1.is_reached)
        .filter_map(|it| it.0.as_store());
    let keys = stores
        .map(|it| it.keys.unwrap_or(workload.keys))
        .reduce(f64::max);
    zipf_buckets(
        keys.unwrap_or(workload.keys),
        workload.skew,
        workload.hot_key,
    )
}

/// Returns the table and the rank of each partition that gets its own place on a store's nodes.
pub(crate) fn busy_partitions(demands: &[RequestDemand], nodes: usize) -> Vec<(usize, usize)> {
    let mut busy = Vec::new();
    for rank in 0..PLACED_PARTITIONS_MAX {
        for demand in demands.iter().filter(|it| !it.is_scan) {
            let is_busy =
                fraction_at(&demand.keys, rank as f64) * nodes as f64 >= BUSY_FRACTION_MIN;
            let partition = demand.table.map(|it| (it, rank));
            busy.extend(partition.filter(|it| is_busy && !busy.contains(it)));
        }
    }
    busy.truncate(PLACED_PARTITIONS_MAX);
    busy.sort_unstable();
    busy
}

impl RequestDemand {
    /// Splits the first class, which is the hottest key alone. A write goes to one part, and a read fetches them all.
    pub(crate) fn split_hottest_key(&mut self, parts: f64, is_write: bool) {
        let hottest = &mut self.keys[0];
        hottest.keys *= parts;
        if !is_write {
            self.calls *= 1.0 + hottest.fraction * (parts - 1.0);
            hottest.fraction *= parts;
        }
        self.keys
            .sort_by(|a, b| b.fraction_per_key().total_cmp(&a.fraction_per_key()));
        self.keys = normalize(core::mem::take(&mut self.keys));
    }

    /// Returns the fraction of the calls that their partitions admit.
    pub(crate) fn admitted_fraction(&self, gates: &[RateGate]) -> f64 {
        let hottest = self.gate.map_or(0.0, |it| gates[it].utilization);
        let saturated = self.heat.iter().take_while(|it| it.1 * hottest > 1.0);
        (1.0 - saturated
            .map(|it| it.0 * (1.0 - 1.0 / (it.1 * hottest)))
            .sum::<f64>())
        .max(0.0)
    }
}

impl LoadSystem<'_> {
    /// Returns how a demand's calls are divided among its table's partitions, or else among the box's keys.
    pub(crate) fn key_classes(&self, index: BoxIndex, demand: &RequestDemand) -> Vec<KeyClass> {
        let workload = &self.graph.workload;
        let buckets = match self.graph.boxes[index].as_store().and_then(|it| it.keys) {
            _ if demand.table.is_some() => return demand.keys.clone(),
            Some(keys) => &zipf_buckets(keys, workload.skew, workload.hot_key),
            None => &self.buckets,
        };
        buckets
            .iter()
            .map(|it| KeyClass {
                keys: it.keys,
                fraction: it.keys * it.popularity,
            })
            .collect()
    }

    /// Returns whether requests go to a store's hottest key, which has its own gates and nodes unless it is in a table.
    pub(crate) fn is_hottest_key(&self, index: BoxIndex, requests: &RequestBatch) -> bool {
        requests.keys.is_hot
            && self.demand(index, requests).table.is_none()
            && self.graph.boxes[index].kind() == BehaviorKind::Store
    }

    /// Returns the units of a store's limits that one call uses.
    pub(crate) fn store_units(&self, arrow: ArrowIndex, requests: &RequestBatch) -> f64 {
        let index = self.graph.arrows[arrow].to;
        match self.graph.boxes[index].as_store().map(|it| it.managed) {
            Some(ManagedStore::DynamoDb) => dynamodb_units(
                self.catalog,
                requests.access,
                self.demand(index, requests).bytes,
                self.protocol(arrow, requests).is_strong,
            ),
            _ => 1.0,
        }
    }

    /// Returns the seconds for which one call uses all the throughput that its partition can get.
    pub(crate) fn partition_seconds(&self, arrow: ArrowIndex, requests: &RequestBatch) -> f64 {
        let index = self.graph.arrows[arrow].to;
        let (each, demand) = (&self.graph.boxes[index], self.demand(index, requests));
        let Some(store) = each.as_store() else {
            return each.managed_product().map_or(0.0, |it| {
                (1.0 / it.key_rate).max(demand.bytes / it.key_bandwidth)
            });
        };
        let (protocol, is_write) = (
            self.protocol(arrow, requests),
            requests.access == Access::Write,
        );
        if protocol.is_limited_per_key {
            // Paxos contends for an item, and a partition with a sort key has many.
            let has_many = store.managed == ManagedStore::None
                && demand
                    .table
                    .is_some_and(|it| !self.graph.tables[it].sort.is_empty());
            let parts = if is_write { store.hot_split } else { 1 };
            // The entries of a local index use the write throughput of their item's partition.
            let entries = match demand.table.filter(|_| is_write) {
                Some(table) if self.graph.tables[table].local_to.is_some() => 0,
                Some(table) => 1 + self.graph.local_indexes(table).count(),
                None => 1,
            };
            return f64::from(!has_many)
                * self.store_units(arrow, requests)
                * (parts * entries) as f64
                / demand.split.unwrap_or(1.0)
                / self.gates[RateGate::index(index, requests.access)].capacity;
        }
        if demand.table.is_some() {
            return 0.0;
        }
        // A key can't get more than its replicas have, however many other nodes there are.
        let task = RequestBatch {
            keys: KeyRange::all(true),
            ..*requests
        }
        .task();
        let work = &self.pools[self.boxes[index].pools.start].times.work[task.0];
        let per_replica = match protocol.first {
            _ if is_write => 1.0,
            FirstReplica::Leader => 1.0 / self.graph.regions_of(index).len() as f64,
            _ => {
                protocol.working as f64
                    / (store.replication * self.graph.regions_of(index).len()) as f64
            }
        };
        per_replica * work.by_device().into_iter().fold(0.0, f64::max)
    }

    /// Returns how calls are divided among the keys once caches have answered most reads of the popular ones.
    fn classes_behind_caches(
        &self,
        classes: Vec<KeyClass>,
        mix: &ReadMix,
        shards: f64,
    ) -> Vec<KeyClass> {
        if mix.keys().all(Option::is_none) {
            return classes;
        }
        let arriving = self.buckets.iter().zip(self.reads_per_key(mix));
        let misses = Vec::from_iter(arriving.map(|(it, reads)| KeyClass {
            keys: it.keys * shards,
            fraction: it.keys * reads / it.popularity,
        }));
        let coldest = misses.last().map_or(1.0, KeyClass::fraction_per_key);
        zip_classes(&classes, &misses, |usual, missed| {
            usual * if missed > 0.0 { missed } else { coldest }
        })
    }

    /// Gives a box a gate for the reads and one for the writes of each table, from the steady traffic.
    pub(crate) fn limit_partitions(&mut self, index: BoxIndex, hops: &SteadyHops) {
        let graph = self.graph;
        let mut tables: BTreeMap<_, BTreeMap<usize, (f64, ReadMix)>> = BTreeMap::new();
        // For each demand, the box that merges the fewest of its writes.
        let mut writers = BTreeMap::new();
        for (arrow, _, all) in hops.iter().filter(|it| graph.arrows[it.0].to == index) {
            for requests in self
                .per_table(index, *all)
                .filter(|it| !self.is_hottest_key(index, it))
            {
                let demand = self.demand(index, &requests);
                let (seconds, mix) = tables
                    .entry((demand.table, requests.access))
                    .or_default()
                    .entry(requests.demand())
                    .or_default();
                *seconds +=
                    requests.count * demand.calls * self.partition_seconds(*arrow, &requests);
                if requests.access == Access::Write {
                    let from = graph.arrows[*arrow].from;
                    let writer = writers.entry(requests.demand()).or_insert(from);
                    if batch_size(graph, from) < batch_size(graph, *writer) {
                        *writer = from;
                    }
                }
                let missed = requests.missed.filter(|_| requests.access == Access::Read);
                mix.entry(missed).or_default()[requests.class()] += requests.count;
            }
        }
        let busy = busy_partitions(
            &self.boxes[index].demands,
            graph.boxes[index].machines.nodes,
        );
        let places = self
            .site(index, graph.regions_of(index).start)
            .groups
            .ranges(true);
        for ((table, access), demands) in tables {
            let skipped =
                usize::from(table.is_none() && graph.boxes[index].kind() == BehaviorKind::Store);
            let mut loads =
                Vec::from_iter(demands.into_iter().map(|(position, (seconds, mix))| {
                    let mut all = self.key_classes(index, &self.boxes[index].demands[position]);
                    if let Some((table, from)) = table.zip(writers.get(&position)) {
                        all = merge_partitions(graph, *from, &graph.tables[table], all);
                    }
                    let mut classes = self.classes_behind_caches(
                        all,
                        &mix,
                        table.map_or(1.0, |it| graph.tables[it].shards),
                    );
                    (position, seconds, normalize(classes.split_off(skipped)))
                }));
            // DynamoDB has split the partitions that the steady traffic overloads. It can't do that in time for a spike.
            let unsplit: f64 = loads.iter().map(|it| it.1 * fraction_at(&it.2, 0.0)).sum();
            for (position, seconds, _) in loads.iter_mut().filter(|_| unsplit > 1.0) {
                let demand = &mut self.boxes[index].demands[*position];
                let split = demand.spread.clamp(1.0, DYNAMODB_GROWTH_MAX * unsplit);
                demand.split = Some(split);
                *seconds /= split;
            }
            let spans = common_spans(loads.iter().map(|it| &it.2[..]));
            let heat = Vec::from_iter(spans.iter().map(|span| {
                loads
                    .iter()
                    .map(|it| it.1 * fraction_at(&it.2, span.0))
                    .sum::<f64>()
            }));
            let (hottest, total) = (
                heat.iter().copied().fold(0.0, f64::max),
                loads.iter().map(|it| it.1).sum::<f64>(),
            );
            let gate = (hottest > 0.0).then(|| {
                self.add_gate(index, GateLimit::Partitions(table, access), total / hottest)
            });
            for (position, _, classes) in loads {
                let demand = &mut self.boxes[index].demands[position];
                let own = busy
                    .iter()
                    .zip(&places)
                    .filter(|it| Some(it.0.0) == table && !demand.is_scan);
                demand.placed = own
                    .map(|(&(_, rank), keys)| (*keys, fraction_at(&classes, rank as f64)))
                    .collect();
                let parts = spans.iter().zip(&heat).filter(|it| *it.1 > 0.0);
                demand.heat = parts
                    .map(|(span, heat)| (span.1 * fraction_at(&classes, span.0), heat / hottest))
                    .collect();
                demand.heat.sort_by(|a, b| b.1.total_cmp(&a.1));
                demand.gate = gate;
            }
        }
    }
}
