//! Tests of the search, on whole designs.

mod claims;
mod mistakes;
mod predictions;
mod reference;
mod store_rules;

use kvorum_design::internal::{DesignDrawing, DesignGraph};
use kvorum_design_search::internal::{SystemClaim, SystemFinding, search_system};

/// Builds a design from arrows that are separated by semicolons. A box without an entry has its ID as its kind.
fn design(arrows: &str, boxes: &str) -> DesignGraph {
    let text = format!(
        "arrows = {:?}\nboxes = {{ {boxes} }}",
        Vec::from_iter(arrows.split(';'))
    );
    let mut drawing = DesignDrawing::parse(&text).expect("the text must be TOML");
    for id in drawing
        .arrows
        .clone()
        .into_iter()
        .flat_map(|it| [it.from, it.to])
    {
        if drawing.box_index(&id).is_none() {
            drawing.add_box(&id, &id, &[]);
        }
    }
    drawing.read().expect("the design must be valid")
}

fn search(graph: &DesignGraph, claim: &str) -> SystemFinding {
    search_system(
        graph,
        &SystemClaim::parse(claim, graph).expect("the claim must be valid"),
        &mut |_| true,
    )
}
