//! Tests of how a drawing is imported and read.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod authors_meaning;
mod documents;
mod drawn_nodes;
mod errors;
mod excalidraw;
mod guesses;
mod homes;
mod mermaid;
mod products;
mod random;
mod readings;
#[path = "../../../../engine/tests/suite/seeded/mod.rs"]
mod seeded;

use kvorum_design::{
    DesignDocument, DesignDrawing, DesignGraph, DrawingError, DrawnArrow, ImportedDesign,
    import_drawing,
};

fn read(text: &str) -> Result<DesignGraph, DrawingError> {
    DesignDrawing::parse(text)?.read()
}

fn boxes(design: &ImportedDesign) -> Vec<String> {
    let boxes = design.document.drawing.boxes.iter();
    boxes.map(|it| format!("{}: {}", it.id, it.kind)).collect()
}

fn arrows(design: &ImportedDesign) -> Vec<String> {
    let write = |DrawnArrow { from, to, settings }: &DrawnArrow| {
        let head = if settings.contains_key("async") {
            "~>"
        } else {
            "->"
        };
        let label = settings
            .get("label")
            .map_or(String::new(), |it| format!(": {it}"));
        format!("{from} {head} {to}{label}")
    };
    design.document.drawing.arrows.iter().map(write).collect()
}

fn notes(design: &ImportedDesign) -> Vec<&str> {
    design
        .document
        .notes
        .iter()
        .map(|it| it.text.as_str())
        .collect()
}

/// Checks that each arrow of an import has both of its boxes, and that the design survives being saved in both formats.
fn assert_valid(design: &ImportedDesign) {
    let document = &design.document;
    let mut ends = document
        .drawing
        .arrows
        .iter()
        .flat_map(|it| [&it.from, &it.to]);
    assert!(ends.all(|it| document.drawing.box_index(it).is_some()));
    assert_eq!(
        DesignDocument::parse(&document.to_toml()).as_ref(),
        Ok(document)
    );
    assert_eq!(
        import_drawing(&document.to_mermaid())
            .map(|it| it.document)
            .as_ref(),
        Ok(document)
    );
}
