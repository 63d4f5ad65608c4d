//! Keeps each text that loses an import, and tells the learner where it is.

use serde_json::{Value, json};

use super::{WorkItems, WorkKey, canonical, item_text, summarize_count, version_of};
use crate::bank::revision::hash_text;
use crate::designs::SavedDesign;

/// Why a version isn't the one in use after an import.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LossReason {
    /// It was the learner's, and the imported version continues it.
    Replaced,
    /// It was imported, and the learner's version continues it.
    Older,
    /// It was imported, and neither version continues the other.
    Conflict,
}

/// A version that lost an import.
#[derive(Clone, Debug)]
pub struct LosingVersion {
    /// The key of the item that it is a version of.
    pub key: String,
    /// The version's contents.
    pub value: Value,
    /// Why it lost.
    pub reason: LossReason,
}

impl LosingVersion {
    /// Returns a version of a saved design as a whiteboard draft, which is saved again if the learner chooses it.
    pub(super) fn of_design(design: &SavedDesign, reason: LossReason) -> Self {
        let key = format!("whiteboard/drafts/{}", hash_text(&design.text));
        let (name, text) = (&design.name, &design.text);
        let value =
            json!({ "key": key, "name": name, "text": text, "isUnsaved": true, "used_ms": 0 });
        Self { key, value, reason }
    }
}

/// Returns the item that keeps `value` as another version of `key`.
#[must_use]
pub fn conflict_copy(key: &str, value: &Value) -> (String, Value) {
    let copy = json!({ "key": key, "value": value });
    (format!("copy/{}", version_of(&copy)), copy)
}

/// Returns whether two values have the same text. Values without a text must be equal.
pub(super) fn has_same_text(one: &Value, other: &Value) -> bool {
    match item_text(one).zip(item_text(other)) {
        Some((one, other)) => one == other,
        None => canonical(one) == canonical(other),
    }
}

/// Returns whether the item under `key` has the text of `value`.
pub(super) fn is_in_place(items: &WorkItems, key: &str, value: &Value) -> bool {
    items.get(key).is_some_and(|it| has_same_text(it, value))
}

/// Returns whether a copy of the item under `key` has the text of `value`.
pub(super) fn has_copy(items: &WorkItems, key: &str, value: &Value) -> bool {
    items.iter().any(|(name, copy)| {
        copy["key"] == key
            && WorkKey::parse(name) == Some(WorkKey::Copy)
            && has_same_text(&copy["value"], value)
    })
}

/// Adds a copy of each version that has none yet, and returns sentences about them.
pub(super) fn keep_copies(items: &mut WorkItems, losers: &[LosingVersion]) -> Vec<String> {
    for LosingVersion { key, value, .. } in losers {
        if !has_copy(items, key, value) {
            items.extend([conflict_copy(key, value)]);
        }
    }
    let describe = |reason| {
        let count = losers.iter().filter(|it| it.reason == reason).count();
        let drafts = summarize_count(count, "imported draft");
        Some(match (reason, count) {
            (_, 0) => return None,
            (LossReason::Replaced, _) => format!("The import replaced {count} of your drafts."),
            (LossReason::Older, 1) => format!("{drafts} is older than yours, so yours stays."),
            (LossReason::Older, _) => format!("{drafts} are older than yours, so yours stay."),
            (LossReason::Conflict, 1) => format!("{drafts} differs from yours, so yours stays."),
            (LossReason::Conflict, _) => format!("{drafts} differ from yours, so yours stay."),
        })
    };
    let reasons = [
        LossReason::Replaced,
        LossReason::Older,
        LossReason::Conflict,
    ];
    let mut notes = Vec::from_iter(reasons.into_iter().filter_map(describe));
    if !notes.is_empty() {
        notes.push(
            "Kvorum kept both versions. To switch, see \"Other versions\" on the Settings page."
                .to_owned(),
        );
    }
    notes
}
