//! The leader's side of log replication (§3.5) and of snapshots (§5.1).

use core::time::Duration;
use std::collections::VecDeque;

use bytes::Bytes;
use kvorum_base::time::Mono;
use smallvec::SmallVec;

use super::election::LeadershipTransfer;
use super::reads::UnconfirmedRead;
use super::{Raft, RaftMessage, RaftRole};
use crate::transfer::SnapshotSender;
use crate::{
    ENTRY_BYTES_MAX, GroupMessage, GroupSnapshot, LogEntry, LogPosition, Payload, Rejected,
    ReplicaId, ReplicatedLog, SnapshotReceipt,
};

/// The maximum number of entries in one append.
pub const APPEND_ENTRIES_MAX: usize = 4096;
/// The maximum size of the commands in one append, in bytes. A larger command travels alone.
pub const APPEND_BYTES_MAX: usize = 1 << 20;
/// The maximum number of unacknowledged appends to one follower. The window is small so that, under load, entries
/// accumulate into large batches.
pub const APPENDS_IN_FLIGHT_MAX: usize = 2;
/// The size of a follower's unacknowledged commands, in bytes, at which the leader stops sending it more.
pub const IN_FLIGHT_BYTES_MAX: usize = APPENDS_IN_FLIGHT_MAX * APPEND_BYTES_MAX;
/// The maximum number of entries that wait for a majority or for the leader's own disk.
pub const UNCOMMITTED_ENTRIES_MAX: u64 = 16_384;
/// The maximum size of the commands that a leader has accepted and not yet committed, in bytes.
pub const UNCOMMITTED_BYTES_MAX: usize = 2 * ENTRY_BYTES_MAX;
/// The maximum number of entries that a leader keeps from compaction for a member that is catching up from a snapshot.
pub const CATCH_UP_ENTRIES_MAX: u64 = 65_536;
/// The maximum size of the commands in those entries, in bytes.
pub const CATCH_UP_BYTES_MAX: usize = 64 << 20;

/// The state of a leader. It lasts for one term.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RaftLeader {
    /// The other members.
    pub(super) peers: Vec<RaftPeer>,
    /// The index of the no-op entry that starts this term.
    pub(super) term_start: u64,
    uncommitted_bytes: usize,
    /// Whether the host has been asked for a snapshot and hasn't supplied it yet.
    snapshot_requested: bool,
    /// The number of the latest round of heartbeats.
    pub(super) round: u64,
    pub(super) reads: VecDeque<UnconfirmedRead>,
    pub(super) transfer: Option<LeadershipTransfer>,
    pub(super) lease_revoked: bool,
    /// Detects a stalled disk. While the leader's disk lacks committed entries, this holds the last durable index and
    /// the time of the first tick that observed that index.
    pub(super) disk_behind: Option<(u64, Mono)>,
}

/// What the leader knows about another member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RaftPeer {
    pub(super) id: ReplicaId,
    /// The dissertation's `matchIndex`: the log on the member's disk matches the leader's up to here.
    pub(super) matched: u64,
    /// The dissertation's `nextIndex`: the first entry that hasn't been sent.
    next: u64,
    flow: PeerFlow,
    in_flight: SmallVec<[AppendInFlight; APPENDS_IN_FLIGHT_MAX]>,
    /// Whether the member is receiving a snapshot, or the committed entries that follow one.
    catching_up: bool,
    pub(super) added_at: Mono,
    pub(super) heard_at: Option<Mono>,
    /// The latest round of heartbeats that the member has answered, and when the leader sent it.
    pub(super) confirmed: Option<(u64, Mono)>,
}

/// How the leader sends to a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum PeerFlow {
    /// The leader is searching for the last entry that both logs share, with one append at a time.
    Probe,
    /// The logs match, so the leader sends new entries without waiting for each acknowledgment.
    Pipeline,
    /// The member needs compacted entries, and the leader has no snapshot for it yet.
    NeedsSnapshot,
    /// The leader is sending a snapshot.
    Snapshot(Box<SnapshotSender>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct AppendInFlight {
    previous: u64,
    last: u64,
    bytes: usize,
    sent_at: Mono,
}

impl RaftLeader {
    pub(super) fn peer(&self, id: ReplicaId) -> Option<&RaftPeer> {
        self.peers.iter().find(|peer| peer.id == id)
    }
}

impl RaftPeer {
    pub(super) fn new(id: ReplicaId, next: u64, now: Mono) -> Self {
        Self {
            id,
            matched: 0,
            next,
            flow: PeerFlow::Probe,
            in_flight: SmallVec::new(),
            catching_up: false,
            added_at: now,
            heard_at: None,
            confirmed: None,
        }
    }

    pub(super) fn is_active(&self, now: Mono, election: Duration) -> bool {
        self.heard_at.is_some_and(|at| now.since(at) < election)
    }

    /// Forgets the appends in flight, and continues with the entry after `previous`.
    fn restart_replication(&mut self, flow: PeerFlow, previous: u64) {
        self.flow = flow;
        self.next = previous + 1;
        self.in_flight.clear();
    }

    /// Returns the next batch and the position before it, if flow control allows another append.
    fn next_batch(
        &mut self,
        now: Mono,
        log: &ReplicatedLog,
    ) -> Option<(LogPosition, Vec<LogEntry>)> {
        let allowed = match self.flow {
            PeerFlow::Probe => self.in_flight.is_empty(),
            PeerFlow::Pipeline => {
                self.next <= log.last().index
                    && self.in_flight.len() < APPENDS_IN_FLIGHT_MAX
                    && self.in_flight.iter().map(|a| a.bytes).sum::<usize>() < IN_FLIGHT_BYTES_MAX
            }
            PeerFlow::NeedsSnapshot | PeerFlow::Snapshot(_) => false,
        };
        if !allowed {
            return None;
        }
        let index = self.next - 1;
        let Some(term) = log.term_at(index) else {
            self.restart_replication(PeerFlow::NeedsSnapshot, index);
            return None;
        };
        let (mut count, mut bytes) = (0, 0);
        for entry in log.after(index).take(APPEND_ENTRIES_MAX) {
            if count > 0 && bytes + entry.command_bytes() > APPEND_BYTES_MAX {
                break;
            }
            count += 1;
            bytes += entry.command_bytes();
        }
        self.next += count as u64;
        self.in_flight.push(AppendInFlight {
            previous: index,
            last: self.next - 1,
            bytes,
            sent_at: now,
        });
        let entries = log.after(index).take(count).cloned().collect();
        Some((LogPosition { term, index }, entries))
    }
}

impl Raft {
    pub(super) fn become_leader(&mut self, now: Mono) {
        let next = self.log.last().index + 1;
        let others = self.configs.latest().members().filter(|&id| id != self.id);
        let peers = others.map(|id| RaftPeer::new(id, next, now)).collect();
        // The leader can't tell which of its entries are committed until it commits one of its own term (§6.4).
        if !self.bugs.commits_old_term_entries() {
            self.append_new_entry(Payload::Noop);
        }
        self.role = RaftRole::Leader(RaftLeader {
            peers,
            term_start: self.log.last().index,
            uncommitted_bytes: 0,
            snapshot_requested: false,
            round: 0,
            reads: VecDeque::new(),
            transfer: None,
            lease_revoked: false,
            disk_behind: None,
        });
    }

    pub(super) fn propose_command(&mut self, command: Bytes) -> Result<LogPosition, Rejected> {
        let RaftRole::Leader(leader) = &mut self.role else {
            return Err(Rejected::NotLeader);
        };
        if command.len() > ENTRY_BYTES_MAX {
            return Err(Rejected::Invalid);
        }
        if leader.transfer.is_some() {
            return Err(Rejected::Busy);
        }
        let waiting = self.log.last().index - self.commit.min(self.disk.durable_index());
        if waiting >= UNCOMMITTED_ENTRIES_MAX
            || leader.uncommitted_bytes + command.len() > UNCOMMITTED_BYTES_MAX
        {
            return Err(Rejected::Full);
        }
        leader.uncommitted_bytes += command.len();
        Ok(self.append_new_entry(Payload::Command(command)))
    }

    pub(super) fn append_new_entry(&mut self, payload: Payload) -> LogPosition {
        let position = LogPosition {
            term: self.hard.term,
            index: self.log.last().index + 1,
        };
        self.append(LogEntry { position, payload });
        position
    }

    /// Sends each member what it lacks, and returns whether the host should take a snapshot.
    ///
    /// The entries don't have to be on the leader's disk yet, so its write overlaps with the followers' (§10.2.1).
    pub(super) fn replicate(&mut self, now: Mono) -> bool {
        let RaftRole::Leader(leader) = &mut self.role else {
            return false;
        };
        let (term, commit) = (self.hard.term, self.commit);
        let mut snapshot_wanted = false;
        for peer in &mut leader.peers {
            while let Some((previous, entries)) = peer.next_batch(now, &self.log) {
                let append = RaftMessage::AppendEntries {
                    term,
                    previous,
                    entries,
                    commit,
                };
                self.messages.push((peer.id, GroupMessage::Raft(append)));
            }
            // A snapshot is expensive to take and to keep, so the leader has one only for members that are replying.
            let active = peer.is_active(now, self.options.election);
            peer.catching_up &= active && peer.matched < commit;
            match &mut peer.flow {
                PeerFlow::NeedsSnapshot => snapshot_wanted |= active && !leader.snapshot_requested,
                PeerFlow::Snapshot(_) if !active => peer.flow = PeerFlow::NeedsSnapshot,
                PeerFlow::Snapshot(sender) => {
                    if let Some(chunk) =
                        sender.next_chunk_to_send(now, self.options.heartbeat.saturating_mul(2))
                    {
                        let chunk = Box::new(chunk);
                        let install = RaftMessage::InstallSnapshot { term, chunk };
                        self.messages.push((peer.id, GroupMessage::Raft(install)));
                    }
                }
                PeerFlow::Probe | PeerFlow::Pipeline => {}
            }
        }
        leader.snapshot_requested |= snapshot_wanted;
        snapshot_wanted
    }

    /// Starts a round of heartbeats. A round for reads skips the learners, whose replies wouldn't count.
    pub(super) fn send_heartbeats(&mut self, now: Mono, for_read: bool) {
        let RaftRole::Leader(leader) = &mut self.role else {
            return;
        };
        leader.round += 1;
        for peer in &leader.peers {
            let index = peer.matched;
            let matched = self.log.term_at(index);
            let heartbeat = GroupMessage::Raft(RaftMessage::Heartbeat {
                term: self.hard.term,
                matched: matched
                    .map_or_else(LogPosition::default, |term| LogPosition { term, index }),
                commit: self.commit,
                round: leader.round,
                sent_at: now,
                for_read,
            });
            if !for_read {
                self.heartbeats.push((peer.id, heartbeat));
            } else if self.configs.latest().voters.contains(&peer.id) {
                self.messages.push((peer.id, heartbeat));
            }
        }
    }

    /// Records that a member has replied and returns its state, if this replica is the leader.
    pub(super) fn record_reply_from(
        &mut self,
        now: Mono,
        from: ReplicaId,
    ) -> Option<&mut RaftPeer> {
        let RaftRole::Leader(leader) = &mut self.role else {
            return None;
        };
        let peer = leader.peers.iter_mut().find(|peer| peer.id == from)?;
        peer.heard_at = Some(now);
        Some(peer)
    }

    pub(super) fn on_append_ack(&mut self, now: Mono, from: ReplicaId, index: u64) {
        let (base, last) = (self.log.base().index, self.log.last().index);
        let Some(peer) = self.record_reply_from(now, from) else {
            return;
        };
        if index == 0 || index > last || index < peer.matched {
            return;
        }
        let advanced = index > peer.matched;
        peer.matched = index;
        let needed = match &peer.flow {
            PeerFlow::Probe | PeerFlow::Pipeline => {
                peer.in_flight.first().map_or(peer.next - 1, |a| a.previous)
            }
            PeerFlow::NeedsSnapshot => base,
            PeerFlow::Snapshot(sender) => base.min(sender.last_included_position().index),
        };
        if index >= needed {
            peer.flow = PeerFlow::Pipeline;
            peer.in_flight.retain(|append| append.last > index);
            if peer.in_flight.is_empty() {
                peer.next = index + 1;
            }
        }
        if advanced {
            self.advance_commit(now);
        }
    }

    /// Commits the entries that a majority has on disk.
    pub(super) fn advance_commit(&mut self, now: Mono) {
        let RaftRole::Leader(leader) = &mut self.role else {
            return;
        };
        let index = self
            .configs
            .highest_majority_value(|voter| match leader.peer(voter) {
                Some(peer) => peer.matched,
                None => self.disk.durable_index(),
            });
        // An entry of an earlier term can be overwritten even when a majority has it (§3.6.2, figure 3.7). It commits
        // only together with an entry of the current term.
        let is_old_term = index < leader.term_start;
        if index <= self.commit || (is_old_term && !self.bugs.commits_old_term_entries()) {
            return;
        }
        let own = self.log.after(self.commit.max(leader.term_start));
        let committed = own.take_while(|entry| entry.position.index <= index);
        leader.uncommitted_bytes -= committed.map(LogEntry::command_bytes).sum::<usize>();
        self.commit_to(index);
        self.step_down_if_removed(now);
    }

    /// Moves back to the last entry that the follower might share with the leader.
    pub(super) fn on_append_rejected(
        &mut self,
        now: Mono,
        from: ReplicaId,
        previous: u64,
        hint: LogPosition,
    ) {
        let candidate = self.last_possible_match(hint);
        let Some(peer) = self.record_reply_from(now, from) else {
            return;
        };
        let is_current = peer.in_flight.iter().any(|a| a.previous == previous);
        if previous == peer.matched && previous > 0 {
            // This may be a late copy of a rejection from before the follower caught up, so a probe must confirm it.
            if !is_current || peer.flow != PeerFlow::Probe {
                if peer.flow == PeerFlow::Pipeline {
                    peer.restart_replication(PeerFlow::Probe, previous);
                }
                return;
            }
            // The follower lacks an entry that it acknowledged, so its disk lied about fsync. Start over.
            peer.matched = 0;
        } else if !is_current || previous < peer.matched {
            return;
        }
        match previous.checked_sub(1) {
            Some(before) => {
                peer.restart_replication(PeerFlow::Probe, candidate.min(before).max(peer.matched))
            }
            // Only a new replica rejects the start of the log.
            None => peer.restart_replication(PeerFlow::NeedsSnapshot, 0),
        }
    }

    /// Retransmits an append that the follower still lacks when it answers a heartbeat sent at least one tick later.
    ///
    /// A plain timeout would also retransmit to followers that are down, or are only waiting for a slow disk.
    pub(super) fn retransmit_if_append_lost(
        &mut self,
        now: Mono,
        from: ReplicaId,
        received: u64,
        heartbeat_sent_at: Mono,
    ) {
        let tick = self.options.heartbeat;
        if let Some(peer) = self.record_reply_from(now, from)
            && let received = received.max(peer.matched)
            && let Some(&missing) = peer.in_flight.iter().find(|a| a.last > received)
            && heartbeat_sent_at.since(missing.sent_at) >= tick
        {
            let previous = match received {
                0 => missing.previous,
                known => known,
            };
            peer.restart_replication(PeerFlow::Probe, previous);
        }
    }

    /// Returns the members that need a snapshot and aren't receiving one from Raft. A host whose state doesn't fit in
    /// memory can ignore [`Ready::snapshot_wanted`](crate::Ready::snapshot_wanted), copy the state to these members itself,
    /// and then call [`install_staged_snapshot`](Self::install_staged_snapshot) on each of them.
    pub fn members_needing_snapshot(&self) -> impl Iterator<Item = ReplicaId> {
        let peers = match &self.role {
            RaftRole::Leader(leader) => &leader.peers[..],
            _ => &[],
        };
        let waiting = peers
            .iter()
            .filter(|peer| peer.flow == PeerFlow::NeedsSnapshot);
        waiting.map(|peer| peer.id)
    }

    /// Hands the snapshot to the members that wait for one. The leader keeps no other reference to it.
    pub(super) fn start_sending_snapshot(&mut self, snapshot: GroupSnapshot) {
        let RaftRole::Leader(leader) = &mut self.role else {
            return;
        };
        leader.snapshot_requested = false;
        let sender = Box::new(SnapshotSender::new(snapshot));
        for peer in &mut leader.peers {
            if peer.flow == PeerFlow::NeedsSnapshot {
                peer.flow = PeerFlow::Snapshot(sender.clone());
                peer.catching_up = true;
            }
        }
    }

    /// Returns the highest log index, at most `index`, through which the log can be compacted.
    ///
    /// A follower that catches up from a snapshot also needs the entries after that snapshot, so
    /// the leader keeps them. Otherwise, a busy leader would discard them during each transfer, and
    /// the follower would need one snapshot after another.
    ///
    /// To bound the log's size, the leader stops keeping entries for a follower that would hold
    /// back more than `CATCH_UP_ENTRIES_MAX` entries or `CATCH_UP_BYTES_MAX` bytes. That follower
    /// still installs its current snapshot, and then receives a newer one.
    pub(super) fn compaction_limit(&self, index: u64) -> u64 {
        let RaftRole::Leader(leader) = &self.role else {
            return index;
        };
        let catching_up = leader.peers.iter().filter(|peer| peer.catching_up);
        let needed = catching_up.map(|peer| match &peer.flow {
            PeerFlow::Snapshot(sender) => sender.last_included_position().index,
            _ => peer.matched,
        });
        let affordable = needed.filter(|&after| {
            let count = index.saturating_sub(after);
            let kept = self.log.after(after).take(count as usize);
            after >= self.log.base().index
                && count <= CATCH_UP_ENTRIES_MAX
                && kept.map(LogEntry::command_bytes).sum::<usize>() <= CATCH_UP_BYTES_MAX
        });
        affordable.fold(index, u64::min)
    }

    pub(super) fn on_snapshot_receipt(
        &mut self,
        now: Mono,
        from: ReplicaId,
        receipt: SnapshotReceipt,
    ) {
        if let Some(peer) = self.record_reply_from(now, from)
            && let PeerFlow::Snapshot(sender) = &mut peer.flow
        {
            sender.on_receipt(receipt);
        }
    }
}
