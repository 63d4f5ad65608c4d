//! Tests `kvorum torture`. Seeds must replay deterministically, and injected bugs must be found and reproduced by the
//! shrunk scripts.

use std::collections::BTreeSet;
use std::process::Command;

use kvorum::base::mutant::Mutant;
use kvorum::sim::FaultKind;
use serde_json::Value;

use crate::command::{Place, Ran};

fn figure(ran: &Ran, name: &str) -> u64 {
    let line = ran.out.lines().find(|line| line.starts_with(name)).unwrap();
    let word = line.split_whitespace().nth(1).unwrap();
    word.replace(',', "").parse().unwrap()
}

/// Returns the summary lines that don't depend on the machine's speed.
fn figures(ran: &Ran) -> Vec<&str> {
    let of_the_machine = |line: &&str| {
        line.starts_with("wall time")
            || line.starts_with("speed")
            || line.ends_with("simulated hours per minute")
    };
    ran.out
        .lines()
        .filter(|line| !of_the_machine(line))
        .collect()
}

#[test]
fn a_few_seeds_pass_and_print_a_summary() {
    let ran = Place::new()
        .run(&["torture", "--seeds", "10", "--steps", "40"])
        .ends_with(0)
        .says("seeds           10, seeds 1 to 10\n")
        .says("passed: no guarantee was violated, and the replicas converged in every run");
    assert_eq!(figure(&ran, "seeds"), 10);
    for name in [
        "operations",
        "acknowledged",
        "messages",
        "trace hash",
        "simulated time",
    ] {
        assert!(ran.out.contains(name), "no {name} in {ran:#?}");
    }
    assert!(figure(&ran, "operations") > figure(&ran, "acknowledged"));
    assert!(figure(&ran, "messages") > figure(&ran, "operations"));
    assert!(
        figure(&ran, "faults") > 0,
        "a torture without faults is none: {ran:#?}"
    );
    let told = FaultKind::ALL
        .iter()
        .filter(|kind| **kind != FaultKind::QueueFull);
    for kind in told {
        assert!(ran.out.contains(&format!(" {} ", kind.name())), "{ran:#?}");
    }
    for line in ran.out.lines() {
        assert!(line.chars().count() <= 80, "wider than 80 columns: {line}");
    }
}

#[test]
fn one_and_two_threads_produce_the_same_statistics() {
    let place = Place::new();
    let run = |threads| {
        place
            .run(&["torture", "--seeds", "30", "--threads", threads])
            .ends_with(0)
    };
    let (one, two) = (run("1"), run("2"));
    assert!(figures(&one).len() > 10, "{one:#?}");
    assert_eq!(figures(&one), figures(&two));
    one.says(" seconds, 1 thread\n");
    two.says(" seconds, 2 threads\n");
    place
        .run(&["torture", "--threads", "0"])
        .ends_with(2)
        .complains("--threads");
}

#[test]
fn one_seed_replays_from_the_option_and_from_the_environment() {
    let place = Place::new();
    let by_option = place
        .run(&["torture", "--seed", "3", "--steps", "40"])
        .ends_with(0);
    let by_environment = place
        .command(&["torture", "--steps", "40"])
        .env("SEED", "3")
        .output()
        .unwrap();
    let by_environment = Ran::of(by_environment).ends_with(0);
    for name in ["seeds", "operations", "acknowledged", "messages", "faults"] {
        assert_eq!(figure(&by_option, name), figure(&by_environment, name));
    }
    assert_eq!(figure(&by_option, "seeds"), 1);
    by_option.says("seeds           1, seed 3 (from --seed)\n");
    by_environment.says("seeds           1, seed 3 (from SEED)\n");
}

#[test]
fn the_maximum_seed_runs_normally() {
    let largest = u64::MAX.to_string();
    Place::new()
        .run(&["torture", "--seed", &largest, "--steps", "5"])
        .ends_with(0)
        .says(&format!(
            "seeds           1, seed {largest} (from --seed)\n"
        ));
}

#[test]
fn a_single_seed_never_silently_overrides_the_seed_count() {
    let place = Place::new();
    place
        .run(&["torture", "--seed", "3", "--seeds", "5"])
        .ends_with(2)
        .complains("--seeds");
    let with_seed = |seed: &str, args: &[&str]| {
        Ran::of(place.command(args).env("SEED", seed).output().unwrap())
    };
    let ran = with_seed("9", &["torture", "--seeds", "1000", "--steps", "40"])
        .ends_with(0)
        .says("--seeds 1000 is ignored");
    assert!(ran.out.starts_with("seed 9 (from SEED)\n"), "{ran:#?}");
    assert_eq!(figure(&ran, "seeds"), 1);
    with_seed("nine", &["torture"])
        .ends_with(2)
        .complains("the SEED environment variable is \"nine\"");
}

#[test]
fn a_scenario_is_printed_for_one_seed_and_passes_as_a_script() {
    let place = Place::new();
    for seed in ["3", "4", "5"] {
        let printed = place
            .run(&["torture", "--script", "--seed", seed])
            .ends_with(0)
            .says("cluster ")
            .says("expect no-lost-writes\n");
        place
            .feed(&["run", "-", "--check"], printed.out)
            .ends_with(0);
    }
    place
        .run(&["torture", "--script"])
        .ends_with(2)
        .complains("--seed");
}

#[test]
fn an_injected_bug_is_found_and_its_shrunk_script_shows_it() {
    let place = Place::new();
    for mutant in [
        "skip-fsync",
        "drop-hints-on-timeout",
        "stale-leaf",
        "ignore-token",
    ] {
        let found = place.run(&["torture", "--mutant", mutant]).ends_with(1);
        let seed = found.out.split("FAILED at seed ").nth(1).unwrap();
        let seed = seed.lines().next().unwrap();
        let replay = format!("replay it:  kvorum torture --seed {seed} --mutant {mutant}\n");
        assert!(found.out.contains(&replay), "no '{replay}' in {found:#?}");
        let heading = "Script that reproduces the failure\n";
        let script = found.out.split(heading).nth(1).unwrap();
        assert!(script.starts_with("cluster "), "{script}");
        assert!(script.contains(&format!("mutant={mutant}")), "{script}");

        // With the injected bug, exactly one expectation fails. Without it, the script passes.
        let shown = place.feed(&["run", "-", "--check"], script).ends_with(1);
        assert!(shown.out.contains(": 1 of "), "{mutant}: {shown:#?}");
        let whole = script.replace(&format!(" mutant={mutant}"), "");
        place.feed(&["run", "-", "--check"], whole).ends_with(0);

        let again = place
            .run(&["torture", "--seed", seed, "--mutant", mutant])
            .ends_with(1);
        assert!(again.out.ends_with(script), "{again:#?}");
    }
}

#[test]
fn with_all_modes_each_seed_runs_the_scenario_of_one_mode() {
    let place = Place::new();
    let script = |mode, seed| {
        let arguments = ["torture", "--script", "--mode", mode, "--seed", seed];
        place.run(&arguments).ends_with(0).out
    };
    for (mode, seed) in [("raft", "1"), ("primary", "2"), ("leaderless", "3")] {
        assert_eq!(script("all", seed), script(mode, seed));
    }
    assert!(script("all", "1").contains(" mode=raft "));
    assert!(script("all", "2").contains(" mode=primary "));
    let default = place.run(&["torture", "--script", "--seed", "1"]);
    assert_eq!(default.out, script("leaderless", "1"));
}

#[test]
fn a_raft_bug_is_found_only_in_raft_mode() {
    let place = Place::new();
    let hunt = |mode| place.run(&["torture", "--mode", mode, "--mutant", "deposed-read"]);
    hunt("all")
        .ends_with(1)
        .says(" --mode raft --mutant deposed-read\n");
    hunt("primary").ends_with(2).complains("use raft mode");
}

#[test]
fn the_replay_command_includes_the_original_options() {
    Place::new()
        .run(&[
            "torture",
            "--mutant",
            "skip-fsync",
            "--steps",
            "50",
            "--nodes",
            "4",
        ])
        .ends_with(1)
        .says(" --steps 50 --nodes 4 --mutant skip-fsync\n");
}

#[test]
fn an_undetected_mutant_is_reported_as_not_found() {
    Place::new()
        .run(&[
            "torture",
            "--mutant",
            "skip-fsync",
            "--seeds",
            "1",
            "--steps",
            "1",
        ])
        .ends_with(0)
        .says("not found: no seed exposed skip-fsync; try more seeds");
}

#[test]
fn mutants_are_listed_and_an_unknown_name_suggests_the_closest_match() {
    let place = Place::new();
    let listed = place.run(&["torture", "--list-mutants"]).ends_with(0);
    for mutant in Mutant::ALL {
        let of_it = |line: &str| line.starts_with(&format!("{} ", mutant.name()));
        assert!(listed.out.lines().any(of_it), "no {}", mutant.name());
    }
    for line in listed.out.lines() {
        assert!(line.chars().count() <= 80, "wider than 80 columns: {line}");
    }
    place
        .run(&["torture", "--mutant", "skip-fsink"])
        .ends_with(2)
        .complains("there is no mutant 'skip-fsink'; did you mean 'skip-fsync'?")
        .complains("kvorum torture --list-mutants");
    place
        .run(&["torture", "--list-mutants", "--seeds", "3"])
        .ends_with(2);
}

#[test]
fn history_is_written_as_json_lines_with_the_documented_fields() {
    let place = Place::new();
    let file = place.path("history.jsonl");
    let ran = place
        .run(&[
            "torture",
            "--seed",
            "5",
            "--history",
            file.to_str().unwrap(),
        ])
        .ends_with(0)
        .says(" operations from seed 5 written to ");
    let fields = [
        "client",
        "key",
        "op",
        "value",
        "result",
        "call_ns",
        "return_ns",
        "conditions",
        "edit",
        "token",
        "version",
    ];
    let fields: BTreeSet<&str> = fields.into();
    let text = place.read("history.jsonl");
    let rows: Vec<Value> = text
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    assert!(ran.out.starts_with(&format!("{} ", rows.len())), "{ran:#?}");
    assert!(rows.len() > 20, "{text}");
    for row in &rows {
        let row = row.as_object().unwrap();
        assert_eq!(
            row.keys().map(String::as_str).collect::<BTreeSet<_>>(),
            fields
        );
        assert!(row["client"].is_u64() && row["key"].is_string(), "{row:?}");
        assert!(
            ["get", "get-local", "put", "delete", "update", "cas"]
                .contains(&row["op"].as_str().unwrap())
        );
        assert!(
            row["value"].is_string() || row["value"].is_null(),
            "{row:?}"
        );
        let call_ns = row["call_ns"].as_u64().unwrap();
        match row["result"].as_str().unwrap() {
            "unknown" => assert!(row["return_ns"].is_null(), "{row:?}"),
            "ok" | "failed" | "siblings" | "conflict" => {
                assert!(row["return_ns"].as_u64().unwrap() > call_ns, "{row:?}");
            }
            other => panic!("{other} is no result"),
        }
    }
    assert!(
        rows.iter()
            .any(|row| row["op"] == "put" && row["value"].is_string())
    );

    place
        .run(&["torture", "--history", "history.jsonl"])
        .ends_with(2)
        .complains("--history needs a single scenario; choose one with --seed");
    place
        .run(&[
            "torture",
            "--seed",
            "5",
            "--history",
            "no/such/folder/history.jsonl",
        ])
        .ends_with(3)
        .complains("history.jsonl");
}

#[test]
fn an_interrupted_run_reports_its_progress() {
    let place = Place::new();
    let child = place
        .command(&["torture", "--seeds", "10000000"])
        .spawn()
        .unwrap();
    std::thread::sleep(std::time::Duration::from_millis(1500));
    let id = child.id().to_string();
    let kill = Command::new("kill").args(["-INT", &id]).status().unwrap();
    assert!(kill.success());
    let ran = Ran::of(child.wait_with_output().unwrap())
        .ends_with(130)
        .complains("interrupted");
    assert!(figure(&ran, "seeds") > 0, "{ran:#?}");
}

#[test]
fn services_change_the_run_the_script_and_the_history() {
    let place = Place::new();
    let run = |family: &str, more: &[&str]| {
        place
            .run(&[&["torture", "--seed=3", family], more].concat())
            .ends_with(0)
    };
    let history = |family: &str| {
        let file = place.path(&format!("history{family}"));
        run(family, &["--history", file.to_str().unwrap()]);
        std::fs::read_to_string(file).unwrap()
    };
    let services = run("--services", &[]).says("passed");
    assert_ne!(figures(&services), figures(&run("--mode=raft", &[])));
    assert_eq!(
        figures(&services),
        figures(&run("--services", &["--mode=raft"]))
    );
    run("--services", &["--script"]).says("expect serializable");
    assert_ne!(history("--services"), history("--mode=raft"));
}

#[test]
fn a_bug_in_a_service_is_found_and_its_replay_keeps_the_flag() {
    Place::new()
        .run(&[
            "torture",
            "--services",
            "--mutant=forget-decision",
            "--steps=20",
        ])
        .ends_with(1)
        .says(" --services --steps 20 --mutant forget-decision\n");
}

#[test]
fn services_run_in_every_mode() {
    for mode in ["leaderless", "primary"] {
        let script = |options: &[&str]| {
            let common = ["torture", "--mode", mode, "--seed=1", "--script"];
            Place::new().run(&[&common[..], options].concat())
        };
        let with_services = script(&["--services"]).ends_with(0);
        assert_ne!(with_services.out, script(&[]).out);
    }
}

#[test]
fn services_reject_options_that_do_not_apply() {
    Place::new()
        .run(&["torture", "--services", "--list-mutants"])
        .ends_with(2)
        .complains("cannot be used with");
}
