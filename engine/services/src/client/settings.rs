//! The clients' retry policy and counters.

use core::fmt;
use core::time::Duration;

use kvorum_base::limits::RUN_SECONDS_MAX;
use kvorum_base::time::ExactMicros;
use kvorum_base::{Error, Result};

use crate::format_on_off;

const RETRIES_MAX: u32 = 10;
/// The longest backoff or hedge delay. Doubling the backoff stops here too.
pub(super) const DELAY_MAX: Duration = Duration::from_secs(60);

/// The settings of a [`RetryingClient`](super::RetryingClient). By default, it sends each request once.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ClientSettings {
    /// How long a client waits for one attempt, unless the request has its own timeout. `None` uses the cluster's.
    pub timeout: Option<Duration>,
    /// How many times a client retries a request that was unavailable, overloaded or ambiguous.
    pub retries: u32,
    /// The delay before the first retry. It doubles with each retry.
    pub backoff: Duration,
    /// Whether a client waits for a random part of the backoff delay.
    pub jitter: bool,
    /// The retry budget: the retries and hedged reads that each new request earns, from 0.0 to 1.0. `None` means no limit.
    pub budget: Option<f64>,
    /// How long a get waits before it is also sent to another node.
    pub hedge: Option<Duration>,
    /// Whether a write without an idempotency key gets one, which all of its attempts share.
    pub idempotent: bool,
}

impl ClientSettings {
    pub(super) fn validate(&self) -> Result<()> {
        let timeouts = Duration::from_millis(1)..=Duration::from_secs(RUN_SECONDS_MAX);
        let needs_retries = [
            ("backoff", !self.backoff.is_zero()),
            ("idempotent", self.idempotent),
            ("budget", self.budget.is_some() && self.hedge.is_none()),
        ];
        let unused = needs_retries.iter().find(|it| it.1 && self.retries == 0);
        let problem = if self.timeout.is_some_and(|it| !timeouts.contains(&it)) {
            format!("timeout must be between 1ms and {RUN_SECONDS_MAX}s")
        } else if self.retries > RETRIES_MAX {
            format!("retries must be at most {RETRIES_MAX}")
        } else if self.backoff.max(self.hedge.unwrap_or_default()) > DELAY_MAX {
            format!("backoff and hedge must be at most {DELAY_MAX:?}")
        } else if self.budget.is_some_and(|it| !(0.0..=1.0).contains(&it)) {
            "budget must be between 0 and 1 (100%)".to_owned()
        } else if let Some((name, _)) = unused {
            format!("{name}= has no effect without retries; add retries=2, or remove it")
        } else if self.jitter && self.backoff.is_zero() {
            "jitter=on has no effect without a backoff; add backoff=50ms, or remove it".to_owned()
        } else {
            return Ok(());
        };
        Err(Error::invalid(problem))
    }
}

/// Formats the settings in script syntax.
impl fmt::Display for ClientSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "retries={} backoff={} jitter={} idempotent={}",
            self.retries,
            ExactMicros(self.backoff),
            format_on_off(self.jitter),
            format_on_off(self.idempotent)
        )?;
        for (name, span) in [("timeout", self.timeout), ("hedge", self.hedge)] {
            if let Some(span) = span {
                write!(f, " {name}={}", ExactMicros(span))?;
            }
        }
        self.budget.map_or(Ok(()), |it| write!(f, " budget={it}"))
    }
}

/// What the clients have done since their policy was set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ClientCounters {
    /// The requests, not counting their retries.
    pub requests: u64,
    /// The attempts that a client abandoned because no response arrived in time.
    pub timeouts: u64,
    /// The retries that were sent.
    pub retries: u64,
    /// The hedged reads that were sent.
    pub hedges: u64,
    /// The retries and hedged reads that the budget didn't allow.
    pub throttled: u64,
}
