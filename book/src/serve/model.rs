//! Handles `POST /api/model/...`, which carries the interview page's requests to a language model. The page can't send
//! them itself, because its content security policy allows only this server.
//!
//! The environment's API key is used only for the environment's endpoint, and is never sent to the page.

use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::post;
use kvorum_lessons::interview::model::chat::{
    ApiKey, ModelEndpoint, TIMEOUT_SECONDS_DEFAULT, TIMEOUT_SECONDS_MAX,
};
use kvorum_model_client::{MODEL_VARIABLE, ModelClient, URL_VARIABLE, environment_key, variable};
use serde_json::{Value, json};

use super::live::{Refusal, off_thread, refuse, reply, text};

/// Returns the environment's endpoint and model, which the page offers as its defaults.
fn defaults(_: &Value) -> Result<Value, String> {
    let Some(base) = variable(URL_VARIABLE) else {
        return Ok(json!({}));
    };
    let model = variable(MODEL_VARIABLE);
    let endpoint = ModelEndpoint::new(&base, "any");
    let endpoint = endpoint.map_err(|problem| format!("{URL_VARIABLE}: {problem}"))?;
    let key_url = environment_key()?.map(|_| endpoint.url());
    Ok(json!({ "url": base, "model": model, "key_url": key_url }))
}

/// Posts the request's `body` to the endpoint at `url`, and returns the outcome.
fn send(sent: &Value) -> Result<Value, String> {
    let field = |name| text(sent, name).unwrap_or_default();
    let endpoint = ModelEndpoint::new(field("url"), field("model"))?;
    let key = match ApiKey::new(field("key"))? {
        None if variable(URL_VARIABLE).is_some_and(|base| endpoint.is_at(&base)) => {
            environment_key()?
        }
        key => key,
    };
    let seconds = sent["timeout_seconds"].as_u64();
    let seconds = seconds.unwrap_or(TIMEOUT_SECONDS_DEFAULT);
    let client = ModelClient::new(endpoint, key, seconds.clamp(1, TIMEOUT_SECONDS_MAX))?;
    Ok(json!(client.post(field("body"))))
}

/// Returns the routes of the model API.
pub(crate) fn routes<S: Clone + Send + Sync + 'static>() -> Router<S> {
    let route = |handler: fn(&Value) -> Result<Value, String>| {
        post(move |headers: HeaderMap, bytes: Bytes| async move {
            let call = move |(): &(), sent: &Value| {
                handler(sent).map_err(|problem| refuse(StatusCode::UNPROCESSABLE_ENTITY, problem))
            };
            let told = off_thread(Arc::new(()), headers, bytes, call).await?;
            Ok::<Response, Refusal>(reply(StatusCode::OK, &told))
        })
    };
    Router::new()
        .route("/api/model/defaults", route(defaults))
        .route("/api/model/send", route(send))
}
