//! The stateless responding side of an anti-entropy exchange, and the code that both sides use to send cells.

use bytes::Bytes;

use super::Repair;
use super::stream::page_checksum;
use crate::NodeId;
use crate::base::limits::{REPAIR_GROUPS_MAX, REPAIR_KEYS_MAX, REPAIR_LOOKS_MAX};
use crate::causal::Cell;
use crate::context::{NextExchangeStep, NodeContext, RepairStep};
use crate::messages::{Exchange, RepairMessage, StreamNext};
use crate::replica::{KeyDigest, Leaves, OwnerGroup, Page, StoreOp, StreamWhy, TreeOp, TreeRow};

impl Repair {
    pub(super) fn on_root_hashes(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        exchange: Exchange,
        span: (Option<OwnerGroup>, Option<OwnerGroup>),
        theirs: Vec<(OwnerGroup, u64)>,
    ) {
        let (after, upto) = span;
        let op = TreeOp::Branches {
            peer: from,
            after,
            upto,
            theirs,
            groups_max: REPAIR_GROUPS_MAX,
        };
        self.read_tree(cx, op, RepairStep::Branches(from, exchange));
    }

    pub(super) fn on_leaf_hashes(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        exchange: Exchange,
        after: Option<Bytes>,
        theirs: Vec<(OwnerGroup, u8, TreeRow)>,
    ) {
        let op = TreeOp::Differing { theirs };
        self.read_tree(cx, op, RepairStep::Differing(from, exchange, after));
    }

    pub(super) fn read_key_digest_page(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        exchange: Exchange,
        leaves: Leaves,
        after: Option<Bytes>,
    ) {
        let op = TreeOp::Keys {
            leaves: leaves.clone(),
            after: after.clone(),
            upto: None,
            keys_max: REPAIR_KEYS_MAX,
            looks_max: REPAIR_LOOKS_MAX,
        };
        self.read_tree(cx, op, RepairStep::Keys(from, exchange, leaves, after));
    }

    /// Reads the cells of `keys` to send them to `peer`. Cells that exceed the rate limit are skipped, and the next
    /// exchange finds them again.
    pub(super) fn read_cells_to_send(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        mut keys: Vec<Bytes>,
        onward: Option<NextExchangeStep>,
    ) {
        let bytes_max = self.bucket.available_bytes(cx.now.mono);
        if bytes_max == 0 {
            keys.clear();
        }
        let op = StoreOp::ReadMany { keys, bytes_max };
        self.issue_storage_op(cx, op, RepairStep::Give(peer, onward));
    }

    pub(super) fn on_cells_read(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        onward: Option<NextExchangeStep>,
        read: (Vec<(Bytes, Cell)>, usize),
    ) {
        let (cells, bytes) = read;
        if !cells.is_empty() {
            self.record_cells_sent(&cells, bytes);
            self.send(cx, peer, RepairMessage::Cells(cells));
        }
        if let Some(onward) = onward {
            self.continue_exchange(cx, peer, onward);
        }
    }

    pub(super) fn record_cells_sent(&mut self, cells: &[(Bytes, Cell)], bytes: usize) {
        self.bucket.spend_bytes(bytes);
        self.stats.cells_sent += cells.len() as u64;
        self.stats.cell_bytes_sent += bytes as u64;
    }

    pub(super) fn send_key_digest_page(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        leaves: Leaves,
        after: Option<Bytes>,
        page: (Vec<KeyDigest>, Option<Bytes>),
    ) {
        let (keys, upto) = page;
        let message = RepairMessage::Keys {
            exchange,
            leaves,
            after,
            upto,
            keys,
        };
        self.send(cx, peer, message);
    }

    pub(super) fn on_stream_request(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        ask: (u32, StreamWhy, Option<Bytes>, usize),
    ) {
        let (incarnation, why, after, bytes_max) = ask;
        let bytes_max = self.bucket.available_bytes(cx.now.mono).min(bytes_max);
        // A node that is still rebuilding has incomplete data, so it can't be the source for a range transfer.
        let lacking = why == StreamWhy::Gained && cx.rebuilding;
        if bytes_max == 0 || lacking {
            let page = RepairMessage::StreamPage {
                life: incarnation,
                settled: cx.repair_epoch.is_known(),
                after: after.clone(),
                page: Page::default(),
                next: StreamNext::Behind(after),
                sum: 0,
            };
            self.send(cx, from, page);
            return;
        }
        let op = TreeOp::Stream {
            peer: from,
            why,
            after: after.clone(),
            looks_max: REPAIR_LOOKS_MAX,
            bytes_max,
        };
        self.read_tree(cx, op, RepairStep::Stream(from, incarnation, after));
    }

    pub(super) fn send_stream_page(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        (incarnation, after): (u32, Option<Bytes>),
        read: (Page, usize),
        next: Option<Bytes>,
    ) {
        let (page, bytes) = read;
        self.bucket.spend_bytes(bytes);
        self.stats.streamed_bytes += bytes as u64;
        let next = next.map_or(StreamNext::End, |key| StreamNext::Behind(Some(key)));
        let page = RepairMessage::StreamPage {
            life: incarnation,
            settled: cx.repair_epoch.is_known(),
            after,
            sum: page_checksum(&page),
            page,
            next,
        };
        self.send(cx, peer, page);
    }
}
