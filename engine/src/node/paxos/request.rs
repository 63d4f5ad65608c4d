//! One request of a register, and what it makes of the register's state.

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

/// What a client wants of a register.
#[derive(Debug)]
pub(super) enum RegisterWant {
    /// To see it.
    Read,
    /// To forget it, of this node's own accord, where it has no value.
    Collect,
    /// Anti-entropy: to bring every replica up to date, if their states differ.
    CatchUp,
    /// To change it, where the conditions hold.
    Change {
        conditions: Vec<Condition>,
        edit: Edit,
        operation: OperationId,
        /// When the value expires that it puts. A sum that goes on from another one keeps that one's, unless the client
        /// said how long it shall live.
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

/// See the module.
#[derive(Debug)]
pub(super) struct RegisterRequest {
    pub(super) key: Bytes,
    pub(super) want: RegisterWant,
    pub(super) level: Level,
    pub(super) until: Mono,
    pub(super) timeout: Duration,
    /// Whether it decides a document: whatever is chosen is its answer.
    pub(super) decides: bool,
    /// The scan, and its row, for which it reads.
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
    /// How it ends, once the round's state is chosen.
    pub(super) outcome: Option<Result<Answer>>,
}

/// What a reader is told of a state.
pub(super) fn told(state: &RegisterState, now: Wall) -> Answer {
    Answer {
        values: state.value_at(now).cloned().into_iter().collect(),
        version: state.version_at(now),
        ..Answer::default()
    }
}

impl RegisterRequest {
    /// One that has not begun. `deadline` says until when it may take, and how long that was from its beginning.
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

    /// Whether what it has found may be forgotten.
    pub(super) fn may_erase(&self) -> bool {
        self.collects() && matches!(&self.outcome, Some(Ok(answer)) if answer.version == 1)
    }

    /// What it is called, if it is a change.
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

    /// Carries it out on a state, and notes how it ends if the state that comes out is chosen.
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
            // An earlier proposal of it was finished, by this node or another.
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
