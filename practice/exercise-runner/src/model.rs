//! Helpers for checks that compare the learner's object with a simple model, one step at a time.

use super::form::{Done, Step, Wrong};
use super::value::Value;

/// Applies the steps of the last call's object to a new model, and compares the last results. `apply` returns the
/// expected result with its explanation, or `None` if the method returns nothing.
pub(crate) fn check_last_call_against_model<M: Default>(
    done: &[Done],
    apply: fn(&mut M, &Step) -> Option<(Value, String)>,
) -> Result<(), Wrong> {
    let mut model = M::default();
    let mut expected = None;
    let object = done.last().map(|last| last.step.on);
    for Done { step, .. } in done.iter().filter(|each| Some(each.step.on) == object) {
        expected = apply(&mut model, step);
    }
    match (expected, done.last()) {
        (Some((expected, why)), Some(last)) if !expected.is_met_by(&last.answer) => {
            Err(Wrong::answer(expected, why))
        }
        _ => Ok(()),
    }
}

/// Returns whether exactly the first step of each object is `new`, and `is_allowed` accepts every call.
pub(crate) fn are_calls_valid(steps: &[Step], is_allowed: fn(&str, &[Value]) -> bool) -> bool {
    steps.iter().enumerate().all(|(at, step)| {
        let is_first = steps[..at].iter().all(|earlier| earlier.on != step.on);
        (step.method == "new") == is_first && is_allowed(step.method, &step.with)
    })
}

/// Returns whether the first argument, which is the current time, never decreases after the `new` step.
pub(crate) fn time_never_decreases(steps: &[Step]) -> bool {
    let calls = steps.iter().filter(|step| step.method != "new");
    calls.map(|step| step.int_argument(0)).is_sorted()
}

impl Step {
    /// Returns the string argument at `index`, or an empty string if there is none.
    pub(crate) fn text_argument(&self, index: usize) -> String {
        let text = self.with.get(index).and_then(Value::text);
        text.unwrap_or_default().to_owned()
    }

    /// Returns the integer argument at `index`, or 0 if there is none.
    pub(crate) fn int_argument(&self, index: usize) -> i64 {
        let number = self.with.get(index).and_then(Value::int);
        number.unwrap_or_default() as i64
    }
}
