//! `kvorum design` asks about a drawing, and then reviews it.

use kvorum_quiz::Record;
use kvorum_quiz::internal::designs::{self, SaveMode};
use serde_json::Value;

use crate::command::Place;

const LINKS: &str = "graph LR\nu[Users] --> api[API] --> db[(Postgres)]\n";
const RING: &str = "graph LR\nu[Users] --> c[Coordinator] --> a[Node 1] & b[Node 2] & d[Node 3]\n";

fn run_json(text: &str, options: &str) -> Value {
    let arguments = Vec::from_iter(
        ["design", "-", "--json"]
            .into_iter()
            .chain(options.split_whitespace()),
    );
    serde_json::from_str(&Place::new().feed(&arguments, text).ends_with(0).out).unwrap()
}

fn field(asked: &Value, name: &str) -> Value {
    let mut fields = asked["questions"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|it| it["fields"].as_array().unwrap());
    fields
        .find(|it| it["name"] == name)
        .unwrap_or_else(|| panic!("no {name} in {asked}"))
        .clone()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

#[test]
fn a_finding_is_conditional_until_its_cause_is_stated_and_its_fix_removes_it() {
    let options = "--problem shortener --rate 100 --data 1GB";
    let assumed = &run_json(LINKS, options)["review"]["findings"][0];
    assert!(
        text(&assumed["text"]).starts_with("If \"Postgres\" replicates asynchronously"),
        "{assumed}"
    );
    assert_eq!(
        assumed["steps"].as_array().unwrap().last().unwrap()["kind"],
        "violation"
    );
    let stated = &run_json(LINKS, &format!("{options} --set db.write=1"))["review"]["findings"][0];
    assert!(
        text(&stated["text"]).starts_with("Because") && stated["assumption"].is_null(),
        "{stated}"
    );
    let fixed = run_json(text(&assumed["fixed_design"]), "");
    let mut checks = fixed["review"]["checks"].as_array().unwrap().iter();
    assert_eq!(
        checks.find(|it| it["claim"] == assumed["claim"]).unwrap()["verdict"],
        "holds"
    );
}

#[test]
fn a_failure_that_the_notes_address_is_neither_a_finding_nor_a_pass() {
    for (notes, verdict, count) in [("", "fails", 1), ("We split hot keys.", "unknown", 0)] {
        let page = format!("{notes}\n```mermaid\ngraph LR\nu[Users] --> db[(DynamoDB)]\n```");
        let review = &run_json(&page, "--problem shortener --rate 50k")["review"];
        let about_link = |list: &str| {
            Vec::from_iter(
                review[list]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|it| text(&it["claim"]).contains("viral")),
            )
        };
        assert_eq!(about_link("checks")[0]["verdict"], verdict);
        assert_eq!(about_link("findings").len(), count);
    }
}

#[test]
fn a_store_is_asked_only_about_the_parts_that_it_never_mentions() {
    let page = format!("A key-value store with a commit log.\n```mermaid\n{RING}```");
    let review = &run_json(&page, "--rate 100 --data 1GB")["review"];
    let warning = text(&review["warnings"][0]);
    assert!(
        warning.contains("tombstones") && !warning.contains("write-ahead"),
        "{warning}"
    );
    assert_eq!(review["findings"].as_array().unwrap().len(), 3);
    assert!(text(&review["findings"][0]["text"]).contains("never mentions"));
}

#[test]
fn a_saved_design_remembers_what_was_assumed_until_it_is_edited() {
    let asked = run_json(
        &format!("A URL shortener for 200 requests per second.\n```mermaid\n{LINKS}```"),
        "--questions",
    );
    assert_eq!(field(&asked, "problem")["value"], "shortener");
    assert_eq!(field(&asked, "rate")["value"], "200");
    let again = run_json(text(&asked["design"]), "--questions");
    assert_eq!(again["design"], asked["design"]);
    assert_eq!(
        [
            &field(&again, "rate")["is_stated"],
            &field(&again, "size")["is_stated"]
        ],
        [true, false]
    );
    let edited = text(&asked["design"]).replace("\nsize = \"500B\"", "\nsize = \"2KB\"");
    assert_eq!(
        field(&run_json(&edited, "--questions"), "size")["is_stated"],
        true
    );
}

#[test]
fn a_corrected_path_changes_only_its_operation() {
    let drawing = format!("{LINKS}api --> c[Redis]\napi --> q[Kafka] --> w[Worker] --> db");
    let asked = run_json(&drawing, "--questions --path put=u,API,db");
    assert_eq!(field(&asked, "path.put")["value"], "u,api,db");
    assert_eq!(field(&asked, "path.get")["value"], "u,api,c,db");
    assert_eq!(
        field(
            &run_json(&drawing, "--questions --path get=none"),
            "path.get"
        )["value"],
        "none"
    );
}

#[test]
fn every_problem_gives_a_design_that_runs() {
    for choice in field(&run_json(LINKS, "--questions"), "problem")["choices"]
        .as_array()
        .unwrap()
    {
        let asked = run_json(
            LINKS,
            &format!("--questions --problem {}", text(&choice["value"])),
        );
        assert!(asked["obstacle"].is_null(), "{asked}");
    }
}

#[test]
fn no_answer_is_ignored() {
    for (option, advice) in [
        ("--problem=x", "use one of: kv"),
        ("--rate=lots", "rate"),
        ("--data=lots", "data"),
        ("--diagram=0", "from 1"),
        ("--diagram=2", "diagram"),
        ("--path=get=u,x", "no box \"x\""),
        ("--path=scan=u,db", "path.get"),
        ("--set=db.nodez=3", "'nodes'"),
        ("--set=db.kind=x", "no kind"),
    ] {
        Place::new()
            .feed(&["design", "-", option], LINKS)
            .ends_with(2)
            .complains(advice);
    }
}

#[test]
fn a_box_follows_the_load_only_with_auto() {
    let machines = |nodes: &str, rate: &str| {
        let file = format!(
            "arrows = ['client -> api -> db']\nworkload = {{ rate = '{rate}', duration = '5s' }}\n[boxes]\nclient = {{}}\napi = {{ {nodes} }}\ndb = {{ {nodes} }}"
        );
        let load = &run_json(&file, "")["load"];
        assert_eq!(load["overall"]["error_ratio"], 0.0);
        load["boxes"][0]["machines"].as_u64().unwrap()
    };
    assert_eq!(
        [
            machines("", "1"),
            machines("nodes = 5", "1"),
            machines("nodes = 'auto'", "1")
        ],
        [12, 5, 3]
    );
    assert!(machines("nodes = 'auto'", "500k") > 50);
}

#[test]
fn examples_run_by_name_with_their_verdicts_first() {
    let place = Place::new();
    place
        .run(&["design", "--list"])
        .ends_with(0)
        .says("hash-map");
    assert!(
        place
            .run(&["design", "--example", "hash-map"])
            .ends_with(1)
            .out
            .starts_with("Claims")
    );
    place
        .run(&["design", "--saved", "x"])
        .ends_with(2)
        .complains("--list");
}

#[test]
fn a_picture_is_named() {
    let place = Place::new();
    place.write("a.png", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR");
    place
        .run(&["design", "a.png"])
        .ends_with(2)
        .complains("PNG");
}

const SMALL_STORE: &str = "--problem kv --rate 100 --data 1GB";
const SMALL_LINKS: &str = "--problem shortener --rate 100 --data 1GB";

fn with_notes(notes: &str, drawing: &str) -> String {
    format!("{notes}\n```mermaid\n{drawing}\n```")
}

/// Reviews a drawing, and checks that each finding has its replay, its fix and its question.
fn review(notes: &str, drawing: &str, options: &str) -> Value {
    let review = run_json(&with_notes(notes, drawing), options)["review"].take();
    for finding in review["findings"].as_array().unwrap() {
        assert!(
            finding["steps"][0].is_object() || finding["load_design"].is_string(),
            "{finding}"
        );
        assert!(
            finding["fixed_design"].is_string() && text(&finding["question"]).ends_with('?'),
            "{finding}"
        );
    }
    review
}

/// Returns the first item of a list whose field has these words.
fn find<'a>(list: &'a Value, name: &str, words: &str) -> Option<&'a Value> {
    list.as_array()
        .unwrap()
        .iter()
        .find(|it| text(&it[name]).contains(words))
}

fn suggested_design(notes: &str, drawing: &str, options: &str) -> String {
    text(
        &run_json(
            &with_notes(notes, drawing),
            &format!("--questions {options}"),
        )["design"],
    )
    .to_owned()
}

#[test]
fn notes_count_despite_typos_unless_they_are_negated() {
    for (notes, is_sharded) in [
        ("", false),
        ("We use consistnet hasihng.", true),
        ("It is not sharded.", false),
    ] {
        assert_eq!(
            suggested_design(notes, LINKS, SMALL_LINKS).contains("partitions"),
            is_sharded,
            "{notes}"
        );
    }
}

#[test]
fn a_premise_that_the_notes_contradict_is_no_finding() {
    for (notes, options, premise) in [
        ("It is Multi-AZ.", SMALL_LINKS, "asynchronously"),
        (
            "An ID ensures that we are not double counting.",
            "--problem views --rate 100 --data 1GB",
            "idempotency key",
        ),
    ] {
        let review = review(notes, LINKS, options);
        assert_eq!(find(&review["findings"], "text", premise), None);
        assert!(find(&review["checks"], "summary", "your notes").is_some());
    }
}

#[test]
fn a_store_gets_no_credit_and_no_bill_for_what_was_not_drawn() {
    let review = review(
        "This is a small project for learning, so snapshots and compaction\nare not implemented.",
        RING,
        SMALL_STORE,
    );
    assert_eq!(find(&review["checks"], "verdict", "holds"), None);
    assert_eq!(
        find(&review["checks"], "claim", "reclaims").unwrap()["verdict"],
        "fails"
    );
    assert_eq!(find(&review["checks"], "claim", "is refused"), None);
    assert_eq!(
        find(&review["values"], "text", "replication = ").unwrap()["is_stated"],
        false
    );
    assert_eq!(
        find(&review["values"], "text", "isn't billed").unwrap()["subject"],
        "Coordinator"
    );
}

#[test]
fn the_only_node_count_in_the_notes_is_used() {
    for (notes, is_used) in [
        ("Estimate: 40 nodes", true),
        ("Estimate: 40 nodes\nWrites are cross-DC.", false),
        ("Now: 12 nodes\nLater: 40 nodes", false),
    ] {
        let design = suggested_design(notes, "graph LR\nUsers --> db[(Store)]", SMALL_STORE);
        assert_eq!(
            design
                .lines()
                .any(|it| it.contains("db.nodes") && it.contains("40")),
            is_used,
            "{design}"
        );
    }
}

#[test]
fn an_overload_is_only_a_question_until_its_load_is_stated() {
    for (data, is_finding) in [("", false), ("--data 3TB", true)] {
        let review = review("", LINKS, &format!("--problem shortener --rate 100 {data}"));
        assert_eq!(
            find(&review["findings"], "text", "isn't sharded").is_some(),
            is_finding
        );
        assert_eq!(
            review["warnings"].to_string().contains("isn't sharded"),
            !is_finding
        );
    }
}

#[test]
fn an_id_at_the_source_does_not_stop_a_redelivery() {
    let drawing = "graph LR\nUsers --> API --> Kafka --> Flink --> db[(OLAP)]\nAPI -->|reads| db";
    let review = review(
        "Each click has an impression ID.",
        drawing,
        "--problem views --rate 100 --data 1GB",
    );
    assert!(find(&review["findings"], "claim", "redelivered").is_some());
    assert_eq!(find(&review["values"], "text", "idempotent = on"), None);
}

#[test]
fn a_fix_can_change_a_path() {
    let drawing =
        "graph LR\nUsers --> API --> Kafka --> Worker --> db[(Spanner)]\nAPI -->|reads| db";
    let review = review("", drawing, SMALL_LINKS);
    let fix = text(&find(&review["findings"], "text", "key is free").unwrap()["fix"]);
    assert!(
        fix.contains("check passes") && fix.contains("API -> Spanner"),
        "{fix}"
    );
}

#[test]
fn a_question_is_left_out_once_the_notes_answer_it() {
    let drawing = "graph LR\nUsers --> l[Rate limiter] --> Redis";
    for (notes, is_asked) in [("", true), ("A Lua script counts.", false)] {
        assert_eq!(
            suggested_design(notes, drawing, "--problem limiter").contains("atomic-count"),
            is_asked
        );
    }
}

#[test]
fn caches_absorb_a_viral_link_and_clicks_have_their_own_size() {
    let drawing = "graph LR\nUsers --> CDN --> API --> Redis & DynamoDB & SQS\nSQS --> DB";
    let paths =
        "--path shorten=Users,CDN,API,DynamoDB --path redirect=Users,CDN,API,Redis,DynamoDB,SQS,DB";
    let review = review(
        "",
        drawing,
        &format!("--problem shortener --rate 50k --reads 90% --data 30TB {paths}"),
    );
    assert_eq!(find(&review["findings"], "claim", "viral"), None);
    assert!(!text(&review["description"]).contains("one machine"));
    assert_eq!(
        find(&review["values"], "text", "keys = 1000000").unwrap()["subject"],
        "DB"
    );
}

#[test]
fn boxes_that_are_drawn_several_times_are_one_step_of_a_path() {
    let stacked = "graph LR\nUsers --> API --> a[Redis Cluster] & b[Redis Cluster]";
    assert_eq!(
        field(&run_json(stacked, "--questions"), "path.get")["text"],
        "Users → API → Redis Cluster"
    );
    let shards = "graph LR\nUsers --> w[Write API] --> a[Cache Node 1] & b[Cache Node 2]\nUsers --> r[Read API]";
    let path = field(
        &run_json(shards, "--questions --path get=Users,r,a"),
        "path.get",
    );
    assert!(
        text(&path["text"]).contains("Cache Node 1, Cache Node 2"),
        "{path}"
    );
}

#[test]
fn a_saved_design_is_listed_and_runs_like_its_file() {
    let place = Place::new();
    let file = "arrows = ['client -> db']\nworkload = { rate = '123', duration = '5s' }\n[boxes]\nclient = {}\ndb = {}";
    designs::save(
        &Record::open(&place.record()).unwrap(),
        "My store",
        file,
        SaveMode::New,
        0,
    )
    .unwrap();
    place
        .run(&["design", "--list"])
        .ends_with(0)
        .says("My store");
    let ran = place
        .run(&["design", "--saved", "My store", "--json"])
        .ends_with(0);
    let saved: Value = serde_json::from_str(&ran.out).unwrap();
    assert!(saved["load"].is_object());
    assert_eq!(saved["load"], run_json(file, "")["load"]);
}

#[test]
fn a_chart_names_a_box_by_its_label() {
    let file = "arrows = ['client -> db']\nworkload = { rate = '9', duration = '5s' }\n[boxes]\nclient = {}\ndb = { label = 'Orders' }";
    let out = Place::new().feed(&["design", "-"], file).ends_with(0).out;
    assert!(
        out.lines()
            .any(|it| it.starts_with("  Orders") && it.ends_with("busy")),
        "{out}"
    );
}

#[test]
fn a_confirmed_path_keeps_its_order_and_its_recipient() {
    let drawing =
        "graph LR\na[User 1] --> API --> DB & Redis & Kafka\nKafka --> Worker --> b[User 2]";
    let asked = run_json(
        drawing,
        "--questions --path put=a,API,Redis,DB,Kafka,Worker,b",
    );
    assert_eq!(
        field(&asked, "path.put")["text"],
        "User 1 → API → Redis; API → DB; API → Kafka → Worker → User 2"
    );
}

#[test]
fn a_cause_that_the_notes_may_address_is_only_a_question() {
    let review = review(
        "Calls are idempotent.",
        "graph LR\nUsers --> API --> Spanner",
        "--problem jobs --rate 100 --data 1GB",
    );
    assert_eq!(find(&review["findings"], "text", "idempotency key"), None);
    assert!(review["warnings"].to_string().contains("idempotency key"));
}

#[test]
fn a_stated_node_count_keeps_the_sharding_in_the_notes() {
    assert!(suggested_design("It is sharded.", LINKS, "--set db.nodes=30").contains("partitions"));
}

#[test]
fn a_store_that_sizes_itself_is_checked_at_that_size() {
    for (keys, code) in [("1M", 0), ("10000M", 1)] {
        let file = format!(
            "claims = ['durable']\narrows = ['client -> db']\nworkload = {{ rate = '100', keys = '{keys}', duration = '5s' }}\n[boxes]\nclient = {{}}\ndb = {{ kind = 'sql', partitions = 1024, write = 'quorum', nodes = 'auto' }}"
        );
        Place::new().feed(&["design", "-"], file).ends_with(code);
    }
}

#[test]
fn a_sketch_gets_no_credit_for_the_assumed_durability_of_a_queue() {
    let drawing = "graph LR\nu[Users] --> api[API] --> q[Message queue] --> push[Push service]";
    let options = "--problem chat --rate 100 --path send=u,api,q,push --path history=none";
    let review = review("", drawing, options);
    let check = find(&review["checks"], "claim", "is lost").unwrap();
    assert_eq!(check["verdict"], "unknown", "{check}");
    assert!(
        text(&check["assumption"]).contains("Message queue"),
        "{check}"
    );
}

#[test]
fn clock_skew_is_no_finding_if_the_timestamps_are_logical() {
    for (notes, is_finding) in [
        ("Last write wins.", true),
        ("Last write wins, by Lamport counters.", false),
    ] {
        let notes = format!("Three replicas, quorums, a WAL and zones. {notes}");
        let review = review(&notes, RING, SMALL_STORE);
        assert_eq!(
            find(&review["findings"], "text", "clock skew").is_some(),
            is_finding,
            "{review}"
        );
    }
}

#[test]
fn a_dashed_arrow_is_asynchronous_only_if_its_label_or_an_answer_says_so() {
    for (label, answer, verdict) in [
        ("save", "", "unknown"),
        ("save", "--set API.waits=yes", "holds"),
        ("save", "--set API.waits=no", "fails"),
        ("async save", "", "fails"),
    ] {
        let drawing = format!("graph LR\nUsers --> API -.->|{label}| Spanner");
        let options = format!("--rate 100 --path put=Users,API,Spanner --path get=none {answer}");
        let asked = run_json(&drawing, &format!("--questions {options}"));
        assert_eq!(
            field(&asked, "API.waits")["value"] == "no",
            verdict == "fails"
        );
        let review = review("", &drawing, &options);
        let check = find(&review["checks"], "claim", "durable").unwrap();
        assert_eq!(check["verdict"], verdict, "{label} {answer}: {check}");
    }
    Place::new()
        .feed(
            &["design", "-", "--set=API.waits=maybe"],
            "graph LR\nUsers --> API -.-> Spanner",
        )
        .ends_with(2)
        .complains("yes or no");
}

#[test]
fn a_failover_is_blamed_only_if_the_notes_describe_it() {
    for (notes, is_finding) in [("", false), ("It fails over without consensus.", true)] {
        let notes = format!("It is sharded, with synchronous replication. {notes}");
        let review = review(&notes, LINKS, "--problem other --rate 100 --data 3TB");
        assert_eq!(
            find(&review["findings"], "text", "without consensus").is_some(),
            is_finding
        );
        assert!(text(&review["description"]).contains("Who chooses the new primary"));
        assert_ne!(
            find(&review["checks"], "claim", "durable").unwrap()["verdict"],
            "holds"
        );
    }
}

#[test]
fn a_request_that_a_follower_passes_on_is_served_by_the_leader() {
    let drawing = "graph LR\nUsers --> a[Follower 1]\nl[Raft Leader] --> a & b[Follower 2]";
    for (path, is_replica_read) in [("Users,a", true), ("Users,a,l", false)] {
        let asked = run_json(
            drawing,
            &format!("--questions --path get={path} --path put=Users,a,l,b"),
        );
        let [get, put] = ["path.get", "path.put"]
            .map(|it| text(&field(&asked, it)["text"]).contains("a replica of"));
        assert_eq!([get, put], [is_replica_read, false], "{path}");
    }
}

#[test]
fn a_recipient_at_the_end_of_a_path_is_not_another_sender() {
    let drawing = "graph LR\na[User A] & b[User B] --> API --> Kafka --> Worker --> b";
    let asked = run_json(
        drawing,
        "--questions --path put=a,API,Kafka,Worker,b --path get=none",
    );
    assert_eq!(
        field(&asked, "path.put")["text"],
        "User A → API → Kafka → Worker → User B"
    );
}

#[test]
fn an_unnamed_database_is_the_only_product_that_the_notes_name() {
    for (notes, is_mongodb) in [
        ("Links are in MongoDB.", true),
        ("It could be MongoDB or Cassandra.", false),
        ("It is not MongoDB.", false),
    ] {
        let design = suggested_design(notes, "graph LR\nUsers --> API --> Database", SMALL_LINKS);
        assert_eq!(design.contains("\"mongodb\""), is_mongodb, "{design}");
    }
}

#[test]
fn a_store_lacks_a_part_that_its_notes_only_deny_or_plan() {
    for (notes, is_lacking) in [
        ("There is no TLS, backup or anti-entropy.", true),
        ("## Roadmap\n### Soon\n- Merkle trees", true),
        ("## Goals and non-goals\n- Repair with Merkle trees", false),
        ("## What's next\n- Merkle trees", true),
        ("## Roadmap\n- [x] Merkle trees", false),
        ("## Roadmap\n- TLS\n## Design\n- Merkle trees", false),
        (
            "Anti-entropy runs hourly.\n## Roadmap\n- Merkle trees",
            false,
        ),
        ("Without anti-entropy, replicas would drift.", false),
        (
            "Hints do not suffice, so anti-entropy runs daily or weekly.",
            false,
        ),
    ] {
        let design = suggested_design(notes, RING, SMALL_STORE);
        assert_eq!(
            design.contains("lacking = \"merkle trees\""),
            is_lacking,
            "{notes}"
        );
    }
}

#[test]
fn checks_use_the_latency_in_the_notes_and_share_their_reasons() {
    let review = review("Read latency: p99 under 75 ms", LINKS, SMALL_LINKS);
    assert!(
        find(
            &review["checks"],
            "claim",
            "redirect requests is under 75ms"
        )
        .is_some(),
        "{}",
        review["checks"]
    );
    let report = text(&review["description"]);
    assert_eq!(report.matches("has the listed machines").count(), 1);
    for check in review["checks"].as_array().unwrap() {
        assert!(report.contains(text(&check["claim"])), "{check}");
    }
}

#[test]
fn a_store_without_files_is_not_asked_about_compaction() {
    for (notes, is_asked) in [("", false), ("It has a commit log.", true)] {
        assert_eq!(
            suggested_design(notes, RING, SMALL_STORE).contains("compaction"),
            is_asked
        );
    }
}

#[test]
fn a_path_that_runs_differently_is_not_called_stated() {
    let drawing = format!("{LINKS}api --> Redis");
    for (path, is_stated) in [("u,API,Redis,db", true), ("u,API,db,Redis", false)] {
        let review = review(
            "Redis has the ranks.",
            &drawing,
            &format!("--problem leaderboard --rate 100 --path rank={path}"),
        );
        assert_eq!(
            find(&review["values"], "subject", "Path of rank").unwrap()["is_stated"],
            is_stated
        );
        assert_eq!(
            review["warnings"].to_string().contains("your exact path"),
            !is_stated
        );
        assert_eq!(find(&review["findings"], "question", "cache miss"), None);
    }
}

#[test]
fn the_size_limit_of_the_model_is_no_finding() {
    let review = review(
        "",
        "graph LR\nUsers --> API --> Cassandra",
        "--problem other --rate 100 --data 90000TB",
    );
    let check = find(&review["checks"], "claim", "stores the data").unwrap();
    assert_eq!(check["verdict"], "unknown", "{check}");
    assert!(
        text(&check["summary"]).contains("more machines than the model"),
        "{check}"
    );
}

#[test]
fn a_comment_in_a_code_block_does_not_end_a_section_of_benchmarks() {
    for (heading, is_stated) in [("Benchmarks", false), ("Traffic", true)] {
        let notes =
            format!("## {heading}\n```sh\n# Quick mode\n./run\n```\n700 requests per second");
        assert_eq!(
            field(&run_json(&with_notes(&notes, LINKS), "--questions"), "rate")["is_stated"],
            is_stated
        );
    }
}

#[test]
fn a_node_count_is_not_questioned_because_of_assumed_data() {
    for (data, is_asked) in [("", false), ("--data 10TB", true)] {
        let review = review(
            "Estimate: 4 nodes, with replication",
            "graph LR\nUsers --> Cassandra",
            &format!("--problem kv --rate 100 {data}"),
        );
        assert_eq!(
            review["warnings"].to_string().contains("mention 4 nodes"),
            is_asked
        );
    }
}

#[test]
fn a_design_without_a_database_is_not_told_about_one() {
    let review = review(
        "",
        "graph LR\nUsers --> API --> Redis",
        "--problem chat --rate 100",
    );
    let report = text(&review["description"]);
    assert!(report.contains("What is lost?"), "{report}");
    assert!(
        !report.contains("the database") && !report.contains("stores the data"),
        "{report}"
    );
}

#[test]
fn a_count_of_drawn_nodes_is_applied_or_rejected() {
    let arguments = ["design", "-", "--questions", "--set=store.nodes=12"];
    Place::new().feed(&arguments, RING).ends_with(0);
    let group = "graph LR\nUsers --> Leader --> a[Follower 1] & b[Follower 2]";
    Place::new()
        .feed(&arguments, group)
        .ends_with(2)
        .complains("use auto");
}
