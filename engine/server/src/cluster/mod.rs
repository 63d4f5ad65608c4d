//! What the processes of one cluster share: a folder, and in it their settings and their faults.

mod faults;
mod folder;
mod plan;
mod recovery;

pub use faults::{FAULT_WORDS, LiveFaults};
pub use folder::ClusterFolder;
pub use plan::{LIVE_SETTINGS, LivePlan, SyncWhen};
pub(crate) use recovery::{HighWaterFile, HighWaterMark, RecoveryFiles};
