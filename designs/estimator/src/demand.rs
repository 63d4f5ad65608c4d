//! What a request costs a node. The estimator and the load run both get their numbers from here.

use crate::{Hardware, Inputs};

/// The highest utilization that a plan allows for any resource. Queues grow quickly beyond it.
pub const UTILIZATION_TARGET: f64 = 0.8;
/// The fraction of a node's memory that caches items. The rest is for the process and the operating system.
pub const CACHE_MEMORY_FRACTION: f64 = 0.75;

/// The use of each resource of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NodeDemand {
    /// The requests that the processors handle.
    pub requests: f64,
    /// The bytes that the disk reads or writes.
    pub disk_bytes: f64,
    /// The random reads, which count against the disk's IOPS.
    pub disk_reads: f64,
    /// The bytes that arrive over the network.
    pub received_bytes: f64,
    /// The bytes that leave over the network.
    pub sent_bytes: f64,
}

impl NodeDemand {
    /// Returns the demand of some reads and writes on the replicas that handle them.
    #[must_use]
    pub fn on_replicas(inputs: &Inputs, uses_disk: bool, [reads, writes]: [f64; 2]) -> Self {
        let disk_reads = f64::from(uses_disk) * reads * inputs.miss_rate;
        let written =
            f64::from(uses_disk) * writes * inputs.item_bytes * inputs.write_amplification;
        Self {
            requests: reads + writes,
            disk_bytes: written + disk_reads * inputs.read_bytes.max(inputs.item_bytes),
            disk_reads,
            received_bytes: writes * inputs.item_bytes,
            sent_bytes: reads * inputs.item_bytes,
        }
    }

    /// Returns the demand of passing data on.
    #[must_use]
    pub fn for_relay(bytes: f64) -> Self {
        Self {
            received_bytes: bytes,
            sent_bytes: bytes,
            ..Self::default()
        }
    }

    /// Returns how many seconds of each resource the demand takes, in the order of the fields. Each is a separate limit,
    /// so a link can send at its full rate while it receives.
    #[must_use]
    pub fn seconds_on(&self, hardware: &Hardware) -> [f64; 5] {
        [
            self.requests / hardware.requests_per_second,
            self.disk_bytes / hardware.disk_bytes_per_second,
            self.disk_reads / hardware.disk_iops,
            self.received_bytes / hardware.network_bytes_per_second,
            self.sent_bytes / hardware.network_bytes_per_second,
        ]
    }
}
