//! Orders `SUBSCRIBE`, `UNSUBSCRIBE` and their variants with the published messages.
//!
//! A node delivers messages as it applies the log, and a follower does that after `PUBLISH` has returned. A change of
//! subscriptions therefore takes these steps:
//!
//! 1. Get a read index from the leader of each shard that can carry the messages.
//! 2. Wait until this node has delivered the messages up to those indexes, and then make the change.
//! 3. Hold the reply for one more round trip to each leader. The new counts travel ahead on the same connection, so a
//!    later `PUBLISH` counts the subscriber. Sending them in step 1 would count it for messages that it doesn't receive.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::time::Mono;

use super::client::{ClientSession, SessionWait};
use super::dispatch::SessionContext;
use super::pubsub::SubscriptionChange;
use crate::data::Fallible;
use crate::resp::Resp;
use crate::shard::{ShardMark, WorkStep};

/// A change of subscriptions that the client has no reply to yet.
#[derive(Debug)]
pub(super) struct PendingSubscription {
    /// The shards whose leaders must still be asked in this step.
    unasked: Vec<usize>,
    /// The shards that have answered, each with its read index.
    indexes: Vec<(usize, u64)>,
    /// The time by which this node must have caught up.
    deadline: Mono,
    /// The change, until it is made.
    change: Option<SubscriptionChange>,
    /// The reply and the messages behind it, once the change is made.
    held: Vec<u8>,
}

impl PendingSubscription {
    pub(super) fn memory_bytes(&self) -> usize {
        self.held.len() + self.change.as_ref().map_or(0, |change| change.memory_bytes)
    }
}

impl ClientSession {
    /// Returns the buffer for the next message, which must not overtake a held reply.
    pub(super) fn message_buffer(&mut self) -> &mut Vec<u8> {
        match &mut self.awaited {
            SessionWait::Subscription(pending) if pending.change.is_none() => &mut pending.held,
            _ => &mut self.output,
        }
    }
}

impl SessionContext<'_> {
    pub(super) fn start_subscription(
        &mut self,
        command: &'static str,
        names: &[Bytes],
    ) -> Fallible<()> {
        let change = SubscriptionChange::new(self.host, self.client, command, names)?;
        self.continue_subscription(Box::new(PendingSubscription {
            unasked: change.affected_shards(self.host, self.client),
            indexes: Vec::new(),
            deadline: self.host.now().after(self.host.options().timeout),
            change: Some(change),
            held: Vec::new(),
        }));
        Ok(())
    }

    /// Handles a leader's answer. Without a mark, `reply` is an error.
    pub(super) fn on_subscription_answer(
        &mut self,
        mut pending: Box<PendingSubscription>,
        mark: Option<ShardMark>,
        reply: &[u8],
    ) {
        let Some(mark) = mark else {
            return self.end_subscription_wait(*pending, reply);
        };
        pending.indexes.push((self.client.shard, mark.index));
        pending.deadline = self.host.now().after(self.host.options().timeout);
        self.continue_subscription(pending);
    }

    /// Continues a change that waits for this node to catch up.
    pub(super) fn resume_subscription(&mut self) {
        match core::mem::take(&mut self.client.awaited) {
            SessionWait::Subscription(pending) => self.continue_subscription(pending),
            other => self.client.awaited = other,
        }
    }

    fn continue_subscription(&mut self, mut pending: Box<PendingSubscription>) {
        if let Some(shard) = pending.unasked.pop() {
            return self.submit_step(
                shard,
                WorkStep::Watch(Vec::new()),
                SessionWait::Subscription(pending),
            );
        }
        if pending.change.is_none() {
            return self.client.send(&pending.held);
        }
        let host = &*self.host;
        let is_delivered = |&(shard, index): &(usize, u64)| {
            host.replicas()[shard].applied() >= index
                && host.output.published.is_empty()
                && !host.output.skipped_messages
        };
        if pending.indexes.iter().all(is_delivered) {
            let shards = pending
                .indexes
                .drain(..)
                .map(|(shard, _)| (host.leader(shard), shard));
            let mut by_leader: BTreeMap<_, _> = shards.collect();
            by_leader.remove(&Some(host.options().id.node));
            pending.unasked = by_leader.into_values().collect();
            self.apply_subscription_change(&mut pending);
            self.continue_subscription(pending);
        } else if host.now() >= pending.deadline {
            let mut error = Vec::new();
            Resp::Error("TRYAGAIN this node is still catching up with the leader".to_owned())
                .encode(self.client.protocol, &mut error);
            self.end_subscription_wait(*pending, &error);
        } else {
            self.client.awaited = SessionWait::Subscription(pending);
            self.shared.catching_up.push(self.client.id);
        }
    }

    fn apply_subscription_change(&mut self, pending: &mut PendingSubscription) {
        if let Some(change) = pending.change.take() {
            self.shared.subscribers.apply_change(
                self.host,
                self.client,
                &change,
                &mut pending.held,
            );
        }
    }

    /// Rejects a subscription that hasn't begun. Any other change succeeds, so a client can unsubscribe during an outage.
    fn end_subscription_wait(&mut self, mut pending: PendingSubscription, error: &[u8]) {
        if pending.change.as_ref().is_some_and(|change| change.adds) {
            return self.client.send(error);
        }
        self.apply_subscription_change(&mut pending);
        self.client.send(&pending.held);
    }
}
