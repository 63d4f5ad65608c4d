//! A primary with asynchronous replicas, modeled on Redis Cluster.
//!
//! The primary commits an entry without waiting for any replica, and then streams it to them (`stream.rs`). If it fails, a
//! majority of the cluster's nodes promotes a replica (`failover.rs`). The entries that this replica had not received are
//! lost, although clients may have been told that they succeeded.
//!
//! # Histories
//!
//! A *history* is the log of one primary in one epoch. A [`HardState`] names it, as a replication ID does in Redis, and
//! every replica stores the name of a history that its own log is a prefix of. Comparing terms, as Raft does, would not be
//! enough, because two primaries can end up with the same epoch.
//!
//! A replica has two ways to join the history of a new primary:
//!
//! - **Partial resynchronization.** If the primary knows that its own history extends the replica's log, and still has the
//!   entries in between (the backlog), the replica keeps its data.
//! - **Full resynchronization.** Otherwise, a snapshot replaces the replica's data, and can move it backward.
//!
//! A primary that restarts empty must have a new generation, which renames its history. One that falls back to an older
//! state can reuse a name for other entries, so such a group [never trusts a name alone](Primary::with_volatile_log).

mod failover;
mod message;
mod stream;
#[cfg(test)]
mod tests;

use core::cmp::Reverse;
use core::mem;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use kvorum_base::NodeId;
use kvorum_base::time::Mono;

use self::failover::{FailoverElection, FailoverKind};
pub use self::failover::{FailoverRequest, FailoverView, FailoverVote, decide_failover};
pub use self::message::PrimaryMessage;
use self::stream::{IN_FLIGHT_BATCHES_MAX, ReplicaStream};
use crate::transfer::{ChunkOutcome, SnapshotChunk, SnapshotReceiver, SnapshotSender};
use crate::{
    DurableState, ENTRY_BYTES_MAX, GroupConfig, GroupMessage, GroupOptions, GroupRole,
    GroupSnapshot, GroupStatus, HardState, LogEntry, LogPosition, LogWrite, MEMBERS_MAX, Payload,
    PeerProgress, ReadOutcome, Ready, Rejected, ReplicaId, ReplicatedLog, Replicator,
};

/// The maximum number of entries that may wait for the primary's own disk.
const UNPERSISTED_ENTRIES_MAX: u64 = 1 << 16;
/// The maximum number of earlier histories that a replica remembers. Redis remembers one.
const ANCESTORS_MAX: usize = 8;
/// How long a primary that restarts or regains contact waits for news of a successor, in heartbeat intervals.
const REJOIN_HEARTBEATS: u32 = 3;

/// A point in a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct HistoryOffset {
    history: HardState,
    index: u64,
}

/// A manual failover in progress.
#[derive(Clone, Copy, Debug)]
struct PrimaryHandover {
    to: ReplicaId,
    deadline: Mono,
    /// Whether the target has been told to take over. From then on, any write that this primary accepted could be lost.
    offered: bool,
}

/// The state that only the primary has.
#[derive(Debug)]
struct PrimaryRole {
    since: Mono,
    streams: BTreeMap<ReplicaId, ReplicaStream>,
    handover: Option<PrimaryHandover>,
    heartbeat_due: bool,
    snapshot_requested: bool,
}

/// One member of a group that has a primary and asynchronous replicas. See the [module documentation](self).
#[derive(Debug)]
pub struct Primary {
    id: ReplicaId,
    options: GroupOptions,
    log: ReplicatedLog,
    config: GroupConfig,
    /// The history that the log belongs to. This is the value that goes to disk.
    history: HardState,
    /// Earlier histories, each with the index up to which it agrees with `history`.
    ancestors: VecDeque<HistoryOffset>,
    /// The newest primary that this replica has heard of. It differs from `history` until the replica resynchronizes.
    newest: HardState,
    role: Option<PrimaryRole>,
    election: FailoverElection,
    isolated: bool,
    serve_at: Mono,
    has_volatile_log: bool,

    /// Batches that arrived before their predecessors, by their first index.
    early: BTreeMap<u64, Vec<LogEntry>>,
    receiver: SnapshotReceiver,

    /// How much of the log is on disk, and how much will be after each write in progress.
    durable: HistoryOffset,
    writes: VecDeque<(u64, HistoryOffset)>,
    last_write: u64,
    /// The work for the next [`Ready`].
    pending: Ready,
}

impl Primary {
    /// Restores a replica from its disk. It is the primary if `state.hard` names it.
    #[must_use]
    pub fn new(id: ReplicaId, options: GroupOptions, state: DurableState, now: Mono) -> Self {
        let log = ReplicatedLog::new(state.base, state.entries);
        let history = match state.config.voters.is_empty() {
            true => HardState::default(),
            false => state.hard,
        };
        let mut pending = Ready::default();
        pending.committed.extend(log.after(state.applied).cloned());
        let mut config = state.config;
        for entry in &pending.committed {
            if let Payload::Config(members) = &entry.payload {
                config.clone_from(members);
            }
        }
        let last = log.last();
        let mut replica = Self {
            id,
            options,
            log,
            config,
            history,
            ancestors: VecDeque::new(),
            newest: history,
            role: None,
            election: FailoverElection::new(id, options, now),
            isolated: false,
            serve_at: now,
            has_volatile_log: false,
            early: BTreeMap::new(),
            receiver: SnapshotReceiver::default(),
            durable: HistoryOffset {
                history,
                index: last.index,
            },
            writes: VecDeque::new(),
            last_write: 0,
            pending,
        };
        replica.election.reset(now, history.term);
        if history.vote == Some(id) {
            replica.assume_primary_role(now);
            let new_cluster = history.term == 1 && last.term == 0;
            if !new_cluster {
                replica.delay_serving(now);
            }
        }
        replica
    }

    /// Says whether the group's replicas can lose their logs in a restart. If so, every resynchronization is a full one.
    #[must_use]
    pub fn with_volatile_log(mut self, is_volatile: bool) -> Self {
        self.has_volatile_log = is_volatile;
        self
    }

    fn send(&mut self, to: ReplicaId, message: PrimaryMessage) {
        let message = GroupMessage::Primary(message);
        self.pending.messages.push((to, message));
    }

    // The log.

    /// Returns the pending disk write, creating it if necessary, and records the current history's name in it.
    fn pending_write_mut(&mut self) -> &mut LogWrite {
        let write = self.pending.write.get_or_insert_with(|| LogWrite {
            id: self.last_write + 1,
            hard: self.history,
            snapshot: None,
            entries: Vec::new(),
        });
        write.hard = self.history;
        write
    }

    /// Appends an entry and commits it in the same step. This is what makes the replication asynchronous.
    fn append_and_commit(&mut self, entry: LogEntry) {
        if let Payload::Config(config) = &entry.payload {
            self.config.clone_from(config);
        }
        self.pending_write_mut().entries.push(entry.clone());
        self.pending.committed.push(entry.clone());
        self.log.push(entry);
    }

    fn append_new_entry(&mut self, payload: Payload) -> LogPosition {
        let position = LogPosition {
            term: self.history.term,
            index: self.log.last().index + 1,
        };
        self.append_and_commit(LogEntry { position, payload });
        position
    }

    /// Moves the log to a history that agrees with the current one up to index `shared`.
    fn switch_history(&mut self, history: HardState, shared: u64) {
        for ancestor in &mut self.ancestors {
            ancestor.index = ancestor.index.min(shared);
        }
        self.ancestors.truncate(ANCESTORS_MAX - 1);
        self.ancestors.push_front(HistoryOffset {
            history: mem::replace(&mut self.history, history),
            index: shared,
        });
        self.pending_write_mut();
    }

    // Changes of role.

    fn promote(&mut self, now: Mono, epoch: u64) {
        let history = HardState {
            term: epoch,
            vote: Some(self.id),
        };
        self.set_newest_primary(now, history);
        self.switch_history(history, self.log.last().index);
        if self.config.voters.contains(&self.id) {
            self.append_new_entry(Payload::Noop);
        } else {
            let mut config = self.config.clone();
            config.voters.retain(|other| other.node != self.id.node);
            config.voters.truncate(MEMBERS_MAX - 1);
            config.learners.retain(|other| other.node != self.id.node);
            config
                .learners
                .truncate(MEMBERS_MAX - 1 - config.voters.len());
            config.voters.push(self.id);
            config.voters.sort_unstable();
            self.append_new_entry(Payload::Config(Box::new(config)));
        }
        self.assume_primary_role(now);
    }

    fn assume_primary_role(&mut self, now: Mono) {
        self.role = Some(PrimaryRole {
            since: now,
            streams: BTreeMap::new(),
            handover: None,
            heartbeat_due: true,
            snapshot_requested: false,
        });
        self.sync_streams_with_members();
    }

    fn sync_streams_with_members(&mut self) {
        let Some(role) = &mut self.role else { return };
        let config = &self.config;
        // With volatile logs, a replica that claims entries that it was never sent has another history of the same name.
        let sent = match self.has_volatile_log {
            true => 0,
            false => self.log.last().index,
        };
        role.streams
            .retain(|&id, _| config.member_on_node(id.node) == Some(id));
        for member in config.members().filter(|&member| member != self.id) {
            let stream = || ReplicaStream::new(member, self.history.term, self.options, sent);
            role.streams.entry(member).or_insert_with(stream);
        }
    }

    /// Moves this primary to the next epoch without an election.
    fn bump_epoch(&mut self, now: Mono) {
        let offered = self
            .pending_handover()
            .is_some_and(|handover| handover.offered);
        match offered {
            true => self.role = None,
            false => self.promote(now, self.history.term.saturating_add(1)),
        }
    }

    fn set_newest_primary(&mut self, now: Mono, newest: HardState) {
        self.newest = newest;
        self.role = None;
        self.early.clear();
        self.receiver = SnapshotReceiver::default();
        self.election.reset(now, newest.term);
    }

    /// Returns the primary that this replica follows.
    fn current_primary(&self) -> Option<ReplicaId> {
        self.newest.vote.filter(|&primary| primary != self.id)
    }

    fn pending_handover(&self) -> Option<PrimaryHandover> {
        self.role.as_ref()?.handover
    }

    fn delay_serving(&mut self, now: Mono) {
        self.serve_at = now.after(self.options.heartbeat * REJOIN_HEARTBEATS);
    }

    // The primary's side.

    fn check_serving(&self, now: Mono) -> Result<&PrimaryRole, Rejected> {
        let role = self.role.as_ref().ok_or(Rejected::NotLeader)?;
        if self.isolated {
            return Err(Rejected::Isolated);
        }
        let rejoining = now < self.serve_at && self.election.nodes != [self.id.node];
        match rejoining || role.handover.is_some_and(|handover| handover.offered) {
            true => Err(Rejected::Busy),
            false => Ok(role),
        }
    }

    fn check_writable(&self, now: Mono) -> Result<&PrimaryRole, Rejected> {
        let role = self.check_serving(now)?;
        let unpersisted = self.log.last().index.saturating_sub(self.durable.index);
        match role.handover {
            Some(_) => Err(Rejected::Busy),
            None if unpersisted >= UNPERSISTED_ENTRIES_MAX => Err(Rejected::Full),
            None => Ok(role),
        }
    }

    /// Handles a replica's report of what it has on disk, and chooses how to resynchronize it if that is needed.
    fn on_ack(&mut self, now: Mono, from: ReplicaId, at: HistoryOffset) {
        // The replica may hold the history of a rival in this epoch, or of a newer primary.
        let epoch = self.history.term;
        if let Some(primary) = at.history.vote {
            self.observe_primary(now, at.history.term, primary);
        }
        let role = self.role.as_mut().filter(|_| self.history.term == epoch);
        let Some(stream) = role.and_then(|role| role.streams.get_mut(&from)) else {
            return;
        };
        if at.history == self.history {
            if stream.could_have_entry(at.index) {
                return stream.on_ack(now, at.index, &self.log);
            }
            // The replica has entries that this primary's disk lost after reporting them as durable. Start a new epoch,
            // so that new entries don't reuse the positions of the lost ones.
            self.bump_epoch(now);
            return self.ancestors.clear();
        }
        if !stream.on_regressed_ack(now) || self.durable.history != self.history {
            return;
        }
        let backlog = self.log.base().index;
        let extends =
            |a: &&HistoryOffset| a.history == at.history && (backlog..=a.index).contains(&at.index);
        let ancestor = self.ancestors.iter().find(extends);
        match ancestor.filter(|_| !self.has_volatile_log) {
            Some(&HistoryOffset { history, index }) => {
                let message = PrimaryMessage::Continue {
                    epoch,
                    history,
                    shared: index,
                };
                self.send(from, message);
            }
            None => stream.start_full_resync(),
        }
    }

    /// Sends heartbeats, entries and snapshots. The primary sends only what is already on its own disk, so after a
    /// restart it never reuses an epoch or a position that a replica has seen.
    fn replicate(&mut self, now: Mono) {
        let Some(role) = &mut self.role else { return };
        if self.durable.history != self.history {
            return;
        }
        let (epoch, last, ready) = (self.history.term, self.log.last(), &mut self.pending);
        let heartbeat_due = mem::take(&mut role.heartbeat_due);
        for (&to, stream) in &mut role.streams {
            if heartbeat_due {
                let heartbeat = GroupMessage::Primary(PrimaryMessage::Heartbeat { epoch });
                ready.heartbeats.push((to, heartbeat));
            }
            stream.send_pending_data(now, &self.log, self.durable.index, &mut ready.messages);
            if stream.wants_snapshot() && !role.snapshot_requested {
                (role.snapshot_requested, ready.snapshot_wanted) = (true, true);
            }
            if let Some(handover) = role.handover.as_mut().filter(|handover| handover.to == to)
                && stream.progress(now).matched == last.index
                && (heartbeat_due || !handover.offered)
            {
                handover.offered = true;
                let index = last.index;
                let offer = GroupMessage::Primary(PrimaryMessage::Handover { epoch, index });
                ready.messages.push((to, offer));
            }
        }
    }

    // The replica's side.

    /// Returns whether `from` is the newest known primary. If not, sends `from` the newest primary's id and epoch.
    fn accept_or_redirect_primary(&mut self, now: Mono, from: ReplicaId, epoch: u64) -> bool {
        self.observe_primary(now, epoch, from);
        let current = self.newest.term == epoch && self.current_primary() == Some(from);
        if current {
            self.election.reset_primary_timeout(now);
        } else if let Some(primary) = self.newest.vote {
            let epoch = self.newest.term;
            self.send(from, PrimaryMessage::Superseded { epoch, primary });
        }
        current
    }

    fn build_ack(&self) -> PrimaryMessage {
        let HistoryOffset { history, index } = self.durable;
        PrimaryMessage::Ack { history, index }
    }

    fn on_append(&mut self, now: Mono, from: ReplicaId, entries: Vec<LogEntry>) {
        let before = self.log.last().index;
        let is_new = entries.last().is_some_and(|e| e.position.index > before);
        if self.history != self.newest || !is_new {
            return self.send(from, self.build_ack());
        }
        // The primary is still writing, so any handover that it offered is out of date.
        self.election.reset(now, self.newest.term);
        self.early.insert(entries[0].position.index, entries);
        while let Some(batch) = self.early.first_entry()
            && *batch.key() <= self.log.last().index + 1
        {
            for entry in batch.remove() {
                if entry.position.index == self.log.last().index + 1 {
                    self.append_and_commit(entry);
                }
            }
        }
        if self.early.len() > IN_FLIGHT_BATCHES_MAX {
            self.early.pop_last();
        }
    }

    fn on_snapshot_chunk(&mut self, from: ReplicaId, chunk: SnapshotChunk) {
        // Within one history, a replica never moves backward, so what it has acknowledged stays true.
        if self.history == self.newest && chunk.last.index <= self.log.last().index {
            return self.send(from, self.build_ack());
        }
        match self.receiver.receive(chunk) {
            ChunkOutcome::Complete(snapshot) => self.install_snapshot(snapshot),
            ChunkOutcome::Partial(receipt) => self.send(from, PrimaryMessage::SnapshotAck(receipt)),
        }
    }

    /// Replaces all of this replica's data. Any acknowledged write that only this replica had is now lost.
    fn install_snapshot(&mut self, snapshot: GroupSnapshot) {
        self.history = self.newest;
        self.ancestors.clear();
        self.log = ReplicatedLog::new(snapshot.last, Vec::new());
        self.config = snapshot.config.clone();
        self.pending.committed.clear();
        let write = self.pending_write_mut();
        write.entries.clear();
        write.snapshot = Some(snapshot);
    }
}

impl Replicator for Primary {
    fn tick(&mut self, now: Mono) {
        let Some(role) = &mut self.role else {
            if let Some(position) = self.position_for_failover() {
                self.election.tick(now, position, &self.config);
            }
            return;
        };
        role.heartbeat_due = true;
        role.streams.values_mut().for_each(|s| s.tick(now));
        let expired = role.handover.take_if(|handover| now >= handover.deadline);
        if expired.is_some_and(|handover| handover.offered) {
            // The handover timed out, but its target may still win the election. Step down, because accepting writes is
            // unsafe until an election has settled which replica is the primary.
            self.role = None;
        }
    }

    fn step(&mut self, now: Mono, from: ReplicaId, message: GroupMessage) {
        let GroupMessage::Primary(message) = message else {
            return;
        };
        if let Some(epoch) = message.claimed_epoch()
            && !self.accept_or_redirect_primary(now, from, epoch)
        {
            return;
        }
        let last = self.log.last();
        match message {
            PrimaryMessage::Heartbeat { .. } => {
                let ack = GroupMessage::Primary(self.build_ack());
                self.pending.heartbeats.push((from, ack));
            }
            PrimaryMessage::Continue {
                history, shared, ..
            } => {
                if self.history == history && last.index <= shared {
                    self.switch_history(self.newest, shared);
                }
            }
            PrimaryMessage::Append { entries, .. } => self.on_append(now, from, entries),
            PrimaryMessage::Snapshot { chunk, .. } => self.on_snapshot_chunk(from, *chunk),
            PrimaryMessage::Handover { index, .. } => {
                let caught_up = self.history == self.newest && last.index == index;
                if caught_up && !self.election.is_candidate() {
                    self.election.start_attempt(now, FailoverKind::Manual, last);
                }
            }
            PrimaryMessage::Ack { history, index } => {
                self.on_ack(now, from, HistoryOffset { history, index });
            }
            PrimaryMessage::SnapshotAck(receipt) => {
                if let Some(stream) = self.role.as_mut().and_then(|r| r.streams.get_mut(&from)) {
                    stream.on_snapshot_receipt(now, receipt);
                }
            }
            PrimaryMessage::Superseded { epoch, primary } => {
                self.observe_primary(now, epoch, primary);
            }
        }
    }

    fn persisted(&mut self, _now: Mono, write: u64) {
        let before = self.durable;
        while let Some((_, offset)) = self.writes.pop_front_if(|(id, _)| *id <= write) {
            self.durable = offset;
        }
        if let Some(primary) = self.current_primary().filter(|_| self.durable != before) {
            self.send(primary, self.build_ack());
        }
    }

    fn propose(&mut self, now: Mono, command: Bytes) -> Result<LogPosition, Rejected> {
        let role = self.check_writable(now)?;
        // As in Redis, a replica doesn't count until it has resynchronized.
        let peers = role.streams.values().map(|stream| stream.progress(now));
        let connected = peers.filter(|peer| peer.active && peer.matched > 0);
        if connected.take(self.options.min_replicas).count() < self.options.min_replicas {
            // The replicas of a new primary need a moment to connect.
            let connecting = now.since(role.since) < self.options.heartbeat;
            return Err(match connecting {
                true => Rejected::Busy,
                false => Rejected::TooFewReplicas,
            });
        }
        self.propose_maintenance(now, command)
    }

    fn propose_maintenance(&mut self, now: Mono, command: Bytes) -> Result<LogPosition, Rejected> {
        self.check_writable(now)?;
        if command.len() > ENTRY_BYTES_MAX {
            return Err(Rejected::Invalid);
        }
        Ok(self.append_new_entry(Payload::Command(command)))
    }

    fn read(&mut self, now: Mono, ticket: u64) -> Result<(), Rejected> {
        self.check_serving(now)?;
        self.pending.reads.push((ticket, ReadOutcome::Confirmed));
        Ok(())
    }

    fn reconfigure(&mut self, now: Mono, config: GroupConfig) -> Result<(), Rejected> {
        self.check_writable(now)?;
        if !(config.is_well_formed() && config.voters.contains(&self.id)) {
            return Err(Rejected::Invalid);
        }
        self.append_new_entry(Payload::Config(Box::new(config)));
        self.sync_streams_with_members();
        Ok(())
    }

    fn transfer(&mut self, now: Mono, to: ReplicaId) -> Result<(), Rejected> {
        self.check_writable(now)?;
        let active = self.progress(now, to).is_some_and(|peer| peer.active);
        let valid = active && self.config.voters.contains(&to);
        let role = self.role.as_mut().filter(|_| valid);
        role.ok_or(Rejected::Invalid)?.handover = Some(PrimaryHandover {
            to,
            deadline: now.after(self.options.election),
            offered: false,
        });
        Ok(())
    }

    fn campaign(&mut self, _now: Mono) {}

    fn offer_snapshot(&mut self, _now: Mono, snapshot: GroupSnapshot) {
        let Some(role) = &mut self.role else { return };
        role.snapshot_requested = false;
        if self.log.term_at(snapshot.last.index) == Some(snapshot.last.term) {
            let sender = SnapshotSender::new(snapshot);
            for stream in role.streams.values_mut() {
                stream.start_snapshot_if_needed(&sender);
            }
        }
    }

    fn compact(&mut self, index: u64) {
        self.log.compact(index);
    }

    fn ready(&mut self, now: Mono, ready: &mut Ready) {
        self.replicate(now);
        if let Some(write) = &self.pending.write {
            let (history, index) = (self.history, self.log.last().index);
            self.last_write = write.id;
            self.writes
                .push_back((write.id, HistoryOffset { history, index }));
        }
        ready.messages.append(&mut self.pending.messages);
        ready.heartbeats.append(&mut self.pending.heartbeats);
        ready.write = self.pending.write.take();
        ready.committed.append(&mut self.pending.committed);
        ready.reads.append(&mut self.pending.reads);
        ready.snapshot_wanted = mem::take(&mut self.pending.snapshot_wanted);
    }

    fn status(&self) -> GroupStatus {
        let (role, leader) = match self.role {
            Some(_) => (GroupRole::Leader, Some(self.id)),
            None if self.election.is_candidate() => (GroupRole::Candidate, self.current_primary()),
            None if self.config.voters.contains(&self.id) => {
                (GroupRole::Follower, self.current_primary())
            }
            None => (GroupRole::Learner, self.current_primary()),
        };
        GroupStatus {
            role,
            hard: self.newest,
            leader,
            commit: self.log.last().index,
            diverged: false,
        }
    }

    fn log(&self) -> &ReplicatedLog {
        &self.log
    }

    fn config(&self) -> (&GroupConfig, bool) {
        (&self.config, true)
    }

    fn progress(&self, now: Mono, member: ReplicaId) -> Option<PeerProgress> {
        Some(self.role.as_ref()?.streams.get(&member)?.progress(now))
    }

    fn holds_lease(&self, _now: Mono) -> bool {
        false
    }

    fn election_deadline(&self) -> Option<Mono> {
        let can_take_over = self.role.is_none() && self.position_for_failover().is_some();
        self.election.next_poll_time().filter(|_| can_take_over)
    }

    fn set_cluster(&mut self, now: Mono, nodes: &[NodeId], reachable: usize) {
        nodes.clone_into(&mut self.election.nodes);
        self.election.reachable = reachable;
        let isolated = reachable < self.election.majority_size();
        if self.isolated && !isolated && self.role.is_some() {
            self.delay_serving(now);
        }
        self.isolated = isolated;
    }

    fn skip_epochs(&mut self, epoch: u64) {
        self.election.skip_epochs(epoch);
    }

    /// Follows the primary with the higher epoch. If two primaries share an epoch, the one with the lower id moves to
    /// the next epoch, as in Redis Cluster's "configEpoch conflicts resolution algorithm". That primary counts as the
    /// newer of the two even before it has moved. A node's later generation replaces its earlier one.
    fn observe_primary(&mut self, now: Mono, term: u64, primary: ReplicaId) {
        let vote = Some(primary);
        let collision = self.role.is_some() && term == self.history.term && primary != self.id;
        let rank = |term, vote: Option<ReplicaId>| {
            let node = vote.map(|it| it.node);
            (term, Reverse(node), vote.map(|it| it.generation))
        };
        if rank(term, vote) > rank(self.newest.term, self.newest.vote) {
            if collision {
                // Both replicas are primaries in the same epoch, and this one loses the tie. Send a last heartbeat
                // before stepping down, so that the winner also sees the collision and moves to the next epoch.
                self.send(primary, PrimaryMessage::Heartbeat { epoch: term });
            }
            self.set_newest_primary(now, HardState { term, vote });
        } else if collision {
            self.bump_epoch(now);
        }
    }

    fn awaits_resynchronization(&self) -> bool {
        self.history != self.newest
    }

    fn take_failover_request(&mut self) -> Option<FailoverRequest> {
        self.election.take_request_to_send()
    }

    fn on_failover_vote(&mut self, now: Mono, from: NodeId, vote: FailoverVote) {
        if let Some(epoch) = self.election.on_vote(from, vote) {
            self.promote(now, epoch);
        }
    }

    fn position_for_failover(&self) -> Option<LogPosition> {
        (!self.config.voters.is_empty()).then(|| self.log.last())
    }
}
