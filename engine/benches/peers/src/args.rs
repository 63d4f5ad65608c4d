//! The benchmark's command-line arguments.

use std::path::PathBuf;

use clap::{Parser, Subcommand};

use crate::cell::Order;
use crate::engines::Name;
use crate::size::{Size, SizeName};
use crate::values::VALUE_BYTES_MIN;
use crate::workload::{Step, Workload};

/// The factor by which `--quick` shrinks the data set and the memory budgets.
const QUICK_DIVISOR: usize = 8;
/// The time limit for one read workload, in milliseconds. This is long enough to measure its throughput.
const ROW_MS: u64 = 2_000;
const ROW_MS_QUICK: u64 = 400;
/// The default number of rounds. The report shows their median.
const ROUNDS: usize = 3;

/// Measure Kvorum's storage engine beside RocksDB, fjall and redb.
#[derive(Debug, Parser)]
#[command(name = "peers", max_term_width = 100)]
pub struct Args {
    /// Only these sizes
    #[arg(long, value_delimiter = ',', default_value = "cached,large,capped")]
    sizes: Vec<SizeName>,

    /// Use a custom size instead of --sizes, with this many entries in the store [default: 1000000]
    #[arg(long, value_parser = clap::value_parser!(u64).range(100..), conflicts_with = "sizes")]
    entries: Option<u64>,

    /// Use custom sizes instead of --sizes, one for each of these value lengths [default: 100,1024]
    #[arg(long, value_delimiter = ',', value_parser = value_bytes, conflicts_with = "sizes")]
    value_bytes: Vec<usize>,

    /// Limit each engine's memory, including the page cache for its files, to this many MiB
    #[arg(long)]
    memory_mib: Option<u64>,

    /// The parent cgroup for the memory limits [default: the cgroup of this process]
    #[arg(long, value_name = "DIR")]
    pub cgroup: Option<PathBuf>,

    /// Number of rounds; the tables show medians [default: 3, or 1 if the data exceeds the cache]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    rounds: Option<u16>,

    /// Stop a write workload early if it falls below this many thousand writes per second [default: 11, which is half
    /// an hour for 20 million writes; 85 with --quick]
    #[arg(long, value_name = "THOUSANDS")]
    slowest: Option<u64>,

    /// Another build of this executable, whose Kvorum results get their own column for comparison
    #[arg(long, value_name = "FILE")]
    pub before: Option<PathBuf>,

    /// Only these workloads [default: all]
    #[arg(long, value_delimiter = ',', value_name = "WORKLOAD")]
    pub only: Vec<Workload>,

    /// Only these engines
    #[arg(
        long,
        value_delimiter = ',',
        default_value = "kvorum,rocksdb,fjall,redb"
    )]
    engines: Vec<Name>,

    /// Directory for the temporary stores [default: next to this executable, which is on a real disk]
    #[arg(long)]
    pub dir: Option<PathBuf>,

    /// Also write the tables to this file as JSON, after each round
    #[arg(long, value_name = "FILE")]
    pub json: Option<PathBuf>,

    /// Use an eighth of the data, less memory, shorter workloads and one round
    #[arg(long)]
    quick: bool,

    /// Break down the latency of the slowest `overwrite` requests into CPU time and waiting; this slows the puts
    #[arg(long)]
    waits: bool,

    /// Cache of each engine in MiB [default: 512, and 256 in the size `capped`]
    #[arg(long)]
    cache_mib: Option<usize>,

    /// Memtable of each engine that has one, in MiB [default: 64]
    #[arg(long)]
    memtable_mib: Option<usize>,

    /// Repeat one workload of one engine in this process, for perf or callgrind
    #[arg(long, value_name = "WORKLOAD")]
    pub profile: Option<Workload>,

    /// The engine to profile
    #[arg(long, default_value = "kvorum", requires = "profile")]
    pub engine: Name,

    /// How long to profile; 0 for one pass
    #[arg(long, default_value_t = 10, requires = "profile")]
    pub seconds: u64,

    /// Threads to profile with
    #[arg(long, default_value_t = 1, requires = "profile")]
    pub threads: u64,

    #[command(subcommand)]
    pub child: Option<Child>,
}

/// The hidden subcommands with which the benchmark starts its own child processes.
#[derive(Debug, Subcommand)]
pub enum Child {
    /// Runs a sequence of workloads on one store of one engine.
    #[command(hide = true)]
    Cell {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
    /// Fills a store and then waits to be killed.
    #[command(hide = true)]
    Fill {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
    /// Reopens the store that a killed `fill` process left behind, and measures recovery.
    #[command(hide = true)]
    Reopen {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
}

impl Args {
    /// Returns the data set sizes to run, with the command-line overrides applied.
    pub fn sizes(&self) -> Vec<Size> {
        let names = match (self.entries, self.value_bytes.len()) {
            (None, 0) => self.sizes.clone(),
            (_, 0) => vec![SizeName::Cached, SizeName::Large],
            (_, lengths) => vec![SizeName::Cached; lengths],
        };
        let divisor = if self.quick { QUICK_DIVISOR } else { 1 };
        let sizes = names.into_iter().map(Size::named).enumerate();
        sizes
            .map(|(at, size)| {
                let size = size.divided_by(divisor);
                Size {
                    entries: self.entries.unwrap_or(size.entries),
                    value_bytes: *self.value_bytes.get(at).unwrap_or(&size.value_bytes),
                    cache_bytes: self.cache_mib.map_or(size.cache_bytes, |mib| mib << 20),
                    memtable_bytes: (self.memtable_mib)
                        .map_or(size.memtable_bytes, |mib| mib << 20),
                    memory_bytes: self.memory_mib.map(|mib| mib << 20).or(size.memory_bytes),
                }
            })
            .collect()
    }

    /// Returns the engines to run, including the baseline build if `--before` is given.
    pub fn engines(&self) -> Vec<Name> {
        let before = self.before.as_ref().map(|_| Name::Before);
        self.engines.iter().copied().chain(before).collect()
    }

    /// Returns the number of rounds to run at the given data set size.
    pub fn rounds(&self, size: Size) -> usize {
        let is_long = size.entries * size.value_bytes as u64 > size.cache_bytes as u64;
        let is_once = self.quick || is_long;
        let usual = if is_once { 1 } else { ROUNDS };
        self.rounds.map_or(usual, usize::from)
    }

    /// Returns the throughput, in writes per second, below which a write workload is stopped early.
    pub fn speed_min(&self) -> u64 {
        self.slowest.unwrap_or(if self.quick { 85 } else { 11 }) * 1_000
    }

    /// Returns the arguments for a child process that runs `steps` on a store in `dir`.
    pub fn order(&self, size: Size, dir: PathBuf, steps: &[Step]) -> Order {
        Order {
            dir,
            entries: size.entries,
            value_bytes: size.value_bytes,
            cache_bytes: size.cache_bytes,
            memtable_bytes: size.memtable_bytes,
            speed_min: self.speed_min(),
            row_ms: if self.quick { ROW_MS_QUICK } else { ROW_MS },
            waits: self.waits,
            cap: None,
            steps: steps.to_vec(),
        }
    }
}

fn value_bytes(text: &str) -> Result<usize, String> {
    /// The largest supported value, in bytes. Larger values would need a different benchmark.
    const VALUE_BYTES_MAX: usize = 1 << 20;
    match text.parse() {
        Ok(bytes) if (VALUE_BYTES_MIN..=VALUE_BYTES_MAX).contains(&bytes) => Ok(bytes),
        Ok(_) => Err(format!(
            "a value has {VALUE_BYTES_MIN} to {VALUE_BYTES_MAX} bytes"
        )),
        Err(error) => Err(error.to_string()),
    }
}
