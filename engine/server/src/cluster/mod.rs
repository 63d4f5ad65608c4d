//! The state that all processes of a cluster share: the data directory, and the settings and faults stored in it.

mod faults;
mod folder;
mod plan;
mod recovery;

pub use faults::{FAULT_WORDS, LiveFaults};
pub use folder::ClusterFolder;
pub use plan::{LIVE_SETTINGS, LivePlan, SyncWhen};
pub(crate) use recovery::{HighWaterFile, HighWaterMark, RecoveryFiles};
