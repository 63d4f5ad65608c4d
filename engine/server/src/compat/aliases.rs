//! The released names of renamed items, grouped by the module that they belong to.

mod cluster {
    use kvorum::Result;

    use crate::cluster::{LiveFaults, LivePlan};

    impl LiveFaults {
        /// The old name of [`Self::apply_command`].
        #[deprecated(since = "0.3.0", note = "renamed to `apply_command`")]
        pub fn strike(&mut self, line: &str, plan: &LivePlan) -> Result<()> {
            self.apply_command(line, plan)
        }
    }
}

pub(crate) mod driver {
    /// The old name of `parse_greeting`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_greeting`")]
    pub use crate::driver::frame::parse_greeting as greeted_by;
}
