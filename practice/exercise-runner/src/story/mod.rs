//! Replays: a fixed story runs on a simulated cluster, with the learner's code as one or more of its parts.
//!
//! ```text
//!   stories.toml --> run.rs: one script line at a time --> each exercise's part --> the learner's code
//!                       '--> each step's caption, and its calls from calls.rs
//! ```
//!
//! One run misses most bugs, so each part's checks run first, and `verdict.rs` reports them. A replay records no attempt.

mod calls;
mod run;
mod verdict;

use std::sync::LazyLock;

use serde::Deserialize;

pub(crate) use self::calls::CallLog;
pub use self::calls::{ShownCall, StepCalls};
pub use self::run::{LineObserver, Replay, ReplayStep, ReplayStepKind, StoryPart};
pub use self::verdict::{FailedPartCheck, ReplayChecks};
use crate::catalogue::Exercise;
use crate::store_track;

/// The ID of the story that runs several parts together.
pub const WHOLE_STORE: &str = "store";

/// A script with captions. `stories.toml` explains the fields.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Story {
    /// The exercise's ID, or [`WHOLE_STORE`].
    pub id: String,
    /// The title of its challenge.
    pub title: String,
    /// The name of the store's part that the exercise builds.
    #[serde(default)]
    pub part: String,
    /// The names of the parts that the picture shows.
    pub parts: Vec<String>,
    /// The key that the picture follows.
    pub key: String,
    lens: String,
    cluster: String,
    #[serde(rename = "step")]
    steps: Vec<StoryStep>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoryStep {
    script: String,
    caption: String,
    lens: Option<String>,
    reads: Option<String>,
    otherwise: Option<String>,
    #[serde(default)]
    is_fault: bool,
    node: Option<String>,
    badge: Option<String>,
    client: Option<String>,
    about: Option<String>,
    #[serde(default)]
    calls: Vec<String>,
    measure: Option<Measure>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Measure {
    Searches,
    Moves,
}

static STORIES: LazyLock<Vec<Story>> = LazyLock::new(|| {
    #[derive(Deserialize)]
    #[serde(deny_unknown_fields)]
    struct File {
        story: Vec<Story>,
    }
    let file: File = toml::from_str(kvorum_data_files::text(
        "practice/exercise-runner/stories.toml",
    ))
    .expect("stories.toml must be valid");
    file.story
});

impl Story {
    /// Returns an exercise's story, if its code can be a part of the store.
    #[must_use]
    pub fn for_exercise(exercise: &Exercise) -> Option<&'static Self> {
        STORIES.iter().find(|it| it.id == exercise.card.id)
    }

    /// Returns the name of the lens for a line of the script, counted from 1, and the key that its `load` reads.
    #[must_use]
    pub fn view_of_line(&self, line: usize) -> (&str, Option<&str>) {
        // The first line starts the cluster.
        let mut last_line = 1;
        let step = self.steps.iter().find(|it| {
            last_line += it.script.lines().count();
            line <= last_line
        });
        let lens = step.and_then(|it| it.lens.as_ref()).unwrap_or(&self.lens);
        (lens, step.and_then(|it| it.reads.as_deref()))
    }

    /// Returns the story that runs several parts together.
    #[must_use]
    pub fn whole_store() -> &'static Self {
        let found = STORIES.iter().find(|it| it.id == WHOLE_STORE);
        found.expect("stories.toml must have the whole store")
    }

    /// Returns each exercise that has a story, with that story, in the order of the track.
    pub fn with_exercises() -> impl Iterator<Item = (&'static Exercise, &'static Self)> {
        store_track()
            .into_iter()
            .filter_map(|it| Some((it, Self::for_exercise(it)?)))
    }
}
