//! Calls methods on a learner's Python or Java object, and handles failures in those calls.

use core::fmt;
use std::sync::Arc;

use super::value::{PartValue, format_value};
use crate::Error;
use crate::base::stop::Stop;

/// A handle to a Python or Java object or class.
pub trait PartObject: fmt::Debug + Send + Sync {
    /// Returns whether the object has this method. For a class, returns whether its instances have it.
    fn has(&self, method: &str) -> bool;

    /// Calls a method. `method` is the method's name as spelled in Python.
    ///
    /// # Errors
    /// Returns the exception that the method raised.
    fn call(&self, method: &'static str, arguments: &[PartValue]) -> Result<PartValue, Raised>;

    /// Creates an instance of this class.
    ///
    /// # Errors
    /// Returns the exception that the constructor raised.
    fn make(&self, arguments: &[PartValue]) -> Result<Arc<dyn PartObject>, Raised>;
}

/// A Python or Java exception, formatted as one line of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Raised(pub String);

/// Calls a learner's object, and interrupts the simulation with an error if a call fails.
#[derive(Clone, Debug)]
pub(super) struct PartCaller {
    part: &'static str,
    object: Arc<dyn PartObject>,
    stop: Stop,
}

impl PartCaller {
    pub(super) fn new(part: &'static str, object: Arc<dyn PartObject>, stop: Stop) -> Self {
        Self { part, object, stop }
    }

    /// Calls `method` and converts its result with `read`. `wanted` describes a valid result, for the error message.
    /// Returns `None` if the call fails or the simulation is already stopping. The caller can then use any valid
    /// fallback.
    pub(super) fn call_and_convert<T>(
        &self,
        method: &'static str,
        arguments: &[PartValue],
        wanted: &str,
        read: impl FnOnce(&PartValue) -> Option<T>,
    ) -> Option<T> {
        if self.stop.is_stopped() {
            return None;
        }
        match self.object.call(method, arguments) {
            Ok(answer) => read(&answer).or_else(|| {
                let wrong = format!("returned {}; this must be {wanted}", format_value(&answer));
                self.fail_with_wrong_result(method, arguments, &wrong)
            }),
            Err(Raised(words)) => {
                self.fail_with_wrong_result(method, arguments, &format!("raised {words}"))
            }
        }
    }

    /// Whether the run is being stopped, in which case the object isn't called.
    pub(super) fn is_stopped(&self) -> bool {
        self.stop.is_stopped()
    }

    /// Calls `method` and ignores its return value.
    pub(super) fn call_ignoring_result(&self, method: &'static str, arguments: &[PartValue]) {
        self.call_and_convert(method, arguments, "nothing", |_| Some(()));
    }

    /// Creates an instance of the learner's class. Returns `None` if the constructor fails or the simulation is
    /// stopping.
    pub(super) fn instantiate(&self, arguments: &[PartValue]) -> Option<Self> {
        if self.stop.is_stopped() {
            return None;
        }
        match self.object.make(arguments) {
            Ok(object) => Some(Self {
                object,
                ..self.clone()
            }),
            Err(Raised(words)) => {
                self.fail_with_wrong_result("", arguments, &format!("raised {words}"))
            }
        }
    }

    fn fail_with_wrong_result<T>(
        &self,
        method: &str,
        asked: &[PartValue],
        wrong: &str,
    ) -> Option<T> {
        self.stop_run_with_error(method, asked, wrong);
        None
    }

    fn stop_run_with_error(&self, method: &str, asked: &[PartValue], wrong: &str) {
        let dot = if method.is_empty() { "" } else { "." };
        let asked: Vec<String> = asked.iter().map(format_value).collect();
        self.stop.abort_operation(Error::PartFailed {
            detail: format!("{}{dot}{method}({}) {wrong}", self.part, asked.join(", ")),
        });
    }
}
