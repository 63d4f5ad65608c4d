//! Chooses the shard for a command, with Redis Cluster's rules when there are several.

use std::collections::VecDeque;

use bytes::Bytes;
use kvorum_base::NodeId;
use kvorum_base::internal::slot::slot;

use super::NodeCommands;
use crate::commands::KeyspaceCall;
use crate::data::{CURSOR_BYTES, Fallible};
use crate::host::ShardHost;
use crate::resp::Resp;
use crate::resp::words::lowercase_argument;
use crate::shard::{shard_of_slot, slots_of_shard};

/// Returns the node that cluster clients should use for a shard: its leader, or another member if this node knows none.
/// An isolated node never names itself, so its clients move to the other side of the network partition.
#[must_use]
pub fn advertised_leader(host: &ShardHost, shard: usize) -> NodeId {
    let here = host.options().id.node;
    let voters = host.replicas()[shard]
        .members()
        .voters
        .iter()
        .map(|id| id.node);
    // Try the members in cyclic order, starting after this node. Successive redirects then take a client through all
    // members, even if several of them are isolated.
    let others = voters
        .clone()
        .filter(|node| *node > here)
        .chain(voters.filter(|node| *node < here));
    let is_isolated = host.is_isolated(shard);
    let mut usable = others.filter(|node| host.is_reachable(*node) != is_isolated);
    host.leader(shard).or_else(|| usable.next()).unwrap_or(here)
}

/// Returns the hash slot that all the keys share, or `None` if there are no keys or only one shard.
pub(super) fn common_slot<'a>(
    host: &ShardHost,
    keys: impl IntoIterator<Item = &'a Bytes>,
) -> Fallible<Option<usize>> {
    if host.options().shards == 1 {
        return Ok(None);
    }
    let mut slots = keys.into_iter().map(|key| slot(key));
    let first = slots.next();
    match slots.all(|other| Some(other) == first) {
        true => Ok(first),
        false => Err(Resp::Error(
            "CROSSSLOT Keys in request don't hash to the same slot".to_owned(),
        )),
    }
}

/// Returns the shard that owns a slot. Without a slot, any shard will do, and this prefers one that this node leads.
pub(super) fn shard_for(host: &ShardHost, slot: Option<usize>) -> usize {
    match slot {
        Some(slot) => shard_of_slot(slot, host.options().shards),
        None => locally_led_shards(host).next().unwrap_or(0),
    }
}

fn locally_led_shards(host: &ShardHost) -> impl Iterator<Item = usize> {
    (0..host.options().shards).filter(|shard| host.leader(*shard) == Some(host.options().id.node))
}

/// Returns the shard for a command, or the reply that sends its client elsewhere.
pub(super) fn shard_or_redirect(
    host: &ShardHost,
    node: &dyn NodeCommands,
    call: &KeyspaceCall,
) -> Fallible<usize> {
    let (here, shards) = (host.options().id.node, host.options().shards);
    // With one shard, a follower forwards commands, so clients that don't know about clusters work too.
    if shards == 1 && !(host.cluster_clients && host.is_isolated(0)) {
        return Ok(0);
    }
    if call.command().name == "publish" {
        // One shard per channel keeps the channel's messages in order.
        return Ok(shard_of_slot(slot(&call.words()[1]), shards));
    }
    let keys = call.keys();
    let slot =
        common_slot(host, keys.iter().copied())?.or_else(|| keys.first().map(|key| slot(key)));
    let shard = shard_for(host, slot);
    let knows_better = host.leader(shard).is_some() || host.is_isolated(shard);
    match (slot, advertised_leader(host, shard)) {
        (Some(slot), other) if knows_better && other != here => {
            let address = node.address(other);
            Err(Resp::Error(format!(
                "MOVED {slot} {}:{}",
                address.ip(),
                address.port()
            )))
        }
        _ => Ok(shard),
    }
}

/// How the replies of several shards become one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReplyMerge {
    /// All replies should be equal.
    Last,
    /// The first shard replies with a version, which the others receive as a further argument.
    Versioned,
    Sum,
    Concatenate,
    FirstFound,
    /// The page of one shard, whose number goes in the high bits of the cursor. `next` is the shard to continue with.
    Page {
        shard: usize,
        next: Option<usize>,
    },
}

/// A command without keys that runs on several shards, one after the other.
///
/// As in Redis Cluster, a node lists and counts only the keys of the shards that it leads, and clients combine the
/// results from all nodes. Commands that change something run on all shards.
#[derive(Debug)]
pub(super) struct ShardFanOut {
    pub(super) call: KeyspaceCall,
    pub(super) shards: VecDeque<usize>,
    merge: ReplyMerge,
    count: u64,
    /// The encoded reply so far.
    body: Vec<u8>,
}

impl ShardFanOut {
    pub(super) fn is_needed(host: &ShardHost, call: &KeyspaceCall) -> bool {
        host.options().shards > 1
            && matches!(
                call.command().name,
                "flushdb" | "flushall" | "script" | "dbsize" | "keys" | "randomkey" | "scan"
            )
    }

    pub(super) fn new(host: &ShardHost, mut call: KeyspaceCall) -> Fallible<Self> {
        let mut shards: VecDeque<_> = locally_led_shards(host).collect();
        let (merge, empty): (_, &[u8]) = match call.command().name {
            "dbsize" => (ReplyMerge::Sum, b""),
            "keys" => (ReplyMerge::Concatenate, b""),
            "randomkey" => (ReplyMerge::FirstFound, b"$-1\r\n"),
            "scan" => {
                let cursor: u64 = lowercase_argument(&call.words()[1])
                    .parse()
                    .map_err(|_| Resp::err("invalid cursor"))?;
                let (shard, within) = (
                    (cursor >> (8 * CURSOR_BYTES)) as usize,
                    cursor % (1 << (8 * CURSOR_BYTES)),
                );
                shards.retain(|led| *led >= shard);
                let (first, next) = (shards.front().copied(), shards.get(1).copied());
                shards.truncate(1);
                let mut words = call.words().to_vec();
                words[1] = if first == Some(shard) { within } else { 0 }
                    .to_string()
                    .into();
                call = KeyspaceCall::for_command(call.command(), words)?;
                (
                    ReplyMerge::Page {
                        shard: first.unwrap_or(0),
                        next,
                    },
                    b"*2\r\n$1\r\n0\r\n*0\r\n",
                )
            }
            _ => {
                shards = (0..host.options().shards).collect();
                (ReplyMerge::Last, b"")
            }
        };
        // Without a leader, the reply would silently leave out a shard's keys.
        if let Some(shard) = (0..host.options().shards).find(|shard| host.leader(*shard).is_none())
        {
            let slots = slots_of_shard(shard, host.options().shards);
            let (first, last) = (slots.start, slots.end - 1);
            return Err(Resp::Error(format!(
                "CLUSTERDOWN slots {first} to {last} have no leader; try again shortly"
            )));
        }
        Ok(Self {
            call,
            shards,
            merge,
            count: 0,
            body: empty.to_vec(),
        })
    }

    /// Prepares a change to a setting that every shard stores.
    pub(super) fn for_setting(shards: usize, call: KeyspaceCall) -> Self {
        Self {
            call,
            shards: (0..shards).collect(),
            merge: ReplyMerge::Versioned,
            count: 0,
            body: Vec::new(),
        }
    }

    /// Adds one shard's encoded reply. After an error, the remaining shards are skipped.
    pub(super) fn add_shard_reply(&mut self, reply: Vec<u8>) {
        let number = |line: &[u8]| lowercase_argument(line).trim().parse::<u64>().unwrap_or(0);
        let mut lines = reply.splitn(4, |byte| *byte == b'\n');
        let first = lines.next().unwrap_or_default();
        match (self.merge, first) {
            (ReplyMerge::Sum | ReplyMerge::Concatenate, [b':' | b'*', count @ ..]) => {
                self.count += number(count);
                self.body.extend_from_slice(&reply[first.len() + 1..]);
            }
            (ReplyMerge::Versioned, [b':', version @ ..]) => {
                let mut words = self.call.words().to_vec();
                words.push(number(version).to_string().into());
                self.call = KeyspaceCall::for_command(self.call.command(), words)
                    .expect("a versioned command must accept a version");
                (self.merge, self.body) = (ReplyMerge::Last, reply);
            }
            (ReplyMerge::Page { shard, next }, [b'*', ..]) => {
                let cursor = match number(lines.nth(1).unwrap_or_default()) {
                    0 => next.map_or(0, |next| (next as u64) << (8 * CURSOR_BYTES)),
                    within => (shard as u64) << (8 * CURSOR_BYTES) | within,
                };
                let cursor = cursor.to_string();
                self.body = format!("*2\r\n${}\r\n{cursor}\r\n", cursor.len()).into_bytes();
                self.body
                    .extend_from_slice(lines.next().unwrap_or_default());
            }
            (ReplyMerge::FirstFound, b"$-1\r" | b"_\r")
            | (ReplyMerge::Last, [b'+' | b'$' | b'*', ..]) => self.body = reply,
            // `CLUSTERDOWN` would tell the client that the command had no effect, but it already ran on earlier shards.
            (ReplyMerge::Last, _)
                if !self.body.is_empty() && reply.starts_with(b"-CLUSTERDOWN") =>
            {
                self.body = b"-AMBIGUOUS a shard is unavailable, so the command ran on only some of the shards; send it again\r\n".to_vec();
                self.shards.clear();
            }
            _ => (self.merge, self.body, self.shards) = (ReplyMerge::Last, reply, VecDeque::new()),
        }
    }

    pub(super) fn write_merged_reply(self, out: &mut Vec<u8>) {
        match self.merge {
            ReplyMerge::Sum => out.extend(format!(":{}\r\n", self.count).bytes()),
            ReplyMerge::Concatenate => out.extend(format!("*{}\r\n", self.count).bytes()),
            _ => {}
        }
        out.extend(self.body);
    }
}
