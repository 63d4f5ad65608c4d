//! Tests what the search reports about a design, and the checks of a candidate's estimates.

use kvorum_course::interview::cost::{
    check_capacity, check_estimate, estimate_questions, read_estimate,
};
use kvorum_course::interview::design::{Design, includes_claim, parse_claim, template};
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_course::interview::transcript::Claimed;
use kvorum_course::interview::trial::{CheckResult, ClaimVerdict, search, search_claim, unclaimed};
use kvorum_course::interview::{estimates, measure};

/// A few nodes can't carry a scenario's own load, which would refute every claim of availability.
pub(crate) const LIGHT_LOAD: &str = "workload = { rate = '1k', keys = '1M', duration = '5s' }\n";

/// Builds a design's text from lines that are separated by semicolons.
fn text(scenario: &str, claim: &str, lines: &str) -> String {
    let lines = lines.replace("; ", "\n").replace('\'', "\"");
    format!("scenario = \"{scenario}\"\nclaims = [\"{claim}\"]\n{LIGHT_LOAD}{lines}\n")
}

fn design(scenario: &str, claim: &str, lines: &str) -> Design {
    Design::read(&text(scenario, claim, lines)).unwrap()
}

fn finding(scenario: &str, claim: &str, lines: &str) -> CheckResult {
    let design = design(scenario, claim, lines);
    search_claim(&design, &design.claims[0], &mut |_| {})
}

#[test]
fn quorums_that_need_not_overlap_give_a_stale_read() {
    let claim = "history shows every acknowledged send";
    let lines = "nodes = 6; zones = 3; replication = 2; [levels]; send = 1; history = 1";
    assert_eq!(finding("chat", claim, lines).status, ClaimVerdict::Fails);
}

#[test]
fn a_claim_about_the_majority_is_not_judged_where_there_is_none() {
    let lines = "nodes = 5; zones = 3; replication = 5; conflict = 'cas'";
    let found = finding("locks", "no lock is refused by the majority", lines);
    assert_eq!(found.status, ClaimVerdict::Holds);
    let faults: Vec<&str> = found.faults.iter().map(|it| it.id.as_str()).collect();
    assert!(
        faults.contains(&"cut") && !faults.contains(&"flap"),
        "{faults:?}"
    );
    let scripted = found
        .faults
        .iter()
        .filter(|it| !it.id.starts_with("system-"));
    assert!(
        found
            .summary()
            .contains(&format!("{} runs", scripted.map(|it| it.runs).sum::<u32>()))
    );
}

#[test]
fn a_client_retries_through_another_node_if_its_own_is_slow() {
    let lines = "nodes = 44; zones = 4; [levels]; get = 1; put = 2";
    let found = finding("kv", "no put is refused by the majority", lines);
    assert_eq!(found.status, ClaimVerdict::Holds, "{found:?}");
}

#[test]
fn a_claim_that_no_run_tests_does_not_hold() {
    let found = finding(
        "locks",
        "the minority refuses every publish",
        "nodes = 2; zones = 1; replication = 2",
    );
    assert_eq!(found.status, ClaimVerdict::Unknown);
    assert!(found.example.is_none() && found.summary().contains("No run had anything to check"));
}

#[test]
fn splitting_a_key_does_not_cure_a_lost_update() {
    let claim = "no acknowledged like is lost";
    let split = finding("likes", claim, "nodes = 9; zones = 3; split = 16");
    assert_eq!(split.status, ClaimVerdict::Fails);
    let mut reported = Vec::new();
    let design = design("likes", claim, "nodes = 9; zones = 3");
    let findings = search(&design, &mut |progress| reported.push(progress.runs));
    let cure = findings[0].fix.as_ref().unwrap();
    assert!(
        cure.text
            .starts_with("The claim holds if you set conflict = \"counter\""),
        "{}",
        cure.text
    );
    assert_eq!(reported, Vec::from_iter(1..=reported.len() as u32));
    assert!(reported.len() as u32 > findings[0].runs);
}

#[test]
fn a_cure_can_change_the_architecture() {
    let lines = "architecture = 'primary'; nodes = 9; zones = 3";
    let mut design = design("kv", "no acknowledged put is lost", lines);
    let available = self::design("kv", "no put is refused by the majority", lines);
    design.claims.extend(available.claims);
    let cure = search(&design, &mut |_| {}).remove(0).fix.unwrap();
    assert_eq!(
        cure.text,
        "The claim holds if you set architecture = \"raft\" on store."
    );
}

#[test]
fn a_single_node_loses_its_data_with_its_disk() {
    let found = finding(
        "cart",
        "no acknowledged add is lost",
        "nodes = 1; replication = 1",
    );
    assert!(
        found
            .explanation()
            .contains("a lost write. Keeping only one copy caused it."),
        "{found:?}"
    );
}

#[test]
fn a_short_ttl_does_not_hide_a_lost_write() {
    let lines = "nodes = 6; zones = 3; ttl = '10s'";
    let found = finding(
        "cache",
        "no acknowledged set is lost",
        &format!("{lines}; [levels]; set = 1"),
    );
    assert_eq!(found.example.unwrap().fault, "system-disk-loss");
    // The store in this scenario has to keep its data, so a value that expires is lost.
    let findings = search(
        &design("kv", "no acknowledged put is lost", lines),
        &mut |_| {},
    );
    assert!(findings[0].explanation().contains("its TTL ran out"));
    assert_eq!(
        findings[0].fix.as_ref().unwrap().text,
        "The claim holds if you remove the setting ttl from store."
    );
}

#[test]
fn a_broken_fault_script_is_not_blamed_on_the_design() {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../lessons/10-mock-interview/interview"
    );
    let file = |path: &str| match path {
        "faults/cut.kv" => Some("# A mistake.\nkill n99\n...\n"),
        _ => Some(
            &*std::fs::read_to_string(format!("{folder}/{path}"))
                .ok()?
                .leak(),
        ),
    };
    let scenario = Box::leak(Box::new(Scenario::read("kv", &file).unwrap()));
    let text = text(
        "kv",
        "no put is refused by the majority",
        "nodes = 6; zones = 3",
    );
    let found = search(&Design::read_for(scenario, &text).unwrap(), &mut |_| {}).remove(0);
    assert_eq!(found.status, ClaimVerdict::Unknown);
    assert!(found.summary().contains("bug in Kvorum") && !found.summary().contains("n99"));
}

#[test]
fn a_counterexample_names_what_the_fault_hits() {
    let lines = "architecture = 'raft'; nodes = 6; zones = 3";
    let run = finding("cart", "no add is refused", lines).example.unwrap();
    let leader = run.hit.layout.iter().find(|it| it.leader).unwrap();
    assert_eq!(
        (run.fault.as_str(), &run.hit.zones[..]),
        ("cut", &[leader.zone.clone()][..])
    );
    assert!(
        run.script
            .contains(&format!("| {}\n", run.hit.nodes.join(" ")))
    );
    assert_eq!((run.hit.nodes.len(), run.hit.links.len()), (2, 2 * 4));
    assert_eq!(run.hit.clients[0], ["phone", leader.node.as_str()]);
}

#[test]
fn no_template_is_a_working_answer() {
    for scenario in scenario::all() {
        let design = Design::read(&template(scenario)).unwrap();
        let falls = |claim| search_claim(&design, claim, &mut |_| {}).status == ClaimVerdict::Fails;
        assert!(design.claims.iter().any(falls), "{}", scenario.id);
    }
}

#[test]
fn a_setting_that_does_not_fit_the_architecture_says_what_to_do() {
    for (lines, part) in [
        (
            "architecture = 'raft'; sloppy = true",
            "architecture = \"raft\"; remove this line",
        ),
        ("architecture = 'raft'; minreplicas = 1", "remove this line"),
        ("nodes = 5; partitions = 4", "remove this line"),
        (
            "partitioning = 'range'; tokens = 4",
            "partitioning = \"range\"",
        ),
        ("architecture = 'raft'; [levels]; put = 1", "use \"quorum\""),
        (
            "architecture = 'raft'; [levels]; get = 2",
            "\"leader\" or \"replica\"",
        ),
        ("architecture = 'primary'; [levels]; put = 4", "from 1 to 3"),
        (
            "architecture = 'primary'; minreplicas = 3",
            "between 0 and 2",
        ),
        ("architecture = 'raft'; partitions = 0", "from 1 to 100000"),
        (
            "nodes = 5; architecture = 'paxos'",
            "leaderless or raft or primary",
        ),
        ("nodes = 5; ttl = '1s loss=50%'", "one word"),
    ] {
        let text = text("kv", "no put is refused", lines);
        let problems = Design::read(&text).unwrap_err();
        assert_eq!(problems.len(), 1, "{lines}: {problems:?}");
        assert_eq!(problems[0].line, text.lines().count(), "{lines}");
        assert!(problems[0].message.contains(part), "{lines}: {problems:?}");
    }
}

#[test]
fn malformed_claims_get_one_message() {
    for rest in [
        "",
        "nodes = 3",
        "arrows = ['users -> db']\nboxes = { users = {}, db = {} }",
    ] {
        for claims in ["3", "[3]"] {
            let problems =
                Design::read(&format!("scenario = 'cart'\nclaims = {claims}\n{rest}")).unwrap_err();
            assert_eq!((problems.len(), problems[0].line), (1, 2), "{problems:?}");
        }
    }
}

#[test]
fn estimates_are_compared_with_the_scenario_and_the_design() {
    let cart = scenario::find("cart").unwrap();
    let is_ok = |design: Option<&Design>, id: &str, typed: &str| {
        check_estimate(cart, design, id, read_estimate(id, typed).unwrap())
            .unwrap()
            .ok
    };
    // 100 million users send 10 requests per day, with a threefold peak, and a cart has 2 KB.
    let typed = ["28k/s", "7,000 QPS", "200 GB", "600GB", "9 nodes"];
    for (question, typed) in estimate_questions(cart).iter().zip(typed) {
        assert!(is_ok(None, &question.id, typed), "{typed}");
    }
    assert!(!is_ok(None, "data", "200 PB") && !is_ok(None, "peak_writes", "28k"));
    for typed in ["", "many", "0", "-5", "é"] {
        assert!(read_estimate("nodes", typed).is_err(), "{typed}");
    }
    for architecture in ["leaderless", "raft", "primary"] {
        let lines = format!(
            "architecture = '{architecture}'; nodes = 2; replication = 1; [load]; items = 5"
        );
        let single = design("cart", "no add is refused", &lines);
        assert!(
            is_ok(Some(&single), "stored", "200 GB") && !is_ok(Some(&single), "stored", "600 GB")
        );
    }
}

#[test]
fn a_design_needs_enough_nodes_and_partitions_for_the_load() {
    let oks = |lines: &str, estimated| {
        let checks = check_capacity(&design("kv", "no put is refused", lines), Some(estimated));
        checks.iter().map(|check| check.ok).collect::<Vec<_>>()
    };
    // Three copies of 10 TB fill about 57 disks of 1 TB to 60%.
    assert_eq!(oks("nodes = 90; zones = 3", 80.0), [true, true]);
    assert_eq!(oks("nodes = 6; zones = 3", 80.0), [false, false]);
    assert_eq!(
        oks("architecture = 'raft'; nodes = 90; zones = 3", 9.0),
        [true, false]
    );
    assert_eq!(
        oks(
            "architecture = 'raft'; nodes = 90; zones = 3; partitions = 1",
            90.0
        ),
        [false, true]
    );
}

#[test]
fn a_tighter_bound_implies_a_looser_one() {
    let shows = "get shows every acknowledged set";
    for (id, strong, weak) in [
        ("cache", "p99 get under 900us", "p99 get under 5ms"),
        ("cache", "a value ends within 90s", "a value ends within 2m"),
        ("cache", shows, &format!("{shows} within 1s")),
        (
            "cache",
            &format!("{shows} within 1s"),
            &format!("{shows} within 2s"),
        ),
        (
            "cache",
            "get finds at most 2 versions",
            "get finds at most 10 versions",
        ),
        (
            "cache",
            "no node does more than 1.5 times its share",
            "no node does more than 2 times its share",
        ),
        (
            "limiter",
            "at most 1 times the limit gets through",
            "at most 2 times the limit gets through",
        ),
    ] {
        let scenario = scenario::find(id).unwrap();
        let read = |text: &str| parse_claim(scenario, text).unwrap();
        let (strong, weak) = (read(strong), read(weak));
        assert!(
            includes_claim(scenario, &strong, &weak)
                && includes_claim(scenario, &weak, &weak)
                && !includes_claim(scenario, &weak, &strong),
            "{strong}"
        );
    }
}

#[test]
fn a_standard_sentence_gets_its_standard_spelling_and_any_other_keeps_its_own() {
    for (typed, spelled) in [
        ("P99 get under 0.005 s.", "p99 get under 5ms"),
        ("no reads is refused", "no get is refused"),
        (
            "get finds at most 2.0 versions",
            "get finds at most 2 versions",
        ),
        ("Durable", "Durable"),
        (
            "no set is refused, without failures",
            "no set is refused, without failures",
        ),
    ] {
        assert_eq!(
            design("cache", typed, "nodes = 3").claim_sentences(),
            [spelled]
        );
    }
}

#[test]
fn a_stronger_claim_satisfies_a_required_one() {
    let (cache, required) = (scenario::find("cache").unwrap(), "p99 get under 5ms");
    for (claim, is_enough) in [
        ("p99 get under 2ms", true),
        ("p99 get under 6ms", false),
        ("p99 set under 2ms", false),
    ] {
        let missing = unclaimed(&design("cache", claim, "nodes = 3"));
        assert_eq!(
            missing.iter().all(|it| it.to_string() != required),
            is_enough,
            "{claim}"
        );
        for held in [true, false] {
            let claims = [Claimed {
                claim: claim.to_owned(),
                status: if held {
                    ClaimVerdict::Holds
                } else {
                    ClaimVerdict::Unknown
                },
                why: String::new(),
                script: String::new(),
                steps: Vec::new(),
                instead: None,
            }];
            let missing = measure::unclaimed(cache, &claims);
            assert_eq!(
                missing.iter().all(|it| it != required),
                is_enough,
                "{claim}"
            );
            let run = measure::RecordedRun {
                design: None,
                claims: &claims,
                changes: &[],
                details: None,
                predictions: Vec::new(),
                hides_cures: false,
            };
            assert_eq!(run.held(cache, required), is_enough && held, "{claim}");
        }
    }
}

#[test]
fn a_cure_has_only_the_changes_that_it_needs() {
    let lines = "architecture = 'primary'; nodes = 48; zones = 3; replication = 2; ttl = '12h'; durability = 'memory'";
    let design = design("cache", "no get is refused", lines);
    let cure = search(&design, &mut |_| {}).remove(0).fix.unwrap();
    let keys: Vec<&str> = cure.changes.iter().map(|it| it.key.as_str()).collect();
    assert_eq!(
        keys,
        ["boxes.store.replication", "boxes.store.read"],
        "{}",
        cure.text
    );
}

#[test]
fn the_cache_is_written_often_enough_to_hold_its_entries() {
    let cache = scenario::find("cache").unwrap();
    for sample in cache.designs.iter().filter(|it| it.falls.is_empty()) {
        let design = Design::read(sample.text).unwrap();
        let ttl_seconds =
            kvorum_quiz::typed::parse_seconds(&design.store().setting("ttl")).unwrap();
        let load = design.load;
        let writes_per_second = load.users * load.requests_a_day * load.write_share / 86_400.0;
        assert!(
            writes_per_second * ttl_seconds >= load.items,
            "{}",
            sample.id
        );
    }
}

#[test]
fn an_estimate_states_what_it_assumes() {
    for (id, zones) in [("flags", 5), ("cart", 3), ("cache", 3)] {
        let scenario = scenario::find(id).unwrap();
        let given = estimates::describe_assumed_load(scenario).join("\n");
        assert!(
            given.contains(&format!("{zones} replicas in {zones} zones")),
            "{given}"
        );
        let stored = check_estimate(scenario, None, "stored", 1.0)
            .unwrap()
            .explanation;
        assert!(
            stored.contains(&format!("replication factor of {zones}")),
            "{stored}"
        );
        let nodes = estimate_questions(scenario).pop().unwrap();
        assert!(nodes.hint.contains("60% full"), "{}", nodes.hint);
    }
}
