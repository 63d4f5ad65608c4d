//! Tests `kvorum torture --server` and `--replay`.

use serde_json::Value;

use crate::command::{Place, Ran};

const REPLAY: [&str; 4] = ["torture", "--replay", "-", "--json"];

fn torture(options: &str) -> Ran {
    let line = format!("torture --server {options}");
    Place::new().run(&Vec::from_iter(line.split(' ')))
}

fn report(ran: &Ran) -> Value {
    serde_json::from_str(&ran.out).unwrap()
}

#[test]
fn run_names_the_command_that_replays_a_server_scenario() {
    let script = torture("--seed 3 --steps 2 --script").ends_with(0).out;
    let ran = Place::new().feed(&["run", "-"], script).ends_with(2);
    ran.complains("kvorum torture --replay");
}

#[test]
fn a_seed_and_its_script_give_the_same_run() {
    let first = report(&torture("--seed 3 --steps 2 --json").ends_with(0));
    let script = torture("--seed 3 --steps 2 --script").ends_with(0).out;
    let second = report(&Place::new().feed(&REPLAY, script).ends_with(0));
    let other = report(&torture("--seed 4 --steps 2 --json").ends_with(0));
    assert_eq!(first["trace_hash"], second["trace_hash"]);
    assert_ne!(first["trace_hash"], other["trace_hash"]);
}

#[test]
fn a_failure_is_shrunk_to_a_script_that_fails_only_with_the_bug() {
    let options = "--steps 1 --mutant skip-fsync";
    let failure = &report(&torture(&format!("{options} --json")).ends_with(1))["failure"];
    let script = failure["script"].as_str().unwrap();
    let place = Place::new();
    // Without any one of its lines, the script no longer fails the same check.
    let rule = |failure: &Value| Some(failure["message"].as_str()?.split_once(':')?.0.to_owned());
    for index in 1..script.lines().count() {
        let mut lines = Vec::from_iter(script.lines());
        lines.remove(index);
        let shorter = report(&place.feed(&REPLAY, lines.join("\n")));
        assert_ne!(rule(&shorter["failure"]), rule(failure), "{lines:#?}");
    }
    assert_eq!(
        &report(&place.feed(&REPLAY, script).ends_with(1))["failure"],
        failure
    );
    place
        .feed(&REPLAY, script.replace(" mutant=skip-fsync", ""))
        .ends_with(0);
    torture(options).ends_with(1).says(script).says(&format!(
        "kvorum torture --seed {} --server {options}",
        failure["seed"]
    ));
}

#[test]
fn unsupported_options_and_invalid_lines_are_explained() {
    torture("--mode primary").ends_with(2).complains("--mode");
    torture("--services").ends_with(2).complains("--services");
    torture("--nodes 10").ends_with(2).complains("9 nodes");
    torture("--mutant stale-leaf")
        .ends_with(2)
        .complains("skip-fsync");
    assert!(
        !torture("--list-mutants")
            .says("ignore-token")
            .out
            .contains("stale-leaf")
    );
    let place = Place::new();
    place
        .feed(&REPLAY[..3], "cluster nodes=3")
        .ends_with(2)
        .complains("line 1");
    for line in [
        "kill n4",
        "explode leader",
        "run 2h",
        "run 1s now",
        "fill 0",
        "network delay=1ms loss=101%",
    ] {
        let script = format!("table raft nodes=3 shards=1 seed=1\n# a comment\n{line}");
        place
            .feed(&REPLAY[..3], script)
            .ends_with(2)
            .complains("line 3");
    }
}
