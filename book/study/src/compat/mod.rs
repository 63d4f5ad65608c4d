//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
mod call_lists;
