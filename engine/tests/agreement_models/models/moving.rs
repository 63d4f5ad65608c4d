//! A model of a Paxos register whose replica set changes.
//!
//! - **Topologies.** A move goes from `Stable(A)` to `Moving(A, B)`, and then to `Stable(B)` or back to `Stable(A)`. A
//!   rejoin goes from `Stable(A)` to `Stable(A)`. Topologies are decided outside this model, and nodes adopt them one
//!   at a time.
//! - **Messages.** A message carries its sender's epoch, and only a node in the same epoch handles it.
//! - **Proposer.** After adopting a newer epoch, a proposer runs Prepare again at a new ballot. During a move, a quorum
//!   is a majority of A plus a majority of B.
//! - **New replica.** A node that gains the register drops any old state and starts acting as an acceptor. It imports
//!   from every node of A, each of which must be in the same epoch, and keeps the highest promise and the state
//!   accepted at the highest ballot. The move can commit once all new replicas have imported.
//! - **Old replica.** A node that loses the register erases it when it adopts `Stable(B)`.
//! - **Blank node.** A node that lost its disk does not act as an acceptor until it has imported from every other
//!   replica, each of which must be in the epoch of the rejoin.
//!
//! Each proposer has its own epoch, which matters only when it sends. It may adopt any newer epoch before sending.

use super::ballot::{Ballot, Log};
use super::history::History;
use super::messages::{Answer, Request, Step, is_awaited, report, send};
use super::register::Op;
use state::{Document, Held, NODES, Node, Nodes, Proposer, State, has};

mod explore;
mod proposer;
pub mod state;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bug {
    /// During a move, a majority of the new replicas alone counts as a quorum.
    NewOwnersOnly,
    /// An acceptor handles messages from older epochs instead of ignoring them.
    OlderEpochTaken,
    /// A new replica does not import any state from the old replicas.
    NothingImported,
    /// A new replica imports the register's state without the ballot at which that state was accepted.
    AcceptedForgotten,
    /// A new replica imports the accepted state and ballot, but not any higher promise.
    PromiseForgotten,
    /// An old replica serves an import before it has adopted the importer's epoch.
    ImportedEarly,
    /// A new replica keeps the state that it held in an earlier epoch instead of dropping it.
    StaleKept,
    /// A node that lost its disk acts as an acceptor immediately, without rejoining.
    BlankTakesPart,
    /// A rejoining node acts as an acceptor before it has imported the other replicas' state.
    RejoinTakesPart,
}

/// The configuration and bounds for one run of the model of a register with changing replicas.
#[derive(Clone)]
pub struct Moving {
    pub bug: Option<Bug>,
    pub clients: Vec<Vec<Op>>,
    /// Whether clients run sequentially, each starting only after the previous clients have finished.
    pub in_turn: bool,
    /// The maximum number of Paxos rounds that a proposer may use.
    pub rounds: u8,
    /// Whether an Accept also requests a promise for the proposer's next ballot.
    pub asks_next: bool,
    /// The initial replica set, followed by the target replica set of each move.
    pub owners: Vec<Nodes>,
    /// The maximum number of moves that can be canceled.
    pub cancels: u8,
    /// The number of times (0 or 1) that the third node can lose its disk. This happens only while no move is in
    /// progress.
    pub wipes: u8,
}

/// The index of the node that can lose its disk.
const WIPED: usize = 2;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    BeginMove,
    Commit,
    Cancel,
    Wipe,
    Rejoin,
    Adopt {
        node: usize,
    },
    /// Node `to` imports the state of node `from`. If `late` is set, the import was delayed and carries the state that
    /// `from` had when it entered the epoch.
    Import {
        from: usize,
        to: usize,
        late: bool,
    },
    Deliver {
        node: usize,
        request: Request,
    },
    Begin {
        proposer: usize,
        epoch: u8,
    },
    Hear {
        proposer: usize,
        from: Nodes,
    },
    Chosen {
        proposer: usize,
    },
    /// A proposer retries because it was rejected, timed out, or adopted a newer epoch.
    Again {
        proposer: usize,
        epoch: u8,
    },
}

const fn epoch_of(request: &Request) -> u8 {
    match request {
        Request::Prepare { epoch, .. }
        | Request::Accept { epoch, .. }
        | Request::Query { epoch, .. } => *epoch,
        Request::Chosen(_) | Request::Erase { .. } => 0,
    }
}

impl Moving {
    fn decide(&self, state: &mut State, action: Action) -> Option<()> {
        let epoch = state.newest();
        let last = state.document(epoch);
        let next = match action {
            Action::BeginMove if !last.moving() => {
                let to = *self.owners.get(usize::from(state.moves) + 1)?;
                Document {
                    new: to,
                    ..Document::stable(last.old)
                }
            }
            Action::Commit if last.moving() => {
                let moved = |node: usize| {
                    let gaining = &state.nodes[node];
                    gaining.epoch == epoch && self.imported(gaining, last)
                };
                if !(0..NODES).all(|node| !has(last.importing(), node) || moved(node)) {
                    return None;
                }
                state.moves += 1;
                Document::stable(last.new)
            }
            Action::Cancel if last.moving() && state.cancels < self.cancels => {
                state.cancels += 1;
                Document::stable(last.old)
            }
            Action::Rejoin if !last.moving() && state.nodes[WIPED].blank && last.rejoins == 0 => {
                Document {
                    rejoins: 1 << WIPED,
                    ..last
                }
            }
            _ => return None,
        };
        state.documents.push(next);
        Some(())
    }

    /// Returns whether `node` has imported the register from every replica that this epoch requires.
    fn imported(&self, node: &Node, document: Document) -> bool {
        match self.bug {
            Some(Bug::NothingImported) => true,
            _ => node.imports == document.imported(),
        }
    }

    fn wipe(&self, state: &mut State) -> Option<()> {
        let stable = !state.document(state.newest()).moving();
        if state.wipes == self.wipes || !stable {
            return None;
        }
        state.wipes += 1;
        state.nodes[WIPED].held = Held::default();
        state.nodes[WIPED].blank = self.bug != Some(Bug::BlankTakesPart);
        Some(())
    }

    fn adopt(&self, state: &mut State, index: usize) -> Option<()> {
        let epoch = state.nodes[index].epoch + 1;
        if epoch > state.newest() {
            return None;
        }
        let document = state.document(epoch);
        let node = &mut state.nodes[index];
        node.epoch = epoch;
        node.imports = 0;
        node.blank &= !has(document.rejoins, index);
        let gains = has(document.new & !document.old, index) && self.bug != Some(Bug::StaleKept);
        let loses = !document.owns(index) && self.bug != Some(Bug::StaleKept);
        if gains || loses {
            node.held = Held::default();
        }
        node.entered = if document.importing() == 0 {
            Held::default()
        } else {
            node.held
        };
        Some(())
    }

    fn import(&self, state: &mut State, from: usize, to: usize, late: bool) -> Option<()> {
        let epoch = state.nodes[to].epoch;
        let document = state.document(epoch);
        let old = &state.nodes[from];
        let early = self.bug == Some(Bug::ImportedEarly) && old.epoch < epoch;
        if !has(document.imported(), from)
            || !has(document.importing(), to)
            || old.epoch != epoch && !early
        {
            return None;
        }
        let found = if late { old.entered } else { old.held };
        let gaining = &mut state.nodes[to];
        if has(gaining.imports, from) || self.imported(gaining, document) {
            return None;
        }
        gaining.imports |= 1 << from;
        let held = &mut gaining.held;
        let forgets = self.bug == Some(Bug::PromiseForgotten);
        held.promised = held.promised.max(if forgets {
            found.accepted
        } else {
            found.promised
        });
        if self.bug == Some(Bug::AcceptedForgotten) {
            if found.log.version() > held.log.version() {
                held.log = found.log;
            }
        } else if found.accepted > held.accepted {
            held.accepted = found.accepted;
            held.log = found.log;
        }
        Some(())
    }

    /// Returns whether the node may act as an acceptor. It must be a replica and, if it lost its disk, must have
    /// finished rejoining.
    fn takes_part(&self, node: &Node, index: usize, document: Document) -> bool {
        let rejoining = has(document.rejoins, index) && !self.imported(node, document);
        document.owns(index)
            && !node.blank
            && (!rejoining || self.bug == Some(Bug::RejoinTakesPart))
    }

    fn deliver(&self, state: &mut State, index: usize, request: Request) -> Option<()> {
        let document = state.document(state.nodes[index].epoch);
        let node = &mut state.nodes[index];
        let older = epoch_of(&request) < node.epoch && self.bug == Some(Bug::OlderEpochTaken);
        if epoch_of(&request) != node.epoch && !older || !self.takes_part(node, index, document) {
            return None;
        }
        let held = node.held;
        let answer = match request {
            Request::Prepare { ballot, .. } if ballot >= held.promised => {
                node.held.promised = ballot;
                let report = held.report();
                Answer::Promised { to: ballot, report }
            }
            Request::Accept {
                ballot, log, next, ..
            } if ballot >= held.promised => {
                node.held = Held {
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
                report: held.report(),
            },
            _ => return None,
        };
        if is_awaited(&answer, &state.proposers) {
            send(&mut state.nodes[index].sent, answer);
        }
        Some(())
    }

    fn step(&self, state: &mut State, action: Action) -> Option<()> {
        match action {
            Action::BeginMove | Action::Commit | Action::Cancel | Action::Rejoin => {
                self.decide(state, action)
            }
            Action::Wipe => self.wipe(state),
            Action::Adopt { node } => self.adopt(state, node),
            Action::Import { from, to, late } => self.import(state, from, to, late),
            Action::Deliver { node, request } => self.deliver(state, node, request),
            Action::Begin { proposer, epoch } => self.begin(state, proposer, epoch),
            Action::Hear { proposer, from } => self.hear(state, proposer, from),
            Action::Chosen { proposer } => self.chosen(state, proposer),
            Action::Again { proposer, epoch } => self.again(state, proposer, epoch),
        }
    }

    /// Sorts interchangeable nodes, so that symmetric states compare equal. Two nodes are interchangeable if they are
    /// replicas in the same epochs.
    fn order_twins(&self, state: &mut State) {
        let twins = |node: usize| {
            let alike = |owners: &Nodes| has(*owners, node) == has(*owners, node + 1);
            self.owners.iter().all(alike) && (self.wipes == 0 || node != WIPED && node + 1 != WIPED)
        };
        for node in (0..NODES - 1).filter(|node| twins(*node)) {
            if state.nodes[node] > state.nodes[node + 1] {
                state.nodes.swap(node, node + 1);
                for other in &mut state.nodes {
                    let (one, two) = (other.imports >> node & 1, other.imports >> (node + 1) & 1);
                    other.imports = other.imports & !(3 << node) | two << node | one << (node + 1);
                }
            }
        }
    }

    /// Returns whether the model has an injected bug that is expected to cause a violation.
    const fn is_hunted(&self) -> bool {
        !matches!(
            self.bug,
            None | Some(Bug::PromiseForgotten | Bug::StaleKept)
        )
    }

    fn answered(&self, state: &State) -> bool {
        let all = |(ops, proposer): (&Vec<Op>, &Proposer)| ops.len() == usize::from(proposer.done);
        self.clients.iter().zip(&state.proposers).all(all)
    }
}
