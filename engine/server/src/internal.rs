//! What the `kvorum` command needs beyond the released API. It can change in any release.

use kvorum::NodeId;

use crate::cluster::LiveFaults;

/// Returns whether a fault is injected into a node's disk, which can keep the node from responding.
#[must_use]
pub fn has_disk_fault(faults: &LiveFaults, node: NodeId) -> bool {
    faults.disks.contains_key(&node)
}

/// Returns the name of the `INFO` field in which any node warns that the disk of `node` has stalled.
#[must_use]
pub fn disk_warning_field(node: NodeId) -> String {
    format!("warning_disk_{node}")
}
