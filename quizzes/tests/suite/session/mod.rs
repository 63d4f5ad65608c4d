//! A quiz session: what is asked and why, what is said, what the record keeps of it, and what to do next.

mod choosing;
mod desk;
mod exam;
mod exercises_count;
mod marks;
mod placement;
mod plain;
mod plan_fits;
mod poll;
mod practice;
mod speaking;
