//! Drives the node's failure detector. The detector's view determines the order in which a request contacts replicas
//! and where hints are stored. It never causes data to be rebalanced.

use super::context::NodeContext;
use super::hints::HintQueues;
use super::pending::Alarm;
use super::wire;
use crate::NodeId;
use crate::base::id::TimerId;
use crate::base::time::Mono;
use crate::membership::{
    Envelope, Gossip, Heartbeat, Incarnation, Liveness, MemberState, News, Update,
};

/// The timer for the failure detector's next tick, and a buffer for its outgoing gossip messages.
#[derive(Debug, Default)]
pub(super) struct GossipTimer {
    armed: Option<(TimerId, Mono)>,
    envelopes: Vec<Envelope>,
}

impl GossipTimer {
    pub(super) fn schedule(&mut self, cx: &mut NodeContext) {
        let Some(due) = cx.detector.next_due() else {
            return;
        };
        let due = due.max(cx.now.mono);
        if self.armed.is_some_and(|(_, at)| at == due) {
            return;
        }
        if let Some((timer, _)) = self.armed {
            cx.cancel(timer);
        }
        self.armed = Some((cx.arm(due, Alarm::Gossip), due));
    }

    pub(super) fn on_alarm(&mut self, cx: &mut NodeContext, hints: &mut HintQueues) {
        self.armed = None;
        cx.detector.tick(cx.now.mono, &mut self.envelopes);
        self.post(cx, hints);
    }

    pub(super) fn receive(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        from: NodeId,
        gossip: Gossip,
    ) {
        let envelopes = &mut self.envelopes;
        cx.detector.receive(cx.now.mono, from, gossip, envelopes);
        self.post(cx, hints);
    }

    /// Sends the failure detector's outgoing messages and handles liveness changes. Starts hint replay to any node that
    /// has come back up.
    fn post(&mut self, cx: &mut NodeContext, hints: &mut HintQueues) {
        for Envelope { to, gossip } in self.envelopes.drain(..) {
            cx.send(to, gossip);
        }
        for change in cx.detector.take_changes() {
            cx.stats.liveness_changes += 1;
            let (node, liveness) = (change.node, change.liveness);
            cx.note(format!("sees {node} as {}", liveness.name()));
            if liveness == Liveness::Alive {
                hints.replay_to(cx, node);
            }
        }
        self.schedule(cx);
    }
}

wire::enums! {
    Gossip {
        0 Ping { sequence, news },
        1 Ack { sequence, news },
        2 PingReq { sequence, target, news },
        3 Nack { sequence, news },
        4 Offer(beats),
        5 Newer(beats),
    }
    Liveness { 0 Alive, 1 Suspect, 2 Dead, }
}

wire::structs! {
    Incarnation { life, refuted }
    MemberState { incarnation, liveness }
    Update { node, state, accuser }
    News { incarnation, updates }
    Heartbeat { node, life, beat }
}
