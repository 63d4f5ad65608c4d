//! The interview date, the read marks, and the forms in which a study plan is shown.
//!
//! A day of the plan has the reviews that are due, and then the next units of the course's path. `PathPlan` lists
//! today's tasks with their commands, and plans each later day by assuming that the previous one was completed.

mod calendar;
mod coding_round;
mod dates;
mod marks;
mod reading;
mod render;
pub(crate) mod saved;

use serde::Serialize;

pub use dates::{DAYS_AHEAD_MAX, day_text, days_between, parse_interview_date};
pub(crate) use dates::{format_day_ahead, format_days_from_now, is_upcoming};
pub use marks::ShortReading;
pub use reading::ReadingLength;

use crate::exercise::{HUNT_COMMAND, PROJECT_COMMAND};

/// The daily study time of a learner who hasn't set one, in minutes.
pub const MINUTES_USUAL: u32 = 30;

/// A summary of the plan for one upcoming day.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DayAhead {
    /// The date, such as `Tue 22 Dec`.
    pub day: String,
    /// A short description of each activity.
    pub work: Vec<String>,
}

/// An exercise that the plan can schedule. The caller supplies these, because this crate doesn't know the exercises.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// The exercise's item id in the progress database.
    pub item: String,
    /// The exercise's lesson number.
    pub lesson: u8,
    /// The exercise's number and title.
    pub name: String,
    /// The typical time to solve the exercise from scratch, in minutes.
    pub minutes: u32,
    /// Whether the learner has started the exercise.
    pub is_begun: bool,
    /// Whether the exercise is on the coding round's track, and the plan has that track.
    pub is_coding_round: bool,
    /// Whether it is also one of the timed rounds, which get whole sittings.
    pub is_timed_round: bool,
    /// The command that starts or continues the exercise.
    pub command: String,
}

impl Offer {
    pub(crate) fn is_project_stage(&self) -> bool {
        self.command.starts_with(PROJECT_COMMAND)
    }

    pub(crate) fn is_hunt(&self) -> bool {
        self.command.starts_with(HUNT_COMMAND)
    }
}
