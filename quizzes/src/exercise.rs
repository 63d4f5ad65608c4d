//! Connects the coding exercises to the study plan and the scheduler. The caller supplies the list of exercises,
//! because this crate doesn't contain them.

use serde::{Deserialize, Serialize};

use crate::choose::ExerciseCall;
use crate::plan::Offer;
use crate::store::{AttemptFilter, AttemptKind, RecordError, StudyStore};

/// The start of a bug hunt's item id. The progress database stores a hunt as an exercise.
const HUNT_ITEM_PREFIX: &str = "hunt-";
pub(crate) const HUNT_COMMAND: &str = "kvorum hunt start";
/// The start of a project stage's item id. The progress database stores a stage as an exercise too.
const PROJECT_ITEM_PREFIX: &str = "project-";
pub(crate) const PROJECT_COMMAND: &str = "kvorum project show";
/// The numbers of the timed coding rounds, in the order in which they get sittings.
const TIMED_ROUNDS: [&str; 3] = ["4.7", "1.4", "9.8"];

/// Returns the item id under which the progress database stores a stage of the project.
#[must_use]
pub fn project_stage_item_id(stage: u8) -> String {
    format!("{PROJECT_ITEM_PREFIX}{stage}")
}

/// What the study plan and the scheduler need to know about an exercise, a bug hunt or a project stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExerciseOutline {
    /// The exercise's item id in the progress database.
    pub id: String,
    /// The exercise's number, such as `3.1`.
    pub number: String,
    /// The exercise's title.
    pub title: String,
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// The difficulty, from 1 to 5.
    pub difficulty: u8,
    /// The typical time to solve the exercise, in minutes.
    pub minutes: u32,
    /// The concepts that the exercise practices.
    pub concepts: Vec<String>,
    /// The ids of the exercises to pass first.
    pub builds_on: Vec<String>,
    /// Whether the exercise belongs to the coding round, which is an optional part of the plan.
    #[serde(default)]
    pub is_coding_round: bool,
}

impl ExerciseOutline {
    /// Returns whether this is a stage of the project, which the plan includes only on request.
    #[must_use]
    pub fn is_project_stage(&self) -> bool {
        self.id.starts_with(PROJECT_ITEM_PREFIX)
    }

    /// Returns the command that starts or continues the exercise.
    #[must_use]
    pub fn command(&self) -> String {
        match self.id.starts_with(HUNT_ITEM_PREFIX) {
            true => format!("{HUNT_COMMAND} {}", self.number),
            false if self.is_project_stage() => format!("{PROJECT_COMMAND} {}", self.number),
            false => format!("kvorum exercise watch {}", self.number),
        }
    }
}

/// Returns the unfinished exercises whose prerequisites are met, for the study plan. Started exercises come first, and
/// the rest are sorted by difficulty.
///
/// With `has_coding_round`, that whole track comes before the other exercises, in the order of `exercises`, which must
/// list a prerequisite before the exercise that builds on it. Its timed rounds lead, and stay after a pass, so that the
/// plan can count its sittings. Without it, an exercise of the track is included only if it is started, or if an
/// exercise outside the track builds on it.
pub fn available_exercises(
    exercises: &[ExerciseOutline],
    has_coding_round: bool,
    is_passed: impl Fn(&str) -> bool,
    is_begun: impl Fn(&str) -> bool,
) -> Vec<Offer> {
    let is_on_track = |exercise: &ExerciseOutline| has_coding_round && exercise.is_coding_round;
    let round_position = |exercise: &ExerciseOutline| {
        let position = TIMED_ROUNDS.iter().position(|it| *it == exercise.number);
        position.filter(|_| is_on_track(exercise))
    };
    let is_needed = |id: &String| {
        let mut others = exercises.iter().filter(|other| !other.is_coding_round);
        others.any(|other| other.builds_on.contains(id))
    };
    let is_open = |exercise: &&ExerciseOutline| {
        let id = &exercise.id;
        let is_wanted = !exercise.is_coding_round || is_begun(id) || is_needed(id);
        let is_ready = exercise.builds_on.iter().all(|id| is_passed(id));
        round_position(exercise).is_some()
            || !is_passed(id) && (is_on_track(exercise) || is_wanted && is_ready)
    };
    let mut open: Vec<&ExerciseOutline> = exercises.iter().filter(is_open).collect();
    open.sort_by_key(|exercise| {
        let rank = (!exercise.is_project_stage(), exercise.difficulty);
        // The track has no rank, so it sorts first and keeps its order.
        (
            round_position(exercise).unwrap_or(usize::MAX),
            !is_begun(&exercise.id),
            (!is_on_track(exercise)).then_some(rank),
        )
    });
    let offers = open.into_iter().map(|exercise| Offer {
        item: exercise.id.clone(),
        lesson: exercise.lesson,
        name: format!("{}, {}", exercise.number, exercise.title),
        minutes: exercise.minutes,
        is_begun: is_begun(&exercise.id),
        is_coding_round: is_on_track(exercise),
        is_timed_round: round_position(exercise).is_some(),
        command: exercise.command(),
    });
    offers.collect()
}

/// Returns the topics that the quiz should ask about more often. They come from the exercises whose latest check failed
/// or used hints.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn priority_topics(
    store: &dyn StudyStore,
    exercises: &[ExerciseOutline],
) -> Result<Vec<ExerciseCall>, RecordError> {
    let checks = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Exercise),
        ..AttemptFilter::default()
    })?;
    let needs_more = |exercise: &&ExerciseOutline| {
        let mut latest_first = checks.iter().rev().map(|check| &check.attempt);
        let latest = latest_first.find(|check| check.item == exercise.id);
        latest.is_some_and(|check| !check.right || check.hints > 0)
    };
    let calls = exercises
        .iter()
        .filter(needs_more)
        .map(|exercise| ExerciseCall {
            lesson: exercise.lesson,
            concepts: exercise.concepts.clone(),
            why: format!(
                "related to {} {}, which you found hard",
                if exercise.is_project_stage() {
                    "project stage"
                } else {
                    "exercise"
                },
                exercise.number
            ),
        });
    Ok(calls.collect())
}
