//! Plugs the learner's hybrid logical clock into a simulated last-write-wins cluster with clock skew. Each node uses
//! its own instance to timestamp writes.

use std::sync::{Arc, OnceLock};

use kvorum::base::time::Wall;
use kvorum::causal::{Stamp, StampClock};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;
use kvorum::{Error, NodeId, Result};

use super::{format_timestamp, parse_timestamp, update_step};
use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster with your clocks loses no writes to clock skew",
    ordeal: FaultProfile {
        settings: "conflict=lww",
        steps: 50,
        kills: true,
        cuts: true,
        loss: false,
        clocks: true,
        moves: false,
    },
    // A write must win over any write that its client has seen, even if the coordinator's clock is behind.
    then: &[
        "clock n1 +30s",
        "put k0 early via n1 as $early",
        "put k0 late via n2 context=$early",
        "settle",
        "expect no-lost-writes",
    ],
    cases: 6,
    made: |stage| {
        Arc::new(Clocks {
            stage: stage.clone(),
            begin_ms: Arc::default(),
        })
    },
};

/// The time in milliseconds that the learner's clocks see at the start of a run. The task promises small times, but the
/// value must leave room for clocks to be set back.
const BEGIN_MS: u64 = 1_000_000;

#[derive(Debug)]
struct Clocks {
    stage: Stage,
    begin_ms: Arc<OnceLock<u64>>,
}

impl OwnParts for Clocks {
    fn clock(&self, node: NodeId, seen: Stamp) -> Option<Box<dyn StampClock>> {
        let mut clock = LearnerClock {
            node,
            stage: self.stage.clone(),
            begin_ms: Arc::clone(&self.begin_ms),
            hlc: self.stage.create_object(vec![call!("new")]),
            highest: (0, 0),
        };
        // Restore the highest timestamp on disk. It was accepted before, so use it as the wall time to avoid a
        // rejection.
        clock.observe_remote(seen, Wall(seen.wall_ms));
        Some(Box::new(clock))
    }
}

/// An adapter for the learner's clock on one node. A restart creates a new one.
#[derive(Debug)]
struct LearnerClock {
    node: NodeId,
    stage: Stage,
    /// The simulated wall time that the learner's clocks see as [`BEGIN_MS`].
    begin_ms: Arc<OnceLock<u64>>,
    hlc: Object,
    /// The highest timestamp that this clock has issued or accepted.
    highest: (i128, i128),
}

impl LearnerClock {
    fn to_learner_ms(&self, ms: u64) -> u64 {
        let begin_ms = self.begin_ms.get_or_init(|| ms);
        (ms + BEGIN_MS).saturating_sub(*begin_ms).max(1)
    }

    /// Passes a remote timestamp to the learner's clock and returns whether the clock accepted it.
    fn observe_remote(&mut self, seen: Stamp, wall: Wall) -> bool {
        if seen == Stamp::default() {
            // The default timestamp means that nothing has been written yet.
            return true;
        }
        let (ms, count) = (self.to_learner_ms(seen.wall_ms), u64::from(seen.logical));
        let came = update_step(ms, count, self.to_learner_ms(wall.0));
        let taken = self.hlc.call(came, |answer| match answer {
            Value::Nothing => Ok(false),
            answer => parse_stamp(answer).map(|_| true),
        });
        let taken = taken.unwrap_or(true);
        if taken {
            self.highest = self.highest.max((ms.into(), count.into()));
        }
        taken
    }
}

fn parse_stamp(answer: &Value) -> core::result::Result<(u64, u32), Wrong> {
    let stamp = parse_timestamp(answer)
        .and_then(|(ms, count)| Some((ms.try_into().ok()?, count.try_into().ok()?)));
    stamp.ok_or_else(|| {
        Wrong::rule("A node asked its clock for a timestamp, so the result must be a `Stamp`.")
    })
}

impl StampClock for LearnerClock {
    fn stamp(&mut self, wall: Wall, node: NodeId) -> Stamp {
        let wall_ms = self.to_learner_ms(wall.0);
        // After the run has been stopped, the call returns `None` and any timestamp is acceptable.
        let given = self.hlc.call(call!("now", wall_ms), parse_stamp);
        let (ms, logical) = given.unwrap_or((wall_ms, 0));
        let (given, highest) = ((ms.into(), logical.into()), self.highest);
        if given <= highest {
            self.stage.record_diagnostic(|| {
                format!(
                    "The clock on {} gave a write the timestamp {}, even though it had already seen {}.",
                    self.node,
                    format_timestamp(given),
                    format_timestamp(highest)
                )
            });
        }
        self.highest = highest.max(given);
        let begin_ms = self.begin_ms.get().copied().unwrap_or_default();
        Stamp {
            wall_ms: ms.saturating_add(begin_ms).saturating_sub(BEGIN_MS),
            logical,
            node,
        }
    }

    fn observe(&mut self, seen: Stamp, wall: Wall) -> Result<()> {
        match self.observe_remote(seen, wall) {
            true => Ok(()),
            false => Err(Error::invalid(format!(
                "the clock on {} rejected the timestamp {seen}",
                self.node
            ))),
        }
    }
}
