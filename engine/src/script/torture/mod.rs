//! Random scenarios with faults, judged by the checkers: one seed, one scenario.
//!
//! A scenario is a script like any other, so a failure can be read, replayed, and shrunk by leaving out
//! lines as long as it still fails. Each seed draws its own mix of faults and settings (swarm testing: Groce et
//! al. 2012), since a run with every fault at once hides what a run with few would show. When its last line has
//! run everything heals, and the cluster must come to rest: replicas agree, every request at ALL is answered,
//! and no promise was broken on the way.

mod ambush;
mod closing;
mod contended;
mod draw;
mod episodes;
mod moves;
mod ordeal;
mod registers;
mod requests;
mod settings;
mod types;

use super::{RunOptions, Session};
use crate::base::limits::{NODES_MAX, TORTURE_STEPS_MAX};
use crate::base::mutant::Mutant;
use crate::base::shrink::leave_out;
use crate::base::time::Mono;
use crate::blocking::Cluster;
use crate::check::{History, Outcome};
use crate::sim::FaultCounts;
use crate::sim::trace::TraceKeep;
use crate::{Code, Error, Result};

pub use ordeal::Ordeal;

/// The most runs that shrinking one failure may take.
const SHRINK_RUNS_MAX: usize = 2_000;

/// What every scenario of a torture has in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Nodes of the cluster.
    pub nodes: u32,
    /// Lines of requests and faults.
    pub steps: usize,
    /// A planted bug to hunt: scenarios are drawn where it can show.
    pub mutant: Option<Mutant>,
}

impl Default for Plan {
    fn default() -> Self {
        Self {
            nodes: 5,
            steps: 60,
            mutant: None,
        }
    }
}

/// What one scenario did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcomes {
    /// Requests asked.
    pub operations: u64,
    /// Requests that succeeded.
    pub acknowledged: u64,
    /// Changes of registers asked for.
    pub cas: u64,
    /// Those of them that overlapped another change of the same register through another node.
    pub contended: u64,
    /// Moves of ranges that ended with their members owning them.
    pub moves: u64,
    /// How often each kind of fault struck.
    pub faults: FaultCounts,
    /// Messages sent.
    pub messages: u64,
    /// Virtual time that passed.
    pub virtual_time: Mono,
    /// The hash of what happened.
    pub trace_hash: String,
    /// What a checker found, with the smallest script that still shows it.
    pub failure: Option<Failure>,
}

/// A scenario that broke a promise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// Its seed.
    pub seed: u64,
    /// The checker's words.
    pub message: String,
    /// The shrunk scenario.
    pub script: String,
}

/// Runs the scenario of one seed.
///
/// # Errors
/// [`Error::InvalidArgument`] for a plan past its limits.
pub fn run_seed(seed: u64, plan: &Plan) -> Result<Outcomes> {
    check(plan)?;
    let lines = draw::scenario(seed, plan);
    let JudgedScenario {
        mut outcomes,
        broken,
        ..
    } = judge(&lines)?;
    if let Some(message) = broken {
        let still = |fewer: &[String]| Ok::<bool, Error>(judge(fewer)?.broken.is_some());
        // The first line makes the cluster.
        let script = as_script(&leave_out(lines, 1, SHRINK_RUNS_MAX, still)?)?;
        outcomes.failure = Some(Failure {
            seed,
            message,
            script,
        });
    }
    Ok(outcomes)
}

/// What the clients of one seed's scenario asked and were told.
///
/// # Errors
/// As [`run_seed`].
pub fn history(seed: u64, plan: &Plan) -> Result<History> {
    check(plan)?;
    Ok(judge(&draw::scenario(seed, plan))?.history)
}

/// The script of a seed, as text that [`run`](super::run()) takes: it passes where the seed holds.
///
/// # Errors
/// As [`run_seed`].
pub fn script(seed: u64, plan: &Plan) -> Result<String> {
    check(plan)?;
    as_script(&draw::scenario(seed, plan))
}

fn check(plan: &Plan) -> Result<()> {
    if !(3..=NODES_MAX).contains(&plan.nodes) {
        return Err(Error::invalid(format!(
            "nodes={}: torture needs from 3 to {NODES_MAX} nodes",
            plan.nodes
        )));
    }
    if !(1..=TORTURE_STEPS_MAX).contains(&plan.steps) {
        return Err(Error::invalid(format!(
            "steps={}: it must be from 1 to {TORTURE_STEPS_MAX}",
            plan.steps
        )));
    }
    Ok(())
}

/// A scenario with what follows it, as a script of its own.
fn as_script(lines: &[String]) -> Result<String> {
    let script = run_lines(&closing::closed(lines), &hash_alone())?.script;
    Ok(script.iter().map(|line| format!("{line}\n")).collect())
}

fn hash_alone() -> RunOptions {
    RunOptions {
        keep: TraceKeep::Nothing,
        ..RunOptions::default()
    }
}

/// A run of a scenario up to the first line that shows a broken promise.
#[derive(Debug)]
pub struct Ran {
    /// The line that shows it, and the checker's words; none where all promises were kept.
    pub broken: Option<String>,
    /// The lines that ran. One that does not apply, like the restart of a node that is up, changes nothing and is left
    /// out; an error that a fault brings stands as what the line must return.
    pub script: Vec<String>,
    /// When the last line was done that asks for something to happen: all after it only look.
    pub acted_until: Mono,
    /// The cluster as it stood then.
    pub cluster: Cluster,
}

/// Runs the lines of a scenario. One that cannot be understood is passed over: shrinking leaves out lines that others
/// name. A cluster that is stopped has kept no promise.
///
/// # Errors
/// As [`Cluster::simulated`].
pub fn run_lines(lines: &[String], options: &RunOptions) -> Result<Ran> {
    let error = |code: Code| format!("error {}", code.name());
    let (passed_over, stopped) = (error(Code::InvalidArgument), error(Code::Closed));
    let mut session = Session::new(options);
    let (mut script, mut broken, mut acted_until) = (Vec::new(), None, Mono(0));
    for (number, line) in (1..).zip(lines) {
        let Ok(Some(step)) = session.execute("torture.kv", number, line) else {
            continue;
        };
        let looks = step.source.starts_with("expect");
        if !looks {
            acted_until = session.cluster().map_or(acted_until, Cluster::now);
        }
        if !step.ok && (looks || step.printed == stopped) {
            script.push(line.clone());
            let words = step.detail.as_ref().unwrap_or(&step.printed);
            broken = Some(format!("{}: {words}", step.source));
            break;
        }
        if step.ok {
            script.push(line.clone());
        } else if step.printed != passed_over {
            script.push(format!("{line} -> {}", step.printed));
        }
    }
    Ok(Ran {
        broken,
        script,
        acted_until,
        cluster: session.into_cluster()?,
    })
}

/// What came of a scenario.
struct JudgedScenario {
    outcomes: Outcomes,
    broken: Option<String>,
    history: History,
}

/// Runs a scenario with what follows it, and says what it did, and what broke.
fn judge(lines: &[String]) -> Result<JudgedScenario> {
    let Ran {
        broken, cluster, ..
    } = run_lines(&closing::closed(lines), &hash_alone())?;
    let operations = cluster.history().operations();
    let done = operations
        .iter()
        .filter(|operation| matches!(operation.outcome, Outcome::Done(_)));
    let (cas, contended) = contended::count(cluster.history());
    let outcomes = Outcomes {
        operations: operations.len() as u64,
        acknowledged: done.count() as u64,
        cas,
        contended,
        moves: cluster.moves().0,
        faults: *cluster.fault_counts(),
        messages: cluster.world().messages(),
        virtual_time: cluster.now(),
        trace_hash: cluster.trace_hash(),
        failure: None,
    };
    let history = cluster.history().clone();
    Ok(JudgedScenario {
        outcomes,
        broken,
        history,
    })
}
