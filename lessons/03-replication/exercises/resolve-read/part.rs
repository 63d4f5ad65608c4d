//! Plugs the learner's read resolution into a simulated cluster. It decides which value each read returns and which
//! replicas to repair.
//!
//! The task assumes that the last write wins. If the replies contain concurrent versions, the engine merges them
//! instead, so that a table with siblings loses none of them.

use std::sync::{Arc, Mutex, PoisonError};

use kvorum::NodeId;
use kvorum::base::id::Nodes;
use kvorum::blocking::internal::WALL_START;
use kvorum::causal::{Cell, Stamp};
use kvorum::node::ResolveRead;
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use crate::{Object, Part, Stage, Value, Wrong, call, record};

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
    made: |stage| Reader::plug_in(stage, Timestamps::Ranks),
};

pub(crate) fn create_adapter(stage: &Stage) -> Arc<dyn OwnParts> {
    Reader::plug_in(stage, Timestamps::Real)
}

/// What the learner's code gets as the time of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Timestamps {
    /// Milliseconds since the run started, if those fit a Java `int` and put the writes in the same order as their ranks.
    Real,
    /// The rank among the replies, because the task promises small numbers in the checks.
    Ranks,
}

impl Timestamps {
    /// Returns a time for each stamp. A replica that lacks the key has the default stamp, whose time is 0.
    fn convert(self, stamps: &[Stamp]) -> Vec<u64> {
        let order = |stamp: &Stamp| (stamp.wall_ms, stamp.logical);
        let mut sorted = Vec::from_iter(stamps.iter().map(order).chain([(0, 0)]));
        sorted.sort_unstable();
        sorted.dedup();
        // Time 0 means that there was no write, so a write in the run's first millisecond gets 1.
        let elapsed = |wall_ms: u64| {
            wall_ms
                .saturating_sub(WALL_START.0)
                .max(u64::from(wall_ms > 0))
        };
        let real = Vec::from_iter(sorted.iter().map(|(wall_ms, _)| elapsed(*wall_ms)));
        let is_real = self == Self::Real
            && real.is_sorted_by(|earlier, later| earlier < later && i32::try_from(*later).is_ok());
        let ranks = stamps
            .iter()
            .map(|stamp| sorted.partition_point(|it| *it < order(stamp)));
        ranks
            .map(|rank| if is_real { real[rank] } else { rank as u64 })
            .collect()
    }
}

#[derive(Clone, Debug)]
struct Reader {
    learner: Arc<Mutex<Object>>,
    timestamps: Timestamps,
}

impl Reader {
    fn plug_in(stage: &Stage, timestamps: Timestamps) -> Arc<dyn OwnParts> {
        let learner = Arc::new(Mutex::new(stage.create_object(Vec::new())));
        Arc::new(Self {
            learner,
            timestamps,
        })
    }
}

impl OwnParts for Reader {
    fn resolve_read(&self, _node: NodeId) -> Option<Box<dyn ResolveRead>> {
        Some(Box::new(self.clone()))
    }
}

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
        let stamps = Vec::from_iter(held.iter().map(|it| it.written));
        let answers = held
            .iter()
            .zip(self.timestamps.convert(&stamps))
            .map(|(one, time)| {
                let writer = match one.written.node {
                    NodeId(0) => String::new(),
                    writer => writer.to_string(),
                };
                record!(
                    "Held",
                    one.node.to_string(),
                    time,
                    writer,
                    one.value.clone()
                )
            });
        let answers: Vec<Value> = answers.collect();
        let asked = call!("resolve_read", answers.clone(), replies.len());
        let learner = self.learner.lock().unwrap_or_else(PoisonError::into_inner);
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_are_real_unless_that_would_change_their_order() {
        let at = |ms: u64, logical: u32| Stamp {
            wall_ms: WALL_START.0 + ms,
            logical,
            node: NodeId(1),
        };
        let stamps = [at(900, 0), Stamp::default(), at(20, 3), at(900, 0)];
        assert_eq!(Timestamps::Real.convert(&stamps), [900, 0, 20, 900]);
        assert_eq!(Timestamps::Ranks.convert(&stamps), [2, 0, 1, 2]);
        assert_eq!(Timestamps::Real.convert(&[at(0, 0), at(900, 0)]), [1, 900]);
        for later in [at(20, 4), at(1 << 31, 0)] {
            assert_eq!(Timestamps::Real.convert(&[later, at(20, 3)]), [2, 1]);
        }
    }
}
