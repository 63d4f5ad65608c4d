//! A task of the plan in its released form.

use serde::{Deserialize, Serialize};

use crate::finished::mark_lesson_read;
use crate::internal::path::{mark_unit_read, units};
use crate::internal::path_plan::{Activity, Task};
use crate::internal::syllabus::mark_deep_dive_read;
use crate::plan::ShortReading;
use crate::store::{RecordError, StudyStore};

const READ_COMMAND: &str = "kvorum read ";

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

    /// Returns whether [`mark_reading_task_done`] checks off this activity.
    #[must_use]
    pub fn is_reading(&self) -> bool {
        matches!(
            self.work,
            StudyKind::Reading | StudyKind::Sheet | StudyKind::ModelAnswer
        )
    }
}

impl ShortReading {
    /// Returns the text that `block` assigns, if it is one of these.
    #[must_use]
    pub fn for_block(block: &StudyBlock) -> Option<Self> {
        let lesson = block.lesson.unwrap_or(1);
        match block.work {
            StudyKind::Sheet if block.command.starts_with(READ_COMMAND) => Some(Self::Overview),
            StudyKind::Sheet => Some(Self::CourseSheet),
            StudyKind::ModelAnswer => Some(Self::ModelAnswer(lesson)),
            StudyKind::Reading if block.command.starts_with("kvorum cheatsheet") => {
                Some(Self::LessonSheet(lesson))
            }
            _ => None,
        }
    }
}

/// Checks off a unit or a reading task. It does nothing for the other tasks, which the learner's answers check off.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_reading_task_done(
    store: &dyn StudyStore,
    block: &StudyBlock,
    at_ms: i64,
) -> Result<(), RecordError> {
    if let Some(text) = ShortReading::for_block(block) {
        return text.mark_read(store, at_ms);
    }
    let lesson = block.lesson.unwrap_or(1);
    match block.command.strip_prefix(READ_COMMAND) {
        _ if block.work != StudyKind::Reading => Ok(()),
        Some(id) if id.contains('/') => mark_deep_dive_read(store, id, lesson, at_ms),
        Some(_) => mark_lesson_read(store, lesson, at_ms),
        // Every unit has the same command, so only the description tells them apart.
        None => {
            let unit = units()
                .iter()
                .find(|unit| block.what.ends_with(&unit.title));
            unit.map_or(Ok(()), |unit| mark_unit_read(store, unit, at_ms))
        }
    }
}
