//! Backs up a stopped cluster from whichever of its stores are left. This is the way out after a majority is lost.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs;
use std::path::{Path, PathBuf};

use kvorum::live::{self, LiveStore};
use kvorum::storage::REPAIRED_FILE;
use kvorum::{Error, Result};
use kvorum_keyspace::shard::{last_log_position, salvage_shard};

use super::file::{BackupSummary, BackupWriter, cannot_write, folder_of};
use crate::cluster::{ClusterFolder, failed};
use crate::driver::{FileBudget, store_options};
use crate::raft::is_intact;

/// The result of backing up a stopped cluster.
#[derive(Debug)]
#[non_exhaustive]
pub struct StoppedBackup {
    /// What the backup holds.
    pub summary: BackupSummary,
    /// The stores that the data came from.
    pub sources: Vec<PathBuf>,
    /// Whether at least half of the stores were intact, so that the backup has every acknowledged write.
    pub is_complete: bool,
    /// Whether a source had been repaired, so that any key or element may be missing.
    pub is_repaired: bool,
    /// The stores that couldn't be read, each with the reason.
    pub unreadable: Vec<(PathBuf, Error)>,
}

/// A store that may have the most recent replica of some shard.
struct BackupSource {
    path: PathBuf,
    is_repaired: bool,
    is_intact: bool,
    /// The term and the index of the last log entry of each shard.
    logs: Vec<(u64, u64)>,
}

/// Backs up a cluster that isn't running. Each shard comes from the store with the most recent log, as in an election.
///
/// # Errors
/// Fails if the cluster is running, if no store has the data, or if the file exists or can't be written.
pub fn back_up_stopped(
    folder: &ClusterFolder,
    path: &Path,
    progress: &dyn Fn(u64),
) -> Result<StoppedBackup> {
    let (_lock, plan) = (folder.lock()?, folder.plan()?);
    let (mut found, mut unreadable) = (Vec::new(), Vec::new());
    for node in plan.nodes() {
        let recovery = folder.recovery(node);
        let paths = [folder.store(node)]
            .into_iter()
            .chain(recovery.stores_set_aside()?);
        for path in paths.filter(|path| recovery.owns(path, &plan)) {
            let read = open(&path).and_then(|store| {
                let logs = (0..plan.shards()).map(|shard| last_log_position(store.store(), shard));
                Ok(BackupSource {
                    logs: logs
                        .map(|last| last.map(|last| (last.term, last.index)))
                        .collect::<Result<_>>()?,
                    is_repaired: path.join(REPAIRED_FILE).exists(),
                    is_intact: path == folder.store(node) && is_intact(folder, node, &store)?,
                    path: path.clone(),
                })
            });
            match read {
                Ok(source) => found.push(source),
                Err(why) => unreadable.push((path, why)),
            }
        }
    }

    // Salvaging changes a store, so it works on copies.
    let scratch = tempfile::Builder::new()
        .prefix(".kvorum-backup-")
        .tempdir_in(folder_of(path));
    let scratch = scratch.map_err(|why| cannot_write(path, &why.kind().into()))?;
    let (mut copies, mut exports, mut keys, mut is_repaired) =
        (BTreeMap::new(), Vec::new(), 0, false);
    for shard in 0..plan.shards() {
        let filled = found.iter().rev().filter(|source| source.logs[shard].1 > 0);
        let best = filled.max_by_key(|source| (!source.is_repaired, source.logs[shard]));
        let best = best.ok_or_else(|| nothing_left(folder, &unreadable))?;
        let store = match copies.entry(best.path.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(open_copy(
                &best.path,
                &scratch.path().join(shard.to_string()),
            )?),
        };
        let (export, count) = salvage_shard(store.store(), shard)?;
        exports.push(export);
        keys += count;
        is_repaired |= best.is_repaired;
    }
    let mut writer = BackupWriter::create(path, plan.shards(), keys)?;
    for (mut export, shard) in exports.into_iter().zip(0..) {
        let mut has_more = true;
        while has_more {
            let mut chunk = Vec::new();
            has_more = export.read_chunk(&mut chunk)?;
            writer.add(shard, &chunk)?;
            progress(writer.summary.bytes);
        }
    }
    // Every majority that has acknowledged a write includes one of any half of the nodes.
    let is_complete =
        2 * found.iter().filter(|source| source.is_intact).count() >= plan.nodes().count();
    Ok(StoppedBackup {
        summary: writer.finish()?,
        sources: copies.into_keys().collect(),
        is_complete,
        is_repaired,
        unreadable,
    })
}

fn open(path: &Path) -> Result<LiveStore> {
    live::open(path, store_options(FileBudget::claim()))
}

fn open_copy(store: &Path, copy: &Path) -> Result<LiveStore> {
    fs::create_dir(copy).map_err(failed(copy))?;
    for file in fs::read_dir(store).map_err(failed(store))? {
        let file = file.map_err(failed(store))?;
        if file.path().is_file() {
            fs::copy(file.path(), copy.join(file.file_name())).map_err(failed(copy))?;
        }
    }
    open(copy)
}

fn nothing_left(folder: &ClusterFolder, unreadable: &[(PathBuf, Error)]) -> Error {
    let advice = match unreadable.first() {
        Some((path, why)) => format!(
            "{why}; run `kvorum store repair {}` and try again",
            path.display()
        ),
        None => "restore an earlier backup with `kvorum restore`".to_owned(),
    };
    Error::io(format!(
        "no readable store in {} holds the cluster's data: {advice}",
        folder.0.display()
    ))
}
