//! The interviews' folders, with their journals, their designs and the answers that were written in an editor.

use std::fs;
use std::path::{Path, PathBuf};

use kvorum_quiz::work::version_of;
use serde_json::Value;

use super::{FoundWork, WorkError, files};
use crate::interview::journal::{DESIGN, FOLDER, REPORT};
use crate::interview::report;
use crate::interview::session::Session;
use crate::interview::stored::StoredJournal;

const JOURNAL: &str = "answers.jsonl";
/// The name of the draft that is the design file.
const BOARD: &str = "board";

fn folder_of(database: &Path, id: &str) -> PathBuf {
    database.with_file_name(FOLDER).join(id)
}

fn is_answer_file(name: &str) -> bool {
    name.starts_with("answer-") && name.ends_with(".txt")
}

/// Returns whether Kvorum may have written a file of this name. It writes designs, scripts and pictures.
fn is_kvorums(name: &str) -> bool {
    let is_generated = [".toml", ".kv", ".svg"].iter().any(|it| name.ends_with(it));
    is_generated
        || is_answer_file(name)
        || name.starts_with('.')
        || [JOURNAL, REPORT].contains(&name)
}

/// Skips invalid lines, because a crash may have left a torn write.
fn parse_lines<T: serde::de::DeserializeOwned>(text: &str) -> Vec<T> {
    let lines = text.trim_start_matches('\u{feff}').lines();
    lines
        .filter_map(|it| serde_json::from_str(it).ok())
        .collect()
}

fn load_session(folder: &Path) -> Option<Session> {
    let lines = parse_lines(&files::read_exact(&folder.join(JOURNAL)).ok()?);
    StoredJournal::read(String::new(), &lines).into_session()
}

/// Returns what the design file holds until the candidate edits it.
fn unedited_design(session: &Session) -> String {
    let submitted = session.transcript.design();
    submitted.map_or_else(|| session.starting_design(), str::to_owned)
}

pub(super) fn read(database: &Path, found: &mut FoundWork) {
    for id in files::names(&database.with_file_name(FOLDER)) {
        let (folder, key) = (folder_of(database, &id), format!("interview/journal/{id}"));
        // A folder without a readable journal still occupies its ID.
        if key.starts_with(&found.prefix) {
            let text = found.read_file(&key, &folder.join(JOURNAL));
            let entries = parse_lines(&text.unwrap_or_default());
            found.items.insert(key, Value::Array(entries));
        }
        let others = files::names(&folder).filter(|it| !is_kvorums(it));
        found.other_files.extend(others.map(|it| folder.join(it)));
        for file in files::names(&folder).filter(|it| it == DESIGN || is_answer_file(it)) {
            let name = if file == DESIGN { BOARD } else { &file };
            let key = format!("interview/draft/{id}/{name}");
            let text = found.read_file(&key, &folder.join(&file)).filter(|text| {
                name != BOARD
                    || load_session(&folder).is_none_or(|it| unedited_design(&it) != *text)
            });
            found.items.extend(text.map(|it| (key, it.into())));
        }
    }
}

/// Appends the entries that the journal lacks. A removed interview's folder moves to the backups, and returns from
/// there with its journal.
pub(super) fn write_journal(database: &Path, id: &str, value: &Value) -> Result<(), WorkError> {
    let folder = folder_of(database, id);
    let backups = files::backups_folder(database);
    let Some(entries) = value.as_array() else {
        let to = files::unused(|number| backups.join(format!("{id}.{number}")));
        let moved = fs::create_dir_all(&backups).and_then(|()| fs::rename(&folder, &to));
        return moved.map_err(|error| WorkError::File(to, error));
    };
    let has_same_journal = |it: &PathBuf| {
        files::read_exact(&it.join(JOURNAL))
            .is_ok_and(|it| version_of(&Value::Array(parse_lines(&it))) == version_of(value))
    };
    if !folder.exists()
        && let Some(removed) = files::names(&backups)
            .map(|it| backups.join(it))
            .find(has_same_journal)
        && fs::rename(removed, &folder).is_ok()
    {
        return Ok(());
    }
    let (journal, design) = (folder.join(JOURNAL), folder.join(DESIGN));
    let unedited = load_session(&folder).map(|it| unedited_design(&it));
    let mut text = files::read_exact(&journal).unwrap_or_default();
    let known = parse_lines::<Value>(&text).len();
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
    text.extend(entries.iter().skip(known).map(|it| format!("{it}\n")));
    match known {
        // A journal that can't be read becomes a backup.
        0 => files::write_with_backup(&journal, &text)?,
        _ => files::write(&journal, &text)?,
    }
    let Some(session) = load_session(&folder) else {
        return Ok(());
    };
    if let Some(submitted) = session.transcript.design()
        && (!design.exists() || files::read(&design).ok() == unedited)
    {
        files::write(&design, submitted)?;
    }
    if session.has_ended() && !folder.join(REPORT).exists() {
        files::write(&folder.join(REPORT), &report::markdown(&session))?;
    }
    Ok(())
}

/// Returns false if the draft doesn't belong in a file. Removing a draft never deletes its file.
pub(super) fn write_draft(
    database: &Path,
    id: &str,
    name: &str,
    value: &Value,
) -> Result<bool, WorkError> {
    let folder = folder_of(database, id);
    match value.as_str().filter(|_| folder.is_dir()) {
        Some(text) if name == BOARD => files::replace(&folder.join(DESIGN), text)?,
        Some(text) if is_answer_file(name) => files::replace(&folder.join(name), text)?,
        _ => return Ok(false),
    }
    Ok(true)
}
