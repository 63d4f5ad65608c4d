//! The wall clock that provides the timestamp of each saved answer.

use kvorum::live::SystemClock;
use kvorum::storage::Clock as _;

/// A source of the current time for a quiz session, which tests can replace.
pub trait Clock {
    /// Returns the current time in milliseconds since the Unix epoch.
    fn now_ms(&self) -> i64;
}

impl Clock for SystemClock {
    fn now_ms(&self) -> i64 {
        i64::try_from(self.now().0).unwrap_or(i64::MAX)
    }
}
