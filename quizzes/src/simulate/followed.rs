//! Checks the accuracy of the study plan's forecast. A simulated learner takes the placement test, is given a forecast,
//! and then does what the plan says on every day until the interview.
//!
//! The learner learns from the units' text and from questions, and finishes each unit on the day that starts it.
//! Challenges, deep dives, exercises, speaking and mock interviews take their time but teach nothing, so the forecast
//! gives no credit for them either.

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;

use super::{Law, Mind, START_MS};
use crate::bank::{Bank, Question};
use crate::challenge::Challenge;
use crate::choose::{Chooser, QuestionPool, next_placement};
use crate::error::QuizError;
use crate::internal::challenges::{self, ChallengeAttempt};
use crate::internal::drills::drill_attempt;
use crate::internal::path::{PathProgress, Unit, find_question, mark_follow_up_asked, units};
use crate::internal::path_plan::{Activity, PathPlan, Task};
use crate::learner::memory::DAY_MS;
use crate::learner::{Learner, typical_answer_ms};
use crate::mock::mock_completed;
use crate::plan::{Offer, StudyBlock, StudyPlan, parse_interview_date};
use crate::progress::Readiness;
use crate::store::{Attempt, AttemptKind, InterviewPlan, MemoryStudyStore, StudyStore};

const MINUTE_MS: i64 = 60_000;
/// The time that each lesson's simulated exercise takes, in minutes.
const EXERCISE_MINUTES: u32 = 30;

/// The forecast that one learner received after the placement test, and the actual result. Scores are expected
/// fractions of right answers on unseen exam questions.
#[derive(Clone, Debug, PartialEq)]
pub struct FollowedPlan {
    /// The number of right answers in the placement test.
    pub placed_right: usize,
    /// The plan after the placement test, with its forecasts.
    pub forecast: StudyPlan,
    /// The true score after the placement test.
    pub at_start: f64,
    /// The true score on the day of the interview, had the learner stopped after the placement test.
    pub without: f64,
    /// The true score on the day of the interview.
    pub achieved: f64,
    /// The readiness estimate on the day of the interview.
    pub told: Readiness,
    /// The activities of each day, ending with the day of the interview.
    pub days: Vec<Vec<StudyBlock>>,
}

/// Simulates one learner who studies for `minutes` per day, for an interview in `days` days.
///
/// # Errors
/// Returns [`QuizError::Record`] if `minutes` is out of range.
///
/// # Panics
/// Panics if the interview is more than three years ahead.
pub fn simulate_plan(
    bank: &Bank,
    law: Law,
    (days, minutes): (u32, u32),
    seed: u64,
) -> Result<FollowedPlan, QuizError> {
    // A stored date is noon UTC. Studying at that time keeps each session within one local day almost everywhere.
    let start_ms = parse_interview_date("today", START_MS).expect("today is a valid date");
    let interview_ms =
        parse_interview_date(&format!("in {days} days"), start_ms).expect("the date is in range");
    let mut luck = Rng::from_seed(hash64_with(
        seed,
        format!("followed {}", law.name()).as_bytes(),
    ));
    let bank = &*bank.without_staff_chapter();
    let questions: Vec<&Question> = bank.questions().iter().collect();
    let mind = Mind::new(law, &questions, start_ms, &mut luck);
    let mut learner = PlanFollower {
        bank,
        mind: mind
            .with_knowledge_transfer(&mut luck)
            .with_background(&mut luck),
        luck,
        store: MemoryStudyStore::default(),
        offers: bank.lessons().into_iter().map(exercise_offer).collect(),
        now_ms: start_ms,
    };
    learner.store.keep_plan(&InterviewPlan {
        at_ms: start_ms,
        interview_ms,
        minutes,
    })?;
    let placed_right = learner.take_placement_test()?;
    let forecast = learner
        .current_plan()?
        .to_daily_plan(&learner.store, bank)?
        .plan;
    let (at_start, without) = (
        learner.expected_exam_score(learner.now_ms),
        learner.expected_exam_score(interview_ms),
    );
    let mut done = Vec::new();
    for day in 0..=i64::from(days) {
        learner.now_ms = learner.now_ms.max(start_ms + day * DAY_MS);
        let plan = learner.current_plan()?;
        done.push(plan.today.iter().map(StudyBlock::from_task).collect());
        for task in plan.today.iter().filter(|task| task.is_open()) {
            learner.complete_task(task)?;
        }
    }
    Ok(FollowedPlan {
        placed_right,
        forecast,
        at_start,
        without,
        achieved: learner.expected_exam_score(learner.now_ms),
        told: Readiness::for_learner(&learner.store.learner()?, bank, None, learner.now_ms),
        days: done,
    })
}

fn exercise_offer(lesson: u8) -> Offer {
    Offer {
        item: format!("exercise-{lesson}"),
        lesson,
        name: format!("{lesson}.1"),
        minutes: EXERCISE_MINUTES,
        is_begun: false,
        command: format!("kvorum exercise watch {lesson}.1"),
    }
}

/// A simulated learner with a progress database.
struct PlanFollower<'b> {
    bank: &'b Bank,
    mind: Mind,
    luck: Rng,
    store: MemoryStudyStore,
    offers: Vec<Offer>,
    now_ms: i64,
}

impl PlanFollower<'_> {
    fn current_plan(&self) -> Result<PathPlan, QuizError> {
        PathPlan::load(&self.store, self.bank, self.now_ms, &self.offers)
    }

    fn expected_exam_score(&self, at_ms: i64) -> f64 {
        let questions = self.bank.questions().iter().enumerate();
        let exam = questions.filter(|(_, question)| question.is_exam);
        let right: Vec<f64> = exam
            .map(|(at, _)| self.mind.probability_correct(at, at_ms))
            .collect();
        right.iter().sum::<f64>() / right.len().max(1) as f64
    }

    /// Takes the placement test, and returns the number of right answers.
    fn take_placement_test(&mut self) -> Result<usize, QuizError> {
        let mut asked = Vec::new();
        while let Some(step) = next_placement(self.bank, &Learner::default(), &asked) {
            asked.push((step.question, Some(self.answer_question(step.question)?)));
        }
        Ok(asked
            .iter()
            .filter(|(_, right)| *right == Some(true))
            .count())
    }

    fn answer_question(&mut self, question: &Question) -> Result<bool, QuizError> {
        let mut questions = self.bank.questions().iter();
        let index = questions.position(|one| one.id == question.id);
        let index = index.expect("the question comes from this bank");
        self.now_ms += typical_answer_ms(question);
        // The exam questions also measure the final score, so the learner must not learn their answers.
        let right = match question.is_exam {
            true => self
                .luck
                .chance(self.mind.probability_correct(index, self.now_ms)),
            false => self
                .mind
                .simulate_answer(index, self.now_ms, &mut self.luck),
        };
        let item = question.id.to_string();
        self.store.append(&Attempt {
            right,
            exam: question.is_exam,
            challenge: Some(Challenge::estimate_for_question(question)),
            ..Attempt::new(AttemptKind::Quiz, item, question.lesson, self.now_ms)
        })?;
        Ok(right)
    }

    fn take_quiz(&mut self, pool: QuestionPool, task: &Task) -> Result<(), QuizError> {
        let seed = self.luck.next_u64();
        let mut chooser =
            Chooser::new(self.bank, &self.store, pool, task.lesson, seed, self.now_ms)?;
        for _ in 0..task.count {
            let Some(pick) = chooser.next(self.now_ms) else {
                break;
            };
            let right = self.answer_question(pick.question)?;
            chooser.record_answer(pick.question, right, 0, self.now_ms);
        }
        Ok(())
    }

    fn play_unit(&mut self, unit: &Unit) -> Result<(), QuizError> {
        let lesson = unit.lesson;
        let share = 1.0 / units().iter().filter(|it| it.lesson == lesson).count() as f64;
        self.mind
            .read_fraction(lesson, share, self.now_ms, &mut self.luck);
        for id in unit.challenges() {
            self.pass_challenge(id, lesson)?;
        }
        mark_follow_up_asked(&self.store, unit, self.now_ms)?;
        let mut asked = Vec::new();
        loop {
            let progress = PathProgress::load(&self.store, self.bank, self.now_ms)?;
            let id = progress.next_question(unit, &asked);
            let Some(question) = id.and_then(|id| find_question(self.bank, id)) else {
                return Ok(());
            };
            self.answer_question(question)?;
            asked.push(question.id.to_string());
        }
    }

    fn pass_challenge(&self, id: &str, lesson: u8) -> Result<(), QuizError> {
        let pass = ChallengeAttempt {
            id: id.to_owned(),
            lesson,
            passed: true,
            ..ChallengeAttempt::default()
        };
        Ok(challenges::record(&self.store, &pass, self.now_ms)?)
    }

    fn complete_task(&mut self, task: &Task) -> Result<(), QuizError> {
        let (lesson, begun_ms) = (task.lesson.unwrap_or(1), self.now_ms);
        self.now_ms += i64::from(task.minutes) * MINUTE_MS;
        let attempt = match task.activity {
            Activity::Practice => return self.take_quiz(QuestionPool::Practice, task),
            Activity::Review => return self.take_quiz(QuestionPool::Review, task),
            Activity::Exam => return self.take_quiz(QuestionPool::Exam, task),
            Activity::Unit(unit) => return self.play_unit(unit),
            Activity::Reading(_) | Activity::DeepDive => {
                return Ok(task.leave(&self.store, self.now_ms)?);
            }
            Activity::Challenge(challenge) => return self.pass_challenge(&challenge.id, lesson),
            Activity::Drawing => drill_attempt("cart", lesson, self.now_ms),
            Activity::InterviewDrill => mock_completed("kv", true, begun_ms, self.now_ms),
            Activity::Mock => mock_completed("kv", false, begun_ms, self.now_ms),
            Activity::Speaking => {
                let item = uuid::Uuid::from_u128(lesson.into()).to_string();
                Attempt {
                    right: true,
                    ..Attempt::new(AttemptKind::Mock, item, lesson, self.now_ms)
                }
            }
            Activity::Exercise => self.work_on_exercise(task),
        };
        self.store.append(&attempt)?;
        Ok(())
    }

    /// Works on an exercise, and returns a check that records only the time spent.
    fn work_on_exercise(&mut self, task: &Task) -> Attempt {
        let at = self
            .offers
            .iter()
            .position(|offer| offer.command == task.command);
        let at = at.expect("the plan schedules only the exercises on offer");
        let offer = &mut self.offers[at];
        let check = Attempt {
            elapsed_ms: u64::from(task.minutes) * MINUTE_MS.unsigned_abs(),
            ..Attempt::new(
                AttemptKind::Exercise,
                &offer.item,
                offer.lesson,
                self.now_ms,
            )
        };
        offer.is_begun = true;
        if !task.is_split {
            self.offers.remove(at);
        }
        check
    }
}
