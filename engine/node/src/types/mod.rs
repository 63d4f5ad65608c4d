//! Layer 1: the data types that every other layer shares. They do no I/O and know nothing about the protocols.

mod assignment;
mod command;
mod json_field;
pub mod level;
mod partition;
mod region;
mod register;
mod request;
mod request_map;
pub mod service_call;
mod settings;
mod stats;
mod switches;
pub mod table;
mod topology_view;
mod write;

pub(crate) use assignment::PartitionAssignment;
pub use command::describe_entry;
pub(crate) use command::{
    KeyWrite, LogCommand, WriteOrigin, put_optional_varint, read_optional_varint,
};
pub use level::{Level, Need};
pub use partition::{
    LeaderSettings, PartitionCommand, PartitionId, PartitionRange, ReplicationMode,
};
pub use region::{RegionId, RegionSettings};
pub(crate) use register::format_sum;
pub use register::{
    Acceptor, Acceptors, Ballot, Condition, DoneOperation, Edit, LowWaterMark, OperationId,
    RegisterState, Vote,
};
pub(crate) use request::RegisterPage;
pub use request::{Answer, Page, Promise, Request, RequestKind};
pub(crate) use request_map::RequestMap;
pub use settings::{FORWARD_TIMEOUT, Hedge, Hints, Purge, Quorum, ReadRepair, Reads, Settings};
pub use stats::{HotKeys, Stats};
pub use switches::{CompactionKind, StoreSwitches};
pub use table::{MergeValues, Policy, StampedBy, Table, TableId, Tables, client_key, full_key};
pub use topology_view::{TopologyView, is_log_key, log_epoch, log_key};
pub use write::{Learnt, Removal, StampedWrite, WriteChange};
