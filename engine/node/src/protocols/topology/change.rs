//! A node's role in a topology change: proposing it for an operator, streaming the ranges that the node gains, and
//! completing it.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::{ProposedDocument, TopologyProtocol};
use crate::base::id::RequestId;
use crate::base::limits::TOPOLOGY_PAST_MAX;
use crate::base::mutant::Mutant;
use crate::context::{Client, TopologyTimer};
use crate::messages::TopologyMessage;
use crate::ring::{Topology, TopologyChange};
use crate::types::{Answer, LeaderSettings, TopologyView, log_key};
use crate::{Error, NodeId, Result};

/// The interval between checks on the progress of a topology change.
pub(super) const TICK: Duration = Duration::from_millis(200);

/// The number of ticks that each member waits, per member with a lower id, before it proposes to complete a topology
/// change.
const TICKS_A_MEMBER: u32 = 3;

impl TopologyProtocol<'_> {
    pub(crate) fn on_timer(&mut self, timer: TopologyTimer) {
        match timer {
            TopologyTimer::Move => self.on_tick(),
            TopologyTimer::Rejoin => self.request_rejoin(),
        }
    }

    /// Validates an operator's topology change and proposes it to the members.
    pub(crate) fn start_topology_change(
        &mut self,
        id: RequestId,
        reshape: &TopologyChange,
        timeout: Duration,
    ) -> Result<()> {
        if self.cx.awaiting_readmission || self.cx.rebuilding {
            return Err(Error::Unavailable {
                detail: format!(
                    "{} lost its disk and has not been rebuilt yet: use another node",
                    self.cx.id
                ),
            });
        }
        if self.state.proposal.is_some() {
            return Err(Error::Conflict {
                detail: format!("{} is proposing another change; wait for it", self.cx.id),
            });
        }
        let copies = (0..self.cx.tables.len()).filter_map(|id| {
            let table = self.cx.tables.get(id as u8)?;
            Some(self.cx.view.copies(&[id as u8], table.replication))
        });
        let copies = copies.max().unwrap_or(1);
        let topology = &self.cx.view.topology;
        let mut document = topology.with_change(reshape, copies)?;
        if self.cx.tables.leaders().mode.has_leaders() {
            // A node whose join is canceled may already be a voter, or even hold a partition's only replica. It has to
            // stay until the groups have removed it.
            let mut dropped: Vec<NodeId> = topology
                .current_and_joining_members()
                .map(|it| it.node)
                .collect();
            dropped.retain(|node| !document.accepts_messages_from(*node));
            document.draining.extend(dropped);
            document.draining.sort_unstable();
        }
        check_enough_replicas_for_writes(self.cx.tables.leaders(), &document)?;
        // Check that the new members form a valid placement before proposing, instead of having every node reject the
        // decided document.
        self.cx.view.for_topology(document.clone())?;
        self.propose_document(Some(id), document, timeout);
        Ok(())
    }

    /// Proposes the topology document for the next epoch. `id` is the operator's request, or `None` if the node
    /// proposes the document on its own.
    pub(super) fn propose_document(
        &mut self,
        id: Option<RequestId>,
        document: Topology,
        timeout: Duration,
    ) {
        let request = id.unwrap_or(RequestId(u64::MAX - document.epoch));
        let key = log_key(document.epoch);
        self.state.proposal = Some(ProposedDocument {
            document: document.clone(),
            request,
        });
        let document = document.encode();
        self.host
            .propose_document(self.cx, request, key, document, timeout);
    }

    /// Handles the outcome of this node's topology proposal. Adopts the chosen document, which may be another node's,
    /// or reports the error to the operator.
    pub(crate) fn on_proposal_decided(&mut self, request: RequestId, found: Result<Answer>) {
        let proposal = &mut self.state.proposal;
        let ours = proposal.take_if(|proposal| proposal.request == request);
        let chosen = match &found {
            Ok(answer) => answer.values.first().map(|bytes| Topology::decode(bytes)),
            Err(_) => None,
        };
        let Some(proposal) = ours else { return };
        let result = match chosen {
            Some(Ok(document)) => {
                // Keep the proposal, so that the operator gets a response once this node has entered the new epoch.
                self.state.proposal = Some(proposal);
                return self.adopt_document(document);
            }
            Some(Err(error)) => Err(error),
            None => found,
        };
        self.reply_to_topology_change(request, result);
    }

    fn reply_to_topology_change(&mut self, request: RequestId, result: Result<Answer>) {
        // Ids in the upper half of the range belong to internal proposals, which have no client to respond to.
        if request.0 < u64::MAX / 2 {
            self.cx.reply_to_client(Client::Here, request, result);
        }
    }

    /// Handles a failure to persist a topology document. Fails this node's proposal for that epoch, and allows the
    /// document to be adopted when a peer sends it again.
    pub(crate) fn on_adopt_failed(&mut self, error: Error) {
        let epoch = self.state.adopting.take();
        let decided = |proposal: &mut ProposedDocument| Some(proposal.document.epoch) == epoch;
        if let Some(proposal) = self.state.proposal.take_if(decided) {
            self.host.cancel_proposal(self.cx, proposal.request);
            self.reply_to_topology_change(proposal.request, Err(error));
        }
    }

    /// Resolves this node's pending topology proposal once the node has entered that epoch or a later one, and responds
    /// to the operator.
    pub(super) fn resolve_proposal(&mut self) {
        let epoch = self.cx.epoch();
        let over = |proposal: &mut ProposedDocument| proposal.document.epoch <= epoch;
        let Some(proposal) = self.state.proposal.take_if(over) else {
            return;
        };
        let same = *self.cx.view.topology == proposal.document;
        self.host.cancel_proposal(self.cx, proposal.request);
        let result = match (same, proposal.document.epoch == epoch) {
            (true, _) => Ok(Answer {
                version: epoch,
                ..Answer::default()
            }),
            (false, true) => Err(Error::Conflict {
                detail: format!(
                    "a different change was agreed on for epoch {epoch}: check it, then try again"
                ),
            }),
            // This node skipped the proposal's epoch, so it can't tell whether the proposal was chosen.
            (false, false) => Err(Error::Ambiguous {
                detail: format!(
                    "the cluster is already in epoch {epoch}; check whether it includes the change"
                ),
            }),
        };
        self.reply_to_topology_change(proposal.request, result);
    }

    /// Returns whether this node may gain ranges in the current topology change, which is true for every member of the
    /// new topology.
    fn may_gain_ranges(&self) -> bool {
        let Some(pending) = &self.cx.view.topology.coming else {
            return false;
        };
        // An existing member can gain ranges too, when another member leaves or weights change.
        pending
            .members
            .iter()
            .any(|member| member.node == self.cx.id)
    }

    /// Advances this node's role in the current topology change, if any: starts streaming the ranges that it gains, or
    /// reports that it has them.
    pub(crate) fn advance_topology_change(&mut self) {
        let topology = Arc::clone(&self.cx.view.topology);
        self.announce_if_drained();
        let Some(pending) = &topology.coming else {
            return self.host.cancel_range_streaming();
        };
        self.schedule_range_movement_tick();
        let waits = self.cx.rebuilding || self.cx.awaiting_readmission || self.cx.cleanup_pending;
        if !self.may_gain_ranges() || waits {
            return;
        }
        if self.state.moved_here == pending.since {
            return self.announce_ranges_moved(pending.since);
        }
        if self.host.is_receiving_ranges(pending.since) {
            return self.host.skip_down_peers(self.cx, &pending.dead);
        }
        let progress = self.state.progress.clone();
        let sources = topology.members.iter().map(|member| member.node);
        let sources = sources.filter(|node| *node != self.cx.id && !pending.dead.contains(node));
        let left = sources.filter_map(|node| match progress.get(&node) {
            Some((since, place)) if *since == pending.since => {
                place.clone().map(|place| (node, Some(place)))
            }
            _ => Some((node, None)),
        });
        let left: BTreeMap<_, _> = left.collect();
        self.host
            .start_receiving_ranges(self.cx, pending.since, left);
    }

    /// Records that all ranges gained in the topology change that began in epoch `since` are durable, and tells the
    /// other members.
    pub(crate) fn on_gained_ranges_durable(&mut self, since: u64) {
        self.state.moved_here = since;
        let of_now = self.cx.view.topology.coming.as_ref();
        if of_now.is_some_and(|pending| pending.since == since) {
            self.announce_ranges_moved(since);
        }
    }

    fn announce_ranges_moved(&mut self, since: u64) {
        self.cx.send_to_others(TopologyMessage::Moved(since));
        self.on_peer_ranges_moved(self.cx.id, since);
    }

    pub(super) fn on_peer_ranges_moved(&mut self, from: NodeId, since: u64) {
        let pending = self.cx.view.topology.coming.as_ref();
        if pending.is_none_or(|pending| pending.since != since) {
            return;
        }
        self.state.moved.insert(from);
        self.propose_completing_change();
    }

    /// Returns whether every member of the new topology has received its ranges, apart from members that are marked as
    /// dead.
    fn all_ranges_have_moved(&self) -> bool {
        let pending = self.cx.view.topology.coming.as_ref();
        pending.is_some_and(|pending| {
            let mut members = pending.members.iter().map(|member| member.node);
            members.all(|node| self.state.moved.contains(&node) || pending.dead.contains(&node))
        }) && self.host.partitions_have_moved(self.cx)
    }

    /// Proposes to complete the topology change once all ranges have moved. The member with the lowest id proposes
    /// immediately, and the others follow in turn if it doesn't.
    fn propose_completing_change(&mut self) {
        let busy =
            self.state.proposal.is_some() || self.cx.rebuilding || self.cx.awaiting_readmission;
        if busy || !self.all_ranges_have_moved() || !self.cx.view.topology.has(self.cx.id) {
            return;
        }
        let members = self.cx.view.topology.members.iter();
        let before_me = members.filter(|member| member.node < self.cx.id).count() as u32;
        if self.state.ticks < before_me * TICKS_A_MEMBER {
            return;
        }
        let TopologyView {
            topology, owners, ..
        } = &self.cx.view;
        let has_leaders = self.cx.tables.leaders().mode.has_leaders();
        if let Some(mut document) = topology.committed(has_leaders || owners.goes_by_past()) {
            // A full history would block all further changes. Leaders can move replicas at any time, so they start over
            // from the assignment of a new cluster.
            if has_leaders && document.past.len() >= TOPOLOGY_PAST_MAX {
                document.past.clear();
            }
            self.propose_document(None, document, 10 * TICK);
        }
    }

    /// If this node is draining, announces `Drained` once it has handed off all data that it holds for other nodes. A
    /// node drains after it leaves the cluster or misses a topology change.
    fn announce_if_drained(&mut self) {
        if !self.cx.view.topology.draining.contains(&self.cx.id) {
            return;
        }
        self.schedule_range_movement_tick();
        // A node that left gets no new requests, so it waits for its in-flight writes. A draining member keeps serving
        // clients and may never be idle.
        let idle = !self.host.has_writes();
        if !self.host.has_data_to_hand_off(self.cx)
            && !self.cx.cleanup_pending
            && (idle || self.cx.is_handing_off())
        {
            self.cx.send_to_others(TopologyMessage::Drained);
        }
    }

    /// Handles a `Drained` message. The first live member proposes a topology that no longer lists `from` as draining.
    pub(super) fn on_drained(&mut self, from: NodeId) {
        let busy =
            self.state.proposal.is_some() || self.cx.rebuilding || self.cx.awaiting_readmission;
        let first = |node: &NodeId| *node == self.cx.id || !self.cx.is_peer_dead(*node);
        let mut members = self
            .cx
            .view
            .topology
            .members
            .iter()
            .map(|member| member.node);
        if busy || members.find(first) != Some(self.cx.id) {
            return;
        }
        if let Some(document) = self.cx.view.topology.drained(from) {
            self.propose_document(None, document, 10 * TICK);
        }
    }

    pub(super) fn schedule_range_movement_tick(&mut self) {
        if self.state.timer.is_none() {
            let at = self.cx.now.mono.after(TICK);
            self.state.timer = Some(self.cx.set_timer(at, TopologyTimer::Move));
        }
    }

    /// Runs the periodic check on a topology change, repeating any step whose messages may have been lost.
    fn on_tick(&mut self) {
        self.state.timer = None;
        self.state.ticks = self.state.ticks.saturating_add(1);
        if self.cx.cleanup_pending {
            self.start_unowned_key_cleanup();
        }
        self.announce_if_drained();
        if self.cx.view.topology.coming.is_none() {
            return;
        }
        self.advance_topology_change();
        self.propose_skipping_down_members();
        self.propose_completing_change();
        if self.cx.settings.has(Mutant::SkipEpoch) {
            return;
        }
        // Resend the document, so that members that receive no other traffic still learn of the new epoch.
        self.broadcast_document(&[]);
    }
}

/// Rejects a replication factor that leaves a primary fewer replicas than its writes need.
fn check_enough_replicas_for_writes(settings: &LeaderSettings, document: &Topology) -> Result<()> {
    let needed = settings.wait.max(settings.min_replicas);
    match document
        .coming
        .as_ref()
        .and_then(|pending| pending.copies.get(&0))
    {
        Some(copies) if *copies <= needed => Err(Error::invalid(format!(
            "the wait and minreplicas settings need {needed} replicas besides the primary, so the replication factor must \
             be at least {}",
            needed + 1
        ))),
        _ => Ok(()),
    }
}
