//! Formats keys, values, clients and requests for violation messages.

use bytes::Bytes;

use super::history::{Asked, History, Operation, Outcome};
use crate::Code;
use crate::base::text::format_on_one_line;
use crate::base::time::format_instant;
use crate::node::{Condition, Edit, client_key};

/// The maximum number of characters of a key or value shown in a violation message.
const SHOWN_CHARS_MAX: usize = 40;

/// Formats a key for violation messages and diagrams, without its table prefix.
#[must_use]
pub fn shown_key(key: &Bytes) -> String {
    format_bytes(client_key(key))
}

/// Formats bytes on a single line, truncating long input.
pub(super) fn format_bytes(bytes: &[u8]) -> String {
    format_on_one_line(bytes, SHOWN_CHARS_MAX)
}

/// Formats a value, or returns `no value` if there is no value.
pub(super) fn format_value(value: Option<&Bytes>) -> String {
    value.map_or_else(|| "no value".to_owned(), |value| format_bytes(value))
}

/// Formats the values that a get returned as a comma-separated list.
pub(super) fn format_values(values: &[Bytes]) -> String {
    if values.is_empty() {
        return "no value".to_owned();
    }
    let shown: Vec<String> = values.iter().map(|value| format_bytes(value)).collect();
    shown.join(", ")
}

/// Formats a request, for example `put cart=milk`.
pub(super) fn format_request(operation: &Operation) -> String {
    let key = shown_key(&operation.key);
    match &operation.asked {
        Asked::Get => format!("get {key}"),
        Asked::Put { value, .. } => format!("put {key}={}", format_bytes(value)),
        Asked::Delete { .. } => format!("delete {key}"),
        Asked::Update(change) => format!("update {key} {}", change),
        Asked::Cas { conditions, edit } => format!("cas {key} {}", describe_cas(conditions, edit)),
    }
}

/// Formats a request with its node, client and call time, for example `'get cart' via n4 by client 2 at 30ms`.
pub(crate) fn describe_request(history: &History, place: usize) -> String {
    let operation = &history[place];
    let client = match operation.client {
        0 => String::new(),
        client => format!(" by client {client}"),
    };
    let key = || shown_key(&operation.key);
    let request = match &operation.asked {
        Asked::Cas { conditions, edit }
            if conditions.is_empty() && history.mode().has_leaders() =>
        {
            match edit {
                Edit::Put(value) => format!("put {}={}", key(), format_bytes(value)),
                Edit::Delete => format!("delete {}", key()),
                Edit::Add(by) => format!("incr {} {by}", key()),
            }
        }
        _ => format_request(operation),
    };
    format!(
        "'{request}' via {}{client} at {}",
        operation.via,
        format_instant(operation.called)
    )
}

/// Describes a request and its result, for example `'get cart' via n1 at 5ms returned milk at version 3`.
pub(crate) fn describe_result(history: &History, place: usize) -> String {
    let operation = &history[place];
    let result = match &operation.outcome {
        Outcome::Done(answer) => {
            let verb = if operation.writes() {
                "wrote"
            } else {
                "returned"
            };
            match (answer.values.as_slice(), answer.version) {
                ([], version) if operation.writes() => format!("wrote version {version}"),
                (values @ [], _) | (values, 0) => format!("{verb} {}", format_values(values)),
                (values, version) => {
                    format!("{verb} {} at version {version}", format_values(values))
                }
            }
        }
        Outcome::Failed(Code::Conflict) => {
            "was rejected because its condition was false".to_owned()
        }
        Outcome::Failed(Code::InvalidArgument) => {
            "was rejected because the value could not be incremented".to_owned()
        }
        Outcome::Failed(_) | Outcome::Open => "had an unknown outcome".to_owned(),
    };
    format!("{} {result}", describe_request(history, place))
}

/// Formats a number of replicas, for example `1 replica`.
pub(super) fn format_replica_count(count: usize) -> String {
    format!("{count} replica{}", if count == 1 { "" } else { "s" })
}

/// Describes a read and its source, for example `'get cart' via n1 at 5ms read from 2 replicas`.
pub(super) fn describe_read(history: &History, place: usize) -> String {
    let source = match history.is_cached_read(place) {
        true => "through the cache".to_owned(),
        false => format!("from {}", format_replica_count(history[place].quorum)),
    };
    format!("{} read {source}", describe_request(history, place))
}

/// Describes how and when a request completed, for example `acknowledged at 35ms`.
pub(super) fn describe_completion(operation: &Operation) -> String {
    match (operation.answer(), operation.ended) {
        (Some(_), Some(ended)) => format!("acknowledged at {}", format_instant(ended)),
        (_, Some(ended)) => format!(
            "which ended with an unknown outcome at {}",
            format_instant(ended)
        ),
        (_, None) => "which got no response".to_owned(),
    }
}

/// Formats the conditions and the edit of a compare-and-set, for example `if absent: put v1`.
#[must_use]
pub fn describe_cas(conditions: &[Condition], edit: &Edit) -> String {
    let describe = |condition: &Condition| match condition {
        Condition::Absent => "absent".to_owned(),
        Condition::Exists => "exists".to_owned(),
        Condition::Version(version) => format!("version {version}"),
        Condition::Value(value) => format_bytes(value),
    };
    let edit = match edit {
        Edit::Put(value) => format!("put {}", format_bytes(value)),
        Edit::Delete => "delete".to_owned(),
        Edit::Add(by) => format!("add {by}"),
    };
    match conditions {
        [] => edit,
        some => {
            let all: Vec<String> = some.iter().map(describe).collect();
            format!("if {}: {edit}", all.join(" and "))
        }
    }
}
