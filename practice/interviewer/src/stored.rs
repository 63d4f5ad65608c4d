//! Reads and extends the stored lines of a journal, which are JSON values in a file or in the browser.
//!
//! A journal only ever grows, because an import recognizes an interview by its first lines. Its entries follow a version
//! line. If an earlier release began the journal, that release's lines stay in front of the version line, which holds their
//! converted entries. A conversion is thus a single appended line, and one that a crash tears is simply repeated.

mod convert;

use kvorum_design::check_graph_version;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::session::Session;
use crate::transcript::{Entry, Event};

/// The version that this release writes. Raise it for a new kind of event too, because a release skips the lines that it
/// can't parse.
pub const JOURNAL_VERSION: u64 = 10;

/// The entries of one interview, as read from storage.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredJournal {
    /// The interview's id, such as `kv-1`.
    pub id: String,
    /// The version of the stored lines.
    pub version: u64,
    /// The entries, oldest first. There are none if the version is newer than [`JOURNAL_VERSION`].
    pub entries: Vec<Entry>,
}

impl StoredJournal {
    /// Returns a journal of the current version.
    #[must_use]
    pub fn new(id: String, entries: Vec<Entry>) -> Self {
        Self {
            id,
            version: JOURNAL_VERSION,
            entries,
        }
    }

    /// Reads a journal of any version. It skips a damaged line, so that the rest of the interview still opens.
    #[must_use]
    pub fn read(id: String, lines: &[Value]) -> Self {
        let version = journal_version(lines);
        let entries = match lines
            .iter()
            .position(|it| version_in(it) == Some(JOURNAL_VERSION))
        {
            _ if version > JOURNAL_VERSION => Vec::new(),
            Some(at) => {
                let converted = lines[at]["entries"].as_array().into_iter().flatten();
                let all = converted.chain(&lines[at + 1..]);
                all.filter_map(|it| Entry::deserialize(it).ok()).collect()
            }
            None => convert::convert(lines, version),
        };
        Self {
            id,
            version,
            entries,
        }
    }

    /// Checks that this release can open the interview.
    ///
    /// # Errors
    /// Returns a message if the journal, or a design in it, has a newer version.
    pub fn check_version(&self) -> Result<(), String> {
        let Self {
            id,
            version,
            entries,
        } = self;
        if *version > JOURNAL_VERSION {
            return Err(format!(
                "interview '{id}' has version {version}, but this Kvorum supports versions up to {JOURNAL_VERSION}. \
                 Nothing in it was changed. Use the newer Kvorum that wrote it, or start a new interview"
            ));
        }
        entries.iter().try_for_each(|entry| match &entry.event {
            Event::Designed { text } => {
                check_graph_version(text).map_err(|newer| format!("interview '{id}': {newer}"))
            }
            _ => Ok(()),
        })
    }

    /// Returns the interview, unless it is too new, never began, or has an unknown scenario.
    #[must_use]
    pub fn into_session(self) -> Option<Session> {
        self.check_version().ok()?;
        Session::from_entries(self.entries)
    }
}

/// Returns the lines that add `entries` to a journal with the lines `stored`. They start with the version line if the
/// journal lacks it.
#[must_use]
pub fn lines_to_append(stored: &[Value], entries: &[Entry]) -> Vec<Value> {
    let version = journal_version(stored);
    let version_line = (version < JOURNAL_VERSION).then(|| {
        let converted = convert::convert(stored, version);
        // The line doesn't depend on the clock, so two devices that convert one journal still have the same lines.
        let at_ms = converted.last().or(entries.first()).map_or(0, |it| it.at_ms);
        // Every release looks for the version under these names, and rejects a journal whose version is newer.
        json!({ "at_ms": at_ms, "event": "marked", "dimension": "rules", "mark": JOURNAL_VERSION, "entries": converted })
    });
    Vec::from_iter(
        version_line
            .into_iter()
            .chain(entries.iter().map(|it| json!(it))),
    )
}

/// Returns the version that a line states, if it is a version line.
fn version_in(line: &Value) -> Option<u64> {
    let is_version = line["event"] == "marked" && line["dimension"] == "rules";
    line["mark"].as_u64().filter(|_| is_version)
}

/// Returns a journal's version, which is 1 if it records none.
fn journal_version(lines: &[Value]) -> u64 {
    lines.iter().filter_map(version_in).max().unwrap_or(1)
}
