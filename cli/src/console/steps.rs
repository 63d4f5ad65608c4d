//! The text of a counterexample's steps.

use kvorum_lessons::interview::internal::CounterexampleStep;

/// The shortest wait between two steps that is shown. Shorter ones are mostly network latency.
const WAIT_SECONDS_MIN: f64 = 0.5;

/// Returns the caption of the step at `index`, after the time since the previous step if that is long.
pub(crate) fn caption_with_wait(steps: &[CounterexampleStep], index: usize) -> String {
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
