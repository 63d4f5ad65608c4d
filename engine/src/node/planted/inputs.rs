//! Bugs on the way from the node to the part that an input is for.

use crate::NodeId;
use crate::base::mutant::Mutant;
use crate::node::paxos::{Ballot, PaxosMessage, PaxosStep, RegisterStep, Vote};
use crate::node::pending::{Alarm, Continuation};
use crate::node::write::{WriteAlarm, WriteMessage};
use crate::node::{Hints, Message, Node, Purge, Settings, StoreResult};

/// A peer's message.
#[cold]
pub(in crate::node) fn deliver(node: &mut Node, bug: Mutant, from: NodeId, mut message: Message) {
    match (bug, &mut message) {
        (Mutant::DeafToDead, Message::Gossip(_)) if node.cx.is_dead(from) => return,
        // Whether or not its place was used up, it finds one.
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

/// What the disk has answered.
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
        // The refusal of its own acceptor, which is no message.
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

/// A timer that came due.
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

/// Who does not tell its lives apart takes the ballots of all of them for its own, and no refusal for them to heart.
fn seems_own(under: Ballot, promised: Ballot) -> bool {
    promised.node == under.node
}

/// Has the node take one input under other settings.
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
