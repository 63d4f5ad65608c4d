//! Reads and changes a design. An unfinished design is valid here, so its settings aren't checked until it runs.

use std::collections::BTreeMap;

use kvorum_design::{
    DesignDocument, DesignDrawing, DrawingError, DrawingFormat, DrawnArrow, PartChange,
    WrittenSettings, import_drawing, unreadable_format,
};
use kvorum_design_board as board;
use kvorum_design_scenarios::design::graph::with_scenario_operations;
use kvorum_design_scenarios::design::open_design_file;
use kvorum_design_scenarios::trial::VerifiedCure;
use serde::Deserialize;
use serde_json::{Value, json};

use super::records::{DesignArrow, DesignBox, DesignContents, DesignEntry, StorePart};
use crate::experiment::design_input::FILE_BYTES_MAX;
use crate::experiment::design_library::example_text;

/// New values by the setting's name. `None` restores the default.
type SettingUpdates = BTreeMap<String, Option<String>>;

#[derive(Deserialize)]
#[serde(tag = "edit", rename_all = "snake_case")]
pub(super) enum DesignEdit {
    Box {
        id: String,
        settings: SettingUpdates,
    },
    RemoveBox {
        id: String,
    },
    AddParts {
        id: String,
        parts: Vec<String>,
    },
    RemoveParts {
        id: String,
        parts: Vec<String>,
    },
    Arrows {
        path: Vec<String>,
        settings: SettingUpdates,
    },
    RemoveArrow {
        source: String,
        target: String,
    },
    Operation {
        name: String,
        settings: SettingUpdates,
    },
    Attribute {
        name: String,
        settings: SettingUpdates,
    },
    Table {
        name: String,
        settings: SettingUpdates,
    },
    RemoveTable {
        name: String,
    },
    Workload {
        settings: SettingUpdates,
    },
    Regions {
        settings: SettingUpdates,
    },
    Events {
        events: Vec<String>,
    },
    Claims {
        claims: Vec<String>,
    },
    Scenario {
        id: String,
    },
    Fix {
        fix: Option<VerifiedCure>,
    },
}

/// Reads a design file, a Mermaid flowchart or an Excalidraw drawing.
pub(super) fn parse_any_format(text: &str) -> Result<DesignContents, String> {
    let text = text.trim_start_matches('\u{feff}');
    if text.trim().is_empty() {
        return parse_contents(DesignDocument::default().to_toml());
    }
    if DrawingFormat::detect(text).is_none() && unreadable_format(text.as_bytes()).is_none() {
        return parse_contents(text.to_owned());
    }
    let imported = import_drawing(text).map_err(|error| error.message)?;
    let guesses = (imported.guesses.iter()).map(|it| {
        format!(
            "'{}' has the kind '{}', because {}.",
            it.id, it.kind, it.reason
        )
    });
    Ok(DesignContents {
        import_notes: guesses.chain(imported.remarks).collect(),
        ..parse_contents(imported.document.to_toml())?
    })
}

pub(super) fn find_example(name: &str) -> Result<DesignContents, String> {
    parse_contents(example_text(name)?.to_owned())
}

/// Parses a design file. An empty one starts as a new whiteboard does.
pub(super) fn parse_document(text: &str) -> Result<DesignDocument, String> {
    if text.len() > FILE_BYTES_MAX {
        let limit = FILE_BYTES_MAX >> 20;
        return Err(format!(
            "the design is longer than the limit of {limit} MiB"
        ));
    }
    let blank = board::blank_file_text(None);
    let text = if text.trim().is_empty() { &blank } else { text };
    let text = open_design_file(text).map_err(|problems| problems[0].to_string())?;
    DesignDocument::parse(&text).map_err(|error| error.message)
}

fn owned_text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn parse_contents(text: String) -> Result<DesignContents, String> {
    let drawing = parse_document(&text)?.drawing;
    let boxes = drawing.boxes.into_iter().map(|it| DesignBox {
        id: it.id,
        kind: it.kind,
        settings: it.settings,
    });
    let arrows = drawing.arrows.into_iter().map(|it| DesignArrow {
        source: it.from,
        target: it.to,
        settings: it.settings,
    });
    Ok(DesignContents {
        text,
        scenario: drawing.scenario,
        boxes: boxes.collect(),
        arrows: arrows.collect(),
        operations: to_entries(drawing.operations),
        attributes: to_entries(drawing.attributes),
        tables: to_entries(drawing.tables),
        claims: drawing.claims,
        workload: drawing.workload,
        regions: drawing.regions,
        events: drawing.events,
        import_notes: Vec::new(),
    })
}

fn to_entries(entries: Vec<(String, WrittenSettings)>) -> Vec<DesignEntry> {
    let to_entry = |(name, settings)| DesignEntry { name, settings };
    entries.into_iter().map(to_entry).collect()
}

/// Returns the ID of the box that has this ID, or else of the only one with this label. Reports name boxes by their labels.
fn resolve_label(drawing: &DesignDrawing, name: &str) -> String {
    let labeled = drawing
        .boxes
        .iter()
        .filter(|it| it.settings.get("label").is_some_and(|it| it == name));
    match Vec::from_iter(labeled)[..] {
        [only] if drawing.box_index(name).is_none() => only.id.clone(),
        _ => name.to_owned(),
    }
}

impl DesignEdit {
    /// Returns the names of the existing boxes that the edit is about. A name with a kind may be that of a new box.
    fn box_names(&mut self) -> Vec<&mut String> {
        match self {
            Self::Box { settings, .. } if settings.get("kind").is_some_and(Option::is_some) => {
                Vec::new()
            }
            Self::Box { id, .. }
            | Self::RemoveBox { id }
            | Self::AddParts { id, .. }
            | Self::RemoveParts { id, .. } => vec![id],
            Self::Arrows { path, .. } => path.iter_mut().collect(),
            Self::RemoveArrow { source, target } => vec![source, target],
            _ => Vec::new(),
        }
    }
}

pub(super) fn apply_edit(text: &str, mut edit: DesignEdit) -> Result<DesignContents, String> {
    let mut document = parse_document(text)?;
    let drawing = &mut document.drawing;
    for name in edit.box_names() {
        *name = resolve_label(drawing, name);
    }
    match edit {
        DesignEdit::Box { id, settings } => set_box(drawing, &id, settings)?,
        DesignEdit::RemoveBox { id } => {
            find_box(drawing, &id)?;
            drawing.remove_box(&id);
            drawing.tables.retain(|it| it.1.get("store") != Some(&id));
            document.layout.remove(&id);
        }
        DesignEdit::AddParts { id, parts } => {
            edit_parts(drawing, &id, &parts, DesignDrawing::add_part)?
        }
        DesignEdit::RemoveParts { id, parts } => {
            edit_parts(drawing, &id, &parts, DesignDrawing::remove_part)?
        }
        DesignEdit::Arrows { path, settings } => set_arrows(drawing, &path, &settings)?,
        DesignEdit::RemoveArrow { source, target } => {
            let is_named = |it: &DrawnArrow| it.from == source && it.to == target;
            if !drawing.arrows.iter().any(is_named) {
                return Err(format!(
                    "the design has no arrow from '{source}' to '{target}'"
                ));
            }
            drawing.arrows.retain(|it| !is_named(it));
        }
        DesignEdit::Operation { name, settings } => {
            set_entry(&mut drawing.operations, &name, &settings)
        }
        DesignEdit::Attribute { name, settings } => {
            set_entry(&mut drawing.attributes, &name, &settings)
        }
        DesignEdit::Table { name, settings } => set_entry(&mut drawing.tables, &name, &settings),
        DesignEdit::RemoveTable { name } => {
            let index = drawing.tables.iter().position(|it| it.0 == name);
            drawing
                .tables
                .remove(index.ok_or_else(|| format!("the design has no table '{name}'"))?);
        }
        DesignEdit::Workload { settings } if settings.contains_key("events") => {
            return Err("events aren't a setting; use the design's method for events".to_owned());
        }
        DesignEdit::Workload { settings } => update(&mut drawing.workload, &settings),
        DesignEdit::Regions { settings } => update(&mut drawing.regions, &settings),
        DesignEdit::Events { events } => drawing.events = events,
        DesignEdit::Claims { claims } => drawing.claims = claims,
        DesignEdit::Scenario { id } => drawing.scenario = Some(id),
        DesignEdit::Fix { fix } => {
            let fix = fix
                .filter(|it| !it.changes.is_empty())
                .ok_or("this result has no fix to apply")?;
            let view = board::call("edit", &json!({ "text": text, "fix": fix.changes }))?;
            return parse_contents(owned_text(&view["text"]));
        }
    }
    parse_contents(document.to_toml())
}

fn edit_parts(
    drawing: &mut DesignDrawing,
    id: &str,
    parts: &[String],
    edit: fn(&mut DesignDrawing, &str, &str) -> Result<PartChange, DrawingError>,
) -> Result<(), String> {
    find_box(drawing, id)?;
    let result = with_scenario_operations(drawing, |drawing| match parts {
        [] => drawing.open_store(id),
        _ => parts
            .iter()
            .try_for_each(|it| edit(drawing, id, it).map(drop)),
    });
    result.map_err(|error| error.message)
}

pub(super) fn list_parts(text: &str, id: &str) -> Result<Vec<StorePart>, String> {
    let mut drawing = parse_document(text)?.drawing;
    let id = &resolve_label(&drawing, id);
    find_box(&drawing, id)?;
    let listed = with_scenario_operations(&mut drawing, |it| it.list_parts(id));
    let parts = listed
        .map_err(|error| error.message)?
        .into_iter()
        .map(|it| StorePart {
            name: &it.part.name,
            purpose: &it.part.purpose,
            price: &it.part.price,
            settings: it.part.settings.clone(),
            idle_reason: it.idle,
        });
    Ok(parts.collect())
}

fn find_box(drawing: &DesignDrawing, id: &str) -> Result<usize, String> {
    drawing.box_index(id).ok_or_else(|| {
        let ids = Vec::from_iter(drawing.boxes.iter().map(|it| it.id.as_str()));
        format!("the design has no box '{id}'; add it with a kind, or choose one of {ids:?}")
    })
}

fn set_box(
    drawing: &mut DesignDrawing,
    id: &str,
    mut settings: SettingUpdates,
) -> Result<(), String> {
    if let Some(kind) = settings.remove("kind").flatten() {
        match drawing.box_index(id) {
            Some(index) => drawing.boxes[index].kind = kind,
            None => drawing.add_box(id, &kind, &[]),
        }
    }
    let index = find_box(drawing, id)?;
    update(&mut drawing.boxes[index].settings, &settings);
    Ok(())
}

fn set_arrows(
    drawing: &mut DesignDrawing,
    path: &[String],
    settings: &SettingUpdates,
) -> Result<(), String> {
    if path.len() < 2 {
        return Err("an arrow needs two boxes; pass each ID as a separate argument".to_owned());
    }
    for (source, target) in path.iter().zip(&path[1..]) {
        find_box(drawing, source).and(find_box(drawing, target))?;
        let is_named = |it: &DrawnArrow| it.from == *source && it.to == *target;
        if !drawing.arrows.iter().any(is_named) {
            drawing.add_arrow(source, target, &[]);
        }
        for arrow in drawing.arrows.iter_mut().filter(|it| is_named(it)) {
            update(&mut arrow.settings, settings);
        }
    }
    Ok(())
}

fn set_entry(entries: &mut Vec<(String, WrittenSettings)>, name: &str, settings: &SettingUpdates) {
    if entries.iter().all(|it| it.0 != name) {
        entries.push((name.to_owned(), WrittenSettings::new()));
    }
    for (_, own) in entries.iter_mut().filter(|it| it.0 == name) {
        update(own, settings);
    }
}

fn update(settings: &mut WrittenSettings, updates: &SettingUpdates) {
    for (name, value) in updates {
        match value {
            Some(value) => settings.insert(name.clone(), value.clone()),
            None => settings.remove(name),
        };
    }
}
