//! Handles `POST /api/run` and the other calls for labs and interactive figures, with a concurrency limit and a
//! timeout.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, post};
use kvorum::base::stop::Stop;
use kvorum_labs::{Declined, handle_stateless_call};
use kvorum_page_calls::PageCall;
use serde_json::{Value, json};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::site::Site;

/// The maximum number of labs that can run concurrently.
const LIVE_RUNS_MAX: usize = 4;

/// The concurrency limit for live labs.
#[derive(Debug)]
pub(crate) struct LiveRuns {
    room: Arc<Semaphore>,
}

impl Default for LiveRuns {
    fn default() -> Self {
        Self {
            room: Arc::new(Semaphore::new(LIVE_RUNS_MAX)),
        }
    }
}

/// Builds a JSON response.
fn json_response_with(status: StatusCode, value: &Value) -> Response {
    let kind = [(header::CONTENT_TYPE, "application/json")];
    (status, kind, value.to_string()).into_response()
}

pub(crate) fn json_response(value: &Value) -> Response {
    json_response_with(StatusCode::OK, value)
}

/// An HTTP error response, with a message that says what was wrong and how to fix it.
#[derive(Debug)]
pub(crate) struct HttpError {
    pub(crate) status: StatusCode,
    pub(crate) message: String,
}

impl IntoResponse for HttpError {
    fn into_response(self) -> Response {
        json_response_with(self.status, &json!({ "error": self.message }))
    }
}

impl From<Declined> for HttpError {
    fn from(Declined { status, message }: Declined) -> Self {
        let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        Self { status, message }
    }
}

impl From<HttpError> for Declined {
    fn from(HttpError { status, message }: HttpError) -> Self {
        Self::new(status.as_u16(), message)
    }
}

pub(crate) fn malformed_error(error: impl ToString) -> HttpError {
    http_error(StatusCode::BAD_REQUEST, error)
}

pub(crate) fn unknown_call_error(name: &str) -> HttpError {
    http_error(StatusCode::NOT_FOUND, format!("unknown call {name}"))
}

pub(crate) fn http_error(status: StatusCode, message: impl ToString) -> HttpError {
    let message = message.to_string();
    HttpError { status, message }
}

pub(crate) fn unavailable_error(error: impl ToString) -> HttpError {
    http_error(StatusCode::SERVICE_UNAVAILABLE, error)
}

fn internal_error(message: &str) -> HttpError {
    http_error(StatusCode::INTERNAL_SERVER_ERROR, message)
}

pub(crate) fn lock_ignoring_poison<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Parses a JSON request body. Requiring `application/json` blocks cross-origin requests, because that content type
/// needs a CORS preflight, which this server never approves.
pub(crate) fn parse_json_body(headers: &HeaderMap, bytes: &Bytes) -> Result<Value, HttpError> {
    let kind = headers
        .get(header::CONTENT_TYPE)
        .and_then(|value| value.to_str().ok());
    if kind.is_none_or(|kind| kind.split(';').next() != Some("application/json")) {
        return Err(http_error(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "send application/json",
        ));
    }
    serde_json::from_slice(bytes)
        .map_err(|wrong| http_error(StatusCode::BAD_REQUEST, format!("not JSON: {wrong}")))
}

/// Parses the request body and runs `handler` on a blocking thread, because handlers wait for disk I/O.
pub(crate) async fn run_blocking<T: Send + 'static>(
    headers: HeaderMap,
    bytes: Bytes,
    handler: impl FnOnce(&Value) -> Result<T, HttpError> + Send + 'static,
) -> Result<T, HttpError> {
    let sent = parse_json_body(&headers, &bytes)?;
    let done = tokio::task::spawn_blocking(move || handler(&sent)).await;
    let crashed = "the request failed with an internal error; please report the bug";
    done.map_err(|_| internal_error(crashed))?
}

/// Returns a POST route that responds with the result of `handler`. The handler's flag is set if the page aborts the request.
pub(crate) fn json_route<T: Send + Sync + 'static, F>(
    state: &Arc<T>,
    handler: F,
) -> MethodRouter<Arc<Site>>
where
    F: Fn(&T, &Value, &Arc<AtomicBool>) -> Result<Value, HttpError> + Copy + Send + Sync + 'static,
{
    let answer = move |State(state): State<Arc<T>>, headers, bytes| async move {
        let cancel = CancelOnDrop::default();
        let flag = Arc::clone(&cancel.0);
        let told = run_blocking(headers, bytes, move |sent| handler(&state, sent, &flag)).await;
        told.map(|told| json_response(&told))
    };
    post(answer).with_state(Arc::clone(state))
}

pub(crate) fn lab_route(runs: &Arc<LiveRuns>, call: &'static PageCall) -> MethodRouter<Arc<Site>> {
    let answer =
        move |runs, headers, bytes| run_call(call.name, call.time.limit(), runs, headers, bytes);
    post(answer).with_state(Arc::clone(runs))
}

/// Runs an API call on a blocking thread, subject to the concurrency limit and the timeout.
async fn run_call(
    call: &'static str,
    wait: Duration,
    State(runs): State<Arc<LiveRuns>>,
    headers: HeaderMap,
    bytes: Bytes,
) -> Result<Response, HttpError> {
    let body = parse_json_body(&headers, &bytes)?;
    let busy = "other labs are still running; try again in a moment";
    let permit = Arc::clone(&runs.room).try_acquire_owned();
    let permit = permit.map_err(|_| http_error(StatusCode::TOO_MANY_REQUESTS, busy))?;
    let crashed =
        "the engine failed with an internal error; please report the bug and include this script";
    let late =
        "the script timed out; make its run and load commands shorter, or run it with kvorum run";
    let work = move |stop| Ok(handle_stateless_call(call, &body, &stop)?);
    run_stoppable(permit, wait, [crashed, late], work).await
}

/// Runs `work` on a blocking thread, which holds `permit` until it ends. The messages report a panic and a timeout.
pub(crate) async fn run_stoppable(
    permit: OwnedSemaphorePermit,
    wait: Duration,
    [crashed, late]: [&str; 2],
    work: impl FnOnce(Stop) -> Result<Value, HttpError> + Send + 'static,
) -> Result<Response, HttpError> {
    // This guard stops the run when the request is dropped, for example when the reader leaves the page.
    let stop = StopOnDrop(Stop::default());
    let stopped = stop.0.clone();
    let ran = tokio::task::spawn_blocking(move || {
        let outcome = work(stopped).map(|told| json_response(&told));
        drop(permit);
        outcome
    });
    match tokio::time::timeout(wait, ran).await {
        Ok(outcome) => outcome.map_err(|_| internal_error(crashed))?,
        Err(_) => Err(unavailable_error(late)),
    }
}

/// Sets its flag when the request is dropped, which happens when the page aborts it.
#[derive(Debug, Default)]
struct CancelOnDrop(Arc<AtomicBool>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Cancels a run when dropped.
struct StopOnDrop(Stop);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.stop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_that_times_out_is_canceled_and_releases_its_permit() {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .build()
            .unwrap();
        let runs = Arc::new(LiveRuns {
            room: Arc::new(Semaphore::new(1)),
        });
        let script = "cluster nodes=5 seed=1\nload 1000 keys=1000\nrun 10d\n";
        let body = Bytes::from(json!({ "script": script }).to_string());
        let mut headers = HeaderMap::new();
        headers.insert(
            header::CONTENT_TYPE,
            axum::http::HeaderValue::from_static("application/json"),
        );
        let send = || {
            run_call(
                "run",
                Duration::from_millis(300),
                State(Arc::clone(&runs)),
                headers.clone(),
                body.clone(),
            )
        };
        runtime.block_on(async {
            let (late, crowded) = tokio::join!(send(), send());
            assert_eq!(late.unwrap_err().status, StatusCode::SERVICE_UNAVAILABLE);
            assert_eq!(crowded.unwrap_err().status, StatusCode::TOO_MANY_REQUESTS);
            // The script would run for minutes, but it releases its permit as soon as it notices the cancellation.
            let freed = tokio::time::timeout(Duration::from_secs(60), runs.room.acquire()).await;
            assert!(freed.is_ok(), "the stopped lab has ended");
        });
    }
}
