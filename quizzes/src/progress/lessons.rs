//! The learner's answers and exercises in each lesson.

use serde::Serialize;

use crate::lesson::{STAFF_CHAPTER, lesson_title};
use crate::plan_options::is_staff_level_planned;
use crate::store::{AttemptKind, RecordError, StudyStore};

/// What the learner has done in one lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LessonProgress {
    /// The lesson number.
    pub lesson: u8,
    /// The lesson's title.
    pub title: &'static str,
    /// The total number of quiz answers, including repeats.
    pub asked: u32,
    /// The total number of correct quiz answers.
    pub right: u32,
    /// The number of exercises attempted.
    pub exercises_tried: u32,
    /// The number of exercises passed.
    pub exercises_passed: u32,
    /// The time spent on the lesson's exercises, in minutes.
    pub exercise_minutes: u64,
}

/// Returns a row for each lesson, in order. Below the staff level, that chapter has one only if the learner has tried it.
pub(super) fn lesson_rows(store: &dyn StudyStore) -> Result<Vec<LessonProgress>, RecordError> {
    let quiz = store.lesson_counts(AttemptKind::Quiz)?;
    let exercises = store.lesson_counts(AttemptKind::Exercise)?;
    let mut rows = Vec::new();
    for lesson in 1..=STAFF_CHAPTER {
        let [quiz, exercises] =
            [&quiz, &exercises].map(|counts| counts.iter().find(|it| it.lesson == lesson));
        if lesson == STAFF_CHAPTER
            && quiz.or(exercises).is_none()
            && !is_staff_level_planned(store)?
        {
            continue;
        }
        rows.push(LessonProgress {
            lesson,
            title: lesson_title(lesson).unwrap_or_default(),
            asked: quiz.map_or(0, |it| it.asked),
            right: quiz.map_or(0, |it| it.right),
            exercises_tried: exercises.map_or(0, |it| it.distinct),
            exercises_passed: exercises.map_or(0, |it| it.ever_known),
            exercise_minutes: store.exercise_ms(lesson)?.div_ceil(60_000),
        });
    }
    Ok(rows)
}
