//! Tests a design in the simulator by searching for a counterexample to each of its claims.
//!
//! ```text
//!   search --> each fault that the claim covers (checks) --> each planned run (run_spec)
//!                                                                 |
//!     cluster line (setup) + victims and clients (roles) + timing (injection) + requests (client)
//!                                                                 |
//!                      a check in data_checks, response_checks or hot_key_checks --> finding
//! ```
//!
//! `system` then adds the runs for the parts around the store: `cache`, `retries`, `routing` and the regions.
//! `service_search` and `service_runs` test the claims about the data services. `whole_design` is the entry point: it
//! adds the search of the design's graph, whose counterexamples `story` stores, and the load run.
//!
//! Each run writes its script as it goes (`written_script`), and each check ends with an assertion. No outcome is
//! hard-coded: the engine produces the responses, and `kvorum run` reproduces them from the same script. `fix_search` puts
//! variants of the design through the same runs to find a cure. The search is bounded by a number of runs, not by time,
//! so every machine gets the same result.

mod answer;
mod cache;
mod checks;
mod client;
mod data_checks;
mod finding;
mod fix_search;
mod fix_variants;
mod fixture;
mod hot_key_checks;
mod injection;
mod response_checks;
mod retention;
mod retries;
mod roles;
mod routing;
mod run_spec;
mod search;
mod service_runs;
mod service_search;
mod setup;
pub(crate) mod story;
mod system;
mod whole_design;
mod written_script;

pub(crate) use checks::{FaultScope, RunOutput, RunResult, run_check};
pub use finding::{
    ClaimFinding, ClaimStatus, DesignFindings, ExampleRun, FaultFootprint, FaultTally,
    SearchProgress, SimulatedNode, VerifiedCure,
};
use fix_search::FixSearch;
pub use fix_search::find_cure;
pub(super) use fixture::{Client, DesignFixture};
pub(crate) use retention::test_retention;
pub(crate) use run_spec::{ContactNodeChoice, FaultTiming, RunSpec, victim_count};
pub(crate) use search::rehearse_fault;
pub use search::{script_error, search_claim};
pub(crate) use setup::RunNeeds;
pub(crate) use system::test_loss_of_only_region;
pub(crate) use whole_design::{
    find_graph_cure, search_graph, search_stores, search_whole_design, system_test,
};

use kvorum_estimator::Catalog;

use super::design::{Claim, Design, DesignClaim};
use super::requirements::{RequirementCheck, Requirements};
use super::scenario::Scenario;

pub use crate::compat::trial::{ClaimOutcome, Trial, run, try_claim};

/// Searches for a counterexample to each claim, and for a fix (a "cure") for each claim that fails. It calls `progress`
/// after every simulator run.
pub fn search(design: &Design, progress: &mut dyn FnMut(SearchProgress)) -> DesignFindings {
    test_claims_and_requirements(
        design,
        &Requirements::new(design.scenario, 0),
        false,
        &[],
        progress,
    )
}

/// Like [`search`], but the design's claims are followed by every check of `requirements` that it doesn't claim.
pub fn search_with_requirements(
    design: &Design,
    requirements: &Requirements,
    progress: &mut dyn FnMut(SearchProgress),
) -> DesignFindings {
    test_claims_and_requirements(design, requirements, true, &[], progress)
}

/// Tests the claim with this index in [`Design::claim_sentences`], or returns `None` if there is no such claim.
///
/// A failed claim gets a cure if a small change fixes it. The cure isn't checked against the scenario's requirements.
#[must_use]
pub fn test_claim_at_index(design: &Design, index: usize) -> Option<ClaimFinding> {
    test_and_cure_claim(design, index, None, &mut |_| {})
}

/// Like [`test_claim_at_index`]. With a `catalog`, a latency is always measured under the design's load too.
pub(crate) fn test_and_cure_claim(
    design: &Design,
    index: usize,
    catalog: Option<&Catalog>,
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<ClaimFinding> {
    let claim = design.all_claims().nth(index)?;
    let mut finding = search_whole_design(design, &claim, FaultScope::Always, catalog, progress);
    finding.cure = match claim {
        _ if finding.status != ClaimStatus::Fell => None,
        DesignClaim::Service(claim) => fix_search::find_service_setting_fix(design, claim),
        _ => whole_design::find_design_cure(
            design,
            &claim,
            FaultScope::Always,
            &mut |_| true,
            progress,
        ),
    };
    Some(finding)
}

/// Searches for a counterexample under every fault that the claim covers.
pub(crate) fn search_any_claim(
    design: &Design,
    claim: &DesignClaim,
    progress: &mut dyn FnMut(SearchProgress),
) -> ClaimFinding {
    search_whole_design(design, claim, FaultScope::Always, None, progress)
}

/// Adds a cure to each failed check. `findings` has the results of [`Requirements::checks`], in their order.
#[doc(hidden)]
pub fn cure_requirements(
    design: &Design,
    requirements: &Requirements,
    findings: &mut [ClaimFinding],
    progress: &mut dyn FnMut(SearchProgress),
) {
    let mut cures = FixSearch::new(design, requirements, &[]);
    for (index, finding) in findings.iter_mut().enumerate() {
        if finding.status == ClaimStatus::Fell {
            finding.cure = cures.find_fix(index, progress);
        }
    }
}

/// `known` has the findings of the checks that have already run on this design.
pub(crate) fn test_claims_and_requirements(
    design: &Design,
    requirements: &Requirements,
    reports_requirements: bool,
    known: &[ClaimFinding],
    progress: &mut dyn FnMut(SearchProgress),
) -> DesignFindings {
    let mut runs = 0;
    let mut count = |step: SearchProgress| {
        runs += 1;
        progress(SearchProgress { runs, ..step });
    };
    let checks = requirements
        .checks()
        .iter()
        .filter(|_| reports_requirements);
    let test = |check: &RequirementCheck, progress: &mut dyn FnMut(SearchProgress)| {
        let found = known.iter().find(|it| it.claim == check.name());
        found
            .cloned()
            .unwrap_or_else(|| check.run(design, progress))
    };
    let mut claims = Vec::new();
    let made: Vec<DesignClaim> = design.all_claims().collect();
    for claim in &made {
        claims.push(
            match checks.clone().find(|it| it.name() == claim.to_string()) {
                Some(check) => test(check, &mut count),
                None => search_any_claim(design, claim, &mut count),
            },
        );
    }
    let held = made
        .iter()
        .zip(&claims)
        .filter(|(_, it)| it.status == ClaimStatus::Held);
    let held: Vec<DesignClaim> = held.map(|(claim, _)| claim.clone()).collect();
    let mut cures = FixSearch::new(design, requirements, &held);
    for (claim, finding) in made.iter().zip(&mut claims) {
        if finding.status == ClaimStatus::Fell {
            finding.cure = cures.find_fix_for_claim(claim, &mut count);
        }
    }
    for (index, check) in checks.enumerate() {
        if claims.iter().any(|claim| claim.claim == check.name()) {
            continue;
        }
        let mut finding = test(check, &mut count);
        if finding.status == ClaimStatus::Fell {
            finding.cure = cures.find_fix(index, &mut count);
        }
        claims.push(finding);
    }
    DesignFindings {
        claims,
        unclaimed: unclaimed(design).iter().map(Claim::to_string).collect(),
        runs,
    }
}

/// Returns the claims that the prompt requires but the design doesn't make.
#[must_use]
pub fn unclaimed(design: &Design) -> Vec<Claim> {
    missing_claims(design.scenario, design)
}

pub(crate) fn missing_claims(scenario: &Scenario, design: &Design) -> Vec<Claim> {
    let must = scenario.must.iter();
    let must = must.filter_map(|claim| Claim::read(scenario, claim).ok());
    must.filter(|claim| {
        !design
            .all_claims()
            .any(|made| made.implies(design.scenario, claim))
    })
    .collect()
}

/// One row in the comparison of two designs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedRow {
    /// The name of the claim or cost metric being compared.
    pub what: String,
    /// The value for the earlier design.
    pub before: String,
    /// The value for the revised design.
    pub after: String,
}
