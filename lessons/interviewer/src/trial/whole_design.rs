//! Judges a claim on the whole design: with the targeted schedules on its stores, the search of its graph, and the load run.

use core::time::Duration;

use kvorum_design::internal::{BehaviorKind, DesignGraph, MachineOptions};
use kvorum_design_search::internal::{
    ClaimScope, SystemClaim, SystemGuarantee, SystemVerdict, find_system_cure, search_system,
};
use kvorum_estimator::Catalog;

use super::checks::{FaultScope, covered_faults};
use super::finding::{ClaimFinding, ClaimStatus, FaultTally, SearchProgress, VerifiedCure};
use super::fix_search::build_verified_fix;
use super::search::search_store;
use super::service_search::search_service_claim;
use super::story::{SYSTEM_FAULT_PREFIX, to_example_run};
use crate::cancel::is_canceled;
use crate::design::board::cure_edits;
use crate::design::{Claim, Design, DesignClaim, ServiceClaim, reached_boxes};
use crate::requirements::{refute_under_load, test_own_errors, test_own_latency};
use crate::scenario::OperationKind;

/// The faults that a scenario's claim covers only if its targeted schedules do.
const OPTIONAL_FAULTS: [&str; 6] = [
    "disk-loss",
    "power",
    "zone-destroyed",
    "isolated-zone-destroyed",
    "clock",
    "divide",
];

type Progress<'a> = &'a mut dyn FnMut(SearchProgress);

impl From<FaultScope> for ClaimScope {
    fn from(scope: FaultScope) -> Self {
        match scope {
            FaultScope::Always => Self::Always,
            FaultScope::Outages => Self::Outages,
            FaultScope::Healthy => Self::Healthy,
        }
    }
}

/// Searches a graph for a counterexample to the claim called `name`.
pub(crate) fn search_graph(
    graph: &DesignGraph,
    claim: &SystemClaim,
    name: &str,
    progress: Progress<'_>,
) -> ClaimFinding {
    let found = search_system(graph, claim, &mut |runs| {
        progress(SearchProgress {
            claim: name.to_owned(),
            curing: false,
            runs,
        });
        !is_canceled()
    });
    let (status, example) = match found.verdict {
        SystemVerdict::Holds => (ClaimStatus::Held, None),
        SystemVerdict::Fails(run) => (ClaimStatus::Fell, Some(to_example_run(run))),
        SystemVerdict::Unknown => (ClaimStatus::Untested, None),
    };
    let tally = |(id, runs)| FaultTally {
        id: format!("{SYSTEM_FAULT_PREFIX}{id}"),
        title: format!("The whole design runs under the fault '{id}'."),
        runs,
    };
    ClaimFinding {
        claim: name.to_owned(),
        status,
        runs: found.runs,
        summary: found.summary,
        faults: found.faults.into_iter().map(tally).collect(),
        example,
        cure: None,
    }
}

/// Returns a cure that `accepts` allows, and the graph that results.
pub(crate) fn find_graph_cure(
    graph: &DesignGraph,
    claim: &SystemClaim,
    name: &str,
    accepts: &mut dyn FnMut(&DesignGraph) -> bool,
    progress: Progress<'_>,
) -> Option<(VerifiedCure, DesignGraph)> {
    let cure = find_system_cure(graph, claim, accepts, &mut |runs| {
        progress(SearchProgress {
            claim: name.to_owned(),
            curing: true,
            runs,
        });
        !is_canceled()
    })?;
    Some((
        VerifiedCure {
            text: cure.text,
            changes: cure_edits(&graph.drawing, &cure.drawing),
            breaks: None,
            runs: cure.runs,
        },
        cure.drawing.read().ok()?,
    ))
}

/// Runs `test` on the design's graph.
fn on_graph(
    design: &Design,
    catalog: &Catalog,
    test: impl FnOnce(&DesignGraph) -> Option<ClaimFinding>,
) -> Option<ClaimFinding> {
    match design.to_graph(catalog) {
        Ok(graph) => test(&graph),
        Err(error) => Some(ClaimFinding::untested(format!(
            "The whole design can't run: {error}."
        ))),
    }
}

/// Returns the graph and the claim with which the search of the whole system tests a claim, if it has a part in that.
pub(crate) fn system_test(
    design: &Design,
    graph: &DesignGraph,
    claim: &DesignClaim,
    scope: FaultScope,
) -> Option<(DesignGraph, SystemClaim)> {
    let mut system = match claim {
        DesignClaim::Store(claim) => to_system_claim(design, graph, claim, scope)?,
        DesignClaim::System(_, claim) => claim.clone(),
        DesignClaim::Service(_) => return None,
    };
    system
        .waived
        .extend(design.scenario.requirements.waived.iter().cloned());
    let mut graph = graph.clone();
    if matches!(claim, DesignClaim::Store(Claim::CountsOnce(_))) {
        // This claim is about a client that retries.
        for arrow in graph.arrows.iter().filter(|it| {
            graph.boxes[it.from].kind() == BehaviorKind::Client && it.call.retries == 0
        }) {
            graph.drawing.arrows[arrow.drawn]
                .settings
                .insert("retries".to_owned(), "1".to_owned());
        }
    }
    if design.splits_item_across_keys()
        && design
            .scenario
            .operation_of_kind(OperationKind::Add)
            .is_some()
        && !design.uses_leaderless_consensus()
        && !design.architecture().has_leaders()
    {
        // Each item has its own key, so the items merge as a set does. The search has only one key.
        let store = design.main_store(&graph)?;
        graph.drawing.boxes[store]
            .settings
            .insert("conflict".to_owned(), "orset".to_owned());
    }
    Some((graph.drawing.read().unwrap_or(graph), system))
}

fn to_system_claim(
    design: &Design,
    graph: &DesignGraph,
    claim: &Claim,
    mut scope: FaultScope,
) -> Option<SystemClaim> {
    let operations = claim.operations(design.scenario);
    let has = |kind| {
        (0..graph.operations.len())
            .flat_map(|it| reached_boxes(graph, it))
            .any(|it| graph.boxes[it].kind() == kind)
    };
    let guarantee = match claim {
        Claim::Kept(_) => SystemGuarantee::Durable,
        Claim::Answered(_) => SystemGuarantee::Available(true),
        Claim::MajorityServed(_) => SystemGuarantee::Available(false),
        Claim::Shows { within, .. } => SystemGuarantee::Fresh(within.as_secs_f64()),
        Claim::StaysDeleted => SystemGuarantee::StaysDeleted,
        Claim::MinorityRefuses(_) => SystemGuarantee::MinorityRejects,
        Claim::OneWins(_) => SystemGuarantee::OneWinner,
        Claim::CountsOnce(_) => SystemGuarantee::ExactlyOnce,
        Claim::Ends(within) => SystemGuarantee::Expires(within.as_secs_f64()),
        Claim::LimitHolds(times) if !graph.boxes_of_kind(BehaviorKind::Limiter).is_empty() => {
            SystemGuarantee::Limited(*times)
        }
        // The clients compare the stored count with the limit, so a count that lags admits a burst of any size.
        Claim::LimitHolds(_)
            if has(BehaviorKind::Cache)
                || has(BehaviorKind::Queue)
                || graph.arrows.iter().any(|it| it.options.is_async) =>
        {
            scope = FaultScope::Healthy;
            SystemGuarantee::Fresh(0.0)
        }
        Claim::LimitHolds(_) | Claim::Fast(..) | Claim::EvenLoad(_) | Claim::FewVersions(..) => {
            return None;
        }
    };
    let covered = covered_faults(design, claim);
    let mut waived = Vec::from_iter(
        OPTIONAL_FAULTS
            .into_iter()
            .filter(|id| covered.iter().all(|it| it.id != *id)),
    );
    // The search makes a replica lag by cutting it off, which a narrower scope excludes. The store's own runs restart it.
    if scope != FaultScope::Always && !design.stores_under_test(claim).is_empty() {
        // Those runs have no cache, which would keep what a lagging replica returned.
        waived.extend((!has(BehaviorKind::Cache)).then_some("lag"));
        waived.extend(
            Some("node-returns")
                .filter(|id| scope.faults(design, claim).iter().all(|it| it.id != *id)),
        );
    }
    Some(SystemClaim {
        operations,
        scope: scope.into(),
        waived: waived.into_iter().map(str::to_owned).collect(),
        ..SystemClaim::new(guarantee)
    })
}

/// Runs the targeted schedules on each store that decides the claim. Returns `None` if no store does so alone.
pub(crate) fn search_stores(
    design: &Design,
    claim: &Claim,
    scope: FaultScope,
    progress: Progress<'_>,
) -> Option<ClaimFinding> {
    let mut finding = None;
    for mut store in design.stores_under_test(claim) {
        if matches!(claim, Claim::Fast(..)) {
            store = store.with_store_only();
        } else if store.differs_from_default("writers")
            && store.has_section("balancer")
            && !store.has_section("metadata")
        {
            // A load balancer chooses the node, whichever one the client wants.
            store = store.with_setting("writers", "any").unwrap_or(store);
        }
        ClaimFinding::add_part(&mut finding, &mut || {
            Some(search_store(&store, claim, scope, progress))
        });
        ClaimFinding::add_part(&mut finding, &mut || {
            test_needed_service(&store, claim, scope, progress)
        });
    }
    finding
}

/// Runs a data service whose failure would also break a claim about the store.
fn test_needed_service(
    store: &Design,
    claim: &Claim,
    scope: FaultScope,
    progress: Progress<'_>,
) -> Option<ClaimFinding> {
    let system = store.surrounding_system_settings();
    let is_write = |name| {
        store
            .scenario
            .operation(name)
            .is_some_and(|it| it.kind != OperationKind::Read)
    };
    let (needed, reason) = match claim {
        _ if scope == FaultScope::Healthy => return None,
        Claim::Answered(name) | Claim::MajorityServed(name)
            if is_write(name) && system.get("transactions.recovery") == Some("off") =>
        {
            (
                ServiceClaim::Atomic,
                "A key can't be written while an unfinished transaction holds its lock.",
            )
        }
        Claim::Kept(_)
        | Claim::Shows { .. }
        | Claim::StaysDeleted
        | Claim::OneWins(_)
        | Claim::CountsOnce(_)
            if system.get("migration.method") == Some("dual-writes") =>
        {
            (
                ServiceClaim::Migrated,
                "After the cutover, this claim depends on the new cluster.",
            )
        }
        _ => return None,
    };
    let mut finding = search_service_claim(store, needed, progress);
    finding.summary = format!("{reason} {}", finding.summary);
    Some(finding)
}

/// Returns whether some machines pause or shed load, which only the load run models.
fn has_pauses_or_queue_limits(graph: &DesignGraph) -> bool {
    MachineOptions::parse(&Default::default()).is_ok_and(|usual| {
        graph
            .boxes
            .iter()
            .any(|it| it.machines.paused > 0.0 || it.machines.queue != usual.queue)
    })
}

/// Tests a claim on every part of the design. A latency is measured under the design's own load if there is a `catalog`,
/// or if the design has more than a store.
pub(crate) fn search_whole_design(
    design: &Design,
    claim: &DesignClaim,
    scope: FaultScope,
    catalog: Option<&Catalog>,
    progress: Progress<'_>,
) -> ClaimFinding {
    let (name, mut runs, mut finding) = (claim.to_string(), 0, None);
    let progress = &mut |step: SearchProgress| {
        runs += 1;
        progress(SearchProgress {
            claim: name.clone(),
            runs,
            ..step
        });
    };
    let (scope, needs_graph) = match claim {
        DesignClaim::Service(claim) => {
            for store in design.stores_for_service(*claim) {
                ClaimFinding::add_part(&mut finding, &mut || {
                    Some(search_service_claim(&store, *claim, progress))
                });
            }
            return finding.expect("some store is tested for every service");
        }
        DesignClaim::System(_, claim) => match claim.scope {
            ClaimScope::Always => (FaultScope::Always, true),
            ClaimScope::Outages => (FaultScope::Outages, true),
            ClaimScope::Healthy => (FaultScope::Healthy, true),
        },
        // The targeted schedules have no lag between regions.
        DesignClaim::Store(Claim::Shows { .. }) if design.has_async_region_replication() => {
            (scope, true)
        }
        DesignClaim::Store(_) => (scope, design.has_other_boxes()),
    };
    let parts = claim.store_claims(design.scenario);
    for part in &parts {
        ClaimFinding::add_part(&mut finding, &mut || {
            search_stores(design, part, scope, progress)
        });
    }
    if let Some(held) = finding
        .as_mut()
        .filter(|it| it.status == ClaimStatus::Held && (parts.len() > 1 || design.is_graph_file()))
    {
        held.summary = format!("The store passed {} runs of its own.", held.runs);
    }
    let (is_loaded, catalog) = (
        catalog.is_some() || !design.is_store_only(),
        catalog.unwrap_or(Catalog::built_in()),
    );
    if needs_graph {
        // The store's runs may have nothing to check where those of the whole design do.
        finding.take_if(|it| it.runs == 0);
        ClaimFinding::add_part(&mut finding, &mut || {
            on_graph(design, catalog, |graph| {
                system_test(design, graph, claim, scope)
                    .map(|(graph, claim)| search_graph(&graph, &claim, &name, progress))
            })
        });
    }
    if needs_graph && design.is_graph_file() {
        ClaimFinding::add_part(&mut finding, &mut || {
            on_graph(design, catalog, |graph| {
                // A scenario's own requirements judge whether the design can serve its load.
                let (_, claim) = system_test(design, graph, claim, scope)
                    .filter(|it| matches!(it.1.guarantee, SystemGuarantee::Fresh(_)))?;
                refute_under_load(graph, catalog, &claim)
            })
        });
    }
    for part in parts.iter().filter(|_| is_loaded) {
        ClaimFinding::add_part(&mut finding, &mut || {
            test_under_own_load(design, part, catalog)
        });
    }
    let finding = finding.unwrap_or_else(|| {
        ClaimFinding::untested(
            "The operations in this claim don't reach a store. Draw an arrow for them.".to_owned(),
        )
    });
    finding
        .unless_unknown(design.free_form_untested_reason())
        .named(&name)
}

fn test_under_own_load(design: &Design, claim: &Claim, catalog: &Catalog) -> Option<ClaimFinding> {
    let limit: Option<Duration> = match claim {
        Claim::Fast(_, limit) => Some(*limit),
        Claim::Answered(_) | Claim::MajorityServed(_)
            if design.has_section("store") || design.has_other_boxes() =>
        {
            None
        }
        _ => return None,
    };
    let operations = claim.operations(design.scenario);
    on_graph(design, catalog, |graph| match limit {
        Some(limit) => Some(test_own_latency(graph, catalog, &operations, limit)),
        None => {
            has_pauses_or_queue_limits(graph).then(|| test_own_errors(graph, catalog, &operations))
        }
    })
}

/// Returns a change to the design's boxes with which the claim holds and that `accepts` allows.
pub(super) fn find_design_cure(
    design: &Design,
    claim: &DesignClaim,
    scope: FaultScope,
    accepts: &mut dyn FnMut(&Design) -> bool,
    progress: Progress<'_>,
) -> Option<VerifiedCure> {
    let (graph, system) = system_test(
        design,
        &design.to_graph(Catalog::built_in()).ok()?,
        claim,
        scope,
    )?;
    let holds = |design: &Design, claim: &DesignClaim, scope| {
        search_whole_design(design, claim, scope, None, &mut |_| {}).status == ClaimStatus::Held
    };
    let mut is_cured = |changed: &DesignGraph| {
        design
            .with_graph_changes(&graph, changed)
            .is_some_and(|it| holds(&it, claim, scope) && accepts(&it))
    };
    let (mut cure, changed) =
        find_graph_cure(&graph, &system, &claim.to_string(), &mut is_cured, progress)?;
    let cured = design.with_graph_changes(&graph, &changed)?;
    if !design.is_graph_file() {
        cure = build_verified_fix(design, [&cured, &cured], cure.runs, None);
    }
    let is_broken = |it: &DesignClaim| {
        it != claim
            && !holds(&cured, it, FaultScope::Always)
            && holds(design, it, FaultScope::Always)
    };
    if let Some(broken) = design.all_claims().find(is_broken) {
        cure.add_broken_claim(&broken.to_string());
    }
    Some(cure)
}
