//! The options and result types of client requests.

use core::time::Duration;

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::RequestId;
use crate::node::Level;

/// Options for a put, delete or update.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PutOptions {
    /// The node that receives the request. Defaults to the first node that is up.
    pub via: Option<NodeId>,
    /// The write consistency level (W) for this request. Raft always waits for at least a majority.
    pub write: Option<Level>,
    /// The number of replicas besides the primary that must have the write before the primary acknowledges it, like
    /// Redis's `WAIT`. It applies only in primary mode, and can't be combined with `write`.
    pub wait: Option<usize>,
    /// The causal context from an earlier read. The write supersedes the versions that the read returned. For a
    /// register, which includes every key in the leader-based modes, it fails with a conflict if the key has changed.
    pub context: Option<Context>,
    /// The timeout for this request.
    pub timeout: Option<Duration>,
    /// The name of the table. `None` selects the default table.
    pub table: Option<String>,
    /// The value's time to live (TTL). Defaults to the table's TTL. A delete rejects it.
    pub ttl: Option<Duration>,
    /// The idempotency key. Retries with the same key are applied only once.
    pub token: Option<u64>,
    /// Restricts the write to these replicas. An empty list means all replicas.
    pub to: Vec<NodeId>,
    /// The session whose later reads must see this write.
    pub session: Option<String>,
    /// The client ID to record in the history. Defaults to 0.
    pub client: u32,
}

impl PutOptions {
    /// Converts these options to read options, using the write consistency level for the read.
    #[doc(hidden)]
    pub fn to_read_options(&self) -> GetOptions {
        GetOptions {
            via: self.via,
            read: self.write,
            timeout: self.timeout,
            table: self.table.clone(),
            to: self.to.clone(),
            session: self.session.clone(),
            client: self.client,
        }
    }
}

/// Options for a get or scan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GetOptions {
    /// The node that receives the request. Defaults to the first node that is up.
    pub via: Option<NodeId>,
    /// The read consistency level (R) for this request.
    pub read: Option<Level>,
    /// The timeout for this request.
    pub timeout: Option<Duration>,
    /// The name of the table. `None` selects the default table.
    pub table: Option<String>,
    /// Restricts the read to these replicas. An empty list allows any replica.
    pub to: Vec<NodeId>,
    /// The session that this read belongs to. Its reads never return data older than it has already written or read.
    pub session: Option<String>,
    /// The client ID to record in the history. Defaults to 0.
    pub client: u32,
}

impl GetOptions {
    /// Converts these options to write options, using the read consistency level for the write.
    pub(super) fn to_put_options(&self) -> PutOptions {
        PutOptions {
            via: self.via,
            write: self.read,
            timeout: self.timeout,
            table: self.table.clone(),
            to: self.to.clone(),
            session: self.session.clone(),
            client: self.client,
            ..PutOptions::default()
        }
    }
}

/// An opaque causal context that records which versions of a key a client has seen. The client passes it back with its
/// next write to that key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Context(pub Bytes);

/// The result of a get.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Read {
    /// The key's value, or its concurrent siblings in byte order. Empty if the key has no value.
    pub values: Vec<Bytes>,
    /// The causal context to pass to the next write of this key.
    pub context: Context,
    /// The number of times the register has changed. This is 0 for a key that was never written or isn't a register.
    pub version: u64,
}

/// One page of scan results.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scan {
    /// Keys with their values, in key order.
    pub rows: Vec<(Bytes, Vec<Bytes>)>,
    /// The cursor for fetching the next page, or `None` at the end of the range.
    pub cursor: Option<Cursor>,
}

/// The position at which a scan resumes. A cursor stays valid for the lifetime of the cluster. Keys written during the
/// scan may or may not be returned, but no key is returned twice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cursor(pub(super) Bytes);

/// A handle to a request in progress, returned by methods such as [`Cluster::start_put`](super::Cluster::start_put).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub(super) RequestId);

impl Ticket {
    /// Returns a name by which a script can refer to this request.
    #[must_use]
    pub fn name(self) -> String {
        self.0.to_string()
    }
}
