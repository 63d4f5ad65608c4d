//! Estimates readiness, which is the learner's expected score right now on an exam of unseen questions.
//!
//! The estimate combines two signals. One is the ability shown by first answers. The other is the practiced material
//! that the learner still remembers, part of which transfers to new questions. The weights are fitted to simulated
//! learners, and [`crate::simulate::examined`] checks the estimate against them.

use serde::Serialize;

use crate::bank::{Bank, Question};
use crate::learner::Learner;
use crate::learner::ability::Challenge;

/// The model's intercept: the readiness of a learner with no answers, in logits.
const AT_FIRST: f64 = -0.71;
/// The weight of the learner's ability rating in the readiness model.
const PER_ABILITY: f64 = 0.54;
/// The readiness gained from remembering all of a lesson's questions, in logits.
const PER_LEARNT: f64 = 1.81;
/// The standard deviation of the estimate in logits, before the first answer and after many answers.
const UNSURE: (f64, f64) = (0.95, 0.42);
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
pub(crate) struct Grounds {
    /// The learner's ability in the lesson, in logits.
    ability: f64,
    /// The number of first answers in the whole course.
    answers: u32,
    /// The expected fraction of the lesson's questions that the learner has practiced and still remembers.
    learnt: f64,
}

impl Grounds {
    pub(crate) fn of(learner: &Learner, bank: &Bank, lesson: u8, at_ms: i64) -> Self {
        let practised = bank.lesson_questions(lesson);
        let practised = practised.iter().filter(|question| !question.is_exam);
        let (mut count, mut remembered) = (0_u32, 0.0);
        for question in practised {
            count += 1;
            let state = learner.state(question);
            remembered += state.map_or(0.0, |state| state.memory.recall(at_ms));
        }
        Self {
            ability: learner.ability(lesson),
            answers: learner.course().answers,
            learnt: remembered / f64::from(count.max(1)),
        }
    }

    /// Returns these inputs with the remembered fraction raised to at least `learnt`, for what-if estimates.
    pub(crate) fn learning(self, learnt: f64) -> Self {
        Self {
            learnt: self.learnt.max(learnt),
            ..self
        }
    }

    fn logits(&self) -> f64 {
        AT_FIRST + PER_ABILITY * self.ability + PER_LEARNT * self.learnt
    }

    /// Returns the standard deviation of the estimate in logits, which shrinks as the learner answers more questions.
    fn unsure(&self) -> f64 {
        let (at_first, at_last) = UNSURE;
        let told = f64::from(self.answers) / ANSWERS_TELLING;
        (at_last.powi(2) + (at_first.powi(2) - at_last.powi(2)) / (1.0 + told)).sqrt()
    }
}

impl Readiness {
    /// Estimates the readiness of `learner` at `at_ms` for one lesson, or for the whole course if `lesson` is `None`.
    #[must_use]
    pub fn of(learner: &Learner, bank: &Bank, lesson: Option<u8>, at_ms: i64) -> Self {
        let lessons = bank.lessons().into_iter();
        let lessons = lessons.filter(|one| lesson.is_none_or(|lesson| *one == lesson));
        let grounds: Vec<Grounds> = lessons
            .map(|lesson| Grounds::of(learner, bank, lesson, at_ms))
            .collect();
        Self::on(bank, &grounds)
    }

    /// Averages the readiness over the lessons in `grounds`, assuming the exam's mix of difficulties for each. Returns
    /// zeros if there are no lessons.
    pub(crate) fn on(bank: &Bank, grounds: &[Grounds]) -> Self {
        let held_back = |question: &&Question| question.is_exam;
        let mut exam: Vec<Challenge> = bank
            .questions()
            .iter()
            .filter(held_back)
            .map(Challenge::of)
            .collect();
        if exam.is_empty() {
            exam = bank.questions().iter().map(Challenge::of).collect();
        }
        let count = (exam.len() * grounds.len()) as f64;
        if count == 0.0 {
            return Self::default();
        }
        let mean = |off: f64| {
            let right = grounds.iter().flat_map(|lesson| {
                let logits = lesson.logits() + off * lesson.unsure();
                exam.iter()
                    .map(move |challenge| challenge.right(challenge.known(logits)))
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
