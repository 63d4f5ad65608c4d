//! The state of one client's connection, and the commands that only change that state.

use std::collections::{BTreeMap, BTreeSet};

use bytes::{Bytes, BytesMut};

use super::external::ExternalSession;
use super::memory::SessionMemory;
use super::progress::SessionCounts;
use super::routing::ShardFanOut;
use super::subscribing::PendingSubscription;
use super::table::unknown_subcommand;
use super::{REDIS_VERSION, SessionRequest, SessionStats};
use crate::data::Fallible;
use crate::host::SubscriptionKey;
use crate::limits::{INPUT_AHEAD_BYTES_MAX, REPLY_BYTES_MAX};
use crate::resp::words::{display_argument, integer, lowercase_argument, syntax_error};
use crate::resp::{Protocol, RequestParser, Resp};
use crate::shard::{WatchedKey, WorkStep};

/// The capacity that an empty buffer keeps, in bytes.
pub(super) const KEPT_BYTES: usize = 16 << 10;

/// What a session waits for. It takes no further commands in the meantime, which keeps them in order.
#[derive(Debug, Default)]
pub(super) enum SessionWait {
    #[default]
    Nothing,
    /// The replies to its pipelined commands.
    Replies,
    /// The leader's `ShardMark` for a `WATCH` of these keys, which records when the watch began.
    Watch(Vec<Bytes>),
    /// One shard's part of a reply.
    FanOut(Box<ShardFanOut>),
    /// The log index of the next shard. `BACKUP` collects one index from each shard's leader, and runs only after this
    /// node has applied them all.
    Marks(Vec<Bytes>, Vec<u64>),
    /// This node's replicas, which must reach these log indexes by a deadline.
    Applied(Vec<Bytes>, Vec<u64>, kvorum_base::time::Mono),
    /// The next step of a change to its subscriptions.
    Subscription(Box<PendingSubscription>),
}

/// The commands between `MULTI` and `EXEC`.
#[derive(Debug, Default)]
pub(super) struct OpenTransaction {
    pub(super) queued: Vec<SessionRequest>,
    pub(super) bytes: usize,
    /// The memory that `queued` uses, in bytes.
    pub(super) memory_bytes: usize,
    /// Whether a command was rejected, which makes `EXEC` fail.
    pub(super) has_error: bool,
}

/// One client's connection. The driver appends to [`input`](Self::input) and sends [`unsent`](Self::unsent).
#[derive(Debug, Default)]
pub struct ClientSession {
    /// The bytes that the client has sent and the session hasn't parsed yet.
    pub input: BytesMut,
    /// Whether the client has closed its side of the connection. The session still runs the commands that it has.
    pub input_ended: bool,
    /// The path that the client asked for, if it speaks HTTP. The driver takes it and calls [`send`](Self::send).
    pub http_path: Option<Bytes>,
    pub(super) output: Vec<u8>,
    sent: usize,
    pub(super) is_closing: bool,
    pub(super) eviction: Option<String>,
    pub(super) memory: SessionMemory,
    pub(super) counts: SessionCounts,
    pub(super) external: ExternalSession,

    pub(super) id: u64,
    pub(super) address: String,
    pub(super) name: Option<Bytes>,
    pub(super) is_authenticated: bool,
    pub(super) has_spoken: bool,
    pub(super) protocol: Protocol,
    pub(super) db: usize,
    pub(super) transaction: Option<OpenTransaction>,
    pub(super) watched: Vec<WatchedKey>,
    pub(super) subscriptions: BTreeSet<SubscriptionKey>,
    /// How many of the subscriptions are to shard channels.
    pub(super) shard_channels: usize,
    /// Whether the client has sent `READONLY`, as a cluster client does when it connects to a replica.
    pub(super) expects_replica: bool,

    pub(super) parser: RequestParser,
    /// A parsed request that must wait for the replies to `steps`.
    pub(super) held: Option<SessionRequest>,
    /// The commands to submit next, and their shard.
    pub(super) steps: Vec<WorkStep>,
    pub(super) shard: usize,
    pub(super) awaited: SessionWait,
    /// Whether the submitted work includes a command that can block.
    pub(super) may_block: bool,
}

pub(super) fn authentication_required_error() -> Resp {
    Resp::Error("NOAUTH Authentication required.".to_owned())
}

impl ClientSession {
    /// Returns the replies that the driver hasn't sent yet.
    #[must_use]
    pub fn unsent(&self) -> &[u8] {
        &self.output[self.sent..]
    }

    /// Records that the driver has sent the first `bytes` bytes of [`unsent`](Self::unsent).
    pub fn mark_sent(&mut self, bytes: usize) {
        self.sent += bytes;
        self.memory.has_sent = true;
        // The buffer is compacted only once more than half of it is sent, which amortizes the cost of copying.
        if self.sent > self.unsent().len() {
            self.output.drain(..core::mem::take(&mut self.sent));
            self.output.shrink_to(KEPT_BYTES.max(2 * self.output.len()));
        }
    }

    /// Queues bytes for the client.
    pub fn send(&mut self, bytes: &[u8]) {
        self.output.extend_from_slice(bytes);
    }

    /// Returns whether the driver should keep reading. Otherwise the client's commands wait in the socket's buffer.
    #[must_use]
    pub fn wants_input(&self) -> bool {
        !self.input_ended
            && !self.is_closing
            && (self.can_process_requests() || self.input.len() < INPUT_AHEAD_BYTES_MAX)
    }

    /// Returns whether the session waits for the client, in the middle of a request or with unread replies.
    #[must_use]
    pub fn waits_for_client(&self) -> bool {
        !self.unsent().is_empty()
            || self.can_process_requests()
                && (self.parser.is_within_request() || !self.input.is_empty())
    }

    /// Returns whether the driver should close the connection once it has sent all replies.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        // A blocked command must end with its client, or it would pop an element that nobody receives.
        self.is_closing || self.input_ended && (self.may_block || self.can_process_requests())
    }

    /// Returns whether the session has stopped taking commands, because the client has left too many replies unread.
    #[must_use]
    pub fn is_output_full(&self) -> bool {
        self.unsent().len() >= REPLY_BYTES_MAX
    }

    /// Sends an error and ends the session.
    pub fn close_with(&mut self, why: &str) {
        self.queue_reply(&Resp::err(format_args!("Protocol error: {why}")));
        self.is_closing = true;
    }

    /// Returns the next request's arguments, or the reason why the input isn't RESP.
    pub(super) fn parse_next_request(
        &mut self,
        stats: &mut SessionStats,
    ) -> Option<Result<Vec<Bytes>, String>> {
        let words = match self.parser.parse(&mut self.input) {
            Ok(words) => words?,
            Err(why) => return Some(Err(why)),
        };
        // Answer an HTTP request and close the connection. Otherwise any web page could make a browser send Redis
        // commands in the body of a request.
        if !core::mem::replace(&mut self.has_spoken, true)
            && let [method, path, version] = &words[..]
            && path.starts_with(b"/")
            && version.starts_with(b"HTTP/")
        {
            self.http_path = Some(if method == "GET" {
                path.clone()
            } else {
                Bytes::new()
            });
            self.is_closing = true;
            return None;
        }
        stats.commands += 1;
        self.counts.started += 1;
        Some(Ok(words))
    }

    pub(super) fn can_process_requests(&self) -> bool {
        matches!(self.awaited, SessionWait::Nothing) && !self.is_closing && !self.is_output_full()
    }

    pub(super) fn queue_reply(&mut self, reply: &Resp) {
        reply.encode(self.protocol, &mut self.output);
    }

    /// Returns whether the client can send only the commands that RESP2 allows during a subscription.
    pub(super) fn is_in_subscriber_mode(&self) -> bool {
        self.protocol == Protocol::Resp2 && !self.subscriptions.is_empty()
    }

    pub(super) fn reset(&mut self, password: Option<&Bytes>) {
        (self.transaction, self.name, self.db, self.protocol) = (None, None, 0, Protocol::Resp2);
        (self.watched, self.expects_replica) = (Vec::new(), false);
        self.is_authenticated = password.is_none();
    }

    pub(super) fn authenticate(
        &mut self,
        password: Option<&Bytes>,
        words: &[Bytes],
    ) -> Fallible<Resp> {
        let (user, given) = match (words, password) {
            ([_], None) => {
                return Err(Resp::err(
                    "AUTH <password> called without any password configured for the default user. \
                     Are you sure your configuration is correct?",
                ));
            }
            ([given], _) => (&b"default"[..], given),
            ([user, given], _) => (&user[..], given),
            _ => return Err(syntax_error()),
        };
        // Comparing digests keeps the time of the comparison from revealing a prefix of the password.
        let digest = |text: &Bytes| sha1_smol::Sha1::from(text).digest();
        if user != b"default" || password.is_some_and(|password| digest(password) != digest(given))
        {
            return Err(Resp::Error(
                "WRONGPASS invalid username-password pair or user is disabled.".to_owned(),
            ));
        }
        self.is_authenticated = true;
        Ok(Resp::OK)
    }

    pub(super) fn hello(
        &mut self,
        is_cluster: bool,
        role: &str,
        password: Option<&Bytes>,
        words: &[Bytes],
    ) -> Fallible<Resp> {
        let protocol = match words.first().map(|word| integer(word)) {
            None => self.protocol,
            Some(Ok(2)) => Protocol::Resp2,
            Some(Ok(3)) => Protocol::Resp3,
            Some(Ok(_)) => {
                return Err(Resp::Error(
                    "NOPROTO unsupported protocol version".to_owned(),
                ));
            }
            Some(Err(_)) => {
                return Err(Resp::err(
                    "Protocol version is not an integer or out of range",
                ));
            }
        };
        let (mut options, mut new_name) = (words.get(1..).unwrap_or_default(), None);
        while let [word, rest @ ..] = options {
            options = match (&*lowercase_argument(word), rest) {
                ("auth", [_, _, after @ ..]) => {
                    self.authenticate(password, &rest[..2]).map(|_| after)?
                }
                ("setname", [name, after @ ..]) => {
                    new_name = Some(name);
                    after
                }
                _ => {
                    return Err(Resp::err(format_args!(
                        "Syntax error in HELLO option '{}'",
                        display_argument(word)
                    )));
                }
            };
        }
        if !self.is_authenticated {
            return Err(Resp::Error(
                "NOAUTH Authenticate first, or use HELLO <version> AUTH default <password>"
                    .to_owned(),
            ));
        }
        new_name.map(|name| self.set_name(name)).transpose()?;
        self.protocol = protocol;
        Ok(Resp::fields([
            ("server", Resp::text("kvorum")),
            ("version", Resp::text(REDIS_VERSION)),
            ("proto", Resp::Integer(self.protocol_version())),
            ("id", Resp::Integer(self.id as i64)),
            (
                "mode",
                Resp::text(if is_cluster { "cluster" } else { "standalone" }),
            ),
            ("role", Resp::text(role)),
            ("modules", Resp::Array(Vec::new())),
        ]))
    }

    fn protocol_version(&self) -> i64 {
        match self.protocol {
            Protocol::Resp2 => 2,
            Protocol::Resp3 => 3,
        }
    }

    fn set_name(&mut self, name: &[u8]) -> Fallible<Resp> {
        if !name.iter().all(u8::is_ascii_graphic) {
            return Err(Resp::err(
                "Client names cannot contain spaces, newlines or special characters.",
            ));
        }
        self.name = (!name.is_empty()).then(|| Bytes::copy_from_slice(name));
        Ok(Resp::OK)
    }

    /// Returns this client's line of `CLIENT LIST`.
    pub(super) fn client_list_line(&self) -> String {
        let Self {
            id,
            address,
            db,
            shard_channels,
            ..
        } = self;
        let name = display_argument(self.name.as_deref().unwrap_or_default());
        let patterns = self
            .subscriptions
            .iter()
            .filter(|key| key.is_pattern)
            .count();
        let (channels, version) = (
            self.subscriptions.len() - patterns - shard_channels,
            self.protocol_version(),
        );
        format!(
            "id={id} addr={address} name={name} db={db} sub={channels} psub={patterns} ssub={shard_channels} resp={version}\n"
        )
    }

    pub(super) fn client_command(
        &mut self,
        words: &[Bytes],
        others: &BTreeMap<u64, Option<Box<Self>>>,
    ) -> Fallible<Resp> {
        match (&*lowercase_argument(&words[1]), &words[2..]) {
            ("id", []) => Ok(Resp::Integer(self.id as i64)),
            ("getname", []) => Ok(self.name.as_ref().into()),
            ("setname", [name]) => self.set_name(name),
            // Accept and ignore both subcommands. Client libraries send `SETINFO` to report their name and version, and
            // `NO-EVICT` has no effect because the memory limit applies to every client.
            ("setinfo", [_, _]) => Ok(Resp::OK),
            ("no-evict", [mode]) => match &*lowercase_argument(mode) {
                "on" | "off" => Ok(Resp::OK),
                _ => Err(crate::resp::words::syntax_error()),
            },
            ("info", []) => Ok(Resp::text(self.client_list_line())),
            ("list", []) => {
                let others = others
                    .values()
                    .flatten()
                    .map(|other| other.client_list_line());
                Ok(Resp::text(
                    String::from_iter(others) + &self.client_list_line(),
                ))
            }
            _ => Err(unknown_subcommand(words)),
        }
    }
}
