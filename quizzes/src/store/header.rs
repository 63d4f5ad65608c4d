//! The first line of a complete export, such as `{"export":{"version":3,"lines":120}}`. Earlier releases wrote none.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Reset;

/// The version of the export format. An export without a header has version 1. Version 3 adds places, notes about
/// plans, code that isn't UTF-8, and a card's missed points.
const VERSION: u64 = 3;
/// These limits keep a header shorter than the longest line that an import accepts.
const REASONS_MAX: usize = 20;
const REASON_CHARS_MAX: usize = 400;

/// What an export says about itself.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExportHeader {
    version: u64,
    /// The number of lines that follow.
    pub lines: usize,
    /// The reason for each piece of work that the export should have, but lacks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub omitted: Vec<String>,
    /// The resets that this export is the backup of.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undoes: Vec<Reset>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HeaderLine {
    export: Value,
}

impl ExportHeader {
    pub(crate) fn new(lines: usize, omitted: &[String], undoes: &[Reset]) -> Self {
        let shorten = |it: &String| it.chars().take(REASON_CHARS_MAX).collect();
        Self {
            version: VERSION,
            lines,
            omitted: omitted.iter().take(REASONS_MAX).map(shorten).collect(),
            undoes: undoes.to_vec(),
        }
    }

    /// Returns `None` if the line with this 1-based `number` isn't a header.
    pub(crate) fn parse(number: u64, line: &str) -> Option<Result<Self, String>> {
        let HeaderLine { export } = serde_json::from_str(line).ok()?;
        Some(match export["version"].as_u64() {
            Some(version) if version > VERSION => Err(format!(
                "line {number}: this export has format {version}, but this Kvorum supports formats up to {VERSION}. \
                 Use the newer Kvorum that wrote it"
            )),
            _ => Self::deserialize(export).map_err(|error| {
                format!("line {number}: {error}; import the original file, or export it again")
            }),
        })
    }

    pub(crate) fn to_line(&self) -> String {
        json!({ "export": self }).to_string()
    }

    /// Adds the header of another export, for a file in which several were joined.
    pub(crate) fn join(&mut self, other: Self) {
        self.lines = self.lines.saturating_add(other.lines);
        self.omitted.extend(other.omitted);
        self.undoes.extend(other.undoes);
    }
}
