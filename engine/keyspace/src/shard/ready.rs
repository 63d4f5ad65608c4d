//! Carries out the work that Raft hands to a replica: it sends messages, stores and applies entries, and compacts the log.

use core::time::Duration;

use kvorum_base::time::Mono;
use kvorum_base::{Error, Result};
use kvorum_replication::raft::{CATCH_UP_BYTES_MAX, CATCH_UP_ENTRIES_MAX};
use kvorum_replication::{GroupRole, LogEntry, ReadOutcome, Ready, Replicator as _};
use kvorum_storage::storage::{Durability, Store};

use super::leader::{ShardLeader, StoredLeaderState};
use super::parts::{ApplyAction, batch_part, is_batch_continuation, next_apply_action};
use super::{ShardOutput, ShardReplica};
use crate::data::loader::{BackgroundRead, StoreLoader};
use crate::data::{CommandContext, StoreRegion};
use crate::limits::{KEPT_LOG_BYTES_MAX, KEPT_LOG_ENTRIES_MAX};

/// How long a leader waits before it starts again on a snapshot that it was unable to read.
const SNAPSHOT_RETRY: Duration = Duration::from_secs(30);

fn has_store_work(ready: &Ready) -> bool {
    ready.write.is_some() || !ready.committed.is_empty()
}

impl ShardReplica {
    pub(crate) fn on_synced(&mut self, now: Mono, writes: u64, out: &mut ShardOutput) {
        self.report_written_entries(now);
        while let Some((_, id)) = self.unsynced.pop_front_if(|(write, _)| *write <= writes) {
            self.raft.persisted(now, id);
        }
        self.step_down_if_deposed(&mut out.results);
    }

    /// Tells Raft about the finished log writes that need no fsync, and returns whether there were any.
    fn report_written_entries(&mut self, now: Mono) -> bool {
        let count = self.unwritten.len();
        while let Some((_, id)) = self
            .unwritten
            .pop_front_if(|(write, _)| self.disk.is_written(*write))
        {
            self.raft.persisted(now, id);
        }
        self.unwritten.len() < count
    }

    /// Does all the work that is possible without further input.
    pub(crate) fn process_pending_work(
        &mut self,
        (now, context): (Mono, CommandContext<'_>),
        out: &mut ShardOutput,
    ) -> Result<()> {
        if let Some((leader, view)) = self.leader_and_view(now, context) {
            leader.run_background_work(view);
            leader.resume_parked(view, &mut out.results);
        }
        let failed_write = self.disk.queue.as_ref().and_then(|it| it.problem());
        match self
            .drive_raft(now, context, out)
            .and(failed_write.map_or(Ok(()), Err))
        {
            Err(why) if matches!(why, Error::DiskFull { .. }) || self.is_sstable_damage(&why) => {
                self.problem = Some(why);
                Ok(())
            }
            // Keep any disk-full error. The pending write is waiting for `Store::make_room`, so the disk may still be
            // full.
            Ok(()) if has_store_work(&self.ready) => Ok(()),
            driven => {
                if self.is_write_stalled() {
                    self.problem = None;
                }
                driven
            }
        }
    }

    fn drive_raft(
        &mut self,
        now: Mono,
        context: CommandContext<'_>,
        out: &mut ShardOutput,
    ) -> Result<()> {
        self.disk.update_written_index();
        match self
            .sender
            .send_next_pieces(now, &self.raft, &self.disk, context.loader, out)
        {
            Err(why) if self.is_sstable_damage(&why) => {
                self.sender.abort_and_pause_until(now.after(SNAPSHOT_RETRY))
            }
            other => other?,
        }
        loop {
            self.collect_raft_output(now, out);
            self.persist_raft_write(out)?;
            let progressed = self.report_written_entries(now) | self.apply_committed(now, out)?;
            self.step_down_if_deposed(&mut out.results);
            if context.is_time_known
                && let Err(why) = self.start_leading_if_ready(now, context.loader)
                && !self.is_sstable_damage(&why)
            {
                return Err(why);
            }
            for (round, outcome) in self.ready.reads.drain(..) {
                if let (Some(leader), ReadOutcome::Confirmed) = (&mut self.leader, outcome) {
                    leader.confirmed_round = leader.confirmed_round.max(round);
                }
            }
            let applied = self.applied();
            if let Some(leader) = &mut self.leader {
                leader.send_ready_replies(applied, self.disk.written_index, &mut out.results);
            }
            if has_store_work(&self.ready) {
                return Ok(());
            }
            if progressed || !self.deferred.is_empty() {
                continue;
            }
            if !self.receiver.has_pending_write(now) || !self.check_write_capacity(out) {
                return self.compact_log(now, out);
            }
            self.receiver
                .store_next_piece(now, &mut self.raft, &mut self.disk, out)?;
            self.step_down_if_deposed(&mut out.results);
        }
    }

    /// Takes Raft's output. Messages go out even while earlier work waits for room, so a slow disk delays no heartbeat.
    fn collect_raft_output(&mut self, now: Mono, out: &mut ShardOutput) {
        if !has_store_work(&self.ready)
            && let Some(next) = self.deferred.pop_front()
        {
            self.ready = next;
            return;
        }
        let is_waiting = has_store_work(&self.ready);
        if is_waiting && self.is_write_stalled() {
            return;
        }
        if let Some(leader) = &mut self.leader {
            leader.propose_batch_and_read_index(
                now,
                &mut self.raft,
                self.settings.kept_log_percent,
            );
            // Waiting until the leader is idle means that no client gets an unknown outcome from a handover.
            if let Some((node, _)) = leader.successor.filter(|_| leader.is_idle())
                && let Some(successor) = self.raft.config().0.member_on_node(node)
            {
                // If the transfer can't start, `tick` gives up on it after one election timeout.
                _ = self.raft.transfer(now, successor);
            }
        }
        let mut later = Ready::default();
        let ready = if is_waiting {
            &mut later
        } else {
            &mut self.ready
        };
        self.raft.ready(now, ready);
        out.messages.append(&mut ready.messages);
        out.messages.append(&mut ready.heartbeats);
        self.ready.reads.append(&mut later.reads);
        if has_store_work(&later) {
            self.deferred.push_back(later);
        }
    }

    /// Returns whether a write can be made without waiting. If not, asks the driver to make room.
    fn check_write_capacity(&self, out: &mut ShardOutput) -> bool {
        if let Some(queue) = &self.disk.queue {
            return queue.check_capacity();
        }
        let needs_room = !out.ignores_room && self.disk.store.needs_room();
        out.wants_room |= needs_room;
        !needs_room
    }

    /// Stores Raft's pending write.
    fn persist_raft_write(&mut self, out: &mut ShardOutput) -> Result<()> {
        let Some(write) = self
            .ready
            .write
            .as_ref()
            .filter(|_| self.check_write_capacity(out))
        else {
            return Ok(());
        };
        // Terms, votes and snapshots always wait for an fsync, because forgetting them could elect two leaders.
        let needs_fsync = self.settings.fsyncs_entries
            || write.hard != self.disk.state.hard
            || write.snapshot.is_some()
            || !self.unsynced.is_empty();
        if needs_fsync {
            // The fsync flushes the store's buffer, which saves a `write` system call.
            self.disk.append_to_log(write, Durability::Memory)?;
        } else {
            self.disk.append_to_log(write, Durability::Os)?;
        }
        if write.snapshot.is_some() {
            self.kept_bytes = 0;
            self.incomplete_batch.clear();
            out.skipped_messages = true;
        }
        if needs_fsync {
            out.writes += 1;
            self.unsynced.push_back((out.writes, write.id));
        } else {
            self.disk.request_writes();
            self.unwritten.push_back((self.disk.last_write, write.id));
        }
        self.ready.write = None;
        Ok(())
    }

    /// Applies the committed entries, and returns whether there were any.
    fn apply_committed(&mut self, now: Mono, out: &mut ShardOutput) -> Result<bool> {
        if self.ready.write.is_some() || self.ready.committed.is_empty() {
            return Ok(false);
        }
        self.ready
            .committed
            .splice(..0, self.incomplete_batch.drain(..));
        let mut any = false;
        // All parts of a batch are applied in one turn, so that a backup can't start between them.
        while let Some(first) = self.ready.committed.first()
            && (any && is_batch_continuation(first) || self.check_write_capacity(out))
        {
            any = true;
            out.is_busy |= batch_part(first).is_some();
            let count = match next_apply_action(&self.ready.committed) {
                ApplyAction::Apply(count) => count,
                ApplyAction::Skip(count) => {
                    self.disk.skip_entries(count)?;
                    self.kept_bytes += self
                        .ready
                        .committed
                        .drain(..count)
                        .map(|it| it.command_bytes())
                        .sum::<usize>();
                    // A transfer in progress would pass the skipped entries on.
                    self.sender.abort_and_pause_until(now);
                    continue;
                }
                ApplyAction::Wait => {
                    self.incomplete_batch.append(&mut self.ready.committed);
                    break;
                }
            };
            let bytes: usize = self.ready.committed[..count]
                .iter()
                .map(LogEntry::command_bytes)
                .sum();
            let published = self.disk.apply_entries(&self.ready.committed[..count])?;
            self.ready.committed.drain(..count);
            self.kept_bytes += bytes;
            if let Some(leader) = self.leader.as_mut().filter(|_| !published.is_empty()) {
                leader.request_commit_heartbeat();
            }
            out.published.extend(published);
        }
        Ok(any)
    }

    /// Starts running commands once this replica has won an election and its store reflects its whole log.
    fn start_leading_if_ready(
        &mut self,
        now: Mono,
        loader: Option<&dyn StoreLoader>,
    ) -> Result<()> {
        let (status, last) = (self.raft.status(), self.raft.log().last());
        self.leader_read.take_if(|(position, _)| *position != last);
        if self.leader.is_some() || status.role != GroupRole::Leader || self.applied() != last.index
        {
            return Ok(());
        }
        if !self.disk.has_written_all_entries() {
            self.disk.request_writes();
            return Ok(());
        }
        let (prefix, mutant) = (self.disk.region().prefix, self.settings.raft.mutant);
        let load =
            move |store: &Store| StoredLeaderState::load(StoreRegion { store, prefix }, mutant);
        let (_, read) = self
            .leader_read
            .get_or_insert_with(|| (last, BackgroundRead::start(loader, &self.disk.store, load)));
        if let Some(stored) = read.take_result() {
            self.leader_read = None;
            self.leader = Some(ShardLeader::new(
                status.hard.term,
                now,
                stored?,
                self.settings,
            ));
        }
        Ok(())
    }

    /// Lowers `index` to keep the entries that a transfer or a responsive follower still needs, unless they are too many.
    fn compaction_limit(&self, now: Mono, index: u64) -> u64 {
        let log = self.raft.log();
        let followers = self
            .members()
            .members()
            .filter_map(|member| self.raft.progress(now, member));
        let matched = followers.filter(|it| it.active).map(|it| it.matched);
        let is_affordable = |after: &u64| {
            let kept = log
                .after(*after)
                .take_while(|entry| entry.position.index <= self.applied());
            (log.base().index..index).contains(after)
                && self.applied() - after <= CATCH_UP_ENTRIES_MAX
                && kept.map(LogEntry::command_bytes).sum::<usize>() <= CATCH_UP_BYTES_MAX
        };
        matched
            .chain(self.sender.needed_log_indexes())
            .filter(is_affordable)
            .fold(index, u64::min)
    }

    /// Discards the older half of the applied entries once they exceed a limit.
    fn compact_log(&mut self, now: Mono, out: &mut ShardOutput) -> Result<()> {
        let (base, applied) = (self.raft.log().base().index, self.applied());
        // A replica without peers keeps little, because no follower can need its entries.
        let divisor = match self.is_only_member() {
            false => 100 * self.settings.shards.min(4),
            true => 800,
        };
        let limit = |max: usize| max / divisor * self.settings.kept_log_percent;
        let is_long = self.kept_bytes > limit(KEPT_LOG_BYTES_MAX)
            || applied.saturating_sub(base) > limit(KEPT_LOG_ENTRIES_MAX as usize) as u64;
        if is_long && applied >= self.compact_after {
            self.raft
                .compact(self.compaction_limit(now, applied - (applied - base) / 2));
            let log = self.raft.log();
            let kept = log
                .after(log.base().index)
                .take_while(|entry| entry.position.index <= applied);
            self.kept_bytes = kept.map(LogEntry::command_bytes).sum();
            // The log may keep entries that a member still needs. Postpone the next compaction, because an
            // immediate retry would be wasted work.
            self.compact_after = applied + 1 + (applied - log.base().index) / 16;
        }
        match self.raft.log().base() {
            base if base.index > self.disk.state.base.index
                && base.index <= applied
                && self.check_write_capacity(out) =>
            {
                self.disk.compact_log(base)
            }
            _ => Ok(()),
        }
    }
}
