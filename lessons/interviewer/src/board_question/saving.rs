//! Builds the question of which saving a design can afford. A saving is right only if every requirement still holds.

use kvorum::base::hash::hash64;

use super::experiment::option;
use super::subject::QuestionSubject;
use super::template::SavingOption;
use super::{BoardQuestion, QuestionRun};
use crate::design::Design;
use crate::requirements::{LOAD_FAULT_PREFIX, Requirements};
use crate::trial::{ClaimFinding, ClaimStatus};

/// The most savings that one question offers.
const SAVINGS_MAX: usize = 3;

/// Returns a check that doesn't hold. The checks under load are last in the list and the quickest, so they run first.
fn find_unmet_check(design: &Design, requirements: &Requirements) -> Option<ClaimFinding> {
    let checks = requirements.checks().iter().rev();
    checks
        .map(|it| it.run(design, &mut |_| {}))
        .find(|it| it.status != ClaimStatus::Held)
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
        match find_unmet_check(&design, &subject.requirements) {
            None if !has_affordable => {
                has_affordable = true;
                results.push(format!("{condition}, every requirement still holds."));
                question.options.push(option(&text, true));
            }
            Some(unmet) if unmet.status == ClaimStatus::Fell => {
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
            // An untested saving has no answer, and a second affordable one would reward guessing.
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
        "None, because each one breaks a requirement",
        !has_affordable,
    ));
    question.why = results.join(" ");
    question
}
