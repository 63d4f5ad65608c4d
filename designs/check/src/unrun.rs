//! Keeps a verdict from being about another store than the one that the user meant.
//!
//! A store's list can have entries that Kvorum doesn't implement. If such an entry ran as its equivalent, the verdict says so.
//! Otherwise, a check that it could affect is not tested. `[[ideas]]` in `lessons/parts.toml` has the facts.

use kvorum_design::CheckSubject::{
    self, Conflicts, Consistency, Load, Memory, Persistence, Placement, Replication, Retries,
    Services, Sessions,
};
use kvorum_design::SystemGuarantee::{self, *};
use kvorum_design::{BoxIndex, DesignGraph, GraphBox, SystemClaim};
use kvorum_design_search::join_with_and;

use crate::check::sent_operations;
use crate::difference::RunDifference;
use crate::finding::ClaimVerdict::{Fails, Holds, Unknown};
use crate::verdict::CheckResult;

const LOAD_SUBJECTS: &[CheckSubject] = &[Load, Placement, Replication];

fn subjects_of(guarantee: SystemGuarantee) -> &'static [CheckSubject] {
    match guarantee {
        Store(requirement) => requirement.subjects(),
        Retained(_) => &[Memory],
        Available(_) | MinorityRejects => &[Replication],
        ReadYourWrites | MonotonicReads => &[Sessions, Consistency, Replication],
        EventuallyConsistent | Fresh(_) | StaysDeleted | Expires(_) => &[Consistency, Replication],
        Linearizable => &[Consistency, Conflicts, Replication],
        Ordered | StoresAgree | OneWinner | FewVersions(_) => &[Conflicts, Replication],
        Durable | AtLeastOnce => &[Persistence, Conflicts, Replication],
        ExactlyOnce => &[Retries, Persistence, Conflicts, Replication],
        Service(_) | Limited(_) => &[Services, Replication],
        Latency(_) | EvenLoad(_) => LOAD_SUBJECTS,
    }
}

/// Returns the verdict on a claim that no run could decide, which saves the search.
pub(crate) fn decline_claim(graph: &DesignGraph, claim: &SystemClaim) -> Option<CheckResult> {
    let verdict = qualify_claim(graph, claim, assumed_pass(&claim.text));
    (verdict.status == Unknown).then_some(verdict)
}

/// Does the same for one store's requirement.
pub(crate) fn decline_requirement(
    graph: &DesignGraph,
    store: BoxIndex,
    guarantee: SystemGuarantee,
) -> Option<CheckResult> {
    let verdict = qualify(graph, &[store], subjects_of(guarantee), assumed_pass(""));
    (verdict.status == Unknown).then_some(verdict)
}

/// Whatever withdraws a pass also withdraws a failure.
fn assumed_pass(claim: &str) -> CheckResult {
    CheckResult {
        claim: claim.to_owned(),
        status: Holds,
        ..CheckResult::untested("")
    }
}

/// Applies the rule to a claim, for each store that its operations reach.
pub(crate) fn qualify_claim(
    graph: &DesignGraph,
    claim: &SystemClaim,
    result: CheckResult,
) -> CheckResult {
    if graph.boxes.iter().all(|it| it.unrun.is_empty()) {
        return result;
    }
    let boxes = boxes_of_claim(graph, claim);
    qualify(graph, &boxes, subjects_of(claim.guarantee), result)
}

/// Returns the boxes that a claim depends on.
pub(crate) fn boxes_of_claim(graph: &DesignGraph, claim: &SystemClaim) -> Vec<BoxIndex> {
    match claim.guarantee {
        Store(_) => Vec::from_iter(graph.main_store()),
        _ => {
            let mut operations = sent_operations(graph, claim);
            operations.extend(
                (0..graph.operations.len())
                    .filter(|&it| claim.is_about_event(&graph.operations, it)),
            );
            reached_boxes(graph, operations)
        }
    }
}

/// Applies the rule to one store's requirement. A verdict that isn't tested has no story to show.
pub(crate) fn qualify_requirement<Story>(
    graph: &DesignGraph,
    store: BoxIndex,
    guarantee: SystemGuarantee,
    (verdict, story): (CheckResult, Option<Story>),
) -> (CheckResult, Option<Story>) {
    let status = verdict.status;
    let verdict = qualify(graph, &[store], subjects_of(guarantee), verdict);
    let story = story.filter(|_| verdict.status == status);
    (verdict, story)
}

/// Applies the rule to a verdict from the load model.
pub(crate) fn qualify_load(graph: &DesignGraph, result: CheckResult) -> CheckResult {
    qualify(
        graph,
        &reached_boxes(graph, 0..graph.operations.len()),
        LOAD_SUBJECTS,
        result,
    )
}

/// Returns why a figure would describe another store, if it would.
pub(crate) fn hidden_figure_reason(store: &GraphBox, figure: &str) -> Option<String> {
    let mut entries = store.unrun.iter();
    let found = entries
        .find(|it| it.changes_the_store() || it.hidden_figures.iter().any(|it| it == figure))?;
    Some(found.note(store.name()))
}

fn reached_boxes(
    graph: &DesignGraph,
    operations: impl IntoIterator<Item = usize>,
) -> Vec<BoxIndex> {
    let mut boxes = Vec::from_iter(
        operations
            .into_iter()
            .flat_map(|it| graph.reached_boxes(it)),
    );
    boxes.sort_unstable();
    boxes.dedup();
    boxes
}

/// A claim can include a requirement or a load run, so applying this again changes nothing.
fn qualify(
    graph: &DesignGraph,
    stores: &[BoxIndex],
    subjects: &[CheckSubject],
    mut result: CheckResult,
) -> CheckResult {
    if result.status == Unknown {
        return result;
    }
    let overlaps = |own: &[CheckSubject]| own.iter().any(|it| subjects.contains(it));
    let mut equivalents = Vec::new();
    for store in stores.iter().map(|&it| &graph.boxes[it]) {
        let mut blocking = Vec::new();
        for part in &store.unrun {
            let (entry, is_affected) = (&part.entry, overlaps(part.affects));
            if let Some(name) = part.runs_as {
                equivalents.extend(is_affected.then(|| RunDifference::RanAs {
                    entry: entry.clone(),
                    part: name.to_owned(),
                }));
            } else if is_affected || result.status == Fails && overlaps(part.could_help) {
                blocking.push(part);
            }
        }
        if let [first, others @ ..] = &blocking[..] {
            let mut entries =
                Vec::from_iter(blocking.iter().map(|it| format!("'{:.60}'", it.entry)));
            entries.dedup();
            let lead = match others {
                [] => String::new(),
                _ => format!("Start with {}. ", entries[0]),
            };
            return CheckResult {
                claim: result.claim,
                ..CheckResult::untested(&format!(
                    "The runs of {} leave out {}, which could change this result. {lead}{}",
                    store.name(),
                    join_with_and(&entries),
                    first.reason
                ))
            };
        }
    }
    result.account.add_differences(equivalents);
    result
}
