//! Correct programs pass, and each planted bug fails with its rule.

use core::ops::RangeInclusive;

use kvorum_project::stages::{ProjectStage, STAGES};
use serde::Deserialize;

use crate::programs::Reference;

/// A change to the reference. It's a bug if it has `rules`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Patch {
    stage: u8,
    name: String,
    #[serde(default)]
    rules: Vec<String>,
    file: String,
    edit: Vec<Edit>,
}

#[derive(Deserialize)]
struct Edit {
    old: String,
    new: String,
}

impl Patch {
    fn load(file: &str, table: &str) -> Vec<Self> {
        let text = std::fs::read_to_string(format!("{}/tests/{file}", env!("CARGO_MANIFEST_DIR")))
            .unwrap();
        toml::from_str::<toml::Table>(&text)
            .unwrap()
            .remove(table)
            .unwrap()
            .try_into()
            .unwrap()
    }

    fn apply(&self) -> Reference {
        self.edit.iter().fold(Reference::new(), |program, edit| {
            program.edit(&self.file, &edit.old, &edit.new)
        })
    }
}

fn seeds(full: u64) -> RangeInclusive<u64> {
    1..=std::env::var_os("FULL").map_or(1, |_| full)
}

fn assert_passes(
    name: &str,
    program: &Reference,
    stages: &[ProjectStage],
    seeds: RangeInclusive<u64>,
) {
    let mut checker = program.checker();
    for stage in stages {
        for seed in seeds.clone() {
            let failure = checker
                .check_stage(stage, seed)
                .unwrap()
                .map(|it| (it.scenario, it.actions, it.message));
            assert!(
                failure.is_none(),
                "{name}, stage {}, seed {seed}: {failure:#?}",
                stage.number
            );
        }
    }
}

#[test]
fn the_reference_passes_every_stage() {
    assert_passes("The reference", &Reference::new(), &STAGES, seeds(200));
}

#[test]
fn other_correct_designs_pass() {
    for design in Patch::load("other_designs.toml", "design") {
        let stage = usize::from(design.stage);
        assert_passes(
            &design.name,
            &design.apply(),
            &STAGES[stage - 1..stage],
            seeds(10),
        );
    }
}

#[test]
fn every_planted_bug_fails_with_its_rule() {
    let (bugs, mut missed) = (Patch::load("planted_bugs.toml", "bug"), Vec::new());
    let mut texts = String::new();
    for stage in &STAGES {
        texts.push_str(stage.text_without_hints());
        let bugs = Vec::from_iter(bugs.iter().filter(|bug| bug.stage == stage.number));
        assert!(bugs.len() >= 5);
        if std::env::var("STAGE").is_ok_and(|only| only.parse::<u8>().unwrap() != stage.number) {
            continue;
        }
        for bug in bugs {
            assert!(
                bug.rules
                    .iter()
                    .all(|rule| texts.contains(&format!("**{rule}"))),
                "{}",
                bug.name
            );
            let program = bug.apply();
            let mut checker = program.checker().without_shrinking();
            for seed in seeds(20) {
                let failure = checker
                    .check_stage(stage, seed)
                    .unwrap()
                    .map(|it| (it.rule, it.scenario, it.message));
                if !failure
                    .as_ref()
                    .is_some_and(|(rule, ..)| bug.rules.contains(rule))
                {
                    missed.push(format!("{}, seed {seed}: {failure:?}", bug.name));
                    break;
                }
            }
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn a_failure_is_shrunk_and_repeats_exactly() {
    let program = Reference::new().edit("store.py", "request[\"seq\"] != last_seq", "True");
    let found = program
        .checker()
        .without_shrinking()
        .check_stage(&STAGES[4], 7)
        .unwrap()
        .unwrap();
    let [shrunk, again] = [(); 2].map(|()| {
        program
            .checker()
            .check_stage(&STAGES[4], 7)
            .unwrap()
            .unwrap()
    });
    let requests = |actions: &[String]| {
        actions
            .iter()
            .filter(|line| line.contains(" asks "))
            .count()
    };
    assert!(
        requests(&shrunk.actions) < requests(&found.actions),
        "{:#?}",
        shrunk.actions
    );
    assert_eq!(shrunk.rule, found.rule);
    program.workspace.save_failure(&again).unwrap();
    assert!(program.workspace.last_failure().unwrap() == shrunk);
}

#[test]
fn the_cost_comparison_counts_an_extra_fsync() {
    let program = Reference::new().edit(
        "wal.py",
        "env.fsync(\"wal\")",
        "env.fsync(\"wal\"); env.fsync(\"wal\")",
    );
    let cost = program.checker().compare_cost(&STAGES[4]).unwrap();
    assert_eq!(
        [
            cost.yours.put.fsyncs.round(),
            cost.kvorum.put.fsyncs.round()
        ],
        [6.0, 3.0]
    );
    assert_eq!([cost.yours.put.messages, cost.yours.get.fsyncs], [4.0, 0.0]);
    assert!(cost.kvorum.put.messages >= 3.0, "{cost:?}");
}
