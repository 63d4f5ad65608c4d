//! The record of one simulated run.

use serde::{Deserialize, Serialize};

use crate::protocol::{Effect, Event, Layout};

/// Everything that happened in a run, in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Trace {
    /// The shape of the cluster.
    pub layout: Layout,
    /// The steps and the faults.
    pub records: Vec<Record>,
}

/// A step or a fault. Times are simulated, and nodes are indexed from 0.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Record {
    /// A node handled an event. An `init` event is a start or a restart.
    Step(Step),
    /// A node crashed. `damage` describes what happened to its unsynced bytes, and is empty if it had none.
    Crash {
        at_ms: u64,
        node: usize,
        damage: String,
    },
    /// From now on, the nodes of `side` can't reach the other nodes. An empty `side` heals the network.
    Partition { at_ms: u64, side: Vec<usize> },
    /// Any other fault, as a sentence.
    Note { at_ms: u64, text: String },
}

/// One event and its effects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Step {
    /// The node's input. Its `now_ms` is the simulated time.
    pub event: Event,
    /// For a message from a node, the indexes of the record and the effect that sent it. A message that no step names
    /// was never delivered.
    pub cause: Option<(usize, usize)>,
    /// The node's output. It's empty if the process failed in this step.
    pub effects: Vec<Effect>,
    /// The number of effects that happened, which is less than all of them if the node crashed during the step.
    pub executed: usize,
}

impl Trace {
    /// Returns the steps of all nodes.
    pub fn steps(&self) -> impl DoubleEndedIterator<Item = &Step> {
        self.records.iter().filter_map(|record| match record {
            Record::Step(step) => Some(step),
            _ => None,
        })
    }
}
