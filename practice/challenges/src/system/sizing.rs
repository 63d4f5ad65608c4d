//! Sizes the machines of a challenge that isn't about sizing. A count in the starting design is part of its story.

use kvorum_design::{AUTO_NODES, BehaviorKind, DesignDrawing, DesignGraph};
use kvorum_estimator::Catalog;
use kvorum_load_model::size_graph;

use super::SystemChallenge;

const NODES: &str = "nodes";

/// The whiteboard lets a new box size itself, but here the challenge decides which boxes do.
pub(super) fn without_auto_nodes(mut drawing: DesignDrawing) -> DesignDrawing {
    for each in drawing.boxes.iter_mut().filter(|it| it.sizes_itself()) {
        each.settings.remove(NODES);
    }
    drawing
}

impl SystemChallenge {
    /// Gives a count to each box that has none from the learner or from the starting design.
    pub(super) fn size_machines(&self, graph: DesignGraph) -> Result<DesignGraph, String> {
        if self.budget_usd.is_some() {
            return Ok(graph);
        }
        let mut drawing = graph.drawing.clone();
        for (drawn, each) in drawing.boxes.iter_mut().zip(&graph.boxes) {
            let is_given = each.settings.contains_key(NODES)
                || self.starting_settings(each.preset).contains_key(NODES);
            if !is_given && each.kind() != BehaviorKind::Client {
                drawn
                    .settings
                    .insert(NODES.to_owned(), AUTO_NODES.to_owned());
            }
        }
        let mut busiest = drawing.read().map_err(|it| it.message)?;
        busiest.workload.rate *= self.burst;
        let sized = size_graph(&busiest, Catalog::built_in()).map_err(|it| it.message)?;
        // The counts are written down, so that no run sizes the boxes again for the usual traffic.
        let mut drawing = graph.drawing;
        for ((drawn, old), new) in drawing.boxes.iter_mut().zip(&graph.boxes).zip(&sized.boxes) {
            if new.machines.nodes != old.machines.nodes {
                drawn
                    .settings
                    .insert(NODES.to_owned(), new.machines.nodes.to_string());
            }
        }
        drawing.read().map_err(|it| it.message)
    }
}
