//! Recognizes the arrangements of arrows that explain a failure which no single setting does.

use kvorum_design::BehaviorKind::{Cache, Queue};
use kvorum_design::{BoxIndex, DataRole, DesignGraph, FlowStep, OperationEffect};
use kvorum_design_check::waits_for;
use serde::Deserialize;

/// The place of a box on the paths.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum PathShape {
    /// The main store gets its writes through a call that nobody waits for.
    Unawaited,
    /// The main store gets its writes through a queue.
    Queued,
    /// The same, for a write that claims a unique key.
    QueuedClaim,
    /// A shared cache is in a design without a store.
    OnlyCache,
}

impl PathShape {
    pub(super) fn fits(self, graph: &DesignGraph, index: BoxIndex) -> bool {
        let operations = || {
            graph
                .operations
                .iter()
                .enumerate()
                .filter(|it| graph.reaches(it.0, index))
        };
        let is_cache = graph.boxes[index].as_cache().is_some_and(|it| !it.is_local);
        match self {
            Self::OnlyCache => {
                is_cache && graph.main_store().is_none() && operations().next().is_some()
            }
            _ if graph.main_store() != Some(index) => false,
            Self::Unawaited => {
                !unawaited_arrows(graph).is_empty()
                    || boxes_before_store(graph).into_iter().any(|(write, from)| {
                        graph.boxes[from].kind() == Cache
                            && graph.operations[write].flows[from]
                                .iter()
                                .any(|it| matches!(it, FlowStep::Deliver(_)))
                    })
            }
            Self::Queued | Self::QueuedClaim => {
                boxes_before_store(graph).into_iter().any(|(write, from)| {
                    graph.boxes[from].kind() == Queue
                        && (self == Self::Queued
                            || graph.operations[write].effect == OperationEffect::Take)
                })
            }
        }
    }
}

fn leads_to_store(graph: &DesignGraph, operation: usize, from: BoxIndex) -> bool {
    graph
        .main_store()
        .is_some_and(|it| from == it || graph.targets(operation, &[from]).contains(&it))
}

/// Returns whether every client of a write gets its reply only after the store has it.
fn is_awaited(graph: &DesignGraph, write: usize, store: BoxIndex) -> bool {
    let (flows, mut clients) = (
        &graph.operations[write].flows,
        graph.operations[write].clients.iter(),
    );
    clients.all(|it| waits_for(graph, flows, &flows[it.0], store))
}

/// Returns each write of the main store's data that can be acknowledged before it gets there, paired with each box that it
/// passes on its way.
fn boxes_before_store(graph: &DesignGraph) -> Vec<(usize, BoxIndex)> {
    let Some(store) = graph.main_store() else {
        return Vec::new();
    };
    let is_home = |it: usize| graph.operations[it].roles[store] == DataRole::Home;
    let writes = graph
        .writes()
        .filter(|&it| graph.reaches(it, store) && is_home(it));
    writes
        .filter(|&it| !is_awaited(graph, it, store))
        .flat_map(|write| {
            // A worker behind the store can write a status back, which isn't the write's own path.
            let (behind, mut before) = (graph.targets(write, &[store]), graph.reached_boxes(write));
            before.retain(|it| !behind.contains(it) && leads_to_store(graph, write, *it));
            before.into_iter().map(move |it| (write, it))
        })
        .collect()
}

/// Returns the calls that carry a write toward the main store, and that nobody waits for.
pub(super) fn unawaited_arrows(graph: &DesignGraph) -> Vec<usize> {
    let calls = boxes_before_store(graph)
        .into_iter()
        .flat_map(|(write, from)| {
            graph.operations[write].flows[from]
                .iter()
                .filter_map(move |step| match *step {
                    FlowStep::Send(arrow)
                        if leads_to_store(graph, write, graph.arrows[arrow].to) =>
                    {
                        Some(arrow)
                    }
                    _ => None,
                })
        });
    calls.collect()
}
