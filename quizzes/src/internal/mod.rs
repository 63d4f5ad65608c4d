//! Items for Kvorum's other crates. They can change in any release.

pub mod challenges;
pub mod designs;
