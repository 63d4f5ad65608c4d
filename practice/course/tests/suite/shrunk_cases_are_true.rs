//! Tests that shrinking can't produce a false counterexample. Set `FULL=1` to try more cases, and `SEED=n` for others.

use kvorum_course::exercise::lint::lint;
use kvorum_course::exercise::{Exercise, Language, Property, Wrong, exercises, find};

/// Returns the linter's findings about shrunk cases, for `exercise` with only these properties.
fn findings(exercise: &Exercise, properties: Vec<Property>) -> Vec<String> {
    let mut exercise = exercise.clone();
    exercise.checks.properties = properties.leak();
    exercise.card.mutants.clear();
    (exercise.part, exercise.front) = (None, None);
    let report = lint(&[&exercise], &[Language::Python], &mut |_| ()).unwrap();
    let findings = report.findings.into_iter();
    findings
        .filter(|finding| finding.contains("Shrinking can produce"))
        .collect()
}

#[test]
fn the_linter_finds_a_judge_that_assumes_what_the_generator_does() {
    let bloom = find("bloom").unwrap();
    let mut properties = bloom.checks.properties.iter();
    let overfull = *properties
        .find(|property| property.name.contains("no more bits"))
        .unwrap();
    assert_eq!(findings(bloom, vec![overfull]), Vec::<String>::new());

    // This judge takes for granted that the filter holds twice its capacity.
    let careless = Property {
        judge: |done| match done {
            [new, rate] if rate.step.with[0] == new.step.with[0] => Err(Wrong::rule("Too few.")),
            _ => Ok(()),
        },
        ..overfull
    };
    assert_eq!(findings(bloom, vec![careless]).len(), 1);
}

#[test]
fn reference_solutions_pass_shrunk_cases() {
    let is_full = std::env::var_os("FULL").is_some();
    let seed = std::env::var("SEED").unwrap_or_default();
    // The linter tries a few shrunk cases of every exercise. By default, look deeper only at the statistical judges.
    let is_chosen = |one: &&Exercise| is_full || ["bloom", "tiny-lfu"].contains(&&*one.card.id);
    let mut all = Vec::new();
    for exercise in exercises().iter().filter(is_chosen) {
        // A property's name seeds its cases.
        let reseeded = |round| {
            let seed = &seed;
            let properties = exercise.checks.properties.iter();
            properties.map(move |property| Property {
                name: format!("{} ({seed}/{round})", property.name).leak(),
                cases: property.cases.min(4),
                ..*property
            })
        };
        let rounds = 0..if is_full { 12 } else { 2 };
        if !exercise.checks.properties.is_empty() {
            all.extend(findings(exercise, rounds.flat_map(reseeded).collect()));
        }
    }
    assert_eq!(all, Vec::<String>::new());
}
