//! Renders the plan as terminal text.

use super::{day_text, format_day_ahead, format_days_from_now};
use crate::path::units;
use crate::path_plan::task::capitalize;
use crate::path_plan::{Activity, PathPlan, Task, TaskStatus, short_names, total_minutes};
use crate::screen_text::ScreenText;

/// The indentation that aligns continuation lines with a task's description.
const BESIDE: &str = "           ";
/// The fewest later days to list. The list goes on through the first mock interview and the last sitting.
const DAYS_SHOWN_MIN: usize = 3;

impl PathPlan {
    /// Renders the path by day, for a terminal that is `width` columns wide.
    #[must_use]
    pub fn render(&self, width: usize, has_color: bool) -> String {
        let mut text = ScreenText::new(width, has_color);
        let date = match self.interview_ms.zip(self.settings.days) {
            Some((at_ms, days)) => format!(
                "Interview on {}, {}",
                day_text(at_ms),
                format_days_from_now(days)
            ),
            None => "No interview date".to_owned(),
        };
        text.push_heading(&format!(
            "{date}; {} minutes per day",
            self.settings.minutes
        ));
        let coding_round = self.describe_coding_round();
        let short_path = self.describe_short_path();
        // Both notes say which units the plan leaves out.
        let short_path = short_path.filter(|_| self.settings.is_short || coding_round.is_none());
        for notice in short_path.iter().chain(&coding_round) {
            text.push_paragraphs(notice);
        }
        text.push_raw("\n").push_heading("Today");
        let today = Vec::from_iter(self.today.iter().cloned().chain(self.units_done_ahead()));
        if today.is_empty() {
            text.push_indented("  ", "  ", "Nothing is planned for today.");
        }
        for task in &today {
            push_task(&mut text, task);
        }

        let is_mock = |task: &Task| matches!(task.activity, Activity::Mock);
        let mut days = self.days();
        let shown = days.position(|tasks| tasks.iter().any(is_mock));
        let least = self.sittings().last().map_or(0, |(day, _)| day as usize);
        let shown = shown.map_or(usize::MAX, |day| day.max(least).max(DAYS_SHOWN_MIN));
        // Leaving out a single day would save no room.
        let is_cut = self.later_days.len().saturating_sub(1) > shown;
        if !self.later_days.is_empty() {
            text.push_raw("\n").push_heading("Coming up");
        }
        let days = (1..).zip(&self.later_days);
        for (day, tasks) in days.take(if is_cut { shown } else { usize::MAX }) {
            let date = format!("  {:<10}  ", format_day_ahead(self.now_ms, day));
            let indent = " ".repeat(date.len());
            for (at, line) in self.describe_day(tasks).iter().enumerate() {
                text.push_indented(if at == 0 { &date } else { &indent }, &indent, line);
            }
        }
        if is_cut {
            text.push_indented(
                "  ",
                "  ",
                "To get the other days, add --calendar plan.ics.",
            );
        }
        text.into_text()
    }

    /// Returns the units that were done today, although they weren't among today's tasks.
    fn units_done_ahead(&self) -> impl Iterator<Item = Task> {
        let done_today = self.units_done.iter().filter(|(_, is_today)| *is_today);
        let tasks = done_today.map(|(unit, _)| {
            let mut task = Task::for_unit(unit);
            task.status = TaskStatus::Done;
            task
        });
        tasks.filter(|task| self.today.iter().all(|it| it.id != task.id))
    }

    /// Describes a later day, with a line for each unit. The tasks before and after the units share a line.
    fn describe_day(&self, tasks: &[Task]) -> Vec<String> {
        let groups = tasks.chunk_by(|task, next| task.unit().is_none() && next.unit().is_none());
        let mut lines = Vec::from_iter(groups.map(|group| match group[0].unit() {
            Some(_) => capitalize(group[0].instruction().trim_start_matches("do ")),
            None => capitalize(&short_names(group).join(", ")),
        }));
        let minutes = total_minutes(tasks);
        match lines.last_mut() {
            Some(last) if minutes > self.settings.minutes => {
                *last = format!("{last} (a longer day: {minutes} min)")
            }
            Some(_) => {}
            None => lines.push("Free practice".to_owned()),
        }
        lines
    }

    /// Says why the short path comes first, and what it leaves out, as long as some of it is left.
    fn describe_short_path(&self) -> Option<String> {
        let planned = Vec::from_iter(self.days().flatten().filter(|task| task.is_open()));
        let is_short = |task: &&Task| task.unit().is_some_and(|unit| unit.is_short);
        if !self.is_short_first || !planned.iter().any(is_short) {
            return None;
        }
        let short = units().iter().filter(|unit| unit.is_short).count();
        let lead = match self.settings.is_short {
            true => "Today you have the short path",
            false => {
                "The whole path won't fit before your interview, so this plan starts with the short path"
            }
        };
        Some(format!(
            "{lead}: {short} units, and then your interview so far. It skips Raft, Bloom filters, compaction, hot keys, caching and sizing."
        ))
    }
}

fn push_task(text: &mut ScreenText, task: &Task) {
    let lead = match task.status {
        TaskStatus::Open => format!("{} min", task.minutes),
        TaskStatus::Done => "done".to_owned(),
        TaskStatus::PutOff => "skipped".to_owned(),
    };
    text.push_indented(
        &format!("  {lead:>7}  "),
        BESIDE,
        &capitalize(&task.instruction()),
    );
    // Every unit has the same command, which follows the plan.
    if task.is_open() && task.unit().is_none() {
        text.push_raw(&format!("{BESIDE}{}\n", task.command));
    }
}
