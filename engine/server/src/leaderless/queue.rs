//! Queues the commands for each register and runs them in batches, in arrival order.
//!
//! ```text
//!  queued commands --> read --> run the commands in order --> compare-and-set on the version read --> replies
//!                       ^------------------- retry if another node wrote first -------'
//! ```
//!
//! A batch takes effect at the compare-and-set, or at the read if it changes nothing. Every command in the batch
//! arrived before that point and is answered after it, so the commands are linearizable. Batching also lets all clients
//! of a hot key share one consensus round.

use core::cell::RefCell;
use core::pin::Pin;
use core::task::{Context, Poll, Waker};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::rc::Rc;

use bytes::Bytes;
use kvorum::base::time::Mono;
use kvorum::blocking::Conflict;
use kvorum::{Error, Result};
use tokio::sync::{Semaphore, oneshot};

use super::watch::{Watch, WatchedVersion};
use super::{SharedCommandState, moves, table};
use crate::commands::CommandCall;
use crate::keys::{KeyGroup, hash_tag_with_braces, without_placeholder};
use crate::limits::{REGISTERS_AT_WORK_MAX, REPLY_BYTES_MAX};
use crate::resp::Resp;

/// A single command or a transaction, which is applied atomically.
#[derive(Debug)]
pub(super) enum AtomicStep {
    One(CommandCall),
    /// A transaction, with the state of its register when it was watched.
    All(Vec<CommandCall>, Option<Watch>),
}

impl AtomicStep {
    fn has_writes(&self) -> bool {
        match self {
            Self::One(call) => call.command.writes,
            Self::All(calls, _) => calls.iter().any(|call| call.command.writes),
        }
    }

    /// Runs the command or transaction on `keys`. `stamp` is the register's version for checking `WATCH`, or `None` if
    /// an earlier step in the batch may have changed the register.
    fn run(&self, keys: &mut KeyGroup, stamp: Option<WatchedVersion>, is_last: bool) -> Resp {
        match self {
            Self::One(call) if is_last => call.run(keys),
            Self::One(call) => run_and_track_change(call, keys),
            Self::All(_, Some(watch)) if !watch.is_unchanged(stamp, keys.now_ms) => Resp::NilArray,
            Self::All(calls, _) => {
                let mut bytes = 0;
                Resp::array(calls.iter().map(|call| {
                    let reply = run_and_track_change(call, keys);
                    bytes += reply.bytes();
                    if bytes > REPLY_BYTES_MAX {
                        Resp::too_long()
                    } else {
                        reply
                    }
                }))
            }
        }
    }
}

/// Runs a command that a later one in the batch could undo. The register must still be written, or `WATCH` would miss
/// the change.
fn run_and_track_change(call: &CommandCall, keys: &mut KeyGroup) -> Resp {
    if keys.was_set || !call.command.writes {
        return call.run(keys);
    }
    let before: Vec<_> = call
        .keys()
        .map(|key| (key, keys.entries.get(key).cloned()))
        .collect();
    let reply = call.run(keys);
    keys.was_set |= before
        .iter()
        .any(|(key, entry)| keys.entries.get(*key) != entry.as_ref());
    reply
}

#[derive(Debug)]
struct WaitingStep {
    step: AtomicStep,
    until: Mono,
    client: oneshot::Sender<Resp>,
}

/// The queues of pending commands, one per register. Their size is bounded by the client limit and by each client's
/// pipeline limit.
#[derive(Debug)]
pub(super) struct RegisterQueues {
    /// The pending commands by register name. A register has an entry for as long as a task is processing its queue.
    waiting: RefCell<BTreeMap<Bytes, Vec<WaitingStep>>>,
    room: Semaphore,
}

impl RegisterQueues {
    pub(super) fn new() -> Self {
        Self {
            waiting: RefCell::default(),
            room: Semaphore::new(REGISTERS_AT_WORK_MAX),
        }
    }

    /// Takes all pending commands for a register. If there are none, this removes the queue and returns `None`, which
    /// ends the register's task.
    fn take_batch(&self, name: &Bytes) -> Option<Vec<WaitingStep>> {
        match self.waiting.borrow_mut().entry(name.clone()) {
            Entry::Occupied(queue) if !queue.get().is_empty() => {
                return Some(core::mem::take(queue.into_mut()));
            }
            Entry::Occupied(queue) => drop(queue.remove()),
            Entry::Vacant(_) => {}
        }
        None
    }
}

/// A handle to the future reply of a queued command.
#[derive(Debug)]
pub(super) struct PendingReply(oneshot::Receiver<Resp>);

impl PendingReply {
    /// Runs a command as a task of its own.
    pub(super) fn spawn(
        shared: &SharedCommandState,
        command: impl Future<Output = Resp> + 'static,
    ) -> Self {
        let (client, reply) = oneshot::channel();
        // The client may disconnect in the meantime.
        shared
            .tasks
            .spawn(async { drop(client.send(command.await)) });
        Self(reply)
    }

    /// Returns the reply if it is ready. Otherwise `waker` is called when it is.
    pub(super) fn try_take(&mut self, waker: &Waker) -> Option<Resp> {
        match Pin::new(&mut self.0).poll(&mut Context::from_waker(waker)) {
            Poll::Ready(reply) => Some(reply.unwrap_or_else(|_| Error::Closed.into())),
            Poll::Pending => None,
        }
    }

    pub(super) async fn wait(self) -> Resp {
        self.0.await.unwrap_or_else(|_| Error::Closed.into())
    }
}

/// Adds a command or transaction to its register's queue, and starts a task for the queue if there is none.
pub(super) fn enqueue_step(
    shared: &Rc<SharedCommandState>,
    name: Bytes,
    step: AtomicStep,
) -> PendingReply {
    let ((client, reply), until) = (oneshot::channel(), table::command_deadline(&shared.node));
    let step = WaitingStep {
        step,
        until,
        client,
    };
    match shared.queues.waiting.borrow_mut().entry(name) {
        Entry::Occupied(queue) => queue.into_mut().push(step),
        Entry::Vacant(place) => {
            shared
                .tasks
                .spawn(process_queue(Rc::clone(shared), place.key().clone()));
            place.insert(vec![step]);
        }
    }
    PendingReply(reply)
}

async fn process_queue(shared: Rc<SharedCommandState>, name: Bytes) {
    while let Some(batch) = shared.queues.take_batch(&name) {
        let _place = shared.queues.room.acquire().await;
        match execute_batch(&shared, &name, &batch).await {
            // Retry the commands one at a time, so that only those that exceed the register's size limit are rejected.
            Err(Error::TooLarge { .. }) if batch.len() > 1 => {
                for step in batch {
                    let alone = vec![step];
                    let result = execute_batch(&shared, &name, &alone).await;
                    reply_to_batch(alone, result);
                }
            }
            result => reply_to_batch(batch, result),
        }
    }
}

fn reply_to_batch(batch: Vec<WaitingStep>, result: Result<Vec<Resp>>) {
    let replies = result.unwrap_or_else(|error| vec![error.into(); batch.len()]);
    for (step, reply) in batch.into_iter().zip(replies) {
        // The client may have disconnected.
        drop(step.client.send(reply));
    }
}

async fn execute_batch(
    shared: &SharedCommandState,
    name: &Bytes,
    batch: &[WaitingStep],
) -> Result<Vec<Resp>> {
    let (node, until) = (&shared.node, batch[0].until);
    let is_blind = |waiting: &WaitingStep| matches!(&waiting.step, AtomicStep::One(call) if call.is_blind_write());
    let must_read = match node.plan.config.conflict {
        // Always read first, because a write without a causal context would create another sibling.
        Conflict::Siblings => true,
        Conflict::Cas if hash_tag_with_braces(name).is_some() => true,
        // A write that skips the read would overwrite a move's lock and force the move to start again.
        Conflict::Cas if shared.moves.is_any_running() => true,
        _ => !batch.iter().all(is_blind),
    };
    loop {
        let seen = match must_read {
            true => Some(moves::read_unlocked(node, name, until).await?),
            false => None,
        };
        let before = seen
            .as_ref()
            .map_or(&[][..], |seen| without_placeholder(&seen.values));
        let mut keys = KeyGroup::decode(name, before, node.now())?;
        let replies = apply_batch_to_keys(
            batch,
            &mut keys,
            seen.as_ref().map(WatchedVersion::from_answer).transpose()?,
        );
        // A read removes an expired key before it replies, or a node with a slower clock would still return the key.
        let must_expire = keys.holds_expired_key && node.plan.has_registers();
        if !must_expire && !batch.iter().any(|waiting| waiting.step.has_writes()) {
            return Ok(replies);
        }
        let after = keys.encode(name);
        if !keys.was_set && after.as_slice() == before {
            return Ok(replies);
        }
        let change = table::build_write(node, seen.as_ref(), after);
        match table::submit_request(node, name, change, keys.longest_ttl(), until).await {
            Err(Error::Conflict { .. }) if node.plan.has_registers() => {}
            written => return written.map(|_| replies),
        }
    }
}

fn apply_batch_to_keys(
    batch: &[WaitingStep],
    keys: &mut KeyGroup,
    mut stamp: Option<WatchedVersion>,
) -> Vec<Resp> {
    let run = |(index, waiting): (usize, &WaitingStep)| {
        let reply = waiting.step.run(keys, stamp, index + 1 == batch.len());
        if waiting.step.has_writes() && reply != Resp::NilArray {
            stamp = None;
        }
        reply
    };
    batch.iter().enumerate().map(run).collect()
}
