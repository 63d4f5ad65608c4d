//! Opening: the manifest says which tables there are, the log holds what no table holds yet.

use std::sync::{Arc, Mutex};

use super::commit::TableSet;
use super::env::StoreEnv;
use super::inspect::manifest_is_not_missing;
use super::jobs::Upkeep;
use super::parked::Parking;
use super::snapshot::Snapshots;
use super::sync::GroupCommit;
use super::view::{DeleteSet, Sealed, View, Views};
use super::writer::{StoreWriter, insert};
use super::{Store, lock};
use crate::storage::cache::BlockCache;
use crate::storage::describe::FileId;
use crate::storage::manifest::{self, Loaded, Manifest, ManifestState};
use crate::storage::memtable::Memtable;
use crate::storage::options::Options;
use crate::storage::table::{PinBudget, TableCache, TableContext, TableCounters, table_file_id};
use crate::storage::wal::{self, OnDamage, RecoveredLog, Recovery, log_file_id, log_file_name};
use crate::vfs::Vfs;
use crate::{Error, Result};

/// What the logs gave.
struct ReplayedLog {
    active: Arc<Memtable>,
    /// Newest first.
    sealed: Vec<Arc<Sealed>>,
    log: RecoveredLog,
}

impl Store {
    /// Opens the store in the folder `vfs`, or makes one where there is none. What was read back is on the disk when
    /// this returns, also where a sync of the store's former life failed.
    ///
    /// # Errors
    /// - [`Error::InvalidArgument`] for options that make no sense, and when another store has the folder open.
    /// - [`Error::Corruption`] when a write that was acknowledged as durable is missing from the log, or the
    ///   manifest or a table's frame is damaged. Nothing is changed; [`repair`](super::repair) saves what is whole.
    /// - [`Error::Io`], [`Error::DiskFull`] when the disk fails.
    pub fn open(vfs: Arc<dyn Vfs>, options: Options) -> Result<Self> {
        options.check()?;
        let lock = vfs.lock()?;
        let files = vfs.list()?;
        let picker = options.compaction.picker()?;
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
        context.cache.expect_table_bytes(state.levels.bytes_total());
        let tables = TableCache::new(Arc::clone(&vfs), context, options.tables_open_max);
        let levels = state.levels.map(|meta| tables.handle(Arc::clone(meta)));
        let replayed = replay(&*vfs, &state, options.memtable_bytes)?;
        let last = replayed.log.last_sequence;
        let numbered = ids(&files, log_file_id).chain(ids(&files, table_file_id));
        let id = state.next_file.max(numbered.max().map_or(1, |id| id + 1));
        // Everything was read and believed: from here on files change. What holds nothing goes first, since the rest
        // needs room. Spares are of no use to this life: a name that a failed sync of the folder lost looks like any other.
        for spare in wal::spares(&*vfs)? {
            vfs.remove(&spare)?;
        }
        let manifest = match loaded {
            Some(loaded) => loaded.open()?,
            None => Manifest::create(Arc::clone(&vfs))?.0,
        };
        remove_orphans(&*vfs, &files, &state)?;
        let segment = wal::resume(&*vfs, &replayed.log, id)?;
        for void in replayed.log.superseded() {
            vfs.remove(&log_file_name(void))?;
        }
        let mut segments = wal::segments(&*vfs)?;
        segments.retain(|id| *id >= state.log_min);
        let view = View {
            active: Arc::clone(&replayed.active),
            active_deletes: DeleteSet::default(),
            sealed: replayed.sealed,
            levels,
            parking: Parking::default(),
        };
        let store = Self {
            env: StoreEnv::new(vfs, options, id + 1),
            views: Views::new(view, last),
            writer: Mutex::new(StoreWriter::new(segment, segments, last, replayed.active)),
            // What was not known to be synced was written again, and synced there.
            commits: GroupCommit::starting_at(last),
            tables: TableSet::new(manifest, tables),
            upkeep: Upkeep::new(picker),
            snapshots: Arc::new(Snapshots::default()),
            _lock: lock,
        };
        let counters = &store.env.counters;
        counters.recovered_frames.add(replayed.log.frames);
        counters.torn_bytes.add(replayed.log.torn_bytes);
        Ok(store)
    }

    /// Makes every write durable and says in the log that it ends here; writes are refused from then on.
    /// Dropping a store without this loses what a crash would: writes that were not synced.
    ///
    /// # Errors
    /// As [`sync`](Self::sync).
    pub fn close(&self) -> Result<()> {
        self.tables.bury(&self.env);
        if self.env.is_closed() {
            return Ok(());
        }
        self.sync()?;
        lock(&self.writer).close(self)
    }
}

fn ids(files: &[String], id: fn(&str) -> Option<FileId>) -> impl Iterator<Item = FileId> {
    files.iter().filter_map(move |name| id(name))
}

/// The manifest that is there; none in a folder without a store.
fn load_manifest(vfs: &Arc<dyn Vfs>, files: &[String]) -> Result<Option<Loaded>> {
    if !manifest::manifests(&**vfs)?.is_empty() {
        let loaded = Manifest::load(Arc::clone(vfs))?;
        check_log(files, loaded.state())?;
        return Ok(Some(loaded));
    }
    manifest_is_not_missing(files)?;
    Ok(None)
}

/// Refuses a log whose first segment is missing. It was there, synced, before the manifest named it; but the
/// manifest of a checkpoint names one that is still to be made.
pub(super) fn check_log(files: &[String], state: &ManifestState) -> Result<()> {
    let name = log_file_name(state.log_min);
    let made = state.log_min > 0 && state.log_min < state.next_file;
    if made && !files.contains(&name) {
        return Err(Error::corruption(format!(
            "the log '{name}' is missing: nothing was changed; rebuild this node from its replicas, or repair \
             the store and lose the writes that are in no table"
        )));
    }
    Ok(())
}

/// Reads the logs back into memtables. Nothing is changed.
fn replay(vfs: &dyn Vfs, state: &ManifestState, memtable_bytes: usize) -> Result<ReplayedLog> {
    let mut active = Arc::new(Memtable::new(memtable_bytes));
    let mut sealed: Vec<Arc<Sealed>> = Vec::new();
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
            // The segments stay until the last of these memtables is flushed.
            let log_next = state.log_min;
            sealed.insert(
                0,
                Arc::new(Sealed {
                    memtable: full,
                    log_next,
                    deletes: DeleteSet::default(),
                }),
            );
        }
        insert(&active, first, batch.operations());
        Ok(())
    })?;
    Ok(ReplayedLog {
        active,
        sealed,
        log,
    })
}

/// Removes what a crash left half done: tables that no edit names, segments before the first live one.
fn remove_orphans(vfs: &dyn Vfs, files: &[String], state: &ManifestState) -> Result<()> {
    for name in files {
        let orphan = table_file_id(name).is_some_and(|id| state.levels.find(id).is_none())
            || log_file_id(name).is_some_and(|id| id < state.log_min);
        if orphan {
            vfs.remove(name)?;
        }
    }
    Ok(())
}
