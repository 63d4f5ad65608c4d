//! Reserves whole sittings for the timed coding rounds, before any unit is placed.
//!
//! Their number and their days follow from the day on which the learner set the plan, so they don't drift as time passes.
//! For example, 14 days of 30 minutes get two sittings, on the sixth day and three days before the interview.

use super::PlanSettings;
use super::history::StudyHistory;
use super::task::{self, SITTING_MINUTES, Task};
use crate::choose::USUAL_DAYS;
use crate::plan::Offer;

/// A plan gets one sitting for this many of its minutes.
const PLAN_MINUTES_PER_SITTING: i64 = 180;
const SITTINGS_MAX: i64 = 3;
/// The days from the last sitting to the interview, if the plan is long enough.
const LAST_SITTING_LEAD_DAYS: i64 = 3;
/// A missed sitting returns at this interval, so that a learner who keeps skipping it still has days for the path.
const RETRY_GAP_DAYS: i64 = 2;

/// The sittings that are left. Days are numbered from today.
#[derive(Debug, Default)]
pub(super) struct ReservedSittings {
    /// Each sitting with its day, in order.
    left: Vec<(i64, Task)>,
    /// The number of sittings in the whole plan, including those that are over.
    pub count: i64,
    /// Whether the learner has yet to sit any round.
    pub is_first: bool,
}

/// Returns the days of `count` sittings, evenly spread from the plan's `start`. They spare the eve of the `interview`,
/// which has the mock interview, unless the plan starts on it.
fn spread_days(count: i64, start: i64, interview: i64) -> impl Iterator<Item = i64> {
    let wanted = (interview - LAST_SITTING_LEAD_DAYS).max(start + count - 1);
    let days = (wanted.min(interview - 2) - start).max(0) + 1;
    (1..=count).map(move |number| start + (number * days / count - 1).max(0))
}

impl ReservedSittings {
    /// Reserves the sittings that were left this morning. `offers` has the rounds in the order to take them.
    pub(super) fn new(settings: &PlanSettings, history: &StudyHistory, offers: &[Offer]) -> Self {
        let rounds = offers.iter().filter(|it| it.is_timed_round);
        let held_on = |it: &Offer| history.earlier_sitting_day(&task::exercise_id(&it.item));
        let held = Vec::from_iter(rounds.clone().filter_map(held_on));
        let unseen = Vec::from_iter(rounds.filter(|it| held_on(it).is_none()));
        if !settings.has_coding_round || unseen.is_empty() && held.is_empty() {
            return Self::default();
        }
        let (start, minutes) = (history.plan_start_day, i64::from(settings.minutes));
        let is_first = held.is_empty();
        let count = match settings.days {
            Some(days) => ((days - start) * minutes / PLAN_MINUTES_PER_SITTING)
                .clamp(is_first.into(), SITTINGS_MAX),
            None if settings.is_short => 1,
            None => SITTINGS_MAX,
        };
        // After missed days, the sittings must not take most of the time that is left.
        let affordable = settings.days.map_or(SITTINGS_MAX, |days| match days {
            0 => i64::from(start == 0),
            _ => (days * minutes - 1) / PLAN_MINUTES_PER_SITTING + 1,
        });
        let over = held.iter().filter(|day| **day >= start).count() as i64;
        let left = (count - over).clamp(0, affordable.min(unseen.len() as i64));

        let interview = settings.days.unwrap_or(start + USUAL_DAYS);
        let days = spread_days(count, start, interview).skip((count - left) as usize);
        let (mut sittings, mut earliest) = (Vec::new(), 0);
        for ((planned, offer), later) in days.zip(unseen).zip((0..left).rev()) {
            let day = match planned < 0 {
                true => planned.rem_euclid(RETRY_GAP_DAYS).max(earliest),
                false => planned.max(earliest),
            };
            if day != planned {
                earliest = day + RETRY_GAP_DAYS;
            }
            let latest = settings.days.map_or(day, |days| (days - 2 - later).max(0));
            sittings.push((day.min(latest), Task::sitting(offer)));
        }
        Self {
            left: sittings,
            count,
            is_first,
        }
    }

    pub(super) fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.left.iter().map(|(_, task)| task)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.left.is_empty()
    }

    /// Returns the time that is reserved on `day`, in minutes.
    pub(super) fn minutes_on(&self, day: i64) -> u32 {
        self.left.iter().filter(|it| it.0 == day).count() as u32 * SITTING_MINUTES
    }

    /// Returns the minutes that the days before `end` lose. A day of `daily` minutes can't lose more, because it grows.
    pub(super) fn minutes_lost_before(&self, end: i64, daily: u32) -> i64 {
        let days = self.left.chunk_by(|one, next| one.0 == next.0);
        let days = days.map(|same| same[0].0).filter(|day| *day < end);
        days.map(|day| i64::from(self.minutes_on(day).min(daily)))
            .sum()
    }

    pub(super) fn move_first_to_today(&mut self) {
        if let Some((day, _)) = self.left.first_mut() {
            *day = 0;
        }
    }

    pub(super) fn move_last_to(&mut self, later_day: i64) {
        if let Some((day, _)) = self.left.last_mut() {
            *day = later_day;
        }
    }

    /// Removes the sittings of `day`, and returns them.
    pub(super) fn take_day(&mut self, day: i64) -> Vec<Task> {
        let count = self.left.iter().take_while(|it| it.0 <= day).count();
        self.left.drain(..count).map(|(_, task)| task).collect()
    }

    pub(super) fn remove(&mut self, is_unwanted: impl Fn(&Task) -> bool) {
        self.left.retain(|(_, task)| !is_unwanted(task));
    }
}
