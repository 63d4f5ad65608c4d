//! The schema of the progress database, as a list of migrations. Migration `i` leads from version `i` to `i + 1`.
//!
//! A migration that has been released is never edited. What must change later becomes a new migration, so that a
//! record from any earlier release climbs to today's version, and `tests/suite/record/migrates.rs` proves it
//! on files that those releases wrote.

use rusqlite::{Connection, Transaction, TransactionBehavior};

/// The SQLite application id, "KVOR" in ASCII, which distinguishes our files from other programs' databases.
pub(super) const APPLICATION_ID: i64 = 0x4B56_4F52;

const LADDER: [&str; 4] = [V1, V2, V3, V4];

/// The schema version that this build writes.
pub(super) const VERSION: i64 = LADDER.len() as i64;

/// Schema version 1 stores one row per answer. Triggers keep the table append-only, even against another program's
/// `UPDATE`, `DELETE` or `INSERT OR REPLACE`.
const V1: &str = "
CREATE TABLE attempt (
    id         INTEGER PRIMARY KEY,
    at_ms      INTEGER NOT NULL CHECK (at_ms >= 0),
    kind       TEXT    NOT NULL CHECK (kind IN ('quiz', 'exercise', 'poll', 'mock')),
    item       TEXT    NOT NULL CHECK (length(item) BETWEEN 1 AND 128),
    revision   TEXT    NOT NULL,
    lesson     INTEGER NOT NULL CHECK (lesson BETWEEN 1 AND 99),
    seed       INTEGER NOT NULL CHECK (seed >= 0),
    answer     TEXT    NOT NULL,
    is_right   INTEGER NOT NULL CHECK (is_right IN (0, 1)),
    elapsed_ms INTEGER NOT NULL CHECK (elapsed_ms >= 0),
    hints      INTEGER NOT NULL CHECK (hints >= 0),
    confidence INTEGER CHECK (confidence BETWEEN 0 AND 100)
) STRICT;

CREATE TRIGGER attempt_never_changes BEFORE UPDATE ON attempt
BEGIN SELECT RAISE(ABORT, 'attempt is append-only: a row never changes'); END;

CREATE TRIGGER attempt_never_shrinks BEFORE DELETE ON attempt
BEGIN SELECT RAISE(ABORT, 'attempt is append-only: a row is never deleted'); END;

CREATE TRIGGER attempt_never_replaced BEFORE INSERT ON attempt
WHEN EXISTS (SELECT 1 FROM attempt WHERE id = NEW.id)
BEGIN SELECT RAISE(ABORT, 'attempt is append-only: a row is never replaced'); END;
";

/// Schema version 2 stores the misconceptions that each answer revealed when it was graded, so that later edits to the
/// question don't change its meaning. The index speeds up looking up an item's answers.
const V2: &str = "
ALTER TABLE attempt ADD COLUMN misconceptions TEXT NOT NULL DEFAULT '[]'
    CHECK (json_valid(misconceptions) AND json_type(misconceptions) = 'array');

CREATE INDEX attempt_by_item ON attempt (item, id);
";

/// Schema version 3 adds each answer's predicted probability, append-only tables for resets, merges and plans, and the
/// derived tables. The derived rows can be deleted safely, because [`super::derive`] recomputes them from the answers.
const V3: &str = "
ALTER TABLE attempt ADD COLUMN difficulty INTEGER CHECK (difficulty BETWEEN 1 AND 5);
ALTER TABLE attempt ADD COLUMN guess REAL CHECK (guess BETWEEN 0 AND 1);
ALTER TABLE attempt ADD COLUMN forecast REAL CHECK (forecast BETWEEN 0 AND 1);
ALTER TABLE attempt ADD COLUMN exam INTEGER NOT NULL DEFAULT 0 CHECK (exam IN (0, 1));

-- Answers of this lesson up to this time count no more.
CREATE TABLE reset_mark (
    id     INTEGER PRIMARY KEY,
    at_ms  INTEGER NOT NULL CHECK (at_ms >= 0),
    lesson INTEGER NOT NULL CHECK (lesson BETWEEN 1 AND 99)
) STRICT;

-- Answers up to this number came from several records, and count in the order of their times.
CREATE TABLE merge_mark (up_to INTEGER PRIMARY KEY) STRICT;

-- When the interview is, and how many minutes a day there are; the latest row holds.
CREATE TABLE plan (
    id           INTEGER PRIMARY KEY,
    at_ms        INTEGER NOT NULL CHECK (at_ms >= 0),
    interview_ms INTEGER NOT NULL CHECK (interview_ms >= 0),
    minutes      INTEGER NOT NULL CHECK (minutes BETWEEN 1 AND 1440)
) STRICT;

CREATE TRIGGER reset_mark_never_changes BEFORE UPDATE ON reset_mark
BEGIN SELECT RAISE(ABORT, 'reset_mark is append-only: a row never changes'); END;
CREATE TRIGGER reset_mark_never_shrinks BEFORE DELETE ON reset_mark
BEGIN SELECT RAISE(ABORT, 'reset_mark is append-only: a row is never deleted'); END;
CREATE TRIGGER merge_mark_never_changes BEFORE UPDATE ON merge_mark
BEGIN SELECT RAISE(ABORT, 'merge_mark is append-only: a row never changes'); END;
CREATE TRIGGER merge_mark_never_shrinks BEFORE DELETE ON merge_mark
BEGIN SELECT RAISE(ABORT, 'merge_mark is append-only: a row is never deleted'); END;
CREATE TRIGGER plan_never_changes BEFORE UPDATE ON plan
BEGIN SELECT RAISE(ABORT, 'plan is append-only: a row never changes'); END;
CREATE TRIGGER plan_never_shrinks BEFORE DELETE ON plan
BEGIN SELECT RAISE(ABORT, 'plan is append-only: a row is never deleted'); END;

CREATE TABLE derived_item (
    kind       TEXT    NOT NULL,
    item       TEXT    NOT NULL,
    lesson     INTEGER NOT NULL,
    stability  REAL    NOT NULL,
    difficulty REAL    NOT NULL,
    last_ms    INTEGER NOT NULL,
    answers    INTEGER NOT NULL,
    lapses     INTEGER NOT NULL,
    last_right INTEGER NOT NULL,
    PRIMARY KEY (kind, item)
) STRICT, WITHOUT ROWID;

CREATE TABLE derived_open (
    kind          TEXT NOT NULL,
    item          TEXT NOT NULL,
    misconception TEXT NOT NULL,
    PRIMARY KEY (kind, item, misconception)
) STRICT, WITHOUT ROWID;

CREATE TABLE derived_shown (
    misconception TEXT PRIMARY KEY,
    answers       INTEGER NOT NULL,
    last_ms       INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Lesson 0 is the whole course.
CREATE TABLE derived_rating (
    lesson  INTEGER PRIMARY KEY,
    logits  REAL    NOT NULL,
    answers INTEGER NOT NULL
) STRICT;

-- Answers by the tenth that their forecast fell into: how well forecasts held.
CREATE TABLE derived_forecast (
    tenth    INTEGER PRIMARY KEY,
    answers  INTEGER NOT NULL,
    right    INTEGER NOT NULL,
    foretold REAL    NOT NULL
) STRICT;

CREATE TABLE derived_day (
    day     INTEGER NOT NULL,
    kind    TEXT    NOT NULL,
    lesson  INTEGER NOT NULL,
    answers INTEGER NOT NULL,
    right   INTEGER NOT NULL,
    PRIMARY KEY (day, kind, lesson)
) STRICT, WITHOUT ROWID;

-- Up to which answer the tables above are folded, and by which rules.
CREATE TABLE derived_state (
    one          INTEGER PRIMARY KEY CHECK (one = 1),
    rules        INTEGER NOT NULL,
    last_attempt INTEGER NOT NULL
) STRICT;
";

/// Schema version 4 stores the points that a card's answer missed. Some releases of version 3 already added the rest.
///
/// `reset_undone` lists the resets that an import reverted. The indexes serve the two lookups that a rebuild makes
/// for every answer. Without them, a rebuild takes quadratic time.
const V4: &str = "
ALTER TABLE attempt ADD COLUMN missed TEXT NOT NULL DEFAULT '[]'
    CHECK (json_valid(missed) AND json_type(missed) = 'array');

CREATE TABLE IF NOT EXISTS reset_undone (reset INTEGER PRIMARY KEY) STRICT;
CREATE TRIGGER IF NOT EXISTS reset_undone_never_changes BEFORE UPDATE ON reset_undone
BEGIN SELECT RAISE(ABORT, 'reset_undone is append-only: a row never changes'); END;
CREATE TRIGGER IF NOT EXISTS reset_undone_never_shrinks BEFORE DELETE ON reset_undone
BEGIN SELECT RAISE(ABORT, 'reset_undone is append-only: a row is never deleted'); END;
CREATE INDEX IF NOT EXISTS attempt_by_identity ON attempt (item, at_ms, seed, kind);
CREATE INDEX IF NOT EXISTS reset_mark_by_lesson ON reset_mark (lesson, at_ms);
";

/// The classification of a database file, determined before anything is written to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FileOrigin {
    /// The file has no tables, so it can become a new progress database.
    Empty,
    /// A progress database with a schema version that this build supports.
    Known,
    /// A progress database from a newer release, with its schema version.
    Newer(i64),
    /// A database that belongs to another program.
    Foreign,
}

/// Classifies a database by its application id and schema version, without modifying it.
pub(super) fn classify_database(connection: &Connection) -> rusqlite::Result<FileOrigin> {
    // The version comes first, because SQLite reports a schema in a newer syntax as corruption.
    let version = read_pragma(connection, "user_version")?;
    if version > VERSION && read_pragma(connection, "application_id")? == APPLICATION_ID {
        return Ok(FileOrigin::Newer(version));
    }
    let tables: i64 =
        connection.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
    let application_id = read_pragma(connection, "application_id")?;
    Ok(match (tables, application_id) {
        (0, 0) => FileOrigin::Empty,
        (_, APPLICATION_ID) => FileOrigin::Known,
        _ => FileOrigin::Foreign,
    })
}

/// Returns whether the database's schema is up to date, so that it needs no migration.
pub(super) fn is_schema_current(connection: &Connection) -> rusqlite::Result<bool> {
    Ok(read_pragma(connection, "user_version")? == VERSION)
}

/// Migrates the database to [`VERSION`] in one transaction, so either all migrations apply or none do.
pub(super) fn migrate_to_latest(connection: &mut Connection) -> rusqlite::Result<()> {
    if is_schema_current(connection)? {
        return Ok(());
    }
    let transaction = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    // Read the version again, because another process may have migrated the file while we waited for the lock.
    let from = read_pragma(&transaction, "user_version")?;
    let migrations = LADDER.iter().skip(usize::try_from(from).unwrap_or(0));
    for migration in migrations {
        transaction.execute_batch(migration)?;
    }
    write_schema_version(&transaction)?;
    transaction.commit()
}

fn write_schema_version(transaction: &Transaction<'_>) -> rusqlite::Result<()> {
    transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
    if read_pragma(transaction, "user_version")? < VERSION {
        transaction.pragma_update(None, "user_version", VERSION)?;
    }
    Ok(())
}

fn read_pragma(connection: &Connection, name: &str) -> rusqlite::Result<i64> {
    connection.pragma_query_value(None, name, |row| row.get(0))
}
