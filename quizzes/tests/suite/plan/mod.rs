//! Tests the study plan, with learners who follow it.

mod cards;
mod day;
mod depth;
mod follower;
mod practice;
mod promises;
mod rehearsal;
mod sittings;
mod stored;
