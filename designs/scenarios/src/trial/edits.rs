//! Expresses a fix as changes to a drawing's keys.

use kvorum_design::DesignDrawing;
use kvorum_design_check::SettingEdit;

/// How the key of a cure's change starts if it names a box, as in `boxes.counter.idempotent`.
pub const BOX_KEY_PREFIX: &str = "boxes.";
/// The key of a cure's change that replaces the arrows. Their order matters, so its value lists all of them, as JSON.
pub const ARROWS_KEY: &str = "arrows";

/// Lists what a cure changes in a drawing, so that the whiteboard can apply it.
pub fn cure_edits(old: &DesignDrawing, new: &DesignDrawing) -> Vec<SettingEdit> {
    let mut changes = Vec::new();
    for (before, after) in old.boxes.iter().zip(&new.boxes) {
        let mut add = |name: &str, value: Option<&String>| {
            changes.push(SettingEdit {
                key: format!("{BOX_KEY_PREFIX}{}.{name}", after.id),
                value: value.cloned(),
            });
        };
        if before.kind != after.kind {
            add("kind", Some(&after.kind));
        }
        let added = after
            .settings
            .keys()
            .filter(|it| !before.settings.contains_key(*it));
        for name in before.settings.keys().chain(added) {
            if before.settings.get(name) != after.settings.get(name) {
                add(name, after.settings.get(name));
            }
        }
    }
    if old.arrows != new.arrows {
        changes.push(SettingEdit {
            key: ARROWS_KEY.to_owned(),
            value: serde_json::to_string(&new.arrows).ok(),
        });
    }
    changes
}
