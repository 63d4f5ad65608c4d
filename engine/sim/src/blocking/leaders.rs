//! The operations of the leader-based modes: finding a key's leader, moving leadership and splitting a partition.

use bytes::Bytes;

use super::cluster::Cluster;
use super::leader_checks::{LostWrite, PartitionChecks};
use super::partition_report::PartitionReport;
use super::planned;
use super::requests::RequestParameters;
use crate::base::text::{format_on_one_line, format_script_word};
use crate::base::time::Pretty;
use crate::causal::Context;
use crate::check::Verdict;
use crate::crdt::Change;
use crate::node::{
    AdminCommand, Edit, Level, PartitionCommand, ReplicationMode, RequestKind, full_key,
};
use crate::sim::{GroupDetail, GroupFacts};
use crate::{Error, NodeId, Result};

/// How long a call waits for an election, a transfer or a split, in election timeouts.
const WAIT_ELECTIONS: u32 = 10;
/// The maximum number of characters of a key in an error message.
const KEY_CHARS_MAX: usize = 40;

impl Cluster {
    /// Returns the cluster's replication mode.
    #[must_use]
    pub fn mode(&self) -> ReplicationMode {
        self.config.leaders.mode
    }

    /// Returns the leader of the partition that holds `key`. If several running nodes believe that they lead it, this
    /// is the one with the highest term. If none does, this advances virtual time until one is elected.
    ///
    /// ```
    /// use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
    /// use kvorum::node::{LeaderSettings, ReplicationMode};
    ///
    /// let leaders = LeaderSettings::of(ReplicationMode::Raft);
    /// let mut cluster = Cluster::simulated(ClusterConfig { leaders, ..ClusterConfig::default() })?;
    /// cluster.put(b"cart", b"milk", &PutOptions::default())?;
    /// let old = cluster.leader(b"cart")?;
    /// cluster.kill(old)?;
    /// assert_ne!(cluster.leader(b"cart")?, old);
    /// assert_eq!(cluster.get(b"cart", &GetOptions::default())?.values, [b"milk".as_slice()]);
    /// # Ok::<(), kvorum::Error>(())
    /// ```
    ///
    /// # Errors
    /// Returns [`Error::Unavailable`] if there is still no leader after 10 election timeouts, and
    /// [`Error::InvalidArgument`] in leaderless mode.
    pub fn leader(&mut self, key: &[u8]) -> Result<NodeId> {
        self.world
            .require_leader_based_mode("finding a key's leader")?;
        let from = self.now();
        let elected = self.run_until_some(|cluster| Ok(cluster.current_leader(key)));
        if self.now() > from {
            self.journal.record_run(self.now().since(from));
        }
        elected?.ok_or_else(|| Error::Unavailable {
            detail: format!(
                "the partition of {} has elected no leader {}; restart its replicas or heal the network",
                format_on_one_line(key, KEY_CHARS_MAX),
                self.describe_wait_limit(),
            ),
        })
    }

    /// Returns the lowest-numbered running replica of `key` that isn't its [leader](Cluster::leader).
    ///
    /// # Errors
    /// Same as [`Cluster::leader`]. Also returns [`Error::Unavailable`] if only the leader is running.
    pub fn follower(&mut self, key: &[u8]) -> Result<NodeId> {
        self.world
            .require_leader_based_mode("finding a key's follower")?;
        let leader = self.leader(key)?;
        let group = self.running_group_for_key(key);
        let members = group.members().map(|member| member.node);
        let followers = members.filter(|node| *node != leader && self.is_up(*node));
        followers.min().ok_or_else(|| Error::Unavailable {
            detail: format!(
                "{} has no running follower; its only running replica is the leader, {leader}",
                format_on_one_line(key, KEY_CHARS_MAX)
            ),
        })
    }

    /// Returns a report on each partition, ordered by hash range. This call doesn't advance virtual time, so it doesn't
    /// wait for a partition to elect a leader.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] in leaderless mode.
    pub fn partitions(&self) -> Result<Vec<PartitionReport>> {
        self.world
            .require_leader_based_mode("listing the partitions")?;
        let groups = self.world.partition_groups(GroupDetail::Logs);
        let report = |group| PartitionReport::from_facts(group, self.mode());
        Ok(groups.iter().map(report).collect())
    }

    /// Returns a report on the partition that holds `key`. A key maps to the same partition in every table. This call
    /// doesn't advance virtual time.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] in leaderless mode.
    pub fn partition_of(&self, key: &[u8]) -> Result<PartitionReport> {
        self.world
            .require_leader_based_mode("finding a key's partition")?;
        let group = self
            .world
            .group_for_key(&full_key(0, key), GroupDetail::Logs);
        Ok(PartitionReport::from_facts(&group, self.mode()))
    }

    /// Splits the partition that holds `key` in half, and advances virtual time until both halves have leaders. Returns
    /// the name of the new partition, which covers the upper half of the hash range.
    ///
    /// # Errors
    /// - [`Error::InvalidArgument`] unless the mode is Raft, or if the partition is already as small as it can be.
    /// - [`Error::Unavailable`] if the partition has no leader. Nothing has changed.
    /// - [`Error::Ambiguous`] if the split hasn't finished after 10 election timeouts. It may still finish.
    pub fn split(&mut self, key: &[u8]) -> Result<String> {
        if self.mode() != ReplicationMode::Raft {
            return Err(Error::invalid(format!(
                "split needs mode=raft, and this cluster has mode={}",
                self.mode()
            )));
        }
        let line = || format!("split {}", format_script_word(key));
        self.record_as_command(line, |cluster| cluster.split_and_wait(key))
    }

    fn split_and_wait(&mut self, key: &[u8]) -> Result<String> {
        self.leader(key)?;
        let range = self.running_group_for_key(key).range;
        let (lower, upper) = range.halves().ok_or_else(|| {
            Error::invalid(format!(
                "{} can't be split again: its hash range is as small as it can be",
                range.id
            ))
        })?;
        let split = self.repeat_command_until(key, PartitionCommand::Split(range), |cluster| {
            let groups = cluster.world.partition_groups(GroupDetail::Running);
            [lower, upper].iter().all(|half| {
                let group = groups.iter().find(|group| group.range.id == half.id);
                let leader = group.and_then(GroupFacts::leader);
                leader.is_some_and(|leader| leader.range.depth >= half.depth)
            })
        })?;
        match split {
            true => Ok(upper.id.to_string()),
            false => Err(self.unfinished_error(&format!("the split of {}", range.id))),
        }
    }

    /// Hands leadership of the partition that holds `key` to the replica on `to`, and advances virtual time until that
    /// replica leads. A Raft leader hands leadership back to the partition's preferred leader after 10 seconds.
    ///
    /// # Errors
    /// - [`Error::InvalidArgument`] in leaderless mode, or if `to` has no voting replica of the partition.
    /// - [`Error::Unavailable`] if `to` is down or the partition has no leader. Nothing has changed.
    /// - [`Error::Ambiguous`] if `to` doesn't lead after 10 election timeouts. It may still take over.
    pub fn transfer(&mut self, key: &[u8], to: NodeId) -> Result<()> {
        self.world.require_leader_based_mode("transfer")?;
        self.pick_coordinator(Some(to))?;
        let line = || format!("transfer {} to {to}", format_script_word(key));
        self.record_as_command(line, |cluster| cluster.transfer_and_wait(key, to))
    }

    fn transfer_and_wait(&mut self, key: &[u8], to: NodeId) -> Result<()> {
        self.leader(key)?;
        let group = self.running_group_for_key(key);
        let id = group.range.id;
        if group.voters().iter().all(|voter| voter.node != to) {
            let voters: Vec<String> = group.voters().iter().map(ToString::to_string).collect();
            return Err(Error::invalid(format!(
                "{to} has no voting replica of {id}; choose one of {}",
                voters.join(", ")
            )));
        }
        if !self.is_up(to) {
            return Err(Error::Unavailable {
                detail: format!("{to} is down; restart it first"),
            });
        }
        let leads = |cluster: &Self| cluster.current_leader(key) == Some(to);
        match self.repeat_command_until(key, PartitionCommand::Transfer(id, to), leads)? {
            true => Ok(()),
            false => Err(self.unfinished_error(&format!("the transfer of {id} to {to}"))),
        }
    }

    /// Like [`Cluster::record_as_line`], but if the call fails, the recorded script line expects that error, so that the
    /// replay script still passes.
    fn record_as_command<T>(
        &mut self,
        line: impl FnOnce() -> String,
        work: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.journal.begin_unrecorded();
        let done = work(self);
        self.journal.end_line();
        self.journal.record_line(|| match &done {
            Err(
                error @ (Error::InvalidArgument { .. }
                | Error::Unavailable { .. }
                | Error::Ambiguous { .. }),
            ) => format!("{} -> error {}", line(), error.code().name()),
            _ => line(),
        });
        done
    }

    /// Sends `command` to the leader of `key` until `done` holds. The command is repeated once per heartbeat, because a
    /// busy leader ignores it. Returns whether `done` held before the timeout.
    fn repeat_command_until(
        &mut self,
        key: &[u8],
        command: PartitionCommand,
        done: impl Fn(&Self) -> bool,
    ) -> Result<bool> {
        let mut due = self.now();
        let finished = self.run_until_some(|cluster| {
            if done(cluster) {
                return Ok(Some(()));
            }
            if cluster.now() >= due
                && let Some(leader) = cluster.current_leader(key)
                && !cluster.world.is_paused(leader)
            {
                due = cluster.now().after(cluster.config.leaders.heartbeat);
                let command = AdminCommand::Partition(command);
                cluster.world.command(leader, command)?;
            }
            Ok(None)
        })?;
        Ok(finished.is_some())
    }

    /// Advances virtual time until `poll` returns a value, for at most [`WAIT_ELECTIONS`] election timeouts.
    fn run_until_some<T>(
        &mut self,
        mut poll: impl FnMut(&mut Self) -> Result<Option<T>>,
    ) -> Result<Option<T>> {
        let election = self.config.leaders.election;
        let until = self.now().after(election * WAIT_ELECTIONS);
        loop {
            let found = poll(self)?;
            if found.is_some() || self.now() >= until {
                return Ok(found);
            }
            planned::run_until(self, self.world.next_poll_time())?;
            self.record_finished_requests();
        }
    }

    /// Runs a new cluster until every node knows every leader. A network that allows no election is not an error.
    pub(super) fn await_first_leaders(&mut self) -> Result<()> {
        if self.mode().has_leaders() {
            self.run_until_some(|cluster| Ok(cluster.world.are_all_leaders_known().then_some(())))?;
        }
        Ok(())
    }

    fn describe_wait_limit(&self) -> String {
        let wait = self.config.leaders.election * WAIT_ELECTIONS;
        format!("within {}", Pretty(wait))
    }

    fn unfinished_error(&self, what: &str) -> Error {
        Error::Ambiguous {
            detail: format!(
                "{what} did not finish {}, but it still may; check that the replicas are up and connected",
                self.describe_wait_limit()
            ),
        }
    }

    fn running_group_for_key(&self, key: &[u8]) -> GroupFacts {
        self.world
            .group_for_key(&full_key(0, key), GroupDetail::Running)
    }

    fn current_leader(&self, key: &[u8]) -> Option<NodeId> {
        Some(self.running_group_for_key(key).leader()?.id.node)
    }

    /// Returns the nodes that have a replica of a table-prefixed key, with the leader first.
    pub(super) fn partition_members(&self, full: &[u8]) -> Vec<NodeId> {
        let mut group = self.world.group_for_key(full, GroupDetail::Running);
        if group.leader().is_none() {
            group = self.world.group_for_key(full, GroupDetail::Logs);
        }
        let leader = group.leader().map(|leader| leader.id.node);
        let mut nodes: Vec<NodeId> = group.members().map(|member| member.node).collect();
        nodes.sort_by_key(|node| Some(*node) != leader);
        nodes
    }

    /// Validates a request for a leader-based mode and puts it in one canonical form, so that equivalent calls from
    /// different languages give the same trace hash.
    pub(super) fn normalize_leader_request(
        &self,
        kind: RequestKind,
        terms: &RequestParameters<'_>,
    ) -> Result<RequestKind> {
        if !terms.to.is_empty() && (kind.writes() || terms.level == Level::Serial) {
            return Err(Error::invalid(format!(
                "with mode={}, to= only chooses the replica for a read with read=one and no session; every other \
                 request goes through the leader",
                self.mode()
            )));
        }
        let put = |value: Bytes| RequestKind::Put {
            value,
            context: Context::default(),
        };
        let add = |by| RequestKind::Cas {
            conditions: Vec::new(),
            edit: Edit::Add(by),
        };
        Ok(match kind {
            RequestKind::Put { value, .. } => put(value),
            RequestKind::Delete { .. } => RequestKind::Delete { context: None },
            RequestKind::Update(Change::Add(by)) => add(by),
            RequestKind::Update(_) | RequestKind::Remove { .. } => {
                return Err(Error::invalid(format!(
                    "sets, maps and other CRDTs need mode=leaderless; with mode={}, use put, delete, incr or a \
                     conditional write",
                    self.mode()
                )));
            }
            RequestKind::Cas { conditions, edit } if conditions.is_empty() => match edit {
                Edit::Put(value) => put(value),
                Edit::Delete => RequestKind::Delete { context: None },
                Edit::Add(by) => add(by),
            },
            other => other,
        })
    }

    /// Returns the first violation of Raft's safety properties, which the simulator checks after every step: election
    /// safety, one vote per term, leader append-only, log matching, leader completeness, state machine safety, the commit
    /// rule, overlapping majorities and lease safety. In the other modes, the result is unknown.
    ///
    /// # Errors
    /// Returns a violation that names the property, the partition, the nodes and the time. If a disk lied about fsync or a
    /// clock drifted too far for leases, it names that cause too.
    pub fn raft_safety(&self) -> Verdict {
        match self.mode() {
            ReplicationMode::Raft => self.world.raft_safety(),
            mode => Err(crate::check::Violation::nothing_to_check(&format!(
                "the cluster has mode={mode}, not mode=raft"
            ))),
        }
    }

    pub(super) fn skipped_by_raft_safety(&self) -> Vec<String> {
        match self.mode() {
            ReplicationMode::Raft => Vec::new(),
            mode => vec![format!(
                "Raft's safety properties, because the cluster has mode={mode}"
            )],
        }
    }

    /// Like [`Cluster::check_linearizable`], but allows the eventually consistent reads of a leader-based cluster to be
    /// stale. Each must still return a value that the key really had.
    ///
    /// # Errors
    /// Same as [`Cluster::check_linearizable`].
    pub fn check_linearizable_with_stale_reads(&self) -> Verdict {
        super::evidence::RunEvidence(self).check_blob_reads(None)?;
        crate::check::linearizable(&self.history.with_stale_reads_allowed())
    }

    /// Lists the acknowledged writes that a leader-based cluster has lost, oldest first. In primary mode, these are the
    /// writes that a failover discarded, even if their keys were written again later.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) in leaderless mode, and
    /// [`Corruption`](crate::Error::Corruption) if a disk can't be read.
    pub fn lost_writes(&self) -> Result<Vec<LostWrite>> {
        self.world
            .require_leader_based_mode("listing the lost writes")?;
        PartitionChecks(self).lost_writes()
    }
}
