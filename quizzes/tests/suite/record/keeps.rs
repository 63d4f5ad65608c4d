//! Checks that the progress database returns the answers that it stored, counts them correctly, and is append-only.

use kvorum_quiz::record::{ANSWER_CHARS_MAX, InterviewPlan, LessonCount, Reset};
use kvorum_quiz::{Attempt, AttemptFilter, AttemptKind, Record, RecordError};

use super::{all, attempt, fresh};

#[test]
fn answers_are_intact_after_reopening() {
    let (_folder, record) = fresh();
    let first = Attempt {
        seed: 4_294_967_295,
        elapsed_ms: 12_345,
        hints: 1,
        confidence: Some(70),
        ..attempt("a", 2, true, 1000)
    };
    let second = Attempt {
        kind: AttemptKind::Exercise,
        ..attempt("b", 3, false, 2000)
    };
    let ids = [&first, &second].map(|attempt| record.append(attempt).unwrap());
    assert!(ids[0] < ids[1]);
    let path = record.path().to_path_buf();
    drop(record);
    assert_eq!(all(&Record::open(&path).unwrap()), [first, second]);
}

#[test]
fn a_filter_returns_only_matching_attempts() {
    let (_folder, record) = fresh();
    for (kind, item, lesson) in [
        (AttemptKind::Quiz, "a", 2),
        (AttemptKind::Quiz, "b", 3),
        (AttemptKind::Mock, "interview/a", 2),
    ] {
        record.append(&Attempt::new(kind, item, lesson, 1)).unwrap();
    }
    let all = AttemptFilter::default;
    for (filter, count) in [
        (all(), 3),
        (
            AttemptFilter {
                lesson: Some(2),
                ..all()
            },
            2,
        ),
        (
            AttemptFilter {
                kind: Some(AttemptKind::Mock),
                ..all()
            },
            1,
        ),
        (
            AttemptFilter {
                item: Some("b".to_owned()),
                ..all()
            },
            1,
        ),
        (
            AttemptFilter {
                item_prefix: Some("interview/".to_owned()),
                ..all()
            },
            1,
        ),
    ] {
        assert_eq!(record.attempts(&filter).unwrap().len(), count, "{filter:?}");
    }
}

#[test]
fn lesson_counts_cover_all_answers_and_item_state_tracks_the_latest() {
    let (_folder, record) = fresh();
    for (item, lesson, right, at_ms) in [
        ("a", 2, false, 10),
        ("a", 2, true, 20),
        ("b", 2, true, 30),
        ("b", 2, false, 40),
        ("d", 2, false, 50),
        ("d", 2, true, 60),
        ("c", 4, true, 5),
    ] {
        record.append(&attempt(item, lesson, right, at_ms)).unwrap();
    }
    let count = |lesson, asked, right, distinct, last_ms| LessonCount {
        lesson,
        asked,
        right,
        distinct,
        ever_known: distinct,
        last_ms,
    };
    assert_eq!(
        record.lesson_counts(AttemptKind::Quiz).unwrap(),
        [count(2, 6, 3, 3, 60), count(4, 1, 1, 1, 5)]
    );
    let items = record.items(AttemptKind::Quiz).unwrap();
    let latest = items
        .iter()
        .map(|(item, state)| (item.as_str(), state.answers, state.last_right));
    assert_eq!(
        latest.collect::<Vec<_>>(),
        [
            ("a", 2, true),
            ("b", 2, false),
            ("c", 1, true),
            ("d", 2, true)
        ]
    );
}

#[test]
fn sql_statements_cannot_update_or_delete_answers() {
    let (_folder, mut record) = fresh();
    record.append(&attempt("a", 2, true, 1)).unwrap();
    let plan = InterviewPlan {
        at_ms: 2,
        interview_ms: 9,
        minutes: 20,
    };
    record.keep_plan(&plan).unwrap();
    record
        .reset_lesson(Reset {
            at_ms: 2,
            lesson: 9,
        })
        .unwrap();
    let path = record.path().to_path_buf();
    let before = all(&record);
    drop(record);

    let other = rusqlite::Connection::open(&path).unwrap();
    for statement in [
        "UPDATE attempt SET is_right = 0",
        "DELETE FROM attempt",
        "INSERT OR REPLACE INTO attempt SELECT id, at_ms, kind, 'forged', revision, lesson, seed, answer,
             is_right, elapsed_ms, hints, confidence,
             misconceptions, difficulty, guess, forecast, exam, missed FROM attempt",
        "UPDATE plan SET minutes = 1",
        "DELETE FROM reset_mark",
    ] {
        let refused = other.execute(statement, []).unwrap_err().to_string();
        assert!(refused.contains("append-only"), "{statement}: {refused}");
    }
    drop(other);
    assert_eq!(all(&Record::open(&path).unwrap()), before);
}

#[test]
fn an_invalid_answer_is_rejected_and_existing_answers_are_kept() {
    let (_folder, record) = fresh();
    record.append(&attempt("a", 2, true, 1)).unwrap();
    for wrong in [
        attempt("", 2, true, 1),
        attempt("a", 0, true, 1),
        attempt("a", 2, true, -1),
        Attempt {
            confidence: Some(101),
            ..attempt("a", 2, true, 1)
        },
    ] {
        let error = record.append(&wrong).unwrap_err();
        assert!(
            matches!(error, RecordError::Refused { .. }),
            "{wrong:?}: {error}"
        );
    }
    let beyond_sqlite = Attempt {
        seed: u64::MAX,
        ..attempt("a", 2, true, 1)
    };
    assert!(record.append(&beyond_sqlite).is_err());
    assert_eq!(all(&record).len(), 1);
}

#[test]
fn an_oversized_answer_is_truncated_at_a_character_boundary() {
    let (_folder, record) = fresh();
    let novel = Attempt {
        answer: "é".repeat(1_000_000),
        ..attempt("a", 2, true, 1)
    };
    record.append(&novel).unwrap();
    assert_eq!(all(&record)[0].answer, "é".repeat(ANSWER_CHARS_MAX));
}

/// Users may copy only the main database file, even while a quiz has it open.
#[test]
fn a_file_copy_of_an_open_database_has_every_answer() {
    let (folder, record) = fresh();
    for at_ms in 0..9 {
        record.append(&attempt("a", 2, true, at_ms)).unwrap();
        let copy = folder.path().join(format!("copy-{at_ms}.sqlite"));
        std::fs::copy(record.path(), &copy).unwrap();
        let copy = Record::open(&copy).unwrap();
        copy.check().unwrap();
        assert_eq!(copy.count().unwrap(), at_ms as u64 + 1);
        assert!(!copy.may_be_missing_wal());
    }
}

#[test]
fn the_database_uses_a_rollback_journal_and_has_the_kvorum_application_id() {
    let (_folder, record) = fresh();
    let other = rusqlite::Connection::open(record.path()).unwrap();
    let number = |name: &str| -> i64 {
        other
            .pragma_query_value(None, name, |row| row.get(0))
            .unwrap()
    };
    let mode = other.pragma_query_value(None, "journal_mode", |row| row.get::<_, String>(0));
    assert_eq!(mode.unwrap(), "delete");
    assert_eq!(
        number("application_id"),
        i64::from(u32::from_be_bytes(*b"KVOR"))
    );
    assert!(number("user_version") >= 1);
    let strict: i64 = other
        .query_row(
            "SELECT strict FROM pragma_table_list WHERE name = 'attempt'",
            [],
            |row| row.get(0),
        )
        .unwrap();
    assert_eq!(strict, 1);
}

#[test]
fn a_misconception_stays_open_until_its_questions_are_answered_without_it() {
    let (_folder, record) = fresh();
    let shows = |item: &str, misconceptions: &[&str], at_ms| Attempt {
        misconceptions: misconceptions.iter().map(|&id| id.to_owned()).collect(),
        ..attempt(item, 2, misconceptions.is_empty(), at_ms)
    };
    for answer in [
        shows("a", &["perfect-balance"], 1),
        shows("b", &["perfect-balance", "vnodes-cure-hot-key"], 2),
        shows("c", &["healed"], 3),
        shows("c", &[], 4),
        shows("a", &["perfect-balance"], 5),
        shows("b", &["vnodes-cure-hot-key"], 6),
    ] {
        record.append(&answer).unwrap();
    }
    let weak = record.weak_misconceptions().unwrap();
    let told = weak
        .iter()
        .map(|one| (one.misconception.as_str(), one.shown, one.open));
    assert_eq!(
        told.collect::<Vec<_>>(),
        [("perfect-balance", 3, 1), ("vnodes-cure-hot-key", 2, 1)]
    );
}
