//! Runs the `kvorum` command as a user would. These tests are linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod a_bug_is_hunted;
mod a_cluster_takes_lines;
mod a_lesson_is_read;
mod a_model_interviews;
mod a_person_types;
mod a_quiz_is_answered;
mod a_reader_may_leave;
mod a_script_runs;
mod a_store_is_filled;
mod a_topology_is_planned;
mod an_exercise_is_solved;
mod an_exercise_is_tortured;
mod an_exercise_is_watched;
mod an_interview_is_held;
mod bad_input;
mod coding_round;
mod command;
mod it_came_in_a_package;
mod java_projects;
mod no_file_is_harmed;
mod old_names;
mod plain_output;
mod shell_files;
mod somebody_speaks;
mod the_bank_is_linted;
mod the_book_is_served;
mod the_book_is_stock;
mod the_plan_is_followed;
mod the_quiz_is_killed;
mod the_record_is_kept;
mod the_ring_is_drawn;
mod the_store_is_looked_after;
mod the_tour_holds;
mod torture_holds;
