//! Adapts a request to the parameters that a server accepts, and decides whether to send it again.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::chat::{ChatOutcome, ChatProgress, ChatRequest, ModelFailure, status_message};
use super::context::ContextWindow;
use super::response::OUT_OF_TOKENS;

/// The default limit for a reply, in tokens. Reasoning models count their reasoning against it.
pub const REPLY_TOKENS_DEFAULT: u32 = 2048;
/// The highest limit that can be configured for a reply, in tokens.
pub const REPLY_TOKENS_MAX: u32 = 32_768;
/// The number of times that a request is sent again to a busy server.
const BUSY_RETRIES_MAX: u8 = 2;
/// The first wait for a busy server that doesn't ask for one, in seconds. Each later wait is twice as long.
const BACKOFF_SECONDS: u64 = 1;
/// The longest `Retry-After` that is worth waiting for, in seconds. Most rate limits are per minute.
const RETRY_SECONDS_MAX: u64 = 60;

/// How to send a request next. Each adjustment is made at most once, and none removes the token limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ChatAttempt {
    /// The number of times that this request has waited for a busy server.
    waits: u8,
    /// Whether to leave out the schema and the other optional parameters, because the server rejected them.
    is_plain: bool,
    /// Whether the limit has to be named `max_completion_tokens`. That isn't the default, because a server that doesn't
    /// know the name ignores it, and then there is no limit.
    rejects_max_tokens: bool,
    rejects_temperature: bool,
    rejects_stream: bool,
    /// The limit for the reply, in tokens.
    #[serde(skip)]
    pub tokens_max: u32,
    /// Whether to ask for the reply as a stream.
    #[serde(skip)]
    pub wants_stream: bool,
    /// The model's context window.
    #[serde(skip)]
    pub window: ContextWindow,
}

impl Default for ChatAttempt {
    fn default() -> Self {
        Self {
            waits: 0,
            is_plain: false,
            rejects_max_tokens: false,
            rejects_temperature: false,
            rejects_stream: false,
            tokens_max: REPLY_TOKENS_DEFAULT,
            wants_stream: false,
            window: ContextWindow::default(),
        }
    }
}

impl ChatAttempt {
    /// Returns the first attempt of a later request to the same server.
    #[must_use]
    pub fn for_next_request(mut self) -> Self {
        self.waits = 0;
        self
    }

    pub(super) fn is_streamed(&self) -> bool {
        self.wants_stream && !self.rejects_stream && !self.is_plain
    }

    /// Returns the body of the HTTP request.
    #[must_use]
    pub fn request_body(&self, request: &ChatRequest, model: &str) -> String {
        let mut body = json!({
            "model": model,
            "stream": self.is_streamed(),
            "messages": [{ "role": "system", "content": request.system }, { "role": "user", "content": request.user }],
        });
        if !self.is_plain {
            let schema = json!({ "name": "reply", "strict": true, "schema": request.schema });
            body["response_format"] = json!({ "type": "json_schema", "json_schema": schema });
            if !self.rejects_temperature {
                body["temperature"] = json!(0);
            }
        }
        let limit = match self.rejects_max_tokens {
            true => "max_completion_tokens",
            false => "max_tokens",
        };
        // The window keeps room for all of a raised limit.
        body[limit] = json!(match self.tokens_max > REPLY_TOKENS_DEFAULT {
            true => self.tokens_max,
            false => self.tokens_max.min(self.window.reply_tokens_left(request)),
        });
        body.to_string()
    }

    /// Decides whether to try again.
    pub fn decide_retry(&mut self, outcome: ChatOutcome) -> ChatProgress {
        let failure = match outcome {
            ChatOutcome::Reply { text } => return ChatProgress::Done(Ok(text)),
            ChatOutcome::Status {
                code: 200, detail, ..
            } if detail == OUT_OF_TOKENS => ModelFailure::new(format!(
                "The model ran out of tokens before it finished its reply. Raise the limit of {} tokens with \
                 --model-max-tokens, or in the page's language model settings. The context window on the \
                 model's server must hold that limit plus {} tokens, so you may need to raise it too.",
                self.tokens_max,
                super::context::REQUEST_TOKENS_MIN
            )),
            ChatOutcome::Status {
                code: code @ (429 | 503 | 529),
                retry_seconds,
                detail,
            } => {
                if self.waits < BUSY_RETRIES_MAX && retry_seconds <= Some(RETRY_SECONDS_MAX) {
                    let seconds = retry_seconds.unwrap_or(BACKOFF_SECONDS << self.waits);
                    self.waits += 1;
                    return ChatProgress::Retry(seconds);
                }
                let message = status_message(code, &detail);
                ModelFailure::new(match retry_seconds {
                    Some(seconds @ 1..) => format!("{message} It asks you to wait {seconds} s."),
                    _ => message,
                })
            }
            ChatOutcome::Status { code, detail, .. } => {
                if self.adjust_parameters(code, &detail) {
                    return ChatProgress::Retry(0);
                }
                ModelFailure::new(status_message(code, &detail))
            }
            ChatOutcome::Timeout { seconds } => {
                ModelFailure::new(format!("The model didn't reply within {seconds} s."))
            }
            ChatOutcome::Unreachable { detail } => {
                ModelFailure::new(format!("The model's server couldn't be reached. {detail}"))
            }
            ChatOutcome::TooLarge => ModelFailure::unusable_reply("it was too large"),
            ChatOutcome::Malformed => {
                ModelFailure::unusable_reply("it wasn't a valid chat completion")
            }
        };
        ChatProgress::Done(Err(failure))
    }

    /// Changes what the server may have rejected, and returns whether anything changed. If the server names a parameter,
    /// only that one changes.
    fn adjust_parameters(&mut self, code: u16, detail: &str) -> bool {
        let before = *self;
        if matches!(code, 400 | 422 | 500 | 501) {
            let lowercase = detail.to_lowercase();
            let names = |parameters: &[&str]| {
                let mut words = lowercase.split(|c: char| !c.is_alphanumeric() && c != '_');
                words.any(|word| parameters.contains(&word))
            };
            let names_limit = names(&["max_tokens", "max_completion_tokens"]);
            self.rejects_max_tokens |= names_limit;
            self.rejects_temperature |= names(&["temperature"]);
            self.rejects_stream |= self.is_streamed() && names(&["stream", "streaming"]);
            // If the server rejects the limit under both names, dropping the schema wouldn't help.
            if *self != before || names_limit {
                return *self != before;
            }
        }
        let words = ["response_format", "schema", "grammar"];
        self.is_plain |=
            matches!(code, 400 | 422 | 501) || words.iter().any(|it| detail.contains(it));
        *self != before
    }
}
