//! Tests which units are done and learned, through the calls that the pages make.

use std::collections::BTreeSet;

use kvorum_quiz::cards::{Branch, Card, cards, find_card};
use kvorum_quiz::drills::{drill_attempt, trace_attempt};
use kvorum_quiz::path::{Unit, UnitStep, find_question, find_unit, units};
use kvorum_quiz::{Attempt, AttemptKind, StudyStore, mock_completed};
use serde_json::{Value, json};

use super::learner::Reply::{DontKnow, Guess, Right, RightWithHint, Skip};
use super::learner::{Learner, coach};

/// The number of simulated learners who guess, and of those who go on with reviews, which take longer to run.
const GUESSERS: u64 = 40;
const REVIEWERS: u64 = 4;
const REVIEW_DAYS: u64 = 14;
/// The most units that a learner who guesses may count as learned, on average.
const GUESSED_UNITS_MAX: f64 = 3.0;

fn unit(id: &str) -> &'static Unit {
    find_unit(id).unwrap()
}

fn state(name: &str, is_done: bool) -> (String, bool) {
    (name.to_owned(), is_done)
}

fn done_units(learner: &mut Learner<'_>) -> Vec<String> {
    let path = learner.call("path", json!({}));
    let rows = path["units"].as_array().unwrap().iter();
    let done = rows.filter(|row| row["is_done"] == true);
    Vec::from_iter(done.map(|row| row["id"].as_str().unwrap().to_owned()))
}

#[test]
fn a_learner_who_passes_every_challenge_but_guesses_learns_few_units() {
    let coach = coach();
    let first_seed: u64 = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let is_full = std::env::var_os("FULL").is_some();
    let reviewers = if is_full { GUESSERS } else { REVIEWERS };
    let (mut after_path, mut by_day) = (0, [0; REVIEW_DAYS as usize]);
    for number in 0..GUESSERS {
        let mut learner = Learner::new(&coach, first_seed + number);
        for unit in units() {
            learner.play(unit, Guess);
        }
        assert_eq!(done_units(&mut learner).len(), units().len());
        after_path += learner.learned();
        for sum in by_day.iter_mut().filter(|_| number < reviewers) {
            learner.wait_days(1);
            learner.review(&[Guess]);
            *sum += learner.learned();
        }
    }
    let daily = by_day.map(|sum| sum as f64 / reviewers as f64);
    let means = [
        after_path as f64 / GUESSERS as f64,
        daily.iter().sum::<f64>() / REVIEW_DAYS as f64,
    ];
    println!("learned after the path, and during the reviews: {means:?}; by day: {daily:?}");
    let is_few = means.iter().all(|mean| *mean <= GUESSED_UNITS_MAX);
    assert!(is_few, "SEED={first_seed}: {means:?}");
}

#[test]
fn a_learner_who_answers_correctly_learns_every_unit() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    let mut done = 0;
    for day in units().chunks(3) {
        learner.review(&[Right]);
        for unit in day {
            learner.play(unit, Right);
            done += 1;
        }
        assert_eq!(learner.learned(), done);
        learner.wait_days(1);
    }
    learner.wait_days(60);
    let due = learner.call("next", json!({ "mode": "review" }))["of"].take();
    assert_eq!(learner.review(&[Right]).len(), due);
    assert_eq!(learner.learned(), 30);
    let finished = learner.call("finished", json!({}))["finished"].take();
    assert_eq!(finished, json!(Vec::from_iter(1..=10)));
}

#[test]
fn weeks_of_absence_add_questions_to_review_but_only_an_answer_lowers_the_learned_units() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in &units()[..15] {
        learner.play(unit, Right);
    }
    let mut due_before = 0;
    for day in 1..=42 {
        learner.wait_days(1);
        let path = learner.call("path", json!({}));
        let due = path["due"].as_u64().unwrap();
        assert!(path["learned"] == 15 && due >= due_before, "day {day}");
        due_before = due;
    }
    assert!(due_before >= 15);
    let report = learner.call("progress", json!({}));
    assert!(report["learned"] == 15 && report["ready"] == 0);
    let step = learner.call("next", json!({ "mode": "unit", "unit": units()[0].id }));
    assert!(step["learned"] == 15 && step["ready"] == 0 && step["status"] == "needs_review");
    learner.review(&[DontKnow, RightWithHint, Right]);
    assert_eq!(learner.learned(), 13);
}

#[test]
fn the_path_counts_the_questions_that_review_then_asks() {
    let coach = coach();
    let seed: u64 = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut learner = Learner::new(&coach, seed);
    let mut counts = BTreeSet::new();
    for (day, own) in (0..).zip(units().chunks(5)) {
        for (unit, reply) in own
            .iter()
            .zip([Guess, Right, DontKnow, RightWithHint, Right])
        {
            learner.play(unit, reply);
        }
        learner.wait_days(day);
        let due = learner.call("path", json!({}))["due"].take();
        assert_eq!(learner.call("next", json!({ "mode": "review" }))["of"], due);
        counts.insert(due.as_u64().unwrap());
        assert_eq!(learner.review(&[Right]).len(), due, "SEED={seed}");
        assert_eq!(learner.call("path", json!({}))["due"], 0, "SEED={seed}");
    }
    assert!(counts.len() > 2 && counts.contains(&0), "{counts:?}");
}

#[test]
fn todays_review_counts_only_its_part_of_the_queue_and_ends_when_that_part_is_done() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in &units()[..15] {
        learner.play(unit, DontKnow);
    }
    learner.wait_days(10);
    for answered in 0.. {
        let path = learner.call("path", json!({}));
        let (next, due) = (&path["next"], &path["due"]);
        if next["kind"] != "review" {
            assert!(answered > 0 && due != 0);
            break;
        }
        let (_, count) = next["href"].as_str().unwrap().split_once("count=").unwrap();
        let noun = if count == "1" {
            "question"
        } else {
            "questions"
        };
        assert_eq!(next["title"], format!("Review {count} {noun}"));
        let question = learner.call("next", json!({ "mode": "review" }))["question"].take();
        learner.answer(question["id"].as_str().unwrap(), Right);
    }
}

#[test]
fn without_its_card_a_unit_is_learned_by_two_right_answers_in_a_row() {
    let (coach, unit) = (coach(), unit("leader"));
    for (replies, status) in [
        (&[Right][..], "done"),
        (&[Right, Right], "learned"),
        (&[DontKnow, Right, Right], "learned"),
        (&[RightWithHint, Right, Right], "learned"),
        (&[Right, RightWithHint, Right], "done"),
        (&[DontKnow], "done"),
    ] {
        let mut learner = Learner::new(&coach, 1);
        learner.practice(unit, replies);
        assert_eq!(learner.state(unit), state(status, true), "{replies:?}");
    }
    let mut learner = Learner::new(&coach, 1);
    learner.follow_ups(unit, &[Skip]);
    assert_eq!(learner.state(unit), state("new", false));
}

#[test]
fn every_unit_asks_its_follow_up_once_and_has_more_questions_for_a_review() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in units() {
        let asked = learner.follow_ups(unit, &[DontKnow]);
        assert_eq!(asked, [unit.follow_up.as_str()]);
        let all = unit
            .questions
            .iter()
            .map(|id| find_question(&coach.bank, id).unwrap());
        let is_optional = |anchor: &str| {
            unit.optional
                .iter()
                .any(|it| anchor.ends_with(&format!("#{it}")))
        };
        let askable = all.filter(|it| !it.is_exam && !is_optional(&it.anchor));
        assert!(askable.count() >= 3, "{}", unit.id);
    }
}

#[test]
fn a_repeated_question_counts_only_on_a_later_day() {
    let (coach, unit) = (coach(), unit("leader"));
    let mut learner = Learner::new(&coach, 1);
    let asked = learner.practice(unit, &[DontKnow; 3]);
    for id in &asked {
        learner.answer(id, Right);
    }
    assert_eq!(learner.learned(), 0);
    for _ in 0..2 {
        learner.wait_days(1);
        learner.answer(&asked[0], Right);
    }
    assert_eq!(learner.learned(), 0, "one question isn't enough");
    learner.answer(&asked[1], Right);
    assert_eq!(learner.learned(), 1);
    learner.answer(&asked[2], DontKnow);
    assert_eq!(learner.learned(), 0);
}

#[test]
fn a_passed_challenge_or_a_follow_up_met_in_practice_hides_no_unit() {
    let (coach, unit) = (coach(), unit("quorums"));
    let mut learner = Learner::new(&coach, 1);
    assert_eq!(learner.call("path", json!({}))["is_new"], true);
    learner.pass_challenges(unit);
    learner.answer(&unit.follow_up, Right);
    assert_eq!(learner.state(unit), state("new", false));
    let path = learner.call("path", json!({}));
    assert_eq!(path["is_new"], false);
    assert_eq!(path["units"][9]["challenges"][0]["is_passed"], true);
    assert_eq!(path["units"][9]["href"], "03-replication.html#unit-quorums");
    learner.answer(&unit.questions[1], Right);
    assert_eq!(learner.state(unit), state("new", false));
    assert_eq!(learner.follow_ups(unit, &[Right]).len(), 1);
    assert_eq!(learner.state(unit), state("learned", true));
}

#[test]
fn earlier_passes_reading_and_testing_out_tick_off_units_but_none_counts_as_learned() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    let mut save = |kind, item: &str, lesson, exam, hints| {
        let attempt = Attempt::new(kind, item, lesson, learner.now_ms);
        let passed = Attempt {
            right: true,
            exam,
            hints,
            ..attempt
        };
        learner.store.append(&passed).unwrap();
        done_units(&mut learner)
    };
    let pass = AttemptKind::Mock;
    assert!(save(pass, "challenge/dead-disk", 3, false, 0).is_empty());
    let done = save(pass, "challenge/zone-outage", 3, false, 0);
    assert_eq!(done, ["replicas"]);
    assert_eq!(save(AttemptKind::Exercise, "easy", 6, false, 0), done);
    assert_eq!(save(AttemptKind::Exercise, "helped", 6, true, 1), done);
    let done = save(AttemptKind::Exercise, "hardest", 6, true, 0);
    assert_eq!(done[1..], ["failure-detection", "slow-nodes"]);
    learner.call("read", json!({ "lesson": 9, "task": "sheet" }));
    learner.call("read", json!({ "lesson": 7 }));
    assert_eq!(
        done_units(&mut learner)[3..],
        ["version-vectors", "merging"]
    );
    assert_eq!(learner.learned(), 0);
    assert_eq!(learner.review(&[Right]).len(), 2 * 5);
    assert_eq!(learner.learned(), 5);
}

#[test]
fn a_reset_starts_only_its_lessons_units_over() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for id in ["ring", "quorums"] {
        learner.play(unit(id), Right);
    }
    learner.call("reset", json!({ "lesson": 3, "work": {} }));
    learner.answer(&unit("quorums").follow_up, DontKnow);
    assert_eq!(done_units(&mut learner), ["ring"]);
    assert_eq!(learner.learned(), 1);
}

#[test]
fn placement_asks_the_short_paths_follow_ups_and_only_a_right_answer_skips_a_unit() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    let request = json!({ "mode": "placement" });
    let asked = learner.session(request.clone(), &[Right, Skip, Right, DontKnow]);
    let short = Vec::from_iter(units().iter().filter(|unit| unit.is_short));
    let follow_ups = Vec::from_iter(short.iter().map(|unit| unit.follow_up.as_str()));
    assert_eq!(asked, follow_ups);
    learner.answer(&short[1].follow_up, Right);
    assert_eq!(done_units(&mut learner), [&*short[0].id, &*short[2].id]);
    assert_eq!(learner.learned(), 0);
    let placed = learner.call("next", request)["placed"].take();
    assert_eq!(placed["start"]["href"], units()[1].href());
    assert_eq!(placed["units"], json!([short[0].title, short[2].title]));

    assert_eq!(learner.review(&[Right]).len(), 2);
    assert_eq!(learner.learned(), 2);
    learner.wait_days(5);
    let reviewed = learner.review(&[Right]);
    let is_unmet = |id: &String| follow_ups[3..].contains(&id.as_str());
    assert!(!reviewed.is_empty() && !reviewed.iter().any(is_unmet));
}

#[test]
fn a_review_rotates_a_units_questions_and_waits_a_day_after_a_miss() {
    let (coach, unit) = (coach(), unit("leader"));
    let mut learner = Learner::new(&coach, 1);
    let mut asked = learner.practice(unit, &[Right; 2]);
    learner.wait_days(1);
    assert!(learner.review(&[Right]).is_empty(), "nothing is due yet");
    learner.wait_days(2);
    let missed = learner.review(&[DontKnow]);
    assert!(missed.len() == 1 && !asked.contains(&missed[0]));
    assert_eq!(learner.state(unit), state("done", true));
    assert!(learner.review(&[Right]).is_empty());
    learner.wait_days(1);
    let retried = learner.review(&[Right]);
    assert_eq!(retried[1..], missed, "another question comes first");
    assert_eq!(learner.state(unit), state("learned", true));
    asked.extend(retried);
    learner.wait_days(5);
    let next = learner.review(&[Right]);
    assert!(next.len() == 1 && !asked.contains(&next[0]));
    assert!(unit.questions.contains(&next[0]));
}

#[test]
fn a_missed_question_returns_the_next_day_although_its_unit_is_learned() {
    let (coach, unit) = (coach(), unit("leader"));
    let mut learner = Learner::new(&coach, 1);
    learner.practice(unit, &[DontKnow, Right, Right]);
    learner.wait_days(1);
    assert_eq!(learner.learned(), 1);
    assert_eq!(learner.review(&[Right]), [unit.follow_up.as_str()]);
    learner.wait_days(1);
    assert!(learner.review(&[Right]).is_empty());
}

#[test]
fn a_unit_from_a_fast_clock_comes_due_once() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    let now_ms = learner.now_ms;
    learner.wait_days(500);
    learner.play(unit("leader"), Right);
    learner.now_ms = now_ms;
    assert!((1..=2).contains(&learner.review(&[Right]).len()));
    assert!(learner.review(&[Right]).is_empty());
    assert_eq!(learner.learned(), 1);
}

#[test]
fn a_review_starts_with_the_units_that_are_not_learned() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in &units()[..6] {
        learner.play(unit, Right);
    }
    let missed = learner.practice(unit("merging"), &[DontKnow; 3]);
    learner.wait_days(3);
    let asked = learner.review(&[Right]);
    assert_eq!((&asked[..2], asked.len()), (&missed[..2], 8));
}

#[test]
fn speaking_asks_about_the_units_that_are_done() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    learner.play(unit("compaction"), Right);
    let round = learner.call("cards", json!({ "mode": "due", "count": 1 }));
    assert_eq!(round["cards"][0]["lesson"], 5, "{round}");
}

#[test]
fn the_history_shows_the_building_and_a_wrong_trace_is_a_weak_topic() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    learner.pass_challenges(unit("replicas"));
    learner.play(unit("replicas"), Right);
    let now_ms = learner.now_ms;
    for attempt in [
        drill_attempt("cart", 3, now_ms),
        trace_attempt("write", Some("You left out a step."), 3, now_ms),
        trace_attempt("read", Some("You left out a step."), 3, now_ms),
        trace_attempt("read", None, 3, now_ms + 1),
    ] {
        learner.store.append(&attempt).unwrap();
    }
    let report = learner.call("progress", json!({}));
    let today =
        json!({ "date": "2026-11-28", "answers": 2, "right": 2, "challenges": 2, "drawings": 1 });
    assert_eq!(report["history"][27], today);
    assert_eq!(
        (&report["ready"], &report["unit_count"]),
        (&json!(1), &json!(30))
    );
    let weak = Vec::from_iter(
        report["weak"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| &it["href"]),
    );
    assert_eq!(weak, ["03-replication.html#the-write-path"]);
    let interview = mock_completed("kv", false, now_ms, now_ms);
    learner.store.append(&interview).unwrap();
    assert_eq!(
        learner.call("progress", json!({}))["totals"],
        json!({ "challenges": 2, "drawings": 1, "interviews": 1 })
    );
}

#[test]
fn a_units_ending_gets_its_puzzle_at_the_goal_without_solving_it_for_the_learner() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in units().iter().filter(|it| it.challenges().count() == 0) {
        let has_puzzle = unit
            .steps
            .iter()
            .any(|it| matches!(it, UnitStep::Puzzle { .. }));
        let reply = learner.call("solved-puzzle", json!({ "unit": unit.id }));
        assert_eq!(
            reply["puzzle"]["status"] == "won",
            has_puzzle,
            "{}",
            unit.id
        );
    }
    assert!(
        learner
            .try_call("solved-puzzle", json!({ "unit": "nowhere" }))
            .is_err()
    );
    assert_eq!(learner.call("path", json!({}))["is_new"], true);
}

#[test]
fn a_bad_request_about_a_unit_is_declined_and_marks_nothing() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    let requests: [Value; 6] = [
        json!({ "mode": "unit" }),
        json!({ "mode": "unit", "unit": "nowhere" }),
        json!({ "mode": "unit", "unit": "ring", "lesson": 2 }),
        json!({ "mode": "unit", "unit": "ring", "asked": ["gone"] }),
        json!({ "mode": "unit", "unit": "ring", "question": unit("cap").follow_up }),
        json!({ "mode": "review", "unit": "ring" }),
    ];
    for sent in requests {
        assert!(learner.try_call("next", sent.clone()).is_err(), "{sent}");
    }
    assert_eq!(learner.call("path", json!({}))["is_new"], true);
}

#[test]
fn only_a_closing_vote_of_an_earlier_release_ticks_off_its_units() {
    let (coach, bank) = (coach(), kvorum_quiz::Bank::embedded().unwrap());
    let mut learner = Learner::new(&coach, 1);
    let (poll, closing) = (bank.poll(3).unwrap(), kvorum_quiz::PollRound::Closing);
    let circumstances = kvorum_quiz::Circumstances {
        at_ms: learner.now_ms,
        ..Default::default()
    };
    kvorum_quiz::vote(&learner.store, poll, closing, 0, &circumstances).unwrap();
    assert_eq!(done_units(&mut learner), [""; 0]);
    let item = format!("{}/closing", poll.id);
    let earlier = Attempt::new(AttemptKind::Poll, item, 3, learner.now_ms);
    learner.store.append(&earlier).unwrap();
    assert_eq!(done_units(&mut learner).len(), 4);
}

#[test]
fn the_calendar_and_the_list_of_days_have_only_what_is_left_of_today() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    learner.call("plan", json!({ "date": "2026-12-19" }));
    let today = |learner: &mut Learner<'_>| {
        let file = learner.call("export", json!({ "calendar": true }));
        let text = file["text"].as_str().unwrap().replace("\r\n ", "");
        let event = text.split("BEGIN:VEVENT").nth(1).unwrap().to_owned();
        (event, learner.call("path", json!({}))["days"][0].take())
    };
    assert!(today(&mut learner).0.contains("unit 1 ("));
    learner.play(&units()[0], Right);
    let (event, day) = today(&mut learner);
    assert!(
        !event.contains("unit 1 (") && event.contains("unit 2 ("),
        "{event}"
    );
    assert!(
        day["work"][0].as_str().unwrap().starts_with("unit 2 ("),
        "{day}"
    );
    for unit in &units()[1..15] {
        learner.play(unit, Right);
    }
    let (event, day) = today(&mut learner);
    assert!(event.contains("SUMMARY:Kvorum: done for today"), "{event}");
    assert_eq!(day["minutes"], 0);
}

#[test]
fn no_board_shows_a_cards_own_marks_or_those_of_a_later_unit_before_the_answer() {
    let coach = coach();
    let mut learner = Learner::new(&coach, 1);
    for unit in units() {
        let probes = unit.probes.iter().filter_map(|it| find_card(&it.card));
        for card in unit.required_cards().into_iter().chain(probes) {
            let sent = json!({ "mode": "one", "card": card.name, "unit": unit.id });
            let asked = learner.call("cards", sent)["cards"][0].take();
            let is_shown = |card: &Card| {
                let mut marks = card.points.iter().flat_map(|it| &it.marks);
                marks.any(|name| asked["board"].get(name).is_some())
            };
            assert!(!is_shown(card), "{} in {}", card.name, unit.id);
            let mut later = cards().iter().filter(|it| it.unit > Some(unit.number));
            assert!(!later.any(is_shown), "{} in {}", card.name, unit.id);
            assert_eq!(
                asked["branch"] == "raft",
                unit.number == 29 || card.branch == Some(Branch::Raft)
            );
        }
    }
}
