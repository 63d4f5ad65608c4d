//! Edits a file that has `[boxes]` and `arrows`. Entries that an edit doesn't change keep their spelling and comments.

use kvorum_design::{DesignDocument, DesignDrawing, DrawnArrow, DrawnBox, WrittenSettings};
use serde::{Deserialize, Serialize};
use toml_edit::{DocumentMut, InlineTable, Value};

use super::file::{BoardFile, replace_entry, replace_list};
use crate::design::SettingEdit;
use crate::trial::{ARROWS_KEY, BOX_KEY_PREFIX};

/// The section that holds the positions of the boxes.
const LAYOUT: &str = "layout";
/// The maximum distance of a box from the origin along each axis, in pixels.
const COORDINATE_PIXELS_MAX: u32 = 10_000;

/// The parts of a graph file that the page edits.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct GraphSketch {
    pub(super) boxes: Vec<SketchBox>,
    arrows: Vec<SketchArrow>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    tables: Vec<SketchEntry>,
    /// A sketch without its attributes or operations leaves those of the file as they are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    attributes: Option<Vec<SketchEntry>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    operations: Option<Vec<SketchEntry>>,
    notes: Vec<SketchNote>,
    claims: Vec<String>,
    events: Vec<String>,
    workload: WrittenSettings,
    regions: WrittenSettings,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SketchBox {
    pub(super) id: String,
    pub(super) kind: String,
    settings: WrittenSettings,
    at: Option<[i32; 2]>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct SketchArrow {
    from: String,
    to: String,
    settings: WrittenSettings,
}

impl From<DrawnArrow> for SketchArrow {
    fn from(DrawnArrow { from, to, settings }: DrawnArrow) -> Self {
        Self { from, to, settings }
    }
}

/// A table, an attribute or an operation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct SketchEntry {
    name: String,
    settings: WrittenSettings,
}

fn to_entries(named: Vec<(String, WrittenSettings)>) -> Vec<SketchEntry> {
    Vec::from_iter(
        named
            .into_iter()
            .map(|(name, settings)| SketchEntry { name, settings }),
    )
}

fn from_entries(entries: &[SketchEntry]) -> Vec<(String, WrittenSettings)> {
    Vec::from_iter(entries.iter().cloned().map(|it| (it.name, it.settings)))
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct SketchNote {
    text: String,
    at: Option<[i32; 2]>,
}

impl GraphSketch {
    pub(super) fn new(document: &DesignDocument) -> Self {
        let drawing = document.drawing.clone();
        let boxes = drawing.boxes.into_iter().map(|it| SketchBox {
            at: document.layout.get(&it.id).copied(),
            id: it.id,
            kind: it.kind,
            settings: it.settings,
        });
        let arrows = drawing.arrows.into_iter().map(SketchArrow::from);
        let notes = document.notes.iter().map(|it| SketchNote {
            text: it.text.clone(),
            at: it.at,
        });
        Self {
            boxes: boxes.collect(),
            arrows: arrows.collect(),
            tables: to_entries(drawing.tables),
            attributes: Some(to_entries(drawing.attributes)).filter(|it| !it.is_empty()),
            operations: Some(to_entries(drawing.operations)).filter(|it| !it.is_empty()),
            notes: notes.collect(),
            claims: drawing.claims,
            events: drawing.events,
            workload: drawing.workload,
            regions: drawing.regions,
        }
    }

    /// Applies one change of a cure.
    pub(super) fn apply_fix(&mut self, edit: &SettingEdit) -> Result<(), String> {
        if edit.key == ARROWS_KEY {
            self.arrows = serde_json::from_str(edit.value.as_deref().unwrap_or_default())
                .map_err(|error| format!("the fix has no valid list of arrows: {error}"))?;
            return Ok(());
        }
        let key = edit.key.strip_prefix(BOX_KEY_PREFIX).unwrap_or_default();
        let named = self.boxes.iter_mut().filter_map(|it| {
            let name = key.strip_prefix(it.id.as_str())?.strip_prefix('.')?;
            Some((it, name))
        });
        // An ID can have a dot, so the longest one that matches is meant.
        let (each, name) = named.min_by_key(|it| it.1.len()).ok_or_else(|| {
            format!(
                "the drawing has changed since the fix was found, so change {} yourself",
                edit.key
            )
        })?;
        match (name, edit.value.clone()) {
            ("kind", Some(kind)) => each.kind = kind,
            (_, Some(value)) => drop(each.settings.insert(name.to_owned(), value)),
            (_, None) => drop(each.settings.remove(name)),
        }
        Ok(())
    }

    /// Returns the drawing, with the attributes and operations of `old` if this sketch has none.
    fn to_drawing(&self, old: &Self) -> DesignDrawing {
        let boxes = self.boxes.iter().cloned().map(|it| DrawnBox {
            id: it.id,
            kind: it.kind,
            settings: it.settings,
        });
        let arrows = self.arrows.iter().cloned().map(|it| DrawnArrow {
            from: it.from,
            to: it.to,
            settings: it.settings,
        });
        DesignDrawing {
            boxes: boxes.collect(),
            arrows: arrows.collect(),
            tables: from_entries(&self.tables),
            attributes: from_entries(
                self.attributes
                    .as_deref()
                    .or(old.attributes.as_deref())
                    .unwrap_or_default(),
            ),
            operations: from_entries(
                self.operations
                    .as_deref()
                    .or(old.operations.as_deref())
                    .unwrap_or_default(),
            ),
            ..DesignDrawing::default()
        }
    }

    fn positions(&self) -> Vec<(&String, [i32; 2])> {
        Vec::from_iter(self.boxes.iter().filter_map(|it| Some((&it.id, it.at?))))
    }
}

/// Replaces a file's claims with exactly these sentences.
pub(super) fn set_claims(file: &mut BoardFile, claims: &[String]) {
    set_list(file, "claims", claims.iter().map(Value::from).collect());
}

fn set_list(file: &mut BoardFile, name: &str, values: Vec<Value>) {
    let spelling = |value: &Value| value.clone().decorated("", "").to_string();
    replace_list(file.document.as_table_mut(), name, values, &spelling);
}

fn position_value(at: [i32; 2]) -> Value {
    let limit = i64::from(COORDINATE_PIXELS_MAX);
    at.into_iter()
        .map(|it| i64::from(it).clamp(-limit, limit))
        .collect()
}

/// Writes the differences between two sketches into the file that `old` came from.
pub(super) fn write_sketch(
    file: &mut BoardFile,
    old: &GraphSketch,
    new: &GraphSketch,
) -> Result<(), String> {
    if new.claims != old.claims {
        set_claims(file, &new.claims);
    }
    write_drawing(file, &old.to_drawing(old), &new.to_drawing(old))?;
    let mut events = new.events.clone();
    for gone in &old.boxes {
        if new.boxes.iter().all(|it| it.id != gone.id) {
            events.retain(|event| !is_event_of_box(event, &gone.id));
        }
    }
    file.set_workload_events(&events);
    for (section, old, new) in [
        ("workload", &old.workload, &new.workload),
        ("regions", &old.regions, &new.regions),
    ] {
        for name in old.keys().chain(new.keys()) {
            if old.get(name) != new.get(name) {
                let value = new.get(name).map(String::as_str);
                file.set_setting(&format!("{section}.{name}"), value);
            }
        }
    }
    if new.notes != old.notes {
        file.document.remove("notes");
        let notes = new.notes.iter().map(|note| {
            let mut table = InlineTable::from_iter([("text", note.text.as_str())]);
            table.extend(note.at.map(|it| ("at", position_value(it))));
            Value::from(table)
        });
        if !new.notes.is_empty() {
            set_list(file, "notes", notes.collect());
        }
    }
    if new.positions() != old.positions() {
        file.document.remove(LAYOUT);
        for (id, at) in new.positions() {
            file.get_or_create_section(LAYOUT)
                .insert(id, position_value(at).into());
        }
    }
    Ok(())
}

fn write_drawing(
    file: &mut BoardFile,
    old: &DesignDrawing,
    new: &DesignDrawing,
) -> Result<(), String> {
    let written = new
        .to_toml()
        .parse::<DocumentMut>()
        .map_err(|error| format!("the drawing can't be saved: {}", error.message()))?;
    if let Some(version) = written.get("version") {
        file.document["version"] = version.clone();
    }
    if new.arrows != old.arrows {
        let values = written["arrows"].as_array().into_iter().flatten().cloned();
        set_list(file, "arrows", values.collect());
    }
    let boxes = file.get_or_create_section("boxes");
    for gone in &old.boxes {
        if new.box_index(&gone.id).is_none() {
            boxes.remove(&gone.id);
        }
    }
    for each in new.boxes.iter().filter(|it| !old.boxes.contains(it)) {
        replace_entry(boxes, &each.id, written["boxes"][&each.id].clone());
    }
    for (name, old, new) in [
        ("attributes", &old.attributes, &new.attributes),
        ("operations", &old.operations, &new.operations),
        ("tables", &old.tables, &new.tables),
    ] {
        if new.is_empty() {
            file.document.remove(name);
        } else if new != old {
            let section = file.get_or_create_section(name);
            for (gone, _) in old.iter().filter(|old| new.iter().all(|it| it.0 != old.0)) {
                section.remove(gone);
            }
            for (entry, _) in new.iter().filter(|it| !old.contains(it)) {
                replace_entry(section, entry, written[name][entry].clone());
            }
        }
    }
    Ok(())
}

/// Returns whether an event such as `10s: fail db node 2` has the box as its target.
fn is_event_of_box(event: &str, id: &str) -> bool {
    let action = event.split_once(':').map_or(event, |it| it.1);
    let mut target = action.split_whitespace().skip(1);
    id.split_whitespace().all(|word| {
        target
            .next()
            .is_some_and(|it| it.eq_ignore_ascii_case(word))
    })
}
