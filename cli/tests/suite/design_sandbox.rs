//! Tests the design format that `kvorum design` shares with the whiteboard page, through the page's calls.

use kvorum_course::interview::design::{Design, board};
use kvorum_course::interview::scenario;
use kvorum_course::interview::trial::{self, ClaimVerdict};
use serde_json::{Value, json};

use crate::sample::OneIn as _;

const FRESH: &str = "get shows every acknowledged put";
const DIRECT: &str = "'client -> store'";
const CACHED: &str = "'client -> store', 'client -> cache'";

/// Returns an answer to `kv` with these arrows. `settings` has a dotted key for each further box or setting.
fn file(claim: &str, arrows: &str, settings: &str) -> String {
    format!(
        "scenario = 'kv'\nclaims = ['{claim}']\narrows = [{arrows}]\n\
         workload = {{ rate = '1k', keys = '1M', duration = '5s' }}\n\
         [boxes]\nclient = {{}}\nstore.nodes = 9\n{settings}"
    )
}

fn run_load(text: &str) -> Value {
    board::call("load", &json!({ "text": text })).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[test]
fn every_reference_design_runs_with_its_scenarios_load() {
    let step = std::env::var_os("EXHAUSTIVE").map_or(3, |_| 1);
    for sample in scenario::all()
        .iter()
        .flat_map(|it| &it.designs)
        .one_in(step)
    {
        let load = Design::read(sample.text).unwrap().load;
        let result = run_load(&format!("{}\n[workload]\nduration = '5s'", sample.text));
        let offered = result["load"]["overall"]["offered"].as_f64().unwrap();
        let peak = load.users * load.requests_a_day * load.peak / 86_400.0;
        // The clients of a flag store answer most checks from memory.
        let peak = if sample.text.contains("scenario = \"flags\"") {
            40_000.0
        } else {
            peak
        };
        assert!((offered / peak - 1.0).abs() < 0.01, "{}", sample.text);
    }
}

#[test]
fn a_cache_is_fresh_only_with_invalidation_and_leases() {
    for (architecture, cache, cure) in [
        (
            "leaderless",
            "invalidate = 'off', leases = 'on'",
            Some("boxes.cache.invalidate"),
        ),
        (
            "leaderless",
            "ttl = '1.5m', coalesce = true",
            Some("boxes.cache.leases"),
        ),
        ("leaderless", "leases = true", None),
        ("raft", "policy = 'through'", Some("boxes.cache.leases")),
        ("raft", "policy = 'through', leases = 'on'", None),
    ] {
        let text = file(
            FRESH,
            CACHED,
            &format!("store.architecture = '{architecture}'\ncache = {{ {cache} }}"),
        );
        let finding = trial::search(&Design::read(&text).unwrap(), &mut |_| {}).remove(0);
        let status = cure.map_or(ClaimVerdict::Holds, |_| ClaimVerdict::Fails);
        assert_eq!(finding.status, status, "{text}\n{}", finding.summary());
        let changes = finding.fix.iter().flat_map(|it| &it.changes);
        assert_eq!(
            Vec::from_iter(changes.map(|it| it.key.as_str())),
            Vec::from_iter(cure),
            "{text}"
        );
        let run = finding.example.unwrap();
        assert_eq!(run.fault.starts_with("system-"), cure.is_some());
        let replay = kvorum::script::run("", &run.script, &Default::default()).unwrap();
        assert_eq!(replay.steps.iter().all(|step| step.ok), cure.is_none());
    }
}

#[test]
fn every_box_is_judged() {
    use ClaimVerdict::{Fails, Holds};
    let available = "no put is refused by the majority";
    let coordinated = "'client -> coordinator -> store'";
    let raft = "store.architecture = 'raft'\ncache.leases = 'on'";
    let cart = file(
        "checkout shows every acknowledged add",
        CACHED,
        &format!("{raft}\nstore.levels.page = 'replica'"),
    );
    for (text, status) in [
        (
            file(
                FRESH,
                CACHED,
                "cache = { leases = 'on', policy = 'through' }",
            ),
            Holds,
        ),
        (
            file(
                FRESH,
                CACHED,
                &format!("{raft}\nstore.layout = 'consensus'\n[regions]\ncount = 3"),
            ),
            Fails,
        ),
        (
            file(FRESH, CACHED, "cache = {}\nstore.read = 1\nstore.write = 1"),
            Fails,
        ),
        (cart.replace("'kv'", "'cart'"), Fails),
        (file(available, coordinated, "coordinator.nodes = 3"), Holds),
        (file(available, coordinated, "coordinator.nodes = 1"), Fails),
        (
            file(available, "'client -> balancer -> store'", "balancer = {}"),
            Holds,
        ),
        (
            file(
                available,
                DIRECT,
                "store.architecture = 'raft'\nstore.election = '2s'",
            ),
            Holds,
        ),
        (
            file(
                available,
                DIRECT,
                "store.architecture = 'raft'\nstore.election = '45s'",
            ),
            Fails,
        ),
        (
            file(
                available,
                DIRECT,
                "store.paused = '10%'\nstore.pause = '10s'",
            ),
            Fails,
        ),
    ] {
        let design = Design::read(&text).unwrap();
        let finding = trial::search_claim(&design, &design.claims[0], &mut |_| {});
        assert_eq!(finding.status, status, "{text}\n{}", finding.explanation());
    }
}
