//! Membership changes, one voter at a time (chapter 4).
//!
//! If two configurations differ by one voter, every majority of one overlaps every majority of the other. The replicas
//! can therefore switch at different times without electing two leaders.

use kvorum_base::time::Mono;
use smallvec::SmallVec;

use super::leader::RaftPeer;
use super::{Raft, RaftRole};
use crate::{GroupConfig, LogEntry, Payload, Rejected, ReplicaId};

/// The last configuration that is known to be committed, and those that follow it in the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct ConfigHistory {
    committed: GroupConfig,
    /// The later configurations, each with the index of its entry.
    uncommitted: Vec<(u64, GroupConfig)>,
}

impl ConfigHistory {
    pub(super) fn new<'a>(
        committed: GroupConfig,
        later: impl IntoIterator<Item = &'a LogEntry>,
    ) -> Self {
        let mut history = Self {
            committed,
            uncommitted: Vec::new(),
        };
        for entry in later {
            if let Payload::Config(config) = &entry.payload {
                history.append(entry.position.index, config);
            }
        }
        history
    }

    /// Returns the configuration in effect. A replica uses a configuration as soon as it is in the log (§4.1).
    pub(super) fn latest(&self) -> &GroupConfig {
        let last = self.uncommitted.last();
        last.map_or(&self.committed, |(_, config)| config)
    }

    pub(super) fn is_committed(&self) -> bool {
        self.uncommitted.is_empty()
    }

    pub(super) fn append(&mut self, index: u64, config: &GroupConfig) {
        self.uncommitted.push((index, config.clone()));
    }

    pub(super) fn truncate(&mut self, index: u64) {
        self.uncommitted.retain(|&(at, _)| at <= index);
    }

    pub(super) fn commit(&mut self, index: u64) {
        while self.uncommitted.first().is_some_and(|&(at, _)| at <= index) {
            self.committed = self.uncommitted.remove(0).1;
        }
    }

    /// Returns whether `id` should campaign. A voter whose removal isn't committed still does, because its log may be
    /// the only one that can win an election (§4.2.2).
    pub(super) fn may_need_as_leader(&self, id: ReplicaId) -> bool {
        self.committed.voters.contains(&id)
            || self.uncommitted.iter().any(|(_, c)| c.voters.contains(&id))
    }

    /// Returns the highest value that a majority of the voters has reached.
    pub(super) fn highest_majority_value<T: Copy + Default + Ord>(
        &self,
        value: impl Fn(ReplicaId) -> T,
    ) -> T {
        let voters = self.latest().voters.iter();
        let mut values: SmallVec<[T; 7]> = voters.map(|&voter| value(voter)).collect();
        values.sort_unstable_by(|a, b| b.cmp(a));
        values.get(values.len() / 2).copied().unwrap_or_default()
    }
}

impl Raft {
    pub(super) fn propose_config(&mut self, now: Mono, new: GroupConfig) -> Result<(), Rejected> {
        let RaftRole::Leader(leader) = &mut self.role else {
            return Err(Rejected::NotLeader);
        };
        if !new.is_well_formed() || new.voters.is_empty() {
            return Err(Rejected::Invalid);
        }
        if !self.bugs.allows_unsafe_membership_change() {
            // An earlier leader may have started a membership change that this leader never saw, and the two new
            // configurations could differ by two voters. Committing an entry of this term first ensures that the
            // earlier change can never commit.
            let settled = self.configs.is_committed() && self.commit >= leader.term_start;
            if !settled || leader.transfer.is_some() {
                return Err(Rejected::Busy);
            }
            let old = &self.configs.latest().voters;
            let added = new.voters.iter().filter(|id| !old.contains(id)).count();
            let removed = old.iter().filter(|id| !new.voters.contains(id)).count();
            if added + removed > 1 || !new.voters.contains(&self.id) {
                return Err(Rejected::Invalid);
            }
        }

        let next = self.log.last().index + 1;
        leader
            .peers
            .retain(|peer| new.members().any(|id| id == peer.id));
        for id in new.members() {
            if id != self.id && leader.peer(id).is_none() {
                leader.peers.push(RaftPeer::new(id, next, now));
            }
        }
        self.append_new_entry(Payload::Config(Box::new(new)));
        // With one voter fewer, the acknowledgments so far may already be a majority.
        self.advance_commit(now);
        Ok(())
    }

    /// Steps down once this leader's removal is committed. A leader can't remove itself, but a replica can be elected
    /// while its removal is still uncommitted.
    pub(super) fn step_down_if_removed(&mut self, now: Mono) {
        if !self.configs.may_need_as_leader(self.id) {
            self.become_follower(now);
        }
    }
}
