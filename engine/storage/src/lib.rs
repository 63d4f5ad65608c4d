//! Kvorum's storage engine, a log-structured merge tree. It can be used without the rest of Kvorum.
//!
//! | Module | Contents |
//! |---|---|
//! | [`storage`] | The store. It re-exports [`wal`], [`memtable`], [`table`], [`compact`] and its other components |
//! | [`vfs`] | The file system interface, with real, in-memory and fault-injecting implementations |
//! | [`expiry`] | Eviction policies and timers, which the block cache uses |
//! | `live` | Background threads and the system clock |

pub mod cache;
pub mod compact;
mod crc32;
pub mod cursor;
pub mod describe;
pub mod entry;
pub mod expiry;
mod file_header;
#[doc(hidden)]
pub mod fuzz;
pub mod levels;
#[cfg(feature = "live")]
pub mod live;
pub mod manifest;
pub mod memtable;
pub mod merge;
mod options;
pub mod storage;
mod store;
mod striped;
pub mod table;
pub mod vfs;
pub mod wal;

#[cfg(test)]
#[path = "../../tests/suite/seeded/mod.rs"]
mod seeded;

pub use kvorum_base::{Code, Error, Result, base};

/// Items for Kvorum's other crates. They can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::store::explain::{TableLookup, TableSight, explain_lookup};
    pub use crate::store::stats::without_read_statistics;
}
