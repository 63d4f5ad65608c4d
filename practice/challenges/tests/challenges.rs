//! Runs every system challenge's own designs, and tries to get around the judge.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

#[path = "../../../tests/runner/sample.rs"]
mod sample;

use kvorum_allocator as _;
use kvorum_challenges::{
    ChallengeVerdict, ClaimVerdict, DESIGN_CHARS_MAX, DesignChallenge, HintStyle, SystemChallenge,
};
use kvorum_design::DesignDrawing;
use kvorum_quiz::design_challenges::challenge_outlines;

use crate::sample::OneIn as _;

fn load(id: &str) -> SystemChallenge {
    SystemChallenge::load(id, 0).unwrap()
}

fn opening(challenge: &SystemChallenge) -> String {
    challenge.with_workload(&challenge.start).to_toml()
}

/// Returns each challenge with each of its sets of numbers, after its ID and round.
fn all_rounds() -> impl Iterator<Item = (&'static str, u32, SystemChallenge)> {
    let systems = challenge_outlines()
        .iter()
        .filter(|it| it.closes_lesson().is_none());
    systems.flat_map(|it| {
        let rounds = 0..load(&it.id).variant_count as u32;
        rounds.map(|round| {
            (
                &*it.id,
                round,
                SystemChallenge::load(&it.id, round).unwrap(),
            )
        })
    })
}

/// Returns whether a design ran, and the run showed that it misses a goal.
fn fails_in_its_run(verdict: &ChallengeVerdict) -> bool {
    let mut goals = verdict.goals.iter();
    !verdict.is_passed && goals.any(|it| it.result.status == ClaimVerdict::Fails)
}

/// Returns what is wrong with a challenge.
fn find_flaws((id, round, challenge): &(&str, u32, SystemChallenge)) -> Vec<String> {
    let mut flaws = Vec::new();
    let mut expect = |name: &str, design: &DesignDrawing, should_pass: bool| {
        let verdict = challenge.judge(&design.to_toml());
        if should_pass != verdict.is_passed || !should_pass && !fails_in_its_run(&verdict) {
            let goals = verdict
                .goals
                .iter()
                .map(|it| (it.result.status, &it.detail));
            let (problems, goals) = (&verdict.problems, Vec::from_iter(goals));
            flaws.push(format!(
                "{id}, round {round}, {name}: {problems:?} {goals:?}"
            ));
        }
    };
    expect("the start", &challenge.start, false);
    for each in &challenge.solutions {
        expect(&each.about, &each.drawing, true);
    }
    for each in &challenge.mistakes {
        expect(&each.about, &each.drawing, false);
    }
    flaws
}

#[test]
fn every_start_and_mistake_fails_and_every_solution_passes() {
    let only = std::env::var("CHALLENGE").ok();
    // Every first round runs. The reviews only change the numbers, so they are sampled unless `EXHAUSTIVE` is set.
    let step = std::env::var_os("EXHAUSTIVE").map_or(7, |_| 1);
    let (first_rounds, reviews): (Vec<_>, Vec<_>) = all_rounds()
        .filter(|it| only.as_ref().is_none_or(|id| id == it.0))
        .partition(|it| it.1 == 0);
    let reviews = reviews
        .into_iter()
        .one_in(if only.is_some() { 1 } else { step });
    let chosen = first_rounds.into_iter().chain(reviews);
    let flaws = Vec::from_iter(chosen.map(|it| find_flaws(&it)));
    assert!(!flaws.is_empty(), "CHALLENGE names no challenge");
    assert!(flaws.concat().is_empty(), "{}", flaws.concat().join("\n"));
}

#[test]
fn every_challenge_is_complete_and_each_review_has_other_numbers() {
    for (id, round, each) in all_rounds() {
        let first = load(id);
        assert!(!each.mistakes.is_empty(), "{id}");
        assert!(
            !format!("{each:?}").contains("{{"),
            "{id} has no such number"
        );
        assert!(
            each.story.split(' ').count() <= 50,
            "{id} won't fit a phone"
        );
        let numbers = |it: &SystemChallenge| (opening(it), it.story.clone());
        assert_eq!(round == 0, numbers(&each) == numbers(&first), "{id}");
    }
}

#[test]
fn faults_find_boxes_with_other_names() {
    let challenge = load("gray-failure");
    let verdict = challenge.judge(&opening(&challenge).replace("db", "Main"));
    assert!(fails_in_its_run(&verdict) && verdict.debrief.is_none());
    assert!(
        verdict.load.unwrap().events[0]
            .text
            .starts_with("slow main")
    );
}

#[test]
fn the_last_hint_starts_from_the_design_of_the_learner() {
    let challenge = DesignChallenge::load("cold-cache", 0).unwrap();
    let text = challenge
        .opening()
        .text
        .replace("db", "shop")
        .replace("nodes = 9", "nodes = 9, queue = '10s'");
    let last = |style| challenge.hints(&text, style).pop().unwrap();
    assert_eq!(last(HintStyle::Page), "In shop, set queue to 50ms.");
    assert_eq!(
        last(HintStyle::Terminal),
        "In shop, write queue = \"50ms\"."
    );
}

#[test]
fn the_table_in_the_last_hint_can_be_pasted() {
    let challenge = DesignChallenge::load("order-history", 0).unwrap();
    let text = challenge
        .opening()
        .text
        .replace("-> db", "-> shop")
        .replace("db =", "shop =")
        .replace("\"db\"", "\"shop\"");
    let hint = challenge.hints(&text, HintStyle::Terminal).pop().unwrap();
    let line = hint
        .strip_prefix("Under [tables], add ")
        .unwrap()
        .trim_end_matches('.');
    assert!(
        challenge
            .judge(&text.replace("[tables]", &format!("[tables]\n{line}")))
            .is_passed
    );
}

#[test]
fn disks_that_are_sized_as_the_course_teaches_fit_the_budget() {
    // Three replicas of 11.4 TB, on 4 TB disks that are at most 60% full.
    let challenge = load("half-the-bill");
    let text = opening(&challenge).replace("nodes = 57", "nodes = 15, disk = '4TB'");
    assert!(challenge.judge(&text).is_passed);
}

#[test]
fn disks_without_headroom_miss_the_capacity_goal() {
    let challenge = load("half-the-bill");
    for (machines, fill) in [
        ("nodes = 9, disk = '4TB'", "95%"),
        ("nodes = 12, hardware = 'nvme'", "76%"),
    ] {
        let text = opening(&challenge)
            .replace("hardware = \"ssd\", ", "")
            .replace("nodes = 57", machines);
        let verdict = challenge.judge(&text);
        let goal = &verdict.goals[2];
        assert_eq!(goal.result.status, ClaimVerdict::Fails, "{machines}");
        assert!(goal.detail.contains(fill), "{}", goal.detail);
    }
}

#[test]
fn a_file_with_the_workload_of_an_earlier_release_still_passes() {
    let challenge = load("hot-product");
    let text = challenge
        .with_workload(&challenge.solutions[0].drawing)
        .to_toml();
    let with_keys = |keys| challenge.judge(&text.replace("5.9B", keys));
    assert!(with_keys("6B").is_passed);
    assert!(with_keys("1B").problems[0].contains("Remove [workload]"));
}

#[test]
fn a_design_cannot_edit_the_challenge_away() {
    let long_name = format!(
        "kind = \"store\", label = \"{}\"",
        "x".repeat(DESIGN_CHARS_MAX)
    );
    #[rustfmt::skip]
    let cases = [
        ("retry-storm", "rate = \"30,000\"", "rate = 10", "Remove [workload]"),
        ("retry-storm", "[workload]", "[workload]\nevents = [\"1s: spike 1x\"]", "Remove events"),
        ("retry-storm", "arrows = [", "claims = [\"durable\"]\narrows = [", "Remove claims"),
        ("celebrity", "kind = \"count\"", "kind = \"put\"", "Remove [operations]"),
        ("retry-storm", "nodes = 1", "nodes = 2", "Set it to 1"),
        ("retry-storm", "retries = 3", "retries = 10", "Use one of: 2, 3, 5"),
        ("retry-storm", "kind = \"store\"", "kind = \"raft\"", "architecture"),
        ("retry-storm", "kind = \"store\"", "kind = \"store\", keys = 2", "keys"),
        ("retry-storm", "kind = \"store\"", "kind = \"store\", levels.get = 1", "levels.get"),
        ("retry-storm", "kind = \"store\"", &long_name, "characters"),
        ("retry-storm", "\"users -> db\"", "{ from = \"users\", to = \"db\", fanout = 0.01 }", "fanout"),
        ("retry-storm", "\"users -> db\"", "{ from = \"users\", to = \"db\", retries = 0 }", "retries"),
        ("gray-failure", "lb -> db", "lb ~> db", "async"),
        ("retry-storm", "users -> db", "users -> db: writes", "no client sends any"),
        ("retry-storm", "[boxes]", "[boxes]\ncache = \"cache\"", "the kind 'cache'"),
        ("retry-storm", "[boxes]", "[boxes]\ndecoy = \"store\"", "another store"),
        ("retry-storm", "[boxes]", "[regions]\ncount = 3\n[boxes]", "count"),
        ("hot-product", "\"lease\"", "\"quorum\"", "Use one of"),
        ("rate-limiter", "nodes = 4", "nodes = 9", "Set it to 4"),
        ("half-the-bill", "kind = \"store\"", "kind = \"store\", zone = 2", "zone"),
        ("half-the-bill", "kind = \"store\"", "kind = \"store\", label = \"Zone 1\"", "Rename"),
        ("hot-product", "[boxes]", "[boxes]\nredis = \"cache\"", "'redis' has no arrows"),
        ("load-balancer", "\"web -> db\"", "\"web -> db\", \"users -> db\"", "through a service"),
        ("load-balancer", "kind = \"service\"", "kind = \"box\"", "the kind 'box'"),
        ("hot-partition", "values = 12", "values = 1200", "Remove [attributes]"),
        ("hot-partition", "votes = {", "# {", "Add a table"),
        ("hot-partition", "kind = \"dynamodb\"", "kind = \"raft\"", "offer"),
        ("growing-partition", "kind = \"cassandra\"", "kind = \"cassandra\", ttl = \"1d\"", "ttl"),
        ("growing-partition", "sort = [\"sent\"]", "sort = [\"author\"]", "overwrite"),
        ("retry-storm", "[boxes]", "[tables.small]\n[boxes]", "Remove [tables]"),
        ("search-index", "search, put", "search", "search"),
    ];
    for (id, from, to, advice) in cases {
        let challenge = load(id);
        let text = opening(&challenge);
        assert!(text.contains(from), "{from} isn't in {text}");
        let verdict = challenge.judge(&text.replace(from, to));
        assert!(!verdict.is_passed && verdict.goals.is_empty(), "{to}");
        let problems = verdict.problems.join("\n");
        assert!(problems.contains(advice), "{to}: {problems}");
    }
}

#[test]
fn leaving_out_a_fixed_setting_does_not_lift_it() {
    let bare = "arrows = [\"users -> db\"]\n[boxes]\nusers = \"client\"\ndb = \"store\"";
    for id in ["retry-storm", "celebrity"] {
        assert!(fails_in_its_run(&load(id).judge(bare)), "{id}");
    }
}

#[test]
fn a_claim_does_not_hold_under_a_fault_that_was_never_tried() {
    let challenge = load("region-loss");
    let verdict = challenge.judge(&challenge.start.to_toml());
    assert_eq!(verdict.goals[1].result.status, ClaimVerdict::Unknown);
}

#[test]
fn an_unknown_result_never_passes() {
    // The claim is about reads, and this challenge has none.
    let file = include_str!("../../../lessons/challenges/data/retry-storm.toml")
        .replace("measure = \"recovery\"", "claim = \"strongly consistent\"")
        .replace("limit = \"15s\"", "text = \"Goal\"")
        .replace("rate = \"{{rate}}\"", "rate = 100")
        .replace("reads = \"95%\"", "reads = \"0%\"")
        .replace("[offer]", "[operations]\nput = \"put\"\n[offer]");
    let challenge = SystemChallenge::parse(&file, 0).unwrap();
    let verdict = challenge.judge(&challenge.solutions[0].drawing.to_toml());
    let statuses = Vec::from_iter(verdict.goals.iter().map(|it| it.result.status));
    assert_eq!(statuses, [ClaimVerdict::Unknown, ClaimVerdict::Holds]);
    assert!(!verdict.is_passed);
}

#[test]
fn a_new_box_is_sized_for_its_load_but_the_story_keeps_its_sizes() {
    let file = include_str!("../../../lessons/challenges/data/rate-limiter.toml");
    let [usual, doubled] = ["spike = [3,", "spike = [6,"].map(|spike| {
        let challenge = SystemChallenge::parse(&file.replace("spike = [3,", spike), 0).unwrap();
        let text = challenge.solutions[0]
            .drawing
            .to_toml()
            .replace("nodes = 4", "nodes = 'auto'");
        assert!(challenge.judge(&text).is_passed, "{spike}");
        let graph = challenge
            .read_design(&DesignDrawing::parse(&text).unwrap())
            .unwrap();
        ["limiter", "web"].map(|it| graph.boxes[graph.find_box(it).unwrap()].machines.nodes)
    });
    assert!(doubled[0] > usual[0]);
    assert_eq!([usual[1], doubled[1]], [4, 4]);

    let challenge = load("half-the-bill");
    let text = opening(&challenge).replace("nodes = 57", "nodes = 'auto', disk = '4TB'");
    let graph = challenge
        .read_design(&DesignDrawing::parse(&text).unwrap())
        .unwrap();
    let settings = &graph.drawing.boxes[graph.find_box("db").unwrap()].settings;
    assert!(!settings.contains_key("nodes"), "sizing is the subject");
    assert!(!challenge.judge(&text).is_passed);
}

#[test]
fn a_debrief_reports_the_costs_of_the_load_runs_with_or_without_a_budget() {
    for id in ["power-failure", "load-balancer", "cold-cache"] {
        let challenge = DesignChallenge::load(id, 0).unwrap();
        let verdict = challenge.judge(&challenge.solution());
        let (debrief, own) = (
            serde_json::json!(verdict.debrief),
            verdict.load.unwrap().cost.total_usd,
        );
        let best = SystemChallenge::load(id, 0).map_or(own, |system| {
            let runs = system
                .solutions
                .iter()
                .map(|it| system.run_under_load(&it.drawing).unwrap().1);
            runs.map(|it| it.cost.total_usd).fold(f64::MAX, f64::min)
        });
        assert_eq!(debrief["cost_usd"], own.round(), "{id}");
        assert_eq!(debrief["best_usd"], best.round(), "{id}");
    }
}
