//! The cluster topology: a versioned record of which nodes are members and own keys. Each version is called an epoch.
//!
//! ```text
//!   epoch 4  Stable    replicas from {n1 n2 n3}
//!   epoch 5  Moving    replicas from {n1 n2 n3}, pending {n1 n2 n3 n4}    writes need a quorum in both sets
//!   epoch 6  Stable    replicas from {n1 n2 n3 n4}                        or from {n1 n2 n3} if canceled
//! ```
//!
//! The members of each epoch decide the next epoch's topology exactly once, by consensus (see
//! [`crate::node::topology`]). Gossip plays no part in this: it reports liveness, not ownership.

mod encoding;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use super::members::MemberList;
use super::{Member, Placement};
use crate::base::limits::TOPOLOGY_PAST_MAX;
use crate::{Error, NodeId, Result};

/// A topology change requested by an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TopologyChange {
    /// Adds a node to the cluster.
    Join(Member),
    /// Decommissions a node, which streams its ranges to their new replicas and then leaves.
    Leave(NodeId),
    /// Removes a node that has failed permanently. Its ranges are copied from the remaining replicas. The node may also
    /// be one that is only [draining](Topology::draining), because it has left or its join was canceled.
    ///
    /// If the node is actually running behind a network partition, it keeps serving R=1 and W=1 requests on its own
    /// until it learns that it was removed.
    Remove(NodeId),
    /// Replaces a dead node (the first ID) with a new node (the second ID), which inherits its zone and weight.
    Replace(NodeId, NodeId),
    /// Changes the zone or weight of an existing member.
    Change(Member),
    /// Changes a table's replication factor. The fields are the table ID and the new N.
    Copies(u8, usize),
    /// Cancels the topology change in progress and keeps the previous members.
    Cancel,
}

/// A pending topology change: the configuration that takes effect once the ranges have been streamed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingRanges {
    /// The epoch in which this topology change started. It also serves as the ID of the change.
    pub since: u64,
    /// The members after the change.
    pub members: Vec<Member>,
    /// The replication factor overrides after the change, by table ID.
    pub copies: BTreeMap<u8, usize>,
    /// The members that are treated as down. The change does not wait for them or stream data from them, and those that
    /// remain members receive no new data.
    pub dead: Vec<NodeId>,
}

/// The cluster topology for one epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Topology {
    /// The version number of this topology. A new cluster starts at epoch 1.
    pub epoch: u64,
    /// The current members, sorted by node ID.
    pub members: Vec<Member>,
    /// The replication factor of each table whose N has been changed since it was created, by table ID.
    pub copies: BTreeMap<u8, usize>,
    /// For each member that lost its disk, the incarnation in which it was readmitted to the cluster.
    pub lives: BTreeMap<NodeId, u32>,
    /// The member list from before each completed topology change, oldest first. It is empty unless the placement
    /// depends on membership history, as it does in the leader-based modes.
    pub past: Vec<Vec<Member>>,
    /// The pending topology change, if ranges are currently moving.
    pub coming: Option<PendingRanges>,
    /// The nodes that may still hold writes they have not handed off to the current replicas. Tombstones cannot be
    /// purged without these nodes.
    ///
    /// They are either former members, or current members that a topology change skipped and that may hold the only
    /// copy of some writes.
    pub draining: Vec<NodeId>,
}

impl Topology {
    /// Returns the initial topology (epoch 1) of a new cluster.
    #[must_use]
    pub fn founding(members: &[Member]) -> Self {
        Self {
            epoch: 1,
            members: members.to_vec(),
            copies: BTreeMap::new(),
            lives: BTreeMap::new(),
            past: Vec::new(),
            coming: None,
            draining: Vec::new(),
        }
    }

    /// Returns `true` if messages from `node` should be accepted: it is a current member, a pending member or a
    /// draining node.
    #[must_use]
    pub fn accepts_messages_from(&self, node: NodeId) -> bool {
        self.is_current_or_pending_member(node) || self.draining.contains(&node)
    }

    /// Returns `true` if `node` is a current or pending member.
    #[must_use]
    pub fn is_current_or_pending_member(&self, node: NodeId) -> bool {
        self.current_and_joining_members()
            .any(|member| member.node == node)
    }

    /// Returns `true` if `node` is a current member.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        self.members.iter().any(|member| member.node == node)
    }

    /// Iterates over the current members, followed by the nodes that are joining.
    pub fn current_and_joining_members(&self) -> impl Iterator<Item = Member> + '_ {
        let pending = self.coming.iter().flat_map(|pending| &pending.members);
        let pending = pending.filter(|member| !self.has(member.node));
        self.members.iter().chain(pending).copied()
    }

    /// Returns the member lists that the cluster has had, as far as it keeps them. The last one is the current list.
    pub(crate) fn member_history(&self) -> Vec<Vec<Member>> {
        let mut history = self.past.clone();
        history.push(self.members.clone());
        history.dedup();
        history
    }

    fn with_next_epoch(&self) -> Self {
        Self {
            epoch: self.epoch + 1,
            ..self.clone()
        }
    }

    /// Returns the next topology, in which the pending change is complete and its members own their ranges, or `None`
    /// if no change is pending. Set `by_past` if the placement depends on membership history.
    #[must_use]
    pub fn committed(&self, by_past: bool) -> Option<Self> {
        let pending = self.coming.clone()?;
        let mut past = self.past.clone();
        if by_past {
            past.push(self.members.clone());
        }
        let stays = |node: NodeId| pending.members.iter().any(|member| member.node == node);
        let left = self.members.iter().map(|member| member.node);
        let left = left.filter(|node| !stays(*node) && !pending.dead.contains(node));
        let mut draining: Vec<NodeId> = self.draining.iter().copied().chain(left).collect();
        draining.retain(|node| match stays(*node) {
            // A former member that rejoins starts fresh, so it is no longer draining.
            true => self.has(*node),
            false => !pending.dead.contains(node),
        });
        draining.extend(pending.dead.iter().filter(|node| stays(**node)));
        draining.sort_unstable();
        draining.dedup();
        Some(Self {
            past,
            draining,
            members: pending.members,
            copies: pending.copies,
            coming: None,
            ..self.with_next_epoch()
        })
    }

    /// Returns the next topology, in which the pending change no longer waits for the unreachable members in `away`.
    /// They remain members. Returns `None` if no change is pending.
    #[must_use]
    pub fn without_waiting(&self, away: &[NodeId]) -> Option<Self> {
        let mut next = self.with_next_epoch();
        next.coming.as_mut()?.dead.extend(away);
        Some(next)
    }

    /// Returns the next topology, which records that `node` has handed off all of its writes, or `None` if `node` was
    /// not draining.
    #[must_use]
    pub fn drained(&self, node: NodeId) -> Option<Self> {
        let mut next = self.with_next_epoch();
        next.draining.retain(|other| *other != node);
        (next.draining.len() < self.draining.len()).then_some(next)
    }

    /// Returns the next topology, which readmits `node` in incarnation `incarnation` after it lost its disk.
    #[must_use]
    pub fn rejoined(&self, node: NodeId, incarnation: u32) -> Self {
        let mut next = self.with_next_epoch();
        next.lives.insert(node, incarnation);
        next
    }

    /// Returns the next topology, which starts (or cancels) the change that an operator requested.
    ///
    /// # Errors
    /// Returns [`Error::Conflict`] if another change is in progress or there is no change to cancel, and
    /// [`Error::InvalidArgument`] if the change is invalid.
    pub fn with_change(&self, change: &TopologyChange, copies_max: usize) -> Result<Self> {
        let mut next = self.with_next_epoch();
        if *change == TopologyChange::Cancel {
            if next.coming.take().is_none() {
                return Err(conflict_error(
                    "no move is in progress, so there is nothing to cancel",
                ));
            }
            return Ok(next);
        }
        if let Some(pending) = &self.coming {
            return Err(conflict_error(format!(
                "a move has been in progress since epoch {}: wait for it to finish, or cancel it",
                pending.since
            )));
        }
        if self.past.len() >= TOPOLOGY_PAST_MAX {
            return Err(Error::Overloaded {
                detail: format!(
                    "ranges have moved {TOPOLOGY_PAST_MAX} times, which is the most that this placement can track: \
                     use placement=ring"
                ),
            });
        }
        let mut pending = PendingRanges {
            since: next.epoch,
            members: self.members.clone(),
            copies: self.copies.clone(),
            dead: Vec::new(),
        };
        self.apply_change(change, &mut pending)?;
        MemberList::new(pending.members.clone())?;
        pending.members.sort_by_key(|member| member.node);
        if pending.members.len() < copies_max {
            return Err(Error::invalid(format!(
                "{} members cannot hold {copies_max} replicas of each key: add nodes first, or lower N",
                pending.members.len()
            )));
        }
        next.coming = Some(pending);
        Ok(next)
    }

    fn apply_change(&self, change: &TopologyChange, pending: &mut PendingRanges) -> Result<()> {
        match change {
            TopologyChange::Join(member) => pending.members.push(*member),
            TopologyChange::Remove(node)
                if self.accepts_messages_from(*node) && !self.has(*node) =>
            {
                pending.dead.push(*node)
            }
            TopologyChange::Leave(node) | TopologyChange::Replace(node, _)
                if self.accepts_messages_from(*node) && !self.has(*node) =>
            {
                return Err(Error::invalid(format!(
                    "{node} is not a member, but it has yet to hand off its data: keep it running, or remove it as a \
                     dead node if it has failed permanently"
                )));
            }
            TopologyChange::Leave(node) => self.remove_member(*node, pending)?,
            TopologyChange::Remove(node) => {
                self.remove_member(*node, pending)?;
                pending.dead.push(*node);
            }
            TopologyChange::Replace(old, new) => {
                let place = self.member(*old)?;
                self.remove_member(*old, pending)?;
                pending.members.push(Member {
                    node: *new,
                    ..place
                });
                pending.dead.push(*old);
            }
            TopologyChange::Change(member) => {
                if self.member(member.node)? == *member {
                    return Err(Error::invalid(format!(
                        "{} already has this zone and weight",
                        member.node
                    )));
                }
                self.remove_member(member.node, pending)?;
                pending.members.push(*member);
            }
            TopologyChange::Copies(table, copies) => {
                if *copies == 0 || *copies > self.members.len() {
                    return Err(Error::invalid(format!(
                        "the replication factor, {copies}, must be between 1 and the number of members, {}",
                        self.members.len()
                    )));
                }
                pending.copies.insert(*table, *copies);
            }
            TopologyChange::Cancel => {
                unreachable!("a cancellation must not create a pending topology")
            }
        }
        Ok(())
    }

    fn member(&self, node: NodeId) -> Result<Member> {
        let mut members = self.members.iter();
        let found = members.find(|member| member.node == node).copied();
        found.ok_or_else(|| Error::invalid(format!("{node} is not a member")))
    }

    fn remove_member(&self, node: NodeId, pending: &mut PendingRanges) -> Result<()> {
        self.member(node)?;
        pending.members.retain(|member| member.node != node);
        Ok(())
    }
}

fn conflict_error(detail: impl Into<String>) -> Error {
    Error::Conflict {
        detail: detail.into(),
    }
}

/// Derives a placement for `members` from `placement` by applying only the necessary joins and leaves, which moves as
/// little data as the strategy allows. Returns `None` if the members are unchanged.
///
/// # Errors
/// Returns the same errors as [`Placement::with`] and [`Placement::without`].
pub fn derive_placement(
    placement: &dyn Placement,
    members: &[Member],
) -> Result<Option<Box<dyn Placement>>> {
    let mut placed: Option<Box<dyn Placement>> = None;
    let now = |placed: &Option<Box<dyn Placement>>| {
        let placement = placed.as_deref().unwrap_or(placement);
        placement.members().to_vec()
    };
    for member in members {
        let known = now(&placed);
        if known.iter().all(|other| other.node != member.node) {
            let next = placed.as_deref().unwrap_or(placement).with(*member)?;
            placed = Some(next);
        }
    }
    for member in now(&placed) {
        let wanted = members.iter().find(|other| other.node == member.node);
        if wanted == Some(&member) {
            continue;
        }
        let next = placed
            .as_deref()
            .unwrap_or(placement)
            .without(member.node)?;
        placed = Some(match wanted {
            Some(changed) => next.with(*changed)?,
            None => next,
        });
    }
    Ok(placed)
}
