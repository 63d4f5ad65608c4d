//! Tests the progress database with concurrent processes, a killed process, and a process without write permission.
//!
//! Each test runs this test binary as a child process, and passes the child's role in an environment variable.

use std::env;
use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::os::unix::fs::{FileExt as _, MetadataExt as _, PermissionsExt, symlink};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use kvorum_quiz::{Attempt, Record, RecordError};
use tempfile::TempDir;

use super::all;

const PART: &str = "KVORUM_TEST_PART";
/// The name of a child that opens the database for reading.
const READER: &str = "reader";
/// The name prefix of a child that moves a corrupt database aside and opens a new one.
const MOVER: &str = "mover";
const NOBODY: u32 = 65_534;

fn attempt(item: &str, at_ms: i64) -> Attempt {
    super::attempt(item, 2, true, at_ms)
}

/// The entry point of a child process, not a real test. It reads `COUNT NAME PATH` from `KVORUM_TEST_PART`.
#[test]
fn child() {
    let Ok(part) = env::var(PART) else { return };
    let mut words = part.splitn(3, ' ');
    let count: i64 = words.next().unwrap().parse().unwrap();
    let name = words.next().unwrap();
    let path = Path::new(words.next().unwrap());
    let opened = match name {
        READER => Record::open_to_read(path),
        _ if name.starts_with(MOVER) => Record::open(path).or_else(|error| match error {
            RecordError::Damaged { .. } => {
                Record::set_aside(path)?;
                Record::open(path)
            }
            other => Err(other),
        }),
        _ => Record::open(path),
    };
    let record = match opened {
        Ok(record) => record,
        Err(error) => {
            println!("\nrefused {error}");
            return;
        }
    };
    if name == READER {
        println!("\nread {}", all(&record).len());
    }
    for at_ms in 0..count {
        match record.append(&attempt(name, at_ms)) {
            Ok(_) => println!("\nsaved {at_ms}"),
            Err(error) => println!("\nrefused {error}"),
        }
    }
}

fn start(count: i64, name: &str, path: &Path, user: Option<u32>) -> Child {
    let mut command = Command::new(env::current_exe().unwrap());
    command
        .args([
            "--exact",
            "record::processes::child",
            "--nocapture",
            "--test-threads=1",
        ])
        .env(PART, format!("{count} {name} {}", path.display()))
        .stdout(Stdio::piped());
    if let Some(user) = user {
        command.uid(user);
    }
    command.spawn().unwrap()
}

fn finish(child: Child) -> String {
    let output = child.wait_with_output().unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn four_processes_can_open_and_write_one_new_database() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    let names = ["a", "b", "c", "d"];
    let children = names.map(|name| start(25, name, &path, None));
    for child in children {
        let said = finish(child);
        assert!(!said.contains("refused"), "{said}");
    }
    let record = Record::open(&path).unwrap();
    for name in names {
        let mut times = all(&record);
        times.retain(|one| one.item == name);
        let times: Vec<i64> = times.iter().map(|one| one.at_ms).collect();
        assert_eq!(times, Vec::from_iter(0..25), "{name}");
    }
}

/// Eight processes race to create the same database, in several rounds. Every setup step must wait for the lock instead
/// of failing.
#[test]
fn many_processes_can_create_the_same_database_concurrently() {
    for _ in 0..12 {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let names = ["a", "b", "c", "d", "e", "f", "g", "h"];
        let children = names.map(|name| start(1, name, &path, None));
        for child in children {
            let said = finish(child);
            assert!(said.contains("saved 0"), "{said}");
        }
        assert_eq!(Record::open(&path).unwrap().count().unwrap(), 8);
    }
}

#[test]
fn saved_answers_survive_sigkill() {
    for round in 0..20 {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let mut child = start(i64::MAX, "a", &path, None);
        let mut seen = 0;
        for line in BufReader::new(child.stdout.take().unwrap()).lines() {
            if line.unwrap().starts_with("saved ") {
                seen += 1;
            }
            if seen == 5 + round * 3 {
                break;
            }
        }
        child.kill().unwrap();
        child.wait().unwrap();
        let record = Record::open(&path).unwrap();
        let times: Vec<i64> = all(&record).iter().map(|one| one.at_ms).collect();
        assert!(
            times.len() >= seen,
            "{seen} were reported saved, {} are there",
            times.len()
        );
        assert_eq!(times, Vec::from_iter(0..times.len() as i64));
        record.append(&attempt("after", 0)).unwrap();
    }
}

/// Four processes find the database corrupt at the same time. Only one moves it aside, and all four write to its
/// replacement without losing an answer.
#[test]
fn concurrent_processes_quarantine_a_corrupt_database_only_once() {
    for round in 0..5 {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let record = Record::open(&path).unwrap();
        for at_ms in 0..40 {
            record.append(&attempt("old", at_ms)).unwrap();
        }
        drop(record);
        let file = fs::OpenOptions::new().write(true).open(&path).unwrap();
        file.write_all_at(&[0xA5; 64], 3 * 4096).unwrap();
        let children =
            ["a", "b", "c", "d"].map(|name| start(9, &format!("{MOVER}-{name}"), &path, None));
        for child in children {
            let said = finish(child);
            assert!(!said.contains("refused"), "round {round}: {said}");
        }
        assert_eq!(Record::open(&path).unwrap().count().unwrap(), 4 * 9);
        assert_eq!(
            fs::read_dir(folder.path()).unwrap().count(),
            2,
            "round {round}"
        );
    }
}

/// Returns the user id of `nobody` for the child if the tests run as root, because root ignores file permissions.
fn without_rights(folder: &Path) -> Option<u32> {
    (fs::metadata(folder).unwrap().uid() == 0).then_some(NOBODY)
}

fn allow(path: &Path, mode: u32) {
    fs::set_permissions(path, PermissionsExt::from_mode(mode)).unwrap();
}

#[test]
fn writing_in_a_read_only_directory_fails_with_an_actionable_error() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("record.sqlite");
    drop(Record::open(&path).unwrap());
    let user = without_rights(folder.path());
    allow(folder.path(), 0o555);
    let on_existing = finish(start(1, "a", &path, user));
    let on_new = finish(start(1, "a", &folder.path().join("other.sqlite"), user));
    allow(folder.path(), 0o755);
    for said in [on_existing, on_new] {
        assert!(
            said.contains("refused cannot write your progress database"),
            "{said}"
        );
        assert!(said.contains("--db FILE"), "{said}");
        assert!(!said.contains("saved"), "{said}");
    }
}

#[test]
fn a_read_only_database_can_be_read() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("it's 100% my record?.sqlite");
    let record = Record::open(&path).unwrap();
    for at_ms in 0..3 {
        record.append(&attempt("a", at_ms)).unwrap();
    }
    let user = without_rights(folder.path());
    let read = || {
        allow(folder.path(), 0o555);
        allow(&path, 0o444);
        let said = finish(start(1, READER, &path, user));
        allow(&path, 0o644);
        allow(folder.path(), 0o755);
        said
    };
    // Read once while the writer still has the database open, and once after it has closed it.
    let beside_its_writer = read();
    drop(record);
    let alone = read();
    for said in [beside_its_writer, alone] {
        assert!(said.contains("read 3"), "{said}");
        assert!(
            said.contains("refused cannot write your progress database"),
            "{said}"
        );
        assert!(!said.contains("saved"), "{said}");
    }
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);

    allow(folder.path(), 0o555);
    allow(&path, 0o000);
    let unreadable = finish(start(0, READER, &path, user));
    let absent = finish(start(1, READER, &folder.path().join("none.sqlite"), user));
    allow(&path, 0o644);
    allow(folder.path(), 0o755);
    assert!(
        unreadable.contains("refused cannot read your progress database"),
        "{unreadable}"
    );
    assert!(unreadable.contains("--db FILE"), "{unreadable}");
    assert!(absent.contains("read 0"), "{absent}");
    assert!(!absent.contains("saved"), "{absent}");
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
}

/// A read-only database with an old schema is migrated in memory.
#[test]
fn a_read_only_database_with_an_older_schema_can_be_read() {
    for (older, answers) in [
        (&include_bytes!("../../fixtures/record-v1.sqlite")[..], 3),
        (&include_bytes!("../../fixtures/record-v2.sqlite")[..], 5),
    ] {
        let folder = TempDir::new().unwrap();
        let path = folder.path().join("record.sqlite");
        let mut file = fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(&path)
            .unwrap();
        file.write_all(older).unwrap();
        let user = without_rights(folder.path());
        allow(&path, 0o444);
        allow(folder.path(), 0o555);
        let said = finish(start(1, READER, &path, user));
        allow(folder.path(), 0o755);
        assert!(said.contains(&format!("read {answers}")), "{said}");
        assert!(
            said.contains("refused cannot write your progress database"),
            "{said}"
        );
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}

/// Release 0.1.0 kept the latest answers in a write-ahead log (WAL). The WAL is next to the symlink's target, not next
/// to the symlink.
#[test]
fn a_symlinked_database_is_read_with_its_wal() {
    let folder = TempDir::new().unwrap();
    let (there, link) = (
        folder.path().join("there.sqlite"),
        folder.path().join("link.sqlite"),
    );
    let record = Record::open(&there).unwrap();
    record.append(&attempt("a", 1)).unwrap();
    drop(record);
    let open = rusqlite::Connection::open(&there).unwrap();
    open.pragma_update(None, "journal_mode", "wal").unwrap();
    let late = "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right, elapsed_ms, hints)
                VALUES (2, 'quiz', 'late', 'r', 2, 0, '', 1, 0, 0)";
    open.execute(late, []).unwrap();
    symlink(&there, &link).unwrap();
    let said = finish(start(0, READER, &link, None));
    assert!(said.contains("read 2"), "{said}");
    let said = finish(start(1, "writer", &link, None));
    assert!(said.contains("saved 0"), "{said}");
    drop(open);
    let record = Record::open(&link).unwrap();
    record.append(&attempt("a", 3)).unwrap();
    assert_eq!(record.count().unwrap(), 4);
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 2);
}
