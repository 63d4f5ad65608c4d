//! The history of client requests to the learner's nodes, and of their outcomes.

use kvorum::NodeId;

use crate::form::Step;
use crate::value::Value;

/// A client request and its outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Asked {
    /// The node that received the request.
    pub via: NodeId,
    /// The operation and its arguments.
    pub step: Step,
    /// The logical time at which the request started, in the total order of all requests and responses.
    pub called: u64,
    /// The outcome of the request.
    pub ended: Ended,
}

/// The outcome of a client request.
#[derive(Clone, Debug, PartialEq)]
pub enum Ended {
    /// The request has had no response, so it may or may not take effect.
    Open,
    /// The node reported a failure. As with [`Open`](Self::Open), the request may or may not take effect.
    Failed,
    /// The request succeeded with this result at this logical time.
    Done(Value, u64),
}

impl Asked {
    /// Returns whether this request succeeded before `other` started.
    #[must_use]
    pub fn precedes(&self, other: &Self) -> bool {
        matches!(self.ended, Ended::Done(_, at) if at < other.called)
    }

    /// Returns the result if the request succeeded.
    #[must_use]
    pub fn answer(&self) -> Option<&Value> {
        match &self.ended {
            Ended::Done(answer, _) => Some(answer),
            Ended::Open | Ended::Failed => None,
        }
    }
}
