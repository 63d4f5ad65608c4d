//! Checks that a pass counts at once, and is withdrawn if its search refutes it.

use kvorum_challenges::{ChallengeStatus, ClaimVerdict, DesignOrigin, OpenSearch};
use kvorum_quiz::store::{ParsedExport, export_lines};
use kvorum_quiz::{MemoryStudyStore, StudyStore as _};

use crate::{BRIEFLY, Learner, follow_hint, fully, missed};

/// A failover can promote the replica that lacks a write, but it doesn't in the story of `stale-read`.
pub(crate) const LUCKY_ANSWER: &str = "a primary with W = 2";

pub(crate) fn learner_with_provisional_pass(id: &str, words: &str) -> Learner {
    let mut learner = Learner::default();
    learner.answer(id, words, &BRIEFLY);
    learner
}

#[test]
fn a_provisional_pass_counts_but_is_right_only_after_its_search() {
    let learner = learner_with_provisional_pass("stale-read", "N = 5, W = 3 and R = 3");
    let rights = || {
        Vec::from_iter(
            learner
                .store
                .counted_attempts()
                .unwrap()
                .iter()
                .map(|it| it.right),
        )
    };
    assert_eq!(rights(), [false]);
    assert_eq!(
        learner.progress().status("stale-read"),
        ChallengeStatus::Passed
    );
    assert_eq!((learner.finish_searches(), rights()), (0, vec![true]));
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());
}

#[test]
fn a_refuted_pass_is_withdrawn_and_its_challenge_replays_the_counterexample_without_a_search() {
    let id = "stale-read";
    let mut learner = learner_with_provisional_pass(id, LUCKY_ANSWER);
    // The learner moves to another computer before the search, and again after it.
    for is_searched in [false, true] {
        let lines = Vec::from_iter(export_lines(&learner.store).unwrap());
        learner.store = MemoryStudyStore::default();
        learner
            .store
            .merge(&ParsedExport::parse(&lines.join("\n")))
            .unwrap();
        assert_eq!(learner.finish_searches(), usize::from(!is_searched));
    }
    assert_eq!(learner.progress().status(id), ChallengeStatus::Begun);
    let search = OpenSearch::load_all(&learner.store).unwrap().remove(0);
    search.dismiss(&learner.store).unwrap();
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());

    let challenge = learner.open(id);
    let opening = learner.progress().opening_design(&challenge);
    assert_eq!(
        (opening.origin, &opening.text),
        (DesignOrigin::Refuted, &search.text)
    );
    let replayed = challenge
        .judge_without_search(&opening.text)
        .goals
        .remove(0);
    assert_eq!(replayed.result.status, ClaimVerdict::Fails);
    let story = replayed.result.story;
    assert!(story.is_some() && story == search.unmet.unwrap().result.story);
    let model = challenge.model_answer(&opening.text).1.text;
    for text in [
        model,
        challenge.solution(),
        follow_hint(&challenge, &opening.text),
    ] {
        learner.pass(&challenge, &text, &fully());
    }
    assert!(learner.open(id).refuted_opening().is_none());
}

#[test]
fn a_counterexample_that_an_earlier_release_stored_still_replays() {
    let learner = Learner::default();
    let export = ParsedExport::parse(include_str!("../refuted-18a8fc54.jsonl"));
    learner.store.merge(&export).unwrap();
    let search = OpenSearch::load_all(&learner.store).unwrap().remove(0);
    let goal = search.unmet.unwrap();
    assert_eq!((goal.id.as_str(), goal.result.runs), ("fresh", 45));
    assert_eq!(goal.result.status, ClaimVerdict::Fails);
    assert!(goal.detail.starts_with("This is a stale read."));
    assert_eq!(goal.result.summary(), goal.detail);
    let story = goal.result.story.unwrap();
    assert_eq!(story.status, ClaimVerdict::Fails);
    assert!(story.script.contains("partition n1 n3"));
    assert_eq!(story.steps.last().unwrap().kind, "violation");

    let verdict = learner
        .open("stale-read")
        .judge_without_search(&search.text);
    assert_eq!(verdict.goals[0].result.story, Some(story));
}

#[test]
fn the_hints_know_a_failure_that_only_a_full_check_found() {
    let (learner, id) = (Learner::default(), "stale-read");
    let challenge = learner.open(id);
    let text = challenge
        .reply(&challenge.opening().text, LUCKY_ANSWER, None)
        .edit
        .text;
    assert_eq!(
        follow_hint(&challenge, &text),
        text,
        "a hint must not search"
    );
    challenge
        .record(&learner.store, &challenge.judge(&text), 0, 0, 0)
        .unwrap();
    assert_eq!(
        missed(&challenge, &follow_hint(&learner.open(id), &text), &fully()),
        [""; 0]
    );
    assert!(OpenSearch::load_all(&learner.store).unwrap().is_empty());
}
