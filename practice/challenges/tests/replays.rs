//! What a main challenge's replays show, and which parts its store keeps.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

use kvorum_allocator as _;
use kvorum_challenges::{
    ChallengeProgress, ClaimVerdict, DesignChallenge, course_stages, judge_store, model_design,
};
use kvorum_design::DesignDrawing;
use kvorum_design_check::{CheckEffort, StoreStory};
use kvorum_quiz::MemoryStudyStore;
use kvorum_quiz::challenges::StoreBranch::{Cache, Leader, Leaderless};
use kvorum_quiz::challenges::branch_of;
use serde_json::json;

fn open(id: &str) -> DesignChallenge {
    let progress = ChallengeProgress::load(&MemoryStudyStore::default(), 0).unwrap();
    progress.challenge(id, 0).unwrap()
}

/// Returns the store after each of the answers in turn.
fn answer(challenge: &DesignChallenge, text: &str, answers: &[&str]) -> String {
    let apply = |text: String, words: &&str| challenge.reply(&text, words, None).edit.text;
    answers.iter().fold(text.to_owned(), apply)
}

fn parts(text: &str, are_idle: bool) -> Vec<&'static str> {
    let drawing = DesignDrawing::parse(text).unwrap();
    let mut listed = drawing.list_parts("db").unwrap();
    listed.retain(|it| !it.part.is_built_in && it.idle.is_some() == are_idle);
    listed.iter().map(|it| it.part.name.as_str()).collect()
}

/// Returns the replay of a challenge's own goal, after checking that its story has changed no verdict.
fn replay(id: &str, answers: &[&str]) -> StoreStory {
    let challenge = open(id);
    let text = answer(&challenge, &challenge.opening().text, answers);
    let goal = challenge.judge_without_search(&text).goals.remove(0);
    let plain = judge_store(&text, &[&goal.id], &CheckEffort::WithoutRandomRuns).unwrap();
    let run = goal.result.story.unwrap();
    assert_eq!(
        (run.status, &goal.detail),
        (plain[0].result.status, &plain[0].detail)
    );
    run
}

#[test]
fn each_failure_is_marked_or_is_an_error_that_the_client_gets() {
    let mut ids = Vec::from_iter(
        [Leaderless, Leader, Cache]
            .map(|it| course_stages(it, ""))
            .concat()
            .iter()
            .map(|it| it.id.as_str()),
    );
    ids.sort_unstable();
    ids.dedup();
    for id in ids {
        let run = replay(id, &[]);
        let last = run.steps.last().unwrap();
        let is_marked = last.badges.iter().any(|it| it.tone == "bad")
            || last.gauge.as_ref().is_some_and(|it| it.value > it.limit);
        let is_error = ["an error.", "The request fails.", "The request times out."]
            .iter()
            .any(|it| last.caption.contains(it));
        assert!(
            last.kind == "violation" && (is_marked || is_error),
            "{id}: {last:?}"
        );
    }
}

#[test]
fn a_report_has_badges_for_the_part_at_work() {
    for (id, answers, shown) in [
        ("double-charge", &[][..], "applied it twice"),
        ("double-charge", &["idempotency keys"], "skipped the retry"),
        ("cold-reads", &[], "searches 11 of 12"),
        ("cold-reads", &["bloom filters"], "skips all 12"),
        ("full-cache", &["eviction"], "evicted"),
    ] {
        let run = replay(id, answers);
        let mut badges = run.steps.iter().flat_map(|it| &it.badges);
        assert!(badges.any(|it| it.text.contains(shown)), "{id}: {run:?}");
    }
}

#[test]
fn a_passing_run_says_what_the_new_part_did_and_the_failing_one_does_not() {
    for (id, answer, done) in [
        ("stale-read", "quorums with W = 2 and R = 2", "meets W = 2"),
        ("accept-writes", "sloppy quorums", "fallback node"),
        ("dead-node", "gossip", "as dead"),
        (
            "hinted-handoff",
            "hinted handoff",
            "Hinted handoff delivers eggs",
        ),
        ("stale-replica", "read repair", "Read repair sends eggs"),
        ("long-outage", "merkle trees", "Anti-entropy copies eggs"),
    ] {
        let told = |answers| {
            Vec::from_iter(replay(id, answers).steps.into_iter().map(|it| it.caption)).join("\n")
        };
        let (before, after) = (told(&[]), told(&[answer]));
        assert!(
            after.contains(done) && !before.contains(done),
            "{id}:\n{before}\n\n{after}"
        );
    }
}

#[test]
fn a_fallback_node_saves_a_write_and_a_story_that_passes_by_luck_is_left_out() {
    let passing = replay("lost-write", &["sloppy quorums with W = 2"]);
    assert!(
        !passing.script.contains("error") && passing.script.ends_with("-> eggs\n"),
        "{passing:?}"
    );
    let lucky = replay("lost-write", &["sloppy quorums"]);
    assert!(lucky.status == ClaimVerdict::Fails && lucky.failing_line.is_some());
}

#[test]
fn no_read_is_faster_than_the_clients_round_trip() {
    let run = replay("extra-hop", &["partition map"]);
    let gauge = run.steps.last().unwrap().gauge.as_ref().unwrap();
    assert!((1.0..gauge.limit).contains(&gauge.value), "{gauge:?}");
}

#[test]
fn a_stored_counterexample_needs_no_badges() {
    let step = json!({ "first_line": 1, "last_line": 1, "kind": "step", "caption": "", "node": null, "client": null });
    let run = json!({ "status": "fails", "summary": "", "script": "", "failing_line": null, "key": "cart", "steps": [step] });
    serde_json::from_value::<StoreStory>(run).unwrap();
}

#[test]
fn no_known_answer_leaves_an_idle_part() {
    for branch in [Leaderless, Leader, Cache] {
        assert_eq!(parts(&model_design(branch, "").to_toml(), true), [""; 0]);
    }
    for id in ["dead-disk", "stale-read", "last-item", "fast-cache"] {
        let challenge = open(id);
        let stage = course_stages(branch_of(id).unwrap(), id).pop().unwrap();
        for (words, _) in &stage.answers {
            let text = answer(&challenge, &challenge.opening().text, &[words]);
            assert_eq!(parts(&text, true), [""; 0], "{id}: {words}");
        }
    }
    let challenge = open("last-item");
    let edit = challenge
        .reply(&challenge.opening().text, "raft", None)
        .edit;
    assert!(
        edit.message.contains("no longer needs virtual nodes"),
        "{edit:?}"
    );
}

#[test]
fn the_parts_that_a_wrong_answer_made_idle_return_when_it_is_taken_back() {
    for (id, answers) in [
        ("accept-writes", ["add raft", "remove raft"]),
        ("diskless-cache", ["remove replication", "add replication"]),
    ] {
        let challenge = open(id);
        let opening = challenge.opening().text;
        assert!(!answer(&challenge, &opening, &answers[..1]).contains("quorums"));
        assert_eq!(
            parts(&answer(&challenge, &opening, &answers), false),
            parts(&opening, false)
        );
    }
}

#[test]
fn a_saved_store_with_idle_parts_loses_them_with_its_next_answer() {
    let challenge = open("fast-reads");
    let saved = challenge
        .opening()
        .text
        .replace("\"raft\"", "\"raft\", \"quorums\", \"gossip\"");
    assert_eq!(parts(&saved, true), ["quorums", "gossip"]);
    assert_eq!(answer(&challenge, &saved, &["xyzzy"]), saved);
    let text = answer(&challenge, &saved, &["leases"]);
    assert_eq!(text, model_design(Leader, "fast-reads").to_toml());
}

#[test]
fn a_failed_story_ends_with_the_effect_of_its_cause() {
    for (id, words) in [
        ("power-failure", "reaches a disk before it is acknowledged."),
        ("hinted-handoff", "as soon as a replica returns."),
        ("deleted-key", "brings the value back."),
    ] {
        let last = replay(id, &[]).steps.pop().unwrap();
        assert!(last.caption.ends_with(words), "{id}: {}", last.caption);
    }
}

/// A figure is measured in a run of its own, but the picture shows it beside the story's count.
#[test]
fn a_percentage_of_rejected_writes_agrees_with_the_count_in_the_picture() {
    let run = replay("full-cache", &[]);
    let mut badges = run.steps.iter().flat_map(|it| &it.badges);
    let count = badges.find_map(|it| it.text.strip_suffix(" puts rejected")?.split_once(" of "));
    let [rejected, all] = <[_; 2]>::from(count.unwrap()).map(|it| it.parse::<f64>().unwrap());
    let percent = run.steps.last().unwrap().gauge.as_ref().unwrap().value;
    assert!(
        (100.0 * rejected / all - percent).abs() < 2.0,
        "{rejected} of {all} isn't {percent}%"
    );
}

/// With W = 3, a write times out in most stories, long before they test what they are about.
#[test]
fn a_run_that_ends_with_a_failed_write_is_an_outage_with_the_cause_of_one() {
    let challenge = open("hinted-handoff");
    let text = answer(&challenge, &challenge.opening().text, &["set W = 3"]);
    let goals = challenge.judge_without_search(&text).goals;
    let times_out = |it: &StoreStory| it.summary.ends_with("The request times out.");
    let failed = Vec::from_iter(
        goals
            .iter()
            .filter(|it| it.result.story.as_ref().is_some_and(times_out)),
    );
    assert!(failed.len() > 1 && failed[0].id == "minute");
    for goal in &failed {
        let summary = goal.result.summary();
        assert!(
            summary.contains("This is an outage."),
            "{}: {summary}",
            goal.id
        );
    }
    let run = failed[0].result.story.as_ref().unwrap();
    let caption = &run.steps.last().unwrap().caption;
    assert!(
        caption.contains("so one unreachable replica stops it"),
        "{caption}"
    );
    // The store has idempotency keys, so the client's retries must not become siblings.
    let write = run
        .script
        .lines()
        .rfind(|it| it.starts_with("put "))
        .unwrap();
    assert!(write.contains(" token="), "{write}");
}
