//! Says what a coding round does to the plan, for the terminal and the pages.

use super::format_day_ahead;
use crate::path_plan::{PathPlan, SITTING_MINUTES};
use crate::screen_text::count_with_noun;

/// Joins `items` as in "a, b and c".
fn join_with_and(items: &[String]) -> String {
    match items {
        [earlier @ .., last] if !earlier.is_empty() => format!("{} and {last}", earlier.join(", ")),
        _ => items.concat(),
    }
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
        let left_out = self.units_left_out().into_iter();
        let left_out = Vec::from_iter(left_out.map(|it| format!("{} ({})", it.number, it.title)));
        if !left_out.is_empty() {
            let noun = if left_out.len() == 1 { "unit" } else { "units" };
            let names = join_with_and(&left_out);
            sentences.push(format!("The plan leaves out {noun} {names}."));
        }
        (self.settings.has_coding_round && !sentences.is_empty()).then(|| sentences.join(" "))
    }
}
