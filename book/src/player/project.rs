//! Converts the trace of a learner's own store to a scene for the player.

mod labels;

use std::collections::{BTreeMap, BTreeSet};

use kvorum::sim::trace::internal::ResponseEvent;
use kvorum_labs::typed_json;
use kvorum_project::protocol::{Effect, KVORUM, StateReport, group_name};
use kvorum_project::trace::{Record, Step, Trace};
use serde_json::{Value, json};

/// The number of events and effects to show. They are the last ones, which lead up to the failure.
const EVENTS_MAX: usize = 8_000;
/// The number of entries that a frame shows from the end of a log.
const ENTRIES_MAX: usize = 16;
/// In this many records before the failure, even the messages that change nothing are shown.
const FINAL_RECORDS: usize = 20;
/// The trace doesn't say when a message was lost, so it's drawn as lost after the longest normal delay.
const LOST_AFTER_MS: u64 = 10;
const MILLISECOND_NS: u64 = 1_000_000;

/// The indexes of the record and the effect that sent a message.
type MessageOrigin = (usize, usize);

struct AnimationBuilder<'a> {
    trace: &'a Trace,
    frames: Vec<Value>,
    now_ms: u64,
    end_ms: u64,
    /// The first record that is shown in full. Of the earlier ones, only the faults are shown.
    first_shown: usize,
    is_raft: bool,
    states: Vec<StateReport>,
    down: BTreeSet<usize>,
    delivered: BTreeSet<MessageOrigin>,
    /// The index of the frame that sent each message, which is also the message's id.
    sends: BTreeMap<MessageOrigin, usize>,
    /// The id of each request, by node, client and `msg_id`.
    calls: BTreeMap<(usize, &'a str, Option<u64>), usize>,
    /// The records that changed a node or involved a client.
    notable: BTreeSet<usize>,
}

pub(super) fn build_animation(trace: &Trace) -> Value {
    let layout = &trace.layout;
    let mut events = 0;
    let last_skipped = trace.records.iter().rposition(|record| {
        let is_full = events >= EVENTS_MAX;
        if let Record::Step(step) = record {
            events += 1 + step.effects.len();
        }
        is_full
    });
    let mut builder = AnimationBuilder {
        trace,
        frames: Vec::new(),
        now_ms: 0,
        end_ms: trace
            .steps()
            .next_back()
            .map_or(0, |step| step.event.now_ms),
        first_shown: last_skipped.map_or(0, |index| index + 1),
        is_raft: trace
            .steps()
            .flat_map(|step| &step.effects)
            .any(|it| matches!(it, Effect::State(_))),
        states: vec![StateReport::default(); layout.node_count()],
        down: BTreeSet::new(),
        delivered: trace.steps().filter_map(|step| step.cause).collect(),
        sends: BTreeMap::new(),
        calls: BTreeMap::new(),
        notable: BTreeSet::new(),
    };
    (0..layout.node_count()).for_each(|node| builder.push_replica_frame(node));
    builder.push_frame(json!({ "kind": "line", "line": 0 }));
    for (index, record) in trace.records.iter().enumerate() {
        if index > 0 && index == builder.first_shown {
            builder.push_frame(json!({ "kind": "folded", "count": index }));
            (0..layout.node_count()).for_each(|node| builder.push_state_frames(node));
        }
        builder.add_record(index, record);
    }
    builder.frames.sort_by_key(|frame| frame["at"].as_u64());
    let groups = Vec::from_iter((0..layout.groups).map(group_name));
    let leaders = json!({ "mode": "raft", "election": 0, "partitions": groups, "homes": [], "is_exercise": true });
    json!({
        "nodes": Vec::from_iter(1..=layout.node_count()),
        "keys": [],
        "frames": builder.frames,
        "end": builder.now_ms.max(1).saturating_mul(MILLISECOND_NS),
        "leaders": builder.is_raft.then_some(leaders),
        "settings": {},
        "stores": [],
        "is_read_only": true,
        "hides_values": true,
        "output_hint": "Each line that your node writes with the log effect appears here, at its step.",
    })
}

impl<'a> AnimationBuilder<'a> {
    fn add_record(&mut self, index: usize, record: &'a Record) {
        match record {
            Record::Step(step) => {
                self.now_ms = step.event.now_ms;
                if let Some(node) = self.trace.layout.find_node(&step.event.dest) {
                    self.add_step(index, node, step);
                }
            }
            Record::Crash {
                at_ms,
                node,
                damage,
            } => {
                self.now_ms = *at_ms;
                let damage = damage.trim_end_matches('.');
                self.push_frame(json!({ "kind": "kill", "node": node + 1, "damage": damage }));
                self.down.insert(*node);
                self.push_replica_frame(*node);
            }
            Record::Partition { at_ms, side } => {
                self.now_ms = *at_ms;
                let all = 1..=self.trace.layout.node_count();
                let groups: (Vec<_>, Vec<_>) = all.partition(|number| side.contains(&(number - 1)));
                self.push_frame(match side.is_empty() {
                    true => json!({ "kind": "heal" }),
                    false => json!({ "kind": "partition", "groups": groups }),
                });
            }
            Record::Note { at_ms, text } => {
                self.now_ms = *at_ms;
                self.push_frame(json!({ "kind": "note", "text": text.trim_end_matches('.') }));
            }
            _ => {}
        }
    }

    fn add_step(&mut self, index: usize, node: usize, step: &'a Step) {
        let Trace {
            layout, records, ..
        } = self.trace;
        if step.event.is_init() && self.down.remove(&node) {
            self.push_frame(json!({ "kind": "restart", "node": node + 1 }));
        }
        let executed = step.effects.get(..step.executed).unwrap_or(&step.effects);
        let is_complete = executed.len() == step.effects.len();
        let has_changed = is_complete && self.apply_reports(node, step);
        if index < self.first_shown {
            return;
        }
        let is_client = |name: &str| name != KVORUM && layout.find_node(name).is_none();
        let is_visible = |it: &Effect| {
            it.file().is_some() || matches!(it, Effect::Send { dest, .. } if is_client(dest))
        };
        if has_changed
            || is_client(&step.event.src)
            || executed.iter().any(is_visible)
            || index + FINAL_RECORDS >= records.len()
        {
            self.notable.insert(index);
        }
        self.add_input(index, node, step);
        if has_changed {
            self.push_state_frames(node);
        }
        // The reply to a notable step's message matters even if it changes nothing, as a denied vote does.
        let is_routine = !self.notable.contains(&index)
            && !step
                .cause
                .is_some_and(|(sender, _)| self.notable.contains(&sender));
        for (position, effect) in executed.iter().enumerate() {
            match effect {
                Effect::Send { dest, body } => match layout.find_node(dest) {
                    Some(to) => self.add_message((index, position), [node, to], body, is_routine),
                    None => self.add_reply(node, dest, body),
                },
                Effect::Log { text } => self.push_frame(
                    json!({ "kind": "output", "node": node + 1, "text": labels::truncate_line(text) }),
                ),
                _ => labels::describe_disk_effect(effect)
                    .into_iter()
                    .for_each(|text| self.push_activity_frame(node, &text)),
            }
        }
        if !is_complete {
            self.push_activity_frame(
                node,
                &format!(
                    "stops after {} of this step's {} effects",
                    executed.len(),
                    step.effects.len()
                ),
            );
        }
    }

    /// Updates a node's state with the step's reports, and returns whether it must be drawn again.
    fn apply_reports(&mut self, node: usize, step: &Step) -> bool {
        let before = self.states[node].clone();
        for effect in &step.effects {
            if let Effect::State(report) = effect {
                // An invalid report changes nothing, and the failure's message explains it.
                drop(self.states[node].apply(report));
            }
        }
        step.event.is_init() || self.states[node] != before
    }

    fn add_input(&mut self, index: usize, node: usize, step: &'a Step) {
        let (src, body) = (step.event.src.as_str(), &step.event.body);
        let has_log = step
            .effects
            .iter()
            .any(|it| matches!(it, Effect::Log { .. }));
        let is_shown = has_log || self.notable.contains(&index);
        match step.cause.map(|origin| self.sends.get(&origin).copied()) {
            Some(Some(id)) => {
                if is_shown {
                    self.frames[id]["is_routine"] = false.into();
                }
                self.push_frame(json!({ "kind": "arrive", "id": id }));
            }
            Some(None) => self.push_activity_frame(
                node,
                &format!("receives {} from {src}", labels::summarize_message(body)),
            ),
            None if step.event.is_init() => {
                self.push_activity_frame(node, &labels::describe_node_start(body))
            }
            None if src == KVORUM && is_shown => {
                self.push_activity_frame(node, &format!("handles the timer {}", body["name"]))
            }
            None if src == KVORUM => {}
            None => {
                self.calls
                    .insert((node, src, body["msg_id"].as_u64()), index);
                let text = format!("{} ({src})", labels::summarize_message(body));
                self.push_frame(json!({ "kind": "call", "id": index, "node": node + 1, "text": text, "fields": labels::format_message_fields(body) }));
            }
        }
    }

    fn add_message(
        &mut self,
        origin: MessageOrigin,
        [from, to]: [usize; 2],
        body: &Value,
        is_routine: bool,
    ) {
        let id = self.frames.len();
        self.sends.insert(origin, id);
        self.push_frame(json!({
            "kind": "send", "id": id, "node": from + 1, "to": to + 1, "versions": [], "is_routine": is_routine,
            "label": labels::arrow_label(body), "text": labels::format_message_fields(body),
        }));
        let lost_ms = self.now_ms.saturating_add(LOST_AFTER_MS);
        if !self.delivered.contains(&origin) && lost_ms < self.end_ms {
            let at = lost_ms.saturating_mul(MILLISECOND_NS);
            self.frames.push(json!({ "kind": "lose", "id": id, "at": at, "text": "it doesn't arrive before the run ends" }));
        }
    }

    fn add_reply(&mut self, node: usize, client: &'a str, body: &Value) {
        let text = labels::summarize_message(body);
        let event = typed_json(&match (body["type"].as_str(), body.get("value")) {
            (Some("error"), _) => ResponseEvent::Rejected {
                code: body["code"].to_string(),
            },
            (_, Some(value)) => ResponseEvent::Found {
                values: vec![labels::truncate_line(&value.to_string())],
            },
            _ => ResponseEvent::Acknowledged,
        });
        match self.calls.get(&(node, client, body["in_reply_to"].as_u64())) {
            Some(id) => self.push_frame(json!({ "kind": "answer", "id": id, "event": event, "node": node + 1, "text": text, "fields": labels::format_message_fields(body) })),
            None => self.push_activity_frame(node, &format!("sends {text} to {client}")),
        }
    }

    /// Adds a line that Kvorum writes among the node's own log lines.
    fn push_activity_frame(&mut self, node: usize, text: &str) {
        self.push_frame(
            json!({ "kind": "output", "node": node + 1, "text": text, "is_activity": true }),
        );
    }

    fn push_state_frames(&mut self, node: usize) {
        self.push_replica_frame(node);
        // The picture follows one group at a time, so a table shows the nodes of all groups.
        if self.is_raft && self.trace.layout.groups > 1 {
            let state = &self.states[node];
            self.push_frame(json!({ "kind": "report", "node": node + 1, "report": [
                ["group", group_name(self.trace.layout.group_for_node(node))], ["role", state.role], ["term", state.term],
                ["vote", state.voted_for], ["last index", last_index(state)], ["commit index", state.commit_index],
                ["snapshot index", state.snapshot_index],
            ] }));
        }
    }

    fn push_replica_frame(&mut self, node: usize) {
        let layout = &self.trace.layout;
        let Some(state) = self.states.get(node).filter(|_| self.is_raft) else {
            return;
        };
        let skipped = state.entries.len().saturating_sub(ENTRIES_MAX);
        let first = state.snapshot_index + skipped as u64 + 1;
        let entries = (first..).zip(&state.entries[skipped..]).map(|(index, entry)| {
            json!({ "index": index, "term": entry.term, "text": labels::describe_command(&entry.command) })
        });
        let role = if self.down.contains(&node) {
            json!("down")
        } else {
            json!(state.role)
        };
        let vote = state
            .voted_for
            .as_deref()
            .and_then(|name| layout.find_node(name));
        self.push_frame(json!({
            "kind": "replica", "node": node + 1, "partition": group_name(layout.group_for_node(node)),
            "state": {
                "role": role, "term": state.term, "vote": vote.map(|node| node + 1), "voters": layout.group_size,
                "commit": state.commit_index, "base": state.snapshot_index, "first": first, "last": last_index(state),
                "entries": Vec::from_iter(entries), "exercise": "replication",
            },
        }));
    }

    fn push_frame(&mut self, mut frame: Value) {
        frame["at"] = self.now_ms.saturating_mul(MILLISECOND_NS).into();
        self.frames.push(frame);
    }
}

fn last_index(state: &StateReport) -> u64 {
    state.snapshot_index + state.entries.len() as u64
}

#[cfg(test)]
mod tests {
    use kvorum_project::protocol::Layout;

    use super::*;

    fn step(
        node: &str,
        now_ms: usize,
        cause: Option<MessageOrigin>,
        effects: &[Value],
        executed: usize,
    ) -> Value {
        let src = if cause.is_some() { "n1" } else { KVORUM };
        let event = json!({ "src": src, "dest": node, "now_ms": now_ms, "body": { "type": "timer", "name": "t" } });
        json!({ "step": { "event": event, "cause": cause, "effects": effects, "executed": executed } })
    }

    fn frames(records: &[Value], kind: &str) -> Vec<Value> {
        let trace =
            serde_json::from_value(json!({ "layout": Layout::new(1, 2), "records": records }));
        let scene = build_animation(&trace.unwrap());
        scene["frames"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|it| it["kind"] == kind)
            .cloned()
            .collect()
    }

    fn effects() -> [Value; 2] {
        [
            json!({ "type": "state", "role": "leader", "term": 7 }),
            json!({ "type": "send", "dest": "n2", "body": { "type": "hello", "term": 7 } }),
        ]
    }

    #[test]
    fn effects_that_a_crash_prevented_are_not_shown() {
        let records = |executed| {
            [
                step("n1", 1, None, &effects(), executed),
                step("n2", 50, None, &[], 0),
            ]
        };
        assert_eq!(frames(&records(2), "send")[0]["text"], "hello\nterm: 7");
        assert_eq!(frames(&records(2), "lose").len(), 1);
        assert!(frames(&records(1), "send").is_empty());
        assert!(
            frames(&records(1), "replica")
                .iter()
                .all(|it| it["state"]["term"] == 0)
        );
    }

    #[test]
    fn a_long_run_keeps_its_end_and_the_state_from_its_start() {
        let mut records = vec![step("n1", 0, None, &effects(), 2)];
        records.extend((0..EVENTS_MAX).map(|now_ms| step("n2", now_ms, None, &[], 0)));
        records.push(step(
            "n2",
            EVENTS_MAX,
            Some((0, 1)),
            &[json!({ "type": "log", "text": "last" })],
            1,
        ));
        assert_eq!(frames(&records, "output").last().unwrap()["text"], "last");
        assert!(
            frames(&records, "replica")
                .iter()
                .any(|it| it["state"]["term"] == 7)
        );
        assert!(
            frames(&records, "arrive").is_empty(),
            "the player needs a send for each arrival"
        );
    }
}
