//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
pub(crate) mod call_lists;
