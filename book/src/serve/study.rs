//! Handles `POST /api/study/*` and `/api/internal/study/path`, the calls of the home, review, progress and speaking pages.

use std::sync::{Arc, LazyLock};

use axum::Router;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::post;
use kvorum_quiz::internal::designs::DESIGN_BYTES_MAX;
use kvorum_quiz::{BankError, Clock as _, Prompt, SystemClock};
use kvorum_stage::Declined;
use kvorum_study::internal::{PATH_CALL, WHITEBOARD_CALLS};
use kvorum_study::quiz::{IMPORT_BYTES_MAX, StudyCoach, with_request_time_zone};
use serde_json::Value;

use super::answer::Answers;
use super::live::{HttpError, json_response, run_blocking};
use super::work::ServedWork;

/// The maximum size of an import request, in bytes. Quoting an export as a JSON string at most doubles its size.
const IMPORT_BODY_BYTES_MAX: usize = 2 * IMPORT_BYTES_MAX + 1024;
/// The maximum size of a request that saves a design, in bytes. JSON can quote one byte as six.
const DESIGN_BODY_BYTES_MAX: usize = 6 * DESIGN_BYTES_MAX + 1024;

static COACH: LazyLock<Result<StudyCoach, BankError>> = LazyLock::new(|| {
    Ok(StudyCoach::new(
        kvorum_lessons::internal::course_bank()?,
        Prompt::embedded()?,
        crate::exercise_outlines(),
    ))
});

fn handle_study_call(
    (answers, work): &(Arc<Answers>, Arc<ServedWork>),
    call: &str,
    sent: &Value,
) -> Result<Value, HttpError> {
    if call == "import" || call == "export" && sent["calendar"] != true {
        return work.handle_call(call, sent);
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

pub(crate) fn study_routes<S: Clone + Send + Sync + 'static>(
    answers: &Arc<Answers>,
    work: &Arc<ServedWork>,
) -> Router<S> {
    let calls = StudyCoach::CALLS.into_iter().chain([PATH_CALL]);
    let routes = calls
        .chain(WHITEBOARD_CALLS)
        .fold(Router::new(), |routes, call| {
            let handler = post(move |State(state), headers, bytes| async move {
                let told = run_blocking(state, headers, bytes, move |state, sent| {
                    handle_study_call(state, call, sent)
                })
                .await;
                told.map(|told| json_response(StatusCode::OK, &told))
            });
            let handler = match call {
                "import" => handler.layer(DefaultBodyLimit::max(IMPORT_BODY_BYTES_MAX)),
                "save-design" => handler.layer(DefaultBodyLimit::max(DESIGN_BODY_BYTES_MAX)),
                _ => handler,
            };
            let group = if call == PATH_CALL {
                "internal/study"
            } else {
                "study"
            };
            routes.route(&format!("/api/{group}/{call}"), handler)
        });
    routes.with_state(Arc::new((Arc::clone(answers), Arc::clone(work))))
}
