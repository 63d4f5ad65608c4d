//! Client requests on registers: reads at `SERIAL` or `LOCAL_SERIAL`, and conditional changes.
//!
//! | Replies to a read | Outcome |
//! |---|---|
//! | A majority has accepted the same ballot. | That state is chosen, so the read completes in one round trip. |
//! | `LOCAL_SERIAL`: a majority of the local zone's replicas replied, and their newest state is known to be chosen. | The read returns that state, although other zones may have chosen a newer one. |
//! | Anything else | The read joins a Paxos round like a change does, which completes or supersedes the unfinished proposal. |

use core::time::Duration;

use bytes::Bytes;

use super::ballot::Ballot;
use super::request::{RegisterRequest, RegisterWant, told};
use super::state::{Edit, OperationId, RegisterState};
use super::{PaxosMessage, QUERY_PATIENCE, RegisterAlarm, RegisterProposer};
use crate::base::id::{Nodes, RequestId};
use crate::base::mutant::Mutant;
use crate::base::time::{Mono, Pretty, Wall};
use crate::node::context::{Client, NodeContext};
use crate::node::io::{Answer, Request, RequestKind};
use crate::node::level::Level;
use crate::node::pending::PartEvent;
use crate::node::request::expiry;
use crate::{Error, NodeId, Result};

/// The timeout for garbage collecting a register. A later scan retries after a timeout.
const COLLECTED_WITHIN: Duration = Duration::from_secs(1);

impl RegisterProposer {
    pub(in crate::node) fn start(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        request: Request,
    ) -> Result<()> {
        let want = self.serial_want(cx, &request)?;
        let key = request.key.clone();
        let (level, until) = (request.level, cx.now.mono.after(request.timeout));
        let read = matches!(want, RegisterWant::Read);
        let timer = cx.arm(until, RegisterAlarm::Deadline(id));
        let serial = RegisterRequest::new(&key, want, level, (until, request.timeout), timer);
        self.requests.insert(id, serial);
        if read {
            self.query(cx, id);
        } else {
            self.propose_for(cx, id, &key);
        }
        Ok(())
    }

    /// Proposes a topology document to the members. The chosen document is reported through [`PartEvent::Decided`].
    pub(in crate::node) fn start_decision(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        key: Bytes,
        document: Vec<u8>,
        timeout: Duration,
    ) {
        let until = cx.now.mono.after(timeout);
        let want = RegisterWant::Change {
            conditions: Vec::new(),
            edit: Edit::Put(document.into()),
            operation: self.new_operation(cx),
            deadline: None,
            renews: false,
        };
        let timer = cx.arm(until, RegisterAlarm::Deadline(id));
        let serial = RegisterRequest {
            decides: true,
            ..RegisterRequest::new(&key, want, Level::Serial, (until, timeout), timer)
        };
        self.requests.insert(id, serial);
        self.propose_for(cx, id, &key);
    }

    /// Starts a serial read of a register to resolve one row of a scan page.
    pub(super) fn read_for_page(
        &mut self,
        cx: &mut NodeContext,
        key: &Bytes,
        row: (RequestId, usize),
        deadline: (Mono, Duration),
    ) {
        let id = self.own_request(cx);
        let timer = cx.arm(deadline.0, RegisterAlarm::Deadline(id));
        let serial = RegisterRequest {
            scans: Some(row),
            ..RegisterRequest::new(key, RegisterWant::Read, Level::Serial, deadline, timer)
        };
        self.requests.insert(id, serial);
        self.query(cx, id);
    }

    /// Starts garbage collection of a deleted register.
    pub(super) fn start_collection(&mut self, cx: &mut NodeContext, key: &Bytes) {
        let id = self.own_request(cx);
        let until = cx.now.mono.after(COLLECTED_WITHIN);
        let timer = cx.arm(until, RegisterAlarm::Deadline(id));
        let span = (until, COLLECTED_WITHIN);
        let serial = RegisterRequest::new(key, RegisterWant::Collect, Level::Serial, span, timer);
        self.requests.insert(id, serial);
        self.propose_for(cx, id, key);
    }

    /// Cancels the request that is proposing a topology document.
    pub(in crate::node) fn drop_decision(&mut self, cx: &mut NodeContext, id: RequestId) {
        if let Some(serial) = self.requests.remove(&id) {
            cx.cancel(serial.timer);
            self.leave_work(cx, id, &serial.key);
        }
    }

    /// Returns an id for an internal request that differs from all client request ids and from the ids of earlier
    /// incarnations. Acceptors' replies to a read are matched by this id alone, so a reused id would let a late reply
    /// return stale state.
    fn own_request(&mut self, cx: &NodeContext) -> RequestId {
        self.own_requests += 1;
        let number = (u64::from(cx.actor.incarnation) << 40).wrapping_add(self.own_requests);
        // Stay below the top quarter of the id space, which is reserved for topology proposals.
        RequestId(1 << 63 | number & u64::MAX >> 2)
    }

    fn new_operation(&mut self, cx: &mut NodeContext) -> OperationId {
        self.operations += 1;
        OperationId {
            node: cx.id.0,
            life: cx.actor.incarnation,
            number: self.operations,
        }
    }

    fn serial_want(&mut self, cx: &mut NodeContext, request: &Request) -> Result<RegisterWant> {
        let RequestKind::Cas { conditions, edit } = &request.kind else {
            return Ok(RegisterWant::Read);
        };
        let operation = match request.token {
            Some(token) => OperationId::of_client(token.0),
            None => self.new_operation(cx),
        };
        Ok(RegisterWant::Change {
            conditions: conditions.clone(),
            edit: edit.clone(),
            operation,
            deadline: edit_deadline(cx, request, edit)?,
            renews: request.ttl.is_some(),
        })
    }

    /// Starts the fast path of a serial read by querying the acceptors for their accepted state.
    fn query(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(serial) = self.requests.get(&id) else {
            return;
        };
        let (key, level, until) = (serial.key.clone(), serial.level, serial.until);
        let acceptors = cx.acceptors(&key);
        let zone = cx.zone_of(cx.id);
        let near = |node: &NodeId| level != Level::LocalSerial || cx.zone_of(*node) == zone;
        let asked: Nodes = acceptors.all().filter(near).collect();
        let wait = cx.peers.percentile99().max(QUERY_PATIENCE);
        if cx.now.mono.after(wait) < until {
            cx.arm(cx.now.mono.after(wait), RegisterAlarm::QueryUnanswered(id));
        }
        if let Some(serial) = self.requests.get_mut(&id) {
            serial.replies.clear();
            serial.asked.clone_from(&asked);
        }
        for node in asked {
            self.say(cx, node, PaxosMessage::Query(id, key.clone()));
        }
    }

    pub(super) fn on_holds(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        id: RequestId,
        (accepted, chosen, state): (Ballot, Ballot, Box<RegisterState>),
    ) {
        let Some(serial) = self.requests.get_mut(&id) else {
            return;
        };
        let known = serial.replies.iter().any(|(node, ..)| *node == from);
        if known || !serial.asked.contains(&from) {
            return;
        }
        serial.replies.push((from, accepted, chosen, state));
        let (all, key) = (
            serial.replies.len() == serial.asked.len(),
            serial.key.clone(),
        );
        match self.known_chosen(cx, id, &key) {
            Some(state) => {
                let answer = told(&state, cx.now.wall);
                self.end_serial(cx, id, Ok(answer));
            }
            None if all => self.queue_read(cx, id, &key),
            None => {}
        }
    }

    /// Returns the register's state if the read's replies prove that it is chosen and show no newer state.
    fn known_chosen(&self, cx: &NodeContext, id: RequestId, key: &Bytes) -> Option<RegisterState> {
        let serial = self.requests.get(&id)?;
        let replies = &serial.replies;
        let (_, highest, _, state) = replies.iter().max_by_key(|(_, accepted, ..)| *accepted)?;
        if serial.level == Level::LocalSerial {
            let told = replies.iter().any(|(_, _, chosen, _)| chosen == highest);
            let enough = replies.len() * 2 > serial.asked.len();
            return (enough && (told || highest.is_none())).then(|| (**state).clone());
        }
        let acceptors = cx.acceptors(key);
        if highest.is_none() {
            // No responder has accepted a state, but their floors for erased registers may differ. Use the highest
            // version.
            let newest = replies.iter().max_by_key(|(_, _, _, state)| state.version);
            let enough = acceptors.majority(replies.iter().map(|(node, ..)| *node));
            return newest
                .filter(|_| enough)
                .map(|(.., state)| (**state).clone());
        }
        if cx.settings.has(Mutant::LeaveProposal) {
            let enough = acceptors.majority(replies.iter().map(|(node, ..)| *node));
            return enough.then(|| (**state).clone());
        }
        let accepted = replies
            .iter()
            .map(|(node, accepted, ..)| (*node, *accepted));
        acceptors.agreed(accepted).map(|_| (**state).clone())
    }

    /// Falls back to a full Paxos round for a read whose acceptors disagreed or didn't reply in time.
    fn queue_read(&mut self, cx: &mut NodeContext, id: RequestId, key: &Bytes) {
        if let Some(serial) = self.requests.get_mut(&id) {
            serial.asked.clear();
            serial.replies.clear();
        }
        self.propose_for(cx, id, key);
    }

    pub(in crate::node) fn on_silence(&mut self, cx: &mut NodeContext, id: RequestId) {
        let waits = self.requests.get(&id);
        let Some(serial) = waits.filter(|serial| !serial.asked.is_empty()) else {
            return;
        };
        let replied = |node: &NodeId| serial.replies.iter().any(|(other, ..)| other == node);
        let silent: Nodes = serial
            .asked
            .iter()
            .copied()
            .filter(|node| !replied(node))
            .collect();
        let key = serial.key.clone();
        silent
            .into_iter()
            .for_each(|node| cx.peers.left_unanswered(node));
        self.queue_read(cx, id, &key);
    }

    /// Sends a request's recorded result once its round's state is chosen.
    pub(super) fn answer_serial(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(serial) = self.requests.get_mut(&id) else {
            return;
        };
        let outcome = serial.outcome.take();
        let unknown = || {
            Err(Error::Unavailable {
                detail: "the register was read and not told".to_owned(),
            })
        };
        self.end_serial(cx, id, outcome.unwrap_or_else(unknown));
    }

    fn end_serial(&mut self, cx: &mut NodeContext, id: RequestId, result: Result<Answer>) {
        if let Some(serial) = self.requests.remove(&id) {
            cx.cancel(serial.timer);
            match serial.scans {
                Some(row) => self.on_row_read(cx, row, result),
                None if serial.decides => cx.raise(PartEvent::Decided(id, Box::new(result))),
                // Garbage collection has no client to respond to.
                None if serial.collects() => {}
                None => cx.answer(Client::Here, id, result),
            }
        }
    }

    pub(in crate::node) fn on_deadline(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(serial) = self.requests.get(&id) else {
            return;
        };
        let (key, waited) = (serial.key.clone(), Pretty(serial.timeout));
        let error = match serial.sent {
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
        self.leave_work(cx, id, &key);
        cx.stats.timeouts += 1;
        self.end_serial(cx, id, Err(error));
    }

    /// Restarts every serial read that is querying acceptors, discarding the replies received so far.
    pub(in crate::node) fn restart_queries(&mut self, cx: &mut NodeContext) {
        let ids: Vec<RequestId> = self.requests.ids().collect();
        for id in ids {
            let serial = self.requests.get(&id);
            if serial.is_some_and(|serial| !serial.asked.is_empty()) {
                self.query(cx, id);
            }
        }
    }
}

/// Returns the expiry time to store with an edit, or `None` if the new value never expires.
fn edit_deadline(cx: &NodeContext, request: &Request, edit: &Edit) -> Result<Option<Wall>> {
    match edit {
        Edit::Put(_) | Edit::Add(_) => expiry(cx, &request.key, request.ttl),
        // Record the deletion time, from which garbage collection measures the grace period.
        Edit::Delete => Ok(Some(cx.now.wall)),
    }
}
