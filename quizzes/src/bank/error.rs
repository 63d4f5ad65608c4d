//! Errors in the question bank's files. The whole bank is validated before any question is asked.

/// An error in a bank file, with its location.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum BankError {
    /// The file isn't valid TOML, or a field is missing, misspelled or of the wrong type.
    #[error("{file}: {message}")]
    File {
        /// The name of the bank file.
        file: String,
        /// The TOML parser's message, including the line number.
        message: String,
    },
    /// A field has an invalid value.
    #[error("{file}: {list} {number} ({id}), field '{field}': {message}")]
    Field {
        /// The name of the bank file.
        file: String,
        /// The kind of entry: `question`, `poll`, `prompt` or `misconception`.
        list: &'static str,
        /// The entry's position in the file, starting at 1.
        number: usize,
        /// The entry's id.
        id: String,
        /// The name of the invalid field.
        field: String,
        /// A description of the problem.
        message: String,
    },
}
