//! Injected bugs that falsify the values that the context gives to protocols, or alter a storage operation. Each
//! function takes the correct value and leaves it unchanged unless its bug is enabled.

use super::continuations::{Continuation, WriteStep};
use super::quorums::{Participants, Quorums};
use super::{IssuedStorageOp, NodeContext};
use crate::base::id::Nodes;
use crate::base::mutant::Mutant;
use crate::base::time::Wall;
use crate::messages::WriteMessage;
use crate::replica::StoreOp;
use crate::types::{Level, Request, StampedBy};

/// Makes a key's preference list name its first node twice, if the `RepeatOwner` bug is enabled.
pub(crate) fn alter_preference_list(cx: &NodeContext, nodes: &mut Nodes) {
    if cx.settings.has(Mutant::RepeatOwner) && nodes.len() > 1 {
        nodes[1] = nodes[0];
    }
}

/// Makes a request count only the pending replicas during a topology change, if the `NewQuorumOnly` bug is enabled.
pub(crate) fn alter_owner_sets(cx: &NodeContext, owners: &mut Nodes, pending: &mut Nodes) {
    if cx.settings.has(Mutant::NewQuorumOnly) && !pending.is_empty() {
        *owners = core::mem::take(pending);
    }
}

/// Halves a TTL if the `ExpireEarly` bug is enabled, and doubles it if the `ExpireLate` bug is.
pub(crate) fn ttl_ms_with_bug(cx: &NodeContext, ms: u64) -> u64 {
    match cx.settings.mutant {
        Some(Mutant::ExpireEarly) => ms.div_ceil(2),
        Some(Mutant::ExpireLate) => ms.saturating_mul(2),
        _ => ms,
    }
}

/// Makes a write wait for one acknowledgment too few, if the `ShortQuorum` bug is enabled.
pub(crate) fn alter_write_quorums(cx: &NodeContext, quorums: &mut Quorums) {
    if cx.settings.has(Mutant::ShortQuorum) {
        quorums.lower_by_one();
    }
}

/// Makes the read that precedes a removal wait for only one replica, if the `HastyRemove` bug is enabled.
pub(crate) fn alter_pre_read_quorums(cx: &NodeContext, request: &Request, quorums: &mut Quorums) {
    if cx.settings.has(Mutant::HastyRemove)
        && let Ok(one) = cx.quorums_for_key(
            &request.key,
            (Level::Count(1), cx.zone_of(cx.id)),
            Participants::Both,
        )
    {
        *quorums = one;
    }
}

/// Returns whether this node serves reads from local data. With the `EagerRebuild` bug, it does so even while
/// rebuilding.
pub(crate) fn serves_reads_with_bug(cx: &NodeContext, answers: bool) -> bool {
    answers || cx.settings.has(Mutant::EagerRebuild)
}

/// Returns the clock that timestamps a write. With the `RawClock` bug, this is always the raw wall clock.
pub(crate) fn timestamp_source_with_bug(cx: &NodeContext, clock: StampedBy) -> StampedBy {
    match cx.settings.has(Mutant::RawClock) {
        true => StampedBy::Wall,
        false => clock,
    }
}

/// Returns the incarnation to put in Paxos ballots. With the `ReuseBallot` bug, this is always 0.
pub(crate) fn ballot_incarnation_with_bug(cx: &NodeContext, incarnation: u32) -> u32 {
    match cx.settings.has(Mutant::ReuseBallot) {
        true => 0,
        false => incarnation,
    }
}

/// Applies `bug` to a storage operation that is about to be issued, or to its continuation.
#[cold]
pub(crate) fn alter_storage_op(
    cx: &mut NodeContext,
    bug: Mutant,
    op: &mut StoreOp,
    issued: &mut IssuedStorageOp,
) {
    match (bug, &mut *op, &issued.step) {
        (Mutant::EarlyAck, _, &Continuation::Write(WriteStep::For(peer, id))) => {
            cx.send(peer, WriteMessage::Ack(id));
            issued.step = Continuation::Nothing;
        }
        (
            Mutant::LocalDeadline,
            StoreOp::MergeOne(_, cell),
            Continuation::Write(WriteStep::For(..)),
        ) => {
            let now = cx.now.wall.0;
            *cell = core::mem::take(cell).with_deadlines(|deadline, stamp| {
                Wall(now + deadline.0.saturating_sub(stamp.wall_ms))
            });
        }
        (
            Mutant::IgnoreToken,
            StoreOp::Write { writer, .. }
            | StoreOp::Update { writer, .. }
            | StoreOp::Remove { writer, .. },
            _,
        ) => writer.token = None,
        (Mutant::BackwardRepair, StoreOp::Merge(cells), Continuation::Nothing) => {
            *op = StoreOp::Overwrite(core::mem::take(cells));
        }
        (Mutant::ForgetAcceptors, StoreOp::Import(page, _), _) => page.registers.clear(),
        (Mutant::SkipEpoch, ..) => issued.counts_in = None,
        _ => {}
    }
}
