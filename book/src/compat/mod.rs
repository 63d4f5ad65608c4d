//! Items that exist only for programs written against an earlier release.

pub(crate) mod load_lab;
