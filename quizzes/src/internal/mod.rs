//! Items for Kvorum's other crates. They can change in any release.

pub mod challenges;
pub mod designs;

pub use crate::spoken::spoken_result;
