//! Claims about designs with regions, routing and a retry policy get the result that theory predicts.

use kvorum_course::interview::design::Design;
use kvorum_course::interview::trial::{self, CheckResult, ClaimVerdict};

use crate::sample::OneIn as _;

const KEPT: &str = "no acknowledged put is lost";
const FRESH: &str = "get shows every acknowledged put";
const MAJORITY: &str = "no put is refused by the majority";
/// Nine nodes can't carry the scenario's own load, which would refute every claim of availability.
const LIGHT_LOAD: &str = "workload = { rate = '1k', keys = '1M', duration = '5s' }\n";
const RAFT: &str = "architecture = 'raft'\n";
const CONSENSUS: &str = "architecture = 'raft'\n[regions]\ndesign = 'consensus'\n";

fn search(scenario: &str, claim: &str, rest: &str) -> CheckResult {
    let text = format!(
        "scenario = '{scenario}'\nclaims = ['{claim}']\nnodes = 9\nzones = 3\n{LIGHT_LOAD}{rest}"
    );
    let design = Design::read(&text).unwrap_or_else(|problems| panic!("{text}\n{problems:?}"));
    trial::search_claim(&design, &design.claims[0], &mut |_| {})
}

/// Asserts that a claim holds if `cause` is `None`, and otherwise that it fails in a run whose description has `cause`.
fn assert_result(scenario: &str, claim: &str, rest: &str, cause: Option<&str>) {
    let finding = search(scenario, claim, rest);
    let context = format!("{claim}\n{rest}\n{finding:#?}");
    let status = cause.map_or(ClaimVerdict::Holds, |_| ClaimVerdict::Fails);
    assert_eq!(finding.status, status, "{context}");
    assert!(
        cause.is_none_or(|it| finding.explanation().contains(it)),
        "{context}"
    );
    // A load run has no script, and a script has no failing line if the failed request never reached the store.
    if let Some(run) = finding.example.filter(|it| !it.fault.starts_with("load-")) {
        let replay = kvorum::script::run("", &run.script, &Default::default()).unwrap();
        assert_eq!(
            replay.passed(),
            cause.is_none() || run.step.is_none() && claim.contains("refused"),
            "{context}"
        );
    }
}

#[test]
fn asynchronous_regions_lose_writes_and_serve_stale_reads_whatever_the_store() {
    for store in ["", RAFT] {
        for design in ["standby", "active-active"] {
            let rest = format!("{store}[regions]\ncount = 2\ndesign = '{design}'");
            assert_result("kv", KEPT, &rest, Some("Region 1 is destroyed"));
            assert_result("kv", FRESH, &rest, Some("asynchronously between regions"));
        }
    }
}

#[test]
fn consensus_needs_three_regions() {
    for claim in [KEPT, FRESH, MAJORITY] {
        assert_result("kv", claim, &format!("{CONSENSUS}count = 3"), None);
    }
    for claim in [KEPT, MAJORITY] {
        assert_result(
            "kv",
            claim,
            &format!("{CONSENSUS}count = 2"),
            Some("Region 1"),
        );
    }
}

#[test]
fn only_an_active_active_design_serves_a_region_that_is_cut_off() {
    let available = "sloppy = true\n[levels]\nget = 1\nput = 1\n[regions]\ncount = 2\n";
    let claim = "no put is refused";
    assert_result(
        "kv",
        claim,
        &format!("{available}design = 'active-active'"),
        None,
    );
    assert_result(
        "kv",
        claim,
        &format!("{available}design = 'standby'"),
        Some("is cut off"),
    );
}

#[test]
fn a_failover_that_takes_minutes_is_an_outage() {
    assert_result(
        "kv",
        MAJORITY,
        &format!("{RAFT}[regions]\ncount = 3\nfailover = '30s'"),
        None,
    );
    assert_result(
        "kv",
        MAJORITY,
        &format!("{RAFT}[regions]\ncount = 3\nfailover = '5m'"),
        Some("Region 1 loses power"),
    );
    assert_result(
        "kv",
        MAJORITY,
        &format!("{CONSENSUS}count = 3\nfailover = '5m'"),
        Some("Region 1 loses power"),
    );
}

#[test]
fn slow_health_checks_break_availability_unless_clients_retry() {
    for store in ["", RAFT] {
        let slow = format!("{store}[balancer]\nhealthcheck = '5m'\n");
        assert_result("kv", MAJORITY, &slow, Some("that balancer knows about"));
        assert_result(
            "kv",
            MAJORITY,
            &format!("{slow}[client]\nretries = 1"),
            None,
        );
        assert_result("kv", MAJORITY, &format!("{store}[balancer]"), None);
        assert_result(
            "kv",
            MAJORITY,
            &format!("{store}[metadata]\nrefresh = '1h'"),
            None,
        );
    }
}

#[test]
fn a_timeout_shorter_than_a_round_trip_breaks_availability() {
    assert_result(
        "kv",
        MAJORITY,
        &format!("{RAFT}[client]\ntimeout = '1ms'"),
        Some("of the put requests fail"),
    );
}

#[test]
fn retries_are_safe_only_with_an_idempotency_key_that_the_store_remembers() {
    let retries = "[client]\nretries = 2\nbackoff = '50ms'\njitter = true\nbudget = '10%'";
    for claim in [KEPT, FRESH] {
        assert_result(
            "kv",
            claim,
            &format!("{RAFT}{retries}"),
            Some("has given up on"),
        );
        assert_result(
            "kv",
            claim,
            &format!("{RAFT}retries = 'token'\n{retries}"),
            None,
        );
    }
    // The late attempt becomes a sibling, which hides nothing.
    assert_result("kv", KEPT, retries, None);
    assert_result(
        "kv",
        FRESH,
        &format!("conflict = 'register'\nretries = 'token'\n{retries}"),
        Some("orders writes by the clocks"),
    );
}

#[test]
fn the_runs_for_every_part_are_valid_scripts_in_every_scenario() {
    let parts = "[balancer]\n[client]\nretries = 1\n[regions]\ncount = 3\ndesign = 'LAYOUT'";
    let older = include_str!("../../../practice/course/tests/fixtures/older-designs.toml");
    let samples = older.split("'''").skip(1).step_by(2);
    // Seven shares no factor with the number of layouts, so the short run still tries each one.
    let step = std::env::var_os("EXHAUSTIVE").map_or(7, |_| 1);
    for (index, sample) in samples.enumerate().one_in(step) {
        let is_raft = sample.contains("architecture = \"raft\"");
        let layouts = ["standby", "active-active", "consensus"];
        let layout = layouts[index % if is_raft { 3 } else { 2 }];
        let text = format!("{sample}\n{}", parts.replace("LAYOUT", layout));
        let design = Design::read(&text).unwrap();
        for claim in &design.claims {
            assert_eq!(trial::script_error(&design, claim), None, "{claim}\n{text}");
        }
    }
}

#[test]
fn lease_reads_run_in_the_search() {
    let finding = search("kv", FRESH, &format!("{RAFT}leasereads = true"));
    assert_eq!(finding.status, ClaimVerdict::Holds);
    assert!(finding.example.unwrap().script.contains("leasereads=on"));
}
