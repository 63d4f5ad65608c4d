//! Serves a node's port. It translates Redis commands to the protocol's requests, and receives the peers' messages.

use core::time::Duration;
use std::io::{self, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread;

use bytes::BytesMut;
use kvorum_project::protocol::{code, group_name};
use kvorum_server::resp::{Protocol, RequestParser, Resp};
use serde_json::{Value, json};

use super::gateway::{RequestGateway, error_code, unexpected_reply};
use super::host::{LiveHost, lock};
use super::limits::{
    COMMAND_BYTES_MAX, CONNECTIONS_MAX, REQUEST_TIMEOUT, RETRY_PAUSE, SOCKET_TIMEOUT,
};
use super::shards::{locate_key, move_shard};

const READ_BYTES: usize = 16 << 10;
const COMMANDS: &str = "GET key, SET key value [NX | IFEQ old], DEL key, EXISTS key, PING, INFO, KVORUM SHARD key and \
                        KVORUM MOVE shard group";

pub(super) fn accept_connections(listener: &TcpListener, host: &Arc<LiveHost>) {
    let slots = Arc::new(());
    for accepted in listener.incoming() {
        match accepted {
            Err(_) => thread::sleep(RETRY_PAUSE),
            Ok(mut stream) if Arc::strong_count(&slots) > CONNECTIONS_MAX => {
                drop(stream.write_all(b"-ERR max number of clients reached\r\n"));
            }
            Ok(stream) => {
                let (host, slot) = (Arc::clone(host), Arc::clone(&slots));
                // An error ends only this connection.
                drop(thread::Builder::new().spawn(move || {
                    drop(serve_connection(&host, stream));
                    drop(slot);
                }));
            }
        }
    }
}

fn serve_connection(host: &LiveHost, mut stream: TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    stream.set_write_timeout(Some(SOCKET_TIMEOUT))?;
    let mut connection = RedisConnection {
        gateway: RequestGateway::new(host),
        protocol: Protocol::Resp2,
        is_closing: false,
    };
    let (mut parser, mut input, mut chunk) =
        (RequestParser::default(), BytesMut::new(), [0; READ_BYTES]);
    while !connection.is_closing {
        let reply = match parser.parse(&mut input) {
            Ok(Some(words)) => match words
                .iter()
                .map(|word| str::from_utf8(word))
                .collect::<Result<Vec<_>, _>>()
            {
                Ok(words) => connection.handle_command(&words),
                Err(_) => Some(Resp::err(
                    "keys and values must be UTF-8, because the node protocol is JSON",
                )),
            },
            Ok(None) => {
                let count = stream.read(&mut chunk)?;
                input.extend_from_slice(&chunk[..count]);
                connection.is_closing = count == 0;
                None
            }
            Err(why) => {
                connection.is_closing = true;
                Some(Resp::err(format_args!("Protocol error: {why}")))
            }
        };
        if let Some(reply) = reply {
            let mut output = Vec::new();
            reply.encode(connection.protocol, &mut output);
            stream.write_all(&output)?;
        }
    }
    Ok(())
}

struct RedisConnection<'a> {
    gateway: RequestGateway<'a>,
    protocol: Protocol,
    is_closing: bool,
}

impl RedisConnection<'_> {
    /// Returns the reply to a command. A peer's message has none.
    fn handle_command(&mut self, words: &[&str]) -> Option<Resp> {
        let host = self.gateway.host;
        let is_peer = |cluster: &str| cluster.parse() == Ok(host.plan.id);
        match *words {
            ["kvorum", "message", cluster, src, body] if is_peer(cluster) => {
                host.enqueue_message(src, serde_json::from_str(body).ok()?);
                None
            }
            ["kvorum", "attempt", cluster, client, body, wait_ms] if is_peer(cluster) => {
                let wait = Duration::from_millis(wait_ms.parse().ok()?).min(REQUEST_TIMEOUT);
                let reply =
                    host.deliver_and_await_reply(client, serde_json::from_str(body).ok()?, wait);
                let delay = lock(&host.faults).delay;
                thread::sleep(delay.min(SOCKET_TIMEOUT));
                Some(reply.map(Resp::text).into())
            }
            _ if words.iter().map(|word| word.len()).sum::<usize>() > COMMAND_BYTES_MAX => {
                Some(Resp::err(format_args!(
                    "a command can have at most {COMMAND_BYTES_MAX} bytes; use a smaller key or value"
                )))
            }
            [name, ref arguments @ ..] => Some(
                self.run_command(name, arguments)
                    .unwrap_or_else(|error| error),
            ),
            [] => None,
        }
    }

    fn run_command(&mut self, name: &str, arguments: &[&str]) -> Result<Resp, Resp> {
        let host = self.gateway.host;
        let is = str::eq_ignore_ascii_case;
        match (name.to_ascii_lowercase().as_str(), arguments) {
            ("get", [key]) => Ok(self.get(key)?.into()),
            ("exists", [key]) => Ok(self.get(key)?.is_some().into()),
            ("set", [key, value]) => self
                .send_request("put", json!({ "key": key, "value": value }), None)
                .map(|_| Resp::OK),
            ("set", [key, value, option]) if is(option, "nx") => {
                self.compare_and_set(key, None, value)
            }
            ("set", [key, value, option, old]) if is(option, "ifeq") => {
                self.compare_and_set(key, Some(old), value)
            }
            ("del", [key]) => {
                let reply =
                    self.send_request("delete", json!({ "key": key }), Some(code::KEY_MISSING))?;
                Ok(reply.is_some().into())
            }
            ("kvorum", [action, key]) if is(action, "shard") => locate_key(host, key),
            ("kvorum", [action, shard, group]) if is(action, "move") => {
                move_shard(&mut self.gateway, shard, group)
            }
            ("kvorum", ["faults"]) => host.reload_faults().map(|()| Resp::OK).map_err(Resp::from),
            ("ping", []) => Ok(Resp::status("PONG")),
            ("info", []) => Ok(Resp::text(format_node_info(host))),
            ("hello", [version @ ("2" | "3")]) => {
                let is_new = *version == "3";
                self.protocol = if is_new {
                    Protocol::Resp3
                } else {
                    Protocol::Resp2
                };
                Ok(Resp::fields([
                    ("server", Resp::text("kvorum")),
                    ("proto", Resp::Integer(2 + i64::from(is_new))),
                ]))
            }
            // A web page can send an HTTP request to this port, and its body must not run as commands.
            ("quit", []) | ("post" | "host:", _) => {
                self.is_closing = true;
                Ok(Resp::OK)
            }
            _ => Err(Resp::err(format_args!(
                "unknown command or arguments for '{name:.40}'; your store supports {COMMANDS}"
            ))),
        }
    }

    fn get(&mut self, key: &str) -> Result<Option<Resp>, Resp> {
        let reply = self.send_request("get", json!({ "key": key }), Some(code::KEY_MISSING))?;
        let value = |reply: Value| {
            reply["value"]
                .as_str()
                .map(Resp::text)
                .ok_or_else(|| unexpected_reply(&reply))
        };
        reply.map(value).transpose()
    }

    fn compare_and_set(&mut self, key: &str, from: Option<&str>, to: &str) -> Result<Resp, Resp> {
        let reply = self.send_request(
            "cas",
            json!({ "key": key, "from": from, "to": to }),
            Some(code::PRECONDITION_FAILED),
        )?;
        Ok(reply.map_or(Resp::Nil, |_| Resp::OK))
    }

    /// Returns a successful reply, or `None` for `normal_error`, which Redis doesn't report as an error.
    fn send_request(
        &mut self,
        kind: &str,
        mut body: Value,
        normal_error: Option<u64>,
    ) -> Result<Option<Value>, Resp> {
        body["type"] = kind.into();
        let reply = self.gateway.route_request(body)?;
        match error_code(&reply) {
            None if reply["type"] == format!("{kind}_ok").as_str() => Ok(Some(reply)),
            Some(code) if Some(code) == normal_error => Ok(None),
            _ => Err(unexpected_reply(&reply)),
        }
    }
}

fn format_node_info(host: &LiveHost) -> String {
    let group = group_name(host.cluster.layout.group_for_node(host.node));
    let fsyncs = host.fsyncs.load(Ordering::Relaxed);
    let raft = lock(&host.state).as_ref().map(|state| {
        let last_index = state.snapshot_index + state.entries.len() as u64;
        format!(
            "role:{:?}\r\nterm:{}\r\nlast_index:{last_index}\r\ncommit_index:{}\r\nsnapshot_index:{}\r\n",
            state.role, state.term, state.commit_index, state.snapshot_index
        )
    });
    let raft = raft.unwrap_or_default().to_lowercase();
    format!(
        "node:{}\r\ngroup:{group}\r\nfsyncs:{fsyncs}\r\n{raft}",
        host.id()
    )
}
