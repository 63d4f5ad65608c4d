//! Tests of the exercises, bug hunts and mock interviews, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod bug_hunts;
mod call_timeouts;
mod deck;
mod drawn_graphs;
mod exercise_lint;
mod expected_values_are_true;
mod interview_designs_are_read;
mod interview_designs_are_searched;
mod interview_designs_match_theory;
mod interview_diagrams;
mod interview_model_answers;
mod interview_requirements;
mod interview_sample_designs;
mod interview_services;
mod interview_verdicts;
mod interview_whole_systems;
mod interviews_are_scored;
mod learners_tests_run;
mod object_arguments;
mod older_designs;
mod path_units;
mod record_arguments;
#[path = "../../../../tests/runner/sample.rs"]
mod sample;
mod shrunk_cases_are_true;
mod solution_verdicts;
mod worked_interview;
mod wrong_solutions_fail;

use kvorum_allocator as _;
