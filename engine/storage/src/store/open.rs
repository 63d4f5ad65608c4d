//! Opens and closes a store. Opening loads the list of SSTables from the manifest, then replays the WAL to recover the
//! writes that were not yet flushed.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use super::commit::TableSet;
use super::env::StoreEnv;
use super::formats::check_recent_format_versions;
use super::inspect::check_manifest_present;
use super::jobs::Maintenance;
use super::parked::CursorPool;
use super::snapshot::Snapshots;
use super::sync::GroupCommit;
use super::view::{DeleteSet, SealedMemtable, View, Views};
use super::writer::{StoreWriter, insert_into_memtable};
use super::{Store, lock};
use crate::cache::BlockCache;
use crate::describe::FileId;
use crate::manifest::{self, Loaded, Manifest, ManifestState};
use crate::memtable::Memtable;
use crate::options::Options;
use crate::table::{
    PinBudget, TableCache, TableContext, TableCounters, table_file_id, table_file_name,
};
use crate::vfs::Vfs;
use crate::wal::{self, OnDamage, RecoveredLog, Recovery, log_file_id, log_file_name};
use crate::{Error, Result};

/// The memtables rebuilt by replaying the WAL, and a summary of the recovery.
struct ReplayedLog {
    active: Arc<Memtable>,
    /// The sealed (immutable) memtables, newest first.
    sealed: Vec<Arc<SealedMemtable>>,
    log: RecoveredLog,
}

impl Store {
    /// Opens the store in the directory `vfs`, creating the store if it doesn't exist. All recovered writes are durable
    /// when this returns, even if an fsync failed the last time the store was open.
    ///
    /// # Errors
    /// - [`Error::InvalidArgument`] if the options are invalid, another store has the directory open, or a file has
    ///   an unsupported format version. No file is modified.
    /// - [`Error::Corruption`] if a write that was acknowledged as durable is missing from the WAL, or if the manifest
    ///   or an SSTable's framing is corrupt. No file is modified; [`repair`](super::repair) can salvage the intact
    ///   data.
    /// - [`Error::Io`] or [`Error::DiskFull`] if a disk operation fails.
    pub fn open(vfs: Arc<dyn Vfs>, options: Options) -> Result<Self> {
        options.validate()?;
        let lock = vfs.lock()?;
        let files = vfs.list()?;
        let picker = options.compaction.build_picker()?;
        check_recent_format_versions(&*vfs, &files)?;
        let loaded = load_manifest(&vfs, &files)?;
        let state = loaded
            .as_ref()
            .map_or_else(ManifestState::default, |loaded| loaded.state().clone());
        let context = TableContext {
            cache: Arc::new(BlockCache::new(
                options.cache_bytes,
                options.cache_policy.clone(),
            )),
            pins: PinBudget::new(options.index_pin_bytes_max as u64),
            counters: Arc::new(TableCounters::default()),
            filter: options.filter.clone(),
        };
        context
            .cache
            .update_fits_all_tables(state.levels.bytes_total());
        let tables = TableCache::new(Arc::clone(&vfs), context, options.tables_open_max);
        let levels = state.levels.map(|meta| tables.handle(Arc::clone(meta)));
        let replayed = replay_wal(&*vfs, &state, options.memtable_bytes)?;
        let last = replayed.log.last_sequence;
        let numbered = file_ids(&files, log_file_id).chain(file_ids(&files, table_file_id));
        let id = state.next_file.max(numbered.max().map_or(1, |id| id + 1));
        // Recovery has read and validated everything, so it is now safe to modify files. Delete the recycled WAL files
        // first, to free space for the later steps. They can't be reused: an earlier directory fsync may have failed,
        // so their directory entries may not be durable.
        for spare in wal::spares(&*vfs)? {
            vfs.remove(&spare)?;
        }
        let manifest = match loaded {
            Some(loaded) => loaded.open()?,
            None => Manifest::create(Arc::clone(&vfs))?.0,
        };
        remove_orphan_files(&*vfs, &files, &state)?;
        let segment = wal::resume(&*vfs, &replayed.log, id)?;
        for void in replayed.log.superseded_segments() {
            vfs.remove(&log_file_name(void))?;
        }
        let mut segments = wal::segments(&*vfs)?;
        segments.retain(|id| *id >= state.log_min);
        let view = View {
            active: Arc::clone(&replayed.active),
            active_deletes: DeleteSet::default(),
            sealed: replayed.sealed,
            levels,
            parking: CursorPool::default(),
        };
        let store = Self {
            env: StoreEnv::new(vfs, options, id + 1),
            views: Views::new(view, last),
            writer: Mutex::new(StoreWriter::new(segment, segments, last, replayed.active)),
            // Every write up to `last` is durable: `wal::resume` copied any possibly unsynced writes to the new segment
            // and fsynced it.
            commits: GroupCommit::starting_at(last),
            tables: TableSet::new(manifest, tables),
            maintenance: Maintenance::new(picker),
            snapshots: Arc::new(Snapshots::default()),
            _lock: lock,
        };
        let counters = &store.env.counters;
        counters.recovered_frames.add(replayed.log.frames);
        counters.torn_bytes.add(replayed.log.torn_bytes);
        Ok(store)
    }

    /// Makes every write durable and appends a close marker to the WAL. Later writes are rejected. Dropping a store
    /// without closing it is like a crash: unsynced writes may be lost.
    ///
    /// # Errors
    /// Same as [`sync`](Self::sync).
    pub fn close(&self) -> Result<()> {
        self.tables.delete_obsolete_files(&self.env);
        if self.env.is_closed() {
            return Ok(());
        }
        self.sync()?;
        lock(&self.writer).close(self)
    }
}

fn file_ids(files: &[String], id: fn(&str) -> Option<FileId>) -> impl Iterator<Item = FileId> {
    files.iter().filter_map(move |name| id(name))
}

/// Loads the current manifest, or returns `None` if the directory doesn't contain a store.
fn load_manifest(vfs: &Arc<dyn Vfs>, files: &[String]) -> Result<Option<Loaded>> {
    if !manifest::manifests(&**vfs)?.is_empty() {
        let loaded = Manifest::load(Arc::clone(vfs))?;
        check_first_wal_segment_exists(files, loaded.state())?;
        check_manifest_not_outdated(files, loaded.state())?;
        return Ok(Some(loaded));
    }
    check_manifest_present(files)?;
    Ok(None)
}

/// Returns an error if the first WAL segment that the manifest refers to is missing.
///
/// A segment is created and fsynced before the manifest refers to it, so a missing segment means corruption. The
/// exception is a checkpoint, whose manifest refers to a segment that hasn't been created yet.
pub(super) fn check_first_wal_segment_exists(
    files: &[String],
    state: &ManifestState,
) -> Result<()> {
    let name = log_file_name(state.log_min);
    let made = state.log_min > 0 && state.log_min < state.next_file;
    if made && !files.contains(&name) {
        return Err(Error::corruption(format!(
            "the WAL segment '{name}' is missing: nothing was changed; rebuild this node from its replicas, or repair \
             the store and lose the writes that were not flushed to an SSTable"
        )));
    }
    Ok(())
}

/// Returns an error if the manifest lists a missing SSTable and omits a newer one, as it does if the record of a
/// compaction was truncated. The newer SSTable may hold the only copy of the data, so it must not be deleted as an orphan.
pub(super) fn check_manifest_not_outdated(files: &[String], state: &ManifestState) -> Result<()> {
    let present: BTreeSet<FileId> = file_ids(files, table_file_id).collect();
    let listed = state.levels.tables().map(|(_, meta)| meta.id);
    match listed.filter(|id| !present.contains(id)).min() {
        Some(missing) if has_unlisted_table_after(missing, files, state) => {
            Err(Error::corruption(format!(
                "the manifest lists the missing SSTable '{}' and omits a newer one, so it may be truncated: nothing was \
                 changed; rebuild this node from its replicas, or repair the store",
                table_file_name(missing)
            )))
        }
        _ => Ok(()),
    }
}

/// Returns whether `files` has an SSTable that was created after file `id` and isn't in the manifest.
pub(super) fn has_unlisted_table_after(
    id: FileId,
    files: &[String],
    state: &ManifestState,
) -> bool {
    file_ids(files, table_file_id).any(|table| table > id && state.levels.find(table).is_none())
}

/// Replays the WAL into new memtables, without modifying any file.
fn replay_wal(vfs: &dyn Vfs, state: &ManifestState, memtable_bytes: usize) -> Result<ReplayedLog> {
    let mut active = Arc::new(Memtable::new(memtable_bytes));
    let mut sealed: Vec<Arc<SealedMemtable>> = Vec::new();
    let recovery = Recovery {
        from: state.log_min,
        flushed_sequence: state.last_sequence,
        on_damage: OnDamage::Refuse,
    };
    let log = wal::recover(vfs, recovery, |first, batch| {
        if first + batch.len() as u64 <= state.last_sequence + 1 {
            return Ok(());
        }
        if active.bytes() >= memtable_bytes {
            let full = core::mem::replace(&mut active, Arc::new(Memtable::new(memtable_bytes)));
            // Keep all replayed WAL segments until the last of the recovered memtables has been flushed.
            let log_next = state.log_min;
            sealed.insert(
                0,
                Arc::new(SealedMemtable {
                    memtable: full,
                    log_next,
                    deletes: DeleteSet::default(),
                }),
            );
        }
        insert_into_memtable(&active, first, batch);
        Ok(())
    })?;
    Ok(ReplayedLog {
        active,
        sealed,
        log,
    })
}

/// Deletes files left behind by a crash: SSTables that the manifest doesn't list, and WAL segments older than the first
/// live one.
fn remove_orphan_files(vfs: &dyn Vfs, files: &[String], state: &ManifestState) -> Result<()> {
    for name in files {
        let orphan = table_file_id(name).is_some_and(|id| state.levels.find(id).is_none())
            || log_file_id(name).is_some_and(|id| id < state.log_min);
        if orphan {
            vfs.remove(name)?;
        }
    }
    Ok(())
}
