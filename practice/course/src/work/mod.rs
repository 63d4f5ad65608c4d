//! The learner's work on this computer, which the terminal and `kvorum learn` share.
//!
//! An item is a row in the progress database, unless it has an ordinary file: a challenge that was started in the
//! terminal, an exercise's code and tests, or an interview. That file is then the current version, so an edit in any editor
//! shows everywhere.

mod challenges;
mod code_versions;
mod exercises;
mod files;
mod interviews;
mod left_out;
mod transfer;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

pub use challenges::{CHALLENGES_FOLDER, ChallengeDraft, REVIEW_MARK, STARTED_FILE, challenge_key};
use kvorum_quiz::work::{WorkItems, WorkKey, read_rows, update_rows, validate_item, version_of};
use kvorum_quiz::{Record, RecordError};
use serde_json::Value;
pub use transfer::{WorkExport, WorkReset};

use crate::exercise::ExerciseError;

/// The reason that work couldn't be read or saved.
#[derive(Debug, thiserror::Error)]
pub enum WorkError {
    /// The progress database failed.
    #[error(transparent)]
    Database(#[from] RecordError),
    /// An exercise folder can't be used.
    #[error(transparent)]
    Exercises(#[from] ExerciseError),
    /// A file can't be written.
    #[error("{0}: cannot be written: {1}; check the free space and the permissions, and try again")]
    File(PathBuf, std::io::Error),
    /// A reset failed after it wrote this backup.
    #[error("the reset didn't finish: {0}. Run it again, or undo it by importing {1}")]
    Reset(Box<WorkError>, PathBuf),
    /// The item can't be stored, for this reason.
    #[error("{0}")]
    Invalid(String),
}

/// The work of one progress database, as seen from one folder.
#[derive(Clone, Copy, Debug)]
pub struct LearnerWork<'a> {
    /// The open database.
    pub record: &'a Record,
    /// Its path as the learner gave it. Interviews and backups are next to it.
    pub database: &'a Path,
    /// The folder from which the folders of exercises, hunts and challenges are found.
    pub folder: &'a Path,
}

/// The items under one prefix.
#[derive(Debug, Default)]
struct FoundWork {
    prefix: String,
    items: WorkItems,
    /// The file of each item that has one.
    files: BTreeMap<String, PathBuf>,
    /// The reason for each file that couldn't be read.
    omitted: Vec<String>,
    /// The learner's files that are no items, such as notes.
    other_files: Vec<PathBuf>,
}

impl FoundWork {
    /// Returns whether any key that starts with `start` can be under the prefix.
    fn wants(&self, start: &str) -> bool {
        start.starts_with(&self.prefix) || self.prefix.starts_with(start)
    }

    /// Returns the text of an item's file, if it is wanted and exists.
    fn read_file(&mut self, key: &str, path: &Path) -> Option<String> {
        if !key.starts_with(&self.prefix) || !path.is_file() {
            return None;
        }
        let text = match WorkKey::parse(key) {
            Some(WorkKey::Challenge(_) | WorkKey::InterviewDraft(..)) => files::read(path),
            Some(_) => files::read_exact(path),
            None => {
                Err("its name can have only letters, digits, hyphens and underscores".to_owned())
            }
        };
        match &text {
            Ok(_) => drop(self.files.insert(key.to_owned(), path.to_owned())),
            Err(problem) => self.omitted.push(format!("{}: {problem}", path.display())),
        }
        text.ok()
    }
}

impl LearnerWork<'_> {
    /// Returns the items whose keys start with `prefix`.
    ///
    /// # Errors
    /// Returns [`WorkError`] if the database can't be read.
    pub fn read(&self, prefix: &str) -> Result<WorkItems, WorkError> {
        Ok(self.find(prefix)?.items)
    }

    /// Writes an item if it still has the `expected` value, and otherwise returns the value that it has. Null stands for
    /// a missing item.
    ///
    /// # Errors
    /// Returns [`WorkError`] if the item is invalid or the write fails.
    pub fn swap(
        &self,
        key: &str,
        expected: &Value,
        value: &Value,
    ) -> Result<Option<Value>, WorkError> {
        if !value.is_null() || WorkKey::parse(key).is_none() {
            validate_item(key, value).map_err(WorkError::Invalid)?;
        }
        let mut conflict = None;
        update_rows(self.record, || {
            let found = self.find(key)?;
            let current = found.items.get(key).unwrap_or(&Value::Null);
            if version_of(current) == version_of(expected) {
                return self.write_files(&found, [(key.to_owned(), value.clone())].into());
            }
            conflict = Some(current.clone());
            Ok(WorkItems::new())
        })?;
        Ok(conflict)
    }

    fn find(&self, prefix: &str) -> Result<FoundWork, WorkError> {
        let mut found = FoundWork {
            prefix: prefix.to_owned(),
            items: read_rows(self.record, prefix)?,
            ..FoundWork::default()
        };
        if found.wants("challenge/") {
            challenges::read(self, &mut found)?;
        }
        if found.wants("exercise/") {
            exercises::read(self.folder, &mut found);
        }
        if found.wants("interview/") {
            interviews::read(self.database, &mut found);
        }
        Ok(found)
    }

    /// Applies the changes that belong in files, and returns the rows to write.
    fn write_files(&self, found: &FoundWork, changes: WorkItems) -> Result<WorkItems, WorkError> {
        let mut rows = WorkItems::new();
        let (versions, changes): (WorkItems, WorkItems) = changes
            .into_iter()
            .partition(|it| code_versions::folder_for(&it.0).is_some());
        // In this order, a journal or the settings create their folder before its other files are written.
        for (key, value) in changes.into_iter().rev() {
            let is_in_file = match WorkKey::parse(&key) {
                Some(WorkKey::Challenge(_)) => {
                    rows.extend([challenges::write(self, found, &key, &value)?]);
                    false
                }
                Some(WorkKey::Code(name)) => exercises::write_code(self.folder, name, &value)?,
                Some(WorkKey::Module(path)) => exercises::write_module(self.folder, path, &value)?,
                Some(WorkKey::Settings) => exercises::write_settings(self.folder, &value)?,
                Some(WorkKey::Journal(id)) => {
                    interviews::write_journal(self.database, id, &value)?;
                    true
                }
                Some(WorkKey::InterviewDraft(id, name)) => {
                    interviews::write_draft(self.database, id, name, &value)?
                }
                _ => false,
            };
            rows.insert(key, if is_in_file { Value::Null } else { value });
        }
        code_versions::write(self.folder, versions)?;
        Ok(rows)
    }
}
