//! `kvorum exercise list`: shows the exercises and the learner's status in each.

use std::io::Write as _;

use kvorum_lessons::exercise::{Card, Exercise, exercises};
use kvorum_quiz::lesson_title;

use super::Asking;
use super::course::{Course, CourseState, show_next};
use crate::exit::{Exit, Stop};
use crate::terminal::{ASIDE, GOOD, TITLE, Terminal};

/// The width of the part of a row that precedes the title, in columns.
const BEFORE_TITLE: usize = 19;
/// Terminals with fewer columns than this don't show an exercise's difficulty and duration.
const NARROW: usize = 64;

/// Prints the exercises by lesson, with their status and a recommendation. Only exercises that match every word of
/// `filter` are listed.
pub(super) fn list(filter: &str, course: &Course, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let wanted = filter.to_lowercase();
    let words: Vec<&str> = wanted.split_whitespace().collect();
    let cards = exercises().iter().map(|exercise| &exercise.card);
    let found: Vec<&Card> = cards
        .filter(|card| words.iter().all(|word| has(card, course.state(card), word)))
        .collect();
    if found.is_empty() {
        return Err(Stop::Usage(format!(
            "no exercise matches '{wanted}'; use a lesson number, a keyword or a status (passed, begun, open)"
        )));
    }
    for lesson in found.chunk_by(|a, b| a.lesson() == b.lesson()) {
        heading(lesson[0].lesson(), course, terminal)?;
        for card in lesson {
            row(card, course, terminal)?;
        }
    }
    writeln!(terminal)?;
    writeln!(
        terminal,
        "{} of {} passed.",
        course.passed(),
        exercises().len()
    )?;
    show_next(course.next(None).as_ref(), Asking::ByCommand, terminal)?;
    Ok(Exit::Done)
}

/// Prints the exercise list for watch mode. If the full list needs more than `rows` rows, every lesson except the one
/// with the next exercise is collapsed to a single line.
pub(super) fn summary(
    course: &Course,
    this: &Exercise,
    rows: usize,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let next = course.next(Some(this));
    let next_lesson = next.as_ref().map(|next| next.exercise.card.lesson());
    let cards: Vec<&Card> = exercises().iter().map(|exercise| &exercise.card).collect();
    let lessons: Vec<&[&Card]> = cards.chunk_by(|a, b| a.lesson() == b.lesson()).collect();
    let is_short = cards.len() + lessons.len() <= rows;
    for lesson in lessons {
        let number = lesson[0].lesson();
        if is_short || next_lesson == Some(number) {
            heading(number, course, terminal)?;
            for card in lesson {
                row(card, course, terminal)?;
            }
            continue;
        }
        let passed = |card: &&&Card| course.state(card) == CourseState::Passed;
        let passed = lesson.iter().filter(passed).count();
        let title = lesson_title(number).unwrap_or_default();
        let of = lesson.len();
        writeln!(
            terminal,
            "{TITLE}{number:>2} {title}{TITLE:#}  {passed} of {of}"
        )?;
    }
    show_next(next.as_ref(), Asking::ByKey, terminal)
}

/// Returns whether an exercise matches a filter word. An integer matches the lesson number. Any other word matches the
/// status, or a substring of the number, id, title, concepts or lesson title.
fn has(card: &Card, state: CourseState, word: &str) -> bool {
    if let Ok(lesson) = word.parse::<u8>() {
        return card.lesson() == lesson;
    }
    let state = match state {
        CourseState::Open => "open",
        CourseState::Begun => "begun",
        CourseState::Passed => "passed",
    };
    let lesson = lesson_title(card.lesson()).unwrap_or_default();
    let concepts = card.concepts.join(" ");
    let texts = [&card.number, &card.id, &card.title, &concepts, lesson];
    word == state || texts.iter().any(|text| text.to_lowercase().contains(word))
}

fn heading(lesson: u8, course: &Course, terminal: &mut Terminal) -> Result<(), Stop> {
    let title = lesson_title(lesson).unwrap_or_default();
    write!(terminal, "{TITLE}{lesson:>2} {title}{TITLE:#}")?;
    match course.weakness(lesson) {
        Some(weakness) => writeln!(terminal, "  {ASIDE}weak: {weakness}{ASIDE:#}")?,
        None => writeln!(terminal)?,
    }
    Ok(())
}

fn row(card: &Card, course: &Course, terminal: &mut Terminal) -> Result<(), Stop> {
    let (style, state) = match (course.state(card), course.waits_for(card)) {
        (CourseState::Passed, _) => (GOOD, "passed".to_owned()),
        (CourseState::Begun, _) => (anstyle::Style::new(), "begun".to_owned()),
        (CourseState::Open, Some(other)) => (ASIDE, format!("after {}", other.number)),
        (CourseState::Open, None) => (ASIDE, String::new()),
    };
    let takes = match terminal.columns() < NARROW {
        true => String::new(),
        false => format!(
            "  difficulty {}/5  {:>3} min",
            card.difficulty, card.minutes
        ),
    };
    let columns = terminal.columns() - BEFORE_TITLE - takes.len() - 1;
    let mut title = card.title.clone();
    if title.chars().count() > columns {
        title = title.chars().take(columns - 2).collect();
        title.push_str("..");
    }
    let number = &card.number;
    writeln!(
        terminal,
        "   {number:<5}{style}{state:<11}{style:#}{title:<columns$}{takes}"
    )?;
    Ok(())
}
