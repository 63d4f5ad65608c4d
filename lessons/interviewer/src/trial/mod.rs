//! Tests a design in the simulator by injecting the interviewer's faults and checking each claim.
//!
//! For each claim and fault, a script is generated as it runs (`written_script`). Two clients on opposite sides of the
//! fault (`cast`) send requests that suit the design's data model (`client`). The checks are in `kept`, `served` and
//! `crowd`, and each ends with an assertion. No outcome is hard-coded: the engine produces the responses, and `kvorum
//! run` reproduces them from the same script.

mod answer;
mod cast;
mod checks;
mod client;
mod crowd;
mod kept;
mod mend;
mod rehearsal;
mod served;
mod written_script;

pub(super) use rehearsal::{Client, Rehearsal};

use super::cost::Cost;
use super::design::{Claim, Design};
use super::fault::InterviewFault;
use super::scenario::Scenario;
use checks::{ClaimRun, concerns, judge};

/// The outcome of testing one claim under a scenario's faults.
#[derive(Clone, Debug, PartialEq)]
pub struct ClaimOutcome {
    /// The claim that was tested.
    pub claim: Claim,
    /// Whether the claim passed under every fault.
    pub held: bool,
    /// The fault that `why` and `script` describe. It is the first fault under which the claim failed, or the last one
    /// tested if the claim passed.
    pub under: &'static InterviewFault,
    /// A one-sentence explanation of the outcome.
    pub why: String,
    /// A script that reproduces the outcome with `kvorum run`.
    pub script: String,
    /// The 1-based number of the script line that failed, if any.
    pub step: Option<usize>,
    /// A description of a single design change that makes a failed claim pass, and of any claim that it breaks. `None`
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

/// Tests a design under every fault of its scenario. `told` is called with each claim's outcome, in the order of the
/// design file.
pub fn run(
    scenario: &'static Scenario,
    design: &Design,
    told: &mut dyn FnMut(&ClaimOutcome),
) -> Trial {
    let tried = design.claims.iter().map(|claim| try_claim(design, claim));
    let mut claims: Vec<ClaimOutcome> = tried.collect();
    let held = claims.iter().filter(|outcome| outcome.held);
    let held: Vec<Claim> = held.map(|outcome| outcome.claim.clone()).collect();
    for outcome in &mut claims {
        if !outcome.held {
            outcome.would_hold = mend::mend(design, &outcome.claim, outcome.under, &held);
        }
        told(outcome);
    }
    let must = scenario.must.iter();
    let must = must.filter_map(|claim| Claim::read(scenario, claim).ok());
    Trial {
        claims,
        unclaimed: must
            .filter(|claim| !design.claims.contains(claim))
            .collect(),
        cost: Cost::of(design),
    }
}

/// Tests one claim under each relevant fault and stops at the first failure. It doesn't search for a fix.
#[must_use]
pub fn try_claim(design: &Design, claim: &Claim) -> ClaimOutcome {
    let faults = &design.scenario.faults;
    let concerned: Vec<&InterviewFault> = faults
        .iter()
        .filter(|fault| concerns(claim, fault))
        .collect();
    let (mut under, mut judged) = (&faults[0], None);
    for fault in concerned {
        under = fault;
        // A script error would be a bug in this module, and the tests cover every claim. Report it as a failed claim.
        let tried = judge(design, claim, fault).unwrap_or_else(|error| ClaimRun {
            held: false,
            why: format!("The simulation could not continue: {error}."),
            script: String::new(),
            step: None,
        });
        let fell = !tried.held;
        judged = Some(tried);
        if fell {
            break;
        }
    }
    let judged = judged.unwrap_or_else(|| ClaimRun {
        held: true,
        why: "None of this scenario's failures tests this claim.".to_owned(),
        script: String::new(),
        step: None,
    });
    ClaimOutcome {
        claim: claim.clone(),
        held: judged.held,
        under,
        why: judged.why,
        script: judged.script,
        step: judged.step,
        would_hold: None,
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
        claims.chain(self.cost.compare(&before.cost)).collect()
    }
}
