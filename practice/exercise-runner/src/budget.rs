//! Time budgets for checks. WebAssembly has no system clock, so there the embedding program supplies one.

use std::sync::OnceLock;
use std::time::Duration;

static CLOCK: OnceLock<fn() -> Duration> = OnceLock::new();

/// Replaces the system's monotonic clock. Has no effect after the first budget has been started.
pub(crate) fn set_clock(clock: fn() -> Duration) {
    CLOCK.get_or_init(|| clock);
}

#[expect(
    clippy::disallowed_methods,
    reason = "the learner waits for a check in real time"
)]
fn system_clock() -> Duration {
    static START: OnceLock<std::time::Instant> = OnceLock::new();
    START.get_or_init(std::time::Instant::now).elapsed()
}

fn now() -> Duration {
    CLOCK.get_or_init(|| system_clock)()
}

/// A limit on elapsed time. Checks must use this instead of `Instant`, which panics in the browser.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeBudget {
    end: Duration,
}

impl TimeBudget {
    /// Starts a budget that lasts for `span`.
    pub(crate) fn new(span: Duration) -> Self {
        Self { end: now() + span }
    }

    pub(crate) fn is_exhausted(self) -> bool {
        now() > self.end
    }
}
