//! The first release's results of testing a design, which cover only the claims about the store.

use std::sync::LazyLock;

use kvorum_design_check::internal::{
    FAULT_TABLE, LOAD_FAULT_PREFIX, SYSTEM_FAULT_PREFIX, parse_fault, runnable_script,
};

use crate::cost::Cost;
use crate::design::{Claim, Design};
use crate::fault::{self, InterviewFault};
use crate::scenario::Scenario;
use crate::trial::{ClaimFinding, ClaimStatus, ComparedRow, missing_claims, search, search_claim};

/// The outcome of testing one claim under a scenario's faults. [`ClaimFinding`] has more detail.
#[derive(Clone, Debug, PartialEq)]
pub struct ClaimOutcome {
    /// The claim that was tested.
    pub claim: Claim,
    /// Whether the claim was tested, and passed under every fault.
    pub held: bool,
    /// The fault that `why` and `script` describe. If the claim failed, it is the first fault under which it did.
    pub under: &'static InterviewFault,
    /// A one-sentence explanation of the outcome.
    pub why: String,
    /// A script that reproduces the outcome with `kvorum run`. For a run of the whole design, its comments list the steps.
    pub script: String,
    /// The 1-based number of the script line that failed, if any.
    pub step: Option<usize>,
    /// A description of a design change that makes a failed claim pass, and of any claim that it breaks. `None`
    /// if there is no such change.
    pub would_hold: Option<String>,
}

/// The results of testing a design.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The outcome of each claim, in the order of the design file.
    pub claims: Vec<ClaimOutcome>,
    /// The claims that the prompt requires but the design doesn't make.
    pub unclaimed: Vec<Claim>,
    /// The design's node count, storage size and latencies.
    pub cost: Cost,
}

/// Tests a design under every fault of its scenario. `told` is called with each claim's outcome, in the order of the
/// design file.
pub fn run(
    scenario: &'static Scenario,
    design: &Design,
    told: &mut dyn FnMut(&ClaimOutcome),
) -> Trial {
    let findings = design.claims.iter().zip(search(design, &mut |_| {}).claims);
    let claims = findings.map(|(claim, finding)| claim_outcome(design, claim, finding));
    Trial {
        claims: claims.inspect(|outcome| told(outcome)).collect(),
        unclaimed: missing_claims(scenario, design),
        cost: Cost::for_design(design),
    }
}

/// Tests one claim under each relevant fault and stops at the first failure. It doesn't search for a fix.
#[must_use]
pub fn try_claim(design: &Design, claim: &Claim) -> ClaimOutcome {
    claim_outcome(design, claim, search_claim(design, claim, &mut |_| {}))
}

fn claim_outcome(design: &Design, claim: &Claim, finding: ClaimFinding) -> ClaimOutcome {
    let scenario = design.scenario;
    let run = finding.example.as_ref();
    let under = run.and_then(|run| {
        let id = run.fault.trim_start_matches(SYSTEM_FAULT_PREFIX);
        let id = if id.starts_with(LOAD_FAULT_PREFIX) {
            "load"
        } else {
            id
        };
        // These faults have no script, so the result gets only their ID and description.
        static UNSCRIPTED: LazyLock<Vec<InterviewFault>> = LazyLock::new(|| {
            let rows = FAULT_TABLE.iter().map(|it| (it.id, it.description));
            let rows = rows.chain([("load", "The design runs at its full load.")]);
            rows.map(|it| parse_fault(it.0, it.1)).collect()
        });
        scenario
            .fault(id)
            .or(fault::find_built_in(id))
            .or(UNSCRIPTED.iter().find(|it| it.id == id))
    });
    ClaimOutcome {
        claim: claim.clone(),
        held: finding.status == ClaimStatus::Held,
        under: under.unwrap_or(&scenario.faults[0]),
        why: match run {
            Some(run) => format!("{} {}", run.why, finding.summary),
            None => finding.summary.clone(),
        },
        script: run
            .map(|run| runnable_script(&run.script).to_owned())
            .unwrap_or_default(),
        step: run.and_then(|run| run.step),
        would_hold: finding.cure.map(|cure| cure.text),
    }
}

impl Trial {
    /// Compares each claim's result and the costs with those of an earlier design's trial.
    #[must_use]
    pub fn compare(&self, before: &Self) -> Vec<ComparedRow> {
        let said = |trial: &Self, claim: &Claim| {
            let outcome = trial.claims.iter().find(|outcome| outcome.claim == *claim);
            match outcome {
                None => "not claimed".to_owned(),
                Some(outcome) if outcome.held => "passes".to_owned(),
                Some(outcome) if outcome.script.is_empty() && outcome.under.id != "load" => {
                    "untested".to_owned()
                }
                Some(outcome) => format!("fails: {}", outcome.under.id),
            }
        };
        let mut claims: Vec<&Claim> = Vec::new();
        for outcome in before.claims.iter().chain(&self.claims) {
            if !claims.contains(&&outcome.claim) {
                claims.push(&outcome.claim);
            }
        }
        let claims = claims.into_iter().map(|claim| ComparedRow {
            what: claim.to_string(),
            before: said(before, claim),
            after: said(self, claim),
        });
        claims
            .chain(self.cost.comparison_rows(&before.cost))
            .collect()
    }
}
