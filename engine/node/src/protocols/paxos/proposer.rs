//! The Paxos proposer. A node runs one proposal at a time for each register that has pending requests.
//!
//! ```text
//!            ballot already prepared
//!          .-------------------------.
//!          |                         v
//!   Idle --+--> Preparing ------> Accepting ---> chosen: reply to clients, start the next round
//!                  ^  majority of      |
//!                  |  Promised         | Refused
//!                  '--- BackingOff <---'
//! ```
//!
//! The requests that are queued for a register when a round starts are batched into that round and applied in order.
//! They get their responses when the resulting state is chosen.

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use smallvec::SmallVec;

use super::background::BackgroundWork;
use super::request::RegisterRequest;
use crate::NodeId;
use crate::base::hash::{hash64, hash64_with};
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::limits::{BALLOT_ROUND_MAX, REGISTER_BATCH_MAX, REGISTERS_PREPARED_MAX};
use crate::base::mutant::Mutant;
use crate::base::time::{Wall, nanos};
use crate::context::{NodeContext, RegisterTimer};
use crate::messages::PaxosMessage;
use crate::types::{Acceptors, Ballot, RegisterPage, RegisterState, RequestMap, is_log_key};

/// The initial timeout after which a proposer retransmits to acceptors that have not replied.
const RETRY_TIMEOUT: Duration = Duration::from_millis(40);

/// The maximum retransmission timeout.
const RETRY_TIMEOUT_MAX: Duration = Duration::from_millis(400);

/// The upper bound of the first randomized backoff. The bound doubles with each consecutive lost round.
const BACK_OFF: Duration = Duration::from_millis(4);

/// The cap on the exponential backoff.
const BACK_OFF_MAX: Duration = Duration::from_millis(256);

/// The phase that a Paxos proposal is in.
#[derive(Debug)]
enum ProposalPhase {
    /// No round is in progress.
    Idle,
    /// Phase 1: the proposer is waiting for promises from a majority.
    Preparing {
        ballot: Ballot,
        promises: SmallVec<[(NodeId, Ballot, Box<RegisterState>); 3]>,
        refusals: Nodes,
    },
    /// Phase 2: the proposer is waiting for a majority to accept `state`.
    Accepting {
        ballot: Ballot,
        next: Ballot,
        /// The ballot to announce as chosen when the round completes. If the round changes nothing and skips phase 2,
        /// this is the earlier ballot under which the state was chosen. The next round may then reuse `ballot`, and an
        /// acceptor must not mistake that round's state for a chosen one.
        announced: Ballot,
        state: Box<RegisterState>,
        acks: Nodes,
        refusals: Nodes,
    },
    /// A higher ballot preempted this proposal, so the proposer is waiting before it retries.
    BackingOff,
}

/// The proposer's state for one register: the current Paxos round and the requests queued behind it.
#[derive(Debug)]
struct Proposal {
    key: Bytes,
    acceptors: Acceptors,
    phase: ProposalPhase,
    /// The requests batched into the current round.
    current: SmallVec<[RequestId; 4]>,
    waiting: VecDeque<RequestId>,
    /// The number of consecutive rounds lost to another proposer, which determines the backoff. `timeouts` counts the
    /// timeouts in the current phase.
    lost: u32,
    timeouts: u32,
    /// Whether the current round garbage collects the register. Such a round completes only when every replica has
    /// accepted the tombstone.
    collects: bool,
    /// The acceptors that reported a lost disk. They vote neither for nor against the proposal.
    blanks: Nodes,
    timer: Option<TimerId>,
}

impl Proposal {
    /// Returns whether `votes` form a quorum, which is normally a majority. If the proposer lost its own disk, votes
    /// from all acceptors that still have their disks are also enough.
    fn is_quorum(&self, votes: &Nodes) -> bool {
        let lost = self
            .blanks
            .iter()
            .filter(|node| !votes.contains(node))
            .count();
        let all = self.acceptors.one_lost && votes.len() + lost == self.acceptors.owners.len();
        self.acceptors.majority(votes.iter().copied()) || all
    }
}

/// A ballot that a majority has already promised, and the state that the next change builds on. It lets that change
/// skip phase 1.
#[derive(Clone, Debug)]
struct PreparedBallot {
    ballot: Ballot,
    state: Box<RegisterState>,
    /// The earliest time at which the register could have become deleted or expired.
    maybe_deleted_since: Wall,
}

/// A node's Paxos proposer, which runs the serial reads and compare-and-set requests for all registers.
#[derive(Debug, Default)]
pub(crate) struct RegisterProposer {
    pub(super) requests: RequestMap<RegisterRequest>,
    /// Scan pages that are waiting for serial reads of the registers whose replicas disagreed.
    pub(super) pages: RequestMap<RegisterPage>,
    proposals: BTreeMap<u64, Proposal>,
    numbers: BTreeMap<Bytes, u64>,
    /// A cache of the ballot already promised for each register's next change. `prepared_order` lists the keys oldest
    /// first, for eviction.
    prepared: BTreeMap<Bytes, PreparedBallot>,
    prepared_order: VecDeque<Bytes>,
    next_number: u64,
    /// The number of internal requests that this node has started, used to generate their ids.
    pub(super) internal_requests: u64,
    pub(super) background: BackgroundWork,
    /// For each [`abandoned_proposal_slot`], a round above every proposal that timed out after it was sent.
    abandoned: BTreeMap<u16, u64>,
    /// The number of operation ids that this incarnation has assigned to changes.
    pub(super) operations: u64,
    /// The highest ballot round that this node has used or seen.
    round: u64,
    back_offs: u64,
}

impl RegisterProposer {
    /// Queues a request for its register, and starts a Paxos round if none is in progress.
    pub(super) fn queue_for_proposal(&mut self, cx: &mut NodeContext, id: RequestId, key: &Bytes) {
        let number = match self.numbers.get(key) {
            Some(number) => *number,
            None => self.begin_proposal(cx, key),
        };
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.waiting.push_back(id);
        match proposal.phase {
            ProposalPhase::Idle => self.begin_round(cx, number),
            _ if proposal.collects => self.abort_garbage_collection(cx, number),
            _ => {}
        }
    }

    fn begin_proposal(&mut self, cx: &mut NodeContext, key: &Bytes) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        let proposal = Proposal {
            key: key.clone(),
            acceptors: cx.paxos_acceptors(key),
            phase: ProposalPhase::Idle,
            current: SmallVec::new(),
            waiting: VecDeque::new(),
            lost: 0,
            timeouts: 0,
            collects: false,
            blanks: Nodes::new(),
            timer: None,
        };
        self.numbers.insert(key.clone(), number);
        self.proposals.insert(number, proposal);
        number
    }

    /// Starts a Paxos round with the next batch of queued requests, or ends the proposal if the queue is empty.
    fn begin_round(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        while proposal.current.len() < REGISTER_BATCH_MAX && !proposal.collects {
            let Some(id) = proposal.waiting.pop_front() else {
                break;
            };
            let pending = self.requests.get(&id);
            let collects = pending.is_some_and(RegisterRequest::is_garbage_collection);
            if collects && !proposal.current.is_empty() {
                // Garbage collection needs a round of its own, so leave it for the next round.
                proposal.waiting.push_front(id);
                break;
            }
            proposal.collects = collects;
            proposal.current.push(id);
        }
        let collects = proposal.collects;
        let (key, idle) = (proposal.key.clone(), proposal.current.is_empty());
        if idle {
            return self.end_proposal(cx, number);
        }
        match self.take_prepared_ballot(&key) {
            Some(prepared) if !collects && self.can_reuse_prepared_ballot(cx, &key, &prepared) => {
                let state = *prepared.state;
                self.send_accepts(cx, number, prepared.ballot, state, None);
            }
            _ => self.start_prepare_phase(cx, number),
        }
    }

    fn start_prepare_phase(&mut self, cx: &mut NodeContext, number: u64) {
        let ballot = self.next_ballot(cx);
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.phase = ProposalPhase::Preparing {
            ballot,
            promises: SmallVec::new(),
            refusals: Nodes::new(),
        };
        proposal.timeouts = 0;
        let (key, all): (Bytes, Nodes) = (proposal.key.clone(), proposal.acceptors.all().collect());
        cx.stats.paxos_prepares += 1;
        self.arm_retry_timer(cx, number);
        for node in all {
            let message = PaxosMessage::Prepare(number, key.clone(), ballot);
            self.send(cx, node, message);
        }
    }

    pub(super) fn on_promised(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        (under, accepted, state): (Ballot, Ballot, Box<RegisterState>),
    ) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Preparing {
            ballot, promises, ..
        } = &mut proposal.phase
        else {
            return;
        };
        let known = promises.iter().any(|(node, ..)| *node == from);
        if *ballot != under || known || !proposal.acceptors.contains(from) {
            return;
        }
        promises.push((from, accepted, state));
        let votes: Nodes = promises.iter().map(|(node, ..)| *node).collect();
        if !proposal.is_quorum(&votes) {
            return;
        }
        self.on_quorum_promised(cx, number);
    }

    /// Completes phase 1 once a quorum has promised, and starts phase 2 from the state with the highest accepted
    /// ballot.
    fn on_quorum_promised(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Preparing {
            ballot, promises, ..
        } = &proposal.phase
        else {
            return;
        };
        // If every acceptor lost its disk, only the node with the lowest id may reinitialize the register.
        let first = proposal.acceptors.all().all(|node| cx.id < node);
        if promises.is_empty() && !first {
            return;
        }
        let under = *ballot;
        let highest = promises.iter().map(|(_, accepted, _)| *accepted).max();
        let highest = highest.unwrap_or(Ballot::NONE);
        let accepted = promises
            .iter()
            .map(|(node, accepted, _)| (*node, *accepted));
        // A client's register always gets a second phase, even for a read or a failed condition. Otherwise a change
        // that timed out could stay on a minority of the acceptors and take effect later (CASSANDRA-12126).
        let chosen = proposal
            .acceptors
            .agreed(accepted)
            .filter(|_| is_log_key(&proposal.key));
        let found = promises
            .iter()
            .find(|(_, accepted, _)| *accepted == highest);
        let state = found.map(|(.., state)| (**state).clone());
        let mut state = state.unwrap_or_default();
        if state.value.is_none() {
            // Some acceptors may have erased this register. Continue from the highest version reported, so that no
            // version is reused.
            let versions = promises.iter().map(|(.., state)| state.version);
            state.version = versions.max().unwrap_or(0);
        }
        self.send_accepts(cx, number, under, state, chosen);
    }

    /// Phase 2: applies the round's requests to `base` and asks the acceptors to accept the result. The phase is
    /// skipped if the requests change nothing and `base` was already `chosen` under an earlier ballot, which is only
    /// passed for topology registers.
    fn send_accepts(
        &mut self,
        cx: &mut NodeContext,
        number: u64,
        ballot: Ballot,
        base: RegisterState,
        chosen: Option<Ballot>,
    ) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let ids = proposal.current.clone();
        let is_acceptor = proposal.acceptors.contains(cx.id);
        // The round makes an expiry permanent, so the value can't come back through a node with a slower clock.
        let mut state = if base.holds_expired_value(cx.now.wall) {
            base.to_tombstone()
        } else {
            base
        };
        let (me, incarnation) = (cx.id.0, cx.actor.incarnation);
        let current = |operation| {
            let mut requests = ids.iter().filter_map(|id| self.requests.get(id));
            requests.any(|pending| pending.operation_id() == Some(operation))
        };
        // Drop the deduplication records of this incarnation's changes that are not in this round, because their
        // clients already have a response.
        state.forget(|operation| {
            (operation.node, operation.life) == (me, incarnation) && !current(operation)
        });
        if cx.settings.has(Mutant::ApplyTwice) {
            state.forget(|_| true);
        }
        let base = state.clone();
        for id in ids {
            if let Some(pending) = self.requests.get_mut(&id) {
                state = pending.apply_to_state(state, cx.now.wall);
                // A change that waited longer than its own TTL has already expired.
                if state.holds_expired_value(cx.now.wall) {
                    state = state.to_tombstone();
                }
                pending.may_be_purged |= !is_acceptor && pending.sent.is_some();
            }
        }
        let next = ballot.next();
        self.round = self.round.max(next.round);
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let (key, all): (Bytes, Nodes) = (proposal.key.clone(), proposal.acceptors.all().collect());
        let unchanged = chosen.filter(|_| state == base);
        if state.value.is_none() {
            // A key that was never written needs a deletion time too, or it would never be purged.
            state.deadline.get_or_insert(cx.now.wall);
        }
        proposal.timeouts = 0;
        proposal.phase = ProposalPhase::Accepting {
            ballot,
            next: if unchanged.is_some() { ballot } else { next },
            announced: unchanged.unwrap_or(ballot),
            state: Box::new(state.clone()),
            acks: Nodes::new(),
            refusals: Nodes::new(),
        };
        if unchanged.is_some() {
            return self.on_chosen(cx, number);
        }
        self.arm_retry_timer(cx, number);
        for node in all {
            let state = Box::new(state.clone());
            let message = PaxosMessage::Accept(number, key.clone(), ballot, next, state);
            self.send(cx, node, message);
        }
    }

    pub(super) fn on_accepted(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        under: Ballot,
    ) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Accepting { ballot, acks, .. } = &mut proposal.phase else {
            return;
        };
        if *ballot != under || acks.contains(&from) || !proposal.acceptors.contains(from) {
            return;
        }
        acks.push(from);
        let votes = acks.clone();
        let all = proposal.acceptors.all().all(|node| votes.contains(&node));
        if proposal.is_quorum(&votes) && (all || !proposal.collects) {
            self.on_chosen(cx, number);
        }
    }

    /// Completes a round whose state is chosen: responds to its requests and starts the next round.
    fn on_chosen(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Accepting {
            ballot,
            next,
            announced,
            state,
            ..
        } = core::mem::replace(&mut proposal.phase, ProposalPhase::Idle)
        else {
            return;
        };
        let (key, acceptors) = (proposal.key.clone(), proposal.acceptors.clone());
        let collects = core::mem::take(&mut proposal.collects);
        let done = core::mem::take(&mut proposal.current);
        proposal.lost = 0;
        if let Some(timer) = proposal.timer.take() {
            cx.cancel_timer(timer);
        }
        cx.stats.paxos_rounds += 1;
        if spans_zones(cx) && !announced.is_none() {
            let all: Nodes = acceptors.all().collect();
            for node in all {
                self.send(cx, node, PaxosMessage::Chosen(key.clone(), announced));
            }
        }
        let prepared = PreparedBallot {
            ballot: next,
            maybe_deleted_since: state.deadline.map_or(cx.now.wall, |at| at.min(cx.now.wall)),
            state,
        };
        let collected = collects
            && done.iter().any(|id| {
                self.requests
                    .get(id)
                    .is_some_and(RegisterRequest::may_erase)
            });
        if collected {
            let all: Nodes = acceptors.all().collect();
            self.schedule_erase(cx, &all, &key, ballot);
        } else if !is_log_key(&key) {
            self.cache_prepared_ballot(&key, prepared);
        }
        for id in done {
            self.send_outcome(cx, id);
        }
        self.begin_round(cx, number);
    }

    /// Handles a rejection from an acceptor that has promised a higher ballot. Backs off once the remaining acceptors
    /// can no longer form a majority.
    pub(super) fn on_ballot_rejected(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        (under, promised): (Ballot, Ballot),
    ) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        let (ballot, next, refusals) = match &mut proposal.phase {
            ProposalPhase::Preparing {
                ballot, refusals, ..
            } => (*ballot, None, refusals),
            ProposalPhase::Accepting {
                ballot,
                next,
                refusals,
                ..
            } => (*ballot, Some(*next), refusals),
            ProposalPhase::Idle | ProposalPhase::BackingOff => return,
        };
        // Ignore a rejection that names this proposer's own next ballot: it answers a duplicated Accept, whose first
        // copy promised that ballot. After a retransmission, however, the same ballot comes from the acceptor's
        // low-water mark for erased registers, and the rejection counts.
        let twice = next == Some(promised) && proposal.timeouts == 0;
        if ballot != under || promised <= under || twice || !proposal.acceptors.contains(from) {
            return;
        }
        if !refusals.contains(&from) {
            refusals.push(from);
        }
        self.round = self.round.max(promised.round);
        let left = proposal
            .acceptors
            .all()
            .filter(|node| !refusals.contains(node));
        let left: Nodes = left.collect();
        if !proposal.acceptors.majority(left.iter().copied()) {
            self.back_off(cx, number);
        }
    }

    /// Handles a reply from an acceptor that lost its disk. The reply matters only if the proposer lost its disk too,
    /// in which case the proposer may proceed once every acceptor has replied.
    pub(super) fn on_wiped_acceptor_reply(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        under: Ballot,
    ) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        // A blank reply counts for every round of this proposal, and proposal ids repeat after a restart. Ignore
        // replies to an earlier incarnation.
        let late = under.life != cx.ballot_incarnation();
        if late || !proposal.acceptors.one_lost || !proposal.acceptors.contains(from) {
            return;
        }
        if !proposal.blanks.contains(&from) {
            proposal.blanks.push(from);
        }
        let (ballot, votes): (Ballot, Nodes) = match &proposal.phase {
            ProposalPhase::Preparing {
                ballot, promises, ..
            } => (*ballot, promises.iter().map(|(node, ..)| *node).collect()),
            ProposalPhase::Accepting { ballot, acks, .. } => (*ballot, acks.clone()),
            ProposalPhase::Idle | ProposalPhase::BackingOff => return,
        };
        if ballot != under || !proposal.is_quorum(&votes) {
            return;
        }
        match &proposal.phase {
            ProposalPhase::Preparing { .. } => self.on_quorum_promised(cx, number),
            _ => self.on_chosen(cx, number),
        }
    }

    fn back_off(&mut self, cx: &mut NodeContext, number: u64) {
        cx.stats.paxos_lost += 1;
        self.back_offs += 1;
        let draw = hash64_with(
            u64::from(cx.id.0) << 32 | u64::from(cx.actor.incarnation),
            &self.back_offs.to_le_bytes(),
        );
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.phase = ProposalPhase::BackingOff;
        let longest = (BACK_OFF * (1 << proposal.lost.min(6))).min(BACK_OFF_MAX);
        proposal.lost = proposal.lost.saturating_add(1);
        let wait = Duration::from_nanos(draw % nanos(longest).max(1));
        self.arm_proposal_timer(cx, number, wait);
    }

    /// Handles a proposal's timer. Restarts phase 1 after a backoff. After a timeout, backs off if any acceptor
    /// rejected the ballot, and otherwise retransmits to the acceptors that have not replied.
    pub(super) fn on_proposal_timer(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.timer = None;
        proposal.timeouts = proposal.timeouts.saturating_add(1);
        let key = proposal.key.clone();
        let (heard, refused, message) = match &proposal.phase {
            ProposalPhase::Idle => return,
            ProposalPhase::BackingOff => return self.start_prepare_phase(cx, number),
            ProposalPhase::Preparing {
                ballot,
                promises,
                refusals,
            } => (
                promises.iter().map(|(node, ..)| *node).collect::<Nodes>(),
                !refusals.is_empty(),
                PaxosMessage::Prepare(number, key, *ballot),
            ),
            ProposalPhase::Accepting {
                ballot,
                next,
                state,
                acks,
                refusals,
                ..
            } => (
                acks.clone(),
                !refusals.is_empty(),
                PaxosMessage::Accept(number, key, *ballot, *next, state.clone()),
            ),
        };
        let silent: Nodes = proposal
            .acceptors
            .all()
            .filter(|node| !heard.contains(node))
            .collect();
        if refused {
            return self.back_off(cx, number);
        }
        self.arm_retry_timer(cx, number);
        for node in silent {
            self.send(cx, node, message.clone());
        }
    }

    fn arm_retry_timer(&mut self, cx: &mut NodeContext, number: u64) {
        let timeouts = self
            .proposals
            .get(&number)
            .map_or(0, |proposal| proposal.timeouts);
        let timeout = (RETRY_TIMEOUT * (1 << timeouts.min(4))).min(RETRY_TIMEOUT_MAX);
        self.arm_proposal_timer(cx, number, timeout);
    }

    fn arm_proposal_timer(&mut self, cx: &mut NodeContext, number: u64, after: Duration) {
        let timer = cx.set_timer(cx.now.mono.after(after), RegisterTimer::Proposal(number));
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        if let Some(before) = proposal.timer.replace(timer) {
            cx.cancel_timer(before);
        }
    }

    /// Aborts the garbage collection of a register because a request is queued behind it. Collection needs every
    /// replica, so a single down replica would block that request. A later scan retries the collection.
    fn abort_garbage_collection(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.collects = false;
        let ids = core::mem::take(&mut proposal.current);
        let chosen = matches!(&proposal.phase, ProposalPhase::Accepting { acks, .. } if proposal.is_quorum(acks));
        for id in ids {
            self.send_outcome(cx, id);
        }
        if chosen {
            self.on_chosen(cx, number);
        }
    }

    /// Removes a request from its register's proposal, and ends the proposal if no other request is waiting.
    pub(super) fn remove_request_from_proposal(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        key: &Bytes,
    ) {
        let Some(&number) = self.numbers.get(key) else {
            return;
        };
        let Some(proposal) = self.proposals.get_mut(&number) else {
            return;
        };
        proposal.current.retain(|other| *other != id);
        proposal.waiting.retain(|other| *other != id);
        if proposal.current.is_empty() && proposal.waiting.is_empty() {
            self.end_proposal(cx, number);
        }
    }

    fn end_proposal(&mut self, cx: &mut NodeContext, number: u64) {
        if let Some(proposal) = self.proposals.remove(&number) {
            self.numbers.remove(&proposal.key);
            if let Some(timer) = proposal.timer {
                cx.cancel_timer(timer);
            }
        }
    }

    /// Discards all cached promises and restarts every proposal from phase 1. Called on a topology change, which may
    /// change the acceptors and so invalidates their earlier replies.
    pub(crate) fn restart_proposals(&mut self, cx: &mut NodeContext) {
        self.prepared.clear();
        self.prepared_order.clear();
        self.background.to_erase.clear();
        let numbers: Vec<u64> = self.proposals.keys().copied().collect();
        for number in numbers {
            let Some(key) = self
                .proposals
                .get(&number)
                .map(|proposal| proposal.key.clone())
            else {
                continue;
            };
            let acceptors = cx.paxos_acceptors(&key);
            cx.stats.paxos_lost += 1;
            if let Some(proposal) = self.proposals.get_mut(&number) {
                proposal.acceptors = acceptors;
                // In the new epoch, a purge may happen without this node.
                for id in &proposal.current {
                    if let Some(request) = self.requests.get_mut(id) {
                        request.may_be_purged |= request.sent.is_some();
                    }
                }
            }
            self.start_prepare_phase(cx, number);
        }
    }

    /// Returns a new ballot that is higher than any that this node has used or seen.
    fn next_ballot(&mut self, cx: &mut NodeContext) -> Ballot {
        self.round = self.round.saturating_add(1);
        Ballot {
            round: self.round,
            node: cx.id.0,
            life: cx.ballot_incarnation(),
        }
    }

    /// Makes new ballots start above `round`. The value is capped at half of the maximum round to leave room for later
    /// ballots.
    pub(crate) fn skip_past_round(&mut self, round: u64) {
        self.round = self.round.max(round.min(BALLOT_ROUND_MAX / 2));
    }

    /// Returns whether a cached ballot is worth using to skip the prepare phase.
    fn can_reuse_prepared_ballot(
        &self,
        cx: &NodeContext,
        key: &Bytes,
        prepared: &PreparedBallot,
    ) -> bool {
        // Reads keep running full rounds until a ballot above the abandoned ones is chosen.
        if prepared.ballot.round
            < self
                .abandoned_ballot_bound(cx, abandoned_proposal_slot(key))
                .round
        {
            return false;
        }
        // A node that isn't an acceptor doesn't see purges. If one rejected its proposal, the outcome would be unknown.
        let age_ms = cx.now.wall.0.saturating_sub(prepared.maybe_deleted_since.0);
        u128::from(age_ms) < cx.settings.grace.as_millis()
            || cx.paxos_acceptors(key).contains(cx.id)
    }

    fn cache_prepared_ballot(&mut self, key: &Bytes, prepared: PreparedBallot) {
        if self.prepared.insert(key.clone(), prepared).is_some() {
            return;
        }
        self.prepared_order.push_back(key.clone());
        while self.prepared.len() > REGISTERS_PREPARED_MAX {
            let Some(oldest) = self.prepared_order.pop_front() else {
                return;
            };
            self.prepared.remove(&oldest);
        }
    }

    /// Removes and returns the cached prepared ballot for a register, along with its entry in the eviction order.
    fn take_prepared_ballot(&mut self, key: &Bytes) -> Option<PreparedBallot> {
        let prepared = self.prepared.remove(key)?;
        // Search from the back, where frequently updated registers are.
        if let Some(place) = self.prepared_order.iter().rposition(|other| other == key) {
            self.prepared_order.remove(place);
        }
        Some(prepared)
    }

    /// Records that a change of `key` timed out after it was sent, so that an acceptor may still hold or receive it.
    pub(super) fn record_abandoned_proposal(&mut self, key: &[u8]) {
        self.abandoned
            .insert(abandoned_proposal_slot(key), self.round);
    }

    /// Returns a ballot of this incarnation whose round is above every proposal that it abandoned in this slot.
    pub(super) fn abandoned_ballot_bound(&self, cx: &NodeContext, slot: u16) -> Ballot {
        Ballot {
            round: self.abandoned.get(&slot).copied().unwrap_or(0),
            node: cx.id.0,
            life: cx.ballot_incarnation(),
        }
    }

    /// Handles another node's proposal of a state without a value, which may be the first step of a purge.
    ///
    /// A purge needs every acceptor to accept the tombstone, so an acceptor always sees it first. That lets it tell
    /// whether the purge can erase the record of a change that it is still retrying.
    pub(super) fn on_tombstone_proposed(
        &mut self,
        key: &Bytes,
        next: Ballot,
        state: &RegisterState,
    ) {
        // After the purge, the acceptors reject lower ballots for every new key.
        self.round = self.round.max(next.round);
        let proposal = self
            .numbers
            .get(key)
            .and_then(|number| self.proposals.get(number));
        for id in proposal.iter().flat_map(|proposal| &proposal.current) {
            if let Some(request) = self.requests.get_mut(id) {
                request.may_be_purged |= request.may_be_applied_in(state);
            }
        }
    }

    /// Returns whether this node has a proposal in progress for the register.
    pub(super) fn has_proposal(&self, key: &Bytes) -> bool {
        self.numbers.contains_key(key)
    }

    /// Returns the number of client requests in progress.
    pub(crate) fn client_request_count(&self) -> usize {
        self.requests.len() + self.pages.len() - self.background.in_flight_count()
    }
}

/// Maps a key to one of 65,536 slots, which bounds the memory used to track abandoned proposals. A collision only
/// costs a read one extra Paxos round.
pub(super) fn abandoned_proposal_slot(key: &[u8]) -> u16 {
    hash64(key) as u16
}

/// Returns whether the cluster's members are in more than one zone.
fn spans_zones(cx: &NodeContext) -> bool {
    let mut zones = cx.view.owners.members().iter().map(|member| member.zone);
    let first = zones.next();
    zones.any(|zone| Some(zone) != first)
}
