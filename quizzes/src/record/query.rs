//! Read-only queries over the saved answers and the derived tables.

use std::collections::BTreeMap;

use rusqlite::types::Type;
use rusqlite::{Row, named_params};

use super::derive::{COURSE, IS_REPLACED, decode_item_state};
use super::{
    Attempt, AttemptFilter, AttemptKind, Calibration, DayCount, LessonCount, MisconceptionCount,
    Record, RecordError, StoredAttempt,
};
use crate::learner::ability::{Challenge, Rating};
use crate::learner::{ItemState, Learner};
use crate::store::documents::NO_LESSON;

/// The columns of the `attempt` table that [`decode_attempt`] decodes.
pub(super) const ATTEMPT_COLUMNS: &str =
    "id, at_ms, kind, item, revision, lesson, seed, answer, is_right,
    elapsed_ms, hints, confidence, misconceptions, difficulty, guess, forecast, exam, missed";

/// Read-only queries. Each returns a [`RecordError`] if the database can't be read.
impl Record {
    /// Returns the attempts that match `filter`, in the order that they were saved.
    pub fn attempts(&self, filter: &AttemptFilter) -> Result<Vec<StoredAttempt>, RecordError> {
        self.query_rows(
            &format!(
                "SELECT {ATTEMPT_COLUMNS} FROM attempt
                 WHERE (:kind IS NULL OR kind = :kind)
                   AND (:lesson IS NULL OR lesson = :lesson)
                   AND (:item IS NULL OR item = :item)
                   AND (:prefix IS NULL OR substr(item, 1, length(:prefix)) = :prefix)
                 ORDER BY id"
            ),
            named_params! {
                ":kind": filter.kind.map(AttemptKind::name),
                ":lesson": filter.lesson,
                ":item": filter.item,
                ":prefix": filter.item_prefix,
            },
            decode_attempt,
        )
    }

    /// Returns the attempt with the given id, if it exists.
    pub fn attempt(&self, id: i64) -> Result<Option<Attempt>, RecordError> {
        let sql = format!("SELECT {ATTEMPT_COLUMNS} FROM attempt WHERE id = :id");
        let found = self
            .query_rows(&sql, named_params! { ":id": id }, decode_attempt)?
            .pop();
        Ok(found.map(|found| found.attempt))
    }

    /// Returns the counts of attempts of `kind` for each lesson that has any.
    pub fn lesson_counts(&self, kind: AttemptKind) -> Result<Vec<LessonCount>, RecordError> {
        self.query_rows(
            "WITH counted AS (
                 SELECT lesson, sum(answers) AS answers, sum(right) AS right
                 FROM derived_day WHERE kind = :kind GROUP BY lesson
             )
             SELECT derived_item.lesson, counted.answers, counted.right, count(*),
                    sum(last_right OR lapses > 0), max(last_ms)
             FROM derived_item JOIN counted USING (lesson)
             WHERE kind = :kind GROUP BY derived_item.lesson ORDER BY derived_item.lesson",
            named_params! { ":kind": kind.name() },
            |row| {
                Ok(LessonCount {
                    lesson: row.get(0)?,
                    asked: row.get(1)?,
                    right: row.get(2)?,
                    distinct: row.get(3)?,
                    ever_known: row.get(4)?,
                    last_ms: row.get(5)?,
                })
            },
        )
    }

    /// Returns the total time spent on a lesson's exercises, in milliseconds.
    pub fn exercise_ms(&self, lesson: u8) -> Result<u64, RecordError> {
        let spent = self.query_rows(
            "SELECT coalesce(sum(elapsed_ms), 0) FROM attempt WHERE kind = 'exercise' AND lesson = :lesson",
            named_params! { ":lesson": lesson },
            |row| row.get(0),
        )?;
        Ok(spent.first().copied().unwrap_or(0))
    }

    /// Returns the misconceptions that the latest answer to any item still reveals, most frequent first.
    pub fn weak_misconceptions(&self) -> Result<Vec<MisconceptionCount>, RecordError> {
        self.query_rows(
            "SELECT misconception, answers, count(*) AS open
             FROM derived_open JOIN derived_shown USING (misconception)
             GROUP BY misconception ORDER BY open DESC, answers DESC, misconception",
            &[],
            |row| {
                Ok(MisconceptionCount {
                    misconception: row.get(0)?,
                    shown: row.get(1)?,
                    open: row.get(2)?,
                })
            },
        )
    }

    /// Returns the state of every answered item of `kind`, keyed by item id.
    pub fn items(&self, kind: AttemptKind) -> Result<BTreeMap<String, ItemState>, RecordError> {
        let items = self.query_rows(
            "SELECT item, stability, difficulty, last_ms, answers, lapses, last_right
             FROM derived_item WHERE kind = :kind",
            named_params! { ":kind": kind.name() },
            |row| Ok((row.get::<_, String>(0)?, decode_item_state(row, 1)?)),
        )?;
        Ok(items.into_iter().collect())
    }

    /// Loads the learner model: the ability ratings and the memory state of each quiz question.
    pub fn learner(&self) -> Result<Learner, RecordError> {
        let mut lessons: BTreeMap<u8, Rating> = self
            .query_rows(
                "SELECT lesson, logits, answers FROM derived_rating",
                &[],
                |row| {
                    let (logits, answers) = (row.get(1)?, row.get(2)?);
                    Ok((row.get(0)?, Rating { logits, answers }))
                },
            )?
            .into_iter()
            .collect();
        let course = lessons.remove(&COURSE).unwrap_or_default();
        Ok(Learner::from_parts(
            self.items(AttemptKind::Quiz)?,
            course,
            lessons,
        ))
    }

    /// Returns the answer counts for each day with any activity, oldest first. Exercise checks make a day appear in the
    /// list, but aren't counted as answers.
    pub fn days(&self) -> Result<Vec<DayCount>, RecordError> {
        self.query_rows(
            &format!(
                "SELECT day, sum(iif(kind = 'exercise', 0, answers)), sum(iif(kind = 'exercise', 0, right))
                 FROM derived_day WHERE NOT (kind = 'poll' AND lesson = {NO_LESSON}) GROUP BY day ORDER BY day"
            ),
            &[],
            |row| {
                Ok(DayCount {
                    day: row.get(0)?,
                    answers: row.get(1)?,
                    right: row.get(2)?,
                })
            },
        )
    }

    /// Returns the calibration buckets, in order of increasing predicted probability.
    pub fn calibration(&self) -> Result<Vec<Calibration>, RecordError> {
        self.query_rows(
            "SELECT sum(foretold) / sum(answers), 1.0 * sum(right) / sum(answers), sum(answers)
             FROM derived_forecast GROUP BY tenth / 2 ORDER BY tenth",
            &[],
            |row| {
                Ok(Calibration {
                    foretold: row.get(0)?,
                    right: row.get(1)?,
                    answers: row.get(2)?,
                })
            },
        )
    }

    /// Returns the number of saved answers. A regraded answer counts once.
    pub fn count(&self) -> Result<u64, RecordError> {
        let sql = format!(
            "SELECT count(*) FROM attempt WHERE NOT {IS_REPLACED} AND NOT (kind = 'poll' AND lesson = {NO_LESSON})"
        );
        let counts = self.query_rows(&sql, &[], |row| row.get(0))?;
        Ok(counts.first().copied().unwrap_or(0))
    }

    pub(crate) fn query_rows<T>(
        &self,
        sql: &str,
        parameters: &[(&str, &dyn rusqlite::ToSql)],
        read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Vec<T>, RecordError> {
        self.with_connection(|connection| {
            connection
                .prepare_cached(sql)
                .and_then(|mut select| select.query_map(parameters, read)?.collect())
                .map_err(|source| self.wrap_error(source))
        })
    }
}

fn read_ids(row: &Row<'_>, column: usize) -> rusqlite::Result<Vec<String>> {
    let text: String = row.get(column)?;
    serde_json::from_str(&text).map_err(|source| {
        rusqlite::Error::FromSqlConversionFailure(column, Type::Text, Box::new(source))
    })
}

fn read_challenge(row: &Row<'_>, first_column: usize) -> rusqlite::Result<Option<Challenge>> {
    let (difficulty, guess): (Option<u8>, Option<f64>) =
        (row.get(first_column)?, row.get(first_column + 1)?);
    Ok(difficulty
        .zip(guess)
        .map(|(difficulty, guess)| Challenge { difficulty, guess }))
}

/// Decodes an attempt from a row with the [`ATTEMPT_COLUMNS`], in that order. Looking columns up by name is slow.
pub(super) fn decode_attempt(row: &Row<'_>) -> rusqlite::Result<StoredAttempt> {
    Ok(StoredAttempt {
        id: row.get(0)?,
        attempt: Attempt {
            at_ms: row.get(1)?,
            kind: row.get(2)?,
            item: row.get(3)?,
            revision: row.get(4)?,
            lesson: row.get(5)?,
            seed: row.get(6)?,
            answer: row.get(7)?,
            right: row.get(8)?,
            elapsed_ms: row.get(9)?,
            hints: row.get(10)?,
            confidence: row.get(11)?,
            misconceptions: read_ids(row, 12)?,
            challenge: read_challenge(row, 13)?,
            forecast: row.get(15)?,
            exam: row.get(16)?,
            missed: read_ids(row, 17)?,
        },
    })
}
