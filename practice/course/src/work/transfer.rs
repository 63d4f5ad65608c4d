//! Exports, imports and resets everything that the learner has on this computer.

use std::path::PathBuf;

use kvorum_quiz::store::{Imported, ParsedExport};
use kvorum_quiz::work::{
    ExportedWork, ImportedWork, LosingVersion, LossReason, PlannedReset, SETTINGS_KEY,
    VERSIONS_PREFIX, WorkItems, WorkKey, export_work, item_text, merge_log, merge_work,
    removed_versions_row, summarize, update_rows, validate_item,
};
use serde_json::json;

use super::left_out::{NEVER_HERE_KEY, never_here};
use super::{FoundWork, LearnerWork, WorkError, code_versions, exercises, files};
use crate::reset::reset_changes;

/// An export of everything on this computer.
#[derive(Debug)]
pub struct WorkExport {
    /// The file, and what it has and lacks.
    pub file: ExportedWork,
    /// The names of the learner's things that an export can't have, such as a project.
    pub left_out: Vec<String>,
    /// Whether a folder of exercises or hunts was found.
    pub has_exercises: bool,
    /// Whether the folder of interviews was found.
    pub has_interviews: bool,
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
    /// Returns the answers and all work, without writing anything. Pass the result to [`Self::record_export`].
    ///
    /// # Errors
    /// Returns [`WorkError`] if the database can't be read.
    pub fn export(&self) -> Result<WorkExport, WorkError> {
        let mut found = self.find("")?;
        let gaps = self.gaps(&found)?;
        let mut omitted = [gaps.omitted, found.omitted].concat();
        // The learner knows such an item by its file, and not by its key.
        for (key, path) in &found.files {
            if let Some(Err(problem)) = found.items.get(key).map(|it| validate_item(key, it)) {
                omitted.push(problem.replacen(key, &self.show(path), 1));
                found.items.remove(key);
            }
        }
        let mut file = export_work(self.record, &found.items, omitted, &[])?;
        // The folder also needs the unchanged versions, which may have come from an earlier release's database.
        for (row, versions) in &found.items {
            if code_versions::folder_for(row).is_some() && !file.versions.contains_key(row) {
                file.versions.insert(row.clone(), versions.clone());
            }
        }
        Ok(WorkExport {
            file,
            left_out: gaps.left_out,
            has_exercises: found.items.contains_key(SETTINGS_KEY),
            has_interviews: self.interviews_folder().is_dir(),
        })
    }

    /// Remembers which versions of the drafts were exported. If that fails, as it does for a read-only database, a later
    /// import only keeps two versions where one would do.
    pub fn record_export(&self, export: &WorkExport) {
        let versions = &export.file.versions;
        if !versions.is_empty() {
            drop(update_rows(self.record, || {
                self.write_files(&FoundWork::default(), versions.clone())
            }));
        }
    }

    /// Adds imported answers and then imported work. Returns the former's counts, and sentences about the latter.
    ///
    /// # Errors
    /// Returns [`WorkError`] if a write fails. Repeating the import then adds the rest.
    pub fn import(
        &self,
        answers: &ParsedExport,
        work: &ImportedWork,
    ) -> Result<(Imported, Vec<String>), WorkError> {
        let missing_before = self.missing_work(&self.find("")?)?;
        let (imported, designs) = merge_log(self.record, answers)?;
        let work = work.without(exercises::is_starter);
        let mut notes = Vec::new();
        update_rows(self.record, || {
            let found = self.find("")?;
            let mut merge = merge_work(&found.items, &work, designs);
            let copies = self.write_copies(&found, &mut merge.losers)?;
            let (changes, told) = merge.finish();
            notes = [told, copies].concat();
            notes.extend(self.describe_code(&changes));
            self.write_files(&found, changes)
        })?;
        update_rows(self.record, || {
            let found = self.find("")?;
            let mut missing = self.missing_work(&found)?;
            let known = never_here(&found);
            missing.retain(|it| known.contains(it) || !missing_before.contains(it));
            let row = (missing != known).then(|| (NEVER_HERE_KEY.to_owned(), json!(missing)));
            Ok::<_, WorkError>(row.into_iter().collect())
        })?;
        Ok((imported, notes))
    }

    /// Writes each losing version of a file next to it, and returns sentences that name them. A conflict also stays in
    /// `losers`, because it may be work that no other file continues, and the next export should have it.
    fn write_copies(
        &self,
        found: &FoundWork,
        losers: &mut Vec<LosingVersion>,
    ) -> Result<Vec<String>, WorkError> {
        let mut notes = Vec::new();
        for loser in std::mem::take(losers) {
            let Some((path, text)) = found.files.get(&loser.key).zip(item_text(&loser.value))
            else {
                losers.push(loser);
                continue;
            };
            let (mark, what) = match loser.reason {
                LossReason::Replaced => ("", "has the imported text, and your previous one"),
                LossReason::Older => (
                    files::IMPORTED_MARK,
                    "is unchanged, and the older, imported text",
                ),
                LossReason::Conflict => (
                    files::IMPORTED_MARK,
                    "is unchanged, and the different, imported text",
                ),
            };
            let copy = files::keep_copy(path, text, mark)?;
            let (path, copy) = (self.show(path), self.show(&copy));
            notes.push(format!("{path} {what} is in {copy}."));
            losers.extend((loser.reason == LossReason::Conflict).then_some(loser));
        }
        if !notes.is_empty() {
            notes.push("To use such a text, copy its file over the one in use.".to_owned());
        }
        Ok(notes)
    }

    /// Says where `changes` put code, if they have any.
    fn describe_code(&self, changes: &WorkItems) -> Option<String> {
        let mut kinds = changes.keys().filter_map(|it| WorkKey::parse(it));
        let has_code = kinds.any(|it| matches!(it, WorkKey::Code(_) | WorkKey::Module(_)));
        let folder = self.folder.display();
        has_code.then(|| format!("To continue with the code, run Kvorum in {folder}."))
    }

    /// Writes a backup, and then resets one lesson or the whole course.
    ///
    /// # Errors
    /// Returns [`WorkError`] if a write fails. Nothing changes until the backup is written, and no file is deleted.
    pub fn reset(&self, lesson: Option<u8>, now_ms: i64) -> Result<WorkReset, WorkError> {
        let backups = files::backups_folder(self.database);
        let planned = PlannedReset::new(self.record, lesson, now_ms)?;
        let mut reset = WorkReset {
            answers: planned.answers,
            removed: None,
            has_code: false,
            backup: files::unused(|it| backups.join(format!("before-reset-{it}.jsonl"))),
        };
        let done = update_rows(self.record, || {
            let mut found = self.find("")?;
            let backup = export_work(self.record, &found.items, Vec::new(), &planned.resets)?;
            files::write(&reset.backup, &backup.text)?;
            found.items.extend(backup.versions.clone());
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
            changes.extend(removed_versions_row(
                &found.items,
                &changes,
                &planned.resets,
            ));
            self.write_files(&found, backup.versions.into_iter().chain(changes).collect())
        });
        match done.and_then(|()| Ok(planned.apply(self.record)?)) {
            Ok(()) => Ok(reset),
            Err(error) if reset.backup.exists() => {
                Err(WorkError::Reset(error.into(), reset.backup))
            }
            Err(error) => Err(error),
        }
    }
}
