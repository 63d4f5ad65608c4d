//! The calls of the home, review, progress and speaking pages. They keep no state besides the learner's store, so the
//! server and the static site give the same responses. Showing the plan also saves the day's time zone.
//!
//! `designs/page-calls/src/table.rs` lists the calls, with their handlers and types.

#[cfg(any(target_arch = "wasm32", test))]
mod browser;
mod cards;
mod challenge;
mod drill;
pub(crate) mod ending;
mod links;
mod overview;
mod path;
mod progress;
mod review;
mod schedule;
pub(crate) mod search;
#[cfg(test)]
mod tests;
pub(crate) mod transfer;
mod whiteboard;

use kvorum_challenges::{AnswerEdit, DrillQuestions, DrillResult, PuzzleRequest, PuzzleView};
use kvorum_labs::{Declined, read};
use kvorum_page_calls::dispatch_call;
use kvorum_quiz::HAS_SIMULATOR;
use kvorum_quiz::exercise::ExerciseOutline;
use kvorum_quiz::typed::at_utc_offset;
use kvorum_quiz::{Bank, RecordError, RecordedVerdict, STAFF_CHAPTER, StudyStore, lesson_title};
use serde_json::Value;

use crate::{malformed, unknown};

#[cfg(any(target_arch = "wasm32", test))]
pub(crate) use browser::{handle_page_call, with_answer_log};
pub use transfer::IMPORT_BYTES_MAX;

/// The cap on the recorded answer time, in milliseconds (one day), because a page may be left open.
const ELAPSED_MS_MAX: u64 = 86_400_000;

/// Handles the study pages' calls for the course's questions, cards and exercises.
#[derive(Debug)]
pub struct StudyCoach {
    bank: Bank,
    exercises: Vec<ExerciseOutline>,
}

/// Everything that one call works with, besides its request.
struct StudyContext<'a> {
    bank: &'a Bank,
    exercises: &'a [ExerciseOutline],
    store: &'a dyn StudyStore,
    now_ms: i64,
}

impl StudyCoach {
    /// Creates a coach for a course.
    #[must_use]
    pub fn new(bank: Bank, exercises: Vec<ExerciseOutline>) -> Self {
        Self { bank, exercises }
    }

    /// Handles a call. Any change is saved in `store` before the response is returned.
    ///
    /// # Errors
    /// Returns [`Declined`] if the request is invalid or the store fails.
    pub fn call(
        &self,
        call: &str,
        sent: &Value,
        store: &dyn StudyStore,
        now_ms: i64,
    ) -> Result<Value, Declined> {
        let context = &StudyContext {
            bank: &self.bank,
            exercises: &self.exercises,
            store,
            now_ms,
        };
        let reply = dispatch_call!(
            Study,
            call,
            sent,
            (context),
            malformed,
            is_whole = HAS_SIMULATOR
        );
        reply.ok_or_else(|| match HAS_SIMULATOR {
            true => unknown(format!("unknown call {call}")),
            false => Declined::impossible("send this call to the study module"),
        })
    }
}

/// Runs `work` in the time zone that `request` gives as `utc_offset_minutes`, or else in the system's.
///
/// # Errors
/// Returns the error from `work`, or [`Declined`] if the offset is invalid.
pub fn with_request_time_zone<T>(
    request: &Value,
    work: impl FnOnce() -> Result<T, Declined>,
) -> Result<T, Declined> {
    let Some(minutes) = request.get("utc_offset_minutes") else {
        return work();
    };
    at_utc_offset(read(minutes)?, work).unwrap_or_else(|| {
        Err(Declined::impossible(format!(
            "{minutes} minutes is not a time zone offset; check this device's clock"
        )))
    })
}

/// Checks the lesson number of a request that may have one.
///
/// # Errors
/// Returns [`Declined::UNKNOWN`] if the course has no such lesson.
pub fn validate_lesson(lesson: Option<u64>) -> Result<Option<u8>, Declined> {
    let check = |number: u64| {
        let lesson = u8::try_from(number)
            .ok()
            .filter(|lesson| lesson_title(*lesson).is_some());
        lesson.ok_or_else(|| {
            let message =
                format!("there is no lesson {number}; choose one from 1 to {STAFF_CHAPTER}");
            unknown(message)
        })
    };
    lesson.map(check).transpose()
}

fn store_error(error: RecordError) -> Declined {
    Declined::new(Declined::BROKEN, error)
}
