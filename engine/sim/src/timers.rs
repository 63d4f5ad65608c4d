//! Tracks a node's armed timers and their slots in the event queue.

use std::collections::VecDeque;

use crate::base::id::TimerId;
use crate::base::time::Mono;
use crate::event_queue::EventSlot;

/// A node's armed timers, sorted by id. Ids increase and most timers have similar durations, so insertions happen at
/// the back and removals near the front. Both are cheap in a deque. Each timer has its deadline on the
/// node's own clock.
#[derive(Debug, Default)]
pub(crate) struct Timers(VecDeque<(TimerId, Option<EventSlot>, Mono)>);

impl Timers {
    /// Registers a timer at `slot`. If a timer with the same id was already armed, returns its slot.
    pub(crate) fn arm(&mut self, timer: TimerId, slot: EventSlot, at: Mono) -> Option<EventSlot> {
        if self.0.back().is_none_or(|(last, ..)| *last < timer) {
            self.0.push_back((timer, Some(slot), at));
            return None;
        }
        match self.index_of(timer) {
            Ok(place) => core::mem::replace(&mut self.0[place], (timer, Some(slot), at)).1,
            Err(place) => {
                self.0.insert(place, (timer, Some(slot), at));
                None
            }
        }
    }

    /// Removes a timer that fired or was canceled. Returns `None` if the timer was not armed. Otherwise returns its
    /// slot, which is itself `None` if the timer already left the event queue.
    pub(crate) fn disarm(&mut self, timer: TimerId) -> Option<Option<EventSlot>> {
        let place = self.index_of(timer).ok()?;
        self.0.remove(place).map(|(_, slot, _)| slot)
    }

    /// Records that a timer expired while its node was paused. The timer stays armed but no longer has a slot in the
    /// event queue.
    pub(crate) fn mark_deferred(&mut self, timer: TimerId) {
        if let Ok(place) = self.index_of(timer) {
            self.0[place].1 = None;
        }
    }

    /// Returns the slots of all timers that are still in the event queue.
    pub(crate) fn queued_slots(&self) -> impl Iterator<Item = EventSlot> + '_ {
        self.0.iter().filter_map(|(_, slot, _)| *slot)
    }

    /// Returns the timers that are still in the event queue, with their deadlines.
    pub(crate) fn deadlines(&self) -> Vec<(TimerId, Mono)> {
        let queued = self.0.iter().filter(|(_, slot, _)| slot.is_some());
        queued.map(|(timer, _, at)| (*timer, *at)).collect()
    }

    fn index_of(&self, timer: TimerId) -> Result<usize, usize> {
        self.0.binary_search_by_key(&timer, |(id, ..)| *id)
    }
}
