//! The initiator's side of an anti-entropy exchange. The initiator drives the exchange and tracks its progress.

use bytes::Bytes;

use super::diff::{DiffBudget, DiffEnd, diff_digest_pages};
use super::{AwaitedReply, ExchangeFound, Repair};
use crate::NodeId;
use crate::base::limits::{
    REPAIR_BYTES_MAX, REPAIR_KEYS_MAX, REPAIR_LOOKS_MAX, REPAIR_ROOTS_MAX, REPAIR_ROWS_MAX,
};
use crate::context::{AfterPage, NextExchangeStep, NodeContext, ProtocolEvent, RepairStep};
use crate::facts::{FactEvent, TreeComparison};
use crate::messages::{Exchange, RepairMessage};
use crate::replica::{
    FANOUT, KeyDigest, Leaves, OwnerGroup, TreeOp, TreeRow, is_cell_key, parse_register_key,
};

impl Repair {
    pub(super) fn read_local_root_hashes(&mut self, cx: &mut NodeContext, peer: NodeId) {
        let Some(running) = self.running.get(&peer) else {
            return;
        };
        let (exchange, after) = (running.exchange, running.place.groups.clone());
        let op = TreeOp::Roots {
            peer,
            after,
            groups_max: REPAIR_ROOTS_MAX,
        };
        self.read_tree(cx, op, RepairStep::Roots(peer, exchange));
    }

    pub(super) fn send_root_hashes(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        roots: Vec<(OwnerGroup, u64)>,
        upto: Option<OwnerGroup>,
    ) {
        let Some(running) = self.find_exchange(cx, peer, exchange, AwaitedReply::Disk) else {
            return;
        };
        running.awaits = AwaitedReply::Roots;
        let message = RepairMessage::Roots {
            exchange,
            after: running.place.groups.clone(),
            upto,
            roots,
        };
        self.send(cx, peer, message);
    }

    pub(super) fn on_roots_match(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        upto: Option<OwnerGroup>,
    ) {
        if let Some(running) = self.find_exchange(cx, peer, exchange, AwaitedReply::Roots) {
            running.upto = upto;
            self.start_next_round_or_end_exchange(cx, peer);
        }
    }

    pub(super) fn on_branch_hashes(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        upto: Option<OwnerGroup>,
        theirs: Vec<(OwnerGroup, TreeRow)>,
    ) {
        let Some(running) = self.find_exchange(cx, peer, exchange, AwaitedReply::Roots) else {
            return;
        };
        running.found = ExchangeFound::Other;
        let op = TreeOp::Leaves {
            theirs,
            rows_max: REPAIR_ROWS_MAX,
        };
        self.read_tree(cx, op, RepairStep::Leaves(peer, exchange, upto));
    }

    /// Sends the peer the leaf hashes of the branches that differ. `upto` is the last replica group of this round,
    /// which is limited by how far the peer compared and by the message size.
    pub(super) fn send_leaf_hashes(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        leaves: Vec<(OwnerGroup, u8, TreeRow)>,
        upto: Option<OwnerGroup>,
    ) {
        let Some(running) = self.find_exchange(cx, peer, exchange, AwaitedReply::Disk) else {
            return;
        };
        running.upto = upto;
        // The trees may have converged since the roots were compared.
        if leaves.is_empty() {
            self.start_next_round_or_end_exchange(cx, peer);
            return;
        }
        running.awaits = AwaitedReply::Page;
        let message = RepairMessage::Leaves {
            exchange,
            after: running.place.key.clone(),
            leaves,
        };
        self.send(cx, peer, message);
    }

    pub(super) fn on_key_digests(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        leaves: Leaves,
        span: (Option<Bytes>, Option<Bytes>),
        theirs: Vec<KeyDigest>,
    ) {
        let (after, upto) = span;
        let running = self.running.get(&peer);
        if running.is_none_or(|running| running.place.key != after) {
            return;
        }
        if self
            .find_exchange(cx, peer, exchange, AwaitedReply::Page)
            .is_none()
        {
            return;
        }
        let op = TreeOp::Keys {
            leaves: leaves.clone(),
            after,
            upto,
            keys_max: REPAIR_KEYS_MAX,
            looks_max: REPAIR_LOOKS_MAX,
        };
        let step = RepairStep::Compare(peer, exchange, leaves, theirs);
        self.read_tree(cx, op, step);
    }

    /// Compares the local page of key digests with the peer's page, then requests and sends the cells that differ.
    /// `upto` is the last key that the local page covers, so the comparison stops there.
    pub(super) fn compare_digest_page(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        exchange: Exchange,
        leaves: Leaves,
        pages: (&[KeyDigest], &[KeyDigest]),
        upto: Option<Bytes>,
    ) {
        let (mine, mut theirs) = pages;
        if self
            .find_exchange(cx, peer, exchange, AwaitedReply::Disk)
            .is_none()
        {
            return;
        }
        if let Some(upto) = &upto {
            theirs = &theirs[..theirs.partition_point(|key| key.key <= *upto)];
        }
        let room = DiffBudget {
            give: self.bucket.available_bytes(cx.now.mono),
            want: REPAIR_BYTES_MAX,
        };
        let mut diff = diff_digest_pages(mine, theirs, room);
        for key in diff.give.iter().chain(&diff.want) {
            cx.report_fact(key, None, |_| {
                let leaves = leaves.iter().map(|(group, set)| {
                    let all = 0..(FANOUT * FANOUT) as u16;
                    (
                        group.nodes().to_vec(),
                        all.filter(|it| set.contains(*it)).collect(),
                    )
                });
                FactEvent::Compared(Box::new(TreeComparison {
                    peer,
                    leaves: leaves.collect(),
                    differing_keys: diff.differing,
                    roots: Default::default(),
                }))
            });
        }
        // Copying a register could break a promise, so the proposer repairs it with a Paxos round instead.
        let registers: Vec<Bytes> = [&mut diff.give, &mut diff.want]
            .into_iter()
            .flat_map(|keys| keys.extract_if(.., |key| parse_register_key(key).is_some()))
            .map(|stored| stored.slice(1..))
            .filter(|key| is_cell_key(key))
            .collect();
        if !registers.is_empty() {
            cx.raise_event(ProtocolEvent::RegistersDiffer(registers));
        }
        let stats = &mut self.stats;
        stats.keys_compared += diff.compared;
        stats.keys_differing += diff.differing;
        stats.differing_bytes = stats.differing_bytes.saturating_add(diff.bytes);
        let then = match (diff.end, upto) {
            (DiffEnd::Whole, None) => AfterPage::Round,
            (DiffEnd::Whole, Some(upto)) | (DiffEnd::Full(upto), _) => AfterPage::More(upto),
            (DiffEnd::Empty(upto), _) => AfterPage::Pause(upto),
        };
        let onward = NextExchangeStep {
            exchange,
            leaves,
            then,
        };
        if !diff.want.is_empty() {
            self.send(cx, peer, RepairMessage::Want(diff.want));
        }
        if diff.give.is_empty() {
            self.continue_exchange(cx, peer, onward);
        } else {
            self.read_cells_to_send(cx, peer, diff.give, Some(onward));
        }
    }

    pub(super) fn continue_exchange(
        &mut self,
        cx: &mut NodeContext,
        peer: NodeId,
        onward: NextExchangeStep,
    ) {
        let NextExchangeStep {
            exchange,
            leaves,
            then,
        } = onward;
        let Some(running) = self.find_exchange(cx, peer, exchange, AwaitedReply::Disk) else {
            return;
        };
        match then {
            AfterPage::More(after) => {
                running.place.key = Some(after.clone());
                running.awaits = AwaitedReply::Page;
                let place = running.place.clone();
                self.resume.insert(peer, place);
                let more = RepairMessage::More {
                    exchange,
                    leaves,
                    after,
                };
                self.send(cx, peer, more);
            }
            AfterPage::Round => self.start_next_round_or_end_exchange(cx, peer),
            AfterPage::Pause(upto) => {
                let mut place = running.place.clone();
                place.key = upto.or(place.key);
                self.resume.insert(peer, place);
                self.running.remove(&peer);
            }
        }
    }

    /// Finishes the current round of replica groups. Continues with the groups after `upto`, or ends the exchange if
    /// there are none.
    fn start_next_round_or_end_exchange(&mut self, cx: &mut NodeContext, peer: NodeId) {
        let Some(running) = self.running.get_mut(&peer) else {
            return;
        };
        if let Some(upto) = running.upto.take() {
            if running.place.groups.as_ref() >= Some(&upto) {
                // The peer's cursor didn't advance. Abort, because the exchange could otherwise loop forever.
                self.running.remove(&peer);
                return;
            }
            running.place.groups = Some(upto);
            running.place.key = None;
            let place = running.place.clone();
            self.resume.insert(peer, place);
            self.read_local_root_hashes(cx, peer);
            return;
        }
        self.resume.remove(&peer);
        self.stats.ended += 1;
        if let Some(running) = self.running.remove(&peer)
            && running.found == ExchangeFound::Equal
        {
            self.stats.agreed += 1;
        }
    }
}
