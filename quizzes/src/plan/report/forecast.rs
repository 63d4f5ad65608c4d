//! The released forecast of an exam score. No screen shows it.

use super::LessonOutlook;
use crate::bank::Bank;
use crate::internal::path::units;
use crate::internal::path_plan::{Activity, Task};
use crate::learner::Learner;
use crate::progress::{PlannedWork, Readiness, ReadinessInputs};

/// The number of new questions that a unit is assumed to ask.
const UNIT_QUESTIONS: f64 = 3.0;

/// The expected exam scores, from 0 to 1: today, and on the day of the interview.
pub(super) struct Forecast {
    pub now: f64,
    pub without_study: f64,
    pub with_plan: f64,
    pub weakest: Vec<LessonOutlook>,
}

impl Forecast {
    /// Forecasts the effect of the open `tasks`. Only units and reviews count.
    pub(super) fn new(
        learner: &Learner,
        bank: &Bank,
        tasks: &[&Task],
        now_ms: i64,
        interview_ms: i64,
    ) -> Self {
        let lessons = bank.lessons();
        let inputs_at = |at_ms| {
            let inputs = lessons
                .iter()
                .map(|it| ReadinessInputs::for_learner(learner, bank, *it, at_ms));
            Vec::from_iter(inputs)
        };
        let open = Vec::from_iter(tasks.iter().copied().filter(|task| task.is_open()));
        let reviews = open
            .iter()
            .filter(|it| matches!(it.activity, Activity::Review));
        let reviews: f64 = reviews.map(|review| f64::from(review.count)).sum();
        let work = Vec::from_iter(
            lessons
                .iter()
                .map(|it| planned_work(learner, bank, *it, &open)),
        );
        // The reviews are spread evenly over the questions that the learner will have met.
        let practiced: f64 = work.iter().map(|(it, all)| (it.met + it.new) * all).sum();
        let without = inputs_at(interview_ms.max(now_ms));
        let with = without.iter().zip(work).map(|(inputs, (work, _))| {
            let reviews = (work.met + work.new) * reviews / practiced.max(1.0);
            inputs.after_planned_work(PlannedWork { reviews, ..work })
        });
        let with = Vec::from_iter(with);
        let share = |inputs: &[ReadinessInputs]| Readiness::from_lesson_inputs(bank, inputs).share;
        let outlooks = lessons
            .iter()
            .zip(&with)
            .map(|(lesson, inputs)| LessonOutlook {
                lesson: *lesson,
                share: share(&[*inputs]),
            });
        let mut weakest = Vec::from_iter(outlooks);
        weakest.sort_by(|a, b| a.share.total_cmp(&b.share).then(a.lesson.cmp(&b.lesson)));
        Self {
            now: share(&inputs_at(now_ms)),
            without_study: share(&without),
            with_plan: share(&with),
            weakest,
        }
    }
}

/// Returns what the units in `tasks` add to a lesson, and the number of its practice questions.
fn planned_work(learner: &Learner, bank: &Bank, lesson: u8, tasks: &[&Task]) -> (PlannedWork, f64) {
    let mut questions = bank.lesson_questions(lesson);
    questions.retain(|question| !question.is_exam);
    let all = questions.len().max(1) as f64;
    let met = questions
        .iter()
        .filter(|it| learner.state(it).is_some())
        .count() as f64;
    let finished = tasks
        .iter()
        .filter(|it| it.unit().is_some() && !it.is_split);
    let planned = finished.filter(|task| task.lesson == Some(lesson)).count() as f64;
    let unit_count = units().iter().filter(|unit| unit.lesson == lesson).count();
    let work = PlannedWork {
        reading: planned / unit_count.max(1) as f64,
        met: met / all,
        new: (planned * UNIT_QUESTIONS).min(all - met) / all,
        reviews: 0.0,
    };
    (work, all)
}
