//! A drawing that can only be changed in ways that its author could follow, and that records each change.

use std::collections::BTreeSet;
use std::sync::Arc;

use kvorum_design::{DesignDrawing, DrawingError, PartChange, SettingsByName, WrittenSettings};

pub(super) const PARTS: &str = "parts";

/// A position in the edited drawing's boxes, tables or arrows.
#[derive(Clone, Copy)]
pub enum EditedPlace {
    Box(usize),
    Table(usize),
    Arrow(usize),
}

/// The edits of one box, table or arrow that the author wrote. An edit that a later one takes back isn't kept.
#[derive(Clone, Default)]
pub(super) struct PlaceEdits {
    pub(super) kind: Option<String>,
    pub(super) parts: PartChange,
    /// The entries to remove from the list of parts, as the author wrote them.
    pub(super) dropped: Vec<String>,
    pub(super) set: WrittenSettings,
    pub(super) removed: BTreeSet<String>,
}

/// A drawing, and the edits that have been made in it. It prints as instructions, such as `set read = "quorum" on db`.
#[derive(Clone)]
pub struct DrawingEdits {
    pub(super) written: Arc<DesignDrawing>,
    /// The result of the edits. New boxes and arrows follow those that are left of the author's.
    pub(super) drawing: DesignDrawing,
    /// These three lists have an item for each box, table and arrow that the author wrote. A removed arrow has `None`.
    pub(super) boxes: Vec<PlaceEdits>,
    pub(super) tables: Vec<PlaceEdits>,
    pub(super) arrows: Vec<Option<PlaceEdits>>,
}

impl DrawingEdits {
    /// Starts with no edits.
    #[must_use]
    pub fn new(written: &DesignDrawing) -> Self {
        Self {
            written: Arc::new(written.clone()),
            drawing: written.clone(),
            boxes: vec![PlaceEdits::default(); written.boxes.len()],
            tables: vec![PlaceEdits::default(); written.tables.len()],
            arrows: vec![Some(PlaceEdits::default()); written.arrows.len()],
        }
    }

    /// Returns the drawing after the edits.
    #[must_use]
    pub fn drawing(&self) -> &DesignDrawing {
        &self.drawing
    }

    pub fn set(&mut self, place: EditedPlace, name: &str, value: &str) {
        self.write(place, name, Some(value));
    }

    /// Removes each setting whose name and value match.
    pub(super) fn remove_if(&mut self, place: EditedPlace, matches: &dyn Fn(&str, &str) -> bool) {
        for (name, value) in self.settings(place).clone() {
            if matches(&name, &value) {
                self.write(place, &name, None);
            }
        }
    }

    fn settings(&mut self, place: EditedPlace) -> &mut WrittenSettings {
        match place {
            EditedPlace::Box(index) => &mut self.drawing.boxes[index].settings,
            EditedPlace::Table(index) => &mut self.drawing.tables[index].1,
            EditedPlace::Arrow(index) => &mut self.drawing.arrows[index].settings,
        }
    }

    pub(super) fn write(&mut self, place: EditedPlace, name: &str, value: Option<&str>) {
        match value {
            Some(value) => self.settings(place).set(name, value),
            None => drop(self.settings(place).remove(name)),
        }
        let written = &self.written;
        let record = match place {
            EditedPlace::Box(index) => {
                (self.boxes.get_mut(index)).map(|it| (it, &written.boxes[index].settings))
            }
            EditedPlace::Table(index) => Some((&mut self.tables[index], &written.tables[index].1)),
            EditedPlace::Arrow(index) => (self.arrows.iter_mut().zip(&written.arrows))
                .filter_map(|it| Some((it.0.as_mut()?, &it.1.settings)))
                .nth(index),
        };
        // A new box or arrow is described as a whole.
        let Some((edits, own)) = record else {
            return;
        };
        edits.set.remove(name);
        edits.removed.remove(name);
        match value {
            _ if own.get(name).map(String::as_str) == value => {}
            Some(value) => edits.set.set(name, value),
            None => drop(edits.removed.insert(name.to_owned())),
        }
    }

    pub fn set_kind(&mut self, index: usize, kind: &str) {
        kind.clone_into(&mut self.drawing.boxes[index].kind);
        if let Some(edits) = self.boxes.get_mut(index) {
            edits.kind = (self.written.boxes[index].kind != kind).then(|| kind.to_owned());
        }
    }

    /// Takes back the edits of one box.
    pub(super) fn restore_box(&mut self, index: usize) {
        if let Some(written) = self.written.boxes.get(index) {
            self.drawing.boxes[index].clone_from(written);
            self.boxes[index] = PlaceEdits::default();
        }
    }

    pub fn add_box(&mut self, id: &str, kind: &str, settings: &[(&str, &str)]) {
        self.drawing.add_box(id, kind, settings);
    }

    pub fn add_arrow(&mut self, from: &str, to: &str, settings: &[(&str, &str)]) {
        self.drawing.add_arrow(from, to, settings);
    }

    pub(super) fn remove_arrow(&mut self, index: usize) {
        self.drawing.arrows.remove(index);
        if let Some(edits) = self.arrows.iter_mut().filter(|it| it.is_some()).nth(index) {
            *edits = None;
        }
    }

    /// Adds a part to a store, with the parts that it needs.
    pub fn add_part(&mut self, id: &str, name: &str) -> Result<(), DrawingError> {
        let change = self.drawing.add_part_with_needs(id, name)?;
        self.record_store_edit(&change);
        Ok(())
    }

    /// Changes a store's settings. If it is open, this adds and removes the parts that they imply.
    pub fn set_store_settings(
        &mut self,
        id: &str,
        settings: &[(&str, &str)],
    ) -> Result<(), DrawingError> {
        let change = self.drawing.set_store_settings(id, settings)?;
        self.record_store_edit(&change);
        Ok(())
    }

    fn record_store_edit(&mut self, change: &PartChange) {
        for (index, name, value) in &change.writes {
            self.write(EditedPlace::Box(*index), name, value.as_deref());
            if let Some(edits) = self.boxes.get_mut(*index).filter(|_| name == PARTS) {
                // The store's editor has rewritten the whole list, which replaces the edits of single entries.
                edits.parts = PartChange::default();
                edits.dropped.clear();
            }
        }
    }
}
