//! The proposer phases, requests and responses shared by the register models. Models with a fixed replica set always
//! use epoch 0.

use super::ballot::{Ballot, Log};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Step {
    Idle,
    Preparing(Ballot),
    Accepting {
        ballot: Ballot,
        log: Log,
        next: Ballot,
    },
    Querying,
    /// A collector's final phase. Every replica has accepted the tombstone, so each may now erase it.
    Erasing,
    /// The proposer has stopped, either because a collector found no tombstone or because a client's update ended with
    /// an ambiguous result.
    Over,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Request {
    Prepare {
        epoch: u8,
        ballot: Ballot,
    },
    Accept {
        epoch: u8,
        ballot: Ballot,
        log: Log,
        next: Ballot,
    },
    /// Asks for a replica's accepted state. `node` and `operation` identify the proposer and its read.
    Query {
        epoch: u8,
        node: u8,
        operation: u8,
    },
    /// Notifies a replica that a majority has accepted the proposal at this ballot.
    Chosen(Ballot),
    /// Tells a replica that it may erase the tombstone that it accepted at `ballot` with a promise for `next`.
    Erase {
        ballot: Ballot,
        next: Ballot,
    },
}

/// The accepted ballot and register state that a replica reports in response to a Prepare or a Query.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Report {
    pub accepted: Ballot,
    pub log: Log,
    /// The version of the tombstone that the replica erased last. This is not part of the protocol. The checker uses it
    /// to position a read that found no value in the history.
    pub gone: u8,
}

/// A replica's response to a proposer. Responses to a ballot omit the epoch, because each ballot belongs to only one
/// epoch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Answer {
    Promised {
        to: Ballot,
        report: Report,
    },
    Accepted {
        to: Ballot,
    },
    Queried {
        epoch: u8,
        node: u8,
        operation: u8,
        report: Report,
    },
}

/// Exposes a proposer's current phase, its epoch and its number of completed operations, which together determine the
/// responses that it is waiting for.
pub trait Waiting {
    fn waiting(&self) -> (Step, u8, u8);
}

impl Answer {
    /// Returns whether `proposer`, whose index is `number`, is waiting for this response.
    fn is_for(&self, number: usize, proposer: &impl Waiting) -> bool {
        let (step, now, done) = proposer.waiting();
        match (*self, step) {
            (Self::Promised { to, .. }, Step::Preparing(ballot))
            | (Self::Accepted { to }, Step::Accepting { ballot, .. }) => to == ballot,
            (
                Self::Queried {
                    epoch,
                    node,
                    operation,
                    ..
                },
                Step::Querying,
            ) => (epoch, usize::from(node), operation) == (now, number, done),
            _ => false,
        }
    }
}

/// Adds a message to the sorted set of in-flight messages, unless it is already there.
pub fn send<M: Ord>(messages: &mut Vec<M>, message: M) {
    if let Err(place) = messages.binary_search(&message) {
        messages.insert(place, message);
    }
}

/// Returns whether any proposer is waiting for the given response.
pub fn is_awaited(answer: &Answer, proposers: &[impl Waiting]) -> bool {
    let mut numbered = proposers.iter().enumerate();
    numbered.any(|(number, proposer)| answer.is_for(number, proposer))
}

/// Returns the report addressed to proposer `number` among the responses that one replica has `sent`. Only the first
/// match counts, because later ones are duplicates.
pub fn report(sent: &[Answer], number: usize, proposers: &[impl Waiting]) -> Option<Report> {
    let mut answers = sent.iter();
    answers.find_map(|answer| match *answer {
        Answer::Promised { report, .. } | Answer::Queried { report, .. }
            if answer.is_for(number, &proposers[number]) =>
        {
            Some(report)
        }
        _ => None,
    })
}

/// Drops requests that can no longer have any effect. For a request that changes a replica's accepted state, `reaches`
/// says whether it still can.
///
/// A Prepare that no proposer is waiting for is dropped too. It could only make acceptors reject more requests, so
/// every outcome that is possible with it is also possible without it.
pub fn tidy(
    requests: &mut Vec<Request>,
    proposers: &[impl Waiting],
    reaches: impl Fn(&Request) -> bool,
) {
    requests.retain(|request| match *request {
        Request::Prepare { ballot, .. } => proposers
            .iter()
            .any(|proposer| proposer.waiting().0 == Step::Preparing(ballot)),
        Request::Query {
            epoch,
            node,
            operation,
        } => proposers[usize::from(node)].waiting() == (Step::Querying, epoch, operation),
        _ => reaches(request),
    });
}
