//! Chooses a unit's questions from the bank, and inserts some between its steps.

use kvorum_quiz::bank::Body;
use kvorum_quiz::{Bank, Question};

use super::PathError;
use super::parse::{Step, Unit};

/// The most steps in a row that only ask the learner to read.
const PASSIVE_STEPS_MAX: usize = 4;
/// The fewest questions that a unit can have. Readiness needs two different ones, and review rotates them.
const QUESTIONS_MIN: usize = 4;
/// A question that is harder than this is asked after the others.
const DIFFICULTY_MAX: u8 = 3;

/// Inserts questions between the steps of `unit`. Returns the IDs of all questions that count for it, in the order to
/// ask them. The follow-up and those that it names come first. An inserted one comes after those that the learner
/// hasn't seen.
pub(super) fn assign_questions(unit: &mut Unit<'_>, bank: &Bank) -> Result<Vec<String>, PathError> {
    for id in std::iter::once(&unit.follow_up.id).chain(&unit.follow_up.then) {
        check_follow_up(unit, id, bank)?;
    }
    for id in &unit.follow_up.credited {
        let found = bank.questions().iter().find(|it| short_id(it) == *id);
        if found.is_none_or(|it| unit.teaches(&it.anchor)) {
            let message = format!(
                "credited '{id}' must be a question that this unit no longer asks; remove it"
            );
            return Err(unit.lesson.error(unit.follow_up.line, message));
        }
    }
    let mut others = Vec::from_iter(bank.questions().iter().filter(|it| {
        unit.teaches(&it.anchor) && unfit_reason(it).is_none() && short_id(it) != unit.follow_up.id
    }));
    let count = others.len() + 1;
    if count < QUESTIONS_MIN {
        let message = format!(
            "unit '{}' has {count} questions, and needs {QUESTIONS_MIN}; anchor more in its steps, in quizzes/bank",
            unit.id
        );
        return Err(unit.lesson.error(unit.line, message));
    }
    let then = &unit.follow_up.then;
    let rank = |question: &Question| then.iter().position(|id| *id == short_id(question));
    let spare = Vec::from_iter(others.iter().copied().filter(|it| rank(it).is_none()));
    let inserted = insert_questions(&mut unit.steps, &spare);
    others.sort_by_key(|it| {
        let is_inserted = inserted.contains(&short_id(it));
        let rank = rank(it).unwrap_or(usize::MAX);
        (
            rank,
            it.difficulty > DIFFICULTY_MAX,
            is_inserted,
            it.difficulty,
        )
    });
    let others = others.into_iter().map(short_id);
    Ok(std::iter::once(unit.follow_up.id.clone())
        .chain(others)
        .collect())
}

/// Returns the first eight characters of a question's ID, by which the path names it.
fn short_id(question: &Question) -> String {
    format!("{:08x}", question.id.as_fields().0)
}

/// Returns why the path can't ask a question, if it can't.
fn unfit_reason(question: &Question) -> Option<&'static str> {
    match question.body {
        _ if question.is_exam => Some("is reserved for the exam"),
        Body::Short { .. } => Some("needs a written answer, which can't be graded reliably"),
        _ => None,
    }
}

fn check_follow_up(unit: &Unit<'_>, id: &str, bank: &Bank) -> Result<(), PathError> {
    let found = bank.questions().iter().find(|it| short_id(it) == id);
    let problem = match found {
        None => Some("isn't the first eight characters of an ID in quizzes/bank"),
        Some(question) if !unit.teaches(&question.anchor) => {
            Some("isn't anchored in a step that this unit shows")
        }
        Some(question) => unfit_reason(question),
    };
    problem.map_or(Ok(()), |problem| {
        let message = format!("follow-up '{id}' {problem}; choose another");
        Err(unit.lesson.error(unit.follow_up.line, message))
    })
}

fn is_passive(step: &Step) -> bool {
    match step {
        Step::Section(section) => {
            !section.text.contains("{{#lab ") && !section.text.contains("{{#dial ")
        }
        Step::Summary => true,
        Step::Challenge { .. } | Step::Question(_) | Step::Puzzle(_) | Step::Card { .. } => false,
    }
}

/// Interrupts each long run of passive steps with the easiest question about the steps so far, and returns their IDs.
/// Of equally easy questions, it takes the one about the latest step.
fn insert_questions(steps: &mut Vec<Step>, questions: &[&Question]) -> Vec<String> {
    let mut answerable: Vec<&Question> = Vec::new();
    let mut inserted = Vec::new();
    let mut passive = 0;
    for step in std::mem::take(steps) {
        if is_passive(&step) && passive >= PASSIVE_STEPS_MAX {
            let latest_first = (0..answerable.len()).rev();
            if let Some(at) = latest_first.min_by_key(|at| answerable[*at].difficulty) {
                let id = short_id(answerable.remove(at));
                steps.push(Step::Question(id.clone()));
                inserted.push(id);
                passive = 0;
            }
        }
        passive = if is_passive(&step) { passive + 1 } else { 0 };
        if let Step::Section(section) = &step {
            let ending = format!("#{}", section.anchor);
            let anchored = questions.iter().filter(|it| it.anchor.ends_with(&ending));
            answerable.extend(anchored.copied());
        }
        steps.push(step);
    }
    inserted
}
