//! Drives the node's failure detector. The detector's view determines the order in which a request contacts replicas
//! and where hints are stored. It never causes data to be rebalanced.

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::TimerId;
use crate::base::time::Mono;
use crate::context::{NodeContext, NodeTimer, Note};
use crate::facts::FactEvent;
use crate::membership::{Envelope, Gossip, Liveness};

/// The timer for the failure detector's next tick, and a buffer for its outgoing gossip messages.
#[derive(Debug, Default)]
pub(crate) struct Gossiper {
    armed: Option<(TimerId, Mono)>,
    envelopes: Vec<Envelope>,
}

impl Gossiper {
    pub(crate) fn schedule_next_tick(&mut self, cx: &mut NodeContext) {
        let Some(due) = cx.detector.next_due() else {
            return;
        };
        let due = due.max(cx.now.mono);
        if self.armed.is_some_and(|(_, at)| at == due) {
            return;
        }
        if let Some((timer, _)) = self.armed {
            cx.cancel_timer(timer);
        }
        self.armed = Some((cx.set_timer(due, NodeTimer::Gossip), due));
    }

    pub(crate) fn on_timer(
        &mut self,
        cx: &mut NodeContext,
        on_alive: impl FnMut(&mut NodeContext, NodeId),
    ) {
        self.armed = None;
        cx.detector.tick(cx.now.mono, &mut self.envelopes);
        self.flush_detector_output(cx, None, on_alive);
    }

    pub(crate) fn receive(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        gossip: Gossip,
        on_alive: impl FnMut(&mut NodeContext, NodeId),
    ) {
        let envelopes = &mut self.envelopes;
        cx.detector.receive(cx.now.mono, from, gossip, envelopes);
        self.flush_detector_output(cx, Some(from), on_alive);
    }

    /// Sends the failure detector's outgoing messages and handles liveness changes. Calls `on_alive` for any node that
    /// has come back up.
    fn flush_detector_output(
        &mut self,
        cx: &mut NodeContext,
        sender: Option<NodeId>,
        mut on_alive: impl FnMut(&mut NodeContext, NodeId),
    ) {
        for Envelope { to, gossip } in self.envelopes.drain(..) {
            cx.send(to, gossip);
        }
        for change in cx.detector.take_changes() {
            cx.stats.liveness_changes += 1;
            cx.peers.record_liveness(&change);
            let (node, liveness) = (change.node, change.liveness);
            cx.report_fact(&Bytes::new(), None, |_| {
                FactEvent::Saw(node, liveness, sender)
            });
            cx.add_trace_note(Note::PeerSeen(node, liveness));
            if liveness == Liveness::Alive {
                on_alive(cx, node);
            }
        }
        self.schedule_next_tick(cx);
    }
}
