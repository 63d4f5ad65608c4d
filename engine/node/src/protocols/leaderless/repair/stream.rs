//! Streams data from peers to this node, after a disk loss or when a topology change assigns it new ranges.
//!
//! The node requests its data from one peer after another, a page at a time, and stores each page before it requests
//! the next. A lost page is requested again. If a peer doesn't reply or can't stream right now, the node moves on to
//! another peer and returns to it later. When the last peer has finished, the node records the completion on disk.
//!
//! | Reason | Sources | Keys | If the receiver crashes midway |
//! |---|---|---|---|
//! | The disk was lost. | every peer | all keys that both nodes replicate | It starts over and merges the same data again. |
//! | The node gains ranges. | every current member that is not marked as dead | the keys that it gains | It resumes after the last stored page. |

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use crate::NodeId;
use crate::base::hash::hash64_with;
use crate::base::limits::REPAIR_BYTES_MAX;
use crate::context::{NodeContext, NodeTimer, Note, ProtocolEvent, Rejection, StreamStep};
use crate::messages::{Message, RepairMessage, StreamNext};
use crate::replica::{Content, Page, REGISTERS, StoreOp, StoreResult, StreamProgress, StreamWhy};

/// How long to wait for a stream page before trying another peer.
const PAGE_TIMEOUT: Duration = Duration::from_millis(200);

/// The progress of the data streams from peers to this node.
#[derive(Clone, Debug, Default)]
pub struct Streams {
    content: Content,
    /// The reason for the current streaming, if any is in progress.
    purpose: StreamPurpose,
    /// The peers that have not finished streaming, each with the last key received from it.
    left: BTreeMap<NodeId, Option<Bytes>>,
    asked: Option<NodeId>,
    /// The peer whose page is being written to disk. Only one page is written at a time, and any page that arrives
    /// meanwhile answers a repeated request and is dropped.
    taking: Option<NodeId>,
    /// Whether a page has arrived since the page timer was set.
    stir: StreamActivity,
    /// Whether the page timer is set.
    armed: bool,
}

/// The reason that this node is receiving a stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum StreamPurpose {
    #[default]
    None,
    /// The node lost its disk and is rebuilding.
    Lost,
    /// The node is gaining ranges in the topology change that began in this epoch.
    Gained(u64),
}

impl StreamPurpose {
    fn reason(self) -> StreamWhy {
        match self {
            Self::Gained(_) => StreamWhy::Gained,
            Self::Lost | Self::None => StreamWhy::Lost,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum StreamActivity {
    #[default]
    Idle,
    Moved,
}

impl Streams {
    /// Returns whether the local replica is complete or still rebuilding.
    #[must_use]
    pub fn content(&self) -> Content {
        self.content
    }

    /// Returns the peers that have not finished streaming to this node.
    pub fn unfinished_peers(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.left.keys().copied()
    }

    /// Returns the next unfinished peer after `asked`, in round-robin order.
    fn next_unfinished_peer(&self, asked: Option<NodeId>) -> Option<NodeId> {
        let mut behind = self.left.keys().copied();
        let next = behind.find(|peer| Some(*peer) > asked);
        next.or_else(|| self.left.keys().next().copied())
    }

    fn reset_for_new_stream(
        &mut self,
        purpose: StreamPurpose,
        left: BTreeMap<NodeId, Option<Bytes>>,
    ) {
        let (content, armed) = (self.content, self.armed);
        *self = Self {
            content,
            armed,
            purpose,
            left,
            ..Self::default()
        };
    }
}

impl Streams {
    /// Returns whether this node is receiving ranges for the topology change that began in epoch `since`.
    pub(crate) fn is_receiving_ranges(&self, since: u64) -> bool {
        self.purpose == StreamPurpose::Gained(since)
    }

    /// Starts streaming this node's data back from all peers after a disk loss. Restarts any rebuild in progress.
    pub(crate) fn start_rebuild(&mut self, cx: &mut NodeContext) {
        self.content = Content::Rebuilding;
        let left: BTreeMap<_, _> = cx.other_members().map(|peer| (peer, None)).collect();
        self.reset_for_new_stream(StreamPurpose::Lost, left);
        let op = StoreOp::SetContent(Content::Rebuilding);
        cx.submit_storage_op(op, StreamStep::Remembered);
        self.set_retry_timer(cx);
        self.request_next_page(cx);
    }

    /// Streams the registers' acceptor state again from every peer, now that the cluster has readmitted this node.
    /// Cells that were already received are not requested again.
    pub(crate) fn rebuild_registers(&mut self, cx: &mut NodeContext) {
        let begun = &self.left;
        let peers = cx.other_members();
        let registers = Bytes::from_static(&[REGISTERS]);
        let left = peers.map(|peer| match begun.get(&peer) {
            Some(place) if place.as_ref().is_none_or(|place| *place < registers) => {
                (peer, place.clone())
            }
            Some(_) | None => (peer, Some(registers.clone())),
        });
        let left: BTreeMap<_, _> = left.collect();
        self.reset_for_new_stream(StreamPurpose::Lost, left);
        self.set_retry_timer(cx);
        self.request_next_page(cx);
    }

    /// Starts streaming the ranges that this node gains in the topology change that began in epoch `since`. `left` maps
    /// each source to the key after which its stream resumes.
    pub(crate) fn start_receiving_ranges(
        &mut self,
        cx: &mut NodeContext,
        since: u64,
        left: BTreeMap<NodeId, Option<Bytes>>,
    ) {
        self.reset_for_new_stream(StreamPurpose::Gained(since), left);
        self.set_retry_timer(cx);
        self.request_next_page(cx);
    }

    /// Stops waiting for streams from the nodes in `down`.
    pub(crate) fn skip_down_peers(&mut self, cx: &mut NodeContext, down: &[NodeId]) {
        let before = self.left.len();
        self.left.retain(|node, _| !down.contains(node));
        if self.left.len() < before && self.taking.is_none() {
            self.request_next_page(cx);
        }
    }

    /// Cancels the streaming of gained ranges, because the topology change has ended.
    pub(crate) fn cancel_range_streaming(&mut self) {
        if matches!(self.purpose, StreamPurpose::Gained(_)) {
            self.reset_for_new_stream(StreamPurpose::None, BTreeMap::new());
        }
    }

    fn set_retry_timer(&mut self, cx: &mut NodeContext) {
        if !self.armed {
            self.armed = true;
            cx.set_timer(cx.now.mono.after(PAGE_TIMEOUT), NodeTimer::Stream);
        }
    }

    /// Requests the next page from the current peer, or from the next unfinished peer. If all peers have finished,
    /// records the completion on disk.
    fn request_next_page(&mut self, cx: &mut NodeContext) {
        let still = self.asked.filter(|peer| self.left.contains_key(peer));
        self.asked = still.or_else(|| self.next_unfinished_peer(self.asked));
        let Some(peer) = self.asked else {
            let op = match self.purpose {
                StreamPurpose::None => return,
                // The rebuild can't complete before this node is readmitted, because Paxos promises streamed before
                // then may be out of date.
                StreamPurpose::Lost if cx.awaiting_readmission => return,
                StreamPurpose::Lost => StoreOp::SetContent(Content::Whole),
                StreamPurpose::Gained(since) => StoreOp::SetMoved(since),
            };
            return cx.submit_storage_op(op, StreamStep::Remembered);
        };
        let ask = RepairMessage::StreamAsk {
            life: cx.actor.incarnation,
            why: self.purpose.reason(),
            after: self.left.get(&peer).cloned().flatten(),
            bytes_max: REPAIR_BYTES_MAX,
        };
        let epoch = cx.repair_epoch.number();
        cx.send(peer, Message::Repair(epoch, ask));
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext) {
        self.armed = false;
        if self.purpose == StreamPurpose::None {
            return;
        }
        if self.stir == StreamActivity::Idle {
            self.asked = self.next_unfinished_peer(self.asked);
            self.request_next_page(cx);
        }
        self.stir = StreamActivity::Idle;
        self.set_retry_timer(cx);
    }

    pub(crate) fn on_page(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        after: Option<Bytes>,
        (page, expected_sum): (Page, u64),
        next: StreamNext,
    ) {
        if self.taking.is_some() || self.left.get(&from) != Some(&after) {
            return;
        }
        let goes_on = match &next {
            StreamNext::End => true,
            StreamNext::Behind(key) => *key > after,
        };
        if !goes_on {
            return;
        }
        if page_checksum(&page) != expected_sum {
            cx.add_trace_note(Note::Rejected(Rejection::CorruptPage(from)));
            return;
        }
        self.stir = StreamActivity::Moved;
        self.taking = Some(from);
        let progress = match self.purpose {
            StreamPurpose::Gained(since) => Some(StreamProgress {
                since,
                peer: from,
                place: match &next {
                    StreamNext::End => None,
                    StreamNext::Behind(key) => key.clone(),
                },
            }),
            StreamPurpose::Lost | StreamPurpose::None => None,
        };
        let mut page = page;
        page.cells
            .retain(|(key, cell)| cx.try_admit_cell(key, cell));
        page.registers
            .retain(|(key, _)| cx.is_current_or_pending_replica(key));
        cx.stats.rebuilt_cells += page.cells.len() as u64;
        cx.submit_storage_op(
            StoreOp::Import(page, progress),
            StreamStep::Taken(from, next),
        );
    }

    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: StreamStep,
        result: StoreResult,
    ) {
        match step {
            StreamStep::Taken(peer, next) => match result.merged() {
                Ok(_) => self.on_page_durable(cx, peer, next),
                Err(error) => {
                    // The page timer will request this page again.
                    self.taking = None;
                    cx.add_trace_note(Note::TaskFailed("stream", error));
                }
            },
            StreamStep::Remembered => match result.done() {
                Ok(()) => self.on_progress_saved(cx),
                Err(error) => cx.add_trace_note(Note::TaskFailed("repair", error)),
            },
        }
    }

    /// Advances the cursor of `peer` once its page is durable, and requests the next page.
    fn on_page_durable(&mut self, cx: &mut NodeContext, peer: NodeId, next: StreamNext) {
        (self.taking, self.asked) = (None, Some(peer));
        let left = &mut self.left;
        match next {
            StreamNext::Behind(key) => {
                if let Some(place) = left.get_mut(&peer) {
                    *place = key;
                }
            }
            StreamNext::End => drop(left.remove(&peer)),
        }
        self.request_next_page(cx);
    }

    /// Handles the durable record of a stream's start or completion. If all peers have finished, ends the rebuild or
    /// the range transfer.
    fn on_progress_saved(&mut self, cx: &mut NodeContext) {
        if !self.left.is_empty() {
            return;
        }
        match self.purpose {
            StreamPurpose::None => {}
            StreamPurpose::Lost => {
                self.purpose = StreamPurpose::None;
                self.content = Content::Whole;
                cx.rebuilding = false;
                // If no peer knew the repair epoch, then every disk was lost, and no old data is left that could be
                // resurrected.
                cx.repair_epoch.assume_known();
                cx.add_trace_note(Note::Rebuilt);
                cx.raise_event(ProtocolEvent::Rebuilt);
            }
            StreamPurpose::Gained(since) => {
                self.purpose = StreamPurpose::None;
                cx.raise_event(ProtocolEvent::Gained(since));
            }
        }
    }
}

/// Returns an order-independent checksum of a page's cells and registers.
pub(crate) fn page_checksum(page: &Page) -> u64 {
    let cells = page.cells.iter();
    let cells = cells.map(|(key, cell)| hash64_with(cell.digest(), key));
    let mut bytes = Vec::new();
    let registers = page.registers.iter().map(|(key, acceptor)| {
        acceptor.encode(&mut bytes);
        hash64_with(hash64_with(1, &bytes), key)
    });
    cells.chain(registers).fold(0, |sum, each| sum ^ each)
}
