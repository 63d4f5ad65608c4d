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

mod phases;

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use smallvec::SmallVec;

use super::RegisterAlarm;
use super::acceptors::Acceptors;
use super::background::BackgroundWork;
use super::ballot::Ballot;
use super::message::PaxosMessage;
use super::page::RegisterPage;
use super::request::RegisterRequest;
use super::state::RegisterState;
use crate::NodeId;
use crate::base::hash::{hash64, hash64_with};
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::limits::{BALLOT_ROUND_MAX, REGISTER_BATCH_MAX, REGISTERS_PREPARED_MAX};
use crate::base::time::{Wall, nanos};
use crate::node::context::NodeContext;
use crate::node::requests::RequestMap;

/// The initial timeout after which a proposer retransmits to acceptors that have not replied.
const PATIENCE: Duration = Duration::from_millis(40);
/// The maximum retransmission timeout.
const PATIENCE_MAX: Duration = Duration::from_millis(400);
/// The upper bound of the first randomized backoff. The bound doubles with each consecutive lost round.
const BACK_OFF: Duration = Duration::from_millis(4);
/// The cap on the exponential backoff.
const BACK_OFF_MAX: Duration = Duration::from_millis(256);

/// Maps a key to one of 65,536 slots, which bounds the memory used to track abandoned proposals. A collision only
/// costs a read one extra Paxos round.
pub(super) fn key_slot(key: &[u8]) -> u16 {
    hash64(key) as u16
}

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
        told: Ballot,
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
    /// The number of consecutive rounds lost to another proposer, which determines the backoff. `unheard` counts the
    /// timeouts in the current phase.
    lost: u32,
    unheard: u32,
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
    fn enough(&self, votes: &Nodes) -> bool {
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
struct Prepared {
    ballot: Ballot,
    state: Box<RegisterState>,
    /// The earliest time at which the register could have become deleted or expired.
    maybe_dead_since: Wall,
}

/// A node's Paxos proposer, which runs the serial reads and compare-and-set requests for all registers.
#[derive(Debug, Default)]
pub(in crate::node) struct RegisterProposer {
    pub(super) requests: RequestMap<RegisterRequest>,
    /// Scan pages that are waiting for serial reads of the registers whose replicas disagreed.
    pub(super) pages: RequestMap<RegisterPage>,
    work: BTreeMap<u64, Proposal>,
    numbers: BTreeMap<Bytes, u64>,
    /// A cache of the ballot already promised for each register's next change. `prepared_order` lists the keys oldest
    /// first, for eviction.
    prepared: BTreeMap<Bytes, Prepared>,
    prepared_order: VecDeque<Bytes>,
    next_number: u64,
    /// The number of internal requests that this node has started, used to generate their ids.
    pub(super) own_requests: u64,
    pub(super) background: BackgroundWork,
    /// For each [`key_slot`], a round above every proposal that timed out after it was sent.
    abandoned: BTreeMap<u16, u64>,
    /// The number of operation ids that this incarnation has assigned to changes.
    pub(super) operations: u64,
    /// The highest ballot round that this node has used or seen.
    round: u64,
    back_offs: u64,
}

impl RegisterProposer {
    /// Returns the number of client requests in progress.
    pub(in crate::node) fn len(&self) -> usize {
        self.requests.len() + self.pages.len() - self.background.in_flight()
    }

    /// Makes new ballots start above `round`. The value is capped at half of the maximum round to leave room for later
    /// ballots.
    pub(in crate::node) fn skip_to(&mut self, round: u64) {
        self.round = self.round.max(round.min(BALLOT_ROUND_MAX / 2));
    }

    /// Returns whether this node has a proposal in progress for the register.
    pub(super) fn has_work_on(&self, key: &Bytes) -> bool {
        self.numbers.contains_key(key)
    }

    /// Records that a change of `key` timed out after it was sent, so that an acceptor may still hold or receive it.
    pub(super) fn note_abandoned(&mut self, key: &[u8]) {
        self.abandoned.insert(key_slot(key), self.round);
    }

    /// Returns a ballot of this incarnation whose round is above every proposal that it abandoned in this slot.
    pub(super) fn abandoned_below(&self, cx: &NodeContext, slot: u16) -> Ballot {
        Ballot {
            round: self.abandoned.get(&slot).copied().unwrap_or(0),
            node: cx.id.0,
            life: cx.ballot_life(),
        }
    }

    /// Handles another node's proposal of a state without a value, which may be the first step of a purge.
    ///
    /// A purge needs every acceptor to accept the tombstone, so an acceptor always sees it first. That lets it tell
    /// whether the purge can erase the record of a change that it is still retrying.
    pub(super) fn on_tombstone(&mut self, key: &Bytes, next: Ballot, state: &RegisterState) {
        // After the purge, the acceptors reject lower ballots for every new key.
        self.round = self.round.max(next.round);
        let work = self
            .numbers
            .get(key)
            .and_then(|number| self.work.get(number));
        for id in work.iter().flat_map(|work| &work.current) {
            if let Some(request) = self.requests.get_mut(id) {
                request.may_be_purged |= request.may_be_in(state);
            }
        }
    }

    /// Returns whether a cached ballot is worth using to skip the prepare phase.
    fn is_usable(&self, cx: &NodeContext, key: &Bytes, prepared: &Prepared) -> bool {
        // Reads keep running full rounds until a ballot above the abandoned ones is chosen.
        if prepared.ballot.round < self.abandoned_below(cx, key_slot(key)).round {
            return false;
        }
        // A node that isn't an acceptor doesn't see purges. If one rejected its proposal, the outcome would be unknown.
        let age_ms = cx.now.wall.0.saturating_sub(prepared.maybe_dead_since.0);
        u128::from(age_ms) < cx.settings.grace.as_millis() || cx.acceptors(key).contains(cx.id)
    }

    fn keep_prepared(&mut self, key: &Bytes, prepared: Prepared) {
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
    fn take_prepared(&mut self, key: &Bytes) -> Option<Prepared> {
        let prepared = self.prepared.remove(key)?;
        // Search from the back, where frequently updated registers are.
        if let Some(place) = self.prepared_order.iter().rposition(|other| other == key) {
            self.prepared_order.remove(place);
        }
        Some(prepared)
    }
}

impl RegisterProposer {
    /// Queues a request for its register, and starts a Paxos round if none is in progress.
    pub(super) fn propose_for(&mut self, cx: &mut NodeContext, id: RequestId, key: &Bytes) {
        let number = match self.numbers.get(key) {
            Some(number) => *number,
            None => self.begin_work(cx, key),
        };
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.waiting.push_back(id);
        match work.phase {
            ProposalPhase::Idle => self.begin_round(cx, number),
            _ if work.collects => self.break_collection_off(cx, number),
            _ => {}
        }
    }

    /// Aborts the garbage collection of a register because a request is queued behind it. Collection needs every
    /// replica, so a single down replica would block that request. A later scan retries the collection.
    fn break_collection_off(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.collects = false;
        let ids = core::mem::take(&mut work.current);
        let chosen =
            matches!(&work.phase, ProposalPhase::Accepting { acks, .. } if work.enough(acks));
        for id in ids {
            self.answer_serial(cx, id);
        }
        if chosen {
            self.chosen(cx, number);
        }
    }

    fn begin_work(&mut self, cx: &mut NodeContext, key: &Bytes) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        let work = Proposal {
            key: key.clone(),
            acceptors: cx.acceptors(key),
            phase: ProposalPhase::Idle,
            current: SmallVec::new(),
            waiting: VecDeque::new(),
            lost: 0,
            unheard: 0,
            collects: false,
            blanks: Nodes::new(),
            timer: None,
        };
        self.numbers.insert(key.clone(), number);
        self.work.insert(number, work);
        number
    }

    /// Starts a Paxos round with the next batch of queued requests, or ends the proposal if the queue is empty.
    fn begin_round(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        while work.current.len() < REGISTER_BATCH_MAX && !work.collects {
            let Some(id) = work.waiting.pop_front() else {
                break;
            };
            let serial = self.requests.get(&id);
            let collects = serial.is_some_and(RegisterRequest::collects);
            if collects && !work.current.is_empty() {
                // Garbage collection needs a round of its own, so leave it for the next round.
                work.waiting.push_front(id);
                break;
            }
            work.collects = collects;
            work.current.push(id);
        }
        let collects = work.collects;
        let (key, idle) = (work.key.clone(), work.current.is_empty());
        if idle {
            return self.end_work(cx, number);
        }
        match self.take_prepared(&key) {
            Some(prepared) if !collects && self.is_usable(cx, &key, &prepared) => {
                let state = *prepared.state;
                self.ask_to_accept(cx, number, prepared.ballot, state, None);
            }
            _ => self.prepare(cx, number),
        }
    }

    fn end_work(&mut self, cx: &mut NodeContext, number: u64) {
        if let Some(work) = self.work.remove(&number) {
            self.numbers.remove(&work.key);
            if let Some(timer) = work.timer {
                cx.cancel(timer);
            }
        }
    }

    /// Returns a new ballot that is higher than any that this node has used or seen.
    fn fresh_ballot(&mut self, cx: &mut NodeContext) -> Ballot {
        self.round = self.round.saturating_add(1);
        Ballot {
            round: self.round,
            node: cx.id.0,
            life: cx.ballot_life(),
        }
    }

    fn back_off(&mut self, cx: &mut NodeContext, number: u64) {
        cx.stats.paxos_lost += 1;
        self.back_offs += 1;
        let draw = hash64_with(
            u64::from(cx.id.0) << 32 | u64::from(cx.actor.incarnation),
            &self.back_offs.to_le_bytes(),
        );
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.phase = ProposalPhase::BackingOff;
        let longest = (BACK_OFF * (1 << work.lost.min(6))).min(BACK_OFF_MAX);
        work.lost = work.lost.saturating_add(1);
        let wait = Duration::from_nanos(draw % nanos(longest).max(1));
        self.wake_work(cx, number, wait);
    }

    fn be_patient(&mut self, cx: &mut NodeContext, number: u64) {
        let unheard = self.work.get(&number).map_or(0, |work| work.unheard);
        let patience = (PATIENCE * (1 << unheard.min(4))).min(PATIENCE_MAX);
        self.wake_work(cx, number, patience);
    }

    fn wake_work(&mut self, cx: &mut NodeContext, number: u64, after: Duration) {
        let timer = cx.arm(cx.now.mono.after(after), RegisterAlarm::Proposal(number));
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        if let Some(before) = work.timer.replace(timer) {
            cx.cancel(before);
        }
    }

    /// Handles a proposal's timer. Restarts phase 1 after a backoff. After a timeout, backs off if any acceptor
    /// rejected the ballot, and otherwise retransmits to the acceptors that have not replied.
    pub(in crate::node) fn on_timer(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.timer = None;
        work.unheard = work.unheard.saturating_add(1);
        let key = work.key.clone();
        let (heard, refused, message) = match &work.phase {
            ProposalPhase::Idle => return,
            ProposalPhase::BackingOff => return self.prepare(cx, number),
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
        let silent: Nodes = work
            .acceptors
            .all()
            .filter(|node| !heard.contains(node))
            .collect();
        if refused {
            return self.back_off(cx, number);
        }
        self.be_patient(cx, number);
        for node in silent {
            self.say(cx, node, message.clone());
        }
    }

    /// Removes a request from its register's proposal, and ends the proposal if no other request is waiting.
    pub(super) fn leave_work(&mut self, cx: &mut NodeContext, id: RequestId, key: &Bytes) {
        let Some(&number) = self.numbers.get(key) else {
            return;
        };
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.current.retain(|other| *other != id);
        work.waiting.retain(|other| *other != id);
        if work.current.is_empty() && work.waiting.is_empty() {
            self.end_work(cx, number);
        }
    }

    /// Discards all cached promises and restarts every proposal from phase 1. Called on a topology change, which may
    /// change the acceptors and so invalidates their earlier replies.
    pub(in crate::node) fn restart_proposals(&mut self, cx: &mut NodeContext) {
        self.prepared.clear();
        self.prepared_order.clear();
        self.background.to_erase.clear();
        let numbers: Vec<u64> = self.work.keys().copied().collect();
        for number in numbers {
            let Some(key) = self.work.get(&number).map(|work| work.key.clone()) else {
                continue;
            };
            let acceptors = cx.acceptors(&key);
            cx.stats.paxos_lost += 1;
            if let Some(work) = self.work.get_mut(&number) {
                work.acceptors = acceptors;
                // In the new epoch, a purge may happen without this node.
                for id in &work.current {
                    if let Some(request) = self.requests.get_mut(id) {
                        request.may_be_purged |= request.sent.is_some();
                    }
                }
            }
            self.prepare(cx, number);
        }
    }
}
