//! Adapts a learner's failure detector, which has one object per peer that computes the peer's suspicion level.
//! [`PhiAccrual`] still distributes the heartbeats.

use core::time::Duration;

use super::call::PartCaller;
use super::value::PartValue;
use crate::base::time::{Mono, nanos};
use crate::membership::{Detector, PhiAccrual, Suspicion};
use crate::sim::DetectorStart;

pub(super) fn create_detector(class: PartCaller, start: &DetectorStart<'_>) -> Box<dyn Detector> {
    let settings = (start.phi.clone(), class);
    Box::new(PhiAccrual::<CustomDetector>::with_suspicion(
        start.node,
        start.life,
        start.members,
        settings,
        start.seed,
        start.now,
    ))
}

/// The learner's suspicion tracker for one peer. Its clock excludes any time during which the local node was paused.
#[derive(Clone, Debug)]
struct CustomDetector {
    object: Option<PartCaller>,
    frozen_ns: u64,
}

impl CustomDetector {
    fn time_argument(&self, now: Mono) -> PartValue {
        PartValue::ms(now.0.saturating_sub(self.frozen_ns))
    }

    fn call_ignoring_result(&self, method: &'static str, now: Mono) {
        if let Some(object) = &self.object {
            object.call_ignoring_result(method, &[self.time_argument(now)]);
        }
    }
}

impl Suspicion for CustomDetector {
    type Settings = PartCaller;

    fn of(class: &PartCaller, now: Mono) -> Self {
        Self {
            object: class.instantiate(&[PartValue::ms(now.0)]),
            frozen_ns: 0,
        }
    }

    fn heartbeat(&mut self, now: Mono) {
        self.call_ignoring_result("heartbeat", now);
    }

    fn restart(&mut self, now: Mono) {
        self.call_ignoring_result("restart", now);
    }

    fn skip(&mut self, span: Duration) {
        self.frozen_ns = self.frozen_ns.saturating_add(nanos(span));
    }

    fn phi(&self, now: Mono) -> f64 {
        let ask = |object: &PartCaller| {
            object.call_and_convert(
                "phi",
                &[self.time_argument(now)],
                "a number",
                PartValue::number,
            )
        };
        self.object.as_ref().and_then(ask).unwrap_or(0.0)
    }

    fn convict_at(&self) -> Mono {
        let wanted = "the time at which the peer is marked dead, as an integer in nanoseconds";
        let ask = |object: &PartCaller| {
            object.call_and_convert("convict_at", &[], wanted, PartValue::as_u64)
        };
        let at = self.object.as_ref().and_then(ask);
        Mono(at.map_or(u64::MAX, |at| at.saturating_add(self.frozen_ns)))
    }
}
