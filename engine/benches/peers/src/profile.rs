//! Repeats one workload on one engine in this process, so that a profiler can sample it.

use std::time::{Duration, Instant};

use crate::args::Args;
use crate::cell::Cell;
use crate::engine::{Engine, Result};
use crate::engines::with_engine;
use crate::run::Scratch;
use crate::workload::{Step, Workload};

/// Repeats the workload for the duration given by `--seconds`.
pub fn run(args: &Args, workload: Workload) -> Result<()> {
    let engine = args.engine;
    with_engine!(engine, repeat(args, workload))
}

fn repeat<E: Engine>(args: &Args, workload: Workload) -> Result<()> {
    let scratch = Scratch::new(args)?;
    let step = Step {
        workload,
        threads: args.threads,
    };
    let new_cell =
        || -> Result<Cell<E>> { Cell::new(args.order(args.sizes()[0], scratch.cell()?, &[step])) };
    let mut cell = new_cell()?;
    let mut pass = 0;
    let mut start = None;
    loop {
        if workload.is_fill() && pass > 0 {
            cell.close();
            cell = new_cell()?;
        }
        let timing = cell.step(step)?;
        pass += 1;
        println!(
            "pass {pass}: {step} {:.1} k/s",
            timing.ops as f64 / timing.seconds / 1e3
        );
        // Start the timer after the first pass, which may have had to fill the store.
        let start = *start.get_or_insert_with(Instant::now);
        if start.elapsed() >= Duration::from_secs(args.seconds) {
            return Ok(());
        }
    }
}
