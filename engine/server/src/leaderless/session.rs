//! Runs one client's commands. Pipelined commands for different registers run concurrently, like commands for different
//! slots in Redis Cluster. Replies are always sent in request order.

use core::cell::RefCell;
use core::task::Waker;
use std::collections::VecDeque;
use std::rc::Rc;

use bytes::Bytes;
use kvorum_keyspace::session::{ExternalCommands, SessionStats};

use super::queue::{AtomicStep, PendingReply, enqueue_step};
use super::transaction::RedisTransaction;
use super::{SharedCommandState, about, across, keyspace, metrics, shard, table};
use crate::commands::words::{integer, wrong_arity_error};
use crate::commands::{CommandCall, CommandResult};
use crate::limits::{PIPELINE_COMMANDS_MAX, REQUEST_BYTES_MAX};
use crate::resp::Resp;

#[derive(Debug)]
struct RunningCommand {
    reply: PendingReply,
    bytes: usize,
    writes: bool,
    /// Whether later commands must wait for this one.
    runs_alone: bool,
}

#[derive(Debug)]
pub(super) struct ClientCommands {
    shared: Rc<SharedCommandState>,
    /// Called when the oldest running command has its reply.
    waker: Waker,
    running: VecDeque<RunningCommand>,
    running_bytes: usize,
    /// A command that runs alone takes the transaction, and puts it back when it ends.
    transaction: Rc<RefCell<RedisTransaction>>,
    uses_data: bool,
}

impl ClientCommands {
    pub(super) fn new(shared: Rc<SharedCommandState>, waker: Waker) -> Self {
        Self {
            shared,
            waker,
            running: VecDeque::new(),
            running_bytes: 0,
            transaction: Rc::default(),
            uses_data: false,
        }
    }

    fn start_exclusive_command(
        &self,
        call: CommandCall,
        bytes: usize,
        stats: SessionStats,
    ) -> RunningCommand {
        let (shared, place) = (Rc::clone(&self.shared), Rc::clone(&self.transaction));
        let mut transaction = place.take();
        RunningCommand {
            bytes: bytes + transaction.held_bytes,
            writes: match transaction.is_open() {
                true => call.command.name == "exec" && transaction.has_writes(),
                false => call.command.writes,
            },
            runs_alone: true,
            reply: PendingReply::spawn(&self.shared, async move {
                let reply = execute_call(&shared, &mut transaction, &stats, call).await;
                place.replace(transaction);
                reply.unwrap_or_else(|error| error)
            }),
        }
    }
}

impl ExternalCommands for ClientCommands {
    fn start(&mut self, words: Vec<Bytes>, stats: &SessionStats) -> Option<Vec<Bytes>> {
        if self.running.len() >= PIPELINE_COMMANDS_MAX
            || self.running_bytes >= REQUEST_BYTES_MAX
            || self.running.back().is_some_and(|last| last.runs_alone)
        {
            return Some(words);
        }
        let bytes = words
            .iter()
            .map(|word| size_of::<Bytes>() + word.len())
            .sum();
        let command = match CommandCall::new(words).and_then(table::check_key_lengths) {
            Ok(call) => {
                let is_on_keys = call.command.on_keys.is_some();
                self.uses_data |= is_on_keys
                    || call.command.writes
                    || matches!(
                        call.command.name,
                        "watch" | "scan" | "keys" | "dbsize" | "randomkey"
                    );
                match table::common_register(&self.shared.node, &call) {
                    Some(name) if is_on_keys && !self.is_in_transaction() => RunningCommand {
                        bytes,
                        writes: call.command.writes,
                        runs_alone: false,
                        reply: enqueue_step(&self.shared, name, AtomicStep::One(call)),
                    },
                    _ if self.running.is_empty() => {
                        self.start_exclusive_command(call, bytes, *stats)
                    }
                    _ => return Some(call.words),
                }
            }
            Err(error) => {
                self.transaction.borrow_mut().mark_failed();
                RunningCommand {
                    reply: PendingReply::spawn(&self.shared, async { error }),
                    bytes: 0,
                    writes: false,
                    runs_alone: true,
                }
            }
        };
        self.running_bytes += command.bytes;
        self.running.push_back(command);
        None
    }

    fn take_reply(&mut self) -> Option<(Resp, bool)> {
        let reply = self.running.front_mut()?.reply.try_take(&self.waker)?;
        let command = self.running.pop_front()?;
        self.running_bytes -= command.bytes;
        self.shared
            .errors
            .update(|count| count + u64::from(matches!(reply, Resp::Error(_))));
        Some((reply, command.writes))
    }

    fn running(&self) -> usize {
        self.running.len()
    }

    fn held_bytes(&self) -> usize {
        self.running_bytes + self.transaction.borrow().held_bytes
    }

    fn uses_data(&self) -> bool {
        self.uses_data
    }

    fn is_in_transaction(&self) -> bool {
        self.transaction.borrow().is_open()
    }

    fn reset(&mut self) {
        self.transaction.take();
    }

    fn role(&self) -> &'static str {
        match shard::reported_master(&self.shared.node) == self.shared.node.id {
            true => "master",
            false => "replica",
        }
    }
}

/// Runs a command that can't go directly into one register's queue. All earlier commands on its connection have finished.
async fn execute_call(
    shared: &Rc<SharedCommandState>,
    transaction: &mut RedisTransaction,
    stats: &SessionStats,
    call: CommandCall,
) -> CommandResult {
    let (node, words) = (&shared.node, &call.words[..]);
    let is_queueing = transaction.is_open();
    match call.command.name {
        "multi" => transaction.begin(),
        "watch" => transaction.watch(node, &call).await,
        "exec" if !is_queueing => Err(Resp::err("EXEC without MULTI")),
        "exec" => Ok(core::mem::take(transaction).execute(shared).await),
        "discard" if !is_queueing => Err(Resp::err("DISCARD without MULTI")),
        "discard" => Ok(discard(transaction)),
        _ if is_queueing => transaction
            .queue_command(node, call)
            .inspect_err(|_| transaction.mark_failed()),
        "unwatch" => Ok(discard(transaction)),
        "ping" if words.len() > 2 => Err(wrong_arity_error(&words[0])),
        "ping" | "echo" => Ok(words.get(1).map_or(Resp::status("PONG"), Resp::from)),
        "select" if integer(&words[1])? != 0 => Err(Resp::err("DB index is out of range")),
        "select" | "readonly" | "readwrite" => Ok(Resp::OK),
        "scan" => keyspace::scan(shared, words).await,
        "keys" => keyspace::keys(node, &words[1]).await,
        "dbsize" => Ok(keyspace::count_keys_and_pick_random(node).await?.0.into()),
        "randomkey" => Ok(keyspace::count_keys_and_pick_random(node).await?.1),
        "flushdb" | "flushall" => keyspace::delete_all_keys(shared, words).await,
        "wait" => about::wait_command(node, words),
        "time" => Ok(about::time_command(node)),
        "config" => about::config_command(node, words),
        "command" => about::command_command(words),
        "kvorum" => about::kvorum_command(node, words),
        "cluster" => shard::cluster_command(node, words),
        "info" => metrics::info_command(shared, stats, &words[1..]),
        _ => across::execute_across_registers(shared, &call).await,
    }
}

fn discard(transaction: &mut RedisTransaction) -> Resp {
    *transaction = RedisTransaction::default();
    Resp::OK
}
