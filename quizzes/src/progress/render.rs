//! Renders the progress report as terminal text.

use super::{NextStep, ProgressReport, StudyDay, StudyHistory, WeakTopic};
use crate::bank::Bank;
use crate::error::QuizError;
use crate::path::{PathProgress, Unit, UnitState, units};
use crate::plan::{day_text, days_between, format_days_from_now, is_upcoming};
use crate::screen_text::{ScreenText, Tone, count_with_noun};
use crate::store::{InterviewPlan, StudyStore};

/// The maximum number of weak topics to list. A longer list wouldn't tell the learner where to focus.
const WEAK_SHOWN_MAX: usize = 5;
/// The columns that a unit's row needs besides the title, for its number, its status and the spaces between them.
const ROW_COLUMNS: usize = 19;

/// Renders the learner's progress at `now_ms` for a terminal that is `width` columns wide. The report shows the number
/// of learned units, the state of each unit, the history and the weak topics.
///
/// # Errors
/// Returns [`QuizError::Record`] if the progress database can't be read.
pub fn render_progress(
    record: &dyn StudyStore,
    bank: &Bank,
    now_ms: i64,
    width: usize,
    colour: bool,
) -> Result<String, QuizError> {
    let report = ProgressReport::load(record, bank, now_ms)?;
    let mut text = ScreenText::new(width, colour);
    let streak_days = report.history.streak_days;
    let status = describe_status(record.plan()?, streak_days, now_ms);
    if report.figure.answers > 0 {
        text.push_heading(&report.figure.can_say_line());
    }
    text.push_heading(&report.figure.to_string());
    if !status.is_empty() {
        text.push_paragraphs(&status);
    }
    text.push_raw("\n");
    for row in &report.lessons {
        let own = Vec::from_iter(units().iter().filter(|unit| unit.lesson == row.lesson));
        if own.is_empty() && row.exercises_tried == 0 {
            continue;
        }
        text.push_heading(&format!("Lesson {}: {}", row.lesson, row.title));
        for unit in own {
            render_unit_row(&mut text, unit, &report.path);
        }
        if row.exercises_tried > 0 {
            let (passed, tried, minutes) = (
                row.exercises_passed,
                row.exercises_tried,
                row.exercise_minutes,
            );
            let line = format!("exercises: {passed} passed, {tried} attempted, {minutes} min");
            text.push_indented("     ", "     ", &line);
        }
    }
    render_history(&mut text, &report.history);
    render_weak_topics(&mut text, &report.weak);
    render_next_step(&mut text, &NextStep::continue_path());
    Ok(text.into_text())
}

pub(crate) fn render_next_step(text: &mut ScreenText, next: &NextStep) {
    text.push_raw("\n").push_labeled("Next", &next.text);
    text.push_raw(&format!("    {}\n", next.command));
}

/// Describes the interview's date and the streak.
fn describe_status(plan: Option<InterviewPlan>, streak_days: u32, now_ms: i64) -> String {
    let streak =
        (streak_days > 1).then(|| format!("You have studied {streak_days} days in a row."));
    let day = match plan {
        Some(plan) if is_upcoming(plan.interview_ms, now_ms) => {
            let days = format_days_from_now(days_between(now_ms, plan.interview_ms));
            let on = day_text(plan.interview_ms);
            Some(format!("Interview on {on}, {days}."))
        }
        _ => None,
    };
    Vec::from_iter([day, streak].into_iter().flatten()).join(" ")
}

fn render_unit_row(text: &mut ScreenText, unit: &Unit, path: &PathProgress) {
    let longest = units().iter().map(|it| it.title.chars().count()).max();
    let columns = longest.unwrap_or(0).min(text.width() - ROW_COLUMNS);
    let status = match path.state(unit) {
        UnitState::New => "to do".into(),
        UnitState::Done => text.colorize(Tone::Bad, "not learned"),
        UnitState::Learned => text.colorize(Tone::Good, "learned"),
    };
    let (number, title) = (unit.number, truncate(&unit.title, columns));
    text.push_raw(&format!("{number:>3}  {title:<columns$}  {status}\n"));
}

fn render_history(text: &mut ScreenText, history: &StudyHistory) {
    let totals = history.totals;
    let done = [
        (totals.challenges, "challenge", " passed"),
        (totals.drawings, "drawing", " from memory"),
        (totals.interviews, "mock interview", ""),
    ];
    let done = done.into_iter().filter(|(count, ..)| *count > 0);
    let done = Vec::from_iter(done.map(|(count, noun, end)| count_with_noun(count, noun) + end));
    let has_answers = history.days.iter().any(|day| day.answers > 0);
    if has_answers || !done.is_empty() {
        text.push_raw("\n").push_heading("History");
    }
    if !done.is_empty() {
        text.push_labeled("In all", &format!("{}.", done.join(", ")));
    }
    if has_answers {
        text.push_labeled("Trend", &render_trend(&history.days));
    }
}

/// Renders a sparkline of the daily scores, followed by weekly totals such as `last week 63% of 40 correct`.
fn render_trend(days: &[StudyDay]) -> String {
    const MARKS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
    let mark = |day: &StudyDay| match (8 * day.right).checked_div(day.answers) {
        None => '.',
        Some(eighth) => MARKS[(eighth as usize).min(7)],
    };
    let marks: String = days.iter().map(mark).collect();
    let weeks = ["3 weeks ago", "2 weeks ago", "last week", "this week"];
    let told = days.chunks(7).zip(weeks).filter_map(|(days, name)| {
        let answers: u32 = days.iter().map(|day| day.answers).sum();
        let right: u32 = days.iter().map(|day| day.right).sum();
        let share = (100 * right).checked_div(answers)?;
        Some(format!("{name} {share}% of {answers} correct"))
    });
    let told: Vec<String> = told.collect();
    let legend = "(daily percentage of correct answers)";
    format!("{marks}  {legend}\n{}.", told.join(", "))
}

fn render_weak_topics(text: &mut ScreenText, weak: &[WeakTopic]) {
    if !weak.is_empty() {
        text.push_raw("\n").push_heading("Weak topics");
    }
    let lines = weak.iter().take(WEAK_SHOWN_MAX).map(|topic| {
        let quote = if topic.is_misconception { "\"" } else { "" };
        let (name, truth) = (&topic.mistake.name, &topic.mistake.truth);
        format!("{quote}{name}{quote} {truth}")
    });
    text.push_list("Topic", "  - ", &Vec::from_iter(lines));
}

fn truncate(title: &str, columns: usize) -> String {
    if title.chars().count() <= columns {
        return title.to_owned();
    }
    let kept: String = title.chars().take(columns - 2).collect();
    format!("{}..", kept.trim_end())
}
