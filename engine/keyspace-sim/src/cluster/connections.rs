//! Client connections to simulated nodes. They have no delay and lose nothing.

use core::net::SocketAddr;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::session::{NodeCommands, SessionStats};

use super::{Process, RUNNING, Sim};

const VALID_RESP: &str = "a reply must be valid RESP";

/// Answers every node command with the applied index of shard 0.
pub(super) struct NoAdmin;

impl NodeCommands for NoAdmin {
    fn run(&mut self, host: &mut ShardHost, _: &SessionStats, _: u64, _: &[Bytes]) -> Resp {
        Resp::Integer(host.replicas()[0].applied() as i64)
    }

    fn disconnected(&mut self, _: u64) {}

    fn address(&self, node: NodeId) -> SocketAddr {
        ([127, 0, 0, 1], node.0 as u16).into()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection {
    pub node: u32,
    id: u64,
}

impl Sim {
    pub fn connect(&mut self, node: u32) -> Connection {
        self.last_client += 1;
        let id = self.last_client;
        if let Some(process) = &mut self.machine_mut(node).process {
            process.sessions.connect(id, format!("client:{id}"));
        }
        Connection { node, id }
    }

    pub fn disconnect(&mut self, connection: Connection) {
        self.prepare_for_input(connection.node);
        if let Some(Process { host, sessions, .. }) = &mut self.machine_mut(connection.node).process
        {
            sessions.disconnect(connection.id, host, &mut NoAdmin);
        }
    }

    pub fn is_open(&mut self, connection: Connection) -> bool {
        let process = self.machine_mut(connection.node).process.as_mut();
        process.is_some_and(|process| {
            process
                .sessions
                .get(connection.id)
                .is_some_and(|it| !it.is_finished())
        })
    }

    pub fn send_bytes(&mut self, connection: Connection, bytes: &[u8]) {
        self.prepare_for_input(connection.node);
        let Process { host, sessions, .. } = self
            .machine_mut(connection.node)
            .process
            .as_mut()
            .expect(RUNNING);
        sessions
            .get(connection.id)
            .expect("the connection must be open")
            .input
            .extend_from_slice(bytes);
        sessions.advance(connection.id, host, &mut NoAdmin);
    }

    /// Sends a pipeline of inline commands, separated by semicolons.
    pub fn send_commands(&mut self, connection: Connection, commands: &str) {
        self.send_bytes(
            connection,
            (commands.replace(';', "\r\n") + "\r\n").as_bytes(),
        );
    }

    /// Returns the next reply if it has arrived. A RESP3 push is returned as an array.
    pub fn poll_reply(&mut self, connection: Connection) -> Option<Resp> {
        let session = self
            .machine_mut(connection.node)
            .process
            .as_mut()?
            .sessions
            .get(connection.id)?;
        let mut rest = Some(session.unsent()).filter(|unsent| !unsent.is_empty())?;
        let reply = parse_resp(&mut rest);
        session.mark_sent(session.unsent().len() - rest.len());
        Some(reply)
    }

    #[track_caller]
    pub fn wait_for_reply(&mut self, connection: Connection) -> Resp {
        self.run_node(connection.node);
        for _ in 0..60_000 {
            match self.poll_reply(connection) {
                Some(reply) => return reply,
                None => self.advance_one_ms(),
            }
        }
        panic!("no reply within a simulated minute")
    }

    /// Sends a pipeline and returns its replies as text, separated by semicolons.
    #[track_caller]
    pub fn run_pipeline(&mut self, connection: Connection, commands: &str) -> String {
        self.send_commands(connection, commands);
        commands
            .split(';')
            .map(|_| format_reply(&self.wait_for_reply(connection)))
            .collect::<Vec<_>>()
            .join("; ")
    }

    /// Runs one command through n1.
    #[track_caller]
    pub fn run_command(&mut self, words: &[impl AsRef<[u8]>]) -> Resp {
        let open = self
            .default_connection
            .filter(|connection| self.is_open(*connection));
        let connection = open.unwrap_or_else(|| self.connect(1));
        self.default_connection = Some(connection);
        let mut request = Vec::new();
        let words = words
            .iter()
            .map(|word| Resp::Bulk(Bytes::copy_from_slice(word.as_ref())));
        Resp::array(words).encode(Default::default(), &mut request);
        self.send_bytes(connection, &request);
        self.wait_for_reply(connection)
    }
}

fn parse_resp(input: &mut &[u8]) -> Resp {
    let end = input
        .iter()
        .position(|byte| *byte == b'\r')
        .expect(VALID_RESP);
    let (mark, text) = (
        input[0],
        String::from_utf8_lossy(&input[1..end]).into_owned(),
    );
    *input = &input[end + 2..];
    let count = || text.parse::<usize>().expect(VALID_RESP);
    match (mark, &*text) {
        (b'$', "-1") | (b'_', _) => Resp::Nil,
        (b'*', "-1") => Resp::NilArray,
        (b'+', _) => Resp::Status(text.into()),
        (b'-', _) => Resp::Error(text),
        (b':', _) => Resp::Integer(text.parse().expect(VALID_RESP)),
        (b',', _) => Resp::Double(text.parse().expect(VALID_RESP)),
        (b'$', _) => {
            let (value, rest) = input.split_at(count());
            *input = &rest[2..];
            Resp::Bulk(Bytes::copy_from_slice(value))
        }
        (b'*' | b'>', _) => Resp::Array((0..count()).map(|_| parse_resp(input)).collect()),
        (b'~', _) => Resp::Set((0..count()).map(|_| parse_resp(input)).collect()),
        (b'%', _) => Resp::Map(
            (0..count())
                .map(|_| [parse_resp(input), parse_resp(input)])
                .collect(),
        ),
        _ => panic!("unknown reply type {}", mark as char),
    }
}

/// Formats a reply compactly. An error is shown as its code.
pub fn format_reply(reply: &Resp) -> String {
    let list = |items: &[Resp]| {
        format!(
            "[{}]",
            items.iter().map(format_reply).collect::<Vec<_>>().join(" ")
        )
    };
    match reply {
        Resp::Status(text) => text.to_string(),
        Resp::Error(text) => format!("-{}", text.split(' ').next().unwrap_or_default()),
        Resp::Integer(number) => number.to_string(),
        Resp::Double(number) => number.to_string(),
        Resp::Bulk(bytes) => String::from_utf8_lossy(bytes).into_owned(),
        Resp::Nil | Resp::NilArray => "nil".to_owned(),
        Resp::Array(items) | Resp::Set(items) => list(items),
        Resp::Map(pairs) | Resp::Pairs(pairs) => list(pairs.as_flattened()),
    }
}
