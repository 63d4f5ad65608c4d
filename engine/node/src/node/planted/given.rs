//! Injected bugs that falsify the values that the context gives to components. Each function takes the correct value
//! and leaves it unchanged unless its bug is enabled.

use crate::base::id::Nodes;
use crate::base::mutant::Mutant;
use crate::node::context::NodeContext;
use crate::node::io::Request;
use crate::node::level::Level;
use crate::node::quorums::{Quorums, Whom};
use crate::node::table::StampedBy;

/// Makes a key's preference list name its first node twice, if the `RepeatOwner` bug is enabled.
pub(in crate::node) fn preference(cx: &NodeContext, nodes: &mut Nodes) {
    if cx.settings.has(Mutant::RepeatOwner) && nodes.len() > 1 {
        nodes[1] = nodes[0];
    }
}

/// Makes a request count only the pending replicas during a topology change, if the `NewQuorumOnly` bug is enabled.
pub(in crate::node) fn owner_sets(cx: &NodeContext, owners: &mut Nodes, coming: &mut Nodes) {
    if cx.settings.has(Mutant::NewQuorumOnly) && !coming.is_empty() {
        *owners = core::mem::take(coming);
    }
}

/// Makes a write wait for one acknowledgment too few, if the `ShortQuorum` bug is enabled.
pub(in crate::node) fn quorums_to_write(cx: &NodeContext, quorums: &mut Quorums) {
    if cx.settings.has(Mutant::ShortQuorum) {
        quorums.shorten();
    }
}

/// Makes the read that precedes a removal wait for only one replica, if the `HastyRemove` bug is enabled.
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

/// Returns whether this node serves reads from local data. With the `EagerRebuild` bug, it does so even while
/// rebuilding.
pub(in crate::node) fn answers_reads(cx: &NodeContext, answers: bool) -> bool {
    answers || cx.settings.has(Mutant::EagerRebuild)
}

/// Returns the clock that timestamps a write. With the `RawClock` bug, this is always the raw wall clock.
pub(in crate::node) fn stamped_by(cx: &NodeContext, clock: StampedBy) -> StampedBy {
    match cx.settings.has(Mutant::RawClock) {
        true => StampedBy::Wall,
        false => clock,
    }
}

/// Returns the incarnation to put in Paxos ballots. With the `ReuseBallot` bug, this is always 0.
pub(in crate::node) fn ballot_life(cx: &NodeContext, life: u32) -> u32 {
    match cx.settings.has(Mutant::ReuseBallot) {
        true => 0,
        false => life,
    }
}
