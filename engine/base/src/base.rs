//! Layer 1: the basic types that every other module uses. It covers time, identifiers, randomness, hashing, limits,
//! encoding, text and errors. It keeps no state and performs no I/O.

#[doc(hidden)]
pub use crate::internal;
pub use crate::{
    bucket, codec, error, hash, id, limits, mutant, rng, shrink, slab, stop, text, time,
};
