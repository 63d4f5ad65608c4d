//! The command line.

use std::path::PathBuf;

use clap::{Parser, Subcommand};

use crate::cell::Order;
use crate::engines::Name;
use crate::size::{Size, SizeName};
use crate::values::VALUE_BYTES_MIN;
use crate::workload::{Step, Workload};

/// `--quick` makes data and memory so many times smaller.
const QUICK_DIVISOR: usize = 8;
/// A row of reads ends after this time: its speed is known by then.
const ROW_MS: u64 = 2_000;
const ROW_MS_QUICK: u64 = 400;
/// Rounds a median is taken over.
const ROUNDS: usize = 3;

/// Measure Kvorum's storage engine beside RocksDB, fjall and redb.
#[derive(Debug, Parser)]
#[command(name = "peers", max_term_width = 100)]
pub struct Args {
    /// Only these sizes
    #[arg(long, value_delimiter = ',', default_value = "cached,large,capped")]
    sizes: Vec<SizeName>,

    /// A size of your own, in place of those: entries in the store [default: 1000000]
    #[arg(long, value_parser = clap::value_parser!(u64).range(100..), conflicts_with = "sizes")]
    entries: Option<u64>,

    /// The same: lengths of the values, each a size [default: 100,1024]
    #[arg(long, value_delimiter = ',', value_parser = value_bytes, conflicts_with = "sizes")]
    value_bytes: Vec<usize>,

    /// Cap the memory of each engine, with what the system caches of its files, at so many MiB
    #[arg(long)]
    memory_mib: Option<u64>,

    /// The control group in which caps are made [default: that of this process]
    #[arg(long, value_name = "DIR")]
    pub cgroup: Option<PathBuf>,

    /// Rounds; the tables show medians [default: 3, and 1 where the data outgrows the cache]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    rounds: Option<u16>,

    /// Cut a row of writes short below so many thousand a second [default: 11, which is half an hour
    /// for 20 million; 85 with --quick]
    #[arg(long, value_name = "THOUSANDS")]
    slowest: Option<u64>,

    /// Another build of this executable, whose Kvorum gets a column: what did a change buy?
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

    /// Where the stores are made and removed [default: beside this executable, which is on a disk]
    #[arg(long)]
    pub dir: Option<PathBuf>,

    /// Write the tables to a file as JSON too, after each round
    #[arg(long, value_name = "FILE")]
    pub json: Option<PathBuf>,

    /// An eighth of the data, less memory, shorter rows and one round
    #[arg(long)]
    quick: bool,

    /// Split the time of the slowest requests of `overwrite` into work and waits; its puts are slower for it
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

/// What this executable runs itself as.
#[derive(Debug, Subcommand)]
pub enum Child {
    /// The steps of a cell.
    #[command(hide = true)]
    Cell {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
    /// A store to be killed.
    #[command(hide = true)]
    Fill {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
    /// What opens the store after the kill.
    #[command(hide = true)]
    Reopen {
        engine: Name,
        #[command(flatten)]
        order: Order,
    },
}

impl Args {
    /// The sizes to run.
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

    /// The engines to run.
    pub fn engines(&self) -> Vec<Name> {
        let before = self.before.as_ref().map(|_| Name::Before);
        self.engines.iter().copied().chain(before).collect()
    }

    /// Rounds to run at a size.
    pub fn rounds(&self, size: Size) -> usize {
        let is_long = size.entries * size.value_bytes as u64 > size.cache_bytes as u64;
        let is_once = self.quick || is_long;
        let usual = if is_once { 1 } else { ROUNDS };
        self.rounds.map_or(usual, usize::from)
    }

    /// Writes a second below which a row is cut short.
    pub fn speed_min(&self) -> u64 {
        self.slowest.unwrap_or(if self.quick { 85 } else { 11 }) * 1_000
    }

    /// What a cell in `dir` is told.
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
    /// Longer values are another benchmark.
    const VALUE_BYTES_MAX: usize = 1 << 20;
    match text.parse() {
        Ok(bytes) if (VALUE_BYTES_MIN..=VALUE_BYTES_MAX).contains(&bytes) => Ok(bytes),
        Ok(_) => Err(format!(
            "a value has {VALUE_BYTES_MIN} to {VALUE_BYTES_MAX} bytes"
        )),
        Err(error) => Err(error.to_string()),
    }
}
