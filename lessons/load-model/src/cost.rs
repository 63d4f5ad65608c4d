//! The monthly cost of a design, and of the same workload on DynamoDB.

use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::protocol::{FirstReplica, RequestProtocol};
use crate::request::{HEADER_BYTES, NetworkUse};
use crate::services::ServiceLoad;
use crate::settings::{Parameters, RegionLayout};
use crate::topology::Fleet;

/// Prices per month, in US dollars. They don't include staff, backups or discounts.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct MonthlyCost {
    /// The parts of the design that cost something.
    pub items: Vec<CostItem>,
    /// The sum of the items.
    pub total_usd: f64,
    /// The price with on-demand DynamoDB in place of the store. It includes the design's cache nodes.
    pub dynamodb_on_demand_usd: f64,
    /// The same, with capacity that is provisioned for the peak.
    pub dynamodb_provisioned_usd: f64,
    /// The region and date of the prices.
    pub prices: String,
}

/// One line of the bill.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct CostItem {
    /// What is paid for.
    pub name: &'static str,
    /// The price per month.
    pub usd: f64,
}

/// What the requests use before any event happens.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SteadyUsage {
    key_requests: f64,
    store_reads: f64,
    pub(crate) network: NetworkUse,
}

impl SteadyUsage {
    pub(crate) fn add_requests(&mut self, requests: f64, network: NetworkUse, reads_store: bool) {
        self.key_requests += requests;
        self.store_reads += requests * f64::from(reads_store);
        self.network.messages += requests * network.messages;
        self.network.cross_zone_bytes += requests * network.cross_zone_bytes;
        self.network.cross_region_bytes += requests * network.cross_region_bytes;
    }

    /// Returns the average for one client request, which may read several keys.
    pub(crate) fn average_per_request(&self, p: &Parameters) -> Self {
        let key_requests = p.reads * p.fan_out + 1.0 - p.reads;
        let scale = key_requests / self.key_requests;
        let mut average = Self::default();
        average.add_requests(scale, self.network, false);
        Self {
            key_requests,
            store_reads: self.store_reads * scale,
            ..average
        }
    }
}

pub(crate) fn monthly_cost(
    p: &Parameters,
    catalog: &Catalog,
    fleet: &Fleet<'_>,
    usage: &SteadyUsage,
    has_balancer: bool,
    [read, write]: [RequestProtocol; 2],
    services: &ServiceLoad,
) -> MonthlyCost {
    let (usage, regions, writes) = (
        usage.average_per_request(p),
        p.regions as f64,
        1.0 - p.reads,
    );
    let requests = p.rate / p.peak * Catalog::HOURS_PER_MONTH * 3600.0;
    let gigabytes = |bytes_per_request: f64| requests * bytes_per_request / 1e9;
    let exchange_bytes = p.value_bytes + 2.0 * HEADER_BYTES;
    // Asynchronous replication isn't on a request's path, so the samples don't include it.
    let shipped = if p.layout == RegionLayout::Consensus {
        0.0
    } else {
        writes * exchange_bytes * (regions - 1.0)
    };
    let replicas_in_other_zones = (p.replication - p.replication.div_ceil(p.zones)) as f64;
    let cross_zone = gigabytes(usage.network.cross_zone_bytes + shipped * replicas_in_other_zones);
    let cross_region = gigabytes(usage.network.cross_region_bytes + shipped);
    let balanced = if p.coordinators > 0 {
        usage.key_requests
    } else {
        usage.store_reads + writes
    };
    let balancer = regions * catalog.load_balancer.usd_per_month
        + gigabytes(balanced * exchange_bytes) * catalog.load_balancer.usd_per_gb;
    let [coordinator, cache, store] = fleet.hardware;
    let cache_usd = regions * p.cache_nodes as f64 * cache.usd_per_month();
    let items = [
        (
            "Store nodes",
            regions * p.nodes as f64 * store.machine_usd_per_month,
        ),
        (
            "Storage",
            regions * p.nodes as f64 * store.disk_usd_per_month,
        ),
        ("Cache nodes", cache_usd),
        (
            "Coordinators",
            regions * p.coordinators as f64 * coordinator.usd_per_month(),
        ),
        ("Load balancer", f64::from(has_balancer) * balancer),
        (
            "Cross-zone traffic",
            cross_zone * catalog.traffic.cross_zone_usd_per_gb,
        ),
        (
            "Cross-region traffic",
            cross_region * catalog.traffic.cross_region_usd_per_gb,
        ),
    ];
    let items: Vec<CostItem> = items
        .into_iter()
        .chain(services.cost_items(p, catalog, store))
        .filter(|(_, usd)| *usd > 0.0)
        .map(|(name, usd)| CostItem {
            name,
            usd: usd.round(),
        })
        .collect();

    let prices = &catalog.dynamodb;
    let is_strong =
        read.first == FirstReplica::Leader || read.needed + write.needed > p.replication;
    let read_units = usage.store_reads
        * (p.value_bytes / prices.read_unit_bytes).ceil()
        * if is_strong { 1.0 } else { 0.5 };
    let write_units = writes * regions * (p.value_bytes / prices.write_unit_bytes).ceil();
    let fixed =
        cache_usd + regions * p.keys * p.value_bytes / 1e9 * prices.storage_usd_per_gb_month;
    let per_million = read_units * prices.on_demand_usd_per_million_reads
        + write_units * prices.on_demand_usd_per_million_writes;
    let per_hour = read_units * prices.provisioned_usd_per_read_unit_hour
        + write_units * prices.provisioned_usd_per_write_unit_hour;
    MonthlyCost {
        total_usd: items.iter().map(|item| item.usd).sum(),
        items,
        dynamodb_on_demand_usd: (fixed + requests / 1e6 * per_million).round(),
        dynamodb_provisioned_usd: (fixed + p.rate * per_hour * Catalog::HOURS_PER_MONTH).round(),
        prices: format!("{}, {}", catalog.region, catalog.date),
    }
}
