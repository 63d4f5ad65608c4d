//! What both formats have in common: labeled shapes, groups of them, and links. This module makes a design of those.

use super::box_names::bracket_description;
use super::kinds::{KindGuess, unsure_guess};
use super::labels::apply_labels;
use super::{BoxGuess, DrawnGroup, too_large};
use crate::document::{DesignDocument, DrawnNote};
use crate::drawing::{
    ARROWS_MAX, BOXES_MAX, DrawingError, DrawnArrow, DrawnBox, NAME_CHARACTERS_MAX, SettingsByName,
    WrittenSettings, to_settings,
};
use crate::homes::suggests_data;
use crate::options::BehaviorKind::{self, Client, Store};
use crate::preset::find_preset;

/// The maximum number of notes in an imported drawing.
pub(super) const NOTES_MAX: usize = 512;
/// The maximum number of groups around one box.
pub(super) const NESTING_MAX: usize = 32;
/// The maximum length of an ID that is made from a label, in characters.
const ID_CHARACTERS_MAX: usize = 24;
/// A counter stores almost nothing, however large the workload's data is.
const ID_COUNTER_SIZE: [(&str, &str); 2] = [("keys", "2"), ("size", "8B")];

#[derive(Clone, Debug, Default)]
pub(super) struct Sketch {
    pub(super) shapes: Vec<SketchShape>,
    pub(super) links: Vec<SketchLink>,
    /// The parts of the result that are already known, such as its title and notes. It has no boxes or arrows yet.
    pub(super) document: DesignDocument,
    pub(super) remarks: Vec<String>,
    /// The groups, once their boxes have IDs.
    pub(super) groups: Vec<DrawnGroup>,
}

/// A box, or a group if other shapes are inside it.
#[derive(Clone, Debug, Default)]
pub(super) struct SketchShape {
    /// The author's own ID for the shape, if the format has readable ones.
    pub(super) id: Option<String>,
    /// The label, which can have several lines.
    pub(super) text: String,
    /// The kind that the outline suggests, such as a store for a cylinder.
    pub(super) outline_kind: Option<&'static str>,
    pub(super) parent: Option<usize>,
    pub(super) at: Option<[i32; 2]>,
    /// The free text beside the shape.
    pub(super) nearby_note: String,
    /// The box, if an export has recorded it.
    pub(super) stated: Option<DrawnBox>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct SketchLink {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) text: String,
    pub(super) is_dashed: bool,
    /// Whether the link has exactly one head, which is then at `to`.
    pub(super) is_directed: bool,
    /// The settings that an export has recorded.
    pub(super) settings: WrittenSettings,
}

/// Joins the words of `text` with single spaces.
pub(super) fn to_one_line(text: &str) -> String {
    let words = text.split(|it: char| it.is_whitespace() || it.is_control());
    Vec::from_iter(words.filter(|it| !it.is_empty())).join(" ")
}

/// Returns the start of a label, without what it has in parentheses.
pub(super) fn name_of(text: &str) -> String {
    format!(
        "{:.40}",
        to_one_line(text.split('(').next().unwrap_or(text))
    )
}

/// Returns the start of `text` in quotes, for a remark.
pub(super) fn excerpt(text: &str) -> String {
    let line = to_one_line(text);
    let dots = if line.chars().count() > 40 { "..." } else { "" };
    match line.is_empty() {
        true => "a shape without a label".to_owned(),
        false => format!("\"{line:.40}{dots}\""),
    }
}

impl Sketch {
    pub(super) fn add_note(&mut self, text: &str, at: Option<[i32; 2]>) {
        if !to_one_line(text).is_empty() {
            let text = text.trim().to_owned();
            self.document.notes.push(DrawnNote { text, at });
        }
    }

    pub(super) fn is_group(&self, index: usize) -> bool {
        self.shapes.iter().any(|it| it.parent == Some(index))
    }

    /// Returns the groups around a shape, from the inside out.
    pub(super) fn ancestors(&self, index: usize) -> impl Iterator<Item = usize> {
        core::iter::successors(self.shapes[index].parent, |&it| self.shapes[it].parent)
            .take(NESTING_MAX)
    }

    pub(super) fn is_linked(&self, index: usize) -> bool {
        self.links
            .iter()
            .any(|it| it.from == index || it.to == index)
    }

    /// Returns whether a link touches a shape or a group around it.
    pub(super) fn is_reached(&self, index: usize) -> bool {
        self.is_linked(index) || self.ancestors(index).any(|it| self.is_linked(it))
    }

    /// Returns the shapes inside a group, at any depth.
    pub(super) fn contents(&self, group: usize) -> Vec<usize> {
        let is_inside = |&it: &usize| self.ancestors(it).any(|it| it == group);
        (0..self.shapes.len()).filter(is_inside).collect()
    }

    /// Removes the other shapes with their links. A group that loses all of its shapes goes too, unless it has links.
    pub(super) fn retain_shapes(&mut self, keeps: &dyn Fn(usize) -> bool) {
        let is_needed = |&it: &usize| keeps(it) && (!self.is_group(it) || self.is_linked(it));
        let needed = (0..self.shapes.len()).filter(is_needed);
        let mut kept = Vec::from_iter(needed.flat_map(|it| self.ancestors(it).chain([it])));
        kept.sort_unstable();
        kept.dedup();
        let position = |old: usize| kept.binary_search(&old).ok();
        let shapes = kept.iter().map(|&it| self.shapes[it].clone());
        self.shapes = shapes
            .map(|it| SketchShape {
                parent: it.parent.and_then(position),
                ..it
            })
            .collect();
        let links = core::mem::take(&mut self.links).into_iter();
        self.links = links
            .filter_map(|it| {
                Some(SketchLink {
                    from: position(it.from)?,
                    to: position(it.to)?,
                    ..it
                })
            })
            .collect();
    }

    /// Adds the boxes and arrows to the document, and returns the guesses that this took.
    pub(super) fn build_document(&mut self) -> Result<Vec<BoxGuess>, DrawingError> {
        let is_export = self.shapes.iter().any(|it| it.stated.is_some());
        if !is_export {
            self.close_nodes();
            self.merge_repeated_stores();
            self.merge_topics();
            self.extract_annotations();
        }
        let (groups, boxes): (Vec<usize>, Vec<usize>) =
            (0..self.shapes.len()).partition(|&it| self.is_group(it));
        if boxes.len() > BOXES_MAX {
            return Err(too_large(BOXES_MAX, "boxes"));
        }
        if boxes.is_empty() {
            let reason = self.remarks.first().map_or("", String::as_str);
            return Err(DrawingError::new(
                format!("the drawing has no boxes; draw some with labels, and connect them with arrows. {reason}").trim(),
            ));
        }
        let (mut guesses, mut kinds) = (Vec::new(), vec![None; self.shapes.len()]);
        for (index, guess) in self.guess_kinds().into_iter().enumerate() {
            let Some(guess) = guess else {
                continue;
            };
            let drawn = self.make_box(index, guess, &mut guesses);
            kinds[index] = find_preset(&drawn.kind).map(|it| it.behavior);
            self.document
                .layout
                .extend(self.shapes[index].at.map(|at| (drawn.id.clone(), at)));
            self.shapes[index].id = Some(drawn.id.clone());
            self.document.drawing.boxes.push(drawn);
        }
        self.dissolve_groups(&groups, &kinds)?;
        self.orient_links(&kinds);
        for link in core::mem::take(&mut self.links) {
            let [from, to] =
                [link.from, link.to].map(|it| self.shapes[it].id.clone().unwrap_or_default());
            let mut settings = link.settings;
            self.set_label(&mut settings, &link.text, "", None);
            if link.is_dashed {
                settings.set_default("async", "on");
            }
            self.document
                .drawing
                .arrows
                .push(DrawnArrow { from, to, settings });
        }
        if !is_export {
            self.remarks
                .extend(apply_labels(&mut self.document.drawing));
            self.set_odd_arrows_aside();
        }
        if self.document.notes.len() > NOTES_MAX {
            return Err(too_large(NOTES_MAX, "notes"));
        }
        let drawing = &self.document.drawing;
        self.document
            .layout
            .retain(|id, _| drawing.box_index(id).is_some());
        Ok(guesses)
    }

    /// Returns why the design can't run. A scenario adds operations and settings, so its reader has to check those files.
    pub(super) fn find_problem(&self) -> Option<DrawingError> {
        let drawing = &self.document.drawing;
        drawing.scenario.is_none().then(|| drawing.read().err())?
    }

    fn make_box(
        &mut self,
        index: usize,
        guess: KindGuess,
        guesses: &mut Vec<BoxGuess>,
    ) -> DrawnBox {
        let (mut text, at) = (self.shapes[index].text.clone(), self.shapes[index].at);
        let mut drawn = self.shapes[index].stated.clone().unwrap_or_else(|| {
            let (id, mut settings) = (self.unused_id(index), WrittenSettings::new());
            let (kind, reason, is_confident) = if self.is_id_counter(index) {
                settings = to_settings(&ID_COUNTER_SIZE);
                // The label decides which data a box has.
                text += if suggests_data(&text) {
                    ""
                } else {
                    " (ID counter)"
                };
                unsure_guess("redis-cluster", "it counts IDs, which a cache could evict")
            } else {
                guess
            };
            // On a canvas, most line breaks only make a label fit its box.
            if self.shapes[index].id.is_some()
                && let Some(name) = bracket_description(&text)
            {
                text = name;
            }
            if text.is_empty() && kind == Client.word() {
                "Client".clone_into(&mut text);
            }
            let label = format!("{:.NAME_CHARACTERS_MAX$}", to_one_line(&text));
            guesses.push(BoxGuess {
                id: id.clone(),
                label,
                kind: kind.to_owned(),
                reason,
                is_confident,
            });
            DrawnBox {
                id,
                kind: kind.to_owned(),
                settings,
            }
        });
        self.set_label(&mut drawn.settings, &text, &drawn.id, at);
        drawn
    }

    /// Sets the label, unless it is the one that is shown by default or the one that an export has recorded.
    fn set_label(
        &mut self,
        settings: &mut WrittenSettings,
        text: &str,
        default: &str,
        at: Option<[i32; 2]>,
    ) {
        let mut label = to_one_line(text);
        let recorded = settings.get("label").map_or(default, String::as_str);
        if to_one_line(recorded) == label {
            return;
        }
        if label.chars().count() > NAME_CHARACTERS_MAX {
            self.remarks.push(format!(
                "The label {} has more than {NAME_CHARACTERS_MAX} characters, so its full text is in a note.",
                excerpt(text)
            ));
            self.add_note(text, at.map(|[x, y]| [x, y + 80]));
            label = format!(
                "{:.60}",
                to_one_line(text.trim().lines().next().unwrap_or(text))
            );
        }
        settings.remove("label");
        settings
            .extend((!label.is_empty()).then(|| ("label".to_owned(), label.trim_end().to_owned())));
    }

    fn unused_id(&self, index: usize) -> String {
        let shape = &self.shapes[index];
        let own = shape
            .id
            .clone()
            .filter(|it| it.chars().count() <= 2 * ID_CHARACTERS_MAX);
        let stem = own.unwrap_or_else(|| {
            let (text, mut stem) = (shape.text.to_lowercase(), String::new());
            for word in text
                .split(|it: char| !it.is_alphanumeric())
                .filter(|it| !it.is_empty())
                .take(3)
            {
                match stem.chars().count() {
                    0 => stem = format!("{word:.ID_CHARACTERS_MAX$}"),
                    count if count + word.chars().count() < ID_CHARACTERS_MAX => {
                        stem += &format!("-{word}")
                    }
                    _ => break,
                }
            }
            if stem.is_empty() {
                "unnamed".to_owned()
            } else {
                stem
            }
        });
        let is_taken = |id: &str| {
            self.document.drawing.box_index(id).is_some()
                || self
                    .shapes
                    .iter()
                    .filter_map(|it| it.stated.as_ref())
                    .any(|it| it.id == id)
        };
        let (mut id, mut number) = (stem.clone(), 1);
        while is_taken(&id) {
            number += 1;
            id = format!("{stem}-{number}");
        }
        id
    }

    /// Turns each group's title into a note, and each link to a group into links to the boxes at its edge.
    fn dissolve_groups(
        &mut self,
        groups: &[usize],
        kinds: &[Option<BehaviorKind>],
    ) -> Result<(), DrawingError> {
        let mut ends = Vec::from_iter((0..self.shapes.len()).map(|it| [vec![it], vec![it]]));
        for &group in groups {
            let mut members = self.contents(group);
            members.retain(|&it| !self.is_group(it));
            let inner = Vec::from_iter(
                self.links
                    .iter()
                    .filter(|it| members.contains(&it.from) && members.contains(&it.to)),
            );
            let select = |keeps: &dyn Fn(usize) -> bool| {
                let kept = Vec::from_iter(members.iter().copied().filter(|&it| keeps(it)));
                if kept.is_empty() {
                    members.clone()
                } else {
                    kept
                }
            };
            // An arrow out of a store would be a change stream, so the box that uses the store is the sender.
            let is_active = |it: usize| kinds[it] != Some(Store);
            let exits = select(&|it| {
                is_active(it)
                    && !inner
                        .iter()
                        .any(|link| link.from == it && is_active(link.to))
            });
            ends[group] = [exits, select(&|it| inner.iter().all(|link| link.to != it))];
            let SketchShape { text, at, .. } = &self.shapes[group];
            let names = Vec::from_iter(members.iter().filter_map(|&it| self.shapes[it].id.clone()));
            let note = match at {
                None if !text.trim().is_empty() => {
                    format!("{}: {}", to_one_line(text), names.join(", "))
                }
                _ => text.clone(),
            };
            self.groups.push(DrawnGroup {
                title: format!("{:.NAME_CHARACTERS_MAX$}", to_one_line(text)),
                boxes: names,
            });
            self.add_note(&note, self.shapes[group].at);
        }
        if !groups.is_empty() {
            self.remarks.push(
                "Groups have no effect on a run, so their titles became notes. To put a box in one zone or region, set its zone or region."
                    .to_owned(),
            );
        }
        for link in core::mem::take(&mut self.links) {
            let (sources, targets) = (&ends[link.from][0], &ends[link.to][1]);
            let is_plain = !groups.contains(&link.from) && !groups.contains(&link.to);
            let before = self.links.len();
            for (&from, &to) in sources
                .iter()
                .flat_map(|from| targets.iter().map(move |to| (from, to)))
            {
                self.links
                    .extend((is_plain || from != to).then(|| SketchLink {
                        from,
                        to,
                        ..link.clone()
                    }));
                if self.links.len() > ARROWS_MAX {
                    return Err(too_large(ARROWS_MAX, "arrows"));
                }
            }
            if self.links.len() == before {
                self.add_note(&link.text, self.shapes[link.from].at);
            }
            if !is_plain {
                let [from, to] = [link.from, link.to].map(|it| excerpt(&self.shapes[it].text));
                self.remarks.push(match self.links.len() - before {
                    0 => format!("The arrow from {from} to {to} connects a box to its own group, so it was left out."),
                    1 => format!("The arrow from {from} to {to} touches a group, so it now touches the box inside."),
                    count => format!("The arrow from {from} to {to} touches a group, so it became {count} arrows between boxes."),
                });
            }
        }
        Ok(())
    }

    /// Points each link that has no head, or two, away from the clients and toward the stores.
    fn orient_links(&mut self, kinds: &[Option<BehaviorKind>]) {
        let count = self.links.iter().filter(|it| !it.is_directed).count();
        if count == 0 {
            return;
        }
        let mut distances = Vec::from_iter(
            kinds
                .iter()
                .map(|it| if *it == Some(Client) { 0 } else { usize::MAX }),
        );
        for distance in 0..BOXES_MAX {
            for link in &self.links {
                let ways = [(link.from, link.to), (link.to, link.from)];
                for &(from, to) in &ways[..if link.is_directed { 1 } else { 2 }] {
                    if distances[from] == distance && kinds[from] != Some(Store) {
                        distances[to] = distances[to].min(distance + 1);
                    }
                }
            }
        }
        let rank = |index: usize| {
            let is_leaf_cache = kinds[index] == Some(BehaviorKind::Cache) && distances[index] > 1;
            (kinds[index] == Some(Store), is_leaf_cache, distances[index])
        };
        for link in self
            .links
            .iter_mut()
            .filter(|it| !it.is_directed && rank(it.from) > rank(it.to))
        {
            (link.from, link.to) = (link.to, link.from);
        }
        self.remarks.push(format!(
            "Each line with no head or with two ({count} in all) became one arrow that points away from the clients."
        ));
    }
}
