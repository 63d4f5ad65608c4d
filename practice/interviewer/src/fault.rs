//! The faults that a scenario adds. Each [`InterviewFault`] is a script with placeholders for node names.

pub use kvorum_design_check::InterviewFault;
