//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod limits {
    use crate::limits::{
        JOURNAL_ENTRIES_MAX, NODE_ACTIONS_MAX, RECORDING_FRAMES_MAX, RECORDING_KEYS_MAX,
    };

    /// The old name of `NODE_ACTIONS_MAX`.
    #[deprecated(since = "0.2.0", note = "renamed to `NODE_ACTIONS_MAX`")]
    pub const DEEDS_MAX: usize = NODE_ACTIONS_MAX;

    /// The old name of `JOURNAL_ENTRIES_MAX`.
    #[deprecated(since = "0.2.0", note = "renamed to `JOURNAL_ENTRIES_MAX`")]
    pub const JOURNAL_DEEDS_MAX: usize = JOURNAL_ENTRIES_MAX;

    /// The old name of `RECORDING_FRAMES_MAX`.
    #[deprecated(since = "0.2.0", note = "renamed to `RECORDING_FRAMES_MAX`")]
    pub const FILM_FRAMES_MAX: usize = RECORDING_FRAMES_MAX;

    /// The old name of `RECORDING_KEYS_MAX`.
    #[deprecated(since = "0.2.0", note = "renamed to `RECORDING_KEYS_MAX`")]
    pub const FILM_KEYS_MAX: usize = RECORDING_KEYS_MAX;
}

pub(crate) mod shrink {
    /// The old name of `shrink_list`.
    #[deprecated(since = "0.3.0", note = "renamed to `shrink_list`")]
    pub use crate::shrink::shrink_list as leave_out;
}

mod stop {
    use crate::stop::Stop;
    use crate::{Error, Result};

    impl Stop {
        /// The old name of [`Self::with_watcher`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_watcher`")]
        #[must_use]
        pub fn watched(watcher: impl Fn() -> Result<()> + Send + Sync + 'static) -> Self {
            Self::with_watcher(watcher)
        }

        /// The old name of [`Self::abort_operation`].
        #[deprecated(since = "0.3.0", note = "renamed to `abort_operation`")]
        pub fn break_off(&self, error: Error) {
            self.abort_operation(error)
        }
    }
}

pub(crate) mod text {
    /// The old name of `normalize_text`.
    #[deprecated(since = "0.3.0", note = "renamed to `normalize_text`")]
    pub use crate::text::normalize_text as plain;

    #[doc(hidden)]
    #[deprecated(since = "0.3.0", note = "renamed to `format_on_one_line`")]
    pub use crate::text::format_on_one_line as one_line;

    #[doc(hidden)]
    #[deprecated(since = "0.3.0", note = "renamed to `format_script_word`")]
    pub use crate::text::format_script_word as script_word;
}

pub(crate) mod time {
    /// The old name of `format_instant`.
    #[deprecated(since = "0.3.0", note = "renamed to `format_instant`")]
    pub use crate::time::format_instant as clock;
}
