//! Shares runs between claims. A run depends only on the design and the plan, and a claim then judges its history. So
//! claims that send the same requests under the same faults, such as a store's requirements, simulate each run once.

use core::hash::{Hash, Hasher};
use std::hash::DefaultHasher;
use std::rc::Rc;
use std::sync::Arc;

use kvorum_design::RecentResults;
use kvorum_design::SystemGuarantee::{Available, ExactlyOnce, Expires, Limited, StaysDeleted};

use crate::plans::RunPlan;
use crate::run::{SystemHistory, run_plan};
use crate::subject::SearchSubject;

/// The number of runs to remember. Each takes about 10 kB.
const SHARED_RUNS_MAX: usize = 2_048;

/// The hashes of what is simulated, and of the plan.
type RunKey = (u64, u64);

static SHARED_RUNS: RecentResults<RunKey, Arc<SystemHistory>> = RecentResults::new(SHARED_RUNS_MAX);

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Returns a hash of everything in a subject that can change a run.
pub(crate) fn simulation_hash(subject: &SearchSubject) -> u64 {
    // Without `..`, a new field doesn't compile until it is listed here.
    let SearchSubject {
        graph,
        claim,
        rules: _,
        source,
        readers,
        rivals,
        counts,
        arrows,
        servers,
        is_written,
        layers,
        zones,
        simulation_hash: _,
    } = subject;
    // These guarantees change how the users, the limiters or the stores behave. The others only shape the plans.
    let guarantee = Some(claim.guarantee).filter(|it| {
        matches!(
            it,
            Available(_) | ExactlyOnce | Expires(_) | Limited(_) | StaysDeleted
        )
    });
    let requests = (guarantee, source, readers, rivals, counts);
    let boxes = (graph, arrows, servers, is_written, layers, zones);
    hash_of(&format!("{requests:?} {boxes:?}"))
}

/// Returns a plan's history without the events, which only a story needs.
pub(crate) fn run_or_reuse(
    subject: &Rc<SearchSubject>,
    plan: &RunPlan,
) -> Result<Arc<SystemHistory>, String> {
    let key = (subject.simulation_hash, hash_of(plan));
    if let Some(known) = SHARED_RUNS.get(&key) {
        return Ok(known);
    }
    let history = Arc::new(SystemHistory {
        events: Vec::new(),
        ..run_plan(subject, plan, false)?
    });
    Ok(SHARED_RUNS.insert(key, history))
}
