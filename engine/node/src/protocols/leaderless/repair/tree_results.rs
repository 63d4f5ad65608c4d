//! Dispatches the result of a Merkle tree read to the next step of the repair exchange.

use super::Repair;
use crate::context::{NodeContext, Note, RepairStep};
use crate::messages::RepairMessage;
use crate::replica::TreeResult;

impl Repair {
    pub(super) fn on_tree_result(
        &mut self,
        cx: &mut NodeContext,
        step: RepairStep,
        found: TreeResult,
    ) {
        match (step, found) {
            (RepairStep::Roots(peer, exchange), TreeResult::Roots { roots, upto }) => {
                self.send_root_hashes(cx, peer, exchange, roots, upto);
            }
            (RepairStep::Branches(peer, exchange), TreeResult::Branches { branches, upto }) => {
                let message = if branches.is_empty() {
                    RepairMessage::Agreed { exchange, upto }
                } else {
                    RepairMessage::Branches {
                        exchange,
                        upto,
                        branches,
                    }
                };
                self.send(cx, peer, message);
            }
            (RepairStep::Leaves(peer, exchange, round), TreeResult::Leaves { leaves, upto }) => {
                self.send_leaf_hashes(cx, peer, exchange, leaves, upto.or(round));
            }
            (RepairStep::Differing(peer, exchange, after), TreeResult::Differing(leaves)) => {
                if leaves.is_empty() {
                    self.send_key_digest_page(
                        cx,
                        peer,
                        exchange,
                        leaves,
                        after,
                        (Vec::new(), None),
                    );
                } else {
                    self.read_key_digest_page(cx, peer, exchange, leaves, after);
                }
            }
            (RepairStep::Keys(peer, exchange, leaves, after), TreeResult::Keys { keys, upto }) => {
                self.send_key_digest_page(cx, peer, exchange, leaves, after, (keys, upto));
            }
            (
                RepairStep::Compare(peer, exchange, leaves, theirs),
                TreeResult::Keys { keys, upto },
            ) => {
                self.compare_digest_page(cx, peer, exchange, leaves, (&keys, &theirs), upto);
            }
            (
                RepairStep::Stream(peer, incarnation, after),
                TreeResult::Stream { page, bytes, next },
            ) => {
                self.send_stream_page(cx, peer, (incarnation, after), (page, bytes), next);
            }
            (step, found) => {
                cx.add_trace_note(Note::UnexpectedRepairResult(format!(
                    "{step:?} found {found:?}"
                )));
            }
        }
    }
}
