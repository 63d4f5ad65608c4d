//! The work that transactions, the change stream, an index, large values and a migration add to the store.
//!
//! It is spread evenly over the partitions, where it competes with the clients' reads and writes. It isn't sampled, so it
//! has no latency of its own.

use kvorum_estimator::{Catalog, Hardware, HardwareRole, format_quantity};

use crate::design::SystemDesign;
use crate::pool::{Access, ServiceTimes};
use crate::request::HEADER_BYTES;
use crate::result::MachineTier;
use crate::settings::{Parameters, RegionLayout};

/// The sections of the data services, all of which need the Raft architecture.
pub const SERVICE_SECTIONS: [&str; 5] = ["transactions", "stream", "index", "blobs", "migration"];

/// The assumed size of a coordinator record, an index entry or a manifest, in bytes.
const RECORD_BYTES: f64 = 100.0;
/// A coordinator record is created, decided and deleted.
const RECORD_WRITES_PER_TRANSACTION: f64 = 3.0;
/// A write removes the old value's index entry, and adds the new value's.
const INDEX_WRITES_PER_WRITE: f64 = 2.0;
/// How often a reader of the stream polls each partition, as in the engine.
const POLLS_PER_SECOND: f64 = 4.0;
/// The engine's default chunk size, in bytes.
const CHUNK_BYTES: f64 = 262_144.0;
const SECONDS_PER_MONTH: f64 = Catalog::HOURS_PER_MONTH * 3600.0;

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
pub(crate) struct ServiceWork {
    source: WorkSource,
    pub(crate) access: Access,
    /// The number of operations per second at the peak.
    pub(crate) rate: f64,
    bytes: f64,
}

impl ServiceWork {
    /// Returns how long one operation occupies each resource of a store node, in seconds.
    pub(crate) fn resource_demand(&self, hardware: &Hardware) -> [f64; 3] {
        let demand = ServiceTimes::new(hardware, MachineTier::Store, self.bytes, 0.0).demand
            [self.access as usize];
        match self.source {
            WorkSource::LogEntry => [0.0, demand[1], 0.0],
            _ => demand,
        }
    }
}

/// Everything that a design's services add to its load.
#[derive(Debug, Default)]
pub(crate) struct ServiceLoad {
    pub(crate) work: Vec<ServiceWork>,
    /// The size of one copy of the services' data.
    pub(crate) stored_bytes: f64,
    standby_workers: f64,
    has_second_cluster: bool,
    /// What each service adds, and what the model leaves out.
    pub(crate) notes: Vec<String>,
}

impl ServiceLoad {
    pub(crate) fn new(design: &SystemDesign, p: &Parameters) -> Self {
        let [transactions, stream, index, blobs, migration] =
            SERVICE_SECTIONS.map(|it| design.has_section(it));
        let (mut load, writes) = (Self::default(), p.rate * (1.0 - p.reads));
        if transactions {
            load.add_transactions(p, writes);
        }
        let readers = [stream, index && !p.local_index, migration && !p.dual_writes];
        if readers.contains(&true) {
            load.add_stream(p, writes, readers.map(f64::from).iter().sum());
        }
        if index {
            load.add_index(p, writes);
        }
        if blobs {
            load.add_blobs(p);
        }
        if migration {
            load.add_migration(p);
        }
        if !load.notes.is_empty() {
            let limits = "The latencies and the DynamoDB prices cover only plain reads and writes. The load run doesn't model \
                          the services' own latency, lag, lock conflicts or hot spots.";
            load.notes.push(limits.to_owned());
        }
        load
    }

    fn add_work(&mut self, source: WorkSource, access: Access, rate: f64, bytes: f64) {
        self.work.push(ServiceWork {
            source,
            access,
            rate,
            bytes,
        });
    }

    fn add_transactions(&mut self, p: &Parameters, writes: f64) {
        // The workload's own write stands for the commit.
        let prepares = writes * p.transaction_fraction;
        let records = prepares / p.transaction_keys * RECORD_WRITES_PER_TRANSACTION;
        self.add_work(WorkSource::Worker, Access::Write, prepares, p.value_bytes);
        self.add_work(WorkSource::Worker, Access::Write, records, RECORD_BYTES);
        self.standby_workers = f64::from(p.recovery);
        self.notes.push(format!(
            "A transaction of {} keys takes {} replicated writes.",
            p.transaction_keys,
            2.0 * p.transaction_keys + RECORD_WRITES_PER_TRANSACTION
        ));
    }

    fn add_stream(&mut self, p: &Parameters, writes: f64, readers: f64) {
        let (change_bytes, polls) = (2.0 * p.value_bytes, p.partitions as f64 * POLLS_PER_SECOND);
        self.add_work(WorkSource::LogEntry, Access::Write, writes, change_bytes);
        self.add_work(
            WorkSource::Worker,
            Access::Read,
            readers * polls,
            writes * change_bytes / polls,
        );
        let retained = writes / p.peak * p.retention * change_bytes;
        self.stored_bytes += retained;
        self.notes.push(format!(
            "The change stream keeps each write's old and new value, which takes {} per copy.",
            format_quantity(retained, "B")
        ));
    }

    fn add_index(&mut self, p: &Parameters, writes: f64) {
        let (source, fan_out, note) = match p.local_index {
            true => (
                WorkSource::LogEntry,
                p.partitions as f64,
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
            p.rate * p.reads * p.queries * fan_out,
            RECORD_BYTES,
        );
        self.stored_bytes += p.keys * RECORD_BYTES;
        self.notes.push(note.to_owned());
    }

    fn add_blobs(&mut self, p: &Parameters) {
        let chunks = (p.blob_bytes / CHUNK_BYTES).ceil();
        for (access, rate) in [(Access::Write, p.uploads), (Access::Read, p.downloads)] {
            self.add_work(
                WorkSource::Client,
                access,
                rate * chunks,
                p.blob_bytes / chunks,
            );
            self.add_work(WorkSource::Client, access, rate, RECORD_BYTES);
        }
        if !p.manifest_first {
            // The chunks of the replaced value have to be deleted.
            self.add_work(
                WorkSource::Worker,
                Access::Write,
                p.uploads * chunks,
                RECORD_BYTES,
            );
        }
        self.stored_bytes += p.blob_count * p.blob_bytes;
        self.notes.push(format!(
            "A large value takes {chunks} chunks and a manifest."
        ));
    }

    fn add_migration(&mut self, p: &Parameters) {
        self.add_work(
            WorkSource::Worker,
            Access::Read,
            p.backfill_rate,
            p.value_bytes,
        );
        self.has_second_cluster = true;
        self.notes.push(format!(
            "The migration's backfill takes {:.1} hours. The new cluster is priced like the old one, but its load and traffic \
             aren't modeled.",
            p.keys / p.backfill_rate / 3600.0
        ));
    }

    /// Returns the services' lines of the monthly bill, in US dollars.
    pub(crate) fn cost_items(
        &self,
        p: &Parameters,
        catalog: &Catalog,
        store: &Hardware,
    ) -> [(&'static str, f64); 3] {
        let (clusters, zones) = match p.layout {
            RegionLayout::Consensus => (1, p.zones * p.regions),
            _ => (p.regions, p.zones),
        };
        // Count the messages that leave a zone: from the caller to the leader, and from there to the other replicas.
        let to_leader = 1.0 - 1.0 / zones as f64;
        let to_replicas =
            (clusters * (p.replication - p.replication.div_ceil(zones)) + clusters - 1) as f64;
        let worker = catalog.default_hardware(HardwareRole::App);
        let (mut bytes_per_second, mut workers) = (0.0, 0.0);
        for work in self
            .work
            .iter()
            .filter(|it| it.source != WorkSource::LogEntry)
        {
            let messages = to_leader + to_replicas * f64::from(work.access == Access::Write);
            bytes_per_second += work.rate / p.peak * messages * (work.bytes + 2.0 * HEADER_BYTES);
            if work.source == WorkSource::Worker {
                workers += work.rate
                    * (1.0 / worker.requests_per_second)
                        .max(work.bytes / worker.network_bytes_per_second);
            }
        }
        let usd_per_gb = match p.regions {
            1 => catalog.traffic.cross_zone_usd_per_gb,
            _ => catalog.traffic.cross_region_usd_per_gb,
        };
        let new_nodes = f64::from(self.has_second_cluster) * (p.regions * p.nodes) as f64;
        [
            (
                "Service workers",
                (f64::ceil(workers) + self.standby_workers) * worker.usd_per_month(),
            ),
            (
                "Service traffic",
                bytes_per_second * SECONDS_PER_MONTH / 1e9 * usd_per_gb,
            ),
            ("New cluster", new_nodes * store.usd_per_month()),
        ]
    }
}
