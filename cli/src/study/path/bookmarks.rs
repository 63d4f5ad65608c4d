//! Remembers where the learner stopped in each unit.
//!
//! A place is an item of the learner's work, which the pages of `kvorum learn` share. It isn't progress, so a place that
//! can't be read or written only makes a unit start from its first step.

use std::path::PathBuf;

use kvorum::live::read_text;
use kvorum_course::moved_steps;
use kvorum_quiz::path::{PathProgress, Unit, UnitStep, find_unit};
use kvorum_quiz::work::{PLACE_PREFIX, WorkItems, cleared_place, read_rows, update_rows};
use kvorum_quiz::{Clock as _, Record, RecordError, SystemClock};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::route::order_steps;

/// Earlier releases kept the places in a file, which has this after the name of the progress database.
const OLD_FILE_SUFFIX: &str = ".bookmarks.json";
const OLD_FILE_BYTES_MAX: usize = 1 << 16;
const CHALLENGE_ANCHOR: &str = "challenge-";

/// The learner's place in a unit.
#[derive(Clone, Debug, Default, Deserialize)]
pub(super) struct Bookmark {
    unit: String,
    /// The index of the current step. The follow-up comes after the last one.
    pub(super) step: usize,
    /// The challenges for which the learner chose Teach me.
    pub(super) taught: Vec<String>,
    /// The inserted questions that they have answered.
    pub(super) answered: Vec<String>,
    /// When it was saved, in milliseconds since the Unix epoch.
    at_ms: i64,
}

/// A place as it is stored. `book/modules/core/places.js` has the same type, and names steps by the same anchors.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct StoredPlace {
    anchor: String,
    taught: Vec<String>,
    answered: Vec<String>,
    at_ms: i64,
}

/// Returns the anchors of the unit's steps in the order to play them, and then that of its follow-up.
fn anchors(unit: &Unit, taught: &[String]) -> Vec<String> {
    let steps = order_steps(unit, taught)
        .into_iter()
        .map(|step| match step {
            UnitStep::Challenge { id, .. } => format!("{CHALLENGE_ANCHOR}{id}"),
            UnitStep::Section { id } | UnitStep::Card { id, .. } => id.clone(),
            UnitStep::Question { id } => format!("ask-{id}"),
            UnitStep::Puzzle { id } => format!("puzzle-{id}"),
            UnitStep::Summary => format!("summary-{}", unit.id),
        });
    steps.chain([format!("follow-up-{}", unit.id)]).collect()
}

impl Bookmark {
    pub(super) fn at_start(unit: &Unit) -> Self {
        Self {
            unit: unit.id.clone(),
            ..Self::default()
        }
    }

    fn from_row(key: &str, row: &Value) -> Option<Self> {
        let unit = find_unit(key.strip_prefix(PLACE_PREFIX)?)?;
        let place = StoredPlace::deserialize(row).ok()?;
        let taught = place
            .taught
            .iter()
            .filter_map(|it| it.strip_prefix(CHALLENGE_ANCHOR));
        let taught = Vec::from_iter(taught.map(str::to_owned));
        let anchors = anchors(unit, &taught);
        let find = |anchor: &str| anchors.iter().position(|it| it == anchor);
        // A step that has moved to another unit is still a place in that one.
        let moved = || find(moved_steps(&unit.page).get(place.anchor.as_str())?);
        Some(Self {
            unit: unit.id.clone(),
            step: find(&place.anchor).or_else(moved)?,
            taught,
            answered: place.answered,
            at_ms: place.at_ms,
        })
    }

    fn to_row(&self) -> Option<(String, Value)> {
        let anchors = anchors(find_unit(&self.unit)?, &self.taught);
        let taught = self
            .taught
            .iter()
            .map(|id| format!("{CHALLENGE_ANCHOR}{id}"));
        let place = StoredPlace {
            // An earlier release's file has the index of a step, and its unit may have fewer steps today.
            anchor: anchors.get(self.step).or(anchors.last())?.clone(),
            taught: taught.collect(),
            answered: self.answered.clone(),
            at_ms: self.at_ms,
        };
        Some((format!("{PLACE_PREFIX}{}", self.unit), json!(place)))
    }
}

/// The places in the units that aren't done. The latest is last.
#[derive(Debug)]
pub(super) struct Bookmarks {
    places: Vec<Bookmark>,
    /// The rows for the places in an earlier release's file, which the next save moves into the database.
    unmoved: WorkItems,
}

fn old_file(record: &Record) -> PathBuf {
    let mut name = record.path().as_os_str().to_owned();
    name.push(OLD_FILE_SUFFIX);
    name.into()
}

fn read_old_file(record: &Record) -> WorkItems {
    let text = read_text(&old_file(record), OLD_FILE_BYTES_MAX).unwrap_or_default();
    let places: Vec<Bookmark> = serde_json::from_str(&text).unwrap_or_default();
    let resets = record.resets().unwrap_or_default();
    let is_reset = |place: &Bookmark| {
        let lesson = find_unit(&place.unit).map(|it| it.lesson);
        resets
            .iter()
            .any(|it| Some(it.lesson) == lesson && it.at_ms >= place.at_ms)
    };
    // A learner who has deleted the database wants to start over.
    let current = places
        .iter()
        .filter(|it| record.path().exists() && !is_reset(it));
    current.filter_map(Bookmark::to_row).collect()
}

impl Bookmarks {
    pub(super) fn load(record: &Record, progress: &PathProgress) -> Self {
        let (rows, mut unmoved) = (
            read_rows(record, PLACE_PREFIX).unwrap_or_default(),
            read_old_file(record),
        );
        unmoved.retain(|key, _| !rows.contains_key(key));
        let places = rows.iter().chain(&unmoved);
        let mut places = Vec::from_iter(places.filter_map(|it| Bookmark::from_row(it.0, it.1)));
        places.retain(|it| find_unit(&it.unit).is_some_and(|unit| !progress.is_done(unit)));
        places.sort_by_key(|it| it.at_ms);
        Self { places, unmoved }
    }

    pub(super) fn find(&self, unit: &Unit) -> Option<&Bookmark> {
        self.places.iter().find(|place| place.unit == unit.id)
    }

    /// Returns the unfinished unit that the learner played last.
    pub(super) fn latest_unit(&self) -> Option<&'static Unit> {
        find_unit(&self.places.last()?.unit)
    }

    pub(super) fn save(&mut self, record: &Record, place: &Bookmark) {
        let place = Bookmark {
            at_ms: SystemClock.now_ms(),
            ..place.clone()
        };
        self.write(record, place.to_row());
        self.places.retain(|other| other.unit != place.unit);
        self.places.push(place);
    }

    /// Forgets the place in a finished unit, so that the browser opens it at its first step.
    pub(super) fn remove(&mut self, record: &Record, unit: &Unit) {
        self.write(record, Some(cleared_place(&unit.id, SystemClock.now_ms())));
        self.places.retain(|place| place.unit != unit.id);
    }

    fn write(&mut self, record: &Record, row: Option<(String, Value)>) {
        let rows = self.unmoved.clone().into_iter().chain(row).collect();
        if update_rows(record, || Ok::<_, RecordError>(rows)).is_ok() {
            self.unmoved.clear();
            drop(std::fs::remove_file(old_file(record)));
        }
    }
}
