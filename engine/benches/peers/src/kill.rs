//! The crash recovery benchmark. The parent process starts one child that fills a store, kills it, and then starts a
//! second child that reopens the store.

use std::io::Write;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::cell::{Cell, Order, mebibytes, report};
use crate::engine::{Engine, Result};
use crate::process;

/// Fills a store with batches without fsync, finishes with one fsynced write, notifies the parent and waits to be
/// killed. Without the final write, redb would lose everything, because it keeps non-durable commits in memory.
pub fn fill<E: Engine>(order: &Order) -> Result<()> {
    let mut cell = Cell::<E>::new(order.clone())?;
    cell.load()?;
    cell.sync_by_write()?;
    println!("{}", json!({"filled": order.entries}));
    std::io::stdout().flush()?;
    loop {
        std::thread::park();
    }
}

/// Reopens the store of a killed process, and measures the time to the first read and the memory use. Then reads every
/// entry and fails if any is missing.
pub fn reopen<E: Engine>(order: &Order) -> Result<()> {
    let mut cell = Cell::<E>::new(order.clone())?;
    let start = Instant::now();
    cell.read_first()?;
    report(
        "kill: open and first get",
        "ms",
        start.elapsed().as_secs_f64() * 1e3,
    );
    // Give the engine time to flush the data that it replayed from its WAL.
    std::thread::sleep(Duration::from_secs(1));
    report(
        "kill: memory a second later",
        "MiB",
        mebibytes(process::memory_bytes()?),
    );
    cell.read_all()?;
    let peak = mebibytes(process::peak_memory_bytes()?);
    report("kill: peak memory, all read", "MiB", peak);
    Ok(())
}
