//! The unit of work that a client's connection sends to a shard's leader, and the leader's result.

use bytes::Bytes;
use kvorum_base::NodeId;

use crate::commands::KeyspaceCall;
use crate::resp::Protocol;

/// Identifies a request, and the term in which it may run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct WorkOrigin {
    /// The node that the client is connected to.
    pub(crate) node: NodeId,
    /// From the highest bit: the low 11 bits of the term, whether the request is repeatable, and the request's number.
    pub(crate) ticket: u64,
}

impl WorkOrigin {
    pub(crate) const REQUEST_BITS: u32 = 52;

    pub(crate) fn new(node: NodeId, request: u64, term: u64, is_repeatable: bool) -> Self {
        let attempt = term << 1 | u64::from(is_repeatable);
        Self {
            node,
            ticket: attempt << Self::REQUEST_BITS | request,
        }
    }

    /// Returns the number that all attempts of the request share.
    pub(crate) fn request_number(self) -> u64 {
        self.ticket & ((1 << Self::REQUEST_BITS) - 1)
    }

    /// Returns whether the node may send the request again without knowing its outcome, so the leader must save the reply.
    pub(crate) fn is_retryable(self) -> bool {
        self.ticket >> Self::REQUEST_BITS & 1 == 1
    }

    pub(super) fn is_for_term(self, term: u64) -> bool {
        self == Self::new(self.node, self.request_number(), term, self.is_retryable())
    }
}

/// Consecutive commands of one client, all for the same shard. The leader runs them in order.
#[derive(Clone, Debug, Default)]
pub struct ClientWork {
    /// The selected database.
    pub db: usize,
    /// The protocol version of the replies.
    pub protocol: Protocol,
    /// The steps, each of which gets one reply. There are at most [`WORK_STEPS_MAX`](crate::limits::WORK_STEPS_MAX).
    pub steps: Vec<WorkStep>,
}

impl ClientWork {
    /// Returns whether any step contains a write command. See [`WorkStep::writes`].
    #[must_use]
    pub fn writes(&self) -> bool {
        self.steps.iter().any(WorkStep::writes)
    }
}

/// One atomic step.
#[derive(Clone, Debug)]
pub enum WorkStep {
    /// A single command.
    Command(KeyspaceCall),
    /// Starts watching keys, and replies `OK`. The leader stops after this step, so the [`ShardMark`] in its result is
    /// the point at which the watch began. Without keys, the step only obtains the shard's current mark.
    Watch(Vec<Bytes>),
    /// The commands between `MULTI` and `EXEC`. They run only if none of the watched keys has changed.
    Transaction(Vec<QueuedCommand>, Vec<WatchedKey>),
}

impl WorkStep {
    /// Returns whether the step contains a write command, even one that ends up changing nothing.
    ///
    /// The leader saves the reply to such a step, so that sending it again after a lost reply doesn't run it twice.
    #[must_use]
    pub fn writes(&self) -> bool {
        match self {
            Self::Command(call) => call.command().writes,
            Self::Watch(_) => false,
            Self::Transaction(queued, _) => queued
                .iter()
                .any(|one| matches!(one, QueuedCommand::Call(call) if call.command().writes)),
        }
    }
}

/// One command of a transaction.
#[derive(Clone, Debug)]
pub enum QueuedCommand {
    /// A command that the leader runs.
    Call(KeyspaceCall),
    /// The encoded reply to a command that the client's node has answered itself, such as `INFO`.
    Answered(Bytes),
}

/// A key that a client watches.
#[derive(Clone, Debug)]
pub struct WatchedKey {
    /// The key's database.
    pub db: usize,
    /// The key.
    pub key: Bytes,
    /// When the client started watching.
    pub since: ShardMark,
}

/// A point in a shard's history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShardMark {
    /// The leader's term. A change of leader aborts the transactions that watch keys.
    pub term: u64,
    /// The number of steps that this leader had run.
    pub step: u64,
    /// A log index that includes every write that was acknowledged before the work started.
    pub index: u64,
}

/// The leader's result for the first steps of some work. It stops early if the replies or the changes get large.
#[derive(Debug)]
pub struct WorkDone {
    /// The number of steps that ran, which is at least 1.
    pub steps: usize,
    /// The selected database afterward. A transaction can change it.
    pub db: usize,
    /// The encoded replies.
    pub replies: Vec<u8>,
    /// The point just after the last step.
    pub mark: ShardMark,
}

/// What happened to some work.
#[derive(Debug)]
pub enum WorkResult {
    /// The work ran, and everything that it read or wrote is committed.
    Done(WorkDone),
    /// The first step waits for a key, and a further result will follow. The leader repeats this while it waits.
    Blocked,
    /// The first step is about to wait, and must be sent in this form from now on. `XREAD` replaces `$` with an ID, so
    /// that it misses no entry during a failover. A further result will follow.
    Rewritten(KeyspaceCall),
    /// The work had no effect, and can be sent again. The replica isn't the leader, or it is too busy.
    Retry,
    /// The leader was deposed after it had proposed the changes, so they may or may not be committed.
    Unknown,
}
