//! Delay and fault settings for the simulated network and its individual links.

use core::time::Duration;

use super::delay::Delay;
use crate::base::limits::RUN_SECONDS_MAX;
use crate::base::time::nanos;
use crate::{Error, Result};

/// The delay and fault settings that apply to every link without an override.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NetworkConfig {
    /// The minimum message delay, used if `delay` is `None`.
    pub delay_min: Duration,
    /// The maximum message delay, used if `delay` is `None`. Each message gets an independent delay, so messages can
    /// overtake each other.
    pub delay_max: Duration,
    /// The distribution of message delays. `None` means uniform between `delay_min` and `delay_max`.
    pub delay: Option<Delay>,
    /// The fraction of messages that are lost, from 0.0 to 1.0.
    pub loss: f64,
    /// The fraction of messages that are delivered twice, from 0.0 to 1.0. The duplicate gets an independent delay.
    pub duplicate: f64,
    /// The fraction of messages, from 0.0 to 1.0, that are delayed by an extra `reorder_by` so that later messages
    /// overtake them.
    pub reorder: f64,
    /// The extra delay added to messages that are selected for reordering.
    pub reorder_by: Duration,
}

impl Default for NetworkConfig {
    fn default() -> Self {
        Self {
            delay_min: Duration::from_millis(1),
            delay_max: Duration::from_millis(5),
            delay: None,
            loss: 0.0,
            duplicate: 0.0,
            reorder: 0.0,
            reorder_by: Duration::from_millis(10),
        }
    }
}

/// Overrides of [`NetworkConfig`] for one direction of one link. The default value overrides nothing, so setting it
/// restores the network-wide settings.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LinkConfig {
    /// The distribution of message delays on this link.
    pub delay: Option<Delay>,
    /// The fraction of messages that are lost, from 0.0 to 1.0.
    pub loss: Option<f64>,
    /// The fraction of messages that are delivered twice, from 0.0 to 1.0.
    pub duplicate: Option<f64>,
    /// The fraction of messages that are delayed by an extra `reorder_by`, from 0.0 to 1.0.
    pub reorder: Option<f64>,
    /// The extra delay added to messages that are selected for reordering.
    pub reorder_by: Option<Duration>,
}

impl NetworkConfig {
    /// Checks that every fraction and delay is within its valid range.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the name of the invalid setting and its valid range.
    pub fn check(&self) -> Result<()> {
        self.delay_distribution().check()?;
        for (name, share) in [
            ("loss", self.loss),
            ("duplicate", self.duplicate),
            ("reorder", self.reorder),
        ] {
            check_fraction(name, share)?;
        }
        check_extra_delay(self.reorder_by)
    }

    fn delay_distribution(&self) -> Delay {
        self.delay.unwrap_or(Delay::Uniform {
            min: self.delay_min,
            max: self.delay_max,
        })
    }
}

impl NetworkConfig {
    /// Creates a configuration with delays uniformly distributed between `min` and `max`, and with the fraction `loss`
    /// of messages lost.
    #[must_use]
    pub fn uniform(min: Duration, max: Duration, loss: f64) -> Self {
        Self {
            delay_min: min,
            delay_max: max,
            loss,
            ..Self::default()
        }
    }

    /// Returns a copy of this configuration with the overrides from `link` applied.
    #[must_use]
    pub fn with(&self, link: &LinkConfig) -> Self {
        Self {
            delay: link.delay.or(self.delay),
            loss: link.loss.unwrap_or(self.loss),
            duplicate: link.duplicate.unwrap_or(self.duplicate),
            reorder: link.reorder.unwrap_or(self.reorder),
            reorder_by: link.reorder_by.unwrap_or(self.reorder_by),
            ..*self
        }
    }
}

impl LinkConfig {
    /// Checks that every override that is set is within its valid range.
    ///
    /// # Errors
    /// Returns the same errors as [`NetworkConfig::check`].
    pub fn check(&self) -> Result<()> {
        self.delay.as_ref().map_or(Ok(()), Delay::check)?;
        for (name, share) in [
            ("loss", self.loss),
            ("duplicate", self.duplicate),
            ("reorder", self.reorder),
        ] {
            check_fraction(name, share.unwrap_or(0.0))?;
        }
        check_extra_delay(self.reorder_by.unwrap_or_default())
    }
}

fn check_fraction(name: &str, share: f64) -> Result<()> {
    if (0.0..=1.0).contains(&share) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{name}={share} must be between 0 and 1 (100%)"
    )))
}

fn check_extra_delay(span: Duration) -> Result<()> {
    if span <= Duration::from_secs(RUN_SECONDS_MAX) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "reorder: a message can be delayed by at most {RUN_SECONDS_MAX}s"
    )))
}

/// The effective settings for one direction of a link: the network-wide settings with the link's overrides applied.
#[derive(Clone, Copy, Debug)]
pub(super) struct LinkBehavior {
    pub(super) delay: Delay,
    pub(super) loss: f64,
    pub(super) duplicate: f64,
    pub(super) reorder: f64,
    pub(super) reorder_by_ns: u64,
}

impl LinkBehavior {
    pub(super) fn new(network: &NetworkConfig, own: Option<&LinkConfig>) -> Self {
        let own = own.copied().unwrap_or_default();
        Self {
            delay: own.delay.unwrap_or_else(|| network.delay_distribution()),
            loss: own.loss.unwrap_or(network.loss),
            duplicate: own.duplicate.unwrap_or(network.duplicate),
            reorder: own.reorder.unwrap_or(network.reorder),
            reorder_by_ns: nanos(own.reorder_by.unwrap_or(network.reorder_by)),
        }
    }
}
