//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
pub(crate) mod args;
pub(crate) mod commands;
mod convert;
pub(crate) mod first_release;
