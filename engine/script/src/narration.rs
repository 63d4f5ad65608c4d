//! Says what the engine did during the steps of a script whose own captions describe only its moves.

use std::collections::BTreeMap;

use crate::NodeId;
use crate::blocking::internal::{Narration, Narrator, NodeNames, RequestNarration};
use crate::node::full_key;
use crate::outline::outline_line;
use crate::script::{RunOptions, Session};
use crate::sim::trace::TraceKeep;

/// The most characters that one kind of addition can have, so that a caption fits under a phone's picture.
const ADDED_CHARS_MAX: usize = 130;

/// What can follow a step's own caption. Each part is empty, or is whole sentences after a space.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepNarration {
    /// How the last request that arrived in this step got its result.
    pub evidence: String,
    /// What the store did to the key's copies and hints.
    pub changes: String,
    /// What the nodes decided about each other: who leads, and who is down.
    pub decisions: String,
}

/// Joins the first sentence, and as many more as fit. Each is said only once.
fn join_leading(sentences: impl IntoIterator<Item = String>) -> String {
    let mut text = String::new();
    for sentence in sentences {
        let sentence = format!(" {sentence}.");
        if text.contains(&sentence) {
            continue;
        }
        if !text.is_empty() && text.len() + sentence.len() - 2 > ADDED_CHARS_MAX {
            break;
        }
        text += &sentence;
    }
    text
}

/// A write's later sentences describe the end of the step, which the picture shows.
fn select_evidence(request: RequestNarration) -> String {
    let count = match request.is_read || request.has_failed {
        true => request.evidence.len(),
        false => 1,
    };
    join_leading(request.evidence.into_iter().take(count))
}

/// Plays a script while watching `key`, and returns what happened in each step. A step starts at one of `first_lines`, which
/// count from 1 and ascend. If a line doesn't run, nothing is said about the rest.
#[must_use]
pub fn narrate_steps(
    script: &str,
    key: &str,
    first_lines: &[usize],
    names: &NodeNames,
) -> Vec<StepNarration> {
    let mut session = Session::new(&RunOptions {
        keep: TraceKeep::Nothing,
        ..RunOptions::default()
    });
    let mut steps = vec![StepNarration::default(); first_lines.len()];
    // The narrator of the current cluster, and the step that each of its narrations was about.
    let mut current: Option<(Narrator, Vec<Option<usize>>)> = None;
    // The node that got each step's first failed read, and its first failed write, and whether the narrated attempt was ambiguous.
    let mut failed_via = BTreeMap::<_, (NodeId, bool)>::new();
    let lines = Vec::from_iter(script.lines());
    for (number, line) in (1..).zip(&lines) {
        if session.execute_typed("replay.kv", number, line).is_err() {
            break;
        }
        // Asking for a cluster before the script has one would create the default one.
        let Some(Ok(cluster)) = session.cluster().is_some().then(|| session.cluster_mut()) else {
            continue;
        };
        let (narrator, told_steps) = current.get_or_insert_with(|| {
            (
                Narrator::watch(cluster, full_key(0, key.as_bytes())),
                Vec::new(),
            )
        });
        let is_replaced = lines
            .get(number)
            .is_none_or(|next| outline_line(next).verb == "cluster");
        if !is_replaced && !first_lines.contains(&(number + 1)) {
            continue;
        }
        let step = first_lines.iter().rposition(|first| *first <= number);
        told_steps.push(step);
        let Narration {
            requests,
            background,
            is_replicated,
        } = narrator.tell(cluster, names);
        for request in requests.into_iter().filter(|_| is_replicated) {
            if let Some(&Some(asked_in)) = told_steps.get(request.step) {
                // The step's own caption names the node of the first attempt, and a client retries through another.
                let kind = (asked_in, request.is_read);
                let first = failed_via.get(&kind).copied();
                if request.has_failed {
                    // If every attempt fails alike, the caption describes the first, which is the one that a scene draws.
                    if first.is_some_and(|(_, is_ambiguous)| is_ambiguous == request.is_ambiguous) {
                        continue;
                    }
                    let via = first.map_or(request.via, |it| it.0);
                    failed_via.insert(kind, (via, request.is_ambiguous));
                }
                let retry = first
                    .filter(|it| it.0 != request.via)
                    .map(|_| format!(" The last attempt goes through {}.", names.of(request.via)));
                steps[asked_in].evidence = retry.unwrap_or_default() + &select_evidence(request);
            }
        }
        if let Some(step) = step {
            let (decisions, changes): (Vec<_>, Vec<_>) =
                background.into_iter().partition(|it| it.nodes.is_empty());
            steps[step].changes += &join_leading(changes.into_iter().map(|it| it.text));
            steps[step].decisions += &join_leading(decisions.into_iter().map(|it| it.text));
        }
        if is_replaced {
            current = None;
        }
    }
    steps
}
