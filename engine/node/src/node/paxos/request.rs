//! A single request on a register, and how it transforms the register's state.

use core::time::Duration;

use bytes::Bytes;
use smallvec::SmallVec;

use super::acceptor::Acceptor;
use super::ballot::Ballot;
use super::state::{self, Condition, Edit, OperationId, RegisterState};
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::limits::REGISTER_OPS_REMEMBERED;
use crate::base::time::{Mono, Wall};
use crate::node::io::Answer;
use crate::node::level::Level;
use crate::{Error, NodeId, Result};

/// The operation that a request performs on a register.
#[derive(Debug)]
pub(super) enum RegisterWant {
    /// Reads the register.
    Read,
    /// Garbage collects the register if it has no value. The node starts this operation itself.
    Collect,
    /// Anti-entropy: to bring every replica up to date, if their states differ.
    CatchUp,
    /// Applies `edit` to the register if all `conditions` hold.
    Change {
        conditions: Vec<Condition>,
        edit: Edit,
        operation: OperationId,
        /// When the new value expires. Incrementing an existing value keeps that value's expiry time, unless the client
        /// specified a TTL (`renews`).
        deadline: Option<Wall>,
        renews: bool,
    },
}

/// A node's reply to a query.
#[derive(Debug)]
pub(super) struct QueryReply {
    pub(super) from: NodeId,
    pub(super) acceptor: Box<Acceptor>,
    /// See [`PaxosMessage::Report`](super::PaxosMessage::Report).
    pub(super) abandoned: Ballot,
}

/// An in-flight read, change or garbage collection of one register.
#[derive(Debug)]
pub(super) struct RegisterRequest {
    pub(super) key: Bytes,
    pub(super) want: RegisterWant,
    pub(super) level: Level,
    pub(super) until: Mono,
    pub(super) timeout: Duration,
    /// Whether this request proposes a topology document. Its result is whichever document is chosen, even if another
    /// node proposed it.
    pub(super) decides: bool,
    /// The scan request and the row index that this read resolves, if it is part of a scan.
    pub(super) scans: Option<(RequestId, usize)>,
    pub(super) timer: TimerId,
    /// What acceptors hold, while a read asks; who was asked.
    pub(super) replies: SmallVec<[QueryReply; 3]>,
    pub(super) asked: Nodes,
    /// When a read stops waiting for those replies.
    pub(super) query_due: Mono,
    /// The lowest version that this change would have created in a proposal that was sent. If it is set, the change
    /// may have taken effect.
    pub(super) sent: Option<u64>,
    /// Whether the register may have been purged since then, together with the record of this change.
    pub(super) may_be_purged: bool,
    /// The result to return if the current round's state is chosen.
    pub(super) outcome: Option<Result<Answer>>,
}

/// Builds the response to a read of `state` at time `now`.
pub(super) fn told(state: &RegisterState, now: Wall) -> Answer {
    Answer {
        values: state.value_at(now).cloned().into_iter().collect(),
        version: state.version_at(now),
        ..Answer::default()
    }
}

impl RegisterRequest {
    /// Creates a request that has not started yet. `deadline` holds the time at which it times out and its original
    /// timeout.
    pub(super) fn new(
        key: &Bytes,
        want: RegisterWant,
        level: Level,
        deadline: (Mono, Duration),
        timer: TimerId,
    ) -> Self {
        Self {
            key: key.clone(),
            want,
            level,
            until: deadline.0,
            timeout: deadline.1,
            decides: false,
            scans: None,
            timer,
            replies: SmallVec::new(),
            asked: Nodes::new(),
            query_due: deadline.0,
            sent: None,
            may_be_purged: false,
            outcome: None,
        }
    }

    pub(super) fn collects(&self) -> bool {
        matches!(self.want, RegisterWant::Collect)
    }

    /// Returns whether this is a garbage collection request that found the register deleted, so that it can be erased.
    pub(super) fn may_erase(&self) -> bool {
        self.collects() && matches!(&self.outcome, Some(Ok(answer)) if answer.version == 1)
    }

    /// Returns the operation id if this request is a change.
    pub(super) fn operation(&self) -> Option<OperationId> {
        match &self.want {
            RegisterWant::Read | RegisterWant::Collect | RegisterWant::CatchUp => None,
            RegisterWant::Change { operation, .. } => Some(*operation),
        }
    }

    /// Returns whether `state` contains this change, or may contain it without a record of it.
    pub(super) fn may_be_in(&self, state: &RegisterState) -> bool {
        let sent = self.sent.zip(self.operation());
        sent.is_some_and(|(sent, operation)| {
            state.find(operation).is_some() || state.has_evicted_since(sent)
        })
    }

    /// Applies this request to `state` and returns the new state. Records the result to return if that state is chosen.
    pub(super) fn carry_out(&mut self, state: RegisterState, now: Wall) -> RegisterState {
        if self.decides
            && let Some(document) = &state.value
        {
            self.outcome = Some(Ok(Answer {
                values: vec![document.clone()],
                ..Answer::default()
            }));
            return state;
        }
        let (operation, conditions, edit, deadline) = match &self.want {
            RegisterWant::Read | RegisterWant::CatchUp => {
                self.outcome = Some(Ok(told(&state, now)));
                return state;
            }
            RegisterWant::Collect => {
                let dead = state.dead_since(now).is_some_and(|since| since <= now);
                self.outcome = Some(Ok(Answer {
                    version: u64::from(dead),
                    ..Answer::default()
                }));
                return state;
            }
            RegisterWant::Change {
                conditions,
                edit,
                operation,
                deadline,
                renews,
            } => {
                let goes_on = matches!(edit, Edit::Add(_)) && state.value_at(now).is_some();
                let deadline = deadline.filter(|_| *renews || !goes_on);
                (*operation, conditions, edit, deadline)
            }
        };
        if let Some(done) = state.find(operation) {
            // This node or another proposer already completed an earlier proposal of this change, so return its
            // recorded result.
            self.outcome = Some(Ok(Answer {
                values: done.sum.map(state::shown).into_iter().collect(),
                version: done.version,
                ..Answer::default()
            }));
            return state;
        }
        // A purge raises the version by at least this much: see `Floor::under`.
        let purged = |sent: u64| {
            self.may_be_purged
                && state.version.saturating_sub(sent) >= REGISTER_OPS_REMEMBERED as u64
        };
        if self.may_be_in(&state) || self.sent.is_some_and(purged) {
            self.outcome = Some(Err(Error::Ambiguous {
                detail: format!(
                    "cannot tell whether this change took effect, because the key has had {REGISTER_OPS_REMEMBERED} \
                     later changes or was purged; read before you retry"
                ),
            }));
            return state;
        }
        let edited = state
            .check(conditions, now)
            .and_then(|()| state.edited(edit, operation, deadline, now));
        match edited {
            Err(error) => {
                self.outcome = Some(Err(error));
                state
            }
            Ok(edited) => {
                let values = match edit {
                    Edit::Put(document) if self.decides => vec![document.clone()],
                    Edit::Add(_) => edited.value.clone().into_iter().collect(),
                    Edit::Put(_) | Edit::Delete => Vec::new(),
                };
                self.sent = Some(self.sent.unwrap_or(u64::MAX).min(edited.version));
                self.outcome = Some(Ok(Answer {
                    values,
                    version: edited.version,
                    ..Answer::default()
                }));
                edited
            }
        }
    }
}
