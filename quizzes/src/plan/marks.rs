//! Records that the learner has read a summary or a part of a lesson. Reading leaves no answers, so it needs a mark.

use super::activity::Activity;
use super::block::StudyBlock;
use crate::finished::{finishes_lesson, mark_lesson_read};
use crate::internal::syllabus::mark_deep_dive_read;
use crate::lesson::LESSON_COUNT;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// A text that the plan can assign, other than a whole lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ShortReading {
    /// The cheat sheet for the whole course.
    CourseSheet,
    /// The cheat sheet for this lesson.
    LessonSheet(u8),
    /// The section "In the interview" of this lesson.
    ModelAnswer(u8),
    /// The section "Essentials" of this lesson.
    Essentials(u8),
    /// The page "The whole design in five minutes".
    Overview,
}

impl ShortReading {
    /// Returns the text that `block` assigns, if it is one of these.
    #[must_use]
    pub fn for_block(block: &StudyBlock) -> Option<Self> {
        match Activity::for_block(block) {
            Activity::Overview => Some(Self::Overview),
            Activity::CourseSheet => Some(Self::CourseSheet),
            Activity::LessonSheet(lesson) => Some(Self::LessonSheet(lesson)),
            Activity::ModelAnswer(lesson) => Some(Self::ModelAnswer(lesson)),
            _ => None,
        }
    }

    /// Returns the text that `attempt` marks as read, if it is such a mark.
    pub(crate) fn from_attempt(attempt: &Attempt) -> Option<Self> {
        let lesson = attempt.lesson;
        let texts = [
            Self::CourseSheet,
            Self::LessonSheet(lesson),
            Self::ModelAnswer(lesson),
            Self::Essentials(lesson),
            Self::Overview,
        ];
        let mut texts = texts.into_iter();
        texts.find(|text| attempt.kind == AttemptKind::Poll && attempt.item == text.item_id())
    }

    fn item_id(self) -> String {
        match self {
            Self::CourseSheet => "course/cheat-sheet".to_owned(),
            Self::LessonSheet(lesson) => format!("lesson/{lesson}/cheat-sheet"),
            Self::ModelAnswer(lesson) => format!("lesson/{lesson}/model-answer"),
            Self::Essentials(lesson) => format!("lesson/{lesson}/essentials"),
            Self::Overview => "course/overview".to_owned(),
        }
    }

    /// Marks the text as read.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the mark can't be saved.
    pub fn mark_read(self, store: &dyn StudyStore, at_ms: i64) -> Result<(), RecordError> {
        let lesson = match self {
            Self::CourseSheet | Self::Overview => LESSON_COUNT,
            Self::LessonSheet(lesson) | Self::ModelAnswer(lesson) | Self::Essentials(lesson) => {
                lesson
            }
        };
        let mark = Attempt {
            right: true,
            ..Attempt::new(AttemptKind::Poll, self.item_id(), lesson, at_ms)
        };
        store.append(&mark).map(drop)
    }
}

/// Checks off a reading task. It does nothing for the other tasks, which the learner's answers check off.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_reading_task_done(
    store: &dyn StudyStore,
    block: &StudyBlock,
    at_ms: i64,
) -> Result<(), RecordError> {
    match Activity::for_block(block) {
        Activity::Essentials(lesson) => mark_lesson_read(store, lesson, at_ms),
        Activity::DeepDive(id) => mark_deep_dive_read(store, id, block.lesson.unwrap_or(1), at_ms),
        _ => ShortReading::for_block(block).map_or(Ok(()), |text| text.mark_read(store, at_ms)),
    }
}

/// Returns whether `attempt` shows that the learner has read the essentials of its lesson.
pub(super) fn finishes_essentials(attempt: &Attempt) -> bool {
    let text = ShortReading::from_attempt(attempt);
    finishes_lesson(attempt) || matches!(text, Some(ShortReading::Essentials(_)))
}
