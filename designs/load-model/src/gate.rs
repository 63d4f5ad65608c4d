//! A limit on a rate that isn't a machine's: a limiter's, a full queue's, a product's or a partition's.

use kvorum_design::{BoxIndex, ManagedStore, StoreLayout, StoreOptions};
use kvorum_estimator::{Catalog, Hardware};

use crate::pool::Access;
use crate::services::INDEX_WRITES_PER_WRITE;

/// The change in the admitted fraction that is worth recomputing a step for.
const CHANGE_MIN: f64 = 0.005;

/// What a gate stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GateLimit {
    /// A limiter's rate, a queue's room, or a store's hottest key.
    Own,
    /// The partitions of a table, or else the box's other keys.
    Partitions(Option<usize>, Access),
    /// The total throughput of a managed product.
    Quota,
    /// The open requests in a region.
    Concurrency(usize),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct RateGate {
    pub(crate) owner: BoxIndex,
    pub(crate) limit: GateLimit,
    /// The units that may pass per second.
    pub(crate) capacity: f64,
    /// The units that have arrived in this step.
    pub(crate) arrivals: f64,
    /// Demand over capacity.
    pub(crate) utilization: f64,
}

impl RateGate {
    pub(crate) fn new(owner: BoxIndex, limit: GateLimit, capacity: f64) -> Self {
        Self {
            owner,
            limit,
            capacity,
            arrivals: 0.0,
            utilization: 0.0,
        }
    }

    /// Returns the position of a box's gate. A box with one limit for all requests uses the gate for writes.
    pub(crate) fn index(owner: BoxIndex, access: Access) -> usize {
        2 * owner + access as usize
    }

    pub(crate) fn admitted_fraction(&self) -> f64 {
        1.0 / self.utilization.max(1.0)
    }

    /// Adapts to the arrivals of a step, and returns whether that changes the load behind the gate.
    pub(crate) fn adapt(&mut self, step: f64) -> bool {
        let before = self.admitted_fraction();
        self.utilization =
            core::mem::take(&mut self.arrivals) / step / self.capacity.max(f64::EPSILON);
        (self.admitted_fraction() / before - 1.0).abs() > CHANGE_MIN
    }
}

/// Returns the read and write units per second that a store allows for its hottest key.
pub(crate) fn hot_key_limits(
    store: &StoreOptions,
    hardware: Option<&Hardware>,
    regions: usize,
    catalog: &Catalog,
) -> [f64; 2] {
    let [reads, writes] = match store.managed {
        ManagedStore::DynamoDb | ManagedStore::Objects => store.managed.limits().key_rates(),
        // Paxos decides one write to a key at a time, in two rounds. Other writes use no units.
        ManagedStore::None => {
            let fsync_ms = hardware
                .filter(|_| store.has_wal)
                .map_or(0.0, |it| it.fsync_latency_ms);
            [
                f64::INFINITY,
                1e3 / (2.0 * (catalog.round_trip.cross_zone_ms + fsync_ms)),
            ]
        }
    };
    let copies = if store.layout == StoreLayout::Standby {
        1
    } else {
        regions
    };
    // The entries of a local index share their item's partition, and so its limit.
    let entries =
        f64::from(store.managed == ManagedStore::DynamoDb && store.has_index && store.local_index);
    let writes = writes / (1.0 + entries * INDEX_WRITES_PER_WRITE);
    // A read of a split key fetches every part, so only writes gain from the split.
    [reads * copies as f64, writes * store.hot_split as f64]
}
