//! The folder with the learner's design files, and a record of the challenges that were started there.

use std::path::{Path, PathBuf};

use kvorum::live::read_text;
use kvorum_challenges::{PendingQuestion, find_outline};
use kvorum_course::work::{CHALLENGES_FOLDER as FOLDER, REVIEW_MARK, STARTED_FILE};
use kvorum_quiz::challenges::current_id;
use kvorum_quiz::{Clock as _, SystemClock};
use serde::{Deserialize, Serialize};

use crate::exit::Stop;
use crate::files::{unwritable_file_error, write_file};

/// The maximum size of a file in the folder, in bytes.
const FILE_BYTES_MAX: usize = 1 << 20;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StartedChallenge {
    /// The ID in the file's name. In an older folder, it can be that of a replaced challenge.
    pub(super) id: String,
    pub(super) round: u32,
    /// The number of hints that the learner has seen.
    pub(super) hints: u32,
    /// The time of the start or of the last check, in milliseconds since the Unix epoch.
    pub(super) since_ms: i64,
    #[serde(default)]
    pub(super) has_seen_solution: bool,
    /// Whether the learner has picked a wrong option or searched the parts, which counts as a hint.
    #[serde(default)]
    pub(super) has_picked: bool,
    /// The question that the next answer replies to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) pending: Option<PendingQuestion>,
    /// The idea that the learner typed before the options.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) idea: Option<String>,
    /// The design that the latest answer wrote, unless it includes edits by hand.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) written: Option<String>,
    #[serde(skip)]
    folder: PathBuf,
}

/// Returns the current folder if the learner has entered the challenges' folder, and otherwise the one below it.
fn usual_folder() -> &'static Path {
    let is_inside = std::env::current_dir().is_ok_and(|it| it.ends_with(FOLDER));
    // An earlier release created a second folder inside the first, which may have the learner's work.
    let has_nested = Path::new(FOLDER).join(STARTED_FILE).exists();
    Path::new(if is_inside && !has_nested { "" } else { FOLDER })
}

/// Returns the started challenges, with the latest one last. The file only saves typing, so a damaged one is empty.
fn read_started(folder: &Path) -> Vec<StartedChallenge> {
    let text = read_text(&folder.join(STARTED_FILE), FILE_BYTES_MAX).ok();
    let mut started: Vec<StartedChallenge> = text
        .and_then(|it| serde_json::from_str(&it).ok())
        .unwrap_or_default();
    started
        .iter_mut()
        .for_each(|it| it.folder = folder.to_owned());
    started
}

/// Returns whether an argument is a file's path, and not a challenge's name.
pub(super) fn is_path(name: &str) -> bool {
    name.contains(['.', '/', '\\'])
}

impl StartedChallenge {
    /// Starts a round, or resumes it with the hints that the learner has seen.
    pub(super) fn begin(id: &str, round: u32) -> Self {
        Self {
            since_ms: SystemClock.now_ms(),
            ..Self::in_folder(usual_folder(), id, round)
        }
    }

    pub(super) fn forget_help(&mut self) {
        (self.hints, self.has_seen_solution, self.has_picked) = (0, false, false);
        self.idea = None;
    }

    fn in_folder(folder: &Path, id: &str, round: u32) -> Self {
        let known = read_started(folder)
            .into_iter()
            .find(|it| it.id == id && it.round == round);
        known.unwrap_or_else(|| Self {
            id: id.to_owned(),
            round,
            hints: 0,
            has_seen_solution: false,
            has_picked: false,
            pending: None,
            idea: None,
            written: None,
            since_ms: SystemClock.now_ms(),
            folder: folder.to_owned(),
        })
    }

    /// Finds a started challenge by its ID or its file, or else the latest one.
    pub(super) fn find(name: Option<&str>) -> Result<Self, Stop> {
        if let Some(path) = name.filter(|it| is_path(it)) {
            return Self::from_path(Path::new(path));
        }
        let id = name
            .map(find_outline)
            .transpose()
            .map_err(Stop::Usage)?
            .map(|it| it.id.as_str());
        let mut started = read_started(usual_folder()).into_iter();
        let found = started.rfind(|it| id.is_none_or(|id| current_id(&it.id) == id));
        found.ok_or_else(|| {
            Stop::Usage(match id {
                Some(id) => format!("you haven't started this challenge in this folder; run `kvorum challenge start {id}`"),
                None => "you haven't started a challenge in this folder; run `kvorum challenge start`".to_owned(),
            })
        })
    }

    fn from_path(path: &Path) -> Result<Self, Stop> {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        let (id, round) = stem.split_once(REVIEW_MARK).unwrap_or((&stem, "0"));
        let started = Self::in_folder(
            path.parent().unwrap_or(path),
            id,
            round.parse().unwrap_or(0),
        );
        if find_outline(id).is_err() || started.path() != path {
            return Err(Stop::Usage(format!(
                "{}: a challenge's file has its name, as in power-failure.toml; to run any other design, use `kvorum design`",
                path.display()
            )));
        }
        started.read_design()?;
        Ok(started)
    }

    /// Makes this the latest challenge, and creates the folder if necessary.
    pub(super) fn save(&self) -> Result<(), Stop> {
        let folder = &self.folder;
        std::fs::create_dir_all(folder).map_err(|error| unwritable_file_error(folder, &error))?;
        let mut started = read_started(folder);
        started.retain(|it| it.id != self.id);
        started.push(self.clone());
        let text = serde_json::json!(started).to_string();
        write_file(&folder.join(STARTED_FILE), &text)
    }

    pub(super) fn path(&self) -> PathBuf {
        self.folder.join(match self.round {
            0 => format!("{}.toml", self.id),
            round => format!("{}{REVIEW_MARK}{round}.toml", self.id),
        })
    }

    pub(super) fn read_design(&self) -> Result<String, Stop> {
        let path = self.path();
        read_text(&path, FILE_BYTES_MAX).map_err(|error| {
            Stop::Usage(format!(
                "{}: {error}; run `kvorum challenge start {}` to create it if it is missing",
                path.display(),
                self.id
            ))
        })
    }
}
