//! Checks the requirement checks themselves: a reference design passes them, and a design that theory rejects fails the
//! right one. Set `SCENARIO=cart` to run one scenario. `EXHAUSTIVE=1` runs every sound design after every twist,
//! and every breaking change instead of every third.

use kvorum_course::interview::design::Design;
use kvorum_course::interview::facts;
use kvorum_course::interview::requirements::{
    LOAD_FAULT_PREFIX, Requirements, reference_design, scenario_twists,
};
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_course::interview::trial::{self, CheckResult, ClaimVerdict};
use serde::Deserialize;

use crate::interview_model_answers::{read_file, read_model};
use crate::older_designs::OLDER_DESIGNS;
use crate::sample::OneIn as _;

/// Single changes to a reference design, each with the requirement that it breaks in theory.
#[rustfmt::skip]
const MUTATIONS: &[(&str, &str, &str)] = &[
    ("kv", "zones = 2", "availability"),
    ("kv", "zones = 1", "durability"),
    ("kv", "replication = 1", "durability"),
    ("kv", "replication = 2", "availability"),
    ("kv", "durability = 'memory'", "durability"),
    ("kv", "levels.get = 'replica'", "consistency"),
    ("kv", "ttl = '365d'", "retention"),
    ("kv", "cache.invalidate = 'off'", "consistency"),
    ("kv", "cache.leases = 'off'", "consistency"),
    ("kv", "cache.invalidate = 'off'", "deletes"),
    ("kv", "cache.leases = 'off'", "deletes"),
    ("kv", "nodes = 30", "throughput"),
    ("kv", "nodes = 56", "throughput"),
    ("kv", "partitions = 4", "throughput"),
    ("kv", "nodes = 90", "budget"),
    ("cache", "zones = 1", "availability"),
    ("cache", "replication = 1", "availability"),
    ("cache", "levels.get = 'leader'", "availability"),
    ("cache", "ttl = '6h'", "retention"),
    ("cache", "ttl = '14h'", "retention"),
    ("cache", "cache.ttl = '2h'", "retention"),
    ("cache", "nodes = 9", "throughput"),
    ("cache", "minreplicas = 2", "throughput"),
    ("cache", "minreplicas = 2", "write-latency"),
    ("cache", "nodes = 90", "budget"),
    ("cart", "zones = 1", "availability"),
    ("cart", "sloppy = false", "availability"),
    ("cart", "conflict = 'lww'", "durability"),
    ("cart", "levels.add = 1", "durability"),
    ("cart", "levels.checkout = 1", "consistency"),
    ("cart", "sloppy = false\nlevels.checkout = 'all'", "checkout"),
    ("cart", "sloppy = false\nlevels.checkout = 'all'", "latency"),
    ("cart", "durability = 'memory'", "durability"),
    ("cart", "ttl = '30d'", "retention"),
    ("cart", "nodes = 3", "throughput"),
    ("cart", "nodes = 18", "budget"),
    ("chat", "zones = 2", "availability"),
    ("chat", "zones = 1", "durability"),
    ("chat", "durability = 'memory'", "durability"),
    ("chat", "levels.history = 'replica'", "consistency"),
    ("chat", "ttl = '30d'", "retention"),
    ("chat", "nodes = 15", "throughput"),
    ("chat", "nodes = 120", "budget"),
    ("flags", "replication = 1", "durability"),
    ("flags", "replication = 3", "latency"),
    ("flags", "levels.check = 'leader'", "availability"),
    ("flags", "durability = 'memory'", "durability"),
    ("flags", "ttl = '90d'", "retention"),
    ("flags", "nodes = 15", "budget"),
    ("likes", "zones = 1", "availability"),
    ("likes", "sloppy = false", "availability"),
    ("likes", "conflict = 'lww'", "durability"),
    ("likes", "levels.like = 1", "durability"),
    ("likes", "retries = 'plain'", "retries"),
    ("likes", "nodes = 6", "throughput"),
    ("likes", "nodes = 30", "budget"),
    ("limiter", "zones = 1", "availability"),
    ("limiter", "levels.admit = 2", "availability"),
    ("limiter", "conflict = 'lww'", "consistency"),
    ("limiter", "nodes = 6", "throughput"),
    ("limiter", "nodes = 45", "budget"),
    ("locks", "zones = 2", "availability"),
    ("locks", "zones = 1", "durability"),
    ("locks", "fencing = false", "consistency"),
    ("locks", "durability = 'memory'", "durability"),
    ("locks", "nodes = 12", "budget"),
    ("payments", "zones = 2", "availability"),
    ("payments", "zones = 1", "durability"),
    ("payments", "durability = 'memory'", "durability"),
    ("payments", "levels.receipt = 'replica'", "consistency"),
    ("payments", "ttl = '24h'", "retention"),
    ("payments", "nodes = 12", "budget"),
    ("session", "zones = 1", "availability"),
    ("session", "levels.check = 2", "availability"),
    ("session", "ttl = '1s'", "retention"),
    ("session", "ttl = '29m'", "retention"),
    ("session", "ttl = '1h'", "retention"),
    ("session", "cache.ttl = 'off'", "retention"),
    ("session", "cache.ttl = '2m'", "retention"),
    ("session", "levels.logout = 'all'", "write-latency"),
    ("session", "nodes = 18", "budget"),
];

/// The sample design that has only the store of a reference design which is a whole system.
const STORE_SAMPLES: [(&str, &str); 4] = [
    ("cache", "primary"),
    ("chat", "raft"),
    ("flags", "raft"),
    ("limiter", "counter"),
];

/// Designs whose author saw the requirements but not the checks.
#[derive(Deserialize)]
struct BlindDesigns {
    design: Vec<BlindDesign>,
}

#[derive(Deserialize)]
struct BlindDesign {
    scenario: String,
    why: String,
    /// The ids of the requirements that the design fails in theory. If there are none, it meets them all.
    breaks: Vec<String>,
    /// The requirements whose result rightly differs from that prediction.
    #[serde(default)]
    exceptions: Vec<BlindException>,
    text: String,
}

#[derive(Deserialize)]
struct BlindException {
    requirement: String,
    result: ClaimVerdict,
    why: String,
    /// Whether the few random runs that `KVORUM_RANDOM_RUNS` allows in CI miss the counterexample.
    #[serde(default)]
    needs_full_search: bool,
}

pub(crate) fn scenarios() -> impl Iterator<Item = &'static Scenario> {
    let only = std::env::var("SCENARIO").ok();
    let all = scenario::all().iter();
    all.filter(move |it| only.as_ref().is_none_or(|only| *only == it.id))
}

fn read(text: &str) -> Design {
    Design::read(text).unwrap_or_else(|problems| panic!("{problems:?}\n{text}"))
}

/// Runs the checks of the requirements that `is_wanted` selects by id, one at a time.
pub(crate) fn findings(
    design: &Design,
    twists: usize,
    is_wanted: impl Fn(&str) -> bool,
) -> impl Iterator<Item = CheckResult> {
    let checks = Requirements::new(design.scenario, twists).checks().to_vec();
    let checks = checks
        .into_iter()
        .filter(move |it| is_wanted(it.requirement_id()));
    checks.map(|check| check.run(design, &mut |_| {}))
}

/// Returns the finding that decides a requirement: a failure, or else an untested check, or else a check that holds.
fn deciding_finding(design: &Design, twists: usize, topic: &str) -> CheckResult {
    let mut deciding: Option<CheckResult> = None;
    for finding in findings(design, twists, |it| it == topic) {
        match finding.status {
            ClaimVerdict::Fails => return finding,
            ClaimVerdict::Holds if deciding.is_some() => {}
            _ => deciding = Some(finding),
        }
    }
    deciding.unwrap_or_else(|| panic!("{} has no requirement '{topic}'", design.scenario.id))
}

/// Returns a sound sample design, and then its revision for each twist.
fn revised_samples(id: &str, sample: &str) -> Vec<String> {
    let parse = |path: &str| -> toml::Table {
        toml::from_str(read_file(&format!("{id}/{path}.toml")).unwrap()).unwrap()
    };
    let revisions = read_model(id).revisions.remove(sample).unwrap_or_else(|| {
        let file = parse("requirements");
        let twists = file["twist"].as_array().unwrap().iter();
        twists
            .map(|it| it["reference"].as_table().unwrap().clone())
            .collect()
    });
    let mut design = parse(&format!("designs/{sample}"));
    let mut texts = vec![design.to_string()];
    for revision in revisions {
        // A leaderless store's quorums and conflict policy don't carry over to another architecture.
        let changes = revision.get("boxes").and_then(|it| it.get("store"));
        if changes.is_some_and(|it| it.get("architecture").is_some()) {
            let store = design["boxes"]["store"].as_table_mut().unwrap();
            store.retain(|name, _| !["conflict", "read", "write", "levels"].contains(&name));
        }
        merge(&mut design, revision);
        texts.push(design.to_string());
    }
    texts
}

pub(crate) fn is_exhaustive() -> bool {
    ["EXHAUSTIVE", "FULL"]
        .iter()
        .any(|it| std::env::var_os(it).is_some())
}

/// Returns the store of a scenario's reference design in the older format, after some twists and with the settings in `change`.
pub(crate) fn changed_reference(id: &str, twists: usize, change: &str) -> Design {
    let mut table = older_reference(id, twists);
    merge(&mut table, toml::from_str(change).unwrap());
    read(&table.to_string())
}

pub(crate) fn older_reference(id: &str, twists: usize) -> toml::Table {
    let sample = STORE_SAMPLES.iter().find(|it| it.0 == id);
    let older = &OLDER_DESIGNS[id][sample.map_or("reference", |it| it.1)];
    let mut table: toml::Table = toml::from_str(&older.text).unwrap();
    for revision in &older.revisions[..twists] {
        merge(&mut table, revision.clone());
    }
    table
}

/// Asserts a requirement's result, and that its explanation contains `words`. Replays a run of the simulator.
#[track_caller]
pub(crate) fn assert_requirement(
    design: &Design,
    twists: usize,
    topic: &str,
    status: ClaimVerdict,
    words: &str,
) {
    let finding = deciding_finding(design, twists, topic);
    let explanation = finding.explanation();
    assert_eq!(finding.status, status, "{}: {explanation}", finding.claim);
    assert!(explanation.contains(words), "{explanation}");
    if let Some(run) = finding
        .example
        .filter(|it| !it.fault.starts_with(LOAD_FAULT_PREFIX) && !it.fault.starts_with("system-"))
    {
        let replay = kvorum::script::run("", &run.script, &Default::default()).unwrap();
        assert_eq!(
            replay.passed(),
            status == ClaimVerdict::Holds,
            "{}",
            run.script
        );
    }
}

fn is_about_load(topic: &str) -> bool {
    ["throughput", "budget", "latency", "write-latency"].contains(&topic)
}

pub(crate) fn merge(table: &mut toml::Table, changes: toml::Table) {
    for (key, value) in changes {
        match (table.get_mut(&key), value) {
            (Some(toml::Value::Table(inner)), toml::Value::Table(changes)) => merge(inner, changes),
            (_, value) => drop(table.insert(key, value)),
        }
    }
}

/// Returns the ids of the requirements whose checks differ between two numbers of twists.
fn changed_topics(scenario: &Scenario, before: usize, after: usize) -> Vec<String> {
    let [old, new] = [before, after].map(|it| Requirements::new(scenario, it));
    let changed = new
        .checks()
        .iter()
        .filter(|check| old.checks().iter().all(|it| it.name() != check.name()));
    changed.map(|it| it.requirement_id().to_owned()).collect()
}

/// Describes each selected check that doesn't hold.
pub(crate) fn unmet(
    name: &str,
    text: &str,
    twists: usize,
    is_wanted: impl Fn(&str) -> bool,
) -> Vec<String> {
    findings(&read(text), twists, is_wanted)
        .filter(|it| it.status != ClaimVerdict::Holds)
        .map(|it| {
            format!(
                "{name} after {twists} twists: {}: {}",
                it.claim,
                it.explanation()
            )
        })
        .collect()
}

#[test]
fn reference_designs_meet_every_requirement_before_and_after_each_twist() {
    let mut failures = Vec::new();
    for scenario in scenarios() {
        let last = scenario_twists(scenario).count();
        assert!(last >= 2, "{}", scenario.id);
        let changed = changed_topics(scenario, 0, last);
        for twists in 0..=last {
            let text = reference_design(scenario, twists);
            failures.extend(unmet(&scenario.id, &text, twists, |topic| {
                let is_affected = is_about_load(topic) || changed.iter().any(|it| it == topic);
                is_exhaustive() || twists == 0 || topic == "budget" || twists == last && is_affected
            }));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn sound_samples_meet_every_requirement_before_and_after_each_twist() {
    let mut failures = Vec::new();
    for scenario in scenarios() {
        for sample in scenario.designs.iter().filter(|it| it.falls.is_empty()) {
            let name = format!("{}/{}", scenario.id, sample.id);
            let texts = revised_samples(&scenario.id, &sample.id);
            assert_eq!(
                texts.len(),
                1 + scenario_twists(scenario).count(),
                "{name} stops early"
            );
            for (twists, text) in texts.iter().enumerate() {
                failures.extend(unmet(&name, text, twists, |topic| {
                    is_exhaustive() || twists == 0 && topic == "budget"
                }));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn every_twist_defeats_the_reference_design_before_it() {
    for scenario in scenarios() {
        for twists in 1..=scenario_twists(scenario).count() {
            let design = read(&reference_design(scenario, twists - 1));
            let changed = changed_topics(scenario, twists - 1, twists);
            let mut findings = findings(&design, twists, |topic| {
                !topic.ends_with("latency") && changed.iter().any(|it| it == topic)
            });
            assert!(
                findings.any(|it| it.status == ClaimVerdict::Fails),
                "{} {twists}",
                scenario.id
            );
        }
    }
}

#[test]
fn a_change_that_breaks_a_requirement_in_theory_fails_its_check() {
    let mut missed = Vec::new();
    for scenario in scenarios() {
        let mutations = MUTATIONS.iter().filter(|it| it.0 == scenario.id);
        for (_, change, topic) in mutations.one_in(if is_exhaustive() { 1 } else { 3 }) {
            let design = changed_reference(&scenario.id, 0, change);
            if !findings(&design, 0, |it| it == *topic).any(|it| it.status == ClaimVerdict::Fails) {
                missed.push(format!("{}: {change} passes {topic}", scenario.id));
            }
        }
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

/// Set `BLIND=FILE` to run another set of designs.
#[test]
fn blind_designs_get_the_results_that_theory_predicts() {
    let text = match std::env::var("BLIND") {
        Ok(path) => std::fs::read_to_string(path).unwrap(),
        Err(_) => include_str!("../fixtures/blind-designs.toml").to_owned(),
    };
    let blind: BlindDesigns = toml::from_str(&text).unwrap();
    let (mut surprises, mut checked) = (Vec::new(), 0);
    for (number, it) in (1..).zip(&blind.design) {
        let scenario = scenario::find(&it.scenario).expect(&it.scenario);
        if scenarios().all(|wanted| wanted.id != scenario.id) {
            continue;
        }
        let name = format!("design {number} ({})", scenario.id);
        let text = format!(
            "scenario = {:?}\nclaims = {:?}\n{}",
            scenario.id, scenario.must, it.text
        );
        let design = match Design::read(&text) {
            Ok(design) => design,
            Err(problems) => {
                surprises.push(format!("INVALID {name}: {problems:?}"));
                continue;
            }
        };
        let requirements = Requirements::new(scenario, 0);
        let (mut topics, predicted): (Vec<&str>, _) = match it.breaks.is_empty() {
            true => (
                requirements
                    .checks()
                    .iter()
                    .map(|it| it.requirement_id())
                    .collect(),
                ClaimVerdict::Holds,
            ),
            false => (
                it.breaks.iter().map(String::as_str).collect(),
                ClaimVerdict::Fails,
            ),
        };
        topics.dedup();
        for topic in topics {
            let is_full = std::env::var_os("KVORUM_RANDOM_RUNS").is_none();
            let exception = it.exceptions.iter().find(|it| it.requirement == topic);
            let exception = exception.filter(|it| is_full || !it.needs_full_search);
            let (expected, why) = exception.map_or((predicted, &it.why), |it| (it.result, &it.why));
            let finding = deciding_finding(&design, 0, topic);
            checked += 1;
            let surprise = match finding.status {
                status if status == expected => continue,
                ClaimVerdict::Holds => "HOLDS",
                ClaimVerdict::Fails => "FAILS",
                ClaimVerdict::Unknown => "NOT TESTED",
            };
            surprises.push(format!(
                "{surprise} {name}, {topic}\n  expected: {why}\n  got: {}: {}",
                finding.claim,
                finding.explanation()
            ));
        }
    }
    println!("{checked} predictions, {} surprises", surprises.len());
    assert!(surprises.is_empty(), "{}", surprises.join("\n"));
}

#[test]
fn the_data_may_fill_the_nodes_only_as_far_as_the_estimator_plans() {
    for (id, fits, too_few) in [("kv", 57, 54), ("chat", 52, 51), ("cache", 45, 42)] {
        let design = |nodes: u32| changed_reference(id, 0, &format!("nodes = {nodes}"));
        let peak = findings(&design(fits), 0, |it| it == "throughput").next();
        assert_eq!(peak.unwrap().status, ClaimVerdict::Holds, "{id}");
        let words = "on average, and the limit is 60%";
        assert_requirement(
            &design(too_few),
            0,
            "throughput",
            ClaimVerdict::Fails,
            words,
        );
    }
}

#[test]
fn the_fact_sheet_describes_the_machines_that_the_checks_price() {
    for scenario in scenarios() {
        let design = read(&reference_design(scenario, 0));
        let budget = deciding_finding(&design, 0, "budget").example.unwrap();
        let system: toml::Table = toml::from_str(&budget.script).unwrap();
        let priced = system["boxes"]["store"].get("hardware");
        let priced = priced.and_then(toml::Value::as_str).unwrap_or("ssd");
        let sheet = facts::sheet(scenario);
        let say = &sheet.iter().find(|it| it.id == "hardware").unwrap().say;
        assert!(say.contains(&format!("'{priced}'")), "{say}");
        assert_eq!(say.contains("SSD"), priced == "ssd", "{say}");
        assert!(say.contains("at most 60%"), "{say}");
    }
}

#[test]
fn latency_is_checked_at_the_peak_with_a_zone_down() {
    // Three zones carry this peak, but two don't.
    let design = changed_reference("likes", 0, "nodes = 12");
    let mut load = findings(&design, 0, |it| it == "throughput").map(|it| it.status);
    assert_eq!(load.next(), Some(ClaimVerdict::Holds));
    assert_eq!(load.next(), Some(ClaimVerdict::Fails));
    assert_requirement(
        &design,
        0,
        "latency",
        ClaimVerdict::Fails,
        "A zone goes down at the peak",
    );
}

#[test]
fn a_ring_with_few_virtual_nodes_overloads_its_fullest_node() {
    let design = changed_reference("cart", 1, "tokens = 1");
    assert_requirement(&design, 1, "throughput", ClaimVerdict::Fails, "");
    assert_requirement(&design, 1, "budget", ClaimVerdict::Holds, "");
    let balanced = changed_reference("cart", 0, "tokens = 4\nplacement = 'allocated'");
    assert_requirement(&balanced, 0, "throughput", ClaimVerdict::Holds, "");
}

#[test]
fn splitting_a_hot_key_does_not_spread_it_under_range_partitioning() {
    let design = changed_reference("limiter", 1, "partitioning = 'range'");
    assert_requirement(
        &design,
        1,
        "throughput",
        ClaimVerdict::Fails,
        "One key gets",
    );
}

#[test]
fn a_load_run_names_the_box_that_it_adds_and_the_box_that_it_does_not_bill() {
    let design = |arrows: &str, boxes: &str| {
        read(&format!(
            "scenario = 'kv'\narrows = [{arrows}]\n[boxes]\nusers = {{ kind = 'client' }}\n{boxes}\n\
             db = {{ kind = 'store', nodes = 60, zoneaware = false }}"
        ))
    };
    let plain = design("'users -> db'", "");
    assert_requirement(&plain, 0, "latency", ClaimVerdict::Fails, "'health-checks'");
    let mapped = design(
        "'users -> db', 'users -> map'",
        "map = { kind = 'metadata', nodes = 5 }",
    );
    let bill = deciding_finding(&mapped, 0, "budget").explanation();
    assert!(bill.contains("no price for \"map\""), "{bill}");
}

#[test]
fn a_slow_sloppy_write_is_blamed_on_the_lack_of_failure_detection() {
    let put = |gossip: bool| {
        let design = read(&format!(
            "scenario = 'kv'\narrows = ['users -> db']\nboxes.users = 'client'\n\
             boxes.db = {{ kind = 'store', nodes = 100, sloppy = true, zoneaware = false, conflict = 'siblings', gossip = {gossip} }}"
        ));
        let found = findings(&design, 0, |it| it == "latency").find(|it| it.claim.contains("put"));
        found.unwrap()
    };
    let why = put(false).explanation();
    assert!(
        why.contains("The lack of failure detection caused it."),
        "{why}"
    );
    // A write skips the replicas that gossip has marked as dead.
    assert_eq!(put(true).status, ClaimVerdict::Holds);
}

#[test]
fn two_flaws_of_one_store_are_each_blamed_for_their_own_failure() {
    let design = read(
        "scenario = 'kv.1'\narrows = ['users -> db']\nboxes.users = 'client'\n\
         boxes.db = { nodes = 100, parts = ['consistent hashing', 'virtual nodes', 'N=3', 'W=2', 'R=2', \
         'sloppy quorum', 'vector clocks', 'gossip', 'Merkle trees', 'hinted handoff'] }",
    );
    let cause = "Acknowledging writes from memory";
    let [lost, stale] =
        ["durability", "consistency"].map(|it| deciding_finding(&design, 0, it).explanation());
    assert!(
        lost.contains("lose power") && lost.contains(cause),
        "{lost}"
    );
    assert!(
        stale.contains("The sloppy quorum") && !stale.contains(cause),
        "{stale}"
    );
}

#[test]
fn a_resurrected_item_is_blamed_on_the_lack_of_tombstones_before_a_small_quorum() {
    let design = read(
        "scenario = 'kv.1'\narrows = ['users -> db']\nboxes.users = 'client'\n\
         boxes.db = { nodes = 12, parts = ['wal', 'sstables', 'hash ring', 'replication', 'hinted handoff', 'read repair'] }",
    );
    let why = deciding_finding(&design, 0, "deletes").explanation();
    assert!(why.contains("All nodes lose power"), "{why}");
    assert!(
        why.contains("The lack of lasting tombstones caused it."),
        "{why}"
    );
}

#[test]
fn a_write_that_fails_in_its_read_is_explained_by_the_read_quorum() {
    let design = read(
        "scenario = 'cart'\narrows = ['users -> db']\nboxes.users = 'client'\n\
         boxes.db = { nodes = 3, read = 2, write = 1, parts = ['wal', 'hash ring', 'replication', 'zones', 'quorums', \
         'sloppy quorums', 'gossip', 'hinted handoff'] }",
    );
    let why = deciding_finding(&design, 0, "availability").explanation();
    assert!(why.contains("R is 2"), "{why}");
    assert!(why.contains("Waiting for several replicas"), "{why}");
}

#[test]
fn a_write_that_one_replica_acknowledged_is_not_said_to_have_used_a_fallback_node() {
    let design = read(
        "scenario = 'cart'\narrows = ['users -> db']\nboxes.users = 'client'\n\
         boxes.db = { nodes = 9, write = 1, parts = ['wal', 'hash ring', 'virtual nodes', 'replication', 'zones', \
         'quorums', 'sloppy quorums', 'crdts', 'gossip', 'hinted handoff'] }",
    );
    let why = deciding_finding(&design, 0, "durability").explanation();
    assert!(why.contains("A partition isolates one zone"), "{why}");
    assert!(
        why.contains("The small write quorum caused it.") && !why.contains("allback"),
        "{why}"
    );
}

#[test]
fn latency_is_checked_with_the_hot_key() {
    let design = changed_reference("cache", 0, "");
    assert_requirement(&design, 1, "latency", ClaimVerdict::Fails, "One key gets");
}

#[test]
fn one_region_fails_the_other_requirements_once_a_region_can_be_lost() {
    let design = changed_reference("kv", 1, "");
    for topic in ["durability", "availability"] {
        assert_requirement(
            &design,
            2,
            topic,
            ClaimVerdict::Fails,
            "The design's only region",
        );
    }
    assert_requirement(
        &design,
        2,
        "latency",
        ClaimVerdict::Fails,
        "A region goes down",
    );
}

#[test]
fn availability_covers_every_operation_that_its_sentence_covers() {
    for (operation, levels) in [("get", "get = 'all'"), ("delete", "delete = 'all'")] {
        let design = read(&format!(
            "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\nnodes = 60\nzones = 3\n[levels]\n{levels}"
        ));
        assert_requirement(
            &design,
            0,
            "availability",
            ClaimVerdict::Fails,
            &format!("The {operation} request"),
        );
    }
}

#[test]
fn the_ttl_of_a_cache_adds_to_that_of_the_store() {
    // A session lasts 30 minutes, must be gone within 31, and can be read from a node whose clock is 20 seconds behind.
    for (ttl, status, words) in [
        ("30s", ClaimVerdict::Holds, "of the whole design"),
        ("50s", ClaimVerdict::Fails, "clock is 20 seconds behind"),
        ("10m", ClaimVerdict::Fails, "The long TTL caused it."),
    ] {
        let design = changed_reference("session", 0, &format!("cache.ttl = '{ttl}'"));
        assert_requirement(&design, 0, "retention", status, words);
    }
}

#[test]
fn a_failover_may_lose_a_session_but_a_cache_may_not_keep_one_after_a_logout() {
    let primary = &revised_samples("session", "primary")[0];
    let failures = unmet("session/primary", primary, 0, |it| it == "consistency");
    assert!(failures.is_empty(), "{}", failures.join("\n"));

    let cached = changed_reference("session", 0, "cache.ttl = '30s'");
    let logout = findings(&cached, 0, |it| it == "consistency")
        .find(|it| it.claim.contains("logout"))
        .unwrap();
    assert_eq!(
        logout.status,
        ClaimVerdict::Fails,
        "{}",
        logout.explanation()
    );
}

#[test]
fn a_delete_holds_behind_a_cache_only_with_invalidation_leases_and_fresh_reads() {
    for (change, status, words) in [
        (
            "cache.leases = true",
            ClaimVerdict::Holds,
            "of the whole design",
        ),
        (
            "cache = { leases = true, invalidate = false }",
            ClaimVerdict::Fails,
            "Nothing fails",
        ),
        (
            "cache.leases = false",
            ClaimVerdict::Fails,
            "The fill of cache",
        ),
    ] {
        assert_requirement(
            &changed_reference("kv", 0, change),
            0,
            "deletes",
            status,
            words,
        );
    }
    // A follower that hasn't applied the delete can fill the cache.
    let design = changed_reference("kv", 0, "cache.leases = true\nlevels.get = 'replica'");
    assert_eq!(
        deciding_finding(&design, 0, "deletes").status,
        ClaimVerdict::Fails
    );
}

#[test]
fn raft_accepts_lease_as_a_read_level() {
    let design = changed_reference("kv", 0, "levels.get = 'lease'");
    let finding = deciding_finding(&design, 0, "consistency");
    assert_eq!(finding.status, ClaimVerdict::Holds, "{}", finding.summary());
    assert!(finding.example.unwrap().script.contains("leasereads=on"));
    assert_requirement(&design, 0, "latency", ClaimVerdict::Holds, "");
    let primary = "scenario = 'kv'\nclaims = ['no get is refused']\narchitecture = 'primary'\nlevels.get = 'lease'";
    assert!(
        Design::read(primary).unwrap_err()[0]
            .message
            .contains("with Raft")
    );
}

#[test]
fn the_fact_sheet_states_every_requirement_that_is_checked() {
    for scenario in scenarios() {
        let folder = format!(
            "{}/../../lessons/10-mock-interview/interview",
            env!("CARGO_MANIFEST_DIR")
        );
        let files = [
            format!("{folder}/{}/facts.toml", scenario.id),
            format!("{folder}/topics.toml"),
        ];
        let source = files
            .map(|path| std::fs::read_to_string(path).unwrap())
            .concat();
        let requirements = Requirements::new(scenario, 0);
        for check in requirements.checks() {
            assert!(
                source.contains(&format!("{{{}}}", check.requirement_id())),
                "{}: {}",
                scenario.id,
                check.requirement_id()
            );
        }
        for claim in &scenario.must {
            assert!(
                requirements.checks().iter().any(|it| it.name() == claim),
                "{}: {claim}",
                scenario.id
            );
        }
        for fact in facts::sheet(scenario) {
            assert!(!fact.say.contains('{'), "{}: {}", scenario.id, fact.say);
        }
    }
}

#[test]
fn a_cure_never_gives_up_another_requirement() {
    // Acknowledging after one copy would make the majority available, but lose writes with a zone.
    let text = "scenario = 'kv'\nclaims = ['no put is refused by the majority']\narrows = ['users -> db']\n\
        [boxes]\nusers = 'client'\ndb = { architecture = 'raft', nodes = 57, zones = 2 }";
    let design = read(text);
    let cure = trial::find_cure(&design, &design.claims[0], &[], &mut |_| {}).unwrap();
    let fixed = crate::drawn_graphs::edit(text, serde_json::json!({ "fix": cure.changes }));
    for finding in findings(&read(crate::drawn_graphs::text_of(&fixed)), 0, |_| true) {
        assert_eq!(
            finding.status,
            ClaimVerdict::Holds,
            "{}: {}",
            cure.text,
            finding.claim
        );
    }
}
