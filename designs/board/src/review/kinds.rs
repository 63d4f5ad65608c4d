//! Asks what a box is, if its label leaves that open.

use std::collections::BTreeMap;

use kvorum_design::{
    BehaviorKind, DesignDrawing, DrawnBox, NO_OPERATIONS, SettingsByName, StorePart, capitalize,
    find_preset,
};

use super::draft::ReviewDraft;
use super::paths::find_drawn_box;
use super::records::{AnswerChoice, AnswerField};
use super::subject::{is_assumed, mark_value};

/// The kinds to offer, each with its label.
const KINDS: [[&str; 2]; 12] = [
    ["service", "A service"],
    ["store", "A database"],
    ["leader", "A leader"],
    ["replica", "A replica"],
    ["wal", "A part of a store"],
    ["coordinator", "A coordinator"],
    ["cache", "A cache"],
    ["queue", "A queue"],
    ["worker", "A worker"],
    ["balancer", "A load balancer"],
    ["limiter", "A rate limiter"],
    ["client", "A client"],
];

fn change_kind(drawn: &mut DrawnBox, kind: &str) {
    if let Some(preset) = find_preset(kind).filter(|_| kind != drawn.kind) {
        let specs = preset.behavior.tables().concat();
        drawn
            .settings
            .retain(|name, _| specs.iter().any(|it| it.name == name));
        kind.clone_into(&mut drawn.kind);
    }
}

/// Keeps the replicas of a cache from becoming a store of their own.
fn settle_cache_replicas(drawing: &mut DesignDrawing) {
    let has_database = drawing.boxes.iter().any(|it| {
        find_preset(&it.kind)
            .is_some_and(|it| it.behavior == BehaviorKind::Store && it.part.is_none())
    });
    for arrow in 0..drawing.arrows.len() {
        let ends = [&drawing.arrows[arrow].from, &drawing.arrows[arrow].to];
        let [Some(from), Some(to)] = ends.map(|it| drawing.box_index(it)) else {
            continue;
        };
        let [source, target] = [from, to].map(|it| find_preset(&drawing.boxes[it].kind));
        if source.is_none_or(|it| it.name != "cache")
            || target.is_none_or(|it| it.part != Some(StorePart::Replica))
        {
            continue;
        }
        if has_database {
            // A cache in front of a database runs with one copy of each key.
            change_kind(&mut drawing.boxes[to], "cache");
            let settings = &mut drawing.arrows[arrow].settings;
            settings.set("operations", NO_OPERATIONS);
        } else {
            drawing.boxes[from].make_cache_primary();
        }
    }
}

impl ReviewDraft<'_> {
    /// Applies the answers about kinds. A box of no known kind is assumed to be a service, since nothing could hold otherwise.
    pub(super) fn ask_kinds(&mut self) -> Result<Vec<AnswerField>, String> {
        let guesses = self.sketch().map_or(Vec::new(), |it| it.guesses.clone());
        let (drawing, mut given, mut fields) =
            (&mut self.document.drawing, BTreeMap::new(), Vec::new());
        for (key, kind) in self.answers.extract_if(.., |key, _| key.ends_with(".kind")) {
            if find_preset(&kind).is_none() {
                let kinds = KINDS.map(|[kind, _]| kind).join(", ");
                return Err(format!(
                    "{key}: there is no kind {kind:?}; use one such as: {kinds}"
                ));
            }
            given.insert(
                find_drawn_box(drawing, key.trim_end_matches(".kind"))?,
                kind,
            );
        }
        for (index, drawn) in drawing.boxes.clone().iter().enumerate() {
            let (key, answer) = (format!("{}.kind", drawn.id), given.get(&index));
            let preset = find_preset(&drawn.kind);
            let is_unsure = preset.is_some_and(|it| it.part.is_none())
                && guesses
                    .iter()
                    .any(|it| it.id == drawn.id && !it.is_confident);
            let kind = match answer {
                Some(kind) => kind,
                None if !guesses.is_empty() && preset.is_some_and(|it| it.is_opaque) => "service",
                None if is_unsure || is_assumed(drawing, &key, &drawn.kind) => &drawn.kind,
                None => continue,
            };
            let mut choices = AnswerChoice::list(&KINDS);
            if choices.iter().all(|it| it.value != kind) {
                choices.push(AnswerChoice::new(kind, &capitalize(kind)));
            }
            let label = format!("What is \"{}\"?", drawn.name());
            let field = AnswerField::new(&key, &label, kind, answer.is_some(), choices);
            mark_value(drawing, &key, kind, field.is_stated);
            fields.push(field);
            change_kind(&mut drawing.boxes[index], kind);
        }
        if !guesses.is_empty() && !given.is_empty() {
            settle_cache_replicas(drawing);
        }
        Ok(fields)
    }
}
