//! A hierarchical timing wheel, which finds expired timers with millisecond precision in constant time per timer
//! (Varghese and Lauck, SOSP 1987, "Hashed and hierarchical timing wheels", scheme 7).
//!
//! A deadline is a 64-bit number, split into 6-bit digits. The wheel has one level per digit, and each level has one
//! list per digit value:
//!
//! ```text
//!   level 10 .. level 2          level 1                 level 0
//!   [64 lists]  [64 lists]       [64 lists of 64 ms]     [64 lists of 1 ms]
//!                                     | when the wheel reaches a list, its timers cascade to level 0
//!                                     +--------------------------> ...
//! ```
//!
//! A timer is stored at the level of the highest digit in which its deadline differs from the wheel's time, in the list
//! for that digit's value. A bitmap marks the non-empty lists, so the wheel can skip any amount of idle time in one
//! step. A timer cascades to a lower level at most ten times.
//!
//! Invariants: at each level, the non-empty lists are ahead of the wheel's current digit (at level 0, they can also be
//! at that digit), and the lowest non-empty level holds the next deadline. Timers fire in deadline order. Timers with
//! the same deadline fire in insertion order, because the older timer's list cascades before a newer timer can be
//! placed at a lower level.
//!
//! The wheel uses 24 bytes for each ID up to the highest one, plus 11 KiB for the lists. Firing a timer costs more than
//! inserting or canceling one, because each cascade can cause a CPU cache miss.

#[cfg(test)]
mod tests;

use super::Slot;
use super::chain::{Chain, List};

const DIGIT_BITS: u32 = 6;
const LISTS: usize = 1 << DIGIT_BITS;
/// The number of levels needed to cover every 64-bit deadline.
const LEVELS: usize = 64_usize.div_ceil(DIGIT_BITS as usize);

/// A timer whose deadline has passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DueTimer {
    /// The ID that the timer was inserted with.
    pub id: Slot,
    /// The deadline that the timer was inserted with, in milliseconds.
    pub deadline_ms: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Timer {
    deadline_ms: u64,
    level: u8,
    digit: u8,
}

#[derive(Clone, Debug)]
struct WheelLevel {
    lists: [List; LISTS],
    /// Bit `d` is set when list `d` holds an entry.
    taken: u64,
}

/// A hierarchical timing wheel that returns timers in deadline order. The [module docs](self) describe its design.
///
/// ```
/// use kvorum::expiry::wheel::Wheel;
///
/// let mut wheel = Wheel::new(0);
/// wheel.insert(5_000, 1);
/// wheel.insert(20, 2);
/// wheel.insert(20, 3);
/// assert_eq!(wheel.advance(19), []);
/// assert_eq!(wheel.advance(20), [2, 3]);
/// assert!(wheel.cancel(1));
/// assert_eq!(wheel.advance(6_000), []);
/// ```
#[derive(Clone, Debug)]
pub struct Wheel {
    chain: Chain<Timer>,
    levels: Box<[WheelLevel; LEVELS]>,
    /// The wheel's current time, in milliseconds. All timers with an earlier deadline have fired.
    now_ms: u64,
    len: usize,
}

fn digit_at_level(time_ms: u64, level: usize) -> usize {
    (time_ms >> (level as u32 * DIGIT_BITS)) as usize % LISTS
}

impl Wheel {
    /// Creates an empty wheel whose current time is `now_ms`.
    #[must_use]
    pub fn new(now_ms: u64) -> Self {
        let level = WheelLevel {
            lists: [List::default(); LISTS],
            taken: 0,
        };
        Self {
            chain: Chain::default(),
            levels: Box::new(core::array::from_fn(|_| level.clone())),
            now_ms,
            len: 0,
        }
    }

    /// Returns the number of pending timers.
    #[must_use]
    pub fn len(&self) -> usize {
        self.len
    }

    /// Returns whether there are no pending timers.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Schedules a timer for `id` at `deadline_ms`. The ID must not have a pending timer. A deadline in the past is due
    /// immediately. IDs index a vector, so reuse small ones.
    pub fn insert(&mut self, deadline_ms: u64, id: Slot) {
        let timer = Timer {
            deadline_ms,
            level: 0,
            digit: 0,
        };
        self.chain.initialize_slot(id, timer);
        self.link_timer(id);
        self.len += 1;
    }

    /// Cancels the timer for `id`. Returns `false` if it had no pending timer.
    pub fn cancel(&mut self, id: Slot) -> bool {
        let waits = self.chain.is_linked(id);
        if waits {
            self.unlink_timer(id);
            self.len -= 1;
        }
        waits
    }

    /// Removes and returns the earliest timer whose deadline is at or before `now_ms`, breaking ties by insertion
    /// order. This advances the wheel's time up to `now_ms`. If `now_ms` is before the wheel's time, it returns `None`.
    pub fn pop_due(&mut self, now_ms: u64) -> Option<DueTimer> {
        if now_ms < self.now_ms {
            return None;
        }
        while let Some((level, digit)) = self.earliest_nonempty_list() {
            let start_ms = self.list_start_ms(level, digit);
            if start_ms > now_ms {
                break;
            }
            self.now_ms = start_ms;
            let oldest = self.levels[level].lists[digit].oldest();
            if level == 0 {
                let id = oldest.expect("an occupied timer wheel bucket must have an entry");
                self.unlink_timer(id);
                self.len -= 1;
                let deadline_ms = self.chain.state(id).deadline_ms;
                return Some(DueTimer { id, deadline_ms });
            }
            self.cascade_timers(level, digit);
        }
        self.now_ms = now_ms;
        None
    }

    /// Removes all timers whose deadline is at or before `now_ms`, and returns their IDs in deadline order.
    pub fn advance(&mut self, now_ms: u64) -> Vec<Slot> {
        core::iter::from_fn(|| self.pop_due(now_ms).map(|due| due.id)).collect()
    }

    /// Returns the level and digit of the non-empty list that starts earliest.
    fn earliest_nonempty_list(&self) -> Option<(usize, usize)> {
        let taken = |(_, level): &(usize, &WheelLevel)| level.taken != 0;
        let (level, found) = self.levels.iter().enumerate().find(taken)?;
        Some((level, found.taken.trailing_zeros() as usize))
    }

    /// Returns the first millisecond covered by an upcoming list.
    fn list_start_ms(&self, level: usize, digit: usize) -> u64 {
        let shift = level as u32 * DIGIT_BITS;
        let above = shift + DIGIT_BITS;
        let prefix = self.now_ms.checked_shr(above).unwrap_or(0);
        prefix.checked_shl(above).unwrap_or(0) | (digit as u64) << shift
    }

    /// Cascades the timers of a list that the wheel has reached into the lower levels, oldest first.
    fn cascade_timers(&mut self, level: usize, digit: usize) {
        while let Some(id) = self.levels[level].lists[digit].oldest() {
            self.unlink_timer(id);
            self.link_timer(id);
        }
    }

    fn link_timer(&mut self, id: Slot) {
        let timer = self.chain.state_mut(id);
        let at_ms = timer.deadline_ms.max(self.now_ms);
        let differs = at_ms ^ self.now_ms;
        let level = (63 - (differs | 1).leading_zeros()) / DIGIT_BITS;
        let digit = digit_at_level(at_ms, level as usize);
        timer.level = level as u8;
        timer.digit = digit as u8;
        let level = &mut self.levels[level as usize];
        level.taken |= 1 << digit;
        self.chain.push_newest(&mut level.lists[digit], id);
    }

    fn unlink_timer(&mut self, id: Slot) {
        let timer = self.chain.state(id);
        let (level, digit) = (timer.level as usize, timer.digit as usize);
        let level = &mut self.levels[level];
        self.chain.unlink(&mut level.lists[digit], id);
        if level.lists[digit].len() == 0 {
            level.taken &= !(1 << digit);
        }
    }
}
