//! Read-only inspection and verification of a store's files, without opening the store.

use std::sync::Arc;

use super::formats::check_format_version;
use super::open::check_first_wal_segment_exists;
use super::scrub::ScrubReport;
use super::stats::{LevelStats, space_amplification};
use crate::cache::{BlockCache, CachePolicy};
use crate::describe::TableMeta;
use crate::levels::Levels;
use crate::manifest::{self, Manifest, ManifestState};
use crate::table::{
    FilterChoice, PinBudget, TableContext, TableReader, table_file_id, table_file_name,
};
use crate::vfs::Vfs;
use crate::wal::{self, OnDamage, RecoveredLog, Recovery, log_file_id, log_file_name};
use crate::{Error, Result};

/// The state of a store as read from its manifest and WAL.
#[derive(Debug)]
#[non_exhaustive]
pub struct Inspection {
    /// The SSTables listed in the manifest, arranged by level and sorted run.
    pub levels: Levels<Arc<TableMeta>>,
    /// The sequence number of the last write that was flushed to an SSTable.
    pub flushed_sequence: u64,
    /// The file name and size in bytes of each live WAL segment.
    pub segments: Vec<(String, u64)>,
    /// A summary of the WAL contents that the next open will replay.
    pub log: RecoveredLog,
}

impl Inspection {
    /// Returns per-level statistics, starting with level 0.
    #[must_use]
    pub fn level_stats(&self) -> Vec<LevelStats> {
        LevelStats::from_levels(&self.levels)
    }

    /// Estimates space amplification in the same way as
    /// [`StoreStats::space_amplification`](super::StoreStats::space_amplification).
    #[must_use]
    pub fn space_amplification(&self) -> f64 {
        space_amplification(&self.level_stats())
    }
}

/// Reads the manifest and WAL of the store in `vfs` without modifying them. The store may be open at the same time, in
/// which case a write in progress can look like a torn WAL tail.
///
/// # Errors
/// Returns [`Error::InvalidArgument`] if the directory contains no store. Otherwise the same as
/// [`Store::open`](super::Store::open).
pub fn inspect(vfs: &Arc<dyn Vfs>) -> Result<Inspection> {
    if manifest::manifests(&**vfs)?.is_empty() {
        check_manifest_present(&vfs.list()?)?;
    }
    let mut state = Manifest::inspect(&**vfs)?;
    loop {
        let looked = inspect_files(vfs, &state);
        if !matches!(looked, Err(Error::Corruption { .. })) {
            return looked;
        }
        // If the store is open, it may have advanced the manifest and deleted a WAL segment that `state` refers to.
        // Retry if the manifest has changed.
        let now = Manifest::inspect(&**vfs)?;
        if now == state {
            return looked;
        }
        state = now;
    }
}

fn inspect_files(vfs: &Arc<dyn Vfs>, state: &ManifestState) -> Result<Inspection> {
    check_first_wal_segment_exists(&vfs.list()?, state)?;
    let recovery = Recovery {
        from: state.log_min,
        flushed_sequence: state.last_sequence,
        on_damage: OnDamage::Refuse,
    };
    let log = wal::recover(&**vfs, recovery, |_, _| Ok(()))?;
    let mut segments = Vec::new();
    for id in log.segments.iter().copied() {
        let name = log_file_name(id);
        let bytes = vfs.open(&name)?.len()?;
        segments.push((name, bytes));
    }
    Ok(Inspection {
        levels: state.levels.clone(),
        flushed_sequence: state.last_sequence,
        segments,
        log,
    })
}

/// Checks a directory that has no manifest, and returns an error if it contains SSTables or WAL segments. The manifest
/// is always created first, so those files mean that it was lost.
pub(super) fn check_manifest_present(files: &[String]) -> Result<()> {
    let ours = |name: &&String| table_file_id(name).is_some() || log_file_id(name).is_some();
    match files.iter().find(ours) {
        None => Ok(()),
        Some(name) => Err(Error::corruption(format!(
            "the folder contains '{name}' but no manifest: nothing was changed; rebuild this node from its replicas, \
             or repair the store"
        ))),
    }
}

/// Reads and verifies every file of the store in `vfs`, without opening the store. After each SSTable, `progress` is
/// called with the bytes verified so far and the total; it can return `false` to stop early.
///
/// ```
/// use std::sync::Arc;
/// use kvorum::storage::{Options, Store, scrub};
/// use kvorum::vfs::{MemoryDisk, Vfs};
///
/// let disk: Arc<dyn Vfs> = Arc::new(MemoryDisk::new());
/// let store = Store::open(Arc::clone(&disk), Options::small())?;
/// store.put(b"cart", b"milk")?;
/// store.flush()?;
/// let report = scrub(&disk, |_done, _all| true)?;
/// assert_eq!((report.entries, report.damage.len()), (1, 0));
/// # Ok::<(), kvorum::Error>(())
/// ```
///
/// # Errors
/// Same as [`inspect`]. Corrupt SSTables are listed in the report instead of causing an error, but one in an
/// unsupported format causes [`Error::InvalidArgument`].
pub fn scrub(
    vfs: &Arc<dyn Vfs>,
    mut progress: impl FnMut(u64, u64) -> bool,
) -> Result<ScrubReport> {
    let inspection = inspect(vfs)?;
    let context = uncached_context();
    let all = inspection.levels.bytes_total();
    let mut report = ScrubReport::default();
    for (_, meta) in inspection.levels.tables() {
        let name = table_file_name(meta.id);
        let checked = if vfs.exists(&name)? {
            TableReader::open(vfs.open(&name)?, Some(Arc::clone(meta)), &context)
                .and_then(|table| table.verify(&mut |_| {}))
        } else {
            Err(Error::corruption("the file is missing"))
        };
        // If the store is open, a compaction may have deleted this SSTable in the meantime. That is not corruption.
        if checked.is_err() && Manifest::inspect(&**vfs)?.levels.find(meta.id).is_none() {
            continue;
        }
        if matches!(checked, Err(Error::InvalidArgument { .. })) {
            check_format_version(&**vfs, &name)?;
        }
        report.record_table_result(meta, checked);
        if !progress(report.bytes, all) {
            break;
        }
    }
    Ok(report)
}

/// Returns a context for reading SSTables once, with caching and index pinning disabled.
pub(super) fn uncached_context() -> TableContext {
    TableContext {
        cache: Arc::new(BlockCache::new(0, CachePolicy::default())),
        pins: PinBudget::new(0),
        counters: Arc::default(),
        filter: FilterChoice::default(),
    }
}
