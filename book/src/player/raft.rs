//! Shows a learner's Raft nodes in the player, as the replicas of a single partition.

use kvorum_lessons::exercise::{RaftNodeState, TracedRun};
use serde_json::{Value, json};

const GROUP: &str = "Raft group";

/// Inserts a frame for each change of a node's state. Does nothing unless the nodes run Raft.
pub(super) fn add_states(scene: &mut Value, run: &TracedRun) {
    let Some(recorded) = scene["frames"]
        .as_array_mut()
        .filter(|_| !run.raft_states.is_empty())
    else {
        return;
    };
    let mut states = run.raft_states.iter().peekable();
    let mut add_until = |events: usize, frames: &mut Vec<Value>| {
        while let Some((_, at, state)) = states.next_if(|(before, ..)| *before <= events) {
            frames.push(raft_state_json(at.0, state, run.trace.nodes().len()));
        }
    };
    let (mut frames, mut events) = (Vec::new(), 0);
    add_until(events, &mut frames);
    for frame in recorded.drain(..) {
        events += usize::from(frame["kind"] != "line");
        // The player narrates each change of state, so the trace's notes would repeat it.
        if frame["kind"] != "note" {
            frames.push(frame);
        }
        add_until(events, &mut frames);
    }
    *recorded = frames;
    scene["keys"] = json!([]);
    scene["leaders"] = json!({ "mode": "raft", "election": 0, "partitions": [GROUP], "homes": [], "is_exercise": true });
}

fn raft_state_json(at_ns: u64, state: &RaftNodeState, voters: usize) -> Value {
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
