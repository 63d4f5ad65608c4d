//! The released names of renamed items, grouped by the module that they belong to.

mod examiner {
    use kvorum_quiz::AnswerStore;
    use serde_json::Value;

    use crate::Declined;
    use crate::examiner::Examiner;

    impl Examiner {
        /// The old name of [`Self::handle_call`].
        #[deprecated(since = "0.3.0", note = "renamed to `handle_call`")]
        pub fn examine(
            &self,
            call: &str,
            sent: &Value,
            answers: &dyn AnswerStore,
            at_ms: i64,
        ) -> Result<Value, Declined> {
            self.handle_call(call, sent, answers, at_ms)
        }
    }
}

mod guesses {
    use crate::guesses::LabGuesses;

    impl LabGuesses {
        /// The old name of [`Self::sorted_choices`].
        #[deprecated(since = "0.3.0", note = "renamed to `sorted_choices`")]
        #[must_use]
        pub fn offered(&self) -> Vec<&str> {
            self.sorted_choices()
        }
    }
}

pub(crate) mod html {
    /// The old name of `text_to_html`.
    #[deprecated(since = "0.3.0", note = "renamed to `text_to_html`")]
    pub use crate::html::text_to_html as prose;
}

pub(crate) mod recorded {
    /// The old name of `run_json_from_cluster`.
    #[deprecated(since = "0.3.0", note = "renamed to `run_json_from_cluster`")]
    pub use crate::recorded::run_json_from_cluster as of_cluster;

    /// The old name of `run_json_from_trace`.
    #[deprecated(since = "0.3.0", note = "renamed to `run_json_from_trace`")]
    pub use crate::recorded::run_json_from_trace as of_trace;
}

pub(crate) mod root {
    /// The old name of `handle_stateless_call`.
    #[deprecated(since = "0.3.0", note = "renamed to `handle_stateless_call`")]
    pub use crate::handle_stateless_call as perform;
}
