//! The errors that prevent a check from running.

use crate::process::ProcessError;

/// An error, with a message that says what to do.
#[derive(Clone, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ProjectError {
    /// An argument or a file's contents are invalid.
    #[error("{0}")]
    Usage(String),
    /// A tool is missing, or a file can't be read or written.
    #[error("{0}")]
    Environment(String),
    /// The learner's program doesn't build. The message has the compiler's output.
    #[error("{0}")]
    Build(String),
}

impl From<ProcessError> for ProjectError {
    fn from(error: ProcessError) -> Self {
        Self::Environment(error.to_string())
    }
}
