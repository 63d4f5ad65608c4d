//! Converts a cluster's recording to the JSON format that the player reads
//! (`Scene` and `Frame` in `book/modules/picture/types.d.ts`).
//! Times are in nanoseconds.

use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum::blocking::internal::all_setting_specs;
use kvorum::blocking::{Cluster, Conflict};
use kvorum::node::contents::display_bytes;
use kvorum::node::service_call::{KEY_CALLS, PARTITION_CALLS, SERVICE_DATA};
use kvorum::node::{PartitionId, client_key};
use kvorum::ring::Token;
use kvorum::sim::trace::internal::describe_vote_refusal;
use kvorum::sim::trace::{
    EventKind, Lost, NodeSight, Recording, RecordingFrame, ReplicaChange, ShownVersion, StoreCause,
    StoreChange,
};
use serde_json::{Value, json};

use crate::events::{MachineEvent, data_json, typed_json};
use crate::narration::SceneNarration;

/// Returns the cluster's recording as JSON, or `None` if no script line ran on the cluster.
pub(crate) fn animation_json(cluster: &Cluster, narration: &SceneNarration) -> Option<Value> {
    let recording = cluster.trace().recording()?;
    let nodes = nodes_in_ring_order(cluster, recording);
    let mut changes = recording.replica_changes().iter().peekable();
    let mut frames = Vec::new();
    let is_crdt = |table| matches!(cluster.conflict(table), Ok(Conflict::Crdt(_)));
    let has_crdts = is_crdt(None) || cluster.tables().iter().any(|table| is_crdt(Some(table)));
    let (mut snapshots, mut stores) = (recording.store_changes().iter().peekable(), Vec::new());
    for (index, (at, frame)) in recording.frames().iter().enumerate() {
        while let Some(change) = changes.next_if(|it| it.frames_before == index) {
            frames.push(replica_json(change));
        }
        while let Some(change) = snapshots.next_if(|it| it.frames_before == index) {
            stores.push(store_json(change, frames.len(), has_crdts));
        }
        let mut told = match frame {
            RecordingFrame::Take(line) => json!({ "kind": "line", "line": line }),
            RecordingFrame::Folded(count) => json!({ "kind": "folded", "count": count }),
            RecordingFrame::Sight(node, seen) => node_state_json(*node, seen),
            RecordingFrame::Event(what) => event_json(recording, &nodes, what),
        };
        told["at"] = at.0.into();
        if let Some(data) = recording.event_data(index) {
            told["event"] = data_json(data);
        }
        if let RecordingFrame::Event(EventKind::Answer { request, .. }) = frame
            && let Some(evidence) = narration.evidence.get(request)
        {
            told["evidence"] = json!(evidence);
        }
        if let Some(effect) = narration.effects.get(&index) {
            told["effect"] = effect.as_str().into();
        }
        frames.push(told);
        let notes = narration.notes.get(&index).into_iter().flatten();
        frames.extend(
            notes.map(|it| json!({ "kind": "note", "at": at.0, "text": it, "effect": it })),
        );
    }
    frames.extend(changes.map(replica_json));
    for change in snapshots {
        stores.push(store_json(change, frames.len(), has_crdts));
    }
    let mut config = cluster.config().clone();
    let settings = all_setting_specs()
        .map(|it| (it.setting.name, (it.setting.value)(&mut config).to_string()));
    let mut scene = json!({
        "nodes": node_ids_json(&nodes),
        "keys": recording.keys().iter().map(|full| key_json(cluster, full)).collect::<Value>(),
        "frames": frames,
        "end": cluster.now().0,
        "is_cut": recording.is_full(),
        "settings": settings.collect::<Value>(),
    });
    scene["moments"] = json!(narration.moments);
    scene["stores"] = Value::Array(stores);
    scene["are_stores_cut"] = recording.are_stores_full().into();
    let regions = config.leaders.regions;
    if regions.is_multi_region() {
        let names = nodes.iter().map(|it| regions.region_of(*it).to_string());
        scene["regions"] = names.collect();
    }
    if cluster.mode().has_leaders() {
        scene["leaders"] = leaders_json(cluster, recording);
    }
    Some(scene)
}

/// Describes the partitions that the recording follows. A key belongs to the first of its `homes` that exists at a
/// given moment, because each split can move it to a new partition.
fn leaders_json(cluster: &Cluster, recording: &Recording) -> Value {
    let settings = cluster.config().leaders;
    let changes = recording.replica_changes().iter();
    let partitions: BTreeSet<PartitionId> = changes.map(|change| change.partition).collect();
    let homes = recording.keys().iter().map(|key| {
        let point = PartitionId::of_key(key, settings.partitions);
        let homes = partitions.range(PartitionId { offset: 0, ..point }..=point);
        homes.rev().map(ToString::to_string).collect::<Value>()
    });
    let timers = recording.election_timer_changes().iter().map(|it| {
        let deadline = it.deadline.map(|at| at.0);
        json!([it.at.0, it.node.0, it.partition.to_string(), deadline])
    });
    json!({
        "timers": timers.collect::<Value>(),
        "mode": settings.mode.to_string(),
        "election": kvorum::base::time::nanos(settings.election),
        "partitions": partitions.iter().map(ToString::to_string).collect::<Value>(),
        "homes": homes.collect::<Value>(),
    })
}

/// Converts a snapshot of a node's storage engine to JSON. The snapshot was taken after `frames_before` frames.
fn store_json(change: &StoreChange, frames_before: usize, has_crdts: bool) -> Value {
    let cause = match change.cause {
        StoreCause::Crash => "crash",
        StoreCause::Restart => "restart",
        StoreCause::Wipe => "wipe",
        _ => "work",
    };
    let mut records = Vec::new();
    for it in &change.records {
        let (action, value) = match it.action {
            // A replica receives a CRDT as an encoded state, which isn't readable.
            "put" if has_crdts => ("update", ""),
            // This also covers the keys that a node streams from its peers.
            "metadata" => ("internal write", ""),
            action => (action, it.value.as_str()),
        };
        records.push(Value::Array(vec![
            it.number.into(),
            it.sequence.into(),
            action.into(),
            it.key.as_str().into(),
            value.into(),
        ]));
    }
    let mut told = Value::Null;
    told["cause"] = cause.into();
    told["records"] = Value::Array(records);
    let mut numbers = vec![
        ("at", change.at.0),
        ("frames_before", frames_before as u64),
        ("node", change.node.0.into()),
        ("synced", change.synced),
    ];
    if let Some(sight) = &change.sight {
        numbers.extend_from_slice(&[
            ("sequence", sight.sequence),
            ("flushed", sight.flushed),
            ("memtable_bytes", sight.memtable_bytes),
            // A memtable that never flushes has the largest limit, which is one byte less in 32-bit WebAssembly.
            (
                "memtable_bytes_max",
                sight.memtable_bytes_max.min(u32::MAX.into()),
            ),
            ("flushes", sight.flushes),
        ]);
        told["is_poisoned"] = sight.is_poisoned.into();
        told["tables"] = sight.tables.as_flattened().into();
    }
    for (name, number) in numbers {
        told[name] = number.into();
    }
    told
}

fn replica_json(change: &ReplicaChange) -> Value {
    let entries = change.entries.iter();
    let entries =
        entries.map(|(at, text)| json!({ "index": at.index, "term": at.term, "text": text }));
    let state = change.state.map(|state| {
        json!({
            "role": state.role.map_or("down".to_owned(), |role| role.to_string()),
            "term": state.hard.term,
            "vote": state.hard.vote.map(|vote| vote.node.0),
            "voters": state.voters,
            "commit": state.commit,
            "base": state.base.index,
            "first": state.first(),
            "last": state.last.index,
            "entries": entries.collect::<Value>(),
        })
    });
    json!({
        "kind": "replica",
        "at": change.at.0,
        "node": change.node.0,
        "partition": change.partition.to_string(),
        "state": state,
    })
}

/// Returns the nodes in ring order, starting from the first key, so that the key's replicas are drawn next to each
/// other. A leader-based cluster has no ring, so its nodes stay in numeric order.
fn nodes_in_ring_order(cluster: &Cluster, recording: &Recording) -> Vec<NodeId> {
    let mut nodes = cluster.nodes();
    if let (Some(ring), Some(key)) = (cluster.placement().as_ring(), recording.keys().first())
        && !cluster.mode().has_leaders()
    {
        let start = Token::of_key(client_key(key));
        nodes.sort_by_cached_key(|node| ring.walk(start).position(|(_, met)| met == *node));
    }
    nodes
}

pub(crate) fn node_ids_json(nodes: &[NodeId]) -> Value {
    nodes.iter().map(|node| node.0).collect()
}

fn key_json(cluster: &Cluster, full: &[u8]) -> Value {
    let place = full.first().and_then(|table| table.checked_sub(1));
    let table = place.and_then(|place| cluster.tables().get(usize::from(place)).copied());
    json!({
        "name": String::from_utf8_lossy(client_key(full)),
        "short_name": display_bytes(client_key(full)),
        "table": table,
        "is_register": cluster.holds_registers(table).unwrap_or_default(),
        "owners": node_ids_json(&cluster.owners_in(client_key(full), table).unwrap_or_default()),
    })
}

fn versions_json(versions: &[ShownVersion]) -> Value {
    let told = |it: &ShownVersion| json!({ "value": it.value, "name": it.name, "deadline": it.deadline.map(|at| at.0) });
    versions.iter().map(told).collect()
}

fn node_state_json(node: NodeId, seen: &NodeSight) -> Value {
    let hints = seen.hints.iter().map(|(to, count)| json!([to.0, count]));
    let doubts = seen
        .doubts
        .iter()
        .map(|(of, how)| json!([of.0, how.name()]));
    json!({
        "kind": "sight",
        "node": node.0,
        "holds": seen.holds.iter().map(|held| versions_json(held)).collect::<Value>(),
        "hints": hints.collect::<Value>(),
        "doubts": doubts.collect::<Value>(),
    })
}

pub(crate) fn event_json(recording: &Recording, nodes: &[NodeId], what: &EventKind) -> Value {
    let of_node = |kind: &str, node: &NodeId| json!({ "kind": kind, "node": node.0, "text": what.to_string() });
    // These events block messages from each group to later groups. The reverse direction is blocked too, except for
    // `oneway` and `hold`.
    let between = |kind: &str, groups: &[&[NodeId]]| {
        let groups: Value = groups.iter().map(|group| node_ids_json(group)).collect();
        json!({ "kind": kind, "groups": groups, "text": what.to_string() })
    };
    let of_device = |kind: &str, node: &NodeId, fault: &dyn core::fmt::Display| {
        let mut told = of_node(kind, node);
        told["label"] = format!("{kind} {fault}").into();
        told
    };
    let mut frame = match what {
        EventKind::Call {
            request,
            node,
            text,
            ..
        } => {
            let called = recording.key_of(*request).map_or(&[][..], |key| key);
            let key = recording
                .keys()
                .iter()
                .position(|key| match (called, &key[..]) {
                    ([KEY_CALLS, name @ ..], [0, tracked @ ..]) => name == tracked,
                    (_, tracked) => called == tracked,
                });
            let mut call = json!({ "kind": "call", "id": request.0, "node": node.0, "text": text, "key": key });
            match called {
                [SERVICE_DATA, name @ ..] => call["record"] = String::from_utf8_lossy(name).into(),
                [KEY_CALLS | PARTITION_CALLS, ..] => call["record"] = "".into(),
                _ => {}
            }
            call
        }
        EventKind::Answer {
            request,
            node,
            text,
            ..
        } => {
            json!({ "kind": "answer", "id": request.0, "node": node.0, "text": text })
        }
        EventKind::Send {
            message,
            from,
            to,
            label,
            ..
        } => {
            let cargo = recording
                .message_contents(*message)
                .cloned()
                .unwrap_or_default();
            let mut told = json!({
                "kind": "send", "id": message.0, "node": from.0, "to": to.0, "label": label,
                "text": cargo.text, "versions": versions_json(&cargo.versions),
                "is_routine": cargo.is_routine, "repairs": cargo.repairs,
            });
            let origin = recording.message_origin(*message);
            if let Some(request) = origin.request {
                told["request"] = request.0.into();
            }
            if let Some(refusal) = origin.refusal {
                told["reason"] = describe_vote_refusal(refusal).into();
            }
            if let Some(caption) = recording.caption(*message) {
                told["partition"] = caption.partition.to_string().into();
                told["label"] = caption.label.into();
                told["phrase"] = caption.phrase.as_str().into();
                told["ballot"] = caption.ballot.into();
            }
            told
        }
        EventKind::Deliver { message, .. } => json!({ "kind": "arrive", "id": message.0 }),
        EventKind::Drop {
            message, why, to, ..
        } => {
            let why = match why {
                Lost::Partition => "the network link is down".to_owned(),
                Lost::Network => "the network dropped it".to_owned(),
                Lost::Down => format!("{to} is down"),
                Lost::Full => "a queue is full".to_owned(),
            };
            json!({ "kind": "lose", "id": message.0, "text": why })
        }
        EventKind::Stored { node, text } => {
            json!({ "kind": "stored", "node": node.0, "text": text })
        }
        EventKind::Kill { node } => of_node("kill", node),
        EventKind::Restart { node } => of_node("restart", node),
        EventKind::Wipe { node } => of_node("wipe", node),
        EventKind::Disk { node, fault } => of_device("disk", node, fault),
        EventKind::Clock { node, fault } => of_device("clock", node, fault),
        EventKind::Pause { node, span } => {
            let mut told = of_node("pause", node);
            told["span"] = kvorum::base::time::nanos(*span).into();
            told
        }
        EventKind::Partition { groups } => between(
            "partition",
            &groups.iter().map(Vec::as_slice).collect::<Vec<_>>(),
        ),
        EventKind::Isolate { node } => {
            let others: Vec<NodeId> = nodes.iter().copied().filter(|it| it != node).collect();
            between("cut", &[&[*node], &others])
        }
        EventKind::Bridge { left, right, .. } => between("cut", &[left, right]),
        EventKind::Oneway { from, to } => between("oneway", &[&[*from], &[*to]]),
        EventKind::Hold { from, to } => between("hold", &[&[*from], &[*to]]),
        EventKind::Release { from, to } => between("release", &[&[*from], &[*to]]),
        EventKind::Heal => json!({ "kind": "heal", "text": "the network has healed" }),
        EventKind::Note { text } => json!({ "kind": "note", "text": text }),
    };
    if let Some(event) = MachineEvent::from_event(what) {
        frame["event"] = typed_json(&event);
    }
    frame
}
