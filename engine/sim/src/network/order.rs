//! Detects messages that were overtaken because of an injected delay. A reordering fault only counts if it actually
//! changed the delivery order.

use std::collections::BTreeMap;

use crate::NodeId;
use crate::base::time::Mono;
use crate::trace::MessageId;

/// The most recently sent message that has arrived on each link, with its arrival time. Tracking starts when reordering
/// is first enabled.
#[derive(Debug, Default)]
pub(crate) struct ReorderDetector {
    watched: bool,
    youngest: BTreeMap<(NodeId, NodeId), (MessageId, Mono)>,
}

impl ReorderDetector {
    pub(super) fn enable_tracking_if(&mut self, held_up: bool) {
        self.watched |= held_up;
    }

    /// Records the arrival of `message`. Returns true if a later message on the same link arrived during this message's
    /// injected delay of `held_up_ns` nanoseconds.
    pub(crate) fn record_arrival_and_detect_reorder(
        &mut self,
        link: (NodeId, NodeId),
        message: MessageId,
        now: Mono,
        held_up_ns: u64,
    ) -> bool {
        if !self.watched {
            return false;
        }
        let (youngest, at) = self.youngest.entry(link).or_insert((message, now));
        if *youngest <= message {
            (*youngest, *at) = (message, now);
            return false;
        }
        held_up_ns > 0 && at.0 >= now.0.saturating_sub(held_up_ns)
    }
}
