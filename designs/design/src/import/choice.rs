//! Separates the sketches on one canvas, and suggests the diagram that shows the whole design.

use serde::Serialize;

use super::sketch::{Sketch, name_of};
use super::words::WORDS;
use crate::guess::guess_kind;
use crate::options::BehaviorKind;
use crate::preset::{StorePart, find_preset};

/// Fewer connected shapes are a detail of the nearest sketch.
const SKETCH_SHAPES_MIN: usize = 3;
/// More boxes don't make a diagram more likely to be the main one.
const COUNTED_BOXES_MAX: usize = 16;

/// One of the diagrams in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DiagramChoice {
    pub title: String,
    /// The names of its connected boxes.
    pub boxes: Vec<String>,
}

impl Sketch {
    fn connected_boxes(&self) -> impl Iterator<Item = usize> {
        (0..self.shapes.len()).filter(|&it| !self.is_group(it) && self.is_reached(it))
    }

    pub(super) fn to_choice(&self, title: String) -> DiagramChoice {
        let names = self
            .connected_boxes()
            .map(|it| name_of(&self.shapes[it].text));
        DiagramChoice {
            title,
            boxes: names.filter(|it| !it.is_empty()).collect(),
        }
    }

    /// Rates how much a diagram looks like a whole system: many kinds of box, few unknown ones, and a fitting title.
    pub(super) fn completeness(&self, title: &str) -> i64 {
        let kinds = Vec::from_iter(self.connected_boxes().map(|index| {
            let shape = &self.shapes[index];
            guess_kind(&shape.text).or_else(|| find_preset(shape.outline_kind?))
        }));
        let known = || {
            kinds
                .iter()
                .flatten()
                .filter(|it| it.part != Some(StorePart::Detail))
        };
        let behaviors = BehaviorKind::ALL
            .iter()
            .filter(|&&kind| known().any(|it| it.behavior == kind));
        let merits = 3 * behaviors.count()
            + known().count().min(COUNTED_BOXES_MAX)
            + 4 * usize::from(known().any(|it| it.behavior.holds_values()))
            + 8 * usize::from(WORDS.main_titles.is_in(title));
        let flaws = kinds.iter().filter(|it| it.is_none()).count()
            + 3 * usize::from(WORDS.side_titles.is_in(title));
        merits as i64 - flaws as i64
    }

    /// Returns the sketches that no arrow joins, from top to bottom, or nothing if there is only one.
    pub(super) fn separate_sketches(&self) -> Vec<Self> {
        let all = 0..self.shapes.len();
        let mut owners = Vec::from_iter(all.clone());
        let nested = all.clone().flat_map(|inner| {
            self.ancestors(inner)
                .filter(|&it| self.is_linked(it))
                .map(move |it| (inner, it))
        });
        for (first, second) in self.links.iter().map(|it| (it.from, it.to)).chain(nested) {
            let (old, new) = (owners[first], owners[second]);
            owners
                .iter_mut()
                .filter(|it| **it == old)
                .for_each(|it| *it = new);
        }
        let members = |owner: usize| Vec::from_iter(all.clone().filter(|&it| owners[it] == owner));
        let mut heads = Vec::from_iter(
            all.clone()
                .filter(|&it| members(it).len() >= SKETCH_SHAPES_MIN),
        );
        if heads.len() < 2 {
            return Vec::new();
        }
        let place = |index: usize| self.shapes[index].at.unwrap_or_default();
        heads.sort_by_cached_key(|&head| members(head).into_iter().map(|it| place(it)[1]).min());
        let nearest = |[x, y]: [i32; 2]| {
            let anchors = all.clone().filter(|&it| heads.contains(&owners[it]));
            anchors
                .min_by_key(|&it| place(it)[0].abs_diff(x) + place(it)[1].abs_diff(y))
                .map(|it| owners[it])
        };
        let homes = Vec::from_iter(owners.iter().map(|&it| {
            if heads.contains(&it) {
                Some(it)
            } else {
                nearest(place(it))
            }
        }));
        let note_homes = Vec::from_iter(
            self.document
                .notes
                .iter()
                .map(|it| nearest(it.at.unwrap_or_default())),
        );
        let extract = |&head: &usize| {
            let mut sketch = self.clone();
            let boxes = all
                .clone()
                .filter(|&it| homes[it] == Some(head) && !self.is_group(it));
            let kept = Vec::from_iter(boxes.flat_map(|it| self.ancestors(it).chain([it])));
            sketch.retain_shapes(&|it| kept.contains(&it));
            let mut note_homes = note_homes.iter();
            sketch
                .document
                .notes
                .retain(|_| note_homes.next() == Some(&Some(head)));
            sketch
        };
        heads.iter().map(extract).collect()
    }
}
