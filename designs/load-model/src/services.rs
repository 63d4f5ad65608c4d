//! The work that transactions, the change stream, an index, large values and a migration add to the store.
//!
//! It is spread evenly over the partitions, where it competes with the clients' reads and writes. It isn't sampled, so it
//! has no latency of its own.

use kvorum_design::{BoxIndex, DesignGraph, StoreLayout, StoreOptions};
use kvorum_estimator::{Catalog, Hardware, HardwareRole, format_quantity};
use kvorum_estimator::{NodeDemand, UTILIZATION_TARGET};

use crate::cost::SECONDS_PER_MONTH;
use crate::demand::stored_items;
use crate::machine::MachineWork;
use crate::pool::Access;
use crate::request::HEADER_BYTES;
use crate::storage::StorageCosts;

/// The sections of the data services, all of which need the Raft architecture.
pub const SERVICE_SECTIONS: [&str; 5] = ["transactions", "stream", "index", "blobs", "migration"];

/// The assumed size of a counter, a coordinator record, an index entry or a manifest, in bytes.
pub(crate) const RECORD_BYTES: f64 = 100.0;
/// A coordinator record is created, decided and deleted.
const RECORD_WRITES_PER_TRANSACTION: f64 = 3.0;
/// A write removes the old value's index entry, and adds the new value's.
pub(crate) const INDEX_WRITES_PER_WRITE: f64 = 2.0;
/// How often a reader of the stream polls each partition, as in the engine.
pub(crate) const POLLS_PER_SECOND: f64 = 4.0;
/// The engine's default chunk size, in bytes.
const CHUNK_BYTES: f64 = 262_144.0;

/// A store's size, and its traffic at the peak. An array has the reads and the writes per second.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct StoreTraffic {
    pub(crate) rates: [f64; 2],
    /// The same in DynamoDB's units, for all keys and for the hottest.
    pub(crate) units: [f64; 2],
    pub(crate) hot_units: [f64; 2],
    /// The fraction of the traffic that a managed store serves, and so bills.
    pub(crate) billed: [f64; 2],
    /// The reads per second before any cache.
    pub(crate) client_reads: f64,
    pub(crate) peak: f64,
    pub(crate) value_bytes: f64,
    pub(crate) keys: f64,
    pub(crate) regions: usize,
    pub(crate) zones: usize,
    pub(crate) nodes: usize,
}

impl StoreTraffic {
    /// Describes a store that gets the whole workload.
    pub(crate) fn of_workload(graph: &DesignGraph, index: BoxIndex) -> Self {
        let (workload, each) = (&graph.workload, &graph.boxes[index]);
        Self {
            rates: [workload.reads, 1.0 - workload.reads].map(|it| it * workload.rate),
            client_reads: workload.reads * workload.rate,
            billed: [1.0; 2],
            peak: workload.peak,
            value_bytes: workload.value_bytes,
            keys: stored_items(graph, index),
            regions: graph.regions_of(index).len(),
            zones: each.zones().len(),
            nodes: each.machines.nodes,
            ..Self::default()
        }
    }
}

/// Where a service's work comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WorkSource {
    Client,
    /// One of the services' own machines.
    Worker,
    /// A write's own log entry, so that the work needs the disk but no request.
    LogEntry,
}

/// One kind of work on the store.
#[derive(Clone, Copy, Debug)]
struct ServiceWork {
    source: WorkSource,
    access: Access,
    /// The number of operations per second at the peak.
    rate: f64,
    bytes: f64,
}

/// Everything that a design's services add to its load.
#[derive(Debug, Default)]
pub(crate) struct ServiceLoad {
    work: Vec<ServiceWork>,
    /// One second of the reads on their leaders, and of the writes on one of their replicas.
    pub(crate) per_second: Option<[MachineWork; 2]>,
    /// The size of one copy of the services' data.
    pub(crate) stored_bytes: f64,
    standby_workers: f64,
    has_second_cluster: bool,
    /// What each service adds, and what the model leaves out.
    notes: Vec<String>,
}

impl ServiceLoad {
    pub(crate) fn new(store: &StoreOptions, traffic: &StoreTraffic) -> Self {
        let [transactions, stream, index, blobs, migration] = [
            store.has_transactions,
            store.has_stream,
            store.has_index,
            store.has_blobs,
            store.has_migration,
        ];
        let (mut load, writes) = (Self::default(), traffic.rates[Access::Write as usize]);
        if transactions {
            load.add_transactions(store, traffic, writes);
        }
        let readers = [
            stream,
            index && !store.local_index,
            migration && !store.dual_writes,
        ];
        if readers.contains(&true) {
            load.add_stream(store, traffic, writes, readers.map(f64::from).iter().sum());
        }
        if index {
            load.add_index(store, traffic, writes);
        }
        if blobs {
            load.add_blobs(store);
        }
        if migration {
            load.add_migration(store, traffic);
        }
        if !load.notes.is_empty() {
            let limits = "The latencies cover only plain reads and writes. The load run doesn't model \
                          the services' own latency, lag, lock conflicts or hot spots.";
            load.notes.push(limits.to_owned());
        }
        load
    }

    /// Says what the services add, and what the model leaves out. Returns `None` without any.
    pub(crate) fn describe(&self) -> Option<String> {
        (!self.notes.is_empty()).then(|| self.notes.join(" "))
    }

    /// Works out what the services cost the store's nodes.
    pub(crate) fn measure_work(
        &mut self,
        hardware: &Hardware,
        storage: StorageCosts,
        miss_rate: f64,
    ) {
        for work in &self.work {
            // A large value's chunks are too many to stay in memory.
            let miss_rate = if work.source == WorkSource::Client && work.bytes > RECORD_BYTES {
                1.0
            } else {
                miss_rate
            };
            let inputs = storage.inputs(work.bytes, miss_rate);
            let demand = NodeDemand::on_replicas(
                &inputs,
                true,
                [Access::Read, Access::Write].map(|it| f64::from(it == work.access)),
            );
            let demand = match work.source {
                WorkSource::LogEntry => NodeDemand {
                    disk_bytes: demand.disk_bytes,
                    ..NodeDemand::default()
                },
                _ => NodeDemand {
                    sent_bytes: work.bytes,
                    ..demand
                },
            };
            self.per_second.get_or_insert_default()[work.access as usize]
                .add(&MachineWork::new(demand, hardware), work.rate);
        }
    }

    fn add_work(&mut self, source: WorkSource, access: Access, rate: f64, bytes: f64) {
        self.work.push(ServiceWork {
            source,
            access,
            rate,
            bytes,
        });
    }

    fn add_transactions(&mut self, store: &StoreOptions, traffic: &StoreTraffic, writes: f64) {
        // The workload's own write stands for the commit.
        let prepares = writes * store.transaction_fraction;
        let records = prepares / store.transaction_keys * RECORD_WRITES_PER_TRANSACTION;
        self.add_work(
            WorkSource::Worker,
            Access::Write,
            prepares,
            traffic.value_bytes,
        );
        self.add_work(WorkSource::Worker, Access::Write, records, RECORD_BYTES);
        self.standby_workers = f64::from(store.recovery);
        self.notes.push(format!(
            "A transaction of {} keys takes {} replicated writes.",
            store.transaction_keys,
            2.0 * store.transaction_keys + RECORD_WRITES_PER_TRANSACTION
        ));
    }

    fn add_stream(
        &mut self,
        store: &StoreOptions,
        traffic: &StoreTraffic,
        writes: f64,
        readers: f64,
    ) {
        let (change_bytes, polls) = (
            2.0 * traffic.value_bytes,
            store.partitions as f64 * POLLS_PER_SECOND,
        );
        self.add_work(WorkSource::LogEntry, Access::Write, writes, change_bytes);
        self.add_work(
            WorkSource::Worker,
            Access::Read,
            readers * polls,
            writes * change_bytes / polls,
        );
        let retained = writes / traffic.peak * store.retention * change_bytes;
        self.stored_bytes += retained;
        self.notes.push(format!(
            "The change stream keeps each write's old and new value, which takes {} per copy.",
            format_quantity(retained, "B")
        ));
    }

    fn add_index(&mut self, store: &StoreOptions, traffic: &StoreTraffic, writes: f64) {
        let (source, fan_out, note) = match store.local_index {
            true => (
                WorkSource::LogEntry,
                store.partitions as f64,
                "Each query of the local index reads every partition.",
            ),
            false => (
                WorkSource::Worker,
                1.0,
                "The global index adds two replicated writes to each write.",
            ),
        };
        self.add_work(
            source,
            Access::Write,
            writes * INDEX_WRITES_PER_WRITE,
            RECORD_BYTES,
        );
        self.add_work(
            WorkSource::Client,
            Access::Read,
            traffic.client_reads * store.queries * fan_out,
            RECORD_BYTES,
        );
        self.stored_bytes += traffic.keys * RECORD_BYTES;
        self.notes.push(note.to_owned());
    }

    fn add_blobs(&mut self, store: &StoreOptions) {
        let chunks = (store.blob_bytes / CHUNK_BYTES).ceil();
        for (access, rate) in [
            (Access::Write, store.uploads),
            (Access::Read, store.downloads),
        ] {
            self.add_work(
                WorkSource::Client,
                access,
                rate * chunks,
                store.blob_bytes / chunks,
            );
            self.add_work(WorkSource::Client, access, rate, RECORD_BYTES);
        }
        if !store.manifest_first {
            // The chunks of the replaced value have to be deleted.
            self.add_work(
                WorkSource::Worker,
                Access::Write,
                store.uploads * chunks,
                RECORD_BYTES,
            );
        }
        self.stored_bytes += store.blob_count * store.blob_bytes;
        self.notes.push(format!(
            "A large value takes {chunks} chunks and a manifest."
        ));
    }

    fn add_migration(&mut self, store: &StoreOptions, traffic: &StoreTraffic) {
        self.add_work(
            WorkSource::Worker,
            Access::Read,
            store.backfill_rate,
            traffic.value_bytes,
        );
        self.has_second_cluster = true;
        self.notes.push(format!(
            "The migration's backfill takes {:.1} hours. The new cluster is priced like the old one, but its load and traffic \
             aren't modeled.",
            traffic.keys / store.backfill_rate / 3600.0
        ));
    }

    /// Returns the services' lines of the monthly bill, in US dollars.
    pub(crate) fn cost_items(
        &self,
        store: &StoreOptions,
        traffic: &StoreTraffic,
        catalog: &Catalog,
        hardware: &Hardware,
    ) -> [(&'static str, f64); 3] {
        let (clusters, zones) = match store.layout {
            StoreLayout::Consensus => (1, traffic.zones * traffic.regions),
            _ => (traffic.regions, traffic.zones),
        };
        // Count the messages that leave a zone: from the caller to the leader, and from there to the other replicas.
        let to_leader = 1.0 - 1.0 / zones as f64;
        let to_replicas = (clusters * (store.replication - store.replication.div_ceil(zones))
            + clusters
            - 1) as f64;
        let worker = catalog.default_hardware(HardwareRole::App);
        let (mut bytes_per_second, mut workers) = (0.0, 0.0);
        for work in self
            .work
            .iter()
            .filter(|it| it.source != WorkSource::LogEntry)
        {
            let messages = to_leader + to_replicas * f64::from(work.access == Access::Write);
            bytes_per_second +=
                work.rate / traffic.peak * messages * (work.bytes + 2.0 * HEADER_BYTES);
            if work.source == WorkSource::Worker {
                let demand = NodeDemand {
                    requests: work.rate,
                    ..NodeDemand::for_relay(work.rate * work.bytes)
                };
                workers +=
                    demand.seconds_on(worker).into_iter().fold(0.0, f64::max) / UTILIZATION_TARGET;
            }
        }
        let usd_per_gb = match traffic.regions {
            1 => catalog.traffic.cross_zone_usd_per_gb,
            _ => catalog.traffic.cross_region_usd_per_gb,
        };
        let new_nodes =
            f64::from(self.has_second_cluster) * (traffic.regions * traffic.nodes) as f64;
        [
            (
                "Service workers",
                (f64::ceil(workers) + self.standby_workers) * worker.usd_per_month(),
            ),
            (
                "Service traffic",
                bytes_per_second * SECONDS_PER_MONTH / 1e9 * usd_per_gb,
            ),
            ("New cluster", new_nodes * hardware.usd_per_month()),
        ]
    }
}
