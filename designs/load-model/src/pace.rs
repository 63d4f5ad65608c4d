//! Chooses the length of a step and the number of samples, so that every design runs in about the same time.

use kvorum_design::{ArrowIndex, DesignGraph, FlowStep};

use crate::recorder::WINDOWS;
use crate::sample::{RETRIES_PER_REQUEST_MAX, SAMPLED_CALLS_MAX};
use crate::system::LoadSystem;
use crate::topology::KeyRange;

/// The usual length of a step, in seconds.
const STEP_SECONDS: f64 = 0.01;
/// The number of new samples per step. Every range of keys gets at least one, however small it is.
const SAMPLES_PER_STEP: f64 = 32.0;
/// The approximate limit on sampled visits to a machine in a run. A long or complex run takes longer steps to stay below it.
const VISITS_MAX: f64 = 2.5e6;
/// If a run exceeds that limit by this factor even with one step per window, its keys are sampled as one range.
const OVERRUN_MAX: f64 = 10.0;

#[derive(Debug)]
pub(crate) struct RunPace {
    pub(crate) step: f64,
    pub(crate) steps_per_window: usize,
    pub(crate) samples_per_step: f64,
    /// The ranges of the ordinary keys and of the hottest key that are sampled separately.
    pub(crate) key_ranges: [Vec<KeyRange>; 2],
}

impl RunPace {
    pub(crate) fn new(system: &LoadSystem<'_>, effect_count: usize) -> Self {
        let (graph, workload) = (system.graph, &system.graph.workload);
        // The slowest of many parallel reads lies far out in the tail, which takes more samples to see.
        let samples_per_step = SAMPLES_PER_STEP * workload.fan_out.sqrt();
        let reached = || system.reached_boxes().map(|it| it.0);
        let mut key_ranges = [false, true].map(|is_hot| {
            let ranges = reached().map(|it| {
                system
                    .site(it, graph.regions_of(it).start)
                    .groups
                    .ranges(is_hot)
            });
            ranges
                .chain([vec![KeyRange::all(is_hot)]])
                .max_by_key(Vec::len)
                .unwrap_or_default()
        });
        let pools: usize = reached().map(|it| system.boxes[it].pools.len()).sum();
        let visits_per_step = |key_ranges: &[Vec<KeyRange>; 2]| {
            let mut visits = (effect_count + pools) as f64;
            for (index, operation) in graph.operations.iter().enumerate() {
                for &(client, share) in &operation.clients {
                    let strata = graph.regions.count * (key_ranges[0].len() + key_ranges[1].len());
                    let each = count_visits(
                        graph,
                        index,
                        &operation.flows[client],
                        SAMPLED_CALLS_MAX * RETRIES_PER_REQUEST_MAX as f64,
                    );
                    visits +=
                        (samples_per_step * operation.fraction * share + strata as f64) * each;
                }
            }
            visits
        };
        if visits_per_step(&key_ranges) * WINDOWS as f64 > OVERRUN_MAX * VISITS_MAX {
            key_ranges = [false, true].map(|it| vec![KeyRange::all(it)]);
        }
        let steps =
            (workload.duration / STEP_SECONDS).min(VISITS_MAX / visits_per_step(&key_ranges));
        let steps_per_window = (steps / WINDOWS as f64).ceil() as usize;
        Self {
            step: workload.duration / (steps_per_window * WINDOWS) as f64,
            steps_per_window,
            samples_per_step,
            key_ranges,
        }
    }
}

/// Returns the most machines that one sample visits in `steps`. Retries and fan-out multiply them by at most `growth`.
fn count_visits(graph: &DesignGraph, operation: usize, steps: &[FlowStep], growth: f64) -> f64 {
    let call = |index: ArrowIndex, calls: f64| {
        let arrow = &graph.arrows[index];
        let calls = (calls.min(SAMPLED_CALLS_MAX) * (1 + arrow.call.retries) as f64).min(growth);
        let own = graph
            .target(index)
            .as_store()
            .map_or(1, |it| it.replication) as f64;
        calls
            * (own
                + count_visits(
                    graph,
                    operation,
                    &graph.operations[operation].flows[arrow.to],
                    growth / calls.max(1.0),
                ))
    };
    let visits = |step: &FlowStep| match step {
        FlowStep::Call(it)
        | FlowStep::Send(it)
        | FlowStep::Count(it)
        | FlowStep::Admit(Some(it)) => call(*it, graph.arrows[*it].options.fan_out),
        FlowStep::Choose(arrows) => arrows.iter().map(|it| call(*it, 1.0)).fold(0.0, f64::max),
        FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => {
            1.0 + count_visits(graph, operation, steps, growth)
        }
        FlowStep::UpdateCache(..) => 1.0,
        FlowStep::Resolve(_) | FlowStep::Admit(None) | FlowStep::Deliver(_) => 0.0,
    };
    steps.iter().map(visits).sum()
}
