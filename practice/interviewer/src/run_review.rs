//! What the scores and the report need to know about a run: the requirement behind each check, the cause of each
//! mistake, and whether the candidate was shown a fix.

mod diagnosis;
mod help;

mod why;

use std::collections::BTreeMap;

use kvorum_design_check::ResultAccount;
use serde::{Deserialize, Serialize};

pub(crate) use diagnosis::review_run;
pub(crate) use help::FixHelp;

use crate::cause::NamedCause;
use crate::measure;
use crate::session::Session;
use crate::transcript::{Claimed, Event};
use crate::trial::ClaimVerdict;

/// What became of the requirements in one run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RunReview {
    /// The checks that count toward the scores.
    pub(crate) checks: Vec<ReviewedCheck>,
    /// The cause of each wrong prediction, by its ID.
    pub(crate) predictions: BTreeMap<String, NamedCause>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ReviewedCheck {
    pub(crate) name: String,
    /// The ID of the requirement, which can have several checks.
    pub(crate) requirement: String,
    pub(crate) status: ClaimVerdict,
    pub(crate) cause: Option<NamedCause>,
    /// The judge's record. The journal of an earlier release has only its words.
    #[serde(default)]
    pub(crate) account: ResultAccount,
}

/// A review in the transcript.
pub(crate) struct ReviewedRun {
    pub(crate) review: RunReview,
    /// The index of the entry with the run's results.
    pub(crate) entry: usize,
    /// The number of twists before the run.
    pub(crate) round: usize,
}

impl RunReview {
    pub(crate) fn unmet(&self) -> impl Iterator<Item = &ReviewedCheck> {
        self.checks
            .iter()
            .filter(|it| it.status != ClaimVerdict::Holds)
    }
}

/// Returns the reviews, oldest first. If a run has none, each of its checks counts as a requirement.
pub(crate) fn reviewed_runs(session: &Session) -> Vec<ReviewedRun> {
    let (mut reviewed, mut runs) = (
        Vec::<ReviewedRun>::new(),
        measure::runs(session).into_iter(),
    );
    for (entry, event) in session.transcript.events().enumerate() {
        let review = match event {
            Event::Tried { .. } if let Some(run) = runs.next() => {
                let stored = reviewed.pop_if(|it| it.entry + 1 == entry && run.details.is_some());
                stored.map(|it| it.review).or_else(|| {
                    let checks = measure::requirement_outcomes(session, &run)
                        .into_iter()
                        .map(|it| ReviewedCheck {
                            name: it.claim.clone(),
                            requirement: it.claim.clone(),
                            status: it.status,
                            cause: None,
                            account: ResultAccount::default(),
                        });
                    Some(RunReview {
                        checks: checks.collect(),
                        ..RunReview::default()
                    })
                })
            }
            Event::RunReviewed { review } => Some(review.clone()),
            _ => None,
        };
        reviewed.extend(review.map(|review| ReviewedRun {
            review,
            entry,
            round: session.twist_entries().filter(|&it| it < entry).count(),
        }));
    }
    reviewed
}

/// Says what limits each of a run's passes, for a table that lists them without their explanations.
#[must_use]
pub fn describe_limits(session: &Session, claims: &[Claimed]) -> BTreeMap<String, String> {
    let is_this_run = |it: &Event| matches!(it, Event::Tried { claims: own, .. } if core::ptr::eq(own.as_slice(), claims));
    let entry = session.transcript.events().position(is_this_run);
    // A run's review comes right before its results.
    let event = entry.and_then(|it| session.transcript.events().nth(it.checked_sub(1)?));
    let review = match event {
        Some(Event::RunReviewed { review }) => Some(review.clone()),
        _ => None,
    };
    let checks = review.into_iter().flat_map(|it| it.checks);
    let passed = checks.filter(|it| it.status == ClaimVerdict::Holds);
    BTreeMap::from_iter(passed.filter_map(|it| Some((it.name, it.account.limits()?))))
}
