//! The released names of renamed items, grouped by the module that they belong to.

mod commands {
    use bytes::Bytes;

    use crate::commands::{KeyspaceCall, KeyspaceCommand};
    use crate::data::Fallible;

    impl KeyspaceCall {
        /// The old name of [`Self::for_command`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_command`")]
        pub fn of(command: &'static KeyspaceCommand, words: Vec<Bytes>) -> Fallible<Self> {
            Self::for_command(command, words)
        }
    }
}

pub(crate) mod resp {
    use bytes::Bytes;

    use crate::resp::Resp;
    use crate::resp::deadlines::TimeUnit;
    use crate::resp::pattern::ScanWords;
    use crate::resp::scores::ScoreOptions;

    /// The old name of `display_argument`.
    #[deprecated(since = "0.3.0", note = "renamed to `display_argument`")]
    pub use crate::resp::words::display_argument as shown;

    /// The old name of `lowercase_argument`.
    #[deprecated(since = "0.3.0", note = "renamed to `lowercase_argument`")]
    pub use crate::resp::words::lowercase_argument as option;

    /// The old name of `syntax_error`.
    #[deprecated(since = "0.3.0", note = "renamed to `syntax_error`")]
    pub use crate::resp::words::syntax_error as syntax;

    /// The old name of `wrong_arity_error`.
    #[deprecated(since = "0.3.0", note = "renamed to `wrong_arity_error`")]
    pub use crate::resp::words::wrong_arity_error as wrong_count;

    /// The old name of `resolve_index_range`.
    #[deprecated(since = "0.3.0", note = "renamed to `resolve_index_range`")]
    pub use crate::resp::words::resolve_index_range as places;

    /// The old name of `resolve_string_range`.
    #[deprecated(since = "0.3.0", note = "renamed to `resolve_string_range`")]
    pub use crate::resp::words::resolve_string_range as string_places;

    impl TimeUnit {
        /// The old name of [`Self::convert_deadline`].
        #[deprecated(since = "0.3.0", note = "renamed to `convert_deadline`")]
        #[must_use]
        pub fn express(self, deadline_ms: i64, now_ms: i64) -> i64 {
            self.convert_deadline(deadline_ms, now_ms)
        }
    }

    impl ScanWords {
        /// The old name of [`Self::matches`].
        #[deprecated(since = "0.3.0", note = "renamed to `matches`")]
        pub fn wants(&self, name: &[u8]) -> bool {
            self.matches(name)
        }

        /// The old name of [`Self::single_page_reply`].
        #[deprecated(since = "0.3.0", note = "renamed to `single_page_reply`")]
        pub fn only_page<'a>(&self, all: impl Iterator<Item = (&'a Bytes, Option<Resp>)>) -> Resp {
            self.single_page_reply(all)
        }
    }

    impl ScoreOptions {
        /// The old name of [`Self::updated_score`].
        #[deprecated(since = "0.3.0", note = "renamed to `updated_score`")]
        pub fn next(self, old: Option<f64>, given: f64) -> Result<Option<f64>, Resp> {
            self.updated_score(old, given)
        }
    }
}
