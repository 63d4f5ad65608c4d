//! Handles `POST /api/study/*`, the calls of the home, review, progress and speaking pages.

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, LazyLock};

use axum::http::StatusCode;
use kvorum_design_check::run_cancelable;
use kvorum_labs::{Declined, read};
use kvorum_quiz::{BankError, Clock as _, SystemClock};
use kvorum_study::ExportRequest;
use kvorum_study::quiz::{StudyCoach, with_request_time_zone};
use serde_json::Value;

use super::answer::Answers;
use super::live::{HttpError, http_error};
use super::work::ServedWork;

static COACH: LazyLock<Result<StudyCoach, BankError>> = LazyLock::new(|| {
    Ok(StudyCoach::new(
        kvorum_course::course_bank()?,
        crate::exercise_outlines(),
    ))
});

pub(super) fn handle_study_call(
    (answers, work): &(Arc<Answers>, Arc<ServedWork>),
    call: &str,
    sent: &Value,
) -> Result<Value, HttpError> {
    // The server's imports and exports include the learner's files.
    match call {
        "import" => return work.import(&read(sent)?),
        "export" if !read::<ExportRequest>(sent)?.calendar => return work.export(),
        _ => {}
    }
    let coach = COACH
        .as_ref()
        .map_err(|wrong| Declined::new(Declined::BROKEN, wrong))?;
    Ok(answers.with_database(|record| {
        with_request_time_zone(sent, || {
            coach.call(call, sent, record, SystemClock.now_ms())
        })
    })?)
}

/// Runs a call that can take long and stores nothing, until the page cancels it or is closed.
pub(super) fn run_until_canceled(
    canceled: &Arc<AtomicBool>,
    call: impl FnOnce() -> Result<Value, Declined>,
) -> Result<Value, HttpError> {
    match run_cancelable(canceled, call) {
        Some(told) => Ok(told?),
        None => Err(http_error(StatusCode::GONE, "the run was canceled")),
    }
}
