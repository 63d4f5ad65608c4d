//! Coding exercises. A learner implements part of the store in Python or Java, and the same checks test both languages.
//!
//! ```text
//!   check.rs: steps as data --> harness (a child process) --> the learner's ring.py or Ring.java
//!        ^                                                              |
//!        '---- results, exceptions, timeouts and output ----------------'
//! ```
//!
//! - [`Exercise`] holds an exercise's metadata, task and [`Checks`], plus a starter and a solution for each
//!   [`Language`]. [`exercises`] lists them all.
//! - [`Harness`] runs the learner's file in a child process, so that the learner's code can't crash this one. In the
//!   browser, this crate is compiled to WebAssembly and the harness calls an [`EmbeddedPython`] instead, so checks must
//!   not use files, threads or the system clock.
//! - [`check()`] runs the test layers in order: the task's examples, property tests, comparisons with the engine, a
//!   cluster that uses the learner's [`Part`], and the time complexity. It reports only the first failure, shrunk
//!   to a minimal case.
//! - A replay runs a story with the learner's parts, so that they can watch their code in the store.
//! - [`whole`] simulates a faulty network for exercises in which the learner implements a whole node.
//! - [`Workshop`] manages the learner's exercise folder.
//! - [`lint()`](lint::lint) validates the exercises themselves.
//!
//! `lessons/README.md` explains how to add an exercise.
// Without the `live` feature, the code that supports writing result files is unused.
#![cfg_attr(not(feature = "live"), allow(dead_code, unused_imports))]

#[cfg(test)]
use kvorum_lessons as _;

#[cfg(feature = "live")]
mod atomic_file;
mod budget;
mod card;
mod catalogue;
mod check;
mod cluster;
mod code;
mod draft;
mod durable;
mod edge_cases;
mod error;
mod failure;
mod form;
mod growth;
mod harness;
mod host;
mod java_file;
mod judge;
mod language;
mod learner_files;
mod levels;
pub mod lint;
mod model;
mod playground;
mod races;
mod results;
mod script_run;
mod sheet;
mod signature;
mod staged_file;
mod starter;
mod story;
mod suite;
mod tracks;
mod value;
pub mod whole;
mod workspace;

pub use crate::check::take_printed_lines;
pub use crate::cluster::{PLUGGABLE_EXERCISES, PluggableExercise, combine_parts};
pub use crate::harness::HarnessSetup;
pub use crate::learner_files::*;
pub use crate::playground::{own_test_advice, run_own_test};
pub use crate::staged_file::replace_with_backup;
pub use crate::story::{
    FailedPartCheck, LineObserver, Replay, ReplayChecks, ReplayStep, ReplayStepKind, ShownCall,
    StepCalls, Story, StoryPart, WHOLE_STORE,
};
pub use crate::tracks::{is_in_lesson, is_on_a_track, store_track};
pub use crate::workspace::rename_to_backup;
#[cfg(feature = "live")]
pub use atomic_file::{Existing, WholeFile};
pub use card::{Card, Mutant};
pub use catalogue::{
    Exercise, coding_round, exercises, exercises_in, find, overview, placement_exercise,
};
pub use check::{Checked, Tested, check, check_text, run_attached};
pub use cluster::{Front, Object, Part, Stage};
pub use draft::{DRAFT_BYTES_MAX, Draft, Saved};
pub use error::ExerciseError;
pub use failure::{Failure, Frame, Happened, Run};
pub use form::{Adapters, Checks, Done, Example, Layer, Property, Step, Wrong};
pub use harness::{EmbeddedPython, Harness, Raised, Ran, Reply};
pub use host::on_path;
pub use judge::{JudgeScope, judge};
pub use language::Language;
pub use levels::{ExerciseLevels, LevelClock};
pub use playground::playground_starter;
pub use script_run::{ScriptEvents, ScriptOutcome, TracedRun};
pub use sheet::Sheet;
pub use value::Value;
pub use whole::raft::{RaftNodeState, RaftSafetyCheck};
pub use workspace::{Settings, WORKSHOP, Work, Workshop};
