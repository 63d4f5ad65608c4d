//! One replica of one shard. A shard is a range of hash slots that one Raft group replicates.

mod blocked;
pub(crate) mod disk;
mod export;
mod leader;
mod members;
mod parked;
mod parts;
mod ready;
mod redo;
mod replies;
mod salvage;
mod transfer;
mod watches;
mod work;
pub(crate) mod writes;

use core::ops::Range;
use core::time::Duration;
use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_base::internal::slot::SLOTS;
use kvorum_base::time::Mono;
use kvorum_base::{Error, NodeId, Result};
use kvorum_replication::{
    GroupConfig, GroupMessage, GroupOptions, GroupRole, GroupStatus, LogEntry, LogPosition,
    PeerProgress, Raft, RaftMessage, Ready, ReplicaId, Replicator as _,
};
use kvorum_storage::storage::Store;

use self::disk::{ShardDisk, StoredShard};
pub use self::disk::{create_shards, has_changes_to_redo, import_chunk};
pub use self::export::ShardExport;
use self::leader::{LeaderView, ShardLeader, StoredLeaderState};
pub(crate) use self::members::WantedMembers;
use self::members::{MemberChange, next_membership_change};
use self::parts::is_batch_continuation;
pub(crate) use self::replies::FinishedRequests;
pub use self::salvage::{check_shards, last_log_position, latest_members, salvage_shard};
pub(crate) use self::transfer::TransferMessage;
use self::transfer::{SnapshotReceiver, SnapshotSender};
pub(crate) use self::work::WorkOrigin;
pub use self::work::{
    ClientWork, QueuedCommand, ShardMark, WatchedKey, WorkDone, WorkResult, WorkStep,
};
pub use self::writes::WriteQueue;
use crate::data::loader::BackgroundRead;
use crate::data::{CommandContext, CommandLoads, KeyCounts};
use crate::limits::{DATABASES, STORED_LOG_BYTES_MIN};

/// How often the wait before an attempt to rebalance can double. Each failed attempt pauses the shard.
const REBALANCE_DOUBLINGS_MAX: u32 = 4;

/// Returns the shard that owns a hash slot. Each of the `shards` shards owns one range of slots.
#[must_use]
pub fn shard_of_slot(slot: usize, shards: usize) -> usize {
    slot * shards / SLOTS
}

/// Returns the hash slots of a shard.
#[must_use]
pub fn slots_of_shard(shard: usize, shards: usize) -> Range<usize> {
    (shard * SLOTS).div_ceil(shards)..((shard + 1) * SLOTS).div_ceil(shards)
}

pub(crate) type WorkResults = Vec<(WorkOrigin, WorkResult)>;

/// What the replicas of a node have produced.
#[derive(Debug, Default)]
pub(crate) struct ShardOutput {
    pub(crate) results: WorkResults,
    pub(crate) messages: Vec<(ReplicaId, GroupMessage)>,
    pub(crate) transfers: Vec<(ReplicaId, TransferMessage)>,
    /// Whether a large batch has made progress, which explains why requests are waiting.
    pub(crate) is_busy: bool,
    pub(crate) published: Vec<[Bytes; 2]>,
    /// Whether a snapshot has replaced log entries, which may have held published messages.
    pub(crate) skipped_messages: bool,
    /// The number of log writes so far that need an fsync.
    pub(crate) writes: u64,
    /// Whether a replica has postponed a write because the store needs room: its memtable is full, or its background
    /// maintenance is behind.
    pub(crate) wants_room: bool,
    /// Whether to write even if the store needs room. This is set after `Store::make_room` fails, so that the next
    /// write reports the underlying error.
    pub(crate) ignores_room: bool,
}

/// The settings of a replica.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ReplicaSettings {
    pub(crate) id: ReplicaId,
    pub(crate) shards: usize,
    pub(crate) raft: GroupOptions,
    pub(crate) fsyncs_entries: bool,
    /// The size of the applied entries to keep, as a percentage of the limits.
    pub(crate) kept_log_percent: usize,
}

/// One replica of a shard.
#[derive(Debug)]
pub struct ShardReplica {
    settings: ReplicaSettings,
    shard: usize,
    slots: Option<Range<usize>>,
    raft: Raft,
    disk: ShardDisk,
    /// Work that Raft has handed over. It stays here while the disk is full or the store needs room.
    ready: Ready,
    /// The work that Raft has handed over while `ready` was waiting, oldest first. Raft's flow control bounds the
    /// queue, because this replica acknowledges nothing in the meantime.
    deferred: VecDeque<Ready>,
    /// Set once this replica is the leader and has applied all entries of earlier terms.
    leader: Option<ShardLeader>,
    /// The read that this replica needs before it can lead, and the last entry that the read reflects.
    leader_read: Option<(LogPosition, BackgroundRead<Result<StoredLeaderState>>)>,
    /// The log writes that need no fsync, and wait for the storage thread. Each has its number in the node's queue and
    /// its Raft write id. They are older than those in `unsynced`.
    unwritten: VecDeque<(u64, u64)>,
    /// The log writes that wait for an fsync. Each has its node-wide sequence number and its Raft write id.
    unsynced: VecDeque<(u64, u64)>,
    /// The size of the applied entries that are still in the log, in bytes.
    kept_bytes: usize,
    /// The applied index before which the log isn't compacted again.
    compact_after: u64,
    /// The committed parts of a batch whose last part isn't committed yet.
    incomplete_batch: Vec<LogEntry>,
    sender: SnapshotSender,
    receiver: SnapshotReceiver,
    problem: Option<Error>,
    has_healthy_peer: bool,
    /// Whether a stalled disk keeps this replica from leading.
    is_sidelined: bool,
    /// Until when this damaged replica relies on the leader's word that the group has removed it.
    released_until: Mono,
}

impl ShardReplica {
    pub(crate) fn open(
        store: Arc<Store>,
        shard: usize,
        settings: ReplicaSettings,
        now: Mono,
    ) -> Result<Self> {
        let stored = StoredShard::read_complete(&store, shard as u8)?;
        let (mut disk, durable) = ShardDisk::open(store, stored)?;
        disk.stored_log_bytes_min = STORED_LOG_BYTES_MIN / 100 * settings.kept_log_percent;
        if disk.has_spare_data().unwrap_or(false) {
            // This only frees space, so a full or damaged disk needn't keep the node from starting.
            drop(disk.clear_spare_region());
        }
        let applied = durable
            .entries
            .iter()
            .filter(|entry| entry.position.index <= durable.applied);
        let kept_bytes = applied.map(LogEntry::command_bytes).sum();
        let voters = &durable.config.voters;
        // A new cluster, or one with a single node, doesn't have to wait for an election timeout.
        let goes_first = (durable.hard.term == 0 || voters.len() == 1)
            && voters.get(shard % voters.len().max(1)) == Some(&settings.id);
        let mut raft = Raft::new(settings.id, settings.raft, durable, now);
        if goes_first {
            raft.campaign(now);
        }
        Ok(Self {
            settings,
            shard,
            slots: (settings.shards > 1).then(|| slots_of_shard(shard, settings.shards)),
            raft,
            disk,
            ready: Ready::default(),
            deferred: VecDeque::new(),
            leader: None,
            leader_read: None,
            unwritten: VecDeque::new(),
            unsynced: VecDeque::new(),
            kept_bytes,
            compact_after: 0,
            incomplete_batch: Vec::new(),
            sender: SnapshotSender::new(settings.kept_log_percent, settings.shards),
            receiver: SnapshotReceiver::default(),
            problem: None,
            has_healthy_peer: false,
            is_sidelined: false,
            released_until: Mono(0),
        })
    }

    pub(crate) fn set_write_queue(&mut self, queue: &Arc<WriteQueue>) {
        self.disk.queue = Some(Arc::clone(queue));
    }

    /// Returns the replica's role, term, leader and commit index. If it has diverged, the node must discard its store.
    #[must_use]
    pub fn status(&self) -> GroupStatus {
        self.raft.status()
    }

    /// Returns the index of the last entry that this replica has applied.
    #[must_use]
    pub fn applied(&self) -> u64 {
        self.disk.state.applied
    }

    /// Returns how many reads the row cache has answered in this term, or 0 on a follower.
    #[must_use]
    pub fn row_cache_hits(&self) -> u64 {
        self.leader.as_ref().map_or(0, |it| it.row_cache_hits())
    }

    /// Returns the index of the last entry in this replica's log.
    #[must_use]
    pub fn last_index(&self) -> u64 {
        self.raft.log().last().index
    }

    /// Returns the members as of the last applied entry.
    #[must_use]
    pub fn members(&self) -> &GroupConfig {
        &self.disk.state.config
    }

    /// Returns how far another member has replicated the log, if this replica is the leader.
    #[must_use]
    pub fn progress(&self, now: Mono, member: ReplicaId) -> Option<PeerProgress> {
        self.raft.progress(now, member)
    }

    /// Returns the number of commands that wait for a key on this replica.
    #[must_use]
    pub fn blocked_commands(&self) -> usize {
        self.leader
            .as_ref()
            .map_or(0, ShardLeader::blocked_command_count)
    }

    /// Returns what currently keeps this replica from working: a full disk, or a damaged SSTable that blocks compaction.
    #[must_use]
    pub fn problem(&self) -> Option<&Error> {
        self.problem.as_ref()
    }

    /// Returns the number of keys in each database, as of the last applied entry.
    ///
    /// # Errors
    /// Fails if the store can't be read.
    pub fn counts(&self) -> Result<[KeyCounts; DATABASES]> {
        self.disk.key_counts()
    }

    /// Starts reading the shard's data as of the last applied entry.
    ///
    /// # Errors
    /// Fails if the store has too many open snapshots, or if the replica was interrupted in the middle of a large write.
    pub fn export(&self) -> Result<ShardExport> {
        if self
            .raft
            .log()
            .after(self.applied())
            .next()
            .is_some_and(is_batch_continuation)
        {
            let detail = format!(
                "shard {} has applied only part of a large write; try again",
                self.shard
            );
            return Err(Error::Unavailable { detail });
        }
        ShardExport::new(&self.disk)
    }

    /// Returns the end of the log, if this replica leads a group whose committed members don't include `node`.
    pub(crate) fn log_end_if_node_removed(&self, node: NodeId) -> Option<LogPosition> {
        let (config, is_committed) = self.raft.config();
        (self.leader.is_some() && is_committed && config.member_on_node(node).is_none())
            .then(|| self.raft.log().last())
    }

    /// Records that a leader has removed this replica. A leader whose log is behind may not know that it was added again.
    pub(crate) fn mark_removed(&mut self, now: Mono, leader_last: LogPosition) {
        if leader_last >= self.raft.log().last() {
            self.released_until = now.after(self.settings.raft.election);
        }
    }

    pub(crate) fn is_marked_removed(&self, now: Mono) -> bool {
        now < self.released_until
    }

    /// Returns whether `error` comes from a damaged SSTable, which the node can recover from without stopping.
    fn is_sstable_damage(&self, error: &Error) -> bool {
        matches!(error, Error::Corruption { .. }) && self.disk.store.first_corruption().is_some()
    }

    /// Returns whether the store rejects writes. The replica then ignores Raft's messages and timeouts, like a paused
    /// process, until its last write succeeds.
    pub(crate) fn is_write_stalled(&self) -> bool {
        matches!(
            self.problem,
            Some(Error::DiskFull { .. } | Error::Corruption { .. })
        )
    }

    pub(crate) fn can_accept(&self, work: &ClientWork) -> bool {
        !self.is_write_stalled()
            && self
                .leader
                .as_ref()
                .is_some_and(|leader| leader.can_accept(work))
    }

    pub(crate) fn has_background_work(&self) -> bool {
        !self.is_write_stalled()
            && (self.sender.can_send(&self.disk)
                || self
                    .leader
                    .as_ref()
                    .is_some_and(ShardLeader::has_background_work))
    }

    fn leader_and_view<'a>(
        &'a mut self,
        now: Mono,
        context: CommandContext<'a>,
    ) -> Option<(&'a mut ShardLeader, LeaderView<'a>)> {
        let context = CommandContext {
            slots: self.slots.as_ref(),
            // Followers wait for a busy leader only for a limited time. A single node needs no limit.
            clock: context
                .clock
                .filter(|_| self.disk.state.config.voters.len() > 1),
            ..context
        };
        let view = LeaderView {
            region: self.disk.region(),
            context,
            now,
            applied: self.disk.state.applied,
            has_healthy_peer: self.has_healthy_peer,
        };
        Some((self.leader.as_mut()?, view))
    }

    pub(crate) fn run_work(
        &mut self,
        (now, context): (Mono, CommandContext<'_>),
        origin: WorkOrigin,
        work: &ClientWork,
        waited: Duration,
        results: &mut WorkResults,
    ) {
        let accepts_work = self.can_accept(work);
        match self.leader_and_view(now, context) {
            Some((leader, view)) if accepts_work => {
                leader.run_work(view, origin, work, waited, CommandLoads::default(), results)
            }
            _ => results.push((origin, WorkResult::Retry)),
        }
    }

    pub(crate) fn cancel_blocked(&mut self, origin: WorkOrigin) {
        if let Some(leader) = &mut self.leader {
            leader.cancel_blocked(origin);
        }
    }

    pub(crate) fn requeue_blocked(&mut self, node: NodeId, results: &mut WorkResults) {
        if let Some(leader) = &mut self.leader {
            leader.requeue_blocked(node, results);
        }
    }

    pub(crate) fn on_raft_message(
        &mut self,
        now: Mono,
        from: ReplicaId,
        message: GroupMessage,
        results: &mut WorkResults,
    ) {
        // The message may come from a leader that has added this replica again.
        self.released_until = Mono(0);
        // Snapshots arrive only as transfers. Any other would switch to an empty region.
        let is_snapshot = matches!(
            message,
            GroupMessage::Raft(RaftMessage::InstallSnapshot { .. })
        );
        let is_declined = self.is_sidelined
            && matches!(message, GroupMessage::Raft(RaftMessage::TimeoutNow { .. }));
        if !self.is_write_stalled() && !is_snapshot && !is_declined {
            self.raft.step(now, from, message);
            self.step_down_if_deposed(results);
        }
    }

    /// Handles a message of a snapshot transfer, and returns the answer if there is one already.
    pub(crate) fn on_transfer_message(
        &mut self,
        now: Mono,
        from: ReplicaId,
        message: TransferMessage,
    ) -> Option<TransferMessage> {
        match message {
            TransferMessage::Piece(piece) if self.raft.status().leader == Some(from) => {
                if !self.is_write_stalled() {
                    piece.acknowledge_if_installed(now, from, &mut self.raft);
                }
                return self.receiver.on_piece(now, from, *piece);
            }
            TransferMessage::Piece(_) => {}
            TransferMessage::Receipt(id, stored) => self.sender.on_ack(now, from, id, stored),
        }
        None
    }

    /// Gives Raft an empty message in place of the one that a busy node can't send. It postpones timeouts, but neither
    /// commits an entry nor confirms a read.
    pub(crate) fn on_peer_busy(&mut self, now: Mono, node: NodeId) {
        let GroupStatus {
            role, hard, leader, ..
        } = self.raft.status();
        let term = hard.term;
        let (from, message) = match role {
            GroupRole::Leader => (
                self.raft.config().0.member_on_node(node),
                RaftMessage::Appended { term, matched: 0 },
            ),
            _ => {
                let (matched, sent_at) = Default::default();
                (
                    leader,
                    RaftMessage::Heartbeat {
                        term,
                        matched,
                        commit: 0,
                        round: 0,
                        sent_at,
                        for_read: false,
                    },
                )
            }
        };
        if let Some(from) = from.filter(|from| from.node == node && !self.is_write_stalled()) {
            self.raft.step(now, from, GroupMessage::Raft(message));
        }
    }

    pub(crate) fn forget_finished_requests(&mut self, node: NodeId, finished: &FinishedRequests) {
        if let Some(leader) = &mut self.leader {
            leader.forget_finished_requests(node, finished);
        }
    }

    pub(crate) fn is_only_member(&self) -> bool {
        self.members().members().nth(1).is_none()
    }

    /// Must follow every call that can depose the leader, so that a former leader never runs a command.
    fn step_down_if_deposed(&mut self, results: &mut WorkResults) {
        let status = self.raft.status();
        let is_over = |leader: &mut ShardLeader| {
            status.role != GroupRole::Leader || status.hard.term != leader.term
        };
        if let Some(leader) = self.leader.take_if(is_over) {
            leader.step_down(results);
        }
    }

    pub(crate) fn tick(
        &mut self,
        (now, context): (Mono, CommandContext<'_>),
        wanted: &WantedMembers,
        is_reachable: &dyn Fn(NodeId) -> bool,
        reminds: bool,
        results: &mut WorkResults,
    ) {
        if self.is_write_stalled() {
            return;
        }
        let here = self.settings.id;
        self.is_sidelined = wanted.is_sidelined(here.node, here, &self.raft.config().0.voters);
        if self.is_sidelined {
            // Without ticks, a follower starts no election, and a leader whose handover fails is replaced like a dead one.
            return self.hand_over_at_once(now, wanted);
        }
        self.raft.tick(now);
        self.step_down_if_deposed(results);
        let voters = &self.raft.config().0.voters;
        let healthy_peer = voters
            .iter()
            .copied()
            .find(|id| wanted.healthy.contains(&id.node));
        let is_damaged = wanted.damaged.contains_key(&self.settings.id.node);
        self.has_healthy_peer = healthy_peer.is_some();
        let Some((leader, view)) = self.leader_and_view(now, context) else {
            if let Some(successor) = healthy_peer.filter(|_| is_damaged) {
                // This replica may have won an election and be unable to read its header. If not, Raft rejects the call.
                _ = self.raft.transfer(now, successor);
            }
            return;
        };
        leader.tick(view, is_reachable, reminds, results);
        leader.forget_removed_nodes(&wanted.nodes);
        let (Some(leader), election) = (&mut self.leader, self.settings.raft.election) else {
            return;
        };
        if leader
            .successor
            .take_if(|(_, until)| *until <= now)
            .is_some()
        {
            // The handover failed. Serve the clients for a while before the next attempt.
            leader.since = now;
            leader.failed_handovers += 1;
        }
        let is_settled = now.since(leader.since)
            >= if is_damaged {
                election / 4
            } else {
                2 * election
            };
        let backoff = election * (2 << leader.failed_handovers.min(REBALANCE_DOUBLINGS_MAX));
        let preferred = Some(self.shard)
            .filter(|_| self.settings.shards > 1 && now.since(leader.since) >= backoff);
        match next_membership_change(&self.raft, now, self.settings.id, wanted, preferred) {
            _ if leader.successor.is_some() || leader.has_partly_proposed_batch() => {}
            // If Raft is busy, the next tick proposes the change again.
            Some(MemberChange::Reconfigure(config)) => _ = self.raft.reconfigure(now, config),
            Some(MemberChange::HandOver(node)) if is_settled => {
                leader.successor = Some((node, now.after(election)))
            }
            _ => {}
        }
    }

    /// If this replica leads, transfers the shard without waiting for the writes in progress, which the disk may never
    /// finish. Their clients' nodes send them to the next leader.
    fn hand_over_at_once(&mut self, now: Mono, wanted: &WantedMembers) {
        let voters = self.raft.config().0.voters.iter().copied();
        let fit = voters.filter(|voter| wanted.is_fit_to_lead(*voter, self.settings.id));
        let Some(successor) =
            fit.max_by_key(|voter| self.raft.progress(now, *voter).map(|it| it.matched))
        else {
            return;
        };
        // Raft rejects this on a follower, or during another transfer.
        _ = self.raft.transfer(now, successor);
        if let Some(leader) = &mut self.leader {
            leader.successor = Some((successor.node, now));
        }
    }
}
