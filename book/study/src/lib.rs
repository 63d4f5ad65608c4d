//! The calls behind the book's study, interview and exercise pages.
//!
//! `kvorum learn` links this crate natively. The static site loads it as a second WebAssembly module, so that a lesson
//! only has to download the smaller module of [`kvorum_stage`]. The plan module is this crate without the simulator and the
//! interviewer, and answers only `path` and [`quiz::StudyCoach::CALLS`].
//! The script `book/wasm/build` compiles all three.

#[cfg(any(target_arch = "wasm32", test))]
mod clock;
mod compat;
mod data;
pub mod exercise;
#[cfg(any(target_arch = "wasm32", test))]
mod interview;
#[cfg(any(target_arch = "wasm32", test))]
mod page;
pub mod quiz;

use kvorum_stage::Declined;

/// Declines a request that lacks a field, or has one of the wrong form.
fn malformed(message: impl ToString) -> Declined {
    Declined::new(Declined::MALFORMED, message)
}

/// Declines a request that names something that doesn't exist.
fn unknown(message: impl ToString) -> Declined {
    Declined::new(Declined::UNKNOWN, message)
}

/// Items for Kvorum's other crates. They can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use kvorum_challenges::internal::Puzzle;

    pub use crate::data::{encode_data_files, encode_plan_data_files};
    pub use crate::exercise::program::program_json;
    pub use crate::exercise::replay::{replay_json, store_parts_json, story_for_task};
    pub use crate::quiz::search::search_goal_json;
    pub use crate::quiz::transfer::{export_json, import_with, lesson_to_reset};

    /// The call that returns the path. The plan module answers it, and its route is internal.
    pub const PATH_CALL: &str = "path";
    /// The call that plays a "Show me" puzzle. Its route is internal too.
    pub const PUZZLE_CALL: &str = "puzzle";
    /// The call that lists and updates the searches behind provisional passes. Its route is internal too.
    pub const SEARCHES_CALL: &str = "searches";

    /// The calls that [`crate::quiz::StudyCoach`] handles for the whiteboard.
    pub const WHITEBOARD_CALLS: [&str; 18] = [
        "challenge-list",
        "challenge-open",
        "challenge-answer",
        "challenge-hints",
        "challenge-question",
        "challenge-solution",
        "challenge-check",
        "drill-open",
        "drill-edit",
        "drill-questions",
        "drill-check",
        "drill-store",
        "designs",
        "save-design",
        "rename-design",
        "delete-design",
        "challenges",
        "record-challenge",
    ];
}
