//! Exports a history as plain rows for an external linearizability checker, such as Porcupine or Knossos.
//!
//! Each row is one operation. An `ok` operation took effect between its call and its return. An `unknown` operation may
//! take effect at any time after its call, or never. A `failed` operation never took effect. Each key is an independent
//! register that starts empty.
//!
//! The state of a compare-and-set key is a value and a version, initially empty and 0. If a `cas` ended in `ok`, all
//! its conditions held and it produced the reported version. If it ended in `conflict`, at least one condition was
//! false. While the key has no value, its version may increase without any write.

use super::history::{Asked, Edge, Effect, History, Operation, Outcome};
use crate::Code;
use crate::node::{Condition, Edit, Level, client_key};

/// One operation of a history, in the export format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The client id, starting at 1. Each client issues one request at a time. The id is 0 if the client is unknown,
    /// and such rows may overlap in time.
    pub client: u32,
    /// The key, escaped in the same way as `value`.
    pub key: String,
    /// The operation name: `get`, `put`, `delete`, `update`, `cas`, or `get-local` for a LOCAL_SERIAL read, which may
    /// be stale.
    pub op: &'static str,
    /// The value of a put, the change of an update, the result of a get, or the sum that a `cas` computed. `None` means
    /// no value. Backslashes are doubled and invalid UTF-8 bytes are escaped like `\xff`, so distinct values have
    /// distinct strings.
    pub value: Option<String>,
    /// The outcome: `ok`, `failed`, `unknown`, `conflict` (only for a `cas`) or `siblings`. `siblings` marks a get that
    /// returned several values, which are then listed in `value`. A linearizable register never returns siblings.
    pub result: String,
    /// The conditions of a `cas`, all of which must hold. Examples: `absent`, `exists`, `version 3`, `value milk`.
    pub conditions: Vec<String>,
    /// The change that a `cas` applies. Examples: `put milk`, `delete`, `add -2`.
    pub edit: Option<String>,
    /// For a compare-and-set register, the version that the write produced or the get returned.
    pub version: Option<u64>,
    /// The idempotency key. Writes to the same key with the same idempotency key are retries of one write.
    pub token: Option<u64>,
    /// The time of the call, in nanoseconds. If two events have the same timestamp, the later one is shifted by 1 ns to
    /// preserve their order.
    pub call_ns: u64,
    /// The time of the response, in nanoseconds, or `None` if the outcome is unknown.
    pub return_ns: Option<u64>,
}

/// Returns one row for each operation of `history`, in the order they were recorded.
pub fn rows(history: &History) -> impl Iterator<Item = Row> + '_ {
    let times = distinct_call_and_return_times(history);
    let operations = history.operations().iter();
    let versioned = history.mode().has_leaders();
    operations
        .zip(times)
        .map(move |(operation, (call_ns, return_ns))| {
            operation_to_row(operation, versioned, call_ns, return_ns)
        })
}

/// Returns the call and return time of each operation, in nanoseconds, adjusted so that times strictly increase in
/// event order.
fn distinct_call_and_return_times(history: &History) -> Vec<(u64, Option<u64>)> {
    let mut times = vec![(0, None); history.operations().len()];
    let mut free = 0;
    for event in history.events() {
        let ns = event.moment.at.0.max(free);
        free = ns.saturating_add(1);
        match event.edge {
            Edge::Call => times[event.place].0 = ns,
            Edge::Return => times[event.place].1 = Some(ns),
        }
    }
    times
}

fn operation_to_row(
    operation: &Operation,
    versioned: bool,
    call_ns: u64,
    return_ns: Option<u64>,
) -> Row {
    let (op, asked) = match &operation.asked {
        Asked::Get if operation.level == Level::LocalSerial => ("get-local", None),
        Asked::Get => ("get", None),
        Asked::Put { value, .. } => ("put", Some(escape_bytes(value))),
        Asked::Delete { .. } => ("delete", None),
        Asked::Update(change) => ("update", Some(change.to_string())),
        Asked::Cas { .. } => ("cas", None),
    };
    let result = match (operation.effect(), operation.answer()) {
        (Effect::Certain, Some(answer)) if answer.values.len() > 1 => "siblings",
        (Effect::Certain, _) => "ok",
        (Effect::Never, _) if op == "cas" && is_conflict(operation) => "conflict",
        (Effect::Never, _) => "failed",
        (Effect::Unknown, _) => "unknown",
    };
    let answer = operation.answer();
    let returned = answer.map(|answer| answer.values.as_slice());
    let value = match returned {
        Some(values @ [_, ..]) => {
            let all: Vec<String> = values.iter().map(|value| escape_bytes(value)).collect();
            Some(all.join(", "))
        }
        Some([]) | None => asked,
    };
    let (conditions, edit) = match &operation.asked {
        Asked::Cas { conditions, edit } => (conditions.as_slice(), Some(format_edit(edit))),
        _ => (&[][..], None),
    };
    let is_serial = versioned || op == "cas" || operation.level.is_serial();
    Row {
        client: operation.client,
        key: escape_bytes(client_key(&operation.key)),
        op,
        value,
        result: result.to_owned(),
        conditions: conditions.iter().map(format_condition).collect(),
        edit,
        version: answer.map(|answer| answer.version).filter(|_| is_serial),
        token: operation.token,
        call_ns,
        return_ns: return_ns.filter(|_| result != "unknown"),
    }
}

fn is_conflict(operation: &Operation) -> bool {
    operation.outcome == Outcome::Failed(Code::Conflict)
}

fn format_condition(condition: &Condition) -> String {
    match condition {
        Condition::Absent => "absent".to_owned(),
        Condition::Exists => "exists".to_owned(),
        Condition::Version(version) => format!("version {version}"),
        Condition::Value(value) => format!("value {}", escape_bytes(value)),
    }
}

fn format_edit(edit: &Edit) -> String {
    match edit {
        Edit::Put(value) => format!("put {}", escape_bytes(value)),
        Edit::Delete => "delete".to_owned(),
        Edit::Add(by) => format!("add {by}"),
    }
}

/// Escapes bytes as text, so that distinct byte strings give distinct results.
fn escape_bytes(bytes: &[u8]) -> String {
    let mut out = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        out.push_str(&chunk.valid().replace('\\', "\\\\"));
        for byte in chunk.invalid() {
            out.push_str(&format!("\\x{byte:02x}"));
        }
    }
    out
}
