//! Divides the plan's time between designing, coding and learning.
//!
//! A 30-minute day is too short to hold every kind of task, so the fractions apply to the whole plan. Each day starts
//! from the totals of the earlier days, and makes up for whatever is behind.

use serde::{Deserialize, Serialize};

use super::activity::{Activity, Purpose};
use super::block::StudyBlock;

/// The fraction of the time that goes to designs. The promise is 40%, and the margin covers minutes that no task fills.
pub(super) const DESIGN_SHARE: f64 = 0.41;
/// The fraction that goes to exercises, without and with the coding round or the project.
pub(super) const CODE_SHARE: f64 = 0.2;
pub(super) const CODE_SHARE_WANTED: f64 = 0.3;
/// The fractions that deep dives get at the senior and staff levels, even when time is short.
pub(super) const DIVE_SHARE_SENIOR: f64 = 0.04;
pub(super) const DIVE_SHARE_STAFF: f64 = 0.08;
/// The fraction that reviewing questions gets, even when time is short.
pub(super) const REVIEW_SHARE: f64 = 0.05;

/// The minutes that the plan has given to each purpose since its settings were chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct TimeSpent {
    pub design: f64,
    pub code: f64,
    pub learning: f64,
    /// The parts of `learning` that went to deep dives and to reviews.
    pub dives: f64,
    pub reviews: f64,
}

impl TimeSpent {
    pub(super) fn total(&self) -> f64 {
        self.design + self.code + self.learning
    }

    pub(super) fn add(&mut self, block: &StudyBlock) {
        let (activity, minutes) = (Activity::for_block(block), f64::from(block.minutes));
        match activity.purpose() {
            Purpose::Design => self.design += minutes,
            Purpose::Code => self.code += minutes,
            Purpose::Learning => self.learning += minutes,
        }
        match activity {
            Activity::DeepDive(_) => self.dives += minutes,
            Activity::Review => self.reviews += minutes,
            _ => {}
        }
    }

    /// Adds a past day's checked-off tasks. A skipped challenge or exercise counts too, because otherwise a learner who
    /// always skips them would get nothing else.
    pub(super) fn add_past_day(&mut self, tasks: &[StudyBlock]) {
        for task in tasks {
            if task.is_done || Activity::for_block(task).purpose() != Purpose::Learning {
                self.add(task);
            }
        }
    }

    /// Returns whether designs keep their share after `other` more minutes of other tasks and `design` more of designs.
    pub(super) fn keeps_design_share(&self, other: u32, design: u32) -> bool {
        let (other, design) = (f64::from(other), f64::from(design));
        self.design + design >= DESIGN_SHARE * (self.total() + other + design)
    }
}
