//! Finds the quiz questions related to an exercise that the learner failed or needed hints for.

use crate::bank::Question;

/// A request to ask more questions on the topics of an exercise that the learner found hard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExerciseCall {
    /// The exercise's lesson number.
    pub lesson: u8,
    /// The concepts that the exercise practices. Questions that mention any of them get priority.
    pub concepts: Vec<String>,
    /// A short reason to show with the question.
    pub why: String,
}

impl ExerciseCall {
    /// Returns whether `question` is related to the exercise. It must be from the same lesson and mention one of the
    /// concepts, in the singular or plural.
    #[must_use]
    pub fn is_for(&self, question: &Question) -> bool {
        let text = [&question.stem, &question.explanation, &question.interview];
        let text = text.map(|part| part.to_lowercase()).join(" ");
        let is_said = |concept: &String| {
            let concept = concept.to_lowercase();
            text.contains(concept.strip_suffix('s').unwrap_or(&concept))
        };
        question.lesson == self.lesson && self.concepts.iter().any(is_said)
    }
}
