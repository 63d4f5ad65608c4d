//! Lesson 8: anti-entropy. Replicas compare their Merkle trees and exchange the cells that differ (Dynamo 2007, section
//! 4.7).
//!
//! ```text
//!   initiator                                       peer
//!     | 1  roots of the shared replica groups ------> |
//!     | <--- agreed, or 2  branches of differing roots|
//!     | 3  leaves of differing branches ------------> |
//!     | <--- 4  (key, digest) pairs in those leaves   |   one page at a time; "more" requests the next
//!     | 5  keys wanted, and the initiator's cells --> |
//!     | <--- 5  the wanted cells                      |   both nodes merge
//! ```
//!
//! The nodes compare key digests before they send any value, so only cells that differ are transferred. Pages follow
//! key order across all differing leaves. A leaf of any size can therefore be repaired, and the differences found don't
//! depend on page boundaries.
//!
//! The initiator drives the exchange. It requests the next page after processing the previous one, and remembers its
//! position for each peer. A lost message ends the exchange and an exhausted rate limit pauses it. In both cases the
//! next exchange resumes from the saved position. The peer keeps no state.
//!
//! [`Streams`] rebuilds a node that lost its disk by asking each peer for all keys that both nodes replicate.

mod bucket;
mod diff;
mod initiator;
mod responder;
mod stats;
mod stream;
#[cfg(test)]
mod tests;
mod tree_results;
mod validate;

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use crate::NodeId;
use crate::base::time::Mono;
use crate::context::{NodeContext, NodeTimer, Note, Rejection, RepairStep};
use crate::facts::ChangeCause;
use crate::messages::{Exchange, Message, RepairMessage};
use crate::replica::{OwnerGroup, Page, StoreOp, StoreResult, TreeOp};
use bucket::RepairRateLimiter;
use validate::is_valid_repair_message;

pub use stats::RepairStats;
pub use stream::Streams;
#[cfg(test)]
pub(crate) use stream::page_checksum;

/// How long an exchange may go without progress before it is considered lost and a new one may start with that peer.
const EXCHANGE_TIMEOUT: Duration = Duration::from_secs(1);

/// A node's anti-entropy state: its running exchanges, their resume positions, and the rate limit.
#[derive(Debug)]
pub(crate) struct Repair {
    turn: usize,
    begun: u64,
    running: BTreeMap<NodeId, PendingExchange>,
    resume: BTreeMap<NodeId, ExchangeCursor>,
    bucket: RepairRateLimiter,
    stats: RepairStats,
}

/// The position of an exchange: the replica group after which the current round starts, and the last key processed in
/// that round.
#[derive(Clone, Debug, Default)]
struct ExchangeCursor {
    groups: Option<OwnerGroup>,
    key: Option<Bytes>,
}

/// An in-progress anti-entropy exchange that this node initiated.
#[derive(Clone, Debug)]
struct PendingExchange {
    exchange: Exchange,
    moved: Mono,
    place: ExchangeCursor,
    /// The last replica group of the current round, or `None` if this is the final round.
    upto: Option<OwnerGroup>,
    awaits: AwaitedReply,
    /// Whether the exchange started at the first replica group and has found no difference so far.
    found: ExchangeFound,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExchangeFound {
    Equal,
    Other,
}

/// The event that an exchange is waiting for. A duplicate or late reply doesn't match it and is ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AwaitedReply {
    /// The completion of a local storage operation.
    Disk,
    /// The peer's reply to the Merkle roots.
    Roots,
    /// A page of the peer's key digests.
    Page,
}

impl Repair {
    pub(crate) fn new(rate: u64) -> Self {
        Self {
            turn: 0,
            begun: 0,
            running: BTreeMap::new(),
            resume: BTreeMap::new(),
            bucket: RepairRateLimiter::new(rate),
            stats: RepairStats::default(),
        }
    }

    /// Returns the running exchange with `peer` if its id is `exchange` and it is waiting for `by`. Also records the
    /// progress and marks the exchange as waiting for local storage.
    fn find_exchange(
        &mut self,
        cx: &NodeContext,
        peer: NodeId,
        exchange: Exchange,
        by: AwaitedReply,
    ) -> Option<&mut PendingExchange> {
        let running = self.running.get_mut(&peer)?;
        if running.exchange != exchange || running.awaits != by {
            return None;
        }
        (running.moved, running.awaits) = (cx.now.mono, AwaitedReply::Disk);
        Some(running)
    }
}

impl Repair {
    pub(crate) fn stats(&self) -> RepairStats {
        self.stats
    }

    pub(crate) fn schedule_next_round(&mut self, cx: &mut NodeContext) {
        let every = cx.settings.repair_every;
        if every.is_zero() {
            return;
        }
        // Stagger the first repair by node id, so that the nodes don't all compare trees at once.
        let first = if self.turn == 0 {
            every / 16 * (cx.id.0 % 16)
        } else {
            every
        };
        cx.set_timer(cx.now.mono.after(first.max(every / 16)), NodeTimer::Repair);
    }

    /// Starts or resumes an exchange with the next peer in round-robin order, unless one with that peer is still making
    /// progress.
    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext) {
        self.turn = self.turn.wrapping_add(1);
        let peers: Vec<NodeId> = cx.other_members().collect();
        if let Some(&peer) =
            peers.get(self.turn.wrapping_add(cx.id.0 as usize) % peers.len().max(1))
        {
            let running = self.running.get(&peer);
            if running.is_none_or(|running| cx.now.mono.since(running.moved) >= EXCHANGE_TIMEOUT) {
                let place = self.resume.get(&peer).cloned().unwrap_or_default();
                self.start_exchange(cx, peer, place);
            }
        }
        self.schedule_next_round(cx);
    }

    /// Starts a full repair with every peer immediately.
    pub(crate) fn start_with_all_peers(&mut self, cx: &mut NodeContext) {
        for peer in cx.other_members().collect::<Vec<_>>() {
            self.start_with_peer(cx, peer);
        }
    }

    /// Starts a full repair with `peer` from the first replica group, replacing any running exchange with that peer.
    pub(crate) fn start_with_peer(&mut self, cx: &mut NodeContext, peer: NodeId) {
        self.resume.remove(&peer);
        self.start_exchange(cx, peer, ExchangeCursor::default());
    }

    fn start_exchange(&mut self, cx: &mut NodeContext, peer: NodeId, place: ExchangeCursor) {
        // Include the incarnation in the id, so that a late reply from before a restart can't match this exchange.
        let exchange = Exchange((u64::from(cx.actor.incarnation) << 32) + self.begun);
        self.begun += 1;
        self.stats.begun += 1;
        let from_start = place.groups.is_none() && place.key.is_none();
        let running = PendingExchange {
            exchange,
            moved: cx.now.mono,
            place,
            upto: None,
            awaits: AwaitedReply::Disk,
            found: if from_start {
                ExchangeFound::Equal
            } else {
                ExchangeFound::Other
            },
        };
        self.running.insert(peer, running);
        self.read_local_root_hashes(cx, peer);
    }

    /// Discards all exchanges and resume positions. Called on a topology change, which assigns keys to different
    /// replica groups.
    pub(crate) fn reset_exchanges(&mut self) {
        self.running.clear();
        self.resume.clear();
    }

    /// Issues a storage operation for repair, and runs `step` when it completes.
    fn issue_storage_op(&mut self, cx: &mut NodeContext, op: StoreOp, step: RepairStep) {
        cx.submit_storage_op(op, step);
    }

    fn read_tree(&mut self, cx: &mut NodeContext, op: TreeOp, step: RepairStep) {
        self.issue_storage_op(cx, StoreOp::Tree(op), step);
    }

    fn send(&mut self, cx: &mut NodeContext, to: NodeId, message: RepairMessage) {
        let bytes = message.tree_bytes() as u64;
        self.stats.tree_bytes_sent = self.stats.tree_bytes_sent.saturating_add(bytes);
        if let RepairMessage::Cells(cells)
        | RepairMessage::StreamPage {
            page: Page { cells, .. },
            ..
        } = &message
        {
            for (key, cell) in cells {
                cx.repair_epoch.record_cell_copy(key, cell);
            }
        }
        let epoch = cx.repair_epoch.number();
        cx.send(to, Message::Repair(epoch, message));
    }

    /// Validates and handles a repair message from a peer.
    pub(crate) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: RepairMessage) {
        let label = message.label();
        if !is_valid_repair_message(&message, cx.id, from) {
            cx.add_trace_note(Note::Rejected(Rejection::Message(from, label)));
            return;
        }
        match message {
            RepairMessage::Roots {
                exchange,
                after,
                upto,
                roots,
            } => self.on_root_hashes(cx, from, exchange, (after, upto), roots),
            RepairMessage::Agreed { exchange, upto } => {
                self.on_roots_match(cx, from, exchange, upto);
            }
            RepairMessage::Branches {
                exchange,
                upto,
                branches,
            } => self.on_branch_hashes(cx, from, exchange, upto, branches),
            RepairMessage::Leaves {
                exchange,
                after,
                leaves,
            } => self.on_leaf_hashes(cx, from, exchange, after, leaves),
            RepairMessage::Keys {
                exchange,
                leaves,
                after,
                upto,
                keys,
            } => self.on_key_digests(cx, from, exchange, leaves, (after, upto), keys),
            RepairMessage::More {
                exchange,
                leaves,
                after,
            } => self.read_key_digest_page(cx, from, exchange, leaves, Some(after)),
            RepairMessage::Want(keys) => self.read_cells_to_send(cx, from, keys, None),
            RepairMessage::Cells(cells) => {
                cx.merge_in_background(cells, ChangeCause::AntiEntropy, from)
            }
            RepairMessage::StreamAsk {
                life,
                why,
                after,
                bytes_max,
            } => {
                self.on_stream_request(cx, from, (life, why, after, bytes_max));
            }
            // `Streams` handles these pages. One that arrives here is for an earlier incarnation.
            RepairMessage::StreamPage { .. } => {}
        }
    }

    /// Handles the result of a storage operation for repair.
    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: RepairStep,
        result: StoreResult,
    ) {
        let done = match step {
            RepairStep::Give(peer, onward) => {
                let read = result.cells();
                read.map(|read| self.on_cells_read(cx, peer, onward, read))
            }
            step => result
                .tree()
                .map(|found| self.on_tree_result(cx, step, found)),
        };
        // On a storage error the exchange stalls. The repair timer starts a new one later.
        if let Err(error) = done {
            cx.add_trace_note(Note::TaskFailed("repair", error));
        }
    }
}
