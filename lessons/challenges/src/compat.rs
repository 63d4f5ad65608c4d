//! What only released programs read: the fork between two stores, and the prediction before a run.

use kvorum_quiz::internal::challenges::StoreBranch;
use serde_json::{Value, json};

use crate::challenge::DesignChallenge;
use crate::progress::ChallengeProgress;
use crate::store::course::{COURSE, CourseStage};
use crate::verdict::ChallengeVerdict;

/// Returns the side of the fork on which the learner first built something.
#[must_use]
pub fn chosen_branch(progress: &ChallengeProgress) -> Option<StoreBranch> {
    let sides = StoreBranch::FORK.into_iter();
    let built = sides.filter_map(|it| Some((progress.first_built(it)?, it)));
    built.min().map(|it| it.1)
}

/// Returns both sides of the fork, if `id` starts one and the learner has built neither.
#[must_use]
pub fn fork_json(progress: &ChallengeProgress, id: &str) -> Value {
    let first =
        |branch: StoreBranch| Some((branch, &COURSE.challenges[&branch.challenges().next()?.id]));
    let sides = Vec::from_iter(StoreBranch::FORK.into_iter().filter_map(first));
    if chosen_branch(progress).is_some() || sides.iter().all(|it| it.1.id != id) {
        return json!([]);
    }
    let price = |stage: &CourseStage| COURSE.goals[&stage.gives_up[0]].text.as_str();
    let pairs = sides.iter().zip(sides.iter().rev());
    Value::from_iter(pairs.map(|(&(branch, own), &(_, other))| {
        json!({ "id": own.id, "branch": branch, "keeps": price(other), "gives_up": price(own) })
    }))
}

/// Returns the question before a main challenge's run.
#[must_use]
pub fn prediction_json(challenge: &DesignChallenge) -> Option<Value> {
    challenge.branch().map(|_| {
        json!({
            "kind": "predict",
            "prompt": "Will your store meet every requirement?",
            "options": [{ "id": "yes", "text": "Yes" }, { "id": "no", "text": "No" }],
        })
    })
}

/// Grades the options that were chosen in that question.
#[must_use]
pub fn guess_json(
    challenge: &DesignChallenge,
    verdict: &ChallengeVerdict,
    guess: &[String],
) -> Option<Value> {
    let (answer, explanation) = match verdict.is_passed {
        true => ("yes", "Your store meets every requirement."),
        false => ("no", "Your store doesn't meet every requirement."),
    };
    (challenge.branch().is_some() && verdict.problems.is_empty()).then(
        || json!({ "is_right": guess == [answer], "answer": [answer], "explanation": explanation }),
    )
}
