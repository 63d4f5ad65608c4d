//! The mock interview. The candidate writes a design for a scenario, and the simulator tests the design's claims.
//!
//! ```text
//!   design.toml --> Design ---+--> one script for each claim and fault --> pass, or the line that fails
//!   a Scenario, its faults ---'
//! ```
//!
//! - [`scenario`] defines the interviewer's prompt and the faults to test. [`scenario::all`] lists every scenario.
//! - [`fault`] defines the faults that the interviewer injects, as script lines.
//! - [`design`] parses and validates the file that the candidate fills in. Claims use a few fixed sentence forms.
//! - [`trial`] simulates a design. Each claim is judged by the responses that clients get, in a script that `kvorum
//!   run` can replay.
//! - [`cost`] computes a design's node count, storage size and latencies.
//! - [`drawing`] draws a design as it would appear on a whiteboard.
//!
//! The remaining modules run the interview itself:
//!
//! - [`phase`] defines the seven timed phases. [`rubric`] defines the eight scored dimensions and the verdicts.
//! - [`talk`] holds the interviewer's questions and the phrases to listen for. [`probe`] picks the next question.
//! - [`session`] derives the next step from the [`transcript`] of events.
//! - [`verdict`] proposes a score for each dimension, with supporting quotes. [`keep`] converts scores for the progress
//!   database.
//! - [`journal`] stores an interview on disk. [`run`] tests the current design under the interviewer's faults.
//!
//! `lessons/README.md` explains how to add a scenario.

pub mod cost;
pub mod design;
pub mod drawing;
pub mod fault;
pub mod journal;
pub mod keep;
pub mod phase;
pub mod probe;
pub mod rubric;
pub mod run;
pub mod scenario;
pub mod session;
pub mod talk;
pub mod transcript;
pub mod trial;
pub mod verdict;
