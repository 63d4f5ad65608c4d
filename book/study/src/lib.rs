//! The calls behind the book's study, interview and exercise pages.
//!
//! `kvorum learn` links this crate natively. The static site loads it as a second WebAssembly module, so that a lesson
//! only has to download the smaller module of [`kvorum_labs`]. The plan module is this crate without the simulator and the
//! interviewer, and answers only the calls that `designs/page-calls/src/table.rs` marks `Plan`.
//! The script `book/wasm/build` compiles all three.

#[cfg(test)]
use kvorum_lessons as _;

mod board;
#[cfg(any(target_arch = "wasm32", test))]
mod clock;
mod data;
pub mod exercise;
#[cfg(any(target_arch = "wasm32", test))]
mod interview;
#[cfg(any(target_arch = "wasm32", test))]
mod page;
pub mod quiz;

use kvorum_labs::Declined;

/// Declines a request that lacks a field, or has one of the wrong form.
fn malformed(message: impl ToString) -> Declined {
    Declined::new(Declined::MALFORMED, message)
}

/// Declines a request that names something that doesn't exist.
fn unknown(message: impl ToString) -> Declined {
    Declined::new(Declined::UNKNOWN, message)
}

pub use kvorum_challenges::Puzzle;

pub use crate::board::handle_board_call;
pub use crate::data::{encode_data_files, encode_plan_data_files};
pub use crate::exercise::host::{ExerciseHost, handle_exercise_call};
pub use crate::exercise::program::{ProgramOutput, describe_program};
pub use crate::exercise::replay::{CodeReplay, record_replay, story_for_task};
pub use crate::quiz::ending::solve_unit_puzzle;
pub use crate::quiz::search::handle_search_call;
pub use crate::quiz::transfer::{
    ExportRequest, ProgressExport, ProgressImportRequest, import_with,
};
