//! The system's wall clock.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use crate::base::time::Wall;
use crate::storage::Clock;

/// The system's wall clock, in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl SystemClock {
    /// Returns the Unix time in milliseconds at which a value with this TTL expires, for use with a batch's
    /// `put_until`.
    #[must_use]
    pub fn deadline_ms(ttl: Duration) -> u64 {
        let ttl_ms = u64::try_from(ttl.as_millis()).unwrap_or(u64::MAX);
        Self.now().0.saturating_add(ttl_ms)
    }
}

impl Clock for SystemClock {
    fn now(&self) -> Wall {
        #[expect(
            clippy::disallowed_methods,
            reason = "the driver supplies real time to the engine"
        )]
        let now = SystemTime::now();
        let since = now.duration_since(UNIX_EPOCH).unwrap_or_default();
        Wall(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
    }
}
