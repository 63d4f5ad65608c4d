//! The connections of a node's clients, as buffers of bytes.
//!
//! A session parses all the requests that have arrived, and sends consecutive commands to the leader as one piece of
//! work. It submits nothing more until that work is answered, so a client's commands always run in order.

mod client;
mod config;
mod dispatch;
mod external;
mod memory;
mod progress;
mod pubsub;
mod routing;
mod subscribing;
mod table;

use core::net::SocketAddr;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::NodeId;

pub use self::client::ClientSession;
use self::dispatch::SessionContext;
pub use self::external::ExternalCommands;
use self::memory::MemoryBudget;
pub use self::memory::describe_eviction;
pub use self::progress::SessionProgress;
use self::pubsub::{LocalSubscribers, queue_published_message};
pub use self::routing::advertised_leader;
pub use self::table::{SESSION_COMMANDS, SessionCommand, unknown_subcommand};
use crate::commands::{KeyspaceCall, KeyspaceCommand};
use crate::host::ShardHost;
use crate::limits::REPLY_BYTES_MAX;
use crate::resp::Resp;

/// The Redis version whose commands and replies the server follows. Client libraries choose features by it.
pub const REDIS_VERSION: &str = "7.0.15";

/// The commands that need facts about the process or the machine. The driver implements them.
pub trait NodeCommands {
    /// Runs `INFO`, `CONFIG`, `CLUSTER`, `ROLE`, `LASTSAVE`, `KVORUM` or `BACKUP`. Before `BACKUP`, the session waits
    /// until this node has applied every write that was acknowledged before the command arrived.
    fn run(
        &mut self,
        host: &mut ShardHost,
        stats: &SessionStats,
        client: u64,
        words: &[Bytes],
    ) -> Resp;

    /// Reports that a client is gone.
    fn disconnected(&mut self, client: u64);

    /// Returns the address on which a node serves clients.
    fn address(&self, node: NodeId) -> SocketAddr;
}

/// Counts of a node's clients and their requests, since the node started.
#[derive(Clone, Copy, Debug, Default)]
pub struct SessionStats {
    /// The number of clients that are connected now.
    pub clients: usize,
    /// The number of connections.
    pub connections: u64,
    /// The number of commands.
    pub commands: u64,
    /// The number of commands or pipelines that ended with `CLUSTERDOWN` or `AMBIGUOUS`.
    pub failed: u64,
    /// The bytes that clients have sent. The driver counts them.
    pub input_bytes: u64,
    /// The bytes that clients have received. The driver counts them.
    pub output_bytes: u64,
}

/// A request, after its command was looked up.
#[derive(Debug)]
enum SessionRequest {
    Call(KeyspaceCall),
    Local(&'static SessionCommand, Vec<Bytes>),
    /// A request that gets this error.
    Rejected(Resp),
    /// Input that isn't RESP. Nothing after it can be parsed.
    Malformed(String),
}

impl SessionRequest {
    fn new(words: Vec<Bytes>) -> Self {
        let request = match KeyspaceCommand::named(&words[0]) {
            Some(command) => KeyspaceCall::for_command(command, words).map(Self::Call),
            None => match SessionCommand::find(&words[0]) {
                // `EXEC` checks its own arguments, because it ends the transaction even if they are wrong.
                Some(command) if command.name == "exec" => Ok(Self::Local(command, words)),
                Some(command) => command
                    .check_arity(&words)
                    .map(|()| Self::Local(command, words)),
                None => KeyspaceCall::new(words).map(Self::Call),
            },
        };
        request.unwrap_or_else(Self::Rejected)
    }
}

#[derive(Default)]
struct SharedSessionState {
    stats: SessionStats,
    password: Option<Bytes>,
    subscribers: LocalSubscribers,
    /// The clients whose `BACKUP` command or subscription waits for this node to apply more of the log.
    catching_up: Vec<u64>,
    has_submitted: bool,
}

/// All the sessions of one node.
#[derive(Default)]
pub struct ClientSessions {
    /// The sessions by client id. An entry is `None` while its session has been taken out to run.
    sessions: BTreeMap<u64, Option<Box<ClientSession>>>,
    shared: SharedSessionState,
    budget: MemoryBudget,
}

impl core::fmt::Debug for ClientSessions {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        // The password is left out.
        f.debug_struct("ClientSessions")
            .field("stats", &self.shared.stats)
            .finish_non_exhaustive()
    }
}

impl ClientSessions {
    /// Creates a node's sessions. With a password, clients must authenticate before anything else.
    #[must_use]
    pub fn new(password: Option<Bytes>) -> Self {
        Self {
            sessions: BTreeMap::new(),
            budget: MemoryBudget::default(),
            shared: SharedSessionState {
                password,
                ..SharedSessionState::default()
            },
        }
    }

    /// Returns the counts of clients and requests.
    pub fn stats(&mut self) -> &mut SessionStats {
        &mut self.shared.stats
    }

    /// Starts a session. The driver never uses an id twice.
    pub fn connect(&mut self, id: u64, address: String) {
        let mut client = Box::<ClientSession>::default();
        (client.id, client.address, client.is_authenticated) =
            (id, address, self.shared.password.is_none());
        self.sessions.insert(id, Some(client));
        self.shared.stats.connections += 1;
        self.shared.stats.clients = self.sessions.len();
    }

    /// Ends a session, with its subscriptions and any command that it has blocked on.
    pub fn disconnect(&mut self, id: u64, host: &mut ShardHost, node: &mut dyn NodeCommands) {
        if let Some(mut client) = self.remove_session(id) {
            if !matches!(client.awaited, client::SessionWait::Nothing) {
                host.cancel(id);
            }
            self.shared.subscribers.unsubscribe_all(host, &mut client);
            node.disconnected(id);
        }
    }

    /// Returns a session.
    pub fn get(&mut self, id: u64) -> Option<&mut ClientSession> {
        self.sessions.get_mut(&id)?.as_deref_mut()
    }

    /// Handles as much of a client's input as possible. The driver calls this after it has added input, and after it has
    /// sent replies that had to wait.
    pub fn advance(&mut self, id: u64, host: &mut ShardHost, node: &mut dyn NodeCommands) {
        self.process_session(id, host, node, |_| {});
    }

    /// Returns whether any session has submitted work since the last call, so that the host must be polled again.
    pub fn take_submitted(&mut self) -> bool {
        core::mem::take(&mut self.shared.has_submitted)
    }

    /// Passes the host's answers and published messages to the sessions. Their ids are added to `changed`.
    pub fn deliver(
        &mut self,
        host: &mut ShardHost,
        node: &mut dyn NodeCommands,
        changed: &mut Vec<u64>,
    ) {
        for answer in core::mem::take(&mut host.output.answers) {
            changed.push(answer.client);
            self.process_session(answer.client, host, node, |turn| turn.on_answer(answer));
        }
        if core::mem::take(&mut host.output.skipped_messages) {
            // Only a broken connection tells a subscriber that it may have missed messages.
            let clients = self.sessions.values_mut().flatten();
            for client in clients.filter(|client| !client.subscriptions.is_empty()) {
                client.is_closing = true;
                changed.push(client.id);
            }
        }
        for [channel, message] in core::mem::take(&mut host.output.published) {
            let subscribers = self.shared.subscribers.receivers_for_channel(&channel);
            for (id, pattern) in
                Vec::from_iter(subscribers.map(|(id, pattern)| (id, pattern.cloned())))
            {
                let Some(Some(client)) = self
                    .sessions
                    .get_mut(&id)
                    .filter(|it| it.as_ref().is_some_and(|it| !it.is_closing))
                else {
                    continue;
                };
                // As in Redis, a subscriber that falls far behind is disconnected, so it knows that it has missed messages.
                client.is_closing = client.unsent().len() > REPLY_BYTES_MAX;
                queue_published_message(client, pattern.as_ref(), &channel, &message);
                changed.push(id);
                self.budget.update_usage(client);
                self.enforce_memory_limit(host);
            }
        }
        for id in core::mem::take(&mut self.shared.catching_up) {
            changed.push(id);
            self.process_session(id, host, node, |turn| turn.resume_if_caught_up());
        }
        changed.append(&mut self.budget.evicted);
    }

    /// Takes a session out to run it, unless it has been evicted.
    fn take_session(&mut self, id: u64) -> Option<Box<ClientSession>> {
        let mut client = self
            .sessions
            .get_mut(&id)?
            .take_if(|client| client.eviction.is_none())?;
        client.memory.input_peak = client.memory.input_peak.max(client.input.len());
        Some(client)
    }

    fn put_back_session(&mut self, mut client: Box<ClientSession>) {
        client.shrink_input_buffer();
        self.budget.update_usage_after_run(&mut client);
        self.sessions.insert(client.id, Some(client));
    }

    fn remove_session(&mut self, id: u64) -> Option<Box<ClientSession>> {
        let client = self.sessions.remove(&id)??;
        self.shared.stats.clients = self.sessions.len();
        self.budget.used_bytes -= client.memory.counted;
        Some(client)
    }

    fn process_session(
        &mut self,
        id: u64,
        host: &mut ShardHost,
        node: &mut dyn NodeCommands,
        first: impl FnOnce(&mut SessionContext<'_>),
    ) {
        if let Some(mut client) = self.take_session(id) {
            let mut turn = SessionContext {
                client: &mut client,
                others: &self.sessions,
                shared: &mut self.shared,
                host,
                node,
            };
            first(&mut turn);
            turn.process_requests();
            self.put_back_session(client);
            self.enforce_memory_limit(host);
        }
    }
}
