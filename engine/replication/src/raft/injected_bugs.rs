//! Well-known Raft bugs that tests inject to show that the checkers catch them.

use kvorum_base::mutant::Mutant;

/// The injected bug, if any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct RaftBugs(pub(super) Option<Mutant>);

impl RaftBugs {
    /// The leader appends no no-op entry, and commits entries of earlier terms by counting replicas.
    pub(super) fn commits_old_term_entries(self) -> bool {
        self.0 == Some(Mutant::CommitOldTerm)
    }

    /// The vote is left out of writes, so a restarted replica can vote twice in one term.
    pub(super) fn forgets_vote(self) -> bool {
        self.0 == Some(Mutant::ForgetVote)
    }

    /// The leader serves reads without confirming that it is still the leader.
    pub(super) fn reads_without_confirming_leadership(self) -> bool {
        self.0 == Some(Mutant::DeposedRead)
    }

    /// The lease assumes that clock drift works in the leader's favor.
    pub(super) fn misjudges_lease_drift(self) -> bool {
        self.0 == Some(Mutant::LeaseDrift)
    }

    /// The leader accepts any membership change at any time.
    pub(super) fn allows_unsafe_membership_change(self) -> bool {
        self.0 == Some(Mutant::UnsafeMembership)
    }

    /// A voter doesn't compare the candidate's log with its own.
    pub(super) fn votes_for_stale_log(self) -> bool {
        self.0 == Some(Mutant::VoteForStaleLog)
    }

    /// A follower acknowledges entries before they are on disk.
    pub(super) fn acks_append_before_durable(self) -> bool {
        self.0 == Some(Mutant::EarlyAppendAck)
    }

    /// A follower doesn't compare the term of the entry before an append.
    pub(super) fn skips_log_consistency_check(self) -> bool {
        self.0 == Some(Mutant::SkipLogCheck)
    }

    /// A new leader serves reads before it has committed an entry of its own term.
    pub(super) fn reads_before_first_commit(self) -> bool {
        self.0 == Some(Mutant::ReadBeforeCommit)
    }
}
