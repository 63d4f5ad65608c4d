//! Background work on registers: purging those that are deleted or expired, and updating replicas that missed a write.
//!
//! Every `purge_every`, a node starts a pass over all of its registers, one page at a time. It purges the deleted ones
//! for which it is the first replica, several at once. If a pass is still purging when the next one is due, clients are
//! deleting keys faster than the node removes them, so it doubles the number of concurrent purges.
//!
//! Anti-entropy reports the registers on which two replicas differ. The node queries all replicas of each one, and if
//! they still differ, it runs a Paxos round that changes nothing. That round sends the current state to every replica.

use core::time::Duration;
use std::collections::{BTreeSet, VecDeque};

use bytes::Bytes;

use super::proposer::RegisterProposer;
use super::request::RegisterGoal;
use crate::base::id::Nodes;
use crate::base::limits::{
    CATCH_UP_QUEUE_MAX, CATCH_UPS_AT_ONCE, COLLECTED_AT_ONCE, COLLECTED_AT_ONCE_MAX,
    ERASES_DELAYED_MAX, PURGE_PAGE_PAUSE_MS, REGISTERS_LOOKED_AT,
};
use crate::base::mutant::Mutant;
use crate::context::{NodeContext, RegisterStep, RegisterTimer};
use crate::messages::PaxosMessage;
use crate::replica::{RegisterOp, StoreOp};
use crate::types::{Ballot, Purge, RegisterState, Table};
use crate::{NodeId, Result};

/// The number of purge intervals after which any replica purges a deleted register. The first replica doesn't find a
/// register that it never stored, or that it purged while its message to another replica was lost.
const LEFTOVER_INTERVALS: u32 = 6;

/// How long a purge waits for a competing client request before it erases the register.
const ERASE_DELAY: Duration = Duration::from_millis(250);

/// The progress of a pass over the registers.
#[derive(Debug, Default)]
enum PurgePass {
    #[default]
    Finished,
    /// The next page is being read, or will be after a pause.
    Reading,
    /// The next page starts after this key. It is read when the queue is empty.
    Purging(Bytes),
}

/// The queues of a node's background work on registers.
#[derive(Debug, Default)]
pub(super) struct BackgroundWork {
    pass: PurgePass,
    /// The last key of the previous page, during a pause.
    paused_after: Option<Bytes>,
    /// The deleted registers of one page.
    to_purge: VecDeque<Bytes>,
    purging: usize,
    /// How many times the number of concurrent purges has been doubled.
    doublings: u32,
    /// Registers whose tombstone every replica has accepted under this ballot, oldest first.
    pub(super) to_erase: VecDeque<(Bytes, Ballot)>,
    to_catch_up: BTreeSet<Bytes>,
    catching_up: usize,
}

impl BackgroundWork {
    /// Returns the number of purges and catch-ups in progress.
    pub(super) fn in_flight_count(&self) -> usize {
        self.purging + self.catching_up
    }

    fn max_concurrent_purges(&self) -> usize {
        COLLECTED_AT_ONCE << self.doublings
    }
}

impl RegisterProposer {
    /// Starts a pass over the registers, or speeds up the one that is still running.
    pub(crate) fn start_purge_pass(&mut self, cx: &mut NodeContext) {
        let mut tables = (0..cx.tables.len()).filter_map(|id| cx.tables.get(id as u8));
        if cx.settings.purge != Purge::Safe || !tables.any(Table::is_of_registers) {
            return;
        }
        let work = &mut self.background;
        if work.purging > 0 {
            work.doublings += u32::from(work.max_concurrent_purges() < COLLECTED_AT_ONCE_MAX);
        } else if matches!(work.pass, PurgePass::Finished) {
            work.doublings = work.doublings.saturating_sub(1);
        }
        if matches!(work.pass, PurgePass::Finished) && work.to_purge.is_empty() {
            self.read_deleted_register_page(cx);
        }
    }

    pub(super) fn read_deleted_register_page(&mut self, cx: &mut NodeContext) {
        self.background.pass = PurgePass::Reading;
        let op = RegisterOp::Dead(
            self.background.paused_after.take(),
            REGISTERS_LOOKED_AT,
            cx.now.wall,
        );
        cx.submit_storage_op(StoreOp::Register(op), RegisterStep::ScannedForDeleted);
    }

    /// Handles a page of deleted registers, which comes with the key after which the next page starts.
    pub(super) fn on_deleted_register_page(
        &mut self,
        cx: &mut NodeContext,
        page: Result<DeletedPage>,
    ) -> Result<()> {
        self.background.pass = PurgePass::Finished;
        let (mut dead, next) = page?;
        // A second purge of a register would cancel the first.
        let erasing: BTreeSet<_> = self
            .background
            .to_erase
            .iter()
            .map(|(key, _)| key)
            .collect();
        dead.retain(|(key, _)| !erasing.contains(key));
        let leftover = cx.settings.purge_every.saturating_mul(LEFTOVER_INTERVALS);
        // While this node is behind, the first replica probably is too, and two purges of one key would conflict.
        let takes_leftovers = self.background.doublings == 0;
        for (key, state) in dead {
            let wait = match cx.replicas_for_key(&key).first() == Some(&cx.id) {
                true => cx.settings.grace,
                false if takes_leftovers => cx.settings.grace.saturating_add(leftover),
                false => continue,
            };
            let since = state.dead_since(cx.now.wall);
            let age_ms = since.and_then(|since| cx.now.wall.0.checked_sub(since.0));
            if age_ms.is_some_and(|age_ms| u128::from(age_ms) >= wait.as_millis()) {
                self.background.to_purge.push_back(key);
            }
        }
        match next {
            Some(last) if self.background.to_purge.is_empty() => {
                (self.background.pass, self.background.paused_after) =
                    (PurgePass::Reading, Some(last));
                let pause = Duration::from_millis(PURGE_PAGE_PAUSE_MS);
                cx.set_timer(cx.now.mono.after(pause), RegisterTimer::NextPage);
            }
            Some(last) => self.background.pass = PurgePass::Purging(last),
            None => {}
        }
        self.start_purges(cx);
        Ok(())
    }

    fn start_purges(&mut self, cx: &mut NodeContext) {
        let moving = cx.view.topology.coming.is_some() || !cx.is_member();
        if cx.rebuilding || moving {
            self.background.to_purge.clear();
        }
        while self.background.purging < self.background.max_concurrent_purges()
            && let Some(key) = self.background.to_purge.pop_front()
        {
            let replicas: Nodes = cx.paxos_acceptors(&key).all().collect();
            if self.has_proposal(&key) {
                continue;
            }
            if cx.settings.has(Mutant::EraseAtOnce) {
                self.broadcast_erase(cx, &replicas, &key, Ballot::NONE);
            } else if !replicas.iter().any(|node| cx.is_peer_dead(*node)) {
                self.background.purging += 1;
                self.start_background_request(cx, &key, RegisterGoal::Collect);
            }
        }
        if self.background.to_purge.is_empty()
            && let PurgePass::Purging(last) = &self.background.pass
        {
            self.background.paused_after = Some(last.clone());
            self.read_deleted_register_page(cx);
        }
    }

    /// Erases a register whose tombstone every replica has accepted under `ballot`.
    ///
    /// The purge may have interrupted a change by a coordinator that isn't a replica. If that coordinator found the
    /// register erased, it couldn't tell whether its change had taken effect, so it gets time to retry first.
    pub(super) fn schedule_erase(
        &mut self,
        cx: &mut NodeContext,
        replicas: &Nodes,
        key: &Bytes,
        ballot: Ballot,
    ) {
        let all_are_replicas = cx.other_members().all(|node| replicas.contains(&node));
        if all_are_replicas || self.background.to_erase.len() >= ERASES_DELAYED_MAX {
            return self.broadcast_erase(cx, replicas, key, ballot);
        }
        self.background.to_erase.push_back((key.clone(), ballot));
        cx.set_timer(cx.now.mono.after(ERASE_DELAY), RegisterTimer::Erase);
    }

    pub(super) fn erase_oldest_register(&mut self, cx: &mut NodeContext) {
        if let Some((key, ballot)) = self.background.to_erase.pop_front() {
            let replicas: Nodes = cx.paxos_acceptors(&key).all().collect();
            self.broadcast_erase(cx, &replicas, &key, ballot);
        }
    }

    pub(super) fn on_purge_ended(&mut self, cx: &mut NodeContext, in_time: bool) {
        self.background.purging -= 1;
        if !in_time {
            // A replica is unreachable or overloaded, so the rest of the page would time out too.
            self.background.to_purge.clear();
        }
        self.start_purges(cx);
    }

    /// Queues registers on which two replicas differ. Anti-entropy reports those that don't fit again later.
    pub(crate) fn queue_register_catch_up(&mut self, cx: &mut NodeContext, keys: Vec<Bytes>) {
        let room = CATCH_UP_QUEUE_MAX - self.background.to_catch_up.len();
        self.background
            .to_catch_up
            .extend(keys.into_iter().take(room));
        self.start_catch_ups(cx);
    }

    fn start_catch_ups(&mut self, cx: &mut NodeContext) {
        while self.background.catching_up < CATCH_UPS_AT_ONCE
            && let Some(key) = self.background.to_catch_up.pop_first()
        {
            if cx.can_vote_on_register(&key) && !self.has_proposal(&key) {
                self.background.catching_up += 1;
                self.start_background_request(cx, &key, RegisterGoal::CatchUp);
            }
        }
    }

    pub(super) fn on_catch_up_ended(&mut self, cx: &mut NodeContext) {
        self.background.catching_up -= 1;
        self.start_catch_ups(cx);
    }

    /// Tells the replicas to erase a register. The caller must know that all of them have accepted its tombstone under
    /// `ballot`.
    fn broadcast_erase(
        &mut self,
        cx: &mut NodeContext,
        owners: &[NodeId],
        key: &Bytes,
        ballot: Ballot,
    ) {
        for node in owners {
            self.send(cx, *node, PaxosMessage::Erase(key.clone(), ballot));
        }
    }
}

/// Deleted registers, and the key after which the next page starts, if there is one.
type DeletedPage = (Vec<(Bytes, RegisterState)>, Option<Bytes>);
