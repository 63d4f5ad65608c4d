//! # Kvorum's quiz
//!
//! Questions that test understanding of a distributed key-value store, and the database that tracks the learner's
//! progress.
//!
//! - [`Bank`] holds the questions. They come from embedded TOML files and are validated when loaded.
//! - [`DrawnQuestion`] is the variant of a question that one seed generates, and it grades the answers. For a
//!   prediction question, the correct answer is the engine's output for the question's script.
//! - [`Record`] is the progress database, a single SQLite file. Answers are append-only, and its statistics are derived
//!   from them.
//! - [`StudyStore`] is what the scheduler, the plan and the progress report need from a [`Record`]. The static site
//!   uses [`MemoryStudyStore`] instead, with the `study` feature and no default features.
//! - [`grade_and_save_answer()`] grades an answer, saves it, and only then returns the [`AnswerVerdict`]. Both the terminal's
//!   [`run_session`] and the book's pages use it. A session runs on any [`Terminal`], and its [`Mode`] selects
//!   practice, review, an exam or a poll.
//! - [`Learner`](learner::Learner) models how well each question is remembered, and the ability in each lesson.
//! - [`Chooser`](choose::Chooser) picks the next question, and [`StudyPlan`](plan::StudyPlan) lists each day's
//!   work.
//! - [`render_progress`] reports on how many units of the path the learner is ready.
//! - [`vote()`] saves a poll vote, and [`grade_and_save_prediction()`] saves a prediction from a lab.
//! - [`interview`] stores the scores of mock interviews.
//! - [`speak`] provides questions to answer aloud in a minute, with the key points of a strong answer.
//! - [`simulate`] evaluates the question selection with simulated learners.
//! - [`typed`] parses the numbers, sizes, percentages, durations and dates that people type.
//! - [`lint()`](lint::lint) checks a bank against the authoring rules.
//!
//! ```
//! use kvorum_quiz::{AnswerInput, Bank, Circumstances, DrawnQuestion, Record, answer};
//!
//! let folder = tempfile::tempdir()?;
//! let record = Record::open(&folder.path().join("record.sqlite"))?;
//! let bank = Bank::embedded()?;
//! let question = bank.page_questions(2)[0];
//! let asked = DrawnQuestion::new(question, 7);
//! println!("{}", serde_json::to_string(&asked.view())?);
//!
//! let recorded = answer(&record, &asked, &AnswerInput::Choice(vec![1]), &Circumstances::default())?;
//! let verdict = recorded.verdict;
//! assert_eq!(verdict.right, verdict.misconceptions.is_empty());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Recording other activities
//!
//! Every learner activity is stored as an [`Attempt`]. [`Record::append`] saves one durably, and [`Record::attempts`]
//! reads them back, oldest first. The [`AttemptKind`] determines how an attempt counts toward progress, with `Mock` for
//! spoken answers. The prefix of the item id identifies the feature that owns it. For example, a mock interview saves
//! and finds its attempts like this:
//!
//! ```
//! use kvorum_quiz::{Attempt, AttemptFilter, AttemptKind, Record};
//!
//! let folder = tempfile::tempdir()?;
//! let record = Record::open(&folder.path().join("record.sqlite"))?;
//! let now_ms = 1_700_000_000_000;
//! record.append(&Attempt {
//!     answer: "R + W > N, unless the quorum is sloppy".to_owned(),
//!     right: true,
//!     ..Attempt::new(AttemptKind::Mock, "interview/cart/failures", 10, now_ms)
//! })?;
//! let interviews = record.attempts(&AttemptFilter {
//!     item_prefix: Some("interview/".to_owned()),
//!     ..AttemptFilter::default()
//! })?;
//! assert_eq!(interviews[0].attempt.lesson, 10);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// Without the `record` feature, much of the bank's code is unused.
#![cfg_attr(not(feature = "record"), allow(dead_code, unused_imports))]

pub mod bank;
#[cfg(feature = "study")]
pub mod choose;
mod compat;
/// The interface for Kvorum's other crates. It is hidden but released, so it must stay compatible.
#[doc(hidden)]
pub mod design_challenges;
#[cfg(feature = "study")]
pub mod exercise;
#[doc(hidden)]
pub mod internal;
#[cfg(feature = "study")]
pub mod interview;
#[cfg(feature = "study")]
pub mod learner;
#[cfg(feature = "record")]
pub mod lint;
#[cfg(feature = "study")]
pub mod plan;
#[cfg(feature = "record")]
pub mod record;
#[cfg(feature = "record")]
pub mod simulate;
#[cfg(feature = "study")]
pub mod speak;
#[cfg(feature = "study")]
pub mod store;
pub mod typed;

mod answer;
mod answer_store;
mod attempt;
mod challenge;
#[cfg(feature = "record")]
mod clock;
mod data_files;
mod drawn;
mod error;
mod finished;
mod formula;
mod grade;
mod keep;
#[cfg(feature = "record")]
mod legacy_text;
mod lesson;
mod mock;
mod outcomes;
#[cfg(feature = "study")]
mod plan_options;
#[cfg(feature = "study")]
mod progress;
mod recall;
#[cfg(feature = "record")]
mod runner;
#[cfg(feature = "study")]
mod screen_text;
mod simulator;
mod spoken;
mod template;
mod view;
mod vote;

pub use answer::AnswerInput;
pub use answer_store::{AnswerStore, MemoryAnswerStore};
pub use attempt::{Attempt, AttemptKind};
#[cfg(feature = "study")]
pub use bank::Prompt;
pub use bank::{Bank, BankError, BankExcerpt, BankFile, Misconception, Poll, Question};
#[cfg(feature = "record")]
pub use clock::Clock;
pub use drawn::DrawnQuestion;
pub use error::QuizError;
#[cfg(feature = "study")]
pub use finished::{finished_lessons, mark_lesson_read};
pub use finished::{lesson_read_attempt, lessons_finished_in};
pub use formula::FormulaError;
pub use grade::phrase;
pub use grade::{
    AnswerVerdict, GradeError, Note, Partial, TOLERANCE, number_in, prediction_matches,
};
pub use keep::{
    Circumstances, RecordedVerdict, grade_and_save_answer, regrade_as_correct,
    save_dont_know_answer, save_self_assessment,
};
#[cfg(feature = "record")]
pub use kvorum::live::SystemClock;
#[cfg(feature = "record")]
pub use legacy_text::read_typed_file;
pub use lesson::{
    LESSON_COUNT, LESSON_TITLES, STAFF_CHAPTER, STAFF_CHAPTER_TITLE, anchor_heading, lesson_title,
};
pub use mock::mock_completed;
#[cfg(feature = "study")]
pub use plan_options::{
    bank_for_level, is_project_planned, is_staff_level_planned, plans_coding_round,
    set_coding_round, set_project_planned, set_staff_level_planned,
};
#[cfg(feature = "study")]
pub use progress::{
    LessonProgress, NextStep, Progress, Raise, Readiness, Trend, WeakMisconception,
    render_progress, render_report,
};
pub use recall::{RecalledAnswer, recall_answer};
#[cfg(feature = "record")]
pub use record::{Record, default_path};
#[cfg(feature = "record")]
pub use runner::{
    Ending, LessonResult, Line, Lines, Mode, SessionOptions, Summary, Terminal, run_session,
    run_speaking, speaking_sheet,
};
#[cfg(feature = "study")]
pub use store::{AttemptFilter, MemoryStudyStore, RecordError, StudyStore};
pub use view::QuestionView;
pub use vote::{LabLine, PollRound, Predicted, grade_and_save_prediction, latest_vote, vote};

pub use crate::compat::aliases::finished::read_mark;
pub use crate::compat::aliases::grade::agrees;
pub use crate::compat::aliases::keep::{answer, concede, mark};
pub use crate::compat::aliases::root::{Ledger, ListLedger, had_that, voted};
pub use crate::compat::aliases::vote::predict;
#[cfg(feature = "record")]
pub use crate::compat::first_release::record::Calibration;
#[allow(deprecated)]
pub use crate::compat::first_release::root::{Asked, Choice, Verdict, When, grade};

// The unit tests share a fixture with the integration tests, and it refers to this crate by name.
#[cfg(test)]
extern crate self as kvorum_quiz;
