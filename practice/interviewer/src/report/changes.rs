//! Compares an interview with the candidate's previous attempt. A journal starts with that attempt's figures, so that it
//! never depends on another journal.

use serde::{Deserialize, Serialize};

use super::outline::{ReportItem, ReportSection};
use super::{facts, hints_received, runs};
use crate::phase::Length;
use crate::reader::readings;
use crate::rubric::rubric;
use crate::session::Session;
use crate::transcript::Event;
use crate::trial::ClaimVerdict;

/// The figures of one attempt.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AttemptTally {
    /// The scenario, with its edition.
    scenario: String,
    /// Each figure's name and value.
    figures: Vec<(String, String)>,
    /// The checks that failed in the first run.
    failed: Vec<String>,
}

impl AttemptTally {
    fn new(session: &Session) -> Self {
        let fraction =
            |part: usize, whole: usize| (whole > 0).then(|| format!("{part} of {whole}"));
        let (estimates, choices) = (session.given_estimates(), facts::checked_choices(session));
        let close = estimates.iter().filter(|it| it.right).count();
        let right = choices.iter().filter(|it| it.is_right).count();
        let first = runs::recorded_runs(session).into_iter().next();
        let figures = [
            (
                "Topics that you got answers about",
                facts::answered_topics(session).map(|it| it.len().to_string()),
            ),
            (
                "Estimates that were close enough",
                fraction(close, estimates.len()),
            ),
            (
                "The first run",
                first.as_ref().map(runs::RunOutcome::describe_tally),
            ),
            (
                "Choices that matched Kvorum's answer",
                fraction(right, choices.len()),
            ),
            ("Hints", Some(hints_received(session).len().to_string())),
        ];
        let figures = figures.into_iter();
        let mut figures =
            Vec::from_iter(figures.filter_map(|(name, it)| Some((name.to_owned(), it?))));
        // A figure's name includes the reader, so a score is compared only with the same reader's.
        for reading in readings(session) {
            figures.extend(reading.points().into_iter().filter_map(|(id, points)| {
                let name = &rubric().dimension(id)?.name;
                Some((
                    format!("{name}, as scored by {}", reading.short_name()),
                    points.to_string(),
                ))
            }));
        }
        let checks = first.into_iter().flat_map(|it| it.checks);
        let failed = checks.filter(|it| it.status == ClaimVerdict::Fails);
        Self {
            scenario: session.scenario.name(),
            figures,
            failed: failed.map(|it| it.name).collect(),
        }
    }
}

/// Returns the record of the latest of the `earlier` attempts that is over, and that covered the same phases.
pub(crate) fn record_last_attempt(earlier: &[&Session], length: Length) -> Option<Event> {
    let is_comparable = |it: &&&Session| it.has_ended() && it.length.phases() == length.phases();
    let last = earlier.iter().rfind(is_comparable)?;
    Some(Event::LastAttempt {
        tally: AttemptTally::new(last),
    })
}

pub(super) fn describe_changes(session: &Session) -> Option<ReportSection> {
    let before = session.transcript.events().find_map(|it| match it {
        Event::LastAttempt { tally } => Some(tally),
        _ => None,
    })?;
    let now = AttemptTally::new(session);
    let mut items = Vec::from_iter(now.figures.iter().filter_map(|(name, value)| {
        let (_, earlier) = before.figures.iter().find(|it| it.0 == *name)?;
        (earlier != value)
            .then(|| ReportItem::new(format!("{name}: {earlier} then, and {value} now.")))
    }));
    let first = runs::recorded_runs(session).into_iter().next();
    for (status, text) in [
        (
            ClaimVerdict::Holds,
            "Failed in the first run then, and held in the first run now:",
        ),
        (ClaimVerdict::Fails, "Failed in the first run both times:"),
    ] {
        let checks = first.iter().flat_map(|it| &it.checks);
        let checks = checks.filter(|it| it.status == status && before.failed.contains(&it.name));
        let details = Vec::from_iter(checks.map(|it| it.name.clone()));
        items.extend((!details.is_empty()).then(|| ReportItem {
            details,
            ..ReportItem::new(text)
        }));
    }
    let sentences = [
        (before.scenario != now.scenario)
            .then_some("That attempt had other numbers or requirements."),
        items
            .is_empty()
            .then_some("No figure that both attempts have has changed."),
    ];
    Some(ReportSection {
        title: "Since your last attempt",
        summary: Vec::from_iter(sentences.into_iter().flatten()).join(" "),
        items,
    })
}
