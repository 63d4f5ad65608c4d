//! Finds the learner's work that an export doesn't have, so that it can say so.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use kvorum_quiz::exercise::project_stage_item_id;
use kvorum_quiz::interviews::logged_interviews;
use kvorum_quiz::work::{WorkKey, summarize_count};
use kvorum_quiz::{AttemptKind, StudyStore as _};
use serde::{Deserialize, Serialize};

use super::{FoundWork, LearnerWork, WorkError, files};
use crate::exercise::{self, WORKSHOP, Workshop};
use crate::hunt::{HUNTS, hunts};
use crate::interview::journal::FOLDER;

/// The row that lists the results that were imported without their files. This computer never had those.
pub(super) const NEVER_HERE_KEY: &str = "never-here";
const PROJECT: &str = "project";
/// The files that mark a folder as the learner's, and what that folder then is.
const FOLDER_MARKS: [(&str, &str); 2] = [
    ("kvorum-project.toml", PROJECT),
    ("scenario.toml", "scenario"),
];
/// The maximum number of files and folders to check for those marks.
const PATHS_SEARCHED_MAX: usize = 2_000;
/// The maximum number of other files to name.
const FILES_NAMED_MAX: usize = 20;

/// The work behind a result in the answer log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum LoggedWork {
    /// The code for the exercise or hunt with this ID.
    Code(String),
    /// The interview that began at this time.
    Interview(i64),
}

/// What an export lacks, besides the files that can't be read.
#[derive(Debug, Default)]
pub(super) struct Gaps {
    /// The reasons for which the export is incomplete.
    pub omitted: Vec<String>,
    /// The names of things that it can't have.
    pub left_out: Vec<String>,
}

impl LearnerWork<'_> {
    /// Returns the work that has a result which counts, but no file here.
    pub(super) fn missing_work(
        &self,
        found: &FoundWork,
    ) -> Result<BTreeSet<LoggedWork>, WorkError> {
        let checked = self.record.items(AttemptKind::Exercise)?.into_keys();
        let code = checked.filter(|id| {
            let keys = ["", ".java"].map(|it| format!("exercise/draft/{id}{it}"));
            (exercise::find(id).is_some() || hunts().iter().any(|it| it.item_id() == *id))
                && !keys.iter().any(|it| found.files.contains_key(it))
        });
        // An interview's results have its start time as their seed.
        let results = self.record.counted_attempts()?.into_iter();
        let counted = BTreeSet::from_iter(
            results
                .filter(|it| it.kind == AttemptKind::Mock)
                .map(|it| it.seed),
        );
        let journals = found.items.iter();
        let journals =
            journals.filter(|it| matches!(WorkKey::parse(it.0), Some(WorkKey::Journal(_))));
        let present = BTreeSet::from_iter(journals.filter_map(|it| it.1[0]["at_ms"].as_i64()));
        let interviews = logged_interviews(self.record)?
            .into_iter()
            .map(|it| it.begun_ms);
        let interviews =
            interviews.filter(|it| counted.contains(&it.unsigned_abs()) && !present.contains(it));
        Ok(code
            .map(LoggedWork::Code)
            .chain(interviews.map(LoggedWork::Interview))
            .collect())
    }

    /// Describes what isn't in `found`. A missing file makes an export incomplete if its whole folder is missing, because
    /// the learner is then probably in the wrong place. Otherwise, they have deleted it.
    pub(super) fn gaps(&self, found: &FoundWork) -> Result<Gaps, WorkError> {
        let never_here = never_here(found);
        let is_lost = |work: &LoggedWork| {
            !never_here.contains(work)
                && match work {
                    LoggedWork::Code(id) => {
                        let name = super::exercises::folder_of(id);
                        let workshop = Workshop::discover_named(name, self.folder, 0);
                        workshop.is_ok_and(|it| !it.root().is_dir())
                    }
                    LoggedWork::Interview(_) => !self.interviews_folder().is_dir(),
                }
        };
        let (lost, gone) = self.missing_work(found)?.into_iter().partition(is_lost);
        let mut gaps = Gaps::default();
        let (code, interviews) = describe(lost);
        gaps.omitted.extend(code.map(|it| {
            format!(
                "{it} isn't in this folder; run Kvorum in the folder that has {WORKSHOP} or {HUNTS}"
            )
        }));
        gaps.omitted.extend(interviews.map(|it| {
            format!("it lacks {it}, because the folder {FOLDER} isn't next to the progress database; copy it there")
        }));
        let (code, interviews) = describe(gone);
        let gone = code.into_iter().chain(interviews);
        gaps.left_out
            .extend(gone.map(|it| format!("{it}, which Kvorum can't find here")));
        let folders = self.own_folders();
        let has_results = self
            .record
            .items(AttemptKind::Exercise)?
            .contains_key(&project_stage_item_id(1));
        if has_results && !folders.iter().any(|it| it.0 == PROJECT) {
            gaps.left_out.push(format!("your {PROJECT}"));
        }
        let folders = folders.iter();
        gaps.left_out
            .extend(folders.map(|(noun, path)| format!("your {noun} in {}", self.show(path))));
        let mut others = found.other_files.iter();
        gaps.left_out.extend(
            others
                .by_ref()
                .take(FILES_NAMED_MAX)
                .map(|it| self.show(it)),
        );
        gaps.left_out
            .extend((others.len() > 0).then(|| summarize_count(others.len(), "other file")));
        Ok(gaps)
    }

    pub(super) fn interviews_folder(&self) -> PathBuf {
        self.database.with_file_name(FOLDER)
    }

    /// Returns a path relative to the current folder, if it is inside.
    pub(super) fn show(&self, path: &Path) -> String {
        let inside = path.strip_prefix(self.folder).ok();
        let inside = inside.filter(|it| !it.as_os_str().is_empty());
        inside.unwrap_or(path).display().to_string()
    }

    /// Returns the kind and the path of each project and scenario in the current folder, up to two levels down.
    fn own_folders(&self) -> Vec<(&'static str, PathBuf)> {
        let inside = |folder: &PathBuf| {
            let names = files::names(folder).filter(|it| !it.starts_with('.'));
            Vec::from_iter(names.take(PATHS_SEARCHED_MAX).map(|it| folder.join(it)))
        };
        let here = self.folder.to_owned();
        let first = inside(&here);
        let paths = first.iter().cloned().chain(first.iter().flat_map(inside));
        let paths = [here].into_iter().chain(paths).take(PATHS_SEARCHED_MAX);
        let mut named = Vec::from_iter(paths.filter_map(|path| {
            let (_, noun) = FOLDER_MARKS.iter().find(|it| path.join(it.0).is_file())?;
            Some((*noun, path))
        }));
        named.sort();
        named
    }
}

pub(super) fn never_here(found: &FoundWork) -> BTreeSet<LoggedWork> {
    let row = found.items.get(NEVER_HERE_KEY);
    row.and_then(|it| BTreeSet::deserialize(it).ok())
        .unwrap_or_default()
}

/// Returns phrases for the code and for the interviews in `missing`.
fn describe(missing: Vec<LoggedWork>) -> (Option<String>, Option<String>) {
    let (mut code, mut interviews) = (Vec::new(), 0);
    for work in missing {
        match work {
            LoggedWork::Code(id) => code.push(id),
            LoggedWork::Interview(_) => interviews += 1,
        }
    }
    (
        (!code.is_empty()).then(|| format!("your code for {}", code.join(", "))),
        (interviews > 0).then(|| summarize_count(interviews, "interview")),
    )
}
