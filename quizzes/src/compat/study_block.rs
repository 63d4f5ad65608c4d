//! Checks off a task in its released form. `StudyBlock` is frozen, so only its texts say which task it is. Kvorum itself uses
//! the `Activity` of a `Task`.

use crate::finished::mark_lesson_read;
use crate::internal::path::{mark_unit_read, units};
use crate::internal::syllabus::mark_deep_dive_read;
use crate::plan::{ShortReading, StudyBlock, StudyKind};
use crate::store::{RecordError, StudyStore};

const READ_COMMAND: &str = "kvorum read ";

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
