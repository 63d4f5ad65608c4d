//! Tests that `--json` prints one JSON value and nothing else, with the same facts and exit code as the text.

use serde_json::{Value, json};

use crate::command::Place;

#[track_caller]
fn report(place: &Place, line: &str, code: i32) -> Value {
    let args = Vec::from_iter(line.split(' ').chain(["--json"]));
    let ran = place.run(&args).ends_with(code);
    serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{error}: {ran:#?}"))
}

#[test]
fn the_estimate_has_the_node_count_of_the_text() {
    let place = Place::new();
    let sheet = report(&place, "estimate --replication 5 --items 10b", 0);
    let text = place.run(&["estimate", "--replication", "5", "--items", "10b"]);
    text.says(&format!("You need {} nodes", sheet["nodes"]));
    assert_ne!(
        sheet["nodes"],
        report(&place, "estimate --items 10b", 0)["nodes"]
    );
}

#[test]
fn the_ring_has_each_fraction_and_the_replicas_of_the_key() {
    let place = Place::new();
    for placement in ["ring", "jump"] {
        let ring = report(
            &place,
            &format!("ring --placement {placement} --replication 2"),
            0,
        );
        let nodes = ring["nodes"].as_array().unwrap().iter();
        let sum: f64 = nodes
            .map(|node| node["key_fraction"].as_f64().unwrap())
            .sum();
        assert!((sum - 1.0).abs() < 1e-9, "{ring}");
        assert_eq!(ring["replicas"].as_array().unwrap().len(), 2);
        assert_eq!(ring["sampled_keys"].is_null(), placement == "ring");
    }
}

#[test]
fn the_lists_show_what_the_learner_has_started() {
    let place = Place::new();
    place.run(&["hunt", "start", "2"]).ends_with(0);
    let hunts = report(&place, "hunt", 0);
    assert_eq!(
        (&hunts["hunts"][1]["status"], &hunts["next"]),
        (&json!("begun"), &json!(2))
    );
    place.run(&["hunt", "--json", "start", "2"]).ends_with(2);

    place.run(&["exercise", "start", "2.1"]).ends_with(0);
    let begun = report(&place, "exercise list consistent-hashing begun", 0);
    assert_eq!(begun["exercises"].as_array().unwrap().len(), 1);
    assert_eq!(
        (&begun["exercises"][0]["id"], &begun["next"]),
        (&json!("ring"), &json!("2.1"))
    );
}

#[test]
fn only_a_finished_interview_has_a_report() {
    let place = Place::new();
    let drill = ["interview", "--scenario", "kv", "--phase", "api"];
    place.feed(&drill, "An answer.\n\n/stop\n").ends_with(0);
    let list = report(&place, "interview --review", 0);
    let id = list["interviews"][0]["id"].as_str().unwrap();
    let early = place.run(&["interview", "--open", id, "--json"]);
    early.ends_with(2).complains("unfinished");
    place.feed(&drill, "/end\n").ends_with(0);
    assert!(report(&place, &format!("interview --open {id}"), 0)["scores"].is_array());
    place.run(&["interview", "--json"]).ends_with(2);
}

#[test]
fn the_progress_check_counts_the_answers() {
    let place = Place::new();
    place
        .feed(&["quiz", "--poll", "--lesson", "hashing"], "1\n")
        .ends_with(0);
    assert_eq!(report(&place, "progress check", 0)["answers"], 1);
}

#[test]
fn the_store_reports_follow_a_store_through_damage_and_repair() {
    let place = Place::new();
    place
        .feed(&["store", "load", "db"], "a\t1\nb\t2\n")
        .ends_with(0);
    let levels = &report(&place, "store compact db", 0)["levels"];
    assert_eq!(levels[0]["entries"], 2);
    assert_eq!(&report(&place, "store stats db", 0)["levels"], levels);
    assert_eq!(report(&place, "store verify db", 0)["intact"], true);

    let mut files = std::fs::read_dir(place.path("db"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let sstable = files.find(|path| path.extension().is_some_and(|it| it == "kvt"));
    place.write(sstable.unwrap().to_str().unwrap(), "damaged");
    assert_eq!(report(&place, "store verify db", 1)["intact"], false);
    assert!(report(&place, "store repair db", 0)["not_recovered"][0].is_string());
}

#[test]
fn torture_reports_its_summary_and_a_script_for_a_failure() {
    let place = Place::new();
    let passed = report(&place, "torture --seed 3 --steps 5", 0);
    assert_eq!(
        (&passed["passed"], &passed["failure"]),
        (&json!(true), &Value::Null)
    );
    let text = place.run(&["torture", "--seed", "3", "--steps", "5"]);
    text.says(passed["trace_hash"].as_str().unwrap());

    let failed = report(&place, "torture --mutant skip-fsync", 1);
    assert_eq!(failed["passed"], false);
    let script = failed["failure"]["script"].as_str().unwrap();
    place.feed(&["run", "-"], script).ends_with(1);
    assert!(report(&place, "torture --list-mutants", 0)["mutants"][0]["breaks"].is_string());
}

#[test]
fn the_redis_commands_depend_on_the_mode() {
    let place = Place::new();
    let commands = |options| report(&place, format!("serve --commands {options}").trim_end(), 0);
    assert_eq!(commands("--mode raft"), commands(""));
    assert_eq!(commands("--mode leaderless"), commands("--table cas"));
    assert_ne!(commands("--mode raft"), commands("--mode leaderless"));
}
