//! Correct programs pass, and each planted bug fails with its rule.

use core::ops::RangeInclusive;

use kvorum::NodeId;
use kvorum_exercise_runner::RaftSafetyCheck;
use kvorum_project::check::Failure;
use kvorum_project::protocol::Effect;
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::{node_to_replay, skip_determinism_check, summary_lines};
use serde::Deserialize;

use crate::programs::Reference;
use crate::sample::OneIn as _;

/// A change to the reference. It's a bug if it has `rules`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Patch {
    stage: u8,
    name: String,
    #[serde(default)]
    rules: Vec<String>,
    /// Text that the printed failure must have.
    #[serde(default)]
    report: Vec<String>,
    /// The name of a design to change, instead of the reference.
    base: Option<String>,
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
        let base = self.base.as_ref().map_or_else(Reference::new, |name| {
            let designs = Self::load("other_designs.toml", "design");
            designs.iter().find(|it| it.name == *name).unwrap().apply()
        });
        self.edit.iter().fold(base, |program, edit| {
            program.edit(&self.file, &edit.old, &edit.new)
        })
    }
}

fn seeds(full: u64) -> RangeInclusive<u64> {
    1..=std::env::var_os("FULL").map_or(1, |_| full)
}

/// Returns an even sample of the patches, or all of them if the environment asks for that.
fn sample<T>(patches: Vec<T>) -> impl Iterator<Item = T> {
    let variables = ["EXHAUSTIVE", "FULL", "STAGE"].map(std::env::var_os);
    let wants_all = variables.iter().any(Option::is_some);
    patches.into_iter().one_in(if wants_all { 1 } else { 10 })
}

fn format_report(failure: &Failure) -> String {
    let lines = summary_lines(failure)
        .into_iter()
        .map(|at| failure.actions[at].as_str());
    Vec::from_iter(lines.chain([failure.message.as_str()])).join("\n")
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
    for design in sample(Patch::load("other_designs.toml", "design")) {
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
        for bug in &bugs {
            assert!(
                bug.rules
                    .iter()
                    .all(|rule| texts.contains(&format!("**{rule}"))),
                "{}",
                bug.name
            );
        }
        for bug in sample(bugs) {
            let program = bug.apply();
            let mut checker = program.checker().without_shrinking();
            skip_determinism_check(&mut checker, stage);
            for seed in seeds(20) {
                let failure = checker
                    .check_stage(stage, seed)
                    .unwrap()
                    .map(|it| (format_report(&it), it.rule, it.scenario));
                if !failure.as_ref().is_some_and(|(report, rule, _)| {
                    bug.rules.contains(rule) && bug.report.iter().all(|text| report.contains(text))
                }) {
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
fn a_run_ends_at_the_first_result_that_is_not_linearizable() {
    // Only overlapping requests get to this branch, so the sequential model can't judge the result.
    let program = Reference::new().edit(
        "store.py",
        "kind == \"cas\" and value",
        "kind == \"cas\" and key != \"b\" and value",
    );
    let failure = program
        .checker()
        .without_shrinking()
        .check_stage(&STAGES[3], 1)
        .unwrap()
        .unwrap();
    let report = format_report(&failure);
    assert!(
        failure
            .message
            .starts_with("c2 sent `cas \"b\" from null to \"y\"`"),
        "{report}"
    );
    assert!(
        failure
            .message
            .contains("c1 sent `cas \"b\" from null to \"x\"`"),
        "{report}"
    );
    let effects = &failure.trace.steps().next_back().unwrap().effects;
    assert!(
        effects
            .iter()
            .any(|it| matches!(it, Effect::Send { dest, .. } if dest == "c2")),
        "{report}"
    );
}

#[test]
fn the_node_that_fell_behind_is_the_one_to_replay() {
    let program = Reference::new().edit(
        "raft.py",
        "self.commit(min(",
        "self.env.node_id != min(set(self.env.node_ids) - {self.leader}) and self.commit(min(",
    );
    let failure = program
        .checker()
        .without_shrinking()
        .check_stage(&STAGES[3], 1)
        .unwrap()
        .unwrap();
    let node = node_to_replay(&failure);
    assert!(
        failure.message.contains(&format!("{node} still hasn't")),
        "{}",
        failure.message
    );
    assert!(failure.message.contains(&format!("{node}: follower")));
}

#[test]
fn a_leader_without_a_committed_entry_is_reported_with_the_nodes_that_have_it() {
    let [n1, n2, n3] = [1, 2, 3].map(NodeId);
    let mut check = RaftSafetyCheck::new([n1, n2, n3].into_iter());
    let log = [(1, "x".to_owned())];
    for node in [n1, n2] {
        check
            .on_save(node, 1, Some(n1.to_string()), Some(&log))
            .unwrap();
    }
    check.on_elected(n1, 1).unwrap();
    check.on_commit(n1, 1, "x").unwrap();
    // The commit was right and nothing was lost. The mistake is the vote of n2.
    for node in [n2, n3] {
        check.on_save(node, 2, Some(n3.to_string()), None).unwrap();
    }
    let report = check.on_elected(n3, 2).unwrap_err();
    assert!(report.ends_with("is now saved on n1 and n2."), "{report}");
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
