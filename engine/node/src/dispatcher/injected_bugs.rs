//! The hooks through which [injected bugs](crate::base::mutant) enter a node. The hooks alter the protocols' inputs
//! and outputs instead of the protocols themselves. With no bug enabled, each hook costs one branch.
//!
//! | Hook | What a bug does there |
//! |---|---|
//! | `context/injected_bugs.rs` | falsifies values from the context: replicas, quorums, the clock, the node's incarnation; alters a storage operation or its continuation |
//! | this file | alters or drops a message, storage result or timer, or handles it under different settings |
//! | `replica/injected_bugs.rs` | makes the storage layer execute an operation incorrectly |
//! | `engine/sim/src/drive.rs` | violates a guarantee of the driver: `skip-fsync`, `reuse-dot` |
//!
//! Some bugs are wrong decisions based on a protocol's private state, which no hook can see. These bugs are written
//! inline, where the decision is made:
//!
//! | Bug | Module | Private state involved |
//! |---|---|---|
//! | `sloppy-as-strict` | `write` | which hints are durable, in addition to the acknowledgments |
//! | `ignore-session` | `read` | the check of the result against the session token, which also determines the replicas to contact |
//! | `backward-read-repair` | `read` | the oldest reply; the overwrite itself is injected by a hook |
//! | `scan-gap` | `scan` | the first key that a page leaves out |
//! | `eager-accept` | `paxos` | a proposer's message to its local acceptor, which never leaves the protocol |
//! | `leave-proposal` | `paxos` | whether the replies to a read agree |
//! | `apply-twice` | `paxos` | the state that a round builds on, which may be cached from the previous round |
//! | `erase-at-once` | `paxos` | whether a register is due for garbage collection; the acceptors' half of the bug is in `replica` |
//! | `skip-epoch` | `topology`, `write` | buffered messages, unsolicited topology documents, acknowledgments already counted |
//!
//! The bugs of the data services are inline too, in `replica/partitions/services.rs` and `engine/services/src/data`.

use super::Node;
use crate::NodeId;
use crate::base::mutant::Mutant;
use crate::context::{Continuation, NodeTimer, PaxosStep, RegisterStep, WriteTimer};
use crate::messages::{Message, PaxosMessage, WriteMessage};
use crate::replica::StoreResult;
use crate::types::{Ballot, Hints, Purge, Settings, Vote};

/// Delivers a peer's message, unless `bug` drops it. The bug may also alter the message first.
#[cold]
pub(crate) fn deliver_with_bug(node: &mut Node, bug: Mutant, from: NodeId, mut message: Message) {
    match (bug, &mut message) {
        (Mutant::DeafToDead, Message::Gossip(_)) if node.cx.is_peer_dead(from) => return,
        // Create a new reservation even if the original was already used, so that a duplicated message is applied
        // twice.
        (Mutant::ForwardTwice, Message::Write(WriteMessage::Forward(id, number, _))) => {
            node.protocols.writes.take_reservation(&node.cx, *number);
            *number = node
                .protocols
                .writes
                .reserve_forward_slot(&node.cx, from, *id);
        }
        (Mutant::ReuseBallot, Message::Paxos(PaxosMessage::Refused(_, under, promised)))
            if has_same_proposer(*under, *promised) =>
        {
            return;
        }
        _ => {}
    }
    node.deliver_message(from, message);
}

/// Delivers the result of a storage operation, unless `bug` drops it or changes how it is handled.
#[cold]
pub(crate) fn on_storage_result_with_bug(
    node: &mut Node,
    bug: Mutant,
    step: Continuation,
    result: StoreResult,
) {
    match (bug, &step, &result) {
        (Mutant::PurgeEarly, Continuation::Purge(_), _) => with_temporary_settings(
            node,
            |settings| settings.purge = Purge::Grace,
            |node| node.on_storage_result(step, result),
        ),
        // Also drop rejections from the local acceptor, which arrive as storage results instead of messages.
        (
            Mutant::ReuseBallot,
            Continuation::Register(RegisterStep::Vote(
                to,
                PaxosStep::Promise(_, under) | PaxosStep::Accept(_, under),
            )),
            StoreResult::Voted(Vote::Refused(promised), _),
        ) if *to == node.cx.id && has_same_proposer(*under, *promised) => {}
        _ => node.on_storage_result(step, result),
    }
}

/// Delivers a timer that has fired, with altered settings if `bug` applies to that timer.
#[cold]
pub(crate) fn on_timer_with_bug(node: &mut Node, bug: Mutant, timer: NodeTimer) {
    match (bug, &timer) {
        (Mutant::DropHints, NodeTimer::Write(WriteTimer::Deadline(_))) => with_temporary_settings(
            node,
            |settings| settings.hints = Hints::Off,
            |node| node.on_timer(timer),
        ),
        _ => node.on_timer(timer),
    }
}

/// Returns whether both ballots come from the same node. With the `ReuseBallot` bug, a proposer can't tell its
/// incarnations apart, so it treats such a ballot as its own and ignores the rejection.
fn has_same_proposer(under: Ballot, promised: Ballot) -> bool {
    promised.node == under.node
}

/// Runs `take` with the node's settings temporarily modified by `change`.
fn with_temporary_settings(
    node: &mut Node,
    change: impl FnOnce(&mut Settings),
    take: impl FnOnce(&mut Node),
) {
    let right = node.cx.settings.clone();
    change(&mut node.cx.settings);
    take(node);
    node.cx.settings = right;
}
