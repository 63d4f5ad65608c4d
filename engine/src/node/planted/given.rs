//! Bugs in what the context tells the parts. Each function takes the right answer, and leaves it so without its bug.

use crate::base::id::Nodes;
use crate::base::mutant::Mutant;
use crate::node::context::NodeContext;
use crate::node::io::Request;
use crate::node::level::Level;
use crate::node::quorums::{Quorums, Whom};
use crate::node::table::StampedBy;

/// A key's preference list.
pub(in crate::node) fn preference(cx: &NodeContext, nodes: &mut Nodes) {
    if cx.settings.has(Mutant::RepeatOwner) && nodes.len() > 1 {
        nodes[1] = nodes[0];
    }
}

/// The sets of which a request needs a quorum each, while its key moves.
pub(in crate::node) fn owner_sets(cx: &NodeContext, owners: &mut Nodes, coming: &mut Nodes) {
    if cx.settings.has(Mutant::NewQuorumOnly) && !coming.is_empty() {
        *owners = core::mem::take(coming);
    }
}

/// What a write waits for.
pub(in crate::node) fn quorums_to_write(cx: &NodeContext, quorums: &mut Quorums) {
    if cx.settings.has(Mutant::ShortQuorum) {
        quorums.shorten();
    }
}

/// What a removal waits for, to learn what there is.
pub(in crate::node) fn quorums_to_learn(
    cx: &NodeContext,
    request: &Request,
    quorums: &mut Quorums,
) {
    if cx.settings.has(Mutant::HastyRemove)
        && let Ok(one) = cx.quorums(
            &request.key,
            (Level::Count(1), cx.zone_of(cx.id)),
            Whom::Both,
        )
    {
        *quorums = one;
    }
}

/// Whether the disk here is asked in a read.
pub(in crate::node) fn answers_reads(cx: &NodeContext, answers: bool) -> bool {
    answers || cx.settings.has(Mutant::EagerRebuild)
}

/// Which clock stamps a write.
pub(in crate::node) fn stamped_by(cx: &NodeContext, clock: StampedBy) -> StampedBy {
    match cx.settings.has(Mutant::RawClock) {
        true => StampedBy::Wall,
        false => clock,
    }
}

/// The life that ballots bear.
pub(in crate::node) fn ballot_life(cx: &NodeContext, life: u32) -> u32 {
    match cx.settings.has(Mutant::ReuseBallot) {
        true => 0,
        false => life,
    }
}
