//! Static lint checks, which don't run an exercise's Python or Java code.

use std::collections::BTreeSet;

use kvorum::base::rng::Rng;

use super::SEED;
use crate::catalogue::Exercise;
use crate::find;
use crate::form::Step;
use crate::language::Language;
use crate::levels::ExerciseLevels;

/// The minimum length of a solution line, in characters, that counts as a giveaway if a hint contains it.
const REVEALING_LINE_CHARS_MIN: usize = 24;
/// The maximum width of a line in the task, which is shown in the learner's file and in a terminal.
const TASK_COLUMNS_MAX: usize = 80;

/// Returns the problems in an exercise's metadata, task, hints and generated calls.
pub(super) fn lint_texts(exercise: &Exercise) -> Vec<String> {
    if let Some(levels) = ExerciseLevels::for_exercise(exercise) {
        let each = (1..=levels.count()).flat_map(|level| lint_texts(&levels.as_exercise(level)));
        return Vec::from_iter(BTreeSet::from_iter(each.chain(levels.lint())));
    }
    let mut findings = lint_card(exercise);
    findings.extend(lint_task(exercise));
    findings.extend(super::java_wording::lint_java_wording(exercise));
    findings.extend(lint_hints_and_starter(exercise));
    findings.extend(lint_steps(exercise));
    findings.extend(exercise.lint_script_round_trip());
    findings
}

fn lint_card(exercise: &Exercise) -> Vec<String> {
    let card = &exercise.card;
    let mut findings = Vec::new();
    let mut find_if = |is_wrong: bool, what: &str| {
        findings.extend(is_wrong.then(|| what.to_owned()));
    };
    find_if(
        !(1..=5).contains(&card.difficulty),
        "its difficulty must be from 1 to 5",
    );
    find_if(
        exercise.races.is_some() && !exercise.needs_threads(),
        "it has thread-safety tests, so it needs `threads = true`",
    );
    let follow_ups = exercise.follow_ups().len();
    find_if(
        follow_ups != exercise.follow_up_texts().count(),
        "a follow-up must be a question in quotes, and then its answer",
    );
    find_if(
        (follow_ups > 0) == exercise.is_round(),
        "it needs either `follow_up` or `follow_up_cards`",
    );
    find_if(card.mutants.len() < 3, "it needs at least three mutants");
    find_if(
        !exercise.path.ends_with(&format!("/{}", card.id)),
        "its folder name must match its id",
    );
    let others = card.builds_on.iter().filter(|other| find(other).is_none());
    findings
        .extend(others.map(|other| format!("it builds on '{other}', which is not an exercise")));
    findings
}

fn lint_task(exercise: &Exercise) -> Vec<String> {
    let mut findings = Vec::new();
    for language in Language::ALL {
        let title = language.title();
        for (line, text) in (1..).zip(exercise.task(language).lines()) {
            let columns = text.chars().count();
            if columns > TASK_COLUMNS_MAX {
                findings.push(format!(
                    "line {line} of task.md has {columns} columns in {title}; the limit is {TASK_COLUMNS_MAX}"
                ));
            }
            if text.contains("{{") {
                findings.push(format!(
                    "line {line} of task.md has no {title} wording; write {{{{Python|Java}}}}"
                ));
            }
        }
    }
    findings
}

/// Checks that no hint quotes the solution and that every placeholder in the starter is filled.
fn lint_hints_and_starter(exercise: &Exercise) -> Vec<String> {
    let mut findings = Vec::new();
    for language in Language::ALL {
        let given = exercise.starter(language);
        let lines = exercise.solution(language).lines().map(str::trim);
        let revealing =
            lines.filter(|line| line.len() >= REVEALING_LINE_CHARS_MIN && !given.contains(line));
        let hints = &exercise.card.hints;
        let quoted = revealing.filter(|line| hints.iter().any(|hint| hint.contains(line)));
        findings.extend(quoted.map(|line| format!("a hint gives away '{line}'")));
        let gaps = ["{{task}}", "{{example}}"].into_iter();
        let left = gaps.filter(|gap| given.contains(gap));
        findings.extend(left.map(|gap| format!("its starter has an unfilled '{gap}'")));
    }
    findings
}

/// Checks that the tests make only calls that the task allows and mentions.
fn lint_steps(exercise: &Exercise) -> Vec<String> {
    let checks = &exercise.checks;
    let task = exercise.task(Language::Python);
    let mut findings = Vec::new();
    let mut look = |from: &str, steps: &[Step]| {
        if !(checks.fits)(steps) {
            findings.push(format!(
                "'{from}' makes calls that the task does not allow: {steps:?}"
            ));
        }
        for step in steps.iter().filter(|step| step.method != "new") {
            if !task.contains(&format!("`{}", step.method)) {
                findings.push(format!("task.md does not mention `{}`", step.method));
            }
        }
    };
    for example in (checks.examples)() {
        look(example.name, &example.steps);
    }
    for rule in exercise.rules.iter().flat_map(|rules| rules()) {
        for steps in &rule.cases {
            look(rule.name, steps);
        }
    }
    let mut rng = Rng::from_seed(SEED);
    for property in checks.properties {
        for _ in 0..property.cases {
            look(property.name, &(property.draw)(&mut rng));
        }
    }
    findings.sort();
    findings.dedup();
    findings
}
