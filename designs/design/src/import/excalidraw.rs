//! Finds the boxes and arrows in an Excalidraw scene. A scene is only a picture, so most decisions depend on distances.

use std::collections::BTreeMap;

use serde_json::Value;

use super::geometry::{Bounds, Point, nearest};
use super::scene::ElementKind::{Arrow, Frame, Line, Text};
use super::scene::{SceneElement, read_elements};
use super::sketch::{NOTES_MAX, Sketch, SketchLink, SketchShape, excerpt};
use super::too_large;
use crate::document::COORDINATE_PIXELS_MAX;
use crate::drawing::{ARROWS_MAX, BOXES_MAX, DrawingError};
use crate::guess::guess_kind;

/// How far from a box an arrow may end.
const ARROW_REACH_PIXELS: f64 = 80.0;
/// How far a caption may be from its icon, a label from its arrow, or the end of a plain line from its box.
const CAPTION_REACH_PIXELS: f64 = 30.0;
/// How far apart two strokes may be and still touch.
const TOUCH_PIXELS: f64 = 10.0;
/// The most words in a name. Longer text is a note, unless it is inside a box that has arrows.
const NAME_WORDS_MAX: usize = 8;
/// The size of a box on the whiteboard, and the space that it needs with its arrows.
const BOX_PIXELS: Point = [160.0, 72.0];
const SPACING_PIXELS: Point = [220.0, 100.0];

/// Something that an arrow can point to: a shape, an icon made of several, or free text.
struct Figure {
    bounds: Bounds,
    text: String,
    /// Whether the figure is only text.
    is_text: bool,
    /// Whether the figure is drawn around boxes.
    is_enclosure: bool,
    /// The figure that this one has become part of.
    merged_into: Option<usize>,
    /// Whether the text has become the label of an arrow.
    is_used: bool,
}

impl Figure {
    /// Returns how far the end of an arrow is. A box wins over its enclosure or a text, if that is about as near.
    fn distance(&self, point: Point) -> f64 {
        let gap = self.bounds.gap(Bounds::at(point));
        match (self.is_enclosure, self.is_text) {
            (true, _) => self.bounds.outline_distance(point) + TOUCH_PIXELS / 2.0,
            (_, true) => gap + ARROW_REACH_PIXELS - CAPTION_REACH_PIXELS,
            _ => gap,
        }
    }
}

struct Connector<'a> {
    element: &'a SceneElement<'a>,
    text: String,
    /// The figures at its two ends.
    ends: [Option<usize>; 2],
}

struct SceneReader<'a> {
    figures: Vec<Figure>,
    connectors: Vec<Connector<'a>>,
}

pub(super) fn parse(text: &str) -> Result<Sketch, DrawingError> {
    let scene: Value = serde_json::from_str(text).map_err(|error| {
        DrawingError::new(format!(
            "the Excalidraw file is damaged ({error}); save or copy the drawing again"
        ))
    })?;
    let elements = read_elements(&scene)?;
    let mut reader = SceneReader::new(&elements);
    if reader.connectors.len() > ARROWS_MAX {
        return Err(too_large(ARROWS_MAX, "arrows and lines"));
    }
    if reader.figures.len() > 2 * (BOXES_MAX + NOTES_MAX) {
        return Err(too_large(
            2 * (BOXES_MAX + NOTES_MAX),
            "separate shapes and texts",
        ));
    }
    reader.find_enclosures();
    reader.attach_inner_texts();
    reader.merge_stacked_shapes();
    reader.attach_captions();
    reader.connect_ends();
    reader.close_detailed_boxes();
    reader.redirect_from_schemas();
    reader.attach_arrow_labels();
    reader.join_paragraphs();
    let mut sketch = reader.into_sketch();
    if let Some(element) = elements.iter().find(|it| !it.is_placed) {
        sketch.remarks.push(format!(
            "The element with the ID {:?} has no valid position, so check the boxes and arrows against your drawing.",
            element.id
        ));
    }
    Ok(sketch)
}

fn is_schema(text: &str) -> bool {
    text.lines().any(|it| it.trim_end().ends_with('{'))
}

fn is_name(text: &str) -> bool {
    text.split_whitespace()
        .filter(|it| it.contains(char::is_alphabetic))
        .count()
        <= NAME_WORDS_MAX
}

/// Returns whether a group is one icon, as opposed to several boxes that were grouped in order to move them together.
fn is_icon(members: &[&SceneElement<'_>]) -> bool {
    let is_word =
        |it: &&&SceneElement<'_>| it.text.chars().filter(|it| it.is_alphabetic()).count() > 1;
    let texts = Vec::from_iter(members.iter().filter(is_word));
    let shapes = || members.iter().filter(|it| it.kind != Text);
    // Each text belongs to the smallest shape around it, or else to the nearest one.
    let owner = |text: &SceneElement<'_>| {
        let distance = |it: &SceneElement<'_>| match it.bounds.coverage(text.bounds) > 0.5 {
            true => -1.0 / it.bounds.area(),
            false => it.bounds.gap(text.bounds),
        };
        nearest(shapes().map(|it| (it.bounds, distance(it))), f64::INFINITY).map(|it| it.0)
    };
    let is_apart = |first: &SceneElement<'_>, second: &SceneElement<'_>| {
        first.text != second.text
            && owner(first)
                .zip(owner(second))
                .is_some_and(|(a, b)| a.gap(b) > TOUCH_PIXELS)
    };
    let has_bound_arrow =
        shapes().any(|it| it.kind == Arrow && it.bindings.iter().all(Option::is_some));
    shapes().any(|it| it.kind != Arrow)
        && (texts.len() < 2
            || texts.len() <= NAME_WORDS_MAX
                && !has_bound_arrow
                && !texts
                    .iter()
                    .any(|first| texts.iter().any(|second| is_apart(first, second))))
}

impl<'a> SceneReader<'a> {
    /// Makes a figure of each icon and of each other shape or text, and attaches bound texts and bound arrows.
    fn new(elements: &'a [SceneElement<'a>]) -> Self {
        let by_id = BTreeMap::from_iter(elements.iter().map(|it| (it.id, it)));
        let mut groups: BTreeMap<&str, Vec<&SceneElement<'_>>> = BTreeMap::new();
        for element in elements {
            element
                .groups
                .iter()
                .for_each(|it| groups.entry(it).or_default().push(element));
        }
        groups.retain(|_, members| is_icon(members));
        let container = |it: &SceneElement<'_>| {
            by_id
                .get(it.container?)
                .copied()
                .filter(|it| it.kind != Text)
        };
        let icon_of = |it: &'a SceneElement<'a>| {
            it.groups
                .iter()
                .rfind(|it| groups.contains_key(*it))
                .copied()
        };
        let mut reader = Self {
            figures: Vec::new(),
            connectors: Vec::new(),
        };
        let (mut figure_of, mut icons) = (
            BTreeMap::<&str, usize>::new(),
            BTreeMap::<&str, usize>::new(),
        );
        // Bound texts come last, so that their containers are known. Texts are joined from top to bottom.
        let (mut texts, others): (Vec<&SceneElement<'_>>, Vec<&SceneElement<'_>>) =
            elements.iter().partition(|it| it.kind == Text);
        texts.sort_by(|a, b| a.bounds.min[1].total_cmp(&b.bounds.min[1]));
        for element in others.into_iter().chain(texts) {
            let (icon, owner) = (icon_of(element), container(element).map(|it| it.id));
            let leaves_icon = |id: &&str| by_id.get(*id).is_some_and(|it| icon_of(it) != icon);
            if matches!(element.kind, Arrow | Line)
                && (icon.is_none() || element.bindings.iter().flatten().any(leaves_icon))
            {
                reader.connectors.push(Connector {
                    element,
                    text: element.text.to_owned(),
                    ends: [None; 2],
                });
                continue;
            }
            if let Some(connector) =
                owner.and_then(|id| reader.connectors.iter_mut().find(|it| it.element.id == id))
            {
                append_line(&mut connector.text, element.text);
                continue;
            }
            let known = owner
                .and_then(|it| figure_of.get(it))
                .or(icon.and_then(|it| icons.get(it)))
                .copied();
            let index = known.unwrap_or(reader.figures.len());
            if known.is_none() {
                reader.figures.push(Figure {
                    bounds: element.bounds,
                    text: String::new(),
                    is_text: element.kind == Text,
                    is_enclosure: element.kind == Frame,
                    merged_into: None,
                    is_used: false,
                });
            }
            let figure = &mut reader.figures[index];
            if owner.is_none() || known.is_none() {
                figure.bounds = figure.bounds.union(element.bounds);
            }
            append_line(&mut figure.text, element.text);
            figure_of.insert(element.id, index);
            icons.extend(icon.map(|it| (it, index)));
        }
        for connector in &mut reader.connectors {
            connector.ends = connector
                .element
                .bindings
                .map(|it| figure_of.get(it?).copied());
        }
        reader
    }

    /// Returns the figures that are still separate and that `keeps` accepts.
    fn select(&self, keeps: &dyn Fn(&Figure) -> bool) -> Vec<usize> {
        let is_kept = |it: &Figure| it.merged_into.is_none() && !it.is_used && keeps(it);
        (0..self.figures.len())
            .filter(|&it| is_kept(&self.figures[it]))
            .collect()
    }

    fn is_connected(&self, index: usize) -> bool {
        self.connectors
            .iter()
            .any(|it| it.ends.contains(&Some(index)))
    }

    /// Returns the smallest of `candidates` that is drawn around a figure.
    fn smallest_around(&self, index: usize, candidates: &[usize]) -> Option<usize> {
        let Figure {
            bounds, is_text, ..
        } = self.figures[index];
        let is_around = |it: &&usize| {
            let outer = self.figures[**it].bounds;
            match is_text {
                true => outer.coverage(bounds) > 0.5,
                false => outer.coverage(bounds) > 0.9 && outer.area() > 1.5 * bounds.area(),
            }
        };
        let areas = candidates
            .iter()
            .filter(is_around)
            .map(|&it| (it, self.figures[it].bounds.area()));
        nearest(areas, f64::INFINITY).map(|it| it.0)
    }

    /// Returns the nearest of `candidates` that is within `reach` of a figure.
    fn nearest_to(&self, index: usize, candidates: &[usize], reach: f64) -> Option<usize> {
        let gap = |it: usize| self.figures[it].bounds.gap(self.figures[index].bounds);
        nearest(candidates.iter().map(|&it| (it, gap(it))), reach).map(|it| it.0)
    }

    fn merge(&mut self, part: usize, whole: usize) {
        let (bounds, text) = (
            self.figures[part].bounds,
            core::mem::take(&mut self.figures[part].text),
        );
        self.figures[part].merged_into = Some(whole);
        append_line(&mut self.figures[whole].text, &text);
        self.figures[whole].bounds = self.figures[whole].bounds.union(bounds);
        for end in self
            .connectors
            .iter_mut()
            .flat_map(|it| &mut it.ends)
            .filter(|it| **it == Some(part))
        {
            *end = Some(whole);
        }
    }

    /// Marks each shape that is drawn around a shape with a label, or around two with arrows or captions.
    fn find_enclosures(&mut self) {
        let shapes = self.select(&|it| !it.is_text);
        let mut weights = Vec::from_iter(
            self.figures
                .iter()
                .map(|it| 2 * usize::from(!it.text.is_empty())),
        );
        for text in self.select(&|it| it.is_text) {
            self.smallest_around(text, &shapes)
                .into_iter()
                .for_each(|it| weights[it] = 2);
        }
        for text in self.select(&|it| it.is_text) {
            let caption = self.figures[text].bounds;
            let mut beside = shapes.clone();
            beside.retain(|&it| self.figures[it].bounds.coverage(caption) <= 0.5);
            if let Some(icon) = self.nearest_to(text, &beside, CAPTION_REACH_PIXELS) {
                weights[icon] = weights[icon].max(1);
            }
        }
        let mut contents = vec![0; self.figures.len()];
        for &inner in &shapes {
            if let Some(outer) = self.smallest_around(inner, &shapes) {
                contents[outer] += weights[inner].max(usize::from(self.is_connected(inner)));
                self.figures[outer].is_enclosure |= contents[outer] >= 2;
            }
        }
        for inner in self.select(&|it| it.is_enclosure) {
            let mut next = self.smallest_around(inner, &shapes);
            while let Some(outer) = next.filter(|&it| !self.figures[it].is_enclosure) {
                self.figures[outer].is_enclosure = true;
                next = self.smallest_around(outer, &shapes);
            }
        }
    }

    /// Makes the free text inside a box its label, and the text at the top of an enclosure its title.
    fn attach_inner_texts(&mut self) {
        let shapes = self.select(&|it| !it.is_text);
        for text in self.select(&|it| it.is_text) {
            let Some(shape) = self.smallest_around(text, &shapes) else {
                continue;
            };
            let (inner, outer) = (&self.figures[text], &self.figures[shape]);
            let is_title = outer.text.is_empty()
                && inner.bounds.min[1] - outer.bounds.min[1] < 2.0 * CAPTION_REACH_PIXELS
                && !self.is_connected(text);
            if !outer.is_enclosure || is_title {
                self.merge(text, shape);
            }
        }
    }

    /// Merges a shape without a label into one that it touches, as in a stack of servers or a cylinder of two ellipses.
    /// A copy in a stack can also repeat the label.
    fn merge_stacked_shapes(&mut self) {
        let shapes = self.select(&|it| !it.is_text && !it.is_enclosure);
        for &part in &shapes {
            let figure = &self.figures[part];
            let is_copy_of = |other: &Figure| {
                other.text == figure.text && other.bounds.coverage(figure.bounds) > 0.5
            };
            let others = shapes
                .iter()
                .filter(|&&it| it != part && self.figures[it].merged_into.is_none())
                .filter(|&&it| figure.text.is_empty() || is_copy_of(&self.figures[it]));
            let touching = others
                .filter(|&&it| self.figures[it].bounds.gap(figure.bounds) < TOUCH_PIXELS / 2.0);
            let overlaps =
                touching.map(|&it| (it, -self.figures[it].bounds.coverage(figure.bounds)));
            if let Some((whole, _)) = nearest(overlaps, 0.0) {
                self.merge(part, whole);
            }
        }
    }

    /// Gives each shape without a label the nearest name beside it.
    fn attach_captions(&mut self) {
        let names = self.select(&|it| it.is_text && is_name(&it.text));
        let mut pairs = Vec::new();
        for shape in self.select(&|it| !it.is_text && it.text.is_empty()) {
            let bounds = self.figures[shape].bounds;
            // The title of an enclosure is above it or names a kind, and the boxes inside get their captions first.
            let is_in_place = |it: &&usize| {
                !self.figures[shape].is_enclosure
                    || self.figures[**it].bounds.center()[1] < bounds.min[1]
                    || self.figures[**it].bounds.center()[1] > bounds.max[1]
                        && guess_kind(&self.figures[**it].text).is_some()
            };
            for &name in names.iter().filter(is_in_place) {
                let caption = self.figures[name].bounds;
                // A caption is usually centered, and the label of an arrow beside the icon isn't.
                let offset = (caption.center()[0] - bounds.center()[0]).abs();
                let penalty = if self.figures[shape].is_enclosure {
                    1e6
                } else {
                    0.0
                };
                let gap = bounds.gap(caption);
                pairs.extend((gap <= 2.0 * CAPTION_REACH_PIXELS).then_some((
                    gap + offset / 2.0 + penalty,
                    name,
                    shape,
                )));
            }
        }
        pairs.sort_by(|a, b| a.0.total_cmp(&b.0));
        for (_, name, shape) in pairs {
            if self.figures[shape].text.is_empty() && self.figures[name].merged_into.is_none() {
                self.merge(name, shape);
            }
        }
    }

    /// Finds the figure at each end that isn't bound to one.
    fn connect_ends(&mut self) {
        let candidates = self.select(&|it| !it.is_text || is_name(&it.text));
        for connector in &mut self.connectors {
            let element = connector.element;
            let reach = if element.kind == Arrow {
                ARROW_REACH_PIXELS
            } else {
                CAPTION_REACH_PIXELS
            };
            let find = |side: usize, other: Option<usize>| {
                let point = element.end(side);
                let others = candidates.iter().filter(|&&it| Some(it) != other);
                nearest(
                    others.map(|&it| (it, self.figures[it].distance(point))),
                    reach,
                )
            };
            // If both ends are near the same figure, the nearer end gets it.
            let distance = |side| find(side, None).map_or(f64::INFINITY, |it| it.1);
            for side in if distance(1) < distance(0) {
                [1, 0]
            } else {
                [0, 1]
            } {
                if connector.ends[side].is_none() {
                    connector.ends[side] = find(side, connector.ends[1 - side]).map(|it| it.0);
                }
            }
        }
        // An arrow that branches off another has the same source, and one that joins another has the same target.
        for (index, side) in (0..self.connectors.len()).flat_map(|it| [(it, 0), (it, 1)]) {
            let Connector { element, ends, .. } = self.connectors[index];
            if ends[side].is_none() && ends[1 - side].is_some() {
                let branches = self.connectors.iter().filter_map(|other| {
                    let far = other.ends[side]
                        .or(other.ends[1 - side].filter(|_| !other.element.is_directed));
                    let gap = Bounds::at(element.end(side)).path_gap(&other.element.path);
                    Some((far.filter(|_| far != ends[1 - side])?, gap))
                });
                self.connectors[index].ends[side] = nearest(branches, TOUCH_PIXELS)
                    .map(|it| it.0)
                    .filter(|_| element.is_directed);
            }
        }
    }

    /// Makes a box of an enclosure that has the arrows and names a kind, while the shapes inside do neither. Those become notes.
    fn close_detailed_boxes(&mut self) {
        for outer in self.select(&|it| it.is_enclosure) {
            let mut inside = self.select(&|_| true);
            inside.retain(|&it| self.smallest_around(it, &[outer]).is_some());
            if !self.is_connected(outer)
                || inside
                    .iter()
                    .any(|&it| self.is_connected(it) || self.figures[it].is_enclosure)
            {
                continue;
            }
            let names_kind = |it: &usize| {
                let text = &self.figures[*it].text;
                is_name(text) && guess_kind(text).is_some()
            };
            match Vec::from_iter(inside.iter().copied().filter(names_kind))[..] {
                [name] if self.figures[name].is_text && self.figures[outer].text.is_empty() => {
                    self.merge(name, outer)
                }
                _ => continue,
            }
            self.figures[outer].is_enclosure = false;
            inside
                .iter()
                .for_each(|&it| self.figures[it].is_text = true);
        }
    }

    /// Makes each name that is beside an arrow, and that no arrow points to, the label of that arrow.
    fn attach_arrow_labels(&mut self) {
        for text in self.select(&|it| it.is_text && is_name(&it.text) && !is_schema(&it.text)) {
            let bounds = self.figures[text].bounds;
            let unlabeled = self
                .connectors
                .iter()
                .enumerate()
                .filter(|(_, it)| it.text.is_empty() && !it.ends.contains(&None));
            let gaps = unlabeled.map(|(index, it)| (index, bounds.path_gap(&it.element.path)));
            if let Some((index, _)) =
                nearest(gaps, CAPTION_REACH_PIXELS).filter(|_| !self.is_connected(text))
            {
                self.connectors[index]
                    .text
                    .clone_from(&self.figures[text].text);
                self.figures[text].is_used = true;
            }
        }
    }

    /// An arrow to a schema, such as `{ id, score }`, means the box that the schema is written beside.
    fn redirect_from_schemas(&mut self) {
        let shapes = self.select(&|it| !it.is_text && !it.is_enclosure);
        for schema in self.select(&|it| it.is_text && is_schema(&it.text)) {
            let owner = self.nearest_to(schema, &shapes, ARROW_REACH_PIXELS);
            for ends in self.connectors.iter_mut().map(|it| &mut it.ends) {
                let owner = owner.filter(|_| !ends.contains(&owner));
                *ends = ends.map(|it| if it == Some(schema) { owner } else { it });
            }
        }
    }

    /// Joins the free texts that follow one another, because some authors make a separate one of each line.
    fn join_paragraphs(&mut self) {
        let mut texts = self.select(&|it| it.is_text);
        texts.retain(|&it| !self.is_connected(it));
        let lines = Vec::from_iter(texts.iter().map(|&it| self.figures[it].bounds));
        for (position, &text) in texts.iter().enumerate() {
            let gaps = (0..position).map(|it| (texts[it], lines[it].gap(lines[position])));
            if let Some((above, _)) = nearest(gaps, CAPTION_REACH_PIXELS) {
                self.merge(text, self.figures[above].merged_into.unwrap_or(above));
            }
        }
    }

    fn is_box(&self, index: usize) -> bool {
        let figure = &self.figures[index];
        let links = self
            .connectors
            .iter()
            .filter(|it| it.ends.contains(&Some(index)) && !it.ends.contains(&None));
        match links.count() {
            _ if figure.is_enclosure => false,
            // A number in a circle marks a step.
            0 => {
                !figure.is_text
                    && figure.text.contains(char::is_alphabetic)
                    && is_name(&figure.text)
            }
            // An arrow from a paragraph only shows what the paragraph is about.
            1 if figure.is_text => is_name(&figure.text),
            _ => true,
        }
    }

    /// Returns a function from the scene's coordinates to the whiteboard's. It scales the picture to suit the whiteboard's boxes.
    fn placement(&self, boxes: &[usize]) -> impl Fn(Point) -> [i32; 2] + use<> {
        let centers = Vec::from_iter(boxes.iter().map(|&it| self.figures[it].bounds.center()));
        let mut scale: f64 = 0.5;
        for (index, first) in centers.iter().enumerate() {
            for second in &centers[..index] {
                let needed =
                    |axis: usize| SPACING_PIXELS[axis] / (first[axis] - second[axis]).abs();
                scale = scale.max(needed(0).min(needed(1)).min(2.0));
            }
        }
        let all = self
            .figures
            .iter()
            .map(|it| it.bounds)
            .reduce(Bounds::union)
            .unwrap_or(Bounds::at([0.0; 2]));
        let extent = (all.max[0] - all.min[0]).max(all.max[1] - all.min[1]);
        let scale = scale.min((f64::from(COORDINATE_PIXELS_MAX) - 2.0 * BOX_PIXELS[0]) / extent);
        move |point| {
            [0, 1].map(|axis| {
                let pixels = (point[axis] - all.min[axis]) * scale + BOX_PIXELS[axis] / 2.0;
                // The label of a stray arrow can be far from every figure.
                (pixels.round() as i32).clamp(-COORDINATE_PIXELS_MAX, COORDINATE_PIXELS_MAX)
            })
        }
    }

    fn into_sketch(self) -> Sketch {
        let all = self.select(&|_| true);
        let boxes = Vec::from_iter(all.iter().copied().filter(|&it| self.is_box(it)));
        let enclosures = self.select(&|it| it.is_enclosure);
        let parents = BTreeMap::from_iter(
            boxes
                .iter()
                .chain(&enclosures)
                .filter_map(|&it| Some((it, self.smallest_around(it, &enclosures)?))),
        );
        // An enclosure without boxes is a box itself if it has arrows, as a queue that is drawn with its messages is.
        let mut kept = boxes.clone();
        kept.extend(enclosures.iter().filter(|&&it| self.is_connected(it)));
        let mut next = 0;
        while let Some(index) = kept.get(next) {
            let parent = parents.get(index).filter(|it| !kept.contains(it));
            kept.extend(parent);
            next += 1;
        }
        let (place, mut sketch) = (self.placement(&boxes), Sketch::default());
        let position = |figure: usize| kept.iter().position(|&it| it == figure);
        let mut notes = self.select(&|it| it.is_text);
        notes.retain(|it| !kept.contains(it));
        for &index in &kept {
            let (figure, is_group) = (
                &self.figures[index],
                kept.iter().any(|it| parents.get(it) == Some(&index)),
            );
            let [x, y] = place(figure.bounds.center());
            let corner = [x - BOX_PIXELS[0] as i32 / 2, y - BOX_PIXELS[1] as i32 / 2];
            let note = self.nearest_to(index, &notes, ARROW_REACH_PIXELS);
            sketch.shapes.push(SketchShape {
                nearby_note: note.map_or(String::new(), |it| self.figures[it].text.clone()),
                text: figure.text.clone(),
                parent: parents.get(&index).and_then(|&it| position(it)),
                at: Some(if is_group {
                    place(figure.bounds.min)
                } else {
                    corner
                }),
                ..SketchShape::default()
            });
        }
        let mut decorations = 0;
        for figure in all
            .iter()
            .filter(|it| !kept.contains(it))
            .map(|&it| &self.figures[it])
        {
            decorations += usize::from(figure.text.is_empty() && !figure.is_text);
            sketch.add_note(&figure.text, Some(place(figure.bounds.min)));
        }
        for Connector {
            element,
            text,
            ends,
        } in &self.connectors
        {
            if let [Some(from), Some(to)] = ends.map(|it| position(it?)) {
                let (is_dashed, is_directed) = (element.is_dashed, element.is_directed);
                sketch.links.push(SketchLink {
                    from,
                    to,
                    text: text.clone(),
                    is_dashed,
                    is_directed,
                    ..SketchLink::default()
                });
                continue;
            }
            sketch.add_note(text, Some(place(element.bounds.center())));
            let [from, to] = ends.map(|it| {
                it.map_or("empty space".to_owned(), |it| {
                    excerpt(&self.figures[it].text)
                })
            });
            match element.kind == Arrow && (!text.is_empty() || ends.iter().any(Option::is_some)) {
                true => sketch.remarks.push(format!(
                    "The arrow from {from} to {to} doesn't connect two boxes, so it was left out."
                )),
                false => decorations += 1,
            }
        }
        if decorations > 0 {
            sketch.remarks.push(format!("Shapes and lines that have no label and connect nothing were left out ({decorations} in all)."));
        }
        sketch
    }
}

fn append_line(text: &mut String, line: &str) {
    let line = line.trim();
    if !line.is_empty() && text.as_str() != line {
        text.push_str(if text.is_empty() { "" } else { "\n" });
        text.push_str(line);
    }
}
