//! The learner's time zone, which decides where one study day ends and the next begins.

use std::cell::Cell;

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::Offset;

const DAY_SECONDS: i64 = 24 * 60 * 60;

thread_local! {
    /// The offset that a page reported for the request that this thread is handling.
    static REPORTED: Cell<Option<Offset>> = const { Cell::new(None) };
}

/// Runs `work` with dates computed at `minutes` east of UTC instead of in the system's time zone. Returns `None`
/// without running it if no time zone has such an offset.
pub fn at_utc_offset<T>(minutes: i32, work: impl FnOnce() -> T) -> Option<T> {
    /// Restores the previous offset even if `work` panics, because the server reuses its threads.
    struct OffsetGuard(Option<Offset>);
    impl Drop for OffsetGuard {
        fn drop(&mut self) {
            REPORTED.set(self.0);
        }
    }
    let offset = Offset::from_seconds(minutes.checked_mul(60)?).ok()?;
    let _guard = OffsetGuard(REPORTED.replace(Some(offset)));
    Some(work())
}

/// Returns the learner's date at `at_ms`, which is in milliseconds since the Unix epoch. It uses the system's time
/// zone, except inside [`at_utc_offset`].
#[must_use]
pub fn today(at_ms: i64) -> Date {
    let (moment, offset) = timestamp_and_offset(at_ms);
    offset.to_datetime(moment).date()
}

/// Returns the learner's date at `at_ms` as the number of days since the Unix epoch.
pub(crate) fn local_day_number(at_ms: i64) -> i64 {
    day_number_at_offset(at_ms, utc_offset_seconds(at_ms))
}

/// Returns the date at `at_ms` in a time zone that is `seconds` east of UTC, as the number of days since the Unix epoch.
pub(crate) fn day_number_at_offset(at_ms: i64, seconds: i32) -> i64 {
    let moment = Timestamp::from_millisecond(at_ms).unwrap_or(Timestamp::UNIX_EPOCH);
    (moment.as_second() + i64::from(seconds)).div_euclid(DAY_SECONDS)
}

/// Returns how far the learner's time zone is east of UTC at `at_ms`, in seconds.
pub(crate) fn utc_offset_seconds(at_ms: i64) -> i32 {
    timestamp_and_offset(at_ms).1.seconds()
}

fn timestamp_and_offset(at_ms: i64) -> (Timestamp, Offset) {
    let moment = Timestamp::from_millisecond(at_ms).unwrap_or(Timestamp::UNIX_EPOCH);
    // A page has no system time zone, and asking for one would link the whole time zone database.
    #[cfg(not(feature = "record"))]
    let system = || Offset::UTC;
    #[cfg(feature = "record")]
    let system = || jiff::tz::TimeZone::system().to_offset(moment);
    (moment, REPORTED.get().unwrap_or_else(system))
}
