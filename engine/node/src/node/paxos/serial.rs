//! Client requests on registers: reads at `SERIAL` or `LOCAL_SERIAL`, and conditional changes.
//!
//! | Replies to a read | Outcome |
//! |---|---|
//! | a majority has accepted one ballot, and no change that timed out can replace it | the client gets that state |
//! | LOCAL_SERIAL: a majority of the owners in this zone has answered, and the newest state there is known to be chosen | the client is answered; others may have chosen a newer one |
//! | otherwise | the read takes part in a proposal like a change, and so finishes the one that it found, or voids it |
//!
//! A read also settles every change that timed out before it began: afterward, that change has either taken effect or
//! never will. Such a change needed promises from a majority, so the read finds one of them. The exception is the
//! ballot that acceptors promise in advance to the last proposer. Only that node knows whether it used the ballot, so
//! the read also waits for its reply. If that node is down or has restarted, the read runs a full round.

use core::time::Duration;

use bytes::Bytes;

use super::acceptor::Acceptor;
use super::ballot::Ballot;
use super::proposer::key_slot;
use super::request::{QueryReply, RegisterRequest, RegisterWant, told};
use super::state::{Edit, OperationId};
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

/// The timeout of one purge or catch-up. A later pass tries again.
const BACKGROUND_TIMEOUT: Duration = Duration::from_secs(1);

/// What a read does next, given the replies so far.
enum ReadProgress {
    Wait,
    /// Ask this node, which isn't an acceptor, whether it has abandoned a proposal.
    Ask(NodeId),
    /// Run a full Paxos round.
    Propose,
    Done(Answer),
}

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

    /// Starts a purge or a catch-up of a register.
    pub(super) fn start_background(
        &mut self,
        cx: &mut NodeContext,
        key: &Bytes,
        want: RegisterWant,
    ) {
        let id = self.own_request(cx);
        let until = cx.now.mono.after(BACKGROUND_TIMEOUT);
        let timer = cx.arm(until, RegisterAlarm::Deadline(id));
        let serial =
            RegisterRequest::new(key, want, Level::Serial, (until, BACKGROUND_TIMEOUT), timer);
        let collects = serial.collects();
        self.requests.insert(id, serial);
        if collects {
            self.propose_for(cx, id, key);
        } else {
            self.query(cx, id);
        }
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
        let (key, level) = (serial.key.clone(), serial.level);
        let acceptors = cx.acceptors(&key);
        let zone = cx.zone_of(cx.id);
        let near = |node: &NodeId| level != Level::LocalSerial || cx.zone_of(*node) == zone;
        let asked: Nodes = acceptors.all().filter(near).collect();
        self.arm_query_timer(cx, id);
        if let Some(serial) = self.requests.get_mut(&id) {
            serial.replies.clear();
            serial.asked.clone_from(&asked);
        }
        for node in asked {
            self.say(cx, node, PaxosMessage::Query(id, key.clone()));
        }
    }

    /// Limits how long a read waits for replies before it runs a full round.
    fn arm_query_timer(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(serial) = self.requests.get_mut(&id) else {
            return;
        };
        serial.query_due = cx
            .now
            .mono
            .after(cx.peers.percentile99().max(QUERY_PATIENCE));
        if serial.query_due < serial.until {
            cx.arm(serial.query_due, RegisterAlarm::QueryUnanswered(id));
        }
    }

    pub(super) fn on_report(&mut self, cx: &mut NodeContext, id: RequestId, reply: QueryReply) {
        let Some(serial) = self.requests.get_mut(&id) else {
            return;
        };
        let known = serial.replies.iter().any(|other| other.from == reply.from);
        if known || !serial.asked.contains(&reply.from) {
            return;
        }
        serial.replies.push(reply);
        let (all, key) = (
            serial.replies.len() == serial.asked.len(),
            serial.key.clone(),
        );
        let Some(serial) = self.requests.get(&id) else {
            return;
        };
        match self.read_progress(cx, serial) {
            ReadProgress::Done(answer) => self.end_serial(cx, id, Ok(answer)),
            ReadProgress::Ask(node) => {
                if let Some(serial) = self.requests.get_mut(&id) {
                    serial.asked.push(node);
                }
                // The second round trip gets a timeout of its own.
                self.arm_query_timer(cx, id);
                cx.send(node, PaxosMessage::Query(id, key));
            }
            ReadProgress::Wait if !all => {}
            ReadProgress::Wait | ReadProgress::Propose => self.queue_read(cx, id, &key),
        }
    }

    fn read_progress(&self, cx: &NodeContext, serial: &RegisterRequest) -> ReadProgress {
        if matches!(serial.want, RegisterWant::CatchUp) {
            return match serial.replies.len() == serial.asked.len() {
                _ if replicas_differ(serial) => ReadProgress::Propose,
                true => ReadProgress::Done(Answer::default()),
                false => ReadProgress::Wait,
            };
        }
        let (acceptors, now) = (cx.acceptors(&serial.key), cx.now.wall);
        let replies = || {
            serial
                .replies
                .iter()
                .filter(|reply| acceptors.contains(reply.from))
        };
        let Some(newest) = replies()
            .map(|reply| &reply.acceptor)
            .max_by_key(|acceptor| acceptor.accepted)
        else {
            return ReadProgress::Wait;
        };
        let done_if = |enough: bool| match enough {
            true => ReadProgress::Done(told(&newest.state, now)),
            false => ReadProgress::Wait,
        };
        if serial.level == Level::LocalSerial {
            let chosen = replies().any(|reply| reply.acceptor.chosen == newest.accepted);
            let enough = serial.replies.len() * 2 > serial.asked.len();
            return done_if(enough && (chosen || newest.accepted.is_none()));
        }
        if cx.settings.has(Mutant::LeaveProposal) {
            return done_if(acceptors.majority(replies().map(|reply| reply.from)));
        }
        // Find a ballot that a majority has accepted without promising anything since. No newer state was chosen when
        // the read began, even if a later reply shows one.
        let holding = |ballot: Ballot| {
            let quiet = replies().filter(move |reply| {
                let Acceptor {
                    accepted, promised, ..
                } = *reply.acceptor;
                accepted == ballot && (promised == ballot || promised == ballot.next())
            });
            quiet.map(|reply| reply.from)
        };
        let mut candidates = replies().map(|reply| &reply.acceptor);
        let Some(chosen) =
            candidates.find(|acceptor| acceptors.majority(holding(acceptor.accepted)))
        else {
            return ReadProgress::Wait;
        };
        if chosen.accepted.is_none() {
            return ReadProgress::Done(Answer::default());
        }
        if chosen.state.holds_expired_value(now) {
            return ReadProgress::Propose;
        }
        let proposer = chosen.accepted.proposer();
        let abandoned = match serial.replies.iter().find(|reply| reply.from == proposer) {
            _ if proposer == cx.id => self.abandoned_below(cx, key_slot(&serial.key)),
            Some(reply) => reply.abandoned,
            None if cx.is_dead(proposer) || !cx.shape.topology.knows(proposer) => {
                return ReadProgress::Propose;
            }
            None if serial.asked.contains(&proposer) => return ReadProgress::Wait,
            None => return ReadProgress::Ask(proposer),
        };
        if abandoned.life == chosen.accepted.life && abandoned.round <= chosen.accepted.round {
            ReadProgress::Done(told(&chosen.state, now))
        } else {
            ReadProgress::Propose
        }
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
        let Some(serial) =
            waits.filter(|serial| !serial.asked.is_empty() && serial.query_due <= cx.now.mono)
        else {
            return;
        };
        if matches!(serial.want, RegisterWant::CatchUp) && serial.replies.len() > 1 {
            // The replicas that answered agree, and a round would not reach the others.
            return self.end_serial(cx, id, Ok(Answer::default()));
        }
        let replied = |node: &NodeId| serial.replies.iter().any(|reply| reply.from == *node);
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
                // Nobody waits for what a node does by itself.
                None if serial.collects() => self.on_purge_ended(cx, cx.now.mono < serial.until),
                None if matches!(serial.want, RegisterWant::CatchUp) => self.on_catch_up_ended(cx),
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
        if serial.sent.is_some() {
            self.note_abandoned(&key);
        }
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

/// Returns whether two of the replicas that have replied accepted different ballots.
fn replicas_differ(serial: &RegisterRequest) -> bool {
    let mut ballots = serial.replies.iter().map(|reply| reply.acceptor.accepted);
    let first = ballots.next();
    ballots.any(|ballot| Some(ballot) != first)
}

/// Returns the expiry time to store with an edit, or `None` if the new value never expires.
fn edit_deadline(cx: &NodeContext, request: &Request, edit: &Edit) -> Result<Option<Wall>> {
    match edit {
        Edit::Put(_) | Edit::Add(_) => expiry(cx, &request.key, request.ttl),
        // Record the deletion time, from which garbage collection measures the grace period.
        Edit::Delete => Ok(Some(cx.now.wall)),
    }
}
