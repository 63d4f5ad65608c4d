//! Tests a design's claims and its scenario's requirements. Every verdict comes from the judge in `kvorum-design-check`,
//! and a scenario supplies only its context. A search is bounded by a number of runs, so every machine gets the same result.

mod edits;
mod goals;

use kvorum::script::ScriptError;
use kvorum_design::{AvailableTo, SystemClaim, SystemGuarantee};
use kvorum_design_check::{CheckEffort, InterviewFault, RunSpec, ScriptCheck, find_script_error};
pub use kvorum_design_check::{
    CheckResult, ClaimVerdict, ExampleRun, FaultFootprint, FaultTally, SearchProgress,
    SimulatedNode, VerifiedCure,
};
use kvorum_estimator::Catalog;

pub use edits::{ARROWS_KEY, BOX_KEY_PREFIX, cure_edits};
pub use goals::{DesignGoal, DesignUnderTest, count_runs, scenario_context};

use crate::design::{Design, includes_claim, parse_required_claim};
use crate::requirements::Requirements;
use crate::scenario::OperationKind;

/// Searches for a counterexample to each claim, and for a fix (a "cure") for each claim that fails. It calls `progress`
/// after every simulator run.
pub fn search(design: &Design, progress: &mut dyn FnMut(SearchProgress)) -> Vec<CheckResult> {
    let requirements = Requirements::new(design.scenario, 0);
    find_with_default_effort(design, &requirements, false, progress)
}

/// Like [`search`], but the design's claims are followed by every check of `requirements` that it doesn't claim.
pub fn search_with_requirements(
    design: &Design,
    requirements: &Requirements,
    progress: &mut dyn FnMut(SearchProgress),
) -> Vec<CheckResult> {
    find_with_default_effort(design, requirements, true, progress)
}

fn find_with_default_effort(
    design: &Design,
    requirements: &Requirements,
    reports_requirements: bool,
    progress: &mut dyn FnMut(SearchProgress),
) -> Vec<CheckResult> {
    let effort = CheckEffort::default();
    test_claims_and_requirements(
        design,
        requirements,
        reports_requirements,
        &[],
        &effort,
        progress,
    )
}

/// Searches for a counterexample to one claim. It calls `progress` after each run, and doesn't look for a cure.
pub fn search_claim(
    design: &Design,
    claim: &SystemClaim,
    progress: &mut dyn FnMut(SearchProgress),
) -> CheckResult {
    let goals = [DesignGoal::Claimed(claim.clone())];
    DesignUnderTest::new(design, &goals)
        .map_or_else(|it| untested(&goals[0], &it), |it| it.test(0, progress))
}

/// Tests the claim with this index in [`Design::claims`], or returns `None` if there is no such claim.
///
/// A failed claim gets a cure if a small change fixes it. The cure isn't checked against the scenario's requirements.
#[must_use]
pub fn test_claim_at_index(design: &Design, index: usize) -> Option<CheckResult> {
    let goals = Vec::from_iter(design.claims.iter().cloned().map(DesignGoal::Claimed));
    let goal = goals.get(index)?;
    Some(DesignUnderTest::new(design, &goals).map_or_else(
        |it| untested(goal, &it),
        |it| it.test_and_fix(index, &mut |_| {}),
    ))
}

fn untested(goal: &DesignGoal<'_>, reason: &str) -> CheckResult {
    let mut result = CheckResult::untested(reason);
    goal.name().clone_into(&mut result.claim);
    result
}

/// Finds a small change to the design with which `claim` holds. Returns `None` if there is none.
///
/// The change breaks no requirement of the scenario. It keeps the claims in `keep` if it can, and otherwise names what it
/// breaks.
pub fn find_cure(
    design: &Design,
    claim: &SystemClaim,
    keep: &[SystemClaim],
    progress: &mut dyn FnMut(SearchProgress),
) -> Option<VerifiedCure> {
    let requirements = Requirements::new(design.scenario, 0);
    let claims = [claim]
        .into_iter()
        .chain(keep)
        .map(|it| DesignGoal::Claimed(it.clone()));
    let goals =
        Vec::from_iter(claims.chain(requirements.checks().iter().map(DesignGoal::Required)));
    DesignUnderTest::new(design, &goals)
        .ok()?
        .find_cures(&[0], progress)
        .remove(&0)
}

/// Adds a cure to each failed check. `findings` has the results of [`Requirements::checks`], in their order.
#[doc(hidden)]
pub fn cure_requirements(
    design: &Design,
    requirements: &Requirements,
    findings: &mut [CheckResult],
    progress: &mut dyn FnMut(SearchProgress),
) {
    let goals = Vec::from_iter(requirements.checks().iter().map(DesignGoal::Required));
    let Ok(subject) = DesignUnderTest::new(design, &goals) else {
        return;
    };
    let failed = failed_goals(findings.iter().map(|it| it.status));
    for (goal, cure) in subject.find_cures(&failed, progress) {
        findings[goal].fix = Some(cure);
    }
}

fn failed_goals(statuses: impl Iterator<Item = ClaimVerdict>) -> Vec<usize> {
    let failed = statuses
        .enumerate()
        .filter(|it| it.1 == ClaimVerdict::Fails);
    failed.map(|it| it.0).collect()
}

/// `known` has the results of the checks that have already run on this design.
pub fn test_claims_and_requirements(
    design: &Design,
    requirements: &Requirements,
    reports_requirements: bool,
    known: &[CheckResult],
    effort: &CheckEffort,
    progress: &mut dyn FnMut(SearchProgress),
) -> Vec<CheckResult> {
    let mut runs = 0;
    let count = &mut |step: SearchProgress| {
        runs += 1;
        progress(SearchProgress { runs, ..step });
    };
    let mut goals = Vec::from_iter(design.claims.iter().cloned().map(DesignGoal::Claimed));
    let claimed = goals.len();
    for check in requirements.checks() {
        match goals.iter_mut().find(|it| it.name() == check.name()) {
            Some(same) if reports_requirements => *same = DesignGoal::Required(check),
            _ => goals.push(DesignGoal::Required(check)),
        }
    }
    let subject = DesignUnderTest::new(design, &goals).map(|it| DesignUnderTest {
        effort: effort.clone(),
        ..it
    });
    let mut claims = Vec::<CheckResult>::new();
    for index in (0..goals.len()).filter(|&it| reports_requirements || it < claimed) {
        let known = known.iter().find(|it| it.claim == goals[index].name());
        claims.push(match (&subject, known) {
            (Err(reason), _) => untested(&goals[index], reason),
            (_, Some(known)) => known.clone(),
            (Ok(subject), _) => subject.test(index, count),
        });
    }
    if let Ok(subject) = &subject {
        let failed = failed_goals(claims.iter().map(|it| it.status));
        for (goal, cure) in subject.find_cures(&failed, count) {
            claims[goal].fix = Some(cure);
        }
    }
    claims
}

/// Returns the first error in the scripts that test a claim. Such an error is a bug in Kvorum or in a fault file, so only
/// tests and scenario authors need it.
#[must_use]
pub fn script_error(design: &Design, claim: &SystemClaim) -> Option<ScriptError> {
    let graph = design.to_graph(Catalog::built_in()).ok()?;
    find_script_error(&graph, claim, &scenario_context(design.scenario))
}

/// Sends each operation once under a fault, and returns any error in the script.
pub(crate) fn rehearse_fault(design: &Design, fault: &InterviewFault) -> Option<ScriptError> {
    let store = design.store().scripted();
    let mut operations = design.scenario.operations.iter().enumerate();
    operations.find_map(|(operation, each)| {
        // Only a run that looks for a lost write goes on to end the fault.
        let guarantee = match each.kind {
            OperationKind::Read => SystemGuarantee::Available(AvailableTo::BothSides),
            _ => SystemGuarantee::Durable,
        };
        ScriptCheck {
            guarantee,
            operation,
            read: None,
        }
        .run(store, fault, RunSpec::PLAIN, &each.name)
        .into_error()
    })
}

/// Returns the claims that the prompt requires but the design doesn't make.
#[must_use]
pub fn unclaimed(design: &Design) -> Vec<SystemClaim> {
    let must = design.scenario.must.iter();
    let must = must.filter_map(|claim| parse_required_claim(design.scenario, claim).ok());
    let is_made = |claim: &SystemClaim| {
        (design.claims.iter()).any(|it| includes_claim(design.scenario, it, claim))
    };
    must.filter(|claim| !is_made(claim)).collect()
}
