//! The position of a directive in its page, which error messages report.

use crate::BookError;

/// A source location for error messages.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SourceLocation<'a> {
    pub(crate) file: &'a str,
    pub(crate) line: usize,
}

impl SourceLocation<'_> {
    pub(crate) fn error(&self, message: impl Into<String>) -> BookError {
        BookError::Page {
            file: self.file.into(),
            line: self.line,
            message: message.into(),
        }
    }
}
