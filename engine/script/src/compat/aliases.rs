//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod root {
    use crate::script::{RunOptions, Session};
    use crate::torture::FaultProfile;

    /// The old name of `FaultProfile`.
    #[deprecated(since = "0.2.0", note = "renamed to `FaultProfile`")]
    pub type Ordeal = FaultProfile;

    impl Session {
        /// The old name of [`Self::recorded`].
        #[deprecated(since = "0.2.0", note = "renamed to `recorded`")]
        #[must_use]
        pub fn filmed(options: &RunOptions) -> Self {
            Self::recorded(options)
        }
    }
}

mod verbs {
    use crate::verbs::Verb;

    impl Verb {
        /// The old name of [`Self::required_argument_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `required_argument_count`")]
        #[must_use]
        pub fn needed(&self) -> usize {
            self.required_argument_count()
        }
    }
}
