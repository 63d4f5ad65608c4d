//! The learner's named designs.
//!
//! Each change to a design is an entry in the answer log, so every store keeps it and an export carries it. A design's
//! text is opaque here.

pub(crate) mod versions;

use serde::Serialize;

use crate::store::transfer::RecordLine;
use crate::store::{AttemptFilter, AttemptKind, ParsedExport, RecordError, StudyStore};
use versions::{Change, ITEM_PREFIX, VersionLog};

/// The maximum length of a design's name, in characters.
pub const DESIGN_NAME_CHARS_MAX: usize = 80;
/// The maximum size of a design's text, in bytes.
pub const DESIGN_BYTES_MAX: usize = 256 << 10;
/// The number of designs at which saving another one is rejected. An import can exceed it, because it loses nothing.
pub const DESIGNS_MAX: usize = 200;

/// The current version of a saved design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SavedDesign {
    /// The design's name, which no other design has.
    pub name: String,
    /// The text that was saved.
    pub text: String,
    /// Identifies this version, for [`SaveMode::Edit`].
    pub version: String,
    /// The time of the latest change, in milliseconds since the Unix epoch.
    pub saved_ms: i64,
}

/// What [`save`] does if a design already has the name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SaveMode<'a> {
    /// Replaces that design's text.
    Replace,
    /// Keeps that design, and adds a number to the new one's name.
    New,
    /// Replaces the design with this version. If it has changed since, keeps both, like [`Self::New`].
    Edit(&'a str),
}

/// The reason that a call failed. No design was changed.
#[derive(Debug, thiserror::Error)]
pub enum DesignError {
    /// The name is empty, too long, or not a single line.
    #[error("give the design a name of 1 to {DESIGN_NAME_CHARS_MAX} characters, on one line")]
    BadName,
    /// The text has this many bytes, which exceeds [`DESIGN_BYTES_MAX`].
    #[error(
        "this design has {0} bytes, but a saved design can have at most {DESIGN_BYTES_MAX}; remove some boxes or notes, or download it as a file"
    )]
    TooLarge(usize),
    /// There are already [`DESIGNS_MAX`] designs.
    #[error("you can save at most {DESIGNS_MAX} designs; delete one, and then save again")]
    TooMany,
    /// No design has this name.
    #[error("there is no saved design named \"{0}\"; choose one from your list of designs")]
    Unknown(String),
    /// Another design has this name.
    #[error("you already have a design named \"{0}\"; choose another name")]
    Taken(String),
    /// The progress database failed.
    #[error(transparent)]
    Store(#[from] RecordError),
}

/// Returns all designs, most recently saved first.
///
/// # Errors
/// Returns [`DesignError::Store`] if the store can't be read.
pub fn list(store: &dyn StudyStore) -> Result<Vec<SavedDesign>, DesignError> {
    let mut designs = current(store)?;
    designs.reverse();
    designs.sort_by_key(|design| std::cmp::Reverse(design.saved_ms));
    Ok(designs)
}

/// Returns the design with this name, if there is one.
///
/// # Errors
/// Returns [`DesignError::Store`] if the store can't be read.
pub fn find(store: &dyn StudyStore, name: &str) -> Result<Option<SavedDesign>, DesignError> {
    Ok(named(&load(store)?.designs(), name).cloned())
}

/// Saves `text` under `name`, and returns the design with the name that it got. An unchanged text writes nothing.
///
/// # Errors
/// Returns [`DesignError`] if the name is invalid, a limit is exceeded or the write fails.
pub fn save(
    store: &dyn StudyStore,
    name: &str,
    text: &str,
    mode: SaveMode<'_>,
    now_ms: i64,
) -> Result<SavedDesign, DesignError> {
    if text.len() > DESIGN_BYTES_MAX {
        return Err(DesignError::TooLarge(text.len()));
    }
    let name = validate_name(name)?;
    let log = load(store)?;
    let designs = log.designs();
    let namesake = named(&designs, name);
    let replaced = match mode {
        SaveMode::Replace => namesake,
        SaveMode::New => None,
        SaveMode::Edit(version) => namesake.filter(|design| design.version == version),
    };
    if let Some(same) = namesake.filter(|design| design.text == text) {
        return Ok(same.clone());
    }
    let name = match replaced {
        Some(design) => design.name.clone(),
        None if designs.len() >= DESIGNS_MAX => return Err(DesignError::TooMany),
        None => unused_name(name, |name| named(&designs, name).is_some()),
    };
    write(store, &log, replaced, name, Some(text), now_ms)
}

/// Gives a design the name `to`.
///
/// # Errors
/// Returns [`DesignError`] if there is no such design, the new name is invalid or taken, or the write fails.
pub fn rename(
    store: &dyn StudyStore,
    name: &str,
    to: &str,
    now_ms: i64,
) -> Result<SavedDesign, DesignError> {
    let to = validate_name(to)?.to_owned();
    let log = load(store)?;
    let designs = log.designs();
    let design = named(&designs, name).ok_or_else(|| DesignError::Unknown(name.to_owned()))?;
    match named(&designs, &to) {
        Some(same) if same == design => Ok(design.clone()),
        Some(_) => Err(DesignError::Taken(to)),
        None => write(store, &log, Some(design), to, Some(&design.text), now_ms),
    }
}

/// Deletes a design. Importing an export that has it brings it back.
///
/// # Errors
/// Returns [`DesignError`] if there is no such design or the write fails.
pub fn delete(store: &dyn StudyStore, name: &str, now_ms: i64) -> Result<(), DesignError> {
    let log = load(store)?;
    let designs = log.designs();
    let design = named(&designs, name).ok_or_else(|| DesignError::Unknown(name.to_owned()))?;
    write(store, &log, Some(design), design.name.clone(), None, now_ms).map(drop)
}

/// Returns the number of designs in `after` that are new or changed since `before`.
#[must_use]
pub fn changed_count(before: &[SavedDesign], after: &[SavedDesign]) -> usize {
    let is_old = |new: &SavedDesign| named(before, &new.name).is_some_and(|it| it.text == new.text);
    after.iter().filter(|new| !is_old(new)).count()
}

pub(crate) fn current(store: &dyn StudyStore) -> Result<Vec<SavedDesign>, RecordError> {
    Ok(load(store)?.designs())
}

/// Returns the designs that were current on the device that made `export`.
pub(crate) fn in_export(export: &ParsedExport) -> Vec<SavedDesign> {
    let entries = export.lines.iter().filter_map(|(_, line)| match line {
        RecordLine::Attempt(entry) => Some(entry),
        _ => None,
    });
    VersionLog::new(entries).designs()
}

fn load(store: &dyn StudyStore) -> Result<VersionLog, RecordError> {
    let entries = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Poll),
        item_prefix: Some(ITEM_PREFIX.to_owned()),
        ..AttemptFilter::default()
    })?;
    Ok(VersionLog::new(entries.iter().map(|entry| &entry.attempt)))
}

fn write(
    store: &dyn StudyStore,
    log: &VersionLog,
    replaced: Option<&SavedDesign>,
    name: String,
    text: Option<&str>,
    now_ms: i64,
) -> Result<SavedDesign, DesignError> {
    let change = Change {
        name,
        text: text.map(str::to_owned),
        replaces: replaced.map_or_else(Vec::new, |design| log.copies_of(&design.version)),
        is_restored: false,
    };
    let (version, entries) = log.encode(&change, now_ms);
    for entry in &entries {
        store.append(entry)?;
    }
    Ok(SavedDesign {
        name: change.name,
        text: change.text.unwrap_or_default(),
        version,
        saved_ms: now_ms,
    })
}

fn named<'d>(designs: &'d [SavedDesign], name: &str) -> Option<&'d SavedDesign> {
    designs.iter().find(|design| design.name == name.trim())
}

fn validate_name(name: &str) -> Result<&str, DesignError> {
    let name = name.trim();
    let fits = (1..=DESIGN_NAME_CHARS_MAX).contains(&name.chars().count());
    match fits && !name.contains(char::is_control) {
        true => Ok(name),
        false => Err(DesignError::BadName),
    }
}

/// Returns `name` if it is free, or else the first free one of `name (2)`, `name (3)` and so on.
fn unused_name(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let (mut candidate, mut number) = (name.to_owned(), 1);
    while is_taken(&candidate) {
        number += 1;
        let suffix = format!(" ({number})");
        let kept = name.chars().take(DESIGN_NAME_CHARS_MAX - suffix.len());
        candidate = kept.chain(suffix.chars()).collect();
    }
    candidate
}
