//! Lint rules for options, ordering items and key points. They check the counts, and that options are distinct, don't
//! refer to each other, and don't reveal the answer through their length.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::report::{BankFigure, LintReport, truncate_stem};
use crate::bank::{AnswerOption, Bank, Body, Question};
use crate::drawn::DrawnQuestion;

const SINGLE_OPTIONS: RangeInclusive<usize> = 4..=4;
const MULTIPLE_OPTIONS: RangeInclusive<usize> = 4..=6;
const ITEMS: RangeInclusive<usize> = 4..=6;
const POINTS: RangeInclusive<usize> = 3..=5;

/// The allowed percentage of single-choice questions in which the correct option is the longest, or the shortest.
/// `guessing` checks every rank, but these two figures also list the questions to edit.
const EXTREME_PERCENT: RangeInclusive<f64> = 0.0..=30.0;
/// A question is flagged if its wrong options are, on average, this many times as long as its correct ones.
const SHORTER_MAX: usize = 3;

/// Forbidden phrases that make an option refer to the other options.
const LAZY: [&str; 6] = [
    "all of the above",
    "none of the above",
    "all of these",
    "none of these",
    "both of the above",
    "both a and",
];

pub(super) fn check_choices(bank: &Bank, report: &mut LintReport) {
    for question in bank.questions() {
        let (what, count, wanted) = match &question.body {
            Body::Single(options) => ("options", options.len(), SINGLE_OPTIONS),
            Body::Multiple(options) => ("options", options.len(), MULTIPLE_OPTIONS),
            Body::Ordering { items, .. } => ("items", items.len(), ITEMS),
            Body::Short { points, .. } => ("keywords", points.len(), POINTS),
            Body::Numeric { .. } | Body::Predict { .. } => continue,
        };
        if !wanted.contains(&count) {
            let (least, most) = wanted.into_inner();
            let wanted = match least == most {
                true => least.to_string(),
                false => format!("{least} to {most}"),
            };
            let message = format!("it has {count} {what}, expected {wanted}");
            report.add_question_finding(question, what, message);
        }
        if let Some(options) = options(question) {
            check_options_distinct(question, options, report);
            if options.iter().all(AnswerOption::is_right) {
                report.add_question_finding(question, "options", "no option is wrong");
            }
        }
    }
}

fn options(question: &Question) -> Option<&[AnswerOption]> {
    match &question.body {
        Body::Single(options) | Body::Multiple(options) => Some(options),
        _ => None,
    }
}

fn check_options_distinct(question: &Question, options: &[AnswerOption], report: &mut LintReport) {
    let mut texts = BTreeSet::new();
    let mut feedback = BTreeSet::new();
    for option in options {
        let text = option.text.to_lowercase();
        if let Some(lazy) = LAZY.iter().find(|lazy| text.contains(**lazy)) {
            report.add_question_finding(question, "options", format!("an option says '{lazy}'"));
        }
        if !texts.insert(text) {
            let message = format!("two options say '{}'", option.text);
            report.add_question_finding(question, "options", message);
        }
        if !feedback.insert(option.feedback.to_lowercase()) {
            let message = format!("two options have the feedback '{}'", option.feedback);
            report.add_question_finding(question, "options", message);
        }
    }
}

/// Checks that the length of an option doesn't reveal whether it is correct.
pub(super) fn check_option_length_bias(bank: &Bank, report: &mut LintReport) {
    let mut longest = Vec::new();
    let (mut singles, mut shortest) = (0, Vec::new());
    for question in bank.questions() {
        let Some(options) = options(question) else {
            continue;
        };
        let [right, wrong] =
            [true, false].map(|is_right| option_lengths(question, options, is_right));
        if let Body::Single(_) = question.body {
            singles += 1;
            if right.iter().max() > wrong.iter().max() {
                longest.push(truncate_stem(&question.stem));
            }
            if right.iter().min() < wrong.iter().min() {
                shortest.push(truncate_stem(&question.stem));
            }
        }
        // Compare the mean lengths without division, by multiplying each sum by the other group's count.
        let mean = |ours: &[usize], theirs: &[usize]| ours.iter().sum::<usize>() * theirs.len();
        if mean(&right, &wrong) * SHORTER_MAX <= mean(&wrong, &right) && !wrong.is_empty() {
            let message = "the right option is far shorter than the wrong ones";
            report.add_question_finding(question, "lengths", message);
        }
    }
    let name = "single: the right option is the longest";
    let figure = BankFigure::from_fraction(name, longest.len(), singles, EXTREME_PERCENT);
    report.add_statistic("lengths", figure.with_offenders(longest));
    let name = "single: the right option is the shortest";
    let figure = BankFigure::from_fraction(name, shortest.len(), singles, EXTREME_PERCENT);
    report.add_statistic("lengths", figure.with_offenders(shortest));
}

/// Returns the lengths in characters of the correct options, or of the wrong ones, in the variant for seed 0.
fn option_lengths(question: &Question, options: &[AnswerOption], is_right: bool) -> Vec<usize> {
    let asked = DrawnQuestion::new(question, 0);
    let kept = options
        .iter()
        .filter(|option| option.is_right() == is_right);
    kept.map(|option| asked.fill_placeholders(&option.text).chars().count())
        .collect()
}
