//! A design that answers a scenario: a drawing, and the guarantees that it claims.

mod architecture;
mod claim;
pub mod data_services;
pub mod graph;
mod graph_file;
pub mod load;
mod older;
mod read;
mod store;
mod store_check;
mod template;

use core::fmt;

use kvorum_design::{DesignDrawing, SystemClaim};
pub use kvorum_design_check::{SettingEdit, format_duration};
use kvorum_estimator::Inputs;

pub use architecture::DesignArchitecture;
pub use claim::{
    claim_choices, covered_operations, includes_claim, parse_claim, parse_required_claim, sentences,
};
pub use data_services::{DECIDING_SETTINGS, service_claim, service_examples};
pub use graph::add_operations;
pub use load::scenario_workload;
pub use read::{
    advice_before_fixes, check_version, extract_comments, find_setting_line_number,
    open_design_file,
};
pub use store::DesignStore;
pub(crate) use store::{SETTING_NAMES, count_replicas_needed};
pub use store_check::compatible_conflict_policies;
pub use template::{template, toml_value};

use crate::scenario::Scenario;

/// A parsed design file. See [`template`] for the format.
#[derive(Clone, Debug, PartialEq)]
pub struct Design {
    /// The interview scenario that the design addresses.
    pub scenario: &'static Scenario,
    /// The guarantees that the design claims, in the order of its file.
    pub claims: Vec<SystemClaim>,
    /// The workload that the design must handle.
    pub load: Inputs,
    /// The boxes and arrows, without what the scenario supplies.
    pub(crate) drawing: DesignDrawing,
    /// The main store, which predictions, follow-ups and estimates are about.
    pub(crate) store: Box<DesignStore>,
    /// A description of each free-form box on a request's path.
    pub(crate) free_form: Vec<String>,
}

/// An error in a design file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The 1-based line number.
    pub line: usize,
    /// A description of the error and how to fix it.
    pub message: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl Design {
    /// Parses a design file.
    ///
    /// # Errors
    /// Returns every problem in the file, sorted by line.
    pub fn read(text: &str) -> Result<Self, Vec<Problem>> {
        read::parse_design(text, None)
    }

    /// Parses a design file for a scenario that is not in [`scenario::all`](crate::scenario::all), such as one that an
    /// author is editing.
    ///
    /// # Errors
    /// Returns the same errors as [`Design::read`].
    pub fn read_for(scenario: &'static Scenario, text: &str) -> Result<Self, Vec<Problem>> {
        read::parse_design(text, Some(scenario))
    }

    /// Returns the text of every claim.
    #[must_use]
    pub fn claim_sentences(&self) -> Vec<String> {
        self.claims.iter().map(|claim| claim.text.clone()).collect()
    }
}
