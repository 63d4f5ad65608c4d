//! Backs up a stopped cluster from whichever of its stores are left. This is the way out after a majority is lost.

use core::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fs, io};

use kvorum::live::{self, LiveStore};
use kvorum::replication::{GroupConfig, ReplicaId};
use kvorum::storage::REPAIRED_FILE;
use kvorum::{Error, Result};
use kvorum_keyspace::shard::{ShardExport, last_log_position, latest_members, salvage_shard};

use super::file::{BackupSummary, BackupWriter, parent_folder, write_error};
use crate::cluster::{ClusterFolder, LivePlan, io_error};
use crate::driver::{FileBudget, store_options};
use crate::raft::is_store_intact;

/// The result of backing up a stopped cluster.
#[derive(Debug)]
#[non_exhaustive]
pub struct StoppedBackup {
    /// What the backup holds.
    pub summary: BackupSummary,
    /// The stores that the data came from.
    pub sources: Vec<PathBuf>,
    /// Whether a majority of each shard's voters confirms that the backup has every acknowledged write.
    pub is_complete: bool,
    /// Whether a source had been repaired, so that any key or element may be missing.
    pub is_repaired: bool,
    /// The stores that couldn't be read, each with the reason.
    pub unreadable: Vec<(PathBuf, Error)>,
}

/// One store's replica of one shard.
struct BackupSource {
    path: PathBuf,
    is_repaired: bool,
    /// The replica's ID, if it is a member and still has every entry that it has acknowledged.
    intact_as: Option<ReplicaId>,
    /// The term and the index of the last log entry.
    last_entry: (u64, u64),
    members: GroupConfig,
}

impl BackupSource {
    /// Returns whether this replica would get the votes of a majority from `replicas`. By Raft's leader completeness
    /// property, it then has every committed entry. Half isn't enough, because the other half may have changed the
    /// members and gone on alone.
    fn would_be_elected(&self, replicas: &[Self]) -> bool {
        let voters = &self.members.voters;
        let votes = replicas.iter().filter(|other| {
            other.last_entry <= self.last_entry
                && other.intact_as.is_some_and(|id| voters.contains(&id))
        });
        !self.is_repaired && 2 * votes.count() > voters.len()
    }
}

/// Backs up a cluster that isn't running. Each shard comes from the store with the most recent log, as in an election.
/// If that store turns out to be damaged, the next one is used.
///
/// # Errors
/// Fails if the cluster is running, if no store has the data, or if the file exists or can't be written.
pub fn back_up_stopped(
    folder: &ClusterFolder,
    path: &Path,
    progress: &dyn Fn(u64),
) -> Result<StoppedBackup> {
    let (_lock, plan) = (folder.lock()?, folder.plan()?);
    let mut unreadable = BTreeMap::new();
    let shards = find_replicas(folder, &plan, &mut unreadable)?;

    // Salvaging changes a store, so it works on copies.
    let scratch = tempfile::Builder::new()
        .prefix(".kvorum-backup-")
        .tempdir_in(parent_folder(path));
    let scratch = scratch.map_err(|why| write_error(path, &why.kind().into()))?;
    let (mut copies, mut sources, mut exports) = (BTreeMap::new(), BTreeSet::new(), Vec::new());
    let (mut keys, mut is_complete, mut is_repaired) = (0, true, false);
    for (shard, replicas) in shards.iter().enumerate() {
        let mut candidates = replicas.iter();
        let (source, (export, count)) = loop {
            let source = candidates
                .next()
                .ok_or_else(|| no_readable_copy_error(folder, &unreadable))?;
            let copy = match copies.entry(&source.path) {
                Entry::Occupied(entry) => Ok(entry.into_mut()),
                Entry::Vacant(entry) => {
                    copy_and_open_store(&source.path, scratch.path()).map(|copy| entry.insert(copy))
                }
            };
            match copy.and_then(|copy| salvage_and_verify_shard(copy, shard)) {
                Ok(salvaged) => break (source, salvaged),
                // The store isn't at fault, so an older one must not take its place.
                Err(Error::DiskFull { .. }) => {
                    return Err(write_error(path, &io::ErrorKind::StorageFull.into()));
                }
                Err(why) => drop(unreadable.insert(source.path.clone(), why)),
            }
        };
        sources.insert(source.path.clone());
        exports.push(export);
        keys += count;
        is_complete &= source.would_be_elected(replicas);
        is_repaired |= source.is_repaired;
    }
    let mut writer = BackupWriter::create(path, plan.shards(), keys, plan.requires_password())?;
    for (mut export, shard) in exports.into_iter().zip(0..) {
        let mut has_more = true;
        while has_more {
            let mut chunk = Vec::new();
            has_more = export.read_chunk(&mut chunk)?;
            writer.write_chunk(shard, &chunk)?;
            progress(writer.summary.bytes);
        }
    }
    Ok(StoppedBackup {
        summary: writer.finish()?,
        sources: sources.into_iter().collect(),
        is_complete,
        is_repaired,
        unreadable: unreadable.into_iter().collect(),
    })
}

/// Returns the replicas of each shard that have data, with the best source first.
fn find_replicas(
    folder: &ClusterFolder,
    plan: &LivePlan,
    unreadable: &mut BTreeMap<PathBuf, Error>,
) -> Result<Vec<Vec<BackupSource>>> {
    let mut shards = Vec::from_iter((0..plan.shards()).map(|_| Vec::new()));
    for node in plan.nodes() {
        let recovery = folder.recovery_files(node);
        let paths = [folder.store(node)]
            .into_iter()
            .chain(recovery.quarantined_stores()?);
        for path in paths.filter(|path| recovery.owns_store(path, plan)) {
            let store = match open_store(&path) {
                Ok(store) => store,
                Err(why) => {
                    unreadable.insert(path, why);
                    continue;
                }
            };
            let is_intact = path == folder.store(node)
                && is_store_intact(folder, node, &store).unwrap_or(false);
            for (shard, replicas) in shards.iter_mut().enumerate() {
                let last = last_log_position(store.store(), shard);
                match last.and_then(|last| Ok((last, latest_members(store.store(), shard)?))) {
                    Ok((last, _)) if last.index == 0 => {}
                    Ok((last, members)) => replicas.push(BackupSource {
                        path: path.clone(),
                        is_repaired: path.join(REPAIRED_FILE).exists(),
                        intact_as: members.member_on_node(node).filter(|_| is_intact),
                        last_entry: (last.term, last.index),
                        members,
                    }),
                    Err(why) => drop(unreadable.insert(path.clone(), why)),
                }
            }
        }
    }
    for replicas in &mut shards {
        replicas.sort_by_key(|replica| (replica.is_repaired, Reverse(replica.last_entry)));
    }
    Ok(shards)
}

/// Salvages a shard and reads all of it once, so that damage shows before any of it is in the backup.
fn salvage_and_verify_shard(copy: &LiveStore, shard: usize) -> Result<(ShardExport, u64)> {
    let (mut export, _) = salvage_shard(copy.store(), shard)?;
    while export.read_chunk(&mut Vec::new())? {}
    salvage_shard(copy.store(), shard)
}

fn open_store(path: &Path) -> Result<LiveStore> {
    live::open(path, store_options(FileBudget::raise_limit_and_allocate()))
}

fn copy_and_open_store(store: &Path, scratch: &Path) -> Result<LiveStore> {
    let copy = scratch.join(store.file_name().unwrap_or_default());
    let copy_files = || -> io::Result<()> {
        fs::create_dir_all(&copy)?;
        for file in fs::read_dir(store)? {
            let file = file?;
            if file.path().is_file() {
                fs::copy(file.path(), copy.join(file.file_name()))?;
            }
        }
        Ok(())
    };
    copy_files().map_err(|why| match why.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Error::DiskFull {
            detail: why.to_string(),
        },
        _ => io_error(store)(why),
    })?;
    open_store(&copy)
}

fn no_readable_copy_error(folder: &ClusterFolder, unreadable: &BTreeMap<PathBuf, Error>) -> Error {
    let damaged = unreadable
        .iter()
        .find(|(_, why)| matches!(why, Error::Corruption { .. }));
    let reasons = unreadable
        .iter()
        .map(|(path, why)| format!("\n  {}: {why}", path.display()));
    let advice = match damaged {
        Some((path, _)) => format!("run `kvorum store repair {}` and try again", path.display()),
        None => "restore an earlier backup with `kvorum restore`".to_owned(),
    };
    Error::io(format!(
        "no readable store in {} holds the cluster's data: {advice}{}",
        folder.0.display(),
        String::from_iter(reasons)
    ))
}
