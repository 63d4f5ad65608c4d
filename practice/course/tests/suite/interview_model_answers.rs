//! Checks that each model answer describes its scenario's reference design, and that the trade-offs which it names are
//! real. `interview_requirements` runs that design against the requirements.

use std::collections::BTreeMap;

use kvorum_course::interview::cost::Cost;
use kvorum_course::interview::design::Design;
use kvorum_course::interview::fault::InterviewFault;
use kvorum_course::interview::model_answer::for_phase;
use kvorum_course::interview::phase::Phase;
use kvorum_course::interview::requirements::{Requirements, reference_design};
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_course::interview::trial::{ClaimVerdict, search_claim, test_claim_at_index};
use serde::Deserialize;

const FOLDER: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../lessons/10-mock-interview/interview"
);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ModelFile {
    /// The phrases of the model answer that describe the design.
    says: Vec<String>,
    /// Whether other boxes absorb most requests, so that the request rate doesn't size the store.
    #[serde(default)]
    store_is_shielded: bool,
    #[serde(default)]
    trade_off: Vec<TradeOff>,
    /// What changes in a sound sample design with each twist, if that differs from the reference design's changes.
    #[serde(default)]
    pub(crate) revisions: BTreeMap<String, Vec<toml::Table>>,
}

/// A fault under which two requirements conflict, so that no design can meet both.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TradeOff {
    /// The phrase of the model answer that says which requirement it gives up.
    says: String,
    under: String,
    keeps: String,
    gives_up: String,
}

pub(crate) fn read_file(path: &str) -> Option<&'static str> {
    Some(
        std::fs::read_to_string(format!("{FOLDER}/{path}"))
            .ok()?
            .leak(),
    )
}

pub(crate) fn read_model(id: &str) -> ModelFile {
    toml::from_str(read_file(&format!("{id}/model.toml")).unwrap()).unwrap()
}

fn fault(scenario: &Scenario, id: &str) -> InterviewFault {
    let text = match id {
        "all-zones-isolated" => {
            Some("partition {rack} | {other rack}\nrun {failover}\n...\nheal\nrun {failover}")
        }
        _ if scenario.fault(id).is_some() => return scenario.fault(id).unwrap().clone(),
        _ => read_file(&format!("faults/{id}.kv")),
    };
    let (strikes, ends) = text.unwrap().split_once("...").unwrap();
    let commands = |text: &str| {
        let lines = text
            .lines()
            .filter(|it| !it.is_empty() && !it.starts_with('#'));
        lines.map(str::to_owned).collect()
    };
    InterviewFault {
        id: id.to_owned(),
        title: id.to_owned(),
        settings: String::new(),
        strikes: commands(strikes),
        between: Vec::new(),
        ends: commands(ends),
    }
}

/// Returns the settings of a scenario's reference design.
fn reference(id: &str) -> String {
    let text = reference_design(scenario::find(id).unwrap(), 0);
    text.splitn(3, '\n').last().unwrap().to_owned()
}

fn read_design(scenario: &'static Scenario, design: &str, claim: &str) -> Design {
    Design::read_for(scenario, &format!("claims = [{claim:?}]\n{design}")).unwrap()
}

/// Describes how a design violates a claim. A claim that the runs didn't test counts as violated.
fn violation(id: &str, design: &str, claim: &str, under: &[&str]) -> Option<String> {
    let mut scenario = Scenario::read(id, &read_file).unwrap();
    if !under.is_empty() {
        scenario.faults = under.iter().map(|id| fault(&scenario, id)).collect();
    }
    let design = read_design(Box::leak(Box::new(scenario)), design, claim);
    let finding = search_claim(&design, &design.claims[0], &mut |_| {});
    let was_tested = |id: &&str| finding.faults.iter().any(|fault| fault.id == *id);
    let problem = match (&finding.status, &finding.example) {
        // The search continues with built-in faults after the listed ones, but the requirement doesn't cover those.
        (ClaimVerdict::Fails, Some(run)) if under.is_empty() || under.contains(&&*run.fault) => {
            format!("{}\n{}", run.why, run.script)
        }
        (ClaimVerdict::Unknown, _) => finding.summary(),
        _ => format!(
            "no run tested it under '{}'",
            under.iter().find(|id| !was_tested(id))?
        ),
    };
    Some(format!("{id}: {claim}: {problem}"))
}

#[test]
fn every_model_answer_serves_every_operation_with_a_node_or_zone_down() {
    for scenario @ Scenario { id, operations, .. } in scenario::all() {
        let required = Requirements::new(scenario, 0);
        for operation in operations {
            let claim = format!("no {} is refused", operation.name);
            // `interview_requirements` already runs the claims that are required.
            if required
                .checks()
                .iter()
                .any(|it| it.name().split(',').next() == Some(&claim))
            {
                continue;
            }
            assert_eq!(
                test_claim_at_index(
                    &read_design(
                        scenario,
                        &reference(id),
                        &format!("{claim}, even with a zone down")
                    ),
                    0
                )
                .unwrap()
                .status,
                ClaimVerdict::Holds,
                "{id}: {claim}"
            );
        }
    }
}

#[test]
fn every_trade_off_keeps_one_claim_and_gives_up_the_other() {
    for Scenario { id, .. } in scenario::all() {
        let model = read_model(id);
        for trade_off in &model.trade_off {
            let check = |claim| violation(id, &reference(id), claim, &[&trade_off.under]);
            assert_eq!(check(&trade_off.keeps), None);
            let problem = check(&trade_off.gives_up);
            assert!(
                problem
                    .as_ref()
                    .is_some_and(|it| it.contains("cluster nodes=")),
                "{id}: no counterexample to '{}': {problem:?}",
                trade_off.gives_up
            );
        }
    }
}

#[test]
fn every_model_answer_describes_the_reference_design() {
    for scenario @ Scenario { id, .. } in scenario::all() {
        let model = read_model(id);
        let conceded = model.trade_off.iter().map(|it| &it.says);
        let answers = Phase::ALL
            .map(|it| for_phase(scenario, it).answer.as_str())
            .join("\n");
        for phrase in model.says.iter().chain(conceded) {
            assert!(
                answers.contains(phrase),
                "{id}/answers.toml doesn't say '{phrase}'"
            );
        }
    }
}

#[test]
fn every_model_answer_has_the_estimated_number_of_nodes() {
    for scenario in scenario::all() {
        let model = read_model(&scenario.id);
        let design = read_design(scenario, &reference(&scenario.id), &scenario.must[0]);
        let Cost { nodes, needed, .. } = Cost::for_design(&design);
        // An answer may have zones of unequal sizes, or one spare node per zone.
        let zones = design.inputs().zones as u32;
        let has_enough = nodes.next_multiple_of(zones) >= needed || model.store_is_shielded;
        assert!(
            has_enough && nodes <= needed + zones,
            "{} has {nodes} nodes and needs {needed}",
            scenario.id
        );
    }
}

#[test]
fn a_read_with_a_lease_costs_no_round_trip() {
    let text = "arrows = [{ from = 'users', to = 'db' }]\n[boxes]\nusers = { kind = 'client' }\n\
        db = { parts = ['wal', 'raft', 'replication', 'zones', 'leases'], nodes = 6 }";
    let design = Design::read_for(scenario::find("kv").unwrap(), text).unwrap();
    let took = BTreeMap::from_iter(Cost::for_design(&design).took);
    assert!(took["get"] * 10 < took["put"], "{took:?}");
}

#[test]
fn a_checkout_that_reads_every_replica_needs_fallback_nodes_when_a_node_or_zone_is_down() {
    let sloppy = reference("cart").replace("checkout = 2", "checkout = 'all'");
    let design = sloppy.replace("sloppy = true", "sloppy = false");
    for fault in ["node", "zone"] {
        assert_eq!(
            violation("cart", &sloppy, "no checkout is refused", &[fault]),
            None
        );
        let problem = violation("cart", &design, "no checkout is refused", &[fault]).unwrap();
        assert!(problem.contains("error unavailable"), "{problem}");
    }
}

#[test]
fn a_write_that_is_stored_in_one_zone_is_lost_with_that_zone() {
    for (settings, fault) in [
        ("replication = 1", "zone-destroyed"),
        ("[levels]\nput = 1", "isolated-zone-destroyed"),
        ("sloppy = true", "isolated-zone-destroyed"),
    ] {
        let design = format!("nodes = 6\nzones = 3\n{settings}");
        let problem = violation("kv", &design, "no acknowledged put is lost", &[fault]);
        assert!(
            problem.as_ref().is_some_and(|it| it.contains("wipe")),
            "{fault}: {problem:?}"
        );
    }
}
