//! `kvorum design` asks about a drawing, and then reviews it.

use kvorum_design::DesignDocument;
use kvorum_quiz::Record;
use kvorum_quiz::designs::{self, SaveMode};
use serde_json::Value;

use crate::command::Place;

pub const LINKS: &str = "graph LR\nu[Users] --> api[API] --> db[(Postgres)]\n";
pub const RING: &str =
    "graph LR\nu[Users] --> c[Coordinator] --> a[Node 1] & b[Node 2] & d[Node 3]\n";

pub fn run_json(text: &str, options: &str) -> Value {
    let arguments = Vec::from_iter(
        ["design", "-", "--json"]
            .into_iter()
            .chain(options.split_whitespace()),
    );
    serde_json::from_str(&Place::new().feed(&arguments, text).ends_with(0).out).unwrap()
}

pub fn field(asked: &Value, name: &str) -> Value {
    fields(asked)
        .into_iter()
        .find(|it| it["name"] == name)
        .unwrap_or_else(|| panic!("no {name} in {asked}"))
        .clone()
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

pub fn fields(asked: &Value) -> Vec<&Value> {
    let questions = asked["questions"].as_array().unwrap().iter();
    Vec::from_iter(questions.flat_map(|it| it["fields"].as_array().unwrap()))
}

/// Adds each required answer that `options` lacks. That is the prefilled one, or else a common one.
pub fn decide(drawing: &str, options: &str) -> String {
    let mut options = options.to_owned();
    loop {
        let asked = run_json(drawing, &format!("--questions {options}"));
        let is_missing = |it: &&Value| it["is_required"] == true && it["is_stated"] == false;
        let Some(field) = fields(&asked).into_iter().find(is_missing) else {
            return options;
        };
        let name = text(&field["name"]);
        let label = text(&field["label"]).to_lowercase();
        let is_about = |names: &[&str]| names.iter().any(|it| label.contains(&it.to_lowercase()));
        let value = match (text(&field["value"]), name.rsplit('.').next().unwrap()) {
            ("", "problem") => "other",
            ("", "architecture") if is_about(&["Postgres", "MySQL"]) => "primary",
            ("", "architecture") if is_about(&["Spanner"]) => "raft",
            ("", "architecture") => "leaderless",
            ("", "replication") => "3",
            ("", "write") if text(&field["label"]).contains("primary") => "1",
            ("", "write" | "read") => "2",
            ("", _) => text(&field["choices"][0]["value"]),
            (prefilled, _) => prefilled,
        };
        options += &format!(" --set {name}={value}");
    }
}

#[test]
fn a_finding_is_conditional_until_its_cause_is_stated_and_its_fix_removes_it() {
    let drawing = "graph LR\nu[Users] --> api[API] --> db[(Cassandra)]";
    let options = decide(drawing, SMALL_STORE);
    let assumed = &run_json(drawing, &options)["review"]["findings"][0];
    assert!(
        text(&assumed["text"]).starts_with("If \"Cassandra\" fsyncs its log only periodically"),
        "{assumed}"
    );
    assert_eq!(
        assumed["steps"].as_array().unwrap().last().unwrap()["kind"],
        "violation"
    );
    let options = format!("{options} --set db.fsync=10s");
    let stated = &run_json(drawing, &options)["review"]["findings"][0];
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
fn a_store_is_asked_only_about_the_parts_that_are_not_drawn() {
    let review = review(&format!("{RING}a --> w[Commit log]"), SMALL_STORE);
    let warning = review["warnings"].to_string();
    assert!(
        warning.contains("Tombstones") && !warning.contains("Write-ahead"),
        "{warning}"
    );
    assert_eq!(find(&review["findings"], "question", "delete"), None);
}

#[test]
fn a_saved_design_remembers_what_was_assumed_until_it_is_edited() {
    let options = decide(LINKS, "--problem shortener --rate 200");
    let asked = run_json(LINKS, &format!("--questions {options}"));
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
        ("--set=x.nodes=3", "no box \"x\""),
        ("--set=db.architecture=ring", "leaderless"),
        ("--set=db.replication=0", "replication"),
        ("--set=db.write=4", "from 1 to 3"),
        ("--set=values=api", "one or more of: db"),
        ("--set=values=", "one or more of: db"),
        ("--set=part.gossip=absent", "no question"),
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
            .starts_with("1 of 1 fails")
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

pub const SMALL_STORE: &str = "--problem kv --rate 100 --data 1GB";
const SMALL_LINKS: &str = "--problem shortener --rate 100 --data 1GB";

/// Reviews a drawing, and checks that each finding has its replay, its fix and its question.
pub fn review(drawing: &str, options: &str) -> Value {
    let review = run_json(drawing, &decide(drawing, options))["review"].take();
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
pub fn find<'a>(list: &'a Value, name: &str, words: &str) -> Option<&'a Value> {
    list.as_array()
        .unwrap()
        .iter()
        .find(|it| text(&it[name]).contains(words))
}

#[test]
fn a_store_gets_no_credit_and_no_bill_for_what_was_not_drawn() {
    let review = review(RING, "--problem kv --data 1GB --set part.compaction=absent");
    assert_eq!(find(&review["checks"], "verdict", "holds"), None);
    assert_eq!(
        find(&review["checks"], "claim", "reclaims").unwrap()["verdict"],
        "fails"
    );
    assert_eq!(find(&review["checks"], "claim", "is refused"), None);
    assert_eq!(
        find(&review["values"], "text", "sloppy = ").unwrap()["is_stated"],
        false
    );
    assert!(!text(&review["description"]).contains('$'));
}

#[test]
fn an_overload_is_only_a_question_until_its_load_is_stated() {
    for (data, is_finding) in [("", false), ("--data 3TB", true)] {
        let review = review(LINKS, &format!("--problem shortener --rate 100 {data}"));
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
fn a_fix_can_change_a_path() {
    let drawing =
        "graph LR\nUsers --> API --> Kafka --> Worker --> db[(Spanner)]\nAPI -->|reads| db";
    let review = review(drawing, SMALL_LINKS);
    let fix = text(&find(&review["findings"], "text", "key is free").unwrap()["fix"]);
    assert!(
        fix.contains("check passes") && fix.contains("API -> Spanner"),
        "{fix}"
    );
}

#[test]
fn a_fix_names_each_setting_that_was_tested_and_the_drawn_box_that_has_it() {
    let mut settings = 0;
    for (drawing, options) in [
        (
            "graph LR\nUsers --> API --> DynamoDB",
            "--problem shortener --rate 50k --reads 90% --data 1GB",
        ),
        ("graph LR\nUsers --> API --> Redis", SMALL_LINKS),
        (RING, "--problem kv --rate 100 --data 1GB"),
    ] {
        let review = review(drawing, options);
        let read = |file| DesignDocument::parse(text(file)).unwrap().drawing;
        let drawn = read(&review["design"]);
        for finding in review["findings"].as_array().unwrap() {
            let fix = text(&finding["fix"]);
            for tested in read(&finding["fixed_design"]).boxes {
                let own = drawn.boxes.iter().find(|it| it.id == tested.id);
                for (name, value) in &tested.settings {
                    if own.and_then(|it| it.settings.get(name)) != Some(value) {
                        settings += 1;
                        assert!(
                            fix.contains(&format!("{name} = \"{value}\"")),
                            "{name}: {fix}"
                        );
                        assert!(fix.contains(tested.name()), "{}: {fix}", tested.name());
                    }
                }
            }
        }
    }
    assert!(settings >= 6, "only {settings} settings were changed");
}

#[test]
fn caches_absorb_a_viral_link_and_clicks_have_their_own_size() {
    let drawing = "graph LR\nUsers --> CDN --> API --> Redis & DynamoDB & SQS\nSQS --> DB";
    let paths =
        "--path shorten=Users,CDN,API,DynamoDB --path redirect=Users,CDN,API,Redis,DynamoDB,SQS,DB";
    let review = review(
        drawing,
        &format!(
            "--problem shortener --rate 50k --reads 90% --data 30TB --set values=DynamoDB {paths}"
        ),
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
fn a_failure_that_any_drawing_would_have_is_a_standard_question() {
    for (answer, is_finding) in [("", false), ("--set Users.idempotent=off", true)] {
        let options = format!("--problem jobs --rate 100 --data 1GB {answer}");
        let review = review("graph LR\nUsers --> API --> Spanner", &options);
        assert_eq!(
            find(&review["findings"], "text", "idempotency key").is_some(),
            is_finding
        );
        assert_eq!(
            review["standard_questions"]
                .to_string()
                .contains("is retried"),
            !is_finding
        );
    }
}

#[test]
fn a_store_that_sizes_itself_is_checked_at_that_size() {
    // Only in the larger cluster can a network partition elect a replica that is behind, which MongoDB's rule prevents.
    for (keys, words) in [("1M", "No counterexample"), ("10000M", "not tested")] {
        let file = format!(
            "claims = ['durable']\narrows = ['client -> db']\nworkload = {{ rate = '100', keys = '{keys}', duration = '5s' }}\n[boxes]\nclient = {{}}\ndb = {{ kind = 'mongodb', partitions = 1024, nodes = 'auto' }}"
        );
        Place::new()
            .feed(&["design", "-", "--details"], file)
            .ends_with(0)
            .says(words);
    }
}

#[test]
fn a_sketch_gets_no_credit_for_the_assumed_durability_of_a_queue() {
    let drawing = "graph LR\nu[Users] --> api[API] --> q[Message queue] --> push[Push service]";
    let options = "--problem chat --rate 100 --path send=u,api,q,push --path history=none";
    let review = review(drawing, options);
    let check = find(&review["checks"], "claim", "is lost").unwrap();
    assert_eq!(check["verdict"], "unknown", "{check}");
    assert!(
        text(&check["assumption"]).contains("Message queue"),
        "{check}"
    );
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
        let options = format!(
            "--problem other --rate 100 --data 1GB --path put=Users,API,Spanner --path get=none {answer}"
        );
        let asked = run_json(&drawing, &format!("--questions {options}"));
        assert_eq!(
            field(&asked, "API.waits")["value"] == "no",
            verdict == "fails"
        );
        let review = review(&drawing, &options);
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
fn a_failover_that_no_drawing_shows_is_only_a_question() {
    let options =
        "--problem other --rate 100 --data 3TB --set db.write=quorum --set db.partitions=1024";
    let review = review(LINKS, options);
    assert_eq!(find(&review["findings"], "text", "without consensus"), None);
    assert!(text(&review["description"]).contains("Who chooses the new primary"));
    assert_ne!(
        find(&review["checks"], "claim", "durable").unwrap()["verdict"],
        "holds"
    );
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
fn decided_checks_share_their_reasons_and_open_ones_take_one_line() {
    let confirmed = review(LINKS, SMALL_LINKS);
    let report = text(&confirmed["description"]);
    assert_eq!(report.matches("has the listed machines").count(), 1);
    for check in confirmed["checks"].as_array().unwrap() {
        assert_eq!(
            report.contains(&format!("\"{}\"", text(&check["claim"]))),
            check["verdict"] != "unknown",
            "{check}"
        );
    }
    let skipped = review(LINKS, "");
    let lines = text(&skipped["description"]).lines();
    assert_eq!(lines.filter(|it| it.starts_with("  open")).count(), 1);
}

#[test]
fn a_store_without_files_is_not_asked_about_compaction() {
    for (answer, is_asked) in [("absent", false), ("present", true)] {
        let review = review(RING, &format!("{SMALL_STORE} --set part.sstables={answer}"));
        assert_eq!(
            review["warnings"].to_string().contains("Compaction"),
            is_asked
        );
    }
}

#[test]
fn a_path_that_runs_differently_is_not_called_stated() {
    let drawing = format!("{LINKS}api --> Redis");
    for (path, is_stated) in [("u,API,Redis,db", true), ("u,API,db,Redis", false)] {
        let review = review(
            &drawing,
            &format!(
                "--problem leaderboard --rate 100 --set values=db --set Redis.policy=through --path rank={path}"
            ),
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
fn a_design_without_a_database_is_not_told_about_one() {
    let review = review(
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

#[test]
fn nothing_in_a_drawing_is_stated() {
    let drawing = "graph LR\nUsers --> key --> db[MySQL N=2] -->|async| Replica\nkey --> Redis[Redis (6 nodes)]";
    let asked = run_json(drawing, "--questions");
    assert!(
        fields(&asked).iter().all(|it| it["is_stated"] == false),
        "{asked}"
    );
    let review = review(drawing, "");
    let nodes = find(&review["values"], "text", "nodes = 6").unwrap();
    assert_eq!(nodes["is_stated"], false);
    assert_eq!(find(&review["checks"], "verdict", "holds"), None);
    assert!(
        text(&review["capacity"][0]).contains("what \"key\" is"),
        "{review}"
    );
    assert!(!text(&review["description"]).contains('$'));
}

#[test]
fn an_option_or_a_design_file_confirms_that_a_part_is_absent() {
    let lead = |review: &Value| {
        let finding = find(&review["findings"], "text", "log a write");
        text(&finding.unwrap_or_else(|| panic!("{review}"))["text"])
            .split(' ')
            .next()
            .unwrap()
            .to_owned()
    };
    let absent = "--set part.write-ahead-log=absent";
    assert_eq!(
        lead(&review(RING, &format!("{SMALL_STORE} {absent}"))),
        "Because"
    );
    // Earlier releases saved such an assumption when the notes denied the part.
    let saved = include_str!("../fixtures/review-18a8fc54.toml");
    assert_eq!(lead(&run_json(saved, "")["review"]), "If");
    assert_eq!(lead(&run_json(saved, absent)["review"]), "Because");
    let file = "arrows = ['client -> db']\n[boxes]\nclient = {}\ndb = { parts = ['replication', 'quorums'] }";
    assert_eq!(lead(&run_json(file, SMALL_STORE)["review"]), "Because");
}

#[test]
fn the_answer_about_replication_decides_what_runs() {
    let group = "graph LR\nUsers --> Leader --> a[Follower 1] & b[Follower 2]";
    for (drawing, values) in [(group, "Leader"), (RING, "a")] {
        for answer in ["primary", "raft", "leaderless"] {
            let asked = run_json(
                drawing,
                &format!(
                    "--questions --problem kv --set values={values} --set store.architecture={answer}"
                ),
            );
            let saved = field(
                &run_json(text(&asked["design"]), "--questions"),
                "store.architecture",
            );
            assert_eq!(
                (text(&saved["value"]), &saved["is_stated"]),
                (answer, &true.into())
            );
        }
    }
}

#[test]
fn confirming_every_suggestion_changes_none_and_gives_a_bill() {
    for drawing in [
        RING,
        "graph LR\nUsers --> key -.-> Database --> Replica",
        "graph LR\nUsers --> API --> Redis",
    ] {
        let suggestions = |options: &str| {
            let asked = run_json(drawing, &format!("--questions {options}"));
            let fields = fields(&asked).into_iter();
            Vec::from_iter(
                fields.map(|it| format!("--set {}={}", text(&it["name"]), text(&it["value"]))),
            )
            .join(" ")
        };
        let options = suggestions(&decide(drawing, "--problem kv"));
        assert_eq!(suggestions(&options), options);
        let review = &run_json(drawing, &options)["review"];
        assert!(
            review["is_confirmed"] == true && text(&review["capacity"][0]).contains('$'),
            "{review}"
        );
    }
}

#[test]
fn a_primary_with_one_replica_gets_no_outage_finding() {
    let drawing = "graph LR\nUsers --> Proxy --> a[Primary 1] & b[Primary 2] & c[Primary 3]\n\
                   a --> d[Replica 1]\nb --> e[Replica 2]\nc --> f[Replica 3]";
    for kind in ["leader", "cache"] {
        let kinds = ["a", "b", "c"]
            .map(|it| format!("--set {it}.kind={kind}"))
            .join(" ");
        let review = review(
            drawing,
            &format!(
                "--problem cache --rate 1k --data 1GB --set store.architecture=primary --set store.replication=2 {kinds}"
            ),
        );
        assert!(
            find(&review["values"], "text", "architecture = primary").is_some(),
            "{review}"
        );
        assert_eq!(find(&review["findings"], "claim", "succeed"), None);
    }
}

#[test]
fn a_dual_write_is_named_apart_from_the_standard_questions() {
    for (queue, is_named) in [("", false), ("& Kafka", true)] {
        let drawing = format!("graph LR\nUsers --> Chat[Chat service] --> Cassandra {queue}");
        let review = review(&drawing, "--problem chat --rate 100 --data 1GB");
        assert_eq!(
            review["warnings"].to_string().contains("dual write"),
            is_named
        );
        assert!(
            review["standard_questions"]
                .to_string()
                .contains("large group")
        );
    }
}

#[test]
fn a_long_path_has_a_short_description() {
    let workers =
        (1..=20).map(|it| format!("\nKafka --> w{it}[Worker {it} (sends a long notification)]"));
    let drawing = format!("{LINKS}api --> Kafka{}", String::from_iter(workers));
    let path = field(&run_json(&drawing, "--questions"), "path.put");
    assert!(text(&path["text"]).chars().count() < 200, "{path}");
}

#[test]
fn an_overloaded_cache_is_not_said_to_fail_no_requests() {
    let options = "--problem cache --rate 1M --data 1GB --set Redis.nodes=1";
    let review = review("graph LR\nUsers --> API --> Redis", options);
    let finding = find(&review["findings"], "claim", "serves").unwrap();
    assert!(text(&finding["text"]).contains("cache misses"), "{finding}");
    assert!(
        !text(&finding["why"]).contains("No requests fail"),
        "{finding}"
    );
}

#[test]
fn a_review_that_release_0db0bad0_saved_still_opens() {
    let review = &run_json(include_str!("../fixtures/review-0db0bad0.toml"), "")["review"];
    let finding = find(&review["findings"], "claim", "long outage").unwrap();
    assert!(text(&finding["text"]).starts_with("If "), "{finding}");
    assert!(
        review["warnings"].to_string().contains("Tombstones"),
        "{review}"
    );
}

#[test]
fn a_queue_is_blamed_only_if_the_reply_does_not_wait_for_the_store() {
    let assumption = |arrows: &str| {
        let drawing = format!(
            "graph LR\n{arrows}\napi --> q[Kafka] --> w[Cleanup worker] --> db[(PostgreSQL)]"
        );
        let review = review(
            &drawing,
            "--problem other --rate 100 --data 1GB --set values=db",
        );
        let check = find(&review["checks"], "claim", "read-your-writes").unwrap();
        assert_eq!(check["verdict"], "fails", "{check}");
        text(&check["assumption"]).to_owned()
    };
    let cached = assumption(
        "u[Browser] -->|read| cdn[CDN] --> api[API server]\nu -->|write| api --> notes[Notes service] --> db",
    );
    assert!(
        cached.contains("CDN") && !cached.contains("queue"),
        "{cached}"
    );
    let queued = assumption("u[Browser] --> api[API server] -->|read| db");
    assert!(queued.contains("queue"), "{queued}");
}
