//! Reads a chat completion, whole or streamed, and separates the model's final reply from its reasoning.

use serde_json::Value;

use super::chat::{ApiKey, ChatOutcome, RESPONSE_BYTES_MAX};
use super::{QUESTION_CHARS_MAX, to_single_line, truncate};

/// The maximum size of a streamed response, in bytes. Each token comes in an event of a few hundred bytes.
pub(super) const STREAM_BYTES_MAX: usize = 16 << 20;
/// The maximum size of a model's reply without its reasoning, in bytes.
const REPLY_BYTES_MAX: usize = 8 << 10;
/// The maximum length of a server's error message, in characters.
const DETAIL_CHARS_MAX: usize = 200;
/// The number of opening braces in a reply at which a JSON object is looked for.
const OBJECT_STARTS_MAX: usize = 64;
/// The detail of the outcome for a reply that reached the token limit.
pub(super) const OUT_OF_TOKENS: &str = "the model ran out of tokens";
const UNFINISHED: &str = "it ended before the model had finished";
/// The markers that open and close reasoning, for servers that leave it in the reply.
pub(super) const REASONING_MARKERS: [(&str, &str); 7] = [
    ("<think>", "</think>"),
    ("<thinking>", "</thinking>"),
    ("<thought>", "</thought>"),
    ("<reasoning>", "</reasoning>"),
    ("<seed:think>", "</seed:think>"),
    ("[THINK]", "[/THINK]"),
    ("<|channel|>analysis", "<|channel|>final<|message|>"),
];

/// The body of a response, as it arrives. It can be one JSON object or a stream of server-sent events.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct ChatResponse {
    /// The whole body, or only the unfinished line once the body is known to be a stream.
    unread: Vec<u8>,
    received_bytes: usize,
    is_stream: bool,
    /// Whether the stream's closing event has arrived.
    is_done: bool,
    content: Option<String>,
    finish_reason: Option<String>,
    error: Option<String>,
}

impl ChatResponse {
    /// Adds the next bytes of the body.
    pub fn push(&mut self, bytes: &[u8]) {
        self.received_bytes += bytes.len();
        self.unread.extend_from_slice(bytes);
        let starts = ["data:", "event:", "id:", "retry:", ":"];
        let body = self.unread.trim_ascii_start();
        self.is_stream |= starts
            .iter()
            .any(|start| body.starts_with(start.as_bytes()));
        if self.is_stream
            && let Some(end) = self.unread.iter().rposition(|byte| *byte == b'\n')
        {
            let lines: Vec<u8> = self.unread.drain(..=end).collect();
            for line in lines.split(|byte| *byte == b'\n') {
                self.read_event(line);
            }
        }
    }

    /// Returns whether to read on. It is false once a stream has ended or the body is over its limit.
    #[must_use]
    pub fn needs_more_input(&self) -> bool {
        !self.is_done && !self.is_too_large()
    }

    fn is_too_large(&self) -> bool {
        let content_bytes = self.content.as_ref().map_or(0, String::len);
        self.received_bytes > STREAM_BYTES_MAX
            || self.unread.len().max(content_bytes) > RESPONSE_BYTES_MAX
    }

    fn read_event(&mut self, line: &[u8]) {
        match line.strip_prefix(b"data:").map(<[u8]>::trim_ascii) {
            _ if self.is_done => {}
            None | Some(b"") => {}
            Some(b"[DONE]") => self.is_done = true,
            Some(data) => match serde_json::from_slice(data) {
                Ok(json) => self.read_json(&json, "delta"),
                // Skipping the event would leave a gap in the reply.
                Err(_) => self.error = Some(UNFINISHED.to_owned()),
            },
        }
    }

    /// Reads a completion or one event of it. Reasoning in other fields, or in other kinds of parts, is ignored.
    fn read_json(&mut self, json: &Value, field: &str) {
        if !first_object(json)["error"].is_null() {
            self.error = Some(error_detail(json));
        }
        let choice = &json["choices"][0];
        if let Some(reason) = choice["finish_reason"]
            .as_str()
            .filter(|reason| !reason.is_empty())
        {
            self.finish_reason = Some(reason.to_lowercase());
        }
        match &choice[field]["content"] {
            Value::String(text) => self.content.get_or_insert_default().push_str(text),
            Value::Array(parts) => {
                let texts = parts.iter().filter(|part| part["type"] == "text");
                let texts = texts.filter_map(|part| part["text"].as_str());
                self.content.get_or_insert_default().extend(texts);
            }
            _ => {}
        }
    }

    /// Returns the words of a follow-up question that have arrived, or nothing if the reply doesn't start with one. The
    /// question hasn't been validated, so show it as unfinished, and remove it when the response ends.
    #[must_use]
    pub fn question_preview(&self, key: Option<&ApiKey>) -> String {
        let reply = self.content.as_deref().and_then(strip_reasoning);
        let question = reply.and_then(partial_question).unwrap_or_default();
        match key.is_some_and(|key| key.partly_appears_in(&question)) {
            true => String::new(),
            false => truncate(&to_single_line(&question), QUESTION_CHARS_MAX),
        }
    }

    /// Interprets the response to a request that was sent with `key`.
    #[must_use]
    pub fn into_outcome(
        mut self,
        code: u16,
        retry_after: Option<&str>,
        key: Option<&ApiKey>,
    ) -> ChatOutcome {
        let is_too_large = self.is_too_large();
        let unread = std::mem::take(&mut self.unread);
        let json: Value = serde_json::from_slice(&unread).unwrap_or_default();
        let retry_seconds = retry_after
            .and_then(parse_retry_seconds)
            .or_else(|| retry_delay_seconds(&json));
        let status = |code, detail: &str| {
            // Some services repeat a rejected key with only its middle masked.
            let has_key = |key: &ApiKey| key.partly_appears_in(detail) || key.ends_in(detail);
            let is_secret = code == 401 || key.is_some_and(has_key);
            ChatOutcome::Status {
                code,
                retry_seconds,
                detail: if is_secret { "" } else { detail }.to_owned(),
            }
        };
        if !(200..300).contains(&code) {
            return status(code, &self.error.unwrap_or_else(|| error_detail(&json)));
        }
        if is_too_large {
            return ChatOutcome::TooLarge;
        }
        match self.is_stream {
            true => self.read_event(&unread),
            false => self.read_json(&json, "message"),
        }
        let problem = match self.finish_reason.as_deref() {
            _ if self.error.is_some() => self.error.as_deref(),
            Some("length" | "max_tokens" | "model_length") => Some(OUT_OF_TOKENS),
            Some("content_filter") => Some("the server's content filter stopped it"),
            Some("error" | "abort" | "insufficient_system_resource") => Some(UNFINISHED),
            None if self.is_stream && !self.is_done => Some(UNFINISHED),
            _ => None,
        };
        if let Some(problem) = problem {
            return status(200, problem);
        }
        match self.content.as_deref().map(strip_reasoning) {
            None => ChatOutcome::Malformed,
            Some(None) => status(200, UNFINISHED),
            Some(Some(text)) if text.len() > REPLY_BYTES_MAX => ChatOutcome::TooLarge,
            Some(Some(text)) if key.is_some_and(|key| key.appears_in(text)) => {
                ChatOutcome::Malformed
            }
            Some(Some(text)) => ChatOutcome::Reply {
                text: text.to_owned(),
            },
        }
    }
}

/// Parses a `Retry-After` header. Some servers send a fraction, which is rounded up.
fn parse_retry_seconds(value: &str) -> Option<u64> {
    let seconds: f64 = value.trim().parse().ok()?;
    (seconds.is_finite() && seconds >= 0.0).then(|| seconds.ceil() as u64)
}

/// Returns the first element of an array, or any other value as it is. Some servers wrap their errors in an array.
fn first_object(json: &Value) -> &Value {
    json.get(0).unwrap_or(json)
}

/// Returns the error that a gateway, such as OpenRouter, got from the provider behind it. It can be JSON or plain text.
fn upstream_error(json: &Value) -> Value {
    let raw = &first_object(json)["error"]["metadata"]["raw"];
    raw.as_str()
        .and_then(|text| serde_json::from_str(text).ok())
        .unwrap_or_else(|| raw.clone())
}

/// Returns the wait that Gemini gives in an error's details, as a duration such as `"17.5s"`.
fn retry_delay_seconds(json: &Value) -> Option<u64> {
    [json, &upstream_error(json)].into_iter().find_map(|json| {
        let mut details = first_object(json)["error"]["details"].as_array()?.iter();
        details.find_map(|it| parse_retry_seconds(it["retryDelay"].as_str()?.strip_suffix('s')?))
    })
}

fn error_message(json: &Value) -> Option<&str> {
    let json = first_object(json);
    let errors = [&json["error"], &json["errors"], &json["detail"], json].map(first_object);
    let mut fields = errors
        .into_iter()
        .flat_map(|it| [&it["message"], &it["msg"], it]);
    fields.find_map(Value::as_str)
}

/// Returns a server's error message, with the parameter that it blames.
fn error_detail(json: &Value) -> String {
    let (json, upstream) = (first_object(json), upstream_error(json));
    let messages = Vec::from_iter([json, &upstream].into_iter().filter_map(error_message));
    let detail = truncate(&to_single_line(&messages.join(": ")), DETAIL_CHARS_MAX);
    match json["error"]["param"].as_str() {
        Some(name) if !detail.contains(name) => truncate(
            &to_single_line(&format!("{name}: {detail}")),
            DETAIL_CHARS_MAX,
        ),
        _ => detail,
    }
}

/// Returns the text after the model's reasoning, or `None` if the reasoning hasn't ended. The opening marker may be
/// missing, because some chat templates put it in the prompt.
fn strip_reasoning(content: &str) -> Option<&str> {
    let mut reply = content;
    // A marker inside a complete JSON reply is only quoted.
    while !serde_json::from_str::<Value>(reply).is_ok_and(|json| json.is_object()) {
        let ends = REASONING_MARKERS
            .iter()
            .filter_map(|(_, close)| Some(reply.find(close)? + close.len()));
        let Some(end) = ends.min() else {
            let is_open = REASONING_MARKERS
                .iter()
                .any(|(open, _)| reply.contains(open));
            return (!is_open).then_some(reply);
        };
        reply = &reply[end..];
        if reply.len() > REPLY_BYTES_MAX {
            // This can't be the reply yet, so skip to the last marker instead of scanning the text once for each.
            let ends = REASONING_MARKERS
                .iter()
                .filter_map(|(_, close)| Some(reply.rfind(close)? + close.len()));
            reply = &reply[ends.max().unwrap_or(0)..];
        }
    }
    Some(reply)
}

/// Decodes the question from the start of `{"question": "..."}`.
fn partial_question(reply: &str) -> Option<String> {
    let mut rest = reply.trim_start().trim_start_matches("```json");
    for token in ["{", "\"question\"", ":"] {
        rest = rest.trim_start().strip_prefix(token)?;
    }
    let mut strings = serde_json::Deserializer::from_str(rest).into_iter::<String>();
    if let Ok(question) = strings.next()? {
        // If the model goes on writing, this was a draft.
        let mut after = rest[strings.byte_offset()..].chars();
        return after
            .all(|c| c.is_whitespace() || "}`".contains(c))
            .then_some(question);
    }
    // The last word is held back, because it may be half of an escape sequence or of the API key.
    let (words, _) = rest.rsplit_once(' ')?;
    serde_json::from_str(&format!("{words}\"")).ok()
}

/// Returns the outermost JSON objects in a reply, each with the text that follows it.
pub(super) fn find_json_objects(reply: &str) -> Vec<(Value, &str)> {
    let (mut objects, mut rest) = (Vec::new(), reply);
    for _ in 0..OBJECT_STARTS_MAX {
        let Some(start) = rest.find('{') else { break };
        let mut values = serde_json::Deserializer::from_str(&rest[start..]).into_iter();
        if let Some(Ok(object)) = values.next() {
            rest = &rest[start + values.byte_offset()..];
            objects.push((object, rest));
        } else {
            rest = &rest[start + 1..];
        }
    }
    objects
}

/// Returns the JSON object that is the model's final answer. Without a schema, a model may think aloud first, so an
/// object that more text follows counts only if it is the only one and is set apart in a code fence.
pub(super) fn final_json_object(reply: &str) -> Option<Value> {
    let mut objects = find_json_objects(strip_reasoning(reply)?);
    let (object, after) = objects.pop()?;
    let is_last = after.chars().all(|c| c.is_whitespace() || "`.".contains(c));
    let is_fenced =
        objects.is_empty() && after.trim_start().starts_with("```") && !after.contains('{');
    (is_last || is_fenced).then_some(object)
}
