//! A store's requirements get the verdicts that theory predicts, and their stories replay.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_design::{CLAIM_WORDINGS, DesignGraph, SystemClaim, SystemGuarantee, part_table};
use kvorum_design_check::ClaimVerdict::{Fails, Holds, Unknown};
use kvorum_design_check::{
    CheckContext, CheckEffort, StoreStory, built_in_fault, check_requirement, opening_script,
    store_requirements,
};
use serde::Deserialize;

use crate::{design, explain, search, search_in};

/// Returns a design whose first box is a store with these settings.
pub(crate) fn store(settings: &str) -> DesignGraph {
    design(
        "users -> db",
        &format!("db = {{ kind = 'store', {settings} }}"),
    )
}

fn check_story(result: &StoreStory) {
    let report =
        kvorum::script::run("", &result.script, &Default::default()).expect(&result.script);
    assert_eq!(
        report.steps.iter().find(|it| !it.ok).map(|it| it.line),
        result.failing_line,
        "{}",
        result.script
    );
    for step in &result.steps {
        assert!(
            step.first_line <= step.last_line
                && step.caption.ends_with('.')
                && !step.caption.contains('{'),
            "{step:?}"
        );
    }
    let last = result.steps.last().expect("a story has steps");
    assert_eq!(
        (last.kind == "violation", last.last_line),
        (result.status == Fails, result.script.lines().count())
    );
}

#[derive(Deserialize)]
struct Predictions {
    samples: BTreeMap<String, String>,
    requirement: Vec<Prediction>,
}

#[derive(Deserialize)]
struct Prediction {
    id: String,
    fails_in: Vec<String>,
}

#[test]
fn each_store_fails_exactly_the_requirements_that_theory_predicts() {
    let file: Predictions =
        toml::from_str(include_str!("../../../../lessons/requirements.toml")).unwrap();
    for name in file.requirement.iter().flat_map(|it| &it.fails_in) {
        assert!(file.samples.contains_key(name), "no sample '{name}'");
    }
    let mut wrong = Vec::new();
    for (name, settings) in &file.samples {
        let failing = file
            .requirement
            .iter()
            .filter(|it| it.fails_in.contains(name));
        let predicted = Vec::from_iter(failing.map(|it| it.id.as_str())).join(" ");
        let (graph, mut failed) = (store(settings), Vec::new());
        for requirement in store_requirements() {
            let result = check_requirement(&graph, 0, requirement, &CheckEffort::WithoutRandomRuns);
            let result = result.story.unwrap();
            let story =
                Vec::from_iter(result.steps.iter().map(|it| it.caption.as_str())).join(" | ");
            println!(
                "{settings} / {}: {:?}: {story}",
                requirement.id, result.status
            );
            if result.status == Unknown {
                wrong.push(format!(
                    "{settings} / {}: {}",
                    requirement.id, result.summary
                ));
                continue;
            }
            check_story(&result);
            failed.extend((result.status == Fails).then_some(requirement.id.as_str()));
        }
        wrong.extend(
            (failed.join(" ") != predicted)
                .then(|| format!("{settings} fails {}", failed.join(" "))),
        );
        let opening = opening_script(&graph, 0);
        let (setup, verb, suffix) = (
            opening.lines.join("\n"),
            opening.write_verb,
            opening.write_suffix,
        );
        let script = format!("{setup}\n{verb} cart milk{suffix} -> ok\nrun 1s\nget cart -> milk");
        assert!(
            kvorum::script::run("", &script, &Default::default())
                .unwrap()
                .passed(),
            "{script}"
        );
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_part_that_is_added_to_a_hash_map_meets_the_next_requirement() {
    let mut drawing = store("nodes = 12, parts = []").drawing;
    let (seeds, mut wrong) = (0..std::env::var_os("FULL").map_or(2, |_| 20), Vec::new());
    for (part, id) in [
        ("write-ahead log", "power"),
        ("sstables", "memory"),
        ("compaction", "overwrites"),
        ("hash mod n", "scale"),
        ("hash ring", "join"),
        ("replication", "disk"),
        ("zones", "zone"),
        ("quorums", "fresh"),
        ("version vectors", "edits"),
        ("hinted handoff", "minute"),
        ("merkle trees", "day"),
        ("tombstones", "delete"),
        ("gossip, sloppy quorums", "writable"),
        ("raft", "fresh"),
        ("idempotency keys", "retry"),
    ] {
        let requirement = store_requirements().iter().find(|it| it.id == id).unwrap();
        let before = drawing.read().unwrap();
        drawing.add_part("db", part).unwrap();
        for (graph, status) in [(before, Fails), (drawing.read().unwrap(), Holds)] {
            for seed in seeds.clone() {
                let result = requirement.run_with_seed(&graph, 0, seed);
                wrong.extend(
                    (result.status != status)
                        .then(|| format!("{part}, seed {seed}: {:?}", result.steps.last())),
                );
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The judge never sees the parts, so they are an independent check of each pass.
#[test]
fn no_random_store_passes_without_a_part_that_could_explain_it() {
    let seeds = match std::env::var("SEED") {
        Ok(seed) => vec![seed.parse().expect("SEED must be a number")],
        Err(_) => Vec::from_iter(0..std::env::var_os("FULL").map_or(16, |_| 300)),
    };
    let mut wrong = Vec::new();
    for seed in seeds {
        let (mut rng, mut drawing) = (
            Rng::from_seed(seed),
            store("parts = ['replication']").drawing,
        );
        for _ in 0..seed % 16 {
            // A part that another one excludes is left out.
            drawing
                .add_part(
                    "db",
                    &part_table().parts[rng.index(part_table().parts.len())].name,
                )
                .ok();
        }
        let graph = drawing.read().unwrap();
        let running = graph
            .store_parts(0)
            .into_iter()
            .filter(|it| it.idle.is_none());
        let running = Vec::from_iter(running.map(|it| it.part.name.as_str()));
        for requirement in store_requirements() {
            let needs = match requirement.id.as_str() {
                "power" => "write-ahead log",
                "memory" => "sstables",
                "overwrites"
                    if running.contains(&"sstables") || running.contains(&"write-ahead log") =>
                {
                    "compaction"
                }
                "scale" => "hash mod n, hash ring, fixed partitions, partition map",
                "join" => "hash ring, fixed partitions, partition map",
                "zone" => "zones",
                "failover" | "fresh" => "quorums, raft",
                "edits" | "clock" => "version vectors, crdts, primary, raft",
                "minute" => "hinted handoff, primary, raft",
                "day" => "merkle trees, primary, raft",
                "delete" => "tombstones, primary, raft",
                "retry" => "idempotency keys",
                _ => continue,
            };
            if needs.split(", ").all(|it| !running.contains(&it))
                && requirement.run_with_seed(&graph, 0, seed).status != Fails
            {
                wrong.push(format!(
                    "{}: SEED={seed}: {}",
                    requirement.id,
                    running.join(", ")
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_fault_that_another_requirement_covers_doesnt_fail_a_full_check() {
    for (settings, id) in [
        ("conflict = 'lww'", "failover"),
        ("parts = ['cassandra']", "failover"),
        ("parts = ['cassandra']", "fresh"),
        ("parts = ['hash ring']", "fresh"),
    ] {
        let requirement = store_requirements().iter().find(|it| it.id == id).unwrap();
        let result = search(&store(settings), &requirement.claim);
        assert_eq!(
            result.status,
            Holds,
            "{settings} / {id}: {}",
            explain(&result)
        );
    }
}

#[test]
fn the_requirements_are_the_claims_about_a_store() {
    let wordings = CLAIM_WORDINGS
        .iter()
        .filter(|it| matches!(it.guarantee, SystemGuarantee::Store(_)));
    assert!(
        wordings
            .map(|it| it.sentences[0])
            .eq(store_requirements().iter().map(|it| &it.claim))
    );
    let scoped = SystemClaim::parse(
        "the store survives a dead disk, without failures",
        &store("parts = []"),
    );
    assert!(scoped.unwrap_err().contains("names its own failure"));
}

#[test]
fn a_general_claim_fails_without_the_mechanism_that_it_needs() {
    for (settings, claim) in [
        ("parts = []", "durable"),
        ("wal = false", "durable"),
        ("wal = false, architecture = 'raft'", "durable"),
        ("sstables = false, eviction = 'lru'", "durable"),
        ("zoneaware = false", "durable"),
        (
            "zoneaware = false, architecture = 'raft'",
            "highly available",
        ),
        ("tombstones = false", "a deleted item stays deleted"),
        (
            "read = 1, hints = false, antientropy = false, readrepair = false",
            "eventually consistent",
        ),
    ] {
        let result = search(&store(settings), claim);
        assert_eq!(
            result.status,
            Fails,
            "{settings} / {claim}: {}",
            explain(&result)
        );
    }
}

#[test]
fn a_crash_can_undo_a_delete_only_if_the_old_value_is_on_disk() {
    let context = CheckContext {
        faults: core::slice::from_ref(built_in_fault("power")),
        ..CheckContext::default()
    };
    for (settings, status) in [("parts = []", Holds), ("wal = false", Unknown)] {
        let result = search_in(&store(settings), "a deleted item stays deleted", &context);
        assert_eq!(result.status, status, "{settings}: {}", explain(&result));
    }
}

/// Waiting for one replica gets past the script, but a failover can still promote the other one.
#[test]
fn a_full_check_also_searches_for_harder_runs() {
    let graph = store("architecture = 'primary', write = 2");
    let failover = store_requirements()
        .iter()
        .find(|it| it.id == "failover")
        .unwrap();
    let [quick, full] = [CheckEffort::WithoutRandomRuns, CheckEffort::default()]
        .map(|it| check_requirement(&graph, 0, failover, &it));
    assert_eq!((quick.status, full.status), (Holds, Fails));
    assert_eq!(search(&graph, &failover.claim).status, Fails);
    check_story(&full.story.unwrap());
}

#[test]
fn five_replicas_are_spread_evenly_in_every_run() {
    for placement in ["ring", "partitions", "rendezvous"] {
        let graph = store(&format!(
            "replication = 5, nodes = 96, placement = '{placement}'"
        ));
        for claim in [
            "highly available",
            "the store serves requests with a zone down",
        ] {
            let result = search(&graph, claim);
            assert_eq!(result.status, Holds, "{placement}: {}", result.summary());
            assert!(!result.summary().contains("spread"), "{}", result.summary());
        }
    }
}

#[test]
fn a_design_runs_with_the_defaults_of_a_script() {
    for (settings, script) in [
        ("nodes = 9", "replication=3"),
        ("sloppy = true", "sloppy=on"),
        ("replication = 5", "replication=5"),
    ] {
        let opening = kvorum_design_check::opening_script(&store(settings), 0);
        let [drawn, plain] = [opening.lines[0].clone(), format!("cluster {script}")].map(|line| {
            let report = kvorum::script::run("", &line, &Default::default()).unwrap();
            let it = report.cluster.config();
            let rules = (it.sloppy_reads, it.hints_from_outage, it.even_zones);
            (it.replication, it.read, it.write, it.quorum, rules)
        });
        assert_eq!(drawn, plain, "{settings}");
    }
}

/// A stored hint can outlast a day, so only a write after the hint window shows that hints aren't enough.
#[test]
fn hints_are_counted_with_and_without_a_failure_detector() {
    for (more, has_hints) in [
        ("", false),
        (", 'hints'", true),
        (", 'hints', 'gossip'", true),
    ] {
        let graph = store(&format!("parts = ['hash ring', 'replication'{more}]"));
        let mut figures = kvorum_design_check::store_figures(&graph, 0).into_iter();
        let stored = figures.find(|it| it.id == "hints").unwrap().value;
        assert_eq!(stored.unwrap() > 0.0, has_hints, "{more}");
    }
}

#[test]
fn hints_alone_never_cover_a_long_outage() {
    let day = store_requirements()
        .iter()
        .find(|it| it.id == "day")
        .unwrap();
    for settings in [
        "grace = '60s'",
        "grace = '10d'",
        "grace = '10d', gossip = false",
        "gossip = false",
        "grace = '10d', sloppy = true",
    ] {
        let graph = store(&format!("antientropy = false, {settings}"));
        let result = check_requirement(&graph, 0, day, &CheckEffort::WithoutRandomRuns);
        assert_eq!(result.status, Fails, "{settings}");
    }
}
