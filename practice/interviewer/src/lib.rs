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
//! `kvorum-design-board`. This crate re-exports their released items. The remaining modules run the interview itself:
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
//! - [`calls`] is the JSON interface for the interview page. `journal` stores an interview on disk.
//!
//! `lessons/interviewer/README.md` explains how to add a scenario.

pub mod actions;
mod agenda;
mod assisted;
mod attempt;
mod board_question;
pub mod calls;
mod cause;
mod compat;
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
#[doc(hidden)]
pub mod internal;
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
mod submission;
pub mod talk;
pub mod transcript;
pub mod trial;
mod twist;
mod worked;

pub use crate::compat::{predict, run, verdict};
