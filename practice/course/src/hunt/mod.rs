//! Bug hunts. A cluster has one of the engine's injected bugs, and the learner writes a script that reproduces it.
//!
//! ```text
//!   the learner's script --+--> buggy cluster: a line fails        --+--> found
//!                          '--> healthy cluster: every line passes --'
//! ```
//!
//! - A [`Hunt`] is defined by one TOML file in its lesson's `hunts/` folder. The file has an incident report, a starter
//!   script, hints, a solution, an incident script and candidate root causes. [`hunts`] lists all hunts.
//! - [`judge`] runs a script on both clusters and decides whether it found the bug.
//!
//! `lessons/README.md` explains how to add a hunt.

mod catalogue;
mod judge;
mod report;

pub use catalogue::{HUNTS, Hunt, Wrong, find, hunts, overview};
pub use judge::{Judged, Played, Verdict, judge, judge_until, play, run_incident_script};
pub use report::HuntReport;
