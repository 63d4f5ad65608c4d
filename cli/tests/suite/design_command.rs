//! Tests `kvorum design`.

use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::Design;
use kvorum_course::interview::requirements::Requirements;
use kvorum_course::interview::trial::ClaimVerdict;
use serde_json::Value;

use crate::command::Place;

const CACHED: &str = "scenario = 'kv'\nclaims = ['get shows every acknowledged put']\narrows = ['client -> store', 'client -> cache']\n\
    [workload]\nduration = '10s'\nevents = ['2s: restart cache']\n[boxes]\nclient = {}\ncache.leases = 'on'\nstore.nodes = 90\n";

#[test]
fn a_design_gets_charts_a_cost_and_a_result_for_each_claim() {
    let place = Place::new();
    let ran = place
        .feed(&["design", "-", "--details", "--svg", "load.svg"], CACHED)
        .ends_with(0);
    assert!(
        ran.out.lines().all(|line| line.chars().count() <= 80),
        "{}",
        ran.out
    );
    ran.says("cache hits")
        .says("DynamoDB")
        .says("holds       get shows");
    assert!(place.read("load.svg").contains("<svg"));
    place
        .feed(
            &["design", "-"],
            format!("{CACHED}store.read = 1\nstore.write = 1"),
        )
        .ends_with(1)
        .says("fails");
}

const EXPIRING: &str = "scenario = 'session'\narrows = ['users -> db']\n[boxes]\nusers = 'client'\n\
    db = { kind = 'store', nodes = 6, zones = 3, ttl = '1s' }";
const FORGETFUL: &str = "claims = ['eventually consistent', 'durable']\narrows = ['users -> db']\nworkload.duration = '5s'\n\
    boxes = { users = 'client', db = { kind = 'raft', durability = 'memory' } }";

#[test]
fn a_result_starts_with_its_failure_and_fix_and_leaves_the_rest_to_details() {
    let run = |options: &[&str]| {
        let arguments = [&["design", "-"], options].concat();
        Place::new().feed(&arguments, FORGETFUL).ends_with(1).out
    };
    let (brief, details) = (run(&[]), run(&["--details"]));
    let headline = |out: &str| out.split("\n\n").next().unwrap().replace('\n', " ");
    assert!(
        headline(&brief).contains("a run found a lost write. Set durability")
            && headline(&brief) == headline(&details),
        "{brief}"
    );
    let first_row = brief.lines().find(|it| it.starts_with("  "));
    assert_eq!(first_row, Some("  fails       durable"));
    assert!(brief.split_whitespace().count() < 200, "{brief}");
    for record in [" 1. ", "The design, as Kvorum understood it"] {
        assert!(details.contains(record) && !brief.contains(record));
    }
}

#[cfg(unix)]
#[test]
fn a_terminal_shows_a_failure_while_the_search_runs_and_ends_with_the_verdict() {
    use crate::command::pty::Typist;

    let place = Place::new();
    place.write("expiring.toml", EXPIRING);
    // This search would take hours, so the failure can only come from before its end.
    let mut endless = place.command(&["design", "expiring.toml", "--requirements"]);
    endless.env("KVORUM_RANDOM_RUNS", "1000000");
    let mut terminal = Typist::start(endless, 80);
    terminal.sees("fails       a value is kept for 30m");
    terminal.interrupts();

    place.write("forgetful.toml", FORGETFUL);
    let piped = place.run(&["design", "forgetful.toml"]).ends_with(1).out;
    let headline = piped.split("\n\n").next().unwrap();
    let mut terminal = Typist::start(place.command(&["design", "forgetful.toml"]), 80);
    terminal.sees("add --details");
    terminal.sees(headline.lines().last().unwrap());
    let screen = Vec::from_iter(terminal.rows().0.iter().map(|it| it.trim_end().to_owned()));
    assert_eq!(screen.join("\n").trim(), format!("{piped}\n{headline}"));
}

#[test]
fn requirements_are_checked_only_on_request() {
    let (place, text) = (
        Place::new(),
        "scenario = 'session'\nnodes = 6\nzones = 3\nttl = '1s'",
    );
    place.feed(&["design", "-"], text).ends_with(0);
    let ran = place
        .feed(&["design", "-", "--requirements=1"], text)
        .ends_with(1);
    ran.says("fails       a value is kept for 30m")
        .says("ttl = \"30m\"")
        .says("fails       costs at most $3,500");
    place
        .feed(&["design", "-", "--requirements=3"], text)
        .ends_with(2);
    place
        .feed(&["design", "-", "--requirements"], "nodes = 6")
        .ends_with(2);
}

#[test]
fn a_latency_claim_does_not_hold_for_an_overloaded_design() {
    let text = "scenario = 'kv'\nclaims = ['p99 get under 900ms']\nnodes = 3\nzones = 3";
    Place::new()
        .feed(&["design", "-"], text)
        .ends_with(1)
        .says("fails       p99 get")
        .says("The design's workload runs.");
}

#[test]
fn a_catalog_replaces_the_prices() {
    let place = Place::new();
    place.write(
        "prices.toml",
        Catalog::built_in_toml().replace("= 560.64", "= 100"),
    );
    let ran = place.feed(
        &["design", "-", "--json", "--catalog", "prices.toml"],
        "nodes = 7\nworkload.duration = '5s'",
    );
    let results: Value = serde_json::from_str(&ran.ends_with(0).out).unwrap();
    assert_eq!(results["load"]["cost"]["items"][0]["usd"], 700.0);
}

#[test]
fn invalid_input_is_named_and_never_overwritten() {
    let place = Place::new();
    place
        .run(&["design", "absent.toml"])
        .ends_with(2)
        .complains("absent.toml");
    place
        .feed(&["design", "-"], "[cache]\nnodes = -1")
        .ends_with(2)
        .complains("line 2: cache.nodes");
    place.write("own.toml", "nodes = 3");
    place
        .run(&["design", "own.toml", "--svg", "./own.toml"])
        .ends_with(2);
    assert_eq!(place.read("own.toml"), "nodes = 3");
}

#[test]
fn a_store_of_parts_meets_the_scenario_only_with_the_parts_that_protect_its_data() {
    let whole = "scenario = 'kv'\narrows = ['users -> db']\n[boxes.users]\nkind = 'client'\n[boxes.db]\nkind = 'store'\nnodes = 57\n\
        parts = ['write-ahead log', 'sstables', 'compaction', 'bloom filters', 'tombstones', 'hash ring', 'virtual nodes', 'replication', \
        'zones', 'quorums', 'gossip', 'version vectors', 'hinted handoff', 'read repair', 'merkle trees',]";
    let ran = Place::new()
        .feed(&["design", "-", "--requirements", "--details"], whole)
        .ends_with(0);
    assert!(!ran.out.contains("not tested"), "{}", ran.out);
    ran.says("holds       the store survives a power failure")
        .says("SSTables searched for a missing key");
    for (part, topic) in [
        ("write-ahead log", "durability"),
        ("compaction", "storage"),
        ("tombstones", "deletes"),
        ("replication", "durability"),
        ("merkle trees", "repair"),
    ] {
        let design = Design::read(&whole.replace(&format!("'{part}',"), "")).unwrap();
        let requirements = Requirements::new(design.scenario, 0);
        let mut checks = requirements
            .checks()
            .iter()
            .filter(|it| it.requirement_id() == topic);
        assert!(
            checks.any(|it| it.run(&design, &mut |_| {}).status == ClaimVerdict::Fails),
            "{part}"
        );
    }
}

#[test]
fn a_hash_map_needs_no_scenario_for_its_requirements_and_a_fix_adds_a_part() {
    let text = "arrows = ['users -> db']\nworkload.duration = '5s'\nboxes = { users = 'client', db = { kind = 'store', parts = [] } }";
    let place = Place::new();
    place
        .feed(&["design", "-", "--requirements", "--details"], text)
        .ends_with(1)
        .says("fails       the store survives a dead disk")
        .says("holds if you add the part Version vectors");
    let json = place
        .feed(&["design", "-", "--requirements", "--json"], text)
        .ends_with(1)
        .out;
    let call = serde_json::json!({ "call": "check_requirements", "twists": 0, "text": text });
    let called = place
        .feed(&["design-calls"], format!("{call}\n"))
        .ends_with(0)
        .out;
    let [json, called] =
        [json, called].map(|it| serde_json::from_str::<serde_json::Value>(&it).unwrap());
    let [printed, called] =
        [&json["store"]["requirements"], &called["result"]].map(|it| it.as_array().unwrap());
    assert_eq!(printed.len(), called.len());
    for (finding, result) in printed.iter().zip(called) {
        let fix = finding["fix"]["text"].as_str();
        assert_eq!(
            fix.is_some(),
            finding["status"] == "fails",
            "{}",
            finding["claim"]
        );
        assert!(fix.is_none_or(|it| !it.contains("Raft")), "{fix:?}");
        assert_eq!(fix, result["fix"]["text"].as_str());
    }
    place
        .feed(&["design", "-", "--requirements=1"], text)
        .ends_with(2);
    let claimed = format!("claims = ['the store survives a power failure']\n{text}");
    place
        .feed(&["design", "-"], claimed)
        .ends_with(1)
        .says("fix         Add the part Write-ahead log");
}
