//! Tracks which whiteboard challenges the plan can schedule, for the first time or for review.

use std::collections::BTreeMap;

use super::activity::Activity;
use super::block::StudyBlock;
use crate::design_challenges::{ChallengeOutline, ChallengeTrack, challenge_outlines};
use crate::internal::challenges::ChallengeState;
use crate::learner::memory::DAY_MS;

/// The projected days from a first pass to its review, and the factor by which each review lengthens the next wait.
const FIRST_WAIT_DAYS: f64 = 3.0;
const WAIT_GROWTH: f64 = 4.0;

/// The learner's actual or projected progress in the challenges, in course order.
#[derive(Clone, Debug)]
pub(super) struct ChallengeSchedule(Vec<Entry>);

#[derive(Clone, Copy, Debug)]
struct Entry {
    outline: &'static ChallengeOutline,
    /// `None` until the challenge is passed.
    review: Option<Review>,
    /// Whether an interview's report recommended the challenge.
    is_assigned: bool,
    /// Whether an earlier day's plan had the challenge.
    was_offered: bool,
}

#[derive(Clone, Copy, Debug)]
struct Review {
    wait_days: f64,
    days_waited: f64,
}

impl ChallengeSchedule {
    pub(super) fn new(
        states: &BTreeMap<String, ChallengeState>,
        assigned: &[&str],
        now_ms: i64,
    ) -> Self {
        let entries = challenge_outlines().iter().map(|outline| {
            let state = states.get(&outline.id).and_then(|state| state.memory);
            let review = state.map(|state| Review {
                wait_days: state.memory.stability_days.into(),
                days_waited: now_ms.abs_diff(state.memory.last_ms) as f64 / DAY_MS as f64,
            });
            Entry {
                outline,
                review,
                is_assigned: assigned.contains(&outline.id.as_str()),
                was_offered: false,
            }
        });
        Self(entries.collect())
    }

    /// Returns the challenges that end a lesson and haven't been passed.
    pub(super) fn unpassed(&self) -> impl Iterator<Item = &'static ChallengeOutline> {
        self.unpassed_where(|track| track != ChallengeTrack::Next)
    }

    /// Returns the unpassed challenges on the topics that follow the course.
    pub(super) fn unpassed_extras(&self) -> impl Iterator<Item = &'static ChallengeOutline> {
        self.unpassed_where(|track| track == ChallengeTrack::Next)
    }

    fn unpassed_where(
        &self,
        is_wanted: fn(ChallengeTrack) -> bool,
    ) -> impl Iterator<Item = &'static ChallengeOutline> {
        let open = self.0.iter().filter(|entry| entry.review.is_none());
        open.map(|entry| entry.outline)
            .filter(move |outline| is_wanted(outline.track))
    }

    /// Returns the challenges that are due for review, the most overdue first.
    pub(super) fn due(&self) -> Vec<&'static ChallengeOutline> {
        let mut due = Vec::from_iter(self.0.iter().filter_map(|entry| {
            let review = entry.review?;
            let overdue = review.days_waited / review.wait_days;
            (overdue >= 1.0).then_some((overdue, entry.outline))
        }));
        due.sort_by(|one, other| other.0.total_cmp(&one.0));
        due.into_iter().map(|(_, outline)| outline).collect()
    }

    /// Returns the challenges that an interview's report assigned, each with whether it was passed before.
    pub(super) fn assigned(&self) -> Vec<(&'static ChallengeOutline, bool)> {
        let assigned = self.0.iter().filter(|entry| entry.is_assigned);
        assigned
            .map(|entry| (entry.outline, entry.review.is_some()))
            .collect()
    }

    /// Notes the challenges among the tasks of earlier days.
    pub(super) fn record_offers<'t>(&mut self, tasks: impl Iterator<Item = &'t StudyBlock>) {
        for activity in tasks.map(Activity::for_block) {
            if let Activity::Challenge(id) = activity
                && let Some(entry) = self.0.iter_mut().find(|entry| entry.outline.id == id)
            {
                entry.was_offered = true;
            }
        }
    }

    /// Returns whether a challenge from an earlier day's plan still hasn't been passed.
    pub(super) fn has_skipped(&self) -> bool {
        let mut entries = self.0.iter();
        entries.any(|entry| entry.was_offered && entry.review.is_none())
    }

    pub(super) fn record_pass(&mut self, id: &str) {
        for entry in self.0.iter_mut().filter(|entry| entry.outline.id == id) {
            entry.is_assigned = false;
            let wait = entry.review.map(|review| review.wait_days * WAIT_GROWTH);
            entry.review = Some(Review {
                wait_days: wait.unwrap_or(FIRST_WAIT_DAYS),
                days_waited: 0.0,
            });
        }
    }

    pub(super) fn advance_day(&mut self) {
        for review in self.0.iter_mut().filter_map(|entry| entry.review.as_mut()) {
            review.days_waited += 1.0;
        }
    }
}
