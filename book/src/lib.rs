//! The Kvorum book: the preprocessor that runs its labs, the site builder and the local server.
//!
//! This crate turns the Markdown in `book/` and `lessons/` into HTML, running every lab along the way. The same
//! preprocessor is used by a standard `mdbook` install (through `kvorum mdbook-preprocess`) and by [`build`], which
//! doesn't need `mdbook` installed. [`serve`] builds the book and serves it on loopback, with editable labs.

#[cfg(test)]
use kvorum_lessons as _;

mod builder;
mod diagram;
mod dial;
mod error;
mod outline;
mod player;
mod preprocess;
mod progress;
mod serve;
mod source;

pub use builder::{BuildReport, PyodidePackage, build, build_with};
pub use diagram::WhiteboardDiagram;
pub use error::BookError;
pub use outline::exercise_outlines;
pub use player::{player_page, project_player_page, recorded_player_page};
pub use preprocess::{Arguments, Directive, directive_on, run_as_preprocessor, source_lines};
pub use serve::{PORT_DEFAULT, ServeOptions, serve};
pub use source::{BookSource, SOURCE_GUIDE};

pub use kvorum_study::solve_unit_puzzle;

/// The Markdown of "The whole design in five minutes", with its directives unexpanded.
pub const OVERVIEW: &str = include_str!("../text/five-minutes.md");
/// The Markdown of the glossary.
pub const GLOSSARY: &str = include_str!("../text/glossary.md");

pub use crate::builder::build_with_progress;
pub use crate::dial::{Dial, DialPosition, Gauge};
pub use crate::player::design::design_page;
pub use crate::progress::{BuildStep, Progress};
pub use crate::serve::serve_with_progress;
