//! Tests of the exercises, bug hunts and mock interviews, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod exercises_hold;
mod hangs_end;
mod hunts_hold;
mod interview_boards;
mod interview_designs_are_read;
mod interview_designs_are_searched;
mod interview_designs_hold;
mod interview_designs_match_theory;
mod interviews_are_scored;
mod learners_tests_run;
mod objects_meet;
mod reading_times_fit;
mod records_go_in;
mod shrunk_cases_are_true;
mod wrong_solutions_fail;
