//! Checks that a file is rejected with a helpful message, and left unchanged, unless it is a valid progress database
//! with a known schema version.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::thread;
use std::time::Duration;

use kvorum_quiz::{Attempt, AttemptFilter, AttemptKind, Record, RecordError};
use proptest::prelude::*;
use tempfile::TempDir;

use super::all;

fn attempt(at_ms: i64) -> Attempt {
    Attempt {
        answer: "x".repeat(200),
        ..super::attempt(&format!("item-{at_ms}"), 2, true, at_ms)
    }
}

/// Creates a database with `answers` answers, in a single file without a write-ahead log (WAL).
fn written(folder: &TempDir, answers: i64) -> PathBuf {
    let path = folder.path().join("it's a record.sqlite");
    let record = Record::open(&path).unwrap();
    for at_ms in 0..answers {
        record.append(&attempt(at_ms)).unwrap();
    }
    drop(record);
    assert!(!companion(&path, "-wal").exists());
    path
}

fn companion(path: &Path, suffix: &str) -> PathBuf {
    PathBuf::from(format!("{}{suffix}", path.display()))
}

fn refusal(path: &Path) -> RecordError {
    let before = fs::read(path).unwrap();
    let error = Record::open(path).unwrap_err();
    assert_eq!(
        fs::read(path).unwrap(),
        before,
        "the refused file changed: {error}"
    );
    error
}

#[test]
fn a_non_database_file_is_rejected_and_not_moved() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("notes.txt");
    let notes = "Ask about the write path. attempt, record, KVOR.\n".repeat(200);
    let picture = [&b"\x89PNG\r\n\x1a\n"[..], &[0; 9000]].concat();
    for bytes in [
        notes.as_bytes(),
        &picture,
        b"x",
        b"buy milk, eggs, bread",
        &[0; 4096],
    ] {
        fs::write(&path, bytes).unwrap();
        let error = refusal(&path);
        assert!(matches!(error, RecordError::NotARecord { .. }), "{error}");
        let message = error.to_string();
        assert!(message.contains("left unchanged"), "{message}");
        let aside = Record::set_aside(&path).unwrap_err();
        assert!(matches!(aside, RecordError::NotARecord { .. }), "{aside}");
        assert_eq!(fs::read(&path).unwrap(), bytes);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}

/// Creates a database as release 0.1.0 leaves it when killed, with the latest answers still in the WAL.
fn killed(folder: &TempDir) -> PathBuf {
    let path = written(folder, 40);
    let open = rusqlite::Connection::open(&path).unwrap();
    open.pragma_update(None, "journal_mode", "wal").unwrap();
    open.execute_batch(
        "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right, elapsed_ms, hints)
         SELECT at_ms + 1000, kind, 'late-' || item, revision, lesson, seed, answer, 1, 0, 0 FROM attempt",
    )
    .unwrap();
    let copy = folder.path().join("killed.sqlite");
    for suffix in ["", "-wal"] {
        fs::copy(companion(&path, suffix), companion(&copy, suffix)).unwrap();
    }
    copy
}

#[test]
fn a_corrupt_database_is_quarantined_unchanged_with_its_wal() {
    let folder = TempDir::new().unwrap();
    let path = killed(&folder);
    let mut bytes = fs::read(&path).unwrap();
    bytes[3 * 4096..][..64].fill(0xA5);
    // The file must be treated as a corrupt database even if its header is overwritten.
    for header in [None, Some(0xA5)] {
        if let Some(header) = header {
            bytes[..100].fill(header);
        }
        let log = companion(&path, "-wal");
        let latest = fs::read(companion(&folder.path().join("killed.sqlite"), "-wal"));
        let latest = latest.unwrap_or_else(|_| b"a log".to_vec());
        fs::write(&path, &bytes).unwrap();
        fs::write(&log, &latest).unwrap();
        let error = refusal(&path);
        assert!(matches!(error, RecordError::Damaged { .. }), "{error}");
        assert_eq!(fs::read(&log).unwrap(), latest, "the log is as it was");

        // After the corrupt database is moved aside, new answers go to a replacement at the same path.
        let aside = Record::set_aside(&path).unwrap().unwrap();
        assert!(!path.exists() && !log.exists());
        Record::open(&path).unwrap().append(&attempt(1)).unwrap();
        assert!(aside.ends_with("killed.sqlite.damaged-1/killed.sqlite"));
        assert_eq!(fs::read(&aside).unwrap(), bytes);
        assert_eq!(fs::read(companion(&aside, "-wal")).unwrap(), latest);
        // A second caller finds the valid replacement and leaves it in place.
        assert_eq!(Record::set_aside(&path).unwrap(), None);
        assert_eq!(Record::open(&path).unwrap().count().unwrap(), 1);
        fs::remove_file(&path).unwrap();
        fs::remove_dir_all(aside.parent().unwrap()).unwrap();
    }
}

#[test]
fn most_answers_are_salvaged_from_a_truncated_database() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 200);
    let sound = fs::read(&path).unwrap();
    fs::write(&path, &sound[..sound.len() * 3 / 4]).unwrap();
    let aside = Record::set_aside(&path).unwrap().unwrap();
    let saved = Record::open(&path).unwrap().salvage(&aside).unwrap();
    assert!(saved > 100, "{saved}");
}

#[test]
fn readable_answers_are_salvaged_from_a_corrupt_database_into_the_new_one() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 200);
    let sound = fs::read(&path).unwrap();
    let pages = sound.len() / 4096;
    for page in [0, 3, pages / 2, pages - 1] {
        let mut bytes = sound.clone();
        // Skip the 100-byte file header at the start of the first page.
        let begin = if page == 0 { 100 } else { page * 4096 };
        bytes[begin..][..64].fill(0xA5);
        fs::write(&path, &bytes).unwrap();
        let aside = Record::set_aside(&path).unwrap().unwrap();
        let next = Record::open(&path).unwrap();
        let saved = next.salvage(&aside).unwrap();
        assert_eq!(saved, next.count().unwrap());
        println!("page {page}: {saved} of 200 answers");
        assert!(page == 0 || saved > 150, "page {page}: {saved}");
        next.check().unwrap();
        assert_eq!(next.salvage(&aside).unwrap(), 0, "nothing comes twice");
        assert_eq!(fs::read(&aside).unwrap(), bytes);
        fs::remove_file(&path).unwrap();
    }
}

#[test]
fn an_open_handle_writes_to_the_new_database_after_a_quarantine() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 40);
    let open = Record::open(&path).unwrap();
    open.append(&attempt(100)).unwrap();
    let mut bytes = fs::read(&path).unwrap();
    bytes[5 * 4096..][..64].fill(0xA5);
    fs::write(&path, &bytes).unwrap();
    Record::set_aside(&path).unwrap().unwrap();
    open.append(&attempt(101)).unwrap();
    let next = Record::open(&path).unwrap();
    next.append(&attempt(102)).unwrap();
    open.append(&attempt(103)).unwrap();
    let times = |record| -> Vec<i64> { all(record).iter().map(|one| one.at_ms).collect() };
    assert_eq!(times(&next), [101, 102, 103]);
    assert_eq!(times(&open), [101, 102, 103]);
}

/// SQLite finds a rollback journal by its path. A connection to the moved database could therefore mistake the
/// replacement's journal for one left by a crash.
#[test]
fn a_reader_of_a_quarantined_database_leaves_the_new_journal_intact() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 3);
    let open = Record::open(&path).unwrap();
    fs::rename(&path, folder.path().join("aside")).unwrap();
    Record::open(&path).unwrap().append(&attempt(7)).unwrap();
    let writer = rusqlite::Connection::open(&path).unwrap();
    // With fsync off, the journal looks valid from its first write. Normally it looks valid only during a commit.
    let begun = "PRAGMA synchronous = off; BEGIN; CREATE TABLE other (one)";
    writer.execute_batch(begun).unwrap();
    let count = open.count();
    writer.execute_batch("COMMIT").unwrap();
    assert_eq!(count.unwrap(), 1);
}

/// The read starts while there is no file at the database's path. By the time SQLite looks for a rollback journal,
/// another thread may have created the replacement database.
#[cfg(unix)]
#[test]
fn a_database_created_during_a_read_of_the_quarantined_one_keeps_its_journal() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 3);
    let open = Record::open(&path).unwrap();
    // This exclusive lock blocks the reader inside SQLite, just before it looks for a journal.
    let obstacle = rusqlite::Connection::open(&path).unwrap();
    obstacle.execute_batch("BEGIN EXCLUSIVE").unwrap();
    fs::rename(&path, folder.path().join("aside")).unwrap();
    let head_start = Duration::from_millis(300);
    thread::scope(|scope| {
        let reader = scope.spawn(move || open.count());
        thread::sleep(head_start);
        let writer = scope.spawn(|| {
            Record::open(&path).unwrap();
            let writer = rusqlite::Connection::open(&path).unwrap();
            let begun = "PRAGMA synchronous = off; BEGIN; CREATE TABLE other (one)";
            writer.execute_batch(begun).unwrap();
            writer
        });
        thread::sleep(head_start * 3);
        drop(obstacle);
        let (count, writer) = (reader.join().unwrap(), writer.join().unwrap());
        writer.execute_batch("COMMIT").unwrap();
        // On a busy machine, the reader may run after the writer, and then reads the empty replacement.
        assert!(matches!(count, Ok(3 | 0)), "{count:?}");
    });
}

#[test]
fn a_database_cannot_be_opened_while_it_is_being_quarantined() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 3);
    let mover = fs::OpenOptions::new()
        .read(true)
        .open(folder.path())
        .unwrap();
    mover.lock().unwrap();
    for opened in [Record::open(&path), Record::open_to_read(&path)] {
        assert!(matches!(opened, Err(RecordError::Locked { .. })));
    }
}

#[test]
fn an_emptied_database_is_reported_as_corrupt_and_its_wal_is_preserved() {
    let folder = TempDir::new().unwrap();
    let path = killed(&folder);
    fs::write(&path, "").unwrap();
    let log = fs::read(companion(&path, "-wal")).unwrap();
    let error = refusal(&path);
    assert!(matches!(error, RecordError::Damaged { .. }), "{error}");
    assert_eq!(fs::read(companion(&path, "-wal")).unwrap(), log);
}

/// To keep startup fast, opening a large database verifies only part of it. An explicit check finds the corruption.
#[test]
fn an_integrity_check_finds_corruption_deep_in_a_large_database() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    let record = Record::open(&path).unwrap();
    let lines: Vec<String> = (0..30_000)
        .map(|at_ms| serde_json::json!({ "attempt": attempt(at_ms) }).to_string())
        .collect();
    record.import(&mut lines.join("\n").as_bytes()).unwrap();
    record.check().unwrap();
    drop(record);
    let sound = fs::read(&path).unwrap();
    assert!(sound.len() > 4 * 1024 * 1024, "{}", sound.len());
    let mut scribbled = sound.clone();
    let depth = 100 * 4096;
    scribbled[depth..depth + 64].fill(0xA5);
    fs::write(&path, &scribbled).unwrap();
    let checked = Record::open(&path).and_then(|record| record.check());
    assert!(
        matches!(checked, Err(RecordError::Damaged { .. })),
        "{checked:?}"
    );
    // The pages that a session needs immediately are verified on every open.
    let mut first_page = sound;
    first_page[100..160].fill(0xA5);
    fs::write(&path, &first_page).unwrap();
    let opened = Record::open(&path);
    assert!(
        matches!(opened, Err(RecordError::Damaged { .. })),
        "{opened:?}"
    );
}

#[test]
fn a_truncated_or_overwritten_database_is_reported_as_corrupt() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 200);
    let sound = fs::read(&path).unwrap();
    for keep in [100, 3000, 4096, sound.len() / 2, sound.len() - 4096] {
        fs::write(&path, &sound[..keep]).unwrap();
        let error = refusal(&path);
        assert!(
            matches!(error, RecordError::Damaged { .. }),
            "{keep} of {} bytes: {error}",
            sound.len()
        );
    }
    for page in 1..sound.len() / 4096 {
        let mut scribbled = sound.clone();
        scribbled[page * 4096..][..64].fill(0xA5);
        fs::write(&path, &scribbled).unwrap();
        let error = refusal(&path);
        assert!(
            matches!(error, RecordError::Damaged { .. }),
            "page {page}: {error}"
        );
    }
}

/// The bytes of a valid progress database.
static SOUND: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let folder = TempDir::new().unwrap();
    fs::read(written(&folder, 60)).unwrap()
});

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]
    /// Opening and reading a database with randomly corrupted bytes may fail, but must never panic.
    #[test]
    fn flipped_bytes_never_panic(flips in prop::collection::vec((0_usize..40_000, any::<u8>()), 1..20)) {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let mut bytes = SOUND.clone();
        for (at, value) in flips {
            let at = at % bytes.len();
            bytes[at] = value;
        }
        fs::write(&path, &bytes).unwrap();
        if let Ok(record) = Record::open(&path) {
            let _ = record.attempts(&AttemptFilter::default());
            let _ = record.lesson_counts(AttemptKind::Quiz);
        }
    }
}

#[test]
fn a_database_with_a_newer_schema_version_is_rejected() {
    let folder = TempDir::new().unwrap();
    let path = written(&folder, 3);
    let other = rusqlite::Connection::open(&path).unwrap();
    other.pragma_update(None, "user_version", 99).unwrap();
    drop(other);
    let error = refusal(&path);
    assert!(
        matches!(error, RecordError::Newer { found: 99, .. }),
        "{error}"
    );
    assert!(error.to_string().contains("version 99"), "{error}");
}

#[test]
fn a_database_from_another_program_is_rejected_and_left_unchanged() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("bookmarks.sqlite");
    let other = rusqlite::Connection::open(&path).unwrap();
    other
        .execute_batch("CREATE TABLE bookmark (url TEXT)")
        .unwrap();
    drop(other);
    let error = refusal(&path);
    assert!(matches!(error, RecordError::Foreign { .. }), "{error}");
}

#[test]
fn an_unusable_database_path_is_reported() {
    let folder = TempDir::new().unwrap();
    let error = Record::open(folder.path()).unwrap_err();
    assert!(matches!(error, RecordError::NotAFile { .. }), "{error}");
    let file = folder.path().join("plain");
    fs::write(&file, "").unwrap();
    let error = Record::open(&file.join("record.sqlite")).unwrap_err();
    assert!(matches!(error, RecordError::Folder { .. }), "{error}");
    assert!(error.to_string().contains("--db"), "{error}");
}

#[test]
fn an_empty_file_is_initialized_as_a_database() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    fs::write(&path, "").unwrap();
    Record::open(&path).unwrap().append(&attempt(1)).unwrap();
}
