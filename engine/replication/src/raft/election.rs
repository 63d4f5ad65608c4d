//! Leader election (§3.4), with pre-vote (§9.6), check-quorum (§6.2) and leadership transfer (§3.10).

use core::hash::{Hash, Hasher};
use core::time::Duration;

use kvorum_base::NodeId;
use kvorum_base::hash::hash64_with;
use kvorum_base::time::{Mono, nanos};
use smallvec::SmallVec;

use super::{Raft, RaftMessage, RaftRole};
use crate::{LogPosition, Rejected, ReplicaId};

/// The number of election timeouts for which a leader's disk can hang before the leader steps down.
const DISK_STALL_TIMEOUTS_MAX: u32 = 3;

/// Why a replica has refused a vote or a pre-vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteRefusal {
    /// The voter is already in this term, so the candidate's is too old.
    LaterTerm(u64),
    /// The voter's log is more up to date than the candidate's.
    BetterLog,
    /// The voter has already voted for this node in the candidate's term.
    Voted(NodeId),
    /// The voter already follows a leader of the candidate's term.
    HasLeader,
}

/// The candidate that a replica refused last, and why. No decision reads it, so it doesn't make two states different.
#[derive(Clone, Copy, Debug, Default, Eq)]
pub(super) struct LatestRefusal(pub(super) Option<(NodeId, VoteRefusal)>);

impl PartialEq for LatestRefusal {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Hash for LatestRefusal {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The state of a replica that is asking for votes or pre-votes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RaftCandidate {
    pub(super) pre_vote: bool,
    transfer: bool,
    started_at: Mono,
    /// Whether this pre-candidate is giving a rival a head start until the next tick.
    yielding: bool,
    /// The replicas that have answered, in order of id, and whether each granted its vote.
    answers: SmallVec<[(ReplicaId, bool); 4]>,
}

/// A leadership transfer in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct LeadershipTransfer {
    to: ReplicaId,
    deadline: Mono,
    /// Whether `TimeoutNow` has been sent since the last tick.
    sent: bool,
}

impl Raft {
    /// Picks a timeout between one and two election timeouts, so that replicas rarely campaign at the same time.
    pub(super) fn reset_election_timer(&mut self, now: Mono) {
        let node = u64::from(self.id.node.0);
        let inputs = [node, self.id.generation, self.hard.term, self.attempts];
        let random = hash64_with(
            self.options.seed,
            inputs.map(u64::to_le_bytes).as_flattened(),
        );
        let jitter = Duration::from_nanos(random % nanos(self.options.election).max(1));
        self.election_deadline = now.after(self.options.election).after(jitter);
    }

    pub(super) fn tick_election(&mut self, now: Mono) {
        if !self.disk.is_durable(self.hard) {
            // The current term and vote aren't on disk yet. A new election wouldn't help, because its write would queue
            // behind the unfinished one.
            return;
        }
        if now >= self.election_deadline && self.can_campaign() {
            self.start_election(now, self.options.pre_vote, false);
        } else if let RaftRole::Candidate(candidate) = &mut self.role {
            candidate.yielding = false;
            self.request_votes();
            self.advance_election_if_won(now);
        }
    }

    pub(super) fn can_campaign(&self) -> bool {
        !self.diverged
            && !matches!(self.role, RaftRole::Leader(_))
            && self.configs.may_need_as_leader(self.id)
    }

    /// Starts an election, or a pre-vote that asks whether an election could succeed.
    ///
    /// A pre-vote changes no terms. Without it, a replica behind a network partition raises its term again and again, and
    /// deposes a healthy leader when it returns.
    pub(super) fn start_election(&mut self, now: Mono, pre_vote: bool, transfer: bool) {
        if !pre_vote {
            self.enter_term(self.hard.term.saturating_add(1), Some(self.id));
        }
        self.role = RaftRole::Candidate(RaftCandidate {
            pre_vote,
            transfer,
            started_at: now,
            yielding: false,
            answers: SmallVec::new(),
        });
        self.attempts += 1;
        self.reset_election_timer(now);
        self.request_votes();
        self.advance_election_if_won(now);
    }

    /// Asks every voter that hasn't answered yet.
    fn request_votes(&mut self) {
        let RaftRole::Candidate(candidate) = &self.role else {
            return;
        };
        let request = RaftMessage::RequestVote {
            term: self.hard.term.saturating_add(candidate.pre_vote.into()),
            last: self.log.last(),
            pre_vote: candidate.pre_vote,
            transfer: candidate.transfer,
        };
        let mut silent = self.configs.latest().voters.clone();
        silent.retain(|&mut voter| {
            voter != self.id && candidate.answers.iter().all(|&(from, _)| from != voter)
        });
        for voter in silent {
            self.send(voter, request.clone());
        }
    }

    /// Returns whether to ignore a request for a vote because the leader appears healthy (§4.2.3).
    ///
    /// This is called leader stickiness. It stops removed replicas from disrupting the group, and leases depend on it.
    pub(super) fn should_ignore_vote_request(&self, now: Mono, pre_vote: bool) -> bool {
        let sticky = pre_vote || self.options.check_quorum || self.options.lease_reads;
        sticky && (now < self.sticky_until || matches!(self.role, RaftRole::Leader(_)))
    }

    /// The election restriction (§3.6.1). A committed entry is on a majority, so a candidate whose log is at least as up
    /// to date as those of a majority has every committed entry.
    fn is_candidate_log_up_to_date(&self, last: LogPosition) -> bool {
        last >= self.log.last() || self.bugs.votes_for_stale_log()
    }

    /// Returns whether a vote is granted, and otherwise remembers the reason.
    fn grant_unless(&mut self, candidate: ReplicaId, refusal: Option<VoteRefusal>) -> bool {
        if let Some(reason) = refusal {
            self.latest_refusal.0 = Some((candidate.node, reason));
        }
        refusal.is_none()
    }

    pub(super) fn on_request_pre_vote(
        &mut self,
        now: Mono,
        from: ReplicaId,
        term: u64,
        last: LogPosition,
    ) {
        let refusal = if !self.is_candidate_log_up_to_date(last) {
            Some(VoteRefusal::BetterLog)
        } else {
            (term <= self.hard.term).then_some(VoteRefusal::LaterTerm(self.hard.term))
        };
        let granted = self.grant_unless(from, refusal);
        // Two replicas that time out together would both pass the pre-vote and then split the real vote, which costs
        // another timeout. So one of them yields. The tie-break lasts for one tick, in case its winner can't be elected.
        if granted
            && let RaftRole::Candidate(candidate) = &mut self.role
            && candidate.pre_vote
            && now.since(candidate.started_at) < self.options.heartbeat
        {
            if last == self.log.last() && self.id < from {
                return;
            }
            candidate.yielding = true;
        }
        let vote = RaftMessage::Vote {
            term: if granted { term } else { self.hard.term },
            pre_vote: true,
            granted,
        };
        self.send(from, vote);
    }

    /// Grants at most one vote per term. A learner votes too, because it may not know yet that it was promoted.
    pub(super) fn on_request_vote(
        &mut self,
        now: Mono,
        from: ReplicaId,
        term: u64,
        last: LogPosition,
    ) {
        let has_leader = matches!(&self.role, RaftRole::Follower(f) if f.leader.is_some());
        let refusal = match self.hard.vote {
            _ if !self.is_candidate_log_up_to_date(last) => Some(VoteRefusal::BetterLog),
            _ if term != self.hard.term => Some(VoteRefusal::LaterTerm(self.hard.term)),
            Some(vote) if vote != from => Some(VoteRefusal::Voted(vote.node)),
            None if has_leader => Some(VoteRefusal::HasLeader),
            _ => None,
        };
        let granted = self.grant_unless(from, refusal);
        if granted && self.hard.vote.is_none() {
            self.hard.vote = Some(from);
            self.become_follower(now);
            self.reset_election_timer(now);
        }
        let vote = RaftMessage::Vote {
            term: self.hard.term,
            pre_vote: false,
            granted,
        };
        self.send(from, vote);
    }

    pub(super) fn on_vote(
        &mut self,
        now: Mono,
        from: ReplicaId,
        term: u64,
        pre_vote: bool,
        granted: bool,
    ) {
        let expected_term = self.hard.term.saturating_add((pre_vote && granted).into());
        if let RaftRole::Candidate(candidate) = &mut self.role
            && candidate.pre_vote == pre_vote
            && term == expected_term
            && self.configs.latest().voters.contains(&from)
        {
            match candidate.answers.binary_search_by_key(&from, |&(id, _)| id) {
                Ok(known) => candidate.answers[known].1 |= granted,
                Err(place) => candidate.answers.insert(place, (from, granted)),
            }
            self.advance_election_if_won(now);
        }
    }

    pub(super) fn advance_election_if_won(&mut self, now: Mono) {
        let RaftRole::Candidate(candidate) = &self.role else {
            return;
        };
        let won = self
            .configs
            .highest_majority_value(|voter| match voter == self.id {
                // The candidate's own vote counts only once it is on disk, like any other.
                true => candidate.pre_vote || self.disk.is_durable(self.hard),
                false => candidate.answers.contains(&(voter, true)),
            });
        match (won && !candidate.yielding, candidate.pre_vote) {
            (true, true) => self.start_election(now, false, false),
            (true, false) => self.become_leader(now),
            (false, _) => {}
        }
    }

    /// Steps down if a majority has been silent for an election timeout, so that clients look for another leader.
    pub(super) fn step_down_if_quorum_lost(&mut self, now: Mono) {
        let RaftRole::Leader(leader) = &self.role else {
            return;
        };
        let heard_at = self
            .configs
            .highest_majority_value(|voter| match leader.peer(voter) {
                Some(peer) => peer.heard_at.unwrap_or(peer.added_at),
                None => now,
            });
        if self.options.check_quorum && now.since(heard_at) >= self.options.election {
            self.become_follower(now);
        }
    }

    /// Steps down if the leader's disk hangs while the followers keep committing. The host can't apply entries or serve
    /// reads until its write finishes, and the leader's heartbeats would keep a healthy replica from taking over.
    pub(super) fn step_down_if_disk_stalled(&mut self, now: Mono) {
        let RaftRole::Leader(leader) = &mut self.role else {
            return;
        };
        let durable = self.disk.durable_index();
        leader.disk_behind.take_if(|(index, _)| *index != durable);
        if self.options.check_quorum && durable < self.commit {
            let (_, since) = *leader.disk_behind.get_or_insert((durable, now));
            let limit = self
                .options
                .election
                .saturating_mul(DISK_STALL_TIMEOUTS_MAX);
            if now.since(since) >= limit {
                self.become_follower(now);
            }
        }
    }

    /// Starts a transfer. The leader stops accepting commands, so that its successor can catch up.
    pub(super) fn start_leadership_transfer(
        &mut self,
        now: Mono,
        to: ReplicaId,
    ) -> Result<(), Rejected> {
        let RaftRole::Leader(leader) = &mut self.role else {
            return Err(Rejected::NotLeader);
        };
        if to == self.id || !self.configs.latest().voters.contains(&to) {
            return Err(Rejected::Invalid);
        }
        let transfer = leader.transfer.get_or_insert(LeadershipTransfer {
            to,
            deadline: now.after(self.options.election),
            sent: false,
        });
        match transfer.to == to {
            true => Ok(()),
            false => Err(Rejected::Busy),
        }
    }

    /// Sends `TimeoutNow` once the successor has the whole log.
    pub(super) fn continue_leadership_transfer(&mut self) {
        if let RaftRole::Leader(leader) = &mut self.role
            && let Some(transfer) = leader.transfer.filter(|transfer| !transfer.sent)
            && leader.peer(transfer.to).map(|peer| peer.matched) == Some(self.log.last().index)
        {
            leader.transfer = Some(LeadershipTransfer {
                sent: true,
                ..transfer
            });
            // The successor's election overrides stickiness, and the network can delay this message for any length of
            // time. So no lease is safe for the rest of this term, even if the transfer is abandoned.
            leader.lease_revoked = true;
            let term = self.hard.term;
            self.send(transfer.to, RaftMessage::TimeoutNow { term });
        }
    }

    /// Abandons a transfer that has taken too long, or else allows `TimeoutNow` to be sent again.
    pub(super) fn tick_leadership_transfer(&mut self, now: Mono) {
        if let RaftRole::Leader(leader) = &mut self.role {
            leader.transfer.take_if(|transfer| now >= transfer.deadline);
            if let Some(transfer) = &mut leader.transfer {
                transfer.sent = false;
            }
        }
    }

    pub(super) fn on_timeout_now(&mut self, now: Mono) {
        if self.can_campaign() {
            self.start_election(now, false, true);
        }
    }
}
