//! Checks that a progress database from any earlier release migrates to the current schema without losing answers.

use std::fs;
use std::path::{Path, PathBuf};

use kvorum_quiz::path::PathProgress;
use kvorum_quiz::{Attempt, AttemptKind, Bank, Record};
use tempfile::TempDir;

use super::{all, exported};

/// A database with three answers in the first schema, which didn't store misconceptions.
const V1: &[u8] = include_bytes!("../../fixtures/record-v1.sqlite");

/// A database in the second schema, which didn't store forecasts. Of its five quiz answers, one is correct and one
/// shows a misconception.
const V2: &[u8] = include_bytes!("../../fixtures/record-v2.sqlite");

/// A database from release 0.1.0, with quiz, exam and poll answers, a study plan, and a lesson reset.
const V3: &[u8] = include_bytes!("../../fixtures/record-v3.sqlite");

/// The export of `V3`, as release 0.1.0 wrote it.
const V3_LINES: &str = include_str!("../../fixtures/record-v3.jsonl");

/// Written by release 53f1c7c with these commands, where every question was answered with `1`:
///
/// ```text
/// kvorum quiz --lesson 2 --count 4 --seed 3
/// kvorum quiz --lesson 3 --count 3 --seed 5
/// kvorum quiz --exam --count 2 --seed 1
/// kvorum quiz --poll --lesson 4
/// kvorum plan --interview 2027-03-01 --minutes 40
/// kvorum progress reset --lesson 3
/// ```
const RELEASE_53F1C7C: &[u8] = include_bytes!("../../fixtures/record-53f1c7c.sqlite");

/// The output of that release's `kvorum progress export`.
const RELEASE_53F1C7C_LINES: &str = include_str!("../../fixtures/record-53f1c7c.jsonl");

/// Written by release 18a8fc54, which imported two or more right answers for each unit, and then showed "30 of 30 learned".
/// Wherever a unit has questions that it no longer asks, those are its latest answers.
const RELEASE_18A8FC54: &[u8] = include_bytes!("../../fixtures/record-18a8fc54.sqlite");

fn in_v1(at_ms: i64) -> Attempt {
    let item = "0c2d8d1e-8f0b-4b3e-9f5e-2f6f0a1b7c11";
    Attempt {
        revision: "0".to_owned(),
        right: true,
        ..Attempt::new(AttemptKind::Quiz, item, 2, at_ms)
    }
}

/// Writes a database fixture to a temporary folder, and asserts that its schema version is `written_by`.
fn placed(bytes: &[u8], written_by: i64) -> (TempDir, PathBuf) {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    fs::write(&path, bytes).unwrap();
    assert_eq!(
        version(&path),
        written_by,
        "the fixture must stay what that build wrote"
    );
    (folder, path)
}

fn version(path: &Path) -> i64 {
    let other = rusqlite::Connection::open(path).unwrap();
    other
        .pragma_query_value(None, "user_version", |row| row.get(0))
        .unwrap()
}

#[test]
fn a_version_1_database_keeps_its_answers_and_accepts_new_ones() {
    let (folder, path) = placed(V1, 1);
    let newer = Attempt {
        misconceptions: vec!["perfect-balance".to_owned()],
        ..in_v1(9)
    };
    let record = Record::open(&path).unwrap();
    record.append(&newer).unwrap();
    assert_eq!(all(&record), [in_v1(0), in_v1(1), in_v1(2), newer]);
    drop(record);

    let fresh = folder.path().join("fresh.sqlite");
    drop(Record::open(&fresh).unwrap());
    assert_eq!(version(&path), version(&fresh));
}

#[test]
fn a_version_2_database_keeps_its_answers_and_rebuilds_derived_state() {
    let (_folder, path) = placed(V2, 2);
    let record = Record::open(&path).unwrap();
    let attempts = all(&record);
    let right: Vec<bool> = attempts.iter().map(|attempt| attempt.right).collect();
    assert_eq!(right, [false, false, false, false, true]);
    assert!(attempts.iter().all(|attempt| attempt.forecast.is_none()));
    assert_eq!(record.items(AttemptKind::Quiz).unwrap().len(), 5);
    let learner = record.learner().unwrap();
    let state = learner.item(&attempts[4].item).unwrap();
    assert_eq!((state.answers, state.last_right), (1, true));
    assert!(learner.ability(2) < 0.0, "four of five were wrong");
    let weak = record.weak_misconceptions().unwrap();
    assert_eq!(weak[0].misconception, "order-decides-load");
}

#[test]
fn a_database_and_an_export_from_release_0_1_0_load_without_loss() {
    let (folder, path) = placed(V3, 3);
    let record = Record::open(&path).unwrap();
    assert_eq!(record.count().unwrap(), 13);
    assert_eq!(exported(&record), V3_LINES);
    let imported = Record::open(&folder.path().join("other.sqlite")).unwrap();
    let taken = imported.import(&mut V3_LINES.as_bytes()).unwrap();
    assert_eq!((taken.answers, taken.marks), (13, 2));
    assert_eq!(exported(&imported), V3_LINES);
    assert_eq!(record.learner().unwrap(), imported.learner().unwrap());

    // The first new answer takes the database out of WAL mode, so the main file then holds all the data.
    assert!(record.may_be_missing_wal(), "a log may have been there");
    record.append(&in_v1(9)).unwrap();
    drop(record);
    assert_eq!(fs::read(&path).unwrap()[18..20], [1, 1]);
    assert!(!Record::open(&path).unwrap().may_be_missing_wal());
}

#[test]
fn a_progress_database_of_release_53f1c7c_opens_complete_and_accepts_answers() {
    let (folder, path) = placed(RELEASE_53F1C7C, 3);
    let record = Record::open(&path).unwrap();
    assert_eq!(record.count().unwrap(), 10);
    assert_eq!(exported(&record), RELEASE_53F1C7C_LINES);

    // The scores that the release stored must equal those that are computed from its answers today.
    let imported = Record::open(&folder.path().join("other.sqlite")).unwrap();
    let taken = imported
        .import(&mut RELEASE_53F1C7C_LINES.as_bytes())
        .unwrap();
    assert_eq!((taken.answers, taken.marks), (10, 2));
    assert_eq!(record.learner().unwrap(), imported.learner().unwrap());

    record.append(&in_v1(9)).unwrap();
    drop(record);
    assert_eq!(Record::open(&path).unwrap().count().unwrap(), 11);
}

#[test]
fn every_unit_that_release_18a8fc54_counted_as_learned_still_is() {
    let (_folder, path) = placed(RELEASE_18A8FC54, 3);
    let record = Record::open(&path).unwrap();
    let now_ms = all(&record).last().unwrap().at_ms;
    let progress = PathProgress::load(&record, &Bank::embedded().unwrap(), now_ms).unwrap();
    assert_eq!(progress.learned_count(), 30);
}

#[test]
fn a_migrated_database_has_the_same_schema_as_a_new_one() {
    let folder = TempDir::new().unwrap();
    let climbed = folder.path().join("climbed.sqlite");
    let fresh = folder.path().join("fresh.sqlite");
    let schema = |path: &Path| -> Vec<String> {
        drop(Record::open(path).unwrap());
        let other = rusqlite::Connection::open(path).unwrap();
        let mut select = other
            .prepare("SELECT sql FROM sqlite_schema ORDER BY name")
            .unwrap();
        let rows = select.query_map([], |row| row.get(0)).unwrap();
        rows.collect::<Result<_, _>>().unwrap()
    };
    for older in [V1, V2, V3, RELEASE_53F1C7C, RELEASE_18A8FC54] {
        fs::write(&climbed, older).unwrap();
        assert_eq!(schema(&climbed), schema(&fresh));
    }
}

#[test]
fn answers_are_salvaged_from_a_database_that_was_never_migrated() {
    let (folder, path) = placed(RELEASE_53F1C7C, 3);
    let next = Record::open(&folder.path().join("next.sqlite")).unwrap();
    assert_eq!(next.salvage(&path).unwrap(), 10);
}

#[test]
fn a_failed_migration_is_rolled_back() {
    let (_folder, path) = placed(V1, 1);
    let other = rusqlite::Connection::open(&path).unwrap();
    // The second migration adds a column and then creates this index. Taking the index's name makes it fail halfway.
    other
        .execute_batch("CREATE INDEX attempt_by_item ON attempt (lesson)")
        .unwrap();
    drop(other);
    Record::open(&path).unwrap_err();
    assert_eq!(version(&path), 1);
    let other = rusqlite::Connection::open(&path).unwrap();
    other.execute_batch("DROP INDEX attempt_by_item").unwrap();
    drop(other);
    assert_eq!(all(&Record::open(&path).unwrap()).len(), 3);
}
