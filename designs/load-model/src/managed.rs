//! The limits, latencies and prices of DynamoDB and of an object store, and the quotas of all managed products.

use std::collections::BTreeMap;

use kvorum_design::{
    ArrowIndex, BoxBehavior, BoxIndex, DesignGraph, ManagedStore, StoreOptions, format_bytes,
};
use kvorum_estimator::Catalog;

use crate::cost::SECONDS_PER_MONTH;
use crate::demand::{data_of_boxes, demand_index};
use crate::error::DesignError;
use crate::gate::{GateLimit, RateGate};
use crate::pool::Access;
use crate::services::{INDEX_WRITES_PER_WRITE, POLLS_PER_SECOND, RECORD_BYTES, StoreTraffic};
use crate::steady::SteadyHops;
use crate::system::LoadSystem;
use crate::traffic::RequestBatch;

/// The read and write units per second that a new on-demand table serves.
const DYNAMODB_INITIAL_UNITS_PER_SECOND: [f64; 2] = [12_000.0, 4000.0];
/// The multiple of its previous peak that an on-demand table serves at once. Growing further takes longer than a run.
pub(crate) const DYNAMODB_GROWTH_MAX: f64 = 2.0;
/// The price of a million polls of a DynamoDB stream, as Infracost lists it for us-east-1.
const DYNAMODB_USD_PER_MILLION_POLLS: f64 = 0.2;
/// The storage that DynamoDB bills for each item in addition to its size, in bytes.
const DYNAMODB_OVERHEAD_BYTES: f64 = 100.0;
/// The assumed mean latencies of a small read and a small write, in seconds.
const DYNAMODB_SECONDS: [f64; 2] = [0.003, 0.005];
const OBJECT_SECONDS: [f64; 2] = [0.05, 0.1];
/// The assumed rate of one transfer.
const TRANSFER_BYTES_PER_SECOND: f64 = 100e6;
/// The part of the latency that varies exponentially.
const VARYING_FRACTION: f64 = 0.25;

/// The units per second that each table of a store needs at the peak, in one region. A store without tables counts as one.
pub(crate) type TableUnits = BTreeMap<(Option<usize>, Access), f64>;

/// Returns the latency of a request, for a uniform `draw` below 1.
pub(crate) fn sample_latency(service: ManagedStore, access: Access, bytes: f64, draw: f64) -> f64 {
    let means = if service == ManagedStore::Objects {
        OBJECT_SECONDS
    } else {
        DYNAMODB_SECONDS
    };
    means[access as usize] * (1.0 - VARYING_FRACTION * (1.0 + libm::log(1.0 - draw)))
        + bytes / TRANSFER_BYTES_PER_SECOND
}

/// Returns the fraction of the reads that take longer than `seconds`.
pub(crate) fn slower_fraction(service: ManagedStore, bytes: f64, seconds: f64) -> f64 {
    let [least, median] = [0.0, 0.5].map(|it| sample_latency(service, Access::Read, bytes, it));
    libm::exp2((least - seconds) / (median - least)).min(1.0)
}

/// Returns the DynamoDB units that one request uses.
pub(crate) fn dynamodb_units(
    catalog: &Catalog,
    access: Access,
    bytes: f64,
    is_strong: bool,
) -> f64 {
    match access {
        Access::Read => {
            (bytes / catalog.dynamodb.read_unit_bytes).ceil() * if is_strong { 1.0 } else { 0.5 }
        }
        Access::Write => (bytes / catalog.dynamodb.write_unit_bytes).ceil(),
    }
}

/// Rejects an item, a message or a retention that is beyond what a box's product accepts.
pub(crate) fn check_product_limits(
    graph: &DesignGraph,
    index: BoxIndex,
) -> Result<(), DesignError> {
    let each = &graph.boxes[index];
    if let Some(store) = each
        .as_store()
        .filter(|it| it.managed == ManagedStore::DynamoDb)
    {
        let sizes = graph.tables_in(index).map(|it| it.item_bytes);
        let most = store.managed.limits().item_bytes;
        if sizes.fold(data_of_boxes(graph)[index].value_bytes, f64::max) > most {
            let advice = format!(
                "a DynamoDB item has at most {} KB; keep the values in an object store, and give this box a smaller size",
                most / 1024.0
            );
            return Err(DesignError::at_box(each, "managed", advice));
        }
    }
    let (BoxBehavior::Queue(queue), Some(product)) = (&each.behavior, each.managed_product())
    else {
        return Ok(());
    };
    if queue.retention.is_finite() && queue.retention > product.retention {
        let advice = format!(
            "{} keeps a message for at most {} days; shorten the retention, or use a log such as Kafka",
            product.name,
            product.retention / 86_400.0
        );
        return Err(DesignError::at_box(each, "retention", advice));
    }
    let demands = &data_of_boxes(graph)[index].demands;
    for (position, operation) in graph.operations.iter().enumerate() {
        let bytes = demands[demand_index(position, Access::Write)].bytes / operation.pattern.items;
        if !operation.is_read() && graph.reaches(position, index) && bytes > product.message_bytes {
            let advice = format!(
                "a message in {} has at most {} MiB, but '{}' sends {}; send only a reference, and set the large size on an object store instead",
                product.name,
                product.message_bytes / 1_048_576.0,
                operation.name,
                format_bytes(bytes)
            );
            return Err(DesignError::at_box(each, "kind", advice));
        }
    }
    Ok(())
}

impl LoadSystem<'_> {
    /// Limits a managed product's total throughput. DynamoDB's previous peak is the steady traffic.
    pub(crate) fn set_quotas(&mut self, index: BoxIndex) {
        let (each, units) = (&self.graph.boxes[index], self.boxes[index].traffic.units);
        if each.managed_product().is_some() {
            let regions = self.graph.regions_of(index).len() as f64;
            self.boxes[index].quotas = Some([self.add_gate(index, GateLimit::Quota, regions); 2]);
        } else if each
            .as_store()
            .is_some_and(|it| it.managed == ManagedStore::DynamoDb)
        {
            let limits = [0, 1].map(|it| {
                (DYNAMODB_GROWTH_MAX * units[it]).max(DYNAMODB_INITIAL_UNITS_PER_SECOND[it])
            });
            self.boxes[index].quotas =
                Some(limits.map(|it| self.add_gate(index, GateLimit::Quota, it)));
        }
    }

    /// Returns whether requests are scans that would time out on a managed store, even if it were idle.
    fn is_endless_scan(&self, arrow: ArrowIndex, requests: &RequestBatch) -> bool {
        let demand = self.demand(self.graph.arrows[arrow].to, requests);
        let service = self.graph.target(arrow).as_store().map(|it| it.managed);
        let page = |it| sample_latency(it, Access::Read, demand.bytes, 0.5);
        demand.is_scan
            && service
                .is_some_and(|it| demand.calls * page(it) > self.graph.arrows[arrow].call.timeout)
    }

    /// Finds the part of a managed store's average traffic that its partitions throttle, which costs nothing.
    pub(crate) fn measure_throttling(&mut self, index: BoxIndex, hops: &SteadyHops) {
        let graph = self.graph;
        let Some(store) = graph.boxes[index].as_store() else {
            return;
        };
        let (mut scanned, mut table_units) = (0.0, TableUnits::new());
        let (mut gates, mut parts) = (self.gates.clone(), Vec::new());
        for &(arrow, _, all) in hops.iter().filter(|it| graph.arrows[it.0].to == index) {
            for requests in self.per_table(index, all) {
                let demand = self.demand(index, &requests);
                let calls = requests.count * demand.calls / graph.workload.peak;
                let is_strong = self.protocol(arrow, &requests).is_strong;
                let units = match store.managed {
                    ManagedStore::Objects => calls,
                    _ => {
                        calls
                            * dynamodb_units(self.catalog, requests.access, demand.bytes, is_strong)
                    }
                };
                if self.is_endless_scan(arrow, &requests) {
                    scanned += units;
                    continue;
                }
                if self.is_hottest_key(index, &requests) {
                    gates[RateGate::index(index, requests.access)].arrivals += units;
                } else if let Some(gate) = demand.gate {
                    gates[gate].arrivals += calls * self.partition_seconds(arrow, &requests);
                }
                // A local index counts toward its table. Every region applies every write, but serves only its own reads.
                let table = demand
                    .table
                    .map(|it| graph.tables[it].local_to.unwrap_or(it));
                let regions = match requests.access {
                    Access::Read => graph.regions_of(index).len(),
                    Access::Write => 1,
                };
                *table_units.entry((table, requests.access)).or_default() +=
                    units * graph.workload.peak / regions as f64;
                parts.push((requests, units));
            }
        }
        for gate in &mut gates {
            // For a store with machines, the price on DynamoDB is that of serving its hot keys too.
            gate.arrivals *= f64::from(store.managed != ManagedStore::None);
            gate.adapt(1.0);
        }
        // Every scan starts at the same partition, and one that times out gets little further.
        let limit = match store.managed {
            ManagedStore::None => ManagedStore::DynamoDb.limits().key_reads,
            managed => managed.limits().key_reads,
        };
        let (mut served, mut total) = ([limit.min(scanned), 0.0], [scanned, 0.0]);
        for (requests, mut units) in parts {
            let admitted = if self.is_hottest_key(index, &requests) {
                if requests.access == Access::Read {
                    units *= store.hot_split as f64;
                }
                gates[RateGate::index(index, requests.access)].admitted_fraction()
            } else {
                self.demand(index, &requests).admitted_fraction(&gates)
            };
            served[requests.access as usize] += units * admitted;
            total[requests.access as usize] += units;
        }
        self.boxes[index].table_units = table_units;
        self.boxes[index].traffic.billed = [0, 1].map(|it| {
            if total[it] > 0.0 {
                served[it] / total[it]
            } else {
                1.0
            }
        });
    }

    /// Returns what one call uses of its target's quota: DynamoDB's units, or seconds of another product's throughput.
    pub(crate) fn quota_units(&self, arrow: ArrowIndex, requests: &RequestBatch) -> f64 {
        let index = self.graph.arrows[arrow].to;
        match self.graph.boxes[index].managed_product() {
            Some(it) => (1.0 / it.rate).max(self.demand(index, requests).bytes / it.bandwidth),
            None => self.store_units(arrow, requests),
        }
    }
}

/// Returns the number of partitions that a DynamoDB table needs for its size, and for its read and write units.
fn dynamodb_partitions(bytes: f64, [reads, writes]: [f64; 2]) -> f64 {
    let limits = ManagedStore::DynamoDb.limits();
    (reads / limits.key_reads + writes / limits.key_writes)
        .max(bytes / limits.partition_bytes)
        .ceil()
}

/// The monthly prices of a managed store, in US dollars.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ManagedBill {
    pub(crate) storage: f64,
    pub(crate) on_demand: f64,
    pub(crate) provisioned: f64,
}

/// Prices a store as an object store if it is one, and otherwise as a DynamoDB table. Large values are objects either way.
pub(crate) fn managed_bill(
    store: &StoreOptions,
    traffic: &StoreTraffic,
    catalog: &Catalog,
) -> ManagedBill {
    let regions = traffic.regions as f64;
    let [rates, units] =
        [traffic.rates, traffic.units].map(|all| [0, 1].map(|it| all[it] * traffic.billed[it]));
    let millions = SECONDS_PER_MONTH / traffic.peak / 1e6;
    let objects = |[reads, writes]: [f64; 2], bytes: f64| {
        let prices = &catalog.object_store;
        let requests = millions
            * (reads * prices.usd_per_million_reads
                + regions * writes * prices.usd_per_million_writes);
        [
            regions * bytes / 1e9 * prices.storage_usd_per_gb_month,
            requests,
            requests,
        ]
    };
    let items = if store.managed == ManagedStore::Objects {
        objects(rates, traffic.keys * traffic.value_bytes)
    } else {
        let (prices, [mut reads, mut writes]) = (&catalog.dynamodb, units);
        let mut item_bytes = traffic.value_bytes + DYNAMODB_OVERHEAD_BYTES;
        if store.has_transactions {
            writes *= 1.0 + store.transaction_fraction;
        }
        let partitions = dynamodb_partitions(traffic.keys * item_bytes, [reads, writes]);
        if store.has_index {
            writes += rates[Access::Write as usize] * INDEX_WRITES_PER_WRITE;
            reads += traffic.client_reads
                * store.queries
                * if store.local_index { partitions } else { 1.0 }
                * dynamodb_units(catalog, Access::Read, RECORD_BYTES, false);
            item_bytes += RECORD_BYTES + DYNAMODB_OVERHEAD_BYTES;
        }
        if store.has_migration {
            // The new table gets every write, and the backfill copies each item once.
            let copied = store.backfill_rate.min(traffic.keys / SECONDS_PER_MONTH) * traffic.peak;
            reads += copied * traffic.value_bytes / prices.read_unit_bytes;
            writes = 2.0 * writes
                + copied * dynamodb_units(catalog, Access::Write, traffic.value_bytes, true);
            item_bytes *= 2.0;
        }
        let readers =
            f64::from(store.has_stream) + f64::from(store.has_migration && !store.dual_writes);
        let polls = readers * partitions * POLLS_PER_SECOND * SECONDS_PER_MONTH;
        let stream = polls / 1e6 * DYNAMODB_USD_PER_MILLION_POLLS;
        writes *= regions;
        [
            regions * traffic.keys * item_bytes / 1e9 * prices.storage_usd_per_gb_month,
            stream
                + millions
                    * (reads * prices.on_demand_usd_per_million_reads
                        + writes * prices.on_demand_usd_per_million_writes),
            stream
                + Catalog::HOURS_PER_MONTH
                    * (reads * prices.provisioned_usd_per_read_unit_hour
                        + writes * prices.provisioned_usd_per_write_unit_hour),
        ]
    };
    let blobs = objects(
        [store.downloads, store.uploads],
        store.blob_count * store.blob_bytes,
    );
    let [storage, on_demand, provisioned] =
        [0, 1, 2].map(|it| items[it] + f64::from(store.has_blobs) * blobs[it]);
    ManagedBill {
        storage,
        on_demand,
        provisioned,
    }
}
