//! The state that a design settles in without any events. The run starts from it, and the bill is computed from it.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_design::{
    ArrowIndex, BehaviorKind, BoxIndex, DEPTH_MAX, KeyClass, ManagedStore, StoreOptions,
};
use kvorum_estimator::{CACHE_MEMORY_FRACTION, KeyBucket, lru_miss_rate};

use crate::cache_site::ReadMix;
use crate::fluid::FluidWalk;
use crate::hop::{HopKind, RequestPlace, SampledHop};
use crate::machine::MachineWork;
use crate::managed::dynamodb_units;
use crate::pool::Access;
use crate::protocol::FirstReplica;
use crate::request::NetworkUse;
use crate::services::{ServiceLoad, StoreTraffic};
use crate::storage::StorageCosts;
use crate::system::LoadSystem;
use crate::traffic::{EffectList, RequestBatch};

/// The number of hops that are sampled to find the network traffic, and the fewest for each kind of hop.
const TRAFFIC_SAMPLES: f64 = 16_000.0;
const TRAFFIC_SAMPLES_MIN: usize = 16;

/// One second of the peak workload.
#[derive(Debug)]
pub(crate) struct SteadyUsage {
    /// The network use of the requests that each box gets.
    pub(crate) boxes: Vec<NetworkUse>,
    pub(crate) hops: SteadyHops,
    /// The number of effects in one step, which is a measure of the time that the step takes.
    pub(crate) effect_count: usize,
}

pub(crate) type SteadyHops = Vec<(ArrowIndex, HopKind, RequestBatch)>;

fn walk_one_second(system: &LoadSystem<'_>) -> (EffectList, SteadyHops) {
    let mut walk = FluidWalk::new(system, Vec::new());
    walk.hops = Some(Vec::new());
    for traffic in system.client_traffic(1.0) {
        walk.send_from_client(traffic.requests);
    }
    (walk.effects, walk.hops.unwrap_or_default())
}

/// Sends one second of traffic in each round, and gives every pool the utilization of the last round.
pub(crate) fn measure_utilization(system: &mut LoadSystem<'_>, rounds: usize) {
    for _ in 0..rounds {
        let (effects, _) = walk_one_second(system);
        system
            .pools
            .iter_mut()
            .for_each(|it| it.arrivals = MachineWork::default());
        system.apply_effects(&effects, 1.0);
        system.measure_concurrency(1.0);
        system.adapt_gates(&effects, 1.0);
        system.warm_caches();
    }
    for pool in &mut system.pools {
        pool.utilization = core::mem::take(&mut pool.arrivals)
            .by_device()
            .map(|it| it / pool.capacity());
    }
}

/// Warms the caches, sets the limiters, sizes the autoscaled services and fills the stores.
pub(crate) fn settle(system: &mut LoadSystem<'_>) -> SteadyUsage {
    let graph = system.graph;
    // Each round settles at least one more layer of the boxes that change the traffic behind them.
    let kinds = system.reached_boxes().map(|it| it.1.kind());
    let layers = kinds.filter(|it| matches!(it, BehaviorKind::Cache | BehaviorKind::Limiter));
    let rounds = 1 + layers.count().min(DEPTH_MAX);
    measure_utilization(system, rounds);
    let (effects, hops) = walk_one_second(system);
    let usage = SteadyUsage {
        boxes: measure_network(system, &hops),
        effect_count: effects.len(),
        hops,
    };
    for (index, each) in graph.boxes.iter().enumerate() {
        if let Some(store) = each.as_store() {
            fill_store(system, index, store, &usage.hops);
        }
        if each.kind() == BehaviorKind::Store || each.managed_product().is_some() {
            system.limit_partitions(index, &usage.hops);
            system.set_quotas(index);
            system.measure_throttling(index, &usage.hops);
        }
        for region in graph.regions_of(index) {
            if let [Some(average), Some(peak)] =
                [1.0 / graph.workload.peak, 1.0].map(|it| system.wanted_machines(index, region, it))
            {
                let site = system.site_index(index, region);
                system.sites[site].billed_machines = average;
                system.resize_site(site, peak);
            }
        }
    }
    usage
}

/// Samples every kind of hop on the idle system. The seed is fixed, so the bill doesn't depend on the run's.
fn measure_network(system: &LoadSystem<'_>, hops: &SteadyHops) -> Vec<NetworkUse> {
    let mut kinds = BTreeMap::new();
    for &(arrow, kind, it) in hops.iter().filter(|it| it.2.count > 0.0) {
        kinds
            .entry((
                arrow,
                kind,
                it.operation,
                it.access,
                it.caller,
                it.region,
                it.keys.is_hot,
            ))
            .or_insert(it.scaled(0.0))
            .count += it.count;
    }
    let total: f64 = kinds.values().map(|it| it.count).sum();
    let (mut usage, mut rng) = (
        vec![NetworkUse::default(); system.boxes.len()],
        Rng::from_seed(0),
    );
    for ((arrow, kind, ..), requests) in kinds {
        let network = &mut usage[system.graph.arrows[arrow].to];
        let samples = TRAFFIC_SAMPLES_MIN + (TRAFFIC_SAMPLES * requests.count / total) as usize;

        for sample in 0..samples {
            let place = RequestPlace::of_caller(system, &requests, &mut rng);
            let mut hop = SampledHop::new(
                system,
                &mut rng,
                &requests,
                (sample as f64 + 0.5) / samples as f64,
                place,
            );
            if hop.sample(arrow, kind).is_ok() {
                network.add(hop.network, requests.count / samples as f64);
            }
        }
    }
    usage
}

/// Derives a store's traffic, the work of its data services, its space, and the fraction of reads that go to disk.
fn fill_store(
    system: &mut LoadSystem<'_>,
    index: BoxIndex,
    store: &StoreOptions,
    hops: &SteadyHops,
) {
    let graph = system.graph;
    let value_bytes = system.boxes[index].value_bytes;
    let mut traffic = StoreTraffic {
        rates: [0.0; 2],
        value_bytes,
        ..StoreTraffic::of_workload(graph, index)
    };
    let (mut mix, mut leader_reads) = (ReadMix::new(), 0.0);
    let arriving = hops.iter().filter(|it| graph.arrows[it.0].to == index);
    for (arrow, requests) in
        arriving.flat_map(|hop| system.per_table(index, hop.2).map(|it| (hop.0, it)))
    {
        let (protocol, access) = (system.protocol(arrow, &requests), requests.access as usize);
        let (demand, is_hottest) = (
            system.demand(index, &requests),
            system.is_hottest_key(index, &requests),
        );
        let requests = requests.scaled(demand.calls);
        let units = requests.count
            * dynamodb_units(
                system.catalog,
                requests.access,
                demand.bytes,
                protocol.is_strong,
            );
        // A read of a split key pays for every part.
        let parts = if is_hottest && requests.access == Access::Read {
            store.hot_split as f64
        } else {
            1.0
        };
        traffic.rates[access] += requests.count
            * if store.managed == ManagedStore::Objects {
                parts
            } else {
                1.0
            };
        traffic.units[access] += units * parts;
        traffic.hot_units[access] += units
            * demand
                .keys
                .first()
                .map_or(f64::from(is_hottest), KeyClass::fraction_per_key);
        if requests.access == Access::Read {
            mix.entry(requests.missed).or_default()[requests.class()] += requests.count;
            leader_reads += requests.count * f64::from(protocol.first == FirstReplica::Leader);
        }
    }
    system.boxes[index].traffic = traffic;
    let model = &system.boxes[index];
    let Some(hardware) = &model.hardware else {
        return;
    };
    let nodes = (graph.boxes[index].machines.nodes * system.cluster_regions(index)) as f64;
    // A node caches only the keys that it serves, so leader reads make the best use of the cluster's memory.
    let served_fraction = match leader_reads > traffic.rates[Access::Read as usize] / 2.0 {
        true => 1.0 / nodes.min(store.partitions as f64),
        false => model.fullest_node_fraction,
    };
    let cached = hardware.memory_bytes * CACHE_MEMORY_FRACTION
        / (traffic.keys * value_bytes * served_fraction);
    let ordinary = system
        .buckets
        .iter()
        .zip(system.reads_per_key(&mix))
        .skip(1);
    let miss_rate = lru_miss_rate(
        &Vec::from_iter(ordinary.map(|(it, popularity)| KeyBucket { popularity, ..*it })),
        cached,
    );
    let mut services = ServiceLoad::new(store, &traffic);
    let live_bytes = traffic.keys * value_bytes + services.stored_bytes;
    let written = traffic.rates[Access::Write as usize] / graph.workload.peak * value_bytes;
    let storage = StorageCosts::new(
        store,
        model.fullest_node_fraction * live_bytes,
        written / live_bytes,
    );
    services.measure_work(hardware, storage, miss_rate);
    let copy_bytes = live_bytes * storage.space_amplification;
    let available = match (store.has_sstables, store.has_wal) {
        (true, _) => hardware.disk_bytes,
        (false, true) => hardware.memory_bytes.min(hardware.disk_bytes),
        (false, false) => hardware.memory_bytes,
    };
    let mut space = [
        model.fullest_node_fraction * copy_bytes,
        store.replication as f64 / nodes * copy_bytes,
        available,
    ];
    let model = &mut system.boxes[index];
    if store.evicts && !store.has_sstables {
        model.evicted_fraction = (1.0 - available / space[0]).max(0.0);
        space = space.map(|it| it.min(available));
    }
    model.storage = storage;
    (model.services, model.space) = (services, model.is_reached.then_some(space));
    system.set_miss_rate(index, miss_rate);
}
