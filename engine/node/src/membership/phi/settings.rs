//! Configuration for the phi accrual failure detector.

use core::time::Duration;

use super::window::WINDOW_SAMPLES_MAX;
use crate::membership::detector::{Health, Phase};
use crate::{Error, Result};

/// The configuration of [`PhiAccrual`](super::PhiAccrual) and [`PhiDetector`](super::PhiDetector). The defaults match
/// Cassandra's where it has an equivalent setting.
#[derive(Clone, Debug, PartialEq)]
pub struct PhiSettings {
    /// The interval at which a node increments its heartbeat and starts a gossip exchange. Defaults to 1 s, as in
    /// Cassandra.
    pub period: Duration,
    /// The phi value at which a member is marked dead. Defaults to 8, like Cassandra's `phi_convict_threshold`.
    pub threshold: f64,
    /// The number of recent heartbeat intervals used to compute the mean, at most [`WINDOW_SAMPLES_MAX`]. Defaults to
    /// 1,000, as in Cassandra.
    pub window: usize,
    /// A lower bound on the mean heartbeat interval, which is also used as the mean before the first sample. It keeps a
    /// burst of heartbeats from making a short gap look like a failure.
    ///
    /// Defaults to 1 s, the gossip period. Gossip delivers heartbeats irregularly, so the observed mean is typically
    /// 1.2 to 1.5 s.
    pub mean_min: Duration,
    /// The node also gossips with a dead member once every this many periods. Defaults to 4.
    pub dead_every: u32,
    /// If the detector is called at least this late, it assumes that the local node was paused. Defaults to 250 ms.
    pub pause_min: Duration,
    /// Whether the detector excludes the local node's own pauses when it judges its peers.
    pub health: Health,
    /// Whether the first period starts immediately or after a random delay.
    pub phase: Phase,
}

impl Default for PhiSettings {
    fn default() -> Self {
        Self {
            period: Duration::from_secs(1),
            threshold: 8.0,
            window: WINDOW_SAMPLES_MAX,
            mean_min: Duration::from_secs(1),
            dead_every: 4,
            pause_min: Duration::from_millis(250),
            health: Health::On,
            phase: Phase::Spread,
        }
    }
}

impl PhiSettings {
    /// Validates the settings.
    ///
    /// # Errors
    /// Returns an [`Error::InvalidArgument`] that names the first setting that is out of range.
    pub fn check(&self) -> Result<()> {
        const HOUR: Duration = Duration::from_secs(3_600);
        const MILLISECOND: Duration = Duration::from_millis(1);
        let refuse = |what: &str| Err(Error::invalid(format!("phi: {what}")));
        if !(MILLISECOND..=HOUR).contains(&self.period) {
            return refuse("the period must be from 1 ms to 1 h");
        }
        if !(self.threshold > 0.0 && self.threshold <= 1_000.0) {
            return refuse("the threshold must be above 0 and at most 1000");
        }
        if !(1..=WINDOW_SAMPLES_MAX).contains(&self.window) {
            return refuse("the window must have from 1 to 1000 samples");
        }
        if !(MILLISECOND..=HOUR).contains(&self.mean_min) {
            return refuse("the minimum mean interval must be from 1 ms to 1 h");
        }
        if self.dead_every == 0 {
            return refuse("dead_every must be at least 1 period");
        }
        if self.pause_min.is_zero() {
            return refuse("the minimum pause must be above 0");
        }
        Ok(())
    }
}
