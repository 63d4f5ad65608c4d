//! Adapts a learner's clock, which assigns timestamps to writes. Each incarnation of a node gets its own instance.

use super::call::PartCaller;
use super::value::PartValue;
use crate::base::time::Wall;
use crate::causal::{Hlc, Stamp, StampClock, reject_stamp_too_far_ahead};
use crate::{NodeId, Result};

#[derive(Debug)]
pub(super) struct Clock {
    object: Option<PartCaller>,
    /// The built-in hybrid logical clock, which is used if the learner's object fails to return a timestamp.
    spare: Hlc,
}

/// Converts a timestamp to the `Stamp` record that the learner's code receives.
pub(super) fn to_stamp_record(stamp: Stamp) -> PartValue {
    let fields = vec![
        PartValue::ms(stamp.wall_ms),
        PartValue::Int(stamp.logical.into()),
        PartValue::node(stamp.node),
    ];
    PartValue::Record("Stamp", fields)
}

impl Clock {
    pub(super) fn new(class: PartCaller, seen: Stamp) -> Self {
        let object = class.instantiate(&[]);
        if let Some(object) = object.as_ref().filter(|_| seen != Stamp::default()) {
            object.call_ignoring_result(
                "observe",
                &[to_stamp_record(seen), PartValue::ms(seen.wall_ms)],
            );
        }
        Self {
            object,
            spare: Hlc::starting_after(seen),
        }
    }
}

impl StampClock for Clock {
    fn stamp(&mut self, wall: Wall, node: NodeId) -> Stamp {
        let wanted = "milliseconds and a counter, like (1700000000000, 0)";
        let given = self.object.as_ref().and_then(|object| {
            object.call_and_convert("stamp", &[PartValue::ms(wall.0)], wanted, |answer| {
                let [wall_ms, logical, ..] = answer.items()? else {
                    return None;
                };
                Some(Stamp {
                    wall_ms: wall_ms.as_u64()?,
                    logical: u32::try_from(logical.as_u64()?).ok()?,
                    node,
                })
            })
        });
        given.unwrap_or_else(|| self.spare.stamp(wall, node))
    }

    fn observe(&mut self, seen: Stamp, wall: Wall) -> Result<()> {
        reject_stamp_too_far_ahead(seen, wall)?;
        if let Some(object) = &self.object {
            object.call_ignoring_result("observe", &[to_stamp_record(seen), PartValue::ms(wall.0)]);
        }
        self.spare.observe(seen, wall)
    }
}
