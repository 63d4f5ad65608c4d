//! Decides what a report says, and in which order. The terminal, the page and the Markdown file only format this.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::fixes::{NextFix, next_fixes};
use super::{StudyPointer, changes, facts, runs};
use crate::reader::{InterviewReader, Reading, readings};
use crate::score::DimensionScore;
use crate::session::Session;

const IN_REVIEW: &str =
    "Once you have played one of these units, Review asks about it until you answer correctly.";
const NOTHING_TO_ADD: &str = "Kvorum's facts and the scores below point to no topic. Any advice from a reader follows their scores.";
const NOTHING_TO_PRACTICE: &str =
    "Kvorum has no topic to suggest. It doesn't judge explanations, so have someone read yours.";

/// The parts of a report, in their order.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ReportOutline {
    /// How the first run went, the headline of the last one, and its failures by their fix. The report of an earlier release has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<ReportSection>,
    /// The candidate's last design, in words.
    pub store: Option<ReportSection>,
    /// The heading above the `fixes`.
    pub fixes_title: &'static str,
    /// The things to practice.
    pub fixes: Vec<NextFix>,
    /// A sentence that follows the `fixes`, or nothing.
    pub fixes_note: &'static str,
    /// What Kvorum observed.
    pub facts: Vec<ReportSection>,
    /// The scores, with one sheet for each reader.
    pub sheets: Vec<ScoreSheet>,
    /// What follows the scores in a stored report.
    pub remarks: Vec<ReportSection>,
    /// The lessons and exercises that a stored report suggests.
    pub study: Vec<StudyPointer>,
}

/// A titled list of statements.
#[derive(Clone, Debug, Serialize)]
pub struct ReportSection {
    /// The heading.
    pub title: &'static str,
    /// A paragraph that precedes the items, or nothing.
    pub summary: String,
    /// The statements.
    pub items: Vec<ReportItem>,
}

/// One statement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReportItem {
    /// The statement.
    pub text: String,
    /// Its particulars.
    pub details: Vec<String>,
}

/// One reader's scores.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ScoreSheet {
    /// Who gave the scores. A stored report names the source of each score instead.
    pub reader: Option<InterviewReader>,
    /// The heading, which names the reader.
    pub title: String,
    /// The verdict that follows from the scores, if they cover the whole rubric.
    pub verdict: Option<&'static str>,
    /// The verdict and the average, as a phrase.
    pub headline: Option<String>,
    /// The required checks that the design didn't pass, as sentences.
    pub unmet: Vec<String>,
    /// What the verdict rests on, or why there is none.
    pub note: String,
    /// The scores, in rubric order.
    pub scores: Vec<SheetScore>,
    /// What the reader suggests practicing.
    pub advice: Vec<String>,
}

/// A score as a sheet shows it.
#[derive(Clone, Debug, Serialize)]
pub struct SheetScore {
    /// The dimension, the source and the reason.
    #[serde(flatten)]
    pub details: DimensionScore,
    /// The number to show, which can have a fraction.
    pub points: Option<f64>,
}

impl From<DimensionScore> for SheetScore {
    fn from(details: DimensionScore) -> Self {
        let points = details.score.map(f64::from);
        Self { details, points }
    }
}

impl ReportItem {
    pub(crate) fn new(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            details: Vec::new(),
        }
    }
}

impl ReportSection {
    /// Returns a section without a summary, unless it would be empty.
    pub(crate) fn list(
        title: &'static str,
        items: impl IntoIterator<Item = ReportItem>,
    ) -> Option<Self> {
        let items = Vec::from_iter(items);
        (!items.is_empty()).then(|| Self {
            title,
            summary: String::new(),
            items,
        })
    }
}

fn build_sheet(session: &Session, reading: Reading) -> ScoreSheet {
    let (verdict, name) = (reading.verdict(session), reading.short_name());
    let (title, whose) = match reading.reader {
        InterviewReader::Assistant => (
            format!("Scores from {name} (model-labeled)"),
            format!("Verdict from {name}"),
        ),
        InterviewReader::Friend => (
            format!("Scores from {name}"),
            format!("Verdict from {name}"),
        ),
        InterviewReader::Candidate => ("Your own scores".to_owned(), "Your own verdict".to_owned()),
    };
    let headline = verdict.zip(reading.average(session));
    ScoreSheet {
        reader: Some(reading.reader),
        title,
        verdict,
        headline: headline
            .map(|(verdict, average)| format!("{whose}: {verdict}, {average:.1} of 4 on average")),
        unmet: runs::describe_unmet_checks(session),
        note: reading.describe_basis(session),
        scores: reading.scores,
        advice: reading.advice,
    }
}

fn list_facts(session: &Session) -> Vec<ReportSection> {
    let before = [
        facts::describe_questions(session),
        facts::describe_estimates(session),
    ];
    let after = [
        facts::describe_choices(session),
        facts::list_puzzles(session),
        facts::describe_comparisons(session),
        facts::list_hints(session),
        facts::list_overruns(session),
        changes::describe_changes(session),
    ];
    let before = before.into_iter().flatten();
    Vec::from_iter(
        before
            .chain(runs::describe_runs(session))
            .chain(after.into_iter().flatten()),
    )
}

/// Returns the candidate's store and the facts, without any scores or advice.
#[must_use]
pub fn report_sections(session: &Session) -> Vec<ReportSection> {
    let store = facts::describe_store(session).into_iter();
    store.chain(list_facts(session)).collect()
}

/// Lays out an interview's report.
#[must_use]
pub fn report_outline(session: &Session) -> ReportOutline {
    let readings = readings(session).into_iter();
    if let Some(stored) = session.stored_report() {
        let mut outline = stored.outline(session);
        outline
            .sheets
            .extend(readings.map(|it| build_sheet(session, it)));
        return outline;
    }
    let fixes = next_fixes(session);
    ReportOutline {
        result: runs::describe_last_run(session),
        store: facts::describe_store(session),
        fixes_title: "What to practice",
        fixes_note: match fixes.is_empty() {
            true if readings.len() > 0 => NOTHING_TO_ADD,
            true => NOTHING_TO_PRACTICE,
            false => IN_REVIEW,
        },
        fixes,
        facts: list_facts(session),
        sheets: readings.map(|it| build_sheet(session, it)).collect(),
        ..ReportOutline::default()
    }
}

/// Returns the fields of [`super::InterviewReport`], with the report's `outline`.
#[must_use]
pub fn report_json(session: &Session) -> Value {
    let mut report = json!(super::build(session));
    report["outline"] = json!(report_outline(session));
    report
}

/// Sums up a finished interview for a list of past ones: its last run, and each reader's verdict. Returns `None` for an
/// interview with a stored report.
#[must_use]
pub fn describe_outcome(session: &Session) -> Option<String> {
    if session.stored_report().is_some() {
        return None;
    }
    let readings = readings(session).into_iter();
    let verdicts = readings.map(|it| match it.verdict(session) {
        Some(verdict) => format!("\"{verdict}\" from {}", it.short_name()),
        None => format!("scores from {}", it.short_name()),
    });
    let ending = match session
        .transcript
        .has(&crate::transcript::Event::EndedEarly)
    {
        true => "ended early",
        false => "complete",
    };
    let run = runs::recorded_runs(session).pop();
    let run = run.map(|it| format!("{} in the last run", it.describe_tally()));
    let parts = [ending.to_owned()].into_iter().chain(run).chain(verdicts);
    Some(Vec::from_iter(parts).join(", "))
}
