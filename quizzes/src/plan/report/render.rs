//! Renders the released form of a study plan as terminal text.

use super::StudyPlan;
use crate::plan::{day_text, format_days_from_now};
use crate::screen_text::ScreenText;

/// The indentation that aligns continuation lines with an activity's description.
const BESIDE: &str = "           ";

/// Renders the full study plan for a terminal that is `width` columns wide.
#[must_use]
pub fn render_plan(plan: &StudyPlan, width: usize, colour: bool) -> String {
    let mut text = ScreenText::new(width, colour);
    let (day, days) = (day_text(plan.interview_ms), format_days_from_now(plan.days));
    text.push_heading(&format!(
        "Interview on {day}, {days}; {} minutes per day",
        plan.minutes
    ));
    text.push_raw("\n")
        .push_raw(&render_today(plan, width, colour));
    if !plan.ahead.is_empty() {
        text.push_raw("\n").push_heading("Coming up");
    }
    for day in &plan.ahead {
        let lead = format!("  {:<10}  ", day.day);
        text.push_indented(&lead, &" ".repeat(lead.len()), &day.work.join(", "));
    }
    let next = plan.next_step();
    text.push_raw("\n").push_labeled("Next", &next.text);
    text.push_raw(&format!("    {}\n", next.command));
    text.into_text()
}

/// Renders only today's activities.
#[must_use]
pub fn render_today(plan: &StudyPlan, width: usize, colour: bool) -> String {
    let mut text = ScreenText::new(width, colour);
    text.push_heading("Today");
    for block in &plan.today {
        let (what, why) = (&block.what, &block.why);
        if block.is_done {
            text.push_indented("     done  ", BESIDE, &format!("{what}."));
        } else {
            let lead = format!("  {:>3} min  ", block.minutes);
            text.push_indented(&lead, BESIDE, &format!("{what}: {why}."));
            text.push_raw(&format!("{BESIDE}{}\n", block.command));
        }
    }
    text.into_text()
}
