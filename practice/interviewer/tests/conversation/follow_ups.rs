//! Follow-up questions depend on the design, its results and the level.

use std::collections::BTreeSet;

use kvorum_interviewer::design::Design;
use kvorum_interviewer::follow_up::{self, DesignSituation};
use kvorum_interviewer::phase::{Level, Phase};
use kvorum_interviewer::scenario::{self, Scenario};

fn design(scenario: &Scenario, settings: &str) -> Option<Design> {
    let zones = scenario.given.get("zones").map_or("3", String::as_str);
    let (id, claims) = (&scenario.id, &scenario.must);
    Design::read(&format!(
        "scenario = {id:?}\nclaims = {claims:?}\nnodes = 15\nzones = {zones}\n{settings}"
    ))
    .ok()
}

fn asked(
    scenario: &Scenario,
    level: Level,
    situation: &DesignSituation<'_>,
) -> BTreeSet<&'static str> {
    let phases = Phase::ALL.into_iter();
    let asks = phases.flat_map(|phase| follow_up::matching(scenario, phase, level, situation));
    asks.map(|ask| ask.id.as_str()).collect()
}

fn about_kv(settings: &str, level: Level) -> BTreeSet<&'static str> {
    let kv = scenario::find("kv").unwrap();
    let design = design(kv, settings).unwrap();
    asked(
        kv,
        level,
        &DesignSituation {
            design: Some(&design),
            ..DesignSituation::default()
        },
    )
}

#[test]
fn questions_fit_the_architecture_and_the_level() {
    let raft = about_kv("architecture = \"raft\"", Level::Staff);
    assert!(raft.contains("raft-paused-leader") && !raft.contains("range-sequential-keys"));
    assert!(
        !raft
            .iter()
            .any(|id| id.starts_with("quorum") || id.starts_with("primary") || *id == "siblings")
    );
    assert!(!about_kv("architecture = \"raft\"", Level::Junior).contains("raft-paused-leader"));
    assert!(about_kv("architecture = \"primary\"", Level::Junior).contains("primary-async"));
    assert!(
        !about_kv(
            "architecture = \"primary\"\n[levels]\nput = 2\ndelete = 2",
            Level::Staff
        )
        .contains("primary-async")
    );
    assert!(
        about_kv(
            "architecture = \"raft\"\npartitioning = \"range\"",
            Level::Junior
        )
        .contains("range-sequential-keys")
    );
}

#[test]
fn questions_follow_the_parts_and_the_levels_of_a_drawn_store() {
    let about = |store: &str| {
        let text = format!(
            "scenario = 'kv'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ nodes = 6, {store} }} }}"
        );
        let design = Design::read(&text).unwrap();
        let situation = DesignSituation {
            design: Some(&design),
            ..DesignSituation::default()
        };
        asked(design.scenario, Level::Staff, &situation)
    };
    let without_log = about("parts = ['sstables', 'replication']");
    assert!(without_log.contains("power-memory") && !without_log.contains("power-synced"));
    assert!(
        about("parts = ['sstables', 'replication', 'write-ahead log']").contains("power-synced")
    );
    assert!(
        about("write = 'all'").contains("wait-for-all")
            && !about("write = 2").contains("wait-for-all")
    );
}

#[test]
fn quorum_questions_compare_r_plus_w_with_n() {
    let with = |levels| about_kv(&format!("[levels]\n{levels}"), Level::Staff);
    assert!(
        with("get = 1").contains("quorum-disjoint") && !with("get = 1").contains("quorum-overlap")
    );
    assert!(
        with("get = 2").contains("quorum-overlap") && !with("get = 2").contains("quorum-disjoint")
    );
    assert!(with("get = 1\nput = \"all\"\ndelete = 3").contains("quorum-overlap"));
}

#[test]
fn questions_about_results_need_those_results() {
    let kv = scenario::find("kv").unwrap();
    let after = |runs, fell: &[(&str, &str)], fell_before| {
        let fell = fell
            .iter()
            .map(|&(claim, fault)| (claim.to_owned(), fault.to_owned()))
            .collect();
        asked(
            kv,
            Level::Staff,
            &DesignSituation {
                design: None,
                runs,
                fell,
                fell_before,
            },
        )
    };
    assert!(!after(0, &[], false).contains("all-held"));
    assert!(after(1, &[], false).contains("all-held"));
    assert!(after(2, &[], true).contains("fixed") && !after(2, &[], true).contains("all-held"));
    // The claim and the fault must belong to the same result.
    assert!(after(1, &[("no put is refused", "cut")], false).contains("refused-in-partition"));
    let apart = [
        ("no put is refused", "zone"),
        ("no acknowledged put is lost", "cut"),
    ];
    assert!(!after(1, &apart, false).contains("refused-in-partition"));
}

/// Catches a misspelled setting, value, claim or fault in a condition, which would silently disable its question.
#[test]
fn every_question_is_asked_about_some_valid_design() {
    let mut shared_unasked: Option<BTreeSet<&str>> = None;
    for scenario in scenario::all() {
        let mut stores = [
            "architecture = \"raft\"",
            "architecture = \"primary\"",
            "sloppy = true",
            "purge = \"grace\"",
        ]
        .map(String::from)
        .to_vec();
        let policies = kvorum_interviewer::design::compatible_conflict_policies(scenario).iter();
        stores.extend(policies.map(|policy| format!("conflict = {policy:?}")));
        let extras = [
            "",
            "partitioning = \"range\"",
            "durability = \"memory\"",
            "split = 16",
            "replication = 1",
            "replication = 4",
            "retries = \"token\"",
            "fencing = true",
            "ttl = \"10m\"",
        ];
        let mut designs: Vec<Design> = scenario
            .designs
            .iter()
            .map(|sample| Design::read(sample.text).unwrap())
            .collect();
        designs.extend(Design::read(&kvorum_interviewer::design::template(
            scenario,
        )));
        for store in &stores {
            designs.extend(
                extras
                    .iter()
                    .filter_map(|extra| design(scenario, &format!("{store}\n{extra}"))),
            );
            for operation in &scenario.operations {
                let levels = ["1", "2", "\"all\"", "\"replica\""].into_iter();
                designs.extend(levels.filter_map(|level| {
                    design(
                        scenario,
                        &format!("{store}\n[levels]\n{} = {level}", operation.name),
                    )
                }));
            }
        }
        let claims = kvorum_interviewer::design::sentences(scenario);
        let faults = scenario.faults.iter();
        let falls: Vec<_> = faults
            .flat_map(|fault| {
                claims
                    .iter()
                    .map(|claim| (claim.to_string(), fault.id.clone()))
            })
            .collect();
        let mut unasked: BTreeSet<&str> = follow_up::all(scenario)
            .map(|ask| ask.id.as_str())
            .collect();
        assert_eq!(
            unasked.len(),
            follow_up::all(scenario).count(),
            "{}: an id is used twice",
            scenario.id
        );
        unasked = &unasked - &asked(scenario, Level::Staff, &DesignSituation::default());
        let other = scenario::all()
            .iter()
            .find(|other| other.id != scenario.id)
            .unwrap();
        let shared: BTreeSet<&str> = follow_up::all(other).map(|ask| ask.id.as_str()).collect();
        // A shared question has to come up in only one scenario.
        unasked.retain(|it| {
            !shared.contains(it) || shared_unasked.as_ref().is_none_or(|all| all.contains(it))
        });
        for design in &designs {
            if unasked.is_empty() {
                break;
            }
            for (fell, fell_before) in [(falls.clone(), false), (vec![], false), (vec![], true)] {
                let situation = DesignSituation {
                    design: Some(design),
                    runs: 2,
                    fell,
                    fell_before,
                };
                unasked = &unasked - &asked(scenario, Level::Staff, &situation);
            }
        }

        assert_eq!(&unasked - &shared, BTreeSet::new(), "{}", scenario.id);
        shared_unasked = Some(shared_unasked.map_or(unasked.clone(), |before| &before & &unasked));
    }
    assert_eq!(shared_unasked, Some(BTreeSet::new()));
}
