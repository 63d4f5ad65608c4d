//! Tests for the failure detectors: merge laws, single detectors driven by handcrafted messages, and simulated
//! clusters.

mod cluster;
mod figures;
mod hostile;
mod laws;
mod phi_cluster;
mod phi_one;
mod swim_cluster;
mod swim_one;
mod swim_rumours;
