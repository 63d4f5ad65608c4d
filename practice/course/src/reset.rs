//! Decides which of the learner's work a reset removes.

use kvorum_quiz::challenges::current_id;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{find_puzzle, find_unit};
use kvorum_quiz::work::{PUZZLE_PLACE_PREFIX, VERSIONS_PREFIX, WorkItems, WorkKey, validate_item};
use serde_json::Value;

use crate::{exercise, hunt};

/// Returns the changes that reset one lesson, or the whole course. A null value removes its item. Interviews belong only
/// to the whole course, and the whiteboard's drawings, the playground and the learner's modules to neither.
#[must_use]
pub fn reset_changes(items: &WorkItems, lesson: Option<u8>) -> WorkItems {
    let covers = |own: Option<u8>| lesson.is_none() || own == lesson;
    let mut changes = WorkItems::new();
    for (key, value) in items {
        let subject = match WorkKey::parse(key) {
            Some(WorkKey::Copy) => value["key"].as_str().unwrap_or_default(),
            _ => key.strip_prefix(VERSIONS_PREFIX).unwrap_or(key),
        };
        let is_removed = match WorkKey::parse(subject) {
            Some(WorkKey::Challenge(id)) => {
                let outline = challenge_outlines()
                    .iter()
                    .find(|it| it.id == current_id(id));
                covers(outline.map(|it| it.lesson))
            }
            Some(WorkKey::Drill(own)) => covers(Some(own)),
            Some(WorkKey::Place(name)) => {
                let unit = match name.strip_prefix(PUZZLE_PLACE_PREFIX) {
                    Some(puzzle) => find_puzzle(puzzle).map(|it| it.0),
                    None => find_unit(name),
                };
                covers(unit.map(|it| it.lesson))
            }
            Some(WorkKey::Code(name)) => task_lesson(name).is_some_and(|it| covers(Some(it))),
            Some(WorkKey::Journal(_) | WorkKey::InterviewDraft(..)) => covers(None),
            Some(WorkKey::Settings) => {
                let mut settings = value.clone();
                for table in ["hints", "work"] {
                    if let Some(Value::Object(entries)) = settings.get_mut(table) {
                        entries.retain(|name, _| !covers(task_lesson(name)));
                    }
                }
                changes.insert(key.clone(), settings);
                false
            }
            Some(WorkKey::Drawing | WorkKey::Module(_) | WorkKey::Copy) | None => false,
        };
        // The backup lacks an invalid item.
        if is_removed && (key.starts_with(VERSIONS_PREFIX) || validate_item(key, value).is_ok()) {
            changes.insert(key.clone(), Value::Null);
        }
    }
    changes
}

/// Returns the lesson of the exercise or hunt whose ID starts `name`.
fn task_lesson(name: &str) -> Option<u8> {
    let id = name.split(['.', '/']).next()?;
    let hunt = hunt::hunts().iter().find(|it| it.item_id() == id);
    hunt.map(|it| it.lesson)
        .or_else(|| exercise::find(id).map(|it| it.card.lesson()))
}
