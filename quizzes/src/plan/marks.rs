//! Records that the learner has read a summary or a part of a lesson. Reading leaves no answers, so it needs a mark.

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

    pub(crate) fn item_id(self) -> String {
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
