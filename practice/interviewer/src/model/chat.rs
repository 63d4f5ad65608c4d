//! The OpenAI-compatible chat completions protocol: the endpoint, the request, and what to do after each response.

use std::fmt;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

pub use super::attempt::{ChatAttempt, REPLY_TOKENS_DEFAULT, REPLY_TOKENS_MAX};
pub use super::response::ChatResponse;
use super::response::find_json_objects;
use super::to_single_line;
use crate::actions::{InterviewRefusal, validate_model_name};

/// The default time to wait for one response, in seconds. A local model may have to load first.
pub const TIMEOUT_SECONDS_DEFAULT: u64 = 120;
/// The longest timeout that can be configured, in seconds.
pub const TIMEOUT_SECONDS_MAX: u64 = 3600;
/// The maximum size of a response body that isn't streamed, in bytes.
pub const RESPONSE_BYTES_MAX: usize = 256 << 10;
/// The maximum size of an endpoint's URL, in bytes.
const URL_BYTES_MAX: usize = 2000;
/// The maximum size of an API key, in bytes.
pub const KEY_BYTES_MAX: usize = 8 << 10;
/// The shortest part of a key that must not be shown, in bytes. A shorter key is a placeholder, such as `ollama`.
const SECRET_BYTES_MIN: usize = 8;
/// The length of the end of a key that a masked one still shows, in bytes.
const MASK_SHOWS_BYTES: usize = 4;

/// A validated chat completions URL, and the model to ask there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ModelEndpoint {
    url: String,
    model: String,
    #[serde(skip)]
    is_local: bool,
}

impl ModelEndpoint {
    /// Validates a base URL, such as `http://localhost:11434/v1`, and a model's name.
    ///
    /// # Errors
    /// Says what to correct. The message never repeats the URL, which may contain a secret.
    pub fn new(base: &str, model: &str) -> Result<Self, String> {
        let (url, is_local) = completions_url_and_is_local(base)?;
        let model =
            validate_model_name(&to_single_line(model)).map_err(|refusal| refusal.message)?;
        Ok(Self {
            url,
            model,
            is_local,
        })
    }

    /// Returns the URL that requests are posted to.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Returns the model's name.
    #[must_use]
    pub fn model(&self) -> &str {
        &self.model
    }

    /// Returns whether the base URL `base` names this endpoint.
    #[must_use]
    pub fn is_at(&self, base: &str) -> bool {
        completions_url_and_is_local(base).is_ok_and(|(url, _)| url == self.url)
    }

    /// Returns whether the endpoint is reached over TLS and isn't on this computer.
    #[must_use]
    pub fn is_hosted(&self) -> bool {
        !self.is_local && self.url.starts_with("https:")
    }

    /// Says what an interview sends and where. The candidate must agree to this before the first request.
    #[must_use]
    pub fn disclosure(&self, has_key: bool) -> String {
        let what = "the scenario, the rubric, and this interview's questions, answers, design and test results";
        self.disclosure_of(what, has_key)
    }

    /// Says that `what` will be sent, and where.
    #[must_use]
    pub fn disclosure_of(&self, what: &str, has_key: bool) -> String {
        let place = match (self.is_local, self.is_hosted()) {
            (true, _) => {
                "That address is on this computer, but its server may pass the text on, as Ollama does for a cloud model."
            }
            (_, true) => "That service may store the text and charge for each request.",
            _ => "That address isn't on this computer, and the connection is not encrypted.",
        };
        let key = match has_key {
            true => " Kvorum sends your API key only to that address, and never saves it.",
            false => "",
        };
        let Self { url, model, .. } = self;
        format!("Kvorum will send {what} to the model {model} at {url}. {place}{key}")
    }
}

/// Returns the URL for chat completions, and whether its host is this computer.
fn completions_url_and_is_local(base: &str) -> Result<(String, bool), String> {
    let expected =
        || "the endpoint must be an http or https URL, such as http://localhost:11434/v1";
    let base = base.trim();
    if base.contains(['@', '?', '#']) {
        return Err("the endpoint's URL must not contain a user name, a password or a query; give the API key separately".to_owned());
    }
    // Leave out every character that a browser and an HTTP library might interpret differently.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._~:/[]%".contains(c);
    let (scheme, rest) = base.split_once("://").ok_or_else(expected)?;
    let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let (scheme, authority) = (scheme.to_lowercase(), authority.to_lowercase());
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !authority.ends_with(']') => (host, port),
        _ => (authority.as_str(), "0"),
    };
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let is_host = address.is_ok() || !(host.is_empty() || host.contains([':', '[', ']', '%']));
    if !["http", "https"].contains(&scheme.as_str())
        || !is_host
        || port.parse::<u16>().is_err()
        || base.len() > URL_BYTES_MAX
        || !base.chars().all(is_plain)
    {
        return Err(expected().to_owned());
    }
    let path = match path.trim_end_matches('/') {
        "" => "/v1",
        path => path.strip_suffix("/chat/completions").unwrap_or(path),
    };
    let is_local = host == "localhost" || address.is_ok_and(|address| address.is_loopback());
    let url = format!("{scheme}://{authority}{path}/chat/completions");
    Ok((url, is_local))
}

/// An API key. It can't be printed or serialized.
#[derive(Clone, PartialEq, Eq)]
pub struct ApiKey(String);

impl fmt::Debug for ApiKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ApiKey(..)")
    }
}

impl ApiKey {
    /// Validates a key. Blank text means that there is none.
    ///
    /// # Errors
    /// Fails if the key can't be sent in an HTTP header.
    pub fn new(text: &str) -> Result<Option<Self>, String> {
        let text = text.trim();
        if text.len() > KEY_BYTES_MAX || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err("the API key must be one word of ASCII characters".to_owned());
        }
        Ok((!text.is_empty()).then(|| Self(text.to_owned())))
    }

    /// Returns the value of the `Authorization` header.
    #[must_use]
    pub fn authorization(&self) -> String {
        format!("Bearer {}", self.0)
    }

    /// Returns whether a reply repeats the key, even with JSON escapes.
    pub(super) fn appears_in(&self, reply: &str) -> bool {
        let escaped = json!(self.0).to_string();
        let mut decoded = find_json_objects(reply)
            .into_iter()
            .map(|(object, _)| object.to_string());
        self.0.len() >= SECRET_BYTES_MIN
            && (reply.contains(&self.0)
                || decoded.any(|text| text.contains(&escaped[1..escaped.len() - 1])))
    }

    /// Returns whether `text` has the key's end, which services show when they mask the rest.
    pub(super) fn ends_in(&self, text: &str) -> bool {
        self.0.len() >= SECRET_BYTES_MIN
            && text.contains(&self.0[self.0.len() - MASK_SHOWS_BYTES..])
    }

    pub(super) fn partly_appears_in(&self, text: &str) -> bool {
        let mut parts = self.0.as_bytes().windows(SECRET_BYTES_MIN);
        parts.any(|part| text.as_bytes().windows(part.len()).any(|run| run == part))
    }
}

/// The reason that a model's reply isn't used, as one or two sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModelFailure(String);

impl ModelFailure {
    /// Creates a failure with this message.
    pub fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }

    pub(super) fn unusable_reply(why: &str) -> Self {
        Self(format!("The model's reply wasn't used, because {why}."))
    }
}

impl From<InterviewRefusal> for ModelFailure {
    fn from(refusal: InterviewRefusal) -> Self {
        Self::unusable_reply(&refusal.message)
    }
}

impl fmt::Display for ModelFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for ModelFailure {}

/// One question to a model.
#[derive(Clone, Debug)]
pub struct ChatRequest {
    /// The instructions, which never contain the candidate's text.
    pub system: String,
    /// The delimited data.
    pub user: String,
    /// The JSON schema of the reply.
    pub schema: Value,
}

/// The result of one HTTP request. It never contains the API key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum ChatOutcome {
    /// The model replied.
    Reply {
        /// The reply, without the model's reasoning.
        text: String,
    },
    /// The server responded with an error or a redirect. With the code 200, it didn't finish the reply.
    Status {
        /// The HTTP status code.
        code: u16,
        /// The wait that the `Retry-After` header or the body asks for, in seconds.
        retry_seconds: Option<u64>,
        /// The server's message, which may be empty.
        detail: String,
    },
    /// The response wasn't complete in time.
    Timeout {
        /// The timeout.
        seconds: u64,
    },
    /// There was no response.
    Unreachable {
        /// The cause and what to check, as sentences.
        detail: String,
    },
    /// The response or its reply was over the limit.
    TooLarge,
    /// The response wasn't a chat completion.
    Malformed,
}

impl ChatOutcome {
    /// Interprets an HTTP response to a request that was sent with `key`.
    #[must_use]
    pub fn from_response(
        code: u16,
        retry_after: Option<&str>,
        body: &[u8],
        key: Option<&ApiKey>,
    ) -> Self {
        let mut response = ChatResponse::default();
        response.push(body);
        response.into_outcome(code, retry_after, key)
    }
}

/// What to do after a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChatProgress {
    /// Send the request again after this many seconds.
    Retry(u64),
    /// The exchange is over.
    Done(Result<String, ModelFailure>),
}

pub(super) fn status_message(code: u16, detail: &str) -> String {
    let problem = match code {
        200 if detail.is_empty() => "failed",
        200 => {
            return format!(
                "The model's reply is incomplete ({}).",
                detail.trim_end_matches('.')
            );
        }
        300..=399 => {
            "redirected the request. Kvorum doesn't follow redirects, so configure the final URL"
        }
        403 if !detail.is_empty() => "denied access",
        401 | 403 => "denied access. Check the API key",
        402 => "requires payment. Check your account's credit",
        404 => "doesn't have this path or model. Check the URL and the model's name",
        429 => "is limiting your requests",
        503 | 529 => "is busy",
        500.. => "failed",
        _ => "rejected the request",
    };
    match detail.trim_end_matches('.') {
        "" => format!("The model's server {problem} (HTTP {code})."),
        detail => format!("The model's server {problem} (HTTP {code}: {detail})."),
    }
}
