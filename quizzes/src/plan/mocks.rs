//! Decides on which days the plan has an interview drill or a full mock interview.

use std::collections::{BTreeMap, BTreeSet};

use crate::mock::{DRILL_ITEMS, INTERVIEW_ITEMS};
use crate::store::{Attempt, AttemptKind};

/// The length of a drill and of a full mock interview, in minutes.
pub(super) const DRILL_MINUTES: u32 = 10;
pub(super) const INTERVIEW_MINUTES: u32 = 45;

/// The drill that covers the whole design, and so is the one to do last.
const HIGH_LEVEL_DRILL: (&str, &str) = ("high-level", "the high-level design");
/// The phases that successive drills practice, each with its description.
const DRILLS: [(&str, &str); 5] = [
    ("requirements", "clarifying the requirements"),
    HIGH_LEVEL_DRILL,
    ("estimation", "estimating the load"),
    ("failures", "handling failures"),
    ("deep-dive", "a deep dive"),
];
/// A drill is due after this many days without any interview practice.
pub(super) const DRILL_EVERY_DAYS: i64 = 7;
/// The mock interviews: the number of days before the real one, and the number of lessons to have read by then. A
/// missed one is offered again on the next day. All but the last also wait for a first drill.
const INTERVIEWS: [(i64, usize); 4] = [(14, 10), (7, 3), (2, 3), (1, 0)];
/// A mock interview up to this many days ahead of its planned day counts as the planned one.
const EARLY_DAYS_MAX: i64 = 2;
/// Long days can have more mock interviews, at least this many days from each other and from the real one.
const EXTRA_EVERY_DAYS: i64 = 4;
/// Earlier releases saved only scores. A drill scores one or two dimensions, and a full interview at least this many.
const DIMENSIONS_FULL: usize = 4;

/// The learner's actual or projected interview practice. A day is given as the number of days before the interview.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct MockSchedule {
    drills: usize,
    last_drill: Option<i64>,
    last_interview: Option<i64>,
}

impl MockSchedule {
    pub(super) fn record_completion(&mut self, is_drill: bool, days: i64) {
        self.drills += usize::from(is_drill);
        let last = match is_drill {
            true => &mut self.last_drill,
            false => &mut self.last_interview,
        };
        *last = Some(last.map_or(days, |last| last.min(days)));
    }

    /// Returns whether the learner has never done a drill or a mock interview.
    pub(super) fn has_never_practiced(&self) -> bool {
        self.last_drill.or(self.last_interview).is_none()
    }

    /// Returns the phase to drill and its description, if the last interview practice was at least `gap_days` earlier.
    pub(super) fn due_drill(
        &self,
        days: i64,
        gap_days: i64,
    ) -> Option<(&'static str, &'static str)> {
        let mut past = [self.last_drill, self.last_interview].into_iter().flatten();
        let drill = match days <= 1 {
            true => HIGH_LEVEL_DRILL,
            false => DRILLS[self.drills % DRILLS.len()],
        };
        past.all(|last| last - days >= gap_days).then_some(drill)
    }

    /// Returns the number of mock interviews that every prepared learner still gets after that day.
    pub(super) fn interviews_ahead(&self, days: i64) -> u32 {
        let [_, (weekly, _), _, (last, _)] = INTERVIEWS;
        let is_ahead = |planned: i64| u32::from(days > planned && !self.has_done(planned));
        is_ahead(weekly) + is_ahead(last)
    }

    pub(super) fn allows_extra_interview(&self, days: i64) -> bool {
        days >= EXTRA_EVERY_DAYS
            && self.last_drill.is_some_and(|last| last > days)
            && (self.last_interview).is_none_or(|last| last - days >= EXTRA_EVERY_DAYS)
    }

    /// Returns whether the mock interview that was planned for that day is done.
    fn has_done(&self, planned: i64) -> bool {
        (self.last_interview).is_some_and(|last| last <= planned + EARLY_DAYS_MAX)
    }

    /// Returns whether a full mock interview is due on that day, for a learner who has read `read` lessons.
    pub(super) fn is_full_interview_due(&self, days: i64, read: usize) -> bool {
        let is_due = |&(planned, lessons): &(i64, usize)| {
            (planned - 1..=planned).contains(&days)
                && read >= lessons
                && (planned == 1 || !self.has_never_practiced())
                && !self.has_done(planned)
        };
        days > 0 && INTERVIEWS.iter().any(is_due)
    }
}

/// A drill or a full mock interview that the learner has done.
#[derive(Clone, Copy, Debug)]
pub(super) struct CompletedMock {
    pub is_drill: bool,
    pub at_ms: i64,
}

/// Finds the drills and mock interviews in `attempts`. All the attempts of one interview have the same seed.
pub(super) fn completed_mocks(attempts: &[Attempt]) -> Vec<CompletedMock> {
    let mut marked = BTreeMap::new();
    let mut scored: BTreeMap<u64, (BTreeSet<&str>, i64)> = BTreeMap::new();
    for attempt in attempts.iter().filter(|one| one.kind == AttemptKind::Mock) {
        let (item, at_ms) = (attempt.item.as_str(), attempt.at_ms);
        let is_drill = item.starts_with(DRILL_ITEMS);
        if is_drill || item.starts_with(INTERVIEW_ITEMS) {
            marked
                .entry(attempt.seed)
                .or_insert(CompletedMock { is_drill, at_ms });
        } else if item.starts_with(crate::interview::ITEMS) {
            let (dimensions, _) = scored
                .entry(attempt.seed)
                .or_insert((BTreeSet::new(), at_ms));
            dimensions.insert(item);
        }
    }
    for (seed, (dimensions, at_ms)) in scored {
        let is_drill = dimensions.len() < DIMENSIONS_FULL;
        marked
            .entry(seed)
            .or_insert(CompletedMock { is_drill, at_ms });
    }
    marked.into_values().collect()
}
