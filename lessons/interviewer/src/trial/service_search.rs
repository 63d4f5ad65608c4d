//! Searches for a counterexample to a claim about a data service, and plans the runs that `service_runs` carries out.

use super::checks::{FaultScope, RunResult, run_check};
use super::finding::{ClaimFinding, ClaimStatus, SearchProgress};
use super::run_spec::{FaultTiming, RunSpec};
use super::search::{add_run_to_fault_tally, mark_refuted, search_store};
use super::service_runs::{ServiceFault, run_service_test};
use super::setup::RunNeeds;
use crate::design::{Claim, Design, ServiceClaim};
use crate::fault::{self, InterviewFault};

const STORE_FAULTS: [&str; 5] = ["quiet", "leader-crash", "cut", "zone-destroyed", "power"];
const REGION_FAULTS: [&str; 2] = ["region-loss", "region-cut"];
/// The most partitions to simulate.
const PARTITIONS_MAX: u32 = 3;

/// Combines each of the service's own faults with each fault of the store, and stops at the first counterexample. The
/// claim holds only if every run tested it.
pub(crate) fn search_service_claim(
    design: &Design,
    claim: ServiceClaim,
    progress: &mut dyn FnMut(SearchProgress),
) -> ClaimFinding {
    let mut finding = ClaimFinding::untested(String::new());
    finding.claim = claim.to_string();
    let mut untested = design.free_form_untested_reason();
    let mut example = None;
    for (store_fault, fault, timing) in plan_runs(design, claim) {
        if crate::cancel::is_canceled() {
            return finding;
        }
        let run_spec = RunSpec {
            seed: RunSpec::PLAIN.seed + u64::from(finding.runs),
            timing,
            ..RunSpec::PLAIN
        };
        finding.runs += 1;
        let result = run_service_claim_once(design, claim, store_fault, fault, run_spec);
        progress(SearchProgress {
            claim: finding.claim.clone(),
            curing: false,
            runs: finding.runs,
        });
        match result {
            RunResult::Failed(run) => return mark_refuted(finding, run),
            RunResult::Passed { run, .. } => {
                add_run_to_fault_tally(&mut finding.faults, &run);
                example.get_or_insert(run);
            }
            RunResult::Inconclusive(why) => {
                untested = untested.or(Some(format!("{} {why}", store_fault.title)))
            }
            RunResult::Broken(error) => {
                untested = Some(format!(
                    "The simulator couldn't finish a run. That is a bug in Kvorum: {error}"
                ));
            }
        }
    }
    // The runs above have no lag between regions, and can miss the moment at which a write is only in memory.
    let may_lose_writes = design.setting("durability") == "memory"
        || design.has_async_region_replication()
        || untested.is_some();
    if let Some(write) = design
        .scenario
        .first_write_operation()
        .filter(|_| may_lose_writes && finding.runs > 0)
    {
        let kept = search_store(
            design,
            &Claim::Kept(write.name.clone()),
            FaultScope::Always,
            progress,
        );
        finding.runs += kept.runs;
        match (kept.status, kept.example) {
            (ClaimStatus::Fell, Some(mut run)) => {
                run.why += " This service relies on the store to keep its writes.";
                return mark_refuted(finding, run);
            }
            (ClaimStatus::Held, _) => {}
            _ => untested = untested.or(Some(kept.summary)),
        }
    }
    finding.summary = match untested {
        Some(reason) => reason,
        None if !design.has_section(claim.service_section()) => {
            format!("The design has no [{}] section.", claim.service_section())
        }
        None => {
            (finding.status, finding.example) = (ClaimStatus::Held, example);
            format!(
                "No counterexample in {} runs, in which the service and the store failed. The service ran alone, and read from \
                 the leaders without a cache.",
                finding.runs
            )
        }
    };
    finding
}

fn plan_runs(
    design: &Design,
    claim: ServiceClaim,
) -> Vec<(&'static InterviewFault, ServiceFault, FaultTiming)> {
    let alone = |fault| (fault::built_in_fault("quiet"), fault, FaultTiming::Settled);
    if !design.has_section(claim.service_section()) {
        // A free-form box may be the candidate's own version of the service.
        return Vec::from_iter(
            design
                .free_form_untested_reason()
                .is_none()
                .then(|| alone(ServiceFault::Missing)),
        );
    }
    let mut runs = Vec::new();
    if let ServiceClaim::Delivered(outage) = claim {
        runs.push(alone(ServiceFault::ConsumerOutage(outage)));
    }
    let spans_regions = design.region_count() > 1 && !design.has_async_region_replication();
    let ids = STORE_FAULTS
        .into_iter()
        .chain(REGION_FAULTS.into_iter().filter(|_| spans_regions));
    for store_fault in ids.map(fault::built_in_fault) {
        for fault in ServiceFault::for_claim(design, claim) {
            runs.push((store_fault, *fault, FaultTiming::Settled));
            if !store_fault.strikes.is_empty() {
                runs.push((store_fault, *fault, FaultTiming::InFlight));
            }
        }
    }
    runs
}

fn run_service_claim_once(
    design: &Design,
    claim: ServiceClaim,
    store_fault: &InterviewFault,
    fault: ServiceFault,
    run_spec: RunSpec,
) -> RunResult {
    let regional = design
        .with_regions_as_zones()
        .filter(|_| REGION_FAULTS.contains(&store_fault.id.as_str()));
    let mut needs = RunNeeds {
        partitions: Some(PARTITIONS_MAX),
        spans_regions: regional.is_some(),
        ..RunNeeds::default()
    };
    if let ServiceFault::ConsumerOutage(outage) = fault {
        needs.wait = outage;
    }
    // The runs write plain values to unrelated keys, and an expired value would look like a lost one.
    let mut store = regional.as_ref().unwrap_or(design).with_store_only();
    for (name, value) in [
        ("ttl", ""),
        ("split", "1"),
        ("conflict", "lww"),
        ("partitioning", "hash"),
    ] {
        store = store.with_setting(name, value).unwrap_or(store);
    }
    let title = match (fault.title(claim), store_fault.is_fault_free()) {
        (None, _) => store_fault.title.clone(),
        (Some(title), true) => title,
        (Some(title), false) => format!("{} {title}", store_fault.title),
    };
    let (heading, system) = (
        format!("Claim: {claim}. {title}"),
        design.surrounding_system_settings(),
    );
    let mut result = run_check(&store, store_fault, run_spec, needs, &heading, &|fixture| {
        run_service_test(fixture, &system, claim, fault)
    });
    if let RunResult::Failed(run) | RunResult::Passed { run, .. } = &mut result {
        run.title = title;
    }
    result
}
