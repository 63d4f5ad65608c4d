//! Detects near-duplicate questions by their word overlap.

use std::collections::BTreeSet;

use super::report::{BankFigure, LintReport, truncate_stem};
use crate::bank::{Bank, Body, Question};

/// The word overlap, in percent, at which two questions count as duplicates. Distinct questions about the same
/// mechanism usually stay below 50%.
pub(super) const ALIKE_MIN: usize = 55;

pub(super) fn check_duplicates(bank: &Bank, report: &mut LintReport) {
    let mut closest = (0, Vec::new());
    let words: Vec<BTreeSet<String>> = bank.questions().iter().map(question_words).collect();
    for (later, question) in bank.questions().iter().enumerate() {
        for (earlier, other) in bank.questions()[..later].iter().enumerate() {
            let shared = similarity_percent(&words[earlier], &words[later]);
            if shared > closest.0 {
                closest = (
                    shared,
                    vec![truncate_stem(&other.stem), truncate_stem(&question.stem)],
                );
            }
            if shared >= ALIKE_MIN {
                let message = format!(
                    "{shared}% of its words are shared with {}: {}",
                    other.id,
                    truncate_stem(&other.stem)
                );
                report.add_question_finding(question, "duplicates", message);
            }
        }
    }
    let (shared, against) = closest;
    report.figures.push(BankFigure {
        name: "words shared by the two closest questions".to_owned(),
        value: format!("{shared}%"),
        limit: format!("below {ALIKE_MIN}%"),
        holds: shared < ALIKE_MIN,
        against,
    });
}

/// Returns the words of a question's text. For a prediction this includes the script, because many predictions just ask
/// "what is printed?".
fn question_words(question: &Question) -> BTreeSet<String> {
    let script = match &question.body {
        Body::Predict { script, .. } => script.as_str(),
        _ => "",
    };
    word_set(&format!("{} {script}", question.stem))
}

/// Returns the set of lowercase words in `text`.
pub(super) fn word_set(text: &str) -> BTreeSet<String> {
    let is_inside = |c: char| c.is_alphanumeric() || matches!(c, '=' | '_');
    text.to_lowercase()
        .split(|c| !is_inside(c))
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Returns the Jaccard similarity of two word sets (intersection over union), in percent.
pub(super) fn similarity_percent(one: &BTreeSet<String>, other: &BTreeSet<String>) -> usize {
    let shared = one.intersection(other).count();
    100 * shared / (one.len() + other.len() - shared).max(1)
}
