//! The types that every layer of Kvorum shares: errors, ids, time, hashing, encoding and limits.

pub mod base;

pub use base::error::{Code, Error, Result};
pub use base::id::{NodeId, Zone};
