//! Describes the course's exercises to the study plan.

use kvorum_course::exercise::{coding_round, exercises};
use kvorum_course::hunt::hunts;
use kvorum_course::is_staff_practice;
use kvorum_project::stages::STAGES;
use kvorum_quiz::STAFF_CHAPTER;
use kvorum_quiz::exercise::{ExerciseOutline, project_stage_item_id};

/// Returns the chapter that lists and plans an exercise or a bug hunt, given its item id and its own lesson.
pub(crate) fn practice_chapter(item: &str, lesson: u8) -> u8 {
    if is_staff_practice(item) {
        STAFF_CHAPTER
    } else {
        lesson
    }
}

/// Returns an outline of every exercise, followed by the bug hunts of the staff-level chapter and the stages of the
/// project. The exercises are in course order, except that the coding round comes last, in its own order.
#[must_use]
pub fn exercise_outlines() -> Vec<ExerciseOutline> {
    let regular = exercises().iter().filter(|one| !one.is_coding_round());
    let cards = regular
        .chain(coding_round())
        .map(|one| (&one.card, one.is_coding_round()));
    let outlines = cards.map(|(card, is_coding_round)| ExerciseOutline {
        id: card.id.clone(),
        number: card.number.clone(),
        title: card.title.clone(),
        lesson: practice_chapter(&card.id, card.lesson()),
        difficulty: card.difficulty,
        minutes: card.minutes,
        concepts: card.concepts.clone(),
        builds_on: card.builds_on.clone(),
        is_coding_round,
    });
    let hunts = hunts()
        .iter()
        .filter(|hunt| is_staff_practice(&hunt.item_id()));
    let hunts = hunts.map(|hunt| ExerciseOutline {
        id: hunt.item_id(),
        number: hunt.number.to_string(),
        title: hunt.title.clone(),
        lesson: STAFF_CHAPTER,
        difficulty: hunt.difficulty,
        minutes: hunt.minutes,
        concepts: Vec::new(),
        builds_on: Vec::new(),
        is_coding_round: false,
    });
    let stages = STAGES.iter().map(|stage| ExerciseOutline {
        id: project_stage_item_id(stage.number),
        number: stage.number.to_string(),
        title: stage.title().to_owned(),
        lesson: stage.lesson,
        difficulty: stage.difficulty(),
        minutes: stage.minutes,
        concepts: Vec::new(),
        builds_on: (1..stage.number).map(project_stage_item_id).collect(),
        is_coding_round: false,
    });
    outlines.chain(hunts).chain(stages).collect()
}
