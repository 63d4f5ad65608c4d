//! A task of the plan in its released form.

use serde::{Deserialize, Serialize};

use crate::internal::path_plan::{Activity, Task};
use crate::plan::ShortReading;

/// The kind of a study activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StudyKind {
    /// The placement test, which finds where to start.
    Placement,
    /// A unit of the path, or reading a lesson or one of its deep dives.
    Reading,
    /// New questions on a lesson.
    Questions,
    /// Questions that are due for review.
    Review,
    /// A coding exercise.
    Exercise,
    /// Answering interview questions aloud.
    Speaking,
    /// The final exam, with questions that never appear in practice.
    Exam,
    /// Reading a summary of the whole course: the overview or the cheat sheet.
    Sheet,
    /// Reading a lesson's "In the interview" section, which has its model answer.
    ModelAnswer,
    /// A short practice of designing: a challenge, a drawing from memory, or a ten-minute drill of one interview phase.
    Drill,
    /// A full mock interview. It may exceed the daily study time.
    Interview,
}

/// One activity in a day's study plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StudyBlock {
    /// The kind of activity.
    pub work: StudyKind,
    /// The lesson number, if the activity is about a single lesson.
    pub lesson: Option<u8>,
    /// The number of questions, or 0 if the activity has none.
    pub count: u32,
    /// The planned duration, in minutes.
    pub minutes: u32,
    /// A description of the activity.
    pub what: String,
    /// The reason that the activity is scheduled.
    pub why: String,
    /// The command that starts the activity.
    pub command: String,
    /// Whether today's saved answers show that the activity is complete.
    pub is_done: bool,
}

impl StudyBlock {
    pub(crate) fn from_task(task: &Task) -> Self {
        let (work, why) = match task.activity {
            Activity::Review => (StudyKind::Review, "refresh them before you forget"),
            Activity::Speaking => (StudyKind::Speaking, "get used to explaining your ideas"),
            Activity::Drawing => (StudyKind::Drill, "the interview starts with an empty board"),
            Activity::Unit(_) => (StudyKind::Reading, "it is next on the path"),
            Activity::Mock => (
                StudyKind::Interview,
                "rehearse the whole interview in one sitting",
            ),
            Activity::InterviewDrill => (StudyKind::Drill, "practice one phase at a time"),
            Activity::Reading(ShortReading::ModelAnswer(_)) => {
                (StudyKind::ModelAnswer, "see what to draw and what to say")
            }
            Activity::Reading(ShortReading::Overview | ShortReading::CourseSheet) => {
                (StudyKind::Sheet, "see it all on one page")
            }
            Activity::Reading(_) | Activity::DeepDive => (
                StudyKind::Reading,
                "interviews at your level go further than the path",
            ),
            Activity::Challenge(_) => (StudyKind::Drill, "practice fixing a design"),
            Activity::Exercise => (StudyKind::Exercise, "building it helps you explain it"),
            Activity::Exam => (StudyKind::Exam, "find your remaining weak spots"),
            Activity::Practice => (StudyKind::Questions, "practice what you have learned"),
        };
        Self {
            work,
            lesson: task.lesson,
            count: task.count,
            minutes: task.minutes,
            what: task.instruction(),
            why: why.to_owned(),
            command: task.command.clone(),
            is_done: !task.is_open(),
        }
    }

    /// Returns whether [`mark_reading_task_done`](crate::plan::mark_reading_task_done) checks off this activity.
    #[must_use]
    pub fn is_reading(&self) -> bool {
        matches!(
            self.work,
            StudyKind::Reading | StudyKind::Sheet | StudyKind::ModelAnswer
        )
    }
}
