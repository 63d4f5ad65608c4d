//! Lint rules for the bank's coverage of lessons, question types, difficulties, the exam, polls and misconceptions.
//! Also checks tags and hints.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::report::{BankFigure, LintReport};
use crate::bank::{Bank, Body, Question};

/// The valid question tags.
const TAGS: [&str; 6] = [
    "mechanism",
    "failure",
    "number",
    "system",
    "trap",
    "scenario",
];
/// The names of all question types.
const KINDS: [&str; 6] = [
    "single", "multiple", "numeric", "ordering", "short", "predict",
];
/// The minimum numbers of questions in the whole bank and in each lesson.
const QUESTIONS_MIN: usize = 130;
const LESSON_QUESTIONS_MIN: usize = 12;
/// The minimum number of prediction questions.
const PREDICT_MIN: usize = 25;
/// The allowed percentage of questions that are predictions, numeric or tagged `scenario`.
const ACTIVE: RangeInclusive<f64> = 40.0..=100.0;
/// The target percentage of questions at each difficulty from 1 to 5, and the allowed deviation in percentage points.
const DIFFICULTIES: [f64; 5] = [15.0, 25.0, 30.0, 20.0, 10.0];
const DIFFICULTY_OFF_MAX: f64 = 6.0;
/// The allowed percentage of questions reserved for the final exam.
const EXAM: RangeInclusive<f64> = 12.0..=18.0;

pub(super) fn check_coverage(bank: &Bank, report: &mut LintReport) {
    for question in bank.questions() {
        if question.tags.is_empty() {
            report.add_question_finding(question, "tags", "it has no tags");
        }
        for tag in &question.tags {
            if !TAGS.contains(&tag.as_str()) {
                let message = format!("no tag '{tag}'; valid tags: {}", TAGS.join(", "));
                report.add_question_finding(question, "tags", message);
            }
        }
        if question.hint.is_none() {
            report.add_question_finding(question, "hint", "it has no hint");
        }
    }
    check_minimum_counts(bank, report);
    check_type_fractions(bank, report);
    check_lesson_coverage(bank, report);
}

fn check_minimum_counts(bank: &Bank, report: &mut LintReport) {
    let all = bank.questions().len();
    let kinds: BTreeSet<&str> = bank.questions().iter().map(|q| q.body.kind()).collect();
    let missing = KINDS.iter().filter(|kind| !kinds.contains(*kind));
    let missing: Vec<String> = missing.map(|kind| format!("no {kind} question")).collect();
    let predictions = count_questions(bank, |question| question.body.kind() == "predict");
    report.add_statistic(
        "coverage",
        BankFigure::from_count("questions", all, QUESTIONS_MIN),
    );
    report.add_statistic(
        "types",
        BankFigure {
            name: "types of questions".to_owned(),
            value: kinds.len().to_string(),
            limit: "all six".to_owned(),
            holds: missing.is_empty(),
            against: missing,
        },
    );
    report.add_statistic(
        "types",
        BankFigure::from_count("predictions", predictions, PREDICT_MIN),
    );
}

fn check_type_fractions(bank: &Bank, report: &mut LintReport) {
    let all = bank.questions().len();
    let active = count_questions(bank, |question| {
        matches!(question.body, Body::Predict { .. } | Body::Numeric { .. })
            || question.tags.iter().any(|tag| tag == "scenario")
    });
    let figure = BankFigure::from_fraction("predict, numeric or scenario", active, all, ACTIVE);
    report.add_statistic("active", figure);
    for (difficulty, wanted) in (1..).zip(DIFFICULTIES) {
        let of_it = count_questions(bank, |question| question.difficulty == difficulty);
        let limits = wanted - DIFFICULTY_OFF_MAX..=wanted + DIFFICULTY_OFF_MAX;
        let name = format!("difficulty {difficulty}");
        report.add_statistic(
            "difficulty",
            BankFigure::from_fraction(name, of_it, all, limits),
        );
    }
    let exam = count_questions(bank, |question| question.is_exam);
    report.add_statistic(
        "exam",
        BankFigure::from_fraction("reserved for the exam", exam, all, EXAM),
    );
}

fn check_lesson_coverage(bank: &Bank, report: &mut LintReport) {
    for lesson in bank.lessons() {
        let questions = bank.lesson_questions(lesson);
        let exam = questions.iter().filter(|q| q.is_exam).count();
        let polls = usize::from(bank.poll(lesson).is_some());
        for (rule, what, count, min) in [
            (
                "coverage",
                "questions",
                questions.len(),
                LESSON_QUESTIONS_MIN,
            ),
            ("exam", "reserved for the exam", exam, 1),
            ("polls", "polls", polls, 1),
        ] {
            let name = format!("lesson {lesson}: {what}");
            report.add_statistic(rule, BankFigure::from_count(name, count, min));
        }
    }
}

/// Checks that every misconception is used by some question. References to unknown misconceptions are already rejected
/// when the bank is loaded.
pub(super) fn check_misconceptions_used(bank: &Bank, report: &mut LintReport) {
    let named = bank.questions().iter().flat_map(Question::misconceptions);
    let named: BTreeSet<&str> = named
        .map(|misconception| misconception.id.as_str())
        .collect();
    let ids = bank.misconceptions().map(|misconception| &misconception.id);
    let unused: Vec<String> = ids
        .filter(|id| !named.contains(id.as_str()))
        .cloned()
        .collect();
    report.add_statistic(
        "misconceptions",
        BankFigure {
            name: "unused misconceptions".to_owned(),
            value: unused.len().to_string(),
            limit: "none".to_owned(),
            holds: unused.is_empty(),
            // Don't list them for a draft bank, where nearly all of them would be unused.
            against: if report.whole { unused } else { Vec::new() },
        },
    );
}

fn count_questions(bank: &Bank, is_counted: impl Fn(&Question) -> bool) -> usize {
    bank.questions().iter().filter(|q| is_counted(q)).count()
}
