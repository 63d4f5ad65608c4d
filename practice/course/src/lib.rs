//! The ten lessons and the staff-level chapter: their text, labs, cheat sheets and bug hunts.
//!
//! All of the files are embedded, so an installed command or wheel doesn't need a checkout.
//!
//! The programs that the lessons use are separate crates. This crate re-exports the exercise runner as [`exercise`],
//! the mock interview as [`interview`] and the capacity estimator as [`estimate`].

mod catalogue;
mod compat;
mod directive;
pub mod hunt;
mod moved;
mod paragraph;
mod place;
mod reset;
mod sources;
mod syllabus;
#[cfg(feature = "live")]
mod units;
#[cfg(feature = "live")]
mod work;
mod worked;

/// Items that Kvorum's other crates need. They can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::directive::{split_arguments, split_directive};
    pub use crate::moved::{MovedSection, current_anchor, moved_sections, moved_steps};
    pub use crate::reset::reset_changes;
    pub use crate::syllabus::{course_bank, section_text, syllabus};
    pub use crate::worked::{WORKED_PATH, expand_worked, split_probe, worked_interview};

    /// The units of the path, which the lessons' directives define.
    #[cfg(feature = "live")]
    pub mod units {
        pub use crate::units::*;
    }

    /// The learner's work on this computer.
    #[cfg(feature = "live")]
    pub mod work {
        pub use crate::work::*;
    }
}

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
pub use sources::source;

pub use crate::compat::aliases::paragraph::with_figures;
pub use crate::compat::aliases::place::has_place;
