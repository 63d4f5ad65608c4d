//! Injected bugs that alter or drop an input before it reaches its component.

use crate::NodeId;
use crate::base::mutant::Mutant;
use crate::node::paxos::{Ballot, PaxosMessage, PaxosStep, RegisterStep, Vote};
use crate::node::pending::{Alarm, Continuation};
use crate::node::write::{WriteAlarm, WriteMessage};
use crate::node::{Hints, Message, Node, Purge, Settings, StoreResult};

/// Delivers a peer's message, unless `bug` drops it. The bug may also alter the message first.
#[cold]
pub(in crate::node) fn deliver(node: &mut Node, bug: Mutant, from: NodeId, mut message: Message) {
    match (bug, &mut message) {
        (Mutant::DeafToDead, Message::Gossip(_)) if node.cx.is_dead(from) => return,
        // Create a new reservation even if the original was already used, so that a duplicated message is applied
        // twice.
        (Mutant::ForwardTwice, Message::Write(WriteMessage::Forward(id, number, _))) => {
            node.writes.release(&node.cx, *number);
            *number = node.writes.reserve(&node.cx, from, *id);
        }
        (Mutant::ReuseBallot, Message::Paxos(PaxosMessage::Refused(_, under, promised)))
            if seems_own(*under, *promised) =>
        {
            return;
        }
        _ => {}
    }
    node.deliver(from, message);
}

/// Delivers the result of a storage operation, unless `bug` drops it or changes how it is handled.
#[cold]
pub(in crate::node) fn on_stored(
    node: &mut Node,
    bug: Mutant,
    step: Continuation,
    result: StoreResult,
) {
    match (bug, &step, &result) {
        (Mutant::PurgeEarly, Continuation::Purge(_), _) => with_settings(
            node,
            |settings| settings.purge = Purge::Grace,
            |node| node.on_stored(step, result),
        ),
        // Also drop rejections from the local acceptor, which arrive as storage results instead of messages.
        (
            Mutant::ReuseBallot,
            Continuation::Register(RegisterStep::Vote(
                to,
                PaxosStep::Promise(_, under) | PaxosStep::Accept(_, under),
            )),
            StoreResult::Voted(Vote::Refused(promised), _),
        ) if *to == node.cx.id && seems_own(*under, *promised) => {}
        _ => node.on_stored(step, result),
    }
}

/// Delivers a timer that has fired, with altered settings if `bug` applies to that timer.
#[cold]
pub(in crate::node) fn on_alarm(node: &mut Node, bug: Mutant, alarm: Alarm) {
    match (bug, &alarm) {
        (Mutant::DropHints, Alarm::Write(WriteAlarm::Deadline(_))) => with_settings(
            node,
            |settings| settings.hints = Hints::Off,
            |node| node.on_alarm(alarm),
        ),
        _ => node.on_alarm(alarm),
    }
}

/// Returns whether both ballots come from the same node. With the `ReuseBallot` bug, a proposer can't tell its
/// incarnations apart, so it treats such a ballot as its own and ignores the rejection.
fn seems_own(under: Ballot, promised: Ballot) -> bool {
    promised.node == under.node
}

/// Runs `take` with the node's settings temporarily modified by `change`.
fn with_settings(
    node: &mut Node,
    change: impl FnOnce(&mut Settings),
    take: impl FnOnce(&mut Node),
) {
    let right = node.cx.settings.clone();
    change(&mut node.cx.settings);
    take(node);
    node.cx.settings = right;
}
