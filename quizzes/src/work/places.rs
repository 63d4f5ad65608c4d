//! The learner's place in each unit and puzzle. A place is no text, so an import keeps the later of two, and makes no copy.

use serde_json::{Value, json};

use super::{PLACE_PREFIX, WorkItems};

/// [`PLACE_PREFIX`], this prefix and a puzzle's ID hold the `moves` and the `hints` of an unfinished puzzle.
pub const PUZZLE_PLACE_PREFIX: &str = "puzzle-";

/// Returns the row for a unit or a puzzle that starts from its beginning again. Unlike a missing row, it keeps an
/// import from bringing back an earlier place.
#[must_use]
pub fn cleared_place(name: &str, at_ms: i64) -> (String, Value) {
    let place = json!({ "anchor": "", "at_ms": at_ms });
    (format!("{PLACE_PREFIX}{name}"), place)
}

pub(super) fn merge_place(items: &mut WorkItems, key: String, imported: &Value) {
    let saved_ms = |place: &Value| place["at_ms"].as_i64();
    if (items.get(&key)).is_none_or(|own| saved_ms(own) < saved_ms(imported)) {
        items.insert(key, imported.clone());
    }
}
