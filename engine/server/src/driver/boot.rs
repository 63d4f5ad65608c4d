//! Node startup: opens the node's store, recovers its state and starts a new incarnation.

use std::sync::Arc;

use kvorum::base::hash::hash64_with;
use kvorum::base::time::Mono;
use kvorum::blocking::PlacementKind;
use kvorum::causal::Hlc;
use kvorum::live::{Pool, PoolOptions, SystemClock};
use kvorum::membership::{Swim, SwimSettings};
use kvorum::node::{
    Boot, Content, HintWindow, Keyspace, Parts, Recovered, Replica, StoreOp, TopologyView,
    read_topology,
};
use kvorum::storage::{Options, REPAIRED_FILE, Store};
use kvorum::vfs::{OsDisk, Vfs as _};
use kvorum::{Error, NodeId, Result};

use super::disk::LiveDisk;
use super::refill::{PendingRefill, execute_store_op};
use super::{FileBudget, log};
use crate::cluster::{ClusterFolder, HighWaterMark, LivePlan};

/// The memtable size. It is smaller than for a standalone store, because several nodes share the machine and a restart
/// replays up to this much of the WAL.
const MEMTABLE_BYTES: usize = 32 << 20;
const CACHE_BYTES: usize = 64 << 20;

/// Starts the error of a node whose store is damaged, unreadable or foreign. The supervisor then starts the others
/// without it.
pub(crate) const CANNOT_OPEN_STORE: &str = "cannot open the store";

// The ways in which a store can lack data. Each completes the sentence "The store ...".
pub(crate) const EMPTY: &str = "is empty, although its node has run before";
pub(crate) const REPAIRED: &str = "was repaired, so it may lack writes that its node acknowledged";
pub(crate) const OLD_COPY: &str = "is an old copy, or has lost its latest writes";
const PARTLY_REFILLED: &str = "is only partly refilled";

/// A node's store, and what was found in it.
struct OpenedStore {
    replica: Replica,
    recovered: Recovered,
    pool: Pool,
}

/// Opens a node's store, starts a refill if the store has lost data, and begins the next incarnation.
pub(super) fn prepare_boot(
    folder: &ClusterFolder,
    plan: &LivePlan,
    id: NodeId,
    files: FileBudget,
) -> Result<(Boot, LiveDisk)> {
    let options = store_options(files);
    let (config, settings) = (&plan.config, plan.config.settings());
    let placement = config.place(PlacementKind::Ring, config.members())?;
    let founding = TopologyView::founding(Arc::clone(&placement));
    let keys =
        Keyspace::new(placement, Arc::clone(&settings.tables), None).with_topology_view(founding);
    let open = || open_store(folder, plan, id, &keys, options.clone());
    let (mut opened, recovery) = (open()?, folder.recovery_files(id));
    let has_peers = config.nodes > 1;

    let loss = detect_data_loss(folder, id, &opened, has_peers)?;
    let mut notice = loss.map(|loss| format!("The store {} {loss}.", folder.store(id).display()));
    if let Some(notice) = &mut notice {
        let is_irreplaceable = recovery.start_refill(plan)?;
        if has_peers {
            notice.push_str(" The node doesn't vote or count toward reads until all the other nodes have refilled it.");
        }
        if matches!(loss, Some(REPAIRED | OLD_COPY)) && !is_irreplaceable {
            // See the `refill` module for why the old data isn't used.
            opened.replica.store().close()?;
            drop(opened);
            let aside = recovery.set_store_aside()?;
            *notice = format!(
                "{notice} The previous contents are in {}, which you can remove after the refill.",
                aside.display()
            );
            opened = open()?;
        }
        let content = match has_peers {
            true => Content::Rebuilding,
            false => Content::Whole,
        };
        execute_store_op(&mut opened.replica, StoreOp::SetContent(content))?;
        opened.replica.sync()?;
        opened.recovered.content = Some(content);
        let disk = OsDisk::open(folder.store(id))?;
        if disk.exists(REPAIRED_FILE)? {
            disk.remove(REPAIRED_FILE)?;
            disk.sync_dir()?;
        }
        log(notice);
    }
    recovery.set_notice(notice.as_deref())?;
    if let Some(warning) = folder.data_loss_warning(plan) {
        log(warning);
    }
    let refill = (has_peers && loss.is_some()).then(|| PendingRefill {
        id,
        files: recovery.clone(),
        keys,
        options,
        has_salvaged: false,
    });
    if refill.is_none() {
        recovery.finish_refill()?;
    }

    let OpenedStore {
        mut replica,
        mut recovered,
        pool,
    } = opened;
    let incarnation = begin_next_incarnation(folder, id, &mut replica, &mut recovered)?;
    let mark = recovery.create_high_water_file(HighWaterMark {
        incarnation,
        sequence: replica.store().visible_sequence(),
    })?;
    let parts = Parts {
        clock: Box::new(Hlc::starting_after(recovered.stamp)),
        detector: Box::new(create_failure_detector(plan, id, incarnation)),
        reads: None,
        hints: Box::new(HintWindow(settings.hint_lifetime())),
        whole: None,
    };
    let boot = Boot {
        id,
        incarnation,
        settings,
        parts,
        recovered,
        shape: replica.topology_view().clone(),
    };
    Ok((boot, LiveDisk::new(replica, pool, plan.sync, mark, refill)))
}

pub(crate) fn store_options(files: FileBudget) -> Options {
    Options {
        clock: Arc::new(SystemClock),
        memtable_bytes: MEMTABLE_BYTES,
        cache_bytes: CACHE_BYTES,
        tables_open_max: files.tables,
        ..Options::default()
    }
}

/// Returns the error for a store that belongs to another node or cluster.
pub(crate) fn foreign_store_error(folder: &ClusterFolder, id: NodeId, why: &str) -> Error {
    Error::io(format!(
        "{CANNOT_OPEN_STORE} {}: {why}. Put the store of {id} back, or move this folder away to give {id} an empty \
         store",
        folder.store(id).display()
    ))
}

fn open_store(
    folder: &ClusterFolder,
    plan: &LivePlan,
    id: NodeId,
    keys: &Keyspace,
    options: Options,
) -> Result<OpenedStore> {
    let (path, recovery) = (folder.store(id), folder.recovery_files(id));
    let explain = |error, store| add_recovery_advice(error, store, folder, plan, id);
    let reject = |error, store| match error {
        Error::InvalidArgument { detail } => foreign_store_error(folder, id, &detail),
        other => explain(other, store),
    };
    recovery
        .check_identity(plan)
        .map_err(|error| reject(error, None))?;
    let opened = OsDisk::open(&path).and_then(|disk| Store::open(Arc::new(disk), options));
    let store = Arc::new(opened.map_err(|error| explain(error, None))?);
    let pool = Pool::start(&store, PoolOptions::default())?;
    let mut view = keys.topology_view().clone();
    if let Some(topology) = read_topology(&store).map_err(|error| explain(error, Some(&store)))? {
        view = view.for_topology(topology)?;
    }
    let (replica, recovered) = Replica::open(Arc::clone(&store), id, keys.with_topology_view(view))
        .map_err(|error| reject(error, Some(&store)))?;
    recovery.write_identity(plan)?;
    Ok(OpenedStore {
        replica,
        recovered,
        pool,
    })
}

/// Says why the store may lack writes that this node has acknowledged, if it may.
fn detect_data_loss(
    folder: &ClusterFolder,
    id: NodeId,
    opened: &OpenedStore,
    has_peers: bool,
) -> Result<Option<&'static str>> {
    if folder.store(id).join(REPAIRED_FILE).exists() {
        return Ok(Some(REPAIRED));
    }
    let last = folder.read_last_incarnation(id)?;
    let Some(incarnation) = opened.recovered.life else {
        return Ok((last > 0).then_some(EMPTY));
    };
    let reached = HighWaterMark {
        incarnation,
        sequence: opened.replica.store().visible_sequence(),
    };
    if incarnation < last || Some(reached) < folder.recovery_files(id).read_high_water_mark()? {
        return Ok(Some(OLD_COPY));
    }
    let is_whole = opened.recovered.content == Some(Content::Whole);
    Ok((has_peers && !is_whole).then_some(PARTLY_REFILLED))
}

/// Names the store and its damaged files in an error, and says how to recover.
pub(crate) fn add_recovery_advice(
    error: Error,
    store: Option<&Store>,
    folder: &ClusterFolder,
    plan: &LivePlan,
    id: NodeId,
) -> Error {
    let path = folder.store(id);
    let path = path.display();
    match error {
        Error::Corruption { detail } => {
            // A failed read doesn't say which SSTable it came from, but a scrub does.
            let report = store.and_then(|store| store.verify(|_, _| true).ok());
            let damage = report.map(|report| report.damage.join("; "));
            let damage = damage.filter(|text| !text.is_empty()).unwrap_or(detail);
            let copies = match plan.is_raft() {
                true => plan.nodes().count(),
                false => plan.config.replication,
            };
            let advice = match copies {
                1 => format!(
                    "No other node has this data. Run `kvorum store repair {path}` to keep what is still readable"
                ),
                _ => format!(
                    "If the other nodes are healthy, remove {path}, and they will rebuild it. Otherwise, run \
                     `kvorum store repair {path}` to keep what is still readable"
                ),
            };
            Error::io(format!(
                "{CANNOT_OPEN_STORE} {path}, because it is damaged: {damage}. {advice}"
            ))
        }
        Error::Io { .. } | Error::DiskFull { .. } => {
            Error::io(format!("{CANNOT_OPEN_STORE} {path}: {error}"))
        }
        other => other,
    }
}

fn begin_next_incarnation(
    folder: &ClusterFolder,
    id: NodeId,
    replica: &mut Replica,
    recovered: &mut Recovered,
) -> Result<u32> {
    let last = folder.read_last_incarnation(id)?;
    if last == 0 && recovered.content.is_none() {
        recovered.content = Some(replica.format()?);
    }
    // Write the new incarnation to the store before the `lives` file. In the other order, a crash between the writes
    // would make the store look like an old backup.
    let incarnation = last.max(recovered.life.unwrap_or(0)).checked_add(1);
    let incarnation = incarnation.ok_or_else(|| {
        Error::corruption(format!("{id} has reached the maximum number of restarts"))
    })?;
    replica.begin_incarnation(incarnation)?;
    folder.write_last_incarnation(id, incarnation)?;
    Ok(incarnation)
}

fn create_failure_detector(plan: &LivePlan, id: NodeId, incarnation: u32) -> Swim {
    let period = plan.config.gossip;
    let settings = SwimSettings {
        period,
        probe_timeout: period / 2,
        pause_min: period / 4,
        ..SwimSettings::default()
    };
    let members: Vec<NodeId> = plan.nodes().collect();
    let seed = hash64_with(
        plan.id,
        &[id.0.to_le_bytes(), incarnation.to_le_bytes()].concat(),
    );
    Swim::new(id, incarnation, &members, settings, seed, Mono(0))
}
