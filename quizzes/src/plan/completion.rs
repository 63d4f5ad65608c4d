//! Measures how much of the course the learner has done. Readiness is an estimate that moves slowly and can fall, but
//! completion counts finished work, so it rises with each day's plan.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::history::is_speaking_prompt_answer;
use super::marks::ShortReading;
use super::mocks;
use crate::finished::finishes_lesson;
use crate::lesson::{LESSON_COUNT, STAFF_CHAPTER};
use crate::store::{Attempt, AttemptKind};

/// The number of each lesson's questions to answer correctly, and of its prompts to answer aloud.
const LESSON_QUESTIONS: usize = 15;
const LESSON_PROMPTS: usize = 3;
/// The number of practice answers, including reviews and wrong answers, so that a hard day also counts.
const PRACTICE_ANSWERS: usize = 250;
/// The number of exam questions to answer.
const EXAM_QUESTIONS: usize = 20;

/// How much of the course is done. Exercises are optional, so they don't count.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct CourseCompletion {
    /// The fraction of the course that is done, from 0 to 1.
    pub share: f64,
    /// The fraction that was done before today.
    pub before_today: f64,
    /// The parts of the course.
    pub parts: Vec<CoursePart>,
}

/// One kind of work in the course.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct CoursePart {
    /// What is counted, such as `lessons read`.
    pub name: &'static str,
    /// The number done, which is at most `total`.
    pub done: usize,
    /// The number that completes this part.
    pub total: usize,
    /// This part's percentage of the course.
    pub weight: u8,
}

impl CourseCompletion {
    /// Measures the completion from the attempts that count. `is_earlier` selects those from before today.
    pub(super) fn new(
        attempts: &[Attempt],
        is_staff: bool,
        is_earlier: impl Fn(&Attempt) -> bool,
    ) -> Self {
        let share = |parts: &[CoursePart]| {
            let percent =
                |part: &CoursePart| f64::from(part.weight) * part.done as f64 / part.total as f64;
            parts.iter().map(percent).sum::<f64>() / 100.0
        };
        let earlier = Vec::from_iter(attempts.iter().filter(|one| is_earlier(one)).cloned());
        let parts = completion_by_course_part(attempts, is_staff);
        Self {
            share: share(&parts),
            before_today: share(&completion_by_course_part(&earlier, is_staff)),
            parts,
        }
    }

    /// Returns the completion as a whole percentage, which is 100 only when everything is done.
    #[must_use]
    pub fn percent(&self) -> u32 {
        whole_percent(self.share)
    }

    /// Returns the number of percentage points that today's work has added.
    #[must_use]
    pub fn percent_gained_today(&self) -> u32 {
        self.percent()
            .saturating_sub(whole_percent(self.before_today))
    }
}

fn whole_percent(share: f64) -> u32 {
    // The margin absorbs the rounding error of an exact percentage.
    (100.0 * share + 1e-9) as u32
}

fn completion_by_course_part(attempts: &[Attempt], is_staff: bool) -> Vec<CoursePart> {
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
    let is_practice = |attempt: &&Attempt| is_quiz(attempt) && !attempt.exam;
    let practiced = in_course().filter(is_practice).count();
    let mocks = mocks::completed_mocks(attempts);
    let interviews = mocks.iter().filter(|mock| !mock.is_drill).count();
    let parts = [
        ("lessons read", per_lesson(1, &is_read), 30),
        (
            "questions answered correctly",
            per_lesson(LESSON_QUESTIONS, &is_correct),
            20,
        ),
        ("practice answers", (practiced, PRACTICE_ANSWERS), 20),
        (
            "answers spoken aloud",
            per_lesson(LESSON_PROMPTS, &is_speaking_prompt_answer),
            15,
        ),
        ("exam questions", (examined, EXAM_QUESTIONS), 5),
        ("mock interviews", (interviews, 2), 10),
    ];
    let parts = parts.map(|(name, (done, total), weight)| CoursePart {
        name,
        done: done.min(total),
        total,
        weight,
    });
    parts.into()
}
