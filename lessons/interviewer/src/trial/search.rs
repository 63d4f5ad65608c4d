//! Searches for a counterexample to a claim.

use kvorum::script::ScriptError;

use super::checks::{FaultScope, RunResult, covered_faults, plan_runs, test_claim};
use super::finding::{ClaimFinding, ClaimStatus, ExampleRun, FaultTally, SearchProgress};
use super::{RunSpec, search_any_claim, system};
use crate::design::{Claim, Design};
use crate::fault::InterviewFault;
use crate::scenario::OperationKind;

/// Tries every planned run of a claim, one fault after another, and stops at the first counterexample. It calls
/// `progress` after each run, and doesn't look for a cure.
pub fn search_claim(
    design: &Design,
    claim: &Claim,
    progress: &mut dyn FnMut(SearchProgress),
) -> ClaimFinding {
    search_any_claim(design, &claim.into(), progress)
}

/// Runs the targeted schedules for one store, under the faults in `scope`.
pub(super) fn search_store(
    design: &Design,
    claim: &Claim,
    scope: FaultScope,
    progress: &mut dyn FnMut(SearchProgress),
) -> ClaimFinding {
    let mut finding =
        ClaimFinding::untested("None of this scenario's failures tests this claim.".to_owned());
    finding.claim = claim.to_string();
    let mut best: Option<(usize, ExampleRun)> = None;
    let mut broken = 0;
    for fault in scope.faults(design, claim) {
        for run_spec in plan_runs(design, claim, fault) {
            if crate::cancel::is_canceled() {
                return finding;
            }
            let result = test_claim(design, claim, fault, run_spec);
            finding.runs += 1;
            progress(SearchProgress {
                claim: finding.claim.clone(),
                curing: false,
                runs: finding.runs,
            });
            match result {
                RunResult::Failed(run) => return mark_refuted(finding, run),
                RunResult::Passed { run, degraded } => {
                    add_run_to_fault_tally(&mut finding.faults, &run);
                    // The most instructive passing run has a visible fault that the clients noticed.
                    let interest = usize::from(!run.hit.nodes.is_empty()) + usize::from(degraded);
                    if best.as_ref().is_none_or(|(most, _)| interest > *most) {
                        best = Some((interest, run));
                    }
                }
                RunResult::Inconclusive(why) => finding.summary = why,
                RunResult::Broken(_) => broken += 1,
            }
        }
    }
    let store_runs = finding.runs;
    let design = &match scope {
        FaultScope::Always => design.clone(),
        _ => design.with_single_region(),
    };
    let (mut inconclusive, mut assumptions) = (None, String::new());
    for part in system::test_non_store_components(design, claim) {
        if !part.have_passed() {
            inconclusive.get_or_insert(part.name);
        } else if !part.assumption.is_empty() {
            assumptions += &format!(" {}", part.assumption);
        }
        for result in part.results {
            finding.runs += 1;
            progress(SearchProgress {
                claim: finding.claim.clone(),
                curing: false,
                runs: finding.runs,
            });
            match result {
                RunResult::Failed(run) => return mark_refuted(finding, run),
                RunResult::Passed { run, .. } => add_run_to_fault_tally(&mut finding.faults, &run),
                RunResult::Inconclusive(_) => {}
                RunResult::Broken(_) => broken += 1,
            }
        }
    }
    let untested = inconclusive.map(|part| format!("The runs with {part} didn't test this claim."));
    let runs = finding.runs;
    if broken > 0 {
        finding.summary = format!(
            "The simulator couldn't finish {broken} of {runs} runs, so this claim isn't judged. \
             That is a bug in Kvorum, and says nothing about your design."
        );
    } else if let Some(reason) = untested.filter(|_| best.is_some()) {
        finding.summary =
            format!("{reason} The store alone had no counterexample in {store_runs} runs.");
    } else if let Some((_, run)) = best {
        let tested: u32 = finding.faults.iter().map(|fault| fault.runs).sum();
        let faults = finding.faults.iter().filter(|fault| fault.id != "quiet");
        let under = match faults.count() {
            0 => "without a failure".to_owned(),
            1 => "under 1 kind of failure".to_owned(),
            count => format!("under {count} kinds of failure"),
        };
        finding.status = ClaimStatus::Held;
        finding.example = Some(run);
        finding.summary = match tested == runs {
            true => format!("No counterexample in {runs} runs {under}."),
            false => format!(
                "No counterexample in {runs} runs, of which {tested} tested the claim {under}."
            ),
        };
        finding.summary += &assumptions;
    } else if runs > 0 {
        finding.summary = format!("None of {runs} runs tested this claim. {}", finding.summary);
    }
    finding
}

pub(super) fn mark_refuted(mut finding: ClaimFinding, run: ExampleRun) -> ClaimFinding {
    add_run_to_fault_tally(&mut finding.faults, &run);
    finding.status = ClaimStatus::Fell;
    finding.summary = format!("Run {} found this counterexample.", finding.runs);
    finding.example = Some(run);
    finding
}

/// Returns the first error in the scripts that test a claim. Such an error is a bug in this crate or in a fault file,
/// so only tests and scenario authors need it.
#[must_use]
pub fn script_error(design: &Design, claim: &Claim) -> Option<ScriptError> {
    let store_runs = covered_faults(design, claim).into_iter().flat_map(|fault| {
        let run_specs = plan_runs(design, claim, fault).into_iter();
        run_specs.map(move |run_spec| test_claim(design, claim, fault, run_spec))
    });
    let part_runs = system::test_non_store_components(design, claim).flat_map(|part| part.results);
    store_runs.chain(part_runs).find_map(|result| match result {
        RunResult::Broken(error) => Some(error),
        _ => None,
    })
}

/// Sends each operation once under a fault, and returns any error in the script.
pub(crate) fn rehearse_fault(design: &Design, fault: &InterviewFault) -> Option<ScriptError> {
    let store = design.with_store_only();
    design.scenario.operations.iter().find_map(|operation| {
        let name = operation.name.clone();
        // Only a run that looks for a lost write goes on to end the fault.
        let claim = match operation.kind {
            OperationKind::Read => Claim::Answered(name),
            _ => Claim::Kept(name),
        };
        match test_claim(&store, &claim, fault, RunSpec::PLAIN) {
            RunResult::Broken(error) => Some(error),
            _ => None,
        }
    })
}

pub(super) fn add_run_to_fault_tally(faults: &mut Vec<FaultTally>, run: &ExampleRun) {
    match faults.iter_mut().find(|fault| fault.id == run.fault) {
        Some(fault) => fault.runs += 1,
        None => faults.push(FaultTally {
            id: run.fault.clone(),
            title: run.title.clone(),
            runs: 1,
        }),
    }
}
