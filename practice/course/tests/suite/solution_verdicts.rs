//! Tests the verdicts on the right and wrong solutions in [`FIXTURES`]. Set `EXERCISE=lru-ttl` to test
//! a single exercise.

use std::sync::{Arc, Mutex};

use kvorum_course::exercise::{Harness, JudgeScope, Language, find, judge};
use serde::Deserialize;

const FIXTURES: &str = concat!(
    include_str!("../fixtures/coding-round.toml"),
    include_str!("../fixtures/hashes.toml"),
    include_str!("../fixtures/two-phase-commit.toml"),
);

#[derive(Deserialize)]
struct Fixture {
    solution: Vec<Solution>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Solution {
    exercise: String,
    language: Language,
    code: Option<String>,
    variant: Vec<Variant>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Variant {
    name: String,
    edits: Vec<(String, String)>,
    report: Option<String>,
    /// Whether the report is about state from an earlier case, which only a learner's check looks for.
    #[serde(default)]
    leaks: bool,
}

fn assert_verdicts(language: Language) {
    let fixture: Fixture = toml::from_str(FIXTURES).unwrap();
    let chosen = std::env::var("EXERCISE").ok();
    let cache = tempfile::tempdir().unwrap();
    let harness = Arc::new(Mutex::new(Harness::start(language, cache.path()).unwrap()));
    let mut wrong = Vec::new();
    for solution in fixture.solution {
        if solution.language != language
            || chosen.as_ref().is_some_and(|id| *id != solution.exercise)
        {
            continue;
        }
        let exercise = find(&solution.exercise).unwrap();
        let unchanged = solution.code.is_some().then(Variant::default);
        for variant in unchanged.into_iter().chain(solution.variant) {
            let mut code = solution
                .code
                .as_deref()
                .unwrap_or(exercise.solution(language))
                .to_owned();
            for (from, to) in &variant.edits {
                assert!(code.contains(from), "{from}");
                code = code.replace(from, to);
            }
            let scope = match variant.report {
                None => JudgeScope::All,
                Some(_) if variant.leaks => JudgeScope::Shrunk,
                // A wrong solution must fail on every seed.
                Some(_) => JudgeScope::Directed,
            };
            let failure = judge(exercise, &harness, &code, scope, 1).unwrap();
            let report = failure.map(|it| {
                format!(
                    "{}\n{}\n{}",
                    it.headline(),
                    it.details().join("\n"),
                    it.test
                )
            });
            match (&report, &variant.report) {
                (None, None) => {}
                (Some(report), Some(expected)) if report.contains(expected) => {}
                _ => wrong.push(format!(
                    "{} {}: {}",
                    solution.exercise,
                    variant.name,
                    report.as_deref().unwrap_or("passed")
                )),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn python_solutions_get_the_right_verdicts() {
    assert_verdicts(Language::Python);
}

#[test]
fn java_solutions_get_the_right_verdicts() {
    assert_verdicts(Language::Java);
}
