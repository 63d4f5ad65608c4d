//! Backs up a Raft cluster to a file, and creates a new cluster from such a file.
//!
//! A backup holds the data of every shard, but no log, no members and no cluster ID. A restored cluster can therefore
//! have any number of nodes and shards, and its nodes can't be mistaken for those of the original.
//!
//! Each function calls `progress` with the number of bytes that it has processed so far.

mod file;
mod stopped;

use std::collections::BTreeMap;
use std::path::Path;

use kvorum::live;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::data::{ReshardPlan, Resharder};
use kvorum_keyspace::shard::import_chunk;

pub use self::file::BackupSummary;
use self::file::{BackupReader, BackupWriter};
pub use self::stopped::{StoppedBackup, back_up_stopped};
use crate::cluster::{ClusterFolder, LivePlan};
use crate::driver::{FileBudget, store_options};
use crate::raft::initialize_restored_store;
use crate::resp::{Resp, RespClient};

/// Backs up a running cluster through one of its nodes. The backup has every write that was acknowledged before this
/// call.
///
/// # Errors
/// Returns [`Error::Unavailable`] if this node can't provide the backup, in which case another node may. Also fails if
/// the file exists or can't be written. A failure leaves no file behind.
pub fn back_up_running(
    plan: &LivePlan,
    node: &mut RespClient,
    path: &Path,
    progress: &dyn Fn(u64),
) -> Result<BackupSummary> {
    let unavailable = |detail: String| Error::Unavailable { detail };
    let malformed = || unavailable("its reply to BACKUP is malformed".to_owned());
    let mut call = |step| match node.call(&["backup", step]) {
        Ok(Resp::Array(items)) => <[Resp; 2]>::try_from(items)
            .map(Some)
            .map_err(|_| malformed()),
        Ok(Resp::Nil) => Ok(None),
        Ok(Resp::Error(why)) => Err(unavailable(why)),
        Ok(_) => Err(malformed()),
        Err(why) => Err(unavailable(why.to_string())),
    };
    let Some([Resp::Integer(shards), Resp::Integer(keys)]) = call("start")? else {
        return Err(malformed());
    };
    let mut writer =
        BackupWriter::create(path, shards as usize, keys as u64, plan.requires_password())?;
    while let Some(reply) = call("next")? {
        let [Resp::Integer(shard), Resp::Bulk(chunk)] = reply else {
            return Err(malformed());
        };
        writer.write_chunk(shard as u32, &chunk)?;
        progress(writer.summary.bytes);
    }
    writer.finish()
}

/// Creates a stopped cluster of `nodes` nodes in a new or empty folder, with the data of a backup. The folder may also
/// hold an interrupted restore, which is discarded. The keys are spread over `shards` shards, if that is given. The new
/// cluster requires a password if the original did.
///
/// # Errors
/// Fails if the backup is damaged, or if the folder isn't empty or can't be written. Also fails if `shards` is out of
/// range, or if it is above 1 and a database other than 0 has keys. A failure leaves no cluster behind.
pub fn restore(
    path: &Path,
    folder: &ClusterFolder,
    nodes: u32,
    shards: Option<usize>,
    progress: &dyn Fn(u64),
) -> Result<BackupSummary> {
    if folder.holds_cluster() {
        return Err(Error::invalid(format!(
            "{} already holds a cluster; choose a new or empty folder with --data",
            folder.0.display()
        )));
    }
    // Check the whole file before creating anything.
    let reader = BackupReader::open(path)?;
    let old_shards = reader.summary.shards;
    let shards = shards.unwrap_or(old_shards);
    let mut resharding = (shards != old_shards)
        .then(|| ReshardPlan::new(old_shards, shards))
        .transpose()?;
    let summary = reader.for_each_chunk(&|_| {}, |shard, chunk| {
        resharding
            .as_mut()
            .map_or(Ok(()), |plan| plan.read_headers(shard, chunk))
    })?;
    let auth = if summary.requires_password {
        "on"
    } else {
        "off"
    };
    let settings = [
        ("auth", auth.to_owned()),
        ("table", "raft".to_owned()),
        ("nodes", nodes.to_string()),
        ("shards", shards.to_string()),
    ];
    let settings = BTreeMap::from(settings.map(|(name, value)| (name.to_owned(), value)));
    folder.create_from_backup(settings, |plan| {
        plan.nodes().zip(0..).try_for_each(|(node, done)| {
            restore_node_store(path, folder, plan, node, resharding.as_ref(), &|bytes| {
                progress(done * summary.bytes + bytes)
            })
        })
    })?;
    Ok(summary)
}

fn restore_node_store(
    path: &Path,
    folder: &ClusterFolder,
    plan: &LivePlan,
    node: NodeId,
    resharding: Option<&ReshardPlan>,
    progress: &dyn Fn(u64),
) -> Result<()> {
    folder.recovery_files(node).write_identity(plan)?;
    let store = live::open(
        &folder.store(node),
        store_options(FileBudget::raise_limit_and_allocate()),
    )?;
    let reader = BackupReader::open(path)?;
    if let Some(resharding) = resharding {
        let mut resharder = Resharder::new(resharding, &store)?;
        // Each of the two passes counts as half of the file.
        let summary = reader.for_each_chunk(&|bytes| progress(bytes / 2), |shard, chunk| {
            resharder.copy_keys(shard, chunk)
        })?;
        BackupReader::open(path)?.for_each_chunk(
            &|bytes| progress(summary.bytes.midpoint(bytes)),
            |shard, chunk| resharder.copy_elements(shard, chunk),
        )?;
        resharder.write_headers_and_clean_up()?;
    } else {
        reader.for_each_chunk(progress, |shard, chunk| import_chunk(&store, shard, chunk))?;
    }
    initialize_restored_store(&store, folder, plan, node)?;
    store.close()
}
