//! Causality tracking and conflict resolution (lesson 7).
//!
//! Versions of a key are written on different nodes without synchronized clocks. Some have a TTL, and some are retries
//! that share an idempotency key ([`Token`]). This module computes which versions have not been superseded.
//!
//! Invariants:
//!
//! - A [`Dot`] identifies exactly one write and is never reused (see [`Actor`]).
//! - If the `seen` vector of a [`Cell`] covers a dot, the cell either holds that version or has seen a write that
//!   supersedes it.
//! - Merging cells is commutative, associative and idempotent, so message order does not matter.
//!
//! A typical key has at most three actors and one version. It needs no memory beyond its [`Cell`] and its value, so
//! writing, merging, cloning and hashing it do not allocate.

mod causality;
mod cell;
mod context;
mod digest;
mod dot;
mod encoding;
mod hlc;
mod live;
mod resolve;
#[cfg(test)]
mod tests;
mod tokens;
mod vector;

pub use causality::{Causality, KeepStanding, Standing};
pub use cell::{Cell, Merged, Wrote};
pub use context::Context;
pub use dot::{Actor, Dot};
#[doc(hidden)]
pub use hlc::reject_stamp_too_far_ahead;
pub use hlc::{HLC_AHEAD_MS_MAX, Hlc, RawWall, Stamp, StampClock};
pub use live::{Live, Version};
pub use resolve::{KeepLatest, KeepSiblings, Resolve};
pub use tokens::Token;
pub use vector::{Relation, VersionVector};
