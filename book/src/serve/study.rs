//! Handles `POST /api/study/*` and their internal routes, the calls of the home, review, progress and speaking pages.

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, LazyLock};

use axum::http::StatusCode;
use kvorum_design_check::internal::run_cancelable;
use kvorum_quiz::{BankError, Clock as _, Prompt, SystemClock};
use kvorum_stage::Declined;
use kvorum_study::internal::handle_search_call;
use kvorum_study::quiz::{StudyCoach, with_request_time_zone};
use serde_json::Value;

use super::answer::Answers;
use super::live::{HttpError, http_error};
use super::work::ServedWork;

static COACH: LazyLock<Result<StudyCoach, BankError>> = LazyLock::new(|| {
    Ok(StudyCoach::new(
        kvorum_lessons::internal::course_bank()?,
        Prompt::embedded()?,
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
        "import" => return work.import(sent),
        "export" if sent["calendar"] != true => return work.export(),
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

/// Runs a search, until the page is closed.
pub(super) fn search(
    name: &str,
    sent: &Value,
    canceled: &Arc<AtomicBool>,
) -> Result<Value, HttpError> {
    match run_cancelable(canceled, || handle_search_call(name, sent)) {
        Some(told) => Ok(told?),
        None => Err(http_error(StatusCode::GONE, "the search was canceled")),
    }
}
