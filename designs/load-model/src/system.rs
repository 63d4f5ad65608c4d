//! The state of a running design: its machines, caches, limits and routes.

use core::ops::Range;
use std::collections::VecDeque;

use kvorum_design::{BehaviorKind, BoxBehavior, BoxIndex, DesignGraph, GraphBox, StoreLayout};
use kvorum_estimator::{Catalog, Hardware};
use kvorum_estimator::{KeyBucket, UTILIZATION_TARGET};

use crate::cache_site::CacheSite;
use crate::concurrency::OpenRequests;
use crate::demand::{BoxData, RequestDemand, data_of_boxes};
use crate::error::DesignError;
use crate::event::{LoadEvent, read_events};
use crate::gate::{GateLimit, RateGate, hot_key_limits};
use crate::machine::{ServiceTimes, choose_hardware};
use crate::managed::TableUnits;
use crate::partition::{busy_partitions, request_buckets};
use crate::pool::{Access, MachinePool};
use crate::routing::{ArrowRoute, RegionHealth};
use crate::services::{ServiceLoad, StoreTraffic};
use crate::storage::StorageCosts;
use crate::topology::{KeyGroups, MachinePlacer};

/// What is the same for a box in all regions.
#[derive(Debug, Default)]
pub(crate) struct BoxModel {
    pub(crate) hardware: Option<Hardware>,
    pub(crate) value_bytes: f64,
    pub(crate) demands: Vec<RequestDemand>,
    /// The gates for a managed product's total reads and writes.
    pub(crate) quotas: Option<[usize; 2]>,
    pub(crate) table_units: TableUnits,
    pub(crate) pools: Range<usize>,
    /// Whether any operation can get here.
    pub(crate) is_reached: bool,
    /// The largest fraction of a store's keys that one node has.
    pub(crate) fullest_node_fraction: f64,
    /// The space that a store's fullest and average node need, and the space that a node has, in bytes.
    pub(crate) space: Option<[f64; 3]>,
    /// The fraction of its keys that the fullest node evicts.
    pub(crate) evicted_fraction: f64,
    pub(crate) storage: StorageCosts,
    /// The fraction of the reads that go to the disks.
    pub(crate) miss_rate: f64,
    pub(crate) traffic: StoreTraffic,
    pub(crate) services: ServiceLoad,
    /// The fraction of a store's recent reads that were hedged.
    pub(crate) hedged: MovingAverage,
}

impl BoxModel {
    pub(crate) fn is_full(&self) -> bool {
        self.space
            .is_some_and(|[needed, _, available]| needed > available)
    }
}

/// A box in one region.
#[derive(Debug, Default)]
pub(crate) struct BoxSite {
    pub(crate) pools: Vec<usize>,
    pub(crate) groups: KeyGroups,
    pub(crate) cache: Option<CacheSite>,
    pub(crate) open: Option<OpenRequests>,
    /// The reads and writes that the box has accepted in this step.
    pub(crate) served: [f64; 2],
    /// Whether most of the machines, or of those in a store's whole cluster, are up.
    pub(crate) has_majority: bool,
    /// The number of machines that the average traffic needs, which is what the bill charges for.
    pub(crate) billed_machines: f64,
    /// The machine counts that autoscaling has asked for, each with the time at which they are running.
    pub(crate) starting: VecDeque<(f64, f64)>,
}

/// A weighted average that follows the latest steps.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MovingAverage {
    pub(crate) value: f64,
    sum: f64,
    weight: f64,
}

impl MovingAverage {
    /// The weight of the latest step.
    const SMOOTHING: f64 = 0.2;

    pub(crate) fn new(value: f64) -> Self {
        Self {
            value,
            ..Self::default()
        }
    }

    pub(crate) fn add(&mut self, sum: f64, weight: f64) {
        self.sum += sum;
        self.weight += weight;
    }

    pub(crate) fn finish_step(&mut self) {
        if self.weight > 0.0 {
            *self = Self::new(self.value + Self::SMOOTHING * (self.sum / self.weight - self.value));
        }
    }
}

#[derive(Debug)]
pub(crate) struct LoadSystem<'a> {
    pub(crate) graph: &'a DesignGraph,
    pub(crate) catalog: &'a Catalog,
    pub(crate) events: Vec<LoadEvent>,
    pub(crate) buckets: Vec<KeyBucket>,
    pub(crate) boxes: Vec<BoxModel>,
    /// Every box in every region, at [`LoadSystem::site_index`].
    pub(crate) sites: Vec<BoxSite>,
    pub(crate) pools: Vec<MachinePool>,
    pub(crate) gates: Vec<RateGate>,
    pub(crate) routes: Vec<ArrowRoute>,
    pub(crate) regions: RegionHealth,
}

impl<'a> LoadSystem<'a> {
    /// Builds a healthy, idle system.
    pub(crate) fn new(graph: &'a DesignGraph, catalog: &'a Catalog) -> Result<Self, DesignError> {
        let data = data_of_boxes(graph);
        let mut system = Self {
            graph,
            catalog,
            events: read_events(graph)?,
            buckets: request_buckets(graph, &data),
            boxes: Vec::new(),
            sites: Vec::new(),
            pools: Vec::new(),
            gates: (0..graph.boxes.len())
                .flat_map(|it| [RateGate::new(it, GateLimit::Own, f64::INFINITY); 2])
                .collect(),
            routes: Vec::new(),
            regions: RegionHealth::default(),
        };
        for (index, data) in data.into_iter().enumerate() {
            system.add_box(index, data)?;
        }
        system.regions = RegionHealth::new(&system);
        system.routes = (0..graph.arrows.len())
            .map(|arrow| ArrowRoute::new(&system, arrow))
            .collect();
        system.update_routes(0.0);
        Ok(system)
    }

    pub(crate) fn add_gate(&mut self, owner: BoxIndex, limit: GateLimit, capacity: f64) -> usize {
        self.gates.push(RateGate::new(owner, limit, capacity));
        self.gates.len() - 1
    }

    fn add_box(&mut self, index: BoxIndex, data: BoxData) -> Result<(), DesignError> {
        let (graph, first_pool) = (self.graph, self.pools.len());
        let (each, regions) = (&graph.boxes[index], graph.regions_of(index));
        let hardware = choose_hardware(each, self.catalog)?;
        let mut placer = MachinePlacer {
            graph,
            owner: index,
            events: &self.events,
            busy_partitions: busy_partitions(&data.demands, each.machines.nodes).len(),
            pools: &mut self.pools,
            fullest_node_fraction: 0.0,
        };
        let (groups, fullest_node_fraction) = (placer.place_box(), placer.fullest_node_fraction);
        let pools = first_pool..self.pools.len();
        for (region, groups) in groups.into_iter().enumerate() {
            let pools: Vec<usize> = pools
                .clone()
                .filter(|&it| self.pools[it].location.region == region)
                .collect();
            let billed_machines = pools.iter().map(|&it| self.pools[it].machines).sum();
            let cache = each.as_cache().map(|_| CacheSite::new(self, &pools));
            let open = each.time_and_concurrency().map(|limits| {
                let gate = self.add_gate(index, GateLimit::Concurrency(region), f64::INFINITY);
                OpenRequests::new(gate, limits, graph.operations.len())
            });
            self.sites.push(BoxSite {
                open,
                pools,
                groups,
                cache,
                billed_machines,
                ..BoxSite::default()
            });
        }
        if let Some(store) = each.as_store() {
            let limits = hot_key_limits(store, hardware.as_ref(), regions.len(), self.catalog);
            for access in [Access::Read, Access::Write] {
                self.gates[RateGate::index(index, access)].capacity = limits[access as usize];
            }
        }
        self.boxes.push(BoxModel {
            hardware,
            value_bytes: data.value_bytes,
            demands: data.demands,
            pools,
            is_reached: data.is_reached,
            fullest_node_fraction,
            storage: each
                .as_store()
                .map(|it| StorageCosts::new(it, 0.0, 0.0))
                .unwrap_or_default(),
            ..BoxModel::default()
        });
        self.set_miss_rate(index, 0.0);
        Ok(())
    }

    /// Sets the fraction of a box's reads that go to its disks.
    pub(crate) fn set_miss_rate(&mut self, index: BoxIndex, miss_rate: f64) {
        self.boxes[index].miss_rate = miss_rate;
        let model = &self.boxes[index];
        let times = match &model.hardware {
            Some(hardware) => ServiceTimes::new(
                &self.graph.boxes[index],
                hardware,
                model.storage,
                &model.demands,
                miss_rate,
            ),
            None => ServiceTimes::without_machines(&model.demands),
        };
        self.pools[model.pools.clone()]
            .iter_mut()
            .for_each(|pool| pool.times = times.clone());
    }

    pub(crate) fn site_index(&self, index: BoxIndex, region: usize) -> usize {
        index * self.graph.regions.count + region
    }

    pub(crate) fn site(&self, index: BoxIndex, region: usize) -> &BoxSite {
        &self.sites[self.site_index(index, region)]
    }

    /// Returns the number of regions that one cluster of a box spans.
    pub(crate) fn cluster_regions(&self, index: BoxIndex) -> usize {
        match self.graph.boxes[index].as_store() {
            Some(store) if store.layout == StoreLayout::Consensus => {
                self.graph.regions_of(index).len()
            }
            _ => 1,
        }
    }

    /// Returns the number of keys that one request of an operation fetches or writes.
    pub(crate) fn keys_per_request(&self, operation: usize) -> f64 {
        if self.graph.operations[operation].is_read() {
            self.graph.workload.fan_out
        } else {
            1.0
        }
    }

    /// Returns the boxes that some operation gets to.
    pub(crate) fn reached_boxes(&self) -> impl Iterator<Item = (BoxIndex, &GraphBox)> {
        let boxes = self.graph.boxes.iter().enumerate();
        boxes.filter(|it| self.boxes[it.0].is_reached)
    }

    pub(crate) fn pools_at(
        &self,
        index: BoxIndex,
        region: usize,
    ) -> impl Iterator<Item = &MachinePool> {
        let site = self.site(index, region);
        site.pools.iter().map(|&it| &self.pools[it])
    }

    /// Returns the number of a site's machines that its load would keep fully busy.
    pub(crate) fn busy_machines(&self, index: BoxIndex, region: usize) -> f64 {
        let pools = self.pools_at(index, region);
        let busy: f64 = pools.map(|it| it.machines * it.max_utilization()).sum();
        let open = self.site(index, region).open.as_ref();
        busy.max(open.map_or(0.0, |it| it.busy_machines))
    }

    /// Returns whether a box is a durable queue that has lost too many brokers to take messages.
    pub(crate) fn lacks_brokers(&self, index: BoxIndex, region: usize) -> bool {
        matches!(&self.graph.boxes[index].behavior, BoxBehavior::Queue(it) if !it.is_in_memory)
            && !self.site(index, region).has_majority
    }

    /// Returns the number of machines that a service would run at `scale` times its load, if it autoscales.
    pub(crate) fn wanted_machines(
        &self,
        index: BoxIndex,
        region: usize,
        scale: f64,
    ) -> Option<f64> {
        let each = &self.graph.boxes[index];
        let BoxBehavior::Service(service) = &each.behavior else {
            return None;
        };
        let most = service.nodes_max? as f64;
        let machines = |is_up: bool| {
            self.pools_at(index, region)
                .filter(|it| !is_up || it.is_up())
                .map(|it| it.machines)
                .sum::<f64>()
        };
        let busy = self.busy_machines(index, region);
        let wanted = scale * busy / UTILIZATION_TARGET * machines(false) / machines(true).max(1.0);
        Some(
            (wanted - 1e-9)
                .ceil()
                .max(each.machines.nodes as f64)
                .min(most),
        )
    }

    pub(crate) fn resize_site(&mut self, site: usize, machines: f64) {
        let before: f64 = self.sites[site]
            .pools
            .iter()
            .map(|&it| self.pools[it].machines)
            .sum();
        for &pool in &self.sites[site].pools {
            self.pools[pool].machines *= (machines / before).max(1.0);
        }
    }

    /// Starts machines for the services that are too busy. A run is too short for scaling in.
    pub(crate) fn autoscale(&mut self, now: f64) {
        let graph = self.graph;
        for (index, each) in graph.boxes.iter().enumerate() {
            let BoxBehavior::Service(service) = &each.behavior else {
                continue;
            };
            for region in graph.regions_of(index) {
                let Some(wanted) = self.wanted_machines(index, region, 1.0) else {
                    continue;
                };
                let site = self.site_index(index, region);
                let starting = &mut self.sites[site].starting;
                if starting.back().is_none_or(|it| it.0 < wanted) {
                    starting.push_back((wanted, now + service.startup));
                }
                if let Some(&(machines, _)) = starting.front().filter(|it| it.1 <= now) {
                    starting.pop_front();
                    self.resize_site(site, machines);
                }
            }
        }
    }

    /// Returns whether a box is the caller in the steps that it takes. A balancer or an in-process cache acts for its caller.
    pub(crate) fn is_caller(&self, index: BoxIndex) -> bool {
        self.boxes[index].hardware.is_some()
            || self.graph.boxes[index].kind() == BehaviorKind::Store
    }
}
