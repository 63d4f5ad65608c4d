//! The rule for disk health: a node whose disk has stalled doesn't lead, provided that the other voters have a healthy
//! majority without it. Such a node is *sidelined*. It still votes, and stores entries as fast as it can.
//!
//! The driver measures the disk, and every node applies the rule to what the nodes report:
//!
//! - A sidelined replica hands over its leadership. It sends no periodic heartbeats and starts no election.
//! - Its peers ignore its busy notices, so they elect a leader even if the disk blocks its event loop.
//! - No leader hands a shard to it.
//!
//! The rule only withholds messages and starts ordinary leadership transfers, so a wrong report can't make Raft unsafe.

use kvorum_base::NodeId;

use super::notice::Notice;
use super::{HostMessage, ShardHost};

/// What is wrong with a node's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskTrouble {
    /// The node can keep leading, but it doesn't count as healthy. If all disks stall together, they all reach this
    /// level before the first one reaches the next, so the leader stays.
    Slow,
    /// An operation has failed, or has taken so long that another node should lead.
    Stalled,
}

/// Returns the message that reports trouble to a peer. During a long turn, the driver sends it before each
/// [`ShardHost::busy_notice`].
#[must_use]
pub fn disk_notice(trouble: DiskTrouble) -> HostMessage {
    Notice::Disk(trouble).to_message()
}

impl ShardHost {
    /// Sets the state of this node's disk. The driver calls this at least once per heartbeat interval.
    pub fn set_disk_trouble(&mut self, trouble: Option<DiskTrouble>) {
        let (here, now) = (self.options.id.node, self.now());
        match trouble {
            Some(trouble) => self.members.troubled_disks.insert(here, (trouble, now)),
            None => self.members.troubled_disks.remove(&here),
        };
    }

    /// Returns the nodes that currently report trouble, including this one.
    pub fn troubled_disks(&self) -> impl Iterator<Item = (NodeId, DiskTrouble)> {
        self.members
            .troubled_disks
            .iter()
            .map(|(node, (trouble, _))| (*node, *trouble))
    }

    /// Repeats this node's report, and forgets those that their nodes no longer repeat.
    pub(super) fn tick_disk_health(&mut self) {
        let (now, election) = (self.now(), self.options.election);
        let disks = &mut self.members.troubled_disks;
        disks.retain(|_, (_, reported_at)| now.since(*reported_at) < election);
        if let Some(&(trouble, _)) = disks.get(&self.options.id.node) {
            self.broadcast(|| disk_notice(trouble));
        }
    }

    pub(super) fn is_sidelined(&self, node: NodeId) -> bool {
        self.replicas.iter().all(|replica| {
            self.members
                .is_sidelined(node, self.options.id, &replica.members().voters)
        })
    }
}
