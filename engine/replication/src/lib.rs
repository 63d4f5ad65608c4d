//! Leader-based replication of one log, as state machines that do no I/O and know nothing about keys.
//!
//! | Type | Models | An entry is applied when |
//! |---|---|---|
//! | [`Raft`] | etcd, TiKV, DynamoDB | a majority of the voters has it on disk |
//! | [`Primary`] | Redis Cluster | the primary has it |
//!
//! Both implement [`Replicator`]. The *host*, which is the code that owns a replica, runs this loop:
//!
//! 1. Pass in whatever happened: a message ([`Replicator::step`]), the passing of time ([`Replicator::tick`]), a client's
//!    command ([`Replicator::propose`]) or read ([`Replicator::read`]), or a finished write ([`Replicator::persisted`]).
//! 2. Call [`Replicator::ready`] to collect the work that follows.
//! 3. Send the messages at once. A replica holds back every message that must wait for the disk.
//! 4. Queue the [`LogWrite`] for the disk, then the committed entries for the state machine, and then the reads. The host
//!    must execute them in that order.
//!
//! If a write fails, the host discards the replica and restores it from the disk, as it would after a crash.
//!
//! # Example
//!
//! Three replicas elect a leader and commit a command, with a perfect network and instant disks.
//!
//! ```
//! use std::time::Duration;
//!
//! use bytes::Bytes;
//! use kvorum_base::{NodeId, base::time::Mono};
//! use kvorum_replication::{
//!     DurableState, GroupConfig, GroupOptions, GroupRole, LogPosition, Raft, Ready, ReplicaId, Replicator,
//! };
//!
//! let ids = [1, 2, 3].map(|n| ReplicaId { node: NodeId(n), generation: 0 });
//! let options = GroupOptions {
//!     heartbeat: Duration::from_millis(100),
//!     election: Duration::from_millis(500),
//!     pre_vote: true,
//!     check_quorum: true,
//!     lease_reads: false,
//!     min_replicas: 0,
//!     seed: 7,
//!     mutant: None,
//! };
//! // Index 1 represents the initial state, so a replica that joins later always starts from a snapshot.
//! let state = DurableState {
//!     base: LogPosition { term: 0, index: 1 },
//!     applied: 1,
//!     config: GroupConfig { voters: ids.into_iter().collect(), ..GroupConfig::default() },
//!     ..DurableState::default()
//! };
//! let now = Mono(0);
//! let mut replicas = ids.map(|id| Raft::new(id, options, state.clone(), now));
//!
//! let run = |replicas: &mut [Raft; 3]| {
//!     for i in (0..3).cycle().take(30) {
//!         let mut ready = Ready::default();
//!         replicas[i].ready(now, &mut ready);
//!         for (to, message) in ready.messages.into_iter().chain(ready.heartbeats) {
//!             replicas[to.node.0 as usize - 1].step(now, ids[i], message);
//!         }
//!         if let Some(write) = ready.write {
//!             // A real host stores the write and calls fsync first. It also applies `ready.committed`.
//!             replicas[i].persisted(now, write.id);
//!         }
//!     }
//! };
//!
//! replicas[0].campaign(now);
//! run(&mut replicas);
//! assert_eq!(replicas[0].status().role, GroupRole::Leader);
//!
//! let position = replicas[0].propose(now, Bytes::from("put cart milk")).unwrap();
//! run(&mut replicas);
//! assert_eq!(replicas[0].status().commit, position.index);
//! ```

mod api;
mod codec;
mod log;
mod message;
pub mod primary;
pub mod raft;
mod transfer;

pub use api::{
    DurableState, GroupOptions, GroupRole, GroupStatus, LogWrite, PeerProgress, ReadOutcome, Ready,
    Rejected, Replicator,
};
pub use log::{
    ENTRY_BYTES_MAX, GroupConfig, GroupSnapshot, HardState, LogEntry, LogPosition, MEMBERS_MAX,
    Payload, ReplicaId, ReplicatedLog, SNAPSHOT_BYTES_MAX,
};
pub use message::GroupMessage;
pub use primary::Primary;
pub use raft::{CLOCK_DRIFT_PERCENT_MAX, Raft, RaftMessage};
pub use transfer::{SNAPSHOT_CHUNK_BYTES_MAX, SnapshotChunk, SnapshotReceipt};

/// Items that only Kvorum's own crates use.
#[doc(hidden)]
pub mod internal {
    pub use crate::raft::election::VoteRefusal;

    /// Returns the epoch that a vote is for, which is 0 for a poll, and whether the voter can reach the primary.
    #[must_use]
    pub fn vote_details(vote: &crate::primary::FailoverVote) -> (u64, bool) {
        (vote.epoch, vote.primary_alive)
    }
}
