//! Decides where a lesson asks its questions, so that the reader does something at least every third step.

use kvorum_quiz::Question;
use kvorum_quiz::bank::Body;

/// The most steps in a row that only ask the reader to read.
const PASSIVE_STEPS_MAX: usize = 2;
/// A question that is harder than this is chosen only if there is no other.
const DIFFICULTY_MAX: u8 = 3;
const LAB: &str = "class=\"lab\"";
/// What the HTML of a step contains if the step gives the reader something to do.
const ACTIVITIES: [&str; 4] = [LAB, "class=\"poll\"", "class=\"toy", "class=\"challenge"];

/// A step of a lesson, before any question is added.
pub(super) struct ReadingStep<'a> {
    /// The step's headings, each as `NN-name#heading`.
    pub anchors: Vec<String>,
    pub text: &'a str,
}

/// Returns the questions to ask after each of `steps`. No question comes before the step that it is anchored in.
pub(super) fn place_questions<'q>(
    steps: &[ReadingStep<'_>],
    questions: &[&'q Question],
) -> Vec<Vec<&'q Question>> {
    // The questions that the reader could answer but hasn't been asked, each with the index of its step.
    let mut ready: Vec<(usize, &Question)> = Vec::new();
    let mut due: Vec<&Question> = Vec::new();
    let mut passive = 0;
    let mut places = Vec::new();
    for (at, step) in steps.iter().enumerate() {
        let anchored = questions.iter().copied();
        let (wanted, optional): (Vec<_>, Vec<_>) = anchored
            .filter(|it| step.anchors.contains(&it.anchor))
            .partition(|it| it.on_page);
        due.extend(wanted);
        // A question's explanation would give away the result of the lab on the same idea, so it waits for that lab.
        let is_next_lab = steps
            .get(at + 1)
            .is_some_and(|next| next.text.contains(LAB));
        let mut asked = match is_next_lab {
            true => Vec::new(),
            false => std::mem::take(&mut due),
        };
        let optional = optional.into_iter().filter(|it| is_quick(it));
        ready.extend(optional.map(|question| (at, question)));
        passive = if is_active(step) { 0 } else { passive + 1 };
        let is_next_passive = steps.get(at + 1).is_some_and(|next| !is_active(next));
        if asked.is_empty() && passive >= PASSIVE_STEPS_MAX && is_next_passive {
            let best = (0..ready.len()).min_by_key(|index| {
                let (step, question) = ready[*index];
                let age = at - step;
                let is_hard = question.difficulty > DIFFICULTY_MAX;
                (is_hard, age / PASSIVE_STEPS_MAX, question.difficulty, age)
            });
            asked.extend(best.map(|index| ready.remove(index).1));
        }
        if !asked.is_empty() {
            passive = 0;
        }
        places.push(asked);
    }
    places
}

fn is_active(step: &ReadingStep<'_>) -> bool {
    ACTIVITIES.iter().any(|it| step.text.contains(it))
}

/// Returns whether a question may be asked between two steps. Writing a short answer takes too long on a phone.
fn is_quick(question: &Question) -> bool {
    !question.is_exam && !matches!(question.body, Body::Short { .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Places questions, given as their step, difficulty and `page` flag, among steps that are a lab (`L`) or text.
    fn places(steps: &str, questions: &[(usize, u8, bool)]) -> Vec<(usize, usize)> {
        let bank = kvorum_quiz::Bank::embedded().unwrap();
        let model = bank.questions().iter().find(|it| is_quick(it)).unwrap();
        let questions = Vec::from_iter(questions.iter().enumerate().map(|(index, it)| Question {
            stem: index.to_string(),
            anchor: it.0.to_string(),
            difficulty: it.1,
            on_page: it.2,
            ..model.clone()
        }));
        let steps = Vec::from_iter(steps.chars().enumerate().map(|(at, kind)| ReadingStep {
            anchors: vec![at.to_string()],
            text: if kind == 'L' { LAB } else { "" },
        }));
        let placed = place_questions(&steps, &Vec::from_iter(&questions));
        let mut found = Vec::new();
        for (at, asked) in placed.iter().enumerate() {
            found.extend(asked.iter().map(|it| (at, it.stem.parse().unwrap())));
        }
        found
    }

    #[test]
    fn the_easiest_recent_question_follows_two_passive_steps() {
        let questions = [(0, 1, false), (1, 2, false), (3, 3, false), (4, 1, false)];
        assert_eq!(places(".....", &questions), [(1, 0), (3, 2)]);
    }

    #[test]
    fn a_lab_makes_a_question_unnecessary_unless_its_author_wants_it_on_the_page() {
        assert_eq!(places("..L..L", &[(0, 1, false), (3, 1, false)]), []);
        assert_eq!(places("..L..L", &[(3, 5, true)]), [(3, 0)]);
        assert_eq!(places("..L..L", &[(1, 5, true)]), [(2, 0)]);
    }

    #[test]
    fn a_question_never_precedes_its_step_and_is_asked_once() {
        assert_eq!(places("........", &[(4, 1, false)]), [(4, 0)]);
    }
}
