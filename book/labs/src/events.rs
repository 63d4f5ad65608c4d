//! Converts typed events and results to the JSON that `book/events.d.ts` declares.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::check::CheckVerdict;
use kvorum::node::contents::display_bytes;
use kvorum::script::StepResult;
use kvorum::sim::trace::EventKind;
use kvorum::sim::trace::internal::{EventData, EventType, ResponseEvent, event_type};
use kvorum::sim::{ClockFault, DiskFault};
use serde_json::Value;

event_type! {
    /// Something that happens to a node's disk or clock.
    pub(crate) enum MachineEvent {
        Synced { node: NodeId, record: String },
        /// A learner's node has saved the state with this name.
        StateSaved { node: NodeId, name: String },
        DiskSlowed { node: NodeId, delay: Duration },
        DiskFilled { node: NodeId },
        DiskFreed { node: NodeId },
        FsyncIgnored { node: NodeId },
        FsyncFailing { node: NodeId },
        BitFlipped { node: NodeId },
        DiskBackedUp { node: NodeId },
        DiskRestored { node: NodeId },
        DiskHealed { node: NodeId },
        ClockSkewed { node: NodeId, by: Duration, is_ahead: bool },
        ClockDrifting { node: NodeId, ppm: i64 },
        ClockHealed { node: NodeId },
    }
}

event_type! {
    /// A script line's result that differs in form from a node's response.
    pub(crate) enum LineResult {
        Started,
        Moved { percent: String },
        /// `holds` is missing if the verdict is unknown.
        Checked { holds: Option<bool> },
        /// The page only displays this result.
        Printed,
    }
}

impl MachineEvent {
    pub(crate) fn from_event(what: &EventKind) -> Option<Self> {
        Some(match *what {
            EventKind::Stored { node, ref text } => Self::Synced {
                node,
                record: text.to_string(),
            },
            EventKind::Disk { node, fault } => match fault {
                DiskFault::Slow(delay) => Self::DiskSlowed { node, delay },
                DiskFault::Full => Self::DiskFilled { node },
                DiskFault::Room => Self::DiskFreed { node },
                DiskFault::Lie => Self::FsyncIgnored { node },
                DiskFault::FailSync => Self::FsyncFailing { node },
                DiskFault::Flip => Self::BitFlipped { node },
                DiskFault::Backup => Self::DiskBackedUp { node },
                DiskFault::Restore => Self::DiskRestored { node },
                DiskFault::Fine => Self::DiskHealed { node },
            },
            EventKind::Clock { node, fault } => match fault {
                ClockFault::Ahead(by) => Self::ClockSkewed {
                    node,
                    by,
                    is_ahead: true,
                },
                ClockFault::Behind(by) => Self::ClockSkewed {
                    node,
                    by,
                    is_ahead: false,
                },
                ClockFault::Drift { ppm } => Self::ClockDrifting {
                    node,
                    ppm: ppm.into(),
                },
                ClockFault::Fine => Self::ClockHealed { node },
            },
            _ => return None,
        })
    }
}

/// Converts an event to JSON.
#[must_use]
pub fn typed_json(event: &dyn EventType) -> Value {
    data_json(&event.to_data())
}

pub(crate) fn data_json(data: &EventData) -> Value {
    match data {
        EventData::Null => Value::Null,
        EventData::Bool(flag) => (*flag).into(),
        EventData::Number(number) => (*number).into(),
        EventData::Text(text) => text.as_str().into(),
        EventData::List(items) => items.iter().map(data_json).collect(),
        EventData::Variant(kind, names, fields) => {
            let mut object = Value::Null;
            object["kind"] = (*kind).into();
            for (name, field) in names.split(' ').zip(fields) {
                object[name] = data_json(field);
            }
            object
        }
    }
}

/// Converts a line's result to JSON. If the line passes on a node's response, the two are equal.
pub(crate) fn result_json(result: &StepResult) -> Value {
    match result {
        StepResult::Done => typed_json(&ResponseEvent::Acknowledged),
        StepResult::Values(values) => typed_json(&ResponseEvent::Found {
            values: values.iter().map(|it| display_bytes(it)).collect(),
        }),
        StepResult::Error(error) => typed_json(&ResponseEvent::Rejected {
            code: error.code().name().to_owned(),
        }),
        // A batch counts as one request if all of its keys succeed without a value, or fail in the same way.
        StepResult::Many(results) => match &results[..] {
            [first @ (StepResult::Done | StepResult::Error(_)), rest @ ..]
                if rest.iter().all(|it| it.error_code() == first.error_code()) =>
            {
                result_json(first)
            }
            _ => typed_json(&LineResult::Printed),
        },
        StepResult::Started => typed_json(&LineResult::Started),
        StepResult::Moved(fraction) => typed_json(&LineResult::Moved {
            percent: format!("{:.1}", fraction * 100.0),
        }),
        StepResult::Check(_) => {
            let known = result.verdict().filter(|it| *it != CheckVerdict::Unknown);
            typed_json(&LineResult::Checked {
                holds: known.map(|it| it == CheckVerdict::Holds),
            })
        }
        _ => typed_json(&LineResult::Printed),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use kvorum::base::stop::Stop;
    use kvorum::script::internal::{LineAction, ServiceLine};
    use kvorum::sim::trace::internal::{
        ClientRequest, DataServiceEvent, GatewayEvent, NodeNote, RecorderEvent, ScriptNote,
        ServiceRequest,
    };
    use serde_json::json;

    use super::*;

    const REGENERATE: &str = "BLESS=1 cargo test --release -p kvorum-labs --lib events";

    fn typescript() -> String {
        let mut parts = vec![format!(
            "// Generated from the Rust types by `{REGENERATE}`.\n// Don't edit this file. Durations are in nanoseconds.\n"
        )];
        let events = [
            ClientRequest::declare,
            ServiceRequest::declare,
            ResponseEvent::declare,
            GatewayEvent::declare,
            DataServiceEvent::declare,
            RecorderEvent::declare,
            NodeNote::declare,
            ScriptNote::declare,
            MachineEvent::declare,
        ];
        let events = events.map(|declare| declare(&mut parts)).join("\n  | ");
        parts.push(format!("type RunEvent =\n  | {events};\n"));
        LineAction::declare(&mut parts);
        ServiceLine::declare(&mut parts);
        let results = [ResponseEvent::declare, LineResult::declare];
        let results = results.map(|declare| declare(&mut parts)).join(" | ");
        parts.push(format!("type StepOutcome = {results};\n"));
        parts.join("\n")
    }

    fn run(script: &str) -> Value {
        let request = json!({ "script": script, "still": false });
        crate::handle_stateless_call("run", &request, &Stop::default()).unwrap()
    }

    #[test]
    #[allow(
        clippy::disallowed_methods,
        reason = "the test maintains a source file"
    )]
    fn the_typescript_declarations_are_up_to_date() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../events.d.ts");
        if std::env::var_os("BLESS").is_some() {
            std::fs::write(path, typescript()).unwrap();
        }
        let stored = std::fs::read_to_string(path).unwrap();
        assert!(
            stored.lines().eq(typescript().lines()),
            "book/events.d.ts is out of date; run {REGENERATE}"
        );
    }

    #[test]
    fn no_two_events_have_the_same_kind() {
        let (text, mut kinds) = (typescript(), BTreeSet::new());
        for kind in text.split('"').skip(1).step_by(2) {
            assert!(
                kinds.insert(kind),
                "the narrator can't tell two events named {kind} apart"
            );
        }
        assert!(kinds.contains("CacheHit"));
    }

    #[test]
    fn the_notes_that_nodes_write_are_decoded() {
        for (script, kinds) in [
            (
                "cluster nodes=3\njoin n4\nkill n3\nrun 20s",
                &["EpochEntered", "PeerSeen", "LineEchoed"][..],
            ),
            (
                "cluster nodes=3\ndisk n2 full\nput a b via n1\nrun 1s",
                &["DiskFailed"],
            ),
            (
                "cluster mode=raft\nput a b\nsplit a\nrun 2s",
                &["PartitionSplit", "ReplicaChanged"],
            ),
        ] {
            let ran = run(script);
            let frames = ran["scenes"][0]["frames"].as_array().unwrap();
            for kind in kinds {
                assert!(
                    frames.iter().any(|it| it["event"]["kind"] == *kind),
                    "{kind}"
                );
            }
        }
    }

    #[test]
    fn a_step_has_its_parsed_command_and_its_result() {
        let ran = run(
            "cluster mode=raft\nstart w: put \"a b\" ok\nwait w\nget \"a b\" via other(leader(\"a b\"))\nat 1m blob get c",
        );
        let steps = &ran["steps"];
        assert_eq!(steps[1]["command"], "put \"a b\" ok");
        assert_eq!(steps[1]["result"]["kind"], "Started");
        assert_eq!(steps[2]["result"]["kind"], "Acknowledged");
        assert_eq!(
            steps[3]["result"],
            json!({ "kind": "Found", "values": ["ok"] })
        );
        assert_eq!(steps[3]["named_key"], "a b");
        assert_eq!(
            steps[4]["service"],
            json!({ "kind": "GetBlob", "key": "c" })
        );
    }
}
