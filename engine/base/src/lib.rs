//! The types that every layer of Kvorum shares: errors, ids, time, hashing, encoding and limits.
//!
//! The [`base`] module re-exports the others, and is what programs see as `kvorum::base`.

pub mod base;
pub mod bucket;
pub mod codec;
pub mod error;
pub mod hash;
pub mod id;
#[doc(hidden)]
pub mod internal;
pub mod limits;
pub mod mutant;
pub mod rng;
pub mod shrink;
pub mod slab;
pub mod stop;
pub mod text;
pub mod time;

pub use error::{Code, Error, Result};
pub use id::{NodeId, Zone};
