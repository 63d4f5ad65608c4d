//! Describes the course's exercises to the study plan.

use kvorum_lessons::exercise::exercises;
use kvorum_quiz::exercise::ExerciseOutline;

/// Returns an outline of every exercise, in course order.
#[must_use]
pub fn exercise_outlines() -> Vec<ExerciseOutline> {
    let cards = exercises()
        .iter()
        .map(|one| (&one.card, one.is_coding_round()));
    let outlines = cards.map(|(card, is_coding_round)| ExerciseOutline {
        id: card.id.clone(),
        number: card.number.clone(),
        title: card.title.clone(),
        lesson: card.lesson(),
        difficulty: card.difficulty,
        minutes: card.minutes,
        concepts: card.concepts.clone(),
        builds_on: card.builds_on.clone(),
        is_coding_round,
    });
    outlines.collect()
}
