//! Checks a valid question bank against the authoring rules for quality.
//!
//! The result is a [`LintReport`] with the problems to fix, and statistics with their limits. Limits on counts and
//! percentages are enforced only if the bank covers every lesson. For a draft bank, they are only reported. Spelling is
//! checked only if the crate is built with the `spelling` feature.

mod choices;
mod coverage;
mod duplicates;
mod guessing;
mod numeric;
mod predict;
mod prompts;
mod reading;
mod report;
#[cfg(any(test, feature = "spelling"))]
mod spelling;
mod unstated;
mod written;

use crate::bank::Bank;

pub use guessing::measure_guessing_advantage;
pub use prompts::lint_prompts;
pub use report::{BankFigure, Finding, LintReport};
#[cfg(any(test, feature = "spelling"))]
pub use spelling::find_misspellings;

/// Checks a bank against every rule. `places` returns whether an anchor of the form `NN-name` or `NN-name#heading`
/// exists.
#[must_use]
pub fn lint(bank: &Bank, places: &dyn Fn(&str) -> bool) -> LintReport {
    lint_with_progress(bank, places, &mut |_, _| {})
}

/// Like [`lint`], but reports progress by calling `watch` with the completed and total numbers of prediction runs.
#[must_use]
pub fn lint_with_progress(
    bank: &Bank,
    places: &dyn Fn(&str) -> bool,
    watch: &mut dyn FnMut(usize, usize),
) -> LintReport {
    let mut report = LintReport::for_bank(bank);
    if let Err(error) = bank.check_draws() {
        // The remaining rules need to generate question variants, which would fail for this bank.
        report.add_bank_finding("draws", error.to_string());
        return report;
    }
    coverage::check_coverage(bank, &mut report);
    choices::check_choices(bank, &mut report);
    choices::check_option_length_bias(bank, &mut report);
    guessing::check_guessability(bank, &mut report);
    reading::check_readability(bank, &mut report);
    #[cfg(any(test, feature = "spelling"))]
    spelling::check_spelling(written::all_texts(bank), &mut report);
    duplicates::check_duplicates(bank, &mut report);
    coverage::check_misconceptions_used(bank, &mut report);
    check_anchors(bank, places, &mut report);
    numeric::check_numeric_questions(bank, &mut report);
    predict::check_predictions(bank, watch, &mut report);
    report
}

/// Returns only the bank's statistics and their limits, without running any prediction scripts.
#[must_use]
pub fn bank_statistics(bank: &Bank) -> Vec<BankFigure> {
    let mut report = LintReport::for_bank(bank);
    coverage::check_coverage(bank, &mut report);
    choices::check_option_length_bias(bank, &mut report);
    guessing::check_guessability(bank, &mut report);
    duplicates::check_duplicates(bank, &mut report);
    report.figures
}

/// Checks that the lesson sections linked from questions and misconceptions exist.
fn check_anchors(bank: &Bank, places: &dyn Fn(&str) -> bool, report: &mut LintReport) {
    for question in bank.questions() {
        if let Some(message) = missing_anchor_message(&question.anchor, places) {
            report.add_question_finding(question, "anchors", message);
        }
    }
    for misconception in bank.misconceptions() {
        if let Some(message) = missing_anchor_message(&misconception.anchor, places) {
            report.add_finding("anchors", &misconception.id, &misconception.name, message);
        }
    }
}

/// Returns an error message if `anchor` doesn't exist.
fn missing_anchor_message(anchor: &str, places: &dyn Fn(&str) -> bool) -> Option<String> {
    let expected = "expected a lesson folder, optionally with a #heading from that lesson";
    (!places(anchor)).then(|| format!("unknown anchor '{anchor}': {expected}"))
}

#[cfg(test)]
mod tests {
    use super::lint;
    use crate::bank::{Bank, BankFile};

    /// Generating a variant from an invalid bank can panic, so the linter must stop after reporting the error.
    #[test]
    fn linting_stops_when_a_question_variant_cannot_be_generated() {
        let question = r#"
[[question]]
id = "7a4e2f0c-3d55-4a0e-9f6b-0d2c8b1e5a10"
type = "numeric"
lesson = 2
difficulty = 2
tags = []
params = { nodes = [4, 5] }
stem = "s"
answer = "1 / (nodes - 5)"
tolerance = 0
wrong = [{ answer = 0, misconception = "even", feedback = "f" }]
explanation = "e"
interview = "i"
source = "s"
anchor = "02-x"
"#;
        let misconceptions = r#"
[[misconception]]
id = "even"
name = "n"
tempting = "t"
truth = "t"
where = "02-x"
"#;
        let file = |name, text| BankFile { name, text };
        let bank = Bank::load(
            &[file("bank/x.toml", question)],
            &file("m", misconceptions),
            &file("p", ""),
        )
        .unwrap();
        let report = lint(&bank, &|_| false);
        let [finding] = &report.findings[..] else {
            panic!("{}", report.render(80));
        };
        assert_eq!(finding.rule, "draws");
        let expected =
            "bank/x.toml: question 1 (7a4e2f0c-3d55-4a0e-9f6b-0d2c8b1e5a10), field 'answer'";
        assert!(finding.message.starts_with(expected), "{}", finding.message);
    }
}
