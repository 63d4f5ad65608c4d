//! What only a leader does: it runs commands, proposes their changes, and holds the replies.
//!
//! The leader doesn't wait for one command to commit before it runs the next. That is safe because no reply leaves early:
//!
//! - A reply that depends on a batch of changes waits until that batch is committed.
//! - The reply to a read also waits until a majority confirms that this replica is still the leader (ReadIndex).

use core::time::Duration;
use std::collections::{BTreeSet, VecDeque};

use bytes::Bytes;
use kvorum_base::mutant::Mutant;
use kvorum_base::time::Mono;
use kvorum_base::{NodeId, Result};
use kvorum_replication::{Raft, Replicator as _};

use super::blocked::{BlockedCommand, BlockedTable};
use super::parked::{ParkedTable, ParkedWork};
use super::replies::{FinishedRequests, ReplyTable, RequestHistory};
use super::watches::WatchTable;
use super::work::{
    ClientWork, QueuedCommand, ShardMark, WatchedKey, WorkDone, WorkResult, WorkStep,
};
use super::{ReplicaSettings, WorkOrigin, WorkResults};
use crate::commands::KeyspaceCall;
use crate::data::{
    CommandContext, CommandLoads, Fallible, Keyspace, LeaderData, ShardHeader, StoreRegion,
    ValueType,
};
use crate::limits::{
    BATCH_BYTES_MAX, BATCHES_IN_FLIGHT_MAX, HELD_REPLY_BYTES_MAX, REPLY_BYTES_MAX,
    ROW_CACHE_BYTES_MAX, WORK_OPERATIONS_MAX, WORK_REPLY_BYTES_MAX,
};
use crate::resp::{Protocol, Resp};

/// The base number of expired keys that one sweep deletes. To keep pace with the clients, a sweep may delete one extra
/// key for each step (command or transaction) that has run since the previous sweep.
const SWEEP_KEYS: usize = 256;
/// The maximum number of extra keys in one sweep, so that a sweep never delays the clients for long.
const SWEEP_KEYS_MAX: usize = 1 << 14;
/// The number of cache misses after which each further one halves a sweep. Every collection can cause a miss of its own.
const SWEEP_FULL_LOADS: usize = 3;
/// The number of pipelined commands whose first keys are prefetched together.
const PREFETCHED_STEPS: usize = 32;
/// The capacity to reserve for each step's reply, in bytes.
const REPLY_BYTES_RESERVED: usize = 128;
const WRITE_REPLY_BYTES_RESERVED: usize = 16;

/// The replica's state that commands need.
#[derive(Clone, Copy, Debug)]
pub(super) struct LeaderView<'a> {
    pub(super) region: StoreRegion<'a>,
    pub(super) context: CommandContext<'a>,
    pub(super) now: Mono,
    pub(super) applied: u64,
    /// Whether another voter could take over if this replica's store is damaged.
    pub(super) has_healthy_peer: bool,
}

/// What a new leader reads from the store before it runs a command.
#[derive(Debug)]
pub(super) struct StoredLeaderState {
    header: ShardHeader,
    replies: ReplyTable,
}

impl StoredLeaderState {
    pub(super) fn load(region: StoreRegion<'_>, mutant: Option<Mutant>) -> Result<Self> {
        Ok(Self {
            header: ShardHeader::load(region)?,
            replies: match mutant {
                Some(Mutant::IgnoreToken) => ReplyTable::default(),
                _ => ReplyTable::load(region)?,
            },
        })
    }
}

#[derive(Debug)]
struct HeldReply {
    origin: WorkOrigin,
    done: WorkDone,
    /// Whether the work changed something, so that it must not run again.
    has_effect: bool,
    /// The number of the batch that must be applied first, or 0.
    batch: u64,
    /// The number of the ReadIndex round that must be confirmed first, or 0.
    round: u64,
}

#[derive(Debug)]
pub(super) struct ShardLeader {
    pub(super) term: u64,
    pub(super) since: Mono,
    data: LeaderData,
    /// The number of steps that this leader has run.
    step: u64,
    watches: WatchTable,
    blocked: BlockedTable,
    parked: ParkedTable,
    replies: ReplyTable,
    /// The keys that have been written, and whose blocked commands haven't been retried yet.
    ready_keys: VecDeque<(usize, Bytes)>,
    /// The loads for the blocked command that is next in line.
    blocked_loads: CommandLoads,

    /// The last log index of each batch that is proposed and not yet applied.
    proposed: VecDeque<u64>,
    /// The entries of the next batch that Raft hasn't accepted yet. That batch takes no more changes.
    unproposed: VecDeque<Bytes>,
    /// The number of batches that have been applied. Batches are numbered from 1.
    applied_batches: u64,
    /// The last batch that flushed or swapped a database. Every read depends on it.
    layout_batch: u64,
    started_round: u64,
    pub(super) confirmed_round: u64,
    wants_round: bool,
    /// The replies that depend on a batch, and separately those that don't, so that a slow disk doesn't delay the latter.
    held: [VecDeque<HeldReply>; 2],
    held_bytes: usize,
    /// What reads have added to the open batch by deleting expired keys, in bytes.
    bytes_written_by_reads: usize,

    /// Whether expired keys may be waiting to be deleted.
    pub(super) sweep_due: bool,
    swept_at_step: u64,
    sweep_loads: CommandLoads,
    /// The node that will take over once the held replies are sent, and when this leader stops waiting for that.
    pub(super) successor: Option<(NodeId, Mono)>,
    pub(super) failed_handovers: u32,
}

impl ShardLeader {
    pub(super) fn new(
        term: u64,
        now: Mono,
        stored: StoredLeaderState,
        settings: ReplicaSettings,
    ) -> Self {
        let cache_bytes =
            ROW_CACHE_BYTES_MAX / settings.shards / 100 * settings.kept_log_percent.clamp(1, 100);
        Self {
            term,
            since: now,
            data: LeaderData::new(stored.header, settings.raft.seed ^ term, cache_bytes),
            step: 0,
            watches: WatchTable::default(),
            blocked: BlockedTable::default(),
            parked: ParkedTable::default(),
            replies: stored.replies,
            blocked_loads: CommandLoads::default(),
            ready_keys: VecDeque::new(),
            proposed: VecDeque::new(),
            unproposed: VecDeque::new(),
            applied_batches: 0,
            layout_batch: 0,
            started_round: 0,
            confirmed_round: 0,
            wants_round: false,
            held: Default::default(),
            held_bytes: 0,
            bytes_written_by_reads: 0,
            sweep_due: true,
            swept_at_step: 0,
            sweep_loads: CommandLoads::default(),
            successor: None,
            failed_handovers: 0,
        }
    }

    pub(super) fn row_cache_hits(&self) -> u64 {
        self.data.row_cache_hits
    }

    /// Returns whether there is room for `work`. A full batch holds back only writes.
    pub(super) fn can_accept(&self, work: &ClientWork) -> bool {
        self.can_accept_writes() || self.can_accept_reads() && !work.writes()
    }

    fn can_accept_writes(&self) -> bool {
        self.data.overlay.open_batch_bytes() + self.replies.open_record_bytes() < BATCH_BYTES_MAX
            && self.can_accept_reads()
    }

    fn can_accept_reads(&self) -> bool {
        self.bytes_written_by_reads < BATCH_BYTES_MAX
            && self.held_bytes < HELD_REPLY_BYTES_MAX
            && self.successor.is_none()
    }

    /// Returns whether every change is applied and every reply is sent.
    pub(super) fn is_idle(&self) -> bool {
        self.data.overlay.is_empty() && self.held.iter().all(VecDeque::is_empty)
    }

    pub(super) fn blocked_command_count(&self) -> usize {
        self.blocked.len()
    }

    /// Returns whether the leader could do more right now, without any new input.
    pub(super) fn has_background_work(&self) -> bool {
        (self.can_sweep() || self.can_serve_blocked()) && self.can_accept_writes()
            || self.parked.has_ready_work()
    }

    fn can_sweep(&self) -> bool {
        self.sweep_due && !self.sweep_loads.is_loading()
    }

    fn can_serve_blocked(&self) -> bool {
        !self.ready_keys.is_empty() && !self.blocked_loads.is_loading()
    }

    fn proposed_batch_count(&self) -> u64 {
        self.applied_batches
            + self.proposed.len() as u64
            + u64::from(self.has_partly_proposed_batch())
    }

    /// Returns whether a batch is only partly in the log. No other entry may come between its parts.
    pub(super) fn has_partly_proposed_batch(&self) -> bool {
        !self.unproposed.is_empty()
    }

    /// Handles a request that this leader or an earlier one has already seen. Returns `false` if the request is new.
    fn handle_if_duplicate(&mut self, origin: WorkOrigin, results: &mut WorkResults) -> bool {
        if let Some(step) = self.blocked.find_step_by_origin(origin) {
            let call = self.blocked.get(step).call.clone();
            results.extend(
                [WorkResult::Rewritten(call), WorkResult::Blocked].map(|result| (origin, result)),
            );
            return true;
        }
        match self.replies.request_history(origin) {
            RequestHistory::New => return false,
            RequestHistory::Answered(done) => self.hold_reply(origin, done, true, true),
            RequestHistory::Finished => {}
        }
        true
    }

    pub(super) fn forget_finished_requests(&mut self, node: NodeId, finished: &FinishedRequests) {
        self.parked
            .discard_if(|it| it.node == node && finished.contains(it.request_number()));
        self.blocked.remove_if(|it| {
            it.origin.node == node && finished.contains(it.origin.request_number())
        });
        self.replies
            .forget_finished_requests(node, finished, &mut self.data);
    }

    pub(super) fn forget_removed_nodes(&mut self, members: &BTreeSet<NodeId>) {
        self.replies.expire_removed_nodes(members, &mut self.data);
    }

    /// Runs the first steps of `work`. `waited` is how long its first step has already been blocked on other leaders.
    /// `loads` has the reads for which that step has been parked.
    pub(super) fn run_work(
        &mut self,
        view: LeaderView<'_>,
        origin: WorkOrigin,
        work: &ClientWork,
        waited: Duration,
        mut loads: CommandLoads,
        results: &mut WorkResults,
    ) {
        if !origin.is_for_term(self.term) {
            return results.push((origin, WorkResult::Retry));
        }
        if self.parked.contains(origin) || self.handle_if_duplicate(origin, results) {
            return;
        }
        let writes = work.writes();
        let saves_reply = writes && origin.is_retryable();
        if saves_reply && !self.replies.has_capacity_for(origin.node) {
            return results.push((origin, WorkResult::Retry));
        }
        let before = self.data.overlay.open_batch_bytes();
        let reserved = match writes {
            true => WRITE_REPLY_BYTES_RESERVED,
            false => REPLY_BYTES_RESERVED,
        };
        let mut replies = Vec::with_capacity(reserved * work.steps.len());
        let (mut steps, mut db, mut read_uncommitted) = (0, work.db, false);
        let mut operations = 0;
        for step in &work.steps {
            self.step += 1;
            let mut keyspace =
                Keyspace::new(&mut self.data, view.region, view.context).parkable(&loads);
            (keyspace.db, keyspace.protocol) = (db, work.protocol);
            if work.steps.len() > 1 && steps % PREFETCHED_STEPS == 0 {
                let next = work.steps[steps..].iter().take(PREFETCHED_STEPS);
                keyspace.prefetch(next.filter_map(|step| match step {
                    WorkStep::Command(call) => call.words().get(1),
                    _ => None,
                }));
            }
            let reply_start = replies.len();
            match step {
                WorkStep::Command(call) => {
                    let reply =
                        keyspace.run_atomically(|keyspace| check_reply_size(call.run(keyspace)));
                    match keyspace
                        .wait
                        .take()
                        .filter(|_| call.command().waits_for.is_some())
                    {
                        None => reply.encode(work.protocol, &mut replies),
                        // The earlier replies go out first, and then the client's node sends this step again.
                        Some(_) if steps > 0 => break,
                        Some(wait) => {
                            let left = |ms| Duration::from_millis(ms).saturating_sub(waited);
                            let resumed = wait.resumed_as.and_then(|words| {
                                KeyspaceCall::for_command(call.command(), words).ok()
                            });
                            if let Some(resumed) = &resumed {
                                results.push((origin, WorkResult::Rewritten(resumed.clone())));
                            }
                            let blocked = BlockedCommand {
                                origin,
                                call: resumed.unwrap_or_else(|| call.clone()),
                                db,
                                protocol: work.protocol,
                                keys: wait.keys,
                                group: wait.group,
                                until: wait.timeout_ms.map(|ms| view.now.after(left(ms))),
                                // `BLMOVE` replies with a null string in a transaction, but with a null array here.
                                timeout_reply: if reply == Resp::Nil {
                                    Resp::NilArray
                                } else {
                                    reply
                                },
                            };
                            self.notify_key_changes(view);
                            self.blocked.insert(self.step, blocked);
                            self.data.tracks_keys = true;
                            return results.push((origin, WorkResult::Blocked));
                        }
                    }
                }
                WorkStep::Watch(keys) => {
                    let watch = |keyspace: &mut Keyspace<'_>| {
                        for key in keys {
                            self.watches
                                .watch(db, key, self.step, keyspace.get(key)?.is_some());
                        }
                        Ok(Resp::OK)
                    };
                    keyspace
                        .run_atomically(watch)
                        .encode(work.protocol, &mut replies);
                }
                WorkStep::Transaction(queued, watched) => {
                    match are_watched_keys_unchanged(
                        &mut keyspace,
                        &mut self.watches,
                        self.term,
                        watched,
                    ) {
                        true => run_transaction(&mut keyspace, queued, &mut replies),
                        false => Resp::NilArray.encode(work.protocol, &mut replies),
                    }
                }
            }
            if keyspace.has_missed() || keyspace.damage.is_some() && view.has_healthy_peer {
                // The step was undone. It runs again once its data is loaded, or on the next leader.
                view.context
                    .turn_operations
                    .update(|used| used + keyspace.operations());
                replies.truncate(reply_start);
                match step {
                    WorkStep::Command(call) => keyspace.load_too(call.keys()),
                    WorkStep::Watch(keys) => keyspace.load_too(keys),
                    // A transaction continues after a miss, so each of its commands has reported its own.
                    WorkStep::Transaction(..) => {}
                }
                let missed = keyspace.into_missed_attempt();
                self.notify_key_changes(view);
                if steps > 0 {
                    break;
                }
                let Some(missed) = missed else {
                    return results.push((origin, WorkResult::Retry));
                };
                loads.start(view.context.loader, view.region, missed);
                let work = work.clone();
                return self.parked.insert(
                    origin,
                    ParkedWork {
                        work,
                        waited,
                        loads,
                    },
                );
            }
            (db, steps) = (keyspace.db, steps + 1);
            operations += keyspace.operations();
            read_uncommitted |= keyspace.read_uncommitted;
            self.notify_key_changes(view);
            // As in Redis, a blocked client gets a pushed element before any later command can take it.
            if matches!(step, WorkStep::Watch(_))
                || self.can_serve_blocked()
                || !self.can_accept_writes()
                    && (writes || self.data.overlay.open_batch_bytes() > before)
                || replies.len() >= WORK_REPLY_BYTES_MAX
                || operations >= WORK_OPERATIONS_MAX
            {
                break;
            }
        }
        view.context
            .turn_operations
            .update(|used| used + operations);
        let changed = self.data.overlay.open_batch_bytes() > before;
        if !writes {
            self.bytes_written_by_reads +=
                self.data.overlay.open_batch_bytes().saturating_sub(before);
        }
        let done = WorkDone {
            steps,
            db,
            replies,
            mark: self.shard_position(view),
        };
        if saves_reply {
            self.replies.save(origin, &done, changed);
        }
        self.hold_reply(origin, done, changed && writes, changed || read_uncommitted);
        self.serve_blocked(view);
    }

    /// Runs the parked work whose keys have been loaded.
    pub(super) fn resume_parked(&mut self, view: LeaderView<'_>, results: &mut WorkResults) {
        while view.context.turn_operations.get() < WORK_OPERATIONS_MAX
            && let Some((origin, parked)) = self.parked.take_ready_work()
        {
            let ParkedWork {
                work,
                waited,
                loads,
            } = parked;
            match self.can_accept(&work) {
                true => self.run_work(view, origin, &work, waited, loads, results),
                false => results.push((origin, WorkResult::Retry)),
            }
        }
    }

    fn shard_position(&self, view: LeaderView<'_>) -> ShardMark {
        ShardMark {
            term: self.term,
            step: self.step,
            index: view.applied,
        }
    }

    fn hold_reply(
        &mut self,
        origin: WorkOrigin,
        done: WorkDone,
        has_effect: bool,
        is_uncommitted: bool,
    ) {
        let is_uncommitted = is_uncommitted || self.layout_batch > self.applied_batches;
        let has_open_batch = self.data.overlay.open_batch_bytes() > 0;
        let batch = match is_uncommitted {
            true => self.proposed_batch_count() + u64::from(has_open_batch),
            false => 0,
        };
        // A reply that waits for the open batch needs no ReadIndex round. That batch is proposed after the command ran,
        // so its commit proves that this replica was still the leader.
        let needs_round = !(is_uncommitted && has_open_batch);
        let round = if needs_round {
            self.started_round + 1
        } else {
            0
        };
        self.wants_round |= needs_round;
        self.held_bytes += done.replies.len();
        self.held[usize::from(is_uncommitted)].push_back(HeldReply {
            origin,
            done,
            has_effect,
            batch,
            round,
        });
    }

    /// Tells the watches and the blocked commands about the keys that the last step has changed.
    fn notify_key_changes(&mut self, view: LeaderView<'_>) {
        for db in core::mem::take(&mut self.data.replaced) {
            self.layout_batch = self.proposed_batch_count() + 1;
            self.ready_keys.extend(self.blocked.keys_in_database(db));
            let mut keyspace = Keyspace::new(&mut self.data, view.region, view.context);
            keyspace.db = db;
            for (key, state) in self.watches.watches_in_database(db) {
                if state.existed || keyspace.get(key) != Ok(None) {
                    state.changed_in = self.step;
                }
            }
        }
        for key in self.data.touched.drain(..) {
            if let Some(state) = self.watches.get_mut(&key) {
                state.changed_in = self.step;
            }
            if self.blocked.has_waiters(&key) && self.ready_keys.back() != Some(&key) {
                self.ready_keys.push_back(key);
            }
        }
        self.data.tracks_keys = !self.watches.is_empty() || self.blocked.len() > 0;
    }

    /// Retries the blocked commands whose keys have been written.
    fn serve_blocked(&mut self, view: LeaderView<'_>) {
        while self.can_serve_blocked()
            && let Some(key) = self.ready_keys.pop_front()
        {
            let (mut from, mut drained) = (0, BTreeSet::new());
            while let Some(arrived) = self.blocked.next_waiter_step(&key, from, &drained) {
                if !self.can_accept_writes() {
                    return self.ready_keys.push_front(key);
                }
                from = arrived + 1;
                self.step += 1;
                let command = self.blocked.get(arrived);
                let mut keyspace = Keyspace::new(&mut self.data, view.region, view.context)
                    .parkable(&self.blocked_loads);
                (keyspace.db, keyspace.protocol) = (command.db, command.protocol);
                let entry = command.call.command();
                let (mut has_run, mut can_serve_others) = (false, false);
                let reply = keyspace.run_atomically(|keyspace| {
                    let kind = keyspace.get(&key.1)?.map(|record| record.kind);
                    // A client that waits for a list keeps waiting if the key becomes a sorted set, and the other way around.
                    has_run = kind.is_some() && kind == entry.waits_for
                        || entry.needs_key_while_blocked();
                    // If a stream is gone, a later waiter may belong to one of its consumer groups.
                    can_serve_others =
                        has_run || kind.is_some() || entry.waits_for == Some(ValueType::Stream);
                    match has_run {
                        true => check_reply_size(command.call.run(keyspace)),
                        false => Ok(Resp::Nil),
                    }
                });
                let waits_for_successor = keyspace.damage.is_some() && view.has_healthy_peer;
                let is_served = has_run && keyspace.wait.is_none() && !waits_for_successor;
                drained.extend(keyspace.wait.take().and_then(|wait| wait.group));
                if let Some(missed) = keyspace.into_missed_attempt() {
                    self.blocked_loads
                        .start(view.context.loader, view.region, missed);
                    return self.ready_keys.push_front(key);
                }
                self.notify_key_changes(view);
                if is_served {
                    self.blocked_loads = CommandLoads::default();
                    let command = self.blocked.remove(arrived);
                    self.answer_blocked(view, &command, &reply, command.call.command().writes);
                } else if !can_serve_others {
                    break;
                }
            }
            self.blocked_loads = CommandLoads::default();
        }
    }

    fn answer_blocked(
        &mut self,
        view: LeaderView<'_>,
        command: &BlockedCommand,
        reply: &Resp,
        has_effect: bool,
    ) {
        let mut replies = Vec::new();
        reply.encode(command.protocol, &mut replies);
        let done = WorkDone {
            steps: 1,
            db: command.db,
            replies,
            mark: self.shard_position(view),
        };
        if command.call.command().writes && command.origin.is_retryable() {
            self.replies.save(
                command.origin,
                &done,
                has_effect && self.data.overlay.open_batch_bytes() > 0,
            );
        }
        self.hold_reply(command.origin, done, has_effect, true);
    }

    pub(super) fn cancel_blocked(&mut self, origin: WorkOrigin) {
        self.parked.discard_if(|parked| parked == origin);
        if let Some(step) = self.blocked.find_step_by_origin(origin) {
            self.blocked.remove(step);
        }
    }

    /// Removes the blocked commands that came from `node`, and tells the node to retry them. If the node has crashed,
    /// its clients are gone, so their commands must not pop any elements.
    pub(super) fn requeue_blocked(&mut self, node: NodeId, results: &mut WorkResults) {
        self.parked
            .requeue_if(|origin| origin.node == node, results);
        let returned = self
            .blocked
            .remove_if(|command| command.origin.node == node);
        results.extend(
            returned
                .iter()
                .map(|command| (command.origin, WorkResult::Retry)),
        );
    }

    /// Ends the blocked commands that have timed out. Also ends those whose client's node is unreachable, because an
    /// element that they popped would never reach the client.
    pub(super) fn tick(
        &mut self,
        view: LeaderView<'_>,
        is_reachable: &dyn Fn(NodeId) -> bool,
        reminds: bool,
        results: &mut WorkResults,
    ) {
        self.sweep_due = true;
        self.parked
            .requeue_if(|origin| !is_reachable(origin.node), results);
        for command in self
            .blocked
            .remove_if(|command| !is_reachable(command.origin.node))
        {
            results.push((command.origin, WorkResult::Retry));
        }
        if self.successor.is_none() {
            for command in self
                .blocked
                .remove_if(|command| command.until.is_some_and(|until| until <= view.now))
            {
                self.answer_blocked(view, &command, &command.timeout_reply, false);
            }
        }
        if reminds {
            results.extend(
                self.blocked
                    .iter()
                    .map(|(_, command)| (command.origin, WorkResult::Blocked)),
            );
        }
    }

    /// Deletes expired keys, and serves the blocked commands that had to wait for room in a batch.
    pub(super) fn run_background_work(&mut self, view: LeaderView<'_>) {
        if self.can_sweep() && self.can_accept_writes() {
            let steps = (self.step - self.swept_at_step).min(SWEEP_KEYS_MAX as u64) as usize;
            let halvings = self.sweep_loads.count.saturating_sub(SWEEP_FULL_LOADS);
            let keys = (SWEEP_KEYS + steps).unbounded_shr(halvings as u32);
            self.step += 1;
            let mut keyspace = Keyspace::new(&mut self.data, view.region, view.context)
                .parkable(&self.sweep_loads);
            self.sweep_due = false;
            // If the store can't be read, the clients get that error too, and the next tick tries again.
            keyspace.run_atomically(|keyspace| {
                self.sweep_due = keyspace.delete_expired(keys.max(1), BATCH_BYTES_MAX)?;
                Ok(Resp::OK)
            });
            if let Some(missed) = keyspace.into_missed_attempt() {
                self.sweep_due = true;
                self.sweep_loads
                    .start(view.context.loader, view.region, missed);
            } else {
                (self.swept_at_step, self.sweep_loads) = (self.step, CommandLoads::default());
            }
            self.notify_key_changes(view);
        }
        self.serve_blocked(view);
    }

    /// Proposes the open batch and starts a ReadIndex round, if they are needed. Raft may reject either one when it is
    /// busy, and then a later call tries again.
    pub(super) fn propose_batch_and_read_index(
        &mut self,
        now: Mono,
        raft: &mut Raft,
        size_percent: usize,
    ) {
        if self.data.overlay.open_batch_bytes() > 0
            && self.proposed.len() < BATCHES_IN_FLIGHT_MAX
            && !self.has_partly_proposed_batch()
        {
            self.replies.add_record_to_batch(&mut self.data);
            self.data
                .encode_open_batch(size_percent, &mut self.unproposed);
            self.data.overlay.seal_batch();
            self.bytes_written_by_reads = 0;
        }
        // The parts of a large batch go out a few at a time, so that no single write or fsync is large.
        while let Some(entry) = self.unproposed.front()
            && raft.log().last().index - raft.status().commit <= BATCHES_IN_FLIGHT_MAX as u64
            && let Ok(position) = raft.propose(now, entry.clone())
        {
            self.unproposed.pop_front();
            if self.unproposed.is_empty() {
                self.proposed.push_back(position.index);
            }
        }
        if self.wants_round && raft.read(now, self.started_round + 1).is_ok() {
            self.started_round += 1;
            self.wants_round = false;
        }
    }

    /// Asks for a round of heartbeats, which tells the followers the commit index without waiting for the next tick.
    pub(super) fn request_commit_heartbeat(&mut self) {
        self.wants_round = true;
    }

    /// Sends the replies that no longer wait for anything. The store has the changes up to the log index `written`.
    pub(super) fn send_ready_replies(
        &mut self,
        applied: u64,
        written: u64,
        results: &mut WorkResults,
    ) {
        self.data.drop_written_batches(written);
        while let Some(index) = self.proposed.pop_front_if(|index| *index <= applied) {
            self.data.overlay.mark_applied(index);
            self.data.drop_written_batches(written);
            self.applied_batches += 1;
        }
        let (batch, round) = (self.applied_batches, self.confirmed_round);
        for queue in &mut self.held {
            while let Some(held) =
                queue.pop_front_if(|held| held.batch <= batch && held.round <= round)
            {
                self.held_bytes -= held.done.replies.len();
                results.push((held.origin, WorkResult::Done(held.done)));
            }
        }
    }

    /// Gives up all unfinished work, because this replica is no longer the leader.
    pub(super) fn step_down(mut self, results: &mut WorkResults) {
        self.parked.requeue_if(|_| true, results);
        let proposed = self.proposed_batch_count();
        results.extend(
            self.blocked
                .iter()
                .map(|(_, command)| (command.origin, WorkResult::Retry)),
        );
        for held in self.held.into_iter().flatten() {
            let result = match held.has_effect && held.batch <= proposed {
                true => WorkResult::Unknown,
                false => WorkResult::Retry,
            };
            results.push((held.origin, result));
        }
    }
}

fn check_reply_size(reply: Resp) -> Fallible<Resp> {
    match reply.bytes() <= REPLY_BYTES_MAX {
        true => Ok(reply),
        false => Err(Resp::too_long()),
    }
}

/// Returns whether none of the keys has changed or expired since the client started watching it.
fn are_watched_keys_unchanged(
    keyspace: &mut Keyspace<'_>,
    watches: &mut WatchTable,
    term: u64,
    watched: &[WatchedKey],
) -> bool {
    let selected = keyspace.db;
    // An abort can reveal a change that isn't committed yet.
    keyspace.read_uncommitted |= !watched.is_empty();
    let outcome = keyspace.run_atomically(|keyspace| {
        for WatchedKey { db, key, since } in watched {
            keyspace.db = *db;
            match watches.get_mut(&(*db, key.clone())) {
                Some(state)
                    if since.term == term
                        && state.changed_in <= since.step
                        && keyspace.get(key)?.is_some() == state.existed => {}
                _ => return Ok(Resp::NilArray),
            }
        }
        Ok(Resp::OK)
    });
    keyspace.db = selected;
    keyspace.load_too(watched.iter().map(|watched| &watched.key));
    outcome == Resp::OK
}

fn run_transaction(keyspace: &mut Keyspace<'_>, queued: &[QueuedCommand], replies: &mut Vec<u8>) {
    let (start, protocol): (usize, Protocol) = (replies.len(), keyspace.protocol);
    replies.extend_from_slice(format!("*{}\r\n", queued.len()).as_bytes());
    let outcome = keyspace.run_atomically(|keyspace| {
        for command in queued {
            keyspace.charge(1);
            keyspace.check_time()?;
            match command {
                QueuedCommand::Call(call) => call.run(keyspace).encode(protocol, replies),
                QueuedCommand::Answered(reply) => replies.extend_from_slice(reply),
            }
            if replies.len() - start > REPLY_BYTES_MAX {
                return Err(Resp::too_long());
            }
        }
        Ok(Resp::OK)
    });
    if outcome != Resp::OK {
        replies.truncate(start);
        outcome.encode(protocol, replies);
    }
}
