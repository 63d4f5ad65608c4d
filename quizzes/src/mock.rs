//! Records that a mock interview or a drill was completed, so that the study plan can schedule the next one. Scores
//! can't tell this, because the learner may skip all of them.

#[cfg(feature = "study")]
use std::collections::{BTreeMap, BTreeSet};

use crate::attempt::{Attempt, AttemptKind};
use crate::lesson::LESSON_COUNT;

/// The prefixes of the item ids for a completed drill and a completed full interview.
pub(crate) const DRILL_ITEMS: &str = "completed/drill/";
pub(crate) const INTERVIEW_ITEMS: &str = "completed/interview/";

/// Returns the attempt to save when a mock interview or a drill ends. It doesn't affect the learner's estimated ability.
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

/// A drill or a full mock interview that the learner has done.
#[cfg(feature = "study")]
#[derive(Clone, Copy, Debug)]
pub(crate) struct CompletedMock {
    pub is_drill: bool,
    pub at_ms: i64,
}

/// Finds the drills and mock interviews in `attempts`. All the attempts of one interview have the same seed.
#[cfg(feature = "study")]
pub(crate) fn completed_mocks(attempts: &[Attempt]) -> Vec<CompletedMock> {
    /// Earlier releases saved only scores. A drill scores one or two dimensions, and a full interview at least this many.
    const DIMENSIONS_FULL: usize = 4;
    let mut marked = BTreeMap::new();
    let mut scored: BTreeMap<u64, (BTreeSet<&str>, i64)> = BTreeMap::new();
    for attempt in attempts.iter().filter(|one| one.kind == AttemptKind::Mock) {
        let (item, at_ms) = (attempt.item.as_str(), attempt.at_ms);
        let is_drill = item.starts_with(DRILL_ITEMS);
        if is_drill || item.starts_with(INTERVIEW_ITEMS) {
            marked
                .entry(attempt.seed)
                .or_insert(CompletedMock { is_drill, at_ms });
        } else if item.starts_with(crate::interview::ITEMS) {
            let (dimensions, _) = scored
                .entry(attempt.seed)
                .or_insert((BTreeSet::new(), at_ms));
            dimensions.insert(item);
        }
    }
    for (seed, (dimensions, at_ms)) in scored {
        let is_drill = dimensions.len() < DIMENSIONS_FULL;
        marked
            .entry(seed)
            .or_insert(CompletedMock { is_drill, at_ms });
    }
    marked.into_values().collect()
}
