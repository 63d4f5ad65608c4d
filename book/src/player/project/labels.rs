//! Describes the messages, log entries and disk effects of a learner's store. The learner chooses their fields.

use kvorum_project::protocol::{Effect, code};
use serde_json::Value;

const LABEL_CHARS_MAX: usize = 24;
const SUMMARY_CHARS_MAX: usize = 80;
const LINE_CHARS_MAX: usize = 400;
const MESSAGE_CHARS_MAX: usize = 2_000;

/// Returns a message's type, and its term if it has one.
pub(super) fn arrow_label(body: &Value) -> String {
    let term = body["term"].as_u64().map(|term| format!(" term={term}"));
    format_json_value(&body["type"]) + &term.unwrap_or_default()
}

/// Returns a message's type, followed by one line for each field.
pub(super) fn format_message_fields(body: &Value) -> String {
    let fields = body
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(name, _)| *name != "type");
    let lines = fields.map(|(name, value)| truncate_line(&format!("\n{name}: {value}")));
    truncate(
        &(format_json_value(&body["type"]) + &String::from_iter(lines)),
        MESSAGE_CHARS_MAX,
    )
}

/// Summarizes a request or a reply, such as `put cart milk`.
pub(super) fn summarize_message(body: &Value) -> String {
    let bare = ["type", "op", "code", "key", "shard", "value"]
        .map(|name| body.get(name).map(format_json_value));
    let named = ["from", "to", "version"]
        .map(|name| Some(format!("{name}={}", format_json_value(body.get(name)?))));
    let meaning = match body["code"].as_u64() {
        Some(code::TIMEOUT | code::CRASH) => " (unknown outcome)",
        Some(code::NOT_SUPPORTED) => " (not supported)",
        Some(code::UNAVAILABLE) => " (unavailable)",
        Some(code::KEY_MISSING) => " (no such key)",
        Some(code::PRECONDITION_FAILED) => " (different value)",
        _ => "",
    };
    Vec::from_iter(bare.into_iter().chain(named).flatten()).join(" ") + meaning
}

/// Summarizes a log entry's command, which usually is or contains a client's request.
pub(super) fn describe_command(command: &Value) -> String {
    match find_request(command) {
        Some(request) => summarize_message(request),
        None if command["type"].is_string() => summarize_message(command),
        None => truncate(&command.to_string(), SUMMARY_CHARS_MAX),
    }
}

fn find_request(value: &Value) -> Option<&Value> {
    match value["key"].is_string() {
        true => Some(value),
        false => value.as_object()?.values().find_map(find_request),
    }
}

pub(super) fn describe_node_start(init: &Value) -> String {
    let files = init["files"]
        .as_object()
        .into_iter()
        .flatten()
        .map(|(name, base64)| {
            let digits = base64.as_str().unwrap_or_default().trim_end_matches('=');
            format!("{name} ({} bytes)", digits.len() * 3 / 4)
        });
    match Vec::from_iter(files).join(", ").as_str() {
        "" => "starts with no files".to_owned(),
        files => truncate_line(&format!("starts with {files}")),
    }
}

pub(super) fn describe_disk_effect(effect: &Effect) -> Option<String> {
    Some(match effect {
        Effect::Append { file, data } => format!("appends {} bytes to {file}", data.len()),
        Effect::Fsync { file } => format!("fsyncs {file}"),
        Effect::Truncate { file, size } => format!("truncates {file} to {size} bytes"),
        Effect::Rename { file, to } => format!("renames {file} to {to}"),
        Effect::Remove { file } => format!("removes {file}"),
        _ => return None,
    })
}

pub(super) fn truncate_line(line: &str) -> String {
    truncate(line, LINE_CHARS_MAX)
}

/// Formats a value as JSON, but omits the quotes of a string that is a single word.
fn format_json_value(value: &Value) -> String {
    match value.as_str() {
        Some(text) if !text.is_empty() && !text.contains(char::is_whitespace) => {
            truncate(text, LABEL_CHARS_MAX)
        }
        _ => truncate(&value.to_string(), LABEL_CHARS_MAX),
    }
}

fn truncate(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
