//! Records that the learner has read a cheat sheet or a model answer. Reading leaves no answers, so it needs a mark.

use super::block::{StudyBlock, StudyKind};
use crate::finished::mark_lesson_read;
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
}

impl ShortReading {
    /// Returns the text that `block` assigns, if it is one of these.
    #[must_use]
    pub fn for_block(block: &StudyBlock) -> Option<Self> {
        match block.work {
            StudyKind::Sheet => Some(Self::CourseSheet),
            StudyKind::Reading if block.is_cheat_sheet_substitute() => {
                block.lesson.map(Self::LessonSheet)
            }
            StudyKind::ModelAnswer => block.lesson.map(Self::ModelAnswer),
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
        ];
        let mut texts = texts.into_iter();
        texts.find(|text| attempt.kind == AttemptKind::Poll && attempt.item == text.item_id())
    }

    fn item_id(self) -> String {
        match self {
            Self::CourseSheet => "course/cheat-sheet".to_owned(),
            Self::LessonSheet(lesson) => format!("lesson/{lesson}/cheat-sheet"),
            Self::ModelAnswer(lesson) => format!("lesson/{lesson}/model-answer"),
        }
    }

    /// Marks the text as read.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the mark can't be saved.
    pub fn mark_read(self, store: &dyn StudyStore, at_ms: i64) -> Result<(), RecordError> {
        let lesson = match self {
            Self::CourseSheet => LESSON_COUNT,
            Self::LessonSheet(lesson) | Self::ModelAnswer(lesson) => lesson,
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
    match (ShortReading::for_block(block), block.lesson) {
        (Some(text), _) => text.mark_read(store, at_ms),
        (None, Some(lesson)) if block.is_reading() => mark_lesson_read(store, lesson, at_ms),
        _ => Ok(()),
    }
}
