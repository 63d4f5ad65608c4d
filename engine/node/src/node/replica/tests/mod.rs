//! Tests of a replica on an in-memory disk.

pub(in crate::node) mod fixture;
mod forest;
mod model;
mod operations;
mod pages;
