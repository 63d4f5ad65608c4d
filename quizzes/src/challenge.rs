//! Estimates a question's difficulty, the probability of guessing it, and the time that it takes.

use serde::{Deserialize, Serialize};

use crate::bank::{Body, PrintReading, Question};
use crate::outcomes::count_outcomes;

/// The probability of guessing a numeric or short answer correctly.
const GUESS_FREE: f64 = 0.03;
/// The probability of guessing a script's text output, for which there are only a few plausible values.
const GUESS_PRINT: f64 = 0.25;

/// An item's difficulty and guessing probability, which the ability model uses to weigh an answer.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Challenge {
    /// The difficulty that the author assigned, from 1 to 5.
    pub difficulty: u8,
    /// The probability of guessing the correct answer, from 0 to 1.
    pub guess: f64,
}

impl Challenge {
    /// Returns the difficulty and guessing probability of a question.
    #[must_use]
    pub fn estimate_for_question(question: &Question) -> Self {
        let guess = match &question.body {
            Body::Single(choices) => 1.0 / choices.len() as f64,
            // A guess can be any non-empty subset of the options.
            Body::Multiple(choices) => 1.0 / (2.0_f64.powi(choices.len() as i32) - 1.0),
            Body::Ordering { items, .. } => {
                1.0 / (1..=items.len()).map(|at| at as f64).product::<f64>()
            }
            Body::Numeric { .. } | Body::Short { .. } => GUESS_FREE,
            Body::Predict { .. } if question.has_steps() => {
                1.0 / count_outcomes(question).max(1) as f64
            }
            Body::Predict { reads, .. } => match reads {
                PrintReading::Number { .. } => GUESS_FREE,
                PrintReading::Text => GUESS_PRINT,
            },
        };
        Self {
            difficulty: question.difficulty,
            guess,
        }
    }
}

/// Returns the typical time to answer a question and read its feedback, in milliseconds.
#[must_use]
pub fn typical_answer_ms(question: &Question) -> i64 {
    let seconds = match &question.body {
        Body::Single(_) => 50,
        Body::Multiple(_) | Body::Ordering { .. } => 65,
        Body::Numeric { .. } => 90,
        Body::Short { .. } => 100,
        Body::Predict { .. } => 80,
    };
    seconds * 1000
}
