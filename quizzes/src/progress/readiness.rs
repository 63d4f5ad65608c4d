//! Estimates the learner's score right now on an exam of unseen questions. Released reports call it readiness, and no
//! screen shows it.
//!
//! The estimate combines two signals. One is the ability shown by first answers. The other is the practiced material
//! that the learner still remembers, part of which transfers to new questions. The weights are fitted to simulated
//! learners, from beginners to experts. The `simulate` module checks the estimate and the forecast against them.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::bank::{Bank, Question};
use crate::learner::Learner;
use crate::learner::ability::Challenge;

/// The model's intercept: the ability of a learner with no answers, in logits.
const AT_FIRST: f64 = 0.21;
/// The weight of the learner's ability rating in the readiness model.
const PER_ABILITY: f64 = 0.53;
/// The extra weight of the course rating, which fades as the answers add up. The rating moves in small steps, so after
/// a few answers it has covered only part of the way to the learner's real ability.
const PER_EARLY_ABILITY: f64 = 1.36;
/// The correction for a learner who has answered all the questions in their lessons, in logits. Later questions in a
/// lesson are easier because of the earlier ones, which inflates the rating. The value is for a rating of 0, and shrinks
/// for a strong learner, who would have known those questions anyway.
const PER_DEPTH: f64 = -0.96;
/// The fraction of the otherwise unknown questions that a learner can answer by remembering all of a lesson's questions.
const PER_LEARNT: f64 = 0.37;
/// The same fraction for planned work: for reading the lesson, and for coming to remember all its questions.
const PER_READING: f64 = 0.16;
const PER_PLANNED: f64 = 0.36;
/// The probability of remembering a planned question at the interview, without reviews and after many.
const KEPT: (f64, f64) = (0.7, 0.95);
/// The number of reviews per question that closes half of the gap between the two.
const REVIEWS_HALF: f64 = 1.0;
/// The standard deviation of the estimate in logits, before the first answer and after many answers.
const UNSURE: (f64, f64) = (1.1, 0.25);
/// The number of first answers that carries as much weight as the prior for a typical learner.
const ANSWERS_TELLING: f64 = 60.0;
/// The half-width of a 90% interval of the normal distribution, in standard deviations.
const DEVIATIONS_90: f64 = 1.645;

/// An expected exam score from 0 to 1, with its 90% interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct Readiness {
    /// The expected fraction of correct answers.
    pub share: f64,
    /// The lower bound of the 90% interval.
    pub low: f64,
    /// The upper bound of the 90% interval.
    pub high: f64,
}

/// The inputs to the readiness estimate for one lesson.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ReadinessInputs {
    /// The learner's rating for the whole course, and the lesson's offset from it, in logits.
    course: f64,
    offset: f64,
    /// The number of first answers in the whole course.
    answers: u32,
    /// The expected fraction of the lesson's questions that the learner has practiced and still remembers.
    learnt: f64,
    /// The fraction of a lesson's questions that the learner has answered, averaged over those questions.
    depth: f64,
    /// In a forecast, the fraction of the otherwise unknown questions that the planned work teaches.
    planned: f64,
}

/// The work on one lesson that a study plan schedules before the interview. Counts are fractions of its questions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct PlannedWork {
    /// The fraction of the lesson that the planned reading adds.
    pub reading: f64,
    /// The questions that the learner has already answered.
    pub met: f64,
    /// The questions that the plan asks for the first time.
    pub new: f64,
    /// The planned reviews, which may exceed 1.
    pub reviews: f64,
}

impl ReadinessInputs {
    pub(crate) fn for_learner(learner: &Learner, bank: &Bank, lesson: u8, at_ms: i64) -> Self {
        // For each lesson, the number of its practice questions and the number answered.
        let mut counts: BTreeMap<u8, (f64, f64)> = BTreeMap::new();
        let mut remembered = 0.0;
        for question in bank.questions().iter().filter(|question| !question.is_exam) {
            let (all, met) = counts.entry(question.lesson).or_default();
            *all += 1.0;
            let Some(state) = learner.state(question) else {
                continue;
            };
            *met += 1.0;
            if question.lesson == lesson {
                remembered += state.memory.recall(at_ms);
            }
        }
        let met: f64 = counts.values().map(|(_, met)| met).sum();
        let depths: f64 = counts.values().map(|(all, met)| met * met / all).sum();
        Self {
            course: learner.course().logits,
            offset: learner.lesson(lesson).logits,
            answers: learner.course().answers,
            learnt: counts.get(&lesson).map_or(0.0, |(all, _)| remembered / all),
            depth: depths / met.max(1.0),
            planned: 0.0,
        }
    }

    /// Returns these inputs, which must be for the day of the interview, as they would be after the planned `work`.
    pub(crate) fn after_planned_work(self, work: PlannedWork) -> Self {
        let (once, reviewed) = KEPT;
        let practiced = work.met + work.new;
        let unreviewed = self.learnt + once * work.new;
        let refreshed = work.reviews / (work.reviews + REVIEWS_HALF * practiced).max(f64::EPSILON);
        let learnt = unreviewed + refreshed * (reviewed * practiced - unreviewed).max(0.0);
        Self {
            planned: PER_READING * work.reading + PER_PLANNED * (learnt - self.learnt),
            ..self
        }
    }

    /// Returns these inputs with the remembered fraction raised to at least `learnt`, for what-if estimates.
    pub(crate) fn with_min_recall(self, learnt: f64) -> Self {
        Self {
            learnt: self.learnt.max(learnt),
            ..self
        }
    }

    /// Returns the weight that the prior for a typical learner still has, from 1 before the first answer down to 0.
    fn prior_weight(&self) -> f64 {
        1.0 / (1.0 + f64::from(self.answers) / ANSWERS_TELLING)
    }

    fn readiness_logits(&self) -> f64 {
        let early = PER_EARLY_ABILITY * self.prior_weight() * self.course;
        // Easy questions barely move a high rating. The cubic term fades the correction out before then, so that right
        // answers to them don't lower the estimate.
        let strength = self.course + self.course.max(0.0).powi(3);
        let inflated = PER_DEPTH * self.depth * (1.0 - strength.tanh());
        AT_FIRST + PER_ABILITY * (self.course + self.offset) + early + inflated
    }

    /// Returns the fraction of the questions that practice doesn't help with.
    fn unpracticed_fraction(&self) -> f64 {
        (1.0 - PER_LEARNT * self.learnt) * (1.0 - self.planned)
    }

    /// Returns the standard deviation of the estimate in logits, which shrinks as the learner answers more questions.
    fn standard_deviation(&self) -> f64 {
        let (at_first, at_last) = UNSURE;
        (at_last.powi(2) + (at_first.powi(2) - at_last.powi(2)) * self.prior_weight()).sqrt()
    }
}

impl Readiness {
    /// Estimates the readiness of `learner` at `at_ms` for one lesson, or for the whole course if `lesson` is `None`.
    #[must_use]
    pub fn for_learner(learner: &Learner, bank: &Bank, lesson: Option<u8>, at_ms: i64) -> Self {
        let lessons = bank.lessons().into_iter();
        let lessons = lessons.filter(|one| lesson.is_none_or(|lesson| *one == lesson));
        let grounds: Vec<ReadinessInputs> = lessons
            .map(|lesson| ReadinessInputs::for_learner(learner, bank, lesson, at_ms))
            .collect();
        Self::from_lesson_inputs(bank, &grounds)
    }

    /// Averages the readiness over the lessons in `grounds`, assuming the exam's mix of difficulties for each. Returns
    /// zeros if there are no lessons.
    pub(crate) fn from_lesson_inputs(bank: &Bank, grounds: &[ReadinessInputs]) -> Self {
        let held_back = |question: &&Question| question.is_exam;
        let mut exam: Vec<Challenge> = bank
            .questions()
            .iter()
            .filter(held_back)
            .map(Challenge::estimate_for_question)
            .collect();
        if exam.is_empty() {
            exam = bank
                .questions()
                .iter()
                .map(Challenge::estimate_for_question)
                .collect();
        }
        let count = (exam.len() * grounds.len()) as f64;
        if count == 0.0 {
            return Self::default();
        }
        let mean = |off: f64| {
            let right = grounds.iter().flat_map(|lesson| {
                let logits = lesson.readiness_logits() + off * lesson.standard_deviation();
                let unpracticed = lesson.unpracticed_fraction();
                exam.iter().map(move |challenge| {
                    challenge.probability_correct(
                        1.0 - (1.0 - challenge.probability_known(logits)) * unpracticed,
                    )
                })
            });
            right.sum::<f64>() / count
        };
        Self {
            share: mean(0.0),
            low: mean(-DEVIATIONS_90),
            high: mean(DEVIATIONS_90),
        }
    }
}
