//! Reads and writes the files that hold work.

use std::fs;
use std::path::{Path, PathBuf};

use kvorum_quiz::work::{JOURNAL_BYTES_MAX, escape_bytes, unescape_bytes};

use super::WorkError;
use crate::WholeFile;
use crate::exercise::replace_with_backup;

/// What precedes the number in the name of an imported copy, as in `ring.py.imported-1`. A backup is `ring.py.1`.
pub(super) const IMPORTED_MARK: &str = "imported-";

/// Returns the text of a design or an answer. Line endings stay, because the text is compared with what a page wrote.
pub(super) fn read(path: &Path) -> Result<String, String> {
    match encoding_rs::UTF_8.decode(&read_bytes(path)?) {
        (text, _, false) => Ok(text.into_owned()),
        (_, encoding, true) => Err(format!(
            "not {} text; the file may use an older encoding such as Windows-1252: save it again as UTF-8",
            encoding.name()
        )),
    }
}

/// Returns the string that [`write`] turns back into the same bytes.
pub(super) fn read_exact(path: &Path) -> Result<String, String> {
    Ok(escape_bytes(&read_bytes(path)?))
}

#[expect(clippy::disallowed_methods, reason = "this reads the learner's files")]
fn read_bytes(path: &Path) -> Result<Vec<u8>, String> {
    if fs::metadata(path).is_ok_and(|it| it.len() > JOURNAL_BYTES_MAX as u64) {
        return Err(format!("it is larger than {} MB", JOURNAL_BYTES_MAX >> 20));
    }
    fs::read(path).map_err(|it| it.to_string())
}

fn has_text(path: &Path, text: &str) -> bool {
    read_exact(path).is_ok_and(|it| it == text)
}

/// Writes a file atomically.
pub(super) fn write(path: &Path, text: &str) -> Result<(), WorkError> {
    if has_text(path, text) {
        return Ok(());
    }
    fs::create_dir_all(path.parent().unwrap_or(path))
        .and_then(|()| WholeFile::write(path, unescape_bytes(text)))
        .map_err(|error| WorkError::File(path.to_owned(), error))
}

/// Writes a design or an answer. An unreadable file couldn't be compared with the new text, so it becomes a backup.
pub(super) fn replace(path: &Path, text: &str) -> Result<(), WorkError> {
    match read(path) {
        Ok(old) if old == text => Ok(()),
        Ok(_) => write(path, text),
        Err(_) => write_with_backup(path, text),
    }
}

/// Writes a file, and keeps any file in its place as a backup, unless that is empty or already has a copy.
pub(super) fn write_with_backup(path: &Path, text: &str) -> Result<(), WorkError> {
    let is_safe = |old: String| old.is_empty() || find_copy(path, &old).is_some();
    match path.exists() && !read_exact(path).is_ok_and(is_safe) {
        true => Ok(replace_with_backup(path, unescape_bytes(text)).map(drop)?),
        false => write(path, text),
    }
}

/// Returns the backup or imported copy of `path` that has this text.
fn find_copy(path: &Path, text: &str) -> Option<PathBuf> {
    let start = format!("{}.", path.file_name()?.to_str()?);
    let is_copy = |name: &String| {
        let number = name.strip_prefix(&start).unwrap_or_default();
        let number = number.trim_start_matches(IMPORTED_MARK);
        number.parse::<u32>().is_ok()
    };
    let copies = names(path.parent()?).filter(is_copy);
    let copies = copies.map(|it| path.with_file_name(it));
    copies.filter(|it| has_text(it, text)).min()
}

/// Returns the copy of `path` that has this text. If there is none, it writes one, with `mark` before its number.
pub(super) fn keep_copy(path: &Path, text: &str, mark: &str) -> Result<PathBuf, WorkError> {
    if let Some(copy) = find_copy(path, text) {
        return Ok(copy);
    }
    let copy = unused(|number| path.with_added_extension(format!("{mark}{number}")));
    write(&copy, text)?;
    Ok(copy)
}

/// Returns the names in a folder, which may be missing.
pub(super) fn names(folder: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|it| it.file_name().to_string_lossy().into_owned())
}

/// Returns the first of the numbered paths that doesn't exist.
pub(super) fn unused(numbered: impl Fn(u32) -> PathBuf) -> PathBuf {
    let path = (1..).map(numbered).find(|it| !it.exists());
    path.expect("some number must be unused")
}

/// Returns the folder for what a reset removes.
pub(super) fn backups_folder(database: &Path) -> PathBuf {
    database.with_file_name("backups")
}
