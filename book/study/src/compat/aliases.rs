//! The released names of renamed items, grouped by the module that they belong to.

mod exercise {
    use std::collections::BTreeMap;

    use kvorum::base::stop::Stop;
    use kvorum_lessons::exercise::{Checked, Exercise, Language, Settings};
    use kvorum_lessons::hunt::Hunt;
    use kvorum_quiz::Attempt;
    use kvorum_quiz::learner::ItemState;
    use kvorum_stage::Declined;
    use serde_json::Value;

    use crate::exercise::{PageCheck, PageTask};

    impl PageCheck {
        /// The old name of [`Self::for_exercise`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_exercise`")]
        #[must_use]
        pub fn of_exercise(
            exercise: &Exercise,
            checked: &Checked,
            is_starter: bool,
            seed: u64,
            now_ms: i64,
        ) -> Self {
            Self::for_exercise(exercise, checked, is_starter, seed, now_ms)
        }

        /// The old name of [`Self::for_hunt`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_hunt`")]
        #[must_use]
        pub fn of_hunt(hunt: &Hunt, script: &str, stop: &Stop, now_ms: i64) -> Self {
            Self::for_hunt(hunt, script, stop, now_ms)
        }

        /// The old name of [`Self::check_result_json`].
        #[deprecated(since = "0.3.0", note = "renamed to `check_result_json`")]
        #[must_use]
        pub fn concluded(&self, before: &Settings, after: &Settings, now_ms: i64) -> Value {
            self.check_result_json(before, after, now_ms)
        }

        /// The old name of [`Self::apply_to_settings`].
        #[deprecated(since = "0.3.0", note = "renamed to `apply_to_settings`")]
        pub fn conclude(
            &self,
            settings: &mut Settings,
            recorded: &BTreeMap<String, ItemState>,
        ) -> Option<Attempt> {
            self.apply_to_settings(settings, recorded)
        }
    }

    impl PageTask {
        /// The old name of [`Self::from_request`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_request`")]
        pub fn requested(sent: &Value) -> Result<(Self, Option<Language>), Declined> {
            Self::from_request(sent)
        }

        /// The old name of [`Self::not_graded_error`].
        #[deprecated(since = "0.3.0", note = "renamed to `not_graded_error`")]
        #[must_use]
        pub fn not_graded() -> Declined {
            Self::not_graded_error()
        }

        /// The old name of [`Self::reveal_next_hint`].
        #[deprecated(since = "0.3.0", note = "renamed to `reveal_next_hint`")]
        pub fn hint(self, language: Language, settings: &mut Settings) -> Result<Value, Declined> {
            self.reveal_next_hint(language, settings)
        }

        /// The old name of [`Self::incident_diagram`].
        #[deprecated(since = "0.3.0", note = "renamed to `incident_diagram`")]
        pub fn incident(self) -> Result<Value, Declined> {
            self.incident_diagram()
        }
    }
}

pub(crate) mod quiz {
    /// The old name of `with_request_time_zone`.
    #[deprecated(since = "0.3.0", note = "renamed to `with_request_time_zone`")]
    pub use crate::quiz::with_request_time_zone as in_page_zone;
}
