//! One limit on the memory that all clients of a node hold together, like `maxmemory-clients` in Redis.

use bytes::{Bytes, BytesMut};
use kvorum_base::Error;

use super::client::{ClientSession, KEPT_BYTES, SessionWait};
use super::{ClientSessions, SessionRequest};
use crate::host::ShardHost;
use crate::limits::{CLIENT_MEMORY_BYTES_MAX, INPUT_AHEAD_BYTES_MAX};
use crate::resp::Resp;
use crate::shard::{QueuedCommand, WorkStep};

/// An estimate of the memory that an argument, a watched key or a subscription needs besides its text, in bytes.
const ITEM_OVERHEAD_BYTES: usize = 96;

/// The sizes of the parts of a session that would take too long to measure after every request, in bytes.
#[derive(Debug, Default)]
pub(super) struct SessionMemory {
    /// The largest size of the current input buffer. The buffer keeps that memory after its contents are parsed.
    pub(super) input_peak: usize,
    /// The work that was last submitted to the host.
    pub(super) submitted: usize,
    /// The watched keys, as of the last `WATCH`.
    pub(super) watched: usize,
    pub(super) subscriptions: usize,
    /// This session's part of [`MemoryBudget::used_bytes`].
    pub(super) counted: usize,
    /// Whether the client's socket has accepted data since the last count.
    pub(super) has_sent: bool,
    /// The value of [`MemoryBudget::runs`] when the session last ran or sent data.
    active_at: u64,
}

#[derive(Debug)]
pub(super) struct MemoryBudget {
    limit_bytes: usize,
    /// An upper bound, because it may still include replies that the driver has sent.
    pub(super) used_bytes: usize,
    /// The clients that were evicted since the last [`ClientSessions::deliver`].
    pub(super) evicted: Vec<u64>,
    /// The number of times that any session has run.
    runs: u64,
}

impl Default for MemoryBudget {
    fn default() -> Self {
        Self {
            limit_bytes: CLIENT_MEMORY_BYTES_MAX,
            used_bytes: 0,
            evicted: Vec::new(),
            runs: 0,
        }
    }
}

impl MemoryBudget {
    pub(super) fn update_usage_after_run(&mut self, client: &mut ClientSession) {
        self.update_usage(client);
        self.runs += 1;
        client.memory.active_at = self.runs;
    }

    pub(super) fn update_usage(&mut self, client: &mut ClientSession) {
        if core::mem::take(&mut client.memory.has_sent) {
            // The data was sent at some time before the latest run.
            client.memory.active_at = client.memory.active_at.max(self.runs.saturating_sub(1));
        }
        let bytes = client.memory_bytes();
        self.used_bytes =
            self.used_bytes - core::mem::replace(&mut client.memory.counted, bytes) + bytes;
    }
}

pub(super) fn arguments_memory_bytes<'a>(words: impl IntoIterator<Item = &'a Bytes>) -> usize {
    words
        .into_iter()
        .map(|word| word.len() + ITEM_OVERHEAD_BYTES)
        .sum()
}

pub(super) fn step_memory_bytes(step: &WorkStep) -> usize {
    match step {
        WorkStep::Command(call) => arguments_memory_bytes(call.words()),
        WorkStep::Watch(keys) => arguments_memory_bytes(keys),
        WorkStep::Transaction(queued, watched) => {
            let commands = queued.iter().map(|command| match command {
                QueuedCommand::Call(call) => arguments_memory_bytes(call.words()),
                QueuedCommand::Answered(reply) => arguments_memory_bytes([reply]),
            });
            commands.sum::<usize>()
                + arguments_memory_bytes(watched.iter().map(|watched| &watched.key))
        }
    }
}

/// Copies arguments that are kept for long, so that they don't hold on to a whole input buffer.
pub(super) fn copy_arguments(words: &[Bytes]) -> Vec<Bytes> {
    words
        .iter()
        .map(|word| Bytes::copy_from_slice(word))
        .collect()
}

/// Explains why a client that held `held_bytes` is disconnected.
#[must_use]
pub fn describe_eviction(limit_bytes: usize, held_bytes: usize) -> String {
    format!(
        "this node's clients hold more than {limit_bytes} bytes of memory, so it closed this connection, which held \
         {held_bytes} bytes; send smaller requests and transactions, and read replies sooner"
    )
}

impl ClientSession {
    /// Returns the reason if the node has ended this session to free memory.
    #[must_use]
    pub fn eviction_reason(&self) -> Option<&str> {
        self.eviction.as_deref()
    }

    fn memory_bytes(&self) -> usize {
        let memory = &self.memory;
        let request = match &self.held {
            Some(SessionRequest::Call(call)) => call.words(),
            Some(SessionRequest::Local(_, words)) => words,
            _ => &[],
        };
        let work = match &self.awaited {
            SessionWait::Nothing if self.steps.is_empty() => 0,
            SessionWait::Marks(words, _) | SessionWait::Applied(words, ..) => {
                arguments_memory_bytes(words)
            }
            SessionWait::Subscription(pending) => pending.memory_bytes(),
            _ => memory.submitted,
        };
        // The parser replaces a larger buffer as soon as it has taken the large argument from it.
        self.input
            .len()
            .max(memory.input_peak.min(INPUT_AHEAD_BYTES_MAX))
            + self.parser.buffered_argument_bytes()
            + arguments_memory_bytes(request.iter().chain(&self.name))
            + work
            + self.external.bytes
            + self
                .transaction
                .as_ref()
                .map_or(0, |open| open.memory_bytes)
            + if self.watched.is_empty() {
                0
            } else {
                memory.watched
            }
            + memory.subscriptions
            + self.output.len()
    }

    /// Frees a large input buffer once all of its requests are answered.
    pub(super) fn shrink_input_buffer(&mut self) {
        if self.memory.input_peak > KEPT_BYTES
            && self.can_process_requests()
            && self.input.is_empty()
            && !self.parser.is_within_request()
        {
            (self.input, self.memory.input_peak) = (BytesMut::new(), 0);
        }
    }
}

impl ClientSessions {
    /// Replaces the default limit of [`CLIENT_MEMORY_BYTES_MAX`].
    pub fn set_memory_limit(&mut self, bytes: usize) {
        self.budget.limit_bytes = bytes;
    }

    /// Returns the memory that the clients hold, in bytes.
    pub fn count_memory_bytes(&mut self) -> usize {
        self.sessions
            .values_mut()
            .flatten()
            .for_each(|client| self.budget.update_usage(client));
        self.budget.used_bytes
    }

    pub(super) fn enforce_memory_limit(&mut self, host: &mut ShardHost) {
        self.evict_clients(Some(host));
    }

    /// Of the clients that hold at least half as much as the largest, returns the one that has been idle the longest. This
    /// spares a client that is busy reading one large reply.
    fn next_to_evict(&self) -> Option<u64> {
        let clients = || {
            self.sessions
                .values()
                .flatten()
                .filter(|client| client.eviction.is_none())
        };
        let largest = clients().map(|client| client.memory.counted).max()?;
        let large = clients().filter(|client| 2 * client.memory.counted >= largest);
        large
            .min_by_key(|client| client.memory.active_at)
            .map(|client| client.id)
    }

    /// Evicts large clients until the rest fit. Their memory is freed at once, without waiting for the driver.
    pub(super) fn evict_clients(&mut self, mut host: Option<&mut ShardHost>) {
        let limit_bytes = self.budget.limit_bytes;
        while self.budget.used_bytes > limit_bytes && self.count_memory_bytes() > limit_bytes {
            let Some(Some(client)) = self
                .next_to_evict()
                .and_then(|id| self.sessions.get_mut(&id))
            else {
                return;
            };
            if let Some(host) = &mut host {
                host.cancel(client.id);
                self.shared.subscribers.unsubscribe_all(host, client);
            }
            let old = core::mem::take(&mut **client);
            let why = describe_eviction(limit_bytes, old.memory.counted);
            match old.awaited {
                // The client would read an error as a part of a discarded reply, or in place of one.
                _ if !old.unsent().is_empty() => {}
                SessionWait::Nothing => client.queue_reply(&Resp::err(&why)),
                _ => client.queue_reply(&Resp::from(Error::Ambiguous {
                    detail: format!("the unanswered commands may or may not take effect: {why}"),
                })),
            }
            (client.id, client.address, client.memory.counted) =
                (old.id, old.address, old.memory.counted);
            (client.is_closing, client.eviction) = (true, Some(why));
            self.budget.evicted.push(client.id);
        }
    }
}
