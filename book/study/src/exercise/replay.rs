//! Records a replay of the learner's code as scenes.

use std::collections::BTreeMap;

use kvorum_course::exercise::{Exercise, ExerciseError};
use kvorum_course::exercise::{FailedPartCheck, ReplayChecks, ReplayStep, Story, StoryPart};
use kvorum_labs::Declined;
use kvorum_quiz::learner::ItemState;
use kvorum_scene::{SceneLens, ScenePlay, ScenePlayer, ScriptStep};
use serde::Serialize;

use super::PageTask;
use crate::unknown;

#[derive(Serialize)]
pub(super) struct WritableParts {
    parts: Vec<WritablePart>,
}

/// A part of the store that the learner can write.
#[derive(Serialize)]
struct WritablePart {
    /// The part's name, as in the picture. The other fields belong to its exercise.
    name: &'static str,
    id: &'static str,
    number: &'static str,
    title: &'static str,
    is_passed: bool,
}

/// A story that has run with the learner's code.
#[derive(Serialize)]
pub struct CodeReplay {
    title: &'static str,
    key: &'static str,
    /// The names of the store's parts, and of those that are the learner's.
    parts: &'static [String],
    own_parts: Vec<&'static str>,
    script: String,
    replay: Vec<ReplayStep>,
    /// It has no steps if the cluster didn't start.
    scenes: ScenePlay,
    /// The first check that a part failed. The checks run before the story.
    failed_check: Option<ReplayCheckFailure>,
    /// Whether the checks have passed and the story went as expected.
    ends_well: bool,
    conclusion: String,
    remark: Option<String>,
    /// The report of the failure that stopped the run, if one did.
    headline: Option<String>,
    details: Vec<String>,
}

/// The report of a failed check.
#[derive(Serialize)]
struct ReplayCheckFailure {
    headline: String,
    /// The name of the check, unless the file didn't load.
    test: Option<String>,
    passed_count: usize,
    details: Vec<String>,
}

impl ReplayCheckFailure {
    fn new(FailedPartCheck { checked, .. }: &FailedPartCheck) -> Option<Self> {
        let failure = checked.failure.as_ref()?;
        Some(Self {
            headline: failure.headline(),
            test: checked.tests.last().map(|_| failure.test.clone()),
            passed_count: checked.tests.len().saturating_sub(1),
            details: failure.details(),
        })
    }
}

/// Returns a task's exercise and its story.
///
/// # Errors
/// Returns [`Declined::UNKNOWN`] unless the task builds a part of the store.
pub fn story_for_task(task: PageTask) -> Result<(&'static Exercise, &'static Story), Declined> {
    let found = match task {
        PageTask::Exercise(exercise) => Story::for_exercise(exercise).map(|it| (exercise, it)),
        _ => None,
    };
    found.ok_or_else(|| unknown(format!("{} has no replay", task.anchor())))
}

/// Lists the parts that the learner can write, given the exercise items in the answer log.
pub(super) fn list_writable_parts(items: &BTreeMap<String, ItemState>) -> WritableParts {
    let parts = Story::with_exercises().map(|(Exercise { card, .. }, story)| WritablePart {
        name: &story.part,
        id: &card.id,
        number: &card.number,
        title: &card.title,
        is_passed: items.get(&card.id).is_some_and(ItemState::was_right),
    });
    WritableParts {
        parts: parts.collect(),
    }
}

/// Checks the learner's `parts`, runs a story with them, and returns what the page plays.
///
/// # Errors
/// Returns the errors of [`Story::replay`].
pub fn record_replay(
    story: &'static Story,
    parts: &[StoryPart],
    checks: ReplayChecks<'_>,
) -> Result<CodeReplay, ExerciseError> {
    let lens_of =
        |line| serde_json::from_value::<SceneLens>(story.view_of_line(line).0.into()).ok();
    let mut player = ScenePlayer::new(&story.key, Vec::new());
    player.has_own_placement = true;
    let replay = story.replay(parts, checks, &mut |step, result, cluster| {
        // A lens can call the learner's code, so it sees only its own steps and the moment before each.
        player.lenses = Vec::from_iter([step.line, step.line + 1].into_iter().filter_map(lens_of));
        player.read_key = story.view_of_line(step.line).1.map(str::to_owned);
        if let Some(result) = result {
            player.add_line(step.line, &step.source, result, cluster);
        }
    })?;
    let steps = Vec::from_iter(replay.steps.iter().map(|it| ScriptStep {
        first_line: it.first_line,
        caption: it.caption.clone(),
        client: it.client.clone(),
        lens: lens_of(it.first_line),
        is_reply_lost: false,
    }));
    let own = parts
        .iter()
        .filter_map(|it| Story::for_exercise(it.exercise()));
    let failure = replay.failure.as_ref();
    Ok(CodeReplay {
        title: &story.title,
        key: &story.key,
        parts: &story.parts,
        own_parts: own.map(|it| it.part.as_str()).collect(),
        script: replay.script.join("\n"),
        scenes: player.finish(&steps, false),
        failed_check: replay
            .failed_check
            .as_ref()
            .and_then(ReplayCheckFailure::new),
        ends_well: replay.ends_well(),
        conclusion: replay.conclusion(),
        headline: failure.map(|it| it.headline()),
        details: failure.map(|it| it.details()).unwrap_or_default(),
        remark: replay.remark,
        replay: replay.steps,
    })
}
