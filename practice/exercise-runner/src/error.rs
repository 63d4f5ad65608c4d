//! Errors that prevent a check from running and aren't caused by the learner's code.

use std::io;
use std::path::PathBuf;

/// An error that prevented a check from running. The learner's files are unchanged.
#[derive(Debug, thiserror::Error)]
pub enum ExerciseError {
    /// Python or the JDK is missing, is too old or fails to start. The text gives the cause.
    #[error("{0}")]
    NoLanguage(String),
    /// The check was canceled through the harness's [`stopper`](super::Harness::stopper).
    #[error("the check was stopped")]
    Stopped,
    /// A script, or a request from the learner's test, is invalid. The text says how to correct it.
    #[error("{0}")]
    Request(String),
    /// A file or folder could not be read or written.
    #[error("{path}: {source}")]
    File {
        /// The path of the file or folder.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The exercise's own definition is invalid, which is a mistake by its author.
    #[error("exercise {exercise}: {what}")]
    Malformed {
        /// The path of the exercise's folder.
        exercise: String,
        /// A description of the problem.
        what: String,
    },
}

impl ExerciseError {
    /// Returns a closure for `map_err` that attaches `path` to an I/O error.
    pub(super) fn map_io_error(path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        let path = path.into();
        move |source| Self::File { path, source }
    }
}
