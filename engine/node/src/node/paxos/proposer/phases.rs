//! The prepare and accept phases of a Paxos round, and the handling of acceptors' replies in each.

use bytes::Bytes;
use smallvec::SmallVec;

use super::{Prepared, ProposalPhase, RegisterProposer};
use crate::NodeId;
use crate::base::id::Nodes;
use crate::base::mutant::Mutant;
use crate::node::context::NodeContext;
use crate::node::paxos::ballot::Ballot;
use crate::node::paxos::message::PaxosMessage;
use crate::node::paxos::request::RegisterRequest;
use crate::node::paxos::state::RegisterState;
use crate::node::topology::is_log_key;

impl RegisterProposer {
    pub(super) fn prepare(&mut self, cx: &mut NodeContext, number: u64) {
        let ballot = self.fresh_ballot(cx);
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        work.phase = ProposalPhase::Preparing {
            ballot,
            promises: SmallVec::new(),
            refusals: Nodes::new(),
        };
        work.unheard = 0;
        let (key, all): (Bytes, Nodes) = (work.key.clone(), work.acceptors.all().collect());
        cx.stats.paxos_prepares += 1;
        self.be_patient(cx, number);
        for node in all {
            let message = PaxosMessage::Prepare(number, key.clone(), ballot);
            self.say(cx, node, message);
        }
    }

    pub(in crate::node) fn on_promised(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        (under, accepted, state): (Ballot, Ballot, Box<RegisterState>),
    ) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Preparing {
            ballot, promises, ..
        } = &mut work.phase
        else {
            return;
        };
        let known = promises.iter().any(|(node, ..)| *node == from);
        if *ballot != under || known || !work.acceptors.contains(from) {
            return;
        }
        promises.push((from, accepted, state));
        let votes: Nodes = promises.iter().map(|(node, ..)| *node).collect();
        if !work.enough(&votes) {
            return;
        }
        self.prepared(cx, number);
    }

    /// Completes phase 1 once a quorum has promised, and starts phase 2 from the state with the highest accepted
    /// ballot.
    fn prepared(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Preparing {
            ballot, promises, ..
        } = &work.phase
        else {
            return;
        };
        // If every acceptor lost its disk, only the node with the lowest id may reinitialize the register.
        let first = work.acceptors.all().all(|node| cx.id < node);
        if promises.is_empty() && !first {
            return;
        }
        let under = *ballot;
        let highest = promises.iter().map(|(_, accepted, _)| *accepted).max();
        let highest = highest.unwrap_or(Ballot::NONE);
        let accepted = promises
            .iter()
            .map(|(node, accepted, _)| (*node, *accepted));
        // A client's register always gets a second phase, even for a read or a failed condition. Otherwise a change that
        // timed out could stay on a minority of the acceptors and take effect later (CASSANDRA-12126).
        let chosen = work
            .acceptors
            .agreed(accepted)
            .filter(|_| is_log_key(&work.key));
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
        self.ask_to_accept(cx, number, under, state, chosen);
    }

    /// Handles a reply from an acceptor that lost its disk. The reply matters only if the proposer lost its disk too,
    /// in which case the proposer may proceed once every acceptor has replied.
    pub(in crate::node) fn on_blank(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        under: Ballot,
    ) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        // A blank reply counts for every round of this proposal, and proposal ids repeat after a restart. Ignore
        // replies to an earlier incarnation.
        let late = under.life != cx.ballot_life();
        if late || !work.acceptors.one_lost || !work.acceptors.contains(from) {
            return;
        }
        if !work.blanks.contains(&from) {
            work.blanks.push(from);
        }
        let (ballot, votes): (Ballot, Nodes) = match &work.phase {
            ProposalPhase::Preparing {
                ballot, promises, ..
            } => (*ballot, promises.iter().map(|(node, ..)| *node).collect()),
            ProposalPhase::Accepting { ballot, acks, .. } => (*ballot, acks.clone()),
            ProposalPhase::Idle | ProposalPhase::BackingOff => return,
        };
        if ballot != under || !work.enough(&votes) {
            return;
        }
        match &work.phase {
            ProposalPhase::Preparing { .. } => self.prepared(cx, number),
            _ => self.chosen(cx, number),
        }
    }

    /// Phase 2: carries the requests of the round out on `base`, and asks for the state that they make to be
    /// accepted. Where they change nothing and `base` is known to be `chosen`, under a ballot before this one, there is
    /// nothing to ask.
    pub(super) fn ask_to_accept(
        &mut self,
        cx: &mut NodeContext,
        number: u64,
        ballot: Ballot,
        base: RegisterState,
        chosen: Option<Ballot>,
    ) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let ids = work.current.clone();
        let is_acceptor = work.acceptors.contains(cx.id);
        // The round makes an expiry permanent, so the value can't come back through a node with a slower clock.
        let mut state = if base.holds_expired_value(cx.now.wall) {
            base.buried()
        } else {
            base
        };
        let (me, life) = (cx.id.0, cx.actor.incarnation);
        let current = |operation| {
            let mut requests = ids.iter().filter_map(|id| self.requests.get(id));
            requests.any(|serial| serial.operation() == Some(operation))
        };
        // Drop the deduplication records of this incarnation's changes that are not in this round, because their
        // clients already have a response.
        state.forget(|operation| {
            (operation.node, operation.life) == (me, life) && !current(operation)
        });
        if cx.settings.has(Mutant::ApplyTwice) {
            state.forget(|_| true);
        }
        let base = state.clone();
        for id in ids {
            if let Some(serial) = self.requests.get_mut(&id) {
                state = serial.carry_out(state, cx.now.wall);
                // A change that waited longer than its own TTL has already expired.
                if state.holds_expired_value(cx.now.wall) {
                    state = state.buried();
                }
                serial.may_be_purged |= !is_acceptor && serial.sent.is_some();
            }
        }
        let next = ballot.next();
        self.round = self.round.max(next.round);
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let (key, all): (Bytes, Nodes) = (work.key.clone(), work.acceptors.all().collect());
        let unchanged = chosen.filter(|_| state == base);
        if state.value.is_none() {
            // A key that was never written needs a deletion time too, or it would never be purged.
            state.deadline.get_or_insert(cx.now.wall);
        }
        work.unheard = 0;
        work.phase = ProposalPhase::Accepting {
            ballot,
            next: if unchanged.is_some() { ballot } else { next },
            told: unchanged.unwrap_or(ballot),
            state: Box::new(state.clone()),
            acks: Nodes::new(),
            refusals: Nodes::new(),
        };
        if unchanged.is_some() {
            return self.chosen(cx, number);
        }
        self.be_patient(cx, number);
        for node in all {
            let state = Box::new(state.clone());
            let message = PaxosMessage::Accept(number, key.clone(), ballot, next, state);
            self.say(cx, node, message);
        }
    }

    pub(in crate::node) fn on_accepted(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        under: Ballot,
    ) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Accepting { ballot, acks, .. } = &mut work.phase else {
            return;
        };
        if *ballot != under || acks.contains(&from) || !work.acceptors.contains(from) {
            return;
        }
        acks.push(from);
        let votes = acks.clone();
        let all = work.acceptors.all().all(|node| votes.contains(&node));
        if work.enough(&votes) && (all || !work.collects) {
            self.chosen(cx, number);
        }
    }

    /// Completes a round whose state is chosen: responds to its requests and starts the next round.
    pub(super) fn chosen(&mut self, cx: &mut NodeContext, number: u64) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let ProposalPhase::Accepting {
            ballot,
            next,
            told,
            state,
            ..
        } = core::mem::replace(&mut work.phase, ProposalPhase::Idle)
        else {
            return;
        };
        let (key, acceptors) = (work.key.clone(), work.acceptors.clone());
        let collects = core::mem::take(&mut work.collects);
        let done = core::mem::take(&mut work.current);
        work.lost = 0;
        if let Some(timer) = work.timer.take() {
            cx.cancel(timer);
        }
        cx.stats.paxos_rounds += 1;
        if spans_zones(cx) && !told.is_none() {
            let all: Nodes = acceptors.all().collect();
            for node in all {
                self.say(cx, node, PaxosMessage::Chosen(key.clone(), told));
            }
        }
        let prepared = Prepared {
            ballot: next,
            maybe_dead_since: state.deadline.map_or(cx.now.wall, |at| at.min(cx.now.wall)),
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
            self.erase_soon(cx, &all, &key, ballot);
        } else if !is_log_key(&key) {
            self.keep_prepared(&key, prepared);
        }
        for id in done {
            self.answer_serial(cx, id);
        }
        self.begin_round(cx, number);
    }

    /// Handles a rejection from an acceptor that has promised a higher ballot. Backs off once the remaining acceptors
    /// can no longer form a majority.
    pub(in crate::node) fn on_refused(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        number: u64,
        (under, promised): (Ballot, Ballot),
    ) {
        let Some(work) = self.work.get_mut(&number) else {
            return;
        };
        let (ballot, next, refusals) = match &mut work.phase {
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
        // copy promised that ballot. After a retransmission, however, the same ballot comes from the acceptor's floor
        // for erased registers, and the rejection counts.
        let twice = next == Some(promised) && work.unheard == 0;
        if ballot != under || promised <= under || twice || !work.acceptors.contains(from) {
            return;
        }
        if !refusals.contains(&from) {
            refusals.push(from);
        }
        self.round = self.round.max(promised.round);
        let left = work.acceptors.all().filter(|node| !refusals.contains(node));
        let left: Nodes = left.collect();
        if !work.acceptors.majority(left.iter().copied()) {
            self.back_off(cx, number);
        }
    }
}

/// Returns whether the cluster's members are in more than one zone.
fn spans_zones(cx: &NodeContext) -> bool {
    let mut zones = cx.shape.owners.members().iter().map(|member| member.zone);
    let first = zones.next();
    zones.any(|zone| Some(zone) != first)
}
