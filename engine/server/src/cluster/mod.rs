//! The state that all processes of a cluster share: the data directory, and the settings and faults stored in it.

mod faults;
mod folder;
mod members;
mod password;
mod plan;
mod recovery;

pub(crate) use faults::InjectedDiskFault;
pub use faults::{FAULT_WORDS, LiveFaults};
pub use folder::ClusterFolder;
pub(crate) use folder::{io_error, sync_folder};
pub use members::MembershipChange;
pub use password::{ClusterPassword, PASSWORD_VARIABLE};
pub(crate) use plan::format_nodes;
pub use plan::{LIVE_SETTINGS, LivePlan, SyncWhen};
pub(crate) use recovery::{HighWaterFile, HighWaterMark, RecoveryFiles};
