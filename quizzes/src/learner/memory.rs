//! Models how well the learner remembers an item, using FSRS (the Free Spaced Repetition Scheduler) with its default
//! parameters.
//!
//! The model predicts the probability of recall at any time from an item's answers and their timestamps. It tracks two
//! numbers per item. Stability is the number of days until the probability falls to 90%. Difficulty, from 1 to 10,
//! slows the growth of stability.

use super::fsrs::{self, MemoryState};

/// The number of milliseconds in a day.
pub const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// How far a timestamp may be ahead of the clock and still be trusted. This allows for a wrong time zone.
pub(crate) const CLOCK_SKEW_MS_MAX: i64 = DAY_MS;

/// The assumed age of an answer that is dated in the future, as a multiple of its stability. Any factor above 1
/// makes the item due.
const UNKNOWN_AGE_FACTOR: f32 = 2.0;

/// Returns whether `at_ms` is so far after `now_ms` that it must come from a wrong clock.
pub(crate) fn is_in_future(at_ms: i64, now_ms: i64) -> bool {
    at_ms.saturating_sub(now_ms) > CLOCK_SKEW_MS_MAX
}

/// The FSRS grade of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grade {
    /// The answer was wrong.
    Again,
    /// The answer was correct, but needed a hint.
    Hard,
    /// The answer was correct without hints.
    Good,
}

impl Grade {
    /// Returns the grade for an answer's correctness and hint count.
    #[must_use]
    pub fn for_answer(right: bool, hints: u32) -> Self {
        match (right, hints) {
            (false, _) => Self::Again,
            (true, 0) => Self::Good,
            (true, _) => Self::Hard,
        }
    }
}

/// The possible memory states of an item after the next answer, one for each grade.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MemoryOutcomes {
    /// The memory state after a [`Grade::Again`] answer.
    pub again: Memory,
    /// The memory state after a [`Grade::Hard`] answer.
    pub hard: Memory,
    /// The memory state after a [`Grade::Good`] answer.
    pub good: Memory,
}

/// The memory state of one item as of its latest answer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Memory {
    /// The number of days until the probability of recall falls to 90%.
    pub stability_days: f32,
    /// The FSRS difficulty, from 1 to 10. A higher value makes the stability grow more slowly.
    pub difficulty: f32,
    /// The time of the latest answer, in milliseconds since the Unix epoch.
    pub last_ms: i64,
}

impl Memory {
    /// Returns the probability that the learner recalls the item at `at_ms`, from 0 to 1.
    ///
    /// If the latest answer is dated in the future, its real age is unknown, so the item counts as due for review.
    #[must_use]
    pub fn recall(&self, at_ms: i64) -> f64 {
        if is_in_future(self.last_ms, at_ms) {
            let days = UNKNOWN_AGE_FACTOR * self.stability_days;
            return f64::from(fsrs::recall_probability(self.stability_days, days));
        }
        let days = (at_ms.saturating_sub(self.last_ms)).max(0) as f64 / DAY_MS as f64;
        f64::from(fsrs::recall_probability(self.stability_days, days as f32))
    }

    /// Returns the memory state after an answer at `at_ms` with the given `grade`. `before` is `None` for the first
    /// answer.
    #[must_use]
    pub fn after_answer(before: Option<Self>, grade: Grade, at_ms: i64) -> Self {
        let outcomes = Self::outcomes(before, at_ms);
        match grade {
            Grade::Again => outcomes.again,
            Grade::Hard => outcomes.hard,
            Grade::Good => outcomes.good,
        }
    }

    /// Returns the memory state that each possible grade would produce for an answer at `at_ms`.
    #[must_use]
    pub fn outcomes(before: Option<Self>, at_ms: i64) -> MemoryOutcomes {
        // A new answer replaces a timestamp from a wrong clock. Otherwise, the item would stay in the future.
        let before = before.map(|before| match is_in_future(before.last_ms, at_ms) {
            true => Self {
                last_ms: at_ms,
                ..before
            },
            false => before,
        });
        // If the clock was set back slightly, clamp the timestamp so that this answer doesn't precede the previous one.
        let at_ms = before.map_or(at_ms, |before| at_ms.max(before.last_ms));
        let of = |grade| {
            let MemoryState {
                stability_days,
                difficulty,
            } = match before {
                Some(before) => fsrs::next_state(
                    before.state(),
                    round_to_whole_days(at_ms - before.last_ms),
                    grade,
                ),
                None => fsrs::initial_state(grade),
            };
            Self {
                stability_days,
                difficulty,
                last_ms: at_ms,
            }
        };
        MemoryOutcomes {
            again: of(Grade::Again),
            hard: of(Grade::Hard),
            good: of(Grade::Good),
        }
    }

    fn state(&self) -> MemoryState {
        MemoryState {
            stability_days: self.stability_days,
            difficulty: self.difficulty,
        }
    }
}

/// An item is due for review when its probability of recall falls below this threshold.
pub const RETENTION: f32 = 0.9;

/// Rounds a duration to the nearest whole day, as FSRS requires. An evening answer and one the next morning are usually
/// a day apart.
fn round_to_whole_days(span_ms: i64) -> u32 {
    u32::try_from(span_ms.saturating_add(DAY_MS / 2) / DAY_MS).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::{DAY_MS, Grade, Memory};

    #[test]
    fn recall_starts_at_100_percent_and_is_90_percent_after_the_stability_interval() {
        let memory = Memory::after_answer(None, Grade::Good, 1000);
        assert!((memory.recall(1000) - 1.0).abs() < 1e-6);
        assert!(memory.recall(0) > 0.999, "a clock set back forgets nothing");
        let later = 1000 + (f64::from(memory.stability_days) * DAY_MS as f64) as i64;
        assert!((memory.recall(later) - 0.9).abs() < 1e-4);
        assert!(memory.recall(later + 30 * DAY_MS) < 0.8);
    }

    #[test]
    fn a_later_correct_answer_raises_stability_more_and_a_wrong_one_lowers_it() {
        let first = Memory::after_answer(None, Grade::Good, 0);
        let soon = Memory::after_answer(Some(first), Grade::Good, DAY_MS);
        let late = Memory::after_answer(Some(first), Grade::Good, 5 * DAY_MS);
        assert!(late.stability_days > soon.stability_days);
        assert!(soon.stability_days > first.stability_days);
        let hard = Memory::after_answer(Some(first), Grade::Hard, 5 * DAY_MS);
        assert!(hard.stability_days < late.stability_days);
        let missed = Memory::after_answer(Some(late), Grade::Again, 9 * DAY_MS);
        assert!(missed.stability_days < late.stability_days);
        assert!(missed.difficulty > late.difficulty);
    }

    #[test]
    fn a_slightly_later_timestamp_is_kept_and_a_much_later_one_is_replaced() {
        let first = Memory::after_answer(None, Grade::Good, 5 * DAY_MS);
        for (at_ms, last_ms) in [(4 * DAY_MS, 5 * DAY_MS), (DAY_MS, DAY_MS)] {
            let back = Memory::after_answer(Some(first), Grade::Good, at_ms);
            assert_eq!(back.last_ms, last_ms);
            assert!(back.stability_days.is_finite());
        }
    }
}
