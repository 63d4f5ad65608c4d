//! Says what a coding round does to the plan, for the terminal and the pages.

use super::format_day_ahead;
use crate::path::Unit;
use crate::path_plan::{PathPlan, SITTING_MINUTES};
use crate::screen_text::count_with_noun;

/// Joins `items` as in "a, b and c".
fn join_with_and(items: &[String]) -> String {
    match items {
        [earlier @ .., last] if !earlier.is_empty() => format!("{} and {last}", earlier.join(", ")),
        _ => items.concat(),
    }
}

/// Names `units` as in "unit 24 (A deleted key returns)", unless there are none.
fn name_units(units: &[&Unit]) -> Option<String> {
    let names = Vec::from_iter(
        units
            .iter()
            .map(|it| format!("{} ({})", it.number, it.title)),
    );
    let noun = if names.len() == 1 { "unit" } else { "units" };
    (!names.is_empty()).then(|| format!("{noun} {}", join_with_and(&names)))
}

impl PathPlan {
    /// Names the day of a sitting that is this many days away: `today`, or a date such as `Tue 22 Dec`.
    #[must_use]
    pub fn name_day(&self, days: i64) -> String {
        match days {
            0 => "today".to_owned(),
            _ => format_day_ahead(self.now_ms, days),
        }
    }

    /// Says when the coding round's sittings are, and what the plan gives up. Returns `None` if there is nothing to say.
    #[must_use]
    pub fn describe_coding_round(&self) -> Option<String> {
        let mut days = Vec::from_iter(self.sittings().map(|(day, _)| self.name_day(day)));
        let (count, minutes) = (days.len(), self.settings.minutes);
        days.dedup();
        let mut sentences = Vec::new();
        if count > 0 {
            let (sittings, days) = (count_with_noun(count, "sitting"), join_with_and(&days));
            sentences.push(format!(
                "The coding round gets {sittings} of {SITTING_MINUTES} minutes: {days}."
            ));
            if minutes < SITTING_MINUTES && !self.settings.is_short {
                sentences.push(format!(
                    "A sitting is never split, so its day is longer than your {minutes} minutes."
                ));
            }
            if self.is_mock_replaced {
                sentences.push("That leaves no day for the mock interview.".to_owned());
            }
        }
        let is_started = |unit: &&Unit| self.days().flatten().any(|it| it.unit() == Some(*unit));
        let (started, left_out): (Vec<_>, _) =
            self.units_left_out().into_iter().partition(is_started);
        sentences.extend(name_units(&left_out).map(|it| format!("The plan leaves out {it}.")));
        sentences
            .extend(name_units(&started).map(|it| format!("There is time for only part of {it}.")));
        (self.settings.has_coding_round && !sentences.is_empty()).then(|| sentences.join(" "))
    }
}
