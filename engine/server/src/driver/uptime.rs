//! A monotonic clock that keeps counting while the machine is suspended.
//!
//! On Linux and macOS, [`Instant`](std::time::Instant) stops during a suspend. After waking, a node would conclude that
//! its wall clock had jumped, keep using the old time, and reject the timestamps of its peers. With this clock a suspend
//! looks like any other long pause.

use core::time::Duration;

/// Measures the time since a node started.
#[derive(Debug)]
pub(super) struct UptimeClock {
    started: Duration,
}

impl UptimeClock {
    pub(super) fn start() -> Self {
        Self {
            started: read_monotonic_clock(),
        }
    }

    pub(super) fn elapsed(&self) -> Duration {
        read_monotonic_clock().saturating_sub(self.started)
    }
}

/// On macOS, `CLOCK_MONOTONIC` includes suspends. On Linux, only `CLOCK_BOOTTIME` does.
#[cfg(unix)]
fn read_monotonic_clock() -> Duration {
    use rustix::time::{ClockId, clock_gettime};

    #[cfg(target_os = "linux")]
    let now = clock_gettime(ClockId::Boottime);
    #[cfg(not(target_os = "linux"))]
    let now = clock_gettime(ClockId::Monotonic);
    Duration::try_from(now).expect("a monotonic clock is never negative")
}

/// On Windows, `Instant` uses the performance counter, which includes suspends.
#[cfg(not(unix))]
fn read_monotonic_clock() -> Duration {
    use std::sync::LazyLock;
    use std::time::Instant;

    static FIRST_READ: LazyLock<Instant> = LazyLock::new(Instant::now);
    FIRST_READ.elapsed()
}
