//! Configuration for the SWIM failure detector.

use core::time::Duration;

use super::suspicion::CONFIRMATIONS_MAX;
use crate::membership::detector::{Health, Phase};
use crate::{Error, Result};

/// The maximum number of helper nodes in one indirect probe.
pub const HELPERS_MAX: usize = 8;
/// The shortest allowed probe period.
const PERIOD_MIN: Duration = Duration::from_millis(1);
/// The longest allowed probe period.
const PERIOD_MAX: Duration = Duration::from_secs(3_600);
/// The largest allowed value for the multiplier settings and for `dead_every`.
const MULT_MAX: u32 = 100;

/// The configuration of [`Swim`](super::Swim). The defaults match `DefaultLANConfig` in hashicorp/memberlist where it
/// has an equivalent setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwimSettings {
    /// The interval between the probes that a node sends. Defaults to 1 s, as in memberlist.
    pub period: Duration,
    /// How long to wait for a direct ack before starting an indirect probe. Defaults to 500 ms, as in memberlist.
    pub probe_timeout: Duration,
    /// The number of helpers in an indirect probe (k in the paper), at most [`HELPERS_MAX`]. Defaults to 3, as in
    /// memberlist. 0 disables indirect probes.
    pub helpers: usize,
    /// Scales the minimum suspicion timeout, which is `suspicion_mult * max(1, ln n)` periods for `n` members. Defaults
    /// to 4.
    ///
    /// memberlist uses the base-10 logarithm, but it also sends dedicated gossip messages. Here updates are only
    /// piggybacked on probes, so a suspicion and its refutation each need about `ln n` periods to reach every node
    /// (SWIM 2002, section 4.1).
    pub suspicion_mult: u32,
    /// The maximum suspicion timeout, as a multiple of the minimum. Defaults to 6, as in memberlist. With a value of 1,
    /// confirmations have no effect.
    pub suspicion_max_mult: u32,
    /// The number of additional accusers needed to reduce the suspicion timeout to its minimum. Defaults to 3, as in
    /// the Lifeguard paper.
    pub confirmations: u32,
    /// Scales how often each node retransmits an update, which is `retransmit_mult * ceil(log2(n + 1))` times for `n`
    /// members. Defaults to 4. memberlist uses the base-10 logarithm instead.
    pub retransmit_mult: u32,
    /// The node also pings a dead member once every this many periods. Defaults to 4.
    pub dead_every: u32,
    /// If the detector is called at least this late, it assumes that the local node was paused. Defaults to 250 ms.
    pub pause_min: Duration,
    /// Whether the node tracks its own health (Lifeguard) and lengthens its timeouts when it may be the cause of missed
    /// acks.
    pub health: Health,
    /// Whether the first period starts immediately or after a random delay.
    pub phase: Phase,
}

impl Default for SwimSettings {
    fn default() -> Self {
        Self {
            period: Duration::from_secs(1),
            probe_timeout: Duration::from_millis(500),
            helpers: 3,
            suspicion_mult: 4,
            suspicion_max_mult: 6,
            confirmations: 3,
            retransmit_mult: 4,
            dead_every: 4,
            pause_min: Duration::from_millis(250),
            health: Health::On,
            phase: Phase::Spread,
        }
    }
}

impl SwimSettings {
    /// Validates the settings.
    ///
    /// # Errors
    /// Returns an [`Error::InvalidArgument`] that names the first setting that is out of range.
    pub fn check(&self) -> Result<()> {
        let refuse = |what: &str| Err(Error::invalid(format!("swim: {what}")));
        if self.period < PERIOD_MIN || self.period > PERIOD_MAX {
            return refuse("the period must be from 1 ms to 1 h");
        }
        if self.probe_timeout.is_zero() || self.probe_timeout >= self.period {
            return refuse(
                "the probe timeout must be above 0 and below the period, to leave time for indirect probes",
            );
        }
        if self.helpers > HELPERS_MAX {
            return refuse("an indirect probe can use at most 8 helpers");
        }
        if self.confirmations > CONFIRMATIONS_MAX {
            return refuse("the number of confirmations can be at most 8");
        }
        let mults = [
            self.suspicion_mult,
            self.suspicion_max_mult,
            self.retransmit_mult,
            self.dead_every,
        ];
        if mults.iter().any(|mult| !(1..=MULT_MAX).contains(mult)) {
            return refuse("a multiplier must be from 1 to 100");
        }
        if self.pause_min.is_zero() {
            return refuse("the minimum pause must be above 0");
        }
        Ok(())
    }
}
