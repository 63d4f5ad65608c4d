//! The local health multiplier (Lifeguard 2017, section IV.A). A node that may itself be slow or disconnected lengthens
//! its timeouts before it suspects others.

use core::time::Duration;

use crate::membership::detector::Health;

/// The worst local health score. At this score, the probe period and the probe timeout are nine times as long.
pub const HEALTH_SCORE_MAX: u32 = 8;

/// The local health score, from 0 (healthy) to [`HEALTH_SCORE_MAX`].
///
/// | Event | Score |
/// |---|---|
/// | A probe was acknowledged, directly or through a helper | -1 |
/// | A probe was not acknowledged | +1 |
/// | At least one helper sent neither an ack nor a nack | +1 |
/// | This node had to refute a report about itself | +1 |
/// | This node was paused | +1 |
#[derive(Clone, Debug)]
pub(super) struct LocalHealth {
    health: Health,
    score: u32,
}

impl LocalHealth {
    pub(super) fn new(health: Health) -> Self {
        Self { health, score: 0 }
    }

    pub(super) fn score(&self) -> u32 {
        self.score
    }

    pub(super) fn raise_score(&mut self) {
        if self.health == Health::On {
            self.score = (self.score + 1).min(HEALTH_SCORE_MAX);
        }
    }

    pub(super) fn lower_score(&mut self) {
        self.score = self.score.saturating_sub(1);
    }

    /// Returns `span` multiplied by `score + 1`, so that an unhealthy node waits longer.
    pub(super) fn scale_timeout(&self, span: Duration) -> Duration {
        span.saturating_mul(self.score + 1)
    }
}
