//! Reads from fallback nodes, which return the writes that they hold as hints (Dynamo 2007, section 4.6).
//!
//! A fallback node usually has none of a key's history, so its reply is worth less than a replica's. A read therefore asks
//! only as many as it needs to complete its quorum, and only in place of replicas that are down or long overdue.

use crate::NodeId;
use crate::Result;
use crate::base::id::Nodes;
use crate::base::time::Mono;
use crate::causal::Cell;
use crate::context::{NodeContext, ReadStep, ReadTimer};
use crate::messages::ReadPart;
use crate::protocols::leaderless::hints::is_hint_expired;
use crate::replica::{StoreResult, read_hints_of_key};
use crate::types::{FORWARD_TIMEOUT, Promise, Request, RequestKind};

use super::pending::PendingRead;

/// A read gives its replicas this fraction of its timeout. The rest is for finding fallback nodes and, after the read
/// that precedes a removal, for the write.
const REPLICA_TIMEOUT_DIVISOR: u32 = 3;

/// The state of a read that may use fallback nodes.
#[derive(Debug)]
pub(super) struct FallbackReads {
    /// When the read stops waiting for silent replicas.
    replicas_due: Mono,
    asked: Vec<AskedFallback>,
}

#[derive(Clone, Copy, Debug)]
struct AskedFallback {
    node: NodeId,
    /// The replica whose place the node takes.
    target: NodeId,
    due: Mono,
}

impl FallbackReads {
    /// Returns `None` if `request` must use only replicas. The read that precedes a removal is part of a sloppy write, so
    /// it uses fallback nodes even if other reads don't.
    pub(super) fn for_request(cx: &NodeContext, request: &Request) -> Option<Self> {
        let is_sloppy = cx.settings.uses_fallback_nodes()
            && request.pinned.is_empty()
            && (cx.settings.sloppy_reads || cx.needs_pre_read(request));
        is_sloppy.then(|| Self {
            replicas_due: cx.now.mono.after(request.timeout / REPLICA_TIMEOUT_DIVISOR),
            asked: Vec::new(),
        })
    }

    /// Forgets the nodes that were asked, because the topology has changed.
    pub(super) fn restart(&mut self) {
        self.asked.clear();
    }
}

impl PendingRead {
    fn asked_fallbacks(&self) -> &[AskedFallback] {
        self.fallbacks.as_ref().map_or(&[], |it| &it.asked)
    }

    pub(super) fn is_fallback_node(&self, node: NodeId) -> bool {
        self.asked_fallbacks().iter().any(|it| it.node == node)
    }

    /// Returns the fallback nodes that have replied, or none if the replicas have met the quorum without them.
    pub(super) fn counted_fallback_nodes(&self, cx: &NodeContext) -> Nodes {
        let asked = self.asked_fallbacks().iter().map(|it| it.node);
        let mut nodes: Nodes = asked.filter(|node| self.has_replied(*node)).collect();
        let zone_of = |node| cx.zone_of(node);
        if !nodes.is_empty() && (self.quorums).is_met(self.replicas_with_known_data(), &[], zone_of)
        {
            nodes.clear();
        }
        nodes
    }

    /// Returns whether the read precedes a removal, and has waited long enough to settle for a single reply. A set's
    /// element or a map's field waits no longer than a write does.
    pub(super) fn should_settle_for_one_reply(&self, cx: &NodeContext) -> bool {
        let is_overdue = |it: &FallbackReads| cx.now.mono >= it.replicas_due;
        cx.needs_pre_read(&self.request)
            && self.promise == Promise::Strict
            && (self.removes_part() || self.fallbacks.as_ref().is_some_and(is_overdue))
    }

    fn removes_part(&self) -> bool {
        matches!(self.request.kind, RequestKind::Update(_))
    }

    /// Asks fallback nodes in place of the missing replicas and of silent fallback nodes, and sets the timer for the next
    /// attempt.
    pub(super) fn contact_fallback_nodes(&mut self, cx: &mut NodeContext) {
        let Some(mut replicas_due) = self.fallbacks.as_ref().map(|it| it.replicas_due) else {
            return;
        };
        let now = cx.now.mono;
        if now >= replicas_due {
            // A read that doesn't hedge hasn't asked all of its replicas yet.
            while let Some(&replica) = self.owners.get(self.asked) {
                if !cx.is_peer_dead(replica) {
                    replicas_due = replicas_due.max(now.after(cx.silence_timeout(replica)));
                }
                self.contact_next_replica(cx);
            }
        }
        let (expected, missing): (Nodes, Nodes) =
            self.owners.iter().copied().partition(|&replica| {
                self.has_replied(replica) || now < replicas_due && !cx.is_peer_dead(replica)
            });
        let (mut usable, silent): (Vec<AskedFallback>, Vec<AskedFallback>) =
            (self.asked_fallbacks().iter())
                .partition(|it| self.has_replied(it.node) || now < it.due);
        for it in &silent {
            cx.peers.record_timeout(it.node);
        }
        for target in missing {
            let nodes: Nodes = usable.iter().map(|it| it.node).collect();
            let zone_of = |node| cx.zone_of(node);
            // Any fallback node might be the only one with a session's version.
            if self.request.floor.seen.is_empty()
                && (self.quorums).is_met(expected.iter().copied(), &nodes, zone_of)
            {
                break;
            }
            if usable.iter().all(|it| it.target != target) {
                usable.extend(self.ask_fallback_node(cx, target, !silent.is_empty()));
            }
        }
        let awaited = usable.iter().filter(|it| !self.has_replied(it.node));
        let settles = self.removes_part() && self.promise == Promise::Strict;
        let next = (awaited.map(|it| it.due))
            .chain((now < replicas_due).then_some(replicas_due))
            .chain(settles.then(|| now.after(FORWARD_TIMEOUT)))
            .min();
        if let Some(fallbacks) = &mut self.fallbacks {
            fallbacks.replicas_due = replicas_due;
        }
        self.sloppy_timer = next.map(|at| cx.set_timer(at, ReadTimer::SloppyTimeout(self.id)));
    }

    fn ask_fallback_node(
        &mut self,
        cx: &mut NodeContext,
        target: NodeId,
        is_replacement: bool,
    ) -> Option<AskedFallback> {
        let is_taken = |node| self.owners.contains(&node) || self.is_fallback_node(node);
        let node = cx.next_fallback_node(self.key(), (target, is_replacement), is_taken)?;
        let due = cx.now.mono.after(cx.silence_timeout(node));
        let asked = AskedFallback { node, target, due };
        self.fallbacks.as_mut()?.asked.push(asked);
        if node != cx.id {
            self.send_read(cx, node, ReadPart::Cell);
        } else if cx.serves_reads() {
            cx.submit_storage_op_in_epoch(read_hints_of_key(self.key()), ReadStep::Here(self.id));
        }
        Some(asked)
    }
}

/// Returns the cell that a replica has read, or the merge of the hints that a fallback node has read. An expired hint is
/// left out, because its key's tombstone may be gone.
pub(super) fn cell_from_result(cx: &NodeContext, result: StoreResult) -> Result<Cell> {
    let StoreResult::Hints(hints) = result else {
        return result.cell();
    };
    let mut cell = Cell::default();
    for hint in hints.iter().filter(|hint| !is_hint_expired(cx, hint)) {
        cell.merge(&hint.cell, cx.tables.resolve(&hint.key));
    }
    Ok(cell)
}
