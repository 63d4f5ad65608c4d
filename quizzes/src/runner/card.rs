//! The terminal's card: the question, the learner's own answer against a timer, and then the points to tick.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::board::render_marks;
use super::session::{Interruption, QuizSession, to_ending};
use super::{Ending, Line, SessionOptions, Terminal};
use crate::cards::{
    ANSWER_SECONDS, Branch, Card, MarkState, SavedAnswer, SpokenMark, save_answer, save_rating,
    skip_card,
};
use crate::clock::Clock;
use crate::error::QuizError;
use crate::lesson::reading_reference;
use crate::record::Record;
use crate::screen_text::{ScreenText, Tone};

/// The columns that the timer line needs besides its bar.
const CLOCK_COLUMNS: usize = 14;

/// How the learner left a card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CardEnd {
    /// They answered it, and made the points with these numbers, which start at 1.
    Answered(BTreeSet<usize>),
    /// They skipped it, so it is due at once.
    Skipped,
    /// They went back to their unit's previous step.
    Back,
    /// They went on to their unit's follow-up.
    KnowIt,
    /// They ended the session.
    Left(Ending),
}

/// Asks a card as a step of a unit. `branch` chooses the board of a card that belongs to both.
///
/// # Errors
/// Returns [`QuizError`] if the terminal fails, or the answer can't be saved.
pub fn ask_unit_card(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    record: &Record,
    options: &SessionOptions<'_>,
    card: &Card,
    branch: Branch,
) -> Result<CardEnd, QuizError> {
    let mut session = QuizSession::new(terminal, clock, record, options);
    session.is_in_unit = true;
    let span = Duration::from_secs(ANSWER_SECONDS.into());
    ask_card(&mut session, card, branch, span)
        .or_else(|stop| to_ending(Err(stop)).map(CardEnd::Left))
}

/// Asks `card` with a timer of `span`, and saves the points that the learner ticks.
pub(super) fn ask_card(
    session: &mut QuizSession<'_>,
    card: &Card,
    branch: Branch,
    span: Duration,
) -> Result<CardEnd, Interruption> {
    let mut text = session.new_screen_text();
    text.push_labeled("Interviewer", &card.ask);
    session.write(text)?;
    let begin_ms = session.clock.now_ms();
    let line = wait_for_answer(session, card, span)?;
    let circumstances = session.answer_timing_since(begin_ms);
    match line
        .as_deref()
        .map(|it| it.trim().to_lowercase())
        .as_deref()
    {
        Some("s" | "skip") => return skip(session, card),
        Some("b" | "back") if session.is_in_unit => return Ok(CardEnd::Back),
        Some("k" | "know") if session.is_in_unit => return Ok(CardEnd::KnowIt),
        Some(_) => {
            let seconds = (circumstances.elapsed_ms + 500) / 1000;
            session.print_wrapped(&format!("You took {seconds} s."))?;
        }
        None => session.print_wrapped("Time is up. Finish your sentence.")?,
    }
    let mut text = session.new_screen_text();
    push_points(&mut text, "Which of these did you say?", card);
    session.print_paged(text)?;
    // Discard the keys pressed while speaking, so that they aren't read as ticks.
    session.discard_type_ahead()?;
    let (said, saved) = match read_ticks(session, card)? {
        Some(Ticks::Points(said)) => {
            let saved = save_answer(session.record, card, &said, &circumstances)?;
            (said, saved)
        }
        Some(Ticks::Rating(mark)) => {
            let saved = save_rating(session.record, card, mark, &circumstances)?;
            (BTreeSet::new(), saved)
        }
        None => return skip(session, card),
    };
    let mut text = session.new_screen_text();
    render_marks(
        &mut text,
        card.branch.unwrap_or(branch),
        &ticked_marks(card, &said),
    );
    render_result(&mut text, card, &said, saved);
    session.write(text)?;
    Ok(CardEnd::Answered(said))
}

fn skip(session: &mut QuizSession<'_>, card: &Card) -> Result<CardEnd, Interruption> {
    skip_card(session.record, card, session.clock.now_ms())?;
    session.print_wrapped("Skipped. Your next review can ask it again.")?;
    Ok(CardEnd::Skipped)
}

/// Returns the state of each of the card's marks after an answer that made the points in `said`.
pub(super) fn ticked_marks<'c>(
    card: &'c Card,
    said: &BTreeSet<usize>,
) -> BTreeMap<&'c str, MarkState> {
    let marks = (1..).zip(&card.points).flat_map(|(number, point)| {
        let state = match said.contains(&number) {
            true => MarkState::Said,
            false => MarkState::Missed,
        };
        point.marks.iter().map(move |name| (name.as_str(), state))
    });
    marks.collect()
}

/// Waits while the learner answers. Returns what they typed, which is never saved, or `None` if the time ran out.
fn wait_for_answer(
    session: &mut QuizSession<'_>,
    card: &Card,
    span: Duration,
) -> Result<Option<String>, Interruption> {
    let (points, seconds) = (card.points.len(), span.as_secs());
    session.print_wrapped(&format!(
        "\nAnswer aloud in {seconds} seconds, or type. A strong answer has {points} points.\n\
         Then press Enter. Or type s to skip, or q to stop."
    ))?;
    let mut line = String::new();
    if session.terminal.has_keys() {
        session.discard_type_ahead()?;
        let key = run_countdown(session, span);
        session.terminal.write_footer("").map_err(QuizError::from)?;
        // Typing is slower than speech, so the first letter stops the timer and starts the line.
        match key? {
            None => return Ok(None),
            Some(Line::Text(key)) if key.is_empty() => return Ok(Some(key)),
            Some(Line::Text(key)) => line = key,
            Some(other) => return QuizSession::input_to_text(other),
        }
        // The line editor can't see the keys that arrived together with that one.
        while let Some(key) =
            (session.terminal.read_key_within(Duration::ZERO)).map_err(QuizError::from)?
        {
            match key {
                Line::Text(key) if key.is_empty() => {
                    session.print_wrapped(&format!("> {line}"))?;
                    return QuizSession::input_to_text(Line::Text(line));
                }
                Line::Text(key) => line.extend(key.chars().filter(|it| !it.is_control())),
                other => return QuizSession::input_to_text(other),
            }
        }
    }
    let prompt = session.terminal.write(&format!("> {line}"));
    let rest = prompt.and_then(|()| session.terminal.read_line());
    let input = match rest.map_err(QuizError::from)? {
        Line::Text(rest) => Line::Text(line + &rest),
        other => other,
    };
    Ok(Some(QuizSession::input_to_text(input)?.unwrap_or_default()))
}

/// Shows a countdown until the learner presses a key. Returns `None` if the time ran out.
fn run_countdown(session: &mut QuizSession<'_>, span: Duration) -> Result<Option<Line>, QuizError> {
    let seconds = span.as_secs();
    let end_ms = session.clock.now_ms() + i64::try_from(span.as_millis()).unwrap_or(i64::MAX);
    let mut is_half_told = false;
    loop {
        let left_ms = u64::try_from(end_ms - session.clock.now_ms()).unwrap_or(0);
        if left_ms == 0 {
            return Ok(None);
        }
        let left = left_ms.div_ceil(1000);
        if !session.options.plain {
            let bar = countdown_bar(session.new_screen_text().width(), seconds, left);
            session.terminal.write_footer(&bar)?;
        } else if !is_half_told && left * 2 <= seconds {
            is_half_told = true;
            session.print_wrapped(&format!("{left} seconds left."))?;
        }
        // Wait only until the next whole second, when the countdown has to be redrawn.
        let timeout = Duration::from_millis((left_ms - 1) % 1000 + 1);
        match session.terminal.read_key_within(timeout)? {
            Some(Line::Text(key)) => {
                return Ok(Some(Line::Text(key.replace(char::is_control, " "))));
            }
            Some(key) => return Ok(Some(key)),
            None => {}
        }
    }
}

/// Formats the countdown bar, such as `[######......]  42 s left`.
fn countdown_bar(width: usize, seconds: u64, left: u64) -> String {
    let columns = width - CLOCK_COLUMNS;
    let share = (seconds - left.min(seconds)) as f64 / seconds.max(1) as f64;
    let over = (columns as f64 * share) as usize;
    let (over, rest) = ("#".repeat(over), ".".repeat(columns - over));
    format!("[{over}{rest}] {left:>3} s left")
}

/// What the learner says about their own answer.
enum Ticks {
    Points(BTreeSet<usize>),
    /// The answer missed points, but the learner didn't say which.
    Rating(SpokenMark),
}

/// Reads the numbers of the points that the learner made. Returns `None` if they skip the card, as a piped line does
/// that has no ticks.
fn read_ticks(session: &mut QuizSession<'_>, card: &Card) -> Result<Option<Ticks>, Interruption> {
    let count = card.points.len();
    loop {
        session.print_wrapped(
            "\nType their numbers, such as 1 3, g for all, or 0 for none. w shows the whole answer.",
        )?;
        session.terminal.write("> ").map_err(QuizError::from)?;
        let line = session.read_input()?.unwrap_or_default();
        let line = line.trim().to_lowercase();
        if let Some(said) = parse_point_numbers(&line, count) {
            return Ok(Some(Ticks::Points(said.iter().map(|at| at + 1).collect())));
        }
        match (line.as_str(), SpokenMark::from_name(&line)) {
            ("all", _) | (_, Some(SpokenMark::Good)) => {
                return Ok(Some(Ticks::Points((1..=count).collect())));
            }
            (_, Some(mark)) => return Ok(Some(Ticks::Rating(mark))),
            ("w", _) => {
                let mut text = session.new_screen_text();
                text.push_raw("\n").push_heading("The whole answer");
                text.push_indented("  ", "  ", &card.strong);
                push_points(&mut text, "Which of these did you say?", card);
                session.print_paged(text)?;
            }
            ("s" | "skip", _) => return Ok(None),
            _ if !session.terminal.is_typed_into() => return Ok(None),
            _ => session.print_wrapped(&format!(
                "The points have the numbers 1 to {count}. You can also type s to skip, or q to stop."
            ))?,
        }
    }
}

/// Parses the numbers of some of `count` points, and returns their indexes. A lone `0` means none.
#[must_use]
pub fn parse_point_numbers(line: &str, count: usize) -> Option<Vec<usize>> {
    if line == "0" {
        return Some(Vec::new());
    }
    let words = line.split([' ', ',']);
    let numbers = words.filter(|word| !["", "and"].contains(word));
    let indexes = numbers.map(|it| {
        it.parse::<usize>()
            .ok()?
            .checked_sub(1)
            .filter(|at| *at < count)
    });
    let indexes: Option<Vec<usize>> = indexes.collect();
    indexes.filter(|indexes| !indexes.is_empty())
}

/// Renders a strong answer as a card shows it: a title, the `whole` answer if there is one, and the points to tick.
#[must_use]
pub fn render_strong_answer(
    options: &SessionOptions<'_>,
    title: &str,
    whole: Option<&str>,
    points: &[String],
) -> String {
    let mut text = options.new_screen_text(options.width);
    push_strong_answer(&mut text, title, whole, points);
    text.into_text()
}

fn push_strong_answer(
    text: &mut ScreenText,
    title: &str,
    whole: Option<&str>,
    points: &[impl AsRef<str>],
) {
    text.push_raw("\n").push_heading(title);
    for paragraph in whole.iter().flat_map(|it| it.split("\n\n")) {
        text.push_indented("  ", "  ", &paragraph.replace('\n', " "))
            .push_raw("\n");
    }
    text.push_list("Point", "  #. ", points);
}

pub(super) fn push_points(text: &mut ScreenText, title: &str, card: &Card) {
    let points = Vec::from_iter(card.points.iter().map(|it| it.text.as_str()));
    push_strong_answer(text, title, None, &points);
}

/// Says where each missed point is taught, and when the card is due.
fn render_result(text: &mut ScreenText, card: &Card, said: &BTreeSet<usize>, saved: SavedAnswer) {
    let count = card.points.len();
    let mut places: Vec<(&str, Vec<String>)> = Vec::new();
    for (number, point) in (1..).zip(&card.points).filter(|it| !said.contains(&it.0)) {
        match places.iter_mut().find(|it| it.0 == point.anchor) {
            Some((_, numbers)) => numbers.push(number.to_string()),
            None => places.push((&point.anchor, vec![number.to_string()])),
        }
    }
    text.push_optional_blank_line();
    match (saved.mark, said.len()) {
        (SpokenMark::Good, _) => text.push_colored(Tone::Good, "You made every point."),
        (_, 0) => text,
        (_, made) => text.push_colored(Tone::Bad, &format!("You made {made} of {count} points.")),
    };
    for (anchor, numbers) in places {
        let noun = if numbers.len() == 1 {
            "point"
        } else {
            "points"
        };
        let place = reading_reference(card.lesson, anchor);
        text.push_indented(
            "",
            "  ",
            &format!("For {noun} {}, see {place}.", numbers.join(", ")),
        );
    }
    text.push_paragraphs(&match (saved.is_counted, saved.due_days) {
        (false, _) => "Saved. Only the day's first answer to a card counts.".to_owned(),
        (true, 1) => "Saved. This card is due tomorrow.".to_owned(),
        (true, days) => format!("Saved. This card is due in {days} days."),
    });
}
