//! Decides where a chapter asks its questions.

use kvorum_quiz::Question;
use kvorum_quiz::path::{UnitStep, units};

const LAB: &str = "class=\"lab\"";

/// A step of a lesson, before any question is added.
pub(super) struct ReadingStep<'a> {
    /// The step's headings, each as `NN-name#heading`.
    pub anchors: Vec<String>,
    pub text: &'a str,
}

/// Returns whether a chapter asks `question`, because its author wants it there or the path asks it between two steps.
pub(super) fn is_in_chapter(question: &Question) -> bool {
    let own = question.id.to_string();
    let mut steps = units().iter().flat_map(|unit| &unit.steps);
    question.on_page
        || steps.any(|step| matches!(step, UnitStep::Question { id } if own.starts_with(id)))
}

/// Returns the questions to ask after each of `steps`. No question comes before the step that it is anchored in.
pub(super) fn place_questions<'q>(
    steps: &[ReadingStep<'_>],
    questions: &[&'q Question],
) -> Vec<Vec<&'q Question>> {
    let mut due: Vec<&Question> = Vec::new();
    let mut places = Vec::new();
    for (at, step) in steps.iter().enumerate() {
        let all = questions.iter().copied();
        due.extend(all.filter(|it| step.anchors.contains(&it.anchor)));
        // A question's explanation would give away the result of the lab on the same idea, so it waits for that lab.
        let is_next_lab = steps
            .get(at + 1)
            .is_some_and(|next| next.text.contains(LAB));
        places.push(match is_next_lab {
            true => Vec::new(),
            false => std::mem::take(&mut due),
        });
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the step after which a question is asked, among steps that are a lab (`L`) or text.
    fn place(steps: &str, anchor: usize) -> Vec<usize> {
        let bank = kvorum_quiz::Bank::embedded().unwrap();
        let question = Question {
            anchor: anchor.to_string(),
            ..bank.questions()[0].clone()
        };
        let steps = Vec::from_iter(steps.chars().enumerate().map(|(at, kind)| ReadingStep {
            anchors: vec![at.to_string()],
            text: if kind == 'L' { LAB } else { "" },
        }));
        let placed = place_questions(&steps, &[&question]);
        Vec::from_iter((0..placed.len()).filter(|at| !placed[*at].is_empty()))
    }

    #[test]
    fn a_question_follows_its_step_and_is_asked_once() {
        assert_eq!(place("..L..L", 3), [3]);
    }

    #[test]
    fn a_question_waits_for_the_lab_after_its_step() {
        assert_eq!(place("..L..L", 1), [2]);
    }
}
