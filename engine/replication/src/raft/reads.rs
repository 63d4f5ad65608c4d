//! Linearizable reads that don't go through the log (§6.4).
//!
//! A leader can't simply read its state machine, because another leader may have replaced it without its knowledge. With
//! *ReadIndex*, it first waits for a majority to answer heartbeats that it sent after the read arrived. With a *lease*,
//! it relies on clocks instead: a follower that answers a heartbeat won't vote for one election timeout.

use core::time::Duration;

use kvorum_base::time::{Mono, nanos};

use super::leader::RaftLeader;
use super::{Raft, RaftRole};
use crate::{ReadOutcome, Rejected, ReplicaId};

/// The clock assumption of lease reads: the rate of every monotonic clock is within this percentage of real time. If a
/// clock drifts further, or stops while its machine is suspended, a lease read can return stale data.
pub const CLOCK_DRIFT_PERCENT_MAX: u64 = 10;
/// The maximum number of reads that wait for a leader to confirm its leadership.
pub const PENDING_READS_MAX: usize = 16_384;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct UnconfirmedRead {
    pub(super) ticket: u64,
    /// The first round of heartbeats that starts after the read arrived.
    round: u64,
}

impl Raft {
    pub(super) fn start_read(&mut self, now: Mono, ticket: u64) -> Result<(), Rejected> {
        let has_lease = self.has_valid_lease(now);
        let RaftRole::Leader(leader) = &mut self.role else {
            return Err(Rejected::NotLeader);
        };
        if has_lease {
            self.finished_reads.push((ticket, ReadOutcome::Confirmed));
        } else if leader.reads.len() < PENDING_READS_MAX {
            let round = leader.round + 1;
            leader.reads.push_back(UnconfirmedRead { ticket, round });
        } else {
            return Err(Rejected::Full);
        }
        Ok(())
    }

    /// Returns whether the commit index covers everything that earlier leaders committed.
    fn knows_commit_index(&self, leader: &RaftLeader) -> bool {
        self.commit >= leader.term_start || self.bugs.reads_before_first_commit()
    }

    /// Records that a member still followed this leader when it received a round of heartbeats.
    pub(super) fn record_heartbeat_ack(
        &mut self,
        now: Mono,
        from: ReplicaId,
        round: u64,
        sent_at: Mono,
    ) {
        if matches!(&self.role, RaftRole::Leader(leader) if round <= leader.round)
            && sent_at <= now
            && let Some(peer) = self.record_reply_from(now, from)
        {
            peer.confirmed = peer.confirmed.max(Some((round, sent_at)));
        }
    }

    /// Finishes the reads whose round a majority has answered, and starts a round for the others.
    pub(super) fn process_pending_reads(&mut self, now: Mono) {
        let RaftRole::Leader(leader) = &self.role else {
            return;
        };
        if leader.reads.is_empty() || !self.knows_commit_index(leader) {
            return;
        }
        let confirmed = self
            .configs
            .highest_majority_value(|voter| match leader.peer(voter) {
                Some(peer) if !self.bugs.reads_without_confirming_leadership() => {
                    peer.confirmed.map_or(0, |(round, _)| round)
                }
                _ => u64::MAX,
            });
        let RaftRole::Leader(leader) = &mut self.role else {
            return;
        };
        // The host applies everything that is committed before it reads, so there is no need to record a read index.
        while let Some(read) = leader.reads.pop_front_if(|read| read.round <= confirmed) {
            self.finished_reads
                .push((read.ticket, ReadOutcome::Confirmed));
        }
        // Reads that arrive during a round share the next one. If a round is lost, the next tick's heartbeats replace it.
        if leader.reads.front().is_some_and(|r| r.round > leader.round) {
            self.send_heartbeats(now, true);
        }
    }

    pub(super) fn has_valid_lease(&self, now: Mono) -> bool {
        let RaftRole::Leader(leader) = &self.role else {
            return false;
        };
        if !self.options.lease_reads || leader.lease_revoked || !self.knows_commit_index(leader) {
            return false;
        }
        // A follower's promise not to vote starts when a heartbeat arrives. The leader doesn't know the arrival time,
        // so it conservatively starts the lease at the time when it sent the heartbeat.
        let start = self
            .configs
            .highest_majority_value(|voter| match leader.peer(voter) {
                Some(peer) => peer.confirmed.map(|(_, sent_at)| sent_at),
                None => Some(now),
            });
        start.is_some_and(|start| now.since(start) < self.lease_duration())
    }

    /// Returns the length of a lease. It is short enough to expire on the slowest allowed clock before an election
    /// timeout expires on the fastest allowed clock (§6.4.1).
    fn lease_duration(&self) -> Duration {
        let (slow, fast) = (100 - CLOCK_DRIFT_PERCENT_MAX, 100 + CLOCK_DRIFT_PERCENT_MAX);
        let (leader_rate, follower_rate) = match self.bugs.misjudges_lease_drift() {
            false => (slow, fast),
            true => (fast, slow),
        };
        let real_time = nanos(self.options.election) / follower_rate;
        Duration::from_nanos(real_time.saturating_mul(leader_rate))
    }
}
