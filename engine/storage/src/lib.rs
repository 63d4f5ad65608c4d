//! Kvorum's storage engine, a log-structured merge tree. It can be used without the rest of Kvorum.
//!
//! | Module | Contents |
//! |---|---|
//! | [`storage`] | The store: write-ahead log, memtable, SSTables and compaction |
//! | [`vfs`] | The file system interface, with real, in-memory and fault-injecting implementations |
//! | [`expiry`] | Eviction policies and timers, which the block cache uses |
//! | `live` | Background threads and the system clock |

pub mod expiry;
#[cfg(feature = "live")]
pub mod live;
pub mod storage;
pub mod vfs;

#[cfg(test)]
#[path = "../../tests/suite/seeded/mod.rs"]
mod seeded;

pub use kvorum_base::{Code, Error, Result, base};
