//! The placement test, which asks the follow-ups of the short path.

use crate::bank::{Bank, Question};
use crate::learner::Learner;
use crate::path::units;

/// The next question of a placement test, with the test's length.
#[derive(Clone, Copy, Debug)]
pub struct PlacementStep<'b> {
    /// The question to ask.
    pub question: &'b Question,
    /// The question's position in the test, starting at 1.
    pub number: usize,
    /// The length of the test.
    pub of: usize,
    /// The same as `of`, because the length doesn't depend on the answers.
    pub at_least: usize,
}

/// Returns the next question of the placement test, or `None` if the test is over. It asks the follow-up of each unit
/// on the short path, except those that the learner has answered before.
///
/// `asked` lists this test's questions so far, each with whether the answer was right, or `None` if it was skipped.
#[must_use]
pub fn next_placement<'b>(
    bank: &'b Bank,
    learner: &Learner,
    asked: &[(&'b Question, Option<bool>)],
) -> Option<PlacementStep<'b>> {
    let short = units().iter().filter(|unit| unit.is_short);
    let follow_ups = short.filter_map(|unit| unit.find_follow_up(bank));
    let left = Vec::from_iter(follow_ups.filter(|question| {
        learner.state(question).is_none() && asked.iter().all(|(it, _)| it.id != question.id)
    }));
    let of = asked.len() + left.len();
    Some(PlacementStep {
        question: left.first()?,
        number: asked.len() + 1,
        of,
        at_least: of,
    })
}
