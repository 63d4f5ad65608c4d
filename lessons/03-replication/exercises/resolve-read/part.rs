//! Plugs the learner's read resolution into a simulated cluster. It decides which value each read returns and which
//! replicas to repair.
//!
//! The task assumes that the last write wins. If the replies contain concurrent versions, the engine merges them
//! instead, so that a table with siblings loses none of them.

use std::sync::{Arc, Mutex, PoisonError};

use kvorum::NodeId;
use kvorum::base::id::Nodes;
use kvorum::causal::{Cell, Stamp};
use kvorum::node::ResolveRead;
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use crate::{Object, Part, Value, Wrong, call, record};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster that uses your read plans never loses a write",
    ordeal: FaultProfile {
        settings: "conflict=lww readrepair=blocking digests=off",
        steps: 40,
        kills: true,
        cuts: true,
        loss: false,
        clocks: false,
        moves: false,
    },
    then: &[
        // Node n3 misses three deletes. It is a replica of at least one of these keys on most seeds.
        "mput a 1 b 1 c 1 write=all via n1",
        "kill n3",
        "delete a via n1",
        "delete b via n1",
        "delete c via n1",
        "restart n3",
        "mget a b c read=all via n3",
        "expect no-resurrection",
    ],
    cases: 8,
    made: |stage| {
        Arc::new(Readers(Arc::new(Mutex::new(
            stage.create_object(Vec::new()),
        ))))
    },
};

#[derive(Debug)]
struct Readers(Arc<Mutex<Object>>);

impl OwnParts for Readers {
    fn resolve_read(&self, _node: NodeId) -> Option<Box<dyn ResolveRead>> {
        Some(Box::new(Reader(Arc::clone(&self.0))))
    }
}

#[derive(Debug)]
struct Reader(Arc<Mutex<Object>>);

/// A replica's reply: the timestamp of its latest write, and the value unless that write was a delete.
struct Held {
    node: NodeId,
    written: Stamp,
    value: Option<String>,
}

impl Held {
    fn from_cell((node, cell): &(NodeId, &Cell)) -> Self {
        let value = cell.values_ignoring_expiry().pop();
        Self {
            node: *node,
            written: cell.stamp(),
            value: value.map(|value| String::from_utf8_lossy(&value).into_owned()),
        }
    }
}

impl ResolveRead for Reader {
    fn resolve(&mut self, replies: &[(NodeId, &Cell)]) -> Option<(usize, Nodes)> {
        if replies
            .iter()
            .any(|(_, cell)| cell.live().dots().count() > 1)
        {
            return None;
        }
        let held: Vec<Held> = replies.iter().map(Held::from_cell).collect();
        // Replace timestamps with their ranks. Only their order matters, and the task promises small numbers.
        let mut times: Vec<(u64, u32)> = vec![(0, 0)];
        let time = |held: &Held| (held.written.wall_ms, held.written.logical);
        times.extend(held.iter().map(time));
        times.sort_unstable();
        times.dedup();
        let answers = held.iter().map(|one| {
            let rank = times.iter().position(|other| *other == time(one));
            let writer = match one.written.node {
                NodeId(0) => String::new(),
                writer => writer.to_string(),
            };
            record!(
                "Held",
                one.node.to_string(),
                rank.unwrap_or(0),
                writer,
                one.value.clone()
            )
        });
        let answers: Vec<Value> = answers.collect();
        let asked = call!("resolve_read", answers.clone(), replies.len());
        let learner = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (place, repairs) = learner.call_read_only(asked, |plan| {
            let wrong = || Wrong::rule("Enough replicas have replied, so `resolve_read` must return a `ReadPlan` with the value of one of them.");
            let Some([value, repair]) = plan.items() else {
                return Err(wrong());
            };
            let sent = repair.items().ok_or_else(wrong)?;
            let write = |held: &Value| held.items().map(|fields| fields[1..].to_vec());
            let has_value = |held: &&Value| held.items().and_then(<[Value]>::last) == Some(value);
            // Two writes can have the same value, so use the repairs to tell which one the learner chose.
            let is_sent = |held: &&Value| sent.iter().any(|sent| write(sent) == write(held));
            let all = || answers.iter().enumerate();
            let place = all().find(|(_, held)| has_value(held) && is_sent(held));
            let place = place.or_else(|| all().find(|(_, held)| has_value(held)));
            let place = place.map(|(place, _)| place);
            let nodes = sent
                .iter()
                .map(|held| held.items()?.first()?.text()?.parse().ok());
            let nodes: Option<Nodes> = nodes.collect();
            place.zip(nodes).ok_or_else(wrong)
        })?;
        let chosen = replies[place].1;
        let cells = || replies.iter().map(|(_, cell)| cell);
        let is_newest = cells().all(|cell| cell.stamp() <= chosen.stamp());
        let has_seen_all = cells().all(|cell| chosen.seen().includes(cell.seen()));
        (has_seen_all || !is_newest).then_some((place, repairs))
    }
}
