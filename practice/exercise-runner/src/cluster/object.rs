//! Handles that let a simulated cluster call objects in the learner's process.
//!
//! Use `call` for a method that changes the object, and `call_read_only` for one that doesn't. Both take a closure that
//! parses the result or explains why it is invalid. Use `to_argument` to pass one object to another's method. An
//! exception, a hang or a wrong result ends the run. After that, the [`Object`] returns `None`, and a part can give the
//! engine any valid value.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use kvorum::base::stop::Stop;

use super::in_process::{InProcessSolution, ObjectLease};
use crate::check::{FailedCase, FailureCause, PRINTED_CHARS_MAX, lock_harness};
use crate::error::ExerciseError;
use crate::form::{Step, Wrong};
use crate::harness::Harness;
use crate::story::CallLog;
use crate::value::Value;

/// The connection between one cluster run and the learner's process. Clones share the same run.
#[derive(Clone, Debug)]
pub struct Stage(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    solution: Solution,
    /// The harness's slot that holds the learner's file.
    slot: usize,
    stop: Stop,
    state: Mutex<State>,
}

/// Where the learner's code runs.
#[derive(Debug)]
enum Solution {
    Harness(Arc<Mutex<Harness>>),
    /// The learner's own program owns the cluster. Its calls aren't recorded, because it may run for a long time.
    InProcess(Arc<InProcessSolution>),
}

#[derive(Debug, Default)]
pub(super) struct State {
    objects: u64,
    /// The call history of each object that was passed as an argument to another object.
    handed: BTreeMap<u64, Vec<Step>>,
    /// The failure or error that stopped the run, if any.
    pub(super) over: Option<Result<FailedCase, ExerciseError>>,
    /// A diagnostic from the adapter that may explain a later failure.
    pub(super) remark: Option<String>,
    pub(super) printed: String,
    pub(super) more: u64,
    /// The calls that a replay shows.
    log: Option<CallLog>,
}

impl Stage {
    /// Creates the state for a cluster run that can be ended through `stop`.
    pub(super) fn new(harness: &Arc<Mutex<Harness>>, stop: Stop) -> Self {
        Self::in_slot(harness, stop, 0)
    }

    /// Creates the state of one part in a replay, which records every call in `log`.
    pub(crate) fn logged(
        harness: &Arc<Mutex<Harness>>,
        stop: Stop,
        slot: usize,
        log: CallLog,
    ) -> Self {
        let stage = Self::in_slot(harness, stop, slot);
        stage.lock_state().log = Some(log);
        stage
    }

    fn in_slot(harness: &Arc<Mutex<Harness>>, stop: Stop, slot: usize) -> Self {
        Self(Arc::new(Inner {
            solution: Solution::Harness(Arc::clone(harness)),
            slot,
            stop,
            state: Mutex::default(),
        }))
    }

    pub(super) fn in_process(solution: InProcessSolution, stop: Stop) -> Self {
        Self(Arc::new(Inner {
            solution: Solution::InProcess(Arc::new(solution)),
            slot: 0,
            stop,
            state: Mutex::default(),
        }))
    }

    fn in_process_solution(&self) -> Option<&Arc<InProcessSolution>> {
        match &self.0.solution {
            Solution::InProcess(solution) => Some(solution),
            Solution::Harness(_) => None,
        }
    }

    /// Runs `work` on the log of calls, if there is one.
    pub(crate) fn with_log<T>(&self, work: impl FnOnce(&mut CallLog) -> T) -> Option<T> {
        self.lock_state().log.as_mut().map(work)
    }

    /// Returns the diagnostic that an adapter has recorded, if any.
    pub(crate) fn diagnostic(&self) -> Option<String> {
        self.lock_state().remark.clone()
    }

    pub(super) fn lock_state(&self) -> MutexGuard<'_, State> {
        let state = self.0.state.lock();
        state.unwrap_or_else(PoisonError::into_inner)
    }

    /// Creates an object in the learner's process by running `steps`, the first of which must be `new`.
    #[must_use]
    pub fn create_object(&self, steps: Vec<Step>) -> Object {
        let mut state = self.lock_state();
        state.objects += 1;
        let number = state.objects;
        drop(state);
        let lease = (self.in_process_solution()).map(|it| it.create_object(number, &steps));
        if lease.is_none() {
            self.run_steps(number, Vec::new, &steps);
        }
        Object {
            lease,
            stage: self.clone(),
            number,
            steps: Mutex::new(steps),
        }
    }

    /// Runs `steps` on an object and returns the last result, or `None` if the run has been stopped. `before` supplies
    /// the object's earlier calls for a failure report.
    fn run_steps(
        &self,
        object: u64,
        before: impl FnOnce() -> Vec<Step>,
        steps: &[Step],
    ) -> Option<Value> {
        if self.0.stop.is_stopped() || steps.is_empty() {
            return None;
        }
        let harness = match &self.0.solution {
            Solution::Harness(harness) => harness,
            Solution::InProcess(solution) => {
                return steps
                    .iter()
                    .try_fold(Value::Nothing, |_, step| solution.call(object, step));
            }
        };
        let calls: Vec<Step> = steps.iter().map(|step| step.clone().on(object)).collect();
        let mut harness = lock_harness(harness);
        harness.select_slot(self.0.slot);
        let replies = harness.calls(&calls);
        drop(harness);
        let mut replies = match replies {
            Ok(replies) => replies,
            Err(error) => {
                self.stop_run(Err(error));
                return None;
            }
        };
        let mut state = self.lock_state();
        for (call, reply) in calls.iter().zip(&replies) {
            if let Some(log) = &mut state.log {
                log.record(call, reply);
            }
            if state.printed.len() < PRINTED_CHARS_MAX {
                state.printed.push_str(&reply.printed);
            }
            state.more += reply.more;
        }
        drop(state);
        let made = replies.len();
        match replies.pop()?.answer {
            Ok(answer) => Some(answer),
            Err(raised) => {
                let steps = [before().as_slice(), &steps[..made]].concat();
                self.stop_run(Ok((steps, FailureCause::Raised(raised))));
                None
            }
        }
    }

    /// Stops the run, recording either the calls that led to the learner's failure or an unrelated error.
    fn stop_run(&self, why: Result<(Vec<Step>, FailureCause), ExerciseError>) {
        let mut state = self.lock_state();
        let (printed, more) = (core::mem::take(&mut state.printed), state.more);
        let handed = core::mem::take(&mut state.handed);
        state.over = Some(why.map(|(steps, what)| FailedCase {
            steps: with_argument_histories(&handed, steps),
            what,
            printed,
            more,
        }));
        self.0.stop.stop();
    }

    /// Records a diagnostic to show if the cluster later violates a guarantee. Only the first one is kept.
    pub fn record_diagnostic(&self, text: impl FnOnce() -> String) {
        self.lock_state().remark.get_or_insert_with(text);
    }
}

/// A handle to an object in the learner's process.
#[derive(Debug)]
pub struct Object {
    stage: Stage,
    number: u64,
    steps: Mutex<Vec<Step>>,
    /// This is set only if the object lives in this process.
    lease: Option<ObjectLease>,
}

impl Object {
    /// Calls a mutating method and parses its result with `read`. An exception or an invalid result stops the run. From
    /// then on, calls return `None` and the adapter should fall back to any valid value.
    pub fn call<T>(&self, step: Step, read: impl FnOnce(&Value) -> Result<T, Wrong>) -> Option<T> {
        let answer = self.call_read_only(step.clone(), read);
        if self.lease.is_none() {
            self.lock_steps().push(step);
        }
        answer
    }

    /// Calls a read-only method. This works like [`call`](Self::call), but doesn't add the step to the object's
    /// history.
    pub fn call_read_only<T>(
        &self,
        step: Step,
        read: impl FnOnce(&Value) -> Result<T, Wrong>,
    ) -> Option<T> {
        let steps = [step];
        let before = || self.history();
        let answer = self.stage.run_steps(self.number, before, &steps)?;
        match read(&answer) {
            Ok(answer) => Some(answer),
            Err(wrong) => {
                if let Some(solution) = self.stage.in_process_solution() {
                    solution.reject_answer(&steps[0], &answer, &wrong);
                    return None;
                }
                let steps = [self.history(), steps.into()].concat();
                self.stage
                    .stop_run(Ok((steps, FailureCause::Wrong(wrong, answer))));
                None
            }
        }
    }

    /// Returns a value that passes this object as an argument to another object. This object must not be mutated
    /// afterward, because it becomes part of the other object's history.
    #[must_use]
    pub fn to_argument(&self) -> Value {
        if self.lease.is_none() {
            let steps = self.history();
            self.stage.lock_state().handed.insert(self.number, steps);
        }
        Value::Object(self.number)
    }

    /// Returns the calls that created and mutated this object.
    #[must_use]
    pub fn history(&self) -> Vec<Step> {
        self.lock_steps().clone()
    }

    fn lock_steps(&self) -> MutexGuard<'_, Vec<Step>> {
        self.steps.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Prepends the histories of all objects that `steps` use as arguments, directly or indirectly, so that the result can
/// be replayed on its own.
fn with_argument_histories(handed: &BTreeMap<u64, Vec<Step>>, steps: Vec<Step>) -> Vec<Step> {
    let objects = |steps: &[Step]| -> Vec<u64> {
        let arguments = steps.iter().flat_map(|step| &step.with);
        let object = |argument: &Value| match argument {
            Value::Object(number) => Some(*number),
            _ => None,
        };
        arguments.filter_map(object).collect()
    };
    let (mut needed, mut open) = (BTreeSet::new(), objects(&steps));
    while let Some(number) = open.pop() {
        if needed.insert(number) {
            open.extend(
                handed
                    .get(&number)
                    .map_or(Vec::new(), |steps| objects(steps)),
            );
        }
    }
    if needed.is_empty() {
        return steps;
    }
    // An argument was created before the object that received it, so ordering by object number respects dependencies.
    let names: BTreeMap<u64, u64> = needed.into_iter().zip(1..).collect();
    let last = names.len() as u64 + 1;
    let named = |step: &Step, on: u64| {
        let mut step = step.clone().on(on);
        for argument in &mut step.with {
            if let Value::Object(number) = argument {
                *number = names[number];
            }
        }
        step
    };
    let before = names.iter().flat_map(|(number, name)| {
        let steps = handed.get(number).map_or(&[][..], Vec::as_slice);
        steps.iter().map(|step| named(step, *name))
    });
    before
        .chain(steps.iter().map(|step| named(step, last)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::call;

    #[test]
    fn objects_passed_as_arguments_are_listed_before_the_object_that_receives_them() {
        let sync = |from: u64| call!("sync", Value::Object(from));
        let handed = BTreeMap::from([
            (3, vec![call!("new", "x")]),
            (5, vec![call!("new", "y")]),
            (8, vec![call!("new", "z"), sync(3)]),
        ]);
        assert_eq!(
            with_argument_histories(&handed, vec![call!("new", "w"), sync(8)]),
            [
                call!("new", "x").on(1),
                call!("new", "z").on(2),
                sync(1).on(2),
                call!("new", "w").on(3),
                sync(2).on(3),
            ]
        );
        let alone = vec![call!("new", "w"), call!("values")];
        assert_eq!(with_argument_histories(&handed, alone.clone()), alone);
    }
}
