//! Helpers for checks that compare the learner's object with a simple model, one step at a time.

use super::form::{Done, Step, Wrong};
use super::value::Value;

/// Applies every step to a new model, and compares the last result with the model's. `apply` returns the expected
/// result with its explanation, or `None` if the method returns nothing.
pub(crate) fn replay<M: Default>(
    done: &[Done],
    apply: fn(&mut M, &Step) -> Option<(Value, String)>,
) -> Result<(), Wrong> {
    let mut model = M::default();
    let mut expected = None;
    for Done { step, .. } in done {
        expected = apply(&mut model, step);
    }
    match (expected, done.last()) {
        (Some((expected, why)), Some(last)) if !expected.is_met_by(&last.answer) => {
            Err(Wrong::answer(expected, why))
        }
        _ => Ok(()),
    }
}

/// Returns whether only the first step is `new`, and `is_allowed` accepts the method and arguments of every step.
pub(crate) fn calls_fit(steps: &[Step], is_allowed: fn(&str, &[Value]) -> bool) -> bool {
    steps.iter().enumerate().all(|(at, step)| {
        (step.method == "new") == (at == 0) && is_allowed(step.method, &step.with)
    })
}

/// Returns whether the first argument, which is the current time, never decreases after the `new` step.
pub(crate) fn time_never_decreases(steps: &[Step]) -> bool {
    steps.iter().skip(1).map(|step| step.int_at(0)).is_sorted()
}

impl Step {
    /// Returns the string argument at `index`, or an empty string if there is none.
    pub(crate) fn text_at(&self, index: usize) -> String {
        let text = self.with.get(index).and_then(Value::text);
        text.unwrap_or_default().to_owned()
    }

    /// Returns the integer argument at `index`, or 0 if there is none.
    pub(crate) fn int_at(&self, index: usize) -> i64 {
        let number = self.with.get(index).and_then(Value::int);
        number.unwrap_or_default() as i64
    }
}
