//! `kvorum exercise list`: shows the exercises and the learner's status in each.

use std::collections::BTreeSet;
use std::io::Write as _;

use kvorum_course::exercise::{Card, Exercise, coding_round, exercises, find};
use kvorum_course::exercise::{is_on_a_track, store_track};
use kvorum_quiz::lesson_title;
use serde_json::json;

use super::InputMode;
use super::course::{Course, CourseState, print_next_exercise};
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::{Exit, Stop};

/// The width of the part of a row that precedes the title, in columns.
const BEFORE_TITLE: usize = 19;
/// Terminals with fewer columns than this don't show an exercise's difficulty and duration.
const NARROW: usize = 64;

/// What the exercises under a heading have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ListGroup {
    Store,
    CodingRound,
    /// The exercises of this lesson that are on neither track.
    Lesson(u8),
}

/// The exercises under one heading.
struct ListSection {
    group: ListGroup,
    cards: Vec<&'static Card>,
}

impl ListSection {
    /// Returns a section for each track, followed by one for each lesson.
    fn all() -> Vec<Self> {
        let track = |group, track: Vec<&'static Exercise>| Self {
            group,
            cards: track.into_iter().map(|one| &one.card).collect(),
        };
        let others = exercises().iter().filter(|one| !is_on_a_track(one));
        let cards: Vec<&Card> = others.map(|one| &one.card).collect();
        let lessons = cards.chunk_by(|a, b| a.lesson() == b.lesson());
        let lessons = lessons.map(|cards| Self {
            group: ListGroup::Lesson(cards[0].lesson()),
            cards: cards.to_vec(),
        });
        let tracks = [
            track(ListGroup::Store, store_track()),
            track(ListGroup::CodingRound, coding_round()),
        ];
        tracks.into_iter().chain(lessons).collect()
    }

    fn lesson(&self) -> Option<u8> {
        match self.group {
            ListGroup::Lesson(lesson) => Some(lesson),
            ListGroup::Store | ListGroup::CodingRound => None,
        }
    }

    fn title(&self) -> String {
        match self.group {
            ListGroup::Store => "Write your store".to_owned(),
            ListGroup::CodingRound => "The coding round".to_owned(),
            ListGroup::Lesson(lesson) => {
                format!("{lesson:>2} {}", lesson_title(lesson).unwrap_or_default())
            }
        }
    }

    fn show(&self, course: &Course, terminal: &mut Terminal) -> Result<(), Stop> {
        write!(terminal, "{TITLE}{}{TITLE:#}", self.title())?;
        match self
            .lesson()
            .and_then(|lesson| course.describe_score_if_weak(lesson))
        {
            Some(weakness) => writeln!(terminal, "  {ASIDE}weak: {weakness}{ASIDE:#}")?,
            None => writeln!(terminal)?,
        }
        let mut cards = self.cards.iter();
        cards.try_for_each(|card| print_row(card, course, terminal))
    }
}

/// Prints the two tracks and then the other exercises by lesson, with their status and a recommendation. Only
/// exercises that match every word of `filter` are listed.
pub(super) fn list_exercises(
    filter: &str,
    course: &Course,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let wanted = filter.to_lowercase();
    let words: Vec<&str> = wanted.split_whitespace().collect();
    let mut found = ListSection::all();
    // Only the full text shows an exercise on both of its tracks.
    let is_whole = words.is_empty() && !terminal.wants_json();
    let mut listed = BTreeSet::new();
    for section in &mut found {
        let track = section
            .lesson()
            .map_or_else(|| section.title(), |_| String::new());
        section.cards.retain(|card| {
            let state = course.exercise_status(card);
            let is_wanted = words
                .iter()
                .all(|word| matches_filter(card, state, &track, word));
            is_wanted && (listed.insert(card.id.clone()) || is_whole)
        });
    }
    found.retain(|section| !section.cards.is_empty());
    if found.is_empty() {
        return Err(Stop::Usage(format!(
            "no exercise matches '{wanted}'; use a lesson number, a keyword or a status (passed, begun, open)"
        )));
    }
    if terminal.wants_json() {
        return print_json(&found, course, terminal).map(|()| Exit::Done);
    }
    let (lessons, tracks): (Vec<_>, Vec<_>) = found.iter().partition(|it| it.lesson().is_some());
    for track in tracks {
        track.show(course, terminal)?;
        if track.group == ListGroup::Store && is_whole {
            terminal
                .suggest_command("   Run your whole store: ", "kvorum exercise replay store")?;
        }
        writeln!(terminal)?;
    }
    if !lessons.is_empty() {
        if is_whole {
            writeln!(terminal, "{TITLE}More exercises{TITLE:#}")?;
        }
        lessons
            .iter()
            .try_for_each(|it| it.show(course, terminal))?;
        writeln!(terminal)?;
    }
    if is_whole {
        writeln!(terminal, "{TITLE}The project{TITLE:#}")?;
        terminal.suggest_command(
            "   Grow one program into a Raft cluster: ",
            "kvorum project list",
        )?;
        writeln!(terminal)?;
    }
    writeln!(
        terminal,
        "{} of {} passed.",
        course.passed_count(),
        exercises().len()
    )?;
    print_next_exercise(
        course.recommend_next(None).as_ref(),
        InputMode::ByCommand,
        terminal,
    )?;
    Ok(Exit::Done)
}

fn print_json(
    sections: &[ListSection],
    course: &Course,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let listed = sections.iter().flat_map(|section| {
        section.cards.iter().map(|card| {
            json!({
                "number": card.number,
                "id": card.id,
                "title": card.title,
                "lesson": card.lesson(),
                "coding_round": find(&card.id).is_some_and(Exercise::is_coding_round),
                "difficulty": card.difficulty,
                "minutes": card.minutes,
                "status": status_label(course.exercise_status(card)),
                "after": course.missing_prerequisite(card).map(|other| &other.number),
            })
        })
    });
    terminal.print_json(&json!({
        "exercises": Vec::from_iter(listed),
        "next": course.recommend_next(None).map(|next| &next.exercise.card.number),
    }))
}

fn status_label(state: CourseState) -> &'static str {
    match state {
        CourseState::Open => "open",
        CourseState::Begun => "begun",
        CourseState::Passed => "passed",
    }
}

/// Prints the exercise list for watch mode. If the full list needs more than `rows` rows, every section except the first
/// with the next exercise is collapsed to a single line.
pub(super) fn print_summary(
    course: &Course,
    this: &Exercise,
    rows: usize,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let next = course.recommend_next(Some(this));
    let next_card = next.as_ref().map(|next| &next.exercise.card);
    let sections = ListSection::all();
    let is_short = sections.iter().map(|it| it.cards.len() + 1).sum::<usize>() <= rows;
    let has_next =
        |section: &&ListSection| next_card.is_some_and(|card| section.cards.contains(&card));
    let open = sections.iter().find(has_next).map(|section| section.group);
    for section in sections {
        if is_short || open == Some(section.group) {
            section.show(course, terminal)?;
            continue;
        }
        let passed = |card: &&&Card| course.exercise_status(card) == CourseState::Passed;
        let passed = section.cards.iter().filter(passed).count();
        let (title, of) = (section.title(), section.cards.len());
        writeln!(terminal, "{TITLE}{title}{TITLE:#}  {passed} of {of}")?;
    }
    print_next_exercise(next.as_ref(), InputMode::ByKey, terminal)
}

/// Returns whether an exercise matches a filter word. An integer matches the lesson number. Any other word matches the
/// status, or a substring of the number, id, title, concepts, lesson name or track.
fn matches_filter(card: &Card, state: CourseState, track: &str, word: &str) -> bool {
    if let Ok(lesson) = word.parse::<u8>() {
        return card.lesson() == lesson;
    }
    let slug = kvorum_course::lesson(card.lesson()).map_or("", |lesson| lesson.slug);
    let lesson = lesson_title(card.lesson()).unwrap_or_default();
    let concepts = card.concepts.join(" ");
    let texts = [
        &card.number,
        &card.id,
        &card.title,
        &concepts,
        lesson,
        slug,
        track,
    ];
    word == status_label(state) || texts.iter().any(|text| text.to_lowercase().contains(word))
}

fn print_row(card: &Card, course: &Course, terminal: &mut Terminal) -> Result<(), Stop> {
    let (style, state) = match (
        course.exercise_status(card),
        course.missing_prerequisite(card),
    ) {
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
