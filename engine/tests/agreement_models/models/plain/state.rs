//! The state of the nodes, coordinators and topologies in the model of quorum reads and writes during a move.

use super::Nodes;

pub const NODES: usize = 5;

/// The key's replica sets in one epoch. `old` and `new` are equal unless a move is in progress.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Document {
    pub old: Nodes,
    pub new: Nodes,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Node {
    pub epoch: u8,
    pub version: u8,
    /// The version that the node held when it entered the current epoch, which is the oldest version it can stream. It
    /// is tracked only during a move.
    pub entered: u8,
    /// The nodes whose data streams this node has merged in the current epoch.
    pub merged: Nodes,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub struct Writer {
    /// The epoch in which the previous write was acknowledged, which is a lower bound on the epoch in which the current
    /// write began. Later epochs are not tracked, because the writer may or may not send in any of them.
    pub epoch: u8,
    pub version: u8,
    pub under_way: bool,
    /// For each node, the epoch in which it last acknowledged the current write, or 0 if it has not.
    pub acks: [u8; NODES],
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Get {
    Idle,
    /// The read is collecting responses. It tracks the nodes that have responded, the highest version seen, and the
    /// nodes that hold that version.
    Reading {
        heard: Nodes,
        version: u8,
        holders: Nodes,
    },
    Repairing {
        version: u8,
        holders: Nodes,
    },
    Done,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Reader {
    pub epoch: u8,
    pub get: Get,
    /// The lowest version that this read may return.
    pub version_min: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct State {
    pub documents: Vec<Document>,
    pub moves: u8,
    pub cancels: u8,
    pub nodes: [Node; NODES],
    pub writer: Writer,
    pub readers: Vec<Reader>,
    /// The highest version acknowledged to the writer or, if read repair is on, returned by a read.
    pub answered: u8,
    pub wrong: bool,
}

pub const fn has(nodes: Nodes, node: usize) -> bool {
    nodes >> node & 1 == 1
}

pub const fn quorum(of: Nodes, nodes: Nodes) -> bool {
    (of & nodes).count_ones() >= 2
}

impl State {
    /// Returns the topology of the given epoch. Epochs start at 1.
    pub fn document(&self, epoch: u8) -> Document {
        self.documents[usize::from(epoch) - 1]
    }

    pub fn newest(&self) -> u8 {
        self.documents.len() as u8
    }

    pub fn last(&self) -> Document {
        self.document(self.newest())
    }
}

impl Document {
    pub const fn owns(self, node: usize) -> bool {
        has(self.old | self.new, node)
    }

    pub const fn gains(self, node: usize) -> bool {
        has(self.new & !self.old, node)
    }

    pub const fn moving(self) -> bool {
        self.old != self.new
    }
}
