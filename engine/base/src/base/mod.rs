//! Layer 1: the basic types that every other module uses. It covers time, identifiers, randomness, hashing, limits,
//! encoding, text and errors. It keeps no state and performs no I/O.

pub mod bucket;
pub mod codec;
#[doc(hidden)]
pub mod cold;
pub mod error;
pub mod hash;
pub mod id;
pub mod limits;
pub mod mutant;
pub mod rng;
pub mod shrink;
pub mod slab;
pub mod stop;
pub mod text;
pub mod time;
