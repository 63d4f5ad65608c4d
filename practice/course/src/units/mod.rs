//! Cuts the lessons into the units of the path, and generates `quizzes/path.toml`.
//!
//! The quiz crate can't read the lessons, so it gets the units from that file. Six directives in a lesson's essentials
//! define them, each on a line of its own:
//!
//! | Directive | Meaning |
//! |---|---|
//! | `{{#unit ID title="..." exercise=3.1,8.2 offer=retry-storm store=orders builds-on=leader short}}` | Starts a unit. Only the ID and the title are required. `builds-on` names an earlier unit that explains its challenges. |
//! | `{{#challenge ID}}`, `{{#challenge drill}}` | Plays a main challenge, or the drawing from memory. |
//! | `{{#puzzle ID review warm-up}}` | Plays a "Show me" puzzle. With `review`, it is no step, and Review offers it after the unit. A `warm-up` doesn't count toward readiness. |
//! | `{{#summary}}` | Shows the chapter's summary. |
//! | `{{#optional}}` | Follows a heading, and leaves its step off the path. |
//! | `{{#follow-up ID then=ID,ID say="..."}}` | Ends the unit with a question from the bank and the sentence to say. `then` names the questions to ask next, if the easiest would repeat the unit's own example. |

mod checks;
mod minutes;
mod parse;
mod questions;
mod render;
mod steps;

use kvorum_quiz::Bank;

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
    let mut units = Vec::new();
    for lesson in lessons {
        units.extend(parse::parse_units(lesson)?);
    }
    checks::check_course(lessons, &units)?;
    let mut text = render::HEADER.to_owned();
    for unit in &mut units {
        let questions = questions::assign_questions(unit, bank)?;
        let minutes = minutes::unit_minutes(unit)?;
        text.push_str(&render::render_unit(unit, minutes, &questions));
    }
    Ok(text)
}
