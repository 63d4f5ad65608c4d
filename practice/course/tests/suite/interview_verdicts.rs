//! The scenarios' traps fail for their own reason, and the verdicts on a learner's design obey some laws.
//!
//! A learner's design is a model answer with one to three mistakes. `tests/run laws` checks 200 of them, `DESIGNS=N` checks
//! that many, and `SEED=` replays one. An ignored test follows the fixes of the first 40 that have one mistake. With
//! `SAVE_DESIGNS=FOLDER`, either test writes its designs there instead, for the benchmark.

#[path = "../../../../designs/check/tests/verdicts/invented_faults.rs"]
mod invented_faults;

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_course::interview::design::{Design, parse_claim};
use kvorum_course::interview::requirements::{LOAD_FAULT_PREFIX, Requirements, reference_design};
use kvorum_course::interview::scenario;
use kvorum_course::interview::trial::ClaimVerdict::{Fails, Holds};
use kvorum_course::interview::trial::{self, CheckResult, VerifiedCure};
use kvorum_design::{
    DesignDrawing, DesignGraph, ReplicaLevel, StoreArchitecture, StoreReadRepair, SystemClaim,
    SystemGuarantee,
};
use kvorum_design_check::{CheckEffort, RANDOM_RUNS, design_choices};

use crate::interview_requirements::{assert_requirement, findings, is_exhaustive};
use crate::sample::OneIn as _;

const DESIGNS: u64 = 200;
/// The number of designs in a sample.
const SAMPLE_DESIGNS: u64 = 2;

/// The least fractions of all the designs' failures that name a cause, and of their single mistakes that get a fix.
const EXPLAINED_MIN: f64 = 0.9;
const FIXED_MIN: f64 = 0.8;
/// The number of designs with one mistake whose fixes are followed, the most fixes for each, and how many must then pass.
const FOLLOWED_DESIGNS: usize = 40;
const FIXES_MAX: usize = 3;
const PASSING_DESIGNS_MIN: usize = 36;
/// The most steps in a counterexample.
const STEPS_MAX: usize = 25;

/// The words of each trap that a file can express, its store, the requirement that it fails, and words of the explanation.
#[rustfmt::skip]
const TRAPS: &[(&str, &str, &str, &str, &str)] = &[
    ("kv", "mod N", "nodes = 57, placement = 'modulo'", "rebalancing", "move"),
    ("kv", "in the background", "nodes = 57, architecture = 'primary'", "durability", "primary"),
    ("cart", "last-write-wins", "nodes = 6, conflict = 'lww', sloppy = true", "durability", "Last write wins"),
    ("cart", "last-write-wins", "nodes = 6, conflict = 'lww', sloppy = true", "deletes", "Last write wins"),
    ("cart", "R + W > N", "nodes = 6, conflict = 'orset'", "availability", "Waiting for several replicas"),
    ("cart", "union", "nodes = 6, conflict = 'merge', sloppy = true", "deletes", "Merging by union"),
    ("cache", "mod N", "nodes = 45, placement = 'modulo'", "rebalancing", "move"),
    ("cache", "need replicas", "nodes = 45, replication = 1", "availability", "only one copy"),
    ("locks", "R + W > N", "nodes = 3, fencing = true", "consistency", "The lack of consensus"),
    ("locks", "R + W > N", "nodes = 3, fencing = true", "conflicts", "a lost update"),
    ("locks", "has a lease", "kind = 'etcd', fencing = false", "consistency", "The lack of fencing tokens"),
    ("locks", "sloppy quorum", "nodes = 9, sloppy = true, fencing = true", "consistency", "Clients anna and bert both succeeded"),
];

/// The traps that are false statements about a design, each with the claim that it makes.
#[rustfmt::skip]
const FALSE_STATEMENTS: [(&str, &str, &str); 2] = [
    ("kv", "linearizable", "claims = ['linearizable']\narrows = ['users -> db']\nboxes = { users = 'client', db = 'store' }"),
    ("cache", "never stale", "claims = ['get has no stale reads, without failures']\narrows = ['users -> cache', 'users -> db']\nboxes = { users = 'client', cache = 'cache', db = 'raft' }"),
];

/// The sample designs for the other scenarios' traps, each with the requirement that it fails.
const SAMPLE_TRAPS: &[(&str, &str, &str)] = &[
    ("chat", "list", "durability"),
    ("chat", "quick", "consistency"),
    ("chat", "aged", "deletes"),
    ("flags", "three", "latency"),
    ("flags", "quorum", "availability"),
    ("flags", "clocks", "durability"),
    ("jobs", "early-ack", "durability"),
    ("jobs", "fire-and-forget", "durability"),
    ("leaderboard", "redis-only", "durability"),
    ("leaderboard", "dual-writes", "conflicts"),
    ("likes", "number", "durability"),
    ("likes", "retried", "retries"),
    ("limiter", "everybody", "availability"),
    ("limiter", "number", "consistency"),
    ("payments", "look", "consistency"),
    ("payments", "memory", "durability"),
    ("payments", "short", "retention"),
    ("session", "everywhere", "write-latency"),
    ("shortener", "check-first", "conflicts"),
    ("views", "direct", "throughput"),
    ("views", "buffered", "durability"),
];

/// These traps are false statements about a sound store. Each promises more than its scenario requires, so the requirement
/// holds, and the sample's own claim fails, under this fault.
/// The hot key of `likes` isn't a requirement either, but its sample is too small for the scenario's load.
#[rustfmt::skip]
const OVERSTATED_TRAPS: [(&str, &str, &str, &str, &str); 3] = [
    // The scenario allows twice the limit.
    ("limiter", "exact", "consistency", "at most 1 times the limit gets through", "quiet"),
    // The scenario allows 31 minutes.
    ("session", "sharp", "retention", "a value ends within 30m", "late-clock"),
    // The scenario allows five seconds, and no limit applies across a network partition.
    ("session", "pushed", "consistency", "check shows every acknowledged logout within 1s", "cut"),
];

/// Each mistake changes the store's settings, and an empty value removes one.
const MISTAKES: &[&str] = &[
    "read=1",
    "write=1",
    "read=1 write=1",
    "read=1 write=2 levels.checkout=",
    "replication=4 read=2 write=2",
    "read=replica",
    "read=all",
    "write=all",
    "sloppy=on",
    "sloppy=off",
    "conflict=lww",
    "conflict=siblings",
    "zones=1",
    "zones=2",
    "zoneaware=off",
    "replication=1",
    "replication=2",
    "nodes=3",
    "durability=memory",
    "election=40s",
    "fencing=off",
    "ttl=",
    "ttl=5m",
    "architecture=primary",
    "architecture=primary write=2",
    "architecture=leaderless partitions=",
];

fn one_store(scenario: &str, settings: &str) -> Design {
    let text = format!(
        "scenario = '{scenario}'\narrows = ['users -> db']\nboxes = {{ users = 'client', db = {{ {settings} }} }}"
    );
    Design::read(&text).unwrap()
}

#[test]
fn each_trap_of_a_store_fails_for_its_reason() {
    for &(id, _, settings, requirement, words) in TRAPS {
        assert_requirement(&one_store(id, settings), 0, requirement, Fails, words);
    }
    for (id, _, text) in FALSE_STATEMENTS {
        let design = Design::read(&format!("scenario = '{id}'\n{text}")).unwrap();
        let finding = trial::test_claim_at_index(&design, 0).unwrap();
        assert_eq!(finding.status, Fails, "{id}: {}", finding.summary());
    }
    let tested = TRAPS.iter().map(|it| (it.0, it.1));
    let tested = Vec::from_iter(tested.chain(FALSE_STATEMENTS.map(|it| (it.0, it.1))));
    for id in ["kv", "cart", "cache", "locks"] {
        for trap in &scenario::find(id).unwrap().traps {
            let is_tested = |it: &(&str, &str)| it.0 == id && trap.says.contains(it.1);
            assert!(tested.iter().any(is_tested), "{id}: {}", trap.says);
        }
    }
}

fn sample_design(id: &str, sample: &str) -> Design {
    let mut samples = scenario::find(id).unwrap().designs.iter();
    Design::read(samples.find(|it| it.id == sample).unwrap().text).unwrap()
}

#[test]
fn the_traps_of_the_other_scenarios_fail_a_requirement() {
    let mut traps = Vec::from_iter(
        SAMPLE_TRAPS
            .iter()
            .one_in(if is_exhaustive() { 1 } else { 4 }),
    );
    traps.retain(|&&(id, sample, requirement)| {
        findings(&sample_design(id, sample), 0, |it| it == requirement).all(|it| it.status != Fails)
    });
    assert!(traps.is_empty(), "{traps:?}");
}

/// The first model answer relies on its broker, and the twist then asks for exactly one effect.
#[test]
fn a_broker_alone_does_not_run_a_job_exactly_once() {
    let design = Design::read(&reference_design(scenario::find("jobs").unwrap(), 0)).unwrap();
    assert_requirement(&design, 1, "retries", Fails, "a duplicate");
}

#[test]
fn a_trap_that_only_overstates_fails_its_own_claim_and_meets_the_requirement() {
    for (id, sample, requirement, claim, fault) in OVERSTATED_TRAPS {
        let design = sample_design(id, sample);
        assert_requirement(&design, 0, requirement, Holds, "");
        let claim = parse_claim(design.scenario, claim).unwrap();
        let finding = trial::search_claim(&design, &claim, &mut |_| {});
        assert_eq!(finding.status, Fails, "{id}/{sample}");
        assert!(finding.example.unwrap().fault.ends_with(fault), "{sample}");
    }
}

#[test]
fn an_evicting_cache_keeps_its_values_only_by_a_waiver_that_its_result_names() {
    let design = one_store(
        "cache",
        "nodes = 45, ttl = '12h', parts = ['hash ring', 'ttls', 'LRU']",
    );
    let kept = findings(&design, 0, |it| it == "retention").last().unwrap();
    assert_eq!(kept.status, Holds, "{}", kept.summary());
    assert!(
        kept.summary()
            .contains("doesn't cover the fault 'eviction'"),
        "{}",
        kept.summary()
    );
}

#[test]
fn a_checkout_whose_quorums_do_not_overlap_fails_despite_its_waiver() {
    let store =
        "nodes = 9, conflict = 'orset', sloppy = true, read = 1, write = 1, levels.checkout = 2";
    assert_requirement(
        &one_store("cart", store),
        0,
        "consistency",
        Fails,
        "R = 2, W = 1",
    );
}

#[test]
fn availability_fails_if_the_load_run_rejects_its_requests() {
    let design = one_store("kv", "architecture = 'raft', nodes = 3");
    assert_requirement(
        &design,
        0,
        "availability",
        Fails,
        "100.0% of the put requests fail",
    );
}

#[test]
fn a_cache_without_a_ttl_is_told_that_it_has_none() {
    let design = one_store("cache", "nodes = 45, durability = 'memory'");
    assert_requirement(
        &design,
        0,
        "retention",
        Fails,
        "The lack of a TTL caused it.",
    );
}

#[test]
fn a_design_that_is_one_setting_from_sound_gets_that_setting() {
    let cart = "nodes = 6, conflict = 'orset', sloppy = true, read = 1, write = 2";
    for (id, store, advice) in [
        ("cart", cart, "set levels.checkout = \"quorum\" on db."),
        (
            "locks",
            "kind = 'etcd', fencing = true, election = '25s'",
            "set election = \"500ms\" on db.",
        ),
        (
            "session",
            "nodes = 6, conflict = 'lww', read = 1, write = 1",
            "set ttl = \"30m\" on db.",
        ),
    ] {
        let found = check_requirements(&one_store(id, store));
        let first = found.iter().find(|it| it.status == Fails).expect(id);
        let cure = first.fix.as_ref().expect(id);
        assert!(cure.text.ends_with(advice), "{}", cure.text);
        assert!(is_blamed_on_a_choice(first), "{}", first.summary());
    }
}

#[test]
fn a_fix_that_adds_a_replica_also_adds_the_fewest_nodes_that_have_room_for_it() {
    let found = check_requirements(&one_store(
        "kv",
        "kind = 'raft', nodes = 36, replication = 2",
    ));
    for failure in found.iter().filter(|it| it.status != Holds) {
        let cure = failure.fix.as_ref().expect(&failure.claim);
        let values = Vec::from_iter(cure.changes.iter().map(|it| it.value.as_deref()));
        assert_eq!(values, [Some("57"), Some("3")], "{}", cure.text);
    }
    assert!(found.iter().any(|it| it.status == Fails));
}

#[test]
fn the_replay_of_a_slow_election_survives_an_edit_that_moves_its_node() {
    let store = "architecture = 'primary', nodes = 5, partitions = 1, replication = 5, zoneaware = false, fencing = false";
    let found = check_requirements(&one_store("locks", store));
    assert!(found.iter().any(|it| it.status == Fails));
}

#[test]
fn a_counterexample_tells_many_failed_redeliveries_in_one_step() {
    let mut drawing =
        DesignDrawing::parse(&reference_design(scenario::find("jobs").unwrap(), 0)).unwrap();
    let store = drawing.box_index("store").unwrap();
    (drawing.boxes[store].settings).insert("zones".to_owned(), "2".to_owned());
    let design = Design::read(&drawing.to_toml()).unwrap();
    let mut found = findings(&design, 0, |it| it == "durability");
    let steps = found.find(|it| it.example.is_some()).unwrap().steps;
    assert!(
        steps
            .iter()
            .any(|it| it.caption.contains("more times, and each attempt fails."))
    );
    assert!(steps.len() <= STEPS_MAX);
}

#[test]
fn a_long_counterexample_tells_the_hops_of_a_request_in_one_step() {
    let mut drawing =
        DesignDrawing::parse(&reference_design(scenario::find("chat").unwrap(), 0)).unwrap();
    let store = drawing.box_index("store").unwrap();
    (drawing.boxes[store].settings).insert("durability".to_owned(), "memory".to_owned());
    let design = Design::read(&drawing.to_toml()).unwrap();
    let requirements = Requirements::new(design.scenario, 0);
    let mut checks = requirements.checks().iter();
    let check = checks.find(|it| it.requirement_id() == "deletes").unwrap();
    // The counterexample needs more random runs than CI makes by default.
    let effort = CheckEffort::Full {
        runs: RANDOM_RUNS,
        seed: 0,
    };
    let found = check.check(&design, effort, &mut || {});
    let summary = found.summary();
    assert!(
        summary.contains("Object storage ran with 3 nodes and 1 partition."),
        "{summary}"
    );
    let steps = found.steps;
    assert!(
        steps
            .iter()
            .any(|it| it.caption.contains("receive the delete in turn."))
    );
    assert!(steps.len() <= STEPS_MAX);
}

#[test]
fn a_store_with_more_nodes_than_replicas_of_partitions_is_told_to_add_partitions() {
    let design = one_store("kv", "architecture = 'raft', nodes = 57, partitions = 12");
    let found = check_requirements(&design);
    let join = found
        .iter()
        .find(|it| it.claim.contains("a new node"))
        .unwrap();
    assert!(
        join.summary()
            .contains("Having too few partitions caused it."),
        "{}",
        join.summary()
    );
    let edits = &join.fix.as_ref().unwrap().changes;
    assert!(
        edits.iter().any(|it| it.key == "boxes.db.partitions"),
        "{edits:?}"
    );
}

#[test]
fn a_full_node_is_blamed_on_an_uneven_ring_if_an_even_one_would_fit() {
    let design = one_store("kv", "nodes = 57, vnodes = 1");
    let checks = Requirements::new(design.scenario, 0).checks().to_vec();
    let about_load = checks
        .iter()
        .filter(|it| it.name().contains("stores the data"));
    let summaries = Vec::from_iter(about_load.map(|it| it.run(&design, &mut |_| {}).summary()));
    assert!(!summaries.is_empty());
    for summary in summaries {
        assert!(
            summary.contains("The lack of virtual nodes caused this."),
            "{summary}"
        );
    }
}

#[test]
fn a_load_run_with_several_shortages_gets_one_fix_for_all_of_them() {
    let parts = "'wal', 'sstables', 'compaction', 'tombstones', 'hash ring', 'replication', 'zones', 'quorums', \
        'version vectors', 'gossip', 'merkle trees'";
    let found = check_requirements(&one_store("kv", &format!("nodes = 20, parts = [{parts}]")));
    let failed = Vec::from_iter(found.iter().filter(|it| it.status == Fails));
    assert!(failed.iter().all(|it| is_load_run(it) && it.fix.is_some()));
    assert_eq!(conflicting_error_rates(&found), [""; 0]);
    let advice = &failed[0].fix.as_ref().unwrap().text;
    for edit in ["Virtual nodes", "Bloom filters", "nodes = \"57\""] {
        assert!(advice.contains(edit), "{advice}");
    }
}

#[test]
fn a_store_that_loses_writes_is_not_told_without_a_limit_that_it_keeps_its_values() {
    let design = one_store("kv", "nodes = 57, durability = 'memory'");
    assert_requirement(&design, 0, "retention", Holds, "only expiry and eviction");
}

#[test]
fn a_slow_election_that_only_the_load_run_notices_gets_its_cause_and_its_fix() {
    let mut drawing =
        DesignDrawing::parse(&reference_design(scenario::find("cache").unwrap(), 0)).unwrap();
    let store = drawing.box_index("store").unwrap();
    (drawing.boxes[store].settings).insert("election".to_owned(), "40s".to_owned());
    let found = check_requirements(&Design::read(&drawing.to_toml()).unwrap());
    let first = found.iter().find(|it| it.status == Fails).unwrap();
    assert!(
        is_load_run(first) && first.claim.contains("is refused"),
        "{}",
        first.claim
    );
    assert!(
        first
            .summary()
            .contains("The long election timeout caused this."),
        "{}",
        first.summary()
    );
    let advice = &first.fix.as_ref().unwrap().text;
    assert!(
        advice.ends_with("set election = \"500ms\" on Cache cluster."),
        "{advice}"
    );
}

#[test]
fn a_slow_election_is_not_mistaken_for_full_replicas() {
    let design = one_store("kv", "architecture = 'raft', nodes = 3, election = '40s'");
    let mut found = findings(&design, 0, |_| true);
    let kept = found
        .find(|it| it.claim.contains("fits in memory"))
        .unwrap();
    assert_eq!(kept.status, Holds, "{}", kept.explanation());
}

#[test]
fn a_list_of_parts_can_place_one_replica_per_zone_in_a_second_entry() {
    let design = one_store(
        "kv",
        "nodes = 6, parts = ['hash ring', '3 replicas, one per zone']",
    );
    let graph = design.graph_at_scenario_load().unwrap();
    let store = &graph.boxes[graph.main_store().unwrap()];
    assert!(store.unrun.is_empty() && store.zones().len() == 3);
}

#[test]
fn a_single_copy_is_blamed_although_its_write_level_would_not_suit_more_replicas() {
    let design = one_store(
        "kv",
        "architecture = 'raft', nodes = 57, replication = 1, write = 'all'",
    );
    assert_requirement(
        &design,
        0,
        "durability",
        Fails,
        "Keeping only one copy caused it.",
    );
}

#[test]
fn a_cause_is_in_the_design_and_the_one_that_decides_the_run_comes_first() {
    let design = one_store("cart", "nodes = 6, conflict = 'lww', read = 1, write = 1");
    assert_requirement(&design, 0, "deletes", Fails, "Last write wins caused it.");
    assert_requirement(
        &design,
        0,
        "consistency",
        Fails,
        "Last write wins was one cause",
    );
}

fn check_requirements(design: &Design) -> Vec<CheckResult> {
    let mut found = Vec::from_iter(findings(design, 0, |_| true));
    let requirements = Requirements::new(design.scenario, 0);
    trial::cure_requirements(design, &requirements, &mut found, &mut |_| {});
    found
}

/// Returns a design, and its mistakes.
fn learners_design(seed: u64) -> (DesignDrawing, Vec<&'static str>) {
    let (mut rng, all) = (Rng::from_seed(seed), scenario::all());
    let scenario = &all[seed as usize % all.len()];
    let mut drawing = DesignDrawing::parse(&reference_design(scenario, 0)).unwrap();
    drawing.claims.clear();
    let (store, count) = (drawing.box_index("store").unwrap(), 1 + rng.index(3));
    let mut made = Vec::new();
    while made.len() < count {
        let (mistake, mut changed) = (MISTAKES[rng.index(MISTAKES.len())], drawing.clone());
        let settings = &mut changed.boxes[store].settings;
        for (name, value) in mistake.split(' ').filter_map(|it| it.split_once('=')) {
            settings.insert(name.to_owned(), value.to_owned());
        }
        settings.retain(|_, value| !value.is_empty());
        if changed != drawing && Design::read(&changed.to_toml()).is_ok() {
            drawing = changed;
            made.push(mistake);
        }
    }
    (drawing, made)
}

fn apply(cure: &VerifiedCure, drawing: &DesignDrawing) -> DesignDrawing {
    let mut fixed = drawing.clone();
    for change in &cure.changes {
        let Some((id, name)) =
            (change.key.strip_prefix("boxes.")).and_then(|it| it.split_once('.'))
        else {
            fixed.arrows = serde_json::from_str(change.value.as_ref().unwrap()).unwrap();
            continue;
        };
        let drawn = &mut fixed.boxes[drawing.box_index(id).unwrap()];
        match (name, change.value.clone()) {
            ("kind", Some(kind)) => drawn.kind = kind,
            (_, Some(value)) => drop(drawn.settings.insert(name.to_owned(), value)),
            (_, None) => drop(drawn.settings.remove(name)),
        }
    }
    fixed
}

fn is_load_run(finding: &CheckResult) -> bool {
    let run = finding.example.as_ref();
    run.is_some_and(|it| it.fault.starts_with(LOAD_FAULT_PREFIX))
}

fn names_a_shortage(finding: &CheckResult) -> bool {
    let mut phrases = ["The bottleneck is", "The data doesn't fit"].into_iter();
    is_load_run(finding) && phrases.any(|it| finding.explanation().contains(it))
}

fn is_blamed_on_a_choice(finding: &CheckResult) -> bool {
    let mut phrases = [" caused it.", " caused this.", " was one cause of "].into_iter();
    phrases.any(|it| finding.summary().contains(it))
}

/// Returns the number of nodes in a failure's script, if the store has another and the summary doesn't say so.
fn unstated_size<'a>(drawing: &DesignDrawing, failure: &'a CheckResult) -> Option<&'a str> {
    let mut lines = failure.example.as_ref()?.script.lines();
    let mut words = lines.find(|it| it.starts_with("cluster "))?.split(' ');
    let ran = words.find_map(|it| it.strip_prefix("nodes="))?;
    let drawn = drawing.boxes[drawing.box_index("store")?]
        .settings
        .get("nodes")?;
    let is_stated = failure.summary().contains(&format!(" {ran} node"))
        || failure.summary().contains(&format!(" {ran} of the "));
    (ran != drawn && !is_stated).then_some(ran)
}

/// Returns a mechanism of the store that a failure's script turns off, if the summary doesn't say so.
fn unstated_omission(graph: &DesignGraph, failure: &CheckResult) -> Option<&'static str> {
    let store = graph.boxes[graph.find_box("store")?].as_store()?;
    let mut lines = failure.example.as_ref()?.script.lines();
    let cluster = lines.find(|it| it.starts_with("cluster "))?;
    let has_repair = store.architecture == StoreArchitecture::Leaderless
        && store.replication > 1
        && store.read_repair != StoreReadRepair::Off;
    let omitted = [
        (
            has_repair && cluster.contains(" readrepair=off"),
            "no background read repair",
        ),
        (
            store.ttl.is_finite() && !cluster.contains(" ttl="),
            "no TTL",
        ),
    ];
    let unstated = omitted
        .into_iter()
        .find(|it| it.0 && !failure.summary().contains(it.1));
    unstated.map(|it| it.1)
}

/// Returns a cause that a failure names, if no box has that choice.
fn absent_cause(graph: &DesignGraph, failure: &CheckResult) -> Option<&'static str> {
    let is_named = |name: &&str| {
        let mut verbs = ["caused", "was one cause", "was a cause"].into_iter();
        !name.is_empty() && verbs.any(|it| failure.summary().contains(&format!("{name} {it}")))
    };
    let is_made = |name: &str| {
        let mut choices = design_choices().iter().filter(|it| it.name == name);
        choices.any(|it| (0..graph.boxes.len()).any(|index| it.is_risky_in(graph, index)))
    };
    let names = design_choices().iter().map(|it| it.name.as_str());
    names.filter(is_named).find(|it| !is_made(it))
}

/// Returns whether a claim forbids stale reads, although one of its reads and a write have R + W <= N.
fn ignores_quorums(graph: &DesignGraph, claim: &SystemClaim) -> bool {
    let index = graph.find_box("store").unwrap();
    let store = graph.boxes[index].as_store().unwrap();
    let smallest_quorum = |is_read: bool| {
        let operations = (0..graph.operations.len()).filter(|&it| {
            graph.operations[it].is_read() == is_read && claim.is_about(&graph.operations, it)
        });
        let arrows = || (0..graph.arrows.len()).filter(|&it| graph.arrows[it].to == index);
        let levels = operations.flat_map(|it| arrows().map(move |arrow| graph.level(arrow, it)));
        let counts = levels.filter_map(|it| match it {
            Some(ReplicaLevel::Count(count)) => Some(count),
            _ => None,
        });
        counts.min()
    };
    let quorums = smallest_quorum(true).zip(smallest_quorum(false));
    matches!(
        claim.guarantee,
        SystemGuarantee::Linearizable | SystemGuarantee::Fresh(0.0)
    ) && store.architecture == StoreArchitecture::Leaderless
        && quorums.is_some_and(|(read, write)| read + write <= store.replication)
}

/// Returns the failures that two rows give different percentages, although they describe the same run.
fn conflicting_error_rates(found: &[CheckResult]) -> Vec<String> {
    let (mut rates, mut conflicts) = (BTreeMap::new(), Vec::new());
    for run in found.iter().filter_map(|it| it.example.as_ref()) {
        let Some((start, end)) = run.why.split_once("% of the ") else {
            continue;
        };
        let (before, rate) = start.rsplit_once(' ').unwrap_or(("", start));
        if let Some((operation, _)) = end.split_once(" requests fail")
            && !before.ends_with(" than")
            && *rates.entry((&run.title, operation)).or_insert(rate) != rate
        {
            conflicts.push(format!("{} {operation} has two error rates", run.title));
        }
    }
    conflicts
}

fn broken_laws(drawing: &DesignDrawing, found: &[CheckResult]) -> Vec<String> {
    let design = Design::read(&drawing.to_toml()).unwrap();
    let graph = design.graph_at_scenario_load().unwrap();
    let mut broken = conflicting_error_rates(found);
    let requirements = Requirements::new(design.scenario, 0);
    for (check, finding) in requirements.checks().iter().zip(found) {
        if finding.status == Holds && check.claim().is_some_and(|it| ignores_quorums(&graph, it)) {
            broken.push(format!("{} holds with R + W <= N", finding.claim));
        }
    }
    for failure in found.iter().filter(|it| it.status == Fails) {
        let run = failure.example.as_ref().unwrap();
        if let Some(line) = run.step {
            let replay = kvorum::script::run("", &run.script, &Default::default()).unwrap();
            let first = replay.steps.iter().find(|it| !it.ok).map(|it| it.line);
            broken
                .extend((first != Some(line)).then(|| format!("{} doesn't replay", failure.claim)));
        }
        broken.extend(
            unstated_size(drawing, failure)
                .map(|it| format!("{} ran on {it} nodes", failure.claim)),
        );
        broken.extend(
            unstated_omission(&graph, failure).map(|it| format!("{} ran with {it}", failure.claim)),
        );
        broken.extend(
            absent_cause(&graph, failure).map(|it| format!("{} blames: {it}", failure.claim)),
        );
        let invented = invented_faults::invented_fault(failure);
        broken.extend(invented.map(|it| format!("the cause of {} says: {it}", failure.claim)));
        let steps = failure.steps.len();
        broken.extend((steps > STEPS_MAX).then(|| format!("{} has {steps} steps", failure.claim)));
        // A latency's row reports the errors of its operation.
        let words = run
            .why
            .split_once("% of the ")
            .filter(|_| ["load-peak", "load-zone"].contains(&&*run.fault));
        let operation = words
            .and_then(|it| it.1.split_once(" requests fail"))
            .map(|it| it.0);
        let rows = found.iter().filter(|it| it.status == Holds);
        let mut denying = rows.filter(|it| {
            operation.is_some_and(|name| it.claim.starts_with(&format!("no {name} is refused")))
        });
        broken.extend(
            denying
                .next()
                .map(|it| format!("{} holds, but: {}", it.claim, run.why)),
        );
        // The other way around, a load run can't serve the requests that the same outage stops in the search.
        let refused =
            (failure.claim.strip_prefix("no ")).and_then(|it| it.split_once(" is refused"));
        if let Some((name, _)) = refused.filter(|_| ["zone", "system-zone"].contains(&&*run.fault))
        {
            let mut served = found.iter().filter(|it| {
                it.status == Holds
                    && it.claim.contains(&format!(" {name} "))
                    && it
                        .example
                        .as_ref()
                        .is_some_and(|it| it.fault == "load-zone")
            });
            broken.extend(
                served
                    .next()
                    .map(|it| format!("{} fails, but {} holds", failure.claim, it.claim)),
            );
        }
    }
    let mut cures = found.iter().filter_map(|it| it.fix.as_ref());
    if let Some(cure) = cures.find(|it| !it.changes.is_empty()) {
        let fixed = Design::read(&apply(cure, drawing).to_toml()).unwrap();
        for (before, after) in found.iter().zip(findings(&fixed, 0, |_| true)) {
            if (before.status == Holds || before.fix.is_some()) && after.status != Holds {
                broken.push(format!("{} doesn't hold after: {}", after.claim, cure.text));
            }
        }
    }
    broken
}

fn number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|it| it.parse().unwrap())
}

/// Writes a design to the folder that `SAVE_DESIGNS` names, and returns whether there is one.
#[expect(clippy::disallowed_methods, reason = "the benchmark reads real files")]
fn save_design(seed: u64, drawing: &DesignDrawing, mistakes: &[&str]) -> bool {
    let Some(folder) = std::env::var_os("SAVE_DESIGNS") else {
        return false;
    };
    let path = std::path::Path::new(&folder).join(format!("{seed}.toml"));
    let text = format!("# Mistakes: {}\n{}", mistakes.join(", "), drawing.to_toml());
    std::fs::write(path, text).unwrap();
    true
}

#[test]
#[ignore = "takes several minutes"]
fn following_the_fixes_of_one_mistake_leads_to_a_pass() {
    let designs = (0..).map(|seed| (seed, learners_design(seed)));
    let designs = designs
        .filter(|it| it.1.1.len() == 1)
        .take(FOLLOWED_DESIGNS);
    let mut stuck = Vec::new();
    for (seed, (mut drawing, mistakes)) in designs {
        if number("SEED").is_some_and(|it| it != seed) || save_design(seed, &drawing, &mistakes) {
            continue;
        }
        println!("SEED={seed}, {:?} with {mistakes:?}", drawing.scenario);
        for fixes in 0..=FIXES_MAX {
            let found = check_requirements(&Design::read(&drawing.to_toml()).unwrap());
            let open = Vec::from_iter(found.iter().filter(|it| it.status != Holds));
            let mut cures = open.iter().filter_map(|it| it.fix.as_ref());
            let cure = cures.find(|it| !it.changes.is_empty());
            let Some(cure) = cure.filter(|_| fixes < FIXES_MAX) else {
                stuck.extend(open.first().map(|it| format!("SEED={seed}: {}", it.claim)));
                break;
            };
            println!("    {} don't hold. {}", open.len(), cure.text);
            drawing = apply(cure, &drawing);
        }
    }
    println!("These don't reach a pass: {stuck:#?}");
    assert!(stuck.len() <= FOLLOWED_DESIGNS - PASSING_DESIGNS_MIN);
}

#[test]
fn the_verdicts_on_learners_designs_obey_the_laws() {
    let count = number("DESIGNS").unwrap_or(SAMPLE_DESIGNS);
    let seeds = (0..DESIGNS).one_in((DESIGNS / count.clamp(1, DESIGNS)) as usize);
    let seeds = number("SEED").map_or_else(|| Vec::from_iter(seeds), |it| vec![it]);
    let is_complete = seeds.len() as u64 == DESIGNS;
    let (mut broken, mut explained, mut fixed) = (Vec::new(), Vec::new(), Vec::new());
    for seed in seeds {
        let (drawing, mistakes) = learners_design(seed);
        if save_design(seed, &drawing, &mistakes) {
            continue;
        }
        let found = check_requirements(&Design::read(&drawing.to_toml()).unwrap());
        let name = format!(
            "SEED={seed}, {} with {mistakes:?}",
            drawing.scenario.as_ref().unwrap()
        );
        broken.extend(
            broken_laws(&drawing, &found)
                .iter()
                .map(|it| format!("{name}: {it}")),
        );
        let failed = || found.iter().filter(|it| it.status == Fails);
        let is_about_speed = |it: &CheckResult| {
            it.claim.starts_with("p99") || is_load_run(it) && !it.claim.contains(" is refused")
        };
        for failure in failed().filter(|it| !is_about_speed(it)) {
            explained.push(is_blamed_on_a_choice(failure) || names_a_shortage(failure));
            if explained.ends_with(&[false]) {
                println!(
                    "{name}: no cause for {}: {}",
                    failure.claim,
                    failure.explanation()
                );
            }
        }
        if mistakes.len() == 1 && failed().next().is_some() {
            fixed.push(failed().all(|it| it.fix.is_some()));
            if fixed.ends_with(&[false]) {
                println!("{name}: no complete fix");
            }
        }
    }
    for (all, least, what) in [
        (explained, EXPLAINED_MIN, "failures name a cause"),
        (fixed, FIXED_MIN, "single mistakes get a complete fix"),
    ] {
        let count = all.iter().filter(|it| **it).count();
        let rate = format!("{count} of {} {what}", all.len());
        println!("{rate}");
        broken.extend((is_complete && (count as f64) < least * all.len() as f64).then_some(rate));
    }
    assert!(broken.is_empty(), "{broken:#?}");
}
