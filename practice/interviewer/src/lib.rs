//! The mock interview. The candidate talks and draws, and the judge tests their design against a scenario's requirements.
//!
//! ```text
//!   journal --> Session::step --> a question, a design or a run --> an action --> more entries in the journal
//!                                                   |
//!   the design's graph + the scenario's context --> the judge (search, store scripts, load model) --> verdicts
//! ```
//!
//! - [`scenario`] defines the interviewer's prompt and the faults to test. [`scenario::all`] lists every scenario.
//! - [`fault`] defines the faults that the interviewer injects, as script lines.
//! - [`design`] parses and validates the file that the candidate fills in. Claims use a few fixed sentence forms.
//! - [`trial`] asks the judge in `kvorum-design-check` about each claim. A failure comes with a run that can be replayed.
//! - [`requirements`] turns what the interviewer requires into checks, which run whether or not the design claims them.
//! - [`cost`] computes a design's node count, storage size and latencies, and checks the candidate's estimates.
//! - [`drawing`] draws a design as it would appear on a whiteboard.
//!
//! The scenarios, the designs and their tests are in `kvorum-design-scenarios`, and the whiteboard is in
//! `kvorum-design-board`. This crate re-exports the items that an interview needs. The remaining modules run the interview itself:
//!
//! - [`phase`] defines the seven timed phases. [`rubric`] defines the eight scored dimensions and the verdicts.
//! - [`talk`] holds the interviewer's questions and the study material. [`probe`] picks the next question.
//! - [`facts`] answers clarifying questions. [`follow_up`] picks questions from the design and its results.
//!   [`model_answer`] has each phase's model answer and key points, and `worked` has the beats of a worked interview.
//! - `agenda` has each phase's spoken prompts, and `deep_dive` goes deep on two topics from the candidate's board.
//! - `conversation` replies to clarifying questions, `hint` has the hints, and `revisit` goes back to an earlier phase.
//! - `board_question` asks what the candidate's own design will do, and `decision` asks about a scenario's central decision.
//! - `attempt` varies an interview from the earlier ones. `paths` reads a drawing back, and `inside` asks for its parts.
//! - `show_me` poses the puzzles of `kvorum-challenges` in a store's deep dive.
//! - `condition` says when the agenda, a follow-up or a question about the parts applies.
//! - [`session`] derives the next step from the [`transcript`] of events, and [`actions`] appends to it.
//! - [`estimates`] records the candidate's numbers, and [`measure`] records the runs of their design.
//! - `cause` finds the choice in a design that is behind a mistake, and `run_review` records that with each run.
//! - [`report`] states what Kvorum checked. `reader` keeps the scores of whoever read the answers, and [`score`] presents
//!   them. [`review`] prepares self-assessment, and [`keep`] converts the results for the progress database.
//! - `practice` gives a strong answer for each spoken one, and records which of its points the candidate made.
//! - [`model`] lets an optional language model clarify, follow up and score.
//! - `assisted` runs the designs of an interview that an assistant holds.
//! - [`calls`] is the JSON interface for the interview page. [`stored`] reads a journal of any version, and `journal` keeps
//!   one on disk.
//!
//! `practice/interviewer/README.md` explains how to add a scenario.

#[cfg(test)]
use kvorum_lessons as _;

pub mod actions;
mod agenda;
mod assisted;
mod attempt;
mod board_question;
pub mod calls;
mod cause;
mod condition;
mod conversation;
pub mod cost;
mod data;
mod decision;
mod deep_dive;
pub mod design;
pub mod drawing;
pub mod estimates;
pub mod facts;
pub mod fault;
pub mod follow_up;
mod hint;
mod inside;
#[cfg(feature = "files")]
pub mod journal;
pub mod keep;
pub mod measure;
pub mod model;
pub mod model_answer;
mod paths;
pub mod phase;
mod practice;
pub mod probe;
mod reader;
pub mod report;
pub mod requirements;
pub mod review;
mod revisit;
pub mod rubric;
mod run_review;
pub mod scenario;
pub mod score;
pub mod session;
mod show_me;
mod stepwise_run;
pub mod stored;
mod submission;
pub mod talk;
pub mod transcript;
pub mod trial;
mod twist;
mod worked;

pub use crate::assisted::questions::{GuideQuestion, fitting_questions};
pub use crate::assisted::summary::{describe_assisted_design, summarize_latest_run};
pub use crate::assisted::{
    NO_FIX, announce_assisted_twist, give_assisted_hint, hand_to_assistant, is_held_by_assistant,
    run_assisted_design, submit_assisted_design,
};
pub use crate::attempt::AttemptRequest;
pub use crate::board_question::board_question_run;
pub use crate::calls::search::is_search_call;
#[cfg(feature = "files")]
pub use crate::journal::check_design_file_version;
pub use crate::model::connection::{
    ModelProvider, connection_test_request, explain_connection_test, model_providers,
};
pub use crate::model::context::{CONTEXT_TOKENS_MAX, CONTEXT_TOKENS_MIN, ContextWindow};
pub use crate::model::exchange::ModelExchange;
pub use crate::model::pasted::{PASTED_BYTES_MAX, import_reply};
pub use crate::practice::{
    StrongAnswer, is_practice, strong_answers, tick_points, turn_on_practice,
};
pub use crate::reader::{InterviewReader, ReaderScore, record_reader_scores};
pub use crate::report::fixes::{FixUnit, NextFix, next_fixes};
pub use crate::report::outline::{
    ReportItem, ReportOutline, ReportSection, ScoreSheet, SheetScore, describe_outcome,
    report_json, report_outline, report_sections,
};
pub use crate::run_review::describe_limits;
pub use crate::scenario::validate::{set_user_scenarios, validated_editions};
pub use crate::show_me::{open_puzzle, play_open_puzzle};
pub use crate::stepwise_run::run_design_without_random_runs;
pub use crate::submission::read_submission;
pub use crate::worked::{Beat, BeatProbe, BeatRun, NarratedChapter, WorkedInterview};
pub use kvorum_design_scenarios::design::scenario_workload;
