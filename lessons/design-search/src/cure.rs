//! Looks for a small change with which a claim holds. The list of changes says nothing about when they help: each is
//! tried on the counterexample, and a cure is reported only after the whole search has passed with it.

use std::collections::VecDeque;
use std::rc::Rc;

use kvorum_design::internal::BehaviorKind::{
    self, Cache, Client, Limiter, Queue, Service, Store, Worker,
};
use kvorum_design::internal::{DesignDrawing, DesignGraph, FlowStep, arrows_of_steps};

use crate::claim::SystemClaim;
use crate::search::{ClaimSearch, SearchEnd};
use crate::subject::SearchSubject;

/// The most changes in one cure, and the most runs to spend on finding it.
const CHANGES_MAX: usize = 3;
const CURE_RUNS_MAX: u32 = 1_500;

/// Each setting to try: the kinds of box, its name and value, and the settings that it replaces.
const SETTING_CHANGES: &[(&[BehaviorKind], &str, &str, &[&str])] = &[
    (&[Worker], "ack", "after", &[]),
    (&[Worker], "idempotent", "on", &[]),
    (&[Client], "idempotent", "on", &[]),
    (&[Queue], "ordering", "key", &[]),
    (&[Limiter], "counters", "shared", &[]),
    (&[Limiter, Cache], "failure", "closed", &[]),
    (&[Limiter, Cache], "failure", "open", &[]),
    (&[Cache], "leases", "on", &[]),
    (&[Cache], "invalidate", "on", &[]),
    (&[Cache], "scope", "shared", &[]),
    (&[Cache], "policy", "through", &["invalidate"]),
    (&[Cache], "ttl", "1m", &[]),
    (&[Queue, Store], "durability", "synced", &["hardware"]),
    (&[Store], "read", "leader", &[]),
    (&[Store], "read", "quorum", &[]),
    (&[Store], "write", "quorum", &[]),
    (&[Store], "sloppy", "off", &[]),
    (&[Store], "hotsplit", "1", &[]),
    (&[Store], "conflict", "siblings", &[]),
    (
        &[Store],
        "architecture",
        "raft",
        &[
            "conflict",
            "sloppy",
            "minreplicas",
            "read",
            "write",
            "replication",
        ],
    ),
    (&[Store], "layout", "consensus", &["lag"]),
    (BehaviorKind::ALL, "zones", "3", &["zone"]),
    (BehaviorKind::ALL, "nodes", "3", &["replication"]),
];

/// A change with which a claim passed every run.
#[derive(Clone, Debug, PartialEq)]
pub struct SystemCure {
    /// A sentence that describes the change.
    pub text: String,
    pub drawing: DesignDrawing,
    /// The number of runs that the changed design passed.
    pub runs: u32,
}

/// Returns a cure for a claim that fails. `accepts` can turn one down, for example because it breaks another claim.
pub fn find_system_cure(
    graph: &DesignGraph,
    claim: &SystemClaim,
    accepts: &mut dyn FnMut(&DesignGraph) -> bool,
    progress: &mut dyn FnMut(u32) -> bool,
) -> Option<SystemCure> {
    let mut search = ClaimSearch::new(progress);
    let mut candidates = VecDeque::from([(graph.clone(), Vec::<String>::new())]);
    let mut known = vec![graph.drawing.clone()];
    while let Some((graph, changes)) = candidates
        .pop_front()
        .filter(|_| search.runs < CURE_RUNS_MAX)
    {
        let before = search.runs;
        let (subject, plan) = match search.test_claim(&graph, claim) {
            Ok(()) if !changes.is_empty() && accepts(&graph) => {
                return Some(SystemCure {
                    text: format!("The claim holds if you {}.", changes.join(", and ")),
                    drawing: graph.drawing,
                    runs: search.runs - before,
                });
            }
            Err(SearchEnd::Refuted(subject, plan)) if changes.len() < CHANGES_MAX => {
                (subject, plan)
            }
            _ => continue,
        };
        for (drawing, text) in change_settings(&subject)
            .into_iter()
            .chain(change_arrows(&subject))
        {
            let Some(changed) = drawing.read().ok().filter(|_| !known.contains(&drawing)) else {
                continue;
            };
            let same = SearchSubject::all(&changed, claim)
                .into_iter()
                .find(|it| it.source == subject.source && it.arrows == subject.arrows);
            if same.is_none_or(|it| search.try_plan(&Rc::new(it), &plan).is_ok()) {
                known.push(drawing);
                candidates.push_back((changed, [&changes[..], &[text]].concat()));
            }
        }
    }
    None
}

/// Returns each change of a setting for each box on the path, and for all of those boxes at once.
fn change_settings(subject: &SearchSubject) -> Vec<(DesignDrawing, String)> {
    let (graph, mut changes) = (&subject.graph, Vec::new());
    for &(kinds, name, value, replaced) in SETTING_CHANGES {
        let applies = |&index: &usize| {
            let each = &graph.boxes[index];
            let default = each
                .kind()
                .tables()
                .into_iter()
                .flatten()
                .find(|it| it.name == name)
                .map(|it| it.default);
            let is_new = match name {
                "zones" => each.zones().len() < 3,
                "nodes" => each.machines.nodes < 3,
                _ => each.settings.get(name).map(String::as_str).or(default) != Some(value),
            };
            is_new
                && kinds.contains(&each.kind())
                && subject
                    .arrows
                    .iter()
                    .any(|&it| graph.arrows[it].from == index || graph.arrows[it].to == index)
        };
        let all: Vec<usize> = (0..graph.boxes.len()).filter(applies).collect();
        for boxes in all.chunks(1).chain((all.len() > 1).then_some(&all[..])) {
            let mut drawing = graph.drawing.clone();
            for &index in boxes {
                let drawn = &mut drawing.boxes[index];
                if name == "architecture"
                    && graph.boxes[index]
                        .preset
                        .settings
                        .keys()
                        .any(|it| replaced.contains(&it.as_str()))
                {
                    "store".clone_into(&mut drawn.kind);
                }
                drawn
                    .settings
                    .retain(|key, _| !replaced.contains(&key.as_str()));
                drawn.settings.insert(name.to_owned(), value.to_owned());
                for arrow in drawing.arrows.iter_mut().filter(|it| it.to == drawn.id) {
                    arrow
                        .settings
                        .retain(|key, _| key != name && !replaced.contains(&key.as_str()));
                }
            }
            let names: Vec<&str> = boxes.iter().map(|&it| graph.boxes[it].name()).collect();
            changes.push((
                drawing,
                format!("set {name} = \"{value}\" on {}", names.join(" and ")),
            ));
        }
    }
    changes
}

/// Returns the changes that reroute a write: through a change stream, without a dashed arrow, or around a queue.
fn change_arrows(subject: &SearchSubject) -> Vec<(DesignDrawing, String)> {
    let (graph, mut changes) = (&subject.graph, Vec::new());
    for (index, steps) in graph.operations[subject.source.operation]
        .flows
        .iter()
        .enumerate()
    {
        let caller = &graph.boxes[index];
        let mut writes = arrows_of_steps(steps);
        writes.retain(|it| {
            matches!(caller.kind(), Client | Service | Worker) && subject.arrows.contains(it)
        });
        let first = writes
            .iter()
            .copied()
            .find(|&it| graph.target(it).kind() == Store && steps.contains(&FlowStep::Call(it)));
        for arrow in writes {
            let (target, drawn, mut drawing) = (
                graph.target(arrow),
                graph.arrows[arrow].drawn,
                graph.drawing.clone(),
            );
            if drawing.arrows[drawn].settings.remove("async").is_some() {
                changes.push((
                    drawing.clone(),
                    format!("make {} wait for {}", caller.name(), target.name()),
                ));
            }
            let onward = graph.arrows_used(subject.source.operation, &[graph.arrows[arrow].to]);
            let behind = onward
                .into_iter()
                .map(|it| graph.target(it))
                .find(|it| it.kind() == Store);
            drawing.arrows.remove(drawn);
            let text = match (first.map(|it| graph.target(it)), target.kind(), behind) {
                (Some(store), Store | Queue, _) if first != Some(arrow) => {
                    drawing.add_arrow(&store.id, &target.id, &[]);
                    format!(
                        "feed {} from the change stream of {} (change data capture), instead of writing to both",
                        target.name(),
                        store.name()
                    )
                }
                (None, Queue, Some(store)) => {
                    drawing.add_arrow(&caller.id, &store.id, &[("operations", "writes")]);
                    format!(
                        "let {} write to {} itself, instead of through {}",
                        caller.name(),
                        store.name(),
                        target.name()
                    )
                }
                _ => continue,
            };
            changes.push((drawing, text));
        }
    }
    changes
}
