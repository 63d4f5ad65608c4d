//! Tells when each coding round had its sitting.
//!
//! A round's clock and levels are in the exercise folder, which the plan can't see. A mark in the answer log therefore
//! says when the sitting ends. It is saved when the clock starts, so the time can run out while Kvorum is closed.

use std::collections::BTreeMap;

use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The start of a mark's item, which the exercise's item follows. The mark's answer is the end in milliseconds since
/// the Unix epoch, or is empty if the clock was stopped.
const MARK_PREFIX: &str = "plan/sitting/";
/// A round has also had its sitting after this much recorded work, or if its clock ran this long before it was
/// stopped, in milliseconds.
const WORK_MS_MIN: u64 = 20 * 60_000;

/// Returns the exercise's item, if `attempt` is a sitting's mark.
pub(crate) fn marked_round(attempt: &Attempt) -> Option<&str> {
    let item = attempt.item.strip_prefix(MARK_PREFIX);
    item.filter(|_| attempt.kind == AttemptKind::Poll)
}

fn marked_end_ms(mark: &Attempt) -> Option<i64> {
    mark.answer.parse().ok()
}

/// Saves when the sitting of the round `item` ends, unless that is saved already. `None` means that its clock is off.
///
/// # Errors
/// Returns [`RecordError`] if the log can't be read, or the mark can't be saved.
pub fn save_sitting_end(
    store: &dyn StudyStore,
    item: &str,
    lesson: u8,
    end_ms: Option<i64>,
    now_ms: i64,
) -> Result<(), RecordError> {
    let attempts = store.counted_attempts()?;
    let latest = attempts.iter().rfind(|it| marked_round(it) == Some(item));
    if latest.and_then(marked_end_ms) == end_ms {
        return Ok(());
    }
    let mark = Attempt {
        answer: end_ms.map_or_else(String::new, |ms| ms.to_string()),
        ..Attempt::new(
            AttemptKind::Poll,
            format!("{MARK_PREFIX}{item}"),
            lesson,
            now_ms,
        )
    };
    store.append(&mark).map(drop)
}

/// Returns the time of each exercise's first sitting, by its item. `attempts` are oldest first.
pub(super) fn find_sitting_times(attempts: &[Attempt], now_ms: i64) -> BTreeMap<&str, i64> {
    let mut held = Vec::new();
    let mut spent = BTreeMap::<&str, u64>::new();
    // The start and the end of each sitting that no later mark has replaced.
    let mut running = BTreeMap::<&str, (i64, i64)>::new();
    for attempt in attempts {
        let at_ms = attempt.at_ms;
        if attempt.kind == AttemptKind::Exercise {
            let spent_ms = spent.entry(&attempt.item).or_default();
            *spent_ms = spent_ms.saturating_add(attempt.elapsed_ms);
            if attempt.right || *spent_ms >= WORK_MS_MIN {
                held.push((attempt.item.as_str(), at_ms));
            }
        } else if let Some(item) = marked_round(attempt) {
            if let Some((start_ms, end_ms)) = running.remove(item)
                && at_ms >= end_ms.min(start_ms.saturating_add_unsigned(WORK_MS_MIN))
            {
                held.push((item, start_ms));
            }
            // A sitting can be marked after it has ended.
            running
                .extend(marked_end_ms(attempt).map(|end_ms| (item, (at_ms.min(end_ms), end_ms))));
        }
    }
    let ended = running
        .into_iter()
        .filter(|(_, (_, end_ms))| *end_ms <= now_ms);
    held.extend(ended.map(|(item, (start_ms, _))| (item, start_ms)));
    let mut first = BTreeMap::new();
    for (item, at_ms) in held {
        let first_ms = first.entry(item).or_insert(at_ms);
        *first_ms = at_ms.min(*first_ms);
    }
    first
}
