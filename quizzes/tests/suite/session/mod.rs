//! Tests quiz sessions: question selection, feedback, saved answers and the suggested next step.

mod choosing;
mod desk;
mod exam;
mod exercises_count;
mod marks;
mod placement;
mod plain;
mod poll;
mod practice;
mod speaking;
