//! The clients of a scenario, and the history of their requests.
//!
//! Each client repeats one kind of request and never retries. A write carries its request's number as a unique value, so
//! a checker can trace every value to its write. In each millisecond, all clients read their replies before any sends.

use core::fmt;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Connection, Sim, format_reply};

/// The number of groups of keys. The keys of one group share a hash tag.
pub(crate) const KEY_GROUPS: u64 = 3;
/// The length of a written value, which is its request's number with leading zeros.
pub(crate) const VALUE_BYTES: usize = 6;
/// The end time of a request that hasn't been answered.
pub(crate) const NEVER: u64 = u64::MAX;
const LARGE_VALUE_BYTES: usize = 20_000;
/// The number of large values in a `bulk` transaction. They fill more log entries than a leader proposes at once.
const BULK_VALUES: usize = 16;
const SHOWN_CHARS_MAX: usize = 160;
const APPEND_SCRIPT: &str =
    "redis.call('APPEND', KEYS[1], ARGV[1]) return redis.call('APPEND', KEYS[2], ARGV[1])";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientKind {
    Get,
    Set,
    Incr,
    Read,
    Append,
    Bulk,
    Watch,
    Push,
    Pop,
    Lease,
    Publish,
    Subscribe,
}

impl ClientKind {
    pub(crate) const NAMES: [(&str, Self); 12] = [
        ("get", Self::Get),
        ("set", Self::Set),
        ("incr", Self::Incr),
        ("read", Self::Read),
        ("append", Self::Append),
        ("bulk", Self::Bulk),
        ("watch", Self::Watch),
        ("push", Self::Push),
        ("pop", Self::Pop),
        ("lease", Self::Lease),
        ("publish", Self::Publish),
        ("subscribe", Self::Subscribe),
    ];
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientSpec {
    pub(crate) kind: ClientKind,
    /// The node that the client connects to, unless it is redirected or the node has been removed.
    pub(crate) home: u32,
    pub(crate) group: u64,
    /// The average time from a reply to the next request, in milliseconds.
    pub(crate) every_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TableOp {
    Get,
    Set,
    /// A pipeline of increments.
    Incr {
        count: usize,
    },
    ReadCounter,
    /// Reads the two strings that every append changes together.
    Read,
    Append,
    /// An append whose transaction also writes large values.
    Bulk,
    /// The `WATCH` and the read that precede an `AppendAfter`.
    Watch,
    /// An append that succeeds only if it directly follows the writes that the client has read.
    AppendAfter {
        writes: usize,
    },
    Push,
    /// A blocking pop. With a timeout of 0, it waits forever.
    Pop {
        timeout_ms: u64,
    },
    ReadQueue,
    Lease {
        ttl_ms: u64,
    },
    /// Reads the key of the `Lease` request with this number.
    CheckLease(usize),
    Publish,
    Subscribe,
    /// Ends the `Subscribe` request with this number.
    Unsubscribe(usize),
    Fill {
        key: u64,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct TableCall {
    /// The request's index in the history.
    pub(crate) number: usize,
    pub(crate) client: usize,
    pub(crate) node: u32,
    pub(crate) op: TableOp,
    pub(crate) group: u64,
    pub(crate) called_ms: u64,
    /// When the last reply arrived, or [`NEVER`].
    pub(crate) ended_ms: u64,
    pub(crate) replies: Vec<Resp>,
    /// The published values that a subscription has received.
    pub(crate) messages: Vec<Resp>,
}

/// Returns the first word of an error reply.
pub(crate) fn error_code(reply: &Resp) -> Option<&str> {
    match reply {
        Resp::Error(text) => text.split(' ').next(),
        _ => None,
    }
}

impl TableCall {
    pub(crate) fn unique_value(&self) -> String {
        format!("{:0VALUE_BYTES$}", self.number)
    }

    /// Returns the last reply, unless it is missing or an error.
    pub(crate) fn successful_reply(&self) -> Option<&Resp> {
        self.replies
            .last()
            .filter(|reply| self.ended_ms != NEVER && error_code(reply).is_none())
    }

    /// Returns whether the client can't tell if the request took effect.
    pub(crate) fn is_outcome_unknown(&self) -> bool {
        self.ended_ms == NEVER || self.replies.last().and_then(error_code) == Some("AMBIGUOUS")
    }

    pub(crate) fn is_rejected(&self) -> bool {
        self.successful_reply().is_none() && !self.is_outcome_unknown()
    }

    /// Returns whether this request succeeded before `other` was sent.
    pub(crate) fn succeeded_before(&self, other: &Self) -> bool {
        self.ended_ms <= other.called_ms && self.successful_reply().is_some()
    }

    /// Returns the request's commands, separated by semicolons.
    fn command_pipeline(&self) -> String {
        let (tag, value) = (format!("{{{}}}", self.group), self.unique_value());
        match self.op {
            TableOp::Get => format!("GET {tag}register"),
            TableOp::Set => format!("SET {tag}register {value}"),
            TableOp::Incr { count } => vec![format!("INCR {tag}counter"); count].join(";"),
            TableOp::ReadCounter => format!("GET {tag}counter"),
            TableOp::Read => format!("MGET {tag}a {tag}z"),
            TableOp::Append if self.number.is_multiple_of(2) => {
                format!("EVAL \"{APPEND_SCRIPT}\" 2 {tag}a {tag}z {value}")
            }
            TableOp::Append | TableOp::AppendAfter { .. } => {
                format!("MULTI;APPEND {tag}a {value};APPEND {tag}z {value};EXEC")
            }
            TableOp::Bulk => {
                let write = |key| format!("SETRANGE {tag}bulk{key} {LARGE_VALUE_BYTES} {value}");
                let writes = Vec::from_iter((0..BULK_VALUES).map(write)).join(";");
                format!("MULTI;APPEND {tag}a {value};{writes};APPEND {tag}z {value};EXEC")
            }
            TableOp::Watch => format!("WATCH {tag}a;MGET {tag}a {tag}z"),
            TableOp::Push => format!("RPUSH {tag}jobs {value}"),
            TableOp::Pop { timeout_ms } => {
                format!("BLPOP {tag}jobs {}", timeout_ms as f64 / 1000.0)
            }
            TableOp::ReadQueue => format!("LRANGE {tag}jobs 0 -1"),
            TableOp::Lease { ttl_ms } => format!("SET {tag}lease{} 1 PX {ttl_ms}", self.number),
            TableOp::CheckLease(lease) => format!("EXISTS {tag}lease{lease}"),
            TableOp::Publish => format!("PUBLISH {tag}news {value}"),
            TableOp::Subscribe => format!("SUBSCRIBE {tag}news"),
            TableOp::Unsubscribe(_) => format!("UNSUBSCRIBE {tag}news"),
            TableOp::Fill { key } => format!("SETRANGE {tag}fill{key} {LARGE_VALUE_BYTES} {value}"),
        }
    }
}

/// Formats a simulated time.
pub(crate) fn format_seconds(ms: u64) -> String {
    format!("{}.{:03}s", ms / 1000, ms % 1000)
}

fn abbreviate(text: &str) -> String {
    if text.len() <= SHOWN_CHARS_MAX {
        return text.to_owned();
    }
    let [head, tail] = [SHOWN_CHARS_MAX / 4, text.len() - SHOWN_CHARS_MAX / 4]
        .map(|at| text.floor_char_boundary(at));
    format!("{}...{}", &text[..head], &text[tail..])
}

impl fmt::Display for TableCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let commands = abbreviate(&self.command_pipeline().replace(APPEND_SCRIPT, "..."));
        writeln!(
            f,
            "{:>9}  n{} <- {commands}",
            format_seconds(self.called_ms),
            self.node
        )?;
        if self.ended_ms == NEVER {
            return write!(f, "{:11}no reply", "");
        }
        let replies = self.replies.iter().map(|reply| match reply {
            Resp::Error(text) => text.clone(),
            _ => abbreviate(&format_reply(reply)),
        });
        write!(
            f,
            "{:>9}  n{} -> {}",
            format_seconds(self.ended_ms),
            self.node,
            Vec::from_iter(replies).join(";")
        )
    }
}

pub(crate) struct TableClient {
    id: usize,
    pub(crate) spec: ClientSpec,
    rng: Rng,
    connection: Option<Connection>,
    redirect: Option<u32>,
    /// The request in progress, and the number of its commands.
    pending: Option<(usize, usize)>,
    /// The request that must come next on this connection.
    follow_up: Option<TableOp>,
    subscription: Option<usize>,
    next_ms: u64,
}

impl TableClient {
    pub(crate) fn new(id: usize, spec: ClientSpec, seed: u64) -> Self {
        Self {
            id,
            spec,
            // The client's choices don't depend on the other lines, so they stay the same during shrinking.
            rng: Rng::from_seed(hash64_with(
                seed,
                &[spec.kind as u8, spec.home as u8, spec.group as u8],
            )),
            connection: None,
            redirect: None,
            pending: None,
            follow_up: None,
            subscription: None,
            next_ms: 0,
        }
    }

    pub(crate) fn pending_call_index(&self) -> Option<usize> {
        self.pending.map(|(number, _)| number)
    }

    /// Reads the replies and the messages that have arrived.
    pub(crate) fn receive_replies(&mut self, sim: &mut Sim, calls: &mut [TableCall]) {
        let Some(connection) = self
            .connection
            .filter(|_| self.pending.is_some() || self.subscription.is_some())
        else {
            return;
        };
        if sim.machines[&connection.node].is_paused {
            return;
        }
        while let Some(reply) = sim.poll_reply(connection) {
            if let (Some(subscription), Resp::Array(parts)) = (self.subscription, &reply)
                && let [kind, _, value] = &parts[..]
                && format_reply(kind) == "message"
            {
                calls[subscription].messages.push(value.clone());
                continue;
            }
            let Some((number, commands)) = self.pending else {
                panic!(
                    "n{} sent {} without a request",
                    connection.node,
                    format_reply(&reply)
                );
            };
            let call = &mut calls[number];
            call.replies.push(reply);
            if call.replies.len() == commands {
                call.ended_ms = sim.now_ms;
                self.complete_call(sim, call);
            }
        }
        if !sim.is_open(connection) {
            self.disconnect(sim);
        }
    }

    fn complete_call(&mut self, sim: &mut Sim, call: &TableCall) {
        self.pending = None;
        self.next_ms = sim.now_ms + self.rng.below(2 * self.spec.every_ms + 1);
        if let Some(Resp::Error(error)) = call
            .replies
            .iter()
            .find(|reply| error_code(reply).is_some())
        {
            // A simulated node's port is its number.
            let address = error
                .strip_prefix("MOVED")
                .and_then(|rest| rest.rsplit_once(':'));
            self.redirect = address.and_then(|(_, port)| port.parse().ok());
            return self.disconnect(sim);
        }
        match (call.op, call.successful_reply()) {
            (TableOp::Watch, Some(Resp::Array(values))) => {
                let writes = format_reply(&values[0]).len() / VALUE_BYTES;
                self.follow_up = Some(TableOp::AppendAfter { writes });
            }
            (TableOp::Subscribe, _) => {
                self.subscription = Some(call.number);
                self.follow_up = Some(TableOp::Unsubscribe(call.number));
                self.next_ms += self.rng.below(10 * self.spec.every_ms + 1);
            }
            (TableOp::Unsubscribe(_), _) => self.subscription = None,
            _ => {}
        }
    }

    fn disconnect(&mut self, sim: &mut Sim) {
        if let Some(connection) = self.connection.take() {
            sim.disconnect(connection);
        }
        (self.pending, self.follow_up, self.subscription) = (None, None, None);
    }

    /// Returns a connection that can take a request now.
    fn ensure_ready_connection(&mut self, sim: &mut Sim) -> Option<Connection> {
        if self.pending.is_some() {
            return None;
        }
        if self
            .connection
            .is_some_and(|connection| !sim.is_open(connection))
        {
            self.disconnect(sim);
        }
        if self.connection.is_none() {
            let node = self
                .redirect
                .take()
                .unwrap_or_else(|| sim.member_at_or_after(self.spec.home));
            self.connection = sim.machines[&node]
                .process
                .is_some()
                .then(|| sim.connect(node));
        }
        self.connection
            .filter(|connection| !sim.machines[&connection.node].is_paused)
    }

    /// Sends the client's next request, if it is due.
    pub(crate) fn send_next_if_due(&mut self, sim: &mut Sim, calls: &mut Vec<TableCall>) {
        if sim.now_ms >= self.next_ms && self.ensure_ready_connection(sim).is_some() {
            let op = self
                .follow_up
                .take()
                .unwrap_or_else(|| self.choose_next_op(calls));
            self.try_send_request(sim, calls, op);
        }
    }

    /// Sends a request and returns its number, unless the client is busy or its node is down.
    pub(crate) fn try_send_request(
        &mut self,
        sim: &mut Sim,
        calls: &mut Vec<TableCall>,
        op: TableOp,
    ) -> Option<usize> {
        let connection = self.ensure_ready_connection(sim)?;
        let call = TableCall {
            number: calls.len(),
            client: self.id,
            node: connection.node,
            op,
            group: self.spec.group,
            called_ms: sim.now_ms,
            ended_ms: NEVER,
            replies: Vec::new(),
            messages: Vec::new(),
        };
        let commands = call.command_pipeline();
        self.pending = Some((call.number, commands.split(';').count()));
        calls.push(call);
        sim.send_commands(connection, &commands);
        self.pending_call_index()
    }

    fn choose_next_op(&mut self, calls: &[TableCall]) -> TableOp {
        let rng = &mut self.rng;
        match self.spec.kind {
            ClientKind::Get => TableOp::Get,
            ClientKind::Set => TableOp::Set,
            ClientKind::Incr => TableOp::Incr {
                count: 1 + rng.index(3),
            },
            ClientKind::Read => TableOp::Read,
            ClientKind::Append => TableOp::Append,
            ClientKind::Bulk => TableOp::Bulk,
            ClientKind::Watch => TableOp::Watch,
            ClientKind::Push => TableOp::Push,
            ClientKind::Pop => TableOp::Pop {
                timeout_ms: [0, 125, 2000][rng.index(3)],
            },
            ClientKind::Publish => TableOp::Publish,
            ClientKind::Subscribe => TableOp::Subscribe,
            ClientKind::Lease => {
                // Half of the checks are for the newest lease.
                let known = &calls[..calls.len().min(rng.index(2 * calls.len() + 1))];
                let lease = known.iter().rposition(|call| {
                    matches!(call.op, TableOp::Lease { .. })
                        && call.group == self.spec.group
                        && call.successful_reply().is_some()
                });
                match lease {
                    Some(lease) if rng.chance(0.9) => TableOp::CheckLease(lease),
                    _ => TableOp::Lease {
                        ttl_ms: [300, 4000, 3_600_000][rng.index(3)],
                    },
                }
            }
        }
    }
}
