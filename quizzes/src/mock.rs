//! Records that a mock interview or a drill was completed, so that the study plan can schedule the next one. Scores
//! can't tell this, because the learner may skip all of them.

use crate::attempt::{Attempt, AttemptKind};
use crate::lesson::LESSON_COUNT;

/// The prefixes of the item ids for a completed drill and a completed full interview.
pub(crate) const DRILL_ITEMS: &str = "completed/drill/";
pub(crate) const INTERVIEW_ITEMS: &str = "completed/interview/";

/// Returns the attempt to save when a mock interview or a drill ends. It doesn't affect the readiness estimate.
#[must_use]
pub fn mock_completed(scenario: &str, is_drill: bool, begun_ms: i64, at_ms: i64) -> Attempt {
    let items = match is_drill {
        true => DRILL_ITEMS,
        false => INTERVIEW_ITEMS,
    };
    let item = format!("{items}{scenario}");
    Attempt {
        seed: begun_ms.unsigned_abs(),
        right: true,
        ..Attempt::new(AttemptKind::Mock, item, LESSON_COUNT, at_ms)
    }
}
