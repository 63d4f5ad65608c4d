//! The state of the replicas, proposers and collectors in the tombstone collection model.

use super::super::ballot::{Ballot, Log};
use super::super::history::History;
use super::super::messages::{Answer, Report, Request, Step, Waiting, is_awaited, tidy};

pub const OWNERS: usize = 3;
/// The lowest ID of a delete. Updates with this ID or a higher one write a tombstone.
pub const DELETES: u8 = 8;

pub fn is_tombstone(log: Log) -> bool {
    log.last().is_some_and(|id| id >= DELETES)
}

/// A replica's low-water mark, which summarizes all the records it has erased. It supplies the promised ballot and the
/// version for a register that has no record.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct LowWaterMark {
    pub ballot: Ballot,
    pub version: u8,
}

/// A replica's Paxos state for the register. All fields are zero if the replica has no record.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Held {
    pub promised: Ballot,
    pub accepted: Ballot,
    pub log: Log,
}

impl Report {
    /// Combines two replicas' reports by taking the state accepted at the higher ballot. If neither has accepted
    /// anything, the result is an empty state at the higher reported version.
    pub fn with(self, other: Self) -> Self {
        if self.accepted == other.accepted {
            let log = self.log.max(other.log);
            let gone = self.gone.max(other.gone);
            return Self { log, gone, ..self };
        }
        self.max(other)
    }
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Owner {
    pub held: Held,
    pub low_water_mark: LowWaterMark,
    pub gone: u8,
    pub sent: Vec<Answer>,
}

impl Owner {
    pub fn promised(&self) -> Ballot {
        self.held.promised.max(self.low_water_mark.ballot)
    }

    pub fn report(&self) -> Report {
        if self.held.accepted == Ballot::default() {
            Report {
                accepted: Ballot::default(),
                log: Log::erased(self.low_water_mark.version),
                gone: self.gone,
            }
        } else {
            Report {
                accepted: self.held.accepted,
                log: self.held.log,
                gone: 0,
            }
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposer {
    pub round: u8,
    /// The number of Prepare attempts made so far for the current operation.
    pub tries: u8,
    pub step: Step,
    pub done: u8,
    pub cached: Option<(Ballot, Log)>,
    /// The version that the current update had in its most recent Accept, if one was sent.
    pub proposed: Option<u8>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    pub owners: [Owner; OWNERS],
    /// The clients' proposers, followed by the collectors.
    pub proposers: Vec<Proposer>,
    pub requests: Vec<Request>,
    /// The number of times that garbage collecting other registers has raised a low-water mark.
    pub others: u8,
    pub history: History,
}

impl State {
    pub fn accepted(&self, ballot: Ballot) -> usize {
        let accepted = Answer::Accepted { to: ballot };
        let owners = self.owners.iter();
        owners
            .filter(|owner| owner.sent.contains(&accepted))
            .count()
    }

    /// Shrinks the state space by dropping messages that can no longer have any effect. If `sorted` is set, also sorts
    /// the replicas so that symmetric states compare equal.
    pub fn tidy(&mut self, sorted: bool) {
        for owner in &mut self.owners {
            let awaited = |answer: &Answer| is_awaited(answer, &self.proposers);
            owner.sent.retain(awaited);
        }
        let owners = &self.owners;
        tidy(&mut self.requests, &self.proposers, |request| {
            owners.iter().any(|owner| match *request {
                Request::Accept { ballot, .. } => owner.promised() <= ballot,
                Request::Erase { ballot, .. } => owner.held.accepted <= ballot,
                _ => false,
            })
        });
        if sorted {
            self.owners.sort_unstable();
        }
    }
}

impl Waiting for Proposer {
    fn waiting(&self) -> (Step, u8, u8) {
        (self.step, 0, self.done)
    }
}
