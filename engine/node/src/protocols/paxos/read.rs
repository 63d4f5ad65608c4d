//! Reads of registers at `SERIAL` or `LOCAL_SERIAL`, which avoid a Paxos round when they can.
//!
//! | Replies to a read | Outcome |
//! |---|---|
//! | A majority has accepted one ballot, and no change that timed out can replace it. | The client gets that state. |
//! | `LOCAL_SERIAL`: a majority of this zone's replicas has replied, and its newest state is known to be chosen. | The client gets that state, although other zones may have a newer one. |
//! | Anything else. | The read joins a Paxos round, which completes or supersedes any unfinished proposal. |
//!
//! A read also settles every change that timed out before it began: afterward, that change has either taken effect or
//! never will. Such a change needed promises from a majority, so the read finds one of them. The exception is the
//! ballot that acceptors promise in advance to the last proposer. Only that node knows whether it used the ballot, so
//! the read also waits for its reply. If that node is down or has restarted, the read runs a full round.
//!
//! # Range scans
//!
//! Each row of a scan holds the value that a serial read would have returned at some point after the
//! page was requested.
//!
//! Most rows are resolved immediately, because a majority of the register's replicas reported the same accepted ballot
//! and none reported a higher one. If the replicas differ, a proposal is in progress or was abandoned. That register
//! then gets its own serial read, which completes or supersedes the proposal. A page is not a snapshot: the values of
//! two rows may never have existed at the same time.

use core::time::Duration;

use bytes::Bytes;

use super::proposer::{RegisterProposer, abandoned_proposal_slot};
use super::request::{QueryReply, RegisterGoal, RegisterRequest, build_read_response};
use crate::base::id::{Nodes, RequestId};
use crate::base::mutant::Mutant;
use crate::base::time::{Mono, Pretty};
use crate::context::{Client, NodeContext, RegisterTimer};
use crate::messages::PaxosMessage;
use crate::types::{Acceptor, Answer, Ballot, Level, RegisterPage};
use crate::{Error, NodeId, Result};

/// The minimum time that a serial read waits for acceptors to reply before it falls back to a full Paxos round.
const QUERY_TIMEOUT: Duration = Duration::from_millis(20);

/// The maximum number of concurrent serial reads for one scan page.
const READ_AT_ONCE: usize = 16;

/// What a read does next, given the replies so far.
#[expect(
    clippy::large_enum_variant,
    reason = "the caller matches on the value immediately, so boxing would only add an allocation"
)]
enum ReadProgress {
    Wait,
    /// Ask this node, which isn't an acceptor, whether it has abandoned a proposal.
    Ask(NodeId),
    /// Run a full Paxos round.
    Propose,
    Done(Answer),
}

impl RegisterProposer {
    /// Starts the fast path of a serial read by querying the acceptors for their accepted state.
    pub(super) fn query_acceptors(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(pending) = self.requests.get(&id) else {
            return;
        };
        let (key, level) = (pending.key.clone(), pending.level);
        let acceptors = cx.paxos_acceptors(&key);
        let zone = cx.zone_of(cx.id);
        let near = |node: &NodeId| level != Level::LocalSerial || cx.zone_of(*node) == zone;
        let asked: Nodes = acceptors.all().filter(near).collect();
        self.arm_query_timer(cx, id);
        if let Some(pending) = self.requests.get_mut(&id) {
            pending.replies.clear();
            pending.asked.clone_from(&asked);
        }
        for node in asked {
            self.send(cx, node, PaxosMessage::Query(id, key.clone()));
        }
    }

    /// Limits how long a read waits for replies before it runs a full round.
    fn arm_query_timer(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(pending) = self.requests.get_mut(&id) else {
            return;
        };
        pending.query_due = cx.now.mono.after(cx.peers.p99_latency().max(QUERY_TIMEOUT));
        if pending.query_due < pending.until {
            cx.set_timer(pending.query_due, RegisterTimer::QueryUnanswered(id));
        }
    }

    pub(super) fn on_query_reply(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        reply: QueryReply,
    ) {
        let Some(pending) = self.requests.get_mut(&id) else {
            return;
        };
        let known = pending.replies.iter().any(|other| other.from == reply.from);
        if known || !pending.asked.contains(&reply.from) {
            return;
        }
        pending.replies.push(reply);
        let (all, key) = (
            pending.replies.len() == pending.asked.len(),
            pending.key.clone(),
        );
        let Some(pending) = self.requests.get(&id) else {
            return;
        };
        match self.evaluate_read_replies(cx, pending) {
            ReadProgress::Done(answer) => self.finish_request(cx, id, Ok(answer)),
            ReadProgress::Ask(node) => {
                if let Some(pending) = self.requests.get_mut(&id) {
                    pending.asked.push(node);
                }
                // The second round trip gets a timeout of its own.
                self.arm_query_timer(cx, id);
                cx.send(node, PaxosMessage::Query(id, key));
            }
            ReadProgress::Wait if !all => {}
            ReadProgress::Wait | ReadProgress::Propose => {
                self.fall_back_to_full_round(cx, id, &key)
            }
        }
    }

    fn evaluate_read_replies(&self, cx: &NodeContext, pending: &RegisterRequest) -> ReadProgress {
        if matches!(pending.want, RegisterGoal::CatchUp) {
            return match pending.replies.len() == pending.asked.len() {
                _ if accepted_ballots_differ(pending) => ReadProgress::Propose,
                true => ReadProgress::Done(Answer::default()),
                false => ReadProgress::Wait,
            };
        }
        let (acceptors, now) = (cx.paxos_acceptors(&pending.key), cx.now.wall);
        let replies = || {
            pending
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
            true => ReadProgress::Done(build_read_response(&newest.state, now)),
            false => ReadProgress::Wait,
        };
        if pending.level == Level::LocalSerial {
            let chosen = replies().any(|reply| reply.acceptor.chosen == newest.accepted);
            let enough = pending.replies.len() * 2 > pending.asked.len();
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
        let abandoned = match pending.replies.iter().find(|reply| reply.from == proposer) {
            _ if proposer == cx.id => {
                self.abandoned_ballot_bound(cx, abandoned_proposal_slot(&pending.key))
            }
            Some(reply) => reply.abandoned,
            None if cx.is_peer_dead(proposer)
                || !cx.view.topology.is_current_or_pending_member(proposer) =>
            {
                return ReadProgress::Propose;
            }
            None if pending.asked.contains(&proposer) => return ReadProgress::Wait,
            None => return ReadProgress::Ask(proposer),
        };
        if abandoned.life == chosen.accepted.life && abandoned.round <= chosen.accepted.round {
            ReadProgress::Done(build_read_response(&chosen.state, now))
        } else {
            ReadProgress::Propose
        }
    }

    /// Falls back to a full Paxos round for a read whose acceptors disagreed or didn't reply in time.
    fn fall_back_to_full_round(&mut self, cx: &mut NodeContext, id: RequestId, key: &Bytes) {
        if let Some(pending) = self.requests.get_mut(&id) {
            pending.asked.clear();
            pending.replies.clear();
        }
        self.queue_for_proposal(cx, id, key);
    }

    pub(super) fn on_query_timeout(&mut self, cx: &mut NodeContext, id: RequestId) {
        let waits = self.requests.get(&id);
        let Some(pending) =
            waits.filter(|pending| !pending.asked.is_empty() && pending.query_due <= cx.now.mono)
        else {
            return;
        };
        if matches!(pending.want, RegisterGoal::CatchUp) && pending.replies.len() > 1 {
            // The replicas that answered agree, and a round would not reach the others.
            return self.finish_request(cx, id, Ok(Answer::default()));
        }
        let replied = |node: &NodeId| pending.replies.iter().any(|reply| reply.from == *node);
        let silent: Nodes = pending
            .asked
            .iter()
            .copied()
            .filter(|node| !replied(node))
            .collect();
        let key = pending.key.clone();
        silent
            .into_iter()
            .for_each(|node| cx.peers.record_timeout(node));
        self.fall_back_to_full_round(cx, id, &key);
    }

    /// Restarts every serial read that is querying acceptors, discarding the replies received so far.
    pub(crate) fn restart_queries(&mut self, cx: &mut NodeContext) {
        let ids: Vec<RequestId> = self.requests.ids().collect();
        for id in ids {
            let pending = self.requests.get(&id);
            if pending.is_some_and(|pending| !pending.asked.is_empty()) {
                self.query_acceptors(cx, id);
            }
        }
    }

    /// Starts serial reads for the page's unresolved rows. The scan's client gets its response once all of them
    /// complete.
    pub(crate) fn resolve_scan_page(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        page: RegisterPage,
    ) {
        self.pages.insert(id, page);
        self.start_more_row_reads(cx, id);
    }

    fn start_more_row_reads(&mut self, cx: &mut NodeContext, id: RequestId) {
        while let Some(page) = self.pages.get_mut(&id)
            && page.in_flight < READ_AT_ONCE
            && let Some(row) = page.unread.pop()
        {
            page.in_flight += 1;
            let (key, span) = (page.page.rows[row].0.clone(), page.span);
            self.start_row_read(cx, &key, (id, row), span);
        }
    }

    /// Starts a serial read of a register to resolve one row of a scan page.
    fn start_row_read(
        &mut self,
        cx: &mut NodeContext,
        key: &Bytes,
        row: (RequestId, usize),
        deadline: (Mono, Duration),
    ) {
        let id = self.allocate_internal_request_id(cx);
        let timer = cx.set_timer(deadline.0, RegisterTimer::Deadline(id));
        let pending = RegisterRequest {
            scans: Some(row),
            ..RegisterRequest::new(key, RegisterGoal::Read, Level::Serial, deadline, timer)
        };
        self.requests.insert(id, pending);
        self.query_acceptors(cx, id);
    }

    /// Records the result of one row's serial read. Responds to the client if this was the last row or if the read
    /// failed.
    pub(super) fn on_row_read(
        &mut self,
        cx: &mut NodeContext,
        (id, row): (RequestId, usize),
        found: Result<Answer>,
    ) {
        let Some(page) = self.pages.get_mut(&id) else {
            return;
        };
        let answer = match found {
            Err(error) => Err(error),
            Ok(answer) => {
                page.page.rows[row].1 = answer.values;
                page.in_flight -= 1;
                if page.in_flight > 0 || !page.unread.is_empty() {
                    return self.start_more_row_reads(cx, id);
                }
                let mut page = core::mem::take(&mut page.page);
                page.rows.retain(|(_, values)| !values.is_empty());
                Ok(Answer::from_page(page))
            }
        };
        if let Some(page) = self.pages.remove(&id) {
            cx.cancel_timer(page.deadline);
            cx.reply_to_client(Client::Here, id, answer);
        }
    }

    /// Fails a scan that timed out while it was waiting for serial reads.
    pub(crate) fn on_page_deadline(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(page) = self.pages.remove(&id) else {
            return;
        };
        cx.stats.timeouts += 1;
        let detail = format!(
            "the replicas of {} registers in the range did not agree within {}; try again",
            page.unread.len() + page.in_flight,
            Pretty(page.span.1),
        );
        cx.reply_to_client(Client::Here, id, Err(Error::Unavailable { detail }));
    }
}

/// Returns whether two of the replicas that have replied accepted different ballots.
fn accepted_ballots_differ(pending: &RegisterRequest) -> bool {
    let mut ballots = pending.replies.iter().map(|reply| reply.acceptor.accepted);
    let first = ballots.next();
    ballots.any(|ballot| Some(ballot) != first)
}
