//! The messages between Paxos proposers and acceptors.

use bytes::Bytes;

use super::contents::{CarriedState, MessageContents, display_key, from_description};
use super::wire;
use crate::base::id::RequestId;
use crate::types::{Acceptor, Ballot, LowWaterMark, RegisterState};

/// A Paxos message about one register. A reply repeats the ballot of its request. The leading `u64` is the proposer's
/// id for the proposal, which routes the reply back to that proposal.
#[derive(Clone, Debug)]
pub enum PaxosMessage {
    /// Phase 1 request: asks an acceptor to promise this ballot and to report the state that it last accepted.
    Prepare(u64, Bytes, Ballot),
    /// Phase 1 reply: the acceptor promised the first ballot, and last accepted this state under the second ballot.
    Promised(u64, Ballot, Ballot, Box<RegisterState>),
    /// Phase 2 request: asks an acceptor to accept this state under the first ballot and to promise the second ballot.
    Accept(u64, Bytes, Ballot, Ballot, Box<RegisterState>),
    /// Phase 2 reply: the acceptor accepted the state proposed under this ballot.
    Accepted(u64, Ballot),
    /// The acceptor rejected the first ballot because it has promised the second, higher ballot.
    Refused(u64, Ballot, Ballot),
    /// The acceptor lost its disk and has no state for this register. Only a proposer that also lost its disk uses this
    /// reply.
    Blank(u64, Ballot),
    /// Asks an acceptor for its accepted state, without requesting a promise.
    Query(RequestId, Bytes),
    /// The reply to a query in wire version 1, which [`Report`](Self::Report) replaces. Nodes ignore it.
    Holds(RequestId, Ballot, Ballot, Box<RegisterState>),
    /// Tells an acceptor to erase the register, because all acceptors have accepted a tombstone under this ballot.
    Erase(Bytes, Ballot),
    /// Notifies an acceptor that a majority has accepted this ballot.
    Chosen(Bytes, Ballot),
    /// The reply to a query: the node's acceptor state, and a ballot of its current incarnation. Every proposal for the
    /// key that this incarnation has abandoned had a lower round than that ballot.
    Report(RequestId, Box<Acceptor>, Ballot),
}

impl PaxosMessage {
    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Prepare(_, key, ballot) => {
                from_description(format!("prepare ballot {ballot} for {}", display_key(key)))
            }
            Self::Promised(_, ballot, _, state) => {
                from_description(format!("I promise ballot {ballot}"))
                    .with_payload(CarriedState::Register(state))
            }
            Self::Accept(_, key, ballot, _, state) => {
                from_description(format!("accept ballot {ballot} for {}", display_key(key)))
                    .with_payload(CarriedState::Register(state))
            }
            Self::Accepted(_, ballot) => from_description(format!("ballot {ballot} is accepted")),
            Self::Refused(_, ballot, higher) => from_description(format!(
                "ballot {ballot} is rejected: I have promised {higher}"
            )),
            Self::Blank(..) => from_description("I lost my disk and have no state for this key"),
            Self::Query(_, key) => {
                from_description(format!("send me your state of {}", display_key(key)))
            }
            Self::Holds(.., state) => from_description("this is the state that I have accepted")
                .with_payload(CarriedState::Register(state)),
            Self::Report(_, acceptor, _) => {
                from_description("this is the state that I have accepted")
                    .with_payload(CarriedState::Register(&acceptor.state))
            }
            Self::Erase(key, _) => from_description(format!("purge {}", display_key(key))),
            Self::Chosen(key, ballot) => from_description(format!(
                "ballot {ballot} is chosen for {}",
                display_key(key)
            )),
        }
    }

    /// Returns the highest ballot round in this message, so that the receiver can reject an implausibly large round.
    #[must_use]
    pub fn round(&self) -> u64 {
        match self {
            Self::Prepare(_, _, ballot)
            | Self::Accepted(_, ballot)
            | Self::Blank(_, ballot)
            | Self::Erase(_, ballot)
            | Self::Chosen(_, ballot) => ballot.round,
            Self::Promised(_, one, other, _)
            | Self::Accept(_, _, one, other, _)
            | Self::Refused(_, one, other)
            | Self::Holds(_, one, other, _) => one.round.max(other.round),
            Self::Report(_, acceptor, abandoned) => {
                let ballots = [acceptor.promised, acceptor.accepted, acceptor.chosen];
                ballots
                    .iter()
                    .fold(abandoned.round, |round, ballot| round.max(ballot.round))
            }
            Self::Query(..) => 0,
        }
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Prepare(..) => "prepare",
            Self::Promised(..) => "promised",
            Self::Accept(..) => "accept",
            Self::Accepted(..) => "accepted",
            Self::Refused(..) => "refused",
            Self::Blank(..) => "blank",
            Self::Query(..) => "query",
            Self::Holds(..) | Self::Report(..) => "holds",
            Self::Erase(..) => "erase",
            Self::Chosen(..) => "chosen",
        }
    }
}

wire::enums! {
    PaxosMessage {
        0 Prepare(number, key, ballot),
        1 Promised(number, ballot, accepted, state),
        2 Accept(number, key, ballot, next, state),
        3 Accepted(number, ballot),
        4 Refused(number, ballot, promised),
        5 Blank(number, ballot),
        6 Query(id, key),
        7 Holds(id, accepted, chosen, state),
        8 Erase(key, ballot),
        9 Chosen(key, ballot),
        10 Report(id, acceptor, abandoned),
    }
}

wire::structs! {
    Ballot { round, node, life }
    Acceptor { promised, accepted, chosen, state }
    LowWaterMark { ballot, version }
}
