//! Adapts a learner's hinted handoff policy, which chooses the hints to store and replay for a node that is down. Each
//! incarnation of a node gets its own instance.

use core::time::Duration;

use bytes::Bytes;

use super::call::PartCaller;
use super::value::PartValue;
use crate::NodeId;
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::node::{Hint, HintStore, HintWindow, client_key};

#[derive(Debug)]
pub(super) struct Hints {
    object: Option<PartCaller>,
    spare: HintWindow,
}

impl Hints {
    pub(super) fn new(class: &PartCaller, window: Duration) -> Self {
        let window_ms = u64::try_from(window.as_millis()).unwrap_or(u64::MAX);
        Self {
            object: class.instantiate(&[PartValue::ms(window_ms)]),
            spare: HintWindow(window),
        }
    }
}

fn key_to_part_value(full: &[u8]) -> PartValue {
    PartValue::Bytes(Bytes::copy_from_slice(client_key(full)))
}

fn to_hint_record(hint: &Hint) -> PartValue {
    let fields = vec![
        PartValue::ms(hint.number),
        key_to_part_value(&hint.key),
        PartValue::ms(hint.at.0),
    ];
    PartValue::Record("Hint", fields)
}

impl HintStore for Hints {
    fn add(
        &mut self,
        target: NodeId,
        write: (&[u8], &Cell),
        oldest: Option<Wall>,
        now: Wall,
    ) -> bool {
        let asked = [
            PartValue::node(target),
            key_to_part_value(write.0),
            oldest.map_or(PartValue::Nothing, |oldest| PartValue::ms(oldest.0)),
            PartValue::ms(now.0),
        ];
        let object = self.object.as_ref();
        let kept = object
            .and_then(|it| it.call_and_convert("add", &asked, "true or false", PartValue::as_bool));
        kept.unwrap_or_else(|| self.spare.add(target, write, oldest, now))
    }

    fn replay(&mut self, target: NodeId, waiting: &[Hint], now: Wall) -> Vec<usize> {
        let asked = [
            PartValue::node(target),
            PartValue::List(waiting.iter().map(to_hint_record).collect()),
            PartValue::ms(now.0),
        ];
        let wanted = "the numbers of the hints to send, without duplicates, like [1, 2]";
        let place = |number: &PartValue| {
            let number = number.as_u64()?;
            waiting.iter().position(|hint| hint.number == number)
        };
        let object = self.object.as_ref();
        let sent = object.and_then(|object| {
            object.call_and_convert("replay", &asked, wanted, |answer| {
                let places = answer.map_items(place)?;
                let mut once = places.clone();
                once.sort();
                once.dedup();
                (once.len() == places.len()).then_some(places)
            })
        });
        sent.unwrap_or_else(|| self.spare.replay(target, waiting, now))
    }

    fn delivered(&mut self, target: NodeId, numbers: &[u64]) {
        if let Some(object) = &self.object {
            let numbers = numbers.iter().map(|number| PartValue::ms(*number));
            let numbers = PartValue::List(numbers.collect());
            object.call_ignoring_result("delivered", &[PartValue::node(target), numbers]);
        }
    }
}
