//! Acts as the protocol's client for a Redis connection: it numbers requests, finds the leader and retries.

use core::ops::Range;
use core::time::Duration;
use std::collections::BTreeMap;
use std::thread;
use std::time::Instant;

use kvorum_project::protocol::code;
use kvorum_server::resp::{Resp, RespClient};
use serde_json::{Value, json};

use super::folder::{RETRY_STAGE, node_id_from_index};
use super::host::{LiveHost, lock, random_number};
use super::limits::{ATTEMPT_TIMEOUT, REQUEST_TIMEOUT, RETRY_PAUSE, SOCKET_TIMEOUT};

/// A client's name and counters. The learner's store remembers each name forever, so connections share sessions.
pub(super) struct ClientSession {
    pub name: String,
    pub seq: u64,
    pub msg_id: u64,
}

pub(super) struct RequestGateway<'a> {
    pub host: &'a LiveHost,
    /// The connection to each other node, with the ID of the process that accepted it.
    connections: BTreeMap<usize, (u32, RespClient)>,
}

impl<'a> RequestGateway<'a> {
    pub(super) fn new(host: &'a LiveHost) -> Self {
        Self {
            host,
            connections: BTreeMap::new(),
        }
    }

    /// Sends a request for a key, and returns the node's definite reply.
    pub(super) fn route_request(&mut self, body: Value) -> Result<Value, Resp> {
        let host = self.host;
        let mut session = lock(&host.idle_sessions)
            .pop()
            .unwrap_or_else(|| ClientSession {
                name: format!("c{}", random_number()),
                seq: 0,
                msg_id: 0,
            });
        session.seq += 1;
        let nodes = match host.cluster.layout.groups {
            1 => host.cluster.layout.group_members(0),
            // With several groups, routing is the learner's job.
            _ => host.node..host.node + 1,
        };
        let reply = self.send_with_retries(&mut session, body, nodes);
        lock(&host.idle_sessions).push(session);
        reply
    }

    /// Tries `nodes`, starting with this node if it's among them, until one gives a definite reply or time runs out.
    pub(super) fn send_with_retries(
        &mut self,
        session: &mut ClientSession,
        mut body: Value,
        nodes: Range<usize>,
    ) -> Result<Value, Resp> {
        let is_read = body["type"] == "get";
        // A program that doesn't deduplicate yet would apply a repeated write twice.
        let can_repeat = is_read || self.host.cluster.stage >= RETRY_STAGE;
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        let mut wait = if can_repeat {
            ATTEMPT_TIMEOUT
        } else {
            REQUEST_TIMEOUT
        };
        let mut node = self.host.node.clamp(nodes.start, nodes.end - 1);
        let (mut rotation, mut was_redirected, mut is_ambiguous) =
            (nodes.clone().cycle(), false, false);
        body["seq"] = session.seq.into();
        while let Some(left) = deadline.checked_duration_since(Instant::now()) {
            session.msg_id += 1;
            body["msg_id"] = session.msg_id.into();
            let reply = self.send_once(node, &session.name, &body, wait.min(left));
            match error_code(&reply) {
                Some(code::UNAVAILABLE) => {}
                Some(code::TIMEOUT | code::CRASH) => {
                    (is_ambiguous, wait) = (!is_read, (2 * wait).min(REQUEST_TIMEOUT));
                    if !can_repeat {
                        break;
                    }
                }
                _ => return Ok(reply),
            }
            // Stale hints can form a cycle, so only every other attempt follows one.
            let leader = reply["leader"]
                .as_str()
                .and_then(|name| self.host.cluster.layout.find_node(name));
            let leader = leader.filter(|leader| !was_redirected && nodes.contains(leader));
            was_redirected = leader.is_some();
            if !was_redirected {
                thread::sleep(RETRY_PAUSE);
            }
            node = leader.or_else(|| rotation.next()).unwrap_or(node);
        }
        Err(Resp::Error(match is_ambiguous {
            true => "AMBIGUOUS no node confirmed the request, so it may or may not take effect"
                .to_owned(),
            false => format!(
                "CLUSTERDOWN no node served the request within {} seconds, and it had no effect; check that {} can \
                 reach a leader and a majority",
                REQUEST_TIMEOUT.as_secs(),
                self.host.id()
            ),
        }))
    }

    /// Sends one attempt. A node that can't be reached counts as error 11, and a missing reply as error 0.
    fn send_once(&mut self, node: usize, client: &str, body: &Value, wait: Duration) -> Value {
        let error = |code: u64| json!({ "type": "error", "code": code });
        if node == self.host.node {
            return self
                .host
                .deliver_and_await_reply(client, body.clone(), wait)
                .unwrap_or_else(|| error(code::TIMEOUT));
        }
        let Some((pid, mut connection)) = self.take_connection(node) else {
            return error(code::UNAVAILABLE);
        };
        let delay = lock(&self.host.faults).delay;
        thread::sleep(delay.min(wait));
        let Some(wait) = wait.checked_sub(delay) else {
            return error(code::TIMEOUT);
        };
        let (cluster, wait_ms) = (self.host.plan.id.to_string(), wait.as_millis().to_string());
        let Ok(Resp::Bulk(reply)) = connection.call(&[
            "kvorum",
            "attempt",
            &cluster,
            client,
            &body.to_string(),
            &wait_ms,
        ]) else {
            return error(code::TIMEOUT);
        };
        self.connections.insert(node, (pid, connection));
        serde_json::from_slice(&reply).unwrap_or_else(|_| error(code::TIMEOUT))
    }

    fn take_connection(&mut self, node: usize) -> Option<(u32, RespClient)> {
        let (host, peer) = (self.host, node_id_from_index(node));
        if lock(&host.faults).all.is_link_cut(host.id(), peer) {
            return None;
        }
        let pid = host.folder.pid(peer)?;
        let open = self
            .connections
            .remove(&node)
            .filter(|(known, _)| *known == pid);
        open.or_else(|| {
            Some((
                pid,
                RespClient::connect(host.plan.address(peer), SOCKET_TIMEOUT).ok()?,
            ))
        })
    }
}

pub(super) fn error_code(reply: &Value) -> Option<u64> {
    reply["code"].as_u64().filter(|_| reply["type"] == "error")
}

/// Returns the error for a reply that the request's contract doesn't allow.
pub(super) fn unexpected_reply(reply: &Value) -> Resp {
    match error_code(reply) {
        Some(code::NOT_SUPPORTED) => {
            Resp::err("your node doesn't implement this request yet (error 10)")
        }
        _ => Resp::err(format_args!(
            "your node sent an unexpected reply: {:.200}",
            reply.to_string()
        )),
    }
}
