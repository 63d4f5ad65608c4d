//! Common misconceptions. Each is defined once, and wrong answers refer to it by id.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::BankError;
use super::entry::BankEntry;

/// A misconception, with the reason that it is tempting and its correction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Misconception {
    /// The misconception's id, in kebab case.
    pub id: String,
    /// A one-line statement of the misconception, in the words of someone who believes it.
    pub name: String,
    /// The reason that people believe the misconception.
    pub tempting: String,
    /// The correction.
    pub truth: String,
    /// A link to the lesson that covers the misconception, as `NN-name` or `NN-name#heading`.
    #[serde(rename = "where")]
    pub anchor: String,
}

impl Misconception {
    /// Returns the placeholder for a wrong answer that reveals no common misconception.
    pub(super) fn unnamed() -> Self {
        Self {
            id: String::new(),
            name: String::new(),
            tempting: String::new(),
            truth: String::new(),
            anchor: String::new(),
        }
    }

    pub(crate) fn is_named(&self) -> bool {
        !self.id.is_empty()
    }
}

/// All misconceptions, keyed by id.
pub(super) type Misconceptions = BTreeMap<String, Arc<Misconception>>;

/// Validates the entries of `misconceptions.toml`.
pub(super) fn validate_misconceptions(
    entries: Vec<BankEntry<Misconception>>,
) -> Result<Misconceptions, BankError> {
    let mut all = Misconceptions::new();
    for BankEntry { place, fields, .. } in entries {
        let kebab = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if fields.id.is_empty() || !fields.id.chars().all(kebab) {
            return Err(place.error("id", "expected kebab case"));
        }
        place.require_nonblank([
            ("name", &fields.name),
            ("tempting", &fields.tempting),
            ("truth", &fields.truth),
            ("where", &fields.anchor),
        ])?;
        if all.insert(fields.id.clone(), Arc::new(fields)).is_some() {
            return Err(place.error("id", "another misconception already uses this id"));
        }
    }
    Ok(all)
}
