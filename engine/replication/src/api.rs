//! The interface between a replica and its host.

use core::fmt;
use core::time::Duration;

use bytes::Bytes;
use kvorum_base::NodeId;
use kvorum_base::mutant::Mutant;
use kvorum_base::time::Mono;

use crate::primary::{FailoverRequest, FailoverVote};
use crate::{
    GroupConfig, GroupMessage, GroupSnapshot, HardState, LogEntry, LogPosition, ReplicaId,
    ReplicatedLog,
};

/// The settings of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct GroupOptions {
    /// The interval at which the host calls [`Replicator::tick`]. A leader sends heartbeats on every tick.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a replica starts an election.
    pub election: Duration,
    /// Whether a Raft candidate first checks that it could win, before it raises its term.
    pub pre_vote: bool,
    /// Whether a Raft leader steps down when it loses contact with a majority, or when only its own disk hangs.
    pub check_quorum: bool,
    /// Whether a Raft leader that holds a lease serves reads without a round trip.
    pub lease_reads: bool,
    /// The number of connected replicas below which a primary rejects writes, as with Redis's `min-replicas-to-write`.
    pub min_replicas: usize,
    /// The seed for randomized election timeouts.
    pub seed: u64,
    /// The injected bug to enable, for tests only.
    pub mutant: Option<Mutant>,
}

/// Everything that a replica has on disk. The default value describes a new replica, which has no members and waits for
/// a snapshot from the leader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DurableState {
    /// The term and the vote.
    pub hard: HardState,
    /// The position of the last compacted entry.
    pub base: LogPosition,
    /// The entries that follow `base`.
    pub entries: Vec<LogEntry>,
    /// The index of the last entry that the state machine has applied. It is between the base and the last entry.
    pub applied: u64,
    /// The group's members as of the entry at `applied`.
    pub config: GroupConfig,
}

/// A change to a replica's durable state. The host stores it atomically and then calls [`Replicator::persisted`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogWrite {
    /// The write's sequence number.
    pub id: u64,
    /// The replica's current term and vote.
    pub hard: HardState,
    /// A snapshot that replaces the state machine and the entire log, before `entries` are appended.
    pub snapshot: Option<GroupSnapshot>,
    /// Consecutive entries to append. They replace all stored entries from the first one's index onward.
    pub entries: Vec<LogEntry>,
}

/// The result of [`Replicator::read`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReadOutcome {
    /// The host can read the state machine as soon as it has applied the committed entries of this [`Ready`].
    Confirmed,
    /// The replica is no longer the leader, so the host must retry the read elsewhere.
    LostLeadership,
}

/// The work that a replica hands to its host. The host empties it and passes it in again, which reuses the allocations.
#[derive(Clone, Debug, Default)]
pub struct Ready {
    /// Messages to send at once. The network may lose, delay, reorder or duplicate them.
    pub messages: Vec<(ReplicaId, GroupMessage)>,
    /// Periodic heartbeats and their replies. The host combines those of all groups into one message for each node.
    pub heartbeats: Vec<(ReplicaId, GroupMessage)>,
    /// The change to store.
    pub write: Option<LogWrite>,
    /// Entries to apply, in order. Each is part of this or an earlier `write`, or was restored from disk.
    pub committed: Vec<LogEntry>,
    /// The reads that have finished, by the ticket that the host passed to [`Replicator::read`].
    pub reads: Vec<(u64, ReadOutcome)>,
    /// Whether the host should take a snapshot after applying `committed`, and pass it to
    /// [`Replicator::offer_snapshot`]. The replica asks only once for each snapshot.
    pub snapshot_wanted: bool,
}

/// A replica's current role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum GroupRole {
    /// Receives the log from a leader, or waits for one.
    Follower,
    /// Receives the log but doesn't vote.
    Learner,
    /// Asks whether it could win an election, without raising its term.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Accepts commands. In primary mode, this is the primary.
    Leader,
}

impl fmt::Display for GroupRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Follower => "follower",
            Self::Learner => "learner",
            Self::PreCandidate => "pre-candidate",
            Self::Candidate => "candidate",
            Self::Leader => "leader",
        })
    }
}

/// A summary of a replica's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupStatus {
    /// The replica's role.
    pub role: GroupRole,
    /// The term and the vote, which may not be on disk yet.
    pub hard: HardState,
    /// The leader of the current term, if the replica knows it.
    pub leader: Option<ReplicaId>,
    /// The highest index that the replica knows to be committed.
    pub commit: u64,
    /// Whether the replica has found that its committed entries contradict the leader's log. Only a disk that lies about
    /// fsync or an injected bug can cause this. The replica ignores all input, and the host should delete it.
    pub diverged: bool,
}

/// What a leader knows about another member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerProgress {
    /// The highest index that the member has confirmed to be on its disk.
    pub matched: u64,
    /// Whether the member has replied within the last election timeout.
    pub active: bool,
}

/// The reason why a replica didn't accept a request. The request has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejected {
    /// The replica is not the leader.
    NotLeader,
    /// The request can succeed shortly, after a leadership transfer or an earlier membership change has finished.
    Busy,
    /// Too many entries or reads are waiting for other replicas.
    Full,
    /// A primary has fewer connected replicas than [`GroupOptions::min_replicas`].
    TooFewReplicas,
    /// A primary can't reach a majority of the cluster's nodes.
    Isolated,
    /// The membership change or transfer is not allowed.
    Invalid,
}

/// One replica of a group that replicates a log through a leader.
pub trait Replicator: fmt::Debug + Send {
    /// Advances timeouts. The host calls this every [`GroupOptions::heartbeat`], or later if its process was paused.
    fn tick(&mut self, now: Mono);

    /// Handles a message from another replica.
    fn step(&mut self, now: Mono, from: ReplicaId, message: GroupMessage);

    /// Reports that the write with this id and all earlier writes are on disk.
    fn persisted(&mut self, now: Mono, write: u64);

    /// Appends a command to the log. It has taken effect when an entry with the returned position is committed.
    ///
    /// # Errors
    /// Returns the reason if the replica can't accept commands now.
    fn propose(&mut self, now: Mono, command: Bytes) -> Result<LogPosition, Rejected>;

    /// Like [`Replicator::propose`], but ignores [`GroupOptions::min_replicas`]. Use it for a command that no client has
    /// asked for and that reads may have to wait for, such as the removal of expired keys.
    ///
    /// # Errors
    /// Returns the reason if the replica can't accept commands now.
    fn propose_maintenance(&mut self, now: Mono, command: Bytes) -> Result<LogPosition, Rejected> {
        self.propose(now, command)
    }

    /// Starts a read on the leader. The result appears in [`Ready::reads`].
    ///
    /// # Errors
    /// Returns the reason if the replica can't serve reads now.
    fn read(&mut self, now: Mono, ticket: u64) -> Result<(), Rejected>;

    /// Proposes new members. At most one voter may be added or removed, and the leader can't remove itself.
    ///
    /// # Errors
    /// Returns [`Rejected::Busy`] until the previous change and an entry of the leader's own term are committed.
    fn reconfigure(&mut self, now: Mono, config: GroupConfig) -> Result<(), Rejected>;

    /// Starts handing leadership to another voter. The leader gives up after one election timeout.
    ///
    /// # Errors
    /// Returns the reason if the transfer can't start.
    fn transfer(&mut self, now: Mono, to: ReplicaId) -> Result<(), Rejected>;

    /// Starts an election without waiting for the timeout, which gives a new group its first leader quickly.
    fn campaign(&mut self, now: Mono);

    /// Supplies the snapshot that [`Ready::snapshot_wanted`] asked for.
    fn offer_snapshot(&mut self, now: Mono, snapshot: GroupSnapshot);

    /// Discards the entries up to `index`, which must have been returned in [`Ready::committed`]. A Raft leader keeps,
    /// up to a limit, the entries that a member will need after it installs a snapshot. [`ReplicatedLog::base`] shows
    /// how far the log was compacted.
    fn compact(&mut self, index: u64);

    /// Adds the pending work to `ready`, which must be empty.
    fn ready(&mut self, now: Mono, ready: &mut Ready);

    /// Returns the replica's role, term and commit index.
    fn status(&self) -> GroupStatus;

    /// Returns the log.
    fn log(&self) -> &ReplicatedLog;

    /// Returns the latest members in the log, and whether the entry that lists them is committed.
    fn config(&self) -> (&GroupConfig, bool);

    /// Returns what this replica knows about another member, if this replica is the leader.
    fn progress(&self, now: Mono, member: ReplicaId) -> Option<PeerProgress>;

    /// Returns whether this replica would serve a read at `now` on the strength of its lease alone.
    fn holds_lease(&self, now: Mono) -> bool;

    /// Returns when this replica's election timer expires, or `None` if the timer isn't running, as on a leader.
    fn election_deadline(&self) -> Option<Mono> {
        None
    }

    /// Returns the candidate to which this replica last refused its vote, and why.
    #[doc(hidden)]
    fn latest_vote_refusal(&self) -> Option<(NodeId, crate::internal::VoteRefusal)> {
        None
    }

    /// Reports the cluster's nodes, and how many of them (including this one) the host has heard from within the election
    /// timeout. The host calls this before every tick. Raft ignores this method and the six that follow.
    fn set_cluster(&mut self, _now: Mono, _nodes: &[NodeId], _reachable: usize) {}

    /// Makes every later election of this replica use an epoch above `epoch`.
    fn skip_epochs(&mut self, _epoch: u64) {}

    /// Reports that another node knows `primary` as the primary of `term`, so that a deposed primary steps down.
    fn observe_primary(&mut self, _now: Mono, _term: u64, _primary: ReplicaId) {}

    /// Returns whether this replica has heard of a newer primary than the one that its log came from.
    fn awaits_resynchronization(&self) -> bool {
        false
    }

    /// Returns a request to send to every node, including this one. The host calls this after each [`Replicator::ready`].
    fn take_failover_request(&mut self) -> Option<FailoverRequest> {
        None
    }

    /// Handles a node's answer to a [`FailoverRequest`], whether or not it grants the vote.
    fn on_failover_vote(&mut self, _now: Mono, _from: NodeId, _vote: FailoverVote) {}

    /// Returns the log position by which this replica is ranked in a failover, or `None` if it has no data yet.
    fn position_for_failover(&self) -> Option<LogPosition> {
        None
    }
}
