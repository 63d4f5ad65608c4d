//! Tests that starters fail and solutions pass, in both languages, for every third exercise. `EXHAUSTIVE=1` tests all of
//! them, with every mutant. Set `EXERCISE=ring` to test a single exercise with its mutants.

use kvorum_lessons::exercise::lint::internal::lint_without_mutants;
use kvorum_lessons::exercise::lint::lint;
use kvorum_lessons::exercise::{Exercise, Language, exercises};

#[test]
fn starters_fail_solutions_pass_and_mutants_are_caught() {
    let one = std::env::var("EXERCISE").ok();
    let is_exhaustive = std::env::var_os("EXHAUSTIVE").is_some();
    let mutated = one.as_deref().unwrap_or("ring");
    let (with_mutants, others): (Vec<&Exercise>, Vec<_>) = exercises()
        .iter()
        .filter(|exercise| one.as_ref().is_none_or(|one| exercise.card.id == *one))
        .partition(|exercise| is_exhaustive || exercise.card.id == mutated);
    assert!(!with_mutants.is_empty(), "no exercise {mutated}");
    let others = Vec::from_iter(others.into_iter().step_by(3));
    for report in [
        lint(&with_mutants, &Language::ALL, &mut |_| ()).unwrap(),
        lint_without_mutants(&others, &Language::ALL).unwrap(),
    ] {
        assert_eq!(report.left_out, Vec::<String>::new());
        assert_eq!(report.findings, Vec::<String>::new());
        assert_eq!(report.caught.values().sum::<usize>(), report.mutants);
    }
}

/// An edit to a solution usually breaks its mutants in this way, and finding that doesn't require running them.
#[test]
fn every_mutant_applies_to_its_solution() {
    for exercise in exercises() {
        for language in Language::ALL {
            for mutant in &exercise.card.mutants {
                let code = mutant.apply_to_solution(exercise.solution(language), language);
                assert!(code.is_some(), "{}: {}", exercise.card.id, mutant.name);
            }
        }
    }
}
