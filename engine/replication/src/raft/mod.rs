//! The Raft consensus algorithm, for one replica of one group.
//!
//! The code follows Diego Ongaro's dissertation, *Consensus: Bridging Theory and Practice* (2014), and the section numbers
//! in the comments refer to it. Read the files in this order:
//!
//! | File | Contents |
//! |---|---|
//! | `mod.rs` | A replica's state, and the rules for terms that apply to every message |
//! | `election.rs` | Pre-vote, voting, check-quorum and leadership transfer |
//! | `leader.rs` | Sending entries and snapshots, flow control, and the commit rule |
//! | `follower.rs` | The consistency check, repairing the log, and acknowledgments |
//! | `reads.rs` | Linearizable reads with ReadIndex and with leases |
//! | `membership.rs` | Adding and removing one voter at a time |
//! | `disk.rs` | Tracking which writes have reached the disk |
//!
//! A condition of the form `self.bugs.something()` is always false unless a test has injected that bug.

mod disk;
pub(crate) mod election;
mod follower;
mod injected_bugs;
mod leader;
mod membership;
mod message;
mod reads;
#[cfg(test)]
mod tests;

use bytes::Bytes;
use kvorum_base::time::Mono;

use self::disk::RaftDisk;
use self::election::RaftCandidate;
use self::follower::RaftFollower;
use self::injected_bugs::RaftBugs;
use self::leader::RaftLeader;
pub use self::leader::{
    APPEND_BYTES_MAX, APPEND_ENTRIES_MAX, APPENDS_IN_FLIGHT_MAX, CATCH_UP_BYTES_MAX,
    CATCH_UP_ENTRIES_MAX, IN_FLIGHT_BYTES_MAX, UNCOMMITTED_BYTES_MAX, UNCOMMITTED_ENTRIES_MAX,
};
use self::membership::ConfigHistory;
pub use self::message::RaftMessage;
pub use self::reads::{CLOCK_DRIFT_PERCENT_MAX, PENDING_READS_MAX};
use crate::{
    DurableState, GroupConfig, GroupMessage, GroupOptions, GroupRole, GroupSnapshot, GroupStatus,
    HardState, LogEntry, LogPosition, Payload, PeerProgress, ReadOutcome, Ready, Rejected,
    ReplicaId, ReplicatedLog, Replicator,
};

/// The maximum number of messages that wait for the term and the vote to reach the disk. Further messages are dropped,
/// which Raft tolerates like any other loss.
const HELD_MESSAGES_MAX: usize = 2 * crate::MEMBERS_MAX;

/// One replica of a Raft group. The [crate documentation](crate) shows how to run it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Raft {
    id: ReplicaId,
    options: GroupOptions,
    bugs: RaftBugs,

    hard: HardState,
    log: ReplicatedLog,
    configs: ConfigHistory,
    disk: RaftDisk,

    role: RaftRole,
    /// The highest index that is known to be committed.
    commit: u64,
    /// The highest index that the host has been told to apply.
    applied: u64,
    diverged: bool,

    /// When this replica starts an election, unless it hears from a leader first.
    election_deadline: Mono,
    /// The number of elections that this replica has started. It varies the timeout while the term stays the same.
    attempts: u64,
    /// One election timeout after this replica last heard from a leader. Until then, the replica doesn't help a
    /// candidate replace that leader (leader stickiness).
    sticky_until: Mono,
    latest_refusal: election::LatestRefusal,

    messages: Vec<(ReplicaId, GroupMessage)>,
    heartbeats: Vec<(ReplicaId, GroupMessage)>,
    finished_reads: Vec<(u64, ReadOutcome)>,
}

/// A role, with the state that exists only in that role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum RaftRole {
    Follower(RaftFollower),
    Candidate(RaftCandidate),
    Leader(RaftLeader),
}

impl Raft {
    /// Creates a follower from the state on its disk.
    #[must_use]
    pub fn new(id: ReplicaId, options: GroupOptions, state: DurableState, now: Mono) -> Self {
        // A disk that lied about fsync can leave a gap. The entries after it are useless.
        let mut log = ReplicatedLog::new(state.base, Vec::new());
        for entry in state.entries {
            if entry.position.index.checked_sub(1) == Some(log.last().index) {
                log.push(entry);
            }
        }
        // Before it restarted, this replica may have supported a lease that is still running.
        let sticky_until = match options.lease_reads && state.hard.term > 0 {
            true => now.after(options.election),
            false => Mono::default(),
        };
        let mut raft = Self {
            id,
            options,
            bugs: RaftBugs(options.mutant),
            hard: state.hard,
            configs: ConfigHistory::new(state.config, log.after(state.applied)),
            disk: RaftDisk::new(state.hard, log.last().index),
            role: RaftRole::Follower(RaftFollower::default()),
            commit: state.applied,
            applied: state.applied,
            diverged: log.term_at(state.applied).is_none(),
            log,
            election_deadline: now,
            attempts: 0,
            sticky_until,
            latest_refusal: election::LatestRefusal::default(),
            messages: Vec::new(),
            heartbeats: Vec::new(),
            finished_reads: Vec::new(),
        };
        raft.reset_election_timer(now);
        raft
    }

    /// Applies the rules for terms (§3.3), and returns whether the message should be handled.
    fn apply_term_rules(&mut self, now: Mono, from: ReplicaId, message: &RaftMessage) -> bool {
        let term = self.hard.term;
        match *message {
            RaftMessage::RequestVote {
                pre_vote,
                transfer: false,
                ..
            } if self.should_ignore_vote_request(now, pre_vote) => return false,
            // Pre-vote requests and grants carry the term of an election that hasn't started, so don't adopt that term.
            RaftMessage::RequestVote { pre_vote: true, .. }
            | RaftMessage::Vote {
                pre_vote: true,
                granted: true,
                ..
            } => return true,
            _ => {}
        }
        if message.term() > term {
            self.become_follower(now);
            self.enter_term(message.term(), None);
        } else if message.term() < term {
            match message {
                // Handle the stale request, because rejecting the vote tells the candidate the current term.
                RaftMessage::RequestVote { .. } => return true,
                RaftMessage::AppendEntries { .. }
                | RaftMessage::Heartbeat { .. }
                | RaftMessage::InstallSnapshot { .. } => {
                    self.send(from, RaftMessage::StaleTerm { term });
                }
                _ => {}
            }
            return false;
        }
        true
    }

    fn enter_term(&mut self, term: u64, vote: Option<ReplicaId>) {
        if !self.disk.is_durable(self.hard) {
            // The waiting messages belong to a term that is over.
            self.messages.clear();
            self.heartbeats.clear();
        }
        self.hard = HardState { term, vote };
    }

    /// Becomes a follower that doesn't know the leader yet.
    fn become_follower(&mut self, now: Mono) {
        let follower = RaftRole::Follower(RaftFollower::default());
        if let RaftRole::Leader(leader) = core::mem::replace(&mut self.role, follower) {
            let tickets = leader.reads.iter().map(|read| read.ticket);
            self.finished_reads
                .extend(tickets.map(|ticket| (ticket, ReadOutcome::LostLeadership)));
            self.reset_election_timer(now);
        }
    }

    fn append(&mut self, entry: LogEntry) {
        if let Payload::Config(config) = &entry.payload {
            self.configs.append(entry.position.index, config);
        }
        self.log.push(entry);
    }

    fn commit_to(&mut self, index: u64) {
        if index > self.commit {
            self.commit = index;
            self.configs.commit(index);
        }
    }

    /// Returns the highest index up to `limit.index` whose term is at most `limit.term`, as far as the log can tell.
    ///
    /// If another log contains `limit`, this log's entries after the returned index, up to `limit.index`, can't match
    /// that log, because terms never decrease within a log. The leader and the follower both use this method to skip
    /// whole terms while they search for the last entry that they share.
    fn last_possible_match(&self, limit: LogPosition) -> u64 {
        let mut index = limit.index.min(self.log.last().index);
        while index > 0 && self.log.term_at(index) > Some(limit.term) {
            index -= 1;
        }
        index
    }

    fn send(&mut self, to: ReplicaId, message: RaftMessage) {
        if self.has_room_for_message() {
            self.messages.push((to, GroupMessage::Raft(message)));
        }
    }

    fn has_room_for_message(&self) -> bool {
        self.disk.is_durable(self.hard)
            || self.messages.len() + self.heartbeats.len() < HELD_MESSAGES_MAX
    }
}

impl Replicator for Raft {
    fn tick(&mut self, now: Mono) {
        match self.role {
            _ if self.diverged => {}
            RaftRole::Leader(_) => {
                self.step_down_if_quorum_lost(now);
                self.step_down_if_disk_stalled(now);
                self.tick_leadership_transfer(now);
                self.send_heartbeats(now, false);
            }
            _ => self.tick_election(now),
        }
    }

    fn step(&mut self, now: Mono, from: ReplicaId, message: GroupMessage) {
        // The sender doesn't have to be a member: this replica's configuration may be out of date (§4.1).
        let GroupMessage::Raft(message) = message else {
            return;
        };
        if self.diverged || from == self.id || !message.is_well_formed() {
            return;
        }
        if !self.apply_term_rules(now, from, &message) {
            return;
        }
        match message {
            RaftMessage::RequestVote {
                term,
                last,
                pre_vote,
                ..
            } => match pre_vote {
                true => self.on_request_pre_vote(now, from, term, last),
                false => self.on_request_vote(now, from, term, last),
            },
            RaftMessage::Vote {
                term,
                pre_vote,
                granted,
            } => self.on_vote(now, from, term, pre_vote, granted),
            RaftMessage::TimeoutNow { .. } => self.on_timeout_now(now),

            RaftMessage::AppendEntries {
                previous,
                entries,
                commit,
                ..
            } => {
                self.follow_leader(now, from);
                self.on_append_entries(from, previous, entries, commit);
            }
            RaftMessage::Heartbeat {
                matched,
                commit,
                round,
                sent_at,
                for_read,
                ..
            } => {
                self.follow_leader(now, from);
                self.on_heartbeat(from, matched, commit);
                self.reply_to_heartbeat(from, round, sent_at, for_read);
            }
            RaftMessage::InstallSnapshot { chunk, .. } => {
                self.follow_leader(now, from);
                self.on_install_snapshot(from, *chunk);
            }

            RaftMessage::Appended { matched, .. } => self.on_append_ack(now, from, matched),
            RaftMessage::AppendRejected { previous, hint, .. } => {
                self.on_append_rejected(now, from, previous, hint);
            }
            RaftMessage::HeartbeatReply {
                received,
                matched,
                round,
                sent_at,
                ..
            } => {
                self.record_heartbeat_ack(now, from, round, sent_at);
                self.on_append_ack(now, from, matched);
                self.retransmit_if_append_lost(now, from, received, sent_at);
            }
            RaftMessage::SnapshotReceived { receipt, .. } => {
                self.on_snapshot_receipt(now, from, receipt);
            }
            RaftMessage::StaleTerm { .. } => {}
        }
    }

    fn persisted(&mut self, now: Mono, write: u64) {
        let was_waiting = !self.disk.is_durable(self.hard);
        self.disk.mark_persisted(write);
        if was_waiting && self.disk.is_durable(self.hard) && self.hard.vote.is_some() {
            // This replica's vote or vote requests were held until the write finished. Restart the timer, so that the
            // wait for the disk doesn't count against the election timeout.
            self.reset_election_timer(now);
            self.advance_election_if_won(now);
        }
        self.advance_commit(now);
    }

    fn propose(&mut self, _now: Mono, command: Bytes) -> Result<LogPosition, Rejected> {
        self.propose_command(command)
    }

    fn read(&mut self, now: Mono, ticket: u64) -> Result<(), Rejected> {
        self.start_read(now, ticket)
    }

    fn reconfigure(&mut self, now: Mono, config: GroupConfig) -> Result<(), Rejected> {
        self.propose_config(now, config)
    }

    fn transfer(&mut self, now: Mono, to: ReplicaId) -> Result<(), Rejected> {
        self.start_leadership_transfer(now, to)
    }

    fn campaign(&mut self, now: Mono) {
        // A candidate votes for itself, which would break its promise to a leader that holds a lease.
        let promised = self.options.lease_reads
            && now < self.sticky_until
            && self.configs.latest().voters[..] != [self.id];
        if !promised && self.can_campaign() {
            self.start_election(now, self.options.pre_vote, false);
        }
    }

    fn offer_snapshot(&mut self, _now: Mono, snapshot: GroupSnapshot) {
        self.start_sending_snapshot(snapshot);
    }

    fn compact(&mut self, index: u64) {
        let index = self.compaction_limit(index.min(self.applied));
        self.log.compact(index);
    }

    fn ready(&mut self, now: Mono, ready: &mut Ready) {
        // Messages are built here rather than in `propose` or `step`, so that one message can cover everything since
        // the last call to `ready`.
        match self.role {
            RaftRole::Leader(_) => {
                ready.snapshot_wanted = self.replicate(now);
                self.continue_leadership_transfer();
                self.process_pending_reads(now);
            }
            RaftRole::Follower(_) => self.acknowledge_durable_entries(),
            RaftRole::Candidate(_) => {}
        }
        ready.reads.append(&mut self.finished_reads);
        if self.diverged {
            return;
        }

        ready.write = self.take_next_disk_write();
        let committed = self.log.after(self.applied);
        let committed = committed.take_while(|entry| entry.position.index <= self.commit);
        ready.committed.extend(committed.cloned());
        self.applied = self.commit;

        // No message leaves before the term and the vote are on disk. Otherwise this replica could restart, forget them,
        // and vote twice in one term or obey a deposed leader (§3.8).
        if self.disk.is_durable(self.hard) {
            ready.messages.append(&mut self.messages);
            ready.heartbeats.append(&mut self.heartbeats);
        }
    }

    fn status(&self) -> GroupStatus {
        let (role, leader) = match &self.role {
            RaftRole::Follower(follower) if self.configs.latest().learners.contains(&self.id) => {
                (GroupRole::Learner, follower.leader)
            }
            RaftRole::Follower(follower) => (GroupRole::Follower, follower.leader),
            RaftRole::Candidate(candidate) if candidate.pre_vote => (GroupRole::PreCandidate, None),
            RaftRole::Candidate(_) => (GroupRole::Candidate, None),
            RaftRole::Leader(_) => (GroupRole::Leader, Some(self.id)),
        };
        GroupStatus {
            role,
            hard: self.hard,
            leader,
            commit: self.commit,
            diverged: self.diverged,
        }
    }

    fn log(&self) -> &ReplicatedLog {
        &self.log
    }

    fn config(&self) -> (&GroupConfig, bool) {
        (self.configs.latest(), self.configs.is_committed())
    }

    fn progress(&self, now: Mono, member: ReplicaId) -> Option<PeerProgress> {
        let RaftRole::Leader(leader) = &self.role else {
            return None;
        };
        leader.peer(member).map(|peer| PeerProgress {
            matched: peer.matched,
            active: peer.is_active(now, self.options.election),
        })
    }

    fn holds_lease(&self, now: Mono) -> bool {
        self.has_valid_lease(now)
    }

    fn election_deadline(&self) -> Option<Mono> {
        self.can_campaign().then_some(self.election_deadline)
    }

    fn latest_vote_refusal(&self) -> Option<(kvorum_base::NodeId, election::VoteRefusal)> {
        self.latest_refusal.0
    }
}
