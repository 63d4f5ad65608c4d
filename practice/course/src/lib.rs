//! The ten lessons and the staff-level chapter: their text, labs, cheat sheets and bug hunts.
//!
//! The files themselves are in `lessons/`, and this crate reads them through [`kvorum_data_files`].
//!
//! The programs that the lessons use are separate crates. This crate re-exports the exercise runner as [`exercise`],
//! the mock interview as [`interview`] and the capacity estimator as [`estimate`].

#[cfg(test)]
use kvorum_lessons as _;

pub mod board;
mod catalogue;
mod directive;
pub mod hunt;
mod moved;
mod paragraph;
mod place;
mod reset;
mod syllabus;
#[cfg(feature = "live")]
pub mod units;
#[cfg(feature = "live")]
pub mod work;
mod worked;

pub use crate::directive::{split_arguments, split_directive};
pub use crate::moved::{MovedSection, current_anchor, moved_sections, moved_steps};
pub use crate::reset::reset_changes;
pub use crate::syllabus::{course_bank, section_text, syllabus};
pub use crate::worked::{WORKED_PATH, expand_worked, follow_up_cards, worked_interview};

pub use kvorum_estimator as estimate;
pub use kvorum_exercise_runner as exercise;
#[cfg(feature = "live")]
pub use kvorum_exercise_runner::{Existing, WholeFile};
pub use kvorum_exercise_runner::{adapters, call, examples, properties, record};
#[cfg(feature = "live")]
pub use kvorum_interviewer as interview;

pub use catalogue::{
    Lab, Lesson, by_slug, chapters, cheatsheet, files, is_staff_practice, labs, lesson, lessons,
    whole_cheatsheet,
};
pub use paragraph::{expand_measured_directives, paragraph};
pub use place::anchor_exists;
