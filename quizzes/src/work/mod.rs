//! The learner's work outside the answer log: code, interviews and drafts.
//!
//! Each item is a JSON value under a key. The static site keeps the items in IndexedDB, and the command keeps them in
//! SQLite or in files. They change with every keystroke, so they stay out of the append-only log. An export carries
//! them as documents, like saved designs.

mod copies;
mod documents;
mod lineage;
mod merge;
mod places;
mod raw_bytes;
mod reset;

use std::collections::BTreeMap;

pub use copies::{LosingVersion, LossReason, conflict_copy};
pub use documents::{ExportedWork, ImportedWork, export_work, take_work};
pub use lineage::{is_newest_version, removed_versions_row};
pub use merge::{WorkMerge, merge_log, merge_work};
pub use places::{PUZZLE_PLACE_PREFIX, cleared_place};
pub use raw_bytes::{escape_bytes, unescape_bytes};
pub use reset::PlannedReset;
use serde_json::Value;

#[cfg(feature = "record")]
pub use crate::record::work::{parse_export, read_rows, update_rows};

/// Items by key.
pub type WorkItems = BTreeMap<String, Value>;

/// The maximum size of an interview's journal as JSON, in bytes.
pub const JOURNAL_BYTES_MAX: usize = 16 << 20;
/// The maximum size of any other item as JSON, in bytes.
pub const ITEM_BYTES_MAX: usize = 4 << 20;
const KEY_BYTES_MAX: usize = 200;

/// The key of the exercises' seed, hint counts, levels and working times.
pub const SETTINGS_KEY: &str = "exercise/settings";
/// This prefix and an item's key hold the versions of the item that this device has exported or imported.
pub const VERSIONS_PREFIX: &str = "versions/";

/// This prefix and a path in the exercises' folder hold a module or a test that the learner wrote.
pub const MODULE_PREFIX: &str = "exercise/file/";
/// This prefix and a unit's ID hold the learner's place in that unit.
pub const PLACE_PREFIX: &str = "place/";

/// What a key refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkKey<'a> {
    /// `challenge/ID/ROUND`, with the ID.
    Challenge(&'a str),
    /// `drill/BRIEF/LESSON`, with the lesson.
    Drill(u8),
    /// `exercise/draft/NAME`. The name is the ID of an exercise or a hunt, or `playground`, and `.java` may follow it.
    Code(&'a str),
    /// [`MODULE_PREFIX`] and the file's path.
    Module(&'a str),
    /// [`PLACE_PREFIX`] and the unit's ID, or [`PUZZLE_PLACE_PREFIX`] and a puzzle's.
    Place(&'a str),
    /// [`SETTINGS_KEY`].
    Settings,
    /// `interview/journal/ID`.
    Journal(&'a str),
    /// `interview/draft/ID/NAME`, which the candidate hasn't submitted.
    InterviewDraft(&'a str, &'a str),
    /// `whiteboard/drafts/ID`.
    Drawing,
    /// `copy/ID`, which holds the `key` and the `value` of a version that lost to the current one.
    Copy,
}

impl<'a> WorkKey<'a> {
    /// Returns `None` for any other key. Each part of a valid key is safe as a file name.
    #[must_use]
    pub fn parse(key: &'a str) -> Option<Self> {
        let parts = Vec::from_iter(key.split('/'));
        let is_name = |part: &&str| {
            let is_allowed = |it: char| it.is_alphanumeric() || "-_.".contains(it);
            part.starts_with(|it: char| it.is_alphanumeric() || it == '_')
                && part.chars().all(is_allowed)
        };
        if key.len() > KEY_BYTES_MAX || !parts.iter().all(is_name) {
            return None;
        }
        Some(match parts[..] {
            ["challenge", id, _] => Self::Challenge(id),
            ["drill", _, lesson] => Self::Drill(lesson.parse().ok()?),
            ["exercise", "draft", name] => Self::Code(name),
            ["exercise", "file", _, ..] => Self::Module(&key[MODULE_PREFIX.len()..]),
            ["place", unit] => Self::Place(unit),
            ["exercise", "settings"] => Self::Settings,
            ["interview", "journal", id] => Self::Journal(id),
            ["interview", "draft", id, _, ..] => {
                Self::InterviewDraft(id, key.splitn(4, '/').last()?)
            }
            ["whiteboard", "drafts", _] => Self::Drawing,
            ["copy", _] => Self::Copy,
            _ => return None,
        })
    }

    /// Returns what a summary calls this item, unless it is only a part of another.
    fn noun(self) -> Option<&'static str> {
        match self {
            Self::Challenge(_) => Some("challenge draft"),
            Self::Drill(_) => Some("unfinished drawing"),
            Self::Code(_) | Self::Module(_) => Some("code file"),
            Self::Journal(_) => Some("interview"),
            Self::Drawing => Some("whiteboard draft"),
            Self::Copy => Some("other version"),
            Self::Settings | Self::Place(_) | Self::InterviewDraft(..) => None,
        }
    }

    /// Returns whether an import chooses between two versions of this item. Other items merge, or never change.
    fn has_versions(self) -> bool {
        !matches!(
            self,
            Self::Settings | Self::Journal(_) | Self::Place(_) | Self::Copy
        )
    }
}

/// Checks an item's key, shape and size.
///
/// # Errors
/// Returns a message that names the item and its problem.
pub fn validate_item(key: &str, value: &Value) -> Result<(), String> {
    let kind = WorkKey::parse(key)
        .ok_or_else(|| format!("\"{key:.80}\" is not a name that this Kvorum can store"))?;
    let has_text = value["text"].is_string();
    let has_shape = match kind {
        WorkKey::Challenge(_) => has_text && value["hints"].is_u64(),
        WorkKey::Drill(_) => has_text && value["traces"].is_array() && value["failures"].is_array(),
        WorkKey::Drawing => has_text && value["name"].is_string() && value["key"] == key,
        WorkKey::Code(_) | WorkKey::Module(_) | WorkKey::InterviewDraft(_, "answer" | "board") => {
            value.is_string()
        }
        WorkKey::Place(_) => value["anchor"].is_string(),
        WorkKey::Settings => value["hints"].is_object() && value["work"].is_object(),
        WorkKey::Journal(_) => value.is_array(),
        WorkKey::InterviewDraft(..) => !value.is_null(),
        WorkKey::Copy => {
            return validate_item(value["key"].as_str().unwrap_or_default(), &value["value"]);
        }
    };
    let bytes_max = match kind {
        WorkKey::Journal(_) => JOURNAL_BYTES_MAX,
        _ => ITEM_BYTES_MAX,
    };
    if !has_shape {
        Err(format!("{key} doesn't have the expected contents"))
    } else if value.to_string().len() > bytes_max {
        Err(format!("{key} is larger than {} MB", bytes_max >> 20))
    } else {
        Ok(())
    }
}

/// Returns whether losing this item would lose something that the learner did.
#[must_use]
pub fn has_work(key: &str, value: &Value) -> bool {
    match WorkKey::parse(key) {
        Some(WorkKey::Challenge(_)) => value["text"] != value["opening"] || value["hints"] != 0,
        Some(WorkKey::Drawing) => value["isUnsaved"] == true,
        Some(WorkKey::Journal(_)) => value.get(0).is_some(),
        // These are the interview page's own notes and preferences.
        Some(WorkKey::InterviewDraft("settings", _) | WorkKey::InterviewDraft(_, "position")) => {
            false
        }
        None => false,
        Some(_) => true,
    }
}

/// Returns the code, the drawing or the answer in an item.
#[must_use]
pub fn item_text(value: &Value) -> Option<&str> {
    value.as_str().or(value["text"].as_str())
}

/// Returns a phrase such as "2 interviews".
#[must_use]
pub fn summarize_count(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Counts the items that have work, as in "1 code file and 2 interviews". Returns `None` if there are none.
pub fn summarize<'a>(items: impl IntoIterator<Item = (&'a String, &'a Value)>) -> Option<String> {
    let mut counts = BTreeMap::new();
    let keys = items.into_iter().filter(|it| has_work(it.0, it.1));
    for noun in keys.filter_map(|it| WorkKey::parse(it.0)?.noun()) {
        *counts.entry(noun).or_insert(0) += 1;
    }
    let mut counts = Vec::from_iter(
        counts
            .into_iter()
            .map(|(noun, count)| summarize_count(count, noun)),
    );
    let last = counts.pop()?;
    Some(match counts.is_empty() {
        true => last,
        false => format!("{} and {last}", counts.join(", ")),
    })
}

/// Returns a value's version, which is the same after a trip through JavaScript. That can reorder fields, and turns
/// `1.0` into `1`.
#[must_use]
pub fn version_of(value: &Value) -> String {
    crate::bank::revision::hash_text(&canonical(value).to_string())
}

fn canonical(value: &Value) -> Value {
    match value {
        Value::Array(items) => items.iter().map(canonical).collect(),
        Value::Object(fields) => BTreeMap::from_iter(fields)
            .into_iter()
            .map(|(name, field)| (name.clone(), canonical(field)))
            .collect(),
        Value::Number(number) if number.is_f64() => match number.as_f64() {
            Some(float) if float as i64 as f64 == float => (float as i64).into(),
            _ => value.clone(),
        },
        _ => value.clone(),
    }
}
