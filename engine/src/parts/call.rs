//! Calling a learner's object, and what becomes of it when that fails.

use core::fmt;
use std::sync::Arc;

use super::value::{PartValue, shown};
use crate::Error;
use crate::base::stop::Stop;

/// An object of another language.
pub trait PartObject: fmt::Debug + Send + Sync {
    /// Whether it has this method; a class, whether its objects have.
    fn has(&self, method: &str) -> bool;

    /// Calls a method, by its name in Python.
    ///
    /// # Errors
    /// What the method raised.
    fn call(&self, method: &'static str, arguments: &[PartValue]) -> Result<PartValue, Raised>;

    /// Makes an object of a class.
    ///
    /// # Errors
    /// What its constructor raised.
    fn make(&self, arguments: &[PartValue]) -> Result<Arc<dyn PartObject>, Raised>;
}

/// An exception, as its language prints it in a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Raised(pub String);

/// A part's object, and the way to say that it failed.
#[derive(Clone, Debug)]
pub(super) struct Caller {
    part: &'static str,
    object: Arc<dyn PartObject>,
    stop: Stop,
}

impl Caller {
    pub(super) fn new(part: &'static str, object: Arc<dyn PartObject>, stop: Stop) -> Self {
        Self { part, object, stop }
    }

    /// Asks the object, and has `read` make sense of the answer, which should be as `wanted` says. None where that failed,
    /// and while a run that was broken off has not ended yet: whatever makes sense will do then.
    pub(super) fn ask<T>(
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
                let wrong = format!("returned {}; this must be {wanted}", shown(&answer));
                self.fail(method, arguments, &wrong)
            }),
            Err(Raised(words)) => self.fail(method, arguments, &format!("raised {words}")),
        }
    }

    /// Whether the run is being stopped, in which case the object isn't called.
    pub(super) fn is_stopped(&self) -> bool {
        self.stop.is_stopped()
    }

    /// The same of a method that tells nothing.
    pub(super) fn tell(&self, method: &'static str, arguments: &[PartValue]) {
        self.ask(method, arguments, "nothing", |_| Some(()));
    }

    /// An object of the class; none where its constructor failed.
    pub(super) fn make(&self, arguments: &[PartValue]) -> Option<Self> {
        if self.stop.is_stopped() {
            return None;
        }
        match self.object.make(arguments) {
            Ok(object) => Some(Self {
                object,
                ..self.clone()
            }),
            Err(Raised(words)) => self.fail("", arguments, &format!("raised {words}")),
        }
    }

    fn fail<T>(&self, method: &str, asked: &[PartValue], wrong: &str) -> Option<T> {
        let dot = if method.is_empty() { "" } else { "." };
        let asked: Vec<String> = asked.iter().map(shown).collect();
        self.stop.break_off(Error::PartFailed {
            detail: format!("{}{dot}{method}({}) {wrong}", self.part, asked.join(", ")),
        });
        None
    }
}
