//! Runs the `kvorum` command as a user would. These tests are linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod advice;
mod bad_input;
mod challenge;
mod closed_pipe;
mod cluster_piped;
mod cluster_terminal;
mod coding_round;
mod command;
mod design_callers;
mod design_command;
mod design_gallery;
mod design_graphs;
mod design_import;
mod design_parts;
mod design_questions;
mod design_review;
mod design_sandbox;
mod design_services;
mod exercise_check;
mod exercise_debug;
mod exercise_replay;
mod exercise_torture;
mod exercise_watch;
mod file_safety;
mod hunt;
mod interview;
mod interview_model;
mod interview_own_scenarios;
mod jar_launcher;
mod java_projects;
mod json_reports;
mod learn;
mod paging;
mod path;
mod plain_output;
mod plan_topology;
mod progress;
mod project_progress;
mod quiz_crashes;
mod quiz_lint;
mod quiz_terminal;
mod released_files;
mod ring_command;
mod run_script;
#[path = "../../../tests/runner/sample.rs"]
mod sample;
mod shell_files;
mod speak;
mod stock_mdbook;
mod store_admin;
mod store_load;
mod stored_formats;
mod study_plan;
mod thread_safety;
mod topics;
mod torture_command;
mod torture_table;
mod tour;
mod two_devices;
#[cfg(unix)]
mod typed_text;
mod work_transfer;
mod work_versions;
