//! Sessions whose commands run outside this crate, as those of the server's leaderless tables do.
//!
//! The session still parses the requests, checks the password, answers the commands about the connection, and counts
//! toward the memory limit.

use bytes::Bytes;

use super::client::{ClientSession, SessionWait};
use super::memory::arguments_memory_bytes;
use super::{ClientSessions, SessionCommand, SessionStats};
use crate::limits::REPLY_BYTES_MAX;
use crate::resp::Resp;

/// Runs the commands of one client, in place of a [`ShardHost`](crate::host::ShardHost).
pub trait ExternalCommands {
    /// Starts a command. Returns its arguments instead if it must wait for the replies to earlier commands.
    fn start(&mut self, words: Vec<Bytes>, stats: &SessionStats) -> Option<Vec<Bytes>>;

    /// Returns the reply to the oldest command if it is ready, and whether that command is a write.
    fn take_reply(&mut self) -> Option<(Resp, bool)>;

    /// Returns the number of started commands whose replies haven't been taken.
    fn running(&self) -> usize;

    /// Returns the memory that the running commands and the open transaction use, in bytes.
    fn held_bytes(&self) -> usize;

    /// Returns whether any command so far has used the data.
    fn uses_data(&self) -> bool;

    /// Returns whether the client is between `MULTI` and `EXEC`.
    fn is_in_transaction(&self) -> bool;

    /// Discards the open transaction and the watched keys.
    fn reset(&mut self);

    /// Returns the node's role for the reply to `HELLO`.
    fn role(&self) -> &'static str;
}

#[derive(Debug, Default)]
pub(super) struct ExternalSession {
    /// A request, or a protocol error, that must wait for the replies to earlier commands.
    pub(super) held: Option<Result<Vec<Bytes>, String>>,
    /// The memory for `held` and [`ExternalCommands::held_bytes`], in bytes.
    pub(super) bytes: usize,
}

/// Returns the name of the command if the session answers it itself.
fn connection_command_name(words: &[Bytes], is_in_transaction: bool) -> Option<&'static str> {
    let names: &[&str] = match is_in_transaction {
        true => &["quit", "reset"],
        false => &["quit", "reset", "hello", "auth", "client"],
    };
    let name = names
        .iter()
        .find(|name| words[0].eq_ignore_ascii_case(name.as_bytes()))?;
    let command = SessionCommand::find(name.as_bytes())?;
    command.check_arity(words).ok().map(|()| command.name)
}

impl ClientSessions {
    /// Like [`advance`](Self::advance), but `commands` runs the commands. The driver also calls this when a reply is
    /// ready. The ids of evicted clients are added to `changed`.
    pub fn process_external_requests(
        &mut self,
        id: u64,
        commands: &mut dyn ExternalCommands,
        changed: &mut Vec<u64>,
    ) {
        let Some(mut client) = self.take_session(id) else {
            return;
        };
        loop {
            while let Some((reply, is_write)) = commands.take_reply() {
                client.counts.writes += u64::from(is_write && !matches!(reply, Resp::Error(_)));
                match reply.bytes() > REPLY_BYTES_MAX {
                    true => client.queue_reply(&Resp::too_long()),
                    false => client.queue_reply(&reply),
                }
            }
            if client.is_closing || client.is_output_full() {
                break;
            }
            let held = client.external.held.take();
            let Some(request) = held.or_else(|| client.parse_next_request(&mut self.shared.stats))
            else {
                break;
            };
            client.external.held = self.start_external_request(&mut client, request, commands);
            if client.external.held.is_some() {
                break;
            }
        }
        let held = client.external.held.iter().flatten().flatten();
        client.external.bytes = arguments_memory_bytes(held) + commands.held_bytes();
        (client.counts.submitted, client.counts.uses_data) =
            (commands.running(), commands.uses_data());
        client.awaited = match commands.running() {
            0 => SessionWait::Nothing,
            _ => SessionWait::Replies,
        };
        self.put_back_session(client);
        self.evict_clients(None);
        changed.append(&mut self.budget.evicted);
    }

    /// Ends a session that [`process_external_requests`](Self::process_external_requests) has served.
    pub fn disconnect_external(&mut self, id: u64) {
        self.remove_session(id);
    }

    /// Starts or answers a request. Returns it if it must wait.
    fn start_external_request(
        &self,
        client: &mut ClientSession,
        request: Result<Vec<Bytes>, String>,
        commands: &mut dyn ExternalCommands,
    ) -> Option<Result<Vec<Bytes>, String>> {
        let name = (request.as_ref().ok())
            .and_then(|words| connection_command_name(words, commands.is_in_transaction()));
        let words = match request {
            Ok(words) if name.is_none() && client.is_authenticated => {
                return commands.start(words, &self.shared.stats).map(Ok);
            }
            request if commands.running() > 0 => return Some(request),
            Ok(words) => words,
            Err(why) => {
                client.close_with(&why);
                return None;
            }
        };
        let password = self.shared.password.as_ref();
        let reply = match name {
            Some("hello") => client.hello(true, commands.role(), password, &words[1..]),
            Some("auth") => client.authenticate(password, &words[1..]),
            Some("quit") => {
                client.is_closing = true;
                Ok(Resp::OK)
            }
            Some("reset") => {
                client.reset(password);
                commands.reset();
                Ok(Resp::status("RESET"))
            }
            _ if !client.is_authenticated => Err(super::client::authentication_required_error()),
            _ => client.client_command(&words, &self.sessions),
        };
        client.queue_reply(&reply.unwrap_or_else(|error| error));
        None
    }
}
