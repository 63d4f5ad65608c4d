//! Lists the mock interviews in the answer log, and keeps the scores of different readers apart.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::interview::ITEMS;
use crate::mock::{DRILL_ITEMS, INTERVIEW_ITEMS};
use crate::store::{AttemptFilter, AttemptKind, RecordError, StudyStore};

/// An interview or a drill that was completed or scored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedInterview {
    /// Its start time, in milliseconds since the Unix epoch.
    pub begun_ms: i64,
    /// The ID of its scenario.
    pub scenario: String,
    /// Its scores by source, which is empty if nobody has scored it.
    pub sources: Vec<SourceMarks>,
}

/// The scores that one source gave an interview.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SourceMarks {
    /// The source in words, such as `self-assessed`. Version 0.1.0 stored none.
    pub label: String,
    /// Each rubric dimension's ID and latest score.
    pub marks: Vec<(String, u8)>,
}

/// Reads a stored score, which has the form `3 (LABEL) REASON`.
fn parse_score(answer: &str) -> Option<(u8, &str)> {
    let (mark, text) = answer.split_once(' ').unwrap_or((answer, ""));
    let label = text.strip_prefix('(').and_then(|it| it.split_once(") "));
    Some((mark.parse().ok()?, label.map_or("", |it| it.0)))
}

/// Returns the interviews, oldest first.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn logged_interviews(store: &dyn StudyStore) -> Result<Vec<LoggedInterview>, RecordError> {
    let saved = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Mock),
        ..AttemptFilter::default()
    })?;
    let mut all = BTreeMap::<(u64, &str), Vec<SourceMarks>>::new();
    for attempt in saved.iter().map(|it| &it.attempt) {
        let after = |prefix| attempt.item.strip_prefix(prefix);
        if let Some(scenario) = after(INTERVIEW_ITEMS).or(after(DRILL_ITEMS)) {
            all.entry((attempt.seed, scenario)).or_default();
        } else if let Some((scenario, dimension)) = after(ITEMS).and_then(|it| it.split_once('/'))
            && let Some((mark, label)) = parse_score(&attempt.answer)
        {
            let sources = all.entry((attempt.seed, scenario)).or_default();
            let known = sources.iter().position(|it| it.label == label);
            let at = known.unwrap_or_else(|| {
                let (label, marks) = (label.to_owned(), Vec::new());
                sources.push(SourceMarks { label, marks });
                sources.len() - 1
            });
            sources[at].marks.retain(|it| it.0 != dimension);
            sources[at].marks.push((dimension.to_owned(), mark));
        }
    }
    let listed = all
        .into_iter()
        .map(|((seed, scenario), sources)| LoggedInterview {
            begun_ms: i64::try_from(seed).unwrap_or(i64::MAX),
            scenario: scenario.to_owned(),
            sources,
        });
    Ok(listed.collect())
}
