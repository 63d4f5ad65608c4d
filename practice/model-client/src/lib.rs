//! The HTTP client for an optional language model, which `kvorum interview` and `kvorum learn` share.
//! [`kvorum_interviewer::model`] decides what is sent and what a response means.

#[cfg(test)]
use kvorum_lessons as _;

mod proxy;

use std::io::{ErrorKind, Read as _};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};
use std::{env, thread};

use kvorum::live::read_text;
use kvorum_interviewer::ContextWindow;
use kvorum_interviewer::model::chat::{
    ApiKey, ChatAttempt, ChatOutcome, ChatProgress, ChatRequest, ChatResponse, KEY_BYTES_MAX,
    ModelEndpoint, ModelFailure, REPLY_TOKENS_DEFAULT,
};
use ureq::Agent;
use ureq::http::HeaderMap;
use ureq::tls::{PemItem, RootCerts, TlsConfig, parse_pem};

/// The environment variable with the endpoint's base URL.
pub const URL_VARIABLE: &str = "KVORUM_MODEL_URL";
/// The environment variable with the model's name.
pub const MODEL_VARIABLE: &str = "KVORUM_MODEL";
const KEY_VARIABLE: &str = "KVORUM_MODEL_KEY";
const KEY_FILE_VARIABLE: &str = "KVORUM_MODEL_KEY_FILE";
const CA_FILE_VARIABLE: &str = "KVORUM_MODEL_CA_FILE";
/// The maximum size of a file of CA certificates, in bytes.
const CA_FILE_BYTES_MAX: usize = 4 << 20;
/// The size of one read from a response, in bytes.
const READ_BYTES: usize = 16 << 10;

/// Returns an environment variable, unless it is blank.
#[must_use]
pub fn nonblank_env_var(name: &str) -> Option<String> {
    env::var(name).ok().filter(|value| !value.trim().is_empty())
}

/// Reads the file that an environment variable names. An error doesn't repeat the value, which may be a misplaced key.
fn read_file_from_env_var(name: &str, bytes_max: usize) -> Result<Option<String>, String> {
    let text = nonblank_env_var(name).map(|path| read_text(Path::new(&path), bytes_max));
    text.transpose()
        .map_err(|error| format!("cannot read the file that {name} names: {error}"))
}

/// Reads the API key from the environment, or from the file that the environment names. The caller must decide whether
/// an endpoint may have it.
///
/// # Errors
/// Fails if the file can't be read or the key is malformed.
pub fn environment_key() -> Result<Option<ApiKey>, String> {
    let text = match nonblank_env_var(KEY_VARIABLE) {
        Some(text) => Some(text),
        None => read_file_from_env_var(KEY_FILE_VARIABLE, KEY_BYTES_MAX)?,
    };
    ApiKey::new(&text.unwrap_or_default())
}

fn trusted_root_certificates() -> Result<RootCerts, String> {
    let Some(pem) = read_file_from_env_var(CA_FILE_VARIABLE, CA_FILE_BYTES_MAX)? else {
        return Ok(RootCerts::WebPki);
    };
    let certificates = parse_pem(pem.as_bytes()).filter_map(|item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    });
    let certificates: Vec<_> = certificates.collect();
    match certificates.is_empty() {
        true => Err(format!(
            "{CA_FILE_VARIABLE} must name a PEM file with certificates"
        )),
        false => Ok(RootCerts::new_with_certs(&certificates)),
    }
}

/// Returns the `Retry-After` header, with a date converted to seconds. They count from the response's `Date` if it has
/// one, because the server's clock may differ from ours.
fn retry_after_in_seconds(headers: &HeaderMap) -> Option<String> {
    let text = |name: &str| headers.get(name)?.to_str().ok();
    let date = |name: &str| httpdate::parse_http_date(text(name)?).ok();
    let Some(retry_at) = date("Retry-After") else {
        return text("Retry-After").map(str::to_owned);
    };
    #[allow(
        clippy::disallowed_methods,
        reason = "an HTTP date is a wall-clock time"
    )]
    let now = date("Date").unwrap_or_else(SystemTime::now);
    let wait = retry_at.duration_since(now).unwrap_or_default();
    Some(wait.as_secs_f64().to_string())
}

/// A client for one model at one endpoint.
#[derive(Clone, Debug)]
pub struct ModelClient {
    endpoint: ModelEndpoint,
    key: Option<ApiKey>,
    timeout_seconds: u64,
    agent: Agent,
    /// The environment variable with the proxy that requests go through.
    proxy_variable: Option<&'static str>,
    tokens_max: u32,
    window: ContextWindow,
    /// The parameters of the last request that the server answered.
    accepted: Arc<Mutex<ChatAttempt>>,
}

impl ModelClient {
    /// Creates a client. Nothing is sent yet.
    ///
    /// # Errors
    /// Fails if the environment names a proxy or a file of CA certificates that can't be used.
    pub fn new(
        endpoint: ModelEndpoint,
        key: Option<ApiKey>,
        timeout_seconds: u64,
    ) -> Result<Self, String> {
        #[allow(
            deprecated,
            reason = "ring lacks post-quantum key exchange, but AWS-LC would slow the first build"
        )]
        let provider = rustls::crypto::ring::default_provider();
        let tls = TlsConfig::builder()
            .root_certs(trusted_root_certificates()?)
            .unversioned_rustls_crypto_provider(Arc::new(provider));
        // A proxy can read everything but TLS, including the key.
        let (proxy_variable, proxy) = match endpoint.is_hosted() {
            true => proxy::proxy_for(endpoint.url(), nonblank_env_var)?.unzip(),
            false => (None, None),
        };
        let config = Agent::config_builder()
            .tls_config(tls.build())
            .timeout_global(Some(Duration::from_secs(timeout_seconds)))
            .http_status_as_error(false)
            .max_redirects(0)
            // The server may close a connection while the candidate types.
            .max_idle_connections(0)
            .proxy(proxy)
            .user_agent(concat!("kvorum/", env!("CARGO_PKG_VERSION")));
        Ok(Self {
            endpoint,
            key,
            timeout_seconds,
            agent: config.build().new_agent(),
            proxy_variable,
            tokens_max: REPLY_TOKENS_DEFAULT,
            window: ContextWindow::default(),
            accepted: Arc::default(),
        })
    }

    /// Sets the limit for each reply, including the model's reasoning, in tokens.
    #[must_use]
    pub fn with_tokens_max(self, tokens_max: u32) -> Self {
        Self { tokens_max, ..self }
    }

    /// Sets the model's context window.
    #[doc(hidden)]
    #[must_use]
    pub fn with_window(self, window: ContextWindow) -> Self {
        Self { window, ..self }
    }

    /// Returns the model's context window.
    #[doc(hidden)]
    #[must_use]
    pub fn window(&self) -> ContextWindow {
        self.window
    }

    /// Returns the endpoint.
    #[must_use]
    pub fn endpoint(&self) -> &ModelEndpoint {
        &self.endpoint
    }

    /// Returns whether requests carry an API key.
    #[must_use]
    pub fn has_key(&self) -> bool {
        self.key.is_some()
    }

    /// Asks the model and returns its reply, after any retries.
    ///
    /// # Errors
    /// Says why there is no reply.
    pub fn complete(&self, request: &ChatRequest) -> Result<String, ModelFailure> {
        self.complete_streaming(request, false, |_| ControlFlow::Continue(()))
    }

    /// Like [`Self::complete`], but asks for a stream if `wants_stream`, and calls `on_preview` as
    /// [`Self::post_streaming`] does.
    ///
    /// # Errors
    /// Says why there is no reply.
    pub fn complete_streaming(
        &self,
        request: &ChatRequest,
        wants_stream: bool,
        mut on_preview: impl FnMut(String) -> ControlFlow<()>,
    ) -> Result<String, ModelFailure> {
        let mut attempt = self.lock_accepted_attempt().for_next_request();
        (attempt.tokens_max, attempt.wants_stream) = (self.tokens_max, wants_stream);
        attempt.window = self.window;
        loop {
            let body = attempt.request_body(request, self.endpoint.model());
            match attempt.decide_retry(self.post_streaming(&body, &mut on_preview)) {
                ChatProgress::Retry(seconds) => thread::sleep(Duration::from_secs(seconds)),
                ChatProgress::Done(reply) => {
                    return reply.inspect(|_| *self.lock_accepted_attempt() = attempt);
                }
            }
            if on_preview(String::new()).is_break() {
                return Err(ModelFailure::new("The request was canceled."));
            }
        }
    }

    fn lock_accepted_attempt(&self) -> MutexGuard<'_, ChatAttempt> {
        self.accepted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sends one request.
    #[must_use]
    pub fn post(&self, body: &str) -> ChatOutcome {
        self.post_streaming(body, |_| ControlFlow::Continue(()))
    }

    /// Sends one request, and calls `on_preview` with [`ChatResponse::question_preview`] after each read. If that breaks, the
    /// connection is closed, so that the server can stop generating.
    #[must_use]
    pub fn post_streaming(
        &self,
        body: &str,
        mut on_preview: impl FnMut(String) -> ControlFlow<()>,
    ) -> ChatOutcome {
        let detail = match self.send_request(body, &mut on_preview) {
            Ok(outcome) => return outcome,
            Err(ureq::Error::Timeout(_)) => {
                return ChatOutcome::Timeout {
                    seconds: self.timeout_seconds,
                };
            }
            // These errors can repeat what the server sent.
            Err(ureq::Error::Protocol(_) | ureq::Error::Http(_)) => return ChatOutcome::Malformed,
            Err(ureq::Error::LargeResponseHeader(..)) => return ChatOutcome::TooLarge,
            Err(ureq::Error::Io(error)) => error.to_string(),
            Err(error) => error.to_string(),
        };
        let url = self.endpoint.url();
        let proxy = self.proxy_variable;
        let proxy = proxy.map_or(String::new(), |name| format!("the proxy in {name}, and "));
        ChatOutcome::Unreachable {
            detail: format!("Check {proxy}the server at {url} ({detail})."),
        }
    }

    fn send_request(
        &self,
        body: &str,
        on_preview: &mut dyn FnMut(String) -> ControlFlow<()>,
    ) -> Result<ChatOutcome, ureq::Error> {
        let mut request = self.agent.post(self.endpoint.url());
        if let Some(key) = &self.key {
            request = request.header("Authorization", key.authorization());
        }
        let (head, body) = request
            .content_type("application/json")
            .send(body)?
            .into_parts();
        let (mut reader, mut buffer) = (body.into_reader(), [0; READ_BYTES]);
        let mut response = ChatResponse::default();
        while response.needs_more_input() {
            let count = match reader.read(&mut buffer) {
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                count => count?,
            };
            response.push(&buffer[..count]);
            if count == 0 || on_preview(response.question_preview(self.key.as_ref())).is_break() {
                break;
            }
        }
        let retry_after = retry_after_in_seconds(&head.headers);
        Ok(response.into_outcome(
            head.status.as_u16(),
            retry_after.as_deref(),
            self.key.as_ref(),
        ))
    }
}
