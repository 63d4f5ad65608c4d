//! Measures progress against fixed goals for the whole course. Earlier releases showed this as the completion, so a plan
//! never starts below it.

use std::collections::{BTreeMap, BTreeSet};

use super::history::is_speaking_prompt_answer;
use super::marks::ShortReading;
use super::mocks;
use crate::finished::finishes_lesson;
use crate::lesson::{LESSON_COUNT, STAFF_CHAPTER};
use crate::plan_options::PlanLevel;
use crate::store::{Attempt, AttemptKind};

/// The number of each lesson's questions to answer correctly, and of its prompts to answer aloud.
const LESSON_QUESTIONS: usize = 15;
const LESSON_PROMPTS: usize = 3;
/// The number of practice answers, including reviews and wrong answers, so that a hard day also counts.
const PRACTICE_ANSWERS: usize = 250;
const EXAM_QUESTIONS: usize = 20;
const INTERVIEWS: usize = 2;

/// Returns the fraction of the goals that `attempts` reach, from 0 to 1.
pub(super) fn course_share(attempts: &[Attempt], level: PlanLevel) -> f64 {
    let is_staff = level == PlanLevel::Staff;
    let lessons = usize::from(LESSON_COUNT) + usize::from(is_staff);
    let in_course = || {
        attempts
            .iter()
            .filter(|attempt| is_staff || attempt.lesson != STAFF_CHAPTER)
    };
    let is_read = |attempt: &Attempt| {
        let text = ShortReading::from_attempt(attempt);
        finishes_lesson(attempt) || matches!(text, Some(ShortReading::LessonSheet(_)))
    };
    let is_quiz = |attempt: &Attempt| attempt.kind == AttemptKind::Quiz;
    let per_lesson = |limit: usize, counts: &dyn Fn(&Attempt) -> bool| {
        let mut items: BTreeMap<u8, BTreeSet<&str>> = BTreeMap::new();
        for attempt in in_course().filter(|attempt| counts(attempt)) {
            let lesson = items.entry(attempt.lesson).or_default();
            lesson.insert(&attempt.item);
        }
        let done: usize = items.values().map(|items| items.len().min(limit)).sum();
        (done, limit * lessons)
    };
    let is_correct = |attempt: &Attempt| is_quiz(attempt) && attempt.right && !attempt.exam;
    let (examined, _) = per_lesson(EXAM_QUESTIONS, &|attempt| is_quiz(attempt) && attempt.exam);
    let practiced = in_course().filter(|it| is_quiz(it) && !it.exam).count();
    let mocks = mocks::completed_mocks(attempts);
    let interviews = mocks.iter().filter(|mock| !mock.is_drill).count();
    let weighted = [
        (per_lesson(1, &is_read), 0.3),
        (per_lesson(LESSON_QUESTIONS, &is_correct), 0.2),
        ((practiced, PRACTICE_ANSWERS), 0.2),
        (per_lesson(LESSON_PROMPTS, &is_speaking_prompt_answer), 0.15),
        ((examined, EXAM_QUESTIONS), 0.05),
        ((interviews, INTERVIEWS), 0.1),
    ];
    let shares =
        weighted.map(|((done, total), weight)| weight * done.min(total) as f64 / total as f64);
    shares.iter().sum()
}
