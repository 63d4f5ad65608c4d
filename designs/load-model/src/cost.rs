//! The monthly cost of a design, and of the same workload on DynamoDB.

use kvorum_design::{BalancerRole, BoxBehavior, BoxIndex, ManagedStore, ProductFigures};
use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::gate::hot_key_limits;
use crate::managed::managed_bill;
use crate::pool::Access;
use crate::request::{HEADER_BYTES, NetworkUse};
use crate::result::MachineTier;
use crate::steady::{SteadyHops, SteadyUsage};
use crate::system::LoadSystem;

pub(crate) const SECONDS_PER_MONTH: f64 = Catalog::HOURS_PER_MONTH * 3600.0;

/// Prices per month, in US dollars. They don't include staff, backups or discounts.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct MonthlyCost {
    /// The parts of the design that cost something.
    pub items: Vec<CostItem>,
    /// The sum of the items.
    pub total_usd: f64,
    /// The price with on-demand DynamoDB in place of each key-value store. It includes the other boxes and their traffic.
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
    /// The ID of the box, or `None` for the traffic of all boxes.
    pub id: Option<String>,
    /// The price per month.
    pub usd: f64,
}

/// Returns the gigabytes per month for some bytes per second at the peak.
fn monthly_gigabytes(system: &LoadSystem<'_>, bytes_per_second: f64) -> f64 {
    bytes_per_second / system.graph.workload.peak * SECONDS_PER_MONTH / 1e9
}

fn traffic_items(system: &LoadSystem<'_>, network: NetworkUse) -> [(&'static str, f64); 2] {
    let prices = &system.catalog.traffic;
    [
        (
            "Cross-zone traffic",
            monthly_gigabytes(system, network.cross_zone_bytes) * prices.cross_zone_usd_per_gb,
        ),
        (
            "Cross-region traffic",
            monthly_gigabytes(system, network.cross_region_bytes) * prices.cross_region_usd_per_gb,
        ),
    ]
}

/// Returns the monthly price of a managed queue or a CDN.
fn product_price(
    system: &LoadSystem<'_>,
    index: BoxIndex,
    product: &ProductFigures,
    hops: &SteadyHops,
) -> f64 {
    let (graph, mut per_second) = (system.graph, 0.0);
    for (arrow, _, requests) in hops {
        let bytes = system.demand(index, requests).bytes;
        let millions = requests.count * (bytes / product.unit_bytes).ceil().max(1.0) / 1e6;
        if graph.arrows[*arrow].to == index {
            per_second += millions * product.usd_per_million_sent
                + requests.count * bytes / 1e9 * product.usd_per_gb;
        } else if graph.arrows[*arrow].from == index {
            per_second += millions * product.usd_per_million_received;
        }
    }
    per_second / graph.workload.peak * SECONDS_PER_MONTH
        + product.usd_per_month * graph.regions_of(index).len() as f64
}

/// Returns the lines of the bill for a box, apart from its traffic.
fn box_items(
    system: &LoadSystem<'_>,
    index: BoxIndex,
    hops: &SteadyHops,
) -> Vec<(&'static str, f64)> {
    let (each, model, catalog) = (
        &system.graph.boxes[index],
        &system.boxes[index],
        system.catalog,
    );
    let machines: f64 = system
        .graph
        .regions_of(index)
        .map(|it| system.site(index, it).billed_machines)
        .sum();
    match (&each.behavior, &model.hardware) {
        (BoxBehavior::Store(store), Some(hardware)) => {
            let nodes = [
                ("Store nodes", machines * hardware.machine_usd_per_month),
                ("Storage", machines * hardware.disk_usd_per_month),
            ];
            nodes
                .into_iter()
                .chain(
                    model
                        .services
                        .cost_items(store, &model.traffic, catalog, hardware),
                )
                .collect()
        }
        (BoxBehavior::Store(store), None) => {
            let bill = managed_bill(store, &model.traffic, catalog);
            match store.managed {
                ManagedStore::Objects => vec![
                    ("Object requests", bill.on_demand),
                    ("Object storage", bill.storage),
                ],
                _ => vec![
                    ("DynamoDB requests", bill.on_demand),
                    ("DynamoDB storage", bill.storage),
                ],
            }
        }
        (BoxBehavior::Balancer(it), _) if it.role == BalancerRole::Proxy => {
            let arriving = hops
                .iter()
                .filter(|it| system.graph.arrows[it.0].to == index);
            let bytes = arriving
                .map(|(_, _, it)| it.count * (system.demand(index, it).bytes + 2.0 * HEADER_BYTES));
            let gigabytes = monthly_gigabytes(system, bytes.sum());
            vec![(
                "Load balancer",
                machines * catalog.load_balancer.usd_per_month
                    + gigabytes * catalog.load_balancer.usd_per_gb,
            )]
        }
        (_, Some(hardware)) => vec![(
            MachineTier::of_box(each).names().1,
            machines * hardware.usd_per_month(),
        )],
        (_, None) => Vec::from_iter(
            each.managed_product()
                .map(|it| (it.name.as_str(), product_price(system, index, it, hops))),
        ),
    }
}

/// Returns the traffic with which a store replicates to other regions in the background.
fn replication_traffic(system: &LoadSystem<'_>, index: BoxIndex) -> NetworkUse {
    let (model, traffic) = (&system.boxes[index], &system.boxes[index].traffic);
    let is_managed = model.hardware.is_none();
    let Some(store) = system.graph.boxes[index]
        .as_store()
        .filter(|_| is_managed || system.cluster_regions(index) == 1)
    else {
        return NetworkUse::default();
    };
    let shipped = traffic.rates[Access::Write as usize]
        * (traffic.value_bytes + 2.0 * HEADER_BYTES)
        * (traffic.regions - 1) as f64;
    let in_other_zones = if is_managed {
        0
    } else {
        store.replication - store.replication.div_ceil(traffic.zones)
    };
    NetworkUse {
        messages: 0.0,
        cross_zone_bytes: shipped * in_other_zones as f64,
        cross_region_bytes: shipped,
    }
}

/// Returns the fraction of a store's traffic that its nodes can send. Scans can ask for millions of times as much.
fn carried_fraction(system: &LoadSystem<'_>, index: BoxIndex, wanted: NetworkUse) -> f64 {
    let (model, traffic) = (&system.boxes[index], &system.boxes[index].traffic);
    let has_scans = model.demands.iter().any(|it| it.is_scan);
    model
        .hardware
        .as_ref()
        .filter(|_| has_scans)
        .map_or(1.0, |it| {
            let most = (traffic.nodes * traffic.regions) as f64 * it.network_bytes_per_second;
            (most / (wanted.cross_zone_bytes + wanted.cross_region_bytes)).min(1.0)
        })
}

/// Returns whether DynamoDB would replace each box: the key-value stores, and the boxes that only route to them.
fn replaced_by_dynamodb(system: &LoadSystem<'_>) -> Vec<bool> {
    let (graph, mut is_replaced) = (system.graph, vec![false; system.boxes.len()]);
    for &index in graph.order.iter().rev() {
        is_replaced[index] = match &graph.boxes[index].behavior {
            BoxBehavior::Store(it) => it.managed != ManagedStore::Objects,
            BoxBehavior::Service(it) => it.coordinates,
            BoxBehavior::Balancer(_) => graph
                .arrows
                .iter()
                .all(|it| it.from != index || is_replaced[it.to]),
            _ => false,
        };
    }
    is_replaced
}

pub(crate) fn monthly_cost(system: &LoadSystem<'_>, usage: &SteadyUsage) -> MonthlyCost {
    let (graph, catalog, is_replaced) =
        (system.graph, system.catalog, replaced_by_dynamodb(system));
    let remote: f64 = system
        .client_traffic(1.0)
        .iter()
        .map(|it| {
            it.requests.count
                * it.remote
                * (system.demand(it.requests.caller, &it.requests).bytes + 2.0 * HEADER_BYTES)
        })
        .sum();
    let mut network = NetworkUse {
        cross_region_bytes: remote,
        ..NetworkUse::default()
    };
    let (mut items, mut kept_network) = (Vec::new(), network);
    let (mut kept, mut on_demand, mut provisioned) = (0.0, 0.0, 0.0);
    for (index, each) in graph.boxes.iter().enumerate().rev() {
        let mut traffic = NetworkUse::default();
        traffic.add(
            usage.boxes[index],
            carried_fraction(system, index, usage.boxes[index]),
        );
        traffic.add(replication_traffic(system, index), 1.0);
        network.add(traffic, 1.0);
        // DynamoDB doesn't charge for traffic within a region.
        kept_network.add(
            NetworkUse {
                cross_zone_bytes: traffic.cross_zone_bytes * f64::from(!is_replaced[index]),
                ..traffic
            },
            1.0,
        );
        for (name, usd) in box_items(system, index, &usage.hops) {
            items.push(CostItem {
                name,
                id: Some(each.id.clone()),
                usd: usd.round(),
            });
            kept += usd * f64::from(!is_replaced[index]);
        }
        if let Some(store) = each.as_store().filter(|_| is_replaced[index]) {
            let bill = managed_bill(store, &system.boxes[index].traffic, catalog);
            on_demand += bill.storage + bill.on_demand;
            provisioned += bill.storage + bill.provisioned;
        }
    }
    items.extend(traffic_items(system, network).map(|(name, usd)| CostItem {
        name,
        id: None,
        usd: usd.round(),
    }));
    items.retain(|it| it.usd > 0.0);
    kept += traffic_items(system, kept_network)
        .iter()
        .map(|it| it.1)
        .sum::<f64>();
    MonthlyCost {
        total_usd: items.iter().map(|item| item.usd).sum(),
        items,
        dynamodb_on_demand_usd: (kept + on_demand).round(),
        dynamodb_provisioned_usd: (kept + provisioned).round(),
        prices: format!("{}, {}", catalog.region, catalog.date),
    }
}

/// Says where the DynamoDB prices are for a workload that DynamoDB wouldn't serve.
pub(crate) fn dynamodb_notes(system: &LoadSystem<'_>) -> Vec<String> {
    let mut notes = Vec::new();
    for (index, each) in system.reached_boxes() {
        let model = &system.boxes[index];
        let (Some(mut store), Some(_)) = (each.as_store().cloned(), &model.hardware) else {
            continue;
        };
        store.managed = ManagedStore::DynamoDb;
        let (name, limits) = (
            each.name(),
            hot_key_limits(&store, None, model.traffic.regions, system.catalog),
        );
        if model.value_bytes > store.managed.limits().item_bytes {
            notes.push(format!("DynamoDB can't replace '{name}' at the price shown, because its items have at most 400 KB."));
        } else if model.traffic.billed[Access::Read as usize] < 1.0 {
            notes.push(format!("In place of '{name}', DynamoDB couldn't finish the scans. Its price covers only the pages that it would serve."));
        } else if let Some(access) = (0..2).find(|&it| model.traffic.hot_units[it] > limits[it]) {
            notes.push(format!(
                "In place of '{name}', DynamoDB would throttle the hottest key, which needs {:.0} {} units per second and can get {:.0}.",
                model.traffic.hot_units[access], ["read", "write"][access], limits[access]
            ));
        }
    }
    notes
}
