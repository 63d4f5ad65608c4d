//! Remembers where the learner stopped in each unit.
//!
//! A place isn't progress, and the browser keeps its own. So the places are in a file beside the progress database,
//! and a file that can't be read or written only makes a unit start from its first step.

use std::path::PathBuf;

use kvorum::live::read_text;
use kvorum_quiz::internal::path::{PathProgress, Unit, find_unit};
use kvorum_quiz::{Clock as _, Record, SystemClock};
use serde::{Deserialize, Serialize};

use crate::files::write_file;

/// This follows the name of the progress database.
const FILE_SUFFIX: &str = ".bookmarks.json";
const FILE_BYTES_MAX: usize = 1 << 16;

/// The learner's place in a unit.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Bookmark {
    unit: String,
    /// The index of the current step. The follow-up comes after the last one.
    pub(super) step: usize,
    /// The challenges for which the learner chose Teach me.
    pub(super) taught: Vec<String>,
    /// The inserted questions that they have answered.
    pub(super) answered: Vec<String>,
    /// When it was saved, in milliseconds since the Unix epoch. A later reset of the lesson removes it.
    at_ms: i64,
}

impl Bookmark {
    pub(super) fn at_start(unit: &Unit) -> Self {
        Self {
            unit: unit.id.clone(),
            ..Self::default()
        }
    }
}

/// The places in the units that aren't done. The latest is last.
#[derive(Debug)]
pub(super) struct Bookmarks {
    file: PathBuf,
    places: Vec<Bookmark>,
}

impl Bookmarks {
    pub(super) fn load(record: &Record, progress: &PathProgress) -> Self {
        let mut name = record.path().as_os_str().to_owned();
        name.push(FILE_SUFFIX);
        let file = PathBuf::from(name);
        let text = read_text(&file, FILE_BYTES_MAX).unwrap_or_default();
        let mut places: Vec<Bookmark> = serde_json::from_str(&text).unwrap_or_default();
        let resets = record.resets().unwrap_or_default();
        let is_current = |place: &Bookmark, unit: &Unit| {
            let mut resets = resets.iter();
            let is_reset = resets.any(|it| it.lesson == unit.lesson && it.at_ms >= place.at_ms);
            !is_reset && !progress.is_done(unit) && place.step <= unit.steps.len()
        };
        // A learner who has deleted the database wants to start over.
        let has_database = record.path().exists();
        places.retain(|place| {
            has_database && find_unit(&place.unit).is_some_and(|unit| is_current(place, unit))
        });
        Self { file, places }
    }

    pub(super) fn find(&self, unit: &Unit) -> Option<&Bookmark> {
        self.places.iter().find(|place| place.unit == unit.id)
    }

    /// Returns the unfinished unit that the learner played last.
    pub(super) fn latest_unit(&self) -> Option<&'static Unit> {
        find_unit(&self.places.last()?.unit)
    }

    pub(super) fn save(&mut self, place: &Bookmark) {
        self.places.retain(|other| other.unit != place.unit);
        self.places.push(Bookmark {
            at_ms: SystemClock.now_ms(),
            ..place.clone()
        });
        if let Ok(text) = serde_json::to_string(&self.places) {
            drop(write_file(&self.file, &text));
        }
    }
}
