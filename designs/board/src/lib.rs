//! The whiteboard: a drawing and a design file as two views of one design.
//!
//! The page edits graph files, which have `[boxes]` and `arrows`. `request` lists its calls, `graph_file` writes its edits,
//! and `graph_view` and `graph_forms` describe a file for it. `open_store` has the calls about one store, and
//! `review` has the questions about a drawing and its review. `runnable` prepares a file for its runs.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

#[cfg(test)]
use kvorum_lessons as _;

mod claims;
mod data_view;
mod editor;
mod file;
mod graph_file;
mod graph_forms;
mod graph_view;
mod open_store;
mod reading;
mod request;
mod review;
mod runnable;

use kvorum_design_scenarios::trial::{self, cure_edits};
use kvorum_design_scenarios::{design, requirements, scenario};
use serde::Serialize;

use design::Problem;
use file::BoardFile;
use scenario::Scenario;

pub use crate::editor::blank_file_text;
pub use crate::request::call;
pub use crate::review::*;
pub use crate::runnable::{CheckObserver, RunnableDesign, test_store_requirement};

/// The maximum size of a design file on the whiteboard, in bytes.
const TEXT_BYTES_MAX: usize = 64 << 10;

/// Something that the candidate has to draw or change before the design can run.
#[derive(Debug, Serialize)]
struct BoardProblem {
    message: String,
    /// The ID of the box concerned.
    #[serde(rename = "box", skip_serializing_if = "Option::is_none")]
    box_id: Option<String>,
    /// The 1-based line of the file, if the problem is in the text.
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<usize>,
}

impl BoardProblem {
    fn general(message: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            box_id: None,
            line: None,
        }
    }

    fn at_box(self, id: Option<&str>) -> Self {
        let box_id = id.map(str::to_owned);
        Self { box_id, ..self }
    }

    fn at_line(self, line: Option<usize>) -> Self {
        Self { line, ..self }
    }
}

impl From<Problem> for BoardProblem {
    fn from(Problem { line, message }: Problem) -> Self {
        Self::general(message).at_line(Some(line))
    }
}

fn find_scenario(id: &str) -> Result<&'static Scenario, String> {
    scenario::find(id).ok_or_else(|| {
        let ids: Vec<&str> = scenario::all().iter().map(|it| it.id.as_str()).collect();
        format!(
            "there is no scenario '{id}'; use one of: {}",
            ids.join(", ")
        )
    })
}

fn too_long_message() -> String {
    let kilobytes = TEXT_BYTES_MAX >> 10;
    format!("A design file can have at most {kilobytes} KiB. Shorten its comments or notes.")
}

/// Returns a problem if a file is for another scenario than the interview's.
fn find_interview_problem(scenario: &Scenario, file: &BoardFile) -> Option<BoardProblem> {
    file.scenario()
        .is_none_or(|it| it.id != scenario.id)
        .then(|| {
            BoardProblem::general(format!(
                "This file is not for this interview. In the design file, set scenario = \"{}\".",
                scenario.id
            ))
        })
}
