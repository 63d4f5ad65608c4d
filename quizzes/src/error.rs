//! The errors that can end a quiz session early.

use std::io;

use crate::bank::BankError;
use crate::grade::GradeError;
#[cfg(feature = "study")]
use crate::store::RecordError;

/// A quiz error. All answers given before the error have been saved.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum QuizError {
    /// The question bank is invalid, so no question was asked.
    #[error(transparent)]
    Bank(#[from] BankError),
    /// The progress database failed. The current answer wasn't saved, but earlier answers were.
    #[error(transparent)]
    #[cfg(feature = "study")]
    Record(#[from] RecordError),
    /// An answer couldn't be graded, so it wasn't saved.
    #[error(transparent)]
    Grade(#[from] GradeError),
    /// The terminal could not be read or written.
    #[error("the terminal cannot be used: {0}")]
    Terminal(#[from] io::Error),
    /// The lesson has no questions.
    #[error("lesson {lesson} has no questions; lessons with questions: {having}")]
    NoQuestions {
        /// The requested lesson number.
        lesson: u8,
        /// A list of the lessons that do have questions.
        having: String,
    },
    /// The vote isn't one of the poll's two options.
    #[error("a poll has two options: choose the first or the second")]
    NoSide,
    /// The answer to regrade isn't in the progress database.
    #[error("there is no such answer to score")]
    NoAnswer,
    /// The lesson has no poll.
    #[error("lesson {lesson} has no poll; lessons with a poll: {having}")]
    NoPoll {
        /// The requested lesson number.
        lesson: u8,
        /// A list of the lessons that do have a poll.
        having: String,
    },
}
