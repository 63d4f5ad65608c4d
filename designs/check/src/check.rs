//! Decides which runs a claim needs, and combines their results.

use core::fmt::Debug;
use std::collections::BTreeSet;

use kvorum_design::SystemGuarantee::*;
use kvorum_design::{
    BehaviorKind, BoxIndex, ClaimScope, DesignDrawing, DesignGraph, GraphBox, HOLDS_SETTING,
    RecentResults, ServiceClaim, StoreClaim, SystemClaim,
};
use kvorum_design_search::{
    FAULT_TABLE, FaultClass, FaultRules, SearchStage, SystemFinding, join_with_and, search_system,
};
use kvorum_estimator::Catalog;

use crate::account::{ResultAccount, WaivedFault};
use crate::assumptions::{assumptions_of_pass, qualify_failure};
use crate::choice::DesignHarm;
use crate::difference::compare_with_cluster;
use crate::effort::{CheckEffort, is_canceled};
use crate::finding::ClaimVerdict::{Fails, Holds};
use crate::products::{CheckedGuarantee, qualify_products};
use crate::scripts::{
    Data, InterviewFault, StoreRequirement, run_fault_scripts, run_service_scripts,
    test_at_full_size,
};
use crate::unrun::boxes_of_claim;
use crate::verdict::{CheckResult, RefutingRun};

/// The number of results to remember for each kind of run.
const RECENT_RESULTS_MAX: usize = 128;
/// The shortest retention of a change stream that outlasts the outages in a run, in seconds.
const RETENTION_SECONDS_MIN: f64 = 3_600.0;

static RECENT_SEARCHES: RecentRuns<SystemFinding> = RecentRuns::new(RECENT_RESULTS_MAX);
static RECENT_SCRIPTS: RecentRuns<Option<CheckResult>> = RecentRuns::new(RECENT_RESULTS_MAX);

/// What a scenario or a challenge adds to a design. Its operations and its workload are already in the graph.
#[derive(Clone, Debug, Default)]
pub struct CheckContext<'a> {
    pub rules: FaultRules,
    /// Further faults, which strike each store that decides the claim.
    pub faults: &'a [InterviewFault],
    /// The names and values that those scripts use, and any lease or limit that the clients keep in the store.
    pub data: Option<&'a Data>,
    /// Whether a value that its TTL removes counts as lost.
    pub forbids_expiry: bool,
    /// The hardware for the design's load run. It is `None` if separate requirements judge the load.
    pub catalog: Option<&'a Catalog>,
    pub effort: CheckEffort,
}

impl CheckContext<'_> {
    /// Returns the faults that a claim would have to survive if they weren't waived.
    fn waivers(&self, claim: &SystemClaim) -> Vec<WaivedFault> {
        let waived = self.rules.waived.iter();
        let waived =
            waived.filter(|it| it.threatens(claim.guarantee) && it.row().scope <= claim.scope);
        Vec::from_iter(waived.map(|it| WaivedFault {
            id: it.row().id.to_owned(),
            description: it.row().description.to_owned(),
        }))
    }
}

/// Judges a claim, and calls `progress` after each run.
pub fn check(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    progress: &mut dyn FnMut(),
) -> CheckResult {
    if let Some(result) = crate::unrun::decline_claim(graph, claim) {
        return result;
    }
    let sized = context
        .catalog
        .and_then(|it| kvorum_load_model::size_primaries(graph, it));
    let graph = sized.as_ref().unwrap_or(graph);
    let mut parts = CheckParts {
        graph,
        context,
        progress,
        result: None,
    };
    match claim.guarantee {
        Service(service) => {
            let stores = stores_with_service(graph, service);
            stores
                .iter()
                .for_each(|&it| parts.test_service(it, claim, service));
        }
        Store(requirement) => parts.test_main_store(requirement),
        _ => parts.test_guarantee(claim),
    }
    let reason = "The operations in this claim don't reach a store. Draw an arrow for them.";
    let result = parts.result.unwrap_or(CheckResult::untested(reason));
    let mut result = result.unless_doubtful(find_doubt(graph, claim, context));
    // A waiver doesn't matter to a claim that has failed anyway.
    if result.status != Fails {
        result.account.waivers = context.waivers(claim);
    }
    if matches!(claim.guarantee, Retained(_)) && result.status == Holds {
        let scope = "This covers only expiry and eviction, and not failures.";
        result.account.scope = Some(scope.to_owned());
    }
    if claim.guarantee == Linearizable
        && result.status == Fails
        && !matches!(context.effort, CheckEffort::Replay(_))
        && check(graph, &claim.with_guarantee(Fresh(0.0)), context, progress).status == Holds
    {
        let caveat = "The weaker claim \"no stale reads\" holds. Many textbooks call that strong consistency, as with R + W > N. \
            Linearizability also requires that once anyone can read a value, nobody reads an older one.";
        result.account.caveats.push(caveat.to_owned());
    }
    result.claim.clone_from(&claim.text);
    result.harm = DesignHarm::of(claim.guarantee);
    let checked = || {
        let faults = FAULT_TABLE.iter().filter(|it| it.scope <= claim.scope);
        let mut faults = Vec::from_iter(faults.map(|it| it.kind));
        faults.retain(|it| it.threatens(claim.guarantee) && !context.rules.waived.contains(it));
        let guarantee = claim.guarantee;
        Some(CheckedGuarantee { guarantee, faults })
    };
    let result = qualify_products(graph, &boxes_of_claim(graph, claim), &checked, result);
    crate::unrun::qualify_claim(graph, claim, result)
}

/// Returns the stores that provide a service, or else the main store, which then has to do without it.
#[must_use]
pub fn stores_with_service(graph: &DesignGraph, service: ServiceClaim) -> Vec<BoxIndex> {
    let is_written = |index: &BoxIndex| graph.writes().any(|it| graph.reaches(it, *index));
    let provides = |index: BoxIndex| {
        graph.boxes[index]
            .as_store()
            .is_some_and(|it| it.services().contains(&service.service_section()))
    };
    let mut stores =
        Vec::from_iter((0..graph.boxes.len()).filter(|it| provides(*it) && is_written(it)));
    // Large values can have their own store, but the other services are about the data in the main one.
    let needs_main = stores.is_empty() || service != ServiceClaim::NeverTorn;
    let main = graph.main_store().filter(|it| !stores.contains(it));
    stores.extend(main.filter(|_| needs_main));
    stores
}

/// Returns the operations that a claim is about, and that some client sends.
pub(crate) fn sent_operations(graph: &DesignGraph, claim: &SystemClaim) -> Vec<usize> {
    Vec::from_iter((0..graph.operations.len()).filter(|&it| {
        claim.is_about(&graph.operations, it) && !graph.operations[it].clients.is_empty()
    }))
}

fn forbids_eviction(claim: &SystemClaim) -> bool {
    let guarantee = claim.guarantee;
    matches!(guarantee, Durable | AtLeastOnce | ExactlyOnce | Retained(_))
}

/// Returns why runs without a violation would prove nothing.
fn find_doubt(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
) -> Option<String> {
    use BehaviorKind::{Cache, Queue, Store};
    if is_canceled() {
        return Some("The search was canceled.".to_owned());
    }
    let mut named = claim.operations.iter().map(|&it| &graph.operations[it]);
    if let Some(name) = named.find(|it| it.clients.is_empty()).map(|it| &it.name) {
        return Some(format!("No client sends {name}. Draw an arrow for it."));
    }
    let mut events = Vec::from_iter(0..graph.operations.len());
    events.retain(|&it| {
        !claim.guarantee.is_about_responses() && claim.is_about_event(&graph.operations, it)
    });
    if let Some(&read) = events.iter().find(|&&it| graph.may_skip_event(it)) {
        return Some(format!(
            "A {} that a cache answers records no event. Emit the event in front of that cache.",
            graph.operations[read].name
        ));
    }
    let unsent =
        Vec::from_iter(events.extract_if(.., |it| graph.with_event_as_write(*it).is_none()));
    if let (Some(event), Some(&operation)) = (&claim.event, unsent.first()) {
        return Some(format!(
            "No box gets the {event} that {} emits. Draw an arrow to one with holds = \"{event}\".",
            graph.operations[operation].name
        ));
    }
    for operation in sent_operations(graph, claim).into_iter().chain(events) {
        let indexes = graph.reached_boxes(operation);
        let reached = || indexes.iter().map(|&it| &graph.boxes[it]);
        let unmodeled =
            reached().find_map(|it| Some((it.name(), unmodeled_setting(graph, it, claim)?)));
        if let Some((name, "wal")) = unmodeled {
            return Some(format!(
                "{name} has no write-ahead log, so a crash could undo a delete. These runs write too little to show that."
            ));
        }
        if let Some((name, setting)) = unmodeled {
            return Some(format!(
                "The setting {setting} of {name} could break this claim, but the search doesn't model it. \
                 Remove it to test the rest of the design."
            ));
        }
        let evicts = |&&it: &&BoxIndex| {
            graph.boxes[it].as_store().is_some_and(|it| it.evicts) && Some(it) != graph.main_store()
        };
        // Only the main store gets a run that fills its memory.
        if forbids_eviction(claim)
            && (claim.event.is_some() || graph.main_store().is_none_or(|it| !indexes.contains(&it)))
            && !(graph.operations[operation].is_read() && claim.event.is_none())
            && let Some(&store) = indexes.iter().find(evicts)
        {
            return Some(format!(
                "{} evicts keys, but these runs write too little to fill it. Turn its eviction off.",
                graph.boxes[store].name()
            ));
        }
        // The search knows which boxes matter to its own claims.
        let opaque = reached().find(|it| it.preset.is_opaque).map(GraphBox::name);
        if let Some(name) = opaque.filter(|_| searched_claim(graph, claim, context).is_none()) {
            return Some(format!(
                "This claim depends on the box \"{name}\", whose behavior Kvorum doesn't know."
            ));
        }
        let has_data = reached().any(|it| matches!(it.kind(), Store | Cache | Queue));
        if !has_data && matches!(claim.guarantee, Available(_) | Latency(_)) {
            return Some(format!(
                "No {} request reaches a store, a cache or a queue. Draw an arrow to one.",
                graph.operations[operation].name
            ));
        }
    }
    None
}

/// Returns a setting of a box that could break a claim, although the runs for that claim ignore it.
fn unmodeled_setting(
    graph: &DesignGraph,
    each: &GraphBox,
    claim: &SystemClaim,
) -> Option<&'static str> {
    let guarantee = claim.guarantee;
    let is_about_data = FaultClass::Delay.threatens(claim.guarantee);
    let has_consumer = (0..graph.arrows.len()).any(|it| graph.source(it).id == each.id);
    if let Some(cache) = each.as_cache() {
        if is_about_data && cache.capacity < graph.workload.keys && graph.main_store().is_none() {
            return Some("capacity");
        }
        let needs_order = matches!(guarantee, Linearizable | MonotonicReads);
        return (cache.hot_copies > 1 && needs_order).then_some("hotcopies");
    }
    let store = each.as_store()?;
    if store.refresh > 0.0 && guarantee == Service(ServiceClaim::IndexIsFresh) {
        return Some("refresh");
    }
    // A crash could lose a delete whose value is already in an SSTable, but these runs write too little for a flush.
    if guarantee == StaysDeleted
        && claim.scope > ClaimScope::Healthy
        && store.has_sstables
        && !store.has_wal
    {
        return Some("wal");
    }
    let needs_stream = has_consumer && is_about_data && claim.scope > ClaimScope::Healthy;
    (needs_stream && store.retention < RETENTION_SECONDS_MIN).then_some("stream.retention")
}

/// Returns what the search of the whole design has to show for a claim, if it has a part in it.
fn searched_claim(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
) -> Option<SystemClaim> {
    let has = |kind| !graph.boxes_of_kind(kind).is_empty();
    match claim.guarantee {
        Retained(_) | Latency(_) | EvenLoad(_) | FewVersions(_) | Service(_) | Store(_) => None,
        // The clients compare the stored count with the limit, so a count that lags admits a burst of any size.
        Limited(_)
            if !has(BehaviorKind::Limiter) && context.data.is_some_and(|it| it.limit.is_some()) =>
        {
            let may_lag = has(BehaviorKind::Cache)
                || has(BehaviorKind::Queue)
                || graph.arrows.iter().any(|it| it.options.is_async);
            may_lag.then(|| SystemClaim {
                scope: ClaimScope::Healthy,
                ..claim.with_guarantee(Fresh(0.0))
            })
        }
        _ => Some(claim.clone()),
    }
}

struct CheckParts<'a, 'p> {
    graph: &'a DesignGraph,
    context: &'a CheckContext<'a>,
    progress: &'p mut dyn FnMut(),
    result: Option<CheckResult>,
}

impl CheckParts<'_, '_> {
    /// Runs a further part of the check, unless the claim has failed.
    fn add(&mut self, part: impl FnOnce(&mut dyn FnMut()) -> Option<CheckResult>) {
        if self.result.as_ref().is_none_or(|it| it.status != Fails)
            && let Some(next) = part(self.progress)
        {
            self.result = Some(next.after(self.result.take()));
        }
    }

    fn test_guarantee(&mut self, claim: &SystemClaim) {
        let (graph, context) = (self.graph, self.context);
        let searched = searched_claim(graph, claim, context);
        // A script may have nothing to check where the search does, for example if its fault rejects every write.
        let mut scripted = context.clone();
        (scripted.catalog, scripted.effort) = (None, CheckEffort::WithoutRandomRuns);
        let input = (&graph.drawing, claim, scripted);
        // A store that purges by age has scripts for its deletes. For other claims, only the search's counterexample has steps.
        let mut stores = graph.boxes.iter().filter_map(GraphBox::as_store);
        let searches_first = context.faults.is_empty()
            && claim.guarantee != StaysDeleted
            && stores.any(|it| it.purges_by_age);
        if searches_first {
            self.add(|progress| search(graph, searched.as_ref()?, context, progress));
        }
        self.add(|progress| {
            reuse_or_run(&RECENT_SCRIPTS, &input, &context.effort, progress, |it| {
                run_fault_scripts(graph, claim, context, searched.is_none(), it)
            })
        });
        if !searches_first {
            self.add(|progress| search(graph, searched.as_ref()?, context, progress));
        }
        if matches!(claim.guarantee, Available(_))
            && context.effort != CheckEffort::WithoutRandomRuns
        {
            let input = (
                "full size",
                &graph.drawing,
                claim,
                &context.rules,
                context.data,
            );
            self.add(|progress| {
                reuse_or_run(&RECENT_SCRIPTS, &input, &context.effort, progress, |it| {
                    test_at_full_size(graph, claim, context, it)
                })
            });
        }
        // The other runs store too little to fill a node's memory.
        let main = graph.main_store().and_then(|it| graph.boxes[it].as_store());
        if forbids_eviction(claim) && main.is_some_and(|it| it.evicts) {
            self.test_main_store(StoreClaim("memory"));
        }
        let mut writes = sent_operations(graph, claim);
        writes.retain(|&it| !graph.operations[it].is_read());
        let has_faults = searched.is_some() && claim.scope > ClaimScope::Healthy;
        for (index, each) in graph.boxes.iter().enumerate().filter(|_| has_faults) {
            let is_written = || writes.iter().any(|&it| graph.reaches(it, index));
            let Some(store) = each.as_store().filter(|_| is_written()) else {
                continue;
            };
            let (service, reason) = match claim.guarantee {
                Available(_) if store.has_transactions && !store.recovery => (
                    ServiceClaim::Atomic,
                    "A key can't be written while an unfinished transaction holds its lock.",
                ),
                guarantee if store.has_migration && FaultClass::Loss.threatens(guarantee) => (
                    ServiceClaim::Migrated,
                    "After the cutover, this claim depends on the new cluster.",
                ),
                _ => continue,
            };
            self.add(|progress| {
                let result = run_service_scripts(graph, index, service, claim, context, progress)?;
                Some(result.with_reason(reason))
            });
        }
        if context.effort.includes_load() {
            self.add(|_| crate::load::test_under_load(graph, context.catalog?, claim));
        }
    }

    fn test_service(&mut self, index: BoxIndex, claim: &SystemClaim, service: ServiceClaim) {
        let (graph, context) = (self.graph, self.context);
        self.add(|progress| run_service_scripts(graph, index, service, claim, context, progress));
        // A service talks to its store directly, and relies on it to keep its writes.
        let durable = SystemClaim {
            operations: Vec::new(),
            ..claim.with_guarantee(Durable)
        };
        self.add(|progress| {
            let result = match draw_store_alone(graph, index, &[], &[]).read() {
                Ok(alone) => search(&alone, &durable, context, progress),
                Err(error) => Some(CheckResult::untested(&error.message)),
            };
            result
                .filter(|it| it.status != Holds)
                .map(|it| it.with_reason("This service relies on the store to keep its writes."))
        });
    }

    fn test_main_store(&mut self, claim: StoreClaim) {
        let (graph, context) = (self.graph, self.context);
        self.add(|progress| {
            let input = (&graph.drawing, claim, &context.rules, &context.effort);
            reuse_or_run(&RECENT_SCRIPTS, &input, &context.effort, progress, |it| {
                Some(
                    StoreRequirement::for_claim(claim)
                        .judge(graph, graph.main_store()?, context, it)
                        .0,
                )
            })
        });
    }
}

/// Returns a design in which one client calls one of the graph's stores directly, on an arrow with these settings.
#[must_use]
pub fn draw_store_alone(
    graph: &DesignGraph,
    index: BoxIndex,
    client: &[(&str, &str)],
    arrow: &[(&str, &str)],
) -> DesignDrawing {
    let mut store = graph.drawing.boxes[index].clone();
    store.settings.retain(|name, _| {
        name != "operations" && name != HOLDS_SETTING && !name.starts_with("levels.")
    });
    let (mut alone, id) = (DesignDrawing::default(), format!("{}-client", store.id));
    alone.add_box(&id, "client", client);
    alone.add_arrow(&id, &store.id, arrow);
    alone.boxes.push(store);
    alone.regions.clone_from(&graph.drawing.regions);
    alone
}

/// Runs the sweep, and then the pairs of events and the random runs.
pub(crate) fn search(
    graph: &DesignGraph,
    claim: &SystemClaim,
    context: &CheckContext<'_>,
    progress: &mut dyn FnMut(),
) -> Option<CheckResult> {
    let mut run = |stage| {
        let input = (&graph.drawing, claim, &context.rules, &stage);
        reuse_or_run(
            &RECENT_SEARCHES,
            &input,
            &context.effort,
            progress,
            |progress| {
                search_system(graph, claim, &context.rules, &stage, &mut || {
                    progress();
                    !is_canceled()
                })
            },
        )
    };
    let mut found = match &context.effort {
        CheckEffort::Replay(RefutingRun::Plan(plan)) => run(SearchStage::Replay(plan.clone())),
        CheckEffort::Replay(_) => return None,
        _ => run(SearchStage::Sweep),
    };
    let mut notes = String::new();
    if let CheckEffort::Full { runs, seed } = context.effort {
        for stage in [
            SearchStage::Pairs { runs },
            SearchStage::Random { runs, seed },
        ] {
            if found.counterexample.is_some() || is_canceled() {
                break;
            }
            let is_random = matches!(stage, SearchStage::Random { .. });
            let next = run(stage);
            for (fault, runs) in next.faults {
                *found.faults.entry(fault).or_default() += runs;
            }
            if is_random && next.runs > 0 {
                notes = format!(" {} of them were random.", next.runs);
            }
            if next.counterexample.is_some() {
                found.clusters = next.clusters;
            }
            found.counterexample = next.counterexample;
            found.doubt = found.doubt.or(next.doubt);
            found.runs += next.runs;
        }
    }
    let faults = found.faults.keys().filter(|it| **it != FaultClass::Quiet);
    let mut seen = BTreeSet::new();
    let groups = faults.map(|it| it.row().group);
    let groups = Vec::from_iter(groups.filter(|it| seen.insert(*it)));
    let tried = if groups.is_empty() {
        "without failures".to_owned()
    } else {
        format!("with {}", join_with_and(&groups))
    };
    let mut passed = ResultAccount {
        caveats: assumptions_of_pass(graph, claim, context, &found),
        ..ResultAccount::from_evidence(&format!(
            "No counterexample in {} runs of the whole design, {tried}.{notes}",
            found.runs
        ))
    };
    for (index, cluster) in &found.clusters {
        passed.add_differences(compare_with_cluster(graph, *index, cluster));
    }
    let fault = found.counterexample.as_ref().map(|it| it.fault);
    let result = CheckResult::from_search(found, passed);
    Some(match fault {
        Some(fault) => qualify_failure(graph, claim, fault, result),
        None => result,
    })
}

/// Results with their numbers of runs. A full check repeats the provisional one, and several fixes try the same design.
type RecentRuns<T> = RecentResults<String, (T, u32)>;

/// `input` has everything that the result depends on. A reused result reports the same progress as its runs did.
fn reuse_or_run<T: Clone>(
    recent: &RecentRuns<T>,
    input: &dyn Debug,
    effort: &CheckEffort,
    progress: &mut dyn FnMut(),
    run: impl FnOnce(&mut dyn FnMut()) -> T,
) -> T {
    if matches!(effort, CheckEffort::Replay(_)) {
        return run(progress);
    }
    let key = format!("{input:?}");
    if let Some((result, runs)) = recent.get(&key) {
        (0..runs).for_each(|_| progress());
        return result;
    }
    let mut runs = 0;
    let result = run(&mut || {
        runs += 1;
        progress();
    });
    if !is_canceled() {
        recent.insert(key, (result.clone(), runs));
    }
    result
}
