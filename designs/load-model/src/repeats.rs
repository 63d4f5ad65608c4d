//! The calls that are repeated within one step: hedged reads, and the retries of a queued message's calls.
//!
//! The samples measure how often that happens, and the fluid walk adds that much load in the next step.

use kvorum_design::{ArrowIndex, BoxBehavior, BoxIndex, DesignGraph, ManagedStore};

use crate::machine::has_machines;
use crate::managed::slower_fraction;
use crate::pool::Access;
use crate::system::{LoadSystem, MovingAverage};
use crate::traffic::RequestBatch;

#[derive(Debug)]
pub(crate) struct RepeatedCalls {
    /// Whether a hedge repeats the whole call. Otherwise, the store's coordinator asks one more replica.
    pub(crate) hedges_whole_call: bool,
    /// The further calls for each read, and for each delivered message.
    pub(crate) hedges: MovingAverage,
    pub(crate) retries: MovingAverage,
}

impl RepeatedCalls {
    pub(crate) fn new(system: &LoadSystem<'_>, arrow: ArrowIndex) -> Self {
        let graph = system.graph;
        let (to, delay) = (graph.arrows[arrow].to, graph.arrows[arrow].call.hedge);
        // The bill needs a managed store's hedges before there are any samples.
        let hedged = (graph.boxes[to].as_store())
            .filter(|it| it.managed != ManagedStore::None)
            .map_or(0.0, |it| {
                slower_fraction(it.managed, system.boxes[to].value_bytes, delay)
            });
        Self {
            hedges_whole_call: delay.is_finite() && !leads_straight_to_replicas(graph, to),
            hedges: MovingAverage::new(hedged),
            retries: MovingAverage::default(),
        }
    }

    pub(crate) fn calls_per_request(&self, requests: &RequestBatch) -> f64 {
        match requests.access {
            Access::Read => 1.0 + self.hedges.value,
            Access::Write if requests.is_delivered => 1.0 + self.retries.value,
            Access::Write => 1.0,
        }
    }

    pub(crate) fn finish_step(&mut self) {
        self.hedges.finish_step();
        self.retries.finish_step();
    }
}

/// Returns whether reads get from a box to a store's own nodes without passing an application's server.
fn leads_straight_to_replicas(graph: &DesignGraph, start: BoxIndex) -> bool {
    let reached = || {
        let behind = graph.reads().flat_map(|it| graph.targets(it, &[start]));
        behind.chain([start]).map(|it| &graph.boxes[it])
    };
    reached().any(|it| it.as_store().is_some() && has_machines(it))
        && !reached().any(|it| matches!(&it.behavior, BoxBehavior::Service(it) if !it.coordinates))
}

/// Returns the seconds for which a worker keeps retrying any call that gets no answer.
pub(crate) fn retry_seconds(graph: &DesignGraph, worker: BoxIndex) -> f64 {
    let calls = graph.arrows.iter().filter(|it| it.from == worker);
    let seconds = calls.map(|it| &it.call).map(|it| {
        let waits = it.backoff * f64::from((1_u32 << it.retries) - 1);
        let all = it.timeout * it.retries as f64 + waits * if it.jitter { 0.5 } else { 1.0 };
        all * (it.retry_budget / it.retries.max(1) as f64).min(1.0)
    });
    seconds.reduce(f64::min).unwrap_or(0.0)
}
