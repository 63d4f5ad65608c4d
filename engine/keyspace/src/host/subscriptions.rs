//! The number of subscribers of each channel and pattern in the whole cluster, for the replies of `PUBLISH` and `PUBSUB`.
//!
//! Delivery doesn't depend on these counts: messages travel in the Raft log, and each node passes them to its own clients.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::NodeId;

use crate::data::ChannelKind;
use crate::resp::pattern::KeyPattern;

/// A channel or a pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SubscriptionKey {
    /// Whether the name is a glob pattern, as in `PSUBSCRIBE`.
    pub is_pattern: bool,
    /// The name. That of a shard channel has a reserved prefix.
    pub name: Bytes,
}

impl SubscriptionKey {
    /// Returns the entries of a table that receive a message on `channel`.
    pub(crate) fn entries_matching_channel<'a, T>(
        table: &'a BTreeMap<Self, T>,
        channel: &[u8],
    ) -> impl Iterator<Item = (&'a Self, &'a T)> {
        let exact = Self {
            is_pattern: false,
            name: Bytes::copy_from_slice(channel),
        };
        let first_pattern = Self {
            is_pattern: true,
            name: Bytes::new(),
        };
        let (kind, name) = ChannelKind::decode(channel);
        let patterns = table
            .range(first_pattern..)
            .take_while(move |_| kind == ChannelKind::Ordinary)
            .filter(move |(key, _)| {
                KeyPattern::new(&key.name).is_ok_and(|pattern| pattern.matches(name))
            });
        table.get_key_value(&exact).into_iter().chain(patterns)
    }
}

/// The subscriptions of each reachable node.
#[derive(Debug, Default)]
pub struct ClusterSubscriptions(BTreeMap<NodeId, BTreeMap<SubscriptionKey, u64>>);

impl ClusterSubscriptions {
    /// Returns every subscription with its number of clients, once for each node that has it.
    pub fn all(&self) -> impl Iterator<Item = (&SubscriptionKey, u64)> {
        self.0.values().flatten().map(|(key, count)| (key, *count))
    }

    pub(super) fn for_node(&self, node: NodeId) -> Vec<(SubscriptionKey, u64)> {
        self.0
            .get(&node)
            .into_iter()
            .flatten()
            .map(|(key, count)| (key.clone(), *count))
            .collect()
    }

    pub(super) fn set_subscriber_count(&mut self, node: NodeId, key: SubscriptionKey, count: u64) {
        let counts = self.0.entry(node).or_default();
        match count {
            0 => counts.remove(&key),
            _ => counts.insert(key, count),
        };
    }

    pub(super) fn retain_nodes(&mut self, keeps: impl Fn(NodeId) -> bool) {
        self.0.retain(|node, _| keeps(*node));
    }

    /// Returns the number of subscriptions that a message on `channel` matches.
    pub(super) fn receiver_count(&self, channel: &[u8]) -> usize {
        let tables = self.0.values();
        let matching =
            tables.flat_map(|counts| SubscriptionKey::entries_matching_channel(counts, channel));
        matching.map(|(_, count)| count).sum::<u64>() as usize
    }
}
