//! The inputs and outputs of a node's state machine.

use std::sync::Arc;

use super::Note;
use crate::base::id::{OpId, RequestId, TimerId};
use crate::base::time::Mono;
use crate::facts::FactBuffer;
use crate::messages::Message;
use crate::replica::{StoreOp, StoreResult};
use crate::types::{Answer, PartitionCommand, Request, Tables};
use crate::{NodeId, Result};

/// An operator's command to a node.
#[derive(Clone, Debug)]
pub enum AdminCommand {
    /// Starts anti-entropy repair with every peer immediately.
    Repair,
    /// Starts a search for purgeable tombstones immediately.
    Purge,
    /// Replaces the node's table definitions.
    Tables(Arc<Tables>),
    /// Makes new Paxos ballots start above this round, as if an acceptor's rejection had reported it. A driver passes
    /// the current time here. Otherwise a continuously busy proposer would pull further ahead during each of a rival's
    /// backoffs and starve that rival. Any number is safe.
    SkipToRound(u64),
    /// Splits a partition or transfers its leadership, in a leader-based mode.
    Partition(PartitionCommand),
}

/// An input to a node's state machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// A client's request.
    Client(RequestId, Request),
    /// A message from a peer, with the sender's id and topology epoch.
    Peer(NodeId, u64, Message),
    /// A storage operation has completed. Any change that it made is durable.
    Stored(OpId, StoreResult),
    /// A timer has fired.
    Timer(TimerId),
    /// An operator's command.
    Admin(AdminCommand),
}

/// An action that a node asks its driver to perform.
#[derive(Clone, Debug)]
pub enum Output {
    /// Send a response to a client.
    Reply(RequestId, Result<Answer>),
    /// Send a message to a peer; it may be lost, delayed, reordered or duplicated.
    Send(NodeId, Message),
    /// Run a storage operation.
    Store(OpId, StoreOp),
    /// Set a timer that fires at this monotonic time.
    Arm(TimerId, Mono),
    /// Cancel a timer.
    Cancel(TimerId),
    /// Add a line to the trace.
    Note(Note),
}

/// A buffer that collects a node's outputs in order.
#[derive(Debug, Default)]
pub struct Outbox {
    outputs: Vec<Output>,
    /// Present if the driver watches any keys.
    pub(super) facts: Option<Box<FactBuffer>>,
}

/// Returns the place for the buffer in which a node reports facts.
pub fn fact_buffer(out: &mut Outbox) -> &mut Option<Box<FactBuffer>> {
    &mut out.facts
}

impl Outbox {
    /// Adds an output.
    pub fn push(&mut self, output: Output) {
        self.outputs.push(output);
    }

    /// Removes and returns all outputs, oldest first.
    pub fn drain(&mut self) -> impl Iterator<Item = Output> + '_ {
        self.outputs.drain(..)
    }

    /// Takes the vector of outputs. After emptying the vector, the caller can hand it back with [`Outbox::reuse`].
    #[must_use]
    pub fn take(&mut self) -> Vec<Output> {
        core::mem::take(&mut self.outputs)
    }

    /// Takes back an emptied vector so that its allocation is reused.
    pub fn reuse(&mut self, outputs: Vec<Output>) {
        assert!(
            outputs.is_empty(),
            "the output buffer must be drained before reuse"
        );
        if self.outputs.is_empty() {
            self.outputs = outputs;
        }
    }
}
