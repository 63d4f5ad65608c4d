//! Benchmarks Kvorum's storage engine against RocksDB, fjall and redb, running the same workloads from one executable.
//!
//! ```text
//! run.rs     loops over rounds, cells and engines; runs each cell in a child process of this executable
//! cell.rs      a cell: a sequence of workloads on one store of one engine (cell/{reads,writes,timing}.rs)
//! kill.rs      crash recovery: kills a store's process and reopens the store
//! report.rs  computes medians and prints the tables and the JSON
//! profile.rs repeats one workload on one engine, for a profiler
//! engine.rs  the trait that each engine implements; engines/ has one adapter per file
//! workload.rs, keys.rs, values.rs: the workloads, the key orders and the values
//! size.rs, cap.rs: data set sizes and memory limits
//! process.rs resource counters from the operating system
//! ```
//!
//! Each cell runs in its own process, so that no engine inherits another's heap, threads or open files, and so that
//! memory use and bytes written can be attributed to one engine. The engines take turns within a round, and their order
//! rotates between rounds, so that background noise affects all of them equally.

#![allow(
    clippy::disallowed_methods,
    reason = "a benchmark reads the clock and starts threads; the refusals are meant for the engine"
)]

mod args;
mod cap;
mod cell;
mod engine;
mod engines;
mod keys;
mod kill;
mod process;
mod profile;
mod report;
mod run;
mod size;
mod values;
mod workload;

use std::process::ExitCode;

use clap::Parser;

use crate::args::{Args, Child};
use crate::engines::with_engine;

fn main() -> ExitCode {
    let args = Args::parse();
    let result = match &args.child {
        Some(Child::Cell { engine, order }) => {
            use crate::cell::run;
            with_engine!(engine, run(order))
        }
        Some(Child::Fill { engine, order }) => {
            use crate::kill::fill;
            with_engine!(engine, fill(order))
        }
        Some(Child::Reopen { engine, order }) => {
            use crate::kill::reopen;
            with_engine!(engine, reopen(order))
        }
        None => match args.profile {
            Some(workload) => profile::run(&args, workload),
            None => run::run(&args),
        },
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("peers: {error}");
            ExitCode::FAILURE
        }
    }
}
