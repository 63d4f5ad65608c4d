//! Estimates the cost of a candidate's design.

mod estimates;

pub(crate) use estimates::assumed_load;
pub use estimates::{
    EstimateCheck, EstimateQuestion, check_capacity, check_estimate, estimate_questions,
    read_estimate,
};

use core::time::Duration;

use kvorum::sim::trace::TraceKeep;
use kvorum_design_check::{Client, DesignFixture};

use super::design::Design;

/// A design's node count, storage size and operation latencies.
#[derive(Clone, Debug, PartialEq)]
pub struct Cost {
    /// The number of nodes in the design.
    pub nodes: u32,
    /// The number of nodes that the workload needs in order to survive the loss of one zone.
    pub needed: u32,
    /// The name of the bottleneck step in the capacity estimate.
    pub decisive: &'static str,
    /// The total size of the data on all disks, in bytes.
    pub bytes: f64,
    /// The latency of each operation without faults, including any read that the client must do first.
    pub took: Vec<(String, Duration)>,
}

impl Cost {
    /// Estimates a design's capacity needs and measures its latencies in the simulator.
    #[must_use]
    pub fn for_design(design: &Design) -> Self {
        let sheet = estimates::compute_worksheet(&design.inputs()).ok();
        let step = |name: &str| {
            let steps = sheet.iter().flat_map(|sheet| &sheet.steps);
            let mut found = steps.filter(|step| step.name == name);
            found.next().map_or(0.0, |step| step.value)
        };
        let operations = &design.scenario.operations;
        let took = operations.iter().filter_map(|operation| {
            let store = design.store().scripted();
            let mut fixture =
                DesignFixture::without_fault(store, &operation.name, TraceKeep::Nothing).ok()?;
            // A read of an empty cluster would find no value, and would also have to get the leader its first lease.
            if store.operation(&operation.name).is_read() {
                fixture.write_initial_value().ok()?;
            }
            let (took, _) = fixture
                .measure_latency(store.operation(&operation.name), Client::Near, None)
                .ok()??;
            Some((operation.name.clone(), took))
        });
        Self {
            nodes: design.store().nodes as u32,
            needed: sheet.as_ref().map_or(0, |sheet| sheet.nodes as u32),
            decisive: sheet.as_ref().map_or("", |sheet| sheet.decisive),
            bytes: step("data on disks"),
            took: took.collect(),
        }
    }
}
