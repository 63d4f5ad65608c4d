//! The released names of renamed items, grouped by the module that they belong to.

mod card {
    use crate::card::{Card, Mutant};
    use crate::language::Language;

    impl Card {
        /// The old name of [`Self::completion_notes`].
        #[deprecated(since = "0.3.0", note = "renamed to `completion_notes`")]
        #[must_use]
        pub fn beyond(&self) -> [(&'static str, &str); 3] {
            self.completion_notes()
        }
    }

    impl Mutant {
        /// The old name of [`Self::apply_to_solution`].
        #[deprecated(since = "0.3.0", note = "renamed to `apply_to_solution`")]
        #[must_use]
        pub fn applied(&self, solution: &str, language: Language) -> Option<String> {
            self.apply_to_solution(solution, language)
        }
    }
}

pub(crate) mod catalogue {
    /// The old name of `placement_exercise`.
    #[deprecated(since = "0.3.0", note = "renamed to `placement_exercise`")]
    pub use crate::catalogue::placement_exercise as tests_out;
}

mod cluster {
    use crate::cluster::{Object, Stage};
    use crate::form::{Step, Wrong};
    use crate::value::Value;

    impl Stage {
        /// The old name of [`Self::create_object`].
        #[deprecated(since = "0.3.0", note = "renamed to `create_object`")]
        #[must_use]
        pub fn object(&self, steps: Vec<Step>) -> Object {
            self.create_object(steps)
        }

        /// The old name of [`Self::record_diagnostic`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_diagnostic`")]
        pub fn remark(&self, text: impl FnOnce() -> String) {
            self.record_diagnostic(text)
        }
    }

    impl Object {
        /// The old name of [`Self::call_read_only`].
        #[deprecated(since = "0.3.0", note = "renamed to `call_read_only`")]
        pub fn ask<T>(
            &self,
            step: Step,
            read: impl FnOnce(&Value) -> Result<T, Wrong>,
        ) -> Option<T> {
            self.call_read_only(step, read)
        }

        /// The old name of [`Self::to_argument`].
        #[deprecated(since = "0.3.0", note = "renamed to `to_argument`")]
        #[must_use]
        pub fn handed(&self) -> Value {
            self.to_argument()
        }
    }
}

mod harness {
    use kvorum::base::stop::Stop;

    use crate::harness::Harness;

    impl Harness {
        /// The old name of [`Self::set_stopper`].
        #[deprecated(since = "0.3.0", note = "renamed to `set_stopper`")]
        pub fn heed(&mut self, stop: Stop) {
            self.set_stopper(stop)
        }
    }
}

mod language {
    use crate::language::Language;

    impl Language {
        /// The old name of [`Self::convert_identifier`].
        #[deprecated(since = "0.3.0", note = "renamed to `convert_identifier`")]
        #[must_use]
        pub fn named(self, name: &str) -> String {
            self.convert_identifier(name)
        }

        /// The old name of [`Self::adapt_text`].
        #[deprecated(since = "0.3.0", note = "renamed to `adapt_text`")]
        #[must_use]
        pub fn prose(self, text: &str) -> String {
            self.adapt_text(text)
        }

        /// The old name of [`Self::convert_inline_code`].
        #[deprecated(since = "0.3.0", note = "renamed to `convert_inline_code`")]
        #[must_use]
        pub fn told(self, text: &str) -> String {
            self.convert_inline_code(text)
        }
    }
}

mod levels {
    use crate::catalogue::Exercise;
    use crate::levels::ExerciseLevels;

    impl<'a> ExerciseLevels<'a> {
        /// The old name of [`Self::for_exercise`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_exercise`")]
        #[must_use]
        pub fn of(exercise: &'a Exercise) -> Option<Self> {
            Self::for_exercise(exercise)
        }
    }
}

mod playground {
    use std::path::PathBuf;

    use crate::workspace::Workshop;

    impl Workshop {
        /// The old name of [`Self::bindings_jar`].
        #[deprecated(since = "0.3.0", note = "renamed to `bindings_jar`")]
        #[must_use]
        pub fn library(&self) -> Option<PathBuf> {
            self.bindings_jar()
        }
    }
}

#[cfg(feature = "live")]
mod sheet {
    use kvorum_quiz::Attempt;

    use crate::check::Checked;
    use crate::error::ExerciseError;
    use crate::sheet::Sheet;
    use crate::workspace::Workshop;

    impl Sheet {
        /// The old name of [`Self::save_results`].
        #[deprecated(since = "0.3.0", note = "renamed to `save_results`")]
        pub fn conclude(
            &self,
            checked: &Checked,
            workshop: &mut Workshop,
            now_ms: i64,
        ) -> Result<Option<Attempt>, ExerciseError> {
            self.save_results(checked, workshop, now_ms)
        }
    }
}

mod value {
    use crate::language::Language;
    use crate::value::Value;

    impl Value {
        /// The old name of [`Self::with_records_as_lists`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_records_as_lists`")]
        #[must_use]
        pub fn plain(&self) -> Self {
            self.with_records_as_lists()
        }

        /// The old name of [`Self::format_for_report`].
        #[deprecated(since = "0.3.0", note = "renamed to `format_for_report`")]
        #[must_use]
        pub fn told(&self, language: Language) -> String {
            self.format_for_report(language)
        }
    }
}

pub(crate) mod whole {
    use kvorum::NodeId;
    use kvorum::base::rng::Rng;

    use crate::whole::{NodeFaultProfile, Scene};

    /// The old name of `NodeFaultProfile`.
    #[deprecated(since = "0.2.0", note = "renamed to `NodeFaultProfile`")]
    pub type Ordeal = NodeFaultProfile;

    /// The old name of `find_first_failing_seed`.
    #[deprecated(since = "0.3.0", note = "renamed to `find_first_failing_seed`")]
    pub use crate::whole::find_first_failing_seed as first_broken;

    impl Scene {
        /// The old name of [`Self::random_node`].
        #[deprecated(since = "0.3.0", note = "renamed to `random_node`")]
        pub fn node(&self, rng: &mut Rng) -> NodeId {
            self.random_node(rng)
        }
    }
}

mod workspace {
    use std::path::{Path, PathBuf};

    use kvorum_quiz::Attempt;

    use crate::error::ExerciseError;
    use crate::workspace::{Settings, Work, Workshop};

    impl Work {
        /// The old name of [`Self::record_activity`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_activity`")]
        pub fn go_on(&mut self, now_ms: i64) -> bool {
            self.record_activity(now_ms)
        }

        /// The old name of [`Self::record_outcome`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_outcome`")]
        pub fn conclude(&mut self, now_ms: i64, outcome: &str) -> Option<u64> {
            self.record_outcome(now_ms, outcome)
        }
    }

    impl Settings {
        /// The old name of [`Self::finalize_attempt`].
        #[deprecated(since = "0.3.0", note = "renamed to `finalize_attempt`")]
        pub fn conclude(
            &mut self,
            attempt: Attempt,
            outcome: &str,
            is_starter: bool,
        ) -> Option<Attempt> {
            self.finalize_attempt(attempt, outcome, is_starter)
        }
    }

    impl Workshop {
        /// The old name of [`Self::discover`].
        #[deprecated(since = "0.3.0", note = "renamed to `discover`")]
        pub fn around(from: &Path, seed: u64) -> Result<Self, ExerciseError> {
            Self::discover(from, seed)
        }

        /// The old name of [`Self::discover_named`].
        #[deprecated(since = "0.3.0", note = "renamed to `discover_named`")]
        pub fn named(folder: &str, from: &Path, seed: u64) -> Result<Self, ExerciseError> {
            Self::discover_named(folder, from, seed)
        }

        /// The old name of [`Self::internal_dir`].
        #[deprecated(since = "0.3.0", note = "renamed to `internal_dir`")]
        #[must_use]
        pub fn kept(&self) -> PathBuf {
            self.internal_dir()
        }

        /// The old name of [`Self::save_settings`].
        #[deprecated(since = "0.3.0", note = "renamed to `save_settings`")]
        pub fn keep(&self) -> Result<(), ExerciseError> {
            self.save_settings()
        }
    }
}
