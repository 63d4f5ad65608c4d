//! The database and the browser's in-memory store give the same results for the same history.

use kvorum::base::rng::Rng;
use kvorum_quiz::cards::{cards, choose_cards};
use kvorum_quiz::choose::{Chooser, QuestionPool};
use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{ProgressReport, units};
use kvorum_quiz::path_plan::PathPlan;
use kvorum_quiz::store::{InterviewPlan, ParsedExport, Reset, export_lines};
use kvorum_quiz::work::{PlannedReset, WorkItems, export_work};
use kvorum_quiz::{
    Attempt, AttemptKind, Bank, MemoryStudyStore, StudyStore, finished_lessons, mark_lesson_read,
    regrade_as_correct,
};
use serde_json::{Value, json};

use super::{attempt, fresh};

/// 2026-11-28 at 10:00 UTC.
const START_MS: i64 = 1_795_860_000_000;
const END_MS: i64 = START_MS + 10 * DAY_MS;
const STEPS: i64 = 150;

fn seeds() -> std::ops::Range<u64> {
    let first = std::env::var("SEED").map_or(1, |text| text.parse().unwrap());
    first
        ..first
            + if std::env::var_os("FULL").is_some() {
                40
            } else {
                2
            }
}

/// Saves ten days of every kind of activity, including regrades of much earlier answers. If `is_clock_unsteady`, some
/// answers are dated before the previous one.
fn study(store: &dyn StudyStore, bank: &Bank, seed: u64, is_clock_unsteady: bool) {
    let mut rng = Rng::from_seed(seed);
    let mut saved = Vec::new();
    for step in 0..STEPS {
        let back_ms = i64::from(is_clock_unsteady && rng.chance(0.1)) * (2 * DAY_MS + 1);
        let at_ms = START_MS + step * (END_MS - START_MS) / STEPS - back_ms;
        let question = &bank.questions()[7 * rng.index(bank.questions().len() / 7)];
        let (lesson, right) = (question.lesson, rng.chance(0.6));
        let card = &cards()[rng.index(cards().len())];
        let (kind, item, lesson) = match rng.below(20) {
            0 => (AttemptKind::Exercise, format!("exercise-{lesson}"), lesson),
            1 => (AttemptKind::Mock, card.id.to_string(), card.lesson),
            2 => (AttemptKind::Mock, format!("interview/cart/{lesson}"), 10),
            3 => (AttemptKind::Poll, format!("lab/{lesson}.kv#get"), lesson),
            4 => {
                mark_lesson_read(store, lesson, at_ms).unwrap();
                continue;
            }
            5 => {
                let (interview_ms, minutes) = (END_MS + 9 * DAY_MS, rng.between(10, 90) as u32);
                store
                    .keep_plan(&InterviewPlan {
                        at_ms,
                        interview_ms,
                        minutes,
                    })
                    .unwrap();
                continue;
            }
            6..=8 if !saved.is_empty() => {
                regrade_as_correct(store, saved[rng.index(saved.len())]).unwrap();
                continue;
            }
            _ => (AttemptKind::Quiz, question.id.to_string(), lesson),
        };
        let misconception = ["perfect-balance", "vnodes-cure-hot-key"][rng.index(2)];
        let answer = Attempt {
            right,
            seed: rng.next_u64() >> 1,
            answer: "3 “quoted”\n".to_owned(),
            hints: u32::from(rng.chance(0.2)),
            elapsed_ms: rng.below(200_000),
            misconceptions: Vec::from_iter((!right).then(|| misconception.to_owned())),
            challenge: rng
                .chance(0.9)
                .then(|| Challenge::estimate_for_question(question)),
            ..Attempt::new(kind, item, lesson, at_ms)
        };
        saved.push(store.append(&answer).unwrap());
    }
}

/// Returns the estimated probability that the learner knows each question.
fn knowledge(store: &dyn StudyStore, bank: &Bank) -> Vec<f64> {
    let (learner, questions) = (store.learner().unwrap(), bank.questions().iter());
    Vec::from_iter(questions.map(|it| learner.probability_known(it, END_MS)))
}

/// Returns everything that the learner sees. The calibration is rounded, because the stores add it up differently.
fn told(store: &dyn StudyStore, bank: &Bank) -> Value {
    let progress = ProgressReport::load(store, bank, END_MS).unwrap();
    let plan = PathPlan::load(store, bank, END_MS, &[]).unwrap();
    let mut calibration = store.calibration().unwrap();
    for bucket in &mut calibration {
        bucket.foretold = (bucket.foretold * 1e9).round();
    }
    let next = [
        QuestionPool::Practice,
        QuestionPool::Review,
        QuestionPool::Exam,
    ]
    .map(|pool| {
        let mut chooser = Chooser::new(bank, store, pool, None, 9, END_MS).unwrap();
        chooser
            .next(END_MS)
            .map(|pick| (pick.question.id, pick.reason))
    });
    let spoken = choose_cards(store, bank, None, 5, END_MS).unwrap();
    json!({
        "figure": progress.figure.to_string(),
        "units": Vec::from_iter(units().iter().map(|unit| progress.path.status(unit))),
        "lessons": progress.lessons,
        "history": progress.history,
        "weak": progress.weak,
        "calibration": calibration,
        "knowledge": knowledge(store, bank),
        "plan": plan.render(80, false),
        "next": next,
        "cards": Vec::from_iter(spoken.iter().map(|pick| pick.card.id)),
        "finished": finished_lessons(store).unwrap(),
    })
}

fn text(store: &dyn StudyStore) -> String {
    export_lines(store)
        .unwrap()
        .map(|line| line + "\n")
        .collect()
}

#[test]
fn the_same_history_gives_the_same_progress_plan_and_next_question() {
    let bank = Bank::embedded().unwrap();
    for seed in seeds() {
        let ((_folder, record), memory) = (fresh(), MemoryStudyStore::default());
        study(&record, &bank, seed, true);
        study(&memory, &bank, seed, true);
        let expected = told(&record, &bank);
        assert!(expected["next"][1].is_array(), "some question is due");
        assert_eq!(told(&memory, &bank), expected, "SEED={seed}");
        assert_eq!(text(&memory), super::exported(&record), "SEED={seed}");
        let reloaded = MemoryStudyStore::from_log(&memory.take_added().join("\n"));
        assert_eq!(told(&reloaded, &bank), expected, "SEED={seed}");
    }
}

#[test]
fn an_export_from_either_store_gives_the_other_the_same_progress() {
    let bank = Bank::embedded().unwrap();
    for seed in seeds() {
        let (browser, (_folder, record)) = (MemoryStudyStore::default(), fresh());
        study(&browser, &bank, seed, false);
        assert_ne!(knowledge(&browser, &bank), knowledge(&record, &bank));
        record.import(&mut text(&browser).as_bytes()).unwrap();
        assert_eq!(
            knowledge(&record, &bank),
            knowledge(&browser, &bank),
            "SEED={seed}"
        );

        let other = MemoryStudyStore::default();
        let export = ParsedExport::parse(&super::exported(&record));
        let first = other.merge(&export).unwrap();
        assert_eq!(told(&other, &bank), told(&browser, &bank), "SEED={seed}");
        other.take_added();
        let again = other.merge(&export).unwrap();
        assert_eq!(
            (again.answers, again.marks, again.known),
            (0, 0, first.answers)
        );
        assert_eq!(other.take_added(), Vec::<String>::new());
    }
}

#[test]
fn both_stores_merge_histories_and_resets_alike() {
    let bank = Bank::embedded().unwrap();
    let (_folder, mut laptop) = fresh();
    study(&laptop, &bank, 3, true);
    let ((_other, record), memory) = (fresh(), MemoryStudyStore::default());
    let stores: [&dyn StudyStore; 2] = [&record, &memory];
    let [backup, _] = stores.map(|store| {
        study(store, &bank, 4, true);
        let reset = PlannedReset::new(store, Some(3), END_MS - DAY_MS).unwrap();
        let backup = export_work(store, &WorkItems::new(), Vec::new(), &reset.resets);
        reset.apply(store).unwrap();
        backup.unwrap().text
    });
    let (at_ms, lesson) = (END_MS - DAY_MS, 2);
    laptop.reset_lesson(Reset { at_ms, lesson }).unwrap();
    let mut log = Vec::new();
    for (export, restored) in [(super::exported(&laptop), vec![]), (backup, vec![3])] {
        let [one, other] = stores.map(|store| {
            let imported = store.merge(&ParsedExport::parse(&export)).unwrap();
            // This answer is dated before the reset, so the store has to move its timestamp forward.
            store
                .append(&attempt("late", 3, true, START_MS + restored.len() as i64))
                .unwrap();
            imported
        });
        assert_eq!((&one, &one.restored), (&other, &restored));
        log.extend(memory.take_added());
        let reloaded = MemoryStudyStore::from_log(&log.join("\n"));
        assert_eq!(told(&reloaded, &bank), told(&record, &bank));
        assert_eq!(text(&reloaded), text(&record));
    }
}

#[test]
fn an_imported_answer_from_before_a_reset_can_be_regraded() {
    let phone = MemoryStudyStore::default();
    phone.append(&attempt("a", 2, false, START_MS)).unwrap();
    let ((_folder, record), memory) = (fresh(), MemoryStudyStore::default());
    for store in [&record as &dyn StudyStore, &memory] {
        let reset = PlannedReset::new(store, None, END_MS).unwrap();
        reset.apply(store).unwrap();
        store.merge(&ParsedExport::parse(&text(&phone))).unwrap();
        store.append(&attempt("a", 2, true, START_MS)).unwrap();
        let state = store.items(AttemptKind::Quiz).unwrap()["a"];
        assert_eq!((state.answers, state.last_right), (1, true));
    }
}

#[test]
fn a_line_is_bad_exactly_if_the_command_rejects_it() {
    let good = json!({ "attempt": attempt("a", 2, true, 5) });
    let fields = [
        ("at_ms", json!([-1, 0, 253_402_300_800_000_i64])),
        (
            "item",
            json!(["", "\u{0}a", "é".repeat(128), "é".repeat(129)]),
        ),
        ("lesson", json!([0, 99, 100])),
        ("seed", json!([i64::MAX, u64::MAX])),
        ("elapsed_ms", json!([-1, u64::MAX])),
        ("confidence", json!([100, 101])),
        ("forecast", json!([1.0, 1.1, -0.1])),
        (
            "challenge",
            json!([{ "difficulty": 0, "guess": 0 }, { "difficulty": 5, "guess": 2 }]),
        ),
    ];
    let mut lines = vec![
        json!({ "plan": { "at_ms": 1, "interview_ms": 0, "minutes": 1440 } }),
        json!({ "plan": { "at_ms": 1, "interview_ms": 2, "minutes": 0 } }),
        json!({ "reset": { "at_ms": 1, "lesson": 0 } }),
        json!({ "merged": { "undone": [] } }),
    ];
    for (field, values) in fields {
        for value in values.as_array().unwrap() {
            let mut line = good.clone();
            line["attempt"][field] = value.clone();
            // The command skips a duplicate without checking it, so each line needs an answer of its own.
            line["attempt"]["answer"] = json!(lines.len().to_string());
            lines.push(line);
        }
    }
    let (_folder, record) = fresh();
    for line in lines.iter().map(Value::to_string) {
        let is_bad = !ParsedExport::parse(&line).bad_lines().is_empty();
        assert_eq!(
            is_bad,
            record.import(&mut line.as_bytes()).is_err(),
            "{line}"
        );
    }
}
