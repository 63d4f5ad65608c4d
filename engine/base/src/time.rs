//! Monotonic time and wall-clock time. A node receives both with every input and never reads a clock itself.

use core::fmt;
use core::time::Duration;

/// A point on the monotonic clock: nanoseconds since the cluster started. Deadlines and timers use it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Mono(pub u64);

/// A node's wall-clock time, in milliseconds since the Unix epoch. Version timestamps use it. It may be skewed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Wall(pub u64);

/// A node's monotonic time and wall-clock time at the same instant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Now {
    /// The monotonic clock.
    pub mono: Mono,
    /// The wall-clock time, including this node's clock skew.
    pub wall: Wall,
}

impl Mono {
    /// Returns the instant `span` after this one, saturating on overflow.
    #[must_use]
    pub fn after(self, span: Duration) -> Self {
        Self(self.0.saturating_add(nanos(span)))
    }

    /// Returns the time elapsed since `earlier`, or zero if `earlier` is in the future.
    #[must_use]
    pub fn since(self, earlier: Self) -> Duration {
        Duration::from_nanos(self.0.saturating_sub(earlier.0))
    }
}

/// Converts `span` to nanoseconds, saturating at `u64::MAX`.
#[must_use]
pub fn nanos(span: Duration) -> u64 {
    u64::try_from(span.as_nanos()).unwrap_or(u64::MAX)
}

impl fmt::Display for Mono {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", Pretty(Duration::from_nanos(self.0)))
    }
}

/// Formats an instant with enough precision to tell nearby events apart late in a run, such as `1.25ms` or `10.0012s`.
#[must_use]
pub fn format_instant(at: Mono) -> String {
    match at.0 {
        0 => "0".to_owned(),
        1..1_000_000_000 => Pretty(Duration::from_nanos(at.0)).to_string(),
        ns => format!(
            "{}.{:04}s",
            ns / 1_000_000_000,
            ns % 1_000_000_000 / 100_000
        ),
    }
}

/// A duration in microseconds that a script parses back exactly: `250us`, `333333.333us`.
#[doc(hidden)]
pub struct ExactMicros(pub Duration);

impl fmt::Display for ExactMicros {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.subsec_nanos() % 1_000 {
            0 => write!(f, "{}us", self.0.as_micros()),
            ns => write!(f, "{}.{ns:03}us", self.0.as_micros()),
        }
    }
}

/// Displays a duration in a human-readable form, such as `250us`, `1.5ms` or `2s`.
#[derive(Clone, Copy, Debug)]
pub struct Pretty(pub Duration);

impl fmt::Display for Pretty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ns = nanos(self.0);
        let (unit, name) = match ns {
            0..1_000 => return write!(f, "{ns}ns"),
            1_000..1_000_000 => (1_000, "us"),
            1_000_000..1_000_000_000 => (1_000_000, "ms"),
            _ => (1_000_000_000, "s"),
        };
        let hundredths = ns / (unit / 100);
        let (whole, rest) = (hundredths / 100, hundredths % 100);
        match rest {
            0 => write!(f, "{whole}{name}"),
            rest if rest % 10 == 0 => write!(f, "{whole}.{}{name}", rest / 10),
            rest => write!(f, "{whole}.{rest:02}{name}"),
        }
    }
}
