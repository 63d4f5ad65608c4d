//! The items that only the first release offered, grouped by the module that they belong to.

pub(crate) mod args {
    #[deprecated(since = "0.3.0", note = "moved to `kvorum_quiz::typed::Size`")]
    pub use kvorum_quiz::typed::Size;
}

pub(crate) mod files {
    #[deprecated(since = "0.3.0", note = "renamed to `STANDARD`")]
    pub use crate::files::STANDARD as STANDARD_INPUT;
}

pub(crate) mod session {
    use crate::console::numbers::count_with_noun;

    /// Formats a count with its noun, such as `2 keys`.
    #[deprecated(since = "0.3.0", note = "use `count_with_noun`")]
    #[must_use]
    pub fn counted(count: usize, noun: &str) -> String {
        count_with_noun(count, noun)
    }
}
