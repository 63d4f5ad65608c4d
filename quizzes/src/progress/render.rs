//! Renders the progress report as terminal text.

use super::{LessonProgress, Progress, Trend};
use crate::bank::Bank;
use crate::error::QuizError;
use crate::lesson::lesson_title;
use crate::plan::{day_text, days_between, format_days_from_now, is_upcoming};
use crate::screen_text::{ScreenText, Tone, to_percent};
use crate::store::{Calibration, DayCount, StudyStore};

/// The maximum number of misconceptions to list. A longer list wouldn't tell the learner where to focus.
const WEAK_SHOWN_MAX: usize = 5;
/// The minimum number of answers needed to show how accurate the predictions were.
const CALIBRATION_ANSWERS_MIN: u32 = 20;

/// The note shown instead of the usual explanation until the learner has answered a question.
const NOT_MEASURED: &str = "You haven't answered any questions yet, so this is a default estimate. For a better \
    one, take the placement test: kvorum quiz --place";

/// The width of a readiness bar in columns, in a normal and in a narrow terminal.
const BAR_COLUMNS: usize = 20;
const BAR_COLUMNS_NARROW: usize = 8;
/// Terminals with fewer columns than this use the narrow layout.
const NARROW: usize = 64;
/// The columns that a lesson's row needs besides the title and the bar, for the lesson number, score and counts.
const COUNT_COLUMNS: usize = 33;

/// Renders the learner's progress at `now_ms` for a terminal that is `width` columns wide. The report shows the
/// readiness for each lesson, the trend, remaining misconceptions, prediction accuracy and the next step.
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
    let progress = Progress::gather(record, bank, now_ms)?;
    Ok(render_report(&progress, now_ms, width, colour))
}

/// Renders a report that was gathered at `now_ms`, like [`render_progress`].
#[must_use]
pub fn render_report(progress: &Progress, now_ms: i64, width: usize, colour: bool) -> String {
    let mut text = ScreenText::new(width, colour);
    let readiness = progress.readiness;
    text.push_heading(&format!(
        "Estimated exam score: {}% (90% interval: {} to {}%)",
        to_percent(readiness.share),
        to_percent(readiness.low),
        to_percent(readiness.high)
    ));
    text.push_paragraphs(match progress.measured {
        0 => NOT_MEASURED,
        _ => {
            "This is how you would score today on questions that you haven't seen, including lucky guesses."
        }
    });
    text.push_paragraphs(&describe_interview_status(progress, now_ms))
        .push_raw("\n");
    for lesson in &progress.lessons {
        render_lesson_row(&mut text, lesson);
    }
    let legend = "# lower bound, = 90% interval; known: your last answer was correct";
    text.push_indented("    ", "    ", legend);
    if progress.trend.days.iter().any(|day| day.answers > 0) {
        text.push_raw("\n")
            .push_labeled("Trend", &render_trend(&progress.trend));
    }
    if !progress.weak.is_empty() {
        text.push_raw("\n")
            .push_heading("Misconceptions to work on");
    }
    let weak = progress.weak.iter().take(WEAK_SHOWN_MAX);
    let weak = weak.map(|weak| format!("\"{}\" {}", weak.name, weak.truth));
    text.push_list("Misconception", "  - ", &weak.collect::<Vec<_>>());
    render_calibration(&mut text, &progress.calibration);
    text.push_raw("\n");
    render_next_step(&mut text, progress);
    text.into_text()
}

/// Renders the lesson with the most room to improve, and the study plan's next step.
fn render_next_step(text: &mut ScreenText, progress: &Progress) {
    if let Some(raise) = progress.raises.as_ref().filter(|_| progress.measured > 0) {
        let title = lesson_title(raise.lesson).unwrap_or_default();
        let what = format!("lesson {}, {title}.", raise.lesson);
        text.push_labeled("Most room to improve", &what);
    }
    text.push_labeled("Next", &progress.next.text);
    text.push_raw(&format!("    {}\n", progress.next.command));
}

fn describe_interview_status(progress: &Progress, now_ms: i64) -> String {
    let due = match progress.due {
        0 => "Nothing is due for review.".to_owned(),
        1 => "1 question is due for review.".to_owned(),
        due => format!("{due} questions are due for review."),
    };
    let streak = match progress.trend.streak_days {
        0 | 1 => String::new(),
        days => format!(" You have studied {days} days in a row."),
    };
    let day = match progress.plan {
        Some(plan) if is_upcoming(plan.interview_ms, now_ms) => {
            let days = format_days_from_now(days_between(now_ms, plan.interview_ms));
            let on = day_text(plan.interview_ms);
            format!("Interview on {on}, {days}. ")
        }
        _ => String::new(),
    };
    format!("{day}{due}{streak}")
}

fn render_lesson_row(text: &mut ScreenText, lesson: &LessonProgress) {
    let readiness = lesson.readiness;
    let bar = match text.width() < NARROW {
        true => BAR_COLUMNS_NARROW,
        false => BAR_COLUMNS,
    };
    let columns = |share: f64| (share * bar as f64).round() as usize;
    let (low, high) = (columns(readiness.low), columns(readiness.high).min(bar));
    let sure = "#".repeat(low);
    let unsure = "=".repeat(high.saturating_sub(low));
    let empty = ".".repeat(bar - high.max(low));
    let title_columns = text.width().saturating_sub(bar + COUNT_COLUMNS).max(8);
    let title = truncate(lesson.title, title_columns);
    let share = to_percent(readiness.share);
    let mut counts = format!("{share:>3}%  {}/{} known", lesson.known, lesson.questions);
    if lesson.due > 0 {
        let due = format!(", {} due", lesson.due);
        if title_columns + bar + 6 + counts.len() + due.len() <= text.width() {
            counts.push_str(&due);
        }
    }
    let row = format!(
        "{:>3} {title:<title_columns$} {}{unsure}{empty} {counts}\n",
        lesson.lesson,
        text.colorize(Tone::Good, &sure)
    );
    text.push_raw(&row);
    if lesson.exercises_tried > 0 {
        let (passed, tried) = (lesson.exercises_passed, lesson.exercises_tried);
        let minutes = lesson.exercise_minutes;
        text.push_raw(&format!(
            "    exercises: {passed} passed, {tried} attempted, {minutes} min\n"
        ));
    }
}

/// Renders a sparkline of the daily scores, followed by weekly totals such as `last week 63% of 40 correct`.
fn render_trend(trend: &Trend) -> String {
    const MARKS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
    let mark = |day: &DayCount| match (8 * day.right).checked_div(day.answers) {
        None => '.',
        Some(eighth) => MARKS[(eighth as usize).min(7)],
    };
    let marks: String = trend.days.iter().map(mark).collect();
    let weeks = ["3 weeks ago", "2 weeks ago", "last week", "this week"];
    let told = trend.days.chunks(7).zip(weeks).filter_map(|(days, name)| {
        let answers: u32 = days.iter().map(|day| day.answers).sum();
        let right: u32 = days.iter().map(|day| day.right).sum();
        let share = (100 * right).checked_div(answers)?;
        Some(format!("{name} {share}% of {answers} correct"))
    });
    let told: Vec<String> = told.collect();
    let legend = "(daily percentage of correct answers)";
    format!("{marks}  {legend}\n{}.", told.join(", "))
}

fn render_calibration(text: &mut ScreenText, calibration: &[Calibration]) {
    let answers: u32 = calibration.iter().map(|one| one.answers).sum();
    if answers < CALIBRATION_ANSWERS_MIN {
        return;
    }
    text.push_raw("\n")
        .push_heading("How accurate the estimates were");
    for one in calibration {
        let held = format!(
            "predicted {}% correct, actual {}% ({} answers)",
            to_percent(one.foretold),
            to_percent(one.right),
            one.answers
        );
        text.push_indented("  ", "    ", &held);
    }
}

fn truncate(title: &str, columns: usize) -> String {
    if title.chars().count() <= columns {
        return title.to_owned();
    }
    let kept: String = title.chars().take(columns - 2).collect();
    format!("{}..", kept.trim_end())
}
