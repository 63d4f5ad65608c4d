//! Records a replay of the learner's code for the store's picture. `book/modules/exercise-replay/types.d.ts` has the types
//! of these replies.

use std::collections::BTreeMap;

use kvorum_lessons::exercise::internal::{Story, StoryPart};
use kvorum_lessons::exercise::{Exercise, ExerciseError};
use kvorum_quiz::learner::ItemState;
use kvorum_stage::Declined;
use kvorum_stage::internal::OpenRunRecorder;
use serde_json::{Value, json};

use super::PageTask;
use crate::unknown;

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
#[must_use]
pub fn store_parts_json(items: &BTreeMap<String, ItemState>) -> Value {
    let parts = Story::with_exercises().map(|(Exercise { card, .. }, story)| {
        json!({
            "name": story.part,
            "id": card.id,
            "number": card.number,
            "title": card.title,
            "is_passed": items.get(&card.id).is_some_and(ItemState::was_right),
        })
    });
    json!({ "parts": parts.collect::<Value>() })
}

/// Runs a story with the learner's `parts`, and returns what the page plays.
///
/// # Errors
/// Returns the errors of [`Story::replay`].
pub fn replay_json(story: &'static Story, parts: &[StoryPart]) -> Result<Value, ExerciseError> {
    let mut recorder = OpenRunRecorder::default();
    let replay = story.replay(parts, &mut |step, result, cluster| {
        recorder.add_line(step, result, cluster);
    })?;
    let own = parts
        .iter()
        .filter_map(|it| Story::for_exercise(it.exercise()));
    let failure = replay.failure.as_ref();
    Ok(json!({
        "title": story.title,
        "key": story.key,
        "parts": story.parts,
        "own_parts": own.map(|it| it.part.as_str()).collect::<Value>(),
        "script": replay.script.join("\n"),
        "replay": replay.steps,
        "ran": replay.cluster.as_ref().and_then(|it| recorder.finish(it)),
        "ends_well": replay.ends_well(),
        "conclusion": replay.conclusion(),
        "remark": replay.remark,
        "headline": failure.map(|it| it.headline()),
        "details": failure.map(|it| it.details()).unwrap_or_default(),
    }))
}
