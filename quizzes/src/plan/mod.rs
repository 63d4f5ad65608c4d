//! The interview date, the read marks, and the forms in which a study plan is shown.
//!
//! A day of the plan has the reviews that are due, and then the next units of the course's path. [`DailyPlan`] lists
//! today's tasks with their commands, and plans each later day by assuming that the previous one was completed.

mod calendar;
mod dates;
mod marks;
mod reading;
mod render;
mod report;
pub(crate) mod saved;

use serde::Serialize;

pub use dates::{DAYS_AHEAD_MAX, day_text, days_between, parse_interview_date};
pub(crate) use dates::{
    format_day_ahead, format_days_from_now, interview_ms_or_default, is_upcoming,
};
pub use marks::ShortReading;
pub use reading::ReadingLength;
pub(crate) use reading::WORDS_PER_MINUTE;
pub use report::{
    CourseCompletion, CoursePart, DailyPlan, LessonOutlook, StudyBlock, StudyKind, StudyPlan,
    render_plan, render_today,
};

use crate::exercise::{HUNT_COMMAND, PROJECT_COMMAND};

pub use crate::compat::aliases::plan::interview_on;
pub use crate::compat::first_release::plan::{Block, Outlook};
pub use crate::compat::study_block::mark_reading_task_done;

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
