//! What the `kvorum` command and this crate's tests need. This isn't a stable API.

use crate::check::{Failure, StageChecker};
use crate::protocol::node_name;
use crate::stages::ProjectStage;
use crate::timeline::select_summary_lines;

/// Returns the indexes of the `actions` to print. A long run keeps its end, and the faults and elections before it.
#[must_use]
pub fn summary_lines(failure: &Failure) -> Vec<usize> {
    select_summary_lines(failure.actions.len(), &failure.milestones)
}

/// Returns the node that fell behind, or else the node that took the last step.
#[must_use]
pub fn node_to_replay(failure: &Failure) -> String {
    match (failure.stalled_node, failure.trace.steps().next_back()) {
        (None, Some(step)) => step.event.dest.clone(),
        (node, _) => node_name(node.unwrap_or(0)),
    }
}

/// Saves the time of replaying the next stage's passing runs, for a program that is known to be deterministic.
pub fn skip_determinism_check(checker: &mut StageChecker, stage: &ProjectStage) {
    checker.replayed_stage = Some(stage.number);
}
