//! A model of deleting a register and garbage collecting its tombstone. The idea comes from CASPaxos (Rystsov 2018),
//! but the steps differ.
//!
//! - **Delete.** A delete is an update that writes a tombstone.
//! - **Collection, phase 1.** The collector sends `Prepare(b)` to a majority and must find a tombstone. ALL replicas
//!   then accept the tombstone again at ballot `b`, and promise `next(b)`.
//! - **Collection, phase 2.** The collector sends `Erase(b)`. A replica whose record is unchanged since phase 1,
//!   including its promise, erases the record. In the same write it raises its low-water mark (`LowWaterMark`) to the promised
//!   ballot, and to the tombstone's version plus a gap.
//! - **Missing record.** A replica without a record has accepted nothing, and takes its promise and version from its
//!   low-water mark.
//! - **Proposer.** If no replica has accepted anything, the proposer continues from the highest reported version.
//!   Suppose that it has already sent its update in an Accept, and later finds a state that lacks the update and is at
//!   least a gap higher. It cannot tell whether the update was applied, so the result is ambiguous.
//! - **Read.** A read needs a majority with the same accepted ballot, where "nothing accepted" also counts as a match.
//!   A read that finds nothing returns no version.
//!
//! The low-water mark is per node, so collecting other registers raises it too. The gap is larger than the number of
//! updates that a state remembers.

use stateright::{Model, Property};

use super::ballot::{Ballot, Log};
use super::history::History;
use super::messages::{Answer, Request, Step, is_awaited, send};
use state::{Held, OWNERS, Proposer, State};

/// A client operation. In this model, an update with an ID of 8 or higher is a delete.
pub use super::register::Op;

mod proposer;
pub mod state;

/// The number of versions skipped between an erased tombstone and the register's next value.
pub const GAP: u8 = 10;
/// The ballot and version to which garbage collecting other registers raises a replica's low-water mark.
const OTHERS: state::LowWaterMark = state::LowWaterMark {
    ballot: Ballot {
        round: 1,
        node: 9,
        incarnation: 1,
    },
    version: 20,
};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bug {
    /// The collector erases the tombstone once a majority has accepted it, instead of waiting for all replicas.
    ErasedAtOnce,
    /// Erasing a tombstone does not raise the ballot in the replica's low-water mark.
    LowWaterMarkForgotten,
    /// Erasing a tombstone does not raise the version in the replica's low-water mark.
    VersionForgotten,
    /// A proposer applies its update again, instead of reporting an ambiguous result, when the register was erased
    /// after its first attempt.
    BegunAnew,
    /// A replica erases the tombstone even though it has since promised a higher ballot, and it forgets that promise.
    PromiseIgnored,
    /// A replica erases the tombstone even though it has since promised a higher ballot, but its low-water mark
    /// preserves that promise.
    PromiseKept,
    /// The collector's Accept does not request a promise for the next ballot, so a duplicate of that Accept can succeed
    /// after the tombstone is erased.
    NextUnasked,
    /// A read that finds no value returns the highest version among the replicas' low-water marks.
    ///
    /// The marks differ between replicas, so such a read must report no version. Suppose that it reaches one replica
    /// before the tombstone does, and then one that has already erased the tombstone. The other two replicas still hold
    /// the tombstone, so the next update gets its version plus one, which can be lower than the reported mark.
    LowWaterMarkShown,
}

/// The configuration and bounds for one run of the tombstone collection model.
#[derive(Clone)]
pub struct Collecting {
    pub bug: Option<Bug>,
    pub clients: Vec<Vec<Op>>,
    pub collectors: usize,
    /// The maximum number of Prepare attempts for each update.
    pub tries: u8,
    /// Whether an update's first Prepare uses a low ballot, like a long-delayed request. Otherwise it starts above
    /// every promised ballot, as it would after a rejection.
    pub low: bool,
    pub asks_next: bool,
    /// The maximum number of times that garbage collecting other registers raises a replica's low-water mark.
    pub others: u8,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    Begin { proposer: usize },
    Deliver { owner: usize, request: Request },
    Hear { proposer: usize, from: [usize; 2] },
    Chosen { proposer: usize },
    Again { proposer: usize },
    OtherErased { owner: usize },
}

impl Collecting {
    fn deliver(&self, state: &mut State, index: usize, request: Request) -> Option<()> {
        let owner = &mut state.owners[index];
        let (promised, report) = (owner.promised(), owner.report());
        let answer = match request {
            Request::Prepare { ballot, .. } if ballot >= promised => {
                owner.held.promised = ballot;
                Answer::Promised { to: ballot, report }
            }
            Request::Accept {
                ballot, log, next, ..
            } if ballot >= promised => {
                owner.held = Held {
                    promised: next.max(ballot),
                    accepted: ballot,
                    log,
                };
                Answer::Accepted { to: ballot }
            }
            Request::Query {
                epoch,
                node,
                operation,
            } => Answer::Queried {
                epoch,
                node,
                operation,
                report,
            },
            Request::Erase { ballot, next } => return self.erase(state, index, ballot, next),
            _ => return None,
        };
        if is_awaited(&answer, &state.proposers) {
            send(&mut state.owners[index].sent, answer);
        }
        Some(())
    }

    fn erase(&self, state: &mut State, index: usize, ballot: Ballot, next: Ballot) -> Option<()> {
        let owner = &mut state.owners[index];
        let held = owner.held;
        let (lost, kept) = (Some(Bug::PromiseIgnored), Some(Bug::PromiseKept));
        let ignores = self.bug == lost || self.bug == kept;
        if held.accepted != ballot || held.promised > next && !ignores {
            return None;
        }
        let raised = if self.bug == lost {
            next
        } else {
            held.promised
        };
        if self.bug != Some(Bug::LowWaterMarkForgotten) {
            owner.low_water_mark.ballot = owner.low_water_mark.ballot.max(raised);
        }
        if self.bug != Some(Bug::VersionForgotten) {
            owner.low_water_mark.version =
                owner.low_water_mark.version.max(held.log.version() + GAP);
        }
        owner.held = Held::default();
        owner.gone = held.log.version();
        Some(())
    }

    fn other_erased(&self, state: &mut State, index: usize) -> Option<()> {
        if state.others == self.others {
            return None;
        }
        state.others += 1;
        let low_water_mark = &mut state.owners[index].low_water_mark;
        low_water_mark.ballot = low_water_mark.ballot.max(OTHERS.ballot);
        low_water_mark.version = low_water_mark.version.max(OTHERS.version);
        Some(())
    }

    /// Returns whether the model has an injected bug that is expected to cause a violation.
    const fn is_hunted(&self) -> bool {
        !matches!(self.bug, None | Some(Bug::PromiseKept | Bug::NextUnasked))
    }

    fn step(&self, state: &mut State, action: Action) -> Option<()> {
        match action {
            Action::Begin { proposer } => self.begin(state, proposer),
            Action::Deliver { owner, request } => self.deliver(state, owner, request),
            Action::Hear { proposer, from } => self.hear(state, proposer, from),
            Action::Chosen { proposer } => self.chosen(state, proposer),
            Action::Again { proposer } => self.again(state, proposer),
            Action::OtherErased { owner } => self.other_erased(state, owner),
        }
    }
}

impl Model for Collecting {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let proposers = self.clients.len() + self.collectors;
        vec![State {
            owners: Default::default(),
            proposers: vec![Proposer::new(); proposers],
            requests: Vec::new(),
            others: 0,
            history: History::default(),
        }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for (proposer, at) in state.proposers.iter().enumerate() {
            match at.step {
                Step::Idle => actions.push(Action::Begin { proposer }),
                Step::Preparing(_) | Step::Querying => {
                    let pairs = [[0, 1], [0, 2], [1, 2]];
                    actions.extend(pairs.map(|from| Action::Hear { proposer, from }));
                }
                Step::Accepting { .. } => actions.push(Action::Chosen { proposer }),
                Step::Erasing | Step::Over => {}
            }
            actions.push(Action::Again { proposer });
        }
        for owner in 0..OWNERS {
            actions.extend(state.requests.iter().map(|request| Action::Deliver {
                owner,
                request: *request,
            }));
            actions.push(Action::OtherErased { owner });
        }
    }

    fn next_state(&self, last: &State, action: Action) -> Option<State> {
        let mut state = last.clone();
        self.step(&mut state, action)?;
        state.tidy(!self.is_hunted());
        (state != *last).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![Property::<Self>::always("linearizable", |_, state| {
            state.history.wrong.is_none()
        })];
        if self.is_hunted() {
            return properties;
        }
        properties.push(Property::<Self>::sometimes(
            "all owners have erased it and all is answered",
            |model, state| {
                let clients = model.clients.iter().zip(&state.proposers);
                let answered = |(ops, proposer): (&Vec<Op>, &Proposer)| {
                    ops.len() == usize::from(proposer.done)
                };
                state.owners.iter().all(|owner| owner.gone > 0) && clients.into_iter().all(answered)
            },
        ));
        if self.tries > 1 || !self.low {
            properties.push(Property::<Self>::sometimes(
                "a change is made above the gap",
                |_, state| {
                    let above = |log: Log| log.base >= GAP && log.base < OTHERS.version;
                    state.owners.iter().any(|owner| above(owner.held.log))
                },
            ));
        }
        // An ambiguous result requires a retry: the proposer sends an Accept, and is rejected after the tombstone has
        // been collected.
        if self.tries > 1 {
            properties.push(Property::<Self>::sometimes(
                "a change is ambiguous",
                |model, state| {
                    let clients = &state.proposers[..model.clients.len()];
                    clients.iter().any(|client| client.step == Step::Over)
                },
            ));
        }
        properties
    }
}
