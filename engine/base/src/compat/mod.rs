//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
#[doc(hidden)]
pub mod cold;
mod first_release;
