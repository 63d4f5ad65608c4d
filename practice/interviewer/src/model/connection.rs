//! Helps the user connect a model, with presets for common servers and a test request.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::chat::{ChatRequest, ModelEndpoint, ModelFailure};
use super::prompt::object_schema;
use super::response::final_json_object;

/// A preset from `providers.toml`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ModelProvider {
    /// The name on the command line, such as `ollama`.
    pub id: String,
    /// The base URL of the endpoint.
    pub url: String,
    name: String,
    advice: String,
    #[serde(default)]
    pub(super) browser_headers: BTreeMap<String, String>,
}

/// Returns the presets.
#[must_use]
pub fn model_providers() -> &'static [ModelProvider] {
    static FILE: LazyLock<BTreeMap<String, Vec<ModelProvider>>> = LazyLock::new(|| {
        toml::from_str(kvorum_data_files::text(
            "practice/interviewer/providers.toml",
        ))
        .unwrap_or_else(|error| panic!("providers.toml: {error}"))
    });
    &FILE["provider"]
}

pub(super) fn find_provider(endpoint: &ModelEndpoint) -> Option<&'static ModelProvider> {
    model_providers().iter().find(|it| endpoint.is_at(&it.url))
}

/// Returns a request with the same parameters as an interview's, but with none of the user's text.
#[must_use]
pub fn connection_test_request() -> ChatRequest {
    ChatRequest {
        system: "This is a connection test.".to_owned(),
        user: r#"Reply with only this JSON: {"ready": true}"#.to_owned(),
        schema: object_schema(json!({ "ready": { "type": "boolean" } })),
    }
}

/// Describes the result of [`connection_test_request`].
///
/// # Errors
/// Says what failed and what to check.
pub fn explain_connection_test(
    endpoint: &ModelEndpoint,
    reply: Result<String, ModelFailure>,
) -> Result<String, String> {
    let reply = reply.map_err(|failure| match find_provider(endpoint) {
        Some(provider) => format!("{failure} {}", provider.advice),
        None => failure.to_string(),
    })?;
    let model = endpoint.model();
    match final_json_object(&reply).is_some_and(|it| it["ready"].is_boolean()) {
        true => Ok(format!(
            "The connection works, and {model} replied in the right format."
        )),
        false => Err(format!(
            "The server was reached, but {model} didn't reply with the JSON that was asked for. Try a larger model that follows instructions."
        )),
    }
}
