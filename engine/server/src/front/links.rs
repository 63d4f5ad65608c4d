//! The outgoing connections to all peers, with the network faults that are injected into them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;

use kvorum::NodeId;
use mio::event::Event;
use mio::{Registry, Token};

use super::link::{FrameKind, PeerLink};
use crate::cluster::{LiveFaults, LivePlan};
use crate::driver::frame::encode_greeting_for_version;

/// The links, which the event loop shares with the watchdog. Both add only whole frames while they hold the lock.
#[derive(Clone, Debug)]
pub(crate) struct SharedLinks(Arc<Mutex<PeerLinks>>);

impl SharedLinks {
    pub(super) fn new(
        plan: &LivePlan,
        here: NodeId,
        wire_version: u32,
        registry: Registry,
    ) -> Self {
        Self(Arc::new(Mutex::new(PeerLinks {
            plan: plan.clone(),
            here,
            wire_version,
            registry,
            links: BTreeMap::new(),
            faults: LiveFaults::default(),
        })))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, PeerLinks> {
        self.0
            .lock()
            .expect("a panic aborts the process, so no lock is poisoned")
    }
}

/// The link to node `n` has poll token `n`.
#[derive(Debug)]
pub(crate) struct PeerLinks {
    plan: LivePlan,
    here: NodeId,
    wire_version: u32,
    registry: Registry,
    links: BTreeMap<NodeId, PeerLink>,
    pub(super) faults: LiveFaults,
}

impl PeerLinks {
    fn get_or_create_link(&mut self, peer: NodeId) -> &mut PeerLink {
        self.links.entry(peer).or_insert_with(|| {
            let greeting =
                encode_greeting_for_version(self.wire_version, self.plan.id, self.here, peer);
            PeerLink::new(self.plan.address(peer), Token(peer.0 as usize), greeting)
        })
    }

    /// Opens a link before its first message. While this link is down, it keeps messages for its next attempt to connect,
    /// so a peer that has just restarted gets the answers to its first requests.
    pub(crate) fn ensure_link(&mut self, peer: NodeId) {
        self.get_or_create_link(peer).queues_for_next_attempt = true;
    }

    /// Queues one frame, whose body `encode` appends to a buffer.
    pub(crate) fn queue_frame(
        &mut self,
        to: NodeId,
        kind: FrameKind,
        encode: impl FnOnce(&mut Vec<u8>),
    ) {
        if !self.faults.cut.contains(&(self.here, to)) {
            let delay = self.faults.slow.get(&self.here).copied();
            self.get_or_create_link(to).queue_frame(kind, delay, encode);
        }
    }

    /// Connects where needed, and writes as much as the sockets accept.
    pub(crate) fn flush(&mut self) {
        self.links
            .values_mut()
            .for_each(|link| link.flush(&self.registry));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    /// Returns whether the peer has accepted this node's current connection.
    pub(crate) fn is_connected(&self, peer: NodeId) -> bool {
        self.links
            .get(&peer)
            .is_some_and(|link| link.is_handshake_accepted(self.wire_version))
    }

    pub(super) fn peers(&self) -> Vec<NodeId> {
        self.links.keys().copied().collect()
    }

    /// Makes the next flush connect at once, because the peer has just connected to this node.
    pub(super) fn reset_reconnect_delay(&mut self, peer: NodeId) {
        self.links
            .get_mut(&peer)
            .into_iter()
            .for_each(PeerLink::reset_reconnect_delay);
    }

    pub(super) fn on_event(&mut self, event: &Event) {
        // A read would find data, the end of the stream or an error.
        let has_input = event.is_readable()
            || event.is_read_closed()
            || event.is_write_closed()
            || event.is_error();
        if let Some(link) = self.links.get_mut(&NodeId(event.token().0 as u32)) {
            link.on_event(has_input);
        }
    }

    /// Returns when the links need the next flush, even if nothing is pushed.
    pub(super) fn next_flush_time(&self) -> Option<Instant> {
        self.links
            .values()
            .filter_map(PeerLink::next_flush_time)
            .min()
    }

    pub(super) fn queued_bytes(&self) -> usize {
        self.links.values().map(PeerLink::queued_bytes).sum()
    }

    pub(super) fn dropped_frames(&self) -> u64 {
        self.links.values().map(|link| link.dropped_frames).sum()
    }
}
