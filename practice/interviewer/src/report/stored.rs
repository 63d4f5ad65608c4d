//! A report whose scores and advice the journal holds as results, because its events no longer yield them.

use serde::{Deserialize, Serialize};

use super::facts;
use super::fixes::{ChosenFix, NextFix};
use super::outline::{ReportItem, ReportOutline, ReportSection, ScoreSheet, SheetScore};
use crate::rubric::rubric;
use crate::score::{DimensionScore, ScoreCard, ScoreEvidence, ScoreSource};
use crate::session::Session;
use crate::transcript::Event;

/// The scores, the verdict and the advice that an interview was given.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredReport {
    pub(crate) headline: String,
    pub(crate) verdict: Option<String>,
    pub(crate) verdict_note: String,
    pub(crate) average: Option<f64>,
    pub(crate) scores: Vec<StoredScore>,
    /// What a language model said beyond the scores that count.
    pub(crate) comments: Vec<ReportItem>,
    pub(crate) fixes: Vec<ChosenFix>,
}

/// A [`DimensionScore`] that names its dimension only by ID.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct StoredScore {
    pub(crate) dimension: String,
    pub(crate) score: Option<u8>,
    pub(crate) source: Option<ScoreSource>,
    pub(crate) source_label: String,
    pub(crate) summary: String,
    pub(crate) evidence: Vec<ScoreEvidence>,
    pub(crate) quote: Option<String>,
    /// Whether the report shows only the ticks, without their number.
    pub(crate) is_checklist: bool,
}

impl Session {
    pub(crate) fn stored_report(&self) -> Option<&StoredReport> {
        self.transcript.find_last(|event| match event {
            Event::Reported { report } => Some(&**report),
            _ => None,
        })
    }
}

impl StoredScore {
    fn to_score(&self) -> Option<DimensionScore> {
        let stored = self.clone();
        Some(DimensionScore {
            score: stored.score,
            source: stored.source,
            source_label: stored.source_label,
            summary: stored.summary,
            evidence: stored.evidence,
            quote: stored.quote,
            ..DimensionScore::unscored(rubric().dimension(&self.dimension)?)
        })
    }
}

impl StoredReport {
    pub(crate) fn score_card(&self) -> ScoreCard {
        let mut verdicts = rubric().verdicts.iter().map(|it| it.name.as_str());
        ScoreCard {
            scores: Vec::from_iter(self.scores.iter().filter_map(StoredScore::to_score)),
            verdict: verdicts.find(|&it| self.verdict.as_deref() == Some(it)),
            verdict_note: self.verdict_note.clone(),
            average: self.average,
        }
    }

    pub(super) fn next_fixes(&self, session: &Session) -> Vec<NextFix> {
        let fixes = self.fixes.iter().filter_map(|it| it.describe(session));
        fixes.map(|it| NextFix { unit: None, ..it }).collect()
    }

    /// Lays out the report, without the sheets of later readers.
    pub(super) fn outline(&self, session: &Session) -> ReportOutline {
        let report = super::build(session);
        let scores = |is_checklist: bool| {
            let all = self.scores.iter();
            all.filter(move |it| it.is_checklist == is_checklist)
                .filter_map(StoredScore::to_score)
        };
        let mut sheets = vec![ScoreSheet {
            title: "Scores".to_owned(),
            headline: Some(self.headline.clone()),
            note: self.verdict_note.clone(),
            scores: scores(false).map(SheetScore::from).collect(),
            ..ScoreSheet::default()
        }];
        let ticked = Vec::from_iter(scores(true).map(|details| SheetScore {
            details,
            points: None,
        }));
        // The checklists already show their own missed points.
        let missed = report.missed.iter();
        let missed = missed.filter(|point| {
            ticked
                .iter()
                .all(|it| it.details.dimension != point.dimension)
        });
        let remarks = [
            ReportSection::list(
                "Comments from your assistant (model-labeled)",
                self.comments.clone(),
            ),
            facts::list_hints(session),
            ReportSection::list(
                "Key points that you didn't tick",
                missed.map(|it| ReportItem::new(it.text)),
            ),
            facts::list_overruns(session),
        ];
        sheets.extend((!ticked.is_empty()).then(|| ScoreSheet {
            title: "Your checklist".to_owned(),
            scores: ticked,
            ..ScoreSheet::default()
        }));
        ReportOutline {
            fixes_title: "Fix these next",
            fixes: self.next_fixes(session),
            sheets,
            remarks: remarks.into_iter().flatten().collect(),
            study: report.study,
            ..ReportOutline::default()
        }
    }
}
