//! A challenge's draft is a row. Once the terminal has given it a file, that file has its current text.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use kvorum_quiz::challenges::current_id;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::work::{WorkItems, conflict_copy, read_rows, update_rows};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{FoundWork, LearnerWork, WorkError, files};
use crate::exercise::rename_to_backup;

/// The name of the folder with the challenges' files.
pub const CHALLENGES_FOLDER: &str = "kvorum-challenges";
/// The file in that folder that lists the challenges that were started there.
pub const STARTED_FILE: &str = ".started.json";
/// What separates the challenge's ID from the round in the name of a review's file.
pub const REVIEW_MARK: &str = "-review-";
/// This prefix and a draft's key hold the path of its file. Neither a page nor an import can write such a row.
const FILE_PREFIX: &str = "file/";

/// A challenge in progress. The challenges page has the same type.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ChallengeDraft {
    /// The design that the learner started from. It is unknown for the file of an earlier release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opening: Option<String>,
    /// The learner's design.
    pub text: String,
    /// The number of hints that the learner has seen.
    pub hints: u32,
    /// Whether the learner has picked a wrong option or searched the parts, which counts as a hint.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub has_picked: bool,
    /// The design that last passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passed: Option<String>,
    /// The solution, once it has been shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub solution: Option<String>,
}

/// Returns the key of a challenge's draft.
#[must_use]
pub fn challenge_key(id: &str, round: u32) -> String {
    format!("challenge/{id}/{round}")
}

impl LearnerWork<'_> {
    /// Makes `path` the file of the draft under `key`, and applies `change`. Returns whether the draft had other work,
    /// which is now a copy.
    ///
    /// # Errors
    /// Returns [`WorkError`] if the file can't be read, or the database can't be written.
    pub fn attach_challenge(
        &self,
        key: &str,
        path: &Path,
        change: impl FnOnce(&mut ChallengeDraft),
    ) -> Result<bool, WorkError> {
        let mut is_copied = false;
        update_rows(self.record, || {
            let stored = self.read(key)?.remove(key).unwrap_or_default();
            let mut draft = ChallengeDraft::deserialize(&stored).unwrap_or_default();
            draft.text = files::read(path).map_err(WorkError::Invalid)?;
            let kept = [&json!(draft.text), &stored["opening"], &stored["passed"]];
            is_copied = !kept.contains(&&stored["text"]);
            change(&mut draft);
            let path = self.folder.join(path);
            let mut rows =
                WorkItems::from([(key.to_owned(), json!(draft)), self.link(key, Some(&path))]);
            rows.extend(is_copied.then(|| conflict_copy(key, &stored)));
            Ok::<_, WorkError>(rows)
        })?;
        Ok(is_copied)
    }

    /// Returns whether `path` is, or was, the file of the draft under `key`.
    ///
    /// # Errors
    /// Returns [`WorkError`] if the database can't be read.
    pub fn is_attached(&self, key: &str, path: &Path) -> Result<bool, WorkError> {
        Ok(self.links()?.get(key) == Some(&absolute(&self.folder.join(path))))
    }

    /// Returns the row with a file's path. It is relative to the database if possible, so both can be copied together.
    fn link(&self, key: &str, path: Option<&PathBuf>) -> (String, Value) {
        let path = path.map(|it| absolute(it));
        let path = path
            .as_ref()
            .and_then(|it| it.strip_prefix(self.home()).unwrap_or(it).to_str());
        (format!("{FILE_PREFIX}{key}"), json!(path))
    }

    fn links(&self) -> Result<BTreeMap<String, PathBuf>, WorkError> {
        let rows = read_rows(self.record, FILE_PREFIX)?;
        let links = rows.iter().filter_map(|(link, path)| {
            Some((
                link.strip_prefix(FILE_PREFIX)?.to_owned(),
                self.home().join(path.as_str()?),
            ))
        });
        Ok(links.collect())
    }

    fn home(&self) -> PathBuf {
        absolute(self.database).with_file_name("")
    }
}

fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}

pub(super) fn read(work: &LearnerWork<'_>, found: &mut FoundWork) -> Result<(), WorkError> {
    for (key, path) in work.links()? {
        // If the learner has moved the folder, they are probably working in its new place.
        let moved = work
            .folder
            .join(CHALLENGES_FOLDER)
            .join(path.file_name().unwrap_or_default());
        let path = if path.exists() { path } else { moved };
        if let Some(text) = found.read_file(&key, &path) {
            let draft = found.items.entry(key).or_insert(json!({ "hints": 0 }));
            if let Value::Object(draft) = draft {
                draft.insert("text".to_owned(), text.into());
            }
        }
    }
    read_unattached(&work.folder.join(CHALLENGES_FOLDER), found);
    if work.folder.ends_with(CHALLENGES_FOLDER) {
        read_unattached(work.folder, found);
    }
    Ok(())
}

/// Adds the files that have no row, such as those of an earlier release.
fn read_unattached(folder: &Path, found: &mut FoundWork) {
    let started = files::read(&folder.join(STARTED_FILE)).unwrap_or_default();
    let started: Vec<Value> = serde_json::from_str(&started).unwrap_or_default();
    for name in files::names(folder) {
        let stem = name.strip_suffix(".toml").unwrap_or_default();
        let (id, round) = stem.split_once(REVIEW_MARK).unwrap_or((stem, "0"));
        let Ok(round) = round.parse() else { continue };
        let key = challenge_key(id, round);
        let path = folder.join(&name);
        if let Some(draft) = found.items.get(&key) {
            if files::read(&path).is_ok_and(|it| draft["text"] != it && draft["opening"] != it) {
                found.omitted.push(format!(
                    "{} differs from your latest draft; to use this file, run `kvorum challenge start {id}`",
                    path.display()
                ));
            }
        } else if challenge_outlines()
            .iter()
            .any(|it| it.id == current_id(id))
            && let Some(text) = found.read_file(&key, &path)
        {
            let own = started
                .iter()
                .find(|it| it["id"] == id && it["round"] == round);
            let hints = own.and_then(|it| it["hints"].as_u64()).unwrap_or(0);
            found
                .items
                .insert(key, json!({ "text": text, "hints": hints }));
        }
    }
}

/// Updates the draft's file if it has one, and returns the row with its path. That row outlasts a reset, so that undoing
/// the reset restores the file.
pub(super) fn write(
    work: &LearnerWork<'_>,
    found: &FoundWork,
    key: &str,
    draft: &Value,
) -> Result<(String, Value), WorkError> {
    let links = work.links()?;
    let path = found.files.get(key).or(links.get(key));
    let path = path.filter(|it| it.parent().is_some_and(Path::is_dir));
    if let Some(path) = path {
        let old = found.items.get(key).unwrap_or(&Value::Null);
        let starts_over = old["opening"] != draft["opening"]
            && ![&old["opening"], &draft["opening"], &draft["text"]].contains(&&old["text"]);
        match draft["text"].as_str() {
            Some(text) if starts_over => files::write_with_backup(path, text)?,
            Some(text) => files::replace(path, text)?,
            None if path.exists() => drop(rename_to_backup(path)?),
            None => {}
        }
    }
    Ok(work.link(key, path))
}
