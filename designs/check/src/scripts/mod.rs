//! Runs one store under a fault that is written as a script. The search of the whole design covers the fault table, so
//! these runs are only for what it can't express: a scenario's own faults, the data services, the load on a hot key, and
//! the settings that declare [`ModelRun::Script`]. The interviewer also uses them for predictions and diagrams.
//!
//! ```text
//!   cluster line (setup) + victims and clients (roles) + timing (injection) + requests (client) --> assertion (checks)
//! ```
//!
//! The stories in `requirements` are data instead. Both kinds of run share the cluster (`setup`), the filling of
//! `placeholders`, the forms of `writes` and the reading of an `answer`.
//!
//! Each run writes its script as it goes, and `kvorum run` reproduces the engine's responses from it.

mod answer;
mod checks;
mod client;
mod data_checks;
mod fault;
mod fixture;
mod full_size;
mod hot_key_checks;
mod injection;
mod placeholders;
mod requirements;
mod response_checks;
mod retention;
mod roles;
mod run_spec;
mod service_runs;
mod setup;
mod store;
mod writes;
mod written_script;

use kvorum::blocking::internal::NodeNames;
use kvorum::script::ScriptError;
use kvorum::script::internal::narrate_steps;
use kvorum_design::SystemGuarantee::*;
use kvorum_design::{
    BehaviorKind, BoxIndex, ClaimScope, DataRole, DesignGraph, FlowStep, ModelRun, ServiceClaim,
    StoreOptions, SystemClaim,
};
use kvorum_design_search::FaultClass;

pub use checks::{RunOutput, RunResult, ScriptCheck, run_check};
pub use fault::{
    InterviewFault, built_in_fault, find_built_in, format_duration, format_seconds, parse_duration,
    parse_fault,
};
pub use fixture::{Client, DesignFixture};
pub(crate) use full_size::test_at_full_size;
pub use requirements::{
    OpeningScript, RequirementStep, SCALE_NOTE, StoreFigure, StoreRequirement, StoreStory,
    check_requirement, measure_figure, opening_script, retell_with_story, search_requirement,
    store_figures, store_figures_with_seed, store_requirements,
};
pub use run_spec::{ContactNodeChoice, FaultTiming, RunSpec, victim_count};
pub use setup::RunNeeds;
pub use store::{Data, ScriptedStore};

use crate::account::{ResultAccount, ViolationRecord};
use crate::check::CheckContext;
use crate::difference::{RunDifference, compare_with_script};
use crate::effort::{CheckEffort, is_canceled};
use crate::finding::ExampleRun;
use crate::verdict::{CheckResult, RefutingRun};

/// Tests a claim under the context's faults. Unless the result `is_needed`, runs that tested nothing give `None`.
pub(crate) fn run_fault_scripts(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    is_needed: bool,
    progress: &mut dyn FnMut(),
) -> Option<CheckResult> {
    let mut tally = ScriptTally::default();
    let mut visit = |index: BoxIndex, check: ScriptCheck, refuting, result| {
        progress();
        let compare = |script: &str| compare_with_script(graph, index, script);
        let mut result = tally.add(result, refuting, &compare)?;
        // Nobody reads the result of a replay.
        let is_shown = !matches!(context.effort, CheckEffort::Replay(_));
        let shown = result.example.as_ref().filter(|_| is_shown);
        result.account.violation = Some(ViolationRecord {
            narration: shown.and_then(narrate_failing_request),
            ..violation_of(claim, result.runs)
        });
        if matches!(check.guarantee, Expires(_)) && check.guarantee != claim.guarantee {
            let caveat = format!(
                "A cache can keep what {} returns here until after the deadline.",
                graph.boxes[index].name()
            );
            result.account.caveats.push(caveat);
        }
        Some(result)
    };
    for_each_run(graph, claim, context, &mut visit).or_else(|| tally.finish(is_needed, false))
}

/// Returns the first error in the scripts that test a claim, which is a bug in a fault file or in this crate.
#[must_use]
pub fn find_script_error(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
) -> Option<ScriptError> {
    for_each_run(graph, claim, context, &mut |_, _, _, result| {
        result.into_error()
    })
}

type RunVisitor<'a, T> =
    &'a mut dyn FnMut(BoxIndex, ScriptCheck, RefutingRun, RunResult) -> Option<T>;

/// Makes each run for a claim, until `visit` returns a value.
fn for_each_run<T>(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    visit: RunVisitor<'_, T>,
) -> Option<T> {
    for index in graph.boxes_of_kind(BehaviorKind::Store) {
        let mut store = ScriptedStore::new(graph, index, context.data);
        // A set or a counter can't be overwritten, so plain values get version vectors, as they do in the search.
        if matches!(store.conflict(), "orset" | "map" | "counter" | "gcounter")
            && !graph.operations.iter().any(|it| it.accumulates())
        {
            store.options.conflict = None;
        }
        // An expired value isn't a lost write, but expiration could hide a write that was lost.
        if claim.guarantee == Durable && !context.forbids_expiry {
            store.options.ttl = f64::INFINITY;
        }
        let faults = faults_for_store(graph, index, claim, context);
        // Caches can be filled at the last moment, so the store has that much less time. If its own TTL already exceeds
        // that, the search tells the better story.
        let is_claimed = |&read: &usize| claim.is_about(&graph.operations, read);
        let ttl = |index: BoxIndex| Some(graph.boxes[index].as_cache()?.ttl);
        let total_ttl = |read| graph.reached_boxes(read).into_iter().filter_map(ttl).sum();
        let reads = graph.reads().filter(is_claimed);
        let cached = reads.map(total_ttl).fold(0.0, f64::max);
        let claim = &match claim.guarantee {
            Expires(limit) if store.options.ttl + cached <= limit => {
                claim.with_guarantee(Expires(limit - cached))
            }
            _ => claim.clone(),
        };
        for check in ScriptCheck::for_claim(&store, claim)
            .into_iter()
            .filter(|it| !faults.is_empty() && decides(graph, index, *it))
        {
            for fault in faults.iter().filter(|it| check.covers(&store, it)) {
                for spec in check.plan_runs(&store, fault) {
                    let refuting = RefutingRun::Script {
                        fault: fault.id.clone(),
                        seed: spec.seed,
                    };
                    if is_wanted(context, &refuting)
                        && let result = check.run(&store, fault, spec, &claim.text)
                        && let Some(found) = visit(index, check, refuting, result)
                    {
                        return Some(found);
                    }
                }
            }
        }
    }
    None
}

fn is_wanted(context: &CheckContext<'_>, run: &RefutingRun) -> bool {
    !is_canceled() && !matches!(&context.effort, CheckEffort::Replay(only) if only != run)
}

/// A script that the fault table doesn't know applies only to a claim without a narrower scope.
fn is_in_scope(fault: &InterviewFault, claim: &SystemClaim, context: &CheckContext<'_>) -> bool {
    FaultClass::named(&fault.id).map_or(claim.scope == ClaimScope::Always, |it| {
        it.row().scope <= claim.scope && !context.rules.waived.contains(&it)
    })
}

fn faults_for_store<'a>(
    graph: &DesignGraph,
    index: BoxIndex,
    claim: &SystemClaim,
    context: &CheckContext<'a>,
) -> Vec<&'a InterviewFault> {
    let written = &graph.boxes[index].settings;
    let mut own = StoreOptions::SPECS
        .iter()
        .filter(|it| it.runs == [ModelRun::Script] && !it.name.contains('.'));
    // The search merges siblings in the application, so it doesn't see what the store's own union does to a removal.
    let has_own_setting = own
        .any(|spec| written.get(spec.name).is_some_and(|it| it != spec.default))
        || graph.boxes[index]
            .as_store()
            .is_some_and(|it| it.conflict.as_deref() == Some("merge"));
    let needed: &[&str] = match claim.guarantee {
        Retained(_) | EvenLoad(_) | FewVersions(_) => &["quiet"],
        StaysDeleted | Durable if has_own_setting => &["quiet", "zone", "cut", "two-weeks"],
        _ if has_own_setting => &["quiet", "zone", "cut"],
        _ => &[],
    };
    let added = needed
        .iter()
        .filter(|id| context.faults.iter().all(|it| it.id != **id))
        .map(|it| -> &InterviewFault { built_in_fault(it) });
    let all = context.faults.iter().chain(added);
    all.filter(|it| is_in_scope(it, claim, context)).collect()
}

/// Returns whether a counterexample in this store alone is also one for the whole design.
fn decides(graph: &DesignGraph, store: BoxIndex, check: ScriptCheck) -> bool {
    let (mut stores, operations) = (graph.boxes_of_kind(BehaviorKind::Store), check.operations());
    let data = |operation: usize| &graph.operations[operation].pattern.data;
    let counts = |operation: usize, store: BoxIndex| {
        graph.reaches(operation, store)
            && data(operation) == data(operations[0])
            && (graph.operations[operation].roles[store] == DataRole::Home
                || check.guarantee.is_about_responses()
                || matches!(check.guarantee, Latency(_)))
    };
    stores.retain(|&store| operations.iter().all(|&it| counts(it, store)));
    let is_direct = |store| {
        operations.iter().all(|&it| {
            let flows = &graph.operations[it].flows;
            let mut clients = graph.operations[it].clients.iter();
            clients.any(|it| waits_for(graph, flows, &flows[it.0], store))
        })
    };
    stores.contains(&store)
        && match check.guarantee {
            // These depend on what the store does with a write, however it arrives.
            StaysDeleted | EvenLoad(_) | FewVersions(_) => true,
            Expires(_) | Retained(_) => {
                operations
                    .first()
                    .and_then(|&it| graph.main_store_of(data(it).as_deref()))
                    == Some(store)
            }
            // Another store may keep the write, or reject the second client.
            Durable => stores.len() == 1 && is_direct(store),
            OneWinner => stores.iter().copied().find(|&it| is_direct(it)) == Some(store),
            MinorityRejects => stores.iter().all(|&it| is_direct(it) == (it == store)),
            Limited(_) => {
                graph.boxes_of_kind(BehaviorKind::Limiter).is_empty()
                    && Some(store) == graph.main_store()
            }
            // A script has one region, so it would wrongly put all replicas into the zones of that one.
            Available(_) if graph.regions_of(store).len() > 1 => false,
            _ => is_direct(store),
        }
}

/// Returns whether a request that takes `steps`, and misses every cache, always waits for `store`.
#[must_use]
pub fn waits_for(
    graph: &DesignGraph,
    flows: &[Vec<FlowStep>],
    steps: &[FlowStep],
    store: BoxIndex,
) -> bool {
    let leads_there = |&arrow: &usize| {
        graph.arrows[arrow].to == store
            || waits_for(graph, flows, &flows[graph.arrows[arrow].to], store)
    };
    steps.iter().any(|step| match step {
        FlowStep::Call(arrow) => leads_there(arrow),
        FlowStep::Choose(arrows) => arrows.iter().all(leads_there),
        FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => {
            waits_for(graph, flows, steps, store)
        }
        _ => false,
    })
}

/// Combines each of a service's own faults with each fault of the store. The service passes only if every run tested it.
pub(crate) fn run_service_scripts(
    graph: &DesignGraph,
    index: BoxIndex,
    service: ServiceClaim,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    progress: &mut dyn FnMut(),
) -> Option<CheckResult> {
    let store = &ScriptedStore::new(graph, index, context.data);
    let compare = |script: &str| compare_with_script(graph, index, script);
    let mut tally = ScriptTally::default();
    for (seed, plan) in (RunSpec::PLAIN.seed..).zip(service_runs::plan_runs(store, service)) {
        let refuting = RefutingRun::Script {
            fault: plan.store_fault.id.clone(),
            seed,
        };
        if is_in_scope(plan.store_fault, claim, context)
            && (claim.scope > ClaimScope::Healthy || plan.is_fault_free())
            && is_wanted(context, &refuting)
        {
            progress();
            let run = plan.run(store, service, seed, &claim.text);
            if let Some(mut result) = tally.add(run, refuting, &compare) {
                let claim = claim.with_guarantee(Service(service));
                result.account.violation = Some(violation_of(&claim, result.runs));
                return Some(result);
            }
        }
    }
    let mut result = tally.finish(true, true)?;
    let caveat = "The service ran alone, and read from the leaders without a cache.";
    result.account.caveats.push(caveat.to_owned());
    Some(result)
}

fn violation_of(claim: &SystemClaim, run: u32) -> ViolationRecord {
    ViolationRecord {
        anomaly: claim.guarantee.wording().anomaly.to_owned(),
        run: Some(run),
        ..ViolationRecord::default()
    }
}

/// Returns what the engine's facts say about the request whose assertion fails, such as the replicas that answered it.
fn narrate_failing_request(run: &ExampleRun) -> Option<String> {
    let line = run.step?;
    let key = run.script.lines().nth(line - 1)?.split(' ').nth(1)?;
    let told = narrate_steps(&run.script, key, &[line], &NodeNames::default()).pop()?;
    Some(told.evidence.trim().to_owned()).filter(|it| !it.is_empty())
}

#[derive(Default)]
struct ScriptTally {
    runs: u32,
    broken: u32,
    passed: Option<CheckResult>,
    /// How instructive the example in `passed` is.
    interest: usize,
    /// Why the last run that tested nothing didn't.
    inconclusive: Option<String>,
}

impl ScriptTally {
    /// Counts a run, and returns the final result if it has failed. `compare` says how a script's store differs from the design's.
    fn add(
        &mut self,
        result: RunResult,
        refuting: RefutingRun,
        compare: &dyn Fn(&str) -> Vec<RunDifference>,
    ) -> Option<CheckResult> {
        let convert = |run: ExampleRun, refuting| CheckResult {
            account: ResultAccount {
                differences: compare(&run.script),
                ..ResultAccount::default()
            },
            ..CheckResult::from_run(run, refuting)
        };
        self.runs += 1;
        match result {
            RunResult::Failed(run) => {
                let mut all = convert(run, Some(refuting)).after(self.passed.take());
                all.runs = self.runs;
                return Some(all);
            }
            RunResult::Passed { run, degraded } => {
                // The most instructive passing run has a visible fault that the clients noticed.
                let interest = usize::from(!run.hit.nodes.is_empty()) + usize::from(degraded);
                if let Some(passed) = self.passed.as_mut().filter(|_| interest > self.interest) {
                    (passed.example, self.interest) = (None, interest);
                }
                self.passed = Some(convert(run, None).after(self.passed.take()));
            }
            RunResult::Inconclusive(why) => self.inconclusive = Some(why),
            RunResult::Broken(_) => self.broken += 1,
        }
        None
    }

    fn finish(self, is_needed: bool, needs_every_run: bool) -> Option<CheckResult> {
        let Self { runs, broken, .. } = self;
        let result = match (self.passed, self.inconclusive) {
            _ if broken > 0 => CheckResult::untested(&format!(
                "The simulator couldn't finish {broken} of {runs} runs, so this claim isn't judged. \
                 That is a bug in Kvorum, and says nothing about your design."
            )),
            (Some(_), Some(why)) if needs_every_run => CheckResult::untested(&why),
            (Some(mut passed), _) => {
                passed.account.evidence.push(match passed.runs {
                    1 => "The store passed one run of its own.".to_owned(),
                    count => format!("The store passed {count} runs of its own."),
                });
                passed
            }
            (None, why) => CheckResult::untested(&format!(
                "None of {runs} runs tested this claim. {}",
                why.filter(|_| is_needed)?
            )),
        };
        Some(CheckResult { runs, ..result })
    }
}
