//! Opens a Raft node's store on a monitored disk.

use std::path::Path;
use std::sync::Arc;

use kvorum::Result;
use kvorum::live::internal::open_on;
use kvorum::live::{LiveStore, PoolOptions};
use kvorum::storage::compact::LeveledOptions;
use kvorum::storage::{Compaction, Options};
use kvorum::vfs::OsDisk;

use super::DiskMonitor;
use super::files::MonitoredDisk;
use crate::limits::COMPACTION_BYTES_PER_SECOND_MAX;

/// About half of a memtable is log entries that a flush drops, so level 0 collects twice the usual number of runs.
const LEVEL0_FACTOR: usize = 2;

pub(crate) fn open_monitored_store(
    path: &Path,
    options: Options,
    monitor: &Arc<DiskMonitor>,
) -> Result<LiveStore> {
    let disk = MonitoredDisk::new(Arc::new(OsDisk::open(path)?), monitor);
    let mut leveled = LeveledOptions::default();
    leveled.level0_runs *= LEVEL0_FACTOR;
    let options = Options {
        compaction: Compaction::Leveled(leveled),
        runs_slow: options.runs_slow * LEVEL0_FACTOR,
        runs_stop: options.runs_stop * LEVEL0_FACTOR,
        ..options
    };
    let pool = PoolOptions {
        bytes_per_second_max: Some(COMPACTION_BYTES_PER_SECOND_MAX),
        ..PoolOptions::default()
    };
    open_on(Arc::new(disk), options, pool)
}
