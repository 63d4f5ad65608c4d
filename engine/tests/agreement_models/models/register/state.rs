//! The state of the register model: its proposers, its acceptors and the messages in flight.

use super::super::ballot::{Ballot, Log};
use super::super::history::History;
use super::super::messages::{Answer, Report, Request, Step, Waiting, is_awaited, tidy};
use super::Bug;

pub const ACCEPTORS: usize = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposer {
    pub incarnation: u8,
    /// The highest round that this proposer has used or requested a promise for.
    pub round: u8,
    pub step: Step,
    /// The number of client operations that this proposer has completed.
    pub done: u8,
    /// A ballot that a majority has already promised, and the state that was last chosen. The next update can use them
    /// to skip Prepare.
    pub cached: Option<(Ballot, Log)>,
    pub seen: Log,
}

/// An acceptor's Paxos state for the register.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Held {
    pub promised: Ballot,
    pub accepted: Ballot,
    pub log: Log,
    /// The highest ballot that this acceptor knows to be chosen.
    pub chosen: Ballot,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Acceptor {
    pub now: Held,
    /// The state that survives a crash. It lags behind `now` only with the `AckBeforeDurable` bug.
    pub durable: Held,
    /// The responses that this acceptor has sent and that are still in flight.
    pub sent: Vec<Answer>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    pub proposers: Vec<Proposer>,
    pub acceptors: [Acceptor; ACCEPTORS],
    pub requests: Vec<Request>,
    pub crashes: u8,
    pub history: History,
}

impl State {
    /// Returns whether every state that an acceptor believes to be chosen is consistent with the results returned to
    /// clients.
    pub fn shows_what_is_chosen(&self) -> bool {
        let mut history = self.history;
        for acceptor in &self.acceptors {
            let held = acceptor.now;
            if held.chosen == held.accepted {
                history.saw(held.log);
            }
        }
        history.wrong.is_none()
    }

    /// Shrinks the state space by dropping messages that can no longer have any effect. Without an injected bug, also
    /// sorts the acceptors so that symmetric states compare equal.
    pub fn tidy(&mut self, bug: Option<Bug>) {
        if matches!(bug, Some(Bug::AckBeforeDurable | Bug::BallotReused)) {
            return;
        }
        for acceptor in &mut self.acceptors {
            let awaited = |answer: &Answer| is_awaited(answer, &self.proposers);
            acceptor.sent.retain(awaited);
        }
        let acceptors = &self.acceptors;
        tidy(&mut self.requests, &self.proposers, |request| {
            acceptors.iter().any(|acceptor| match *request {
                Request::Accept { ballot, .. } => acceptor.now.promised <= ballot,
                Request::Chosen(ballot) => acceptor.now.chosen < ballot,
                _ => false,
            })
        });
        if bug.is_none() {
            self.acceptors.sort_unstable();
        }
    }
}

impl Held {
    pub fn report(&self) -> Report {
        Report {
            accepted: self.accepted,
            log: self.log,
            gone: 0,
        }
    }
}

impl Waiting for Proposer {
    fn waiting(&self) -> (Step, u8, u8) {
        (self.step, 0, self.done)
    }
}

impl Proposer {
    pub fn new(incarnation: u8) -> Self {
        Self {
            incarnation,
            round: 0,
            step: Step::Idle,
            done: 0,
            cached: None,
            seen: Log::default(),
        }
    }
}
