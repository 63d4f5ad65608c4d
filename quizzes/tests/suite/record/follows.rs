//! Checks that the state derived from the answer log stays correct after a rebuild, an export and import, or a reset.

use std::path::Path;

use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path_plan::PathPlan;
use kvorum_quiz::record::{AT_MS_MAX, InterviewPlan, Reset};
use kvorum_quiz::{Attempt, AttemptKind, Record, RecordError};
use proptest::prelude::*;
use tempfile::TempDir;

use super::{all, exported, fresh};

/// Returns an attempt with a known difficulty. A wrong attempt also records a misconception.
fn attempt(item: &str, lesson: u8, right: bool, at_ms: i64) -> Attempt {
    let shown = Some(format!("wrong-{lesson}")).filter(|_| !right);
    Attempt {
        misconceptions: shown.into_iter().collect(),
        challenge: Some(Challenge {
            difficulty: 3,
            guess: 0.25,
        }),
        ..super::attempt(item, lesson, right, at_ms)
    }
}

/// Returns every row of the tables that are derived from the answer log.
fn derived(path: &Path) -> Vec<String> {
    let other = rusqlite::Connection::open(path).unwrap();
    let mut tables = other
        .prepare("SELECT name FROM sqlite_schema WHERE name LIKE 'derived%' AND type = 'table' ORDER BY name")
        .unwrap();
    let names: Vec<String> = tables
        .query_map([], |row| row.get(0))
        .unwrap()
        .collect::<Result<_, _>>()
        .unwrap();
    assert!(names.len() >= 7, "{names:?}");
    let mut rows = Vec::new();
    for name in names {
        let mut select = other.prepare(&format!("SELECT * FROM {name}")).unwrap();
        let columns = select.column_count();
        let mut found = select.query([]).unwrap();
        while let Some(row) = found.next().unwrap() {
            let values: Vec<_> = (0..columns)
                .map(|at| row.get::<_, rusqlite::types::Value>(at).unwrap())
                .collect();
            rows.push(format!("{name} {values:?}"));
        }
    }
    rows.sort_unstable();
    rows
}

/// An operation on the progress database.
#[derive(Clone, Debug)]
enum RecordChange {
    Answer(Attempt),
    Reset(Reset),
}

fn changes() -> impl Strategy<Value = Vec<RecordChange>> {
    let kinds = prop_oneof![
        4 => Just(AttemptKind::Quiz),
        1 => Just(AttemptKind::Exercise),
        1 => Just(AttemptKind::Poll),
        1 => Just(AttemptKind::Mock),
    ];
    // The timestamps are in random order, because a clock can go backward.
    let answer = (
        kinds,
        0..5_u8,
        1..4_u8,
        any::<bool>(),
        0..40 * DAY_MS,
        0..3_u32,
        any::<bool>(),
    )
        .prop_map(|(kind, item, lesson, right, at_ms, hints, is_old)| {
            let whole = attempt(&format!("item-{lesson}-{item}"), lesson, right, at_ms);
            RecordChange::Answer(Attempt {
                kind,
                hints,
                challenge: whole.challenge.filter(|_| !is_old),
                ..whole
            })
        });
    let reset = (1..4_u8, 0..40 * DAY_MS)
        .prop_map(|(lesson, at_ms)| RecordChange::Reset(Reset { at_ms, lesson }));
    prop::collection::vec(prop_oneof![12 => answer, 1 => reset], 1..40)
}

fn play(record: &mut Record, changes: &[RecordChange]) {
    for change in changes {
        match change {
            RecordChange::Answer(attempt) => drop(record.append(attempt).unwrap()),
            RecordChange::Reset(reset) => drop(record.reset_lesson(*reset).unwrap()),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, ..ProptestConfig::default() })]

    #[test]
    fn incrementally_updated_state_matches_a_full_rebuild(changes in changes()) {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let mut record = Record::open(&path).unwrap();
        play(&mut record, &changes);
        let grown = derived(&path);
        let answers = record.rebuild().unwrap();
        prop_assert_eq!(answers, record.count().unwrap());
        prop_assert_eq!(derived(&path), grown);
    }

    #[test]
    fn a_database_round_trips_through_export_and_import(changes in changes()) {
        let folder = TempDir::new().unwrap();
        let (here, there) = (folder.path().join("here.sqlite"), folder.path().join("there.sqlite"));
        let mut record = Record::open(&here).unwrap();
        play(&mut record, &changes);
        let lines = exported(&record);
        let mut other = Record::open(&there).unwrap();
        other.import(&mut lines.as_bytes()).unwrap();
        let (mine, mut theirs) = (all(&record), all(&other));
        theirs.retain(|it| !it.item.starts_with("reset/adopted/"));
        let distinct: std::collections::BTreeSet<_> =
            mine.iter().map(|one| (one.at_ms, &one.item, one.kind.name())).collect();
        if distinct.len() == mine.len() {
            prop_assert_eq!(theirs, mine);
        }
        // Importing the same export again adds nothing.
        let again = other.import(&mut lines.as_bytes()).unwrap();
        prop_assert_eq!((again.answers, again.marks), (0, 0));
        let before = derived(&there);
        other.rebuild().unwrap();
        prop_assert_eq!(derived(&there), before);
    }
}

#[test]
fn an_import_merges_answers_from_two_machines_in_timestamp_order() {
    let folder = TempDir::new().unwrap();
    let open = |name: &str| Record::open(&folder.path().join(name)).unwrap();
    let days = [0, 3, 9, 20].map(|day| day * DAY_MS);
    let whole = open("whole.sqlite");
    let (laptop, desktop) = (open("laptop.sqlite"), open("desktop.sqlite"));
    for (place, at_ms) in days.into_iter().enumerate() {
        let answer = attempt("a", 2, place != 1, at_ms);
        whole.append(&answer).unwrap();
        let machine = if place % 2 == 0 { &desktop } else { &laptop };
        machine.append(&answer).unwrap();
    }
    let imported = laptop.import(&mut exported(&desktop).as_bytes()).unwrap();
    assert_eq!((imported.answers, imported.known), (2, 0));
    let memory = |record: &Record| record.learner().unwrap().item("a").unwrap().memory;
    assert_eq!(memory(&laptop), memory(&whole));
    // A later answer is applied after the whole merged history.
    let later = attempt("a", 2, true, 30 * DAY_MS);
    whole.append(&later).unwrap();
    laptop.append(&later).unwrap();
    assert_eq!(memory(&laptop), memory(&whole));
}

#[test]
fn an_invalid_line_is_reported_and_nothing_is_imported() {
    let (_folder, record) = fresh();
    record.append(&attempt("a", 2, true, 1)).unwrap();
    let new = exported(&record).replace("\"at_ms\":1", "\"at_ms\":2");
    for (bad, part) in [
        ("{}", "line 2"),
        ("not json", "line 2"),
        ("{\"attempt\":{}}", "missing field"),
        (
            "{\"plan\":{\"at_ms\":1,\"interview_ms\":2,\"minutes\":0}}",
            "line 2",
        ),
        (
            &new.replace("\"lesson\":2", "\"lesson\":0")
                .replace("\"at_ms\":2", "\"at_ms\":3"),
            "line 2",
        ),
        (
            &new.replace(
                "\"answer\":\"",
                &format!("\"answer\":\"{}", "x".repeat(70_000)),
            ),
            "longer than",
        ),
    ] {
        let text = format!("{new}{bad}\n");
        let error = record.import(&mut text.as_bytes()).unwrap_err();
        assert!(matches!(error, RecordError::Transfer { .. }), "{error}");
        assert!(error.to_string().contains(part), "{error}");
        assert_eq!(record.count().unwrap(), 1, "{error}");
    }
    let imported = record.import(&mut format!("\n{new}\n").as_bytes());
    assert_eq!(imported.unwrap().answers, 1);
}

#[test]
fn resetting_a_lesson_clears_its_progress_and_keeps_its_answers() {
    let (_folder, mut record) = fresh();
    for at_ms in [1, 2, 900] {
        record.append(&attempt("a", 2, false, at_ms)).unwrap();
        record.append(&attempt("b", 3, false, at_ms)).unwrap();
    }
    // A fast clock gave one existing answer a timestamp after the reset. The reset must cover that answer too.
    let reset = Reset {
        at_ms: 500,
        lesson: 2,
    };
    assert_eq!(record.reset_lesson(reset).unwrap(), 3);
    let learner = record.learner().unwrap();
    assert!(learner.item("a").is_none());
    assert_eq!(learner.item("b").unwrap().answers, 3);
    assert_eq!(record.count().unwrap(), 6);
    let weak: Vec<_> = record.weak_misconceptions().unwrap();
    assert_eq!(weak.len(), 1);
    assert_eq!(weak[0].misconception, "wrong-3");
    // An answer given after the reset counts, even if its timestamp is before the reset's cutoff.
    record.append(&attempt("a", 2, true, 600)).unwrap();
    assert_eq!(record.learner().unwrap().item("a").unwrap().answers, 1);
    assert_eq!(record.reset_lesson(reset).unwrap(), 1);
}

#[test]
fn an_import_undoes_a_reset_made_after_the_export() {
    let (_folder, mut record) = fresh();
    let path = record.path().to_owned();
    for at_ms in [1, 2, 3] {
        record.append(&attempt("a", 2, false, at_ms)).unwrap();
        record.append(&attempt("b", 3, true, at_ms)).unwrap();
    }
    let (before, whole) = (derived(&path), exported(&record));
    for lesson in [2, 3] {
        record.reset_lesson(Reset { at_ms: 9, lesson }).unwrap();
    }
    let reset = exported(&record);
    assert!(record.learner().unwrap().item("a").is_none());
    // Importing an export from after the reset keeps the reset. Importing one from before the reset undoes it.
    let import = |text: &str| record.import(&mut text.as_bytes()).unwrap();
    assert!(import(&reset).restored.is_empty());
    assert!(record.learner().unwrap().item("a").is_none());
    let imported = import(&whole);
    assert_eq!((imported.answers, imported.restored), (0, vec![2, 3]));
    assert_eq!(derived(&path), before);
    assert_eq!(exported(&record), whole);
    assert!(import(&whole).restored.is_empty());
    // The restored lesson can be reset again.
    let again = record.reset_lesson(Reset {
        at_ms: 9,
        lesson: 2,
    });
    assert_eq!(again.unwrap(), 3);
    assert!(record.learner().unwrap().item("a").is_none());
}

#[test]
fn an_export_without_a_header_undoes_only_a_reset_that_came_right_after_it() {
    let (_folder, mut record) = fresh();
    record.append(&attempt("a", 2, true, 1)).unwrap();
    let early = exported(&record);
    record.append(&attempt("b", 3, true, 2)).unwrap();
    let backup = exported(&record);
    for lesson in [2, 3] {
        record.reset_lesson(Reset { at_ms: 9, lesson }).unwrap();
    }
    let import = |text: &str| record.import(&mut text.as_bytes()).unwrap().restored;
    let counted = || Vec::from_iter(record.items(AttemptKind::Quiz).unwrap().into_keys());
    let elsewhere = early.replace(r#""item":"a""#, r#""item":"c""#);
    for text in [&early, &(backup.clone() + &elsewhere)] {
        assert!(import(text).is_empty());
    }
    assert_eq!(counted(), ["c"]);
    assert_eq!(import(&backup), [2, 3]);
    assert_eq!(counted(), ["a", "b", "c"]);
}

#[test]
fn an_import_accepts_utf16_byte_order_marks_and_any_line_ending() {
    let (_folder, record) = fresh();
    for at_ms in [1, 2] {
        record
            .append(&attempt("Grüße, 🛒", 2, true, at_ms))
            .unwrap();
    }
    let text = exported(&record);
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = |order: fn(u16) -> [u8; 2]| windows.encode_utf16().flat_map(order).collect();
    let (le, be): (Vec<u8>, Vec<u8>) = (utf16(u16::to_le_bytes), utf16(u16::to_be_bytes));
    let mac = text.replace('\n', "\r");
    for saved in [windows.as_bytes(), &le, &be, mac.as_bytes()] {
        let imported = record.import(&mut &saved[..]).unwrap();
        assert_eq!((imported.answers, imported.known), (0, 2));
    }
    let cut = &text[..text.len() - 30];
    let error = record.import(&mut cut.as_bytes()).unwrap_err().to_string();
    assert!(error.contains("line 2 ends too early"), "{error}");
}

#[test]
fn the_stored_forecast_is_computed_before_the_answer_is_applied() {
    let (_folder, record) = fresh();
    let foretold = Attempt {
        forecast: Some(0.99),
        ..attempt("a", 2, true, 0)
    };
    record.append(&foretold).unwrap();
    record.append(&attempt("a", 2, false, 10 * DAY_MS)).unwrap();
    let forecasts: Vec<f64> = all(&record).iter().filter_map(|one| one.forecast).collect();
    // The learner knows the answer with probability 0.5, and otherwise guesses it with probability 0.25, for a total of
    // 0.625. The forecast that the caller supplied is ignored.
    assert!((forecasts[0] - 0.625).abs() < 1e-9, "{forecasts:?}");
    assert!((0.7..0.95).contains(&forecasts[1]), "{forecasts:?}");
    let held = record.calibration().unwrap();
    assert_eq!((held.len(), held[0].answers, held[0].right), (2, 1, 1.0));
}

#[test]
fn answers_inserted_by_another_program_update_the_learner_state() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    drop(Record::open(&path).unwrap());
    let other = rusqlite::Connection::open(&path).unwrap();
    let add = "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right, elapsed_ms, hints)
               VALUES (1, 'quiz', 'x', 'r', 2, 0, '', 1, 0, 0)";
    other.execute(add, []).unwrap();
    let record = Record::open(&path).unwrap();
    assert!(record.learner().unwrap().item("x").is_some());
    other.execute(&add.replace("(1,", "(2,"), []).unwrap();
    record.append(&attempt("x", 2, true, DAY_MS)).unwrap();
    assert_eq!(record.learner().unwrap().item("x").unwrap().answers, 3);
}

#[test]
fn the_latest_plan_wins_and_an_invalid_plan_is_rejected() {
    let (_folder, record) = fresh();
    assert_eq!(record.plan().unwrap(), None);
    let plan = |at_ms, minutes| InterviewPlan {
        at_ms,
        interview_ms: 10 * DAY_MS,
        minutes,
    };
    record.keep_plan(&plan(1, 20)).unwrap();
    record.keep_plan(&plan(2, 40)).unwrap();
    assert_eq!(record.plan().unwrap(), Some(plan(2, 40)));
    let refused = record.keep_plan(&plan(3, 0)).unwrap_err();
    assert!(matches!(refused, RecordError::Refused { .. }), "{refused}");
}

/// Another program can write any timestamp that the schema allows. Even `i64::MAX` must not break later operations.
#[test]
fn extreme_timestamps_do_not_break_progress_or_planning() {
    let (_folder, mut record) = fresh();
    record.append(&attempt("a", 2, true, 0)).unwrap();
    let other = rusqlite::Connection::open(record.path()).unwrap();
    let end = i64::MAX;
    let add = format!(
        "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right, elapsed_ms, hints)
             VALUES ({end}, 'quiz', 'a', 'r', 2, 0, '', 1, 0, 0);
         INSERT INTO reset_mark (at_ms, lesson) VALUES ({end}, 3);
         INSERT INTO plan (at_ms, interview_ms, minutes) VALUES ({end}, {end}, 20);"
    );
    other.execute_batch(&add).unwrap();
    for lesson in [2, 3] {
        record.append(&attempt("a", lesson, false, DAY_MS)).unwrap();
        record
            .append(&attempt("b", lesson, true, 2 * DAY_MS))
            .unwrap();
    }
    record.rebuild().unwrap();
    let bank = kvorum_quiz::Bank::embedded().unwrap();
    for now_ms in [0, DAY_MS, AT_MS_MAX] {
        let text = kvorum_quiz::render_progress(&record, &bank, now_ms, 80, false).unwrap();
        assert!(text.contains("0 of 30 learned"), "{text}");
        let plan = PathPlan::load(&record, &bank, now_ms, &[]).unwrap();
        let text = plan.render(80, false);
        assert!(text.contains("20 minutes per day"), "{text}");
        assert!(plan.next_step().command.starts_with("kvorum"));
    }
}

#[test]
fn an_answer_dated_in_the_future_is_due_until_it_is_answered_again() {
    let (_folder, mut record) = fresh();
    let (now_ms, future_ms) = (100 * DAY_MS, 4_000 * DAY_MS);
    let is_due = |record: &Record, item: &str, at_ms: i64| {
        record.learner().unwrap().item(item).unwrap().is_due(at_ms)
    };
    record.append(&attempt("a", 2, true, future_ms)).unwrap();
    assert!(is_due(&record, "a", now_ms));
    assert!(is_due(&record, "a", now_ms + 46 * DAY_MS));
    record.append(&attempt("a", 2, true, now_ms)).unwrap();
    assert!(!is_due(&record, "a", now_ms + 1));
    assert!(is_due(&record, "a", now_ms + 30 * DAY_MS));

    // A reset doesn't move later answers into the future either.
    let reset = Reset {
        at_ms: now_ms + 1,
        lesson: 2,
    };
    record.reset_lesson(reset).unwrap();
    record.append(&attempt("b", 2, true, now_ms + 2)).unwrap();
    assert_eq!(all(&record).last().unwrap().at_ms, now_ms + 2);
}
