//! The synchronous API of a simulated cluster. The language bindings, the command line and the script runner call this
//! API instead of the layers below it.

mod checks;
mod cluster;
mod config;
mod explain;
mod faults;
mod journal;
mod lease;
mod load;
mod look;
mod options;
mod planned;
mod policy;
mod request_text;
mod requests;
mod reshape;
mod sessions;
mod settings;
mod skipped;
mod start;
#[cfg(test)]
mod tests;
mod tickets;

#[doc(hidden)]
pub use checks::DISKS_UNREADABLE;
pub use cluster::{Cluster, EndedRun};
pub use config::{ClusterConfig, PlacementKind, owners_needed};
pub use explain::FailedCheck;
pub use journal::{Journal, JournalDeed};
pub use lease::{Lease, LeaseAsked};
pub use load::{LoadPlan, LoadReport};
pub use look::{ClusterStats, sample_keys};
pub use options::{Context, Cursor, GetOptions, PutOptions, Read, Scan, Ticket};
pub use policy::Conflict;
pub use settings::{SETTINGS, Setting, SettingChoice, SettingValue};
pub use skipped::CheckKind;
#[doc(hidden)]
pub use skipped::skipped_note;
