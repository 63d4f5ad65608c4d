//! Records how far the nodes' wall clocks were from the true time, which bounds when a TTL can run out.
//!
//! A clock reading is in milliseconds since the start of the run. The bounds always include the true time.

use core::time::Duration;

use crate::base::time::Mono;

/// The maximum number of periods in a record. When it is full, neighboring periods are merged, which widens the bounds.
const PERIODS_MAX: usize = 4_096;
/// The initial length of a period, in milliseconds.
const PERIOD_MS: i64 = 50;

/// A period in which some node used a wrong clock.
#[derive(Clone, Copy, Debug)]
struct SkewPeriod {
    first_ms: i64,
    last_ms: i64,
    behind_ms: i64,
    ahead_ms: i64,
    /// The highest reading in this period or an earlier one.
    peak_ms: i64,
}

/// The clock skew of a run over time. It is empty if every clock was correct.
#[derive(Clone, Debug, Default)]
pub(crate) struct SkewRecord {
    periods: Vec<SkewPeriod>,
    /// The number of times that the length of a period has doubled.
    doublings: u32,
}

fn true_time_ms(at: Mono) -> i64 {
    (at.0 / 1_000_000).cast_signed()
}

impl SkewRecord {
    /// Records that a node used a clock that was `offset_ms` ahead, or behind if that is negative.
    pub(crate) fn record_offset(&mut self, at: Mono, offset_ms: i64) {
        if offset_ms != 0 {
            self.push(SkewPeriod {
                first_ms: true_time_ms(at),
                last_ms: true_time_ms(at),
                behind_ms: offset_ms.saturating_neg().max(0),
                ahead_ms: offset_ms.max(0),
                peak_ms: true_time_ms(at).saturating_add(offset_ms),
            });
        }
    }

    /// Moves the observations of `later` to the end of this record.
    pub(crate) fn append(&mut self, later: &mut Self) {
        for period in later.periods.drain(..) {
            self.push(period);
        }
    }

    fn push(&mut self, mut period: SkewPeriod) {
        if let Some(last) = self.periods.last_mut() {
            period.peak_ms = period.peak_ms.max(last.peak_ms);
            if period.last_ms - last.first_ms < PERIOD_MS << self.doublings {
                *last = SkewPeriod {
                    first_ms: last.first_ms,
                    behind_ms: last.behind_ms.max(period.behind_ms),
                    ahead_ms: last.ahead_ms.max(period.ahead_ms),
                    ..period
                };
                return;
            }
        }
        self.periods.push(period);
        if self.periods.len() > PERIODS_MAX {
            self.doublings += 1;
            for period in core::mem::take(&mut self.periods) {
                self.push(period);
            }
        }
    }

    /// Returns bounds on the lowest and the highest reading of any clock from `from` to `to`.
    pub(super) fn clock_reading_bounds_ms(&self, from: Mono, to: Option<Mono>) -> (i64, i64) {
        let (from, to) = (true_time_ms(from), to.map_or(i64::MAX, true_time_ms));
        let first = self.periods.partition_point(|it| it.last_ms < from);
        let periods = self.periods[first..]
            .iter()
            .take_while(|it| it.first_ms <= to);
        periods.fold((from, to), |(low, high), it| {
            (
                low.min(from.max(it.first_ms) - it.behind_ms),
                high.max(to.min(it.last_ms).saturating_add(it.ahead_ms)),
            )
        })
    }

    /// Returns a bound on the highest reading that any clock had reached by `at`.
    pub(super) fn max_clock_reading_ms(&self, at: Mono) -> i64 {
        let count = self
            .periods
            .partition_point(|it| it.first_ms <= true_time_ms(at));
        let last = self.periods[..count].last();
        last.map_or(0, |it| it.peak_ms).max(true_time_ms(at))
    }

    /// Returns the distance between the fastest and the slowest clock of the run, counting the true time as a clock.
    pub(super) fn max_skew(&self) -> Duration {
        let most = |side: fn(&SkewPeriod) -> i64| {
            self.periods
                .iter()
                .map(side)
                .max()
                .unwrap_or(0)
                .unsigned_abs()
        };
        Duration::from_millis(most(|it| it.behind_ms) + most(|it| it.ahead_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_record_still_bounds_every_reading() {
        let readings = (0..3 * PERIODS_MAX as i64).map(|step| {
            (
                Mono(step.unsigned_abs() * 70_000_000),
                step * 7_919 % 2_001 - 1_000,
            )
        });
        let mut record = SkewRecord::default();
        for (at, offset_ms) in readings.clone() {
            record.record_offset(at, offset_ms);
        }
        assert!(record.periods.len() <= PERIODS_MAX);
        for (at, offset_ms) in readings {
            let (low, high) = record.clock_reading_bounds_ms(at, Some(at));
            assert!(
                (low..=high.min(record.max_clock_reading_ms(at)))
                    .contains(&(true_time_ms(at) + offset_ms))
            );
        }
    }
}
