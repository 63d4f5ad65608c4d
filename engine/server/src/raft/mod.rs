//! The driver for the `raft` table. It gives [`kvorum_keyspace`] its store, clocks and fsyncs.
//!
//! | File | Purpose |
//! |---|---|
//! | `boot.rs` | Opens the store, and decides whether the node may still vote with it |
//! | `turns.rs` | Connects the host to the front end |
//! | `storage.rs` | The thread that writes and fsyncs |
//! | `scrubber.rs` | The thread that looks for damage in the store |
//! | `admin/` | The commands that report on the node or operate it |

mod admin;
mod boot;
mod scrubber;
mod storage;
mod turns;

pub use admin::disk_warning_field;

pub(crate) use self::boot::{initialize_restored_store, is_store_intact};
pub(crate) use self::turns::RaftTable;
