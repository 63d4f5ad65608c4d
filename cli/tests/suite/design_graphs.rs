//! Graph files get the results that theory predicts, with and without a scenario.

use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::Design;
use kvorum_course::interview::design::board::RunnableDesign;
use kvorum_course::interview::requirements::Requirements;
use kvorum_course::interview::trial::ClaimVerdict::{Fails, Holds, Unknown};
use kvorum_course::interview::trial::{self, CheckResult};
use serde_json::Value;

use crate::command::Place;

const QUEUED: &str = "'users -> api -> queue -> worker -> db', 'api -> db'";
const DIRECT: &str = "'users -> api -> db'";
const CACHED: &str = "'users -> api -> db', 'api -> cache'";
const RAFT: &str = "architecture = 'raft'";

/// Returns a file whose boxes are named after their kinds. `store` has the settings of `db`.
fn file(scenario: &str, claim: &str, arrows: &str, store: &str) -> String {
    let scenario = if scenario.is_empty() {
        String::new()
    } else {
        format!("scenario = '{scenario}'\n")
    };
    let kinds = ["users", "api", "queue", "worker", "cache", "box"]
        .into_iter()
        .filter(|it| arrows.contains(it));
    let boxes = Vec::from_iter(kinds.map(|it| format!("[boxes.{it}]\n"))).concat();
    format!(
        "{scenario}claims = ['{claim}']\narrows = [{arrows}]\n{boxes}[boxes.db]\n{store}\n[workload]\nrate = '5k'\nduration = '5s'\n"
    )
}

fn test_claim(text: &str) -> CheckResult {
    let runnable = RunnableDesign::parse(text, Catalog::built_in())
        .unwrap_or_else(|it| panic!("{it:?}\n{text}"));
    runnable.test_claim(0).unwrap()
}

fn check(text: &str, topic: &str) -> CheckResult {
    let design = Design::read(text).unwrap();
    let requirements = Requirements::new(design.scenario, 0);
    let check = requirements
        .checks()
        .iter()
        .find(|it| it.requirement_id() == topic);
    check.unwrap().run(&design, &mut |_| {})
}

#[test]
fn a_report_has_the_reading_a_backlog_and_the_steps_of_a_counterexample() {
    let text =
        file("", "exactly once", QUEUED, RAFT) + "reads = '0%'\nevents = ['1s..2s: fail db']";
    let ran = Place::new()
        .feed(&["design", "-", "--details"], &text)
        .ends_with(1);
    assert!(
        ran.out
            .starts_with("1 of 1 fails: a run found a duplicate.")
            && ran.out.contains("The design, as Kvorum understood it")
            && ran.out.lines().all(|it| it.chars().count() <= 80),
        "{}",
        ran.out
    );
    ran.says("  backlog  ")
        .says(". api #1 crashes.")
        .says("idempotent");
    let json = Place::new()
        .feed(&["design", "-", "--json"], &text)
        .ends_with(1)
        .out;
    assert!(json.starts_with("{\"design\":"));
    let report: Value = serde_json::from_str(&json).unwrap();
    assert_eq!(report["load"]["overall"]["error_ratio"], 0.0);
    let example = &report["claims"][0]["example"];
    let replay = kvorum::script::run("", example["script"].as_str().unwrap(), &Default::default());
    assert!(!replay.unwrap().passed());
    assert_eq!(
        report["claims"][0]["steps"]
            .as_array()
            .unwrap()
            .last()
            .unwrap()["kind"],
        "violation"
    );
}

#[test]
fn an_older_file_has_a_reading_and_needs_no_scenario_for_claims() {
    Place::new()
        .feed(&["design", "-"], "nodes = 5")
        .ends_with(0)
        .says("leaderless");
    for (claim, rest, status) in [
        ("durable", "", Holds),
        ("durable", "durability = 'memory'", Fails),
        ("p99 get under 50ms", "", Holds),
        ("p99 get under 50ms", "workload.rate = '9M'", Fails),
    ] {
        let text = format!("nodes = 5\nclaims = ['{claim}']\nworkload.duration = '5s'\n{rest}");
        assert_eq!(test_claim(&text).status, status, "{text}");
    }
}

#[test]
fn a_scenarios_claim_is_judged_on_the_whole_graph() {
    let (available, fresh, lock) = (
        "no put is refused by the majority",
        "get shows every acknowledged put",
        "two clients cannot both lock",
    );
    for (scenario, claim, arrows, store, status) in [
        ("kv", available, DIRECT, "write = 'all'", Fails),
        ("kv", available, QUEUED, "write = 'all'", Holds),
        ("kv", fresh, DIRECT, RAFT, Holds),
        ("kv", fresh, QUEUED, RAFT, Fails),
        ("kv", fresh, "'users -> box -> db'", RAFT, Unknown),
        ("kv", "put is durable", DIRECT, "", Holds),
        ("kv", "put is durable", DIRECT, "conflict = 'lww'", Fails),
        ("locks", lock, DIRECT, RAFT, Fails),
        (
            "locks",
            lock,
            DIRECT,
            "kind = 'raft'\nfencing = true",
            Holds,
        ),
        ("likes", "each like counts once", QUEUED, RAFT, Fails),
        (
            "session",
            "a value ends within 31m",
            DIRECT,
            "ttl = '30m'",
            Holds,
        ),
        (
            "session",
            "a value ends within 31m",
            CACHED,
            "ttl = '30m'",
            Fails,
        ),
    ] {
        let text = file(scenario, claim, arrows, store);
        let finding = test_claim(&text);
        assert_eq!(finding.status, status, "{text}{}", finding.explanation());
    }
}

#[test]
fn a_stateless_box_keeps_the_requirements_that_its_store_meets() {
    let session = file(
        "session",
        "durable",
        DIRECT,
        "conflict = 'lww'\nread = 1\nttl = '30m'",
    );
    let flags = "scenario = 'flags'\nclaims = ['durable']\nzones = 5\nreplication = 5\nlevels.check = 1\n[balancer]";
    for finding in [check(&session, "consistency"), check(flags, "availability")] {
        assert_eq!(finding.status, Holds, "{}", finding.explanation());
    }
}

#[test]
fn a_default_cache_in_front_of_raft_is_cured_by_leases() {
    for scenario in ["", "kv"] {
        let cure = test_claim(&file(scenario, "no stale reads", CACHED, RAFT))
            .fix
            .unwrap();
        assert!(cure.text.contains("leases = \"on\" on cache"), "{cure:?}");
    }
}

#[test]
fn the_fields_wordings_count_as_the_required_claims() {
    let missing =
        |claim| trial::unclaimed(&Design::read(&file("kv", claim, DIRECT, RAFT)).unwrap()).len();
    assert_eq!(missing("durable', 'highly available"), 0);
    assert_eq!(
        missing("durable, without failures', 'get is highly available"),
        2
    );
}

#[test]
fn load_requirements_use_every_box_and_the_scenarios_own_load() {
    let sized = |servers: u32, store| {
        file("kv", "durable", DIRECT, store)
            .replace("[boxes.api]", &format!("[boxes.api]\nnodes = {servers}"))
    };
    let enough = "kind = 'raft'\nnodes = 57";
    assert_eq!(check(&sized(60, enough), "throughput").status, Holds);
    assert_eq!(check(&sized(1, enough), "throughput").status, Fails);
    assert_eq!(
        check(
            &sized(60, "kind = 'raft'\nnodes = 30\nkeys = 100"),
            "throughput"
        )
        .status,
        Fails
    );
    let expensive = check(&sized(900, enough), "budget");
    assert_eq!(expensive.status, Fails);
    RunnableDesign::parse(&expensive.example.unwrap().script, Catalog::built_in()).unwrap();
}

#[test]
fn a_cache_without_a_store_has_the_only_copy() {
    let text = file("cache", "durable", DIRECT, "kind = 'redis'");
    assert_eq!(test_claim(&text).status, Fails);
}

#[test]
fn a_claim_about_a_data_service_needs_no_scenario() {
    let claim = "a query finds every acknowledged write";
    let indexed = |scope| {
        file(
            "",
            claim,
            DIRECT,
            &format!("{RAFT}\nindex.scope = '{scope}'"),
        )
    };
    assert_eq!(test_claim(&indexed("local")).status, Holds);
    assert_eq!(test_claim(&indexed("global")).status, Fails);
    let missing = test_claim(&file("", claim, DIRECT, RAFT));
    assert!(missing.status == Fails && missing.explanation().contains("has no secondary index"));
    assert!(
        missing
            .fix
            .unwrap()
            .text
            .contains("index.scope = \"local\"")
    );
}

#[test]
fn a_graph_that_does_not_answer_its_scenario_is_rejected() {
    for (text, words) in [
        (
            file("kv", "durable", "'users -> api', 'api -> db: reads'", ""),
            "writes reach no store",
        ),
        (
            file("kv", "durable", "'users -> api', 'api -> db: writes'", ""),
            "'get' reaches no store",
        ),
        (
            file("kv", "durable", DIRECT, "") + "[operations]\nview = 'read'",
            "the scenario defines",
        ),
        (file("flags", "durable", DIRECT, ""), "box 'db': zones = 3"),
        (file("kv", "durabel", DIRECT, ""), "did you mean 'durable'"),
    ] {
        let problems = Design::read(&text).unwrap_err();
        assert!(problems[0].message.contains(words), "{problems:?}");
    }
}

#[test]
fn an_interview_runs_a_graph_and_lists_the_steps_instead_of_a_script() {
    let place = Place::new();
    let design = place.write(
        "design.toml",
        file(
            "payments",
            "receipt shows every acknowledged charge",
            CACHED,
            RAFT,
        ),
    );
    let args = [
        "interview",
        "--minutes",
        "45",
        "--scenario",
        "payments",
        "--design",
        design.to_str().unwrap(),
    ];
    let ran = place.feed(&args, "/next\n".repeat(12)).ends_with(0);
    let ran = ran
        .says("FAILED  receipt shows")
        .says(". The fill of cache")
        .says("leases");
    assert!(!ran.out.contains("\"caption\""), "{}", ran.out);
}

#[test]
fn the_load_run_refutes_what_a_few_requests_cant() {
    for (claim, from, to, why) in [
        (
            "at most 5s stale, without failures",
            "[boxes.worker]",
            "[boxes.worker]\nnodes = 1",
            "keeps growing",
        ),
        (
            "highly available",
            "[boxes.api]",
            "[boxes.api]\ntimeout = '1ms'",
            "requests fail",
        ),
    ] {
        let text =
            file("", claim, QUEUED, RAFT).replace("'5k'", "'30k'") + "reads = '50%'\nskew = 0";
        assert_eq!(test_claim(&text).status, Holds, "{claim}");
        let finding = test_claim(&text.replace(from, to));
        assert!(
            finding.status == Fails && finding.explanation().contains(why),
            "{finding:?}"
        );
    }
}

#[test]
fn a_design_file_without_a_store_is_an_error_that_says_what_to_add() {
    let place = Place::new();
    for text in [
        "",
        " \n\n",
        "# My design\n",
        "title = 'My design'",
        "claims = ['durable']",
        "scenario = 'kv'",
        "[workload]\nrate = '10k'",
        "[regions]\ncount = 2",
        "scenario = 'kv'\n[load]\nusers = '1M'",
        "arrows = []\n[boxes]",
    ] {
        for option in ["--json", "--review", "--svg=load.svg"] {
            let ran = place.feed(&["design", "-", option], text).ends_with(2);
            assert_eq!(ran.complains("has no store").out, "", "{option} {text}");
        }
        for call in ["run_load", "check_claims"] {
            let request = serde_json::json!({ "call": call, "text": text });
            let ran = place.feed(&["design-calls"], format!("{request}\n"));
            ran.ends_with(0).says("has no store");
        }
    }
    let stateless = "arrows = ['users -> api']\n[boxes]\nusers = 'client'\napi = 'service'";
    let ran = place.feed(&["design", "-"], stateless).ends_with(2);
    assert_eq!(ran.complains("has no store").out, "");
    let request = serde_json::json!({ "call": "run_load", "text": stateless });
    let ran = place.feed(&["design-calls"], format!("{request}\n"));
    ran.says("has no store");
    // The message's own example runs.
    place
        .feed(&["design", "-"], "")
        .complains("arrows = [\"users -> db\"]");
    let advised = "arrows = [\"users -> db\"]\n[boxes]\nusers = \"client\"\ndb = \"store\"";
    place.feed(&["design", "-"], advised).ends_with(0);
}
