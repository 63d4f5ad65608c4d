//! Stores the steps of a whole system's counterexample in [`ExampleRun::script`], whose type can't gain a field.

use kvorum_design_search::internal::{StoryKind, SystemCounterexample};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::finding::{ClaimFinding, ExampleRun, FaultFootprint};

/// How the fault id of such a run starts.
pub(crate) const SYSTEM_FAULT_PREFIX: &str = "system-";

/// One step of a counterexample, on the design's own boxes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CounterexampleStep {
    /// The virtual time since the first step.
    pub seconds: f64,
    /// `step`, `fault` or `violation`.
    pub kind: String,
    /// The IDs of the boxes to highlight.
    pub boxes: Vec<String>,
    /// Whether `boxes` are the two ends of an arrow.
    pub arrow: bool,
    /// What happens.
    pub caption: String,
    /// The same moment inside the nearest store, unless the run has no store.
    pub inside: Option<StoreMoment>,
}

/// A place in the scenario script that replays what a store's nodes did in a counterexample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoreMoment {
    /// The store's name, with its region if each region has its own cluster.
    pub store: String,
    /// The line's number, from 1.
    pub line: usize,
    /// The script. Only the first of the steps that are in one store has it.
    pub script: Option<String>,
}

pub(super) fn to_example_run(found: SystemCounterexample) -> ExampleRun {
    let steps = Vec::from_iter(found.steps.into_iter().map(|it| {
        CounterexampleStep {
            seconds: it.seconds,
            kind: match it.kind {
                StoryKind::Step => "step",
                StoryKind::Fault => "fault",
                StoryKind::Violation => "violation",
            }
            .to_owned(),
            boxes: it.boxes,
            arrow: it.is_arrow,
            caption: it.caption,
            inside: it.inside.map(|it| StoreMoment {
                store: it.store,
                line: it.line,
                script: it.script,
            }),
        }
    }));
    ExampleRun {
        fault: format!("{SYSTEM_FAULT_PREFIX}{}", found.fault),
        title: found.title,
        why: found.why,
        script: json!(steps).to_string(),
        step: Some(steps.len()),
        hit: FaultFootprint::default(),
    }
}

/// Returns a run's steps, or `None` if its `script` is a real script or a design file.
#[must_use]
pub fn counterexample_steps(fault: &str, script: &str) -> Option<Vec<CounterexampleStep>> {
    fault
        .starts_with(SYSTEM_FAULT_PREFIX)
        .then(|| serde_json::from_str(script).unwrap_or_default())
}

/// Lists the steps with their numbers, one per line, each after `prefix`.
pub(crate) fn format_steps(steps: &[CounterexampleStep], prefix: &str) -> String {
    Vec::from_iter(
        (1..)
            .zip(steps)
            .map(|(number, it)| format!("{prefix}{number}. {}\n", it.caption)),
    )
    .concat()
}

/// Replaces the `script` of a JSON object with `steps`, if there are any.
pub(crate) fn with_steps(mut object: Value, steps: Option<Vec<CounterexampleStep>>) -> Value {
    if let Some(steps) = steps {
        (object["script"], object["steps"]) = (json!(""), json!(steps));
    }
    object
}

/// Returns a finding as pages and `--json` get it.
#[must_use]
pub fn finding_json(finding: &ClaimFinding) -> Value {
    let mut object = json!(finding);
    let steps = finding
        .example
        .as_ref()
        .and_then(|it| counterexample_steps(&it.fault, &it.script));
    object["example"] = with_steps(object["example"].take(), steps);
    object
}
