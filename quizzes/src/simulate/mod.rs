//! Compares review schedules by simulating learners and measuring their recall on the day of the interview.
//!
//! Each learner is generated from a seed, and studies for the same period once under every schedule. A schedule sees
//! only which answers were correct. The result is the true probability of recall, excluding guesses, averaged over all
//! practice questions.
//!
//! [`simulate_exams`] uses the same learners for a different purpose, to check that the readiness estimate predicts
//! their exam scores. [`simulate_plan`] lets them follow the study plan, to check its forecast.

mod examined;
mod followed;
mod learner_model;
mod report;
mod schedule;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;

pub use examined::{Examined, simulate_exams};
pub use followed::{FollowedPlan, simulate_plan};
pub use learner_model::{Law, Mind};
pub use report::{ScheduleOutcome, SimulationReport};
pub use schedule::{Schedule, ScheduleKind};

use crate::bank::{Bank, Question};
use crate::learner::memory::DAY_MS;
use crate::learner::typical_answer_ms;

pub use crate::compat::aliases::simulate::{examined, followed, one_learner};
pub use crate::compat::first_release::simulate::{Kind, Outcome};

/// The maximum number of learners, so that a mistyped number can't make the simulation run forever.
pub const LEARNERS_MAX: u32 = 10_000;
/// The maximum number of days to simulate.
pub const DAYS_MAX: u32 = 365;

/// The parameters of a simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SimulationOptions {
    /// The number of learners per forgetting model, from 2 to [`LEARNERS_MAX`].
    pub learners: u32,
    /// The number of days until the interview, from 1 to [`DAYS_MAX`].
    pub days: u32,
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// The seed for all random choices.
    pub seed: u64,
}

impl Default for SimulationOptions {
    fn default() -> Self {
        Self {
            learners: 200,
            days: 30,
            minutes: 20,
            seed: 1,
        }
    }
}

/// The arbitrary start time of every simulation, in milliseconds since the Unix epoch.
const START_MS: i64 = 1_700_000_000_000;

/// Simulates one learner under every schedule. Returns their recall on the day of the interview, in the order of
/// [`ScheduleKind::ALL`].
#[must_use]
pub fn simulate_learner(
    bank: &Bank,
    law: Law,
    number: u32,
    options: &SimulationOptions,
) -> Vec<f64> {
    let bank = &*bank.without_staff_chapter();
    let questions: Vec<&Question> = bank
        .questions()
        .iter()
        .filter(|question| !question.is_exam)
        .collect();
    let seed = hash64_with(options.seed, format!("{} {number}", law.name()).as_bytes());
    let born = Mind::new(law, &questions, START_MS, &mut Rng::from_seed(seed));
    ScheduleKind::ALL
        .into_iter()
        .map(|kind| simulate_study_period(&questions, born.clone(), kind, seed, options))
        .collect()
}

fn simulate_study_period(
    questions: &[&Question],
    mut mind: Mind,
    kind: ScheduleKind,
    seed: u64,
    options: &SimulationOptions,
) -> f64 {
    let interview_ms = START_MS + i64::from(options.days) * DAY_MS;
    let budget_ms = i64::from(options.minutes) * 60_000;
    let mut schedule = Schedule::new(kind, questions, interview_ms, seed);
    // Use the same random sequence for every schedule, so that they differ only when they ask different questions.
    let mut luck = Rng::from_seed(seed ^ 1);
    for day in 0..options.days {
        let morning_ms = START_MS + i64::from(day) * DAY_MS;
        let mut spent_ms = 0;
        while let Some(index) = schedule.next(morning_ms + spent_ms) {
            spent_ms += typical_answer_ms(questions[index]);
            if spent_ms > budget_ms {
                break;
            }
            let right = mind.simulate_answer(index, morning_ms + spent_ms, &mut luck);
            schedule.record_answer(index, right, morning_ms + spent_ms);
        }
        schedule.next_day();
    }
    mind.mean_recall(interview_ms)
}
