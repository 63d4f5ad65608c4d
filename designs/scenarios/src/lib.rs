//! The system design problems, and the tests of a design that answers one. The interview, the whiteboard and
//! `kvorum design` all use them.
//!
//! ```text
//!   a scenario's folder --> Scenario --> Requirements --.
//!   a design file --------> Design ----> claims --------+--> trial --> the judge's verdicts and fixes
//! ```

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

#[cfg(test)]
use kvorum_lessons as _;

pub mod design;
mod figures;
pub mod requirements;
pub mod scenario;
pub mod trial;

pub use crate::figures::*;
