//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
pub(crate) mod design_challenges;
pub(crate) mod first_release;
#[cfg(feature = "study")]
pub(crate) mod placement;
#[cfg(feature = "study")]
pub(crate) mod study_block;
