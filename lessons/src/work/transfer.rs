//! Exports, imports and resets everything that the learner has on this computer.

use std::path::PathBuf;

use kvorum_quiz::AttemptKind;
use kvorum_quiz::internal::work::{
    SETTINGS_KEY, VERSIONS_PREFIX, WorkDocument, WorkKey, export_text, item_text, merge_work,
    reset_answers, summarize, update_rows,
};

use super::{FoundWork, LearnerWork, WorkError, files};
use crate::exercise::{self, WORKSHOP};
use crate::hunt::{HUNTS, hunts};
use crate::reset::reset_changes;

/// A complete export.
#[derive(Debug)]
pub struct WorkExport {
    /// The file's contents.
    pub text: String,
    /// The counts of the work in it, if it has any.
    pub summary: Option<String>,
    /// Whether a folder of exercises or hunts was found.
    pub has_exercises: bool,
    /// The reason for each piece of work that it lacks.
    pub omitted: Vec<String>,
}

/// The result of a reset.
#[derive(Debug)]
pub struct WorkReset {
    /// The number of answers that no longer count.
    pub answers: usize,
    /// The counts of the work that was removed, if any was.
    pub removed: Option<String>,
    /// Whether the lessons have code files, which a reset doesn't change.
    pub has_code: bool,
    /// The export that undoes the reset.
    pub backup: PathBuf,
}

impl LearnerWork<'_> {
    /// Returns the answers and all work, without writing anything.
    ///
    /// # Errors
    /// Returns [`WorkError`] if the database can't be read.
    pub fn export(&self) -> Result<WorkExport, WorkError> {
        let found = self.find("")?;
        let (text, invalid) = export_text(self.record, &found.items)?;
        Ok(WorkExport {
            text,
            has_exercises: found.items.contains_key(SETTINGS_KEY),
            summary: summarize(&found.items),
            omitted: [self.missing_code(&found)?, found.omitted, invalid].concat(),
        })
    }

    /// Names the exercises and hunts that were checked, but whose files are in some other folder.
    fn missing_code(&self, found: &FoundWork) -> Result<Vec<String>, WorkError> {
        let mut missing = Vec::from_iter(self.record.items(AttemptKind::Exercise)?.into_keys());
        missing.retain(|id| {
            let keys = ["", ".java"].map(|it| format!("exercise/draft/{id}{it}"));
            (exercise::find(id).is_some() || hunts().iter().any(|it| it.item_id() == *id))
                && !keys.iter().any(|it| found.files.contains_key(it))
        });
        Ok(Vec::from_iter((!missing.is_empty()).then(|| {
            format!(
                "your code for {} isn't in this folder; run Kvorum in the folder that has {WORKSHOP} or {HUNTS}",
                missing.join(", ")
            )
        })))
    }

    /// Adds imported work, and returns sentences that say what happened.
    ///
    /// # Errors
    /// Returns [`WorkError`] if a write fails. Repeating the import then adds the rest.
    pub fn import(&self, documents: &[WorkDocument]) -> Result<Vec<String>, WorkError> {
        let mut notes = Vec::new();
        update_rows(self.record, || {
            let found = self.find("")?;
            let merge = merge_work(&found.items, documents, &|it| found.files.contains_key(it));
            notes = merge.notes;
            let is_code = |key: &String| matches!(WorkKey::parse(key), Some(WorkKey::Code(_)));
            if merge.changes.keys().any(is_code) {
                let folder = self.folder.display();
                notes.push(format!(
                    "To continue with the code, run Kvorum in {folder}."
                ));
            }
            for (key, value) in &merge.conflicts {
                if let Some((path, text)) = found.files.get(key).zip(item_text(value)) {
                    let beside =
                        files::unused(|it| path.with_added_extension(format!("imported-{it}")));
                    files::write(&beside, text)?;
                    let shown = beside
                        .strip_prefix(self.folder)
                        .unwrap_or(&beside)
                        .display();
                    notes.push(format!(
                        "Your file is unchanged, and the imported one is {shown}."
                    ));
                }
            }
            self.write_files(&found, merge.changes)
        })?;
        Ok(notes)
    }

    /// Writes a backup, and then resets one lesson or the whole course.
    ///
    /// # Errors
    /// Returns [`WorkError`] if a write fails. Nothing changes until the backup is written, and no file is deleted.
    pub fn reset(&self, lesson: Option<u8>, now_ms: i64) -> Result<WorkReset, WorkError> {
        let backups = files::backups_folder(self.database);
        let mut reset = WorkReset {
            answers: 0,
            removed: None,
            has_code: false,
            backup: files::unused(|it| backups.join(format!("before-reset-{it}.jsonl"))),
        };
        let done = update_rows(self.record, || {
            let found = self.find("")?;
            files::write(&reset.backup, &export_text(self.record, &found.items)?.0)?;
            let mut changes = reset_changes(&found.items, lesson);
            reset.has_code = changes.keys().any(|it| it.starts_with("exercise/draft/"));
            changes.retain(|key, _| {
                match WorkKey::parse(key.trim_start_matches(VERSIONS_PREFIX)) {
                    Some(WorkKey::Code(_) | WorkKey::Settings) => false,
                    // The interviews' folder can also hold files that aren't Kvorum's.
                    Some(WorkKey::Journal(_)) => found.files.contains_key(key),
                    _ => true,
                }
            });
            reset.removed = summarize(found.items.iter().filter(|it| changes.contains_key(it.0)));
            self.write_files(&found, changes)
        });
        match done.and_then(|()| Ok(reset_answers(self.record, lesson, now_ms)?)) {
            Ok(answers) => Ok(WorkReset { answers, ..reset }),
            Err(error) if reset.backup.exists() => {
                Err(WorkError::Reset(error.into(), reset.backup))
            }
            Err(error) => Err(error),
        }
    }
}
