//! Faults that the tests of `kvorum-keyspace` inject directly. They can change in any release.

use crate::cluster::Sim;

/// Makes a node report a slow disk from now on, and a stalled one a little later. Its cache misses park their commands.
pub fn degrade_disk(sim: &mut Sim, node: u32) {
    sim.degraded_since_ms.entry(node).or_insert(sim.now_ms);
}

/// Undoes [`degrade_disk`].
pub fn restore_disk(sim: &mut Sim, node: u32) {
    sim.degraded_since_ms.remove(&node);
}

/// Makes the nodes that start from now on read and write their stores themselves, as with a driver that uses only the
/// released API.
pub fn disable_background_io(sim: &mut Sim) {
    sim.has_background_io = false;
}
