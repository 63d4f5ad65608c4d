//! Adds the states and the output of an exercise's nodes to a scene. Raft nodes become the replicas of one partition.

use kvorum_course::exercise::{RaftNodeState, TracedRun};
use serde_json::{Value, json};

const GROUP: &str = "Raft group";

/// Inserts a frame for each line that a node printed, and for each change of a Raft node's state.
pub(super) fn add_node_frames(scene: &mut Value, run: &TracedRun) {
    let is_raft = !run.raft_states.is_empty();
    let Some(recorded) = scene["frames"].as_array_mut() else {
        return;
    };
    let voters = run.trace.nodes().len();
    let states = run.raft_states.iter();
    let states =
        states.map(|(before, at, state)| (*before, at.0, raft_state_frame(at.0, state, voters)));
    let output = run.output.iter().map(|line| {
        let frame =
            json!({ "kind": "output", "at": line.at.0, "node": line.node.0, "text": line.text });
        (line.events_before, line.at.0, frame)
    });
    let mut added = Vec::from_iter(states.chain(output));
    added.sort_by_key(|(before, at, _)| (*before, *at));
    let mut added = added.into_iter().peekable();
    let (mut frames, mut events) = (Vec::new(), 0);
    for (index, frame) in recorded.drain(..).enumerate() {
        // Only the initial states precede the script's first line.
        let precedes = |(before, at, it): &(usize, u64, Value)| {
            *before <= events
                && Some(*at) <= frame["at"].as_u64()
                && (index > 0 || it["kind"] == "replica")
        };
        frames.extend(core::iter::from_fn(|| added.next_if(precedes)).map(|(.., it)| it));
        events += usize::from(frame["kind"] != "line");
        // The player narrates each change of state, so the trace's notes would repeat it.
        if !is_raft || frame["kind"] != "note" {
            frames.push(frame);
        }
    }
    frames.extend(
        added
            .filter(|(before, ..)| *before <= events)
            .map(|(.., it)| it),
    );
    let end = frames.iter().filter_map(|frame| frame["at"].as_u64()).max();
    *recorded = frames;
    scene["end"] = end.unwrap_or(0).into();
    if is_raft || !run.output.is_empty() {
        scene["output_hint"] = "Anything that your node prints appears here, at its step.".into();
    }
    if is_raft {
        scene["keys"] = json!([]);
        scene["leaders"] = json!({ "mode": "raft", "election": 0, "partitions": [GROUP], "homes": [], "is_exercise": true });
    }
}

fn raft_state_frame(at_ns: u64, state: &RaftNodeState, voters: usize) -> Value {
    let entries = state.entries.iter();
    let entries =
        entries.map(|(index, term, text)| json!({ "index": index, "term": term, "text": text }));
    json!({
        "kind": "replica", "at": at_ns, "node": state.node.0, "partition": GROUP,
        "state": {
            "role": state.role, "term": state.term, "vote": state.vote.map(|node| node.0), "voters": voters,
            "commit": state.commit_index.unwrap_or(0), "base": 0,
            "first": state.entries.first().map_or(1, |(index, ..)| *index),
            "last": state.entries.last().map_or(0, |(index, ..)| *index),
            "entries": entries.collect::<Value>(),
            "exercise": if state.commit_index.is_some() { "replication" } else { "election" },
        },
    })
}
