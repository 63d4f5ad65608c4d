//! The clocks of a simulated machine: virtual time plus injected skew and drift.

use core::fmt;
use core::time::Duration;

use crate::NodeId;
use crate::base::time::{Mono, Pretty, Wall, nanos};
use crate::causal::HLC_AHEAD_MS_MAX;

/// The initial time of every simulated wall clock, 2026-01-01T00:00:00Z, in nanoseconds since the Unix epoch.
const WALL_START_NS: i64 = 1_767_225_600_000_000_000;
/// The time on a correct wall clock when a run starts.
pub const WALL_START: Wall = Wall(WALL_START_NS as u64 / 1_000_000);
/// The maximum clock drift in either direction, in parts per million. At this limit, a clock runs almost twice as fast
/// or almost stops.
pub const DRIFT_PPM_MAX: i32 = 999_999;
/// The maximum drift of a monotonic clock in either direction, in parts per million. It keeps every timeout finite.
const MONOTONIC_DRIFT_PPM_MAX: i32 = 800_000;
const MILLION: i128 = 1_000_000;

/// A fault in a machine's wall clock. In the leader-based modes, drift also changes the rate of the monotonic clock, by
/// at most 80%, which affects timeouts and leases. In leaderless mode, timers always fire on time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockFault {
    /// The clock jumps forward by this duration.
    Ahead(Duration),
    /// The clock jumps backward by this duration.
    Behind(Duration),
    /// The clock starts to gain `ppm` microseconds per second, or to lose them if `ppm` is negative, up to
    /// [`DRIFT_PPM_MAX`]. Any existing skew remains.
    Drift {
        /// The drift rate, in parts per million.
        ppm: i32,
    },
    /// The clock is reset to the correct time and stops drifting.
    Fine,
}

impl fmt::Display for ClockFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ahead(span) => write!(f, "+{}", Pretty(*span)),
            Self::Behind(span) => write!(f, "-{}", Pretty(*span)),
            Self::Drift { ppm } => write!(f, "drift {ppm}ppm"),
            Self::Fine => f.write_str("fine"),
        }
    }
}

/// A simulated wall clock, defined by its skew at some instant and its drift rate since then.
#[derive(Clone, Debug, Default)]
pub struct MachineClock {
    skew_ns: i64,
    skewed_at: Mono,
    drift_ppm: i32,
}

impl MachineClock {
    /// Returns the clock's reading at virtual time `now`, clamped between the Unix epoch and the largest representable
    /// time.
    #[must_use]
    pub fn wall(&self, now: Mono) -> Wall {
        let true_ns = WALL_START_NS.saturating_add(i64::try_from(now.0).unwrap_or(i64::MAX));
        let shown_ns = true_ns.saturating_add(self.skew_ns(now)).max(0);
        Wall(shown_ns as u64 / 1_000_000)
    }

    /// Returns the clock's offset from the true time at `now`, in nanoseconds.
    fn skew_ns(&self, now: Mono) -> i64 {
        if self.drift_ppm == 0 {
            return self.skew_ns;
        }
        let ran_ns = i128::from(now.0.saturating_sub(self.skewed_at.0));
        let gained_ns = ran_ns * i128::from(self.drift_ppm) / MILLION;
        self.skew_ns.saturating_add(clamp_i64(gained_ns))
    }

    /// Applies `fault` to the clock at virtual time `now`.
    pub fn apply_fault(&mut self, now: Mono, fault: ClockFault) {
        self.skew_ns = self.skew_ns(now);
        self.skewed_at = now;
        match fault {
            ClockFault::Ahead(span) => self.jump(i128::from(nanos(span))),
            ClockFault::Behind(span) => self.jump(-i128::from(nanos(span))),
            ClockFault::Drift { ppm } => self.drift_ppm = ppm,
            ClockFault::Fine => *self = Self::default(),
        }
    }

    fn jump(&mut self, by_ns: i128) {
        self.skew_ns = self.skew_ns.saturating_add(clamp_i64(by_ns));
    }
}

/// Returns how far `wall` is ahead of the true time at `now`, in milliseconds.
pub(crate) fn wall_offset_ms(wall: Wall, now: Mono) -> i64 {
    clamp_i64(i128::from(wall.0) - i128::from(MachineClock::default().wall(now).0))
}

/// A simulated monotonic clock. Its rate can change, but it never jumps.
#[derive(Clone, Debug, Default)]
pub(crate) struct MonotonicClock {
    /// The virtual time at which the rate last changed.
    changed_at: Mono,
    /// The clock's reading at that time.
    reading_then: Mono,
    drift_ppm: i32,
}

impl MonotonicClock {
    /// Returns the clock's reading at virtual time `now`.
    pub(crate) fn reading_at(&self, now: Mono) -> Mono {
        let ran_ns = now.0.saturating_sub(self.changed_at.0);
        let counted_ns = match self.drift_ppm {
            0 => ran_ns,
            _ => saturate_u64(u128::from(ran_ns) * self.rate_ppm() / MILLION as u128),
        };
        Mono(self.reading_then.0.saturating_add(counted_ns))
    }

    /// Returns the first virtual time at which the clock reads at least `reading`, if its rate doesn't change.
    pub(crate) fn time_of_reading(&self, reading: Mono) -> Mono {
        let counted_ns = reading.0.saturating_sub(self.reading_then.0);
        let ran_ns = match self.drift_ppm {
            0 => counted_ns,
            _ => saturate_u64((u128::from(counted_ns) * MILLION as u128).div_ceil(self.rate_ppm())),
        };
        Mono(self.changed_at.0.saturating_add(ran_ns))
    }

    /// Returns the nanoseconds that the clock counts per million nanoseconds of virtual time.
    fn rate_ppm(&self) -> u128 {
        (MILLION + i128::from(self.drift_ppm)) as u128
    }

    pub(crate) fn set_drift(&mut self, now: Mono, ppm: i32) {
        *self = Self {
            changed_at: now,
            reading_then: self.reading_at(now),
            drift_ppm: ppm.clamp(-MONOTONIC_DRIFT_PPM_MAX, MONOTONIC_DRIFT_PPM_MAX),
        };
    }
}

fn saturate_u64(ns: u128) -> u64 {
    u64::try_from(ns).unwrap_or(u64::MAX)
}

fn clamp_i64(ns: i128) -> i64 {
    let (low, high) = (i128::from(i64::MIN), i128::from(i64::MAX));
    ns.clamp(low, high) as i64
}

/// Describes a node whose wall clock is `skew_ms` ahead of the time that it uses.
pub(crate) fn describe_clock_correction(node: NodeId, skew_ms: i64) -> String {
    let direction = match skew_ms {
        0 => return format!("{node} uses its own wall clock again"),
        1.. => "ahead of",
        _ => "behind",
    };
    let seconds = (skew_ms.unsigned_abs() + 500) / 1_000;
    format!(
        "{node} ignores its wall clock, which is {seconds}s {direction} the cluster's time (the limit is {}s)",
        HLC_AHEAD_MS_MAX / 1_000
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second(number: u64) -> Mono {
        Mono(number * 1_000_000_000)
    }

    #[test]
    fn clock_drift_and_jumps_apply_from_the_current_reading() {
        let mut clock = MachineClock::default();
        let start = clock.wall(Mono(0)).0;
        assert_eq!(clock.wall(second(5)).0 - start, 5_000);
        clock.apply_fault(second(10), ClockFault::Drift { ppm: 1_000 });
        assert_eq!(clock.wall(second(10)).0 - start, 10_000);
        assert_eq!(clock.wall(second(110)).0 - start, 110_100);
        clock.apply_fault(second(110), ClockFault::Behind(Duration::from_secs(60)));
        assert_eq!(clock.wall(second(110)).0 - start, 50_100);
        clock.apply_fault(second(110), ClockFault::Drift { ppm: -999_999 });
        assert_eq!(clock.wall(second(120)).0 - start, 50_100);
        clock.apply_fault(second(120), ClockFault::Fine);
        assert_eq!(clock.wall(second(121)).0 - start, 121_000);
    }

    #[test]
    fn a_clock_saturates_instead_of_overflowing() {
        let mut clock = MachineClock::default();
        for _ in 0..3 {
            clock.apply_fault(Mono(1), ClockFault::Behind(Duration::MAX));
        }
        assert_eq!(clock.wall(Mono(u64::MAX)), Wall(0));
        for _ in 0..3 {
            clock.apply_fault(Mono(1), ClockFault::Ahead(Duration::MAX));
        }
        clock.apply_fault(Mono(1), ClockFault::Drift { ppm: DRIFT_PPM_MAX });
        assert_eq!(
            clock.wall(Mono(u64::MAX)),
            Wall(i64::MAX as u64 / 1_000_000)
        );
    }
}
