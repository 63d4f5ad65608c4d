//! Calls a solution that lives in this process, as it does when a Python or Java program passes it to a cluster.
//!
//! Each package wraps the solution in a *host* object with two methods. `has_method(name)` says whether the solution
//! defines a method. `run_step(method, object, arguments, released)` makes one call, and first forgets the `released`
//! objects. Its arguments and result are JSON, in the form that the harness uses.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use kvorum::Error;
use kvorum::base::stop::Stop;
use kvorum::parts::{PartObject, PartValue, Raised};
use serde_json::Value as Json;

use super::PluggableExercise;
use crate::form::{Step, Wrong};
use crate::language::Language;
use crate::value::Value;

/// The maximum number of characters of one value in an error message.
const SHOWN_CHARS_MAX: usize = 200;

/// A solution in this process. If it fails, only the cluster's current call fails, so its objects must stay usable.
#[derive(Debug)]
pub(super) struct InProcessSolution {
    solves: PluggableExercise,
    language: Language,
    host: Arc<dyn PartObject>,
    stop: Stop,
    objects: Mutex<Objects>,
}

#[derive(Debug, Default)]
struct Objects {
    /// The steps that create each object that doesn't exist yet, because a call failed before or during them.
    uncreated: BTreeMap<u64, Vec<Step>>,
    /// The objects that the host may forget. A drop can happen where calling the host isn't allowed, so they are sent
    /// with the next call.
    released: Vec<u64>,
}

/// Releases an object of an [`InProcessSolution`] when dropped.
#[derive(Debug)]
pub(super) struct ObjectLease {
    solution: Arc<InProcessSolution>,
    object: u64,
}

impl Drop for ObjectLease {
    fn drop(&mut self) {
        let mut objects = self.solution.lock_objects();
        objects.uncreated.remove(&self.object);
        objects.released.push(self.object);
    }
}

impl InProcessSolution {
    pub(super) fn new(
        solves: PluggableExercise,
        language: Language,
        host: Arc<dyn PartObject>,
        stop: Stop,
    ) -> Self {
        Self {
            solves,
            language,
            host,
            stop,
            objects: Mutex::default(),
        }
    }

    fn lock_objects(&self) -> MutexGuard<'_, Objects> {
        self.objects.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn has_method(&self, method: &str) -> bool {
        let name = PartValue::Text(self.language.convert_identifier(method));
        self.host.call("has_method", &[name]) == Ok(PartValue::Bool(true))
    }

    /// Creates `object` by running `steps`. If that fails, the next call that needs the object tries again.
    pub(super) fn create_object(self: &Arc<Self>, object: u64, steps: &[Step]) -> ObjectLease {
        self.lock_objects().uncreated.insert(object, steps.to_vec());
        self.ensure_created(object);
        ObjectLease {
            solution: Arc::clone(self),
            object,
        }
    }

    fn ensure_created(&self, object: u64) -> Option<()> {
        let Some(steps) = self.lock_objects().uncreated.remove(&object) else {
            return Some(());
        };
        if steps.iter().all(|step| self.call(object, step).is_some()) {
            return Some(());
        }
        self.lock_objects().uncreated.insert(object, steps);
        None
    }

    /// Makes one call. Returns `None` if it fails, or if an earlier failure hasn't been reported yet.
    pub(super) fn call(&self, object: u64, step: &Step) -> Option<Value> {
        if self.stop.is_stopped() {
            return None;
        }
        self.ensure_created(object)?;
        for argument in &step.with {
            if let Value::Object(other) = argument {
                self.ensure_created(*other)?;
            }
        }
        let number = |object: u64| PartValue::Int(object.cast_signed());
        let released = core::mem::take(&mut self.lock_objects().released);
        let arguments: Json = step.with.iter().map(Value::to_json).collect();
        let request = [
            PartValue::Text(self.language.convert_identifier(step.method)),
            number(object),
            PartValue::Text(arguments.to_string()),
            PartValue::List(released.into_iter().map(number).collect()),
        ];
        match self.host.call("run_step", &request) {
            Ok(PartValue::Text(text)) => Some(match serde_json::from_str(&text) {
                Ok(json) => Value::from_json(&json),
                Err(_) => Value::Other(text),
            }),
            Ok(other) => Some(Value::Other(other.to_string())),
            Err(Raised(exception)) => {
                self.fail(step, &format!("raised {exception}"));
                None
            }
        }
    }

    /// Fails the cluster's current call, because `step` returned an `answer` that the cluster can't use.
    pub(super) fn reject_answer(&self, step: &Step, answer: &Value, wrong: &Wrong) {
        let answer = shorten(self.solves.exercise().format_result(
            step.method,
            answer,
            self.language,
        ));
        let why = self.language.adapt_text(&wrong.why);
        self.fail(step, &format!("returned {answer}. {why}"));
    }

    fn fail(&self, step: &Step, what: &str) {
        let show = |argument: &Value| match argument {
            Value::Object(_) => "other".to_owned(),
            argument => shorten(argument.code(self.language)),
        };
        let arguments: Vec<String> = step.with.iter().map(show).collect();
        let method = self.language.convert_identifier(step.method);
        let detail = format!(
            "{}.{method}({}) {what}",
            self.solves.setting,
            arguments.join(", ")
        );
        self.stop.abort_operation(Error::PartFailed { detail });
    }
}

fn shorten(text: String) -> String {
    match text.char_indices().nth(SHOWN_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
