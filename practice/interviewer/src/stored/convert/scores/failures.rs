//! Scores the failures dimension from the runs of the design and the candidate's predictions.

use super::{DimensionScore, ScoreEvidence};
use crate::board_question::{AskedQuestion, asked_questions};
use crate::design::Design;
use crate::measure::{self, RecordedRun};
use crate::rubric::Dimension;
use crate::run_review::reviewed_runs;
use crate::stored::convert::EarlierInterview;
use crate::transcript::line_role::LineRole;
use crate::transcript::{Claimed, Event};

/// Returns the last run before any twist, followed by the last run after each twist.
fn last_run_of_each_round(session: &EarlierInterview) -> Vec<RecordedRun<'_>> {
    let mut runs = measure::runs(session).into_iter();
    let mut rounds = vec![None];
    for (event, role) in session
        .transcript
        .events()
        .zip(session.transcript.line_roles())
    {
        if role == Some(LineRole::Twist) {
            rounds.push(None);
        } else if let (Event::Tried { .. }, Some(round)) = (event, rounds.last_mut()) {
            *round = runs.next();
        }
    }
    rounds.into_iter().flatten().collect()
}

/// Returns the outcomes of a run that stood for requirements under the interview's rules.
pub(super) fn requirement_outcomes<'t>(
    session: &EarlierInterview,
    run: &RecordedRun<'t>,
) -> Vec<&'t Claimed> {
    match session.version {
        1 => Vec::from_iter(
            (run.claims.iter())
                .filter(|it| measure::is_required_claim(session.scenario, run.claims, it)),
        ),
        2 => measure::outcomes_required_after(session.scenario, run, 0),
        _ => measure::requirement_outcomes(session, run),
    }
}

/// Returns how many requirements held in a run, and how many there are.
fn count_met_requirements(session: &EarlierInterview, run: &RecordedRun<'_>) -> (usize, usize) {
    let held: Vec<bool> = match session.version >= 2 {
        true => requirement_outcomes(session, run)
            .iter()
            .map(|it| it.holds())
            .collect(),
        false => measure::required_claims(session.scenario)
            .iter()
            .map(|it| run.held(session.scenario, it))
            .collect(),
    };
    (held.iter().filter(|it| **it).count(), held.len())
}

fn meets_requirements(session: &EarlierInterview, run: &RecordedRun<'_>) -> bool {
    let (held, required) = count_met_requirements(session, run);
    held == required
}

/// Returns the run that decides the score: the last one that ended a round and met all requirements, or else the last
/// one before any twist. A missed twist therefore doesn't undo a sound design.
fn run_that_decides_score(session: &EarlierInterview) -> Option<RecordedRun<'_>> {
    let runs = last_run_of_each_round(session);
    let sound = runs.iter().rfind(|run| meets_requirements(session, run));
    sound.or(runs.first()).cloned()
}

pub(super) fn design_meets_requirements(session: &EarlierInterview) -> bool {
    if session.version >= 7 {
        return reviewed_runs(session)
            .iter()
            .any(|it| it.review.unmet().next().is_none());
    }
    run_that_decides_score(session).is_some_and(|run| meets_requirements(session, &run))
}

/// Returns whether only the simulator's limits kept it from confirming the requirements. Such a run is no evidence for
/// a high score or a low one.
pub(super) fn is_inconclusive(session: &EarlierInterview) -> bool {
    let Some(run) = run_that_decides_score(session) else {
        return false;
    };
    let Some(design) = run.design.and_then(|text| Design::read(text).ok()) else {
        return false;
    };
    let is_out_of_reach = |claim: &String| {
        run.held(session.scenario, claim) || design.free_form_untested_reason().is_some()
    };
    !meets_requirements(session, &run)
        && measure::required_claims(session.scenario)
            .iter()
            .all(is_out_of_reach)
        && !run.claims.iter().any(|claim| claim.is_refuted())
        && measure::unclaimed(session.scenario, run.claims).is_empty()
}

/// Scores an interview from before version 7. Returns `None` if the design never ran, or if its run was inconclusive.
pub(super) fn score_failure_handling(
    session: &EarlierInterview,
    dimension: &'static Dimension,
) -> Option<DimensionScore> {
    let run = run_that_decides_score(session).filter(|_| !is_inconclusive(session))?;
    let mut evidence = describe_run_outcomes(session, &run);
    let rounds = last_run_of_each_round(session);
    for (number, run) in rounds.iter().enumerate().skip(1) {
        let (held, required) = count_met_requirements(session, run);
        evidence.push(ScoreEvidence::new(
            format!("After twist {number}, your design met {held} of {required} requirements."),
            held == required,
        ));
    }
    let mut decisions = asked_questions(&session.transcript);
    decisions.retain(|it| it.question.dimension == dimension.id);
    evidence.extend(decisions.iter().map(AskedQuestion::to_evidence));
    let runs = measure::runs(session);
    let predictions: Vec<_> = runs.iter().flat_map(|run| &run.predictions).collect();
    evidence.extend(
        predictions
            .iter()
            .map(|one| ScoreEvidence::new(one.sentence(), one.right)),
    );
    let right = predictions.iter().filter(|one| one.right).count();
    let (held, required) = count_met_requirements(session, &run);
    let meets_twists = rounds.len() > session.twist_count()
        && decisions.iter().all(AskedQuestion::is_right)
        && rounds
            .iter()
            .skip(1)
            .all(|run| meets_requirements(session, run));
    let none_fell = !run.claims.iter().any(|claim| claim.is_refuted());
    let score = if held < required {
        if held * 2 < required { 1 } else { 2 }
    } else if right * 2 < predictions.len() {
        2
    } else if none_fell && meets_twists && right > 0 && right == predictions.len() {
        4
    } else {
        3
    };
    let mut summary = match session.version >= 2 {
        true => format!("Requirements that held: {held} of {required}."),
        false => format!("Required claims that held in the last run: {held} of {required}."),
    };
    if !predictions.is_empty() {
        summary += &format!(" Right predictions: {right} of {}.", predictions.len());
    }
    Some(DimensionScore::checked(dimension, score, summary, evidence))
}

/// Describes a run's outcomes. It leaves out the unclaimed requirements that held, which the report's table lists.
fn describe_run_outcomes(session: &EarlierInterview, run: &RecordedRun<'_>) -> Vec<ScoreEvidence> {
    let (required, claimed) = (
        requirement_outcomes(session, run),
        measure::design_claim_sentences(run),
    );
    let mut evidence = Vec::new();
    for claim in run.claims {
        let kind = match (claimed.contains(&claim.claim), required.contains(&claim)) {
            (false, _) if claim.holds() => continue,
            (false, _) => "The requirement",
            (true, true) => "The required claim",
            (true, false) => "Your claim",
        };
        let outcome = match claim.holds() || claim.is_refuted() {
            true if claim.holds() => "held",
            true if session.version == 1 => "fell",
            true => "failed",
            false => "couldn't be tested",
        };
        evidence.push(ScoreEvidence::new(
            format!("{kind} \"{}\" {outcome}.", claim.claim),
            claim.holds(),
        ));
    }
    let unclaimed = measure::unclaimed(session.scenario, run.claims).into_iter();
    evidence.extend(unclaimed.map(|claim| {
        ScoreEvidence::new(
            format!("Your design doesn't make the required claim \"{claim}\"."),
            false,
        )
    }));
    evidence
}
