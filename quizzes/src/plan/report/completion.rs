//! The released measure of how much of the plan is done.

use serde::Serialize;

use crate::internal::path::units;
use crate::internal::path_plan::PathPlan;

/// How much of the path is done, measured in the minutes of its units.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct CourseCompletion {
    /// The fraction that is done, from 0 to 1.
    pub share: f64,
    /// The fraction that was done before today.
    pub before_today: f64,
    /// The kinds of work, each with what is done and what is still planned.
    pub parts: Vec<CoursePart>,
}

/// One kind of work in the plan.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct CoursePart {
    /// What is counted, such as `units done`.
    pub name: &'static str,
    /// The number done, which is at most `total`.
    pub done: usize,
    /// The number that completes this part.
    pub total: usize,
    /// This part's approximate percentage of the time.
    pub weight: u8,
}

impl CourseCompletion {
    pub(super) fn from_path(path: &PathPlan) -> Self {
        let all: u32 = units().iter().map(|unit| unit.minutes).sum();
        let share = |with_today: bool| {
            let done = path
                .units_done
                .iter()
                .filter(|(_, is_today)| with_today || !is_today);
            f64::from(done.map(|(unit, _)| unit.minutes).sum::<u32>()) / f64::from(all)
        };
        Self {
            share: share(true),
            before_today: share(false),
            parts: vec![CoursePart {
                name: "units done",
                done: path.units_done.len(),
                total: units().len(),
                weight: 100,
            }],
        }
    }

    /// Returns the completion as a whole percentage, which is 100 only when everything is done.
    #[must_use]
    pub fn percent(&self) -> u32 {
        whole_percent(self.share)
    }

    /// Returns the number of percentage points that today's work has added.
    #[must_use]
    pub fn percent_gained_today(&self) -> u32 {
        self.percent()
            .saturating_sub(whole_percent(self.before_today))
    }
}

fn whole_percent(share: f64) -> u32 {
    // The margin absorbs the rounding error of an exact percentage.
    (100.0 * share + 1e-9) as u32
}
