//! The export format, which is JSON Lines, and the parts of an import that don't depend on the store.
//!
//! Each line is an object with a single field, which is `attempt`, `plan` or `reset`. An import is merged with the
//! existing data, and duplicate answers are skipped. A complete export starts with a [header](super::header).

use std::collections::BTreeSet;
use std::fmt::Display;

use kvorum::base::text::normalize_text;
use serde::{Deserialize, Serialize};

use super::header::ExportHeader;
use super::resets::is_local_note;
use super::{
    ANSWER_CHARS_MAX, AT_MS_MAX, Attempt, AttemptFilter, InterviewPlan, PLAN_MINUTES_MAX,
    RecordError, Reset, StudyStore,
};
use crate::designs::versions::entries_to_restore;

/// The highest lesson number and the longest item id, in characters, that the database's schema accepts.
const LESSON_MAX: u8 = 99;
const ITEM_CHARS_MAX: usize = 128;

/// The maximum length of an imported line, in bytes.
pub(crate) const LINE_BYTES_MAX: usize = 64 * 1024;

/// The advice for a file that has another format.
pub(crate) const FORMAT_ADVICE: &str = "an export is JSON Lines, with one object on each line, so import the original file or export it again";

/// The advice for a file that is over a limit. Its first line would reveal that a part is too short.
pub(crate) const SPLIT_ADVICE: &str = "delete its first line, and split the file";

/// The maximum number of lines in one import. There is a limit because all lines are parsed into memory before any is
/// saved.
pub const IMPORT_LINES_MAX: usize = 1_000_000;

/// One line of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum RecordLine {
    Attempt(Attempt),
    Plan(InterviewPlan),
    Reset(Reset),
}

impl RecordLine {
    /// Parses the line with this 1-based `number`. The error message starts with the line's number.
    fn parse(number: u64, line: &str) -> Result<Self, String> {
        let read: Self = serde_json::from_str(line)
            .map_err(|error| explain_parse_error(number, line, &error))?;
        match read.latest_timestamp_ms() > AT_MS_MAX {
            true => Err(format!(
                "line {number}: the timestamp is after the year 9999"
            )),
            false => Ok(read),
        }
    }

    fn check_ranges(&self) -> Result<(), String> {
        match self {
            Self::Attempt(attempt) => check_attempt_ranges(attempt),
            Self::Plan(plan) => check_plan_ranges(plan),
            Self::Reset(reset) => {
                check_range("at_ms", reset.at_ms, 0, AT_MS_MAX)?;
                check_range("lesson", reset.lesson, 1, LESSON_MAX)
            }
        }
    }

    /// Returns the latest timestamp in this line, in milliseconds since the Unix epoch.
    fn latest_timestamp_ms(&self) -> i64 {
        match self {
            Self::Attempt(attempt) => attempt.at_ms,
            Self::Plan(plan) => plan.at_ms.max(plan.interview_ms),
            Self::Reset(reset) => reset.at_ms,
        }
    }
}

/// Explains why a line can't be parsed. If the whole file has another format, this names that format.
fn explain_parse_error(number: u64, line: &str, error: &serde_json::Error) -> String {
    let line = line.trim();
    let first = serde_json::Deserializer::from_str(line)
        .into_iter::<RecordLine>()
        .next();
    let is_header = serde_json::Deserializer::from_str(line)
        .into_iter::<serde_json::Value>()
        .next()
        .is_some_and(|it| it.is_ok_and(|it| it.get("export").is_some()));
    let cause = if line.starts_with('[') {
        "starts a JSON array"
    } else if line == "{" {
        "starts an object that is spread over several lines"
    } else if !line.starts_with('{') {
        "is not a JSON object"
    } else if is_header || matches!(first, Some(Ok(_))) {
        "has a comma or other text next to its object"
    } else if error.is_eof() {
        return format!(
            "line {number} ends too early, so the file may be truncated; copy or export it again, or delete this line"
        );
    } else if let Err(syntax) = serde_json::from_str::<serde_json::Value>(line) {
        return format!(
            "line {number}, column {}: this is not valid JSON; look for an extra comma, a missing quote or a value \
             such as NaN",
            syntax.column()
        );
    } else {
        let text = error.to_string();
        let what = text
            .rsplit_once(" at line ")
            .map_or(&*text, |(what, _)| what);
        return format!(
            "line {number}, column {}: {what}. Use the newer Kvorum if one wrote this export, or correct the line",
            error.column()
        );
    };
    format!("line {number} {cause}; {FORMAT_ADVICE}")
}

/// The key for detecting duplicate attempts: timestamp, kind, item, seed, correctness and answer text. Nobody answers
/// an item twice in one millisecond, so equal keys mean the same answer with the same grade.
type DeduplicationKey = (i64, &'static str, String, u64, bool, String);

fn deduplication_key(attempt: &Attempt) -> DeduplicationKey {
    (
        attempt.at_ms,
        attempt.kind.name(),
        attempt.item.clone(),
        attempt.seed,
        attempt.right,
        attempt.answer.chars().take(ANSWER_CHARS_MAX).collect(),
    )
}

/// The lines that a store already has.
pub(crate) struct SavedLines {
    attempts: BTreeSet<DeduplicationKey>,
    plans: BTreeSet<InterviewPlan>,
    resets: BTreeSet<Reset>,
}

impl SavedLines {
    pub(crate) fn from_store(store: &dyn StudyStore) -> Result<Self, RecordError> {
        let attempts = store.attempts(&AttemptFilter::default())?;
        Ok(Self {
            attempts: attempts
                .iter()
                .map(|kept| deduplication_key(&kept.attempt))
                .collect(),
            plans: BTreeSet::from_iter(store.plans()?),
            resets: BTreeSet::from_iter(store.resets()?),
        })
    }

    /// Adds `line`, and returns whether it is new.
    pub(crate) fn insert(&mut self, line: &RecordLine) -> bool {
        match line {
            RecordLine::Attempt(attempt) => self.attempts.insert(deduplication_key(attempt)),
            RecordLine::Plan(plan) => self.plans.insert(*plan),
            RecordLine::Reset(reset) => self.resets.insert(*reset),
        }
    }
}

/// Returns the entries to add after `export`, so that importing it into `store` loses no design of either side.
pub(crate) fn restored_designs(
    store: &dyn StudyStore,
    export: &ParsedExport,
) -> Result<Vec<Attempt>, RecordError> {
    let saved = store.attempts(&AttemptFilter::default())?;
    let saved = Vec::from_iter(saved.iter().map(|kept| &kept.attempt));
    Ok(entries_to_restore(
        &saved,
        &Vec::from_iter(export.attempts()),
    ))
}

/// Returns the lines of an export, without line endings: all attempts, plans and resets, each group oldest first.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn export_lines(
    store: &dyn StudyStore,
) -> Result<impl Iterator<Item = String> + use<>, RecordError> {
    let attempts = store.attempts(&AttemptFilter::default())?.into_iter();
    let attempts = attempts.filter(|kept| !is_local_note(&kept.attempt));
    let attempts = attempts.map(|kept| RecordLine::Attempt(kept.attempt));
    let plans = store.plans()?.into_iter().map(RecordLine::Plan);
    let resets = store.resets()?.into_iter().map(RecordLine::Reset);
    let lines = attempts.chain(plans).chain(resets);
    Ok(lines.map(|line| serde_json::to_string(&line).expect("a record must serialize to JSON")))
}

/// A line of an export that can't be imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BadExportLine {
    /// The line's number, starting at 1.
    pub line: u64,
    /// A description of the problem, which starts with the line's number.
    pub error: String,
}

/// Where the lines to merge come from.
#[derive(Clone, Debug, Default)]
pub(crate) enum ExportSource {
    /// An earlier release, or [`export_lines`].
    #[default]
    WithoutHeader,
    /// A complete export, with the number of its header's line.
    WithHeader(u64, ExportHeader),
    /// This device, so the resets among the lines are its own.
    OwnLog,
}

/// The text of an export, split into valid and invalid lines. [`StudyStore::merge`] imports the valid ones.
#[derive(Clone, Debug, Default)]
pub struct ParsedExport {
    pub(crate) lines: Vec<(u64, RecordLine)>,
    pub(crate) bad: Vec<BadExportLine>,
    pub(crate) source: ExportSource,
    /// Whether it has fewer lines than its header says.
    pub(crate) is_cut: bool,
}

impl ParsedExport {
    /// Parses `text`, ignoring blank lines. Parsing stops with a bad line after [`IMPORT_LINES_MAX`] lines. If the text
    /// is shorter than its first line says, that line is bad.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let mut export = Self::default();
        let text = normalize_text(text);
        for (number, line) in (1..)
            .zip(text.lines())
            .filter(|(_, line)| !line.trim().is_empty())
        {
            if export.lines.len() + export.bad.len() == IMPORT_LINES_MAX {
                let error =
                    format!("line {number}: more than {IMPORT_LINES_MAX} lines: {SPLIT_ADVICE}");
                export.bad.push(BadExportLine {
                    line: number,
                    error,
                });
                return export;
            }
            let read = match line.len() > LINE_BYTES_MAX {
                true => Err(format!(
                    "line {number} is longer than {LINE_BYTES_MAX} bytes; {FORMAT_ADVICE}"
                )),
                false => export.read_line(number, line),
            };
            let read = read.and_then(|read| match read.as_ref().map(RecordLine::check_ranges) {
                Some(Err(what)) => Err(format!("line {number}: {what}")),
                _ => Ok(read),
            });
            match read {
                Ok(read) => export.lines.extend(read.map(|it| (number, it))),
                Err(error) => export.bad.push(BadExportLine {
                    line: number,
                    error,
                }),
            }
        }
        if let Err(cut) = export.check_length() {
            export.is_cut = true;
            export.bad.insert(0, cut);
        }
        export
    }

    pub(crate) fn from_own_log(lines: Vec<(u64, RecordLine)>) -> Self {
        Self {
            lines,
            source: ExportSource::OwnLog,
            ..Self::default()
        }
    }

    /// Parses the line with this 1-based `number`. It keeps a header, and returns any other line.
    pub(crate) fn read_line(
        &mut self,
        number: u64,
        line: &str,
    ) -> Result<Option<RecordLine>, String> {
        let Some(header) = ExportHeader::parse(number, line).transpose()? else {
            return RecordLine::parse(number, line).map(Some);
        };
        match &mut self.source {
            ExportSource::WithHeader(_, first) => first.join(header),
            source => *source = ExportSource::WithHeader(number, header),
        }
        Ok(None)
    }

    /// Checks that no line was lost. A learner may add lines.
    pub(crate) fn check_length(&self) -> Result<(), BadExportLine> {
        let found = self.lines.len() + self.bad.len();
        match self.source {
            ExportSource::WithHeader(line, ExportHeader { lines, .. }) if found < lines => {
                let error = format!(
                    "line {line}: the export is incomplete, because only {found} of its {lines} lines follow. Copy or \
                     export it again. To import only what is left, delete line {line}"
                );
                Err(BadExportLine { line, error })
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn header(&self) -> Option<&ExportHeader> {
        match &self.source {
            ExportSource::WithHeader(_, header) => Some(header),
            ExportSource::WithoutHeader | ExportSource::OwnLog => None,
        }
    }

    pub(crate) fn attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.lines.iter().filter_map(|(_, line)| match line {
            RecordLine::Attempt(attempt) => Some(attempt),
            RecordLine::Plan(_) | RecordLine::Reset(_) => None,
        })
    }

    pub(crate) fn resets(&self) -> impl Iterator<Item = Reset> {
        self.lines.iter().filter_map(|(_, line)| match line {
            RecordLine::Reset(reset) => Some(*reset),
            RecordLine::Attempt(_) | RecordLine::Plan(_) => None,
        })
    }

    /// Returns whether the text was empty or blank. The export of a learner without any progress still has a header.
    #[must_use]
    pub fn is_blank(&self) -> bool {
        self.lines.is_empty() && self.bad.is_empty() && self.header().is_none()
    }

    /// Returns the lines that can't be imported.
    #[must_use]
    pub fn bad_lines(&self) -> &[BadExportLine] {
        &self.bad
    }
}

/// Checks the ranges that the database enforces with constraints, so that anything in one store fits in the other.
pub(super) fn check_attempt_ranges(attempt: &Attempt) -> Result<(), String> {
    check_range("at_ms", attempt.at_ms, 0, AT_MS_MAX)?;
    check_range(
        "the length of item",
        attempt.item.chars().take_while(|c| *c != '\0').count(),
        1,
        ITEM_CHARS_MAX,
    )?;
    check_range("lesson", attempt.lesson, 1, LESSON_MAX)?;
    check_range("seed", attempt.seed, 0, i64::MAX.unsigned_abs())?;
    check_range(
        "elapsed_ms",
        attempt.elapsed_ms,
        0,
        AT_MS_MAX.unsigned_abs(),
    )?;
    check_range("confidence", attempt.confidence.unwrap_or(0), 0, 100)?;
    check_range("forecast", attempt.forecast.unwrap_or(0.0), 0.0, 1.0)?;
    attempt.challenge.map_or(Ok(()), |challenge| {
        check_range("difficulty", challenge.difficulty, 1, 5)?;
        check_range("guess", challenge.guess, 0.0, 1.0)
    })
}

pub(super) fn check_plan_ranges(plan: &InterviewPlan) -> Result<(), String> {
    check_range("at_ms", plan.at_ms, 0, AT_MS_MAX)?;
    check_range("interview_ms", plan.interview_ms, 0, AT_MS_MAX)?;
    check_range("minutes", plan.minutes, 1, PLAN_MINUTES_MAX)
}

fn check_range<T: PartialOrd + Display>(
    name: &str,
    value: T,
    least: T,
    most: T,
) -> Result<(), String> {
    match least <= value && value <= most {
        true => Ok(()),
        false => Err(format!(
            "{name} is {value}, but must be from {least} to {most}"
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::RecordLine;
    use crate::AttemptKind;

    #[test]
    fn an_attempt_from_an_older_release_parses_without_the_newer_fields() {
        let line = r#"{"attempt":{"at_ms":1,"kind":"quiz","item":"a","revision":"r","lesson":2,"seed":3,
            "answer":"x","right":true,"elapsed_ms":4,"hints":0,"misconceptions":[],"confidence":null}}"#;
        let RecordLine::Attempt(attempt) = serde_json::from_str(line).unwrap() else {
            panic!("{line}")
        };
        assert_eq!((attempt.kind, attempt.exam), (AttemptKind::Quiz, false));
        assert_eq!((attempt.challenge, attempt.forecast), (None, None));
    }
}
