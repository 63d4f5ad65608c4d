//! Lessons 4 and 7: compare-and-set. Each key is a register whose replicas reach consensus on every new state.
//!
//! The protocol is CASPaxos (Rystsov 2018, "CASPaxos: Replicated State Machines without logs"), which is Paxos
//! (Lamport 2001) without a log. The replicas repeatedly agree on the state itself, each time under a higher ballot.
//!
//! ```text
//!  client      proposer                    replicas (the acceptors)
//!    | cas k --> |  Prepare(ballot) ---------> |  each promises to reject lower ballots and returns its state
//!    |           | <-- Promised(state) ------- |
//!    |           |  applies the change to the newest state from a majority
//!    |           |  Accept(ballot, state') --> |  each accepts state' and promises the proposer's next ballot
//!    | <-- ok -- | <-- Accepted -------------- |  state' is chosen once a majority has accepted it
//! ```
//!
//! The same proposer's next change skips the prepare phase. It takes one round trip, unless another proposer has
//! intervened.
//!
//! | Item | Responsibility |
//! |---|---|
//! | [`Ballot`], [`RegisterState`], [`Acceptor`], [`Acceptors`] | the protocol's own, without a node |
//! | `collect`, [`Floor`] | forgetting registers that were deleted |
//! | `background` | schedules purges of deleted registers, and brings stale replicas up to date |
//! | `serial` | a client's request, from its beginning to its end |
//! | `proposer` | the proposals of one node |
//! | this file | routes messages between proposers and acceptors, and filters invalid ones |
//!
//! Invariants:
//!
//! - An acceptor's state is durable before the acceptor replies.
//! - A change takes effect at most once even if several proposals carry it, because the state records the latest
//!   changes.
//! - A failed condition is reported only against a state that is known to be chosen.
//! - An error indicates whether the change may have taken effect.

mod acceptor;
mod acceptors;
mod background;
mod ballot;
mod collect;
mod message;
mod page;
mod proposer;
mod request;
mod serial;
mod state;
#[cfg(test)]
mod tests;

use core::time::Duration;

use bytes::Bytes;

pub use acceptor::{Acceptor, Vote};
pub use acceptors::Acceptors;
pub use ballot::Ballot;
pub use collect::Floor;
pub use message::PaxosMessage;
pub(super) use page::{RegisterPage, agreed_value};
pub(super) use proposer::RegisterProposer;
use proposer::key_slot;
use request::QueryReply;
pub use state::{Condition, DoneOperation, Edit, OperationId, RegisterState};

use super::context::NodeContext;
use super::replica::{RegisterOp, StoreOp, StoreResult};
use super::topology::is_log_key;
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::BALLOT_ROUND_MAX;
use crate::base::mutant::Mutant;

/// The minimum time that a serial read waits for acceptors to reply before it falls back to a full Paxos round.
const QUERY_PATIENCE: Duration = Duration::from_millis(20);

/// The kind of request that an acceptor is handling, which determines its reply.
#[derive(Clone, Copy, Debug)]
pub(super) enum PaxosStep {
    /// A prepare request, with its proposal id and ballot.
    Promise(u64, Ballot),
    /// An accept request, with its proposal id and ballot.
    Accept(u64, Ballot),
    /// A read, with the [`key_slot`] of its key.
    Query(RequestId, u16),
    /// An erase or chosen notification, which needs no reply.
    Learn,
}

/// The step to run when a storage operation on registers completes.
#[derive(Debug)]
pub(super) enum RegisterStep {
    /// Send the local acceptor's reply to this proposer node.
    Vote(NodeId, PaxosStep),
    /// Start garbage collection of the deleted registers that a scan found.
    LookedForDead,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum RegisterAlarm {
    Deadline(RequestId),
    /// A serial read's query to the acceptors has timed out.
    QueryUnanswered(RequestId),
    /// The backoff or the retransmission timeout of the proposal with this id has elapsed.
    Proposal(u64),
    /// The pause between two pages of the search for deleted registers is over.
    NextPage,
    /// The oldest delayed erase is due.
    Erase,
}

impl RegisterProposer {
    /// Sends a Paxos message to a node, or handles it directly if the recipient is this node.
    fn say(&mut self, cx: &mut NodeContext, to: NodeId, message: PaxosMessage) {
        if to == cx.id {
            self.receive(cx, to, message);
        } else {
            cx.send(to, message);
        }
    }

    /// Handles a Paxos message from a proposer or an acceptor.
    pub(super) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: PaxosMessage) {
        if message.round() > BALLOT_ROUND_MAX {
            cx.note(format!(
                "refused a '{}' of {from}: its ballot is beyond the last",
                message.label()
            ));
            return;
        }
        match message {
            PaxosMessage::Prepare(number, key, ballot) => {
                let op = RegisterOp::Prepare(key.clone(), ballot);
                self.vote(cx, from, &key, op, PaxosStep::Promise(number, ballot));
            }
            PaxosMessage::Accept(number, key, ballot, next, state) => {
                if state.value.is_none() && from != cx.id {
                    self.on_tombstone(&key, next, &state);
                }
                if cx.settings.has(Mutant::EagerAccept) && cx.votes_on(&key) {
                    self.say(cx, from, PaxosMessage::Accepted(number, ballot));
                }
                let op = RegisterOp::Accept(key.clone(), ballot, next, state);
                self.vote(cx, from, &key, op, PaxosStep::Accept(number, ballot));
            }
            // This node stores no copy of the register. The reader only asks which proposals it has abandoned.
            PaxosMessage::Query(id, key) if !cx.acceptors(&key).contains(cx.id) => {
                let abandoned = self.abandoned_below(cx, key_slot(&key));
                self.say(
                    cx,
                    from,
                    PaxosMessage::Report(id, Box::default(), abandoned),
                );
            }
            PaxosMessage::Query(id, key) => {
                let op = RegisterOp::Query(key.clone());
                self.vote(cx, from, &key, op, PaxosStep::Query(id, key_slot(&key)));
            }
            PaxosMessage::Erase(key, ballot) => {
                let op = RegisterOp::Erase(key.clone(), ballot);
                self.vote(cx, from, &key, op, PaxosStep::Learn);
            }
            PaxosMessage::Chosen(key, ballot) => {
                let op = RegisterOp::Chosen(key.clone(), ballot);
                self.vote(cx, from, &key, op, PaxosStep::Learn);
            }
            PaxosMessage::Promised(number, ballot, accepted, state) => {
                self.on_promised(cx, from, number, (ballot, accepted, state));
            }
            PaxosMessage::Blank(number, ballot) => self.on_blank(cx, from, number, ballot),
            PaxosMessage::Accepted(number, ballot) => self.on_accepted(cx, from, number, ballot),
            PaxosMessage::Refused(number, ballot, promised) => {
                self.on_refused(cx, from, number, (ballot, promised));
            }
            PaxosMessage::Report(id, acceptor, abandoned) => {
                self.on_report(
                    cx,
                    id,
                    QueryReply {
                        from,
                        acceptor,
                        abandoned,
                    },
                );
            }
            PaxosMessage::Holds(..) => {}
        }
    }

    fn vote(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        key: &Bytes,
        op: RegisterOp,
        step: PaxosStep,
    ) {
        // It is safe not to reply: the proposer retransmits or reaches a majority without this acceptor.
        if cx.votes_on(key) && !cx.is_swamped() {
            cx.store_in_epoch(StoreOp::Register(op), RegisterStep::Vote(from, step));
        } else if is_log_key(key)
            && cx.outside
            && from != cx.id
            && let PaxosStep::Promise(number, ballot) | PaxosStep::Accept(number, ballot) = step
        {
            let blank = PaxosMessage::Blank(number, ballot);
            cx.send(from, blank);
        }
    }

    /// Handles a completed register operation: sends the acceptor's reply to the proposer, or processes the result of a
    /// scan for deleted registers.
    pub(super) fn on_stored(
        &mut self,
        cx: &mut NodeContext,
        step: RegisterStep,
        result: StoreResult,
    ) {
        let done = match step {
            RegisterStep::Vote(to, step) => {
                let voted = result.voted();
                voted.map(|(verdict, acceptor)| self.on_voted(cx, (to, step), verdict, *acceptor))
            }
            RegisterStep::LookedForDead => self.on_dead(cx, result.dead_registers()),
        };
        if let Err(error) = done {
            cx.note_disk(&error);
        }
    }

    pub(super) fn on_alarm(&mut self, cx: &mut NodeContext, alarm: RegisterAlarm) {
        match alarm {
            RegisterAlarm::Deadline(id) => self.on_deadline(cx, id),
            RegisterAlarm::QueryUnanswered(id) => self.on_silence(cx, id),
            RegisterAlarm::Proposal(number) => self.on_timer(cx, number),
            RegisterAlarm::NextPage => self.read_next_page(cx),
            RegisterAlarm::Erase => self.erase_oldest(cx),
        }
    }

    fn on_voted(
        &mut self,
        cx: &mut NodeContext,
        (to, step): (NodeId, PaxosStep),
        verdict: Vote,
        acceptor: Acceptor,
    ) {
        let message = match (step, verdict) {
            (
                PaxosStep::Promise(number, ballot) | PaxosStep::Accept(number, ballot),
                Vote::Refused(promised),
            ) => PaxosMessage::Refused(number, ballot, promised),
            (PaxosStep::Promise(number, ballot), Vote::Taken) => {
                let (accepted, state) = (acceptor.accepted, Box::new(acceptor.state));
                PaxosMessage::Promised(number, ballot, accepted, state)
            }
            (PaxosStep::Accept(number, ballot), Vote::Taken) => {
                PaxosMessage::Accepted(number, ballot)
            }
            (PaxosStep::Query(id, slot), _) => {
                PaxosMessage::Report(id, Box::new(acceptor), self.abandoned_below(cx, slot))
            }
            (PaxosStep::Learn, _) => return,
        };
        self.say(cx, to, message);
    }
}
