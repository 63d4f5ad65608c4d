//! Checks the accuracy of the readiness estimate. Simulated learners practice, and their estimate is compared with
//! their true expected exam score at the same moment.

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;

use super::{Law, Mind, START_MS, Schedule, ScheduleKind};
use crate::bank::{Bank, Question};
use crate::learner::memory::DAY_MS;
use crate::learner::{Learner, typical_answer_ms};
use crate::progress::Readiness;

/// The number of simulated days of practice.
const DAYS: i64 = 21;
/// The zero-based days at whose end the learner is examined.
const EXAM_DAYS: [i64; 6] = [0, 1, 3, 7, 13, 20];
/// The minimum daily practice time, and the range of the random extra time, in minutes.
const MINUTES: (i64, u64) = (8, 45);
/// One in this many learners uses the adaptive schedule, which is slow to simulate. The others use Leitner boxes.
const ADAPTIVE_EVERY: u32 = 6;

/// A learner's estimated readiness and true exam score at the same moment.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Examined {
    /// The readiness estimate that Kvorum would show.
    pub told: Readiness,
    /// The true probability of a correct answer, averaged over the exam's questions, none of which the learner has
    /// seen.
    pub right: f64,
}

/// Simulates one learner whose practice partly transfers to new questions, and returns a measurement for each of the
/// `EXAM_DAYS`.
#[must_use]
pub fn simulate_exams(bank: &Bank, law: Law, number: u32, seed: u64) -> Vec<Examined> {
    let bank = &*bank.without_staff_chapter();
    let questions: Vec<&Question> = bank.questions().iter().collect();
    let (exam, practised): (Vec<usize>, Vec<usize>) =
        (0..questions.len()).partition(|index| questions[*index].is_exam);
    let asked: Vec<&Question> = practised.iter().map(|index| questions[*index]).collect();
    let seed = hash64_with(seed, format!("examined {} {number}", law.name()).as_bytes());
    let mut luck = Rng::from_seed(seed);
    let mut mind = Mind::new(law, &questions, START_MS, &mut luck)
        .with_knowledge_transfer(&mut luck)
        .with_background(&mut luck);
    let budget_ms = (MINUTES.0 + luck.below(MINUTES.1) as i64) * 60_000;
    let kind = match number % ADAPTIVE_EVERY {
        0 => ScheduleKind::Adaptive,
        _ => ScheduleKind::Leitner,
    };
    let mut schedule = Schedule::new(kind, &asked, START_MS + DAYS * DAY_MS, seed);
    let mut learner = Learner::default();
    let mut moments = Vec::new();
    for day in 0..DAYS {
        let morning_ms = START_MS + day * DAY_MS;
        let mut spent_ms = 0;
        while let Some(index) = schedule.next(morning_ms + spent_ms) {
            spent_ms += typical_answer_ms(asked[index]);
            if spent_ms > budget_ms {
                break;
            }
            let now_ms = morning_ms + spent_ms;
            let right = mind.simulate_answer(practised[index], now_ms, &mut luck);
            schedule.record_answer(index, right, now_ms);
            learner.record_answer(asked[index], right, 0, now_ms);
        }
        schedule.next_day();
        if EXAM_DAYS.contains(&day) {
            let now_ms = morning_ms + spent_ms;
            let right = exam
                .iter()
                .map(|index| mind.probability_correct(*index, now_ms));
            moments.push(Examined {
                told: Readiness::for_learner(&learner, bank, None, now_ms),
                right: right.sum::<f64>() / exam.len().max(1) as f64,
            });
        }
    }
    moments
}
