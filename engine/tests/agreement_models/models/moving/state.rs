//! The state of the replicas, proposers and topologies in the model of a register with changing replicas.

use super::super::ballot::{Ballot, Log};
use super::super::history::History;
use super::super::messages::{Answer, Report, Request, Step, Waiting, is_awaited, tidy};
use super::Bug;

pub const NODES: usize = 4;

/// A set of nodes, stored as one bit per node.
pub type Nodes = u8;

pub const fn has(nodes: Nodes, node: usize) -> bool {
    nodes >> node & 1 == 1
}

/// The register's replica sets in one epoch. `old` and `new` differ while a move is in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Document {
    pub old: Nodes,
    pub new: Nodes,
    /// The replica, if any, that lost its disk and rejoins in this epoch.
    pub rejoins: Nodes,
}

impl Document {
    pub const fn stable(owners: Nodes) -> Self {
        Self {
            old: owners,
            new: owners,
            rejoins: 0,
        }
    }

    pub const fn moving(self) -> bool {
        self.old != self.new
    }

    pub const fn owns(self, node: usize) -> bool {
        has(self.old | self.new, node)
    }

    /// Returns the nodes that must import the register in this epoch: new replicas and rejoining ones.
    pub const fn importing(self) -> Nodes {
        self.new & !self.old | self.rejoins
    }

    /// Returns the nodes to import the register from: the old replicas, except any that are rejoining.
    pub const fn imported(self) -> Nodes {
        self.old & !self.rejoins
    }

    pub fn quorum(self, nodes: Nodes, bug: Option<Bug>) -> bool {
        let majority = |owners: Nodes| (nodes & owners).count_ones() * 2 > owners.count_ones();
        majority(self.new) && (majority(self.old) || bug == Some(Bug::NewOwnersOnly))
    }
}

/// An acceptor's Paxos state for the register: its promised ballot, and the ballot and state that it last accepted.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Held {
    pub promised: Ballot,
    pub accepted: Ballot,
    pub log: Log,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Node {
    pub epoch: u8,
    pub held: Held,
    /// The node's state when it entered an epoch in which other nodes import from it. A delayed import can carry a
    /// state this old.
    pub entered: Held,
    /// The nodes from which this node has imported in the current epoch.
    pub imports: Nodes,
    /// Whether this node has lost its disk and not yet rejoined.
    pub blank: bool,
    /// The responses that this node has sent and that are still in flight.
    pub sent: Vec<Answer>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposer {
    /// The epoch in which this proposer sent its last message.
    pub epoch: u8,
    pub round: u8,
    pub step: Step,
    /// The number of client operations that this proposer has completed.
    pub done: u8,
    /// The next ballot, already promised by a quorum of the proposer's epoch, and the state that was last chosen. The
    /// next update can use them to skip Prepare.
    pub cached: Option<(Ballot, Log)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    pub documents: Vec<Document>,
    pub moves: u8,
    pub cancels: u8,
    pub wipes: u8,
    pub nodes: [Node; NODES],
    pub proposers: Vec<Proposer>,
    pub requests: Vec<Request>,
    pub history: History,
}

impl State {
    /// Returns the topology of the given epoch. Epochs start at 1.
    pub fn document(&self, epoch: u8) -> Document {
        self.documents[usize::from(epoch) - 1]
    }

    pub fn newest(&self) -> u8 {
        self.documents.len() as u8
    }

    /// Shrinks the state space by dropping messages that can no longer have any effect.
    pub fn tidy(&mut self, bug: Option<Bug>) {
        for node in &mut self.nodes {
            let awaited = |answer: &Answer| is_awaited(answer, &self.proposers);
            node.sent.retain(awaited);
        }
        let nodes = &self.nodes;
        tidy(&mut self.requests, &self.proposers, |request| {
            let Request::Accept { epoch, ballot, .. } = *request else {
                return false;
            };
            nodes.iter().any(|node| {
                let reaches = node.epoch == epoch || bug == Some(Bug::OlderEpochTaken);
                node.epoch < epoch || reaches && node.held.promised <= ballot
            })
        });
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
        (self.step, self.epoch, self.done)
    }
}
