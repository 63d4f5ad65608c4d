//! Cuts the lessons into the units of the path, and generates `quizzes/path.toml` and `quizzes/cards.toml`.
//!
//! The quiz crate can't read the lessons, so it gets the units and cards from those files. These directives in a lesson's essentials
//! define them, each on a line of its own:
//!
//! | Directive | Meaning |
//! |---|---|
//! | `{{#unit ID title="..." exercise=3.1,8.2 offer=retry-storm store=orders builds-on=leader short openings}}` | Starts a unit. Only the ID and the title are required. `builds-on` names an earlier unit that explains its challenges. With `openings`, its cards add constraints to the finished design, and may need what the path doesn't teach. |
//! | `{{#challenge ID}}` | Plays a main challenge. |
//! | `{{#puzzle ID review warm-up}}` | Plays a "Show me" puzzle. With `review`, it is no step, and Review offers it after the unit. A `warm-up` doesn't count toward readiness. |
//! | `{{#summary}}` | Shows the chapter's summary. |
//! | `{{#optional}}` | Follows a heading, and leaves its step off the path. |
//! | `{{#card NAME}}` | Shows a card's question and answer, and makes its step a card. So does a beat that has one. |
//! | `{{#follow-up ID card=NAME then=ID,ID credited=ID,ID}}` | Ends the unit with a question from the bank, and then with its card, unless that is an earlier step. `then` names the questions that Review asks next, if the easiest would repeat the unit's own example. `credited` names those that a release asked here, and that still count. |

mod boards;
mod checks;
mod deck;
mod minutes;
mod parse;
mod questions;
mod render;
mod steps;

use std::collections::BTreeSet;

use kvorum_interviewer::WorkedInterview;
use kvorum_quiz::cards::{Branch, Card};
use kvorum_quiz::{Bank, BankFile};

pub use self::steps::{step_text, summary_text};

/// A lesson that has units.
#[derive(Clone, Debug)]
pub struct LessonSource {
    /// The lesson's number, from 1 to 10.
    pub number: u8,
    /// The name of the lesson's folder and page, such as `03-replication`.
    pub page: String,
    /// The text of its `lesson.md`.
    pub text: String,
}

impl LessonSource {
    fn error(&self, line: usize, message: impl Into<String>) -> PathError {
        PathError {
            file: format!("lessons/{}/lesson.md", self.page),
            line,
            message: message.into(),
        }
    }

    /// Returns an error about something that the lesson lacks, which points to the heading of its essentials.
    fn omission(&self, message: impl Into<String>) -> PathError {
        let heading = self.text.lines().position(|it| it == steps::ESSENTIALS);
        self.error(heading.unwrap_or_default() + 1, message)
    }
}

/// A mistake in the way that the lessons are cut into units.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}: {message}")]
pub struct PathError {
    /// The lesson's path in the repository.
    pub file: String,
    /// The line in that file, starting at 1.
    pub line: usize,
    /// What is wrong, and how to fix it.
    pub message: String,
}

/// Returns the text of `quizzes/path.toml` for `lessons`, which are in course order.
///
/// # Errors
/// Returns the first mistake in the lessons' units.
pub fn generate_path(lessons: &[LessonSource], bank: &Bank) -> Result<String, PathError> {
    let mut units = parse_course(lessons)?;
    checks::check_course(lessons, &units)?;
    let mut text = render::HEADER.to_owned();
    let mut asked = BTreeSet::new();
    for unit in &mut units {
        let questions = questions::assign_questions(unit, bank)?;
        let minutes = minutes::unit_minutes(unit, &mut asked)?;
        text.push_str(&render::render_unit(unit, minutes, &questions));
    }
    Ok(text)
}

/// Returns the text of `quizzes/cards.toml`. `diagrams` is the text of the file that has the worked interview's board.
///
/// # Errors
/// Returns a message if a point of the path is taught after its card's unit, if a mark doesn't belong to exactly one
/// point, or for any other mistake in a card.
pub fn generate_deck(
    lessons: &[LessonSource],
    worked: &WorkedInterview,
    prompts: Vec<Card>,
    diagrams: &str,
) -> Result<String, String> {
    let units = parse_course(lessons).map_err(|error| error.to_string())?;
    let cards = deck::order_cards([prompts, deck::worked_cards(worked)?].concat(), &units)?;
    let boards = boards::read_boards(diagrams, &cards)?;
    let mut text = render::DECK_HEADER.to_owned();
    for branch in Branch::ALL {
        let names = deck::core_names(worked, branch)?;
        text.push_str(&render::render_core(branch, &names));
    }
    text.extend(cards.iter().map(render::render_card));
    text.extend(boards.iter().map(render::render_board));
    Ok(text)
}

/// Checks the cards of the embedded course, so that a book isn't built from a deck that could no longer be generated.
///
/// # Errors
/// Returns the same messages as [`generate_deck`].
pub fn check_embedded_deck() -> Result<(), String> {
    let lessons = crate::lessons().iter().map(|lesson| LessonSource {
        number: lesson.number,
        page: lesson.folder(),
        text: lesson.text().unwrap_or_default().to_owned(),
    });
    let name = "quizzes/prompts.toml";
    let text = kvorum_data_files::text(name);
    let prompts = Card::load(&BankFile { name, text }).map_err(|it| it.to_string())?;
    let diagrams = kvorum_data_files::text("lessons/10-mock-interview/diagrams.toml");
    let lessons = Vec::from_iter(lessons);
    generate_deck(&lessons, crate::worked_interview(), prompts, diagrams).map(drop)
}

fn parse_course(lessons: &[LessonSource]) -> Result<Vec<parse::Unit<'_>>, PathError> {
    let mut units = Vec::new();
    for lesson in lessons {
        units.extend(parse::parse_units(lesson)?);
    }
    Ok(units)
}
