//! Repairs a corrupt store by rebuilding it from the files that are still intact.
//!
//! If the manifest is usable, repair keeps its level layout and drops only the missing or corrupt SSTables. Otherwise, it
//! merges all intact SSTables into one sorted run. That can include an SSTable that compaction had replaced but not yet
//! deleted, so a deleted key or an old value can reappear; the report shows whether the manifest was lost. WAL frames are
//! kept up to the first missing or corrupt one.

mod merge;

use std::sync::Arc;

use super::formats::check_format_version;
use super::inspect::{self, check_manifest_present};
use super::open::{
    check_first_wal_segment_exists, check_manifest_not_outdated, has_unlisted_table_after,
};
use crate::describe::{FileId, TableMeta};
use crate::levels::RunPlace;
use crate::manifest::{Manifest, ManifestState, VersionEdit, manifest_file_name, manifests};
use crate::table::{TableReader, table_file_id, table_file_name};
use crate::vfs::Vfs;
use crate::wal::segments::last_sequence_before_log;
use crate::wal::{self, OnDamage, Recovery, log_file_id};
use crate::{Error, Result};

/// The empty file that [`repair`] leaves in a store that it changed. Such a store may lack acknowledged writes, so a
/// replica must not vote with it. The store itself ignores this file.
pub const REPAIRED_FILE: &str = "REPAIRED";

/// A summary of the data that a repair kept and discarded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RepairReport {
    /// The number of intact SSTables whose data was kept, counted before any merge.
    pub tables: u64,
    /// The number of entries in those SSTables.
    pub entries: u64,
    /// Whether the manifest was readable and up to date.
    pub manifest: bool,
    /// The discarded files, each with the reason. Those that still existed were renamed with a `.damaged` suffix.
    pub set_aside: Vec<String>,
    /// The number of WAL bytes discarded.
    pub log_bytes_lost: u64,
}

/// Rebuilds the store in `vfs` from its intact files, so that it can be opened. Corrupt SSTables and manifests are
/// renamed rather than deleted. A healthy store is left unchanged, and any other store gets a [`REPAIRED_FILE`].
///
/// # Errors
/// Returns [`Error::InvalidArgument`], without changing anything, if the store is open, doesn't exist, or has a
/// file in a newer format. Disk errors are passed on; run the repair again after one.
pub fn repair(vfs: &Arc<dyn Vfs>) -> Result<RepairReport> {
    let _lock = vfs.lock()?;
    for name in vfs.list()? {
        match check_format_version(&**vfs, &name) {
            Err(Error::Io { detail }) => return Err(unreadable_error(&name, &detail)),
            checked => checked?,
        }
    }
    let mut report = RepairReport::default();
    let state = match Manifest::inspect(&**vfs) {
        Ok(state) if is_manifest_outdated(&**vfs, &state)? => None,
        Ok(state) => Some(state),
        Err(why @ Error::InvalidArgument { .. }) => {
            if !manifests(&**vfs)?.is_empty() || check_manifest_present(&vfs.list()?).is_ok() {
                return Err(why);
            }
            None
        }
        Err(Error::Io { detail }) => return Err(unreadable_error("the manifest", &detail)),
        Err(_) => None,
    };
    report.manifest = state.is_some();
    let mut edit = VersionEdit::default();
    match &state {
        Some(state) => {
            edit.last_sequence = Some(state.last_sequence);
            edit.log_min = Some(state.log_min);
            edit.next_file = Some(state.next_file);
            for (place, meta) in state.levels.tables() {
                if let Some(meta) = verify_table(vfs, meta.id, Some(meta), &mut report)? {
                    edit.added.push((place, meta));
                }
            }
        }
        None => salvage_intact_tables(vfs, &mut edit, &mut report)?,
    }
    let last = edit.added.iter().map(|(_, meta)| meta.sequence_max).max();
    edit.last_sequence = edit.last_sequence.max(last);
    let files = vfs.list()?;
    let mut recovery = Recovery {
        from: edit.log_min.unwrap_or(0),
        flushed_sequence: edit.last_sequence.unwrap_or(0),
        on_damage: OnDamage::Refuse,
    };
    let begins = state.as_ref().map_or(Ok(()), |state| {
        check_first_wal_segment_exists(&files, state)
    });
    match begins.and_then(|()| wal::recover(&**vfs, recovery, |_, _| Ok(()))) {
        Ok(log) => {
            if let Some(state) = &state
                && edit.added.len() == state.levels.tables().count()
            {
                // Nothing needs repair. A torn WAL tail is normal after a crash, and the next open skips it.
                return Ok(report);
            }
            write_repair_marker(&**vfs)?;
            let behind = log.segments.last().map_or(1, |last| last + 1);
            edit.next_file = edit.next_file.max(Some(behind));
            edit.log_min = edit.log_min.or(log.segments.first().copied());
        }
        Err(Error::Corruption { .. }) => {
            write_repair_marker(&**vfs)?;
            recovery.on_damage = OnDamage::DropRest;
            let log = wal::recover(&**vfs, recovery, |_, _| Ok(()))?;
            report.log_bytes_lost = log.torn_bytes;
            // Copy the salvaged writes to a new WAL segment. The old segments become obsolete once the new manifest is
            // in place.
            let highest = files.iter().filter_map(|name| log_file_id(name)).max();
            let id = edit.next_file.max(highest.map(|id| id + 1)).unwrap_or(1);
            wal::resume(&**vfs, &log, id)?;
            edit.log_min = Some(id);
            edit.next_file = Some(id + 1);
        }
        Err(why) => return Err(why),
    }
    // The new manifest takes effect with an atomic rename, so an interrupted repair is applied either fully or not at
    // all.
    let old = manifests(&**vfs)?;
    Manifest::replace(Arc::clone(vfs), &edit)?;
    for id in old {
        let name = manifest_file_name(id);
        if report.manifest {
            vfs.remove(&name)?;
        } else {
            quarantine_file(&**vfs, &name, "the manifest is corrupt", &mut report)?;
        }
    }
    vfs.sync_dir()?;
    Ok(report)
}

/// Call this before the store can open without the lost data, so that an interrupted repair leaves the file too.
fn write_repair_marker(vfs: &dyn Vfs) -> Result<()> {
    vfs.open(REPAIRED_FILE)?.sync()?;
    vfs.sync_dir()
}

/// Verifies SSTable `id` and returns its metadata. If the file is missing, corrupt or doesn't match `expected`, records
/// that in `report` and returns `None`.
fn verify_table(
    vfs: &Arc<dyn Vfs>,
    id: FileId,
    expected: Option<&Arc<TableMeta>>,
    report: &mut RepairReport,
) -> Result<Option<Arc<TableMeta>>> {
    let name = table_file_name(id);
    if !vfs.exists(&name)? {
        report
            .set_aside
            .push(format!("{name}: the file is missing"));
        return Ok(None);
    }
    let file = match vfs.open(&name) {
        Err(Error::Io { detail }) => return Err(unreadable_error(&name, &detail)),
        opened => opened?,
    };
    let read = TableReader::open(file, expected.cloned(), &inspect::uncached_context())
        .and_then(|table| table.verify(&mut |_| {}).map(|()| Arc::clone(table.meta())));
    match read {
        Ok(meta) if meta.id != id => {
            let why = format!(
                "its contents identify it as SSTable {}, which does not match its file name",
                meta.id
            );
            quarantine_file(&**vfs, &name, &why, report)?;
            Ok(None)
        }
        Ok(meta) => {
            report.tables += 1;
            report.entries += meta.entries;
            Ok(Some(meta))
        }
        Err(Error::Io { detail }) => Err(unreadable_error(&name, &detail)),
        Err(why) => {
            quarantine_file(&**vfs, &name, &why.to_string(), report)?;
            Ok(None)
        }
    }
}

/// An I/O error may be temporary and doesn't show that a file is corrupt, so the user decides whether to give it up.
fn unreadable_error(file: &str, detail: &str) -> Error {
    Error::Io {
        detail: format!(
            "cannot read {file} ({detail}): check the disk and the file's permissions, then run the repair again. \
             To repair the store without this file, move it out of the folder first"
        ),
    }
}

fn quarantine_file(vfs: &dyn Vfs, name: &str, why: &str, report: &mut RepairReport) -> Result<()> {
    vfs.rename(name, &format!("{name}.damaged"))?;
    report.set_aside.push(format!("{name}: {why}"));
    Ok(())
}

/// Returns whether the manifest has lost its last edits: the files show a flush or a compaction that it doesn't record.
fn is_manifest_outdated(vfs: &dyn Vfs, state: &ManifestState) -> Result<bool> {
    let files = vfs.list()?;
    let lacks_flush = has_unlisted_table_after(state.log_min, &files, state)
        && last_sequence_before_log(vfs)? > Some(state.last_sequence);
    Ok(lacks_flush || check_manifest_not_outdated(&files, state).is_err())
}

/// Adds the data of all intact SSTables to `edit`, as one sorted run in level 0.
fn salvage_intact_tables(
    vfs: &Arc<dyn Vfs>,
    edit: &mut VersionEdit,
    report: &mut RepairReport,
) -> Result<()> {
    // Compaction resets sequence numbers and drops tombstones, so the SSTables may not show how much was flushed. The WAL
    // does, because a segment is deleted only after its writes have been flushed.
    edit.last_sequence = last_sequence_before_log(&**vfs)?;
    let files = vfs.list()?;
    let mut ids: Vec<FileId> = files
        .iter()
        .filter_map(|name| table_file_id(name))
        .collect();
    ids.sort();
    let mut tables = Vec::new();
    for &id in &ids {
        tables.extend(verify_table(vfs, id, None, report)?);
    }
    let log_ids = files.iter().filter_map(|name| log_file_id(name));
    let run = log_ids.chain(ids).max().unwrap_or(0) + 1;
    for meta in merge::merge_into_one_run(vfs, tables, run + 1, merge::MERGED_TABLE_BYTES)? {
        edit.added.push((RunPlace { level: 0, run }, meta));
    }
    edit.next_file = Some(run + 1 + edit.added.len() as u64);
    Ok(())
}
