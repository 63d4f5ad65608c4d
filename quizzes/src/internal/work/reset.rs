//! Resets answers in any study store.

use crate::STAFF_CHAPTER;
use crate::learner::memory::CLOCK_SKEW_MS_MAX;
use crate::store::transfer::RecordLine;
use crate::store::{ParsedExport, RecordError, Reset, StudyStore};

/// Atomically resets one lesson, or all of them, and returns the number of answers that no longer count.
///
/// # Errors
/// Returns [`RecordError`] if the write fails, in which case nothing changes.
pub fn reset_answers(
    store: &dyn StudyStore,
    lesson: Option<u8>,
    now_ms: i64,
) -> Result<usize, RecordError> {
    let lessons = lesson.map_or(1..=STAFF_CHAPTER, |it| it..=it);
    // The reset also covers answers from a slightly fast clock.
    let latest_ms = now_ms.saturating_add(CLOCK_SKEW_MS_MAX);
    let mut answers = store.counted_attempts()?;
    answers.retain(|it| lessons.contains(&it.lesson) && it.at_ms <= latest_ms);
    let resets = lessons.map(|lesson| {
        let own = answers.iter().filter(|it| it.lesson == lesson);
        let at_ms = own.map(|it| it.at_ms).fold(now_ms, i64::max);
        (0, RecordLine::Reset(Reset { at_ms, lesson }))
    });
    store.merge(&ParsedExport {
        lines: resets.collect(),
        bad: Vec::new(),
    })?;
    Ok(answers.len())
}
