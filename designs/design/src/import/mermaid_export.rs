//! Writes a design as a Mermaid flowchart. Comments hold a record of what the picture can't show, such as settings.
//! A store's parts are a subgraph beside it.
//!
//! The picture has the last word, so someone can edit an export and import it again.

use super::mermaid_text::encode_label;
use super::sketch::{Sketch, SketchShape, excerpt, to_one_line};
use crate::document::DesignDocument;
use crate::drawing::{DesignDrawing, DrawingError, NAME_CHARACTERS_MAX, WrittenSettings};
use crate::file::quoted;
use crate::options::{ArrowOptions, BehaviorKind};
use crate::part::{PARTS_SETTING, PartLookup, find_part, look_up_part, split_list};
use crate::preset::find_preset;
use crate::version::check_graph_version;

/// The start of each comment that holds a line of the record, which is a design file.
pub(super) const RECORD_PREFIX: &str = "%% kvorum:";
/// The class of a node that is a note.
pub(super) const NOTE_CLASS: &str = "note";
/// The setting that names a box's node in the record, if Mermaid doesn't accept the box's own ID.
const NODE_SETTING: &str = "mermaid-node";
/// The words that Mermaid reserves. An ID can't start with one and a hyphen, either.
const RESERVED_WORDS: &str = "end graph flowchart subgraph direction style class classdef linkstyle click call href default \
    interpolate acctitle accdescr _self _blank _parent _top o x v";

fn is_node_id(id: &str) -> bool {
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .chars()
                .all(|it| it.is_ascii_alphanumeric() || it == '_')
    };
    let first = id.split('-').next().unwrap_or(id);
    id.split('-').all(is_word)
        && !RESERVED_WORDS
            .split_whitespace()
            .any(|it| it.eq_ignore_ascii_case(first))
}

fn is_dashed(settings: &WrittenSettings) -> bool {
    let only = settings
        .iter()
        .filter(|it| it.0 == "async")
        .map(|(name, value)| (name.clone(), value.clone()));
    ArrowOptions::parse(&only.collect()).is_ok_and(|it| it.is_async)
}

/// Returns the label to show, and removes it from the settings if an import would restore it exactly.
fn take_label(settings: &mut WrittenSettings, default: &str) -> String {
    let label = settings
        .get("label")
        .map_or(default, String::as_str)
        .to_owned();
    if !label.is_empty()
        && label == to_one_line(&label)
        && label != to_one_line(default)
        && label.chars().count() <= NAME_CHARACTERS_MAX
    {
        settings.remove("label");
    }
    label
}

/// Returns an ID that starts with `id`, and that no box has.
fn unused_id(drawing: &DesignDrawing, mut id: String) -> String {
    while drawing.box_index(&id).is_some() {
        id.push('_');
    }
    id
}

/// Returns the ID of the subgraph that shows the parts of the store with this node.
fn parts_subgraph_id(drawing: &DesignDrawing, node: &str) -> String {
    unused_id(drawing, format!("{node}_parts"))
}

/// Returns the line that stands for an entry of a list of parts.
fn part_line(entry: &str) -> String {
    find_part(entry).map_or_else(|| to_one_line(entry), |it| it.title.clone())
}

/// Returns a label for each group of parts in a list: a heading that ends with a colon, and then one line for each part.
fn part_labels(list: &str) -> Vec<String> {
    let group_of = |entry: &str| match look_up_part(entry) {
        PartLookup::Parts(all) if all.iter().all(|it| it.group == all[0].group) => {
            all.first().map(|it| it.group.as_str())
        }
        _ => None,
    };
    let mut labels: Vec<String> = Vec::new();
    for entry in split_list(list) {
        let heading = format!("{}:", group_of(entry).unwrap_or("Other parts"));
        let line = part_line(entry);
        match labels.iter_mut().find(|it| it.starts_with(&heading)) {
            Some(label) => *label += &format!("\n{line}"),
            None => labels.push(format!("{heading}\n{line}")),
        }
    }
    labels
}

/// Returns the lines of a subgraph with a store's parts, or none if the list is empty.
fn draw_parts(drawing: &DesignDrawing, node: &str, name: &str, list: &str) -> Vec<String> {
    let (labels, subgraph) = (part_labels(list), parts_subgraph_id(drawing, node));
    if labels.is_empty() {
        return Vec::new();
    }
    // A subgraph's heading has to be one statement, which these characters could end.
    let is_plain = |it: &char| it.is_alphanumeric() || " -_.".contains(*it);
    let name = String::from_iter(to_one_line(name).chars().filter(is_plain));
    let mut lines = vec![format!("  subgraph {subgraph}[\"Inside {name}\"]")];
    lines.extend((1..).zip(&labels).map(|(number, label)| {
        let id = unused_id(drawing, format!("{subgraph}{number}"));
        format!("    {id}[{}]", encode_label(label))
    }));
    lines.extend(["  end".to_owned(), format!("  {node} -.- {subgraph}")]);
    lines
}

/// Takes the subgraph with a store's parts out of the sketch. Returns the list, with any changes that the picture has.
fn take_parts(sketch: &mut Sketch, subgraph: &str, recorded: &str) -> Option<String> {
    let is_named = |it: &SketchShape| it.id.as_deref() == Some(subgraph);
    let group = sketch.shapes.iter().position(is_named)?;
    let inside = sketch.contents(group);
    let lines_of = |label: &str| Vec::from_iter(label.lines().map(to_one_line));
    let leaves = inside.iter().filter(|&&it| !sketch.is_group(it));
    let drawn = Vec::from_iter(leaves.flat_map(|&it| lines_of(&sketch.shapes[it].text)));
    let is_taken = |it: usize| it == group || inside.contains(&it);
    let touching = sketch.links.iter();
    if touching
        .filter(|it| is_taken(it.from) || is_taken(it.to))
        .count()
        > 1
    {
        sketch.remarks.push(format!(
            "The subgraph {} only lists a store's parts, so its arrows were left out.",
            excerpt(subgraph)
        ));
    }
    sketch.retain_shapes(&|it| !is_taken(it));

    let exported = Vec::from_iter(part_labels(recorded).iter().flat_map(|it| lines_of(it)));
    if drawn == exported {
        return Some(recorded.to_owned());
    }
    let kept = split_list(recorded).filter(|it| drawn.contains(&part_line(it)));
    let added = drawn
        .iter()
        .filter(|it| !exported.contains(it) && !it.ends_with(':'));
    Some(Vec::from_iter(kept.chain(added.map(String::as_str))).join(", "))
}

impl DesignDocument {
    /// Returns a flowchart from which [`import_drawing`](super::import_drawing) builds the same document.
    #[must_use]
    pub fn to_mermaid(&self) -> String {
        let unused = |id: String| unused_id(&self.drawing, id);
        let node_of = |id: &str| match self.drawing.box_index(id) {
            _ if is_node_id(id) => id.to_owned(),
            index => unused(index.map_or("missing".to_owned(), |it| format!("box{}", it + 1))),
        };
        let mut record = self.clone();
        let mut lines = Vec::from_iter(
            record
                .title
                .take()
                .map(|it| format!("---\ntitle: {}\n---", quoted(&it))),
        );
        lines.push("flowchart LR".to_owned());
        for each in &mut record.drawing.boxes {
            let (node, name) = (node_of(&each.id), take_label(&mut each.settings, &each.id));
            let label = encode_label(&name);
            lines.push(match find_preset(&each.kind).map(|it| it.behavior) {
                Some(BehaviorKind::Client) => format!("  {node}([{label}])"),
                Some(BehaviorKind::Store | BehaviorKind::Cache) => format!("  {node}[({label})]"),
                Some(BehaviorKind::Queue) => format!("  {node}[[{label}]]"),
                Some(BehaviorKind::Balancer | BehaviorKind::Limiter) => {
                    format!("  {node}{{{{{label}}}}}")
                }
                _ => format!("  {node}[{label}]"),
            });
            if let Some(list) = each.settings.get(PARTS_SETTING) {
                lines.extend(draw_parts(&self.drawing, &node, &name, list));
            }
            each.settings
                .extend((node != each.id).then(|| (NODE_SETTING.to_owned(), node)));
        }
        for arrow in &mut record.drawing.arrows {
            let stroke = if is_dashed(&arrow.settings) {
                "-.->"
            } else {
                "-->"
            };
            let label = Some(take_label(&mut arrow.settings, "")).filter(|it| !it.is_empty());
            let label = label.map_or(String::new(), |it| format!("|{}|", encode_label(&it)));
            lines.push(format!(
                "  {} {stroke}{label} {}",
                node_of(&arrow.from),
                node_of(&arrow.to)
            ));
            arrow
                .settings
                .retain(|name, value| name != "async" || value != "on");
        }
        for (number, note) in (1..).zip(&self.notes) {
            let node = unused(format!("note{number}"));
            lines.push(format!(
                "  {node}>{}]:::{NOTE_CLASS}",
                encode_label(&note.text)
            ));
        }
        // Arrows between the same boxes differ only in their order, so those stay in the record together.
        let all = record.drawing.arrows.clone();
        record.drawing.arrows.retain(|it| {
            all.iter().any(|other| {
                (&other.from, &other.to) == (&it.from, &it.to) && !other.settings.is_empty()
            })
        });
        let record = record.to_toml().replace("arrows = [\n]\n", "");
        lines.push(String::new());
        lines.extend(record.trim_start().lines().map(|it| match it {
            "" => format!("  {RECORD_PREFIX}"),
            _ => format!("  {RECORD_PREFIX} {it}"),
        }));
        lines.join("\n") + "\n"
    }
}

/// Gives the shapes, links and notes of a sketch what the record says about them.
pub(super) fn apply_record(sketch: &mut Sketch, text: &str) -> Result<(), DrawingError> {
    check_graph_version(text)?;
    let mut record = DesignDocument::parse(text).map_err(|error| {
        DrawingError::new(format!("the \"{RECORD_PREFIX}\" comments must form a design file; counting only those lines, {error}"))
    })?;
    for mut stated in record.drawing.boxes.clone() {
        let node = stated
            .settings
            .remove(NODE_SETTING)
            .unwrap_or(stated.id.clone());
        if let Some(list) = stated.settings.get_mut(PARTS_SETTING)
            && let Some(drawn) =
                take_parts(sketch, &parts_subgraph_id(&record.drawing, &node), list)
        {
            *list = drawn;
        }
        match sketch
            .shapes
            .iter_mut()
            .find(|it| it.id.as_ref() == Some(&node))
        {
            Some(shape) => {
                if shape.text == node && !stated.settings.contains_key("label") {
                    shape.text.clone_from(&stated.id);
                }
                shape.stated = Some(stated);
            }
            None => sketch.remarks.push(format!(
                "The flowchart has no box {}, so the comment about it was left out.",
                excerpt(&node)
            )),
        }
    }
    record.drawing.boxes.clear();
    let mut arrows = core::mem::take(&mut record.drawing.arrows);
    for link in &mut sketch.links {
        let [from, to] = [link.from, link.to].map(|it| {
            let shape = &sketch.shapes[it];
            shape.stated.as_ref().map(|it| &it.id).or(shape.id.as_ref())
        });
        if let Some(index) = arrows
            .iter()
            .position(|it| (Some(&it.from), Some(&it.to)) == (from, to))
        {
            link.settings = arrows.remove(index).settings;
            if link.is_dashed != is_dashed(&link.settings) {
                link.settings.remove("async");
            }
        }
    }
    for arrow in arrows {
        let name = excerpt(&format!("{} -> {}", arrow.from, arrow.to));
        sketch.remarks.push(format!(
            "The flowchart has no arrow {name}, so the comment about it was left out."
        ));
    }
    let mut recorded = core::mem::take(&mut record.notes);
    for note in core::mem::take(&mut sketch.document.notes) {
        let line = to_one_line(&note.text);
        let index = recorded.iter().position(|it| to_one_line(&it.text) == line);
        record
            .notes
            .push(index.map_or(note, |it| recorded.remove(it)));
    }
    record.title = sketch.document.title.take().or(record.title);
    sketch.document = record;
    Ok(())
}
