//! The synchronous API of a simulated cluster. The language bindings, the command line and the script runner call this
//! API instead of the layers below it.

mod cache;
mod checks;
mod cluster;
mod config;
mod data_services;
mod evidence;
mod explain;
mod faults;
mod idle_settings;
mod journal;
mod leader_checks;
mod leaders;
mod lease;
mod load;
mod look;
mod options;
mod partition_report;
mod planned;
mod policy;
mod real_stores;
mod region_report;
mod regions;
mod request_options;
mod request_text;
mod requests;
mod routing;
mod service_checks;
mod sessions;
mod setting_spec;
mod settings;
mod storage_usage;
mod switches;
#[cfg(test)]
mod tests;
mod tickets;
mod topology;
mod traffic;
mod unused_parts;
mod validation;

/// Items that Kvorum's other crates need. They aren't part of the API.
#[doc(hidden)]
pub mod internal {
    pub use super::evidence::is_failure_tolerated;
    pub use super::storage_usage::{StorageUsage, explain_lookup, keys_by_last_use, storage_usage};
    pub use super::switches::{SWITCH_SPECS, all_setting_specs};
    pub use crate::clock::WALL_START;
    pub use crate::facts::{FACT_BYTES_MAX, FactLog, fact_log, is_linked, watch_key};
    pub use crate::narrator::{
        Happening, Narration, Narrator, NodeNames, RequestNarration, join_with_and,
    };
    pub use kvorum_node::internal::stored_client_key;
    pub use kvorum_node::internal::{
        ChangeCause, CopyChange, CountedReplies, FANOUT, Fact, FactEvent, HeldHint, HintFate,
        KeyCopy, LoggedWrite, Refusal, RequestedWork, TreeComparison, leaf_index,
    };
    pub use kvorum_storage::internal::{TableLookup, TableSight};
}

pub use crate::node::service_call::KeyChange;
pub use cache::CacheHandle;
pub use checks::CheckKind;
#[doc(hidden)]
pub use checks::DISKS_UNREADABLE;
#[doc(hidden)]
pub use checks::format_skipped_note;
pub use cluster::{Cluster, EndedRun};
pub use config::{PlacementKind, owners_needed};
pub use data_services::ServicesHandle;
pub use explain::FailedCheck;
pub use journal::{Journal, JournalEntry};
pub use kvorum_services::{
    BalancerSettings, BlobSettings, Cache, CacheCounters, CacheSettings, CacheWritePolicy,
    ClientCounters, ClientSettings, ConsumerSettings, CoordinatorSettings, CoordinatorStatus,
    CrashPoint, IndexSettings, LoadBalancer, MIGRATION_WORKER, MetadataCounters, MetadataService,
    MetadataSettings, MigrationMethod, MigrationSettings, RetryingClient, ServiceCommand,
    ServiceProcess, ServiceReply, ServiceStatus, TransactionItem, VersionedValue, WorkerKind,
    WorkerStatus,
};
pub use leader_checks::LostWrite;
pub use lease::{Lease, LeaseAsked};
pub use load::{LoadPlan, LoadReport};
pub use look::{ClusterStats, sample_keys};
pub use options::{Context, Cursor, GetOptions, PutOptions, Read, Scan, Ticket};
pub use partition_report::{EntryReport, PartitionReport, ReplicaReport};
pub use policy::Conflict;
pub use real_stores::{RealStore, StoreRule};
pub use region_report::{RegionReport, RegionStatus};
pub use regions::RegionsHandle;
#[doc(hidden)]
pub use request_options::check_write_level_for_mode;
pub use routing::{BalancerHandle, ClientsHandle, MetadataHandle};
pub use service_checks::ServiceCheck;
pub use setting_spec::{
    Setting, SettingChoice, SettingSection, SettingSpec, SettingValue, mutant_modes,
};
pub use settings::{ClusterConfig, SETTING_SPECS, SETTINGS};
pub use traffic::TRAFFIC_INTERVAL;
