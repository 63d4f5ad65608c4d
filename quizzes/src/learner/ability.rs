//! How able the learner is: an Elo rating for the whole course, and one offset for each lesson.
//!
//! A question's difficulty is its author's and stays as it is; only the learner's side moves. The chance of
//! a right answer is that of knowing it, a logistic curve over ability less difficulty, or else of guessing
//! it. Source: Pelánek 2016, "Applications of the Elo rating system in adaptive educational systems", with
//! its uncertainty function; the step is the gradient of the answer's log likelihood, so that a right answer
//! that could be guessed counts less.

pub use crate::challenge::Challenge;

/// The abilities of one learner, in logits: 0 knows a question of difficulty 3 with chance one half.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rating {
    /// In logits.
    pub logits: f64,
    /// First answers that it rests on.
    pub answers: u32,
}

/// Logits between one step of difficulty and the next.
const LOGITS_PER_DIFFICULTY: f64 = 0.8;
/// The step of the first answer, for the course and for a lesson.
const STEP_COURSE: f64 = 0.5;
const STEP_LESSON: f64 = 0.7;
/// How fast the steps shrink with the number of answers.
const STEP_DECAY: f64 = 0.05;
/// No learner is rated beyond this, in logits.
const LOGITS_MAX: f64 = 6.0;

impl Challenge {
    /// The difficulty in logits.
    fn logits(&self) -> f64 {
        (f64::from(self.difficulty) - 3.0) * LOGITS_PER_DIFFICULTY
    }

    /// The chance that somebody of this ability knows the answer, without guessing.
    #[must_use]
    pub fn known(&self, ability: f64) -> f64 {
        1.0 / (1.0 + (self.logits() - ability).exp())
    }

    /// The chance of a right answer where it is known with chance `known`.
    #[must_use]
    pub fn right(&self, known: f64) -> f64 {
        self.guess + (1.0 - self.guess) * known
    }
}

/// Both ratings after the first answer to a question of a lesson.
#[must_use]
pub fn after(
    course: Rating,
    lesson: Rating,
    challenge: Challenge,
    right: bool,
) -> (Rating, Rating) {
    let known = challenge.known(course.logits + lesson.logits);
    let chance = challenge.right(known);
    // d/dx of ln P(answer): in the middle of the curve half a step, near 0 and 1 hardly any.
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

/// An exercise that was passed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Proof {
    /// How hard it was.
    pub challenge: Challenge,
    /// Hints taken.
    pub hints: u32,
    /// Whether it tests its lesson out: nothing in the lesson is harder.
    pub tests_out: bool,
}

/// The ability, in logits, of who has tested a lesson out: they know 95% of its questions of difficulty 3.
const TESTED_OUT_LOGITS: f64 = 3.0;

/// The lesson's rating after the first pass of an exercise. It counts as so many right answers as it has points of
/// difficulty, less one for each hint; it says nothing about other lessons. Failed checks on the way there count as
/// nothing.
#[must_use]
pub fn after_exercise(course: Rating, lesson: Rating, proof: Proof) -> Rating {
    let points = u32::from(proof.challenge.difficulty).saturating_sub(proof.hints);
    let mut after = (0..points).fold(lesson, |lesson, _| {
        self::after(course, lesson, proof.challenge, true).1
    });
    if proof.tests_out && proof.hints == 0 {
        after.logits = after.logits.max(TESTED_OUT_LOGITS - course.logits);
    }
    after
}

#[cfg(test)]
mod tests {
    use super::{Challenge, Proof, Rating, after, after_exercise};

    const CHOICE: Challenge = Challenge {
        difficulty: 3,
        guess: 0.25,
    };

    #[test]
    fn the_chance_starts_at_the_guess_and_grows_with_ability() {
        assert!((CHOICE.right(CHOICE.known(-20.0)) - 0.25).abs() < 1e-6);
        assert!((CHOICE.right(CHOICE.known(0.0)) - 0.625).abs() < 1e-9);
        assert!(CHOICE.right(CHOICE.known(20.0)) > 0.999);
        let harder = Challenge {
            difficulty: 4,
            ..CHOICE
        };
        assert!(harder.known(0.0) < CHOICE.known(0.0));
    }

    #[test]
    fn a_right_answer_that_could_be_guessed_moves_less() {
        let zero = Rating::default();
        let number = Challenge {
            guess: 0.0,
            ..CHOICE
        };
        let (guessable, lesson) = after(zero, zero, CHOICE, true);
        let (certain, _) = after(zero, zero, number, true);
        assert!(0.0 < guessable.logits && guessable.logits < certain.logits);
        assert_eq!((guessable.answers, lesson.answers), (1, 1));
        assert!(after(zero, zero, CHOICE, false).0.logits < 0.0);
    }

    #[test]
    fn an_exercise_counts_by_its_difficulty_and_less_with_hints() {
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
            after_exercise(zero, zero, proof).logits
        };
        assert!(0.0 < passed(2, 0, false) && passed(2, 0, false) < passed(4, 0, false));
        assert!(passed(4, 2, false) < passed(4, 0, false));
        assert_eq!(
            passed(2, 3, false),
            0.0,
            "who was shown the solution proves nothing"
        );
        assert_eq!(passed(4, 3, true), passed(4, 3, false));
        assert!(CHOICE.known(passed(4, 0, true)) > 0.94);
    }

    /// A learner whose true ability is known is found, from seeded answers.
    #[test]
    fn the_rating_finds_a_learner() {
        let mut rng = kvorum::base::rng::Rng::from_seed(7);
        for truth in [-1.5, 0.0, 1.5] {
            let (mut course, mut lesson) = (Rating::default(), Rating::default());
            let mut tail = Vec::new();
            for at in 0..400_u32 {
                let challenge = Challenge {
                    difficulty: 1 + u8::try_from(at % 5).unwrap(),
                    guess: 0.1,
                };
                let chance = challenge.right(challenge.known(truth));
                let right = (rng.next_u64() >> 11) as f64 / (1_u64 << 53) as f64 <= chance;
                (course, lesson) = after(course, lesson, challenge, right);
                if at >= 200 {
                    tail.push(course.logits + lesson.logits);
                }
            }
            let mean = tail.iter().sum::<f64>() / tail.len() as f64;
            assert!((mean - truth).abs() < 0.5, "{mean} for {truth}");
        }
    }
}
