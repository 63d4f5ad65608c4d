//! Tests the study plan, with learners who follow it.

mod day;
mod depth;
mod follower;
mod forecast;
mod promises;
mod released;
