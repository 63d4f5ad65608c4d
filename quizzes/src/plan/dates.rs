//! Parses and formats the interview date. A date is stored as noon UTC, so that it is the same in every time zone,
//! while "today" follows the learner's local time zone.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, Unit};

use crate::typed::{parse_date, today};

/// The UTC hour at which an interview date is stored.
const INTERVIEW_HOUR: i8 = 12;
/// The maximum number of days between today and the interview.
pub const DAYS_AHEAD_MAX: i64 = 3 * 366;

/// Parses an interview date, and returns noon UTC on that day in milliseconds since the Unix epoch.
///
/// # Errors
/// Returns a message if [`parse_date`] can't parse the text, or if the date is in the past or too far ahead.
pub fn parse_interview_date(text: &str, now_ms: i64) -> Result<i64, String> {
    let today = today(now_ms);
    let date = parse_date(text, today)?;
    if date < today {
        return Err(format!("{date} is in the past; today is {today}"));
    }
    if days_between_dates(today, date) > DAYS_AHEAD_MAX {
        return Err(format!("{date} is more than three years ahead"));
    }
    noon_utc_ms(date)
}

/// Returns whether the interview is today or later, by the learner's calendar.
pub(crate) fn is_upcoming(interview_ms: i64, now_ms: i64) -> bool {
    utc_date(interview_ms) >= today(now_ms)
}

/// Describes a number of days from now: `today`, `tomorrow` or `in 5 days`.
pub(crate) fn format_days_from_now(days: i64) -> String {
    match days {
        0 => "today".to_owned(),
        1 => "tomorrow".to_owned(),
        days => format!("in {days} days"),
    }
}

fn noon_utc_ms(date: Date) -> Result<i64, String> {
    let noon = date.at(INTERVIEW_HOUR, 0, 0, 0).to_zoned(TimeZone::UTC);
    noon.map(|noon| noon.timestamp().as_millisecond())
        .map_err(|error| error.to_string())
}

/// Formats an interview date, such as `Sat 19 Dec 2026`.
#[must_use]
pub fn day_text(interview_ms: i64) -> String {
    utc_date(interview_ms).strftime("%a %-d %b %Y").to_string()
}

/// Formats the date `days` days after the learner's local date, such as `Tue 22 Dec`.
pub(crate) fn format_day_ahead(now_ms: i64, days: i64) -> String {
    let day = today(now_ms).checked_add(jiff::Span::new().days(days));
    day.map_or_else(
        |_| String::new(),
        |day| day.strftime("%a %-d %b").to_string(),
    )
}

/// Returns the number of days from the learner's local date to the interview, or 0 if the interview is today or in the
/// past.
#[must_use]
pub fn days_between(now_ms: i64, interview_ms: i64) -> i64 {
    days_between_dates(today(now_ms), utc_date(interview_ms)).max(0)
}

fn days_between_dates(from: Date, to: Date) -> i64 {
    let span = from.until((Unit::Day, to));
    span.map_or(0, |span| i64::from(span.get_days()))
}

fn utc_date(interview_ms: i64) -> Date {
    let moment = Timestamp::from_millisecond(interview_ms).unwrap_or(Timestamp::UNIX_EPOCH);
    moment.to_zoned(TimeZone::UTC).date()
}

#[cfg(test)]
mod tests {
    use super::{day_text, days_between, parse_interview_date};
    use crate::learner::memory::DAY_MS;

    /// 2026-11-28 at 10:00 UTC.
    const NOW_MS: i64 = 1_795_860_000_000;

    #[test]
    fn dates_are_parsed_formatted_and_subtracted() {
        assert_eq!(day_text(NOW_MS), "Sat 28 Nov 2026");
        let interview = parse_interview_date("2026-12-19", NOW_MS).unwrap();
        assert_eq!(day_text(interview), "Sat 19 Dec 2026");
        assert_eq!(days_between(NOW_MS, interview), 21);
        assert_eq!(days_between(interview, NOW_MS), 0);
        assert_eq!(days_between(NOW_MS, NOW_MS + DAY_MS), 1);
        assert!(parse_interview_date("2026-11-28", NOW_MS).is_ok(), "today");
    }

    #[test]
    fn an_invalid_interview_date_is_rejected_with_an_explanation() {
        for (day, part) in [
            ("soon", "write it as 2026-12-19"),
            ("2026-13-01", "2026-13-01 does not exist"),
            ("", "write it as"),
            ("2026-11-27", "is in the past; today is 2026-11-28"),
            ("2099-01-01", "three years"),
        ] {
            let error = parse_interview_date(day, NOW_MS).unwrap_err();
            assert!(error.contains(part), "{day}: {error}");
        }
    }
}
