//! Tests of how a drawing is read.

mod documents;
mod errors;
mod random;
mod readings;
#[path = "../../../../engine/tests/suite/seeded/mod.rs"]
mod seeded;

use kvorum_design::internal::{DesignDrawing, DesignGraph, DrawingError};

fn read(text: &str) -> Result<DesignGraph, DrawingError> {
    DesignDrawing::parse(text)?.read()
}
