//! Runs one learner under every schedule, and collects the weighted and the unweighted results.

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;
use serde::{Deserialize, Serialize};

use super::{
    Law, Mind, START_MS, Schedule, ScheduleKind, ScheduleOutcome, SimulationOptions,
    SimulationReport,
};
use crate::bank::{Bank, Question};
use crate::concepts::importance;
use crate::learner::memory::DAY_MS;
use crate::learner::typical_answer_ms;

/// A learner's mean probability of recall on the day of the interview.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Recall {
    /// The mean in which each question counts by the importance of its concept.
    pub weighted: f64,
    /// The mean in which every question counts once.
    pub unweighted: f64,
}

/// The results of `kvorum quiz simulate`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ScheduleComparison {
    /// The results for weighted recall.
    #[serde(flatten)]
    pub report: SimulationReport,
    /// The results for unweighted recall, in the same order.
    pub unweighted: Vec<ScheduleOutcome>,
}

impl ScheduleComparison {
    /// Summarizes what [`compare_schedules`] returned for each learner of each forgetting model.
    #[must_use]
    pub fn new(options: &SimulationOptions, recalls: &[(Law, Vec<Vec<Recall>>)]) -> Self {
        let names =
            Vec::from_iter(compared().map(|it| it.map_or("file order", ScheduleKind::name)));
        let report = |measure: fn(&Recall) -> f64| {
            SimulationReport::summarize(options, &names, recalls, measure)
        };
        Self {
            report: report(|it| it.weighted),
            unweighted: report(|it| it.unweighted).outcomes,
        }
    }

    /// Returns the book's figures, as `kvorum quiz simulate --json` printed them. A test runs that simulation again.
    ///
    /// # Panics
    /// Panics if the embedded file is invalid, which that test rules out.
    #[must_use]
    pub fn published() -> Self {
        let printed = kvorum_data_files::text("quizzes/simulation.json");
        serde_json::from_str(printed).expect("the embedded simulation.json must be a valid report")
    }

    /// Renders both results as tables for a terminal that is `width` columns wide.
    #[must_use]
    pub fn render(&self, width: usize, color: bool) -> String {
        let tables = [
            (", weighted toward core concepts", &*self.report.outcomes),
            (", unweighted", &*self.unweighted),
        ];
        self.report.render_tables(&tables, width, color)
    }
}

/// Returns the schedules to compare. `None` is no schedule at all: the bank in file order, repeated.
fn compared() -> impl Iterator<Item = Option<ScheduleKind>> {
    ScheduleKind::ALL.into_iter().map(Some).chain([None])
}

/// Simulates one learner under each of [`ScheduleKind::ALL`], and then in file order.
#[must_use]
pub fn compare_schedules(
    bank: &Bank,
    law: Law,
    number: u32,
    options: &SimulationOptions,
) -> Vec<Recall> {
    let bank = &*bank.without_staff_chapter();
    let questions = Vec::from_iter(bank.questions().iter().filter(|it| !it.is_exam));
    let weights = Vec::from_iter(questions.iter().map(|it| importance(&it.anchor)));
    let seed = hash64_with(options.seed, format!("{} {number}", law.name()).as_bytes());
    let born = Mind::new(law, &questions, START_MS, &mut Rng::from_seed(seed));
    let interview_ms = START_MS + i64::from(options.days) * DAY_MS;
    let recalls = compared().map(|kind| {
        let schedule = kind.map(|kind| Schedule::new(kind, &questions, interview_ms, seed));
        let mind = study(&questions, born.clone(), schedule, seed, options);
        let recalled = (0..weights.len()).map(|at| weights[at] * mind.recall(at, interview_ms));
        Recall {
            weighted: recalled.sum::<f64>() / weights.iter().sum::<f64>(),
            unweighted: mind.mean_recall(interview_ms),
        }
    });
    recalls.collect()
}

/// Returns the learner after the whole study period.
fn study(
    questions: &[&Question],
    mut mind: Mind,
    mut schedule: Option<Schedule<'_>>,
    seed: u64,
    options: &SimulationOptions,
) -> Mind {
    let budget_ms = i64::from(options.minutes) * 60_000;
    // Use the same random sequence for every schedule, so that they differ only when they ask different questions.
    let mut luck = Rng::from_seed(seed ^ 1);
    let mut answers = 0_usize;
    for day in 0..options.days {
        let morning_ms = START_MS + i64::from(day) * DAY_MS;
        let mut now_ms = morning_ms;
        while let Some(index) = match &mut schedule {
            Some(schedule) => schedule.next(now_ms),
            None => answers.checked_rem(questions.len()),
        } {
            now_ms += typical_answer_ms(questions[index]);
            if now_ms - morning_ms > budget_ms {
                break;
            }
            let right = mind.simulate_answer(index, now_ms, &mut luck);
            answers += 1;
            if let Some(schedule) = &mut schedule {
                schedule.record_answer(index, right, now_ms);
            }
        }
        if let Some(schedule) = &mut schedule {
            schedule.next_day();
        }
    }
    mind
}
