//! The work of this node's clients, from its submission to its answer.
//!
//! A request is sent again whenever its result may have been lost. It keeps its number, by which the leader recognizes a
//! write that has already run. A client gets an error only if no leader answers within the timeout.

use core::time::Duration;

use kvorum_base::time::{Mono, Pretty};
use kvorum_base::{Error, NodeId};

use super::{HostMessage, HostOptions, ShardHost};
use crate::limits::BUSY_WAIT_MS_MAX;
use crate::resp::Resp;
use crate::shard::{ClientWork, FinishedRequests, ShardMark, WorkDone, WorkOrigin, WorkResult};

/// The number of silent heartbeat intervals after which a node holds new work instead of forwarding it to the leader. If
/// no new leader is elected, the client then learns for certain that the work had no effect.
const SILENT_TICKS_MAX: u32 = 4;

/// The answer to a client's work.
#[derive(Debug)]
pub struct WorkAnswer {
    /// The number that was passed to [`submit`](super::ShardHost::submit).
    pub client: u64,
    /// The encoded replies, one for each step that has finished.
    pub replies: Vec<u8>,
    /// The steps that haven't run, which the client's session must submit again, and the database that is now selected.
    pub rest: ClientWork,
    /// The point just after the last step that ran, or `None` if the work failed and every reply is an error.
    pub mark: Option<ShardMark>,
}

/// The leader that a request was sent to.
#[derive(Clone, Copy, Debug)]
pub(super) struct RequestTarget {
    pub(super) node: NodeId,
    pub(super) term: u64,
}

/// Work that another node has sent to this one.
#[derive(Debug)]
pub(super) struct ForwardedWork {
    pub(super) origin: WorkOrigin,
    pub(super) shard: usize,
    pub(super) waited: Duration,
    pub(super) work: ClientWork,
}

#[derive(Debug)]
pub(super) struct ClientRequest {
    pub(super) number: u64,
    pub(super) client: u64,
    pub(super) shard: usize,
    pub(super) work: ClientWork,
    pub(super) deadline: Mono,
    /// When to assume that the last attempt or its result was lost.
    pub(super) resend_at: Mono,
    /// When the work was submitted, or a leader last reported that it waits for a key.
    pub(super) progressed_at: Mono,
    /// Whether an earlier attempt may have taken effect.
    pub(super) is_in_doubt: bool,
    /// When a leader first reported that the work waits for a key.
    pub(super) blocked_since: Option<Mono>,
    /// Whether the leader has changed, or the connection to it has broken, since the work was sent.
    pub(super) has_lost_contact: bool,
}

impl ClientRequest {
    pub(super) fn time_blocked(&self, now: Mono) -> Duration {
        self.blocked_since
            .map_or(Duration::ZERO, |since| now.since(since))
    }

    fn can_wait_longer(&self, now: Mono) -> bool {
        now.since(self.progressed_at) < Duration::from_millis(BUSY_WAIT_MS_MAX)
    }

    fn restart_timeout(&mut self, now: Mono, timeout: Duration) {
        (self.resend_at, self.deadline) = (now.after(timeout / 2), now.after(timeout));
    }

    pub(super) fn into_answer(mut self, done: WorkDone) -> WorkAnswer {
        self.work
            .steps
            .drain(..done.steps.min(self.work.steps.len()));
        self.work.db = done.db;
        WorkAnswer {
            client: self.client,
            replies: done.replies,
            rest: self.work,
            mark: Some(done.mark),
        }
    }

    /// Answers every step with an error. If the request is in doubt, a step that writes may still take effect.
    pub(super) fn into_error_answer(mut self, why: &str) -> WorkAnswer {
        let mut replies = Vec::new();
        for step in self.work.steps.drain(..) {
            let error = match self.is_in_doubt && step.writes() {
                true => Error::Ambiguous {
                    detail: format!("{why}, so the command may or may not take effect"),
                },
                false => Error::Unavailable {
                    detail: format!("{why}; the command had no effect, so you can retry it"),
                },
            };
            Resp::from(error).encode(self.work.protocol, &mut replies);
        }
        WorkAnswer {
            client: self.client,
            replies,
            rest: self.work,
            mark: None,
        }
    }
}

impl ShardHost {
    /// Returns the node that can take a request right now.
    pub(super) fn target_node(&self, request: &ClientRequest) -> Option<RequestTarget> {
        let replica = &self.replicas[request.shard];
        let status = replica.status();
        let node = status.leader?.node;
        let is_ready = match node == self.options.id.node {
            true => replica.can_accept(&request.work) && !self.is_operation_budget_spent(),
            false => {
                self.has_heard_from(node, self.options.heartbeat * SILENT_TICKS_MAX)
                    && !self.reconnected.contains(&node)
            }
        };
        is_ready.then_some(RequestTarget {
            node,
            term: status.hard.term,
        })
    }

    pub(super) fn send_request(&mut self, mut request: ClientRequest) {
        request.has_lost_contact = false;
        let (now, shard) = (self.now(), request.shard);
        let Some(to) = self.target_node(&request) else {
            return self.retry_later(request, now);
        };
        // A node without peers can't lose its own replies, so it doesn't pay for saving them.
        let is_repeatable =
            to.node != self.options.id.node || !self.replicas[shard].is_only_member();
        let origin = WorkOrigin::new(self.options.id.node, request.number, to.term, is_repeatable);
        let (ticket, waited) = (origin.ticket, request.time_blocked(now));
        request.resend_at = now.after(self.options.timeout / 2);
        if to.node == self.options.id.node {
            let (replica, results) = (&mut self.replicas[shard], &mut self.from_replicas.results);

            self.services.with_command_context(|context| {
                replica.run_work(context, origin, &request.work, waited, results)
            });
        } else {
            let work = request.work.clone();
            self.output.messages.push((
                to.node,
                HostMessage::Forward {
                    ticket,
                    shard,
                    waited,
                    work,
                },
            ));
        }
        self.sent.insert(ticket, (request, to));
    }

    /// Queues a request for another attempt, unless waiting is pointless.
    fn retry_later(&mut self, request: ClientRequest, until: Mono) {
        let shard = request.shard;
        if (self.now() < request.deadline
            || self.was_held_up && request.can_wait_longer(self.now()))
            && !self.is_isolated(shard)
            && !self.replicas[shard].is_write_stalled()
        {
            return self.waiting.push_back((request, until));
        }
        self.fail_request(request, &self.unavailable_reason(shard));
    }

    fn fail_request(&mut self, request: ClientRequest, why: &str) {
        self.check_store_for_damage();
        let damage = self.members.damaged.values().next();
        self.output
            .answers
            .push(match self.likely_cause.as_ref().or(damage) {
                Some(cause) => request.into_error_answer(&format!("{cause}; {why}")),
                None => request.into_error_answer(why),
            });
    }

    fn unavailable_reason(&self, shard: usize) -> String {
        let (here, timeout, replica) = (
            self.options.id.node,
            Pretty(self.options.timeout),
            &self.replicas[shard],
        );
        match (
            replica
                .problem()
                .filter(|_| replica.is_write_stalled())
                .or(self.sync_problem.as_ref()),
            self.leader(shard),
        ) {
            (Some(full), _) => format!("{here} can't write its log ({full})"),
            (None, Some(leader)) => {
                format!("the leader {leader} didn't finish the request within {timeout}")
            }
            (None, None) if self.is_isolated(shard) => {
                format!("{here} can't reach a majority of the nodes")
            }
            (None, None) => format!("no leader was elected within {timeout}"),
        }
    }

    pub(super) fn send_cancel(&mut self, leader: NodeId, ticket: u64) {
        match leader == self.options.id.node {
            true => self.replicas.iter_mut().for_each(|replica| {
                replica.cancel_blocked(WorkOrigin {
                    node: leader,
                    ticket,
                })
            }),
            false => self
                .output
                .messages
                .push((leader, HostMessage::Cancel(ticket))),
        }
    }

    pub(super) fn on_work_result(&mut self, from: NodeId, ticket: u64, result: WorkResult) {
        let now = self.now();
        let Some((mut request, to)) = self.sent.remove(&ticket) else {
            return;
        };
        match result {
            WorkResult::Done(done) => self.output.answers.push(request.into_answer(done)),
            WorkResult::Blocked => {
                request.blocked_since.get_or_insert(now);
                request.progressed_at = now;
                request.restart_timeout(now, self.options.timeout);
                self.sent.insert(ticket, (request, to));
            }
            WorkResult::Rewritten(call) => {
                request.work.steps[0] = crate::shard::WorkStep::Command(call);
                self.sent.insert(ticket, (request, to));
            }
            WorkResult::Retry => self.retry_later(request, now.after(self.options.heartbeat / 2)),
            WorkResult::Unknown => {
                request.is_in_doubt = true;
                if (WorkOrigin {
                    node: self.options.id.node,
                    ticket,
                })
                .is_retryable()
                {
                    return self.retry_later(request, now);
                }
                let why = format!(
                    "{from} stopped being the leader before a majority had confirmed the write"
                );
                self.fail_request(request, &why);
            }
        }
    }

    pub(super) fn finished_requests(&self) -> FinishedRequests {
        let sent = self.sent.values().map(|(request, _)| request.number);
        let mut unfinished = Vec::from_iter(
            self.waiting
                .iter()
                .map(|(request, _)| request.number)
                .chain(sent),
        );
        unfinished.sort_unstable();
        FinishedRequests {
            started: self.request_numbers.clone(),
            unfinished,
        }
    }

    /// Retries the requests whose result may have been lost, and ends those that have timed out.
    pub(super) fn retry_or_expire_requests(&mut self) {
        let (now, HostOptions { id, timeout, .. }) = (self.now(), self.options);
        if core::mem::take(&mut self.was_held_up) {
            // As in Redis, clients wait behind a slow command.
            let sent = self.sent.values_mut().map(|(request, _)| request);
            for request in self
                .waiting
                .iter_mut()
                .map(|(request, _)| request)
                .chain(sent)
            {
                if request.can_wait_longer(now) {
                    request.restart_timeout(now, timeout);
                }
            }
        }
        let is_overdue = |_: &u64, (request, to): &mut (ClientRequest, RequestTarget)| {
            let replica = &self.replicas[request.shard];
            request.has_lost_contact |= replica.status().hard.term > to.term;
            let may_be_lost = request.has_lost_contact || now >= request.resend_at;
            now >= request.deadline
                || replica.is_write_stalled()
                || may_be_lost && to.node != id.node
        };
        let mut overdue = Vec::from_iter(
            self.sent
                .extract_if(.., is_overdue)
                .map(|(_, (request, _))| request),
        );
        // Blocked clients keep their order on the next leader.
        overdue.sort_unstable_by_key(|request| request.number);
        for mut request in overdue {
            if request.blocked_since.is_some() && request.has_lost_contact {
                request.restart_timeout(now, timeout);
            }
            request.is_in_doubt = true;
            self.retry_later(request, now);
        }
    }
}
