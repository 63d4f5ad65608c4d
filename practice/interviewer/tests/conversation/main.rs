//! Tests of the interviewer's side of the conversation: facts, model answers and follow-ups.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod answer_keys;
mod assistant;
mod assisted;
mod attempts;
mod clarifying_questions;
mod conversion;
mod dialog;
mod estimates;
mod follow_ups;
mod language_model;
mod model_answers;
mod prompts;
mod report_facts;
mod results;
mod scenario_data;
mod scoring;
mod scripted_candidate;
mod show_me;

use kvorum_allocator as _;
