//! The folder with the learner's design files, and a record of the challenges that were started there.

use std::path::{Path, PathBuf};

use kvorum::live::read_text;
use kvorum_challenges::internal::find_outline;
use serde::{Deserialize, Serialize};

use crate::exit::Stop;
use crate::files::{unwritable_file_error, write_file};

const FOLDER: &str = "kvorum-challenges";
const STARTED_FILE: &str = ".started.json";
/// The maximum size of a file in the folder, in bytes.
const FILE_BYTES_MAX: usize = 1 << 20;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StartedChallenge {
    pub(super) id: String,
    pub(super) round: u32,
    /// The number of hints that the learner has seen.
    pub(super) hints: u32,
    /// The time of the start or of the last check, in milliseconds since the Unix epoch.
    pub(super) since_ms: i64,
}

/// Returns the started challenges, with the latest one last. The file only saves typing, so a damaged one is empty.
fn read_started() -> Vec<StartedChallenge> {
    let text = read_text(&Path::new(FOLDER).join(STARTED_FILE), FILE_BYTES_MAX).ok();
    text.and_then(|it| serde_json::from_str(&it).ok())
        .unwrap_or_default()
}

impl StartedChallenge {
    /// Finds a started challenge by its ID, or the latest one.
    pub(super) fn find(id: Option<&str>) -> Result<Self, Stop> {
        id.map(find_outline).transpose().map_err(Stop::Usage)?;
        let mut started = read_started().into_iter();
        let found = started.rfind(|it| id.is_none_or(|id| it.id == id));
        found.ok_or_else(|| {
            Stop::Usage(match id {
                Some(id) => format!("you haven't started this challenge in this folder; run `kvorum challenge start {id}`"),
                None => "you haven't started a challenge in this folder; run `kvorum challenge start`".to_owned(),
            })
        })
    }

    /// Makes this the latest challenge, and creates the folder if necessary.
    pub(super) fn save(&self) -> Result<(), Stop> {
        let folder = Path::new(FOLDER);
        std::fs::create_dir_all(folder).map_err(|error| unwritable_file_error(folder, &error))?;
        let mut started = read_started();
        started.retain(|it| it.id != self.id);
        started.push(self.clone());
        let text = serde_json::json!(started).to_string();
        write_file(&folder.join(STARTED_FILE), &text)
    }

    pub(super) fn path(&self) -> PathBuf {
        Path::new(FOLDER).join(match self.round {
            0 => format!("{}.toml", self.id),
            round => format!("{}-review-{round}.toml", self.id),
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
