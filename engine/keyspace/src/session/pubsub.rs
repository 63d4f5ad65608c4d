//! The subscriptions of this node's clients.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum_base::internal::slot::slot;

use super::client::ClientSession;
use super::memory::arguments_memory_bytes;
use super::routing::{common_slot, shard_for};
use super::table::unknown_subcommand;
use crate::data::{ChannelKind, Fallible};
use crate::host::{ShardHost, SubscriptionKey};
use crate::limits::{KEY_BYTES_MAX, SUBSCRIPTIONS_MAX};
use crate::resp::pattern::KeyPattern;
use crate::resp::words::lowercase_argument;
use crate::resp::{Protocol, Resp};

/// Encodes a message that the server sends unasked. RESP3 has a separate type for those.
fn encode_push(items: Vec<Resp>, protocol: Protocol, out: &mut Vec<u8>) {
    let start = out.len();
    Resp::Array(items).encode(protocol, out);
    if protocol == Protocol::Resp3 {
        out[start] = b'>';
    }
}

/// Queues a published message for a client. `pattern` is the subscription that matches, unless the channel itself is.
pub(super) fn queue_published_message(
    client: &mut ClientSession,
    pattern: Option<&Bytes>,
    channel: &Bytes,
    message: &Bytes,
) {
    let (kind, name) = ChannelKind::decode(channel);
    let label = Resp::text(match (kind, pattern) {
        (ChannelKind::Shard, _) => "smessage",
        (ChannelKind::Ordinary, Some(_)) => "pmessage",
        (ChannelKind::Ordinary, None) => "message",
    });
    let (name, protocol) = (channel.slice_ref(name), client.protocol);
    let fields = pattern.into_iter().chain([&name, message]).map(Resp::from);
    encode_push(
        [label].into_iter().chain(fields).collect(),
        protocol,
        client.message_buffer(),
    );
}

/// What a client can subscribe to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SubscriptionKind {
    Channel(ChannelKind),
    Pattern,
}

impl SubscriptionKind {
    const ORDINARY: Self = Self::Channel(ChannelKind::Ordinary);
    const SHARD: Self = Self::Channel(ChannelKind::Shard);

    fn key_for_name(self, name: &[u8]) -> SubscriptionKey {
        SubscriptionKey {
            is_pattern: self == Self::Pattern,
            name: match self {
                Self::Channel(kind) => kind.encode(name),
                Self::Pattern => Bytes::copy_from_slice(name),
            },
        }
    }

    /// Returns the name that clients use for `key`, if it has this kind.
    fn name_from_key(self, key: &SubscriptionKey) -> Option<Bytes> {
        let (kind, name) = ChannelKind::decode(&key.name);
        match key.is_pattern {
            true => (self == Self::Pattern).then(|| key.name.clone()),
            false => (self == Self::Channel(kind)).then(|| key.name.slice_ref(name)),
        }
    }
}

/// A call of `SUBSCRIBE`, `UNSUBSCRIBE` or one of their forms for patterns and shard channels.
#[derive(Debug)]
pub(super) struct SubscriptionChange {
    command: &'static str,
    kind: SubscriptionKind,
    pub(super) adds: bool,
    names: Vec<Bytes>,
    pub(super) memory_bytes: usize,
}

impl SubscriptionChange {
    pub(super) fn new(
        host: &ShardHost,
        client: &ClientSession,
        command: &'static str,
        names: &[Bytes],
    ) -> Fallible<Self> {
        let kind = match command {
            "psubscribe" | "punsubscribe" => SubscriptionKind::Pattern,
            "ssubscribe" | "sunsubscribe" => {
                common_slot(host, names).map(|_| SubscriptionKind::SHARD)?
            }
            _ => SubscriptionKind::ORDINARY,
        };
        let names: Vec<_> = match names {
            [] => client
                .subscriptions
                .iter()
                .filter_map(|key| kind.name_from_key(key))
                .collect(),
            names => names.to_vec(),
        };
        Ok(Self {
            command,
            kind,
            adds: !command.ends_with("unsubscribe"),
            memory_bytes: arguments_memory_bytes(&names),
            names,
        })
    }

    /// Returns the shards whose messages the change affects. A script can publish to an ordinary channel from any shard.
    pub(super) fn affected_shards(&self, host: &ShardHost, client: &ClientSession) -> Vec<usize> {
        let is_changed = |name: &&Bytes| {
            client.subscriptions.contains(&self.kind.key_for_name(name)) != self.adds
        };
        let mut changed = self.names.iter().filter(is_changed);
        if self.kind == SubscriptionKind::SHARD {
            let shards = changed.map(|name| shard_for(host, Some(slot(name))));
            return Vec::from_iter(BTreeSet::from_iter(shards));
        }
        changed
            .next()
            .map_or_else(Vec::new, |_| (0..host.options().shards).collect())
    }
}

/// The clients of each channel and pattern.
#[derive(Debug, Default)]
pub(super) struct LocalSubscribers(BTreeMap<SubscriptionKey, BTreeSet<u64>>);

impl LocalSubscribers {
    /// Makes a change, and appends an error or one reply for each name to `out`.
    pub(super) fn apply_change(
        &mut self,
        host: &mut ShardHost,
        client: &mut ClientSession,
        change: &SubscriptionChange,
        out: &mut Vec<u8>,
    ) {
        let names = &change.names;
        if change.adds
            && (self.0.len() + names.len() > SUBSCRIPTIONS_MAX
                || names.iter().any(|name| name.len() > KEY_BYTES_MAX))
        {
            let error = Resp::err(format_args!(
                "a node can have {SUBSCRIPTIONS_MAX} channels and patterns, of at most {KEY_BYTES_MAX} bytes each"
            ));
            return error.encode(client.protocol, out);
        }
        let mut confirm = |client: &ClientSession, name: Option<&Bytes>| {
            let count = match change.kind {
                SubscriptionKind::SHARD => client.shard_channels,
                _ => client.subscriptions.len() - client.shard_channels,
            };
            encode_push(
                vec![Resp::text(change.command), name.into(), count.into()],
                client.protocol,
                out,
            );
        };
        if names.is_empty() {
            confirm(client, None);
        }
        for name in names {
            self.set_subscribed(host, client, &change.kind.key_for_name(name), change.adds);
            confirm(client, Some(name));
        }
    }

    pub(super) fn unsubscribe_all(&mut self, host: &mut ShardHost, client: &mut ClientSession) {
        for key in client.subscriptions.clone() {
            self.set_subscribed(host, client, &key, false);
        }
    }

    fn set_subscribed(
        &mut self,
        host: &mut ShardHost,
        client: &mut ClientSession,
        key: &SubscriptionKey,
        adds: bool,
    ) {
        let clients = self.0.entry(key.clone()).or_default();
        let changed = match adds {
            true => client.subscriptions.insert(key.clone()) && clients.insert(client.id),
            false => client.subscriptions.remove(key) && clients.remove(&client.id),
        };
        if changed {
            let shard_channels = usize::from(SubscriptionKind::SHARD.name_from_key(key).is_some());
            if adds {
                client.memory.subscriptions += arguments_memory_bytes([&key.name]);
                client.shard_channels += shard_channels;
            } else {
                client.memory.subscriptions -= arguments_memory_bytes([&key.name]);
                client.shard_channels -= shard_channels;
            }
            host.set_subscribers(key.clone(), clients.len() as u64);
        }
        if clients.is_empty() {
            self.0.remove(key);
        }
    }

    /// Returns the clients that receive a message on `channel`, each with the pattern that matches, if any.
    pub(super) fn receivers_for_channel(
        &self,
        channel: &Bytes,
    ) -> impl Iterator<Item = (u64, Option<&Bytes>)> {
        SubscriptionKey::entries_matching_channel(&self.0, channel).flat_map(|(key, clients)| {
            clients
                .iter()
                .map(|id| (*id, key.is_pattern.then_some(&key.name)))
        })
    }

    /// Runs `PUBSUB`.
    ///
    /// Cluster clients add up the replies of all nodes, so with several shards a node reports only its own clients. With
    /// one shard, ordinary clients expect any node to report all subscribers. A cluster client then gets them from the
    /// leader, and none from the followers, which recognize it by `READONLY`.
    pub(super) fn pubsub_command(
        &self,
        host: &ShardHost,
        client: &ClientSession,
        words: &[Bytes],
    ) -> Fallible<Resp> {
        let subcommand = lowercase_argument(&words[1]);
        let kind = match &*subcommand {
            "shardchannels" | "shardnumsub" => SubscriptionKind::SHARD,
            "numpat" => SubscriptionKind::Pattern,
            _ => SubscriptionKind::ORDINARY,
        };
        let mut counts = BTreeMap::<Bytes, u64>::new();
        let add = |(key, count): (&SubscriptionKey, u64)| {
            if let Some(name) = kind.name_from_key(key) {
                *counts.entry(name).or_default() += count;
            }
        };
        if host.options().shards > 1 {
            self.0
                .iter()
                .map(|(key, clients)| (key, clients.len() as u64))
                .for_each(add);
        } else if !client.expects_replica || host.leader(0) == Some(host.options().id.node) {
            host.subscriptions().all().for_each(add);
        }
        Ok(match (&*subcommand, &words[2..]) {
            ("channels" | "shardchannels", []) => Resp::array(counts.keys()),
            ("channels" | "shardchannels", [pattern]) => {
                let pattern = KeyPattern::new(pattern)?;
                Resp::array(counts.keys().filter(|name| pattern.matches(name)))
            }
            ("numsub" | "shardnumsub", names) => Resp::array(names.iter().flat_map(|name| {
                [
                    name.into(),
                    Resp::Integer(counts.get(name).map_or(0, |n| *n as i64)),
                ]
            })),
            ("numpat", []) => counts.len().into(),
            _ => return Err(unknown_subcommand(words)),
        })
    }
}
