//! Runs an interactive quiz session. Each answer is saved before its feedback is shown.
//!
//! A session works with any [`Terminal`], so piped input behaves like a keyboard, and the end of the input has the same
//! effect as `q`. The [`Mode`] determines which questions are asked and when feedback is shown. All modes display
//! questions and read answers in the same way.

mod board;
mod card;
mod diagram;
mod exam;
mod page;
mod placement;
mod poll;
mod practice;
mod session;
mod speaking;
mod terminal;
mod unit;

use serde::Serialize;

pub use card::{CardEnd, ask_unit_card, parse_point_numbers, render_strong_answer};
pub use speaking::{CardRound, run_speaking, speaking_sheet};
pub use terminal::{Line, Lines, Terminal};
pub use unit::{ask_follow_up, ask_step_question};

use crate::bank::Bank;
use crate::choose::{ExerciseCall, QuestionPool};
use crate::clock::Clock;
use crate::error::QuizError;
use crate::progress::NextStep;
use crate::record::Record;
use crate::screen_text::ScreenText;
use session::QuizSession;

/// The kind of quiz session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// Asks the most valuable questions, with feedback after each answer.
    #[default]
    Practice,
    /// Asks only the questions that are due for review.
    Review,
    /// Asks the questions reserved for the exam, with feedback at the end.
    Exam,
    /// Asks the opening or closing poll question of this lesson.
    Poll(u8),
    /// Asks the follow-ups of the short path, to find the units that the learner can skip.
    Placement,
}

/// The question selection and display options for a quiz session.
#[derive(Clone, Copy)]
pub struct SessionOptions<'a> {
    /// The kind of session.
    pub mode: Mode,
    /// Restricts the questions to this lesson, if set.
    pub lesson: Option<u8>,
    /// The maximum number of questions to ask.
    pub count: usize,
    /// The seed for choosing the questions, their parameters and the order of their options.
    pub seed: u64,
    /// Whether to use colors.
    pub colour: bool,
    /// The terminal's width in columns. Text is wrapped at 80 columns even in a wider terminal.
    pub width: usize,
    /// Whether to format the output for a screen reader, with words instead of colors, bars and boxes.
    pub plain: bool,
    /// The topics to prioritize because the learner failed a related exercise or needed hints for it.
    pub calls: &'a [ExerciseCall],
    /// Returns the lesson's plain text at an anchor, to show as a hint. Returns `None` if there is no text there.
    pub paragraph: &'a dyn Fn(&str) -> Option<String>,
}

impl Default for SessionOptions<'_> {
    fn default() -> Self {
        Self {
            mode: Mode::Practice,
            lesson: None,
            count: 10,
            seed: 0,
            colour: false,
            width: 80,
            plain: false,
            calls: &[],
            paragraph: &|_| None,
        }
    }
}

impl SessionOptions<'_> {
    /// Returns an empty output buffer with this session's display options, for a screen that is `columns` wide.
    fn new_screen_text(&self, columns: usize) -> ScreenText {
        match self.plain {
            true => ScreenText::for_screen_reader(columns),
            false => ScreenText::new(columns, self.colour),
        }
    }
}

/// The reason that a quiz session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// All the questions were asked.
    Done,
    /// The learner stopped, or the input ended.
    Stopped,
    /// The learner pressed Ctrl-C, or the process received a signal.
    Interrupted,
}

/// A session's results for one lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LessonResult {
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// The number of questions answered.
    pub answered: usize,
    /// The number of correct answers.
    pub right: usize,
}

/// The results of a quiz session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Summary {
    /// The number of questions that the session planned to ask.
    pub chosen: usize,
    /// The number of questions answered.
    pub answered: usize,
    /// The number of correct answers or poll votes.
    pub right: usize,
    /// The text of each missed question.
    pub missed: Vec<String>,
    /// The results for each lesson that had an answer, in lesson order.
    pub lessons: Vec<LessonResult>,
    /// The reason that the session ended.
    pub ending: Ending,
    /// The recommended next step.
    pub next: NextStep,
}

/// Runs a quiz session until the questions run out, the learner stops, or the input ends.
///
/// # Errors
/// Returns [`QuizError`] if the session can't continue. All answers given before the error have been saved.
pub fn run_session(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    bank: &Bank,
    record: &Record,
    options: &SessionOptions<'_>,
) -> Result<Summary, QuizError> {
    run_topic_session(terminal, clock, bank, record, options, &[])
}

/// Like [`run_session`], but practice and review start with the topic that the sections with these `headings` teach.
///
/// # Errors
/// Returns [`QuizError`] if the session can't continue.
pub fn run_topic_session(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    bank: &Bank,
    record: &Record,
    options: &SessionOptions<'_>,
    headings: &[String],
) -> Result<Summary, QuizError> {
    let lessons = bank.lessons();
    if let Some(lesson) = options.lesson
        && !matches!(options.mode, Mode::Poll(_))
        && !lessons.contains(&lesson)
    {
        let having = format_lesson_list(lessons);
        return Err(QuizError::NoQuestions { lesson, having });
    }
    let session = QuizSession::new(terminal, clock, record, options);
    match options.mode {
        Mode::Practice => practice::run_practice(session, bank, QuestionPool::Practice, headings),
        Mode::Review => practice::run_practice(session, bank, QuestionPool::Review, headings),
        Mode::Exam => exam::run_exam(session, bank),
        Mode::Poll(lesson) => poll::run_poll(session, bank, lesson),
        Mode::Placement => placement::run_placement_test(session, bank),
    }
}

/// Formats lesson numbers as a list, such as `2, 3, 4`.
fn format_lesson_list(lessons: impl IntoIterator<Item = u8>) -> String {
    let lessons: Vec<String> = lessons.into_iter().map(|one| one.to_string()).collect();
    lessons.join(", ")
}
