//! Builds the question of which saving a design can afford. A saving is right only if every requirement still holds, with
//! headroom.

use kvorum::base::hash::hash64;
use kvorum_design_scenarios::internal::methods::*;
use kvorum_estimator::Catalog;
use kvorum_estimator::internal::UTILIZATION_TARGET;

use super::experiment::{option, run_load};
use super::subject::QuestionSubject;
use super::template::SavingOption;
use super::{BoardQuestion, QuestionRun};
use crate::design::Design;
use crate::design::board::RunnableDesign;
use crate::requirements::{LOAD_FAULT_PREFIX, LoadCase, RequirementTest};
use crate::trial::{ClaimFinding, ClaimStatus};

/// The most savings that one question offers.
const SAVINGS_MAX: usize = 3;

enum SavingOutcome {
    Affordable,
    Fails(Box<ClaimFinding>),
    /// A check is untested, or holds only without the headroom that the capacity estimate plans for.
    Unclear,
}

/// Returns whether a finding is a run under load in which some resource has no headroom.
fn lacks_headroom(finding: &ClaimFinding) -> bool {
    let utilization = finding.example.as_ref().and_then(|run| {
        // A spike may use up the headroom, but it must not exceed the capacity.
        let limit = match run.fault.strip_prefix(LOAD_FAULT_PREFIX)? {
            "peak" | "zone" => UTILIZATION_TARGET,
            "spike" => 1.0,
            _ => return None,
        };
        let runnable = RunnableDesign::parse(&run.script, Catalog::built_in()).ok()?;
        Some(run_load(runnable.graph())?.bottleneck.utilization / limit)
    });
    utilization.is_some_and(|it| it > 1.0)
}

/// The checks under load are last in the list and the quickest, so they run first. The plain peak leads them, because a
/// design that fails it also fails the others, whose names would suggest the wrong cause.
fn judge_saving(design: &Design, subject: &QuestionSubject) -> SavingOutcome {
    let mut outcome = SavingOutcome::Affordable;
    let mut checks = Vec::from_iter(subject.requirements.checks().iter().rev());
    checks.sort_by_key(|it| !matches!(it.test(), RequirementTest::Load(LoadCase::Peak)));
    for check in checks {
        let finding = ClaimFinding::from(check.check(design, subject.effort.clone(), &mut || {}));
        match finding.status {
            ClaimStatus::Fell => return SavingOutcome::Fails(finding.into()),
            ClaimStatus::Held if lacks_headroom(&finding) => outcome = SavingOutcome::Unclear,
            ClaimStatus::Held => {}
            _ => return SavingOutcome::Unclear,
        }
    }
    outcome
}

pub(super) fn find_affordable_saving(
    subject: &QuestionSubject,
    savings: &[SavingOption],
) -> BoardQuestion {
    let (mut question, mut results) = (BoardQuestion::default(), Vec::new());
    let mut has_affordable = false;
    for (text, design) in savings.iter().filter_map(|it| subject.with_saving(it)) {
        let (verb, rest) = text.split_once(' ').unwrap_or((&text, ""));
        let condition = format!("If you {} {rest}", verb.to_lowercase());
        match judge_saving(&design, subject) {
            SavingOutcome::Affordable if !has_affordable => {
                has_affordable = true;
                results.push(format!("{condition}, every requirement still holds."));
                question.options.push(option(&text, true));
            }
            SavingOutcome::Fails(unmet) => {
                results.push(format!(
                    "{condition}, the design fails \"{}\".",
                    unmet.claim
                ));
                let run = unmet
                    .example
                    .filter(|it| it.fault.starts_with(LOAD_FAULT_PREFIX));
                let run = run.map(|it| QuestionRun {
                    design: it.script,
                    ..QuestionRun::default()
                });
                if question.run.is_none() && run.is_some() {
                    results.push("The saved run shows that case.".to_owned());
                }
                question.run = question.run.or(run);
                question.options.push(option(&text, false));
            }
            // An unclear saving has no answer, and a second affordable one would reward guessing.
            _ => {}
        }
        if question.options.len() == SAVINGS_MAX {
            break;
        }
    }
    question
        .options
        .sort_by_key(|it| hash64(it.text.as_bytes()));
    question.options.push(option(
        "None, because a requirement would fail",
        !has_affordable,
    ));
    question.why = results.join(" ");
    question
}
