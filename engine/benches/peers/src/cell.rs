//! Runs a benchmark cell, which is a sequence of workloads on one store of one engine. Each cell runs in its own
//! process and prints its results to standard output, one JSON object per line.

mod reads;
mod stopwatch;
mod timing;
mod writes;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use serde_json::json;

use self::timing::Timing;
use crate::engine::{Engine, Result, Settings};
use crate::workload::{Step, Workload};
use crate::{cap, process};

/// The number of warm-up rounds of short scans before the `seek10again` workload. Each round has the time limit of one
/// read workload.
const SCANNING_ROWS: u64 = 8;

/// The arguments that the parent passes to a benchmark child process.
#[derive(Clone, Debug, clap::Args)]
pub struct Order {
    #[arg(long)]
    pub dir: PathBuf,
    #[arg(long)]
    pub entries: u64,
    #[arg(long)]
    pub value_bytes: usize,
    #[arg(long)]
    pub cache_bytes: usize,
    #[arg(long)]
    pub memtable_bytes: usize,
    /// The throughput, in writes per second, below which a write workload is stopped early.
    #[arg(long)]
    pub speed_min: u64,
    /// The time limit for a read workload, in milliseconds. A write workload is never stopped before this time.
    #[arg(long)]
    pub row_ms: u64,
    /// Whether to break down the latency of the slowest requests into CPU time and waiting.
    #[arg(long)]
    pub waits: bool,
    /// The cgroup that the child process joins to limit its memory.
    #[arg(long)]
    pub cap: Option<PathBuf>,
    #[arg(long, value_delimiter = ',')]
    pub steps: Vec<Step>,
}

impl Order {
    const fn row_time(&self) -> Duration {
        Duration::from_millis(self.row_ms)
    }

    /// Returns the cache and memtable sizes with which to open the engine.
    pub const fn settings(&self) -> Settings {
        Settings {
            cache_bytes: self.cache_bytes,
            memtable_bytes: self.memtable_bytes,
        }
    }
}

/// Runs each workload step in `order` and prints its result as a line of JSON.
pub fn run<E: Engine>(order: &Order) -> Result<()> {
    let mut cell = Cell::<E>::new(order.clone())?;
    for &step in &order.steps {
        let timing = cell.step(step)?;
        let (ops, seconds) = (timing.ops, timing.seconds);
        let cut = step.workload.writes_all() && ops < order.entries;
        println!(
            "{}",
            json!({"step": step.to_string(), "ops": ops, "seconds": seconds, "cut": cut})
        );
    }
    Ok(())
}

/// Prints a measurement other than throughput, such as latency or disk usage, as a line of JSON.
pub fn report(measure: &str, unit: &str, value: f64) {
    println!(
        "{}",
        json!({"measure": measure, "unit": unit, "value": value})
    );
}

/// Converts bytes to MiB, the unit used in the result tables.
pub fn mebibytes(bytes: u64) -> f64 {
    bytes as f64 / f64::from(1 << 20)
}

/// An engine under test, plus the state of its store between workloads.
pub struct Cell<E> {
    order: Order,
    engine: Option<E>,
    is_loaded: bool,
    /// Whether every entry was read since the store was opened.
    is_warm: bool,
    /// Whether the warm-up scans for the `seek10again` workload have been run.
    is_scanned: bool,
    /// The total bytes that the process had written when background work last finished after a write workload.
    written_bytes: u64,
    /// The random seed that the most recent read workload used.
    seed: u64,
}

impl<E: Engine> Cell<E> {
    /// Prepares to run workloads in `order.dir`, and joins the memory-limiting cgroup if there is one. The store is
    /// opened on first use.
    pub fn new(order: Order) -> Result<Self> {
        order.cap.as_deref().map_or(Ok(()), cap::enter)?;
        Ok(Self {
            order,
            engine: None,
            is_loaded: false,
            is_warm: false,
            is_scanned: false,
            written_bytes: 0,
            seed: 1_000,
        })
    }

    /// Runs one workload, after loading the store or warming the cache if the workload requires it.
    pub fn step(&mut self, step: Step) -> Result<Timing> {
        if !step.workload.is_fill() && !self.is_loaded {
            self.load()?;
            self.engine()?.settle()?;
            self.written_bytes = process::written_bytes()?;
        }
        let threads = step.threads;
        match step.workload {
            Workload::FillSeq | Workload::FillRandom if threads == 1 => self.accounted(step),
            Workload::Overwrite | Workload::Delete => self.accounted(step),
            Workload::Mixed => {
                let timing = self.mixed(threads)?;
                self.engine()?.settle()?;
                Ok(timing)
            }
            Workload::FillSeq | Workload::FillRandom | Workload::FillBatch | Workload::FillSync => {
                self.fill(step)
            }
            Workload::ReadReopen => {
                self.close();
                let start = Instant::now();
                self.read_first()?;
                let ms = start.elapsed().as_secs_f64() * 1e3;
                report("close: open and first get", "ms", ms);
                self.read_random(step, self.order.entries.div_ceil(5))
            }
            Workload::ReadCold => {
                self.close();
                process::drop_page_cache(&self.order.dir)?;
                self.engine()?;
                self.read_random(step, self.order.entries.div_ceil(50))
            }
            Workload::ReadRandom => {
                self.warm()?;
                self.read_random(step, self.order.entries)
            }
            Workload::ReadMissing => {
                self.warm()?;
                self.read_missing(threads)
            }
            Workload::Scan => {
                self.warm()?;
                self.scan()
            }
            Workload::Seek10 => {
                self.warm()?;
                self.seek(threads, self.order.entries.div_ceil(10))
            }
            Workload::Seek10Again => {
                self.scan_much()?;
                self.seek(threads, self.order.entries)
            }
            Workload::Kill => Err("a kill takes two processes: see kill.rs".into()),
        }
    }

    /// Runs many short scans, so that an engine that adapts its layout to reads can do so. Reports how much the engine
    /// wrote as a result.
    fn scan_much(&mut self) -> Result<()> {
        if std::mem::replace(&mut self.is_scanned, true) {
            return Ok(());
        }
        for _ in 0..SCANNING_ROWS {
            self.seek(1, self.order.entries / SCANNING_ROWS)?;
        }
        self.engine()?.settle()?;
        let written = process::written_bytes()? - self.written_bytes;
        let share = written as f64 / self.data_bytes() as f64;
        report("all reads: written", "x", share);
        self.is_warm = false;
        self.warm()
    }

    /// Runs a workload that writes each entry once, and reports its other costs: the bytes written and read until
    /// background work finishes, the time that work takes, peak memory, and disk usage after closing.
    fn accounted(&mut self, step: Step) -> Result<Timing> {
        self.engine()?;
        let written_before = process::written_bytes()?;
        let read_before = process::read_bytes()?;
        let timing = match step.workload {
            Workload::Overwrite => self.overwrite(step.threads)?,
            Workload::Delete => self.delete(step.threads)?,
            _ => self.fill(step)?,
        };
        if timing.ops < self.order.entries {
            return Ok(timing);
        }
        let settling = Instant::now();
        self.engine()?.settle()?;
        let settle_seconds = settling.elapsed().as_secs_f64();
        self.written_bytes = process::written_bytes()?;
        let written = self.written_bytes - written_before;
        let read = process::read_bytes()? - read_before;

        let name = step.workload.as_str();
        if step.workload == Workload::Delete {
            self.expect_empty()?;
        } else {
            let data = self.data_bytes() as f64;
            report(&format!("{name}: written"), "x", written as f64 / data);
            report(&format!("{name}: read"), "x", read as f64 / data);
        }
        if step.workload == Workload::FillRandom {
            let peak = mebibytes(process::peak_memory_bytes()?);
            report(&format!("{name}: peak memory"), "MiB", peak);
        }
        report(&format!("{name}: settled after"), "s", settle_seconds);
        self.close();
        let disk = mebibytes(process::disk_bytes(&self.order.dir)?);
        report(&format!("{name}: disk, closed"), "MiB", disk);
        Ok(timing)
    }

    /// Returns the uncompressed size of all keys and values in the store, in bytes.
    const fn data_bytes(&self) -> u64 {
        self.order.entries * (crate::keys::KEY_BYTES + self.order.value_bytes) as u64
    }

    /// Returns the engine, opening it first if it is closed.
    fn engine(&mut self) -> Result<&E> {
        if self.engine.is_none() {
            self.engine = Some(E::open(&self.order.dir, &self.order.settings())?);
        }
        self.engine
            .as_ref()
            .ok_or_else(|| "the store is closed".into())
    }

    /// Closes the store cleanly.
    pub fn close(&mut self) {
        self.engine = None;
        self.is_warm = false;
    }
}
