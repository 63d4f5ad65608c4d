//! Simulated learners, with their prior knowledge, learning and forgetting.
//!
//! A schedule sees only a learner's answers, not their internal state. There are three forgetting models, so that no
//! schedule is evaluated only by the model that it was designed for.

use kvorum::base::rng::Rng;

use crate::bank::Question;
use crate::learner::ability::Challenge;
use crate::learner::memory::{DAY_MS, Grade, Memory};

/// A model of how a simulated learner forgets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Law {
    /// The FSRS model, which the adaptive schedule also assumes.
    Fsrs,
    /// Exponential decay with a separate half-life for each item. The half-life depends on the item's random hardness,
    /// and grows with correct answers.
    Exponential,
    /// ACT-R's declarative memory, following Pavlik and Anderson 2005. Each practice decays by a power law, and decays
    /// faster if the item was already well known at the time.
    ActR,
}

impl Law {
    /// All the forgetting models.
    pub const ALL: [Self; 3] = [Self::Fsrs, Self::Exponential, Self::ActR];

    /// Returns the model's name for reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Fsrs => "FSRS",
            Self::Exponential => "exponential",
            Self::ActR => "ACT-R",
        }
    }
}

/// One simulated learner.
#[derive(Clone, Debug)]
pub struct Mind {
    law: Law,
    /// This learner's forgetting rate relative to a typical learner. Values above 1 mean faster forgetting.
    haste: f64,
    items: Vec<MemoryTrace>,
}

/// A simulated learner's memory of one item.
#[derive(Clone, Debug)]
struct MemoryTrace {
    /// The probability of guessing the correct answer.
    guess: f64,
    /// How hard the item is to remember, relative to a typical item. Values above 1 mean harder.
    hardness: f64,
    state: RetentionState,
}

#[derive(Clone, Debug)]
enum RetentionState {
    /// The learner has never seen the item and doesn't know it.
    Blank,
    Fsrs(Memory),
    Exponential {
        half_life_days: f64,
        last_ms: i64,
    },
    /// The timestamp and decay exponent of each practice.
    ActR(Vec<(i64, f64)>),
}

/// The standard deviations of the logarithms of `haste` and `hardness`, which are log-normally distributed.
const HASTE_SPREAD: f64 = 0.35;
const HARDNESS_SPREAD: f64 = 0.5;
/// The standard deviation and mean of the learners' initial abilities, in logits.
const ABILITY_SPREAD: f64 = 1.0;
const ABILITY_MEAN: f64 = -0.5;

/// The initial half-life in days, after a missed question with feedback and after a correct answer.
const HALF_LIFE_MISSED: f64 = 2.0;
const HALF_LIFE_RIGHT: f64 = 7.0;
/// The maximum factor by which a correct answer extends the half-life. The factor is smaller if the item was still
/// fresh.
const HALF_LIFE_GROWTH: f64 = 2.6;
/// The fraction of the half-life that remains after a wrong answer.
const HALF_LIFE_KEPT: f64 = 0.5;

/// Pavlik and Anderson's parameters: the scale and intercept of the decay, the threshold and noise of recall, and the
/// weight of the time between sessions.
const ACTR_DECAY_SCALE: f64 = 0.217;
const ACTR_DECAY_INTERCEPT: f64 = 0.177;
const ACTR_THRESHOLD: f64 = -1.97;
const ACTR_NOISE: f64 = 0.255;
const ACTR_BETWEEN: f64 = 0.025;
/// The length of one study session in seconds. Time beyond this after a practice is scaled by `ACTR_BETWEEN`.
const ACTR_SESSION_S: f64 = 3600.0;

impl Mind {
    /// Creates a random learner, who may already know some of the questions.
    #[must_use]
    pub fn new(law: Law, questions: &[&Question], start_ms: i64, rng: &mut Rng) -> Self {
        let ability = ABILITY_MEAN + ABILITY_SPREAD * sample_standard_normal(rng);
        let haste = (HASTE_SPREAD * sample_standard_normal(rng)).exp();
        let items = questions.iter().map(|question| {
            let challenge = Challenge::estimate_for_question(question);
            let mut trace = MemoryTrace {
                guess: challenge.guess,
                hardness: (HARDNESS_SPREAD * sample_standard_normal(rng)).exp(),
                state: RetentionState::Blank,
            };
            if rng.chance(challenge.probability_known(ability)) {
                // Model prior knowledge as two successful practices a few weeks before the start.
                let then = start_ms - (7 + rng.below(50) as i64) * DAY_MS;
                trace.record_practice(law, haste, true, then);
                trace.record_practice(law, haste, true, then + 2 * DAY_MS);
            }
            trace
        });
        let items = items.collect();
        Self { law, haste, items }
    }

    /// Returns the probability of recalling the item at `index`.
    #[must_use]
    pub fn recall(&self, index: usize, at_ms: i64) -> f64 {
        self.items[index].recall_probability(self.haste, at_ms)
    }

    /// Returns the probability of answering the item at `index` correctly, including lucky guesses.
    #[must_use]
    pub fn probability_correct(&self, index: usize, at_ms: i64) -> f64 {
        let guess = self.items[index].guess;
        guess + (1.0 - guess) * self.recall(index, at_ms)
    }

    /// Simulates answering the question at `index` and learning from its feedback. Returns whether the answer was
    /// correct.
    pub fn simulate_answer(&mut self, index: usize, at_ms: i64, rng: &mut Rng) -> bool {
        let known = self.recall(index, at_ms);
        let trace = &mut self.items[index];
        let recalled = rng.chance(known);
        let guessed = rng.chance(trace.guess);
        trace.record_practice(self.law, self.haste, recalled, at_ms);
        recalled || guessed
    }

    /// Returns the probability of recall, averaged over all items.
    #[must_use]
    pub fn mean_recall(&self, at_ms: i64) -> f64 {
        let sum: f64 = (0..self.items.len())
            .map(|index| self.recall(index, at_ms))
            .sum();
        sum / self.items.len() as f64
    }
}

impl MemoryTrace {
    fn recall_probability(&self, haste: f64, at_ms: i64) -> f64 {
        match &self.state {
            RetentionState::Blank => 0.0,
            RetentionState::Fsrs(memory) => {
                // Model faster forgetting by scaling up the elapsed time.
                let passed = (at_ms - memory.last_ms).max(0) as f64 * haste * self.hardness;
                memory.recall(memory.last_ms + passed as i64)
            }
            RetentionState::Exponential {
                half_life_days,
                last_ms,
            } => {
                let days = (at_ms - last_ms).max(0) as f64 / DAY_MS as f64;
                (-days / half_life_days).exp2()
            }
            RetentionState::ActR(practices) => {
                let activation = memory_activation(practices, at_ms) - 0.5 * self.hardness.ln();
                1.0 / (1.0 + ((ACTR_THRESHOLD - activation) / ACTR_NOISE).exp())
            }
        }
    }

    fn record_practice(&mut self, law: Law, haste: f64, recalled: bool, at_ms: i64) {
        let before = self.recall_probability(haste, at_ms);
        let drag = haste * self.hardness;
        self.state = match (
            law,
            std::mem::replace(&mut self.state, RetentionState::Blank),
        ) {
            (Law::Fsrs, state) => {
                let memory = match state {
                    RetentionState::Fsrs(memory) => Some(memory),
                    _ => None,
                };
                RetentionState::Fsrs(Memory::after_answer(
                    memory,
                    Grade::for_answer(recalled, 0),
                    at_ms,
                ))
            }
            (Law::Exponential, state) => {
                let half_life_days = match (state, recalled) {
                    (RetentionState::Exponential { half_life_days, .. }, true) => {
                        half_life_days
                            * (1.0 + (HALF_LIFE_GROWTH - 1.0) * ((1.0 - before) / 0.2).min(1.0))
                    }
                    (RetentionState::Exponential { half_life_days, .. }, false) => {
                        (half_life_days * HALF_LIFE_KEPT).max(HALF_LIFE_MISSED / drag)
                    }
                    (_, true) => HALF_LIFE_RIGHT / drag,
                    (_, false) => HALF_LIFE_MISSED / drag,
                };
                RetentionState::Exponential {
                    half_life_days,
                    last_ms: at_ms,
                }
            }
            (Law::ActR, state) => {
                let mut practices = match state {
                    RetentionState::ActR(practices) => practices,
                    _ => Vec::new(),
                };
                let strength = match practices.is_empty() {
                    true => 0.0,
                    false => memory_activation(&practices, at_ms).exp(),
                };
                let decay = haste * (ACTR_DECAY_SCALE * strength + ACTR_DECAY_INTERCEPT);
                practices.push((at_ms, decay));
                RetentionState::ActR(practices)
            }
        };
    }
}

/// Returns the ACT-R activation, which is the logarithm of the summed remaining strength of all practices.
fn memory_activation(practices: &[(i64, f64)], at_ms: i64) -> f64 {
    let left = practices.iter().map(|&(then_ms, decay)| {
        let seconds = (at_ms - then_ms).max(1000) as f64 / 1000.0;
        let counted =
            seconds.min(ACTR_SESSION_S) + (seconds - ACTR_SESSION_S).max(0.0) * ACTR_BETWEEN;
        counted.powf(-decay)
    });
    left.sum::<f64>().max(f64::MIN_POSITIVE).ln()
}

/// Samples a standard normal value with the Box-Muller transform.
fn sample_standard_normal(rng: &mut Rng) -> f64 {
    let (radius, angle) = (1.0 - rng.unit(), rng.unit());
    (-2.0 * radius.ln()).sqrt() * (std::f64::consts::TAU * angle).cos()
}
