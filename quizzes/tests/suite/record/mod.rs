//! Tests the learner's progress database (`Record`), including crashes, corruption and migrations.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests place and damage real files"
)]

mod designs;
mod follows;
mod keeps;
mod migrates;
mod plans;
#[cfg(unix)]
mod processes;
mod refuses;
mod stores_agree;

use kvorum_quiz::{Attempt, AttemptFilter, AttemptKind, Record};
use tempfile::TempDir;

fn attempt(item: &str, lesson: u8, right: bool, at_ms: i64) -> Attempt {
    Attempt {
        right,
        answer: "80 %, “about”".to_owned(),
        ..Attempt::new(AttemptKind::Quiz, item, lesson, at_ms)
    }
}

fn fresh() -> (TempDir, Record) {
    let folder = TempDir::new().unwrap();
    let record = Record::open(&folder.path().join("deep/er/record.sqlite")).unwrap();
    (folder, record)
}

/// Returns every answer, oldest first.
fn all(record: &Record) -> Vec<Attempt> {
    let kept = record.attempts(&AttemptFilter::default()).unwrap();
    kept.into_iter().map(|kept| kept.attempt).collect()
}

fn exported(record: &Record) -> String {
    let mut lines = Vec::new();
    record.export(&mut lines).unwrap();
    String::from_utf8(lines).unwrap()
}
