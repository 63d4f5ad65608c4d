//! A design that answers a scenario: a drawing, and the guarantees that it claims.

mod any_claim;
mod architecture;
pub mod claim;
pub mod data_services;
pub mod graph;
mod graph_file;
pub mod load;
pub(crate) mod read;
mod store;
pub(crate) mod store_check;
mod template;

use core::fmt;

use kvorum_design::internal::{DesignDrawing, DrawingError, SystemClaim};
pub use kvorum_design_check::internal::{SettingEdit, format_duration};
use kvorum_estimator::Inputs;

pub use any_claim::{includes_claim, parse_claim};
pub use architecture::DesignArchitecture;
pub use claim::{Claim, claim_choices, sentences};
pub use data_services::{DECIDING_SETTINGS, service_claim, service_examples};
pub use graph::add_operations;
pub use load::scenario_workload;
pub use read::{check_version, find_setting_line_number};
pub use store::DesignStore;
pub(crate) use store::{SETTING_NAMES, count_replicas_needed};
pub use store_check::compatible_conflict_policies;
pub use template::{template, toml_value};

use crate::compat::OlderFormat;
use crate::scenario::Scenario;

/// A parsed design file. See [`template`] for the format.
#[derive(Clone, Debug, PartialEq)]
pub struct Design {
    /// The interview scenario that the design addresses.
    pub scenario: &'static Scenario,
    /// The guarantees that the design claims for its store. [`Design::claim_sentences`] also has those for its services.
    pub claims: Vec<Claim>,
    /// The workload that the design must handle.
    pub load: Inputs,
    other_claims: Vec<SystemClaim>,
    /// The boxes and arrows, without what the scenario supplies. Only an older file's conversion can have failed.
    pub(crate) drawing: Result<DesignDrawing, DrawingError>,
    /// The main store, which predictions, follow-ups and estimates are about.
    pub(crate) store: Option<Box<DesignStore>>,
    /// A description of each free-form box on a request's path.
    pub(crate) free_form: Vec<String>,
    /// Whether the design describes machines. If it describes only a protocol, its claims get no load run.
    pub(crate) has_machines: bool,
    pub(crate) older: OlderFormat,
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
}
