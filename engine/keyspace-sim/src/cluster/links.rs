//! Connections between nodes, on the simulator's network. The network decides each message's delay and loss. As with
//! TCP, a message that overtakes an earlier one on its connection waits for it.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::sim::{NetworkConfig, Post};

use super::MILLISECOND;

const VALID_NETWORK: &str = "the delay and the loss rate must be in range";

pub(crate) struct OrderedLinks {
    network: Post<u64>,
    /// The maximum delay in milliseconds, and the loss rate.
    settings: (u64, f64),
    /// The unread messages by recipient, sender and sequence number, each with whether it has arrived.
    unread: BTreeMap<(u32, u32, u64), (Bytes, bool)>,
    pub(crate) sent: u64,
    pub(crate) lost: u64,
    /// A hash of all messages and the times at which they were sent.
    pub(crate) trace_hash: u64,
}

fn network_config((delay_ms, loss): (u64, f64)) -> NetworkConfig {
    NetworkConfig::uniform(Duration::ZERO, Duration::from_millis(delay_ms), loss)
}

impl OrderedLinks {
    pub(super) fn new(rng: Rng) -> Self {
        let settings = (1, 0.0);
        Self {
            network: Post::new(network_config(settings), rng).expect(VALID_NETWORK),
            settings,
            unread: BTreeMap::new(),
            sent: 0,
            lost: 0,
            trace_hash: 0,
        }
    }

    pub(super) fn set_delay_and_loss(&mut self, delay_ms: u64, loss: f64) {
        if self.settings != (delay_ms, loss) {
            self.settings = (delay_ms, loss);
            self.network
                .network(network_config(self.settings))
                .expect(VALID_NETWORK);
        }
    }

    pub(super) fn send(&mut self, now_ms: u64, from: u32, to: u32, message: Bytes) {
        self.sent += 1;
        self.trace_hash = hash64_with(self.trace_hash ^ now_ms, &message);
        self.unread.insert((to, from, self.sent), (message, false));
        self.network.send(
            Mono(now_ms * MILLISECOND),
            NodeId(from),
            NodeId(to),
            self.sent,
        );
    }

    /// Takes the messages that `node` can read, each with its sender. Arrival times are rounded to milliseconds.
    pub(super) fn receive(&mut self, now_ms: u64, node: u32) -> Vec<(u32, Bytes)> {
        let until = Mono(now_ms * MILLISECOND + MILLISECOND / 2);
        while self.network.next_at().is_some_and(|at| at < until)
            && let Some((_, posted)) = self.network.pop_next_message()
        {
            let key = (posted.to.0, posted.from.0, posted.body);
            if posted.lost.is_some() {
                self.lost += 1;
                self.unread.remove(&key);
            } else if let Some((_, has_arrived)) = self.unread.get_mut(&key) {
                *has_arrived = true;
            }
        }
        if self.unread.is_empty() {
            return Vec::new();
        }
        let mut delayed_sender = None;
        self.unread
            .extract_if(
                (node, 0, 0)..(node + 1, 0, 0),
                |(_, from, _), (_, has_arrived)| {
                    if !*has_arrived {
                        delayed_sender = Some(*from);
                    }
                    delayed_sender != Some(*from)
                },
            )
            .map(|((_, from, _), (message, _))| (from, message))
            .collect()
    }

    /// Discards the unread messages of the connections that `is_closed` selects by sender and recipient.
    pub(super) fn discard_unread_where(&mut self, is_closed: impl Fn(u32, u32) -> bool) {
        self.unread
            .retain(|(to, from, _), _| !is_closed(*from, *to));
    }
}
