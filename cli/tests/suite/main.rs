//! Runs the `kvorum` command as a user would. These tests are linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod bad_input;
mod closed_pipe;
mod cluster_piped;
mod cluster_terminal;
mod coding_round;
mod command;
mod design_command;
mod design_sandbox;
mod design_services;
mod exercise_check;
mod exercise_debug;
mod exercise_torture;
mod exercise_watch;
mod file_safety;
mod hunt;
mod interview;
mod interview_model;
mod jar_launcher;
mod java_projects;
mod json_reports;
mod learn;
mod old_names;
mod paging;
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
mod shell_files;
mod speak;
mod stock_mdbook;
mod store_admin;
mod store_load;
mod study_plan;
mod thread_safety;
mod torture_command;
mod torture_table;
mod tour;
#[cfg(unix)]
mod typed_text;
