//! Items that exist only for programs that were written against an earlier release.

pub(crate) mod aliases;
pub(crate) mod call_list;
pub(crate) mod checked_scores;
pub(crate) mod keywords;
mod methods;
pub mod predict;
pub mod run;
pub(crate) mod sentence;
pub(crate) mod trial;
pub mod verdict;
pub(crate) mod wording;
