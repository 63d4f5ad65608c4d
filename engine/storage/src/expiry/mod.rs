//! Layer 2: cache expiration and eviction (lesson 9).
//!
//! Expiration is about validity: a value must not be returned after its TTL. Eviction is about memory: when the cache
//! is full, a policy chooses a value to remove. A cache needs both, but they are implemented separately:
//!
//! ```text
//!   put, get, now_ms --> cache --inserts, hits and removals----> policy --> victim
//!                          |                                     '--> sketch (recent access frequency)
//!                          '-----expiration time of a slot-----> wheel --> expired slots
//! ```
//!
//! | Module | Purpose |
//! |---|---|
//! | [`policy`] | eviction policies behind one trait: LRU, LFU, CLOCK, S3-FIFO, W-TinyLFU and others |
//! | [`sketch`] | estimates a key's recent access frequency, using 8 bytes per entry |
//! | [`wheel`] | a timing wheel that finds expired entries in constant time |
//! | [`cache`] | a key-value map with a memory budget, expiration and eviction |
//! | [`trace`] | generates Zipf traces and measures a policy's hit ratio on them |
//!
//! All of this code is deterministic: time is passed in as milliseconds, and randomness comes from a seed. `cargo run
//! --release -p kvorum --example eviction` prints the numbers in lesson 9.

pub mod cache;
mod chain;
mod members;
pub mod policy;
pub mod sketch;
mod slot_index;
pub(crate) mod slots;
pub mod trace;
pub mod wheel;

/// The expiration time, in milliseconds, of an entry that never expires.
pub const NEVER_MS: u64 = u64::MAX;

/// The index of an entry in its cache's slab. Eviction policies and timing wheels allocate a few bytes for every slot
/// up to the highest they have seen, so callers should reuse slot numbers.
pub type Slot = u32;

/// The exclusive upper bound on slot numbers.
pub const SLOTS_MAX: u32 = u32::MAX - 1;
