//! A model of a compare-and-set register that runs Paxos per key, based on CASPaxos (Rystsov 2018).
//!
//! ```text
//! proposer   Idle -> Preparing -> Accepting -> Idle     Prepare(b), then Accept(b); each needs a majority
//!            Idle -> Querying  -> Idle | Preparing      a read; it falls back to Prepare if the replicas disagree
//!            rejected or timed out -> Preparing         retry at a higher round
//!            value chosen: send Chosen(b) to all        enables reads within one zone
//! acceptor   Prepare(b)        if b >= promised: promised = b; reply with the accepted state
//!            Accept(b, next)   if b >= promised: accepted = b, promised = max(b, next)
//!            Chosen(b)         if b <= accepted: chosen = max(chosen, b)
//! ```
//!
//! Each proposer runs one client's operations in order. After a majority accepts an update, the next update skips
//! Prepare and uses the ballot `next`. If a Prepare finds that a majority agrees and there is nothing to write, the
//! next update reuses that Prepare's ballot. Every update has an ID, and is not applied to a state that already
//! includes that ID.
//!
//! A read within one zone returns a state that the local replicas have accepted and know to be chosen. At all times,
//! such a state must be consistent with the results returned to clients.

use stateright::{Model, Property};

use super::ballot::{Ballot, Log};
use super::history::History;
use super::messages::{Answer, Request, Step, is_awaited, report, send};
use state::{ACCEPTORS, Held, Proposer, State};

mod state;

const MAJORITIES: [[usize; 2]; 3] = [[0, 1], [0, 2], [1, 2]];

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bug {
    /// An acceptor responds before its promise and accepted state are durable.
    AckBeforeDurable,
    /// A proposer applies its update to the last state it saw, instead of the state reported in the promises.
    FoundStateIgnored,
    /// A serial read returns the newest state found in a majority, even if that state has not been chosen.
    ReadUnchecked,
    /// A restarted node reuses the ballots of its previous incarnation.
    BallotReused,
    /// A retried update is applied again to a state that already includes it.
    IdIgnored,
    /// A proposer uses the `next` ballot of an Accept even though no majority accepted, and thus promised, it.
    NextUnearned,
    /// When there is nothing to write, the proposer announces the promised ballot as chosen instead of the accepted
    /// ballot.
    PromisedTold,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Op {
    /// An unconditional write with the given update ID.
    Change(u8),
    /// A write with the given update ID that succeeds only if the register is empty.
    Create(u8),
    /// A linearizable (serial) read.
    Read,
}

impl Op {
    pub const fn id(self) -> Option<u8> {
        match self {
            Self::Change(id) | Self::Create(id) => Some(id),
            Self::Read => None,
        }
    }
}

/// The configuration and bounds for one run of the register model.
#[derive(Clone)]
pub struct Register {
    pub bug: Option<Bug>,
    /// The sequence of operations that each client runs.
    pub clients: Vec<Vec<Op>>,
    /// The maximum number of Paxos rounds that each incarnation of a proposer may use.
    pub rounds: u8,
    /// The maximum total number of proposer crashes.
    pub crashes: u8,
    /// Whether proposers notify the replicas when a value is chosen.
    pub tells: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    Begin {
        proposer: usize,
    },
    Deliver {
        acceptor: usize,
        request: Request,
    },
    /// A proposer processes the promises or query responses of the two acceptors in `from`.
    Hear {
        proposer: usize,
        from: [usize; 2],
    },
    /// A proposer sees that a majority has accepted its proposal.
    Chosen {
        proposer: usize,
    },
    /// A proposer abandons its ballot and retries, because it was rejected or timed out.
    GiveUp {
        proposer: usize,
    },
    CrashProposer {
        proposer: usize,
    },
    CrashAcceptor {
        acceptor: usize,
    },
}

impl Register {
    fn operation(&self, state: &State, proposer: usize) -> Option<Op> {
        let done = usize::from(state.proposers[proposer].done);
        self.clients[proposer].get(done).copied()
    }

    fn ballot(&self, state: &State, proposer: usize, round: u8) -> Ballot {
        let incarnation = if self.bug == Some(Bug::BallotReused) {
            1
        } else {
            state.proposers[proposer].incarnation
        };
        Ballot {
            round,
            node: proposer as u8 + 1,
            incarnation,
        }
    }

    /// Notifies the replicas that `ballot` was chosen, so that they can serve reads within their own zone.
    fn tell(&self, state: &mut State, ballot: Ballot) {
        if self.tells && ballot != Ballot::default() {
            send(&mut state.requests, Request::Chosen(ballot));
        }
    }

    fn prepare(&self, state: &mut State, proposer: usize) -> Option<()> {
        let round = state.proposers[proposer].round + 1;
        if round > self.rounds {
            return None;
        }
        let ballot = self.ballot(state, proposer, round);
        let preparing = &mut state.proposers[proposer];
        preparing.round = round;
        preparing.cached = None;
        preparing.step = Step::Preparing(ballot);
        send(&mut state.requests, Request::Prepare { epoch: 0, ballot });
        Some(())
    }

    /// Applies the proposer's operation to the state `found` and sends an Accept at `ballot`. If there is nothing to
    /// write and `found` is known to be chosen, completes the operation instead.
    fn propose(
        &self,
        state: &mut State,
        proposer: usize,
        ballot: Ballot,
        found: Log,
        chosen: Option<Ballot>,
    ) {
        let Some(operation) = self.operation(state, proposer) else {
            return;
        };
        let has_it = operation
            .id()
            .is_some_and(|id| found.version_of(id).is_some());
        let log = match operation {
            Op::Change(id) if !has_it || self.bug == Some(Bug::IdIgnored) => found.then(id),
            Op::Create(id) if found.version() == 0 => found.then(id),
            // There is nothing to write, so the operation can complete as soon as the state is known to be chosen.
            _ => match chosen {
                None => found,
                Some(accepted) => {
                    let promised = self.bug == Some(Bug::PromisedTold);
                    self.tell(state, if promised { ballot } else { accepted });
                    state.proposers[proposer].cached = Some((ballot, found));
                    return self.answer(state, proposer, found);
                }
            },
        };
        let next = self.ballot(state, proposer, ballot.round + 1);
        state.proposers[proposer].round = next.round;
        state.proposers[proposer].step = Step::Accepting { ballot, log, next };
        let epoch = 0;
        let accept = Request::Accept {
            epoch,
            ballot,
            log,
            next,
        };
        send(&mut state.requests, accept);
    }

    /// Completes the proposer's current operation and records its result in the history. `log` must be a chosen state.
    fn answer(&self, state: &mut State, proposer: usize, log: Log) {
        let id = self.operation(state, proposer).and_then(Op::id);
        let version = id
            .and_then(|id| log.version_of(id))
            .unwrap_or_else(|| log.version());
        state.history.answer(proposer, version, log);
        let answering = &mut state.proposers[proposer];
        answering.seen = log;
        answering.done += 1;
        answering.step = Step::Idle;
    }

    fn begin(&self, state: &mut State, proposer: usize) -> Option<()> {
        let operation = self.operation(state, proposer)?;
        if state.proposers[proposer].step != Step::Idle {
            return None;
        }
        state.history.begin(proposer);
        if operation == Op::Read {
            let operation = state.proposers[proposer].done;
            state.proposers[proposer].step = Step::Querying;
            let (epoch, node) = (0, proposer as u8);
            let query = Request::Query {
                epoch,
                node,
                operation,
            };
            send(&mut state.requests, query);
            return Some(());
        }
        match state.proposers[proposer].cached.take() {
            // Skip Prepare: a majority has already promised this ballot, and had accepted nothing newer than `log`.
            Some((ballot, log)) => {
                self.propose(state, proposer, ballot, log, None);
                Some(())
            }
            None => self.prepare(state, proposer),
        }
    }

    fn deliver(&self, state: &mut State, index: usize, request: Request) -> Option<()> {
        let acceptor = &mut state.acceptors[index];
        let before = acceptor.now;
        let answer = match request {
            Request::Prepare { ballot, .. } if ballot >= before.promised => {
                acceptor.now.promised = ballot;
                let report = before.report();
                Answer::Promised { to: ballot, report }
            }
            Request::Accept {
                ballot, log, next, ..
            } if ballot >= before.promised => {
                acceptor.now = Held {
                    promised: next.max(ballot),
                    accepted: ballot,
                    log,
                    chosen: before.chosen,
                };
                Answer::Accepted { to: ballot }
            }
            Request::Chosen(ballot) if before.chosen < ballot && ballot <= before.accepted => {
                acceptor.now.chosen = ballot;
                acceptor.durable = acceptor.now;
                return Some(());
            }
            Request::Query {
                epoch,
                node,
                operation,
            } => Answer::Queried {
                epoch,
                node,
                operation,
                report: before.report(),
            },
            _ => return None,
        };
        let late = self.bug == Some(Bug::AckBeforeDurable);
        acceptor.durable = if late { before } else { acceptor.now };
        if is_awaited(&answer, &state.proposers) || self.bug == Some(Bug::BallotReused) {
            send(&mut state.acceptors[index].sent, answer);
        }
        Some(())
    }

    fn hear(&self, state: &mut State, proposer: usize, from: [usize; 2]) -> Option<()> {
        let reported = from.map(|at| report(&state.acceptors[at].sent, proposer, &state.proposers));
        let [Some(one), Some(two)] = reported else {
            return None;
        };
        let (highest, same) = (one.max(two), one.accepted == two.accepted);
        let mut log = highest.log;
        match state.proposers[proposer].step {
            Step::Preparing(ballot) => {
                if self.bug == Some(Bug::FoundStateIgnored) {
                    log = state.proposers[proposer].seen;
                }
                let chosen = same.then_some(highest.accepted);
                self.propose(state, proposer, ballot, log, chosen);
            }
            _ if same || self.bug == Some(Bug::ReadUnchecked) => self.answer(state, proposer, log),
            _ => self.prepare(state, proposer)?,
        }
        Some(())
    }

    fn chosen(&self, state: &mut State, proposer: usize) -> Option<()> {
        let Step::Accepting { ballot, log, next } = state.proposers[proposer].step else {
            return None;
        };
        let accepted = Answer::Accepted { to: ballot };
        if state
            .acceptors
            .iter()
            .filter(|acceptor| acceptor.sent.contains(&accepted))
            .count()
            < 2
        {
            return None;
        }
        self.tell(state, ballot);
        state.proposers[proposer].cached = (next.round <= self.rounds).then_some((next, log));
        self.answer(state, proposer, log);
        Some(())
    }

    fn give_up(&self, state: &mut State, proposer: usize) -> Option<()> {
        match state.proposers[proposer].step {
            Step::Accepting { log, next, .. } if self.bug == Some(Bug::NextUnearned) => {
                self.propose(state, proposer, next, log, None);
                Some(())
            }
            Step::Preparing(_) | Step::Accepting { .. } => self.prepare(state, proposer),
            _ => None,
        }
    }

    /// Crashes and restarts a proposer. If an operation was in progress, the client retries it with the same update ID.
    fn crash_proposer(&self, state: &mut State, proposer: usize) -> Option<()> {
        if state.crashes == self.crashes {
            return None;
        }
        state.crashes += 1;
        let crashed = &mut state.proposers[proposer];
        let idle = crashed.step == Step::Idle;
        *crashed = Proposer {
            done: crashed.done,
            ..Proposer::new(crashed.incarnation + 1)
        };
        if idle {
            Some(())
        } else {
            self.prepare(state, proposer)
        }
    }
}

impl Model for Register {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State {
            proposers: vec![Proposer::new(1); self.clients.len()],
            acceptors: Default::default(),
            requests: Vec::new(),
            crashes: 0,
            history: History::default(),
        }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for proposer in 0..state.proposers.len() {
            actions.push(Action::Begin { proposer });
            actions.extend(MAJORITIES.map(|from| Action::Hear { proposer, from }));
            actions.push(Action::Chosen { proposer });
            actions.push(Action::GiveUp { proposer });
            actions.push(Action::CrashProposer { proposer });
        }
        for acceptor in 0..ACCEPTORS {
            actions.extend(state.requests.iter().map(|request| Action::Deliver {
                acceptor,
                request: *request,
            }));
            actions.push(Action::CrashAcceptor { acceptor });
        }
    }

    fn next_state(&self, last: &State, action: Action) -> Option<State> {
        let mut state = last.clone();
        match action {
            Action::Begin { proposer } => self.begin(&mut state, proposer)?,
            Action::Deliver { acceptor, request } => self.deliver(&mut state, acceptor, request)?,
            Action::Hear { proposer, from } => self.hear(&mut state, proposer, from)?,
            Action::Chosen { proposer } => self.chosen(&mut state, proposer)?,
            Action::GiveUp { proposer } => self.give_up(&mut state, proposer)?,
            Action::CrashProposer { proposer } => self.crash_proposer(&mut state, proposer)?,
            Action::CrashAcceptor { acceptor } => {
                let crashed = &mut state.acceptors[acceptor];
                crashed.now = crashed.durable;
            }
        }
        state.tidy(self.bug);
        (state != *last).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut properties = vec![Property::<Self>::always("linearizable", |_, state| {
            state.history.wrong.is_none() && state.shows_what_is_chosen()
        })];
        if self.bug.is_none() {
            properties.push(Property::<Self>::sometimes(
                "every client is answered",
                |model, state| {
                    (0..state.proposers.len())
                        .all(|proposer| model.operation(state, proposer).is_none())
                },
            ));
            // Two updates that each run Prepare use four rounds, two of them promised as `next`. Finishing both by
            // round 3 therefore means that one skipped Prepare.
            properties.push(Property::<Self>::sometimes(
                "a change is chosen without Preparing",
                |_, state| {
                    let skipped = |proposer: &Proposer| proposer.done == 2 && proposer.round == 3;
                    state.crashes == 0 && state.proposers.iter().any(skipped)
                },
            ));
        }
        properties
    }
}
