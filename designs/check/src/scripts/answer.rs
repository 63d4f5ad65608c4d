//! Interprets the responses that simulated clients receive.

use std::collections::BTreeSet;

use kvorum::Code;
use kvorum::script::StepResult;

/// Returns the items of a read. The clients store a list as `milk,eggs`, and an item of a map as `milk:1`.
fn all_items(read: &StepResult) -> impl Iterator<Item = &str> {
    let values = read.values().into_iter();
    values
        .filter_map(|value| str::from_utf8(value).ok())
        .flat_map(|value| value.split(','))
        .filter_map(|item| item.split(':').next())
        .filter(|item| !item.is_empty())
}

/// Returns the distinct items across all siblings.
pub(super) fn items(read: &StepResult) -> Vec<&str> {
    let mut seen = BTreeSet::new();
    all_items(read).filter(|it| seen.insert(*it)).collect()
}

pub(super) fn has_item(read: &StepResult, item: &str) -> bool {
    all_items(read).any(|it| it == item)
}

/// Returns the most siblings that any one key has.
pub(super) fn sibling_count(read: &StepResult) -> usize {
    match read {
        StepResult::Rows(rows) => rows.iter().map(|(_, it)| it.len()).max().unwrap_or(0),
        other => other.values().len(),
    }
}

/// Returns a counter's value. The counter may be a number, which may have siblings, or a set of client names.
pub(super) fn counter_total(read: &StepResult) -> u64 {
    let numbers: Option<Vec<u64>> = all_items(read).map(|it| it.parse().ok()).collect();
    match numbers {
        // The clients write only one key of a split counter, so several numbers are always siblings.
        Some(numbers) => numbers.into_iter().max().unwrap_or(0),
        None => all_items(read).count() as u64,
    }
}

/// Returns whether a response indicates success, such as `ok`, a counter value or a fencing token.
pub(super) fn is_success(told: &StepResult) -> bool {
    told.error_code().is_none()
}

/// Returns whether the store was available for the request. A conflict counts as a valid response.
pub(super) fn store_was_available(told: &StepResult) -> bool {
    matches!(told.error_code(), None | Some(Code::Conflict))
}
