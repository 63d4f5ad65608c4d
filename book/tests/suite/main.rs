//! The book's integration tests, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod built;
mod course_structure;
mod interactive_figures;
mod lab_captions;
mod lab_feedback;
mod questions_in_steps;
mod the_book_builds;
mod the_comparison_matches_its_page;
