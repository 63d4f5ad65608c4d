//! The history of a run: every client request and its response.
//!
//! A driver records calls and responses as it observes them. The checkers verify the resulting list, and the timeline
//! diagram draws it. All call and return events are totally ordered. Timestamps alone can't provide that order: virtual
//! time often doesn't advance between a response and the next call, so two sequential requests would look concurrent.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::client_requests::DescribedRequests;
use super::skew::SkewRecord;
use crate::base::hash::hash64_with;
use crate::base::limits::{HISTORY_BYTES_MAX, HISTORY_OPERATIONS_MAX};
use crate::base::time::Mono;
use crate::causal::{Context, Dot, VersionVector};
use crate::crdt::Change;
use crate::node::{self, Answer, Condition, Edit, Level, RegionId, ReplicationMode, TableId};
use crate::{Code, NodeId, Result};

/// The hash seed for sampling keys. A separate seed keeps the sample independent of which nodes own the keys.
const SAMPLE_SEED: u64 = 0x5eed;
/// The approximate memory used by one counter or dot of a causal context, in bytes.
const DOT_BYTES: usize = 48;

/// The kind of request that a client made, with its arguments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    /// A read of the key.
    Get,
    /// A write that supersedes the versions in the client's causal context.
    Put {
        /// The value to write.
        value: Bytes,
        /// The causal context: the versions that the client had seen.
        context: Context,
    },
    /// A delete of the versions in the client's causal context or, without a context, of the current versions.
    Delete {
        /// The causal context: the versions that the client had seen.
        context: Option<Context>,
    },
    /// An update to a CRDT.
    Update(Change),
    /// A compare-and-set: a change to a register that applies only if all conditions hold.
    Cas {
        /// The conditions that must all hold.
        conditions: Vec<Condition>,
        /// The change to apply to the register.
        edit: Edit,
    },
}

/// The result of a request, as seen by the client.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(
    clippy::large_enum_variant,
    reason = "most requests of a run succeed, and a box would cost each of them an allocation"
)]
pub enum Outcome {
    /// The client has not received a response yet.
    Open,
    /// The request succeeded with this response.
    Done(Answer),
    /// The request returned an error. A failed write may still have taken effect: see [`Operation::effect`].
    Failed(Code),
}

/// The guarantee of a response, which depends on the nodes that counted toward its quorum (R or W).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Promise {
    /// Only the key's replicas counted, so read and write quorums overlap if R + W > N.
    #[default]
    Strict,
    /// Fallback nodes holding hints also counted (a sloppy quorum; Dynamo 2007, section 4.6). The write reaches the
    /// replicas later, and reads may miss it until then. A read of this kind may miss any write.
    Sloppy,
    /// The response carries no durability guarantee.
    None,
}

/// Whether an operation took effect, as far as its client can tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// The operation took effect: the client received a success response.
    Certain,
    /// The client can't tell whether the operation took effect. It may have, may do so later, or may never.
    Unknown,
    /// The operation did not take effect and never will.
    Never,
}

/// A single client request and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The client id, starting at 1, or 0 if the client is unknown. Each client issues one request at a time.
    pub client: u32,
    /// The session that the request belongs to, if any.
    pub session: Option<u32>,
    /// The node that the client sent the request to, or its last attempt if it took several.
    pub via: NodeId,
    /// The table-prefixed key.
    pub key: Bytes,
    /// The kind of request and its arguments.
    pub asked: Asked,
    /// The idempotency key of a write.
    pub token: Option<u64>,
    /// The requested consistency level.
    pub level: Level,
    /// The quorum size: R for a read, W for a write.
    pub quorum: usize,
    /// Whether the written value has a TTL. An expired value is treated like a deleted one.
    pub expires: bool,
    /// Which nodes counted toward the quorum, and therefore what the response guarantees.
    pub promise: Promise,
    /// The time at which the client sent the request.
    pub called: Mono,
    /// The time at which the client received the response, if it did.
    pub ended: Option<Mono>,
    /// The result that the client received.
    pub outcome: Outcome,
}

impl Operation {
    /// Returns true if the operation is a write, that is, anything but a get.
    #[must_use]
    pub fn writes(&self) -> bool {
        !matches!(self.asked, Asked::Get)
    }

    /// Returns the response if the operation succeeded.
    #[must_use]
    pub fn answer(&self) -> Option<&Answer> {
        match &self.outcome {
            Outcome::Done(answer) => Some(answer),
            Outcome::Open | Outcome::Failed(_) => None,
        }
    }

    /// Returns the dot assigned to the write, if the write was acknowledged.
    #[must_use]
    pub fn dot(&self) -> Option<Dot> {
        self.answer().and_then(|answer| answer.dot)
    }

    /// Returns the versions that this write supersedes, as far as its client knows. This is the request's context or,
    /// for a delete without a context, the versions that the response says the delete read.
    #[must_use]
    pub fn supersedes(&self) -> Option<&VersionVector> {
        match &self.asked {
            Asked::Get | Asked::Update(_) | Asked::Cas { .. } => None,
            Asked::Put { context, .. }
            | Asked::Delete {
                context: Some(context),
            } => Some(&context.seen),
            Asked::Delete { context: None } => self.answer().map(|answer| &answer.context.seen),
        }
    }

    /// Returns whether the operation took effect. Only error codes that are raised before the write is sent to any
    /// replica give `Never`. All other errors give `Unknown`, even if the store could tell more.
    #[must_use]
    pub fn effect(&self) -> Effect {
        match &self.outcome {
            Outcome::Done(_) => Effect::Certain,
            Outcome::Open => Effect::Unknown,
            Outcome::Failed(
                Code::Unavailable
                | Code::Conflict
                | Code::TooLarge
                | Code::InvalidArgument
                | Code::Overloaded,
            ) => Effect::Never,
            Outcome::Failed(_) => Effect::Unknown,
        }
    }

    fn memory_bytes(&self) -> usize {
        let asked = match &self.asked {
            Asked::Get | Asked::Delete { context: None } => 0,
            Asked::Put { value, context } => {
                value.len().saturating_add(context_memory_bytes(context))
            }
            Asked::Delete {
                context: Some(context),
            } => context_memory_bytes(context),
            Asked::Update(change) => change.bytes(),
            Asked::Cas { conditions, edit } => cas_memory_bytes(conditions, edit),
        };
        size_of::<Self>()
            .saturating_add(self.key.len())
            .saturating_add(asked)
            .saturating_add(self.answer().map_or(0, answer_memory_bytes))
    }
}

/// Removes the elements of `list` whose flag in `kept` is false.
fn retain_flagged<T>(list: &mut Vec<T>, kept: &[bool]) {
    let mut kept = kept.iter();
    list.retain(|_| kept.next().copied().unwrap_or_default());
}

fn cas_memory_bytes(conditions: &[Condition], edit: &Edit) -> usize {
    let compared = conditions.iter().map(|condition| match condition {
        Condition::Value(value) => value.len(),
        Condition::Absent | Condition::Exists | Condition::Version(_) => 0,
    });
    let put = match edit {
        Edit::Put(value) => value.len(),
        Edit::Delete | Edit::Add(_) => 0,
    };
    compared.fold(put, usize::saturating_add)
}

fn context_memory_bytes(context: &Context) -> usize {
    let seen = context.seen.len().saturating_mul(DOT_BYTES);
    seen.saturating_add(context.counted.len())
}

fn answer_memory_bytes(answer: &Answer) -> usize {
    let values = answer.values.iter().map(Bytes::len);
    values.fold(context_memory_bytes(&answer.context), usize::saturating_add)
}

/// A position in the total order of a history's events. Events are ordered by time, and ties are broken by recording
/// order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The time of the event.
    pub at: Mono,
    event: u64,
}

/// Whether an event is the start or the end of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edge {
    /// The client sent the request.
    Call,
    /// The client received the response.
    Return,
}

/// The call or the return of one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HistoryEvent {
    /// The event's position in the total order of the history.
    pub moment: Moment,
    /// The index of the operation in the history.
    pub place: usize,
    /// Whether the event is the call or the return.
    pub edge: Edge,
}

/// The requests of a run, in call order.
///
/// When the history reaches [`HISTORY_OPERATIONS_MAX`] or [`HISTORY_BYTES_MAX`], it drops half of the keys, chosen by
/// hash, along with all their requests. It repeats this as often as needed. Every check examines each key
/// independently, so the results for the remaining keys are still valid.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The sequence numbers of each operation's call and return events.
    events: Vec<(u64, u64)>,
    /// The sequence number of each retained operation among all operations opened, including dropped ones.
    pub(super) numbers: Vec<usize>,
    pub(super) opened: usize,
    pub(super) described: DescribedRequests,
    recorded: u64,
    bytes: usize,
    /// The number of times that half of the keys were dropped to save space.
    halvings: u32,
    /// The call events of the writes whose coordinator crashed before it answered.
    orphaned: BTreeSet<u64>,
    /// The call events of the reads that went through the cache.
    cached: BTreeSet<u64>,
    /// The call events of the writes of which several attempts may have taken effect.
    retried: BTreeSet<u64>,
    /// The client's region for each request in a cluster that has a router, by its call event.
    regions: BTreeMap<u64, RegionId>,
    /// The TTL of each write that has one, by its call event.
    ttls: BTreeMap<u64, WriteTtl>,
    pub(crate) skew: SkewRecord,
    mode: ReplicationMode,
}

/// The TTL of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WriteTtl {
    pub(crate) span: Duration,
    /// Whether this is the table's default TTL, which an increment applies only if it creates the value.
    pub(crate) is_default: bool,
}

impl WriteTtl {
    pub(super) fn as_millis(self) -> i64 {
        i64::try_from(self.span.as_millis()).unwrap_or(i64::MAX)
    }
}

/// A summary of the requests that a history dropped to stay within its size limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeftOut {
    /// The number of dropped requests. Their keys are not checked.
    pub requests: usize,
    /// The number of times that half of the keys were dropped to save space.
    pub halvings: u32,
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "only the requests of about one key in {} were checked: the other {} requests did not fit in this run's \
             history",
            1_u64 << self.halvings.min(63),
            self.requests
        )
    }
}

/// Looks up an operation by its index in the history.
impl core::ops::Index<usize> for History {
    type Output = Operation;

    fn index(&self, place: usize) -> &Operation {
        &self.operations[place]
    }
}

impl History {
    pub(crate) fn for_mode(mode: ReplicationMode) -> Self {
        Self {
            mode,
            ..Self::default()
        }
    }

    /// Returns the replication mode of the cluster that served the requests. In the leader-based modes, every write is
    /// an [`Asked::Cas`], and every read through the leader has the level [`Level::Serial`].
    #[must_use]
    pub fn mode(&self) -> ReplicationMode {
        self.mode
    }

    /// Returns a copy in which the eventually consistent reads of a leader-based cluster are allowed to be stale.
    pub(crate) fn with_stale_reads_allowed(&self) -> Self {
        let mut copy = self.clone();
        for read in copy.operations.iter_mut().filter(|one| !one.writes()) {
            if self.mode.has_leaders() && read.level != Level::Serial {
                read.level = Level::LocalSerial;
            }
        }
        copy
    }

    /// Returns the requests recorded so far, except those whose keys were [left out](Self::left_out).
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Returns a summary of the requests dropped to save space, or `None` if the history is complete.
    #[must_use]
    pub fn left_out(&self) -> Option<LeftOut> {
        (self.halvings > 0).then(|| LeftOut {
            requests: self.opened - self.operations.len(),
            halvings: self.halvings,
        })
    }

    /// Returns whether the history retains the requests for `key`, which includes the table id prefix.
    #[must_use]
    pub fn keeps(&self, key: &[u8]) -> bool {
        hash64_with(SAMPLE_SEED, key).leading_zeros() >= self.halvings
    }

    /// Returns a history of only the operations on table `id`, and the index of each of those operations in `self`.
    #[must_use]
    pub fn of_table(&self, id: TableId) -> (Self, Vec<usize>) {
        let mut places = Vec::new();
        let mut part = Self {
            mode: self.mode,
            halvings: self.halvings,
            orphaned: self.orphaned.clone(),
            cached: self.cached.clone(),
            retried: self.retried.clone(),
            ttls: self.ttls.clone(),
            skew: self.skew.clone(),
            ..Self::default()
        };
        for (place, operation) in self.operations.iter().enumerate() {
            if operation.key.first() == Some(&id) {
                part.operations.push(operation.clone());
                part.events.push(self.events[place]);
                places.push(place);
            }
        }
        (part, places)
    }

    /// Records a request, which may have completed already, and returns the number to pass to [`History::close`]. Until
    /// the history drops keys, that number is also the request's index in [`History::operations`].
    ///
    /// # Errors
    /// Never fails: a full history drops keys instead.
    pub fn open(&mut self, operation: Operation) -> Result<usize> {
        let number = self.opened;
        self.opened += 1;
        let bytes = operation.memory_bytes();
        while self.keeps(&operation.key)
            && (self.operations.len() >= HISTORY_OPERATIONS_MAX
                || self.bytes.saturating_add(bytes) > HISTORY_BYTES_MAX)
        {
            self.drop_half_of_keys();
        }
        if self.keeps(&operation.key) {
            self.bytes = self.bytes.saturating_add(bytes);
            self.events.push((self.recorded, self.recorded + 1));
            self.numbers.push(number);
            self.operations.push(operation);
        }
        self.recorded += 2;
        Ok(number)
    }

    fn drop_half_of_keys(&mut self) {
        self.halvings += 1;
        let kept: Vec<bool> = self
            .operations
            .iter()
            .map(|operation| self.keeps(&operation.key))
            .collect();
        retain_flagged(&mut self.operations, &kept);
        retain_flagged(&mut self.events, &kept);
        retain_flagged(&mut self.numbers, &kept);
        let calls = self.events.iter().map(|(call, _)| *call);
        self.ttls
            .retain(|call, _| self.events.binary_search_by_key(call, |it| it.0).is_ok());
        self.regions
            .retain(|call, _| self.events.binary_search_by_key(call, |it| it.0).is_ok());
        for marked in [&mut self.cached, &mut self.retried] {
            marked.retain(|call| self.events.binary_search_by_key(call, |it| it.0).is_ok());
        }
        self.orphaned = calls.filter(|call| self.orphaned.contains(call)).collect();
        self.bytes = self.operations.iter().map(Operation::memory_bytes).sum();
    }

    /// Records the result of request `number`. This may push the history past [`HISTORY_BYTES_MAX`] until the next
    /// [`History::open`] frees space. The excess is at most the size of the responses to the outstanding requests.
    pub fn close(&mut self, number: usize, at: Mono, result: &Result<Answer>) {
        if let Some(place) = self.index_of(number)
            && let Some(operation) = self.operations.get_mut(place)
        {
            operation.ended = Some(at);
            if let (Ok(answer), Promise::Strict) = (result, operation.promise)
                && answer.promise == node::Promise::Sloppy
            {
                operation.promise = Promise::Sloppy;
            }
            operation.outcome = match result {
                Ok(answer) => Outcome::Done(answer.clone()),
                Err(error) => Outcome::Failed(error.code()),
            };
            let answer = operation.answer().map_or(0, answer_memory_bytes);
            self.bytes = self.bytes.saturating_add(answer);
            self.events[place].1 = self.recorded;
            self.recorded += 1;
        }
    }

    pub(super) fn next_moment(&mut self, at: Mono) -> Moment {
        self.recorded += 1;
        Moment {
            at,
            event: self.recorded - 1,
        }
    }

    pub(crate) fn index_of(&self, number: usize) -> Option<usize> {
        match self.halvings {
            0 => Some(number),
            _ => self.numbers.binary_search(&number).ok(),
        }
    }

    /// Records that the coordinator of the request with this number crashed before it answered.
    pub(crate) fn mark_coordinator_crashed(&mut self, number: usize) {
        if let Some(place) = self.index_of(number) {
            self.orphaned.insert(self.events[place].0);
        }
    }

    /// Records the TTL of the write with this number.
    pub(crate) fn set_ttl(&mut self, number: usize, ttl: WriteTtl) {
        if let Some(place) = self.index_of(number) {
            self.ttls.insert(self.events[place].0, ttl);
        }
    }

    /// Returns the TTL of a write, if it has one and the history has recorded it.
    pub(super) fn write_ttl(&self, place: usize) -> Option<WriteTtl> {
        self.ttls.get(&self.events[place].0).copied()
    }

    /// Records the node that got the last attempt of the request with this number.
    pub(crate) fn set_coordinator(&mut self, number: usize, node: NodeId) {
        if let Some(place) = self.index_of(number) {
            self.operations[place].via = node;
        }
    }

    pub(crate) fn set_quorum(&mut self, place: usize, quorum: usize) {
        self.operations[place].quorum = quorum;
    }

    pub(crate) fn set_client_region(&mut self, number: usize, region: RegionId) {
        if let Some(place) = self.index_of(number) {
            self.regions.insert(self.events[place].0, region);
        }
    }

    /// Returns the region that a request came from, or `None` if its client was tied to a node instead of a router.
    pub(crate) fn client_region(&self, place: usize) -> Option<RegionId> {
        self.regions.get(&self.events[place].0).copied()
    }

    pub(crate) fn mark_cached_read(&mut self, number: usize) {
        if let Some(place) = self.index_of(number) {
            self.cached.insert(self.events[place].0);
        }
    }

    /// Whether a read went through the cache, so that its result is no evidence of what the store held at that time.
    pub(crate) fn is_cached_read(&self, place: usize) -> bool {
        self.cached.contains(&self.events[place].0)
    }

    pub(crate) fn mark_retried_write(&mut self, number: usize) {
        if let Some(place) = self.index_of(number) {
            self.retried.insert(self.events[place].0);
        }
    }

    /// Whether an operation is a retried delete without a context. Its response doesn't list the versions that an earlier
    /// attempt read and removed. `places` holds the indexes of the key's operations.
    pub(super) fn may_hide_removals(&self, place: usize, places: &[usize]) -> bool {
        let delete = &self[place];
        let is_attempt = |other: &usize| *other != place && self[*other].token == delete.token;
        delete.asked == Asked::Delete { context: None }
            && (self.retried.contains(&self.events[place].0)
                || delete.token.is_some() && places.iter().any(is_attempt))
    }

    /// Whether an operation ended because its coordinator crashed.
    pub(super) fn was_ended_by_coordinator_crash(&self, place: usize) -> bool {
        self.orphaned.contains(&self.events[place].0)
    }

    /// Returns the moment at which an operation was called. `place` is an index returned by [`History::open`].
    #[must_use]
    pub fn called(&self, place: usize) -> Moment {
        Moment {
            at: self.operations[place].called,
            event: self.events[place].0,
        }
    }

    /// Returns the moment at which an operation completed, if it did. The result is never earlier than the call.
    #[must_use]
    pub fn ended(&self, place: usize) -> Option<Moment> {
        let operation = &self.operations[place];
        operation.ended.map(|ended| Moment {
            at: ended.max(operation.called),
            event: self.events[place].1,
        })
    }

    /// Returns whether operation `first` completed before operation `second` was called.
    #[must_use]
    pub fn precedes(&self, first: usize, second: usize) -> bool {
        self.ended(first)
            .is_some_and(|ended| ended < self.called(second))
    }

    /// Returns all call and return events, in the order they occurred.
    #[must_use]
    pub fn events(&self) -> Vec<HistoryEvent> {
        let places = 0..self.operations.len();
        let edges = places.flat_map(|place| {
            let call = (Some(self.called(place)), Edge::Call);
            [call, (self.ended(place), Edge::Return)]
                .into_iter()
                .filter_map(move |(moment, edge)| {
                    moment.map(|moment| HistoryEvent {
                        moment,
                        place,
                        edge,
                    })
                })
        });
        let mut events: Vec<HistoryEvent> = edges.collect();
        events.sort();
        events
    }
}
