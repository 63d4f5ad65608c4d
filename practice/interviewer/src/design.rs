//! A candidate's design: a drawing, and the guarantees that it claims.

pub(crate) use kvorum_design_scenarios::design::*;
pub use kvorum_design_scenarios::design::{
    Design, DesignArchitecture, Problem, SettingEdit, claim_choices, compatible_conflict_policies,
    format_duration, includes_claim, parse_claim, sentences, template, toml_value,
};

/// The whiteboard: a drawing and a design file as two views of one design.
pub mod board {
    pub use kvorum_design_board::{CheckObserver, RunnableDesign, call};
}
