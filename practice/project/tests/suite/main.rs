//! Tests the checks with Python programs: correct ones, ones with a planted bug, and ones that misbehave as processes.
#![expect(clippy::disallowed_methods, reason = "the programs are real files")]

use kvorum_lessons as _;

#[cfg(test)]
mod misbehavior;
#[cfg(test)]
mod programs;
#[path = "../../../../tests/runner/sample.rs"]
mod sample;
#[cfg(test)]
mod verdicts;
