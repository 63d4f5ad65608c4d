//! The follower's side of log replication (§3.5) and of snapshots (§5.1).

use kvorum_base::time::Mono;

use super::membership::ConfigHistory;
use super::{APPENDS_IN_FLIGHT_MAX, Raft, RaftMessage, RaftRole};
use crate::transfer::{ChunkOutcome, SnapshotReceiver};
use crate::{
    GroupConfig, GroupMessage, LogEntry, LogPosition, ReplicaId, ReplicatedLog, Replicator as _,
    SnapshotChunk,
};

/// The state of a follower or learner. It is reset for each new leader, so it never refers to an overwritten entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct RaftFollower {
    pub(super) leader: Option<ReplicaId>,
    /// The log in memory is known to match the leader's up to this index. Later entries may be from another leader.
    verified: u64,
    /// The leader needs no acknowledgment up to this index.
    acknowledged: u64,
    /// Appends that overtook an earlier one in the network, each with the position before its entries.
    early: Vec<(LogPosition, Vec<LogEntry>)>,
    snapshot: SnapshotReceiver,
}

impl Raft {
    /// Accepts the sender as the leader of the current term, and postpones the next election.
    pub(super) fn follow_leader(&mut self, now: Mono, leader: ReplicaId) {
        if !matches!(&self.role, RaftRole::Follower(f) if f.leader == Some(leader)) {
            self.become_follower(now);
            self.role = RaftRole::Follower(RaftFollower {
                leader: Some(leader),
                ..RaftFollower::default()
            });
        }
        self.sticky_until = now.after(self.options.election);
        self.reset_election_timer(now);
    }

    /// Returns whether the log contains an entry of the leader's log, and therefore also all entries before it.
    fn check_log_matches_leader_at(&mut self, position: LogPosition) -> bool {
        let base = self.log.base();
        let found = match position.index < base.index {
            // Compacted entries are committed, so every leader has the same ones.
            true => position.term <= base.term,
            false => self.log.term_at(position.index) == Some(position.term),
        };
        // Raft guarantees that a leader never contradicts a committed entry, as long as disks keep what they fsync.
        self.diverged |= !found && position.index <= self.commit;
        found
    }

    /// Runs Raft's log consistency check for an append. A new replica always fails the check: the log doesn't contain
    /// the initial state, so the replica needs a snapshot first.
    fn can_append_after(&mut self, previous: LogPosition) -> bool {
        if self.configs.latest().voters.is_empty() {
            return false;
        }
        (self.bugs.skips_log_consistency_check() && previous.index <= self.log.last().index)
            || self.check_log_matches_leader_at(previous)
    }

    pub(super) fn on_append_entries(
        &mut self,
        leader: ReplicaId,
        previous: LogPosition,
        entries: Vec<LogEntry>,
        commit: u64,
    ) {
        if let RaftRole::Follower(follower) = &mut self.role
            && follower.verified > 0
            && previous.index > self.log.last().index
        {
            // The append before this one is probably still on its way, so a rejection would cause a needless
            // retransmission. If it was lost, the leader finds out from the next heartbeats.
            follower.early.retain(|(other, _)| *other != previous);
            if follower.early.len() < APPENDS_IN_FLIGHT_MAX {
                follower.early.push((previous, entries));
            }
        } else {
            self.append_after(leader, previous, entries);
            while let Some((previous, entries)) = self.take_ready_buffered_append() {
                self.append_after(leader, previous, entries);
            }
        }
        self.adopt_leader_commit(commit);
    }

    fn take_ready_buffered_append(&mut self) -> Option<(LogPosition, Vec<LogEntry>)> {
        let RaftRole::Follower(follower) = &mut self.role else {
            return None;
        };
        let mut early = follower.early.iter();
        let due = early.position(|(previous, _)| previous.index <= follower.verified)?;
        Some(follower.early.remove(due))
    }

    fn append_after(&mut self, leader: ReplicaId, previous: LogPosition, entries: Vec<LogEntry>) {
        if !self.can_append_after(previous) {
            return self.reject_append(leader, previous);
        }
        let last = previous.index + entries.len() as u64;
        for entry in entries {
            // Only a conflict truncates the log. A delayed append must not remove the entries that came after it.
            if self.check_log_matches_leader_at(entry.position) {
                continue;
            }
            if self.diverged {
                return;
            }
            if entry.position.index <= self.log.last().index {
                self.truncate_log_after(entry.position.index - 1);
            }
            self.append(entry);
        }
        self.record_matched_entries(previous.index, last);
    }

    /// Removes the entries after `index`, and undoes any membership changes among them.
    fn truncate_log_after(&mut self, index: u64) {
        self.log.truncate(index);
        self.configs.truncate(index);
        self.disk.truncate(index);
        if let RaftRole::Follower(follower) = &mut self.role {
            follower.verified = follower.verified.min(index);
        }
    }

    /// Records that the entries after `previous`, up to `last`, match the leader's log and must be acknowledged.
    fn record_matched_entries(&mut self, previous: u64, last: u64) {
        if let RaftRole::Follower(follower) = &mut self.role {
            if follower.verified == 0 {
                follower.acknowledged = previous;
            }
            follower.verified = follower.verified.max(last);
            follower.acknowledged = follower.acknowledged.min(last.saturating_sub(1));
        }
    }

    fn reject_append(&mut self, leader: ReplicaId, previous: LogPosition) {
        let index = self.last_possible_match(previous);
        let term = self.log.term_at(index).unwrap_or(0);
        let rejection = RaftMessage::AppendRejected {
            term: self.hard.term,
            previous: previous.index,
            hint: LogPosition { term, index },
        };
        self.send(leader, rejection);
    }

    /// Adopts the leader's commit index, but only for entries that are known to be the leader's.
    fn adopt_leader_commit(&mut self, commit: u64) {
        if let RaftRole::Follower(follower) = &self.role
            && !self.diverged
        {
            self.commit_to(commit.min(follower.verified));
        }
    }

    /// Returns the highest index that matches the leader's log and would survive a crash.
    fn durable_match_index(&self, follower: &RaftFollower) -> u64 {
        match self.bugs.acks_append_before_durable() {
            false => follower.verified.min(self.disk.durable_index()),
            true => follower.verified,
        }
    }

    /// Acknowledges the entries that have reached the disk since the last acknowledgment.
    pub(super) fn acknowledge_durable_entries(&mut self) {
        let RaftRole::Follower(follower) = &self.role else {
            return;
        };
        let matched = self.durable_match_index(follower);
        if let RaftRole::Follower(follower) = &mut self.role
            && let Some(leader) = follower.leader
            && matched > follower.acknowledged
        {
            follower.acknowledged = matched;
            let term = self.hard.term;
            self.send(leader, RaftMessage::Appended { term, matched });
        }
    }

    pub(super) fn on_heartbeat(&mut self, leader: ReplicaId, matched: LogPosition, commit: u64) {
        if matched.index > 0 && !self.can_append_after(matched) {
            // This replica has lost entries that it acknowledged. The leader must send them again.
            self.reject_append(leader, matched);
        } else if let RaftRole::Follower(follower) = &mut self.role {
            follower.verified = follower.verified.max(matched.index);
            follower.acknowledged = follower.acknowledged.max(matched.index);
        }
        self.adopt_leader_commit(commit);
    }

    /// Replies without waiting for log writes, so that a slow disk doesn't look like a failure.
    pub(super) fn reply_to_heartbeat(
        &mut self,
        leader: ReplicaId,
        round: u64,
        sent_at: Mono,
        for_read: bool,
    ) {
        let RaftRole::Follower(follower) = &self.role else {
            return;
        };
        let reply = RaftMessage::HeartbeatReply {
            term: self.hard.term,
            received: follower.verified,
            matched: self.durable_match_index(follower),
            round,
            sent_at,
        };
        if for_read {
            self.send(leader, reply);
        } else if self.has_room_for_message() {
            self.heartbeats.push((leader, GroupMessage::Raft(reply)));
        }
    }

    /// Reports that the host has received the state as of `last` from the leader of `term`, and has set it aside. Unless
    /// that state is out of date, the next write has a snapshot without data, which tells the host to switch to it.
    pub fn install_staged_snapshot(
        &mut self,
        now: Mono,
        leader: ReplicaId,
        term: u64,
        last: LogPosition,
        config: GroupConfig,
    ) {
        let chunk = Box::new(SnapshotChunk::without_data(last, config));
        self.step(
            now,
            leader,
            GroupMessage::Raft(RaftMessage::InstallSnapshot { term, chunk }),
        );
    }

    pub(super) fn on_install_snapshot(&mut self, leader: ReplicaId, chunk: SnapshotChunk) {
        let last = chunk.last;
        // If the log already covers the snapshot, installing it would discard entries that may have been acknowledged.
        let covered = self.check_log_matches_leader_at(last);
        let RaftRole::Follower(follower) = &mut self.role else {
            return;
        };
        if !covered && !self.diverged {
            match follower.snapshot.receive(chunk) {
                ChunkOutcome::Partial(receipt) => {
                    let term = self.hard.term;
                    return self.send(leader, RaftMessage::SnapshotReceived { term, receipt });
                }
                ChunkOutcome::Complete(snapshot) => {
                    follower.early.clear();
                    follower.verified = 0;
                    self.log = ReplicatedLog::new(last, Vec::new());
                    self.configs = ConfigHistory::new(snapshot.config.clone(), []);
                    self.commit = last.index;
                    self.applied = last.index;
                    self.disk.install_snapshot(snapshot);
                }
            }
        }
        self.record_matched_entries(last.index, last.index);
        self.adopt_leader_commit(last.index);
    }
}
