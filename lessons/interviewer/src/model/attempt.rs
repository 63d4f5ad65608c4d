//! Adapts a request to the parameters that a server accepts, and decides whether to send it again.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::chat::{
    ChatOutcome, ChatProgress, ChatRequest, ChatTries, ModelFailure, status_message,
};
use super::context::ContextWindow;
use super::response::OUT_OF_TOKENS;

/// The default limit for a reply, in tokens. Reasoning models count their reasoning against it.
pub const REPLY_TOKENS_DEFAULT: u32 = 2048;
/// The highest limit that can be configured for a reply, in tokens.
pub const REPLY_TOKENS_MAX: u32 = 32_768;

/// How to send a request next. Each adjustment is made at most once, and none removes the token limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ChatAttempt {
    #[serde(flatten)]
    tries: ChatTries,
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
    #[doc(hidden)]
    #[serde(skip)]
    pub window: ContextWindow,
}

impl Default for ChatAttempt {
    fn default() -> Self {
        Self {
            tries: ChatTries::default(),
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
        self.tries.has_waited = false;
        self
    }

    pub(super) fn is_streamed(&self) -> bool {
        self.wants_stream && !self.rejects_stream && !self.tries.is_plain
    }

    /// Returns the body of the HTTP request.
    #[must_use]
    pub fn request_body(&self, request: &ChatRequest, model: &str) -> String {
        let mut body = request.to_json(model, self.tries);
        body["stream"] = json!(self.is_streamed());
        if let Some(fields) = body.as_object_mut() {
            if self.rejects_temperature {
                fields.remove("temperature");
            }
            fields.remove("max_tokens");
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

    /// Decides whether to try again. If the server names the parameter that it rejects, only that parameter changes.
    pub fn decide_retry(&mut self, outcome: ChatOutcome) -> ChatProgress {
        let fail = |message| ChatProgress::Done(Err(ModelFailure::new(message)));
        match &outcome {
            ChatOutcome::Status {
                code: 200, detail, ..
            } if detail == OUT_OF_TOKENS => {
                return fail(format!(
                    "The model ran out of tokens before it finished its reply. Raise the limit of {} tokens with \
                     --model-max-tokens, or in the page's language model settings. The context window on the \
                     model's server must hold that limit plus {} tokens, so you may need to raise it too.",
                    self.tokens_max,
                    super::context::REQUEST_TOKENS_MIN
                ));
            }
            ChatOutcome::Status {
                code: code @ (400 | 422 | 500 | 501),
                detail,
                ..
            } => {
                let detail_lowercase = detail.to_lowercase();
                let names = |parameters: &[&str]| {
                    let mut words =
                        detail_lowercase.split(|c: char| !c.is_alphanumeric() && c != '_');
                    words.any(|word| parameters.contains(&word))
                };
                let names_limit = names(&["max_tokens", "max_completion_tokens"]);
                let before = *self;
                self.rejects_max_tokens |= names_limit;
                self.rejects_temperature |= names(&["temperature"]);
                self.rejects_stream |= self.is_streamed() && names(&["stream", "streaming"]);
                if *self != before {
                    return ChatProgress::Retry(0);
                }
                // The server rejects the limit under both names, so dropping the schema wouldn't help.
                if names_limit {
                    return fail(status_message(*code, detail));
                }
            }
            _ => {}
        }
        self.tries.decide_retry(outcome)
    }
}
