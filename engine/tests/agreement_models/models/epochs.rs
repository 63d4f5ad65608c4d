//! A model of the topology log. Each epoch's topology (a `Document`) is decided by Paxos among the members of the
//! previous epoch.
//!
//! - **Topology.** An epoch's topology lists its members, the membership change in progress if there is one, and the
//!   rejoins of members that lost their disks.
//! - **Voting.** A node votes on `Prepare(e, b)` and `Accept(e, b, document)` only if the latest epoch it has adopted
//!   is `e - 1`. A majority of the members of epoch `e - 1` decides. A rejoin needs ALL members except the rejoining
//!   node.
//! - **Proposer.** A proposer begins a change, or commits or cancels the change in progress in epoch `e - 1`. If it
//!   finds that another topology was already accepted, it proposes that one instead.
//! - **Blank node.** A node that lost its disk has also lost its votes. It does not vote until it adopts a topology
//!   that contains its own rejoin. The rejoin names the incarnation that requested it, because an earlier incarnation
//!   may have voted since its own rejoin.
//!
//! In this model a commit can be proposed at any time. `moving.rs` covers the rule that all new replicas must have
//! received their data before a commit.

use super::ballot::Ballot;

use document::{Change, Document, has};

mod document;
mod explore;

pub const NODES: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bug {
    /// A proposer sends its own topology even though it found that another one was already accepted.
    FoundIgnored,
    /// A node that lost its disk votes immediately, without rejoining first.
    BlankVotes,
}

/// The configuration and bounds for one run of the topology log model.
#[derive(Clone)]
pub struct Epochs {
    pub bug: Option<Bug>,
    /// The number of epochs to decide after the initial one.
    pub epochs: u8,
    /// The maximum number of ballots that each incarnation of a node may use per epoch.
    pub rounds: u8,
    /// The maximum number of times that the third node loses its disk.
    pub wipes: u8,
}

/// The index of the node that can lose its disk. It then proposes to rejoin, while the other nodes propose to remove a
/// member.
const WIPED: usize = 2;

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Vote {
    promised: Ballot,
    accepted: Option<(Ballot, Document)>,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Node {
    incarnation: u8,
    blank: bool,
    /// The topologies that this node has adopted, indexed by epoch.
    log: Vec<Document>,
    /// This node's Paxos acceptor state for the next epoch.
    vote: Vote,
    round: u8,
    /// The progress of this node's own proposal for the next epoch.
    step: Step,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub enum Step {
    #[default]
    Idle,
    Preparing {
        ballot: Ballot,
        change: Change,
    },
    Accepting {
        ballot: Ballot,
        document: Document,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Message {
    Prepare {
        epoch: u8,
        ballot: Ballot,
    },
    Promised {
        epoch: u8,
        to: Ballot,
        by: u8,
        accepted: Option<(Ballot, Document)>,
    },
    Accept {
        epoch: u8,
        ballot: Ballot,
        document: Document,
    },
    Accepted {
        epoch: u8,
        to: Ballot,
        by: u8,
    },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    nodes: [Node; NODES],
    messages: Vec<Message>,
    /// The topology decided for each epoch, as first observed by a proposer.
    decided: Vec<Document>,
    disagree: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    Propose {
        node: usize,
        change: Change,
    },
    Deliver {
        node: usize,
        message: Message,
    },
    /// The proposer `node` completes the Prepare phase, using the promises of the nodes in the bit set `from`.
    Promised {
        node: usize,
        from: u8,
    },
    Decided {
        node: usize,
    },
    /// The node learns the decided topology of its next epoch.
    Adopt {
        node: usize,
    },
    Wipe,
}

impl State {
    fn send(&mut self, message: Message) {
        if let Err(place) = self.messages.binary_search(&message) {
            self.messages.insert(place, message);
        }
    }
}

impl Node {
    fn enter(&mut self, index: usize, document: Document) {
        self.log.push(document);
        self.vote = Vote::default();
        self.round = 0;
        self.step = Step::Idle;
        if let Change::Rejoin {
            node: who,
            incarnation,
        } = document.change
        {
            self.blank &= (usize::from(who), incarnation) != (index, self.incarnation);
        }
    }
}

impl Epochs {
    fn propose(&self, state: &mut State, index: usize, change: Change) -> Option<()> {
        let node = &mut state.nodes[index];
        let last = *node.log.last()?;
        let epoch = node.log.len() as u8;
        let sensible = match change {
            Change::First => false,
            Change::Begin(leaver) => {
                last.leaving.is_none() && has(last.members, usize::from(leaver)) && !node.blank
            }
            Change::Commit | Change::Cancel => last.leaving.is_some() && !node.blank,
            Change::Rejoin {
                node: who,
                incarnation,
            } => (usize::from(who), incarnation, true) == (index, node.incarnation, node.blank),
        };
        if !sensible
            || !has(last.members, index)
            || node.round == self.rounds
            || epoch > self.epochs
        {
            return None;
        }
        node.round += 1;
        let ballot = Ballot {
            round: node.round,
            node: index as u8 + 1,
            incarnation: node.incarnation,
        };
        node.step = Step::Preparing { ballot, change };
        state.send(Message::Prepare { epoch, ballot });
        Some(())
    }

    fn deliver(&self, state: &mut State, index: usize, message: Message) -> Option<()> {
        let node = &mut state.nodes[index];
        let by = index as u8;
        let now = node.log.len() as u8;
        let votes = !node.blank && node.log.last().is_some_and(|last| has(last.members, index));
        let answer = match message {
            Message::Prepare { epoch, ballot }
                if epoch == now && votes && ballot >= node.vote.promised =>
            {
                node.vote.promised = ballot;
                Message::Promised {
                    epoch,
                    to: ballot,
                    by,
                    accepted: node.vote.accepted,
                }
            }
            Message::Accept {
                epoch,
                ballot,
                document,
            } if epoch == now && votes && ballot >= node.vote.promised => {
                node.vote = Vote {
                    promised: ballot,
                    accepted: Some((ballot, document)),
                };
                Message::Accepted {
                    epoch,
                    to: ballot,
                    by,
                }
            }
            _ => return None,
        };
        state.send(answer);
        Some(())
    }

    fn promised(&self, state: &mut State, index: usize, from: u8) -> Option<()> {
        let node = &state.nodes[index];
        let Step::Preparing { ballot, change } = node.step else {
            return None;
        };
        let (epoch, last) = (node.log.len() as u8, *node.log.last()?);
        let mut votes = 0;
        let mut found: Option<(Ballot, Document)> = None;
        for message in &state.messages {
            match *message {
                Message::Promised {
                    epoch: of,
                    to,
                    by,
                    accepted,
                } if (of, to) == (epoch, ballot) && has(from, usize::from(by)) => {
                    votes |= 1 << by;
                    found = found.max(accepted);
                }
                _ => {}
            }
        }
        if votes != from || !last.decides(votes, change) {
            return None;
        }
        let document = match found {
            Some((_, document)) if self.bug != Some(Bug::FoundIgnored) => document,
            _ => last.then(change),
        };
        state.nodes[index].step = Step::Accepting { ballot, document };
        state.send(Message::Accept {
            epoch,
            ballot,
            document,
        });
        Some(())
    }

    fn decided(&self, state: &mut State, index: usize) -> Option<()> {
        let node = &state.nodes[index];
        let Step::Accepting { ballot, document } = node.step else {
            return None;
        };
        let (epoch, last) = (node.log.len(), *node.log.last()?);
        let votes = state
            .messages
            .iter()
            .fold(0, |votes, message| match *message {
                Message::Accepted { epoch: of, to, by }
                    if (usize::from(of), to) == (epoch, ballot) =>
                {
                    votes | 1 << by
                }
                _ => votes,
            });
        // A node that lost its disk needs the votes of all other members for any proposal, because its own earlier vote
        // is lost.
        let rule = if node.blank {
            Change::Rejoin {
                node: index as u8,
                incarnation: 0,
            }
        } else {
            Change::Commit
        };
        if !last.decides(votes, if node.blank { rule } else { document.change }) {
            return None;
        }
        match state.decided.get(epoch) {
            Some(decided) => state.disagree |= *decided != document,
            None => state.decided.push(document),
        }
        state.nodes[index].enter(index, document);
        Some(())
    }

    fn adopt(&self, state: &mut State, index: usize) -> Option<()> {
        let document = *state.decided.get(state.nodes[index].log.len())?;
        state.nodes[index].enter(index, document);
        Some(())
    }

    /// Simulates a disk loss. The node restarts as a new incarnation and keeps only the initial topology, which it uses
    /// to find the other nodes.
    fn wipe(&self, state: &mut State) -> Option<()> {
        let node = &mut state.nodes[WIPED];
        if node.incarnation > self.wipes {
            return None;
        }
        let blank = self.bug != Some(Bug::BlankVotes);
        *node = Node {
            incarnation: node.incarnation + 1,
            blank,
            log: vec![node.log[0]],
            ..Node::default()
        };
        Some(())
    }

    /// Shrinks the state space by dropping messages that can no longer have any effect.
    fn tidy(&self, state: &mut State) {
        let nodes = &state.nodes;
        let waits = |of: u8, to: Ballot| {
            nodes.iter().any(|node| {
                let ballot = match node.step {
                    Step::Idle => return false,
                    Step::Preparing { ballot, .. } | Step::Accepting { ballot, .. } => ballot,
                };
                usize::from(of) == node.log.len() && to == ballot
            })
        };
        let preparing = |of: u8, to: Ballot| {
            waits(of, to)
                && nodes
                    .iter()
                    .any(|node| matches!(node.step, Step::Preparing { ballot, .. } if ballot == to))
        };
        let wipes = self.wipes > 0;
        state.messages.retain(|message| match *message {
            Message::Prepare { epoch, ballot } => preparing(epoch, ballot),
            Message::Promised { epoch, to, .. } => preparing(epoch, to),
            Message::Accepted { epoch, to, .. } => waits(epoch, to),
            Message::Accept { epoch, .. } => {
                wipes
                    || nodes
                        .iter()
                        .any(|node| node.log.len() <= usize::from(epoch))
            }
        });
    }
}
