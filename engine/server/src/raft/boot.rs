//! Starts a Raft node: opens its store, and checks that the store still holds everything that the node has acknowledged.
//!
//! Raft is safe only if a replica never forgets a vote or an entry. A node whose store was removed, damaged, repaired
//! or rolled back therefore gives up its replicas. It starts with an empty store and a higher *generation*, so the other
//! nodes see new replicas, which the leaders add as learners and fill with a snapshot.

use core::time::Duration;
use std::hash::{BuildHasher as _, RandomState};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Instant;

use kvorum::base::codec::{Reader, put_varint};
use kvorum::live::LiveStore;
use kvorum::replication::ReplicaId;
use kvorum::storage::{Durability, REPAIRED_FILE, Store, WriteBatch};
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::host::HostOptions;
use kvorum_keyspace::shard::{check_shards, create_shards};

use super::admin::RaftAdmin;
use super::scrubber::summarize_damage;
use super::storage::NodeStorage;
use crate::cluster::{ClusterFolder, HighWaterFile, HighWaterMark, LivePlan, SyncWhen};
use crate::disk::{LoaderPool, open_monitored_store};
use crate::driver::{
    EMPTY, OLD_COPY, REPAIRED, add_recovery_advice, foreign_store_error, log, store_options,
};
use crate::front::FrontEnd;

const HEARTBEAT: Duration = Duration::from_millis(50);
const ELECTION: Duration = Duration::from_millis(750);
/// How long a node with a damaged store waits for the other nodes to start.
const PEER_START_WAIT: Duration = Duration::from_secs(3);
/// The key of the [`StoredNode`]. It can't collide with a shard's keys, which start with a shard number below `0xff`.
const NODE_KEY: &[u8] = b"\xffn";
/// One of the reasons that `detect_data_loss` returns. Each reason completes the sentence "The store ...".
const DIVERGED: &str = "has a Raft log that contradicts the leader's";

/// Everything that the event loop needs to run a node.
pub(super) struct BootedNode {
    pub store: LiveStore,
    pub storage: Arc<NodeStorage>,
    pub loader: Arc<LoaderPool>,
    pub options: HostOptions,
    pub admin: RaftAdmin,
}

/// What a store records about its node.
#[derive(Clone, Copy, Debug)]
struct StoredNode {
    /// 0 for a founding member, and otherwise the incarnation in which the node got this store.
    generation: u64,
    /// The number of times that the node has started.
    incarnation: u32,
}

impl StoredNode {
    fn read(store: &Store) -> Result<Option<Self>> {
        let Some(stored) = store.get(NODE_KEY)? else {
            return Ok(None);
        };
        let mut reader = Reader::new(&stored);
        let node = Self {
            generation: reader.varint()?,
            incarnation: reader.varint()? as u32,
        };
        reader.end().map(|()| Some(node))
    }

    /// Records the start of this incarnation, first in the store and then in the cluster folder. In the opposite order,
    /// a crash between the writes would make the store look like an old copy.
    fn begin_incarnation(
        self,
        store: &Store,
        folder: &ClusterFolder,
        id: NodeId,
    ) -> Result<HighWaterFile> {
        let (mut value, mut batch) = (Vec::new(), WriteBatch::new());
        put_varint(&mut value, self.generation);
        put_varint(&mut value, self.incarnation.into());
        batch.put(NODE_KEY, value);
        // `Durability::Fsync` would preallocate the WAL segment, which is for the storage thread to decide.
        store.write(&batch, Durability::Os)?;
        store.sync()?;
        folder.write_last_incarnation(id, self.incarnation)?;
        let mark = HighWaterMark {
            incarnation: self.incarnation,
            sequence: store.visible_sequence(),
        };
        folder.recovery_files(id).create_high_water_file(mark)
    }
}

pub(super) fn boot(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<BootedNode> {
    let (folder, id) = (&front.folder, front.id);
    let recovery = folder.recovery_files(id);
    let (mut store, mut stored, was_damaged) = open_or_replace_store(front, &plan)?;
    let last = folder.read_last_incarnation(id)?;
    let incarnation = last
        .max(stored.map_or(0, |node| node.incarnation))
        .checked_add(1);
    let incarnation = incarnation.ok_or_else(|| {
        Error::corruption(format!("{id} has reached the maximum number of restarts"))
    })?;

    let mut notice = None;
    if let Some(loss) = detect_data_loss(folder, id, &store, stored)? {
        recovery.set_refilling()?;
        let mut text = format!(
            "The store {} {loss}. The node doesn't vote until the leader has refilled it.",
            folder.store(id).display()
        );
        if loss != EMPTY {
            store.close()?;
            let aside = recovery.set_store_aside()?;
            text += &format!(
                " The previous contents are in {}, which you can remove after the refill.",
                aside.display()
            );
            (store, stored, _) = open_or_replace_store(front, &plan)?;
        }
        let text = recovery
            .damage_notice()
            .filter(|_| was_damaged)
            .unwrap_or(text);
        recovery.set_diverged(false)?;
        log(&text);
        notice = Some(text);
    }
    recovery.set_notice(notice.as_deref())?;
    if let Some(warning) = folder.data_loss_warning(&plan) {
        log(warning);
    }

    let generation = match stored {
        Some(node) => node.generation,
        None if last == 0 && notice.is_none() => {
            create_shards(&store, plan.shards(), &initial_members(&plan)).map(|()| 0)?
        }
        None => incarnation.into(),
    };
    let mark = StoredNode {
        generation,
        incarnation,
    }
    .begin_incarnation(&store, folder, id)?;
    let options = HostOptions {
        id: ReplicaId {
            node: id,
            generation,
        },
        shards: plan.shards(),
        heartbeat: HEARTBEAT,
        election: ELECTION,
        timeout: plan.config.timeout,
        fsyncs_entries: plan.sync == SyncWhen::Always,
        kept_log_percent: 100,
        seed: RandomState::new().hash_one(id),
    };
    front.disk.start(id, &folder.store(id))?;
    let storage = Arc::new(NodeStorage::new(
        store.store(),
        &front.disk,
        mark,
        options.fsyncs_entries,
    ));
    let loader = LoaderPool::spawn(store.store(), &front.waker)?;
    let admin = RaftAdmin::new(front, &plan, &storage, &loader, incarnation)?;
    Ok(BootedNode {
        store,
        storage,
        loader,
        options,
        admin,
    })
}

/// Initializes a store of restored data as a founding member's store, and records that the node has already started
/// once. That record keeps the node from founding an empty cluster if the store later goes missing.
pub(crate) fn initialize_restored_store(
    store: &Store,
    folder: &ClusterFolder,
    plan: &LivePlan,
    id: NodeId,
) -> Result<()> {
    create_shards(store, plan.shards(), &initial_members(plan))?;
    StoredNode {
        generation: 0,
        incarnation: 1,
    }
    .begin_incarnation(store, folder, id)
    .map(drop)
}

/// Returns whether a node's store has every entry that the node has ever acknowledged.
pub(crate) fn is_store_intact(folder: &ClusterFolder, id: NodeId, store: &Store) -> Result<bool> {
    let stored = StoredNode::read(store)?;
    Ok(stored.is_some()
        && !folder.recovery_files(id).is_refilling()
        && detect_data_loss(folder, id, store, stored)?.is_none())
}

fn initial_members(plan: &LivePlan) -> Vec<ReplicaId> {
    let founder = |number| ReplicaId {
        node: NodeId(number),
        generation: 0,
    };
    (1..=plan.config.nodes).map(founder).collect()
}

/// Opens the store. If it is too damaged for that and the other nodes can refill it, this sets it aside and opens an
/// empty one. The flag in the result says whether a damaged store was set aside.
fn open_or_replace_store(
    front: &FrontEnd,
    plan: &LivePlan,
) -> Result<(LiveStore, Option<StoredNode>, bool)> {
    let (folder, id) = (&front.folder, front.id);
    let (recovery, explain) = (folder.recovery_files(id), |error| {
        add_recovery_advice(error, None, folder, plan, id)
    });
    let damage = match recovery.pending_damage()? {
        Some(damage) => damage,
        None => match open_store(front, plan)? {
            Ok((store, stored)) => return Ok((store, stored, false)),
            Err(Error::Corruption { detail }) if wait_for_other_majority(folder, plan, id) => {
                format!(
                    "the store of {id} is damaged ({})",
                    summarize_damage(&detail)
                )
            }
            Err(error) => return Err(explain(error)),
        },
    };
    recovery.set_damaged_store_aside(&damage)?;
    let (store, stored) = open_store(front, plan)?.map_err(explain)?;
    Ok((store, stored, true))
}

/// Returns whether a majority of the nodes is running with complete stores, not counting `id`. Otherwise nothing could
/// refill `id`, and its store may have the last copy of some writes.
fn wait_for_other_majority(folder: &ClusterFolder, plan: &LivePlan, id: NodeId) -> bool {
    let is_majority = |count: usize| 2 * count > plan.nodes().count();
    let complete = || {
        plan.nodes()
            .filter(|node| *node != id && !folder.recovery_files(*node).is_refilling())
    };
    let started = Instant::now();
    while is_majority(complete().count()) && started.elapsed() < PEER_START_WAIT {
        // The pause comes first, so that the supervisor can remove the PID files of an earlier run.
        std::thread::sleep(HEARTBEAT);
        if is_majority(complete().filter_map(|node| folder.pid(node)).count()) {
            return true;
        }
    }
    false
}

/// The outer error means that the store isn't this node's, and the inner one that it can't be read.
fn open_store(
    front: &FrontEnd,
    plan: &LivePlan,
) -> Result<Result<(LiveStore, Option<StoredNode>)>> {
    let (folder, id) = (&front.folder, front.id);
    folder
        .recovery_files(id)
        .check_identity(plan)
        .map_err(|error| match error {
            Error::InvalidArgument { detail } => foreign_store_error(folder, id, &detail),
            other => add_recovery_advice(other, None, folder, plan, id),
        })?;
    let path = folder.store(id);
    let opened = open_monitored_store(&path, store_options(front.files), &front.disk);
    Ok(opened.and_then(|store| {
        // A repaired store may have gaps, and is about to be set aside anyway.
        let checked = match path.join(REPAIRED_FILE).exists() {
            true => Ok(()),
            false => check_shards(store.store(), plan.shards()),
        };
        let stored = checked.and_then(|()| StoredNode::read(&store));
        let stored =
            stored.map_err(|error| store.first_corruption().map_or(error, Error::corruption))?;
        Ok((store, stored))
    }))
}

/// Returns the reason why the store may lack votes or entries that this node has acknowledged, or `None` if the store
/// is intact.
fn detect_data_loss(
    folder: &ClusterFolder,
    id: NodeId,
    store: &Store,
    stored: Option<StoredNode>,
) -> Result<Option<&'static str>> {
    let recovery = folder.recovery_files(id);
    if folder.store(id).join(REPAIRED_FILE).exists() {
        return Ok(Some(REPAIRED));
    }
    let Some(StoredNode { incarnation, .. }) = stored else {
        return Ok(match store.visible_sequence() {
            _ if !recovery.has_started() => None,
            0 => Some(EMPTY),
            _ => Some(OLD_COPY),
        });
    };
    let reached = HighWaterMark {
        incarnation,
        sequence: store.visible_sequence(),
    };
    if incarnation < folder.read_last_incarnation(id)?
        || Some(reached) < recovery.read_high_water_mark()?
    {
        return Ok(Some(OLD_COPY));
    }
    Ok(recovery.has_diverged().then_some(DIVERGED))
}
