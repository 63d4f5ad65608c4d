//! A request on a register: how it transforms the register's state, and how it starts, ends or times out.

use core::time::Duration;

use bytes::Bytes;
use smallvec::SmallVec;

use super::proposer::RegisterProposer;
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::limits::REGISTER_OPS_REMEMBERED;
use crate::base::time::{Mono, Pretty, Wall};
use crate::context::{Client, NodeContext, ProtocolEvent, RegisterTimer, expiry_for_write};
use crate::types::{
    Acceptor, Answer, Ballot, Condition, Edit, Level, OperationId, RegisterState, Request,
    RequestKind, format_sum,
};
use crate::{Error, NodeId, Result};

/// The operation that a request performs on a register.
#[derive(Debug)]
pub(super) enum RegisterGoal {
    /// Reads the register.
    Read,
    /// Garbage collects the register if it has no value. The node starts this operation itself.
    Collect,
    /// Brings every replica up to date if their states differ. Anti-entropy starts this operation.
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
    /// See [`PaxosMessage::Report`](crate::node::PaxosMessage::Report).
    pub(super) abandoned: Ballot,
}

/// An in-flight read, change or garbage collection of one register.
#[derive(Debug)]
pub(super) struct RegisterRequest {
    pub(super) key: Bytes,
    pub(super) want: RegisterGoal,
    pub(super) level: Level,
    pub(super) until: Mono,
    pub(super) timeout: Duration,
    /// Whether this request proposes a topology document. Its result is whichever document is chosen, even if another
    /// node proposed it.
    pub(super) decides: bool,
    /// The scan request and the row index that this read resolves, if it is part of a scan.
    pub(super) scans: Option<(RequestId, usize)>,
    pub(super) timer: TimerId,
    /// The replies to a read's query. `asked` lists the nodes that were queried.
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
pub(super) fn build_read_response(state: &RegisterState, now: Wall) -> Answer {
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
        want: RegisterGoal,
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

    pub(super) fn is_garbage_collection(&self) -> bool {
        matches!(self.want, RegisterGoal::Collect)
    }

    /// Returns whether this is a garbage collection request that found the register deleted, so that it can be erased.
    pub(super) fn may_erase(&self) -> bool {
        self.is_garbage_collection()
            && matches!(&self.outcome, Some(Ok(answer)) if answer.version == 1)
    }

    /// Returns the operation id if this request is a change.
    pub(super) fn operation_id(&self) -> Option<OperationId> {
        match &self.want {
            RegisterGoal::Read | RegisterGoal::Collect | RegisterGoal::CatchUp => None,
            RegisterGoal::Change { operation, .. } => Some(*operation),
        }
    }

    /// Returns whether `state` contains this change, or may contain it without a record of it.
    pub(super) fn may_be_applied_in(&self, state: &RegisterState) -> bool {
        let sent = self.sent.zip(self.operation_id());
        sent.is_some_and(|(sent, operation)| {
            state.find(operation).is_some() || state.has_evicted_since(sent)
        })
    }

    /// Applies this request to `state` and returns the new state. Records the result to return if that state is chosen.
    pub(super) fn apply_to_state(&mut self, state: RegisterState, now: Wall) -> RegisterState {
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
            RegisterGoal::Read | RegisterGoal::CatchUp => {
                self.outcome = Some(Ok(build_read_response(&state, now)));
                return state;
            }
            RegisterGoal::Collect => {
                let dead = state.dead_since(now).is_some_and(|since| since <= now);
                self.outcome = Some(Ok(Answer {
                    version: u64::from(dead),
                    ..Answer::default()
                }));
                return state;
            }
            RegisterGoal::Change {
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
                values: done.sum.map(format_sum).into_iter().collect(),
                version: done.version,
                ..Answer::default()
            }));
            return state;
        }
        // A purge raises the version by at least this much: see `LowWaterMark::after_erasing`.
        let purged = |sent: u64| {
            self.may_be_purged
                && state.version.saturating_sub(sent) >= REGISTER_OPS_REMEMBERED as u64
        };
        if self.may_be_applied_in(&state) || self.sent.is_some_and(purged) {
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

/// The timeout of one purge or catch-up. A later pass tries again.
const BACKGROUND_TIMEOUT: Duration = Duration::from_secs(1);

impl RegisterProposer {
    pub(crate) fn start_request(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        request: Request,
    ) -> Result<()> {
        let want = self.goal_for_request(cx, &request)?;
        let key = request.key.clone();
        let (level, until) = (request.level, cx.now.mono.after(request.timeout));
        let read = matches!(want, RegisterGoal::Read);
        let timer = cx.set_timer(until, RegisterTimer::Deadline(id));
        let pending = RegisterRequest::new(&key, want, level, (until, request.timeout), timer);
        self.requests.insert(id, pending);
        if read {
            self.query_acceptors(cx, id);
        } else {
            self.queue_for_proposal(cx, id, &key);
        }
        Ok(())
    }

    /// Proposes a topology document to the members. The chosen document is reported through [`ProtocolEvent::Decided`].
    pub(crate) fn propose_topology(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        key: Bytes,
        document: Vec<u8>,
        timeout: Duration,
    ) {
        let until = cx.now.mono.after(timeout);
        let want = RegisterGoal::Change {
            conditions: Vec::new(),
            edit: Edit::Put(document.into()),
            operation: self.new_operation_id(cx),
            deadline: None,
            renews: false,
        };
        let timer = cx.set_timer(until, RegisterTimer::Deadline(id));
        let pending = RegisterRequest {
            decides: true,
            ..RegisterRequest::new(&key, want, Level::Serial, (until, timeout), timer)
        };
        self.requests.insert(id, pending);
        self.queue_for_proposal(cx, id, &key);
    }

    /// Starts a purge or a catch-up of a register.
    pub(super) fn start_background_request(
        &mut self,
        cx: &mut NodeContext,
        key: &Bytes,
        want: RegisterGoal,
    ) {
        let id = self.allocate_internal_request_id(cx);
        let until = cx.now.mono.after(BACKGROUND_TIMEOUT);
        let timer = cx.set_timer(until, RegisterTimer::Deadline(id));
        let pending =
            RegisterRequest::new(key, want, Level::Serial, (until, BACKGROUND_TIMEOUT), timer);
        let collects = pending.is_garbage_collection();
        self.requests.insert(id, pending);
        if collects {
            self.queue_for_proposal(cx, id, key);
        } else {
            self.query_acceptors(cx, id);
        }
    }

    /// Cancels the request that is proposing a topology document.
    pub(crate) fn cancel_topology_proposal(&mut self, cx: &mut NodeContext, id: RequestId) {
        if let Some(pending) = self.requests.remove(&id) {
            cx.cancel_timer(pending.timer);
            self.remove_request_from_proposal(cx, id, &pending.key);
        }
    }

    /// Returns an id for an internal request that differs from all client request ids and from the ids of earlier
    /// incarnations. Acceptors' replies to a read are matched by this id alone, so a reused id would let a late reply
    /// return stale state.
    pub(super) fn allocate_internal_request_id(&mut self, cx: &NodeContext) -> RequestId {
        self.internal_requests += 1;
        let number = (u64::from(cx.actor.incarnation) << 40).wrapping_add(self.internal_requests);
        // Stay below the top quarter of the id space, which is reserved for topology proposals.
        RequestId(1 << 63 | number & u64::MAX >> 2)
    }

    fn new_operation_id(&mut self, cx: &mut NodeContext) -> OperationId {
        self.operations += 1;
        OperationId {
            node: cx.id.0,
            life: cx.actor.incarnation,
            number: self.operations,
        }
    }

    fn goal_for_request(
        &mut self,
        cx: &mut NodeContext,
        request: &Request,
    ) -> Result<RegisterGoal> {
        let RequestKind::Cas { conditions, edit } = &request.kind else {
            return Ok(RegisterGoal::Read);
        };
        let operation = match request.token {
            Some(token) => OperationId::from_idempotency_key(token.0),
            None => self.new_operation_id(cx),
        };
        Ok(RegisterGoal::Change {
            conditions: conditions.clone(),
            edit: edit.clone(),
            operation,
            deadline: expiry_for_edit(cx, request, edit)?,
            renews: request.ttl.is_some(),
        })
    }

    /// Sends a request's recorded result once its round's state is chosen.
    pub(super) fn send_outcome(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(pending) = self.requests.get_mut(&id) else {
            return;
        };
        let outcome = pending.outcome.take();
        let unknown = || {
            Err(Error::Unavailable {
                detail: "the register was read and not told".to_owned(),
            })
        };
        self.finish_request(cx, id, outcome.unwrap_or_else(unknown));
    }

    pub(super) fn finish_request(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        result: Result<Answer>,
    ) {
        if let Some(pending) = self.requests.remove(&id) {
            cx.cancel_timer(pending.timer);
            match pending.scans {
                Some(row) => self.on_row_read(cx, row, result),
                None if pending.decides => {
                    cx.raise_event(ProtocolEvent::Decided(id, Box::new(result)))
                }
                // Background work has no client to respond to.
                None if pending.is_garbage_collection() => {
                    self.on_purge_ended(cx, cx.now.mono < pending.until)
                }
                None if matches!(pending.want, RegisterGoal::CatchUp) => self.on_catch_up_ended(cx),
                None => cx.reply_to_client(Client::Here, id, result),
            }
        }
    }

    pub(super) fn on_deadline(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(pending) = self.requests.get(&id) else {
            return;
        };
        let (key, waited) = (pending.key.clone(), Pretty(pending.timeout));
        let error = match pending.sent {
            Some(_) => Error::Ambiguous {
                detail: format!(
                    "no majority of the replicas accepted within {waited}; the change may still take effect, so \
                     read before you retry"
                ),
            },
            None => Error::Unavailable {
                detail: format!(
                    "no majority of the owners answered within {waited}, and none was sent a change; try again"
                ),
            },
        };
        if pending.sent.is_some() {
            self.record_abandoned_proposal(&key);
        }
        self.remove_request_from_proposal(cx, id, &key);
        cx.stats.timeouts += 1;
        self.finish_request(cx, id, Err(error));
    }
}

/// Returns the expiry time to store with an edit, or `None` if the new value never expires.
fn expiry_for_edit(cx: &NodeContext, request: &Request, edit: &Edit) -> Result<Option<Wall>> {
    match edit {
        Edit::Put(_) | Edit::Add(_) => expiry_for_write(cx, &request.key, request.ttl),
        // Record the deletion time, from which garbage collection measures the grace period.
        Edit::Delete => Ok(Some(cx.now.wall)),
    }
}
