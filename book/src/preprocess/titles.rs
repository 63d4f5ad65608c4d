//! Expands `{{#titles}}` into the titles of the learner's drafts, which the Settings page shows for their other versions.

use kvorum_course::exercise::exercises;
use kvorum_course::hunt::hunts;
use kvorum_labs::html::escape;
use kvorum_quiz::challenges::successor_ids;
use kvorum_quiz::design_challenges::challenge_outlines;
use serde_json::{Map, Value};

/// Returns an element with a JSON object, which has each title under the start of its drafts' keys.
pub(crate) fn render_titles() -> String {
    let outlines = challenge_outlines();
    let mut ids = Vec::from_iter(successor_ids());
    ids.extend(outlines.iter().map(|it| (it.id.as_str(), it.id.as_str())));
    let mut titles = Map::new();
    for (id, current) in ids {
        if let Some(outline) = outlines.iter().find(|it| it.id == current) {
            let title = format!("Challenge: {}", outline.title);
            titles.insert(format!("challenge/{id}"), title.into());
        }
    }
    for exercise in exercises() {
        let card = &exercise.card;
        let title = format!("Exercise {}: {}", card.number, card.title);
        titles.insert(format!("exercise/draft/{}", card.id), title.into());
    }
    for hunt in hunts() {
        let title = format!("Bug hunt {}: {}", hunt.number, hunt.title);
        titles.insert(format!("exercise/draft/{}", hunt.item_id()), title.into());
    }
    let titles = escape(&Value::Object(titles).to_string());
    format!("<div hidden data-titles=\"{titles}\"></div>")
}
