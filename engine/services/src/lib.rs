//! Services that run between the clients and the store.
//!
//! ```text
//!   request --> RetryingClient --> Cache --> Router --> node
//!               timeouts, retries,           load balancer, partition map,
//!               hedged reads                 region failover
//! ```
//!
//! Each stage is optional. A [`Service`] is a state machine without I/O, and an ordinary client of the next stage. Its
//! driver, the simulator, passes it each [`ServiceInput`] and executes each [`ServiceOutput`]. The [`Router`] holds no
//! requests, so the driver simply asks it for a node.
//!
//! The [`DataServices`] are clients of a Raft cluster too. They add transactions, a change stream, secondary indexes,
//! large values and migrations.

mod cache;
mod client;
mod data;
mod events;
mod routing;

use core::time::Duration;

use kvorum_base::id::RequestId;
use kvorum_base::time::Mono;
use kvorum_base::{NodeId, Result};
use kvorum_node::node::{Answer, RegionId, Request};

pub use cache::{Cache, CacheCounters, CacheSettings, CacheWritePolicy};
pub use client::{ClientCounters, ClientSettings, RetryingClient};
pub use data::{
    BlobSettings, ClusterRole, ConsumerSettings, CoordinatorSettings, CoordinatorStatus,
    CrashPoint, DataServices, IndexSettings, MIGRATION_WORKER, MigrationMethod, MigrationSettings,
    ServiceCommand, ServiceEffect, ServiceProcess, ServiceReply, ServiceStatus, TransactionItem,
    VersionedValue, WorkerKind, WorkerStatus,
};
pub use routing::{
    BalancerSettings, ClusterView, LoadBalancer, MetadataCounters, MetadataService,
    MetadataSettings, PartitionMap, RegionMonitor, Router,
};

/// Items that only Kvorum's own crates use. They may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::data::ServicePlace;
    pub use crate::event_type;
    pub use crate::events::data::{EventData, EventType};
    pub use crate::events::{DataServiceEvent, GatewayEvent, WorkerName, index_list_id};
}

/// A state machine that answers client requests, usually by sending its own requests to the store.
pub trait Service {
    /// Handles one input, and appends its effects to `out`. Every client request must eventually get one reply.
    fn handle(&mut self, now: Mono, input: ServiceInput, out: &mut Vec<ServiceOutput>);
}

/// A request on its way from a client to a node.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ServiceCall {
    /// The client's id for the request, which all of its attempts share.
    pub origin: RequestId,
    /// The request. Its timeout applies to each attempt. With [`Duration::MAX`], the next stage sets the deadline.
    pub request: Request,
    /// The client's region.
    pub region: RegionId,
    /// The node that the client chose for its first attempt, or `None` to let the router choose.
    pub via: Option<NodeId>,
    /// The number of earlier attempts, including hedged ones.
    pub attempt: u32,
    /// Whether the cache may answer this read.
    pub is_cached: bool,
    /// The node that last failed this caller. The router prefers any other.
    pub failed_node: Option<NodeId>,
}

impl ServiceCall {
    /// Creates the first attempt of a request that may go to any node.
    #[must_use]
    pub fn new(origin: RequestId, region: RegionId, request: Request) -> Self {
        Self {
            origin,
            request,
            region,
            via: None,
            attempt: 0,
            is_cached: false,
            failed_node: None,
        }
    }
}

/// An event that a service reacts to.
#[derive(Debug)]
#[non_exhaustive]
pub enum ServiceInput {
    /// A request, and the id under which it must be answered.
    Client(RequestId, Box<ServiceCall>),
    /// The result of the [`ServiceOutput::Send`] with this tag.
    StoreReply(u64, Box<Result<Answer>>),
    /// The timer with this tag has expired.
    Timer(u64),
}

/// An effect that a service asks its driver for.
#[derive(Debug)]
#[non_exhaustive]
pub enum ServiceOutput {
    /// Sends a request to the next stage. The service chooses the tag, and gets exactly one reply with it.
    Send(u64, Box<ServiceCall>),
    /// Answers a client.
    Reply(RequestId, Box<Result<Answer>>),
    /// Starts a timer with this tag.
    SetTimer(u64, Duration),
    /// Describes a step for the trace.
    Event(events::GatewayEvent),
}

fn reply_output(client: RequestId, result: Result<Answer>) -> ServiceOutput {
    ServiceOutput::Reply(client, Box::new(result))
}

fn format_on_off(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}
