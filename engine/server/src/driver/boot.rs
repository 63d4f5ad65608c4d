//! Node startup: opens the node's store, recovers its state and starts a new incarnation.

use std::sync::Arc;

use kvorum::base::hash::hash64_with;
use kvorum::base::time::Mono;
use kvorum::blocking::PlacementKind;
use kvorum::causal::Hlc;
use kvorum::live::{Pool, PoolOptions, SystemClock};
use kvorum::membership::{Swim, SwimSettings};
use kvorum::node::{Boot, HintWindow, Keyspace, Parts, Recovered, Replica, Shape, read_topology};
use kvorum::storage::{Options, Store};
use kvorum::vfs::OsDisk;
use kvorum::{Error, NodeId, Result};

use super::FileBudget;
use crate::cluster::{ClusterFolder, LivePlan};

/// The memtable size. It is smaller than for a standalone store, because several nodes share the machine and a restart
/// replays up to this much of the WAL.
const MEMTABLE_BYTES: usize = 32 << 20;
const CACHE_BYTES: usize = 64 << 20;

/// The prefix of the error for a damaged or unreadable store. When the supervisor sees it, it starts the cluster
/// without that node.
pub(crate) const CANNOT_OPEN_STORE: &str = "cannot open the store";

/// Opens a node's store, recovers its state and increments its incarnation number.
pub(super) fn open(
    folder: &ClusterFolder,
    plan: &LivePlan,
    id: NodeId,
    files: FileBudget,
) -> Result<(Boot, Replica, Pool)> {
    let options = Options {
        clock: Arc::new(SystemClock),
        memtable_bytes: MEMTABLE_BYTES,
        cache_bytes: CACHE_BYTES,
        tables_open_max: files.tables,
        ..Options::default()
    };
    let explain = |error, store| explain_failure(error, store, folder, plan, id);
    let opened =
        OsDisk::open(folder.store(id)).and_then(|disk| Store::open(Arc::new(disk), options));
    let store = Arc::new(opened.map_err(|error| explain(error, None))?);
    let explain = |error| explain(error, Some(&store));
    let pool = Pool::start(&store, PoolOptions::default())?;
    let (config, settings) = (&plan.config, plan.config.settings());
    let placement = config.place(PlacementKind::Ring, config.members())?;
    let mut shape = Shape::founding(Arc::clone(&placement));
    if let Some(topology) = read_topology(&store).map_err(explain)? {
        shape = shape.of(topology)?;
    }
    let keys = Keyspace::new(placement, Arc::clone(&settings.tables), None);
    let (mut replica, mut recovered) =
        Replica::open(Arc::clone(&store), id, keys.shaped(shape.clone())).map_err(explain)?;
    let incarnation = next_life(folder, id, &mut replica, &mut recovered)?;
    let parts = Parts {
        clock: Box::new(Hlc::starting_after(recovered.stamp)),
        detector: Box::new(detector(plan, id, incarnation)),
        reads: None,
        hints: Box::new(HintWindow(settings.hint_window)),
        whole: None,
    };
    Ok((
        Boot {
            id,
            incarnation,
            settings,
            parts,
            recovered,
            shape,
        },
        replica,
        pool,
    ))
}

/// Names the store and its damaged files in an error, and says how to recover.
fn explain_failure(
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
            let advice = match plan.config.replication {
                1 => format!(
                    "No other node has this data. Run `kvorum store repair {path}` to keep what is still readable"
                ),
                _ => format!(
                    "If the other nodes are healthy, remove {path}, and they will rebuild it"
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

fn next_life(
    folder: &ClusterFolder,
    id: NodeId,
    replica: &mut Replica,
    recovered: &mut Recovered,
) -> Result<u32> {
    let lived = folder.lives(id)?;
    if recovered.life.is_some_and(|life| life < lived) {
        return Err(Error::io(format!(
            "{} is an old copy that lacks what {id} has acknowledged since; remove it, and the other nodes will rebuild it",
            folder.store(id).display()
        )));
    }
    if lived == 0 && recovered.content.is_none() {
        recovered.content = Some(replica.format()?);
    }
    // Write the new incarnation to the store before the `lives` file. In the other order, a crash between the writes
    // would make the store look like an old backup.
    let life = lived.max(recovered.life.unwrap_or(0)).checked_add(1);
    let life = life.ok_or_else(|| {
        Error::corruption(format!("{id} has reached the maximum number of restarts"))
    })?;
    replica.begin_life(life)?;
    folder.set_lives(id, life)?;
    Ok(life)
}

fn detector(plan: &LivePlan, id: NodeId, life: u32) -> Swim {
    let period = plan.config.gossip;
    let settings = SwimSettings {
        period,
        probe_timeout: period / 2,
        pause_min: period / 4,
        ..SwimSettings::default()
    };
    let members: Vec<NodeId> = plan.nodes().collect();
    let seed = hash64_with(plan.id, &[id.0.to_le_bytes(), life.to_le_bytes()].concat());
    Swim::new(id, life, &members, settings, seed, Mono(0))
}
