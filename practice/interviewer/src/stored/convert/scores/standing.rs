//! Rates a design by the requirements that it meets, and by what the candidate fixed without help.

use std::collections::BTreeMap;

use super::ScoreEvidence;
use crate::measure;
use crate::run_review::{FixHelp, ReviewedCheck, ReviewedRun};
use crate::stored::convert::EarlierInterview;
use crate::transcript::Event;
use crate::trial::ClaimVerdict;

/// The fractions of the requirements' credit that a design needs for 2 and 3 points.
const WORKABLE_CREDIT_MIN: f64 = 0.65;
const SOUND_CREDIT_MIN: f64 = 0.85;
pub(super) const SOUND_POINTS: u8 = 3;

/// What became of a requirement, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RequirementFate {
    Unmet,
    FixedWithHelp,
    FixedAlone,
    Met,
}

impl RequirementFate {
    fn credit(self) -> f64 {
        match self {
            Self::Unmet => 0.0,
            Self::FixedWithHelp => 0.25,
            Self::FixedAlone => 0.75,
            Self::Met => 1.0,
        }
    }
}

/// How a design did in one round of runs.
pub(super) struct DesignStanding {
    /// From 1 to [`SOUND_POINTS`].
    pub(super) points: u8,
    /// The highest score that right answers can lead to.
    pub(super) limit: u8,
    /// Whether it met every requirement in the end, without help.
    pub(super) is_unaided_success: bool,
    pub(super) summary: String,
    /// The checks that didn't hold at once.
    pub(super) evidence: Vec<ScoreEvidence>,
}

fn find_fate(
    session: &EarlierInterview,
    runs: &[&ReviewedRun],
    check: &ReviewedCheck,
) -> RequirementFate {
    let Some(failed) = runs
        .iter()
        .rfind(|run| run.review.unmet().any(|it| it.name == check.name))
    else {
        return RequirementFate::Met;
    };
    let has_fix = matches!(&session.transcript.entries[failed.entry].event,
        Event::Tried { claims, .. } if claims.iter().any(|it| it.claim == check.name && it.instead.is_some()));
    match session.help_after_run(failed.entry) {
        _ if check.status != ClaimVerdict::Holds => RequirementFate::Unmet,
        FixHelp::Hint => RequirementFate::FixedWithHelp,
        FixHelp::Fixes if has_fix => RequirementFate::FixedWithHelp,
        _ => RequirementFate::FixedAlone,
    }
}

impl DesignStanding {
    /// Rates the runs after this many twists. Returns `None` if there are none.
    pub(super) fn of_round(
        session: &EarlierInterview,
        runs: &[ReviewedRun],
        round: usize,
    ) -> Option<Self> {
        use RequirementFate::{FixedAlone, FixedWithHelp, Met, Unmet};

        let runs = Vec::from_iter(runs.iter().filter(|it| it.round == round));
        let (mut fates, mut evidence) = (BTreeMap::new(), Vec::new());
        for check in &runs.last()?.review.checks {
            let (fate, name) = (find_fate(session, &runs, check), &check.name);
            let worst = fates.entry(&check.requirement).or_insert(fate);
            *worst = fate.min(*worst);
            let text = match fate {
                Met => continue,
                FixedAlone => format!("You fixed \"{name}\" without help."),
                FixedWithHelp => format!("You fixed \"{name}\" after a hint or a suggested fix."),
                Unmet if check.status == ClaimVerdict::Fails => {
                    format!("The check \"{name}\" failed.")
                }
                Unmet => format!("The check \"{name}\" couldn't be tested."),
            };
            evidence.push(ScoreEvidence::new(text, fate == FixedAlone));
        }
        let count = |fate| fates.values().filter(|&&it| it == fate).count();
        let credit = fates.values().map(|it| it.credit()).sum::<f64>() / fates.len() as f64;
        let is_unaided_success = count(Unmet) + count(FixedWithHelp) == 0;
        let mut summary = format!(
            "Requirements that held: {} of {}.",
            fates.len() - count(Unmet),
            fates.len()
        );
        for (fate, how) in [(FixedAlone, "without"), (FixedWithHelp, "with")] {
            summary.extend(
                (count(fate) > 0).then(|| format!(" You fixed {} {how} help.", count(fate))),
            );
        }
        let points = 1
            + u8::from(credit >= WORKABLE_CREDIT_MIN)
            + u8::from(is_unaided_success && credit >= SOUND_CREDIT_MIN);
        let central = measure::required_claims(session.scenario);
        let misses_point = runs
            .last()?
            .review
            .unmet()
            .any(|it| central.contains(&it.name));
        summary.extend(
            misses_point
                .then_some(" The design misses a requirement that is central to the problem."),
        );
        Some(Self {
            points,
            limit: if misses_point { 2 } else { points + 1 },
            is_unaided_success,
            summary,
            evidence,
        })
    }
}
