//! Chooses a box's hardware, and derives what a request costs on it.

use std::rc::Rc;

use kvorum_design::{BehaviorKind, BoxBehavior, GraphBox, ManagedStore, StoreOptions};
use kvorum_estimator::NodeDemand;
use kvorum_estimator::{Catalog, Hardware, HardwareRole, Inputs, format_quantity};

use crate::demand::RequestDemand;
use crate::error::DesignError;
use crate::pool::Access;
use crate::storage::StorageCosts;

/// How long a lookup waits for a busy cache node before it counts as a miss, in seconds.
const CACHE_QUEUE_SECONDS: f64 = 0.02;
/// The maximum number of cores that are modeled separately. More cores count as this many faster ones.
const CORES_MAX: f64 = 256.0;
/// The assumed number of messages in one request to a broker.
const MESSAGES_PER_REQUEST: f64 = 10.0;
/// The number of brokers that store each message of a durable queue.
const BROKER_COPIES: usize = 3;
/// The hardware profile with the request rate of a multithreaded cache.
const CACHE_PROFILE: &str = "threaded";

/// Some requests, and the seconds for which they occupy each resource of [`NodeDemand`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct MachineWork {
    pub(crate) requests: f64,
    pub(crate) seconds: [f64; 5],
}

impl MachineWork {
    pub(crate) fn new(demand: NodeDemand, hardware: &Hardware) -> Self {
        Self {
            requests: demand.requests,
            seconds: demand.seconds_on(hardware),
        }
    }

    pub(crate) fn add(&mut self, each: &Self, count: f64) {
        self.requests += each.requests * count;
        for resource in 0..self.seconds.len() {
            self.seconds[resource] += each.seconds[resource] * count;
        }
    }

    /// Returns the seconds for the processors, the disk and the network link. The last two have two limits each.
    pub(crate) fn by_device(&self) -> [f64; 3] {
        let [cpu, disk_bytes, disk_reads, received, sent] = self.seconds;
        [cpu, disk_bytes.max(disk_reads), received.max(sent)]
    }
}

/// What a machine does with an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MachineTask {
    Read,
    Write,
    /// Reads an item that is sure to be in memory.
    HotRead,
    /// Receives an item and sends it on.
    Relay,
    /// Sends a copy of an item.
    Copy,
}

/// A task for one of a box's demands, as a position in its [`ServiceTimes`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct SizedTask(pub(crate) usize);

impl MachineTask {
    const COUNT: usize = 5;

    pub(crate) fn for_demand(self, demand: usize) -> SizedTask {
        SizedTask(demand * Self::COUNT + self as usize)
    }

    pub(crate) fn new(access: Access, is_hot: bool) -> Self {
        match access {
            Access::Write => Self::Write,
            Access::Read if is_hot => Self::HotRead,
            Access::Read => Self::Read,
        }
    }
}

/// What each [`SizedTask`] costs on one kind of machine, in seconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServiceTimes {
    pub(crate) cores: usize,
    pub(crate) work: Rc<[MachineWork]>,
    /// The probability that the task waits for the disk, and the disk's latency.
    pub(crate) disk: Rc<[(f64, f64)]>,
    pub(crate) queue_limit: f64,
    pub(crate) paused: f64,
    pub(crate) pause: f64,
}

/// Returns each task's work, and its wait for the disk.
fn task_costs(
    each: &GraphBox,
    hardware: &Hardware,
    storage: StorageCosts,
    request: &RequestDemand,
    miss_rate: f64,
) -> [(MachineWork, (f64, f64)); MachineTask::COUNT] {
    let item_bytes = request.bytes;
    let inputs = storage.inputs(item_bytes, miss_rate);
    let (uses_disk, relay) = (uses_disk(each), NodeDemand::for_relay(item_bytes));
    let demand = |uses_disk, requests: [f64; 2]| match each.kind() {
        BehaviorKind::Store | BehaviorKind::Cache => {
            NodeDemand::on_replicas(&inputs, uses_disk, requests)
        }
        // A broker appends to its log, which needs no compaction.
        BehaviorKind::Queue => {
            let copies = broker_copies(each) as f64;
            let inputs = Inputs {
                write_amplification: 1.0,
                ..inputs
            };
            let appends = NodeDemand::on_replicas(&inputs, uses_disk, [0.0, copies]);
            NodeDemand {
                requests: copies
                    / each
                        .product
                        .figures
                        .and_then(|it| it.batch)
                        .unwrap_or(MESSAGES_PER_REQUEST),
                sent_bytes: (copies - 1.0) * item_bytes,
                ..appends
            }
        }
        // A read receives what its calls return, and a write sends its item with each call.
        _ => {
            let [received_bytes, sent_bytes] =
                requests.map(|it| item_bytes.max(it * request.onward_bytes));
            NodeDemand {
                requests: 1.0,
                received_bytes,
                sent_bytes,
                ..relay
            }
        }
    };
    let copy = NodeDemand {
        received_bytes: 0.0,
        ..relay
    };
    let demands = [
        demand(uses_disk, [1.0, 0.0]),
        demand(uses_disk, [0.0, 1.0]),
        demand(false, [1.0, 0.0]),
        relay,
        copy,
    ];
    let (mut disk, transfer) = ([(0.0, 0.0); 5], item_bytes / hardware.disk_bytes_per_second);
    if uses_disk {
        disk[MachineTask::Read as usize] = (
            miss_rate,
            storage.reads_per_miss * (hardware.read_latency_ms / 1e3 + transfer),
        );
    }
    if each.as_store().map_or(uses_disk, |it| it.has_wal) {
        disk[MachineTask::Write as usize] = (1.0, hardware.fsync_latency_ms / 1e3 + transfer);
    }
    core::array::from_fn(|task| {
        let mut work = MachineWork::new(demands[task], hardware);
        work.seconds[0] *= request.work;
        (work, disk[task])
    })
}

/// Returns the seconds for which a request occupies one replica's busiest device, if its items are in memory.
pub(crate) fn replica_seconds(
    each: &GraphBox,
    catalog: &Catalog,
    access: Access,
    request: &RequestDemand,
) -> Option<f64> {
    let hardware = choose_hardware(each, catalog).ok()??;
    let storage = StorageCosts::new(each.as_store()?, 0.0, 0.0);
    let (work, _) =
        task_costs(each, &hardware, storage, request, 0.0)[MachineTask::new(access, true) as usize];
    work.by_device().into_iter().reduce(f64::max)
}

impl ServiceTimes {
    pub(crate) fn without_machines(demands: &[RequestDemand]) -> Self {
        Self {
            work: vec![MachineWork::default(); demands.len() * MachineTask::COUNT].into(),
            ..Self::default()
        }
    }

    pub(crate) fn new(
        each: &GraphBox,
        hardware: &Hardware,
        storage: StorageCosts,
        demands: &[RequestDemand],
        miss_rate: f64,
    ) -> Self {
        let (work, disk): (Vec<_>, Vec<_>) = demands
            .iter()
            .flat_map(|it| task_costs(each, hardware, storage, it, miss_rate))
            .unzip();
        let has_short_queue =
            each.kind() == BehaviorKind::Cache && !each.settings.contains_key("queue");
        Self {
            cores: hardware.cores.clamp(1.0, CORES_MAX) as usize,
            work: work.into(),
            disk: disk.into(),
            queue_limit: if has_short_queue {
                CACHE_QUEUE_SECONDS
            } else {
                each.machines.queue
            },
            paused: each.machines.paused,
            pause: each.machines.pause,
        }
    }
}

pub(crate) fn uses_disk(each: &GraphBox) -> bool {
    match &each.behavior {
        BoxBehavior::Store(it) => !it.is_in_memory,
        BoxBehavior::Queue(it) => !it.is_in_memory,
        _ => false,
    }
}

pub(crate) fn broker_copies(queue: &GraphBox) -> usize {
    if uses_disk(queue) && has_machines(queue) {
        BROKER_COPIES.min(queue.machines.nodes)
    } else {
        1
    }
}

pub(crate) fn has_machines(each: &GraphBox) -> bool {
    match &each.behavior {
        _ if each.managed_product().is_some() => false,
        BoxBehavior::Client(_) | BoxBehavior::Balancer(_) => false,
        BoxBehavior::Cache(it) => !it.is_local,
        BoxBehavior::Store(it) => it.managed == ManagedStore::None,
        _ => true,
    }
}

/// Returns a box's machine with its chosen disk, or `None` if the box has no machines of its own.
///
/// # Errors
/// Fails if the catalog lacks the box's profile, or if that can't have the box's disk.
pub fn choose_hardware(
    each: &GraphBox,
    catalog: &Catalog,
) -> Result<Option<Hardware>, DesignError> {
    if !has_machines(each) {
        return Ok(None);
    }
    let in_memory = catalog.default_hardware(HardwareRole::Cache);
    let usual = match each.kind() {
        _ if each.as_store().is_some_and(|it| !it.has_sstables) => in_memory,
        _ if uses_disk(each) => catalog.default_hardware(HardwareRole::Store),
        BehaviorKind::Cache => catalog.find_hardware(CACHE_PROFILE).unwrap_or(in_memory),
        BehaviorKind::Queue => in_memory,
        _ => catalog.default_hardware(HardwareRole::App),
    };
    let mut hardware = match each.machines.hardware.eq_ignore_ascii_case("default") {
        true => usual,
        false => catalog
            .find_hardware(&each.machines.hardware)
            .map_err(|it| DesignError::at_box(each, "hardware", it))?,
    }
    .clone();
    // A profile's request rate is that of the program that it is meant for. Another program gains only from its cores.
    let on_these_cores = |it: &Hardware| it.requests_per_second * hardware.cores / it.cores;
    let is_memory_store = each.as_store().is_some_and(|it| !it.has_sstables);
    if is_memory_store && hardware.role == HardwareRole::Store {
        hardware.requests_per_second *=
            on_these_cores(usual) / on_these_cores(catalog.default_hardware(HardwareRole::Store));
    } else if hardware.role != usual.role || hardware.name == CACHE_PROFILE {
        hardware.requests_per_second = hardware.requests_per_second.min(on_these_cores(usual));
    }
    if let Some(store) = each.as_store() {
        resize_disk(each, store, &mut hardware, catalog)?;
    }
    Ok(Some(hardware))
}

fn resize_disk(
    each: &GraphBox,
    store: &StoreOptions,
    hardware: &mut Hardware,
    catalog: &Catalog,
) -> Result<(), DesignError> {
    let (disk, is_local) = (&catalog.network_disk, hardware.disk_usd_per_month == 0.0);
    let price_before = disk.usd_per_month(hardware);
    for (name, wanted, most, unit, value) in [
        (
            "disk",
            store.disk_bytes,
            disk.bytes_max,
            "B",
            &mut hardware.disk_bytes,
        ),
        (
            "diskrate",
            store.disk_rate,
            disk.bytes_per_second_max,
            "B/s",
            &mut hardware.disk_bytes_per_second,
        ),
        (
            "iops",
            store.disk_iops,
            disk.iops_max,
            "/s",
            &mut hardware.disk_iops,
        ),
    ] {
        let Some(wanted) = wanted else { continue };
        let invalid = |advice: &str| Err(DesignError::at_box(each, name, advice));
        if store.is_in_memory {
            return invalid(
                "a store in memory doesn't use its disk; remove this setting, or set durability = \"synced\"",
            );
        } else if is_local {
            return invalid(
                "this hardware has a fixed local disk; set this to auto, or choose other hardware",
            );
        } else if wanted > most {
            return invalid(&format!(
                "a network disk has at most {}; lower it, and add nodes",
                format_quantity(most, unit)
            ));
        }
        *value = wanted;
    }
    hardware.disk_usd_per_month =
        (hardware.disk_usd_per_month + disk.usd_per_month(hardware) - price_before).max(0.0);
    Ok(())
}
