//! What proposers and acceptors say to each other.

use bytes::Bytes;

use super::acceptor::Acceptor;
use super::ballot::Ballot;
use super::collect::Floor;
use super::state::RegisterState;
use crate::base::id::RequestId;
use crate::node::contents::{CarriedState, MessageContents, named, says};
use crate::node::wire;

/// A message about one register. What is said under a ballot is answered under it; `u64` numbers the proposer's
/// work on the register, so that an answer finds it.
#[derive(Clone, Debug)]
pub enum PaxosMessage {
    /// To an acceptor: promise to take nothing below this ballot, and tell what you have accepted.
    Prepare(u64, Bytes, Ballot),
    /// From one that did: it had accepted this state under this ballot.
    Promised(u64, Ballot, Ballot, Box<RegisterState>),
    /// To an acceptor: take this state, and promise the second ballot.
    Accept(u64, Bytes, Ballot, Ballot, Box<RegisterState>),
    /// From one that did.
    Accepted(u64, Ballot),
    /// From one that did neither: it has promised this greater one.
    Refused(u64, Ballot, Ballot),
    /// From one that has lost its disk, to another that has: it knows nothing of this register.
    Blank(u64, Ballot),
    /// To an acceptor: what do you hold?
    Query(RequestId, Bytes),
    /// The reply to a query in wire version 1, which [`Report`](Self::Report) replaces. Nodes ignore it.
    Holds(RequestId, Ballot, Ballot, Box<RegisterState>),
    /// To an acceptor: every one has accepted a tombstone under this ballot; forget the register.
    Erase(Bytes, Ballot),
    /// To an acceptor: a majority has accepted this ballot.
    Chosen(Bytes, Ballot),
    /// The reply to a query: the node's acceptor state, and a ballot of its current incarnation. Every proposal for the
    /// key that this incarnation has abandoned had a lower round than that ballot.
    Report(RequestId, Box<Acceptor>, Ballot),
}

impl PaxosMessage {
    pub(in crate::node) fn contents(&self) -> MessageContents<'_> {
        match self {
            Self::Prepare(_, key, ballot) => {
                says(format!("prepare ballot {ballot} for {}", named(key)))
            }
            Self::Promised(_, ballot, _, state) => {
                says(format!("I promise ballot {ballot}")).with(CarriedState::Register(state))
            }
            Self::Accept(_, key, ballot, _, state) => {
                says(format!("accept ballot {ballot} for {}", named(key)))
                    .with(CarriedState::Register(state))
            }
            Self::Accepted(_, ballot) => says(format!("ballot {ballot} is accepted")),
            Self::Refused(_, ballot, higher) => says(format!(
                "ballot {ballot} is rejected: I have promised {higher}"
            )),
            Self::Blank(..) => says("I lost my disk and have no state for this key"),
            Self::Query(_, key) => says(format!("send me your state of {}", named(key))),
            Self::Holds(.., state) => {
                says("this is the state that I have accepted").with(CarriedState::Register(state))
            }
            Self::Report(_, acceptor, _) => says("this is the state that I have accepted")
                .with(CarriedState::Register(&acceptor.state)),
            Self::Erase(key, _) => says(format!("purge {}", named(key))),
            Self::Chosen(key, ballot) => {
                says(format!("ballot {ballot} is chosen for {}", named(key)))
            }
        }
    }

    /// The greatest round that it names: one beyond all sense is not believed.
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

    /// One word for pictures and traces.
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
    Floor { ballot, version }
}
