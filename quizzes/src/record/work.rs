//! The `work` table, which holds the learner's drafts. Unlike an answer, a row changes in place.

use std::io::BufRead;

use rusqlite::params;
use serde_json::Value;

use super::{Record, RecordError};
use crate::store::ParsedExport;
use crate::work::WorkItems;

/// The first draft creates the table, so opening an earlier release's database doesn't change it. Those releases ignore
/// the table, and the schema's version stays the same.
const CREATE_TABLE: &str =
    "CREATE TABLE IF NOT EXISTS work (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT";

/// Returns the rows whose keys start with `prefix`.
///
/// # Errors
/// Returns [`RecordError`] if the database can't be read.
pub fn read_rows(record: &Record, prefix: &str) -> Result<WorkItems, RecordError> {
    let find_table = "SELECT 1 FROM sqlite_schema WHERE name = 'work'";
    if record.query_rows(find_table, &[], |_| Ok(()))?.is_empty() {
        return Ok(WorkItems::new());
    }
    let rows: Vec<(String, String)> = record.query_rows(
        "SELECT key, value FROM work WHERE key BETWEEN :prefix AND :prefix || char(0x10FFFF)",
        &[(":prefix", &prefix)],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    let parse = |(key, text): (String, String)| Some((key, serde_json::from_str(&text).ok()?));
    Ok(rows.into_iter().filter_map(parse).collect())
}

/// Writes the rows that `decide` returns, and deletes those that are null. No other process writes while it runs.
///
/// # Errors
/// Returns the error of `decide` or of the database, in which case no row changes.
pub fn update_rows<E: From<RecordError>>(
    record: &Record,
    decide: impl FnOnce() -> Result<WorkItems, E>,
) -> Result<(), E> {
    record.in_write_transaction(|transaction| {
        let rows = decide();
        if rows.as_ref().is_ok_and(|it| !it.is_empty()) {
            let created = transaction.execute(CREATE_TABLE, []);
            created.map_err(|source| record.wrap_error(source))?;
        }
        for (key, value) in rows.iter().flatten() {
            let written = match value {
                Value::Null => transaction.execute("DELETE FROM work WHERE key = ?1", [key]),
                _ => transaction.execute(
                    "INSERT OR REPLACE INTO work VALUES (?1, ?2)",
                    params![key, value.to_string()],
                ),
            };
            written.map_err(|source| record.wrap_error(source))?;
        }
        Ok(rows.map(drop))
    })?
}

/// Reads an export without importing it, so that the caller can take out the work first.
///
/// # Errors
/// Returns [`RecordError::Transfer`] with the number of the first invalid line.
pub fn parse_export(record: &Record, input: &mut dyn BufRead) -> Result<ParsedExport, RecordError> {
    record.parse_export_lines(input)
}
