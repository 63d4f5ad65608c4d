//! Randomized fault testing. Each seed generates one scenario, and the checkers verify the result.
//!
//! A scenario is an ordinary script, so a failure can be read, replayed and minimized by removing lines while it still
//! fails. Each seed enables its own random subset of faults and settings (swarm testing; Groce et al. 2012), because
//! enabling every fault at once hides bugs that a few faults would expose. After the last line, all faults are healed.
//! The replicas must then converge, every request at ALL must succeed, and no guarantee may have been violated during
//! the run.
//!
//! The leader-based modes have their own generator, so a seed gives a different scenario in each mode.

mod closing;
mod contended;
mod draw;
mod episodes;
mod fault_profile;
mod leaders;
mod leases;
mod moves;
mod registers;
mod requests;
pub mod services;
mod settings;
pub mod stores;
mod surroundings;
mod targeted;
mod types;

use crate::base::limits::{NODES_MAX, TORTURE_STEPS_MAX};
use crate::base::mutant::Mutant;
use crate::base::shrink::shrink_list;
use crate::base::time::Mono;
use crate::blocking::internal::is_failure_tolerated;
use crate::blocking::{Cluster, mutant_modes};
use crate::check::{CheckVerdict, History, Outcome};
use crate::node::ReplicationMode;
use crate::script::{RunOptions, Session, StepResult, TypedStep};
use crate::sim::FaultCounts;
use crate::sim::trace::TraceKeep;
use crate::{Code, Error, Result};

pub use fault_profile::FaultProfile;

/// The maximum number of runs spent on minimizing one failure.
const SHRINK_RUNS_MAX: usize = 2_000;

/// The parameters shared by all scenarios of a torture run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The number of nodes in the cluster.
    pub nodes: u32,
    /// The number of request and fault steps in each scenario.
    pub steps: usize,
    /// A bug to inject. The generated scenarios are biased toward exposing it.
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

impl Plan {
    /// Returns the replication modes that the plan can run in: all of them, or those in which its injected bug has an
    /// effect. [`run_seed`], [`script`] and [`history`] use the first one.
    #[must_use]
    pub fn modes(&self) -> &'static [ReplicationMode] {
        use ReplicationMode::{Leaderless, Primary, Raft};
        self.mutant
            .map_or(&[Leaderless, Raft, Primary], mutant_modes)
    }
}

/// The statistics and the result of running one scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcomes {
    /// The number of client requests sent.
    pub operations: u64,
    /// The number of client requests that succeeded.
    pub acknowledged: u64,
    /// The number of compare-and-set requests sent.
    pub cas: u64,
    /// The number of compare-and-set requests that overlapped another one on the same key through a different node.
    pub contended: u64,
    /// The number of topology changes that completed.
    pub moves: u64,
    /// How many times each kind of fault took effect.
    pub faults: FaultCounts,
    /// The number of messages sent between nodes.
    pub messages: u64,
    /// The virtual time at the end of the run.
    pub virtual_time: Mono,
    /// The hash of the run's trace.
    pub trace_hash: String,
    /// The violation that a checker found, if any, with a minimized script that reproduces it.
    pub failure: Option<Failure>,
}

/// A scenario that violated a guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The seed that generated the scenario.
    pub seed: u64,
    /// The checker's description of the violation.
    pub message: String,
    /// The minimized script that reproduces the violation.
    pub script: String,
}

/// Generates and runs the scenario for `seed`, and minimizes it if it fails. The cluster is leaderless, unless the plan
/// injects a Raft bug.
///
/// # Errors
/// Returns [`Error::InvalidArgument`] if the plan's node or step count is out of range.
pub fn run_seed(seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_seed_in(plan.modes()[0], seed, plan)
}

/// Like [`run_seed`], for a cluster with the given replication mode.
///
/// # Errors
/// Same as [`run_seed`]. Also returns [`Error::InvalidArgument`] if `mode` isn't one of [`Plan::modes`].
pub fn run_seed_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<Outcomes> {
    run_and_minimize(mode, seed, generate_scenario(mode, seed, plan)?)
}

fn run_and_minimize(mode: ReplicationMode, seed: u64, lines: Vec<String>) -> Result<Outcomes> {
    let (mut outcomes, broken) = run_and_check(mode, &lines)?;
    if let Some(mut message) = broken {
        // One Raft bug fails several checks. Keeping to the first one preserves the part that clients can see.
        let is_same = |other: String| {
            !mode.has_leaders() || failed_check_name(&other) == failed_check_name(&message)
        };
        let shrink = |is_usable: fn(&Ran) -> bool| {
            let still = |fewer: &[String]| {
                let mut ran = run_with_epilogue(mode, fewer)?;
                Ok::<bool, Error>(ran.broken.take().is_some_and(is_same) && is_usable(&ran))
            };
            // Always keep the first line, which creates the cluster.
            run_with_epilogue(
                mode,
                &shrink_list(lines.clone(), 1, SHRINK_RUNS_MAX, still)?,
            )
        };
        let mut shortest = shrink(|_| true)?;
        // This condition is rarely needed and costs a second run of each candidate.
        if !has_coverage_without_the_bug(&shortest) {
            shortest = shrink(has_coverage_without_the_bug)?;
        }
        let script = format_as_script(&shortest);
        if let Some(shorter) = shortest.broken.filter(|_| mode.has_leaders()) {
            message = shorter;
        }
        outcomes.failure = Some(Failure {
            seed,
            message,
            script,
        });
    }
    Ok(outcomes)
}

/// Returns whether each check of a script still has something to check once its injected bug is removed. Otherwise the
/// script couldn't pass on a correct cluster, which may reject the only write that is left.
fn has_coverage_without_the_bug(ran: &Ran) -> bool {
    ran.cluster.config().mutant.is_none_or(|mutant| {
        let script = format_as_script(ran).replace(&format!(" mutant={}", mutant.name()), "");
        let healthy = crate::script::run_typed("torture.kv", &script, &hash_only_options());
        healthy.is_ok_and(|(report, results)| {
            let mut steps = report.steps.iter().zip(&results);
            !steps.any(|(step, result)| is_inconclusive(&report.cluster, &step.source, result))
        })
    })
}

/// Returns whether a line is a check that says nothing about bugs. It either has nothing to check, or fails for
/// something that the store doesn't promise to prevent, such as the loss of a write with its only disk.
fn is_inconclusive(cluster: &Cluster, line: &str, result: &StepResult) -> bool {
    let check = line.strip_prefix("expect ").and_then(|it| it.parse().ok());
    result.has_nothing_to_check()
        || result.verdict() == Some(CheckVerdict::Fails)
            && check.is_some_and(|it| is_failure_tolerated(cluster, it))
}

/// Returns the start of a violation's message, which names the `expect` check or the verb of the line that failed.
fn failed_check_name(message: &str) -> Option<&str> {
    let line = message.strip_prefix("expect ").unwrap_or(message);
    line.split([' ', ':']).next()
}

/// Runs the scenario for `seed` and returns its history of client requests and responses.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn history(seed: u64, plan: &Plan) -> Result<History> {
    history_in(plan.modes()[0], seed, plan)
}

/// Like [`history`], for a cluster with the given replication mode.
///
/// # Errors
/// Returns the same errors as [`run_seed_in`].
pub fn history_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<History> {
    let ran = run_with_epilogue(mode, &generate_scenario(mode, seed, plan)?)?;
    Ok(ran.cluster.history().clone())
}

/// Returns the scenario for `seed` as a script for [`run`](crate::script::run()). The script passes if the seed finds no
/// violation.
///
/// # Errors
/// Returns the same errors as [`run_seed`].
pub fn script(seed: u64, plan: &Plan) -> Result<String> {
    script_in(plan.modes()[0], seed, plan)
}

/// Like [`script`], for a cluster with the given replication mode.
///
/// # Errors
/// Returns the same errors as [`run_seed_in`].
pub fn script_in(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<String> {
    Ok(format_as_script(&run_with_epilogue(
        mode,
        &generate_scenario(mode, seed, plan)?,
    )?))
}

/// Generates the lines for `seed`, without the closing checks.
fn generate_scenario(mode: ReplicationMode, seed: u64, plan: &Plan) -> Result<Vec<String>> {
    check_plan(mode, plan)?;
    Ok(match mode.has_leaders() {
        true => leaders::generate_scenario(
            mode,
            seed,
            plan,
            plan.mutant.is_some_and(Mutant::is_in_services),
        ),
        false => draw::generate_scenario(seed, plan, false),
    })
}

fn check_plan(mode: ReplicationMode, plan: &Plan) -> Result<()> {
    if let Some(mutant) = plan.mutant.filter(|_| !plan.modes().contains(&mode)) {
        return Err(Error::invalid(format!(
            "the mutant {} has no effect in {mode} mode; use {} mode",
            mutant.name(),
            plan.modes()[0]
        )));
    }
    if !(3..=NODES_MAX).contains(&plan.nodes) {
        return Err(Error::invalid(format!(
            "nodes={}: torture needs from 3 to {NODES_MAX} nodes",
            plan.nodes
        )));
    }
    if !(1..=TORTURE_STEPS_MAX).contains(&plan.steps) {
        return Err(Error::invalid(format!(
            "steps={} must be between 1 and {TORTURE_STEPS_MAX}",
            plan.steps
        )));
    }
    Ok(())
}

/// Runs a scenario with its closing checks.
fn run_with_epilogue(mode: ReplicationMode, lines: &[String]) -> Result<Ran> {
    match mode.has_leaders() {
        true => leaders::run_leader_scenario(lines),
        false => run_lines(&closing::with_epilogue(lines), &hash_only_options()),
    }
}

/// Returns the lines that ran as a standalone script.
fn format_as_script(ran: &Ran) -> String {
    ran.script.iter().map(|line| format!("{line}\n")).collect()
}

fn hash_only_options() -> RunOptions {
    RunOptions {
        keep: TraceKeep::Nothing,
        ..RunOptions::default()
    }
}

/// The result of running a scenario to its end or to the first line that reveals a violation.
#[derive(Debug)]
pub struct Ran {
    /// The line that revealed a violation, with the checker's message, or `None` if all guarantees held.
    pub broken: Option<String>,
    /// The lines that ran. Lines that didn't apply, such as restarting a live node, are omitted. If a fault made a line
    /// fail, the error is appended as its expected result.
    pub script: Vec<String>,
    /// The virtual time at which the last action completed. All later lines are `expect` checks.
    pub acted_until: Mono,
    /// The cluster in its state at the end of the run.
    pub cluster: Cluster,
}

/// Runs the lines of a scenario. Invalid lines are skipped, because minimization removes lines that others refer to. If
/// the cluster is stopped during the run, that is reported as a violation.
///
/// A check that has nothing to check, such as `expect sessions` in a scenario without sessions, is left out of the script.
/// So is one that fails only for something that the store doesn't promise to prevent.
/// Any other unknown result ends the run, as a violation does.
///
/// # Errors
/// Returns the same errors as [`Cluster::simulated`].
pub fn run_lines(lines: &[String], options: &RunOptions) -> Result<Ran> {
    let mut session = Session::new(options);
    let (mut script, mut broken, mut acted_until) = (Vec::new(), None, Mono(0));
    for (number, line) in (1..).zip(lines) {
        let Ok(Some(TypedStep { step, result, .. })) =
            session.execute_typed("torture.kv", number, line)
        else {
            continue;
        };
        if session
            .cluster()
            .is_some_and(|it| is_inconclusive(it, line, &result))
        {
            continue;
        }
        let looks = step.source.starts_with("expect");
        if !looks {
            acted_until = session.cluster().map_or(acted_until, Cluster::now);
        }
        if !step.ok && (looks || result.error_code() == Some(Code::Closed)) {
            script.push(line.clone());
            let words = step.detail.as_ref().unwrap_or(&step.printed);
            broken = Some(format!("{}: {words}", step.source));
            break;
        }
        if step.ok {
            script.push(line.clone());
        } else if result.error_code() != Some(Code::InvalidArgument) {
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

/// Runs a scenario with its closing checks, and returns its statistics and any violation.
fn run_and_check(mode: ReplicationMode, lines: &[String]) -> Result<(Outcomes, Option<String>)> {
    let Ran {
        broken, cluster, ..
    } = run_with_epilogue(mode, lines)?;
    let operations = cluster.history().operations();
    let done = operations
        .iter()
        .filter(|operation| matches!(operation.outcome, Outcome::Done(_)));
    let (cas, contended) = contended::count_total_and_contended_cas(cluster.history());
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
    Ok((outcomes, broken))
}
