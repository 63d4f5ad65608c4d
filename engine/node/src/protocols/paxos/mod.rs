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
//! | File | Responsibility |
//! |---|---|
//! | `proposer` | runs the rounds: prepare, accept, backoff and retransmission |
//! | `request` | applies one request to a register's state, and responds to its client |
//! | `read` | answers reads and scans without a round if the replicas agree |
//! | `background` | purges deleted registers (see [`LowWaterMark`]), and brings stale replicas up to date |
//! | this file | routes messages between proposers and acceptors, and filters invalid ones |
//!
//! [`Ballot`], [`RegisterState`], [`Acceptor`] and [`Acceptors`] hold the rules of the protocol and work without a
//! node. They are defined in `types/register`, because the replica stores them.
//!
//! Invariants:
//!
//! - An acceptor's state is durable before the acceptor replies.
//! - A change takes effect at most once even if several proposals carry it, because the state records the latest
//!   changes.
//! - A failed condition is reported only against a state that is known to be chosen.
//! - An error indicates whether the change may have taken effect.

mod background;
mod proposer;
mod read;
mod request;
#[cfg(test)]
mod tests;

use bytes::Bytes;

use crate::NodeId;
use crate::base::limits::BALLOT_ROUND_MAX;
use crate::base::mutant::Mutant;
use crate::context::{NodeContext, Note, PaxosStep, RegisterStep, RegisterTimer, Rejection};
use crate::replica::{RegisterOp, StoreOp, StoreResult};
use crate::types::is_log_key;
use proposer::abandoned_proposal_slot;
use request::QueryReply;

pub use crate::messages::PaxosMessage;
pub use crate::types::{
    Acceptor, Acceptors, Ballot, Condition, DoneOperation, Edit, LowWaterMark, OperationId,
    RegisterState, Vote,
};
pub(crate) use proposer::RegisterProposer;

impl RegisterProposer {
    /// Sends a Paxos message to a node, or handles it directly if the recipient is this node.
    fn send(&mut self, cx: &mut NodeContext, to: NodeId, message: PaxosMessage) {
        if to == cx.id {
            self.receive(cx, to, message);
        } else {
            cx.send(to, message);
        }
    }

    /// Handles a Paxos message from a proposer or an acceptor.
    pub(crate) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: PaxosMessage) {
        if message.round() > BALLOT_ROUND_MAX {
            cx.add_trace_note(Note::Rejected(Rejection::Ballot(from, message.label())));
            return;
        }
        match message {
            PaxosMessage::Prepare(number, key, ballot) => {
                let op = RegisterOp::Prepare(key.clone(), ballot);
                self.vote_as_acceptor(cx, from, &key, op, PaxosStep::Promise(number, ballot));
            }
            PaxosMessage::Accept(number, key, ballot, next, state) => {
                if state.value.is_none() && from != cx.id {
                    self.on_tombstone_proposed(&key, next, &state);
                }
                if cx.settings.has(Mutant::EagerAccept) && cx.can_vote_on_register(&key) {
                    self.send(cx, from, PaxosMessage::Accepted(number, ballot));
                }
                let op = RegisterOp::Accept(key.clone(), ballot, next, state);
                self.vote_as_acceptor(cx, from, &key, op, PaxosStep::Accept(number, ballot));
            }
            // This node stores no copy of the register. The reader only asks which proposals it has abandoned.
            PaxosMessage::Query(id, key) if !cx.paxos_acceptors(&key).contains(cx.id) => {
                let abandoned = self.abandoned_ballot_bound(cx, abandoned_proposal_slot(&key));
                self.send(
                    cx,
                    from,
                    PaxosMessage::Report(id, Box::default(), abandoned),
                );
            }
            PaxosMessage::Query(id, key) => {
                let op = RegisterOp::Query(key.clone());
                self.vote_as_acceptor(
                    cx,
                    from,
                    &key,
                    op,
                    PaxosStep::Query(id, abandoned_proposal_slot(&key)),
                );
            }
            PaxosMessage::Erase(key, ballot) => {
                let op = RegisterOp::Erase(key.clone(), ballot);
                self.vote_as_acceptor(cx, from, &key, op, PaxosStep::Learn);
            }
            PaxosMessage::Chosen(key, ballot) => {
                let op = RegisterOp::Chosen(key.clone(), ballot);
                self.vote_as_acceptor(cx, from, &key, op, PaxosStep::Learn);
            }
            PaxosMessage::Promised(number, ballot, accepted, state) => {
                self.on_promised(cx, from, number, (ballot, accepted, state));
            }
            PaxosMessage::Blank(number, ballot) => {
                self.on_wiped_acceptor_reply(cx, from, number, ballot)
            }
            PaxosMessage::Accepted(number, ballot) => self.on_accepted(cx, from, number, ballot),
            PaxosMessage::Refused(number, ballot, promised) => {
                self.on_ballot_rejected(cx, from, number, (ballot, promised));
            }
            PaxosMessage::Report(id, acceptor, abandoned) => {
                self.on_query_reply(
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

    fn vote_as_acceptor(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        key: &Bytes,
        op: RegisterOp,
        step: PaxosStep,
    ) {
        // It is safe not to reply: the proposer retransmits or reaches a majority without this acceptor.
        if cx.can_vote_on_register(key) && !cx.is_overloaded() {
            cx.submit_storage_op_in_epoch(StoreOp::Register(op), RegisterStep::Vote(from, step));
        } else if is_log_key(key)
            && cx.awaiting_readmission
            && from != cx.id
            && let PaxosStep::Promise(number, ballot) | PaxosStep::Accept(number, ballot) = step
        {
            let blank = PaxosMessage::Blank(number, ballot);
            cx.send(from, blank);
        }
    }

    /// Handles a completed register operation: sends the acceptor's reply to the proposer, or processes the result of a
    /// scan for deleted registers.
    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: RegisterStep,
        result: StoreResult,
    ) {
        let done = match step {
            RegisterStep::Vote(to, step) => {
                let voted = result.voted();
                voted.map(|(verdict, acceptor)| {
                    self.send_vote_to_proposer(cx, (to, step), verdict, *acceptor)
                })
            }
            RegisterStep::ScannedForDeleted => {
                self.on_deleted_register_page(cx, result.deleted_registers())
            }
        };
        if let Err(error) = done {
            cx.trace_disk_error(&error);
        }
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext, timer: RegisterTimer) {
        match timer {
            RegisterTimer::Deadline(id) => self.on_deadline(cx, id),
            RegisterTimer::QueryUnanswered(id) => self.on_query_timeout(cx, id),
            RegisterTimer::Proposal(number) => self.on_proposal_timer(cx, number),
            RegisterTimer::NextPage => self.read_deleted_register_page(cx),
            RegisterTimer::Erase => self.erase_oldest_register(cx),
        }
    }

    fn send_vote_to_proposer(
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
            (PaxosStep::Query(id, slot), _) => PaxosMessage::Report(
                id,
                Box::new(acceptor),
                self.abandoned_ballot_bound(cx, slot),
            ),
            (PaxosStep::Learn, _) => return,
        };
        self.send(cx, to, message);
    }
}
