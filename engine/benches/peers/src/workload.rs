//! Defines the workloads, and groups the ones that run on the same store.

use std::str::FromStr;

use crate::size::Size;

/// The benchmark workloads, in the order of the result table's rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
#[value(rename_all = "lower")]
pub enum Workload {
    /// Writes each key once, in ascending order.
    FillSeq,
    /// Writes each key once, in random order.
    FillRandom,
    /// Writes keys in random order with an fsync per write. Stops after 5% of the entries or 2 seconds.
    FillSync,
    /// Writes keys in random order, 100 entries per batch.
    FillBatch,
    /// Overwrites each key in a new random order, while another thread issues occasional reads.
    Overwrite,
    /// Reads random keys after warming the cache by reading every entry once.
    ReadRandom,
    /// Reads random keys right after reopening the store, with an empty cache. Reads 20% of the entries.
    ReadReopen,
    /// Reads random keys after reopening the store and dropping the OS page cache. Reads 2% of the entries.
    ReadCold,
    /// Reads random keys that don't exist, each of which sorts just after an existing key.
    ReadMissing,
    /// Scans the whole store up to ten times. Each entry counts as one operation.
    Scan,
    /// Scans ten entries from a random key, once per ten entries in the store. Each scan counts as one operation.
    Seek10,
    /// Repeats `seek10` after one warm-up scan per entry, once background work has finished.
    Seek10Again,
    /// Runs a random mix of 50% reads and 50% overwrites on Zipf-distributed keys (exponent 0.99).
    Mixed,
    /// Deletes each key, in random order.
    Delete,
    /// Measures recovery time and memory use after the store's process is killed. Reports no throughput.
    Kill,
}

impl Workload {
    /// Returns the workload's name as it appears on the command line and in the JSON output.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::FillSeq => "fillseq",
            Self::FillRandom => "fillrandom",
            Self::FillSync => "fillsync",
            Self::FillBatch => "fillbatch",
            Self::Overwrite => "overwrite",
            Self::ReadRandom => "readrandom",
            Self::ReadReopen => "readreopen",
            Self::ReadCold => "readcold",
            Self::ReadMissing => "readmissing",
            Self::Scan => "scan",
            Self::Seek10 => "seek10",
            Self::Seek10Again => "seek10again",
            Self::Mixed => "mixed",
            Self::Delete => "delete",
            Self::Kill => "kill",
        }
    }

    /// Returns whether this workload writes every entry once, unless it is stopped early for being too slow.
    pub const fn writes_all(self) -> bool {
        matches!(
            self,
            Self::FillSeq | Self::FillRandom | Self::FillBatch | Self::Overwrite | Self::Delete
        )
    }

    /// Returns whether this workload starts with an empty store.
    pub const fn is_fill(self) -> bool {
        matches!(
            self,
            Self::FillSeq | Self::FillRandom | Self::FillSync | Self::FillBatch
        )
    }
}

/// A workload and its thread count, written as `readrandom:2`. Each step is one row of the result table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Step {
    pub workload: Workload,
    pub threads: u64,
}

impl std::fmt::Display for Step {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.workload.as_str(), self.threads)
    }
}

impl FromStr for Step {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (workload, threads) = text
            .split_once(':')
            .ok_or("a step reads WORKLOAD:THREADS")?;
        Ok(Self {
            workload: <Workload as clap::ValueEnum>::from_str(workload, false)?,
            threads: threads
                .parse()
                .map_err(|error| format!("{threads}: {error}"))?,
        })
    }
}

/// Returns the groups of workloads to run in each round. The workloads in a group run in sequence on one store, and
/// each starts after the previous one's background work has finished.
pub fn cells(only: &[Workload], size: Size) -> Vec<Vec<Step>> {
    use Workload::*;
    let cells: [&[(Workload, u64)]; 8] = [
        &[(FillSeq, 1)],
        &[
            (FillRandom, 1),
            (ReadReopen, 1),
            (ReadCold, 1),
            (ReadRandom, 1),
            (ReadRandom, 2),
            (ReadMissing, 1),
            (ReadMissing, 2),
            (Scan, 1),
            (Seek10, 1),
            (Seek10, 2),
            (Seek10Again, 1),
            (Seek10Again, 2),
            (Overwrite, 1),
            (Mixed, 1),
            (Mixed, 2),
            (Delete, 1),
        ],
        &[(FillRandom, 2)],
        &[(FillBatch, 1)],
        &[(FillBatch, 2)],
        &[(FillSync, 1)],
        &[(FillSync, 8)],
        &[(Kill, 1)],
    ];
    cells
        .into_iter()
        .map(|steps| {
            steps
                .iter()
                .filter(|(workload, _)| only.is_empty() || only.contains(workload))
                // Skip the multi-threaded fills under a memory limit. They take minutes there, and the sizes without a
                // limit already show contention between writers.
                .filter(|&&(workload, threads)| {
                    size.memory_bytes.is_none() || threads == 1 || !workload.writes_all()
                })
                .map(|&(workload, threads)| Step { workload, threads })
                .collect::<Vec<_>>()
        })
        .filter(|steps| !steps.is_empty())
        .collect()
}
