//! Presents the steps of a whole design's counterexample.

use kvorum_design::{BehaviorKind, DesignGraph};

use crate::scripts::StoreStory;
use crate::verdict::{CheckResult, CounterexampleStep, StoreMoment};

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
    let retold = StoreStory::from_search(&CheckResult {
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
