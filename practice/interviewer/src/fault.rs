//! The faults that a scenario adds. Each [`InterviewFault`] is a script with placeholders for node names.

pub use kvorum_design_check::internal::InterviewFault;
pub(crate) use kvorum_design_check::internal::{built_in_fault, find_built_in};
