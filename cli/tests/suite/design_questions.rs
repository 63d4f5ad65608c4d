//! A drawing's review asks whatever decides a verdict, and prefills only what a label states.

use kvorum_design_board as board;
use serde_json::{Value, json};

use crate::command::Place;
use crate::design_review::{
    LINKS, RING, SMALL_STORE, decide, field, fields, find, review, run_json, text,
};

const ALTERNATIVES: &str = "graph LR
subgraph a[Option A: leaderless quorums]
c[Coordinator] --> r1[Replica 1] & r2[Replica 2] & r3[Replica 3]
end
subgraph b[Option B: Raft]
l[Leader] --> f1[Follower 1] & f2[Follower 2] & w[WAL]
end
u[Client] --> c & l";

fn ask(drawing: &str, options: &str) -> Value {
    run_json(drawing, &format!("--questions {options}"))
}

/// Returns the required fields with their values, as in "db.write=1 db.read=".
fn required(asked: &Value) -> String {
    let fields = fields(asked).into_iter();
    let fields = fields.filter(|it| it["is_required"] == true);
    Vec::from_iter(fields.map(|it| format!("{}={}", text(&it["name"]), text(&it["value"]))))
        .join(" ")
}

fn choices(asked: &Value, name: &str) -> Vec<String> {
    let field = field(asked, name);
    let choices = field["choices"].as_array().unwrap().iter();
    choices.map(|it| text(&it["value"]).to_owned()).collect()
}

#[test]
fn only_a_literal_form_prefills_an_answer() {
    // The architecture, N, W and R. A dash is a question that isn't asked.
    for (label, expected) in [
        ("Store", ",,,"),
        ("Store N=3, W=1, R=2", ",3,1,2"),
        (
            "Leaderless store (rf: 5; r = w = QUORUM)",
            "leaderless,5,3,3",
        ),
        ("Cassandra N=3/W=ALL/R=one", "leaderless,3,3,1"),
        ("Store W=QUORUM", ",,,"),
        ("Store N=3, W=4, R=1.5", ",3,,"),
        ("Store N=7", ",7,,"),
        ("Store R + W = 4, R/W: 2, W:R = 1:9, RW=1", ",,,"),
        ("Store with three copies and majority quorums", ",,,"),
        ("Store N=1", ",1,-,-"),
        ("Paxos store", "raft,,-,-"),
        ("Draft store", ",,,"),
        ("etcd", "raft,,-,-"),
        ("Dynamo", "leaderless,,,"),
        ("Postgres W=2", ",,2,"),
        ("Amazon Aurora", ",,,"),
        ("Spanner", ",,,"),
        ("HBase", ",,,"),
        ("Cassandra with Paxos", ",,,"),
        ("DynamoDB", "-,-,-,-"),
    ] {
        let asked = ask(&format!("graph LR\nUsers --> db[(\"{label}\")]"), "");
        let values = ["architecture", "replication", "write", "read"].map(|setting| {
            let mut fields = fields(&asked).into_iter();
            let field = fields
                .find(|it| it["name"] == format!("db.{setting}") && it["is_required"] == true);
            field.map_or("-", |it| text(&it["value"]))
        });
        assert_eq!(values.join(","), expected, "{label}");
        assert!(required(&asked).starts_with("problem= values="), "{label}");
        assert_eq!(field(&asked, "values")["value"], "");
    }
}

#[test]
fn labels_that_disagree_are_both_shown_and_other_labels_are_not_read() {
    let drawing = "graph LR\nUsers -->|R=3| api[API N=5] -->|W=1| db[(Store W=2)]\napi -->|R=1| db";
    let asked = ask(drawing, "--set values=db");
    assert!(required(&asked).ends_with("db.replication= db.write= db.read=1"));
    assert_eq!(
        field(&asked, "db.write")["quotes"],
        json!(["Store W=2", "W=1"])
    );
}

#[test]
fn notes_change_no_question() {
    let notes = "# Key-value store\nWe use Raft, N=5 and W=1, with a commit log and no gossip.\n\
                 | Choice | Rejected |\n|---|---|\n| Last write wins | Vector clocks, sloppy quorums |";
    for drawing in [RING, LINKS, "graph LR\nUsers --> db[(In-memory store)]"] {
        let page = format!("{notes}\n```mermaid\n{drawing}\n%% Raft with R=1 and a WAL\n```");
        for options in [String::new(), decide(drawing, "--problem kv")] {
            assert_eq!(
                ask(&page, &options)["questions"],
                ask(drawing, &options)["questions"]
            );
        }
    }
}

#[test]
fn a_part_is_prefilled_only_by_a_box_with_its_exact_name() {
    for (label, expected) in [
        ("WAL", "present"),
        ("Write ahead log", "present"),
        ("No WAL", "unknown"),
        ("WAL (planned)", "unknown"),
    ] {
        let asked = ask(&format!("{RING}a --> w[\"{label}\"]"), "--problem kv");
        let part = field(&asked, "part.write-ahead-log");
        assert_eq!(
            (text(&part["value"]), &part["is_stated"]),
            (expected, &json!(false)),
            "{label}"
        );
    }
}

#[test]
fn the_quorums_in_a_drawing_are_the_ones_that_run() {
    for drawing in [
        "graph LR\nUsers --> Coordinator --> a & b & c\nsubgraph g[\"Ring (N=3, W=1, R=1)\"]\na[Node A]\nb[Node B]\nc[Node C]\nend",
        "graph LR\nUsers --> API --> db[(\"Cassandra N=3, W=1, R=1\")]",
        "graph LR\nUsers --> API -->|\"write, W=1\"| db[(Store)]\nAPI -->|\"read, R=1\"| db",
    ] {
        let review = review(drawing, SMALL_STORE);
        let check = find(&review["checks"], "claim", "sees every acknowledged write");
        assert_eq!(check.unwrap()["verdict"], "fails", "{drawing}");
        let stated = find(
            &review["values"],
            "text",
            "read = 1, replication = 3, write = 1",
        );
        assert_eq!(stated.unwrap()["is_stated"], true, "{drawing}");
    }
}

#[test]
fn an_answer_about_copies_overrules_the_drawn_count() {
    let pair = "graph LR\nUsers --> Leader --> Follower";
    for (drawing, store) in [(RING, "store"), (pair, "store"), (LINKS, "db")] {
        for architecture in ["primary", "raft", "leaderless"] {
            for copies in [2, 5] {
                let options = format!(
                    "--set {store}.architecture={architecture} --set {store}.replication={copies}"
                );
                let asked = ask(drawing, &decide(drawing, &options));
                let graph = kvorum_design::DesignDrawing::parse(text(&asked["design"]))
                    .unwrap()
                    .read()
                    .unwrap();
                let runs = graph.boxes[graph.main_store().unwrap()].as_store().unwrap();
                assert_eq!(
                    (runs.architecture.word(), runs.replication),
                    (architecture, copies)
                );
            }
        }
    }
}

#[test]
fn each_drawn_group_is_a_choice_and_the_others_are_left_out() {
    assert_eq!(choices(&ask(ALTERNATIVES, ""), "values"), ["r1", "l"]);
    for (answer, architecture, kept) in [
        ("r2", "leaderless", ["c", "r1", "r2", "r3", "u"]),
        ("l", "raft", ["l", "f1", "f2", "w", "u"]),
    ] {
        let asked = ask(ALTERNATIVES, &format!("--set values={answer}"));
        assert_eq!(field(&asked, "store.architecture")["value"], architecture);
        assert_eq!(choices(&asked, "path.put"), kept);
        assert!(asked["obstacle"].is_null(), "{asked}");
    }
    let both = field(
        &ask(ALTERNATIVES, "--set values=l,r1"),
        "store.architecture",
    );
    assert_eq!(
        (
            text(&both["value"]),
            both["quotes"].as_array().unwrap().len()
        ),
        ("", 2)
    );
}

#[test]
fn a_store_that_is_not_chosen_gets_none_of_the_values() {
    let shards = "graph LR\nUsers --> Router --> l[Leader] --> f[Follower 1] & g[Follower 2]";
    for arrow in [
        "Router -.-> m[(etcd: partition map)]",
        "Router --> m[(etcd)]\nl --> m",
        "m[KV admin tool] --> l",
    ] {
        let drawing = format!("{shards}\n{arrow}");
        let options = decide(
            &drawing,
            "--problem kv --set values=l --set store.architecture=raft",
        );
        let asked = ask(&drawing, &options);
        assert!(!required(&asked).contains(" m."), "{arrow}");
        assert!(
            text(&asked["design"]).contains("holds = \"other\""),
            "{arrow}"
        );
        for path in ["path.put", "path.get"] {
            assert_eq!(field(&asked, path)["value"], "Users,Router,l", "{arrow}");
        }
        // Correcting a path doesn't give the values back to it.
        let corrected = ask(
            &drawing,
            &format!("{options} --path put=Users,Router,m,l --path get=none"),
        );
        assert!(
            text(&corrected["design"]).contains("holds = \"other\""),
            "{arrow}"
        );
        assert!(corrected["obstacle"].is_null(), "{corrected}");
    }
}

#[test]
fn a_chosen_store_has_the_values_whatever_its_label_suggests() {
    let drawing = format!("{LINKS}api --> stats[(Analytics DB)] & old[(Archive DB)]");
    for id in ["stats", "old"] {
        let asked = ask(&drawing, &format!("--set values={id}"));
        assert_eq!(field(&asked, "path.get")["value"], format!("u,api,{id}"));
    }
}

#[test]
fn a_suggested_path_never_ends_at_a_box_that_nothing_calls() {
    let drawing =
        "graph LR\nUsers --> a[Node 1] --> b[Node 2] & c[Node 3]\ntool[KV admin tool] --> a";
    let asked = ask(drawing, "");
    assert_eq!(field(&asked, "path.put")["value"], "Users,a");
    assert_eq!(choices(&asked, "values"), ["tool", "a"]);
}

#[test]
fn a_cache_that_is_the_whole_design_is_asked_about_its_replicas() {
    let (drawing, options) = (
        "graph LR\nUsers --> API --> Redis",
        "--problem cache --set values=Redis",
    );
    for (answer, rest) in [
        ("", ""),
        ("no", ""),
        ("yes", " Redis.replication= Redis.write="),
    ] {
        let option = if answer.is_empty() {
            String::new()
        } else {
            format!("--set Redis.replicates={answer}")
        };
        assert_eq!(
            required(&ask(drawing, &format!("{options} {option}"))),
            format!("problem=cache values=Redis Redis.replicates={answer}{rest}")
        );
    }
}

#[test]
fn without_any_one_required_answer_nothing_is_checked() {
    let drawing = "graph LR\nUsers --> db[(\"Cassandra N=3, W=1, R=1\")]";
    let options = decide(drawing, "");
    let answers = Vec::from_iter(options.split(" --set ").skip(1));
    assert_eq!(answers.len(), 6);
    for answer in answers {
        let rest = options.replace(&format!(" --set {answer}"), "");
        let report = run_json(drawing, &rest);
        assert!(report["load"].is_object() && report["import"].is_object());
        // The design that the review returns is as undecided as the drawing.
        let again = run_json(text(&report["review"]["design"]), "");
        for review in [&report["review"], &again["review"]] {
            assert_eq!(review["findings"], json!([]), "{answer}");
            let checks = review["checks"].as_array().unwrap();
            assert!(!checks.is_empty() && checks.iter().all(|it| it["verdict"] == "unknown"));
            assert!(review["is_confirmed"] == false && !text(&review["description"]).contains('$'));
            assert!(text(&review["capacity"][0]).contains(answer.split('=').next().unwrap()));
        }
    }
}

#[test]
fn the_missing_options_are_printed_and_a_review_is_saved_only_with_them() {
    let (place, drawing) = (Place::new(), "graph LR\nUsers --> db[(Store W=1)]");
    place.write("a.mmd", drawing);
    let ran = place.run(&["design", "a.mmd"]).ends_with(0);
    ran.says("--problem ID")
        .says("--set values=db")
        .says("--set db.architecture=primary|raft|leaderless")
        .says("--set db.write=1 (your drawing says \"Store W=1\")");
    let run = |options: &str| place.run(&Vec::from_iter(options.split(' ')));
    run("design a.mmd --review --save b.toml")
        .ends_with(2)
        .complains("--set values=db");
    assert!(!place.path("b.toml").exists());
    run("design a.mmd --save b.toml").ends_with(0);
    run("design a.mmd --problem kv --save c.toml").ends_with(0);
    let rest = decide(&place.read("c.toml"), "--rate 100");
    run(&format!("design c.toml --review --save d.toml {rest}")).ends_with(0);
    assert!(
        place.read("c.toml").contains("unanswered") && !place.read("d.toml").contains("unanswered")
    );
}

#[cfg(unix)]
#[test]
fn enter_confirms_a_prefilled_answer_but_fills_no_empty_one() {
    let place = Place::new();
    place.write("a.mmd", "graph LR\nUsers --> db[(Cassandra W=1)]");
    let arguments = [
        "design",
        "a.mmd",
        "--problem",
        "other",
        "--review",
        "--save",
        "a.toml",
    ];
    let mut terminal = crate::command::pty::Typist::start(place.command(&arguments), 80);
    for (prompt, keys) in [
        ("  > ", "\n"),
        ("Type one of the choices", "db\n"),
        ("[leaderless] > ", "\n"),
        ("Choose from 1, 2, 3, 4, 5", "5\n"),
        ("[1] > ", "\n"),
        ("for a read", "4\n"),
        ("the path of each operation", "\u{4}"),
    ] {
        terminal.sees(prompt);
        terminal.types(keys);
    }
    assert_eq!(terminal.ends().0, Some(0));
    assert!(
        place
            .read("a.toml")
            .contains("read = 4, replication = 5, write = 1")
    );
}

#[test]
fn an_interview_asks_the_same_questions_about_the_store() {
    let answers = json!({ "values": "r1", "store.replication": "3", "store.write": "1" });
    let [review, import] = [false, true].map(|it| {
        let request = json!({ "text": ALTERNATIVES, "answers": answers, "is_for_interview": it });
        board::call("questions", &request).unwrap()
    });
    assert_eq!(format!("problem= {}", required(&import)), required(&review));
    let design = text(&import["design"]);
    assert!(
        design.contains("write = 1") && !design.contains("Leader\""),
        "{design}"
    );
    assert!(
        !design.contains("[review]") && !design.contains("[operations]"),
        "{design}"
    );
}
