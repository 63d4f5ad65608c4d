//! Streams: a node is filled by its peers, since it lost its disk or since ranges move to it.
//!
//! It asks one peer after another for what it lacks, a page at a time, and takes each page in before it asks for the
//! next: a page that is lost is asked for again. A peer that stays silent, or may not stream now, is left for later and
//! another is asked. When the last peer has given all, the node remembers it on its disk.
//!
//! | why | from whom | which keys | one that dies before the end |
//! |---|---|---|---|
//! | its disk was lost | every peer | all that both hold | begins anew: what it has been given is merged once more |
//! | ranges move to it | every owner until now that is not known to be dead | those that it gains | goes on behind the last page that it took in |

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::{RepairMessage, StreamNext};
use crate::NodeId;
use crate::base::hash::hash64_with;
use crate::base::limits::REPAIR_BYTES_MAX;
use crate::node::context::NodeContext;
use crate::node::message::Message;
use crate::node::pending::{Alarm, PartEvent};
use crate::node::replica::{
    Content, Page, REGISTERS, StoreOp, StoreResult, StreamProgress, StreamWhy,
};

/// How long a page may take before another peer is asked.
const PAGE_PATIENCE: Duration = Duration::from_millis(200);

/// How far the streams to this node have come.
#[derive(Clone, Debug, Default)]
pub struct Streams {
    content: Content,
    /// What is streamed now, if anything is.
    purpose: StreamPurpose,
    /// The peers that have not given all yet, and the last key that each gave.
    left: BTreeMap<NodeId, Option<Bytes>>,
    asked: Option<NodeId>,
    /// Whose page the disk is taking in. One at a time: what comes beside it was asked for twice.
    taking: Option<NodeId>,
    /// Whether a page came since the alarm was set.
    stir: Stir,
    /// Whether the alarm is set.
    armed: bool,
}

/// What follows a storage operation on a stream.
#[derive(Debug)]
pub(in crate::node) enum StreamStep {
    /// A page of the peer's stream is taken in; go on there.
    Taken(NodeId, StreamNext),
    /// The beginning or the end is remembered.
    Remembered,
}

/// Why pages come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum StreamPurpose {
    #[default]
    None,
    /// The disk was lost.
    Lost,
    /// Ranges move here since this epoch.
    Gained(u64),
}

impl StreamPurpose {
    fn why(self) -> StreamWhy {
        match self {
            Self::Gained(_) => StreamWhy::Gained,
            Self::Lost | Self::None => StreamWhy::Lost,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stir {
    #[default]
    Still,
    Moved,
}

impl Streams {
    /// Whether the replica holds what it should.
    #[must_use]
    pub fn content(&self) -> Content {
        self.content
    }

    /// The peers that have not given all yet.
    pub fn left(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.left.keys().copied()
    }

    /// The peer to ask when `asked` has nothing to give now.
    fn after(&self, asked: Option<NodeId>) -> Option<NodeId> {
        let mut behind = self.left.keys().copied();
        let next = behind.find(|peer| Some(*peer) > asked);
        next.or_else(|| self.left.keys().next().copied())
    }

    fn begin(&mut self, purpose: StreamPurpose, left: BTreeMap<NodeId, Option<Bytes>>) {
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
    /// Whether ranges are being streamed here.
    pub(in crate::node) fn gains_since(&self, since: u64) -> bool {
        self.purpose == StreamPurpose::Gained(since)
    }

    /// Begins to fill this node, which has lost its disk, from its peers. A rebuild that is under way begins anew.
    pub(in crate::node) fn start_rebuild(&mut self, cx: &mut NodeContext) {
        self.content = Content::Rebuilding;
        let left = cx.others().map(|peer| (peer, None)).collect();
        self.begin(StreamPurpose::Lost, left);
        let op = StoreOp::SetContent(Content::Rebuilding);
        cx.store(op, StreamStep::Remembered);
        self.arm(cx);
        self.ask(cx);
    }

    /// The others have taken this node in again: what they promised and accepted of registers is asked for once more.
    pub(in crate::node) fn rebuild_registers(&mut self, cx: &mut NodeContext) {
        let begun = &self.left;
        let peers = cx.others();
        let registers = Bytes::from_static(&[REGISTERS]);
        let left = peers.map(|peer| match begun.get(&peer) {
            Some(place) if place.as_ref().is_none_or(|place| *place < registers) => {
                (peer, place.clone())
            }
            Some(_) | None => (peer, Some(registers.clone())),
        });
        let left = left.collect();
        self.begin(StreamPurpose::Lost, left);
        self.arm(cx);
        self.ask(cx);
    }

    /// Begins to take in what the move since this epoch brings, from these owners, each behind a key.
    pub(in crate::node) fn start_gaining(
        &mut self,
        cx: &mut NodeContext,
        since: u64,
        left: BTreeMap<NodeId, Option<Bytes>>,
    ) {
        self.begin(StreamPurpose::Gained(since), left);
        self.arm(cx);
        self.ask(cx);
    }

    /// These owners are not waited for any more.
    pub(in crate::node) fn stop_asking(&mut self, cx: &mut NodeContext, dead: &[NodeId]) {
        let before = self.left.len();
        self.left.retain(|node, _| !dead.contains(node));
        if self.left.len() < before && self.taking.is_none() {
            self.ask(cx);
        }
    }

    /// The move is over: what it would have brought is no longer waited for.
    pub(in crate::node) fn stop_gaining(&mut self) {
        if matches!(self.purpose, StreamPurpose::Gained(_)) {
            self.begin(StreamPurpose::None, BTreeMap::new());
        }
    }

    fn arm(&mut self, cx: &mut NodeContext) {
        if !self.armed {
            self.armed = true;
            cx.arm(cx.now.mono.after(PAGE_PATIENCE), Alarm::Stream);
        }
    }

    /// Asks the current peer, or the first.
    fn ask(&mut self, cx: &mut NodeContext) {
        let still = self.asked.filter(|peer| self.left.contains_key(peer));
        self.asked = still.or_else(|| self.after(self.asked));
        let Some(peer) = self.asked else {
            let op = match self.purpose {
                StreamPurpose::None => return,
                // What others promise of registers counts only once they have taken it in again.
                StreamPurpose::Lost if cx.outside => return,
                StreamPurpose::Lost => StoreOp::SetContent(Content::Whole),
                StreamPurpose::Gained(since) => StoreOp::SetMoved(since),
            };
            return cx.store(op, StreamStep::Remembered);
        };
        let ask = RepairMessage::StreamAsk {
            life: cx.actor.incarnation,
            why: self.purpose.why(),
            after: self.left.get(&peer).cloned().flatten(),
            bytes_max: REPAIR_BYTES_MAX,
        };
        let epoch = cx.repair_epoch.number();
        cx.send(peer, Message::Repair(epoch, ask));
    }

    pub(in crate::node) fn on_timer(&mut self, cx: &mut NodeContext) {
        self.armed = false;
        if self.purpose == StreamPurpose::None {
            return;
        }
        if self.stir == Stir::Still {
            self.asked = self.after(self.asked);
            self.ask(cx);
        }
        self.stir = Stir::Still;
        self.arm(cx);
    }

    pub(in crate::node) fn on_page(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        after: Option<Bytes>,
        (page, told): (Page, u64),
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
        if page_sum(&page) != told {
            cx.note(format!("refused a damaged page of {from}"));
            return;
        }
        self.stir = Stir::Moved;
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
        page.cells.retain(|(key, cell)| cx.takes(key, cell));
        page.registers.retain(|(key, _)| cx.holds_key(key));
        cx.stats.rebuilt_cells += page.cells.len() as u64;
        cx.store(
            StoreOp::Import(page, progress),
            StreamStep::Taken(from, next),
        );
    }

    pub(in crate::node) fn on_stored(
        &mut self,
        cx: &mut NodeContext,
        step: StreamStep,
        result: StoreResult,
    ) {
        match step {
            StreamStep::Taken(peer, next) => match result.merged() {
                Ok(_) => self.on_taken(cx, peer, next),
                Err(error) => {
                    // The page is asked for again at the alarm.
                    self.taking = None;
                    cx.note(format!("stream: {error}"));
                }
            },
            StreamStep::Remembered => match result.done() {
                Ok(()) => self.on_remembered(cx),
                Err(error) => cx.note(format!("repair: {error}")),
            },
        }
    }

    /// What a page brought is durable: on with the same peer.
    fn on_taken(&mut self, cx: &mut NodeContext, peer: NodeId, next: StreamNext) {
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
        self.ask(cx);
    }

    /// The disk remembers how the streams stand.
    fn on_remembered(&mut self, cx: &mut NodeContext) {
        if !self.left.is_empty() {
            return;
        }
        match self.purpose {
            StreamPurpose::None => {}
            StreamPurpose::Lost => {
                self.purpose = StreamPurpose::None;
                self.content = Content::Whole;
                cx.rebuilding = false;
                // Where nobody knew the epoch, every disk was lost, and with them all that could come back.
                cx.repair_epoch.begin_anew();
                cx.note("rebuilt");
                cx.raise(PartEvent::Rebuilt);
            }
            StreamPurpose::Gained(since) => {
                self.purpose = StreamPurpose::None;
                cx.raise(PartEvent::Gained(since));
            }
        }
    }
}

/// What a page adds up to, whatever its order.
pub(in crate::node) fn page_sum(page: &Page) -> u64 {
    let cells = page.cells.iter();
    let cells = cells.map(|(key, cell)| hash64_with(cell.digest(), key));
    let mut bytes = Vec::new();
    let registers = page.registers.iter().map(|(key, acceptor)| {
        acceptor.encode(&mut bytes);
        hash64_with(hash64_with(1, &bytes), key)
    });
    cells.chain(registers).fold(0, |sum, each| sum ^ each)
}
