//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod root {
    /// The old name of `nonblank_env_var`.
    #[deprecated(since = "0.3.0", note = "renamed to `nonblank_env_var`")]
    pub use crate::nonblank_env_var as variable;
}
