//! The format version of a graph file, which is its top-level entry `version`, or 1 if it has none.
//!
//! Kvorum never adds `version = 1` to a file, because release 39ab512e rejects an entry that it doesn't know. For the
//! same reason, that release can't misread a later version.

use toml::Value;
use toml::de::DeTable;

use crate::data::PatternOptions;
use crate::drawing::{DesignDrawing, DrawingError};
use crate::homes::HOLDS_SETTING;
use crate::options::BehaviorKind;
use crate::part::PARTS_SETTING;
use crate::read::MECHANISM_SETTINGS;

pub(crate) const VERSION_KEY: &str = "version";
/// The latest version that this release reads. Raise it for a new entry, kind, setting or claim, or a new meaning of an
/// old one, and write it only into the files that need it.
const GRAPH_VERSION_MAX: i64 = 2;

impl DesignDrawing {
    /// Returns the version that a saved file has to state, if version 1 can't express the drawing.
    pub(crate) fn needed_version(&self) -> Option<i64> {
        let mut names = self.boxes.iter().flat_map(|it| it.settings.keys());
        let has_data = !self.attributes.is_empty()
            || !self.tables.is_empty()
            || (self.operations.iter()).any(|(_, written)| {
                PatternOptions::SPECS
                    .iter()
                    .any(|it| written.contains_key(it.name))
            });
        let has_partitioned_queue = self.boxes.iter().any(|it| {
            it.settings.contains_key("partitions")
                && it
                    .preset()
                    .is_ok_and(|it| it.behavior == BehaviorKind::Queue)
        });
        let has_many_replicas = (self.boxes.iter())
            .filter_map(|it| it.settings.get("replication")?.parse().ok())
            .any(|it: usize| it > 9);
        (has_data
            || !self.review.is_empty()
            || self.boxes.iter().any(|it| it.sizes_itself())
            || self.arrows.iter().any(|it| it.is_unused())
            || has_many_replicas
            || has_partitioned_queue
            || names.any(|it| {
                it == PARTS_SETTING
                    || it == "time"
                    || it == "retention"
                    || it == "concurrency"
                    || it == HOLDS_SETTING
                    || MECHANISM_SETTINGS.contains(&it.as_str())
            }))
        .then_some(2)
    }
}

/// Rejects a graph file from a newer release, even if the rest of the file can't be parsed.
pub fn check_graph_version(text: &str) -> Result<(), DrawingError> {
    match stated_version(text) {
        Some(version) if version > GRAPH_VERSION_MAX => Err(DrawingError::new(format!(
            "this design has version {version}, but this Kvorum supports versions up to {GRAPH_VERSION_MAX}. Use the \
             newer Kvorum that wrote it"
        ))),
        _ => Ok(()),
    }
}

fn stated_version(text: &str) -> Option<i64> {
    // Every reader calls this, and most files can skip the extra parse.
    if !text.contains(VERSION_KEY) {
        return None;
    }
    let table = DeTable::parse_recoverable(text).0.into_inner();
    let value = table.get(VERSION_KEY)?.get_ref();
    match value.as_integer() {
        Some(number) => i64::from_str_radix(number.as_str(), number.radix()).ok(),
        // Any number in a design file can be in quotes.
        None => value.as_str()?.parse().ok(),
    }
}

pub(crate) fn parse_version(value: &Value) -> Result<i64, String> {
    let number = value.as_integer().or_else(|| value.as_str()?.parse().ok());
    let known = number.filter(|it| (1..=GRAPH_VERSION_MAX).contains(it));
    known.ok_or_else(|| {
        format!("{value} is not a version of the file format; write version = {GRAPH_VERSION_MAX}, or remove the entry")
    })
}
