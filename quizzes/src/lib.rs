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
//! - [`Chooser`](choose::Chooser) picks the next question, and `PathPlan` lists each day's
//!   work.
//! - [`render_progress`] reports on how many units of the path the learner is ready.
//! - [`vote()`] saves a poll vote, and [`grade_and_save_prediction()`] saves a prediction from a lab.
//! - [`interview`] stores the scores of mock interviews.
//! - [`cards`] has the questions to answer aloud, and tells which of them the learner can say.
//! - [`simulate`] evaluates the question selection with simulated learners.
//! - [`typed`] parses the numbers, sizes, percentages, durations and dates that people type.
//! - [`lint()`](lint::lint) checks a bank against the authoring rules.
//!
//! ```
//! # use kvorum_lessons as _;
//! use kvorum_quiz::{AnswerInput, Bank, Circumstances, DrawnQuestion, Record, grade_and_save_answer};
//!
//! let folder = tempfile::tempdir()?;
//! let record = Record::open(&folder.path().join("record.sqlite"))?;
//! let bank = Bank::embedded()?;
//! let question = bank.page_questions(2)[0];
//! let asked = DrawnQuestion::new(question, 7);
//! println!("{}", serde_json::to_string(&asked.view())?);
//!
//! let recorded = grade_and_save_answer(&record, &asked, &AnswerInput::Choice(vec![1]), &Circumstances::default())?;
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
//! # use kvorum_lessons as _;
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

#[cfg(test)]
use kvorum_lessons as _;

pub mod bank;
#[cfg(feature = "study")]
mod branches;
#[cfg(feature = "study")]
pub mod cards;
#[cfg(feature = "study")]
pub mod challenges;
#[cfg(feature = "study")]
pub mod choose;
#[cfg(feature = "study")]
pub mod concepts;
/// The interface for Kvorum's other crates.
#[doc(hidden)]
pub mod design_challenges;
#[cfg(feature = "study")]
pub mod designs;
#[cfg(feature = "study")]
pub mod drills;
#[cfg(feature = "study")]
pub mod exercise;
#[cfg(feature = "study")]
pub mod interview;
#[cfg(feature = "study")]
pub mod interviews;
#[cfg(feature = "study")]
pub mod learner;
#[cfg(feature = "record")]
pub mod lint;
#[cfg(feature = "study")]
pub mod path;
#[cfg(feature = "study")]
pub mod path_plan;
#[cfg(feature = "study")]
pub mod plan;
#[cfg(feature = "study")]
pub mod provisional;
#[cfg(feature = "record")]
pub mod record;
#[cfg(feature = "record")]
pub mod simulate;
#[cfg(feature = "study")]
pub mod store;
#[cfg(feature = "study")]
pub mod syllabus;
pub mod typed;
#[cfg(feature = "study")]
pub mod work;

mod answer;
mod answer_store;
mod attempt;
mod challenge;
#[cfg(feature = "record")]
mod clock;
mod drawn;
mod error;
mod finished;
mod formula;
mod grade;
mod keep;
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

#[cfg(feature = "study")]
pub use crate::keep::save_and_explain_dont_know;
#[cfg(feature = "study")]
pub use crate::plan_options::{PlanLevel, plan_level, set_plan_level};
#[cfg(feature = "record")]
pub use crate::simulate::comparison::{Recall, ScheduleComparison, compare_schedules};
pub use crate::simulator::{
    HAS_SIMULATOR, ScriptOutputs, ScriptQuery, StepOutput, with_script_outputs,
};
#[cfg(feature = "study")]
pub use crate::spoken::spoken_result;
pub use answer::AnswerInput;
pub use answer_store::{AnswerStore, MemoryAnswerStore};
pub use attempt::{Attempt, AttemptKind};
pub use bank::{Bank, BankError, BankExcerpt, BankFile, Misconception, Poll, Question};
#[cfg(feature = "record")]
pub use clock::Clock;
pub use drawn::DrawnQuestion;
pub use error::QuizError;
#[cfg(feature = "study")]
pub use finished::{finished_lessons, mark_lesson_read};
pub use finished::{lesson_read_attempt, lessons_finished_in};
pub use formula::FormulaError;
pub use grade::{
    AnswerVerdict, GradeError, Note, Partial, TOLERANCE, number_in, prediction_matches,
};
pub use keep::{
    Circumstances, RecordedVerdict, grade_and_save_answer, regrade_as_correct,
    save_dont_know_answer, save_self_assessment,
};
#[cfg(feature = "record")]
pub use kvorum::live::SystemClock;
pub use lesson::{
    LESSON_COUNT, LESSON_TITLES, STAFF_CHAPTER, STAFF_CHAPTER_TITLE, anchor_heading, lesson_title,
};
pub use mock::mock_completed;
#[cfg(feature = "study")]
pub use plan_options::{
    is_project_planned, is_staff_level_planned, plans_coding_round, set_coding_round,
    set_project_planned,
};
#[cfg(feature = "study")]
pub use progress::{LessonProgress, NextStep, render_progress};
pub use recall::{RecalledAnswer, recall_answer};
#[cfg(feature = "record")]
pub use record::{Record, default_path};
#[cfg(feature = "record")]
pub use runner::{
    Ending, LessonResult, Line, Lines, Mode, SessionOptions, Summary, Terminal, run_session,
};
#[cfg(feature = "study")]
pub use store::{AttemptFilter, MemoryStudyStore, RecordError, StudyStore};
pub use view::QuestionView;
pub use vote::{LabLine, PollRound, Predicted, grade_and_save_prediction, latest_vote, vote};

// The unit tests share a fixture with the integration tests, and it refers to this crate by name.
#[cfg(test)]
extern crate self as kvorum_quiz;
