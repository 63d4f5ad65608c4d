//! Lays out the report of an interview with checked scores.

use super::model_feedback::model_comments;
use crate::report::InterviewReport;
use crate::report::outline::{ReportItem, ReportOutline, ReportSection, ScoreSheet, SheetScore};
use crate::report::{facts, fixes};
use crate::session::Session;

pub(crate) fn build_outline(session: &Session, report: &InterviewReport) -> ReportOutline {
    let card = &report.card;
    let (ticked, scored): (Vec<_>, Vec<_>) =
        card.scores.iter().partition(|it| it.is_checklist(session));
    let headline = match (card.verdict, card.average) {
        (Some(verdict), Some(average)) => {
            format!("Verdict: {verdict}, {average:.1} of 4 on average")
        }
        (Some(verdict), None) => format!("Verdict: {verdict}"),
        _ if report.ended_early => "Ended early, with no verdict".to_owned(),
        _ if session.is_drill() => "Drill complete".to_owned(),
        _ => "Interview complete, with no verdict".to_owned(),
    };
    let mut sheets = vec![ScoreSheet {
        title: "Scores".to_owned(),
        headline: Some(headline),
        note: card.verdict_note.clone(),
        scores: Vec::from_iter(scored.into_iter().cloned().map(SheetScore::from)),
        ..ScoreSheet::default()
    }];
    sheets.extend((!ticked.is_empty()).then(|| ScoreSheet {
        title: "Your checklist".to_owned(),
        scores: Vec::from_iter(ticked.iter().map(|&it| SheetScore {
            details: it.clone(),
            points: None,
        })),
        ..ScoreSheet::default()
    }));
    let comments = model_comments(session).into_iter().map(|it| ReportItem {
        details: Vec::from_iter(it.quote.map(|quote| format!("You said: \"{quote}\""))),
        ..ReportItem::new(format!("{}: {}", it.title, it.text))
    });
    // The checklists already show their own missed points.
    let missed = report.missed.iter();
    let missed = missed.filter(|point| ticked.iter().all(|it| it.dimension != point.dimension));
    let remarks = [
        ReportSection::list("Comments from your assistant (model-labeled)", comments),
        facts::list_hints(session),
        ReportSection::list(
            "Key points that you didn't tick",
            missed.map(|it| ReportItem::new(it.text)),
        ),
        facts::list_overruns(session),
    ];
    ReportOutline {
        fixes_title: "Fix these next",
        fixes: fixes::next_fixes(session),
        sheets,
        remarks: remarks.into_iter().flatten().collect(),
        study: report.study.clone(),
        ..ReportOutline::default()
    }
}
