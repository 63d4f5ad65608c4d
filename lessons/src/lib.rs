//! The ten lessons, with their text, cheat sheets, lab scripts, exercises, bug hunts and mock interview.
//!
//! All content is embedded in the binary, so an installed command or a wheel doesn't need a checkout.

mod catalogue;
pub mod estimate;
pub mod exercise;
pub mod hunt;
pub mod interview;
mod paragraph;
mod place;
mod sources;
mod whole_file;

pub use catalogue::{
    Lab, Lesson, by_slug, cheatsheet, files, labs, lesson, lessons, whole_cheatsheet,
};
pub use paragraph::{paragraph, with_figures};
pub use place::has_place;
pub use sources::source;
pub use whole_file::{Existing, WholeFile};
