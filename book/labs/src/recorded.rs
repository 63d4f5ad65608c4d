//! Converts a finished simulator run to the cluster player's format. The page can't rerun the script itself, because
//! the run used a learner's code.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::blocking::Cluster;
use kvorum::script::Step;
use kvorum::sim::trace::internal::{ResponseEvent, ScriptNote};
use kvorum::sim::trace::{EventKind, MessagePurpose, Recording, Trace};
use serde_json::{Value, json};

use crate::events::{MachineEvent, typed_json};
use crate::narration::SceneNarration;
use crate::run::PlayerStep;
use crate::scene::{animation_json, event_json, node_ids_json};

/// The maximum number of events to take from a trace. The player lays out all of them at once.
const EVENTS_MAX: usize = 10_000;

/// Returns the steps and the scene of a cluster that has recorded its run.
#[must_use]
pub fn run_json_from_cluster(steps: &[Step], cluster: &Cluster) -> Option<Value> {
    Some(recorded_run_json(
        steps,
        animation_json(cluster, &SceneNarration::default())?,
    ))
}

/// Converts a trace to the player's steps and scene. For each step, `starts` holds the number of earlier events and the
/// step's start time. `messages` holds the contents of each message, indexed by message number.
#[must_use]
pub fn run_json_from_trace(
    steps: &[Step],
    starts: &[(usize, Mono)],
    trace: &Trace,
    replicas: &BTreeMap<String, Vec<NodeId>>,
    messages: &[String],
) -> Value {
    let (nothing, events) = (Recording::default(), trace.events());
    let mut lines = steps.iter().zip(starts).peekable();
    let line = |(step, (_, at)): (&Step, &(usize, Mono))| json!({ "kind": "line", "line": step.line, "at": at.0 });
    // The player needs a frame for a script line before the first event.
    let mut frames = Vec::from_iter(lines.next().map(line));
    for (index, it) in events.iter().enumerate().take(EVENTS_MAX) {
        while let Some(next) = lines.next_if(|(_, (before, _))| *before <= index) {
            frames.push(line(next));
        }
        let mut frame = event_json(&nothing, trace.nodes(), &it.what);
        frame["at"] = it.at.0.into();
        match &it.what {
            EventKind::Send {
                message,
                label,
                purpose,
                ..
            } => {
                let contents = messages.get(message.0 as usize);
                frame["text"] = contents.map_or(&**label, String::as_str).into();
                frame["is_routine"] = (*purpose == MessagePurpose::Upkeep).into();
            }
            EventKind::Call { text, .. } => {
                let key = text.split(' ').nth(1);
                frame["key"] = replicas.keys().position(|it| Some(&**it) == key).into();
            }
            EventKind::Stored { node, text } => {
                frame["event"] = typed_json(&MachineEvent::StateSaved {
                    node: *node,
                    name: text.to_string(),
                });
            }
            EventKind::Answer { text, .. } => frame["event"] = decode_response(text),
            EventKind::Note { text } if steps.iter().any(|step| step.source == *text) => {
                frame["event"] = typed_json(&ScriptNote::LineEchoed);
            }
            _ => {}
        }
        frames.push(frame);
    }
    frames.extend(lines.map(line));
    let keys = replicas.iter().map(|(name, nodes)| {
        json!({ "name": name, "table": null, "is_register": false, "owners": node_ids_json(nodes) })
    });
    let end = frames.last().map_or(json!(0), |frame| frame["at"].clone());
    let scene = json!({
        "nodes": node_ids_json(trace.nodes()),
        "keys": keys.collect::<Value>(),
        "frames": frames,
        "end": end,
        "is_cut": events.len() > EVENTS_MAX,
        "settings": {},
        "stores": [],
        "are_stores_cut": false,
        "hides_values": true,
    });
    recorded_run_json(steps, scene)
}

/// A [`Step`] and a [`Trace`] hold a result only in the script language's notation, as it would follow `->`.
fn decode_response(text: &str) -> Value {
    typed_json(&match (text, text.strip_prefix("error ")) {
        (_, Some(code)) => ResponseEvent::Rejected {
            code: code.to_owned(),
        },
        ("ok", _) => ResponseEvent::Acknowledged,
        ("(nothing)", _) => ResponseEvent::Found { values: Vec::new() },
        _ => ResponseEvent::Found {
            values: text.split(", ").map(str::to_owned).collect(),
        },
    })
}

fn recorded_run_json(steps: &[Step], mut scene: Value) -> Value {
    scene["is_read_only"] = true.into();
    let steps = steps
        .iter()
        .map(|step| PlayerStep::new(step, decode_response(&step.printed)));
    json!({ "steps": Vec::from_iter(steps), "scenes": [scene] })
}
