//! Tests the drill's briefs, its grading, its traces and the schedule of forgotten parts.
#![expect(clippy::unwrap_used, reason = "a helper fails its test by panicking")]

use kvorum_lessons as _;

#[path = "../../../tests/runner/sample.rs"]
mod sample;

use std::collections::BTreeSet;

use kvorum::base::rng::Rng;
use kvorum_allocator as _;
use kvorum_challenges::{
    ChallengeProgress, ClaimVerdict, DesignChallenge, Drill, DrillAnswers, DrillId, DrillResult,
    OpenSearch, PartNote, PartStanding, RequestTrace, answer_from_memory, empty_store, judge_store,
    store_sheets,
};
use kvorum_design::{DesignDrawing, part_table};
use kvorum_design_check::CheckEffort;
use kvorum_quiz::drills::{DrillHistory, PartSkill};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::path::{mark_unit_read, units};
use kvorum_quiz::{LESSON_COUNT, MemoryStudyStore, mark_lesson_read};

use crate::sample::OneIn as _;

const DAY_MS: i64 = 86_400_000;
const TRUNK: &str = "wal, idempotency keys, ring, vnodes, replication, zones";

/// Runs only each requirement's story.
const BRIEFLY: CheckEffort = CheckEffort::WithoutRandomRuns;

fn open(brief: &str, lesson: u8) -> Drill {
    Drill::new(DrillId {
        brief: brief.to_owned(),
        lesson,
        round: 0,
    })
    .unwrap()
}

fn draw(words: &str) -> String {
    answer_from_memory(&empty_store(), words, LESSON_COUNT).text
}

fn parts(text: &str) -> Vec<&'static str> {
    let listed = DesignDrawing::parse(text)
        .unwrap()
        .list_parts("db")
        .unwrap();
    listed
        .iter()
        .filter(|it| !it.part.is_built_in)
        .map(|it| it.part.name.as_str())
        .collect()
}

fn names(notes: &[PartNote]) -> Vec<&'static str> {
    notes.iter().map(|it| it.name).collect()
}

fn grade(drill: &Drill, text: String) -> DrillResult {
    drill
        .grade(
            &DrillAnswers {
                text,
                ..DrillAnswers::default()
            },
            &BRIEFLY,
        )
        .unwrap()
}

fn misses(text: &str, goal: &str) -> bool {
    judge_store(text, &[goal], &BRIEFLY).unwrap()[0]
        .result
        .status
        == ClaimVerdict::Fails
}

fn traces(text: &str) -> [RequestTrace; 2] {
    open("tickets", 1)
        .questions(text, &DrillHistory::default(), 0)
        .unwrap()
        .traces
}

fn ids(trace: &RequestTrace) -> Vec<String> {
    trace.steps.iter().map(|it| it.id.clone()).collect()
}

fn is_exhaustive() -> bool {
    std::env::var_os("EXHAUSTIVE").is_some()
}

/// Returns stores with most parts, since those come closest to meeting every brief.
fn random_stores() -> impl Iterator<Item = (u64, String)> {
    let only = std::env::var("SEED")
        .ok()
        .map(|it| it.parse::<u64>().unwrap());
    only.map_or(0..if is_exhaustive() { 500 } else { 40 }, |it| it..it + 1)
        .map(|seed| {
            let (mut rng, mut drawing) = (
                Rng::from_seed(seed),
                DesignDrawing::parse(&empty_store()).unwrap(),
            );
            // A store declines a part or a setting that its other parts rule out.
            for part in &part_table().parts {
                if rng.chance(if ["raft", "primary"].contains(&&*part.name) {
                    0.2
                } else {
                    0.7
                }) {
                    drop(drawing.add_part("db", &part.name));
                }
            }
            for name in ["read", "write"] {
                drop(
                    drawing
                        .set_store_settings("db", &[(name, ["1", "default", "3"][rng.index(3)])]),
                );
            }
            (seed, drawing.to_toml())
        })
}

#[test]
fn every_model_meets_its_brief_at_every_lesson() {
    let (mut checked, mut wrong) = (BTreeSet::new(), Vec::new());
    for lesson in 1..=LESSON_COUNT {
        for brief in Drill::briefs(lesson) {
            let drill = open(brief, lesson);
            let (model, mut goals) = (drill.model(), drill.goal_ids());
            goals.retain(|it| checked.insert((model.clone(), *it)));
            let effort = match is_exhaustive() {
                true => CheckEffort::default(),
                false => BRIEFLY,
            };
            let results = judge_store(&model, &goals, &effort).unwrap();
            let unmet = results.iter().filter(|it| !it.is_met());
            wrong.extend(
                unmet.map(|it| format!("{brief}, lesson {lesson}, {}: {}", it.id, it.detail)),
            );
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_brief_lists_its_needs_out_of_lesson_order_and_each_keeps_its_goals() {
    let mut orders = BTreeSet::new();
    for round in 0..4 {
        let (brief, lesson) = ("tickets".to_owned(), 5);
        let drill = Drill::new(DrillId {
            brief,
            lesson,
            round,
        })
        .unwrap();
        let taught = drill.goal_ids();
        let place = |goal: &str| taught.iter().position(|it| *it == goal).unwrap();
        for pair in drill.need_goals.windows(2) {
            assert_ne!(place(pair[0].last().unwrap()) + 1, place(pair[1][0]));
        }
        let durable = drill.needs.iter().position(|it| it.contains("power"));
        assert_eq!(drill.need_goals[durable.unwrap()], ["power"]);
        orders.insert(drill.needs);
    }
    assert!(orders.len() > 1, "a later drill has another order");
}

#[test]
fn no_one_list_passes_all_briefs_after_the_fork() {
    let mut lists =
        Vec::from_iter(random_stores().map(|(seed, text)| (format!("SEED={seed}"), text)));
    lists.extend(
        Drill::briefs(LESSON_COUNT)
            .iter()
            .map(|it| ((*it).to_owned(), open(it, LESSON_COUNT).model())),
    );
    let conflict = ["writable", "fresh", "zone"];
    for lesson in 4..=LESSON_COUNT {
        let goals = Vec::from_iter(
            Drill::briefs(lesson)
                .iter()
                .flat_map(|it| open(it, lesson).goal_ids()),
        );
        assert!(
            conflict.iter().all(|it| goals.contains(it)),
            "lesson {lesson}"
        );
    }
    for (name, text) in lists {
        assert!(
            conflict.iter().any(|it| misses(&text, it)),
            "{name}: {text}"
        );
    }
}

#[test]
fn a_model_without_any_one_part_fails_and_that_part_counts_as_forgotten() {
    let briefs = Drill::briefs(LESSON_COUNT);
    let step = if is_exhaustive() { 1 } else { briefs.len() };
    let mut wrong = Vec::new();
    for brief in briefs.into_iter().one_in(step) {
        let drill = open(brief, LESSON_COUNT);
        for part in parts(&drill.model()) {
            let mut drawing = DesignDrawing::parse(&drill.model()).unwrap();
            drawing.remove_part("db", part).unwrap();
            let result = grade(&drill, drawing.to_toml());
            // A partition map places the keys too, and R = 2 matters only where reads repair.
            let is_spare =
                [("inventory", "hash ring"), ("sensors", "quorums")].contains(&(brief, part));
            if (result.is_passed, names(&result.forgotten))
                != (is_spare, Vec::from_iter((!is_spare).then_some(part)))
            {
                wrong.push(format!(
                    "{brief} without {part}: {}, {:?}",
                    result.is_passed,
                    names(&result.forgotten)
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn only_the_parts_that_a_store_needs_count_as_forgotten() {
    for (brief, lesson, words, is_passed, forgotten) in [
        (
            "profiles",
            3,
            "",
            false,
            "write-ahead log, hash ring, virtual nodes, replication, zones, quorums",
        ),
        ("profiles", 3, "wal, hash slots, raft, zones", true, ""),
        (
            "profiles",
            2,
            "wal, hash mod n",
            false,
            "hash ring, virtual nodes",
        ),
        ("tickets", 4, &format!("{TRUNK}, quorums"), false, "raft"),
        (
            "carts",
            4,
            &format!("{TRUNK}, quorums, sloppy quorums"),
            true,
            "",
        ),
        ("carts", 4, &format!("{TRUNK}, quorums, W = 1"), true, ""),
        (
            "profiles",
            3,
            "wal, ring, replication, zones, quorums",
            false,
            "virtual nodes",
        ),
        (
            "profiles",
            3,
            "wal, ring, replication, quorums",
            false,
            "virtual nodes, zones",
        ),
        ("carts", 4, &format!("{TRUNK}, raft"), false, ""),
    ] {
        let result = grade(
            &open(brief, lesson),
            answer_from_memory(&empty_store(), words, lesson).text,
        );
        assert_eq!(
            (result.is_passed, &*names(&result.forgotten).join(", ")),
            (is_passed, forgotten),
            "{words}"
        );
    }
}

#[test]
fn a_list_adds_each_entry_and_the_name_of_a_design_adds_nothing() {
    for (words, expected) in [
        (
            "commit log, hash slots, replication",
            "write-ahead log, fixed partitions, replication",
        ),
        ("a log and consistent hashing", "write-ahead log, hash ring"),
        ("ring with 64 vnodes", "hash ring, virtual nodes"),
        ("N=3 W=2 R=2", "replication, quorums"),
        ("W=2 R=2", ""),
        ("read repair", "read repair"),
        ("wal, no replication", ""),
        ("Dynamo", ""),
        ("I'd use an LSM tree", "sstables"),
        (
            "an LSM with compaction and bloom filters",
            "sstables, compaction, bloom filters",
        ),
        ("Dynamo with read repair", "read repair"),
        ("RF=3", "replication"),
    ] {
        assert_eq!(parts(&draw(words)).join(", "), expected, "{words}");
    }
    let reply = answer_from_memory(&empty_store(), "wal, xyzzy", 1).message;
    assert!(reply.contains("\"xyzzy\" isn't a part's name"), "{reply}");
    let reply = answer_from_memory(&empty_store(), "rf = 5", 3).message;
    assert!(reply.contains("5 copies"), "{reply}");
    let reply = answer_from_memory(&empty_store(), "zones, raft", 4).message;
    assert!(!reply.contains("nothing to do"), "{reply}");
    let removed = answer_from_memory(&draw("wal, ring, ttl"), "remove the wal and the ring", 1);
    assert_eq!(parts(&removed.text), ["ttls"]);
}

#[test]
fn a_trace_follows_the_drawn_store() {
    for (text, write, read) in [
        (
            empty_store(),
            "send apply acknowledge",
            "send memory answer",
        ),
        (
            open("tickets", 1).model(),
            "send deduplicate log apply acknowledge",
            "send memory answer",
        ),
        (
            open("tickets", 4).model(),
            "route log replicate commit apply acknowledge",
            "route confirm memory answer",
        ),
        (
            open("carts", 10).model(),
            "route replicate log apply acknowledge flush",
            "ask memory filter files compare answer repair",
        ),
        (
            open("sessions", 9).model(),
            "route apply acknowledge replicate",
            "route memory expire answer",
        ),
    ] {
        assert_eq!(traces(&text).map(|it| ids(&it).join(" ")), [write, read]);
    }
    let [write, read] = traces(&draw("wal, replication, quorums, read repair"));
    let order = |text: &str| Vec::from_iter(text.split(' ').map(str::to_owned));
    assert!(read.is_right(&order("ask memory compare repair answer")));
    assert!(!read.is_right(&order("ask memory repair compare answer")));
    assert!(
        write
            .explain(&order("route replicate acknowledge log apply"))
            .contains("fsync\" comes before")
    );
    let [write, _] = traces(&open("carts", 10).model());
    for (steps, is_right) in [
        ("route replicate log apply acknowledge", true),
        ("route replicate log apply acknowledge flush", true),
        ("route replicate log flush apply acknowledge", false),
        ("route replicate log acknowledge flush", false),
        ("route replicate log apply acknowledge acknowledge", false),
    ] {
        assert_eq!(write.is_right(&order(steps)), is_right, "{steps}");
    }
}

#[test]
fn every_store_has_traces_that_only_a_right_order_passes() {
    for (seed, text) in random_stores() {
        for trace in traces(&text) {
            let (right, offered) = (
                ids(&trace),
                Vec::from_iter(trace.options.iter().map(|it| it.id.clone())),
            );
            assert_eq!(
                BTreeSet::from_iter(&offered).len(),
                right.len() + 1,
                "SEED={seed}"
            );
            assert!(offered.len() < 10 && trace.is_right(&right), "SEED={seed}");
            let reversed = right.iter().rev().cloned().collect();
            for wrong in [
                offered,
                reversed,
                right[1..].to_vec(),
                [&right[..], &right[..1]].concat(),
            ] {
                assert!(!trace.is_right(&wrong), "SEED={seed}: {wrong:?}");
            }
        }
    }
}

#[test]
fn every_part_has_a_question_with_four_different_failures() {
    for part in part_table().parts.iter().filter(|it| !it.is_built_in) {
        let (mut drawing, name) = (DesignDrawing::parse(&empty_store()).unwrap(), &part.name);
        drawing.add_part_with_needs("db", name).unwrap();
        let history = DrillHistory::from_attempts([&PartSkill::Explain.attempt(name, 1, false, 0)]);
        let asked = open("profiles", LESSON_COUNT)
            .questions(&drawing.to_toml(), &history, DAY_MS)
            .unwrap()
            .parts;
        assert_eq!(
            (asked.len(), asked[0].name),
            (3, &**name),
            "a missed part comes first"
        );
        assert_eq!(
            BTreeSet::from_iter(asked[0].options.iter().map(|it| &it.text)).len(),
            4
        );
        assert!(asked[0].options.iter().any(|it| it.id == *name));
    }
}

fn finish(store: &MemoryStudyStore, drill: &Drill, text: String, now_ms: i64) -> DrillHistory {
    let log = "write-ahead log".to_owned();
    let answers = DrillAnswers {
        text,
        failures: vec![(log.clone(), log)],
        ..DrillAnswers::default()
    };
    drill
        .record(
            store,
            &answers,
            &drill.grade(&answers, &BRIEFLY).unwrap(),
            now_ms,
        )
        .unwrap();
    DrillHistory::load(store).unwrap()
}

#[test]
fn a_wrong_trace_is_a_weak_topic_and_a_skipped_one_is_not() {
    let (store, drill) = (MemoryStudyStore::default(), open("tickets", 2));
    let answers = DrillAnswers {
        text: draw("wal, ring"),
        traces: [Vec::new(), vec!["no such step".to_owned()]],
        ..DrillAnswers::default()
    };
    let result = drill.grade(&answers, &BRIEFLY).unwrap();
    drill.record(&store, &answers, &result, 0).unwrap();
    let bank = kvorum_quiz::Bank::embedded().unwrap();
    let report = kvorum_quiz::path::ProgressReport::load(&store, &bank, 0).unwrap();
    let weak = Vec::from_iter(report.weak.iter().map(|it| &it.mistake.truth));
    assert_eq!(weak, [&result.traces[1].explanation]);
    assert_eq!(report.weak[0].mistake.id, "trace-read");
}

#[test]
fn a_forgotten_part_returns_like_a_missed_question() {
    let store = MemoryStudyStore::default();
    mark_lesson_read(&store, 2, 0).unwrap();
    let history = finish(&store, &open("tickets", 2), draw("wal, ring"), 0);
    let missed_question = ItemState::after_answer(None, false, 0, 0);
    assert_eq!(
        history.part("idempotency keys", PartSkill::Recall),
        Some(&missed_question)
    );
    assert_eq!(
        history.due_parts(DAY_MS),
        ["idempotency keys", "virtual nodes"]
    );
    assert!(!history.is_due(1) && history.is_due(DAY_MS));

    let sheets = store_sheets(&ChallengeProgress::default(), &history, DAY_MS);
    let standings = Vec::from_iter(
        sheets[0]
            .parts
            .iter()
            .map(|it| (it.note.name, it.recall, it.explain)),
    );
    assert_eq!(
        standings[0],
        ("write-ahead log", PartStanding::Known, PartStanding::Known)
    );
    assert_eq!(
        standings[3],
        (
            "idempotency keys",
            PartStanding::Missed,
            PartStanding::Untested
        )
    );

    // Profiles would be next in turn, but they need no idempotency keys.
    let next = Drill::choose(&history, None, None, DAY_MS).unwrap();
    assert_eq!((&*next.id.brief, next.id.lesson), ("inventory", 2));
    let history = finish(
        &store,
        &next,
        draw("wal, idempotency keys, hash slots"),
        DAY_MS,
    );
    // The pass is provisional, so the part stays on the schedule until its search has finished.
    assert!(history.part("virtual nodes", PartSkill::Recall).is_some());
    let search = OpenSearch::load_all(&store).unwrap().remove(0);
    search.finish(&store, search.find_unmet().as_ref()).unwrap();
    let history = DrillHistory::load(&store).unwrap();
    assert_eq!(
        history.part("virtual nodes", PartSkill::Recall),
        None,
        "slots replaced them"
    );
    assert!(!history.is_due(2 * DAY_MS) && history.is_due(30 * DAY_MS));
    mark_lesson_read(&store, 3, DAY_MS).unwrap();
    assert!(DrillHistory::load(&store).unwrap().is_due(2 * DAY_MS));
}

#[test]
fn the_two_hour_path_gets_a_brief_with_only_the_parts_that_it_taught() {
    let store = MemoryStudyStore::default();
    for unit in units().iter().filter(|it| it.is_short) {
        mark_unit_read(&store, unit, 0).unwrap();
    }
    let history = DrillHistory::load(&store).unwrap();
    let drill = Drill::choose(&history, None, None, 0).unwrap();
    let drawn = parts(&drill.model());
    for part in ["sloppy quorums", "hinted handoff", "merkle trees"] {
        assert!(drawn.contains(&part), "{part}: {drawn:?}");
    }
    for part in ["bloom filters", "compaction", "tombstones"] {
        assert!(!drawn.contains(&part), "{part}: {drawn:?}");
    }
}

#[test]
fn the_briefs_take_turns_and_both_sides_of_the_fork_come_early() {
    let (store, mut history) = (MemoryStudyStore::default(), DrillHistory::default());
    for day in 0..7 {
        let drill = Drill::choose(&history, None, Some(4), day * DAY_MS).unwrap();
        history = finish(&store, &drill, drill.model(), day * DAY_MS);
    }
    let briefs = Vec::from_iter(history.drills.iter().map(|it| it.brief.as_str()));
    assert!(briefs[..2].contains(&"carts"), "{briefs:?}");
    assert_eq!(
        BTreeSet::from_iter(briefs),
        BTreeSet::from_iter(Drill::briefs(4))
    );
}

#[test]
fn the_challenges_of_a_lesson_open_its_drill_and_give_one_sheet() {
    let store = MemoryStudyStore::default();
    for (id, lesson, part_count) in [
        ("power-failure", 0, 1),
        ("double-charge", 1, 2),
        ("full-disk", 1, 3),
    ] {
        let challenge = DesignChallenge::load(id, 0).unwrap();
        let verdict = challenge.judge(&challenge.solution());
        challenge.record(&store, &verdict, 0, 0, 0).unwrap();
        let history = DrillHistory::load(&store).unwrap();
        let sheets = store_sheets(&ChallengeProgress::load(&store, 0).unwrap(), &history, 0);
        assert_eq!(
            (history.lesson, sheets.len(), sheets[0].parts.len()),
            (lesson, 1, part_count)
        );
    }
}

#[test]
fn the_other_side_of_the_fork_waits_until_the_learner_has_met_it() {
    let store = MemoryStudyStore::default();
    let challenge = DesignChallenge::load("accept-writes", 0).unwrap();
    let verdict = challenge.judge_with(
        &open("carts", 4)
            .model()
            .replace("\"zones\"", "\"zones\", \"request ids\""),
        &BRIEFLY,
    );
    challenge.record(&store, &verdict, 0, 0, 0).unwrap();
    let needs_raft = |day| {
        let drill = Drill::choose(
            &DrillHistory::load(&store).unwrap(),
            None,
            None,
            day * DAY_MS,
        )
        .unwrap();
        assert_eq!(drill.id.lesson, 4);
        finish(&store, &drill, drill.model(), day * DAY_MS);
        parts(&drill.model()).contains(&"raft")
    };
    assert!(!(0..3).any(needs_raft));
    mark_lesson_read(&store, 4, 3 * DAY_MS).unwrap();
    assert!(needs_raft(3));
}

#[test]
fn the_reply_names_whatever_runs_that_the_learner_did_not_type() {
    for (words, reply) in [
        ("Raft", "Added: Replication and Raft."),
        ("log, hash slots, Paxos", "uses Raft"),
        ("ring, replication, sloppy quorums", "Gossip (lesson 6)"),
    ] {
        let said = answer_from_memory(&empty_store(), words, 4).message;
        assert!(
            said.contains(reply) && !said.contains("othing"),
            "{words}: {said}"
        );
    }
}

#[test]
fn other_text_lists_up_to_five_parts_and_keeps_the_rest_of_the_text() {
    let list = |words| {
        let edit = answer_from_memory(&empty_store(), words, 9);
        assert!(!edit.is_changed, "{words}");
        Vec::from_iter(edit.suggestions.into_iter().map(|it| it.text))
    };
    assert_eq!(list("go"), [""; 0]);
    assert_eq!(list("gos"), ["Gossip"]);
    assert_eq!(list("wal, remove gos, ring"), ["wal, remove Gossip, ring"]);
    assert_eq!(list("add 2 replicas")[0], "Replication");
    assert_eq!(list("rep").len(), 5);
    assert_eq!(list("🙂é, ,"), [""; 0]);
}

#[test]
fn sloppy_quorums_ask_for_w_and_r_unless_the_store_has_them() {
    let rows = |text: &str, words| answer_from_memory(text, words, 8).rows.len();
    assert_eq!(rows(&draw("ring, replication"), "sloppy quorum"), 2);
    assert_eq!(rows(&draw("ring, sloppy quorum"), "replication"), 2);
    assert_eq!(
        rows(&draw("ring, replication, quorums"), "sloppy quorum"),
        0
    );
    assert_eq!(rows(&draw("ring, replication, sloppy quorum"), "gossip"), 0);
}

#[test]
fn the_headline_counts_the_requirements_that_the_result_lists() {
    let result = grade(&open("carts", 8), draw("wal, ring, replication"));
    let held = result.goals.iter().filter(|it| it.is_met());
    let (met, all) = (held.count(), result.goals.len());
    assert_eq!(
        result.headline,
        format!("Your store meets {met} of {all} requirements")
    );
}
