//! Keeps the labels, notes and positions of a `[board]`.

use kvorum_design::{DesignDocument, DesignDrawing, DrawnNote, SettingsByName};

use super::board::{BoardGraph, BoxKind};

impl BoardGraph {
    /// Adds what has no effect on a run to a document that this board has rewired.
    pub(super) fn annotate(&self, document: &mut DesignDocument) {
        let drawing = &mut document.drawing;
        let partition = self.boxes_of_kind(BoxKind::Partition).next_back();
        let label = partition.and_then(|it| it.label.clone());
        if let Some((index, label)) = drawing.box_index("store").zip(label) {
            drawing.boxes[index].settings.set("label", label);
        }
        document.notes.splice(..0, self.leftover_notes(drawing));
        // Of the parts of the store, the partition comes last, so its position wins.
        let mut placed = Vec::from_iter(&self.boxes);
        placed.sort_by_key(|it| it.kind == BoxKind::Partition);
        document.layout = placed
            .into_iter()
            .filter_map(|it| self.graph_id(it).zip(it.at))
            .filter(|(id, _)| drawing.box_index(id).is_some())
            .collect();
    }

    /// Returns the board's notes, and a note for each label that the graph has no place for.
    fn leftover_notes(&self, drawing: &DesignDrawing) -> Vec<DrawnNote> {
        let mut notes = Vec::new();
        for each in &self.boxes {
            let kept = self.graph_id(each).and_then(|it| drawing.box_index(&it));
            let label = kept.and_then(|it| drawing.boxes[it].settings.get("label"));
            let text = match (each.kind, &each.label) {
                (BoxKind::Note, _) => each.name(),
                (BoxKind::Box, _) if kept.is_none() => each.name(),
                (kind, Some(own)) if label != Some(own) => {
                    format!("{}: {own}", kind.id_and_title().1)
                }
                _ => continue,
            };
            notes.push(DrawnNote { text, at: each.at });
        }
        // In a graph, an arrow's label can restrict its operations. Here it was only a caption.
        for arrow in &self.arrows {
            let ends = self.find_box(&arrow.from).zip(self.find_box(&arrow.to));
            if let (Some((from, to)), Some(label)) = (ends, &arrow.label) {
                let text = format!("{} to {}: {label}", from.name(), to.name());
                notes.push(DrawnNote { text, at: None });
            }
        }
        notes
    }
}
