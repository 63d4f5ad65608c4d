//! Safe removal of tombstones.
//!
//! If a tombstone is removed while an older version of its key still exists (on a replica that was down, in a hint, or
//! in an in-flight message), the deleted value is resurrected. A grace period of several days makes this unlikely but
//! doesn't rule it out. This protocol therefore doesn't rely on time for safety. Every node must reply in three phases
//! before the purge:
//!
//! ```text
//!   survey   Do you store exactly these tombstones, with no hints and no in-flight request for these keys?
//!   advance  Durably move to a later repair epoch, and reject cells sent in earlier epochs from now on.
//!   confirm  Since the survey, have you avoided sending or storing any other version of these keys?
//!   purge    Remove each tombstone that is still unchanged.
//! ```
//!
//! Why this is safe: after the survey, every replica holds the tombstone. Anything that a node sends for the key from
//! then on is the tombstone or newer, unless the node had older data in memory or in a hint. In that case it either
//! votes no in the survey or has flagged the key by the confirm phase. Messages sent before the survey carry an earlier
//! repair epoch, so every node rejects them after the advance. If a node is down or partitioned, it doesn't reply and
//! nothing is purged. A repair epoch is durable before it is acknowledged, and is higher than all earlier ones. A node
//! that has since advanced further for another round doesn't confirm.
//!
//! A node that misses the last message keeps only the tombstone. Repair spreads that tombstone again, and a later
//! round purges it.
//!
//! Every `purge_every`, a node starts a pass over all of its keys, one page at a time. It runs a round whenever it has
//! gathered a full batch of tombstones, and at the end of the pass, so the purge rate grows with the backlog.

#[cfg(test)]
mod tests;

use core::time::Duration;
use std::collections::BTreeSet;

use bytes::Bytes;

use super::hints::HintQueues;
use super::read::ReadCoordinator;
use super::write::WriteCoordinator;
use crate::NodeId;
use crate::base::id::TimerId;
use crate::base::limits::{
    PURGE_KEYS_LOOKED_AT, PURGE_KEYS_MAX, PURGE_PAGE_PAUSE_MS, REPAIR_EPOCH_MAX,
};
use crate::base::time::{Mono, Wall};
use crate::context::{NodeContext, Note, PurgeStage, PurgeStep, PurgeTimer};
use crate::replica::{StoreOp, StoreResult};
use crate::types::Purge;

pub use crate::messages::{PurgeMessage, Tombstone};

/// The timeout for all phases of one purge round.
const ROUND_TIMEOUT: Duration = Duration::from_secs(2);

/// A purge round that this node leads.
#[derive(Debug)]
struct PurgeRound {
    epoch: u64,
    stage: PurgeStage,
    tombstones: Vec<Tombstone>,
    /// One flag per tombstone, set as long as every reply so far has agreed to purge it.
    going: Vec<bool>,
    waiting: BTreeSet<NodeId>,
    timer: TimerId,
}

/// A purge round in which this node participates, with the round's keys in survey order.
#[derive(Debug)]
struct PurgeParticipation {
    leader: NodeId,
    epoch: u64,
    order: Vec<Bytes>,
}

/// The node's in-flight work that can block a purge: reads and writes of the tombstone's key, and any pending hint.
#[derive(Debug)]
pub(crate) struct InFlightWork<'a> {
    pub(crate) writes: &'a WriteCoordinator,
    pub(crate) reads: &'a ReadCoordinator,
    pub(crate) hints: &'a HintQueues,
}

/// A node's state in the tombstone purge protocol, both as a round's leader and as a participant.
#[derive(Debug, Default)]
pub(crate) struct Purger {
    round: Option<PurgeRound>,
    watch: Option<PurgeParticipation>,
    /// The key after which the next scan for tombstones resumes.
    after: Option<Bytes>,
    /// Whether the pass is waiting for a page or for the end of a pause.
    scanning: bool,
    /// The tombstones that the pass has gathered for the next round.
    batch: Vec<Tombstone>,
    /// Whether the pass has taken more than one page.
    is_long: bool,
    /// Until when another node's round may be running. Two rounds at the same time abort each other.
    other_round_until: Option<Mono>,
    turns: u64,
    /// The repair epoch of the last round that this node has led since it started.
    led: u64,
}

impl Purger {
    pub(crate) fn schedule_next_pass(&mut self, cx: &mut NodeContext) {
        if cx.settings.purge == Purge::Off || cx.settings.purge_every.is_zero() {
            return;
        }
        // Concurrent rounds led by different nodes abort each other, so stagger the nodes across the interval.
        let every = cx.settings.purge_every;
        let members = cx.view.owners.members().len().max(1) as u32;
        let wait = match self.turns {
            0 => every + every / members * (cx.id.0 % members),
            _ => every,
        };
        self.turns += 1;
        cx.set_timer(cx.now.mono.after(wait), PurgeTimer::Scan);
    }

    /// Starts a pass over the keys, unless one is running.
    pub(crate) fn start_pass(&mut self, cx: &mut NodeContext) {
        if self.round.is_none() && !self.scanning {
            self.is_long = false;
            self.read_page(cx);
        }
    }

    fn read_page(&mut self, cx: &mut NodeContext) {
        if !may_purge(cx) {
            return self.batch.clear();
        }
        self.scanning = true;
        let op = StoreOp::Dead {
            after: self.after.take(),
            keys_max: PURGE_KEYS_LOOKED_AT,
            now: cx.now.wall,
        };
        cx.submit_storage_op(op, PurgeStep::Scanned);
    }

    fn on_page(&mut self, cx: &mut NodeContext, mut old: Vec<Tombstone>, next: Option<Bytes>) {
        self.is_long |= next.is_some();
        self.after = next;
        if cx.settings.purge != Purge::Grace {
            old.retain(|(key, _)| cx.replicas_for_key(key).first() == Some(&cx.id));
        }
        let found_none = old.is_empty();
        self.batch.append(&mut old);
        if found_none && self.after.is_some() {
            self.resume_pass_after_delay(cx);
        } else {
            self.resume_pass(cx);
        }
    }

    fn resume_pass_after_delay(&mut self, cx: &mut NodeContext) {
        self.scanning = true;
        let pause = Duration::from_millis(PURGE_PAGE_PAUSE_MS);
        cx.set_timer(cx.now.mono.after(pause), PurgeTimer::Resume);
    }

    /// Takes the next step of the pass: it reads a page, or purges the batch.
    pub(crate) fn resume_pass(&mut self, cx: &mut NodeContext) {
        self.scanning = false;
        if self.after.is_some() && self.batch.len() + PURGE_KEYS_LOOKED_AT <= PURGE_KEYS_MAX {
            return self.read_page(cx);
        }
        if self.batch.is_empty() || !may_purge(cx) {
            return self.batch.clear();
        }
        // Short passes stay apart by their schedule. Long ones overlap, so their rounds take turns.
        if self.is_long
            && self
                .other_round_until
                .is_some_and(|until| cx.now.mono < until)
        {
            return self.resume_pass_after_delay(cx);
        }
        let batch = core::mem::take(&mut self.batch);
        if cx.settings.purge == Purge::Grace {
            self.remove_unchanged_tombstones(cx, batch);
            self.schedule_next_page_if_any(cx);
        } else {
            self.start_round(cx, batch);
        }
    }

    fn schedule_next_page_if_any(&mut self, cx: &mut NodeContext) {
        if self.after.is_some() {
            self.resume_pass_after_delay(cx);
        }
    }

    /// Handles the result of a storage operation of the purge protocol. `work` is the node's in-flight work, which can
    /// block a purge.
    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: PurgeStep,
        result: StoreResult,
        work: &InFlightWork<'_>,
    ) {
        let scanned = matches!(step, PurgeStep::Scanned);
        self.scanning &= !scanned;
        let done = match step {
            PurgeStep::Scanned => result.dead().map(|(cells, next)| {
                let old = expired_tombstones(cx, cells);
                self.on_page(cx, old, next);
            }),
            PurgeStep::Compared(leader, epoch, stage) => result
                .same()
                .map(|same| self.vote_on_tombstones(cx, (leader, epoch, stage), &same, work)),
            PurgeStep::Advanced(leader, epoch) => result.done().map(|()| {
                cx.repair_epoch.advance_to(epoch);
                self.reply(cx, leader, PurgeMessage::Advanced(epoch));
            }),
            PurgeStep::Gone => result.purged().map(|count| cx.stats.purged += count as u64),
        };
        if let Err(error) = done {
            if scanned {
                self.batch.clear();
            }
            cx.add_trace_note(Note::TaskFailed("purge", error));
        }
    }

    pub(crate) fn on_round_deadline(&mut self, cx: &mut NodeContext, epoch: u64) {
        // At least one node didn't reply in time, so abandon the round without purging.
        if self
            .round
            .as_ref()
            .is_some_and(|round| round.epoch == epoch)
        {
            self.end_round(cx);
        }
    }

    /// Starts a round over a batch of tombstones.
    fn start_round(&mut self, cx: &mut NodeContext, old: Vec<Tombstone>) {
        cx.stats.purge_rounds += 1;
        let epoch = self.next_repair_epoch(cx);
        let timer = cx.set_timer(cx.now.mono.after(ROUND_TIMEOUT), PurgeTimer::Round(epoch));
        self.round = Some(PurgeRound {
            epoch,
            stage: PurgeStage::Survey,
            tombstones: old.clone(),
            going: vec![true; old.len()],
            waiting: BTreeSet::new(),
            timer,
        });
        self.broadcast_phase(cx, PurgeStage::Survey, PurgeMessage::Survey(epoch, old));
    }

    /// Returns the repair epoch for a new round. It is higher than this node's current epoch and unique to the round.
    /// Replies identify tombstones only by index, so a late vote for a failed round must not count toward the next.
    ///
    /// The epoch is a counter in the high bits, followed by one byte each for the node id, the incarnation and the
    /// attempt. The last two count down, so they only distinguish rounds: a node that advanced for an earlier attempt
    /// advances again only for a higher counter or node id.
    fn next_repair_epoch(&mut self, cx: &NodeContext) -> u64 {
        let leader = u64::from(cx.id.0 & 0xff) << 16 | u64::from(!cx.actor.incarnation & 0xff) << 8;
        let first_behind = |epoch: u64| ((epoch >> 24) + 1) << 24 | leader | 0xff;
        let first = first_behind(cx.repair_epoch.number());
        self.led = match self.led & 0xff {
            _ if first > self.led | 0xff => first,
            0 => first_behind(self.led),
            _ => self.led - 1,
        };
        self.led
    }

    /// Starts a phase of the round by sending `message` to every node, including this one.
    fn broadcast_phase(&mut self, cx: &mut NodeContext, stage: PurgeStage, message: PurgeMessage) {
        // Include draining nodes, which may still hold hints.
        let draining = cx.view.topology.draining.iter().copied();
        let others: Vec<NodeId> = cx.other_members().chain(draining).collect();
        let me = cx.id;
        let Some(round) = &mut self.round else {
            return;
        };
        round.stage = stage;
        round.waiting = others.iter().copied().chain([me]).collect();
        for node in others {
            cx.send(node, message.clone());
        }
        self.receive(cx, me, message);
    }

    fn reply(&mut self, cx: &mut NodeContext, to: NodeId, message: PurgeMessage) {
        if to == cx.id {
            self.receive(cx, to, message);
        } else {
            cx.send(to, message);
        }
    }

    pub(crate) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: PurgeMessage) {
        match message {
            PurgeMessage::Survey(epoch, tombstones) => self.on_survey(cx, from, epoch, tombstones),
            PurgeMessage::Advance(epoch) => {
                if epoch > cx.repair_epoch.number() && epoch <= REPAIR_EPOCH_MAX {
                    let step = PurgeStep::Advanced(from, epoch);
                    cx.submit_storage_op(StoreOp::SetRepairEpoch(epoch), step);
                }
            }
            PurgeMessage::Confirm(epoch) => {
                let watched = self.watch.as_ref().filter(|watch| {
                    (watch.leader, watch.epoch) == (from, epoch)
                        && epoch == cx.repair_epoch.number()
                });
                if let Some(watch) = watched {
                    let asked = watch.order.iter().filter_map(|key| {
                        let (digest, _) = cx.repair_epoch.watched.get(key)?;
                        Some((key.clone(), *digest))
                    });
                    verify_tombstones(cx, (from, epoch, PurgeStage::Confirm), asked.collect());
                }
            }
            PurgeMessage::Surveyed(epoch, ok) => {
                self.on_tombstone_votes(cx, from, epoch, PurgeStage::Survey, &ok)
            }
            PurgeMessage::Advanced(epoch) => {
                self.on_tombstone_votes(cx, from, epoch, PurgeStage::Advance, &[])
            }
            PurgeMessage::Confirmed(epoch, ok) => {
                self.on_tombstone_votes(cx, from, epoch, PurgeStage::Confirm, &ok);
            }
            PurgeMessage::Purge(epoch, tombstones) => {
                self.other_round_until = None;
                if epoch == cx.repair_epoch.number() && tombstones.len() <= PURGE_KEYS_MAX {
                    self.remove_unchanged_tombstones(cx, tombstones);
                }
            }
        }
    }

    fn on_survey(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        epoch: u64,
        tombstones: Vec<Tombstone>,
    ) {
        if tombstones.len() > PURGE_KEYS_MAX || epoch <= cx.repair_epoch.number() || cx.rebuilding {
            return;
        }
        if cx.view.topology.coming.is_some() {
            return;
        }
        if from != cx.id {
            self.other_round_until = Some(cx.now.mono.after(ROUND_TIMEOUT));
        }
        self.watch = Some(PurgeParticipation {
            leader: from,
            epoch,
            order: tombstones.iter().map(|(key, _)| key.clone()).collect(),
        });
        let watched = tombstones.iter();
        let watched = watched.map(|(key, digest)| (key.clone(), (*digest, false)));
        cx.repair_epoch.watched = watched.collect();
        verify_tombstones(cx, (from, epoch, PurgeStage::Survey), tombstones);
    }

    /// Replies to a survey or confirm request. `same` says which of the tombstones are stored unchanged on the local
    /// disk.
    fn vote_on_tombstones(
        &mut self,
        cx: &mut NodeContext,
        (leader, epoch, stage): (NodeId, u64, PurgeStage),
        same: &[bool],
        work: &InFlightWork<'_>,
    ) {
        let Some(watch) = &self.watch else {
            return;
        };
        if (watch.leader, watch.epoch) != (leader, epoch) || watch.order.len() != same.len() {
            return;
        }
        let busy: BTreeSet<_> = work
            .writes
            .pending_keys()
            .chain(work.reads.pending_keys())
            .collect();
        let no_hints = work.hints.is_empty();
        let can_go = |(key, same): (&Bytes, &bool)| {
            let clean = cx.repair_epoch.watched.get(key);
            let clean = clean.is_some_and(|(_, other)| !other);
            (*same || !cx.is_replica_for_key(key)) && no_hints && clean && !busy.contains(key)
        };
        let ok: Vec<bool> = watch.order.iter().zip(same).map(can_go).collect();
        let reply = match stage {
            PurgeStage::Survey => PurgeMessage::Surveyed(epoch, ok),
            PurgeStage::Confirm | PurgeStage::Advance => PurgeMessage::Confirmed(epoch, ok),
        };
        self.reply(cx, leader, reply);
    }

    /// Records a node's reply, and moves the round to its next phase once all nodes have replied.
    fn on_tombstone_votes(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        epoch: u64,
        stage: PurgeStage,
        ok: &[bool],
    ) {
        let Some(round) = self.round.as_mut() else {
            return;
        };
        if (round.epoch, round.stage) != (epoch, stage) || !round.waiting.contains(&from) {
            return;
        }
        if stage != PurgeStage::Advance {
            if ok.len() != round.tombstones.len() {
                return;
            }
            round
                .going
                .iter_mut()
                .zip(ok)
                .for_each(|(going, ok)| *going &= ok);
            if !round.going.contains(&true) {
                return self.end_round(cx);
            }
        }
        round.waiting.remove(&from);
        if !round.waiting.is_empty() {
            return;
        }
        match stage {
            PurgeStage::Survey => {
                self.broadcast_phase(cx, PurgeStage::Advance, PurgeMessage::Advance(epoch))
            }
            PurgeStage::Advance => {
                self.broadcast_phase(cx, PurgeStage::Confirm, PurgeMessage::Confirm(epoch))
            }
            PurgeStage::Confirm => self.purge_agreed_tombstones(cx, epoch),
        }
    }

    fn purge_agreed_tombstones(&mut self, cx: &mut NodeContext, epoch: u64) {
        let Some(round) = &self.round else {
            return;
        };
        let going = round
            .tombstones
            .iter()
            .zip(&round.going)
            .filter(|(_, going)| **going);
        let tombstones: Vec<Tombstone> = going.map(|(tombstone, _)| tombstone.clone()).collect();
        self.end_round(cx);
        let draining = cx.view.topology.draining.iter().copied();
        let others: Vec<NodeId> = cx.other_members().chain(draining).collect();
        for node in others {
            let message = PurgeMessage::Purge(epoch, tombstones.clone());
            cx.send(node, message);
        }
        let me = cx.id;
        self.receive(cx, me, PurgeMessage::Purge(epoch, tombstones));
    }

    /// Abandons the current purge round after a topology change, because a different set of nodes would have to agree.
    pub(crate) fn abort_round(&mut self, cx: &mut NodeContext) {
        self.end_round(cx);
        self.watch = None;
        self.batch.clear();
        cx.repair_epoch.watched.clear();
    }

    fn end_round(&mut self, cx: &mut NodeContext) {
        if let Some(round) = self.round.take() {
            cx.cancel_timer(round.timer);
            // No round can succeed while a node is down. The next pass continues from here.
            if !cx.other_members().any(|node| cx.is_peer_dead(node)) {
                self.schedule_next_page_if_any(cx);
            }
        }
    }

    /// Removes the tombstones that are still unchanged. Also switches to a new actor id, so that later writes to these
    /// keys can't reuse a dot of a purged cell.
    fn remove_unchanged_tombstones(
        &mut self,
        cx: &mut NodeContext,
        mut tombstones: Vec<Tombstone>,
    ) {
        tombstones.retain(|(key, _)| cx.is_replica_for_key(key));
        if tombstones.is_empty() {
            return;
        }
        cx.actor.epoch += 1;
        cx.submit_storage_op(StoreOp::Purge(tombstones), PurgeStep::Gone);
    }
}

/// Returns whether this node may purge. While ranges move, no node knows about every copy of a key.
fn may_purge(cx: &NodeContext) -> bool {
    !cx.rebuilding && cx.view.topology.coming.is_none() && cx.is_member()
}

/// Returns the deleted or expired cells whose grace period has elapsed, as tombstones.
fn expired_tombstones(cx: &NodeContext, cells: Vec<(Bytes, u64, Wall)>) -> Vec<Tombstone> {
    let (now, grace) = (cx.now.wall.0, cx.settings.grace.as_millis());
    let grace_ms = u64::try_from(grace).unwrap_or(u64::MAX);
    let old = |dead_since: Wall| now >= dead_since.0.saturating_add(grace_ms);
    let old = cells.into_iter().filter(|(.., since)| old(*since));
    old.map(|(key, digest, _)| (key, digest)).collect()
}

/// Checks whether the tombstones are stored unchanged on the local disk. The result is sent to the round's leader.
fn verify_tombstones(
    cx: &mut NodeContext,
    (leader, epoch, stage): (NodeId, u64, PurgeStage),
    cells: Vec<Tombstone>,
) {
    let now = cx.now.wall;
    cx.submit_storage_op(
        StoreOp::Same { cells, now },
        PurgeStep::Compared(leader, epoch, stage),
    );
}
