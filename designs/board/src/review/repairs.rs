//! Proposes the fixes that the judge's search lacks, because they add a box or change its kind. The caller tests each one before it offers it.

use kvorum_design::BehaviorKind::{Client, Service, Worker};
use kvorum_design::{BoxIndex, find_preset};
use kvorum_design_check::{DrawingEdits, EditableDesign, EditedPlace};

use super::shapes::PathShape;
use super::subject::ReviewSubject;

/// The ID of a cache that a fix adds.
const ADDED_CACHE: &str = "hot-keys";

impl ReviewSubject<'_> {
    fn is_drawn_as(&self, id: &str, index: BoxIndex) -> bool {
        self.graph.find_box(id) == Some(index)
    }

    fn drawn_id(&self, index: BoxIndex) -> &str {
        let drawn = self
            .drawing
            .boxes
            .iter()
            .find(|it| self.is_drawn_as(&it.id, index));
        drawn.map_or(&self.graph.boxes[index].id, |it| &it.id)
    }

    fn callers(&self, index: BoxIndex) -> impl Iterator<Item = BoxIndex> {
        let used = self.used_boxes();
        self.graph
            .arrows
            .iter()
            .filter(move |it| it.to == index && used.contains(&it.from))
            .map(|it| it.from)
    }

    fn redraw_box(
        &self,
        index: BoxIndex,
        kind: Option<&str>,
        settings: &[(&str, &str)],
    ) -> DrawingEdits {
        let (mut edits, boxes) = (self.edits(), self.drawing.boxes.iter().enumerate());
        for (position, drawn) in boxes.filter(|it| self.is_drawn_as(&it.1.id, index)) {
            edits.set_kind(position, kind.unwrap_or(&drawn.kind));
            for (name, value) in settings {
                edits.set(EditedPlace::Box(position), name, value);
            }
        }
        edits
    }

    /// Returns drawings in which the box no longer has this place on the paths.
    pub(super) fn repair_shape(&self, shape: PathShape, index: BoxIndex) -> Vec<DrawingEdits> {
        let graph = &self.graph;
        match shape {
            PathShape::Unawaited | PathShape::Queued | PathShape::QueuedClaim => Vec::new(),
            PathShape::OnlyCache => Vec::from_iter(find_preset("redis-cluster").map(|cluster| {
                let settings = cluster.settings.iter().filter(|it| it.0 != "nodes");
                let settings = Vec::from_iter(settings.map(|it| (it.0.as_str(), it.1.as_str())));
                let kind = if graph.boxes[index].parts.is_empty() {
                    "store"
                } else {
                    "shard"
                };
                self.redraw_box(index, Some(kind), &settings)
            })),
        }
    }

    /// Returns drawings that take a hot key's load off a box, by batching, caching or splitting it.
    pub(super) fn repair_hot_spot(&self, index: BoxIndex) -> Vec<DrawingEdits> {
        let (graph, mut drawings) = (&self.graph, Vec::new());
        for consumer in graph
            .arrows
            .iter()
            .filter(|it| it.from == index)
            .map(|it| it.to)
        {
            if matches!(graph.boxes[consumer].kind(), Service | Worker) {
                drawings.push(self.redraw_box(consumer, Some("worker"), &[("batch", "1000")]));
            }
        }
        if graph.boxes[index].as_store().is_some() {
            for caller in self
                .callers(index)
                .filter(|&it| matches!(graph.boxes[it].kind(), Client | Service))
            {
                let mut cached = self.edits();
                let kind = if graph.boxes[caller].kind() == Client {
                    "cache"
                } else {
                    "local-cache"
                };
                cached.add_box(ADDED_CACHE, kind, &[("ttl", "1s")]);
                cached.add_arrow(
                    self.drawn_id(caller),
                    ADDED_CACHE,
                    &[("operations", "reads")],
                );
                drawings.push(cached);
            }
            drawings.push(self.redraw_box(index, None, &[("hotsplit", "10")]));
        }
        drawings
    }
}
