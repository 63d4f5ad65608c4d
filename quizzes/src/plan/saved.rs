//! Saves the learner's time zone on each day that the plan is shown, which keeps each answer on its local day after
//! they travel.
//!
//! The zone is an entry in the answer log, like a lesson's read mark, so every store keeps it and an export carries it.
//! Earlier releases saved the day's tasks in the same entry. Those fields are ignored.

use serde::{Deserialize, Serialize};

use crate::learner::memory::is_in_future;
use crate::store::{AttemptFilter, AttemptKind, RecordError, StudyStore, documents};
use crate::typed::{day_number_at_offset, local_day_number, utc_offset_seconds};

const SAVED_PLAN_ITEM: &str = "plan/day";
/// A trip that moves the clock forward by this many seconds can skip a whole date.
const DATE_LINE_SECONDS: i64 = 12 * 60 * 60;

/// When and where a day's plan was first shown.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct SavedPlan {
    #[serde(skip)]
    at_ms: i64,
    utc_offset_seconds: i32,
}

impl SavedPlan {
    /// Returns the date in the time zone where the plan was made, as the number of days since the Unix epoch.
    fn day_number(&self) -> i64 {
        day_number_at_offset(self.at_ms, self.utc_offset_seconds)
    }
}

/// Saves the time zone that the learner is in at `at_ms`.
pub(crate) fn save_time_zone(store: &dyn StudyStore, at_ms: i64) -> Result<(), RecordError> {
    let plan = SavedPlan {
        at_ms,
        utc_offset_seconds: utc_offset_seconds(at_ms),
    };
    let text = serde_json::to_string(&plan).expect("a plan must serialize to JSON");
    let entries = documents::split(SAVED_PLAN_ITEM, &text, at_ms);
    entries
        .iter()
        .try_for_each(|entry| store.append(entry).map(drop))
}

/// The plans of all days, in the order that they were saved.
#[derive(Debug)]
pub(crate) struct SavedPlans(Vec<SavedPlan>);

impl SavedPlans {
    /// Loads the plans. One that can't be read or is dated in the future is skipped, because it can be made again.
    pub(crate) fn load(store: &dyn StudyStore, now_ms: i64) -> Result<Self, RecordError> {
        let entries = store.attempts(&AttemptFilter {
            kind: Some(AttemptKind::Poll),
            item: Some(SAVED_PLAN_ITEM.to_owned()),
            ..AttemptFilter::default()
        })?;
        let plans = entries.chunk_by(|_, next| next.attempt.seed > 0);
        let plans = plans.filter_map(|parts| {
            let text = String::from_iter(parts.iter().map(|part| part.attempt.answer.as_str()));
            let at_ms = parts[0].attempt.at_ms;
            let plan = serde_json::from_str(&text).ok()?;
            (!is_in_future(at_ms, now_ms)).then_some(SavedPlan { at_ms, ..plan })
        });
        Ok(Self(plans.collect()))
    }

    /// Returns the plan in effect. After a trip west it can be tomorrow's, because the learner has already begun that day.
    fn current(&self, now_ms: i64) -> Option<&SavedPlan> {
        let today = local_day_number(now_ms);
        let mut plans = self.0.iter();
        plans.rfind(|plan| plan.day_number() >= today && local_day_number(plan.at_ms) <= today)
    }

    pub(crate) fn has_current(&self, now_ms: i64) -> bool {
        self.current(now_ms).is_some()
    }

    /// Returns the date of the learner's current day of study, as the number of days since the Unix epoch.
    pub(crate) fn current_day(&self, now_ms: i64) -> i64 {
        let current = self.current(now_ms);
        current.map_or_else(|| local_day_number(now_ms), SavedPlan::day_number)
    }

    /// Returns the learner's date at `at_ms`, in the time zone where they were at that time.
    pub(crate) fn local_day(&self, at_ms: i64) -> i64 {
        let day_in = |plan: &SavedPlan| day_number_at_offset(at_ms, plan.utc_offset_seconds);
        let earlier = self.0.iter().filter(|plan| plan.at_ms <= at_ms);
        let previous = earlier.max_by_key(|plan| plan.at_ms);
        if let Some(plan) = previous.filter(|plan| day_in(plan) == plan.day_number()) {
            return plan.day_number();
        }
        let later = self.0.iter().filter(|plan| plan.at_ms > at_ms);
        let next = later.min_by_key(|plan| plan.at_ms);
        next.map_or_else(|| local_day_number(at_ms), day_in)
    }

    /// Returns the dates that the learner lost by crossing the date line.
    pub(crate) fn days_lost_to_date_line(&self, now_ms: i64) -> Vec<i64> {
        let plans = self.0.iter();
        let mut stays = Vec::from_iter(plans.map(|plan| (plan.at_ms, plan.utc_offset_seconds)));
        stays.push((now_ms, utc_offset_seconds(now_ms)));
        stays.sort_unstable();
        let trips = stays.windows(2);
        let crossings =
            trips.filter(|trip| i64::from(trip[1].1) - i64::from(trip[0].1) >= DATE_LINE_SECONDS);
        crossings
            .map(|trip| day_number_at_offset(trip[1].0, trip[1].1) - 1)
            .collect()
    }
}
