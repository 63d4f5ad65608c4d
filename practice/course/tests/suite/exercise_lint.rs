//! Tests that starters fail and solutions pass, in both languages, for every third exercise. `EXHAUSTIVE=1` tests all of
//! them, with every mutant. Set `EXERCISE=ring` to test a single exercise with its mutants.

use std::collections::BTreeSet;

use kvorum_course::exercise::lint::lint;
use kvorum_course::exercise::lint::lint_without_mutants;
use kvorum_course::exercise::{Exercise, Language, exercises};

use crate::sample::{OneIn as _, select};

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
    let others = Vec::from_iter(others.into_iter().one_in(3));
    for report in [
        lint(&with_mutants, &Language::ALL, &mut |_| ()).unwrap(),
        lint_without_mutants(&others, &Language::ALL).unwrap(),
    ] {
        assert_eq!(report.left_out, Vec::<String>::new());
        assert_eq!(report.findings, Vec::<String>::new());
        assert_eq!(report.caught.values().sum::<usize>(), report.mutants);
    }
}

#[test]
fn consecutive_samples_cover_every_case_and_none_is_empty_or_larger_than_the_first() {
    for (count, step) in (1..30_usize).flat_map(|count| (1..12).map(move |step| (count, step))) {
        let cases = Vec::from_iter(0..count);
        let mut covered = BTreeSet::new();
        for sample in 1000..1000 + step {
            let chosen = Vec::from_iter(select(cases.clone(), step, sample));
            assert!((1..=count.div_ceil(step)).contains(&chosen.len()));
            covered.extend(chosen);
        }
        assert_eq!(Vec::from_iter(covered), cases, "one in {step}");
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
