//! Tests that a failure's expected value is the right answer, even after the learner's code gave a wrong result that
//! the judge let pass.
#![expect(clippy::disallowed_methods, reason = "a learner's file is a real file")]

use kvorum::base::rng::Rng;
use kvorum_course::exercise::{
    Done, Exercise, Harness, Language, Property, Value, Wrong, exercises,
};

/// The number of random cases for each property.
const CASES: u32 = 3;
/// The number of wrong results to try in each case.
const MISTAKES: usize = 8;
/// Longer cases are skipped, because a judge replays all calls after each one.
const STEPS_MAX: usize = 60;

/// Returns the first failure that the judge finds from the call at `start` on, with that call's index.
fn first_failure(property: &Property, done: &[Done], start: usize) -> Option<(usize, Wrong)> {
    (start..done.len()).find_map(|at| Some((at, (property.judge)(&done[..=at]).err()?)))
}

/// Runs some cases of `property` on the loaded solution.
fn run_cases(harness: &mut Harness, property: &Property, rng: &mut Rng) -> Vec<Vec<Done>> {
    let cases = (0..CASES.min(property.cases)).map(|_| (property.draw)(rng));
    let run = |steps: Vec<_>| {
        let replies = harness.calls(&steps).unwrap();
        let done = steps.into_iter().zip(replies).map(|(step, reply)| Done {
            step,
            answer: reply.answer.unwrap(),
        });
        done.collect()
    };
    let short = cases.filter(|steps| steps.len() <= STEPS_MAX);
    short.map(run).collect()
}

fn find_false_expectation(
    property: &Property,
    cases: &[Vec<Done>],
    rng: &mut Rng,
) -> Option<String> {
    let answers = cases.iter().flatten();
    let answers = Vec::from_iter(answers.filter(|it| it.answer != Value::Nothing));
    for right in cases {
        for _ in 0..MISTAKES.min(answers.len() * answers.len()) {
            // A result of the same method from another call is a plausible mistake.
            let other = answers[rng.index(answers.len())];
            let is_similar = |at: &usize| {
                right[*at].step.method == other.step.method && right[*at].answer != other.answer
            };
            let similar = Vec::from_iter((0..right.len()).filter(is_similar));
            let Some(&start) = similar.get(rng.index(similar.len().max(1))) else {
                continue;
            };
            let mut done = right.clone();
            done[start].answer = other.answer.clone();
            if let Some((at, wrong)) = first_failure(property, &done, start)
                && let Some(expected) = &wrong.expected
                && !expected.is_met_by(&right[at].answer)
            {
                return Some(format!("{}: {wrong:?} for {:?}", property.name, right[at]));
            }
        }
    }
    None
}

fn find_false_expectations(exercise: &Exercise, harness: &mut Harness) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join(&exercise.card.python);
    std::fs::write(&file, exercise.solution(Language::Python)).unwrap();
    let adapter = exercise.checks.adapters.map(|it| it.python);
    let loaded = harness.load(&file, exercise.card.class.as_deref(), adapter);
    loaded.unwrap().answer.unwrap();
    let mut rng = Rng::from_seed(1);
    let found = exercise.checks.properties.iter().filter_map(|property| {
        let cases = run_cases(harness, property, &mut rng);
        find_false_expectation(property, &cases, &mut rng)
    });
    found
        .map(|it| format!("{}: {it}", exercise.card.id))
        .collect()
}

#[test]
fn no_expected_value_comes_from_an_earlier_wrong_result() {
    let cache = tempfile::tempdir().unwrap();
    let mut harness = Harness::start(Language::Python, cache.path()).unwrap();
    let all = exercises().iter();
    let found = Vec::from_iter(all.flat_map(|one| find_false_expectations(one, &mut harness)));
    assert!(found.is_empty(), "{}", found.join("\n\n"));
}
