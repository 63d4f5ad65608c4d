//! Tests that every starter fails, every solution passes and every mutant is caught, in both languages. Set
//! `EXERCISE=ring` to test a single exercise.

use kvorum_lessons::exercise::lint::lint;
use kvorum_lessons::exercise::{Exercise, Language, exercises};

#[test]
fn starters_fail_solutions_pass_and_mutants_are_caught() {
    let one = std::env::var("EXERCISE").ok();
    let chosen: Vec<&Exercise> = exercises()
        .iter()
        .filter(|exercise| one.as_ref().is_none_or(|one| exercise.card.id == *one))
        .collect();
    assert!(!chosen.is_empty(), "no exercise {one:?}");
    let report = lint(&chosen, &Language::ALL, &mut |_| ()).unwrap();
    assert_eq!(report.left_out, Vec::<String>::new());
    assert_eq!(report.findings, Vec::<String>::new());
    assert_eq!(report.caught.values().sum::<usize>(), report.mutants);
}
