//! Reads the boxes and arrows of a close-up, such as a write-ahead log or a gossip arrow, as parts of its store.

use super::PARTS_SETTING;
use super::convert::DrawnStore;
use super::list::{PartList, split_list};
use crate::drawing::{DesignDrawing, DrawnBox};
use crate::preset::StorePart;

/// A box or an arrow that stands for parts.
pub(super) struct DrawnPart<'a> {
    /// How a message refers to it.
    pub(super) place: String,
    pub(super) wording: &'a str,
}

fn is_understood(text: &str) -> bool {
    PartList::parse(text).is_ok_and(|list| {
        list.others.iter().all(|it| it.idea.is_some())
            && !(list.parts.is_empty() && list.others.is_empty())
    })
}

fn box_wording(drawn: &DrawnBox) -> Option<&str> {
    let preset = drawn
        .preset()
        .ok()
        .filter(|it| it.part == Some(StorePart::Detail))?;
    // An import gives every such box the preset's own name as its kind, so that name says the least.
    let (kind, label) = (Some(&drawn.kind), drawn.settings.get("label"));
    let texts = [
        kind.filter(|it| **it != preset.name),
        label,
        Some(&drawn.id),
        kind.filter(|_| label.is_none()),
    ];
    let known = texts.into_iter().flatten().find(|it| is_understood(it));
    Some(known.or(label).unwrap_or(&drawn.id))
}

/// Returns what is drawn inside the store that consists of the boxes in `members`.
pub(super) fn find_drawn_parts<'a>(
    drawing: &'a DesignDrawing,
    members: &[String],
) -> Vec<DrawnPart<'a>> {
    let boxes = drawing.boxes.iter().filter(|it| members.contains(&it.id));
    let boxes = boxes.filter_map(|it| {
        Some(DrawnPart {
            wording: box_wording(it)?,
            place: format!("box '{}'", it.id),
        })
    });
    let inner = drawing
        .arrows
        .iter()
        .filter(|it| members.contains(&it.from) && members.contains(&it.to));
    let arrows = inner.filter_map(|arrow| {
        Some(DrawnPart {
            wording: arrow.settings.get("label").filter(|it| is_understood(it))?,
            place: format!("arrow '{} -> {}'", arrow.from, arrow.to),
        })
    });
    boxes.chain(arrows).collect()
}

/// Adds the drawn parts to the list of an open store in `merged`. The settings of any other store decide what it runs, so
/// this returns notes on where those differ from the drawing.
pub(crate) fn list_drawn_parts(
    drawing: &DesignDrawing,
    merged: &mut DesignDrawing,
    index: usize,
    members: &[String],
) -> Vec<String> {
    let drawn = find_drawn_parts(drawing, members);
    if drawn.is_empty() {
        return Vec::new();
    }
    if let Some(text) = merged.boxes[index].settings.get_mut(PARTS_SETTING) {
        *text =
            Vec::from_iter(split_list(text).chain(drawn.iter().map(|it| it.wording))).join(", ");
        return Vec::new();
    }
    let store = &merged.boxes[index];
    let Some(Ok(list)) = DrawnStore::new(merged, store).map(|it| it.to_list()) else {
        return Vec::new();
    };
    let mut notes = vec![format!(
        "Without a list of parts, {} also runs the usual parts that aren't drawn. To run only the drawn ones, give one of its boxes parts = [].",
        store.id
    )];
    for DrawnPart { place, wording } in drawn {
        let named = PartList::parse_beside(wording, &list.parts)
            .unwrap_or_default()
            .parts;
        let Some(part) = named
            .iter()
            .find(|it| !it.is_built_in && !list.parts.contains(it))
        else {
            continue;
        };
        let excluded = list.parts.iter().find_map(|it| part.exclusion_reason(it));
        let why = excluded.or(list.idle_reason(part).map(String::as_str));
        notes.push(format!(
            "The {place} has no effect. {}",
            why.unwrap_or("The store's settings don't include that part.")
        ));
    }
    notes
}
