//! Handles `POST /api/model/...`, which carries the interview page's requests to a language model. The page can't send
//! them itself, because its content security policy allows only this server.
//!
//! The environment's API key is used only for the environment's endpoint, and is never sent to the page.

use std::convert::Infallible;
use std::ops::ControlFlow;
use std::sync::Arc;

use axum::body::{Body, Bytes};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use axum::routing::{MethodRouter, post};
use kvorum_course::interview::model::chat::{
    ApiKey, ChatOutcome, ModelEndpoint, TIMEOUT_SECONDS_DEFAULT, TIMEOUT_SECONDS_MAX,
};
use kvorum_model_client::{
    MODEL_VARIABLE, ModelClient, URL_VARIABLE, environment_key, nonblank_env_var,
};
use kvorum_page_calls::dispatch_call;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::live::{http_error, json_response, run_blocking};
use super::site::Site;

/// The number of lines of a streamed response that can wait for the page to read them.
const QUEUED_LINES_MAX: usize = 16;

/// The environment's endpoint and model, which the page offers as its defaults. Without an endpoint, it has no fields.
#[derive(Default, Serialize)]
struct ModelDefaults {
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<Option<String>>,
    /// The URL that the environment's key is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    key_url: Option<Option<String>>,
}

#[derive(Deserialize)]
struct ModelRelayRequest {
    url: String,
    model: String,
    key: Option<String>,
    body: String,
    timeout_seconds: Option<u64>,
    /// Whether to respond with a line for each `preview`, before the line with the outcome.
    #[serde(default)]
    stream: bool,
}

fn default_model_settings() -> Result<ModelDefaults, String> {
    let Some(base) = nonblank_env_var(URL_VARIABLE) else {
        return Ok(ModelDefaults::default());
    };
    let model = nonblank_env_var(MODEL_VARIABLE);
    let endpoint = ModelEndpoint::new(&base, "any");
    let endpoint = endpoint.map_err(|problem| format!("{URL_VARIABLE}: {problem}"))?;
    let key_url = environment_key()?.map(|_| endpoint.url().to_owned());
    Ok(ModelDefaults {
        url: Some(base),
        model: Some(model),
        key_url: Some(key_url),
    })
}

/// Posts the request's `body` to the endpoint at `url`.
fn forward_to_model(request: &ModelRelayRequest) -> Result<ChatOutcome, String> {
    Ok(connect(request)?.post(&request.body))
}

fn connect(request: &ModelRelayRequest) -> Result<ModelClient, String> {
    let endpoint = ModelEndpoint::new(&request.url, &request.model)?;
    let key = match ApiKey::new(request.key.as_deref().unwrap_or_default())? {
        None if nonblank_env_var(URL_VARIABLE).is_some_and(|base| endpoint.is_at(&base)) => {
            environment_key()?
        }
        key => key,
    };
    let seconds = request.timeout_seconds.unwrap_or(TIMEOUT_SECONDS_DEFAULT);
    ModelClient::new(endpoint, key, seconds.clamp(1, TIMEOUT_SECONDS_MAX))
}

/// Responds with one line of JSON for each new preview, and a last line with the outcome. The request to the model ends
/// when the page stops reading.
fn stream_model_reply(client: ModelClient, body: String) -> Response {
    let (sender, mut receiver) = mpsc::channel(QUEUED_LINES_MAX);
    tokio::task::spawn_blocking(move || {
        let send_line =
            |line: Value| drop(sender.blocking_send(Ok::<_, Infallible>(format!("{line}\n"))));
        let mut shown = String::new();
        let outcome = client.post_streaming(&body, |preview| {
            if preview != shown {
                send_line(json!({ "preview": preview }));
                shown = preview;
            }
            match sender.is_closed() {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        });
        send_line(json!(outcome));
    });
    let lines = futures_util::stream::poll_fn(move |context| receiver.poll_recv(context));
    let kind = [(header::CONTENT_TYPE, "application/x-ndjson")];
    (kind, Body::from_stream(lines)).into_response()
}

fn handle_call(name: &str, sent: &Value) -> Result<Response, String> {
    if name == "send" {
        let request = ModelRelayRequest::deserialize(sent).map_err(|it| it.to_string())?;
        if request.stream {
            return Ok(stream_model_reply(connect(&request)?, request.body));
        }
    }
    let reply = dispatch_call!(Model, name, sent, (), |it| it.to_string());
    Ok(json_response(
        &reply.ok_or_else(|| format!("unknown call {name}"))?,
    ))
}

pub(super) fn model_route(name: &'static str) -> MethodRouter<Arc<Site>> {
    post(move |headers: HeaderMap, bytes: Bytes| async move {
        let refuse = |problem| http_error(StatusCode::UNPROCESSABLE_ENTITY, problem);
        run_blocking(headers, bytes, move |sent| {
            handle_call(name, sent).map_err(refuse)
        })
        .await
    })
}
