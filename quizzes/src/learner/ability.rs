//! Estimates the learner's ability as an Elo rating for the whole course, plus an offset for each lesson.
//!
//! A question's difficulty is fixed by its author, so only the learner's ratings change. The probability of knowing the
//! answer is a logistic function of ability minus difficulty, and a learner who doesn't know it may still guess
//! correctly.
//!
//! The model and its uncertainty function follow Pelánek 2016, "Applications of the Elo rating system in adaptive
//! educational systems". Each update is the gradient of the answer's log likelihood, so a correct answer that could
//! have been guessed counts for less.

pub use crate::challenge::Challenge;

/// An ability rating. A learner rated 0 has a 50% probability of knowing a question of difficulty 3.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rating {
    /// The rating, in logits.
    pub logits: f64,
    /// The number of answers that the rating is based on. Only the first answer to each question counts.
    pub answers: u32,
}

/// The distance between adjacent difficulty levels, in logits.
const LOGITS_PER_DIFFICULTY: f64 = 0.8;
/// The initial learning rates for the course rating and for a lesson's offset.
const STEP_COURSE: f64 = 0.5;
const STEP_LESSON: f64 = 0.7;
/// How quickly the learning rates decay with the number of answers.
const STEP_DECAY: f64 = 0.05;
/// The maximum absolute value of a rating, in logits.
const LOGITS_MAX: f64 = 6.0;

impl Challenge {
    /// Converts the difficulty level to logits.
    fn difficulty_logits(&self) -> f64 {
        (f64::from(self.difficulty) - 3.0) * LOGITS_PER_DIFFICULTY
    }

    /// Returns the probability that a learner with this `ability` knows the answer without guessing.
    #[must_use]
    pub fn probability_known(&self, ability: f64) -> f64 {
        1.0 / (1.0 + (self.difficulty_logits() - ability).exp())
    }

    /// Returns the probability of a correct answer, including guesses, given the probability `known` that the learner
    /// knows it.
    #[must_use]
    pub fn probability_correct(&self, known: f64) -> f64 {
        self.guess + (1.0 - self.guess) * known
    }
}

/// Returns the updated course rating and lesson offset after the learner's first answer to a question.
#[must_use]
pub fn ratings_after_answer(
    course: Rating,
    lesson: Rating,
    challenge: Challenge,
    right: bool,
) -> (Rating, Rating) {
    let known = challenge.probability_known(course.logits + lesson.logits);
    let chance = challenge.probability_correct(known);
    // This is the derivative of ln P(answer) with respect to ability. It is about 0.5 in size for a toss-up, and near 0
    // for an expected result.
    let surprise = match right {
        true => known * (1.0 - known) * (1.0 - challenge.guess) / chance,
        false => -known,
    };
    let moved = |rating: Rating, step: f64| Rating {
        logits: (rating.logits + step / (1.0 + STEP_DECAY * f64::from(rating.answers)) * surprise)
            .clamp(-LOGITS_MAX, LOGITS_MAX),
        answers: rating.answers.saturating_add(1),
    };
    (moved(course, STEP_COURSE), moved(lesson, STEP_LESSON))
}

/// A passed exercise, as evidence of the learner's ability.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Proof {
    /// The exercise's difficulty.
    pub challenge: Challenge,
    /// The number of hints used.
    pub hints: u32,
    /// Whether passing lets the learner test out of the lesson, because the lesson has nothing harder.
    pub tests_out: bool,
}

/// The minimum ability, in logits, after testing out of a lesson. It corresponds to knowing 95% of the questions of
/// difficulty 3.
const TESTED_OUT_LOGITS: f64 = 3.0;

/// Returns the lesson's rating after the learner first passes an exercise. The pass counts as one correct answer per
/// difficulty level, minus one per hint. It doesn't affect other lessons, and earlier failed checks are ignored.
#[must_use]
pub fn rating_after_exercise(course: Rating, lesson: Rating, proof: Proof) -> Rating {
    let points = u32::from(proof.challenge.difficulty).saturating_sub(proof.hints);
    let mut after = (0..points).fold(lesson, |lesson, _| {
        self::ratings_after_answer(course, lesson, proof.challenge, true).1
    });
    if proof.tests_out && proof.hints == 0 {
        after.logits = after.logits.max(TESTED_OUT_LOGITS - course.logits);
    }
    after
}

#[cfg(test)]
mod tests {
    use super::{Challenge, Proof, Rating, rating_after_exercise, ratings_after_answer};

    const CHOICE: Challenge = Challenge {
        difficulty: 3,
        guess: 0.25,
    };

    #[test]
    fn success_probability_starts_at_the_guess_rate_and_grows_with_ability() {
        assert!((CHOICE.probability_correct(CHOICE.probability_known(-20.0)) - 0.25).abs() < 1e-6);
        assert!((CHOICE.probability_correct(CHOICE.probability_known(0.0)) - 0.625).abs() < 1e-9);
        assert!(CHOICE.probability_correct(CHOICE.probability_known(20.0)) > 0.999);
        let harder = Challenge {
            difficulty: 4,
            ..CHOICE
        };
        assert!(harder.probability_known(0.0) < CHOICE.probability_known(0.0));
    }

    #[test]
    fn a_guessable_correct_answer_raises_the_rating_less() {
        let zero = Rating::default();
        let number = Challenge {
            guess: 0.0,
            ..CHOICE
        };
        let (guessable, lesson) = ratings_after_answer(zero, zero, CHOICE, true);
        let (certain, _) = ratings_after_answer(zero, zero, number, true);
        assert!(0.0 < guessable.logits && guessable.logits < certain.logits);
        assert_eq!((guessable.answers, lesson.answers), (1, 1));
        assert!(ratings_after_answer(zero, zero, CHOICE, false).0.logits < 0.0);
    }

    #[test]
    fn an_exercise_raises_the_rating_more_if_harder_and_less_with_hints() {
        let zero = Rating::default();
        let passed = |difficulty, hints, tests_out| {
            let challenge = Challenge {
                difficulty,
                guess: 0.0,
            };
            let proof = Proof {
                challenge,
                hints,
                tests_out,
            };
            rating_after_exercise(zero, zero, proof).logits
        };
        assert!(0.0 < passed(2, 0, false) && passed(2, 0, false) < passed(4, 0, false));
        assert!(passed(4, 2, false) < passed(4, 0, false));
        assert_eq!(
            passed(2, 3, false),
            0.0,
            "who was shown the solution proves nothing"
        );
        assert_eq!(passed(4, 3, true), passed(4, 3, false));
        assert!(CHOICE.probability_known(passed(4, 0, true)) > 0.94);
    }

    /// The rating converges to the true ability of a simulated learner.
    #[test]
    fn the_rating_converges_to_the_true_ability() {
        let mut rng = kvorum::base::rng::Rng::from_seed(7);
        for truth in [-1.5, 0.0, 1.5] {
            let (mut course, mut lesson) = (Rating::default(), Rating::default());
            let mut tail = Vec::new();
            for at in 0..400_u32 {
                let challenge = Challenge {
                    difficulty: 1 + u8::try_from(at % 5).unwrap(),
                    guess: 0.1,
                };
                let chance = challenge.probability_correct(challenge.probability_known(truth));
                let right = (rng.next_u64() >> 11) as f64 / (1_u64 << 53) as f64 <= chance;
                (course, lesson) = ratings_after_answer(course, lesson, challenge, right);
                if at >= 200 {
                    tail.push(course.logits + lesson.logits);
                }
            }
            let mean = tail.iter().sum::<f64>() / tail.len() as f64;
            assert!((mean - truth).abs() < 0.5, "{mean} for {truth}");
        }
    }
}
