//! Items that Kvorum's crates share. They aren't part of the public API, and any release may change them.

pub mod formula;
pub mod slot;
pub mod toml_advice;
pub mod units;
