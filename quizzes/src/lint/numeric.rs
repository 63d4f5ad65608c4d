//! Lint rules for numeric questions. In every variant, each anticipated wrong answer must be distinguishable from the
//! correct answer and from the other wrong answers.

use super::report::LintReport;
use crate::bank::{Bank, Body, Question, Scale, WrongAnswer};
use crate::drawn::DrawnQuestion;

/// The minimum number of parameter combinations in a numeric question.
const COMBINATIONS_MIN: usize = 6;
/// The minimum number of anticipated wrong answers.
const WRONG_MIN: usize = 2;

pub(super) fn check_numeric_questions(bank: &Bank, report: &mut LintReport) {
    for question in bank.questions() {
        let Body::Numeric {
            answer,
            scale,
            wrong,
        } = &question.body
        else {
            continue;
        };
        let combinations = question.combinations();
        if combinations < COMBINATIONS_MIN {
            let message = format!(
                "its parameters have {combinations} combinations, expected at least {COMBINATIONS_MIN}"
            );
            report.add_question_finding(question, "numeric", message);
        }
        if wrong.len() < WRONG_MIN {
            let message = format!("it lists fewer than {WRONG_MIN} wrong answers");
            report.add_question_finding(question, "numeric", message);
        }
        if let Some(message) = find_ambiguous_variant(question, answer, scale, wrong) {
            report.add_question_finding(question, "numeric", message);
        }
    }
}

/// Describes the first variant in which a wrong answer is within the tolerance of the correct answer or of another
/// wrong answer.
fn find_ambiguous_variant(
    question: &Question,
    answer: &str,
    scale: &Scale,
    wrong: &[WrongAnswer],
) -> Option<String> {
    // The seeds from 0 to N - 1 cover all N parameter combinations.
    (0..question.combinations() as u64).find_map(|seed| {
        let asked = DrawnQuestion::new(question, seed);
        let mut known: Vec<(&str, f64)> = vec![(answer, asked.evaluate_validated(answer))];
        for wrong in wrong {
            let value = asked.evaluate_validated(&wrong.answer);
            let near = known.iter().find(|(_, known)| scale.is_within_tolerance(*known, value));
            if let Some((formula, other)) = near {
                return Some(format!(
                    "at {}: the wrong answer {} = {value} is within the tolerance of {formula} = {other}",
                    asked.format_parameters(),
                    wrong.answer
                ));
            }
            known.push((&wrong.answer, value));
        }
        None
    })
}
