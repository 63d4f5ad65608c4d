//! Fits a whole design's counterexample into [`ClaimFinding`] and into an interview's journal. Neither has a field for
//! its steps, so they follow the script as one comment.

use kvorum_design::internal::{BehaviorKind, DesignGraph};
use serde_json::{Value, json};

use super::finding::ClaimFinding;
use crate::scripts::RequirementResult;
use crate::verdict::{CheckResult, CounterexampleStep, SYSTEM_FAULT_PREFIX, StoreMoment};

const STEPS_COMMENT: &str = "\n# steps: ";

impl From<CheckResult> for ClaimFinding {
    fn from(result: CheckResult) -> Self {
        let CheckResult {
            claim,
            status,
            runs,
            account,
            faults,
            mut example,
            steps,
            fix,
            ..
        } = result;
        if let Some(run) = example.as_mut().filter(|_| !steps.is_empty()) {
            run.script += &format!("{STEPS_COMMENT}{}\n", json!(steps));
        }
        Self {
            claim,
            status,
            runs,
            summary: account.summary(),
            faults,
            example,
            cure: fix,
        }
    }
}

/// Separates a script from its steps. An older journal has only the steps.
fn split_script(script: &str) -> (&str, &str) {
    script
        .rsplit_once(STEPS_COMMENT)
        .unwrap_or(if script.starts_with("[{") {
            ("", script)
        } else {
            (script, "")
        })
}

#[must_use]
pub fn runnable_script(script: &str) -> &str {
    split_script(script).0
}

/// Returns a run's steps, or `None` unless it is a run of the whole design.
#[must_use]
pub fn counterexample_steps(fault: &str, script: &str) -> Option<Vec<CounterexampleStep>> {
    fault
        .starts_with(SYSTEM_FAULT_PREFIX)
        .then(|| serde_json::from_str(split_script(script).1).unwrap_or_default())
}

/// Moves the steps from the `script` of a JSON object to its `steps`, if there are any.
#[must_use]
pub fn with_steps(mut object: Value, steps: Option<Vec<CounterexampleStep>>) -> Value {
    if let Some(steps) = steps {
        (object["script"], object["steps"]) = (
            json!(object["script"].as_str().map(runnable_script)),
            json!(steps),
        );
    }
    object
}

/// Returns a finding as pages and `--json` get it.
#[must_use]
pub fn finding_json(finding: &ClaimFinding) -> Value {
    let (mut object, run) = (json!(finding), finding.example.as_ref());
    object["example"] = with_steps(
        object["example"].take(),
        run.and_then(|it| counterexample_steps(&it.fault, &it.script)),
    );
    object
}

/// Retells a counterexample as the run of one store, which a page plays on that store's nodes. Returns `None` if a box
/// other than that store holds data in it, or fails.
#[must_use]
pub fn steps_on_open_store(
    graph: &DesignGraph,
    steps: &[CounterexampleStep],
) -> Option<Vec<CounterexampleStep>> {
    use BehaviorKind::{Balancer, Client, Service, Store};
    let kind = |id: &String| graph.find_box(id).map(|it| graph.boxes[it].kind());
    let mut ids = steps.iter().flat_map(|it| &it.boxes);
    let store = ids.find(|it| kind(it) == Some(Store))?;
    let first = steps[0].inside.as_ref().filter(|it| it.script.is_some())?;
    let only_forwards = |id| matches!(kind(id), Some(Client | Balancer | Service));
    let is_about_store = steps.iter().all(|step| {
        step.inside
            .as_ref()
            .is_some_and(|it| it.store == first.store)
            && step.boxes.iter().all(|it| it == store || only_forwards(it))
            && (step.kind != "fault" || step.boxes.is_empty() || step.boxes.contains(store))
    });
    if !is_about_store || steps.iter().all(|it| it.boxes == [store.as_str()]) {
        return None;
    }
    let retold = RequirementResult::from_search(&CheckResult {
        steps: steps.to_vec(),
        ..CheckResult::untested("")
    });
    let mut script = Some(retold.script);
    let steps = retold.steps.into_iter().map(|it| CounterexampleStep {
        seconds: 0.0,
        kind: it.kind,
        boxes: vec![store.clone()],
        arrow: false,
        caption: it.caption,
        inside: Some(StoreMoment {
            store: first.store.clone(),
            line: it.first_line,
            script: script.take(),
            drawn_nodes: first.drawn_nodes.clone(),
        }),
    });
    Some(steps.collect())
}

/// The shortest wait between two steps that is shown. Shorter ones are mostly network latency.
const WAIT_SECONDS_MIN: f64 = 0.5;

/// Returns the caption of the step at `index`, after the time since the previous step if that is long.
#[must_use]
pub fn caption_with_wait(steps: &[CounterexampleStep], index: usize) -> String {
    let step = &steps[index];
    let seconds = step.seconds - steps[index.saturating_sub(1)].seconds;
    if seconds < WAIT_SECONDS_MIN {
        return step.caption.clone();
    }
    format!(
        "({} s later) {}",
        (seconds * 10.0).round() / 10.0,
        step.caption
    )
}
